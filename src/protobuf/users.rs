//! Finds the messages and methods that use a changed declaration.
//!
//! A finding names them, so that the reader sees how far the change reaches. It also matters
//! whether any of them is in *production*, that is, neither a test nor third-party code.

use std::collections::BTreeSet;

use foldhash::HashMap;

use super::FileSet;
use super::schema::{ElementId, MessageId, Pool, Target};
use crate::model::{OldNew, UsedBy};

/// How many names [`UsedBy`] contains.
const MAX_NAMED_USERS: usize = 3;

/// How many users of one declaration are counted.
const MAX_USERS: usize = 10_000;

/// How many uses are followed, for all declarations together. Without a limit, cycles of messages
/// would take quadratic time.
const MAX_STEPS: usize = 10_000_000;

/// An index of who uses which type in a set of files.
pub struct Users<'p> {
    pool: &'p Pool,
    /// For each message or enum, the messages with a field of that type.
    messages_using: HashMap<Target, Vec<MessageId>>,
    /// For each message, the methods whose request or response it is.
    methods: HashMap<MessageId, MethodUses>,
    /// For each message, whether a production file declares it or a method that uses it directly.
    is_in_production: Vec<bool>,
    /// Whether any of the files that the user named is in production.
    has_production: bool,
    visited: VisitedMessages,
    /// What is left of [`MAX_STEPS`].
    steps_left: usize,
}

/// The users of one declaration.
pub struct Usage {
    /// The messages that contain it, directly or indirectly.
    pub used_by: UsedBy,
    /// The methods whose requests or responses contain it.
    pub methods: UsedBy,
    /// The methods whose responses contain it.
    pub responses: UsedBy,
    /// Whether the request of any method contains it.
    pub is_in_request: bool,
    /// Whether it is and was declared in a test or third-party file, and only such files use it.
    pub is_only_for_tests: bool,
}

/// The methods that use one message.
#[derive(Default)]
struct MethodUses {
    as_request: Vec<ElementId>,
    as_response: Vec<ElementId>,
}

/// The result of a search for the messages that contain a type.
struct ContainingMessages {
    /// The messages that were found, with the nearest first.
    messages: Vec<MessageId>,
    /// How much work the search took, in the units of [`MAX_STEPS`].
    steps: usize,
}

/// The methods whose requests contain a declaration, and those whose responses do.
#[derive(Default)]
struct AffectedMethods {
    by_request: BTreeSet<ElementId>,
    by_response: BTreeSet<ElementId>,
}

impl<'p> Users<'p> {
    /// Indexes the fields of all messages, and all methods.
    pub fn new(files: &'p FileSet) -> Self {
        let pool = &**files.pool();
        let is_production_file: Vec<bool> = pool
            .files
            .iter()
            .map(|file| !file.is_test_or_third_party())
            .collect();
        let has_production = files
            .own_files()
            .iter()
            .any(|file| is_production_file[file.index()]);

        Self {
            pool,
            messages_using: index_fields(pool),
            methods: index_methods(pool),
            is_in_production: messages_in_production(pool, &is_production_file),
            has_production,
            visited: VisitedMessages::new(pool.messages.len()),
            steps_left: MAX_STEPS,
        }
    }

    /// Finds the messages and methods that use a changed declaration.
    ///
    /// `ids` are those of the declaration in the old and the new version, and `old_pool` is the old
    /// version. Returns `None` if the new version no longer has the declaration's file, or if
    /// earlier calls have used up [`MAX_STEPS`].
    pub fn usage(&mut self, ids: OldNew<Option<ElementId>>, old_pool: &Pool) -> Option<Usage> {
        let declaration = ids.new?;
        if self.steps_left == 0 {
            return None;
        }

        // A change to a field or an enum value affects whatever uses its message or enum.
        let pool = self.pool;
        let owner = pool.owner(declaration);
        let ContainingMessages { messages, steps } = self.search_messages_containing(owner);
        let methods = self.methods_using(&messages);

        let method_steps = methods.by_request.len() + methods.by_response.len();
        self.steps_left = self.steps_left.saturating_sub(steps + method_steps);

        // A declaration that this very change moved into a test file still counts as production.
        let was_in_production = ids.old.is_some_and(|old| !is_in_test_file(old_pool, old));
        let is_only_for_tests = is_in_test_file(pool, declaration)
            && !was_in_production
            && self.affects_only_tests(&messages);

        // The search also finds the owner itself and the entries of maps, which are not users.
        let other_messages = messages
            .iter()
            .filter(|id| Target::Message(**id) != owner && !pool[**id].map_entry)
            .map(|id| ElementId::Message(*id));
        let all_methods = methods.by_request.union(&methods.by_response);
        Some(Usage {
            used_by: summarize(pool, other_messages),
            methods: summarize(pool, all_methods.copied()),
            responses: summarize(pool, methods.by_response.iter().copied()),
            is_in_request: !methods.by_request.is_empty(),
            is_only_for_tests,
        })
    }

    /// Returns the messages that contain a type, directly or indirectly, with the nearest first. A
    /// message also counts as containing itself.
    ///
    /// The search stops once it has found [`MAX_USERS`] or more.
    fn search_messages_containing(&mut self, target: Target) -> ContainingMessages {
        let mut found = match target {
            Target::Message(id) => vec![id],
            other => self.messages_using.get(&other).cloned().unwrap_or_default(),
        };
        self.visited.clear();
        for &id in &found {
            self.visited.insert(id);
        }

        // The result is also the queue of messages whose users have not been looked up yet.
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

    /// Whether a change that affects these messages matters only to tests and third-party code.
    fn affects_only_tests(&self, messages: &[MessageId]) -> bool {
        // Without any production file, the tests are what the user wants checked.
        if !self.has_production {
            return false;
        }
        // The search was cut off, and a message that it did not get to may be in production.
        if messages.len() >= MAX_USERS {
            return false;
        }
        !messages.iter().any(|id| self.is_in_production[id.index()])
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

/// Maps each message to the methods whose request or response it is.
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

/// Returns for each message whether a production file declares it, or declares a method whose
/// request or response it is.
fn messages_in_production(pool: &Pool, is_production_file: &[bool]) -> Vec<bool> {
    let mut is_in_production: Vec<bool> = pool
        .messages
        .iter()
        .map(|message| is_production_file[message.file.index()])
        .collect();

    for service in &pool.services {
        if !is_production_file[service.file.index()] {
            continue;
        }
        for method in &service.methods {
            is_in_production[method.request.index()] = true;
            is_in_production[method.response.index()] = true;
        }
    }
    is_in_production
}

/// Whether an element is declared in a test or in third-party code.
fn is_in_test_file(pool: &Pool, element: ElementId) -> bool {
    pool[pool.file(element)].is_test_or_third_party()
}

/// Counts messages or methods, and names the first few.
fn summarize(pool: &Pool, users: impl Iterator<Item = ElementId> + Clone) -> UsedBy {
    let named = users.clone().take(MAX_NAMED_USERS);
    UsedBy {
        first: named.map(|user| pool.full_name(user)).collect(),
        count: users.count(),
    }
}

/// The set of messages that the current search has found. There is one search for each finding, so
/// clearing the set must not take time for each message of the pool.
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

    /// Starts a new search. This has to be called before the first one, too.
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
