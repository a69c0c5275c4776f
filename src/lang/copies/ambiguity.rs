//! Compares copies of a name when it is unknown which old copy became which new one.
//!
//! A *reading* is one possible answer. If `a/order.proto` and `b/order.proto` declare different versions
//! of `Order` and are merged into one file, there are two readings. A break fails the check if it exists
//! under all readings, and is a `COPY_CONFLICT` otherwise. But a method that all replacements lack counts as removed.

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use crate::lang::node::AnyViolation;
use crate::lang::request::ComparisonRequest;
use crate::lang::result::ComparisonResult;
use crate::model::rules::copy_conflict::{self, CopySite};
use crate::model::rules::message_removed;
use crate::model::{ElementKind, FileViolation, Level, OldNew, Property, Rule};

/// The limit on the [cost](CopyComparer::cost) of all comparisons of copies in two versions.
const MAX_COST: usize = 50_000_000;

/// The minimum cost of a comparison, which also limits the number of comparisons of tiny schemas.
const MIN_COST: usize = 2_500;

/// The maximum number of uncertain renames to compare.
const MAX_UNCERTAIN_RENAMES: usize = 1_000;

/// Differing old and new copies of one name. The files do not say which of them programs use.
#[derive(Clone, Debug)]
pub struct Ambiguity<D> {
    pub kind: AmbiguityKind,
    pub variants: OldNew<Vec<Variant<D>>>,
    pub(super) is_service: bool,
}

/// How the new variants may relate to the old ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AmbiguityKind {
    /// Each new variant replaces one of the old ones.
    Replaced,
    /// The old variants were deleted. Their users may now use the new ones, which already existed.
    Deleted,
    /// The new variants may supersede the old ones, which still exist.
    Added,
    /// The new variant may be the old one under another name. They are reported as removed and added.
    Renamed,
}

/// One definition that represents a group of `count` identical copies.
#[derive(Clone, Debug)]
pub struct Variant<D> {
    pub definition: D,
    pub(super) digest: u64,
    pub(super) count: usize,
}

impl<D> Ambiguity<D> {
    /// Turns uncertain renames into ambiguities. One more than [`MAX_UNCERTAIN_RENAMES`] shows that there are too many.
    pub fn of_renames(renames: impl Iterator<Item = OldNew<D>>) -> impl Iterator<Item = Self> {
        renames
            .take(MAX_UNCERTAIN_RENAMES + 1)
            .map(|definitions| Self {
                kind: AmbiguityKind::Renamed,
                variants: definitions.map(|definition| {
                    vec![Variant {
                        definition,
                        digest: 0,
                        count: 1,
                    }]
                }),
                is_service: false,
            })
    }

    /// Converts the old and the new definitions. Drops those for which `convert` returns `None`.
    pub fn filter_map<S, T>(
        self,
        sides: OldNew<S>,
        mut convert: impl FnMut(&S, D) -> Option<T>,
    ) -> Ambiguity<T> {
        let variants = sides.zip(self.variants).map(|(side, variants)| {
            let convert = |Variant {
                               definition,
                               digest,
                               count,
                           }| {
                Some(Variant {
                    definition: convert(&side, definition)?,
                    digest,
                    count,
                })
            };
            variants.into_iter().filter_map(convert).collect()
        });
        Ambiguity {
            kind: self.kind,
            variants,
            is_service: self.is_service,
        }
    }

    /// Drops each added variant that equals an old copy, since switching between identical copies is harmless. Returns `None`
    /// if nothing is left to compare.
    pub(super) fn without_known_copies(mut self) -> Option<Self> {
        if self.kind == AmbiguityKind::Added {
            let known = self.counts().old;
            self.variants
                .new
                .retain(|new| !known.contains_key(&new.digest));
        }
        (!self.variants.new.is_empty()).then_some(self)
    }

    /// Maps each variant's digest to its number of copies.
    fn counts(&self) -> OldNew<HashMap<u64, usize>> {
        self.variants.as_ref().map(|side| {
            side.iter()
                .map(|variant| (variant.digest, variant.count))
                .collect()
        })
    }
}

/// How a language compares two definitions on their own.
pub trait CopyComparer: Sized {
    type Definition;

    /// Compares two definitions, which can also be from the same version.
    fn compare(&self, definitions: OldNew<&Self::Definition>) -> ComparisonResult;

    /// Estimates the work of [`Self::compare`], in declarations.
    fn cost(&self, definitions: OldNew<&Self::Definition>) -> usize;

    /// Returns the name and location of a definition, for messages.
    fn site(&self, definition: &Self::Definition) -> CopySite;

    /// Returns the rule that reports the removal of a definition.
    fn removal_rule(&self, _definition: &Self::Definition) -> &'static Rule {
        &message_removed::RULE
    }

    /// Compares the `ambiguities` under every reading, and adds the violations to `certain`, the result
    /// for all unambiguous pairs. Stops with a violation if that exceeds [`MAX_COST`].
    fn settle(
        &self,
        ambiguities: &[Ambiguity<Self::Definition>],
        request: &ComparisonRequest<'_>,
        certain: ComparisonResult,
    ) -> ComparisonResult {
        if ambiguities.is_empty() {
            return certain;
        }
        let broken = certain
            .violations
            .iter()
            .filter(|violation| is_break(request, violation));
        let mut readings = Readings {
            comparer: self,
            request,
            cost: 0,
            rename_count: 0,
            types_of_removed_calls: broken
                .clone()
                .flat_map(|violation| violation.node.types_of_removed_call())
                .collect(),
            broken_elements: broken.map(|violation| violation.element.clone()).collect(),
            conflicting_files: HashSet::default(),
            results: Vec::new(),
        };
        for ambiguity in ambiguities {
            if readings.try_all(ambiguity).is_err()
                && let Some(first) = ambiguity.variants.new.first()
            {
                let site = self.site(&first.definition);
                readings.report(match ambiguity.kind {
                    AmbiguityKind::Renamed => message_removed::too_many_renames(site),
                    _ => copy_conflict::too_many(site),
                });
                break;
            }
        }
        readings
            .results
            .into_iter()
            .fold(certain, ComparisonResult::join)
    }
}

struct LimitExceeded;

/// The state of [`CopyComparer::settle`].
struct Readings<'a, C> {
    comparer: &'a C,
    request: &'a ComparisonRequest<'a>,
    cost: usize,
    rename_count: usize,
    /// The elements that already fail the check.
    broken_elements: HashSet<String>,
    /// The types of the methods whose removal fails the check.
    types_of_removed_calls: HashSet<String>,
    /// The pairs of files that already have a `COPY_CONFLICT`. Each pair is reported once.
    conflicting_files: HashSet<OldNew<String>>,
    results: Vec<ComparisonResult>,
}

impl<C: CopyComparer> Readings<'_, C> {
    fn try_all(&mut self, ambiguity: &Ambiguity<C::Definition>) -> Result<(), LimitExceeded> {
        let OldNew { old, new } = &ambiguity.variants;
        if ambiguity.kind == AmbiguityKind::Deleted {
            self.report_if_removal_fails(ambiguity);
        }
        match ambiguity.kind {
            AmbiguityKind::Replaced => return self.try_predecessors(ambiguity),
            AmbiguityKind::Renamed => return self.try_rename(ambiguity),
            _ if !self.request.is_wanted(&copy_conflict::RULE) => return Ok(()),
            AmbiguityKind::Added if self.already_conflict(old)? => return Ok(()),
            AmbiguityKind::Added | AmbiguityKind::Deleted => {}
        }

        // Switching between identical copies is harmless.
        let known = ambiguity.counts().new;
        let differing = old.iter().filter(|old| !known.contains_key(&old.digest));
        for (old, new) in differing.cartesian_product(new) {
            let variants = OldNew { old, new };
            let reading = self.compare(variants)?;
            self.report_conflict(variants, &reading);
            // A program that switches to the other copy sees all of its differences. So they restrict the
            // upgrade order, and the summary must not say that nothing changed.
            self.results.push(ComparisonResult {
                rollout: reading.rollout,
                skips_changes: true,
                ..self.request.empty_result()
            });
        }
        Ok(())
    }

    /// Nothing shows whether programs were built from the deleted file, or from the copy that remains. So if the removal would
    /// fail, only the user can settle it.
    fn report_if_removal_fails(&mut self, ambiguity: &Ambiguity<C::Definition>) {
        let request = self.request;
        if let Some(variants) = ambiguity.variants.as_ref().map(|side| side.first()).both()
            && request
                .levels
                .enforces(self.comparer.removal_rule(&variants.old.definition))
        {
            let sites = variants.map(|variant| self.comparer.site(&variant.definition));
            if !self.broken_elements.contains(&sites.old.name) {
                self.report(copy_conflict::only_in_copy(sites));
            }
        }
    }

    /// Reports a removed type whose members would break, had it been renamed.
    fn try_rename(&mut self, ambiguity: &Ambiguity<C::Definition>) -> Result<(), LimitExceeded> {
        let Some(variants) = ambiguity.variants.as_ref().map(|side| side.first()).both() else {
            return Ok(());
        };
        let mut sites = variants.map(|variant| self.comparer.site(&variant.definition));
        let is_undecided = self.needs_answer_about(&sites.old.name);
        if !is_undecided && !self.request.is_wanted(&message_removed::RULE) {
            return Ok(());
        }
        self.rename_count += 1;
        if self.rename_count > MAX_UNCERTAIN_RENAMES {
            return Err(LimitExceeded);
        }

        let mut reading = self.compare(variants)?;
        // Keep the violations about reading a member. The type itself is already reported as removed.
        reading.violations.retain(|violation| {
            let kind = violation.node.element().kind;
            violation.class.is_about_reading()
                && !matches!(kind, None | Some(ElementKind::Message | ElementKind::Enum))
        });
        if let Some(first) = self.first_break(&reading) {
            sites.old.location = first.node.old_location().or(sites.old.location);
            sites.new.location = first.node.new_location().or(sites.new.location);
            let first_break = first.node.describe(first).message;
            self.report(if is_undecided {
                message_removed::undecided_rename(sites, &first_break)
            } else {
                message_removed::possibly_renamed(sites, &first_break)
            });
        }
        Ok(())
    }

    /// Whether only the user can settle a break in a possible successor of the `removed` type.
    ///
    /// If the removal fails anyway, accepting it is that answer. A broker asks no such question, and versions that
    /// are not neighbors differ too much for the guess to be reliable.
    fn needs_answer_about(&self, removed: &str) -> bool {
        let request = self.request;
        let removal_fails = request.levels.level_of_class(&message_removed::RULE) == Level::Error
            || self.types_of_removed_calls.contains(removed);
        request.is_latest()
            && request.applies_edit_rules
            && !request.levels.profile.mirrors_broker()
            && !removal_fails
    }

    /// Compares each new variant with all old ones, and reports the reading with the fewest breaks. If
    /// that has none, the readings that do break are reported as conflicts.
    fn try_predecessors(
        &mut self,
        ambiguity: &Ambiguity<C::Definition>,
    ) -> Result<(), LimitExceeded> {
        if ambiguity.is_service {
            self.report_lost_methods(ambiguity)?;
        }
        let counts = ambiguity.counts();
        let has_only_moved = |variant: &Variant<_>| {
            counts.old.get(&variant.digest) == counts.new.get(&variant.digest)
        };

        for new in &ambiguity.variants.new {
            let mut readings = Vec::new();
            for old in &ambiguity.variants.old {
                // Skip two differing copies that both moved unchanged, as when their parent directory is
                // renamed. The move adds no conflict between them.
                if old.digest == new.digest || !has_only_moved(old) || !has_only_moved(new) {
                    readings.push((old, self.compare(OldNew { old, new })?));
                }
            }

            let severity = |reading: &ComparisonResult| {
                let level = |violation| reading.level(self.request.levels, violation);
                let breaks = reading
                    .violations
                    .iter()
                    .filter(|violation| is_break(self.request, violation));
                (
                    breaks.count(),
                    reading.violations.iter().map(level).max(),
                    reading.violations.len(),
                )
            };
            let Some(best) = readings
                .iter()
                .position_min_by_key(|(_, reading)| severity(reading))
            else {
                continue;
            };
            let (_, best) = readings.remove(best);
            if self.first_break(&best).is_none() {
                for (old, reading) in &readings {
                    self.report_conflict(OldNew { old, new }, reading);
                }
            }
            self.results.push(best);
        }
        Ok(())
    }

    /// Reports the methods of each old variant that all new variants lack. If the copies of a server and of an outdated
    /// client become one file with the client's text, the best reading finds no change.
    fn report_lost_methods(
        &mut self,
        ambiguity: &Ambiguity<C::Definition>,
    ) -> Result<(), LimitExceeded> {
        let request = self.request;
        let is_removal = |violation: &AnyViolation| {
            is_break(request, violation) && !violation.node.types_of_removed_call().is_empty()
        };
        for old in &ambiguity.variants.old {
            let mut lost: Option<Vec<AnyViolation>> = None;
            for new in &ambiguity.variants.new {
                let mut removals = self.compare(OldNew { old, new })?.violations;
                removals.retain(|removal| {
                    let is_same = |known: &AnyViolation| known.element == removal.element;
                    is_removal(removal) && lost.as_ref().is_none_or(|lost| lost.iter().any(is_same))
                });
                lost = Some(removals);
            }
            let lost = lost.unwrap_or_default();
            self.broken_elements
                .extend(lost.iter().map(|removal| removal.element.clone()));
            self.results.push(self.request.result(lost));
        }
        Ok(())
    }

    /// Whether two of the `copies` break each other, whichever is taken as the old one.
    ///
    /// The name then stands for unrelated types, as when each program in a repository declares its own
    /// `Request`. One more copy is not worth a warning.
    fn already_conflict(
        &mut self,
        copies: &[Variant<C::Definition>],
    ) -> Result<bool, LimitExceeded> {
        for (index, new) in copies.iter().enumerate() {
            for old in &copies[..index] {
                let variants = OldNew { old, new };
                let readings = [self.compare(variants)?, self.compare(variants.swapped())?];
                if readings
                    .iter()
                    .all(|reading| self.first_break(reading).is_some())
                {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    fn compare(
        &mut self,
        variants: OldNew<&Variant<C::Definition>>,
    ) -> Result<ComparisonResult, LimitExceeded> {
        let definitions = variants.map(|variant| &variant.definition);
        self.cost += self.comparer.cost(definitions).max(MIN_COST);
        if self.cost > MAX_COST {
            return Err(LimitExceeded);
        }
        Ok(self.comparer.compare(definitions))
    }

    /// Returns the first break in an element that does not fail the check yet. Ignores violations about
    /// the files themselves, since copies are always in different files.
    fn first_break<'p>(&self, reading: &'p ComparisonResult) -> Option<&'p AnyViolation> {
        reading.violations.iter().find(|violation| {
            let is_about_file = violation
                .changes
                .first()
                .is_some_and(|change| change.property == Property::File)
                || violation.node.element().kind == Some(ElementKind::File);
            !is_about_file
                && is_break(self.request, violation)
                && !self.broken_elements.contains(&violation.element)
        })
    }

    fn report_conflict(
        &mut self,
        variants: OldNew<&Variant<C::Definition>>,
        reading: &ComparisonResult,
    ) {
        if self.request.is_wanted(&copy_conflict::RULE)
            && let Some(first) = self.first_break(reading)
            && let Some(mut sites) = self.mark_reported(variants)
        {
            sites.old.location = first.node.old_location().or(sites.old.location);
            sites.new.location = first.node.new_location().or(sites.new.location);
            self.report(copy_conflict::conflict(
                sites,
                &first.node.describe(first).message,
            ));
        }
    }

    /// Returns the sites of two variants, and marks their pair of files as reported. `None` if the pair
    /// already was.
    fn mark_reported(
        &mut self,
        variants: OldNew<&Variant<C::Definition>>,
    ) -> Option<OldNew<CopySite>> {
        let sites = variants.map(|variant| self.comparer.site(&variant.definition));
        self.conflicting_files
            .insert(sites.as_ref().map(|site| site.file.path.clone()))
            .then_some(sites)
    }

    fn report(&mut self, violation: FileViolation) {
        self.results.push(self.request.result([violation.into()]));
    }
}

/// Whether a violation is an error under the user's level for its rule, or else under the profile. Ignores
/// `--deny warnings`.
fn is_break(request: &ComparisonRequest<'_>, violation: &AnyViolation) -> bool {
    match request.levels.level_of(violation.rule) {
        Some(level) => level == Level::Error || violation.is_undecided,
        None => request.levels.is_break(violation, request.directions()),
    }
}
