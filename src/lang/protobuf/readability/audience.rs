//! Identifies readers of a declaration beyond those covered by the strategy.
//!
//! Responses flow in the opposite direction, so clients read them regardless of upgrade order. An
//! HTTP route implies JSON clients, so the JSON rules apply to its types in every profile.

use std::cell::OnceCell;
use std::sync::OnceLock;

use foldhash::HashSet;

use crate::compiler::schema::{ElementId, Field, MessageId, Target};
use crate::lang::protobuf::annotations::http::{self, RoutedTypes};
use crate::lang::protobuf::compare::matching::Matching;
use crate::lang::protobuf::rules::violation::{
    FindSurroundings, ProtobufViolation, Reading, RuleOptions,
};
use crate::lang::protobuf::rules::{json_enum_value_renamed, json_form_changed, json_name_changed};
use crate::model::{Impact, OldNew, Property, RuleClass};

/// Determines who is affected by a violation. Everything is computed lazily.
pub struct Audience<'a> {
    matching: &'a Matching<'a>,
    /// Whether a JSON rule is enabled, which implies that any type can be read as JSON.
    protects_json: bool,
    /// The types reachable from the responses of methods that exist in both versions.
    in_responses: OnceCell<OldNew<HashSet<Target>>>,
    routed: &'a OnceLock<RoutedTypes>,
    surroundings: FindSurroundings<'a>,
}

impl<'a> Audience<'a> {
    pub fn new(matching: &'a Matching<'a>, options: &RuleOptions<'a>) -> Self {
        let json_rules = [
            &json_name_changed::RULE,
            &json_enum_value_renamed::RULE,
            &json_form_changed::RULE,
        ];
        Self {
            matching,
            protects_json: json_rules.into_iter().any(options.is_wanted),
            in_responses: OnceCell::new(),
            routed: options.routed_types,
            surroundings: options.surroundings,
        }
    }

    /// Whether the JSON rules apply to a type from the old version.
    pub fn reads_as_json(&self, old: Target) -> bool {
        if self.protects_json {
            return true;
        }
        let routed = self.routed();
        routed.whole.contains(&old)
            || old
                .message()
                .is_some_and(|id| routed.requests.contains_key(&id))
    }

    /// Whether a type is reachable from a method response in both versions.
    pub fn reads_in_response(&self, types: OldNew<Target>) -> bool {
        let reached = self
            .in_responses
            .get_or_init(|| types_in_responses(self.matching));
        reached.old.contains(&types.old) && reached.new.contains(&types.new)
    }

    fn routed(&self) -> &RoutedTypes {
        if let Some(routed) = self.routed.get() {
            return routed;
        }
        // The surroundings are parsed in parallel. A worker that waits for that takes up another comparison, which would
        // deadlock if the lock were held.
        let surroundings = (self.surroundings)();
        let pool = self.matching.pools.old;
        self.routed.get_or_init(|| match surroundings {
            Some(surroundings) => RoutedTypes::with_surroundings(pool, &surroundings.old),
            None => RoutedTypes::new(pool),
        })
    }

    /// Adjusts a violation to account for all readers of its declaration. Rules see only one writer
    /// and one reader, not the methods that use the types.
    pub(super) fn widen(
        &self,
        violation: ProtobufViolation,
        reading: &Reading<'_>,
    ) -> ProtobufViolation {
        let impact = self.impact(&violation, reading);
        ProtobufViolation {
            is_in_response: self.is_in_response(&violation),
            class: self.class(&violation),
            only_affects_json: violation.only_affects_json || impact != violation.impact,
            impact,
            ..violation
        }
    }

    /// Returns a violation's levels, raised if it affects JSON used by HTTP clients.
    fn class(&self, violation: &ProtobufViolation) -> RuleClass {
        if violation.class == RuleClass::Json && self.is_in_route(violation) {
            return RuleClass::Route;
        }
        violation.class
    }

    /// Returns a violation's impact. A change that is harmless in binary can still break JSON.
    fn impact(&self, violation: &ProtobufViolation, reading: &Reading<'_>) -> Option<Impact> {
        let only_breaks_json =
            violation.impact == Some(Impact::None) && changes_json_form(violation, reading);
        if only_breaks_json && (self.protects_json || self.is_in_route(violation)) {
            return Some(Impact::Refused);
        }
        violation.impact
    }

    /// Whether the affected declaration is reachable from a method response in both versions.
    fn is_in_response(&self, violation: &ProtobufViolation) -> bool {
        let Some(positions) = violation.node.location.positions().both() else {
            return false;
        };
        if let ElementId::Method(..) = positions.new {
            let first_change = violation.changes.first();
            return first_change.is_some_and(|change| change.property == Property::Response);
        }

        let pools = self.matching.pools;
        let owners = pools.zip(positions).map(|(pool, id)| pool.owner(id));
        self.reads_in_response(owners)
    }

    /// Whether a violation is visible to clients of an old HTTP route.
    fn is_in_route(&self, violation: &ProtobufViolation) -> bool {
        let pool = self.matching.pools.old;
        let Some(declaration) = violation.node.location.positions().old else {
            return false;
        };
        if let Some(method) = pool.method(declaration) {
            return http::has_route(method);
        }

        let routed = self.routed();
        let owner = pool.owner(declaration);
        if routed.whole.contains(&owner) {
            return true;
        }
        let Some(nameless_fields) = owner.message().and_then(|id| routed.requests.get(&id)) else {
            return false;
        };

        // A field's name is irrelevant if the field is only ever bound to the path or to the whole
        // body.
        let first_change = violation.changes.first();
        let is_about_name =
            first_change.is_some_and(|change| change.property == Property::JsonName);
        let field = pool.field(declaration);
        let is_nameless = field.is_some_and(|field| nameless_fields.contains(&field.number));
        !(is_about_name && is_nameless)
    }
}

/// Whether the reader cannot parse the affected field in JSON. For example, `"PAID"` is not a
/// number, and a list needs brackets.
fn changes_json_form(violation: &ProtobufViolation, reading: &Reading<'_>) -> bool {
    let ids = violation.node.location.declarations.both();
    let Some(fields) = ids.and_then(|ids| reading.matching.pools.fields(ids)) else {
        return false;
    };
    let fields = reading.roles(fields);

    // Map keys are always strings in JSON, so compare only the values.
    let values = match fields.map(Field::map_entry).both() {
        Some(entries) => reading.pools.get(entries).map(|entry| entry.fields.last()),
        None => fields.map(Some),
    };
    values
        .both()
        .and_then(json_form_changed::field_forms)
        .is_some()
}

fn types_in_responses(matching: &Matching<'_>) -> OldNew<HashSet<Target>> {
    let mut responses: OldNew<Vec<MessageId>> = OldNew::default();
    for &ids in &matching.methods {
        if let Some(methods) = matching.pools.methods(ids) {
            responses.old.push(methods.old.response);
            responses.new.push(methods.new.response);
        }
    }

    let sides = matching.pools.zip(responses);
    sides.map(|(pool, responses)| pool.reachable_types(responses).into_iter().collect())
}
