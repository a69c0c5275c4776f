//! `can_read(writer, reader)`: can values written with one schema be read with another? (contract, section 2)
//!
//! A comparison is one walk over pairs of messages, starting from the root messages of a topic or from all messages of two
//! sets of files. It does not stop at the first problem: an unsupported construct or an exceeded limit is recorded, and the
//! walk continues.

mod json;
mod matching;
mod packages;
mod services;
mod support;
mod walk;

use foldhash::HashMap;

use crate::parallel;
use crate::rules::{
    Compared, DeclarationPair, Facts, Impact, Impacts, Rule, Side, Verdict, comparison_limit_exceeded,
    enum_value_not_readable, fields, root_message_changed,
};
use crate::schema::{ElementId, EnumId, MessageId, Pool, Schema};
pub use matching::{Matches, Start};
pub use packages::PackageHistory;
pub use services::changed_services;

/// Compares the root messages of two schemas and everything they reach, as the broker does.
pub fn can_read(writer: &Schema, reader: &Schema) -> Reading {
    let roots = [writer.root(), reader.root()];
    if let Some(facts) = root_message_changed::check(writer, reader) {
        let mut violations = vec![Violation {
            declarations: roots.map(|root| Some(ElementId::Message(root))),
            ..Violation::new(&root_message_changed::RULE, writer.root_name().to_owned(), facts)
        }];
        let mut impacts = Impacts::new([writer.pool(), reader.pool()], Compared::default());
        add_impacts(&mut violations, &mut impacts);
        return Reading { violations, work: None };
    }
    let mut progress = Progress::with_limit(BROKER_LIMIT);
    for (schema, side) in [(writer, Side::Writer), (reader, Side::Reader)] {
        support::scan(schema.pool(), &[schema.root()], side, &mut progress);
    }
    progress.start_walk();
    let is_supported = progress.violations.is_empty();
    let start = Start { pair: roots, replaced: None };
    let pools: [&Pool; 2] = [writer.pool(), reader.pool()];
    let Compared { required_enums, .. } = walk::walk(pools, &[start], Scope::Topic, &mut progress);
    // The broker reports only the first problem of each field, so everything inside counts.
    let compared = Compared { required_enums, ..Compared::default() };
    add_impacts(&mut progress.violations, &mut Impacts::new(pools, compared));
    let work = (is_supported && !progress.is_exceeded).then_some(progress.work);
    Reading { violations: progress.violations, work }
}

/// Which changes are breaking.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Contract {
    /// Everything that Pulsar's registry rejects (PIP-246), even if no value is affected.
    #[default]
    Pulsar,
    /// Changes that affect values, as the Protobuf specification defines them.
    Wire,
}

impl Contract {
    /// Both contracts.
    pub const ALL: [Self; 2] = [Self::Pulsar, Self::Wire];

    /// The name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::Pulsar => "pulsar",
            Self::Wire => "wire",
        }
    }
}

/// How values are encoded.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Encoding {
    /// Only in binary.
    #[default]
    Binary,
    /// In binary and in JSON, which contains names.
    Json,
}

impl Encoding {
    /// Both encodings.
    pub const ALL: [Self; 2] = [Self::Binary, Self::Json];

    /// The name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::Binary => "binary",
            Self::Json => "json",
        }
    }
}

/// Compares messages and enums of two sets of files. Unsupported constructs are reported only in messages that changed.
pub fn can_read_files(
    [writer, reader]: [&Pool; 2],
    starts: &[Start],
    enums: &[[EnumId; 2]],
    contract: Contract,
    encoding: Encoding,
) -> Reading {
    let mut progress = Progress::with_limit(HOSTILE_LIMIT);
    let scope = if contract == Contract::Wire { Scope::Wire } else { Scope::Files };
    let (compared, unsupported) = parallel::join(
        starts.len() > 1_000,
        || walk::walk([writer, reader], starts, scope, &mut progress),
        || {
            if contract == Contract::Wire {
                Vec::new()
            } else {
                support::scan_changes([writer, reader], starts)
            }
        },
    );
    let is_stopped = progress.is_stopped();
    let mut violations = progress.violations;
    for pair in enums.iter().filter(|pair| !compared.enums.contains(*pair)) {
        let found = walk::unreadable_values([writer, reader], *pair);
        violations.extend(found.map(|(facts, declarations)| Violation {
            declarations,
            ..Violation::new(&enum_value_not_readable::RULE, reader[pair[1]].name.to_string(), facts)
        }));
    }
    if encoding == Encoding::Json && !is_stopped {
        let pairs = compared.messages.iter().map(|pair| (*pair, None));
        let replaced = compared.replaced.iter().map(|(pair, users)| (*pair, Some(*users)));
        let mut pairs: Vec<_> = pairs.chain(replaced).collect();
        pairs.sort_unstable_by_key(|(pair, _)| *pair);
        violations.extend(json::changed_names([writer, reader], pairs.into_iter(), enums));
    }
    let mut impacts = Impacts::new([writer, reader], compared);
    keep_worst_differences(&mut violations, &mut impacts);
    add_impacts(&mut violations, &mut impacts);
    if encoding == Encoding::Json {
        json::add_impacts([writer, reader], &mut violations);
    }
    if contract == Contract::Wire {
        violations.retain(|violation| violation.impact != Some(Impact::None));
    }
    violations.extend(unsupported);
    Reading { violations, work: None }
}

/// The result of a comparison.
#[derive(Clone, Debug, Default)]
pub struct Reading {
    /// What affects the reader. For root messages, the first one is what the broker reports.
    pub violations: Vec<Violation>,
    /// `None` if the broker would not have finished the comparison.
    pub work: Option<Work>,
}

/// A place where a rule applies. In each pair, the writer comes first and the reader second.
#[derive(Clone, Debug, PartialEq)]
pub struct Violation {
    /// The rule.
    pub rule: &'static Rule,
    /// The broker's path: the names of the reader's fields, starting from the root message.
    pub path: String,
    /// The field number.
    pub field: Option<i32>,
    /// What the writer and the reader have.
    pub facts: Facts,
    /// The declarations that differ.
    pub declarations: [Option<ElementId>; 2],
    /// The messages that contain these declarations.
    pub messages: Option<[MessageId; 2]>,
    /// If the compared messages or enums are not versions of each other, the fields or methods that use them.
    pub replaced: Option<[ElementId; 2]>,
    /// What happens to a value in the worst case. `None` if that is not known.
    pub impact: Option<Impact>,
}

/// If a field or method now uses a different type, keeps only the worst difference between the old and the new type. Differences
/// that affect only JSON come last.
fn keep_worst_differences(violations: &mut Vec<Violation>, impacts: &mut Impacts<'_>) {
    let mut worst: HashMap<[ElementId; 2], ((bool, Impact), usize)> = HashMap::default();
    for (at, violation) in violations.iter().enumerate() {
        let Some(users) = violation.replaced else { continue };
        let is_binary = !json::RULES.contains(&violation.rule);
        let found = ((is_binary, (violation.rule.impact)(&violation.pair(), impacts)), at);
        let known = worst.entry(users).or_insert(found);
        if found.0 > known.0 {
            *known = found;
        }
    }
    let mut indices = 0..;
    violations.retain(|it| {
        let at = indices.next();
        it.replaced.is_none_or(|users| Some(worst[&users].1) == at)
    });
}

/// Finds out what each violation does to values.
fn add_impacts(violations: &mut [Violation], impacts: &mut Impacts<'_>) {
    let pools = impacts.pools;
    for violation in violations.iter_mut().filter(|it| it.rule.verdict == Verdict::Incompatible) {
        let impact = match violation.replaced {
            // All differences between the types of two fields or methods are one finding.
            Some(fields @ [ElementId::Field(..), _]) => {
                let pair = DeclarationPair { declarations: fields.map(Some), messages: None };
                (Rule::DEFAULT.impact)(&pair, impacts)
            }
            Some([ElementId::Method(old, old_at), ElementId::Method(new, new_at)]) => {
                let methods =
                    (&pools[0][old].methods[old_at as usize], &pools[1][new].methods[new_at as usize]);
                let request = impacts.of_message([methods.0.request, methods.1.request]);
                request.max(impacts.of_message([methods.0.response, methods.1.response]))
            }
            _ => (violation.rule.impact)(&violation.pair(), impacts),
        };
        let uncertain = fields(pools, violation.declarations).and_then(|it| walk::uncertain_types(pools, it));
        violation.impact = (impacts.is_complete() && uncertain.is_none()).then_some(impact);
    }
}

/// What is compared.
#[derive(Clone, Copy, PartialEq)]
enum Scope {
    /// The root messages of a topic, as the broker compares them.
    Topic,
    /// All messages of files.
    Files,
    /// Like [`Scope::Files`], including extension fields.
    Wire,
}

impl Violation {
    fn new(rule: &'static Rule, path: String, facts: Facts) -> Self {
        Self {
            rule,
            path,
            field: None,
            facts,
            declarations: [None; 2],
            messages: None,
            replaced: None,
            impact: None,
        }
    }

    /// Swaps writer and reader.
    #[must_use]
    pub fn reversed(mut self) -> Self {
        self.declarations.reverse();
        if let Facts::Change { writer, reader } = &mut self.facts {
            std::mem::swap(writer, reader);
        }
        self
    }

    fn pair(&self) -> DeclarationPair {
        DeclarationPair { declarations: self.declarations, messages: self.messages }
    }
}

/// What the support scan finds in one schema.
#[derive(Clone, Debug)]
pub struct Scan {
    /// What the contract does not cover.
    pub violations: Vec<Violation>,
    /// The messages that the root reaches, in the order of the scan.
    pub messages: Vec<MessageId>,
    /// The work of the scan, which determines the work limit (contract, section 5).
    pub graph: u64,
}

impl Scan {
    /// Scans everything that some messages reach, without the broker's limit.
    pub fn of(pool: &Pool, roots: &[MessageId]) -> Self {
        let mut progress = Progress::with_limit(HOSTILE_LIMIT);
        let messages = support::scan(pool, roots, Side::Writer, &mut progress);
        Self { violations: progress.violations, messages, graph: progress.work.total }
    }

    /// The work limit of a comparison of the schema with itself.
    pub fn limit(&self) -> u64 {
        limit(self.graph.saturating_mul(2))
    }
}

/// The work of a comparison in the broker's units (contract, section 5).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Work {
    /// The cost of both support scans (G).
    pub graph: u64,
    /// The cost of the whole comparison.
    pub total: u64,
    /// The limit.
    pub limit: u64,
}

/// The broker's limit for any comparison.
const BROKER_LIMIT: u64 = 100_000;

/// The limit for hostile input, a fraction of a second of work. It applies once the broker's limit is exceeded, or if there is
/// none.
const HOSTILE_LIMIT: u64 = 20_000_000;

/// The broker's limit for a comparison whose support scans cost `graph` together.
fn limit(graph: u64) -> u64 {
    BROKER_LIMIT.min(graph.saturating_mul(16))
}

/// The violations that a comparison has found so far, and its work. The broker rejects comparisons that cost too much, so the
/// numbers are part of the verdict.
#[derive(Debug)]
struct Progress {
    violations: Vec<Violation>,
    work: Work,
    is_exceeded: bool,
}

impl Progress {
    fn with_limit(limit: u64) -> Self {
        Self { violations: Vec::new(), work: Work { graph: 0, total: 0, limit }, is_exceeded: false }
    }

    /// Ends the support scans. Their work counts, and limits the rest.
    fn start_walk(&mut self) {
        self.work.graph = self.work.total;
        if !self.is_exceeded {
            self.work.limit = limit(self.work.graph);
        }
    }

    /// Adds work. Reaching the limit is allowed. Exceeding it is recorded once, and the comparison then continues up to
    /// [`HOSTILE_LIMIT`].
    fn charge(&mut self, amount: usize, path: impl FnOnce() -> String) {
        self.work.total = self.work.total.saturating_add(amount as u64);
        let Work { total, limit, .. } = self.work;
        if total > limit && !self.is_exceeded {
            let facts = Facts::Limit { work: total, limit };
            self.violations.push(Violation::new(&comparison_limit_exceeded::RULE, path(), facts));
            self.is_exceeded = true;
            self.work.limit = HOSTILE_LIMIT;
        }
    }

    /// Whether the comparison has to end now.
    fn is_stopped(&self) -> bool {
        self.work.total > HOSTILE_LIMIT
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn charge(progress: &mut Progress, amount: usize) -> Vec<Facts> {
        progress.charge(amount, String::new);
        progress.violations.drain(..).map(|violation| violation.facts).collect()
    }

    #[test]
    fn reaching_the_limit_is_allowed_and_exceeding_it_is_reported_once() {
        let mut progress = Progress::with_limit(BROKER_LIMIT);
        assert_eq!(charge(&mut progress, 100_000), []);
        assert_eq!(charge(&mut progress, 1), [Facts::Limit { work: 100_001, limit: 100_000 }]);
        assert_eq!(charge(&mut progress, 1), []);
        assert!(!progress.is_stopped());
        assert_eq!(charge(&mut progress, 20_000_000), []);
        assert!(progress.is_stopped());
    }

    #[test]
    fn the_support_scans_set_the_limit() {
        let mut progress = Progress::with_limit(BROKER_LIMIT);
        assert_eq!(charge(&mut progress, 10), []);
        progress.start_walk();
        assert_eq!(charge(&mut progress, 150), []);
        assert_eq!(progress.work, Work { graph: 10, total: 160, limit: 160 });
        assert_eq!(charge(&mut progress, 1), [Facts::Limit { work: 161, limit: 160 }]);
    }
}
