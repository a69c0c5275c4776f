//! Finds the messages that use a changed declaration, and accepts changes that affect only test or third-party files.

use foldhash::{HashMap, HashMapExt};

use super::{Finding, UsedBy};
use crate::schema::{ElementId, EnumId, MessageId, Pool, Target};
use crate::source::{FileSet, is_test_or_third_party};

/// How many names of messages [`UsedBy`] contains.
const FIRST_USERS: usize = 3;

/// How many uses of messages are followed for all findings together. Otherwise, cycles of messages would take quadratic time.
const MAX_STEPS: usize = 10_000_000;

/// Why breaking changes in some directories do not fail the check.
const NOT_IN_PRODUCTION: &str = "only files in test or third-party directories use it";

/// Finds the messages that reach each changed element. If all of them are in test or third-party files, the change is accepted.
pub(super) fn add_users(files: &FileSet, findings: &mut [Finding]) {
    if findings.is_empty() {
        return;
    }
    let pool = &**files.pool();
    let mut in_production: Vec<bool> =
        pool.files.iter().map(|file| !is_test_or_third_party(&file.name, &file.package)).collect();
    if !files.own().iter().any(|file| in_production[file.0 as usize]) {
        in_production.fill(true);
    }
    let count = pool.messages.len();
    let mut users = Users {
        pool,
        of: vec![Vec::new(); count],
        seen: vec![0; count],
        in_production: pool.messages.iter().map(|it| in_production[it.file.0 as usize]).collect(),
        steps_left: MAX_STEPS,
    };
    for service in pool.services.iter().filter(|service| in_production[service.file.0 as usize]) {
        for method in &service.methods {
            for message in [method.request, method.response] {
                users.in_production[message.0 as usize] = true;
            }
        }
    }
    let add = |users: &mut Vec<MessageId>, id| {
        if users.last() != Some(&id) {
            users.push(id);
        }
    };
    let mut enum_users: HashMap<EnumId, Vec<MessageId>> = HashMap::new();
    for id in pool.message_ids() {
        for field in &pool[id].fields {
            match field.target {
                Target::Message(target) => add(&mut users.of[target.0 as usize], id),
                Target::Enum(target) => add(enum_users.entry(target).or_default(), id),
                Target::Scalar => {}
            }
        }
    }
    for (round, finding) in (1..).zip(findings) {
        if users.steps_left == 0 {
            return;
        }
        let (start, is_enum) = match finding.change.declarations[1] {
            Some(ElementId::Enum(id) | ElementId::EnumValue(id, _)) => {
                (enum_users.get(&id).cloned().unwrap_or_default(), true)
            }
            Some(ElementId::Message(id) | ElementId::Field(id, ..) | ElementId::Oneof(id, _)) => {
                let id = pool.without_extensions(id);
                // Keys and values of maps belong to the message around them.
                (vec![pool[id].parent.filter(|_| pool[id].map_entry).unwrap_or(id)], false)
            }
            _ => (Vec::new(), false),
        };
        let (used_by, is_in_production) = users.reaching(start, !is_enum, round);
        finding.used_by = Some(used_by);
        let file = finding.change.declarations[1].map(|element| pool.file(element));
        // The file may have been moved there only now.
        let was_test = finding.occurrences.iter().filter_map(|it| it.location.as_ref()).all(|was| {
            let package = file.map_or("", |file| &*pool[file].package);
            is_test_or_third_party(&was.file, package)
        });
        if !is_in_production && was_test && file.is_some_and(|file| !in_production[file.0 as usize]) {
            finding.allowed = Some(NOT_IN_PRODUCTION.to_owned());
        }
    }
}

/// Finds the users of messages.
struct Users<'p> {
    pool: &'p Pool,
    /// For each message, those with a field of its type.
    of: Vec<Vec<MessageId>>,
    /// For each message, the last round in which it was found.
    seen: Vec<u32>,
    /// For each message, whether it is neither for tests nor third-party code.
    in_production: Vec<bool>,
    steps_left: usize,
}

impl Users<'_> {
    /// The messages that use those in `start`, directly or indirectly, and whether changes to any of them count. `round` is a
    /// different number for each search.
    fn reaching(&mut self, start: Vec<MessageId>, without_start: bool, round: u32) -> (UsedBy, bool) {
        const MOST: usize = 10_000;
        let skipped = if without_start { start.len() } else { 0 };
        let Self { pool, of, seen, in_production, steps_left } = self;
        for id in &start {
            seen[id.0 as usize] = round;
        }
        let mut queue = start;
        let mut next = 0;
        while let Some(id) = queue.get(next).copied()
            && queue.len() < MOST
        {
            next += 1;
            *steps_left = steps_left.saturating_sub(of[id.0 as usize].len() + 1);
            let is_new = |user: &MessageId| std::mem::replace(&mut seen[user.0 as usize], round) != round;
            queue.extend(of[id.0 as usize].iter().copied().filter(is_new));
        }
        let is_in_production = queue.len() >= MOST || queue.iter().any(|id| in_production[id.0 as usize]);
        let found = queue.into_iter().skip(skipped).filter(|id| !pool[*id].map_entry);
        let (count, first) = found.fold((0, Vec::new()), |(count, mut first), id| {
            if count < FIRST_USERS {
                first.push(pool[id].name.to_string());
            }
            (count + 1, first)
        });
        (UsedBy { count, first }, is_in_production)
    }
}
