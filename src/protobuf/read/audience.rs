//! Who reads a declaration, besides those whom the strategy asks about.
//!
//! Responses go the opposite way, so clients read them whoever is upgraded first. And an HTTP route
//! shows that clients use JSON, so the rules about JSON apply to its types in any profile.

use std::cell::OnceCell;

use foldhash::{HashMap, HashSet};

use crate::model::{OldNew, Property};
use crate::protobuf::claim::ProtobufClaim;
use crate::protobuf::http;
use crate::protobuf::matching::Matching;
use crate::protobuf::schema::{ElementId, MessageId, Pool, Target};

/// Finds out who is affected by claims. Nothing is computed until there is one.
pub(super) struct Audience<'a> {
    matching: &'a Matching<'a>,
    /// The types that the responses of the methods in both versions reach.
    in_responses: OnceCell<OldNew<HashSet<Target>>>,
    routed: OnceCell<RoutedTypes>,
}

/// The old types that HTTP clients see.
struct RoutedTypes {
    /// Those that are part of a response, or of a field of a request.
    whole: HashSet<Target>,
    /// The requests, each with the numbers of the fields that none of its routes carries by name.
    requests: HashMap<MessageId, Vec<i32>>,
}

impl<'a> Audience<'a> {
    pub(super) fn new(matching: &'a Matching<'a>) -> Self {
        Self {
            matching,
            in_responses: OnceCell::new(),
            routed: OnceCell::new(),
        }
    }

    /// Whether the declaration of a claim is part of the response of a method in both versions.
    pub(super) fn is_in_response(&self, claim: &ProtobufClaim) -> bool {
        let Some(positions) = claim.site.location.positions().both() else {
            return false;
        };
        if let ElementId::Method(..) = positions.new {
            let first_change = claim.changes.first();
            return first_change.is_some_and(|change| change.property == Property::Response);
        }

        let pools = self.matching.pools;
        let owners = pools.zip(positions).map(|(pool, id)| pool.owner(id));
        let in_responses = self
            .in_responses
            .get_or_init(|| types_in_responses(self.matching));
        in_responses.old.contains(&owners.old) && in_responses.new.contains(&owners.new)
    }

    /// Whether clients of an old HTTP route see what a claim is about.
    pub(super) fn is_in_route(&self, claim: &ProtobufClaim) -> bool {
        let pool = self.matching.pools.old;
        let Some(declaration) = claim.site.location.positions().old else {
            return false;
        };
        if let Some(method) = pool.method(declaration) {
            return http::has_route(method);
        }

        let routed = self.routed.get_or_init(|| RoutedTypes::new(pool));
        let owner = pool.owner(declaration);
        if routed.whole.contains(&owner) {
            return true;
        }
        let Some(unnamed) = owner.message().and_then(|id| routed.requests.get(&id)) else {
            return false;
        };

        // A field that requests only carry in their path has no name to break.
        let first_change = claim.changes.first();
        let is_about_name =
            first_change.is_some_and(|change| change.property == Property::JsonName);
        let field = pool.field(declaration);
        !(is_about_name && field.is_some_and(|field| unnamed.contains(&field.number)))
    }
}

impl RoutedTypes {
    fn new(pool: &Pool) -> Self {
        let mut requests: HashMap<MessageId, Vec<i32>> = HashMap::default();
        let mut starts = Vec::new();
        for method in pool.methods().filter(|method| http::has_route(method)) {
            starts.push(method.response);
            let unnamed = http::fields_without_json_name(pool, method);
            requests
                .entry(method.request)
                .and_modify(|known| known.retain(|number| unnamed.contains(number)))
                .or_insert(unnamed);
        }

        let mut enums = Vec::new();
        for &request in requests.keys() {
            for field in &pool[request].fields {
                match pool.used_type(field) {
                    Target::Message(id) => starts.push(id),
                    Target::Enum(id) => enums.push(Target::Enum(id)),
                    Target::Scalar => {}
                }
            }
        }
        let whole = pool
            .reachable_types(starts)
            .into_iter()
            .chain(enums)
            .collect();
        Self { whole, requests }
    }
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
