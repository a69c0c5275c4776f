//! Random schema edits, with one kind per declaration property.
//!
//! An edit can be a no-op or make the schema invalid. The tests use `protoc` to detect both.

use std::fmt;

use strum::VariantArray;

use super::generate::PACKAGES;
use super::options::{self, change_one};
use super::schema::{Schema, Scope, Shape, Syntax, TypeKind, indices};
use crate::support::random::Random;

pub(super) const KIND_COUNT: usize = FileEdit::VARIANTS.len()
    + TypeEdit::VARIANTS.len()
    + FieldEdit::VARIANTS.len()
    + ValueEdit::VARIANTS.len()
    + ServiceEdit::VARIANTS.len()
    + MethodEdit::VARIANTS.len();

/// A description of an applied edit.
pub(super) struct Edit {
    /// Such as `field: Rename`.
    pub kind: String,
    /// The old name of the edited declaration.
    name: String,
}

impl Edit {
    fn new(noun: &str, kind: impl fmt::Debug, name: String) -> Self {
        let kind = format!("{noun}: {kind:?}");
        Self { kind, name }
    }
}

impl fmt::Display for Edit {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} at {}", self.kind, self.name)
    }
}

#[derive(Clone, Copy, Debug, VariantArray)]
enum FileEdit {
    AddAnother,
    Rename,
    Package,
    Syntax,
    PublicImport,
    AddType,
    AddExtension,
    AddService,
    Option,
}

#[derive(Clone, Copy, Debug, VariantArray)]
enum TypeEdit {
    Remove,
    Rename,
    Move,
    Visibility,
    AddMember,
    Reserve,
    Unreserve,
    ExtensionRange,
    ExtensionRangeOption,
    Option,
}

#[derive(Clone, Copy, Debug, VariantArray)]
enum FieldEdit {
    Remove,
    Rename,
    Renumber,
    Retype,
    Reshape,
    RenameOneof,
    OneofOption,
    MoveExtension,
    Option,
}

#[derive(Clone, Copy, Debug, VariantArray)]
enum ValueEdit {
    Remove,
    Rename,
    Renumber,
    AddAlias,
    MakeFirst,
    Option,
}

#[derive(Clone, Copy, Debug, VariantArray)]
enum ServiceEdit {
    Remove,
    Rename,
    Move,
    AddMethod,
    Option,
}

#[derive(Clone, Copy, Debug, VariantArray)]
enum MethodEdit {
    Remove,
    Rename,
    Request,
    Response,
    Streaming,
    Option,
}

/// Picks an edit kind. There are many options, so a third of all cases are reserved for them.
fn pick_kind<K: VariantArray + Copy>(option_edit: K, random: &mut Random) -> K {
    match random.below(3) {
        0 => option_edit,
        _ => *random.pick(K::VARIANTS),
    }
}

impl Schema {
    /// Applies one edit to a random declaration.
    pub fn edit(&mut self, random: &mut Random) -> Edit {
        match random.below(10) {
            0 | 1 => self.edit_file(random.below(self.files.len()), random),
            2 | 3 => self.edit_type(random.below(self.types.len()), random),
            4 if !self.values.is_empty() => {
                self.edit_value(random.below(self.values.len()), random)
            }
            5 if !self.services.is_empty() => {
                self.edit_service(random.below(self.services.len()), random)
            }
            6 if !self.methods.is_empty() => {
                self.edit_method(random.below(self.methods.len()), random)
            }
            _ => self.edit_field(random.below(self.fields.len()), random),
        }
    }

    /// Applies one edit to a field or enum value of `owner`.
    pub fn edit_member_of(&mut self, owner: usize, random: &mut Random) -> Edit {
        match self.types[owner].kind {
            TypeKind::Message => {
                let fields = indices(&self.fields, |field| field.owner == owner);
                self.edit_field(*random.pick(&fields), random)
            }
            TypeKind::Enum => {
                let values = indices(&self.values, |value| value.owner == owner);
                self.edit_value(*random.pick(&values), random)
            }
        }
    }

    /// Moves a type to a different file or message scope.
    pub fn move_type(&mut self, index: usize, random: &mut Random) {
        let files = (0..self.files.len()).map(Scope::File);
        let messages = self
            .types_of(TypeKind::Message)
            .into_iter()
            .map(Scope::Message);
        let mut scopes: Vec<Scope> = files.chain(messages).collect();
        scopes.retain(|scope| *scope != self.types[index].scope && !self.is_inside(*scope, index));
        self.types[index].scope = *random.pick(&scopes);
    }

    fn edit_file(&mut self, index: usize, random: &mut Random) -> Edit {
        let kind = pick_kind(FileEdit::Option, random);
        let edit = Edit::new("file", kind, self.files[index].name.clone());

        match kind {
            FileEdit::AddAnother => {
                self.add_file(*random.pick(Syntax::VARIANTS), random);
            }
            FileEdit::Rename => self.files[index].name = self.new_name("file"),
            FileEdit::Package => self.files[index].package = random.pick(&PACKAGES).to_string(),
            FileEdit::Syntax => self.files[index].syntax = *random.pick(Syntax::VARIANTS),
            FileEdit::PublicImport => self.files[index].has_public_import ^= true,
            FileEdit::AddType => {
                self.add_type(*random.pick(TypeKind::VARIANTS), Scope::File(index), random);
            }
            FileEdit::AddExtension => self.add_extension(index, random),
            FileEdit::AddService => self.add_service(index, random),
            FileEdit::Option => {
                let file = &mut self.files[index];
                change_one(&mut file.options, &options::for_file(file.syntax), random);
            }
        }
        edit
    }

    fn edit_type(&mut self, index: usize, random: &mut Random) -> Edit {
        let kind = pick_kind(TypeEdit::Option, random);
        let edit = Edit::new("type", kind, self.full_name(index));

        match kind {
            TypeEdit::Remove => self.types[index].is_removed = true,
            TypeEdit::Rename => self.types[index].name = self.new_name("Type"),
            TypeEdit::Move => self.move_type(index, random),
            TypeEdit::Visibility => self.toggle_visibility(index),
            TypeEdit::AddMember => self.add_member(index, random),
            TypeEdit::Reserve => self.add_reserved(index, random),
            TypeEdit::Unreserve => drop(self.types[index].reserved.pop()),
            TypeEdit::ExtensionRange => {
                let had_range = self.types[index].extension_range.take().is_some();
                if !had_range || random.below(2) == 0 {
                    self.add_extension_range(index, random);
                }
            }
            TypeEdit::ExtensionRangeOption => {
                if let Some(range) = &mut self.types[index].extension_range {
                    change_one(&mut range.options, &options::for_extension_range(), random);
                }
            }
            TypeEdit::Option => {
                let choices = options::for_type(self, index);
                change_one(&mut self.types[index].options, &choices, random);
            }
        }
        edit
    }

    fn edit_field(&mut self, index: usize, random: &mut Random) -> Edit {
        let mut field = self.fields.remove(index);
        let kind = match (field.shape, field.extension_file) {
            // Oneof members and extensions are rare, so favor the edits specific to them.
            (Shape::InOneof(_), _) if random.below(3) == 0 => {
                *random.pick(&[FieldEdit::RenameOneof, FieldEdit::OneofOption])
            }
            (_, Some(_)) if random.below(3) == 0 => FieldEdit::MoveExtension,
            _ => pick_kind(FieldEdit::Option, random),
        };
        let edit = Edit::new("field", kind, field.name.clone());

        match (kind, field.shape, field.extension_file) {
            (FieldEdit::Remove, ..) => return edit,
            (FieldEdit::Rename, ..) => field.name = self.new_name("field"),
            (FieldEdit::Renumber, _, None) => {
                field.number = self.next_field_number(field.owner).max(field.number + 1);
            }
            (FieldEdit::Renumber, _, Some(_)) => {
                field.number = self.next_extension_number().max(field.number + 1);
            }
            (FieldEdit::Retype, ..) => {
                field.value_type = self.random_value_type(self.file_of_field(&field), random);
            }
            (FieldEdit::Reshape, ..) => {
                field.shape = self.random_shape(field.owner, field.value_type, random);
            }
            (FieldEdit::RenameOneof, Shape::InOneof(oneof), _) => {
                self.oneofs[oneof].name = self.new_name("oneof");
            }
            (FieldEdit::OneofOption, Shape::InOneof(oneof), _) => {
                change_one(
                    &mut self.oneofs[oneof].options,
                    &options::for_oneof(),
                    random,
                );
            }
            (FieldEdit::MoveExtension, _, Some(_)) => {
                field.extension_file = Some(random.below(self.files.len()));
            }
            (FieldEdit::RenameOneof | FieldEdit::OneofOption | FieldEdit::MoveExtension, ..) => {}
            (FieldEdit::Option, ..) => {
                let choices = options::for_field(self, &field);
                change_one(&mut field.options, &choices, random);
            }
        }

        // Drop options that are invalid for the new type or shape.
        let choices = options::for_field(self, &field);
        field
            .options
            .retain(|name, _| choices.iter().any(|choice| choice.name == *name));
        self.fields.insert(index, field);
        edit
    }

    fn edit_value(&mut self, index: usize, random: &mut Random) -> Edit {
        let kind = pick_kind(ValueEdit::Option, random);
        let edit = Edit::new("value", kind, self.values[index].name.clone());

        let owner = self.values[index].owner;
        match kind {
            ValueEdit::Remove => drop(self.values.remove(index)),
            ValueEdit::Rename => self.values[index].name = self.new_name("VALUE"),
            ValueEdit::Renumber => self.values[index].number = self.next_value_number(owner),
            ValueEdit::AddAlias => self.add_value(owner, self.values[index].number, random),
            ValueEdit::MakeFirst => self.values[..=index].rotate_right(1),
            ValueEdit::Option => {
                change_one(
                    &mut self.values[index].options,
                    &options::for_value(),
                    random,
                );
            }
        }
        edit
    }

    fn edit_service(&mut self, index: usize, random: &mut Random) -> Edit {
        let kind = pick_kind(ServiceEdit::Option, random);
        let edit = Edit::new("service", kind, self.services[index].name.clone());

        match kind {
            ServiceEdit::Remove => self.services[index].file = None,
            ServiceEdit::Rename => self.services[index].name = self.new_name("Service"),
            ServiceEdit::Move => self.services[index].file = Some(random.below(self.files.len())),
            ServiceEdit::AddMethod => self.add_method(index, random),
            ServiceEdit::Option => {
                change_one(
                    &mut self.services[index].options,
                    &options::for_service(),
                    random,
                );
            }
        }
        edit
    }

    fn edit_method(&mut self, index: usize, random: &mut Random) -> Edit {
        let mut method = self.methods.remove(index);
        let kind = pick_kind(MethodEdit::Option, random);
        let edit = Edit::new("method", kind, method.name.clone());

        match kind {
            MethodEdit::Remove => return edit,
            MethodEdit::Rename => method.name = self.new_name("Method"),
            MethodEdit::Request => method.request = self.random_payload(method.service, random),
            MethodEdit::Response => method.response = self.random_payload(method.service, random),
            MethodEdit::Streaming => method.response.is_stream ^= true,
            MethodEdit::Option => change_one(&mut method.options, &options::for_method(), random),
        }
        self.methods.insert(index, method);
        edit
    }
}
