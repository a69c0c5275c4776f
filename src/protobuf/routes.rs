//! An HTTP route shows that clients use JSON. So the rules about JSON apply to all types that its method uses, in any profile.

#![expect(clippy::disallowed_names, reason = "old style, to be replaced")]

use std::sync::OnceLock;

use foldhash::HashSet;

use super::compare::Violation;
use super::http::has_route;
use super::schema::{Pool, Target};
use crate::model::Direction;

/// The routes of an old version. The default has none.
#[derive(Default)]
pub struct Routes<'p> {
    pool: Option<&'p Pool>,
    /// The types that their methods use.
    types: OnceLock<HashSet<Target>>,
}

impl<'p> Routes<'p> {
    /// Those of all services.
    pub fn of(pool: &'p Pool) -> Self {
        Self {
            pool: pool.methods().any(has_route).then_some(pool),
            ..Self::default()
        }
    }

    /// Whether there are any.
    pub fn exist(&self) -> bool {
        self.pool.is_some()
    }

    /// Whether HTTP clients see the declarations of a violation, whichever rule it has.
    pub fn use_json_in(&self, violation: &Violation, direction: Direction) -> bool {
        let declarations = violation
            .replaced
            .map_or(violation.declarations, |users| users.map(Some));
        let (Some(pool), Some(old)) = (self.pool, direction.old_new(declarations).old) else {
            return false;
        };
        let messages = || {
            pool.methods()
                .filter(|it| has_route(it))
                .flat_map(|it| [it.request, it.response])
        };
        let types = || {
            self.types
                .get_or_init(|| pool.reachable_types(messages()).into_iter().collect())
        };
        pool.method(old)
            .map_or_else(|| types().contains(&pool.owner(old)), has_route)
    }
}
