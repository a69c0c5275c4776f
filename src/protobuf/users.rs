//! Finds the messages and methods that use a changed declaration, and whether any of them is more than a test or third-party code.

use std::collections::BTreeSet;

use foldhash::HashMap;

use super::FileSet;
use super::change::Site;
use super::schema::{ElementId, MessageId, Pool, Target};
use crate::model::UsedBy;

/// How many names [`UsedBy`] contains.
const FIRST_USERS: usize = 3;

/// How many users of one declaration are counted.
const MAX_USERS: usize = 10_000;

/// How many uses are followed for all declarations together. Otherwise, cycles of messages would take quadratic time.
const MAX_STEPS: usize = 10_000_000;

/// Who uses which type in a set of files.
pub struct Users<'p> {
    pool: &'p Pool,
    /// For each message or enum, the messages with a field of that type.
    direct: HashMap<Target, Vec<MessageId>>,
    /// For each message, the methods whose request it is, and those whose response it is.
    methods: HashMap<MessageId, [Vec<ElementId>; 2]>,
    /// For each message, whether it or a method that uses it is in a file that counts.
    in_production: Vec<bool>,
    /// Whether some own file is neither a test nor third-party code. Otherwise, those are what the user asks about.
    has_production: bool,
    /// For each message, the last search that found it.
    seen: Vec<u32>,
    searches: u32,
    steps_left: usize,
}

/// The users of one declaration.
pub struct Usage {
    /// The messages.
    pub used_by: UsedBy,
    /// The methods whose requests or responses contain it.
    pub methods: UsedBy,
    /// Those whose responses do.
    pub responses: UsedBy,
    /// Whether any request does.
    pub is_in_request: bool,
    /// Whether it is, was and is only used in test or third-party files.
    pub is_only_for_tests: bool,
}

impl<'p> Users<'p> {
    /// Indexes the fields of all messages.
    pub fn new(files: &'p FileSet) -> Self {
        let pool = &**files.pool();
        let counts: Vec<bool> = pool.files.iter().map(|file| !file.is_test()).collect();
        let mut in_production: Vec<bool> = pool
            .messages
            .iter()
            .map(|it| counts[it.file.0 as usize])
            .collect();
        let mut methods: HashMap<MessageId, [Vec<_>; 2]> = HashMap::default();
        for (id, method) in pool.method_ids().zip(pool.methods()) {
            for (side, message) in [method.request, method.response].into_iter().enumerate() {
                in_production[message.0 as usize] |= counts[pool.file(id).0 as usize];
                methods.entry(message).or_default()[side].push(id);
            }
        }
        let mut direct: HashMap<Target, Vec<MessageId>> = HashMap::default();
        for id in pool.message_ids() {
            for field in pool[id]
                .fields
                .iter()
                .filter(|field| field.target != Target::Scalar)
            {
                let users = direct.entry(field.target).or_default();
                users.extend((users.last() != Some(&id)).then_some(id));
            }
        }
        let has_production = files.own_files().iter().any(|file| counts[file.0 as usize]);
        let (seen, steps_left) = (vec![0; pool.messages.len()], MAX_STEPS);
        Self {
            pool,
            direct,
            methods,
            in_production,
            has_production,
            seen,
            searches: 0,
            steps_left,
        }
    }

    /// The users of a changed declaration. `old` is the version that it changed from. `None` if its file is gone, or if too many
    /// uses were followed.
    pub fn usage(&mut self, site: Site, old: &Pool) -> Option<Usage> {
        let (pool, declaration) = (self.pool, site.new.filter(|_| self.steps_left > 0)?);
        let (own, direct) = match pool.owner(declaration) {
            Target::Message(own) => (Some(own), vec![own]),
            other => (None, self.direct.get(&other).cloned().unwrap_or_default()),
        };
        let reaching = self.reaching(direct);
        let is_in_production = reaching.len() >= MAX_USERS
            || reaching.iter().any(|id| self.in_production[id.0 as usize]);
        // The file may have been moved among the tests only now.
        let is_in_test = pool[pool.file(declaration)].is_test()
            && site.old.is_none_or(|it| old[old.file(it)].is_test());
        let methods = reaching.iter().filter_map(|id| self.methods.get(id));
        let [requests, responses] = [0, 1].map(|side| {
            methods
                .clone()
                .flat_map(|it| &it[side])
                .collect::<BTreeSet<_>>()
        });
        self.steps_left = self
            .steps_left
            .saturating_sub(requests.len() + responses.len());
        let name = |id: &&ElementId| pool.full_name(**id);
        let others = reaching
            .into_iter()
            .filter(|id| Some(*id) != own && !pool[*id].map_entry);
        Some(Usage {
            used_by: used_by(others, |id| pool[id].name.to_string()),
            methods: used_by(requests.union(&responses), name),
            responses: used_by(responses.iter(), name),
            is_in_request: !requests.is_empty(),
            is_only_for_tests: self.has_production && is_in_test && !is_in_production,
        })
    }

    /// Some messages, and those that use them, directly or indirectly.
    fn reaching(&mut self, mut found: Vec<MessageId>) -> Vec<MessageId> {
        self.searches += 1;
        let Self {
            direct,
            seen,
            searches,
            steps_left,
            ..
        } = self;
        let mut is_new =
            |id: &MessageId| std::mem::replace(&mut seen[id.0 as usize], *searches) != *searches;
        found.retain(&mut is_new);
        let mut next = 0;
        while let Some(id) = found.get(next).filter(|_| found.len() < MAX_USERS) {
            let users = direct
                .get(&Target::Message(*id))
                .map_or(&[][..], Vec::as_slice);
            *steps_left = steps_left.saturating_sub(users.len() + 1);
            found.extend(users.iter().copied().filter(&mut is_new));
            next += 1;
        }
        found
    }
}

fn used_by<T>(users: impl Iterator<Item = T> + Clone, name: impl Fn(T) -> String) -> UsedBy {
    UsedBy {
        first: users.clone().take(FIRST_USERS).map(name).collect(),
        count: users.count(),
    }
}
