//! Finds the types that HTTP clients read and write as JSON.
//!
//! This parses every route of a version, so callers keep the result. A repository with many copies of an API
//! needs it for each pair of copies.

use foldhash::{HashMap, HashSet};

use super::route::{fields_without_json_name, has_route};
use crate::compiler::schema::{MessageId, Pool, Target};

/// The types of one version that are exposed to HTTP clients.
pub struct RoutedTypes {
    /// The types reachable from a response or from a request field.
    pub whole: HashSet<Target>,
    /// Maps each request type to the numbers of the fields whose names never appear in an HTTP
    /// request.
    pub requests: HashMap<MessageId, Vec<i32>>,
}

impl RoutedTypes {
    /// Collects all types reachable from the requests and responses of methods with a route.
    pub fn new(pool: &Pool) -> Self {
        let mut requests: HashMap<MessageId, Vec<i32>> = HashMap::default();
        let mut messages = Vec::new();
        for method in pool.methods().filter(|method| has_route(method)) {
            messages.push(method.response);

            // If several methods share a request type, keep only the fields whose names appear in
            // none of their HTTP requests.
            let nameless = fields_without_json_name(pool, method);
            requests
                .entry(method.request)
                .and_modify(|known| known.retain(|number| nameless.contains(number)))
                .or_insert(nameless);
        }

        let mut enums = Vec::new();
        for &request in requests.keys() {
            for field in &pool[request].fields {
                match pool.used_type(field) {
                    Target::Message(id) => messages.push(id),
                    Target::Enum(id) => enums.push(Target::Enum(id)),
                    Target::Scalar => {}
                }
            }
        }

        let mut whole = HashSet::from_iter(pool.reachable_types(messages));
        whole.extend(enums);
        Self { whole, requests }
    }

    /// Like [`Self::new`], for a `pool` whose methods can also be in its `surroundings`.
    pub fn with_surroundings(pool: &Pool, surroundings: &Pool) -> Self {
        let (mut routed, beside) = (Self::new(pool), Self::new(surroundings));
        let whole = pool.reachable_from_namesakes(surroundings, &beside.whole);
        routed.whole.extend(whole);

        let by_name: HashMap<_, _> = pool.message_ids().map(|id| (&pool[id].name, id)).collect();
        for (request, nameless) in beside.requests {
            let namesake = by_name.get(&surroundings[request].name);
            routed.requests.extend(namesake.map(|&id| (id, nameless)));
        }
        routed
    }
}
