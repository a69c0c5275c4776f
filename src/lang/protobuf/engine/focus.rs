//! Selects the declarations to diff if a comparison only needs [its violations](crate::lang::Focus::Violations).
//!
//! Two distant releases differ in hundreds of ways, nearly all of them new types, new fields and new annotations. Listing
//! and judging those takes most of a comparison, although no rule about reading objects to them.
//!
//! Whatever this module does not recognize as harmless is left to the rules. A new rule about reading that objects to
//! such a change must also be reflected here.

use foldhash::HashSet;
use itertools::{EitherOrBoth, Itertools};

use crate::compiler::descriptor::options::Behaviors;
use crate::compiler::schema::{ElementId, Enum, EnumValue, Field, Message, MessageId, Target};
use crate::lang::protobuf::annotations::http;
use crate::lang::protobuf::compare::diff::Diff;
use crate::lang::protobuf::compare::matching::Matching;
use crate::lang::protobuf::rules::json_enum_value_renamed::custom_name;
use crate::lang::protobuf::rules::{RULES, json_form_changed};
use crate::lang::request::ComparisonRequest;
use crate::model::{Direction, OldNew, WriterReader};

/// Returns the part of the diff that the `request` asks for, or `None` if it needs all of it.
pub(super) fn partial_diff<'a>(
    request: &ComparisonRequest<'_>,
    matching: &'a Matching<'a>,
) -> Option<Diff<'a>> {
    // Between neighbors, a new and a removed optional field can be one field that moved.
    if request.is_latest() || !request.is_only_about_reading(RULES) {
        return None;
    }
    let sieve = Sieve::new(matching);
    Some(Diff::of_some(matching, &|ids| sieve.may_harm(ids)))
}

/// Tells which changes can yield a violation of a rule about reading.
struct Sieve<'a> {
    matching: &'a Matching<'a>,
    /// Whether the old version has an HTTP route, which a removed field can break.
    has_routes: bool,
    /// The new versions of the enums that are left to the rules.
    suspect_enums: HashSet<Target>,
}

impl<'a> Sieve<'a> {
    fn new(matching: &'a Matching<'a>) -> Self {
        let is_suspect = |types: &OldNew<Target>| {
            let ids = types.map(Target::enumeration).both();
            ids.is_some_and(|ids| {
                !matching.have_same_shape(*types) && !are_enums_alike(matching.pools.get(ids))
            })
        };
        let suspects = matching.compared_types().filter(is_suspect);
        Self {
            matching,
            has_routes: matching.pools.old.methods().any(http::has_route),
            suspect_enums: suspects.map(|types| types.new).collect(),
        }
    }

    fn may_harm(&self, declarations: OldNew<Option<ElementId>>) -> bool {
        match (declarations.old, declarations.new) {
            (Some(ElementId::Message(old)), Some(ElementId::Message(new))) => {
                !self.are_messages_alike(OldNew { old, new })
            }
            (Some(ElementId::Enum(_)), Some(ElementId::Enum(new))) => {
                self.suspect_enums.contains(&Target::Enum(new))
            }
            // A removed type only matters to the fields and methods that used it.
            (Some(ElementId::Message(_) | ElementId::Enum(_)), None)
            | (None | Some(ElementId::File(_)), _) => false,
            _ => true,
        }
    }

    /// Whether two messages read their common fields alike, and can do without the others.
    fn are_messages_alike(&self, ids: OldNew<MessageId>) -> bool {
        let pools = self.matching.pools;
        let messages = pools.get(ids);
        let is_ordinary = pools.zip(ids).map(|(pool, id)| {
            !pool[id].extensible && !pool.is_incomplete(id) && pool.with_extensions(id) == id
        });
        let has_other_json_form = Direction::BOTH.into_iter().any(|direction| {
            json_form_changed::message_forms(WriterReader::from_versions(messages, direction))
                .is_some()
        });
        if !is_ordinary.old || !is_ordinary.new || has_other_json_form {
            return false;
        }

        let (mut removed, mut added) = (Vec::new(), Vec::new());
        let (old_fields, new_fields) = (messages.old.fields.iter(), &messages.new.fields);
        for fields in old_fields.merge_join_by(new_fields, |old, new| old.number.cmp(&new.number)) {
            match fields {
                EitherOrBoth::Both(old, new) if self.is_kept(messages, OldNew { old, new }) => {}
                EitherOrBoth::Left(old) if is_optional(old) && !self.has_routes => {
                    removed.push(old);
                }
                EitherOrBoth::Right(new) if is_optional(new) => added.push(new),
                _ => return false,
            }
        }
        !share_name(&removed, &added)
    }

    /// Whether two `fields` of the `owners` only differ in what no reader sees.
    fn is_kept(&self, owners: OldNew<&Message>, fields: OldNew<&Field>) -> bool {
        let oneofs = owners.zip(fields).map(|(owner, field)| {
            Some(&owner.oneofs[owner.declared_oneof_of(field)? as usize].name)
        });
        if oneofs.old != oneofs.new || !self.have_same_attributes(fields) {
            return false;
        }
        let Some(entries) = fields.map(Field::map_entry).both() else {
            return self.have_same_type(fields);
        };

        let OldNew { old, new } = self.matching.pools.get(entries);
        let mut parts = old.fields.iter().zip(&new.fields);
        old.fields.len() == new.fields.len()
            && parts.all(|(old, new)| {
                let parts = OldNew { old, new };
                !old.is_map && self.have_same_attributes(parts) && self.have_same_type(parts)
            })
    }

    fn have_same_type(&self, fields: OldNew<&Field>) -> bool {
        let types = fields.map(|field| field.target);
        if types.old == Target::Scalar {
            return types.new == Target::Scalar;
        }
        // The impact of a changed enum is that on the first field that uses it, and edited messages come first.
        self.matching.are_versions(types) && !self.suspect_enums.contains(&types.new)
    }

    /// The pattern is exhaustive, so that a new attribute cannot be overlooked.
    fn have_same_attributes(&self, OldNew { old, new }: OldNew<&Field>) -> bool {
        let Field {
            name: _,
            number,
            kind,
            target,
            is_repeated,
            is_required,
            has_presence,
            is_packed,
            is_map,
            utf8_validated,
            legacy_closed_enum,
            behaviors,
            // The JSON name, the defaults and the options are compared below.
            rare: _,
            // The callers compare oneofs by their names.
            oneof: _,
            is_deprecated: _,
            index: _,
        } = *old;

        // The options that affect readers are attributes too, unless the field's type is unknown.
        let pools = self.matching.pools;
        let types = pools.zip(OldNew::from([target, new.target]));
        let is_unknown =
            types.map(|(pool, used)| used.message().is_some_and(|id| pool.is_incomplete(id)));
        if (is_unknown.old || is_unknown.new) && old.options() != new.options() {
            return false;
        }

        old.is_named_like(new)
            && !old.is_extension()
            && (number, kind, behaviors) == (new.number, new.kind, new.behaviors)
            && (is_repeated, is_required, is_map) == (new.is_repeated, new.is_required, new.is_map)
            && (has_presence, is_packed) == (new.has_presence, new.is_packed)
            && (utf8_validated, legacy_closed_enum) == (new.utf8_validated, new.legacy_closed_enum)
            && old.default_value() == new.default_value()
            && old.unresolved_default() == new.unresolved_default()
    }
}

/// Whether neither a parser nor a server insists on a field.
fn is_optional(field: &Field) -> bool {
    !field.is_required && !field.is_extension() && field.behaviors == Behaviors::default()
}

/// Whether a removed field may live on under another number.
fn share_name(removed: &[&Field], added: &[&Field]) -> bool {
    if removed.is_empty() || added.is_empty() {
        return false;
    }
    let names: HashSet<_> = removed.iter().map(|field| &field.name).collect();
    let keys: HashSet<_> = removed.iter().map(|field| field.json_name()).collect();
    added
        .iter()
        .any(|field| names.contains(&field.name) || keys.contains(&field.json_name()))
}

/// Whether two enums are open, and one is the other with more numbers.
///
/// An enum that both gains and loses values may have renumbered one under a similar name.
fn are_enums_alike(OldNew { old, new }: OldNew<&Enum>) -> bool {
    let first_number = |values: &[EnumValue]| values.first().map(|value| value.number);
    if old.closed || new.closed || first_number(&old.values) != first_number(&new.values) {
        return false;
    }

    let (fewer, more) = if old.values.len() <= new.values.len() {
        (&old.values, &new.values)
    } else {
        (&new.values, &old.values)
    };
    let mut unseen = fewer.iter().peekable();
    let mut further_numbers = HashSet::default();
    for value in more {
        if unseen
            .next_if(|kept| are_values_alike(kept, value))
            .is_none()
        {
            further_numbers.insert(value.number);
        }
    }

    // JSON has the first name of a number, so a further alias can be one that the other version lacks.
    let has_alias = |value: &EnumValue| further_numbers.contains(&value.number);
    unseen.peek().is_none() && !fewer.iter().any(has_alias)
}

fn are_values_alike(one: &EnumValue, other: &EnumValue) -> bool {
    one.number == other.number
        && one.name == other.name
        && (one.options == other.options || custom_name(one) == custom_name(other))
}
