//! Finds the messages and methods that use a changed declaration.
//!
//! Findings list these users to show how far a change reaches. They also determine whether the
//! change affects *production* code, meaning anything other than tests and third-party code.

use std::collections::BTreeSet;
use std::sync::Arc;

use foldhash::HashMap;
use itertools::Itertools;

use crate::compiler::schema::{ElementId, FileId, MessageId, Pool, Target};
use crate::lang::node::Usage;
use crate::model::{UsedBy, UserKind};

/// The maximum number of names in a [`UsedBy`].
const MAX_NAMED_USERS: usize = 3;

/// The maximum number of users counted per declaration.
const MAX_USERS: usize = 10_000;

/// The maximum number of uses followed across all declarations. Without a limit, cyclic messages
/// would take quadratic time.
const MAX_STEPS: usize = 10_000_000;

/// A reverse index from types to their users.
pub struct Users {
    pool: Arc<Pool>,
    /// For each message or enum, the messages with a field of that type.
    messages_using: HashMap<Target, Vec<MessageId>>,
    /// For each message, the methods that use it as a request or response.
    methods: HashMap<MessageId, MethodUses>,

    visited: VisitedMessages,
    steps_left: usize,
}

/// The methods that use one message.
#[derive(Default)]
struct MethodUses {
    as_request: Vec<ElementId>,
    as_response: Vec<ElementId>,
}

/// The result of a search for the messages that contain a type.
struct ContainingMessages {
    /// The containing messages, nearest first.
    messages: Vec<MessageId>,
    /// The cost of the search, charged against [`MAX_STEPS`].
    steps: usize,
}

/// The methods whose request or response contains a declaration.
#[derive(Default)]
struct AffectedMethods {
    by_request: BTreeSet<ElementId>,
    by_response: BTreeSet<ElementId>,
}

impl Users {
    pub fn new(pool: &Arc<Pool>) -> Self {
        Self {
            pool: Arc::clone(pool),
            messages_using: index_fields(pool),
            methods: index_methods(pool),
            visited: VisitedMessages::new(pool.messages.len()),
            steps_left: MAX_STEPS,
        }
    }

    /// Finds the messages and methods that use a changed declaration.
    ///
    /// Returns `None` once [`MAX_STEPS`] is exhausted.
    pub fn usage(&mut self, declaration: ElementId) -> Option<Usage> {
        if self.steps_left == 0 {
            return None;
        }

        // A change to a field or an enum value affects whatever uses its message or enum.
        let pool = &*Arc::clone(&self.pool);
        let owner = pool.owner(declaration);
        let ContainingMessages { messages, steps } = self.search_messages_containing(owner);
        let methods = self.methods_using(&messages);

        let method_steps = methods.by_request.len() + methods.by_response.len();
        self.steps_left = self.steps_left.saturating_sub(steps + method_steps);

        // Exclude the owner itself and map entries, which the search also returns.
        let other_messages = messages
            .iter()
            .filter(|id| Target::Message(**id) != owner && !pool[**id].map_entry)
            .map(|id| ElementId::Message(*id));
        let all_methods = methods.by_request.union(&methods.by_response);
        Some(Usage {
            used_by: summarize(pool, UserKind::Message, other_messages),
            methods: summarize(pool, UserKind::Method, all_methods.copied()),
            responses: summarize(pool, UserKind::Method, methods.by_response.iter().copied()),
            is_in_request: !methods.by_request.is_empty(),
        })
    }

    /// Returns the files whose messages or methods use a declaration. `None` if a limit was
    /// reached.
    pub fn files_using(&mut self, declaration: ElementId) -> Option<Vec<FileId>> {
        let users = self.users_of(declaration)?.into_iter();
        Some(users.map(|user| self.pool.file(user)).unique().collect())
    }

    /// Returns the messages that use a declaration, nearest first, and then the methods. `None` if
    /// a limit was reached.
    pub fn users_of(&mut self, declaration: ElementId) -> Option<Vec<ElementId>> {
        if self.steps_left == 0 {
            return None;
        }
        let ContainingMessages { messages, steps } =
            self.search_messages_containing(self.pool.owner(declaration));
        let AffectedMethods {
            by_request,
            by_response,
        } = self.methods_using(&messages);
        self.steps_left = self
            .steps_left
            .saturating_sub(steps + by_request.len() + by_response.len());
        if messages.len() >= MAX_USERS {
            return None;
        }

        let users = messages
            .into_iter()
            .filter(|&id| !self.pool[id].map_entry)
            .map(ElementId::Message)
            .chain(by_request)
            .chain(by_response);
        Some(users.collect())
    }

    /// Returns the messages that transitively contain a type, nearest first. A message is
    /// considered to contain itself.
    ///
    /// The search stops after finding at least [`MAX_USERS`] messages.
    fn search_messages_containing(&mut self, target: Target) -> ContainingMessages {
        let mut found = match target {
            Target::Message(id) => vec![id],
            other => self.messages_using.get(&other).cloned().unwrap_or_default(),
        };
        self.visited.clear();
        for &id in &found {
            self.visited.insert(id);
        }

        // `found` doubles as the queue for the breadth-first search.
        let mut next = 0;
        let mut steps = 0;
        while next < found.len() && found.len() < MAX_USERS {
            let users = match self.messages_using.get(&Target::Message(found[next])) {
                Some(users) => users.as_slice(),
                None => &[],
            };
            steps += users.len() + 1;
            for &user in users {
                if self.visited.insert(user) {
                    found.push(user);
                }
            }
            next += 1;
        }
        ContainingMessages {
            messages: found,
            steps,
        }
    }

    /// Returns the methods whose request or response is one of these messages.
    fn methods_using(&self, messages: &[MessageId]) -> AffectedMethods {
        let mut affected = AffectedMethods::default();
        for uses in messages.iter().filter_map(|id| self.methods.get(id)) {
            affected.by_request.extend(&uses.as_request);
            affected.by_response.extend(&uses.as_response);
        }
        affected
    }
}

/// Maps each message or enum to the messages that have a field of that type.
fn index_fields(pool: &Pool) -> HashMap<Target, Vec<MessageId>> {
    let mut messages_using: HashMap<Target, Vec<MessageId>> = HashMap::default();
    for message in pool.message_ids() {
        for field in &pool[message].fields {
            if field.target == Target::Scalar {
                continue;
            }
            // A message is listed once, even if several of its fields have the type.
            let users = messages_using.entry(field.target).or_default();
            if users.last() != Some(&message) {
                users.push(message);
            }
        }
    }
    messages_using
}

/// Maps each message to the methods that use it as a request or response.
fn index_methods(pool: &Pool) -> HashMap<MessageId, MethodUses> {
    let mut uses: HashMap<MessageId, MethodUses> = HashMap::default();
    for (id, method) in pool.method_ids().zip(pool.methods()) {
        uses.entry(method.request).or_default().as_request.push(id);
        uses.entry(method.response)
            .or_default()
            .as_response
            .push(id);
    }
    uses
}

/// Counts `users` and lists the first few by name.
fn summarize(
    pool: &Pool,
    kind: UserKind,
    users: impl Iterator<Item = ElementId> + Clone,
) -> UsedBy {
    let named = users.clone().take(MAX_NAMED_USERS);
    UsedBy {
        first: named.map(|user| pool.full_name(user)).collect(),
        count: users.count(),
        kind,
    }
}

/// The messages visited by the current search. Every finding runs its own search, so clearing the
/// set must take constant time.
struct VisitedMessages {
    /// For each message, the number of the last search that found it.
    last_search: Vec<u32>,
    current_search: u32,
}

impl VisitedMessages {
    fn new(message_count: usize) -> Self {
        Self {
            last_search: vec![0; message_count],
            current_search: 0,
        }
    }

    /// Starts a new search. Must also be called before the first search.
    fn clear(&mut self) {
        self.current_search += 1;
    }

    /// Adds a message. Returns `false` if the current search has already found it.
    fn insert(&mut self, id: MessageId) -> bool {
        let last_search = &mut self.last_search[id.index()];
        let is_new = *last_search != self.current_search;
        *last_search = self.current_search;
        is_new
    }
}
