//! Renames the writer's types and fields according to the reader's aliases (section 5 of the
//! contract).
//!
//! Avro does this by rebuilding the entire writer schema, with stricter checks than during parsing.
//! As a result, a single reader alias can make Avro reject an unrelated part of the writer.

use std::collections::hash_map::Entry;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use itertools::Itertools;

use super::problem::ResolutionFailure;
use crate::lang::avro::compiler::{
    AvroField, AvroKind, AvroSchema, AvroType, DeclaredName, DefaultChecker, DefaultCriterion,
    TypeId,
};
use crate::lang::avro::stack::MAX_DEPTH;

/// The maximum number of insertions into the type alias table. Bounds the time spent on heavily
/// used types with many aliases.
const MAX_ALIAS_INSERTIONS: usize = 4_000_000;

/// Why the reader's aliases cannot be applied to the writer.
pub(super) enum AliasError {
    /// Avro rejects the writer while rebuilding it.
    Refused(RejectedDeclaration),
    /// Types are nested too deeply, or aliased types are used too often.
    TooComplex,
}

/// A writer type or field that Avro rejects during the rebuild.
pub(super) struct RejectedDeclaration {
    pub(super) type_id: TypeId,
    /// The index of the field, or `None` if the type itself is rejected.
    pub(super) field_index: Option<usize>,
    pub(super) reason: ResolutionFailure,
}

impl AliasError {
    fn in_type(type_id: TypeId, reason: ResolutionFailure) -> Self {
        Self::Refused(RejectedDeclaration {
            type_id,
            field_index: None,
            reason,
        })
    }

    fn in_field(record: TypeId, index: usize, reason: ResolutionFailure) -> Self {
        Self::Refused(RejectedDeclaration {
            type_id: record,
            field_index: Some(index),
            reason,
        })
    }
}

/// Returns a copy of the writer with the reader's aliases applied. Type IDs are preserved.
///
/// Returns `None` if Avro uses the writer unchanged, because the schemas are equal or the reader
/// has no aliases.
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

/// Whether Avro rejects a field with a default while it applies the reader's aliases to the writer.
///
/// Requires a [large stack](crate::lang::avro::stack).
pub(in crate::lang::avro) fn refuses_default(writer: &AvroSchema, reader: &AvroSchema) -> bool {
    let Err(AliasError::Refused(rejected)) = apply(writer, reader) else {
        return false;
    };
    let fields = writer.types[rejected.type_id].kind.fields();
    rejected
        .field_index
        .is_some_and(|index| fields[index].default.is_some())
}

/// Maps a reader's aliases to their target names.
#[derive(Default)]
struct ReaderAliases<'a> {
    /// Maps each type alias to the type's full name.
    type_names: HashMap<&'a str, &'a Arc<str>>,
    /// Maps a record's name or alias to an index into `field_maps`, if it has field aliases.
    field_map_indices: HashMap<&'a str, usize>,
    /// One map from alias to field name for each record that has field aliases.
    field_maps: Vec<HashMap<&'a str, &'a Arc<str>>>,
    /// The records whose fields have been visited.
    visited: HashSet<TypeId>,
    /// The number of insertions into `type_names`, including duplicates.
    insertion_count: usize,
}

impl<'a> ReaderAliases<'a> {
    fn is_empty(&self) -> bool {
        self.type_names.is_empty() && self.field_map_indices.is_empty()
    }

    /// Recursively collects the aliases of a type and its fields.
    ///
    /// If several types share an alias, the last one mentioned in the source wins. This therefore
    /// walks in source order and reinserts a type's aliases at every use.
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

        // Records can be recursive, so visit their fields only once.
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

    /// Registers a type's aliases, overwriting earlier entries. Fails if [`MAX_ALIAS_INSERTIONS`]
    /// is exceeded.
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

    /// Registers a field's aliases within its record.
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

    /// Registers a record's field aliases under each of the record's own aliases. If `Order` has
    /// the alias `Purchase`, both names share one field alias map.
    fn extend_field_aliases_to_old_names(&mut self, record: &'a DeclaredName) {
        let Some(&index) = self.field_map_indices.get(&*record.full) else {
            return;
        };
        for alias in &record.aliases {
            self.field_map_indices.insert(alias, index);
        }
    }

    /// Applies the reader's aliases to a writer type and its fields. Fails if Avro rejects the
    /// resulting names.
    fn rename_type(&self, id: TypeId, avro_type: &mut AvroType) -> Result<(), AliasError> {
        let Some(name) = &mut avro_type.name else {
            return Ok(());
        };
        let new_name = self.type_names.get(&*name.full);
        if let Some(new_name) = new_name {
            name.full = Arc::clone(new_name);
        }

        // Avro rejects `$` in any type it rebuilds: all records, plus renamed enums and fixed
        // types.
        let is_rebuilt = new_name.is_some() || avro_type.kind.is_record();
        if is_rebuilt && has_dollar(avro_type) {
            return Err(AliasError::in_type(id, ResolutionFailure::DollarInName));
        }

        if let Some(name) = &avro_type.name
            && let AvroKind::Record(fields) = &mut avro_type.kind
        {
            self.rename_fields(id, &name.full, fields)?;
        }
        Ok(())
    }

    /// Renames the fields of an already renamed record. Fails if Avro rejects the resulting names.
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
                let reason = ResolutionFailure::DollarInName;
                return Err(AliasError::in_field(record, index, reason));
            }
            if !seen.insert(&*field.name) {
                let reason = ResolutionFailure::DuplicateField;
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
            return Err(AliasError::in_type(id, ResolutionFailure::DuplicateMember));
        }
    }
    Ok(())
}

/// Fails if Avro rejects a field default while rebuilding the writer.
fn check_defaults(renamed: &AvroSchema) -> Result<(), AliasError> {
    let mut rebuild = Rebuild {
        schema: renamed,
        defaults: DefaultChecker::new(renamed, DefaultCriterion::Strict),
        visited: HashSet::new(),
    };
    rebuild.visit(renamed.root, 0)
}

/// Walks the renamed writer in the order that Avro rebuilds it. The order matters because a default
/// must not contain a value of an unfinished record.
struct Rebuild<'a> {
    schema: &'a AvroSchema,
    defaults: DefaultChecker<'a>,
    visited: HashSet<TypeId>,
}

impl Rebuild<'_> {
    /// Recursively checks the field defaults in a type, failing at the first invalid default.
    fn visit(&mut self, id: TypeId, depth: usize) -> Result<(), AliasError> {
        let kind = &self.schema.types[id].kind;

        // Records can be recursive, so visit each only once.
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

        // Avro cannot construct a record value until it knows all of the fields. Until then,
        // `accepts_default` rejects any default that contains a value of this record.
        self.defaults.unfinished_records.insert(id);
        for (index, field) in fields.iter().enumerate() {
            self.visit(field.type_id, depth + 1)?;
            if !self.accepts_default(field) {
                let reason = ResolutionFailure::InvalidDefault;
                return Err(AliasError::in_field(id, index, reason));
            }
        }
        self.defaults.unfinished_records.remove(&id);
        Ok(())
    }

    /// Returns whether the field's default, if any, is valid at this point in the rebuild.
    fn accepts_default(&mut self, field: &AvroField) -> bool {
        let Some(default) = &field.default else {
            return true;
        };
        // A value of an unfinished record is rejected even if another union member matches.
        self.defaults.is_valid(default, field.type_id) && !self.defaults.found_unfinished_record
    }
}
