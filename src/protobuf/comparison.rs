//! Compares two versions completely: walks in both directions, the services, and a diff.

#![expect(
    clippy::disallowed_names,
    clippy::too_many_lines,
    reason = "old style, to be replaced"
)]

use foldhash::HashSet;

use super::FileSet;
use super::change::Change;
use super::compare::{
    InJson, Scope, Violation, can_read, can_read_files, changed_services, renamed_root,
};
use super::diff::{Diff, Earlier};
use super::difference::{Found, Pools, of_hit, of_violation};
use super::matching::{Matches, Start};
use super::packages::PackageHistory;
use super::routes::Routes;
use super::rules::{DIFF_RULES, READ_RULES, name_reused, not_compared, number_reused};
use super::schema::element::Aspect;
use super::schema::{ElementId, EnumId, Pool, Schema, Service};
use crate::model::{Concern, Direction, Impact, Levels, OldNew, Property, Rule, Work};
use crate::parallel;

/// How to compare.
#[derive(Clone, Copy)]
pub struct Options<'a> {
    /// Who must read. If they cannot, the opposite direction is compared, too: it shows whether an order of upgrades helps.
    pub directions: &'a [Direction],
    /// Whether to walk as Pulsar's broker does, and not as the specification says.
    pub as_broker: bool,
    /// Whether to look for a rule about JSON or about an edit. The others always apply.
    pub is_wanted: &'a dyn Fn(&Rule) -> bool,
    /// The versions before the old one, newest first. It is only called if something was added.
    pub earlier: &'a dyn Fn() -> Vec<Earlier>,
}

/// The result of a comparison.
#[derive(Default)]
pub struct Compared {
    /// Those about reading come first, in the order of the directions. For root messages, the first is the broker's.
    pub differences: Vec<Found>,
    /// The new declarations that no difference is about.
    pub additions: Vec<ElementId>,
    /// The broker's work in each direction in which it finishes.
    pub work: Vec<(Direction, Work)>,
    /// Whether the old files have messages or services, but none of them has a counterpart.
    pub has_nothing_in_common: bool,
    /// Whether some declarations were not compared, because too many have similar names.
    pub is_incomplete: bool,
}

impl Options<'_> {
    fn in_json(&self) -> bool {
        READ_RULES
            .iter()
            .any(|it| it.rule.levels == Levels::Json && (self.is_wanted)(&it.rule))
    }

    /// The direction that the strategy does not ask about.
    fn opposite(&self) -> Option<Direction> {
        if let [only] = self.directions {
            Some(only.opposite())
        } else {
            None
        }
    }

    /// Applies the rules about edits.
    fn edits(&self, diff: Diff<'_>) -> Edits {
        let needs_memory = [&number_reused::RULE, &name_reused::RULE]
            .iter()
            .any(|it| (self.is_wanted)(&it.rule));
        let diff = if needs_memory {
            diff.with_memory(self.earlier)
        } else {
            diff
        };
        let wanted = DIFF_RULES.iter().filter(|it| (self.is_wanted)(&it.rule));
        let hits =
            wanted.flat_map(|rule| (rule.find)(&diff).into_iter().map(|hit| of_hit(rule, hit)));
        let edited = diff.edited.iter().filter(|it| !it.changed.is_empty());
        let heirs = edited.flat_map(|it| {
            it.added
                .iter()
                .filter(|new| it.old.named(new.name).is_some())
        });
        Edits {
            differences: hits.collect(),
            additions: diff.additions().collect(),
            heirs: heirs.map(|it| it.id).collect(),
        }
    }
}

/// What a diff shows.
struct Edits {
    differences: Vec<Found>,
    additions: Vec<ElementId>,
    /// The new fields that have the name of a renamed one. They only seem to have a new number.
    heirs: HashSet<ElementId>,
}

/// The result of a walk.
struct WalkResult {
    direction: Direction,
    /// Whether it started with the responses of methods only.
    is_in_response: bool,
    violations: Vec<Violation>,
}

impl Compared {
    /// Adds the results of the walks and of the diff. The broker knows no renamed fields, and looks into any message that it finds
    /// at a number.
    fn new(
        readings: &[WalkResult],
        edits: Edits,
        pools: Pools<'_>,
        routes: &Routes<'_>,
        asked: Options<'_>,
    ) -> Self {
        let (
            Options {
                as_broker,
                directions,
                ..
            },
            mut differences,
        ) = (asked, Vec::new());
        let walked = readings.iter().flat_map(
            |&WalkResult {
                 direction,
                 is_in_response,
                 ref violations,
             }| {
                let in_route =
                    move |it: &Violation| it.is_json() && routes.use_json_in(it, direction);
                let found = violations
                    .iter()
                    .map(move |it| of_violation(it, direction, pools, in_route(it)));
                found.map(move |mut found| {
                    found.is_in_response = is_in_response;
                    let is_brokers = matches!(found.levels, Levels::Break | Levels::Undecided)
                        && *found.rule != not_compared::RULE.rule;
                    if !as_broker || !is_brokers || is_in_response {
                        found.rejection = None;
                    }
                    found
                })
            },
        );
        let (mut moved, mut described) = (HashSet::default(), HashSet::default());
        for mut found in walked.chain(edits.differences) {
            let cause = &found.site;
            let fields = Change {
                pools: pools.map(|pool| &**pool),
                at: cause.at,
            }
            .fields();
            match (cause.at.new, fields) {
                (Some(field @ ElementId::Field(.., Aspect::Number)), _) => {
                    moved.insert(found.element.clone());
                    if !as_broker && edits.heirs.contains(&field.whole()) {
                        found.impact = Some(Impact::None);
                    }
                }
                _ if as_broker && found.concern == Concern::Property(Property::Type) => {}
                // A field with a new number is also compared with the one that had that number, but that is the same edit.
                (_, Some(OldNew { old, new }))
                    if old.name != new.name && moved.contains(&found.element) =>
                {
                    found.concern = Concern::Identity;
                }
                _ => {}
            }
            if found.concern == Concern::Identity
                && directions.iter().any(|it| found.counts_for(*it))
            {
                described.extend(cause.at.new.map(ElementId::whole));
            }
            differences.push(found);
        }
        let additions = edits
            .additions
            .into_iter()
            .filter(|it| !described.contains(it))
            .collect();
        Self {
            differences,
            additions,
            ..Self::default()
        }
    }

    /// Leaves out the differences in well-known files, whose versions depend on the compiler. That is not done if the user
    /// asks about nothing else.
    fn without_well_known(mut self, pools: Pools<'_>) -> Self {
        self.additions
            .retain(|it| !pools.new[pools.new.file(*it)].is_well_known());
        self.differences.retain(|Found { site: cause, .. }| {
            let OldNew { old, new } = pools
                .zip(cause.at)
                .map(|(pool, at)| Some(pool[pool.file(at?)].is_well_known()));
            // For a removed type, the new side is only some file.
            let new =
                new.filter(|_| !matches!(cause.at.new, Some(ElementId::File(_))) || old.is_none());
            old.into_iter().chain(new).min() != Some(true)
        });
        self
    }
}

/// Compares two root messages and everything that they reach.
pub fn compare_roots(schemas: OldNew<&Schema>, options: Options<'_>) -> Compared {
    let (mut work, pools) = (Vec::new(), schemas.map(Schema::pool));
    let mut read = |direction: Direction| {
        let [writer, reader] = direction.writer_reader(schemas);
        let start = Start {
            pair: [writer.root(), reader.root()],
            replaced: None,
        };
        let in_json = options.in_json().then_some(InJson {
            matters: &|_| true,
            with_names: true,
        });
        let by_specification = || {
            can_read_files(
                [writer.pool(), reader.pool()],
                &[start],
                &[],
                Scope::Specification,
                in_json,
            )
        };
        let violations = if options.as_broker {
            let reading = can_read(writer, reader);
            work.extend(reading.work.map(|work| (direction, work)));
            // The broker knows nothing about JSON.
            let json = options
                .in_json()
                .then(by_specification)
                .into_iter()
                .flatten()
                .filter(Violation::is_json);
            reading.violations.into_iter().chain(json).collect()
        } else {
            // The fields are compared anyway, so the name itself affects no value.
            let renamed = renamed_root(writer, reader).map(|it| Violation {
                impact: Some(Impact::None),
                ..it
            });
            renamed.into_iter().chain(by_specification()).collect()
        };
        WalkResult {
            direction,
            is_in_response: false,
            violations,
        }
    };
    let mut readings: Vec<WalkResult> = options.directions.iter().copied().map(&mut read).collect();
    readings.extend(
        options
            .opposite()
            .filter(|_| has_violations(&readings))
            .map(read),
    );
    let edits = options.edits(Diff::of_roots(schemas));
    let compared = Compared {
        work,
        ..Compared::new(&readings, edits, pools, &Routes::default(), options)
    };
    let is_asked =
        options.as_broker || pools.new[pools.new[schemas.new.root()].file].is_well_known();
    if is_asked {
        compared
    } else {
        compared.without_well_known(pools)
    }
}

/// Compares all messages, enums and services of two sets of files.
pub fn compare_files(
    files: OldNew<&FileSet>,
    packages: &PackageHistory,
    options: Options<'_>,
) -> Compared {
    let pools = files.map(FileSet::pool);
    let matches = Matches::new(files.old, files.new, packages);
    let all: Vec<Start> = matches
        .starts
        .iter()
        .chain(&matches.renamed)
        .copied()
        .collect();
    let enums = shared_enums(pools.new, &matches);
    let (scope, in_json) = (
        if options.as_broker {
            Scope::Files
        } else {
            Scope::Specification
        },
        options.in_json(),
    );
    let routes = Routes::of(pools.old);
    let mut services = changed_services([pools.old, pools.new], &matches);
    services.retain(|it| !is_removed_test(it, pools.old));

    let read = |(direction, is_in_response): (Direction, bool), with_names: bool| {
        // Old clients fail in both directions if a method is gone: they send requests, and read responses.
        let (starts, enums, services, scope) = if is_in_response {
            (&matches.responses, &[][..], &[][..], Scope::Specification)
        } else {
            (&all, &enums[..], &services[..], scope)
        };
        let is_forward = direction == Direction::Forward;
        let starts: Vec<Start> = starts
            .iter()
            .map(|it| if is_forward { it.reversed() } else { *it })
            .collect();
        let enums: Vec<_> = enums
            .iter()
            .map(|pair| direction.writer_reader((*pair).into()))
            .collect();
        let sides = direction.writer_reader(pools).map(|pool| &**pool);
        let matters = |it: &Violation| in_json || routes.use_json_in(it, direction);
        let in_json = (in_json || routes.exist()).then_some(InJson {
            matters: &matters,
            with_names,
        });
        let mut violations = can_read_files(sides, &starts, &enums, scope, in_json);
        violations.extend(
            services
                .iter()
                .cloned()
                .map(|it| if is_forward { it.reversed() } else { it }),
        );
        WalkResult {
            direction,
            is_in_response,
            violations,
        }
    };
    // Responses go the other way than requests. The remaining walks only tell more about what the first ones find.
    let whole = options
        .directions
        .iter()
        .map(|direction| (*direction, false));
    let first: Vec<_> = whole
        .chain(options.opposite().map(|direction| (direction, true)))
        .collect();
    let rest = first
        .iter()
        .map(|(direction, is_in_response)| (*direction, !is_in_response))
        .collect();
    let are_large = matches.starts.len() > 1_000;
    let readings = || {
        let many = if are_large { 2 } else { usize::MAX };
        let mut readings = parallel::map(first, many, |it| read(it, true));
        // Responses have no other names in JSON if no message has, in either direction.
        let with_names = readings
            .iter()
            .any(|it| it.is_in_response || it.violations.iter().any(Violation::is_json));
        if has_violations(&readings) {
            readings.extend(parallel::map(rest, many, |it| read(it, with_names)));
        }
        readings
    };
    let (readings, edits) = parallel::join_if(are_large, readings, || {
        options.edits(Diff::of_files(files, &matches))
    });

    let (has_nothing_in_common, is_incomplete) =
        (matches.have_nothing_in_common(), matches.is_incomplete);
    let compared = Compared::new(&readings, edits, pools, &routes, options);
    let compared = Compared {
        has_nothing_in_common,
        is_incomplete,
        ..compared
    };
    let is_asked = !files.new.own_files().is_empty()
        && files
            .new
            .own_files()
            .iter()
            .all(|id| pools.new[*id].is_well_known());
    if is_asked {
        compared
    } else {
        compared.without_well_known(pools)
    }
}

fn has_violations(readings: &[WalkResult]) -> bool {
    readings.iter().any(|it| !it.violations.is_empty())
}

/// The enums in files without messages. These are made for others to import, so they count even if no field here uses them.
fn shared_enums(proposed: &Pool, matches: &Matches) -> Vec<[EnumId; 2]> {
    let is_shared = |pair: &[EnumId; 2]| {
        proposed
            .messages_of(proposed[pair[1]].file)
            .next()
            .is_none()
    };
    matches.enums.iter().copied().filter(is_shared).collect()
}

/// Whether a violation is about a service that was deleted together with its test or third-party file.
fn is_removed_test(violation: &Violation, existing: &Pool) -> bool {
    let [Some(old), None] = violation.declarations else {
        return false;
    };
    existing[existing.file(old)].is_test()
}

/// Whether the new files have a method that the old ones lack.
pub fn adds_methods(OldNew { old, new }: OldNew<&FileSet>) -> bool {
    fn methods(service: &Service) -> impl Iterator<Item = (&str, &str)> {
        service
            .methods
            .iter()
            .map(|method| (&*service.name, &*method.name))
    }
    let known: HashSet<_> = old.pool().services.iter().flat_map(methods).collect();
    let own = new.pool().services.iter().filter(|it| new.is_own(it.file));
    own.flat_map(methods).any(|method| !known.contains(&method))
}
