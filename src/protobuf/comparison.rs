//! Compares two versions completely: a walk in each direction, the services, and a diff.

use std::sync::Arc;

use foldhash::HashSet;

use super::compare::{Scope, Violation, can_read, can_read_files, changed_services, renamed_root};
use super::diff::{Diff, Earlier};
use super::difference::{Cause, of_hit, of_violation};
use super::matching::{Matches, Start};
use super::packages::PackageHistory;
use super::rules::{DIFF_RULES, READ_RULES, field_number_changed};
use super::schema::{ElementId, EnumId, Pool, Schema, Service};
use super::{FileSet, is_test_or_third_party};
use crate::model::{Difference, Direction, Edit, Impact, Levels, OldNew, Rule, Work};
use crate::parallel;

/// How to compare.
#[derive(Clone, Copy)]
pub struct Options<'a> {
    /// Who reads.
    pub directions: &'a [Direction],
    /// Whether to walk as Pulsar's broker does, and not as the specification says.
    pub as_broker: bool,
    /// Whether to look for a rule about JSON or about an edit. The others always apply.
    pub is_wanted: &'a dyn Fn(&Rule) -> bool,
    /// The versions before the old one, if there are any.
    pub earlier: Option<Earlier<'a>>,
}

/// The result of a comparison.
#[derive(Default)]
pub struct Compared {
    /// Those about reading come first, in the order of the directions. For root messages, the first is the broker's.
    pub differences: Vec<(Difference, Cause)>,
    /// The broker's work in each direction in which it finishes.
    pub work: Vec<(Direction, Work)>,
    /// Whether the old files have messages or services, but none of them has a counterpart.
    pub has_nothing_in_common: bool,
    /// Whether some declarations were not compared, because too many have similar names.
    pub is_incomplete: bool,
}

impl Options<'_> {
    fn in_json(&self) -> bool {
        READ_RULES.iter().any(|it| it.rule.levels == Levels::Json && (self.is_wanted)(&it.rule))
    }

    /// Applies the rules about edits. The diff is only made if one of them is wanted.
    fn edits<'p>(&self, diff: impl FnOnce() -> Diff<'p>) -> Vec<(Difference, Cause)> {
        let diff = std::cell::LazyCell::new(diff);
        let wanted = DIFF_RULES.iter().filter(|it| (self.is_wanted)(&it.rule));
        wanted.flat_map(|rule| (rule.find)(&diff).into_iter().map(|hit| of_hit(rule, hit))).collect()
    }
}

impl Compared {
    fn add_violations(&mut self, violations: &[Violation], direction: Direction, pools: OldNew<&Arc<Pool>>) {
        // A field with a new number is also compared with the one that had that number, but that is the same edit.
        let mut moved = HashSet::default();
        for violation in violations {
            let (found, cause) = of_violation(violation, direction, pools);
            moved.extend((*violation.rule == field_number_changed::RULE).then(|| found.element.clone()));
            let is_moved = violation.rule.check.is_some()
                && violation.replaced.is_none()
                && moved.contains(&found.element);
            let edit = if is_moved { Edit::Identity } else { found.edit };
            self.differences.push((Difference { edit, ..found }, cause));
        }
    }
}

/// Compares two root messages and everything that they reach.
pub fn compare_roots(schemas: OldNew<&Schema>, options: Options<'_>) -> Compared {
    let (mut compared, pools) = (Compared::default(), schemas.map(Schema::pool));
    for &direction in options.directions {
        let [writer, reader] = direction.writer_reader(schemas);
        let by_specification = || {
            let start = Start { pair: [writer.root(), reader.root()], replaced: None };
            let pools: [&Pool; 2] = [writer.pool(), reader.pool()];
            can_read_files(pools, &[start], &[], Scope::Specification, options.in_json())
        };
        let violations: Vec<Violation> = if options.as_broker {
            let reading = can_read(writer, reader);
            compared.work.extend(reading.work.map(|work| (direction, work)));
            // The broker knows nothing about JSON.
            let json = options.in_json().then(by_specification).into_iter().flatten();
            reading
                .violations
                .into_iter()
                .chain(json.filter(|it| it.rule.rule.levels == Levels::Json))
                .collect()
        } else {
            // The fields are compared anyway, so the name itself affects no value.
            let renamed = renamed_root(writer, reader);
            let renamed = renamed.map(|it| Violation { impact: Some(Impact::None), ..it });
            renamed.into_iter().chain(by_specification()).collect()
        };
        compared.add_violations(&violations, direction, pools);
    }
    compared.differences.extend(options.edits(|| Diff::of_roots(schemas, options.earlier)));
    compared
}

/// Compares all messages, enums and services of two sets of files.
pub fn compare_files(files: OldNew<&FileSet>, packages: &PackageHistory, options: Options<'_>) -> Compared {
    let pools = files.map(FileSet::pool);
    let matches = Matches::new(files.old, files.new, packages);
    let enums = shared_enums(pools.new, &matches);
    let (scope, in_json) =
        (if options.as_broker { Scope::Files } else { Scope::Specification }, options.in_json());
    let mut services = changed_services([pools.old, pools.new], &matches);
    services.retain(|it| !is_removed_test(it, pools.old));

    let read = |direction: Direction| {
        let is_forward = direction == Direction::Forward;
        let starts = matches.starts.iter().chain(&matches.renamed);
        let starts: Vec<Start> = starts.map(|it| if is_forward { it.reversed() } else { *it }).collect();
        let enums: Vec<_> = enums.iter().map(|pair| direction.writer_reader((*pair).into())).collect();
        let sides = direction.writer_reader(files);
        let mut violations = can_read_files(sides.map(|it| &**it.pool()), &starts, &enums, scope, in_json);
        violations.retain(|it| it.replaced.is_some() || !is_built_in(it, sides));
        // Old clients fail in both directions: they send requests, and read responses.
        violations.extend(services.iter().cloned().map(|it| if is_forward { it.reversed() } else { it }));
        (direction, violations)
    };
    let are_large = matches.starts.len() > 1_000;
    let readings =
        || parallel::map(options.directions.to_vec(), if are_large { 2 } else { usize::MAX }, read);
    let edits = || options.edits(|| Diff::of_files(files, &matches, options.earlier));
    let (readings, edits) = parallel::join(are_large, readings, edits);

    let mut compared = Compared {
        has_nothing_in_common: matches.have_nothing_in_common(),
        is_incomplete: matches.is_incomplete,
        ..Compared::default()
    };
    for (direction, violations) in readings {
        compared.add_violations(&violations, direction, pools);
    }
    compared.differences.extend(edits);
    compared
}

/// The enums in files without messages. These are made for others to import, so they count even if no field here uses them.
fn shared_enums(proposed: &Pool, matches: &Matches) -> Vec<[EnumId; 2]> {
    let mut has_messages = vec![false; proposed.files.len()];
    proposed.messages.iter().for_each(|message| has_messages[message.file.0 as usize] = true);
    matches.enums.iter().filter(|pair| !has_messages[proposed[pair[1]].file.0 as usize]).copied().collect()
}

/// Whether a violation is about a service that was deleted together with its test or third-party file.
fn is_removed_test(violation: &Violation, existing: &Pool) -> bool {
    let [Some(old), None] = violation.declarations else { return false };
    let file = &existing[existing.file(old)];
    is_test_or_third_party(&file.name, &file.package)
}

/// Whether a violation is in a built-in file, whose version may differ from the copy in the repository.
fn is_built_in(violation: &Violation, writer_reader: [&FileSet; 2]) -> bool {
    let is_in_built_in = |(files, element): (&FileSet, Option<ElementId>)| {
        let file = element.map(|element| files.pool().file(element));
        file.is_some_and(|file| !files.is_own(file) && &*files.pool()[file].package == "google.protobuf")
    };
    writer_reader.into_iter().zip(violation.declarations).any(is_in_built_in)
}

/// Whether the new files have a method that the old ones lack.
pub fn adds_methods(OldNew { old, new }: OldNew<&FileSet>) -> bool {
    fn methods(service: &Service) -> impl Iterator<Item = (&str, &str)> {
        service.methods.iter().map(|method| (&*service.name, &*method.name))
    }
    let known: HashSet<_> = old.pool().services.iter().flat_map(methods).collect();
    let is_compared = |it: &&Service| new.is_own(it.file) && !old.is_skipped(&new.pool()[it.file].name);
    new.pool().services.iter().filter(is_compared).flat_map(methods).any(|method| !known.contains(&method))
}
