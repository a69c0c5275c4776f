//! Finds the fields whose values go to another field, because that has an alias for them.
//!
//! Avro applies aliases before it looks at names. So a field that a record keeps gets nothing from
//! old data, as soon as another field has its name as an alias.

use foldhash::{HashMap, HashSet};

use super::site::{AvroCause, AvroSite};
use crate::avro::schema::{AvroField, AvroSchema, AvroType};
use crate::model::{Change, Claim, Concern, Impact, OldNew, Property};

/// Returns a claim for each field that both versions have, and that is displaced in the new one.
pub(super) fn find(schemas: OldNew<&AvroSchema>) -> Vec<Claim<AvroSite>> {
    let mut records = schemas
        .new
        .types
        .iter()
        .filter(|new| has_aliases(new))
        .peekable();
    if records.peek().is_none() {
        return Vec::new();
    }
    let old_types = schemas.old.types.iter();
    let old_by_name: HashMap<&str, &AvroType> = old_types
        .filter_map(|old| Some((old.full_name()?, old)))
        .collect();

    let mut claims = Vec::new();
    for new in records {
        if let Some(&old) = old_by_name.get(new.label()) {
            claims.extend(find_in_record(OldNew { old, new }));
        }
    }
    claims
}

fn has_aliases(record: &AvroType) -> bool {
    let mut fields = record.kind.fields().iter();
    fields.any(|field| !field.aliases.is_empty())
}

fn find_in_record(records: OldNew<&AvroType>) -> Vec<Claim<AvroSite>> {
    let takers = records.map(fields_by_alias);
    let old_fields = records.old.kind.fields().iter();
    let old_names: HashSet<&str> = old_fields.map(|field| &*field.name).collect();

    let mut claims = Vec::new();
    for field in records.new.kind.fields() {
        let name = &*field.name;
        let Some(taker) = takers.new.get(name) else {
            continue;
        };
        if taker.name == field.name || !old_names.contains(name) || takers.old.contains_key(name) {
            continue;
        }

        let record = records.new.label();
        let alias = Change::added(Property::option("aliases"), name);
        let changes = vec![alias.inside(format!("{record}.{}", taker.name))];
        let cause = AvroCause::Displaced {
            taker: taker.name.to_string(),
        };
        let offsets = OldNew::only_new(taker.offset);

        let mut claim = cause.claim(format!("{record}.{name}"), changes, offsets);
        // If the field has no default either, that is the same finding.
        claim.concern = Concern::Identity;
        claim.impact = Some(Impact::Lost);
        claims.push(claim);
    }
    claims
}

/// If several fields have the same alias, Avro takes the last.
fn fields_by_alias(record: &AvroType) -> HashMap<&str, &AvroField> {
    let mut by_alias = HashMap::default();
    for field in record.kind.fields() {
        for alias in &field.aliases {
            by_alias.insert(&**alias, field);
        }
    }
    by_alias
}
