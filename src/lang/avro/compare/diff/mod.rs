//! Lists every difference between two versions of a schema, whether or not a rule covers it.
//!
//! A declaration is a named type, a field, a symbol or the schema itself. Unnamed types belong to
//! their enclosing field. The diff ignores formatting, key order, alternative spellings of names
//! and primitives, and where a named type is defined.
//!
//! This module iterates over the declarations. `changes` compares two versions of a declaration,
//! `attributes` compares the keys that Avro does not interpret, and `renames` detects likely field
//! renames.

mod attributes;
mod changes;
mod renames;

use foldhash::{HashMap, HashSet};

use self::renames::{AvroRenameGuesser, UnpairedField};
use super::budget::AvroBudget;
use super::matching::{AvroMatching, AvroTypePair};
use crate::lang::avro::compiler::{AvroDeclaration, AvroField, AvroSchema, AvroType, TypeId};
use crate::model::{Change, OldNew, Property};
use crate::wording::shorten;

/// Approximate memory used by a change and its violation, excluding their strings.
const BYTES_PER_CHANGE: usize = 500;

#[derive(Default)]
pub struct AvroDiff {
    pub edits: Vec<AvroEdit>,
    /// Confirmed and suspected field renames.
    pub renamed_fields: Vec<AvroFieldRename>,
    /// Maps the index of each edit that is within a pair of named types to those types.
    pub owners: HashMap<usize, OldNew<TypeId>>,
}

/// The changes to one declaration.
pub struct AvroEdit {
    pub declarations: OldNew<Option<AvroDeclaration>>,
    /// The declaration's full name, preferring its name in the new version.
    pub element: String,
    /// Byte offsets of the declaration. A missing field or symbol uses the offset of its parent
    /// type.
    pub offsets: OldNew<Option<usize>>,
    /// Never empty. An added or removed declaration has a single `name` change.
    pub changes: Vec<Change>,
}

#[derive(Clone, Debug)]
pub struct AvroFieldRename {
    /// Indices into the edit list. They are equal if an alias links the two names. Otherwise the
    /// rename is a guess that pairs a removal with an addition.
    pub edits: OldNew<usize>,
    pub fields: OldNew<AvroDeclaration>,
    pub names: OldNew<String>,
    /// The old type, if the type also changed.
    pub old_type: Option<String>,
    /// Whether neither an alias, a name, a `doc` nor a named type supports the guess.
    pub is_weak_guess: bool,
}

impl AvroFieldRename {
    /// Whether an alias confirms the rename.
    pub fn has_alias(&self) -> bool {
        self.edits.old == self.edits.new
    }
}

impl AvroDiff {
    /// Computes the diff, stopping early if the budget runs out.
    pub fn new(matching: &AvroMatching<'_>, budget: &mut AvroBudget) -> Self {
        let mut differ = AvroDiffer {
            matching,
            rename_guesser: AvroRenameGuesser::new(matching),
            budget,
            diff: Self::default(),
        };
        differ.compare_schemas();
        for pair in &matching.types {
            if differ.budget.is_exhausted() {
                break;
            }
            let first = differ.diff.edits.len();
            differ.compare_types(pair);
            let edits = first..differ.diff.edits.len();
            differ
                .diff
                .owners
                .extend(edits.map(|edit| (edit, pair.ids)));
        }
        differ.list_unpaired_types();
        differ.diff
    }
}

/// Walks a matching and collects edits.
struct AvroDiffer<'a> {
    matching: &'a AvroMatching<'a>,
    rename_guesser: AvroRenameGuesser<'a>,
    budget: &'a mut AvroBudget,
    diff: AvroDiff,
}

impl AvroDiffer<'_> {
    /// Compares the part of the schema outside any named type.
    fn compare_schemas(&mut self) {
        let changes = changes::of_schema(self.matching);
        if changes.is_empty() {
            return;
        }
        let schemas = self.matching.schemas;
        self.add(AvroEdit {
            declarations: schemas.map(|_| Some(AvroDeclaration::Schema)),
            element: shorten(schemas.top_level_name()),
            offsets: schemas.map(|schema| Some(schema.types[schema.root].offset)),
            changes,
        });
    }

    /// Compares two versions of a named type, including its members.
    fn compare_types(&mut self, pair: &AvroTypePair) {
        let types = self.matching.schemas.types(pair.ids);

        let mut changes = changes::of_type(self.matching, pair.ids);
        changes.extend(changes::of_field_order(types, pair));
        if !changes.is_empty() {
            self.add(AvroEdit {
                declarations: pair.ids.map(|id| Some(AvroDeclaration::Type(id))),
                element: types.new.label().to_owned(),
                offsets: types.map(|avro_type| Some(avro_type.offset)),
                changes,
            });
        }

        self.compare_fields(pair);
        self.list_unpaired_fields(pair);
        self.list_unpaired_symbols(types);
    }

    /// Adds an edit for each changed field that exists in both versions.
    fn compare_fields(&mut self, pair: &AvroTypePair) {
        let records = self.matching.schemas.types(pair.ids);
        for field_pair in &pair.fields {
            let fields = fields_at(records, field_pair.indices);
            let changes = changes::of_field(self.matching, fields, &field_pair.parts);
            if changes.is_empty() {
                continue;
            }

            let declarations = field_declarations(pair.ids, field_pair.indices);
            let edit = self.add(AvroEdit {
                declarations: declarations.map(Some),
                element: format!("{}.{}", records.new.label(), fields.new.name),
                offsets: fields.map(|field| Some(field.offset)),
                changes,
            });

            // The fields were matched by alias, so this is a confirmed rename with a single edit.
            if fields.old.name != fields.new.name {
                let edits = OldNew {
                    old: edit,
                    new: edit,
                };
                let rename = self.rename(pair.ids, field_pair.indices, edits);
                self.diff.renamed_fields.push(rename);
            }
        }
    }

    /// Lists added and removed fields, and guesses which of them are renames.
    fn list_unpaired_fields(&mut self, pair: &AvroTypePair) {
        let records = self.matching.schemas.types(pair.ids);
        let fields = records.map(|record| record.kind.fields());
        if fields.old.len() == pair.fields.len() && fields.new.len() == pair.fields.len() {
            return;
        }

        let unpaired = renames::unpaired_fields(pair, fields.map(<[AvroField]>::len));
        let Some(removals) = self.list_removed_fields(pair.ids, &unpaired.old) else {
            return;
        };
        let additions = self.list_added_fields(pair.ids, &unpaired.new);

        for guess in self.rename_guesser.guess(fields, &unpaired, self.budget) {
            let OldNew { old, new } = guess.positions;
            let indices = OldNew {
                old: unpaired.old[old].index,
                new: unpaired.new[new].index,
            };
            let edits = OldNew {
                old: removals[old],
                new: additions[new],
            };
            let rename = AvroFieldRename {
                is_weak_guess: guess.is_weak,
                ..self.rename(pair.ids, indices, edits)
            };
            self.diff.renamed_fields.push(rename);
        }
    }

    /// Adds an edit for each removed field. Returns the edit indices, or `None` if the budget runs
    /// out.
    fn list_removed_fields(
        &mut self,
        record_ids: OldNew<TypeId>,
        removed: &[UnpairedField],
    ) -> Option<Vec<usize>> {
        let records = self.matching.schemas.types(record_ids);
        let record = record_ids.old;

        let mut edits = Vec::with_capacity(removed.len());
        for &UnpairedField { index, .. } in removed {
            // Each edit repeats the record's new name. The parser's name limit does not account for
            // these copies, because the fields are not in the new record.
            if self.budget.is_exhausted() {
                return None;
            }
            let field = &records.old.kind.fields()[index];
            let declaration = AvroDeclaration::Field { record, index };
            let edit = AvroEdit::removed_member(records, declaration, &field.name, field.offset);
            edits.push(self.add(edit));
        }
        Some(edits)
    }

    /// Adds an edit for each added field and returns the edit indices.
    fn list_added_fields(
        &mut self,
        record_ids: OldNew<TypeId>,
        added: &[UnpairedField],
    ) -> Vec<usize> {
        let records = self.matching.schemas.types(record_ids);
        let record = record_ids.new;

        let mut edits = Vec::with_capacity(added.len());
        for &UnpairedField { index, .. } in added {
            let field = &records.new.kind.fields()[index];
            let declaration = AvroDeclaration::Field { record, index };
            let edit = AvroEdit::added_member(records, declaration, &field.name, field.offset);
            edits.push(self.add(edit));
        }
        edits
    }

    /// Lists added and removed symbols.
    fn list_unpaired_symbols(&mut self, enums: OldNew<&AvroType>) {
        let symbols = enums.map(|avro_type| avro_type.kind.symbols());
        self.budget
            .spend_steps(symbols.old.len() + symbols.new.len());
        if symbols.old == symbols.new {
            return;
        }

        // Each edit repeats the name of the enum, so even one enum can exceed the budget.
        let known = symbols.map(|symbols| symbols.iter().collect::<HashSet<_>>());
        let declaration = AvroDeclaration::Symbol;
        for symbol in symbols.old {
            if !known.new.contains(symbol) && !self.budget.is_exhausted() {
                let edit = AvroEdit::removed_member(enums, declaration, symbol, enums.old.offset);
                self.add(edit);
            }
        }
        for symbol in symbols.new {
            if !known.old.contains(symbol) && !self.budget.is_exhausted() {
                let edit = AvroEdit::added_member(enums, declaration, symbol, enums.new.offset);
                self.add(edit);
            }
        }
    }

    /// Lists added and removed named types. Their members are not listed separately.
    ///
    /// If the schema only starts or stops using a type, the edit of the field says so.
    fn list_unpaired_types(&mut self) {
        let matching = self.matching;
        let is_kept = kept_types(matching);
        let stays = |used: &AvroType| used.is_unresolved() || matching.stays(used.label());

        for &id in &matching.used.old.ids {
            if !is_kept.old[id] && !stays(&matching.schemas.old.types[id]) {
                self.add(self.added_or_removed_type(OldNew::only_old(id)));
            }
        }
        for &id in &matching.used.new.ids {
            if !is_kept.new[id] && !stays(&matching.schemas.new.types[id]) {
                self.add(self.added_or_removed_type(OldNew::only_new(id)));
            }
        }
    }

    fn added_or_removed_type(&self, ids: OldNew<Option<TypeId>>) -> AvroEdit {
        let types = self
            .matching
            .schemas
            .zip(ids)
            .map(|(schema, id)| Some(&schema.types[id?]));
        let names = types.map(|avro_type| avro_type?.full_name());
        AvroEdit {
            declarations: ids.map(|id| id.map(AvroDeclaration::Type)),
            element: names.new.or(names.old).unwrap_or_default().to_owned(),
            offsets: types.map(|avro_type| Some(avro_type?.offset)),
            changes: vec![Change::optional(Property::Name, names)],
        }
    }

    /// Adds an edit and returns its index.
    fn add(&mut self, edit: AvroEdit) -> usize {
        for change in &edit.changes {
            let texts = change.texts();
            let text_bytes = edit.element.len() + texts.old.len() + texts.new.len();
            self.budget.spend_bytes(BYTES_PER_CHANGE + text_bytes);
        }
        self.diff.edits.push(edit);
        self.diff.edits.len() - 1
    }

    /// Returns a rename between the fields at `indices` in the records `ids`.
    fn rename(
        &mut self,
        ids: OldNew<TypeId>,
        indices: OldNew<usize>,
        edits: OldNew<usize>,
    ) -> AvroFieldRename {
        let fields = fields_at(self.matching.schemas.types(ids), indices);
        let types = self
            .matching
            .schemas
            .zip(fields)
            .map(|(schema, field)| schema.describe(field.type_id));
        self.budget.spend_bytes(types.old.len() + types.new.len());
        AvroFieldRename {
            edits,
            fields: field_declarations(ids, indices),
            names: fields.map(|field| field.name.to_string()),
            old_type: (types.old != types.new).then(|| shorten(types.old)),
            is_weak_guess: false,
        }
    }
}

impl AvroEdit {
    /// Returns both versions of the declaration, if it is a field that both `schemas` have.
    pub fn fields<'s>(&self, schemas: OldNew<&'s AvroSchema>) -> Option<OldNew<&'s AvroField>> {
        let declarations = schemas.zip(self.declarations);
        let fields = declarations.map(|(schema, declaration)| schema.field(declaration?));
        fields.both()
    }

    /// Creates the edit for an added field or symbol.
    fn added_member(
        owners: OldNew<&AvroType>,
        declaration: AvroDeclaration,
        name: &str,
        offset: usize,
    ) -> Self {
        Self {
            declarations: OldNew::only_new(declaration),
            element: format!("{}.{name}", owners.new.label()),
            offsets: OldNew {
                old: Some(owners.old.offset),
                new: Some(offset),
            },
            changes: vec![Change::added(Property::Name, name)],
        }
    }

    /// Creates the edit for a removed field or symbol.
    fn removed_member(
        owners: OldNew<&AvroType>,
        declaration: AvroDeclaration,
        name: &str,
        offset: usize,
    ) -> Self {
        Self {
            declarations: OldNew::only_old(declaration),
            element: format!("{}.{name}", owners.new.label()),
            offsets: OldNew {
                old: Some(offset),
                new: Some(owners.new.offset),
            },
            changes: vec![Change::removed(Property::Name, name)],
        }
    }
}

/// Flags each type that also exists in the other version, possibly renamed. Merely replacing
/// another type in a field does not qualify.
fn kept_types(matching: &AvroMatching<'_>) -> OldNew<Vec<bool>> {
    let mut is_kept = matching
        .schemas
        .map(|schema| vec![false; schema.types.len()]);
    for pair in &matching.types {
        let names = matching.schemas.types(pair.ids).map(AvroType::label);
        if names.old == names.new || matching.is_rename(pair.ids) {
            is_kept.old[pair.ids.old] = true;
            is_kept.new[pair.ids.new] = true;
        }
    }
    is_kept
}

fn fields_at(records: OldNew<&AvroType>, indices: OldNew<usize>) -> OldNew<&AvroField> {
    records
        .zip(indices)
        .map(|(record, index)| &record.kind.fields()[index])
}

fn field_declarations(records: OldNew<TypeId>, indices: OldNew<usize>) -> OldNew<AvroDeclaration> {
    records
        .zip(indices)
        .map(|(record, index)| AvroDeclaration::Field { record, index })
}
