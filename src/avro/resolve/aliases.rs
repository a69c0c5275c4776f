//! Renames the writer's types and fields according to the reader's aliases (`docs/contributing/avro-contract.md`, section 5).

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use itertools::Itertools;

use super::read::MAX_DEPTH;
use crate::avro::defaults::{Defaults, Rule};
use crate::avro::schema::{AvroSchema, Kind, Type, TypeId};

/// Why the writer cannot be rebuilt.
pub(super) enum Refusal {
    /// The type, the index of the field if the problem is there, and the reason.
    Invalid(TypeId, Option<usize>, &'static str),
    /// The types are nested too deeply.
    TooDeep,
}

const DOLLAR: &str = "aliases do not work with `$` in names";

/// Returns the renamed writer, or `None` if the reader has no aliases. Types keep their indices.
pub(super) fn apply(
    writer: &AvroSchema,
    reader: &AvroSchema,
) -> Result<Option<AvroSchema>, Refusal> {
    if writer.equals(reader) {
        return Ok(None);
    }
    let mut aliases = Aliases::default();
    aliases.collect(reader, reader.root, 0)?;
    if aliases.types.is_empty() && aliases.fields.is_empty() {
        return Ok(None);
    }
    let mut renamed = writer.clone();
    for id in 0..renamed.types.len() {
        aliases.rename(&mut renamed, id)?;
    }
    let has_twins = |it: &Type| {
        !it.kind
            .members()
            .iter()
            .filter_map(|id| renamed.types[*id].full_name())
            .all_unique()
    };
    if let Some(id) = renamed.types.iter().position(has_twins) {
        return Err(Refusal::Invalid(
            id,
            None,
            "aliases give two members of the union the same name",
        ));
    }
    let defaults = Defaults::new(&renamed, Rule::Strict);
    Rebuild {
        schema: &renamed,
        defaults,
        seen: HashSet::new(),
    }
    .visit(renamed.root, 0)?;
    Ok(Some(renamed))
}

/// Limits the time for types with many aliases that are used very often.
const MAX_CLAIMS: usize = 4_000_000;

#[derive(Default)]
struct Aliases<'a> {
    /// From an alias to the name of the type.
    types: HashMap<&'a str, &'a Arc<str>>,
    /// For each record that has aliases for its fields, an index into `maps`.
    fields: HashMap<&'a str, usize>,
    /// From an alias to the name of the field.
    maps: Vec<HashMap<&'a str, &'a Arc<str>>>,
    /// The records that were visited.
    seen: HashSet<TypeId>,
    /// How often types claimed their aliases.
    claims: usize,
}

impl<'a> Aliases<'a> {
    /// Visits the types in text order, because the last claim wins. A reference claims the type's aliases again.
    fn collect(&mut self, reader: &'a AvroSchema, id: TypeId, depth: usize) -> Result<(), Refusal> {
        let found = &reader.types[id];
        if let Some(name) = &found.name {
            self.claims += name.aliases.len();
            self.types
                .extend(name.aliases.iter().map(|alias| (&**alias, &name.full)));
        }
        if depth == MAX_DEPTH || self.claims > MAX_CLAIMS {
            return Err(Refusal::TooDeep);
        }
        let fields = found.kind.fields();
        if !fields.is_empty() && !self.seen.insert(id) {
            return Ok(());
        }
        for (at, part) in found.kind.parts().enumerate() {
            if let Some((name, field)) = found
                .name
                .as_ref()
                .zip(fields.get(at).filter(|it| !it.aliases.is_empty()))
            {
                let map = *self.fields.entry(&name.full).or_insert(self.maps.len());
                self.maps
                    .resize_with(self.maps.len().max(map + 1), HashMap::new);
                self.maps[map].extend(field.aliases.iter().map(|alias| (&**alias, &field.name)));
            }
            self.collect(reader, part, depth + 1)?;
        }
        // The aliases of a record share the names of its fields.
        if let Some(name) = &found.name
            && let Some(map) = self.fields.get(&*name.full).copied()
        {
            self.fields
                .extend(name.aliases.iter().map(|alias| (&**alias, map)));
        }
        Ok(())
    }

    fn rename(&self, schema: &mut AvroSchema, id: TypeId) -> Result<(), Refusal> {
        let refuse = |field, reason| Err(Refusal::Invalid(id, field, reason));
        let found = &mut schema.types[id];
        let Some(name) = &mut found.name else {
            return Ok(());
        };
        let new_name = self.types.get(&*name.full).copied();
        name.full = new_name.unwrap_or(&name.full).clone();
        let map = self.fields.get(&*name.full).map(|map| &self.maps[*map]);
        let is_rebuilt = new_name.is_some() || matches!(found.kind, Kind::Record(_));
        let has_dollar = |name: &str| name.contains('$');
        let symbols = found.kind.symbols().iter().map(|it| &**it);
        if is_rebuilt && symbols.chain(found.short_name()).any(has_dollar) {
            return refuse(None, DOLLAR);
        }
        let Kind::Record(fields) = &mut found.kind else {
            return Ok(());
        };
        let mut names = HashSet::new();
        for (at, field) in fields.iter_mut().enumerate() {
            field.name = Arc::clone(
                map.and_then(|map| map.get(&*field.name).copied())
                    .unwrap_or(&field.name),
            );
            if has_dollar(&field.name) {
                return refuse(Some(at), DOLLAR);
            }
            if !names.insert(&*field.name) {
                return refuse(Some(at), "aliases give two fields this name");
            }
        }
        Ok(())
    }
}

/// Checks the default values of the renamed writer, in the order in which Avro rebuilds it.
struct Rebuild<'a> {
    schema: &'a AvroSchema,
    defaults: Defaults<'a>,
    seen: HashSet<TypeId>,
}

impl Rebuild<'_> {
    fn visit(&mut self, id: TypeId, depth: usize) -> Result<(), Refusal> {
        let kind = &self.schema.types[id].kind;
        let is_record = matches!(kind, Kind::Record(_));
        if is_record && !self.seen.insert(id) {
            return Ok(());
        }
        if depth == MAX_DEPTH {
            return Err(Refusal::TooDeep);
        }
        self.defaults.rebuilding.extend(is_record.then_some(id));
        for (at, part) in kind.parts().enumerate() {
            self.visit(part, depth + 1)?;
            let default = kind
                .fields()
                .get(at)
                .and_then(|field| field.default.as_ref());
            if default.is_some_and(|it| !self.defaults.check(it, part) || self.defaults.is_refused)
            {
                let why = "aliases need a valid default value in the writer";
                return Err(Refusal::Invalid(id, Some(at), why));
            }
        }
        self.defaults.rebuilding.remove(&id);
        Ok(())
    }
}
