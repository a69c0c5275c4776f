//! Fills a schema with random declarations. Most of the results are valid.

use strum::VariantArray as _;

use super::options::{self, Options, random_options};
use super::schema::{
    EnumValue, ExtensionRange, Field, File, Method, Oneof, Payload, Reserved, Schema, Scope,
    Service, Shape, Syntax, Type, TypeKind, ValueType, Visibility, indices,
};
use crate::support::random::Random;

pub(super) const PACKAGES: [&str; 3] = ["shop", "shop.billing", "stock"];

const SCALARS: [&str; 9] = [
    "int32", "int64", "uint32", "sint32", "fixed32", "double", "bool", "string", "bytes",
];

/// Exclusive upper bound for field numbers.
const FIRST_EXTENSION_NUMBER: usize = 100;

/// Exclusive upper bound for extension numbers.
const FIRST_RESERVED_NUMBER: usize = 1_000;

impl Schema {
    /// Generates a schema with one file for each of the syntaxes.
    pub fn generate(syntaxes: &[Syntax], random: &mut Random) -> Self {
        let mut schema = Self::default();
        for syntax in syntaxes {
            let file = schema.add_file(*syntax, random);
            let message = schema.add_type(TypeKind::Message, Scope::File(file), random);
            for _ in 0..2 {
                let scope = *random.pick(&[Scope::File(file), Scope::Message(message)]);
                schema.add_type(*random.pick(TypeKind::VARIANTS), scope, random);
            }
            schema.add_extension(file, random);
            if random.below(2) == 0 {
                schema.add_service(file, random);
            }
        }
        schema
    }

    pub fn add_file(&mut self, syntax: Syntax, random: &mut Random) -> usize {
        let name = self.new_name("file");
        self.files.push(File {
            name,
            syntax,
            package: random.pick(&PACKAGES).to_string(),
            has_public_import: random.below(3) == 0,
            options: random_options(&options::for_file(syntax), random),
        });
        self.files.len() - 1
    }

    /// Adds a message or an enum with some members.
    pub fn add_type(&mut self, kind: TypeKind, scope: Scope, random: &mut Random) -> usize {
        let index = self.add_empty_type(kind, scope);
        self.types[index].options = random_options(&options::for_type(self, index), random);
        if random.below(3) == 0 {
            self.toggle_visibility(index);
        }
        for _ in 0..random.below(3) {
            self.add_reserved(index, random);
        }

        let syntax = self.files[self.file_of(index)].syntax;
        if kind == TypeKind::Message && syntax != Syntax::Proto3 && random.below(2) == 0 {
            self.add_extension_range(index, random);
        }
        for _ in 0..2 + random.below(3) {
            self.add_member(index, random);
        }
        index
    }

    pub fn add_empty_type(&mut self, kind: TypeKind, scope: Scope) -> usize {
        let name = self.new_name("Type");
        self.types.push(Type {
            name,
            kind,
            scope,
            visibility: Visibility::Default,
            reserved: Vec::new(),
            extension_range: None,
            options: Options::new(),
            is_removed: false,
        });
        self.types.len() - 1
    }

    /// Toggles a type between default visibility and the explicit opposite.
    pub fn toggle_visibility(&mut self, index: usize) {
        let file_options = &self.files[self.file_of(index)].options;
        let exports_all = file_options.contains_key("features.default_symbol_visibility");

        let declared = &mut self.types[index];
        declared.visibility = match (declared.visibility, declared.scope) {
            (Visibility::Default, Scope::Message(_)) if !exports_all => Visibility::Export,
            (Visibility::Default, _) => Visibility::Local,
            _ => Visibility::Default,
        };
    }

    pub fn add_reserved(&mut self, owner: usize, random: &mut Random) {
        let name = self.new_name("gone");
        // Keep ranges apart, since adjacent ranges are equivalent to a single range.
        let start = FIRST_RESERVED_NUMBER + self.name_count * 10;
        let reserved = match random.below(2) {
            0 => Reserved::Name(name),
            _ => Reserved::Numbers(start..=start + random.below(3)),
        };
        self.types[owner].reserved.push(reserved);
    }

    pub fn add_extension_range(&mut self, message: usize, random: &mut Random) {
        self.types[message].extension_range = Some(ExtensionRange {
            numbers: FIRST_EXTENSION_NUMBER..=*random.pick(&[199, 299]),
            options: random_options(&options::for_extension_range(), random),
        });
    }

    /// Adds a field to a message, or a value to an enum.
    pub fn add_member(&mut self, owner: usize, random: &mut Random) {
        match self.types[owner].kind {
            TypeKind::Message => {
                let value_type = self.random_value_type(self.file_of(owner), random);
                self.add_field(owner, value_type, random);
            }
            TypeKind::Enum => self.add_value(owner, self.next_value_number(owner), random),
        }
    }

    pub fn add_field(&mut self, owner: usize, value_type: ValueType, random: &mut Random) {
        let mut field = Field {
            name: self.new_name("field"),
            owner,
            extension_file: None,
            number: self.next_field_number(owner),
            shape: self.random_shape(owner, value_type, random),
            value_type,
            options: Options::new(),
        };
        field.options = random_options(&options::for_field(self, &field), random);
        self.fields.push(field);
    }

    /// Adds an extension to a file, if there is a message that the file can extend.
    pub fn add_extension(&mut self, file: usize, random: &mut Random) {
        let mut messages = self.usable_types(file);
        messages.retain(|index| self.types[*index].extension_range.is_some());
        if messages.is_empty() || self.files[file].syntax == Syntax::Proto3 {
            return;
        }

        let owner = *random.pick(&messages);
        let mut field = Field {
            name: self.new_name("extension"),
            owner,
            extension_file: Some(file),
            number: self.next_extension_number(),
            shape: *random.pick(&[Shape::Plain, Shape::Repeated]),
            value_type: self.random_value_type(file, random),
            options: Options::new(),
        };
        field.options = random_options(&options::for_field(self, &field), random);
        self.fields.push(field);
    }

    pub fn add_value(&mut self, owner: usize, number: usize, random: &mut Random) {
        let name = self.new_name("VALUE");
        self.values.push(EnumValue {
            name,
            owner,
            number,
            options: random_options(&options::for_value(), random),
        });
    }

    pub fn add_service(&mut self, file: usize, random: &mut Random) {
        let name = self.new_name("Service");
        self.services.push(Service {
            name,
            file: Some(file),
            options: random_options(&options::for_service(), random),
        });
        for _ in 0..=random.below(2) {
            self.add_method(self.services.len() - 1, random);
        }
    }

    pub fn add_method(&mut self, service: usize, random: &mut Random) {
        let method = Method {
            name: self.new_name("Method"),
            service,
            request: self.random_payload(service, random),
            response: self.random_payload(service, random),
            options: random_options(&options::for_method(), random),
        };
        self.methods.push(method);
    }

    pub fn next_field_number(&self, message: usize) -> usize {
        let fields = self.fields.iter().filter(|field| field.owner == message);
        let numbers = fields.map(|field| field.number);
        let highest = numbers
            .filter(|number| *number < FIRST_EXTENSION_NUMBER)
            .max();
        highest.unwrap_or(0) + 1
    }

    pub fn next_extension_number(&self) -> usize {
        let highest = self.fields.iter().map(|field| field.number).max();
        FIRST_EXTENSION_NUMBER.max(highest.unwrap_or(0) + 1)
    }

    pub fn next_value_number(&self, enumeration: usize) -> usize {
        let values = self
            .values
            .iter()
            .filter(|value| value.owner == enumeration);
        values.map(|value| value.number + 1).max().unwrap_or(0)
    }

    pub fn random_value_type(&self, file: usize, random: &mut Random) -> ValueType {
        let usable = self.usable_types(file);
        let scalar = *random.pick(&SCALARS);
        match random.below(8) {
            0 if self.files[file].syntax == Syntax::Proto2 => ValueType::Group(scalar),
            1 | 2 if !usable.is_empty() => ValueType::Named(*random.pick(&usable)),
            _ => ValueType::Scalar(scalar),
        }
    }

    /// Picks a field shape, possibly adding a oneof to `owner`.
    pub fn random_shape(
        &mut self,
        owner: usize,
        value_type: ValueType,
        random: &mut Random,
    ) -> Shape {
        let can_be_map = !matches!(value_type, ValueType::Group(_));
        match random.below(9) {
            0 => Shape::Optional,
            1 => Shape::Required,
            2 | 3 => Shape::Repeated,
            4 if can_be_map => Shape::Map(random.pick::<&str>(&["string", "int32"])),
            5 | 6 => Shape::InOneof(self.random_oneof(owner, random)),
            _ => Shape::Plain,
        }
    }

    fn random_oneof(&mut self, owner: usize, random: &mut Random) -> usize {
        let existing = indices(&self.oneofs, |oneof| oneof.owner == owner);
        if !existing.is_empty() && random.below(3) > 0 {
            return *random.pick(&existing);
        }
        let name = self.new_name("oneof");
        self.oneofs.push(Oneof {
            name,
            owner,
            options: random_options(&options::for_oneof(), random),
        });
        self.oneofs.len() - 1
    }

    pub fn random_payload(&self, service: usize, random: &mut Random) -> Payload {
        let file = self.services[service].file.expect("a service that exists");
        let mut messages = self.usable_types(file);
        messages.retain(|index| self.types[*index].kind == TypeKind::Message);
        Payload {
            message: *random.pick(&messages),
            is_stream: random.below(4) == 0,
        }
    }

    /// The types in `file`, plus the types it can import from earlier files.
    fn usable_types(&self, file: usize) -> Vec<usize> {
        let mut usable = Vec::new();
        for (index, declared) in self.types.iter().enumerate() {
            let home = self.file_of(index);
            let is_exported =
                declared.scope == Scope::File(home) && declared.visibility != Visibility::Local;
            // proto3 cannot use closed enums.
            let is_portable = declared.kind == TypeKind::Message
                || self.files[home].syntax == self.files[file].syntax;
            if home == file || (home < file && is_exported && is_portable) {
                usable.push(index);
            }
        }
        usable
    }
}
