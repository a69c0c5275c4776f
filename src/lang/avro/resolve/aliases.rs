//! Renames the writer's types and fields according to the reader's aliases (section 5 of the
//! contract).
//!
//! Avro does this by rebuilding the whole schema of the writer, and checks more while it does so
//! than when it parses. So a single alias in the reader can make Avro reject an unrelated part of
//! the writer.

use std::collections::hash_map::Entry;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use itertools::Itertools;

use crate::lang::avro::schema::{
    AvroField, AvroKind, AvroSchema, AvroType, DeclaredName, DefaultChecker, DefaultCriterion,
    TypeId,
};
use crate::lang::avro::stack::MAX_DEPTH;

/// How often the alias of a type may be added to the table. This limits the time for types that
/// have many aliases and are used very often.
const MAX_ALIAS_INSERTIONS: usize = 4_000_000;

const DOLLAR_IN_NAME: &str = "aliases do not work with `$` in names";

/// Why the reader's aliases cannot be applied to the writer.
pub(super) enum AliasError {
    /// Avro refuses to rebuild the writer.
    Refused(RejectedDeclaration),
    /// The types are nested too deeply, or those with aliases are used too often.
    TooComplex,
}

/// A type or field of the writer that Avro refuses to rebuild.
pub(super) struct RejectedDeclaration {
    pub(super) type_id: TypeId,
    /// The index of the field, or `None` if the type itself is rejected.
    pub(super) field_index: Option<usize>,
    pub(super) reason: &'static str,
}

impl AliasError {
    fn in_type(type_id: TypeId, reason: &'static str) -> Self {
        Self::Refused(RejectedDeclaration {
            type_id,
            field_index: None,
            reason,
        })
    }

    fn in_field(record: TypeId, index: usize, reason: &'static str) -> Self {
        Self::Refused(RejectedDeclaration {
            type_id: record,
            field_index: Some(index),
            reason,
        })
    }
}

/// Returns a copy of the writer with the reader's aliases applied. Its types keep their ids.
///
/// Returns `None` if Avro uses the writer as it is, because the schemas are equal or the reader has
/// no aliases.
pub(super) fn apply(
    writer: &AvroSchema,
    reader: &AvroSchema,
) -> Result<Option<AvroSchema>, AliasError> {
    if writer.equals(reader) {
        return Ok(None);
    }

    let mut aliases = ReaderAliases::default();
    aliases.collect(reader, reader.root, 0)?;
    if aliases.is_empty() {
        return Ok(None);
    }

    let mut renamed = writer.clone();
    for (id, avro_type) in renamed.types.iter_mut().enumerate() {
        aliases.rename_type(id, avro_type)?;
    }
    check_unions(&renamed)?;
    check_defaults(&renamed)?;
    Ok(Some(renamed))
}

/// The aliases of a reader, and the names that they stand for.
#[derive(Default)]
struct ReaderAliases<'a> {
    /// From the alias of a type to its full name.
    type_names: HashMap<&'a str, &'a Arc<str>>,
    /// From the name or alias of a record to an index into `field_maps`, if it has field aliases.
    field_map_indices: HashMap<&'a str, usize>,
    /// For each record with field aliases, from the alias of a field to the field's name.
    field_maps: Vec<HashMap<&'a str, &'a Arc<str>>>,
    /// The records whose fields have been visited.
    visited: HashSet<TypeId>,
    /// How often an alias has been inserted into `type_names`, including repetitions.
    insertion_count: usize,
}

impl<'a> ReaderAliases<'a> {
    fn is_empty(&self) -> bool {
        self.type_names.is_empty() && self.field_map_indices.is_empty()
    }

    /// Adds the aliases of a type, and of all types and fields in it.
    ///
    /// If several types have the same alias, it stands for the one that the text mentions last. So
    /// this goes in text order, and adds the aliases of a type again wherever that type is used.
    fn collect(
        &mut self,
        reader: &'a AvroSchema,
        id: TypeId,
        depth: usize,
    ) -> Result<(), AliasError> {
        let avro_type = &reader.types[id];
        if depth == MAX_DEPTH {
            return Err(AliasError::TooComplex);
        }

        // Unions, arrays and maps have no aliases of their own, but the types in them may.
        let Some(name) = &avro_type.name else {
            for part in avro_type.kind.parts() {
                self.collect(reader, part, depth + 1)?;
            }
            return Ok(());
        };
        self.add_type_aliases(name)?;

        // A record can contain itself, so its fields are only visited once.
        let fields = avro_type.kind.fields();
        if !fields.is_empty() && !self.visited.insert(id) {
            return Ok(());
        }
        for field in fields {
            self.add_field_aliases(name, field);
            self.collect(reader, field.type_id, depth + 1)?;
        }
        self.extend_field_aliases_to_old_names(name);
        Ok(())
    }

    /// Makes the aliases of a type stand for that type, whatever they stood for before. Fails
    /// beyond [`MAX_ALIAS_INSERTIONS`].
    fn add_type_aliases(&mut self, name: &'a DeclaredName) -> Result<(), AliasError> {
        self.insertion_count += name.aliases.len();
        if self.insertion_count > MAX_ALIAS_INSERTIONS {
            return Err(AliasError::TooComplex);
        }

        for alias in &name.aliases {
            self.type_names.insert(alias, &name.full);
        }
        Ok(())
    }

    /// Makes the aliases of a field stand for that field within its record.
    fn add_field_aliases(&mut self, record: &'a DeclaredName, field: &'a AvroField) {
        if field.aliases.is_empty() {
            return;
        }

        let index = match self.field_map_indices.entry(&record.full) {
            Entry::Occupied(entry) => *entry.get(),
            Entry::Vacant(entry) => {
                let new_index = self.field_maps.len();
                self.field_maps.push(HashMap::new());
                *entry.insert(new_index)
            }
        };
        for alias in &field.aliases {
            self.field_maps[index].insert(alias, &field.name);
        }
    }

    /// Makes the aliases of a record's fields apply under each alias of the record, too. If `Order`
    /// has the alias `Purchase`, both names then lead to the same map of field aliases.
    fn extend_field_aliases_to_old_names(&mut self, record: &'a DeclaredName) {
        let Some(&index) = self.field_map_indices.get(&*record.full) else {
            return;
        };
        for alias in &record.aliases {
            self.field_map_indices.insert(alias, index);
        }
    }

    /// Gives a type of the writer, and its fields, the names that the reader's aliases call for.
    /// Fails if Avro rejects the resulting names.
    fn rename_type(&self, id: TypeId, avro_type: &mut AvroType) -> Result<(), AliasError> {
        let Some(name) = &mut avro_type.name else {
            return Ok(());
        };
        let new_name = self.type_names.get(&*name.full);
        if let Some(new_name) = new_name {
            name.full = Arc::clone(new_name);
        }

        // Avro rejects a `$` in the types that it builds anew: all records, and the enums and fixed
        // types that it renames.
        let is_rebuilt = new_name.is_some() || avro_type.kind.is_record();
        if is_rebuilt && has_dollar(avro_type) {
            return Err(AliasError::in_type(id, DOLLAR_IN_NAME));
        }

        if let Some(name) = &avro_type.name
            && let AvroKind::Record(fields) = &mut avro_type.kind
        {
            self.rename_fields(id, &name.full, fields)?;
        }
        Ok(())
    }

    /// Renames the fields of a record, which already has its new name. Fails if Avro rejects the
    /// resulting names.
    fn rename_fields(
        &self,
        record: TypeId,
        record_name: &str,
        fields: &mut [AvroField],
    ) -> Result<(), AliasError> {
        let map_index = self.field_map_indices.get(record_name);
        let new_names = map_index.map(|&index| &self.field_maps[index]);

        let mut seen = HashSet::new();
        for (index, field) in fields.iter_mut().enumerate() {
            if let Some(new_names) = new_names
                && let Some(new_name) = new_names.get(&*field.name)
            {
                field.name = Arc::clone(new_name);
            }

            if field.name.contains('$') {
                return Err(AliasError::in_field(record, index, DOLLAR_IN_NAME));
            }
            if !seen.insert(&*field.name) {
                let reason = "aliases give two fields this name";
                return Err(AliasError::in_field(record, index, reason));
            }
        }
        Ok(())
    }
}

/// Returns whether the short name of a type, or one of its symbols, contains a `$`.
fn has_dollar(avro_type: &AvroType) -> bool {
    let symbols = avro_type.kind.symbols();
    let short_name = avro_type.short_name().unwrap_or_default();
    short_name.contains('$') || symbols.iter().any(|symbol| symbol.contains('$'))
}

/// Fails if renaming has given two members of a union the same name.
fn check_unions(renamed: &AvroSchema) -> Result<(), AliasError> {
    for (id, avro_type) in renamed.types.iter().enumerate() {
        let members = avro_type.kind.members();
        let mut names = members
            .iter()
            .filter_map(|&member| renamed.types[member].full_name());
        if !names.all_unique() {
            let reason = "aliases give two members of the union the same name";
            return Err(AliasError::in_type(id, reason));
        }
    }
    Ok(())
}

/// Fails if Avro rejects the default of a field while it rebuilds the writer.
fn check_defaults(renamed: &AvroSchema) -> Result<(), AliasError> {
    let mut rebuild = Rebuild {
        schema: renamed,
        defaults: DefaultChecker::new(renamed, DefaultCriterion::Strict),
        visited: HashSet::new(),
    };
    rebuild.visit(renamed.root, 0)
}

/// Goes through the renamed writer in the order in which Avro rebuilds it. The order matters,
/// because a default must not contain a value for a record that is not finished yet.
struct Rebuild<'a> {
    schema: &'a AvroSchema,
    defaults: DefaultChecker<'a>,
    /// The records that have been started.
    visited: HashSet<TypeId>,
}

impl Rebuild<'_> {
    /// Checks the defaults of all fields in a type, at any depth, and fails at the first that is
    /// not valid.
    fn visit(&mut self, id: TypeId, depth: usize) -> Result<(), AliasError> {
        let kind = &self.schema.types[id].kind;

        // A record can contain itself, so it is only visited once.
        if kind.is_record() && !self.visited.insert(id) {
            return Ok(());
        }
        if depth == MAX_DEPTH {
            return Err(AliasError::TooComplex);
        }

        let AvroKind::Record(fields) = kind else {
            for part in kind.parts() {
                self.visit(part, depth + 1)?;
            }
            return Ok(());
        };

        // Avro cannot make a value of a record before it knows all of its fields. So while they are
        // visited, `accepts_default` rejects each default that contains a value of this record.
        self.defaults.unfinished_records.insert(id);
        for (index, field) in fields.iter().enumerate() {
            self.visit(field.type_id, depth + 1)?;
            if !self.accepts_default(field) {
                let reason = "aliases need a valid default value in the writer";
                return Err(AliasError::in_field(id, index, reason));
            }
        }
        self.defaults.unfinished_records.remove(&id);
        Ok(())
    }

    /// Returns whether a field has no default, or one that is valid at this point of the rebuild.
    fn accepts_default(&mut self, field: &AvroField) -> bool {
        let Some(default) = &field.default else {
            return true;
        };
        // A value for an unfinished record is rejected even if another member of a union fits.
        self.defaults.is_valid(default, field.type_id) && !self.defaults.found_unfinished_record
    }
}
