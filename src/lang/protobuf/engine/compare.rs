//! Runs the stages of a comparison: match, diff, search git history, apply the rules.

use std::borrow::Cow;
use std::sync::Arc;

use super::focus::partial_diff;
use super::history_search::{ForkPoints, SearchResult, VersionedDeclaration, search_history};
use super::node::EngineNode;
use super::reuse::{ends_before, find_reuse_in_git};
use super::rule_results::RuleResults;
use super::{ProtobufEngine, ProtobufVersion};
use crate::compiler::schema::{Pool, Reserved, Target};
use crate::lang::engine::Mode;
use crate::lang::node::AnyViolation;
use crate::lang::protobuf::compare::diff::{Diff, Earlier, TypeDiff};
use crate::lang::protobuf::compare::matching::{IncompleteMatching, Matching, Member};
use crate::lang::protobuf::load::files::FileSet;
use crate::lang::protobuf::rules::violation::{ProtobufNode, ProtobufViolation, RuleOptions};
use crate::lang::protobuf::rules::{field_number_changed, number_reused};
use crate::lang::request::ComparisonRequest;
use crate::lang::result::ComparisonResult;
use crate::model::rules::{added, not_compared};
use crate::model::{Diagnostics, ErrorKind, InputError, Level, OldNew, Result};

const SKIPPED_OPTIONS: &str = "options unknown to protoward cannot be compared between a source \
    and a descriptor; to include them, use the same kind of input on both sides";

/// Applies the rules to a diff. A registry can replace [`RuleResults::new`] with its own checker.
pub type DiffChecker = fn(&Diff<'_>, RuleOptions<'_>) -> RuleResults;

impl ProtobufEngine {
    /// Compares two versions with a specific checker.
    pub fn compare_with(
        self: &Arc<Self>,
        request: &ComparisonRequest<'_>,
        checker: DiffChecker,
    ) -> ComparisonResult {
        let identical = ComparisonResult {
            is_identical: true,
            ..request.empty_result()
        };
        if let Some(roots) = self.root_messages(request.indices) {
            return self.compare_matched(request, &Matching::of_roots(roots.as_ref()), checker);
        }
        let Some(files) = self.files_of_both(request.indices) else {
            return identical;
        };

        let is_same =
            files.old.pool() == files.new.pool() && !files.old.has_moved_import(files.new);
        let mut result = if is_same {
            identical
        } else {
            let mut matching = self.match_files(request.indices, files);
            if let Some(service) = &self.options.service {
                matching.narrow_to_service(service);
            }
            let certain = self.compare_matched(request, &matching, checker);
            self.compare_copies(request, matching.ambiguities, checker, certain)
        };
        // The types of a dependency that nothing uses are not compared, but may have changed.
        result.skips_changes |= !FileSet::changed_locks(files).is_empty();
        if has_changed_broken_file(files) {
            if self.options.is_found(request.indices.old) {
                // A branch cannot repair the errors in an old commit, so they must not leave the check
                // undecided. The search for found versions reports its own gaps.
                let violations = &mut result.violations;
                violations.retain(|violation| *violation.rule != not_compared::RULE);
            } else {
                result.is_incomplete = true;
            }
        }
        result
    }

    /// Attaches a violation to a pair of versions, without a fix.
    pub fn attach(
        self: &Arc<Self>,
        indices: OldNew<usize>,
        violation: ProtobufViolation,
    ) -> AnyViolation {
        self.attach_with_fix(indices, violation, None)
    }

    fn attach_with_fix(
        self: &Arc<Self>,
        indices: OldNew<usize>,
        violation: ProtobufViolation,
        removed_by_branch: Option<Reserved>,
    ) -> AnyViolation {
        let engine = Arc::clone(self);
        violation
            .map_node(|node| EngineNode {
                engine,
                indices,
                node,
                removed_by_branch,
            })
            .into()
    }

    fn compare_matched(
        self: &Arc<Self>,
        request: &ComparisonRequest<'_>,
        matching: &Matching<'_>,
        checker: DiffChecker,
    ) -> ComparisonResult {
        let partial = partial_diff(request, matching);
        let is_partial = partial.is_some();
        let diff = partial.unwrap_or_else(|| Diff::new(matching));
        let mut diagnostics = Diagnostics::default();
        let (earlier_in_git, hidden_pasts) = self.search_git(request, &diff, &mut diagnostics);

        // A brief report only shows the number of additions, so no violations are built for them.
        let counts_additions =
            self.options.is_brief && request.levels.level_of_class(&added::RULE) == Level::Info;
        let options = RuleOptions {
            directions: request.directions(),
            is_wanted: &|rule| {
                !(counts_additions && *rule == added::RULE) && request.is_wanted(rule)
            },
            counts_additions: counts_additions && request.is_latest(),
            is_enforced: &|rule| request.levels.enforces(rule),
            earlier: &|types| self.other_versions_of(request, types, &earlier_in_git),
            find_reuse: &|types, member| {
                self.find_reuse(request, types, member).or_else(|| {
                    find_reuse_in_git(request, &earlier_in_git, diff.pools.old, types.old, member)
                })
            },
            surroundings: &|| {
                let sets = self.surroundings(request.indices)?;
                Some(sets.map(|set| Arc::clone(set.pool())))
            },
            routed_types: &self.routed_types[request.indices.old],
        };
        let mut compared = checker(&diff, options);
        compared.violations.extend(hidden_pasts);
        if request.is_latest() {
            let moves = field_number_changed::check_moves(&diff);
            compared.violations.extend(moves);
        }

        let mut result = self.attach_all(request, diff.pools, compared.violations, diagnostics);
        result
            .violations
            .extend(self.routes_broken_elsewhere(request, &diff));
        result.skips_changes |= is_partial;
        result.work = compared.work;
        result.rollout = compared.rollout;
        result.unlisted = compared.unlisted_additions;
        if compared.skips_options {
            result.skips_changes = true;
            result.diagnostics.note(SKIPPED_OPTIONS);
        }
        if let Some(error) = compared
            .incomplete
            .and_then(|incomplete| self.matching_error(request.indices, incomplete))
        {
            result.fail(error);
        }
        result
    }

    /// Returns the versions that were found `in_git`, and then those of `types` in the loaded history.
    fn other_versions_of(
        &self,
        request: &ComparisonRequest<'_>,
        types: OldNew<&[Target]>,
        in_git: &[Earlier],
    ) -> Vec<Earlier> {
        let mut earlier = in_git.to_vec();
        earlier.extend(self.earlier_versions_of(types.old, request.indices.old));
        if request.is_latest() && !types.new.is_empty() {
            earlier.extend(self.earlier_versions_of(types.new, request.indices.new));
        }
        earlier
    }

    /// Builds the result of a comparison from its violations, and offers a fix for each removed member.
    fn attach_all(
        self: &Arc<Self>,
        request: &ComparisonRequest<'_>,
        pools: OldNew<&Pool>,
        violations: Vec<ProtobufViolation>,
        mut diagnostics: Diagnostics,
    ) -> ComparisonResult {
        let mut forks = ForkPoints::new(&self.options);
        let mut result = request.result(violations.into_iter().map(|violation| {
            let removed = self
                .removed_by_branch(&mut forks, request, pools, &violation.node)
                .unwrap_or_else(|error| {
                    diagnostics.push(error);
                    None
                });
            self.attach_with_fix(request.indices, violation, removed)
        }));
        result.diagnostics = diagnostics;
        result
    }

    /// Searches other commits for versions of the changed types. This only runs for the proposed version of a
    /// check and for each step of an audit, starting from the latest existing version. A consumer does not edit the schema, so it needs no
    /// search. Also returns a violation for each type whose past the clone hides.
    fn search_git(
        &self,
        request: &ComparisonRequest<'_>,
        diff: &Diff<'_>,
        diagnostics: &mut Diagnostics,
    ) -> (Cow<'_, [Earlier]>, Vec<ProtobufViolation>) {
        let is_audit = self.options.mode == Mode::Audit;
        let is_needed = (is_audit || self.options.is_proposed(request.indices.new))
            && request.is_latest()
            && request.applies_edit_rules;
        let search = match self.sources(request.indices.old) {
            Some(old) if is_needed => {
                let new = self.sources(request.indices.new).unwrap_or(&self.no_files);
                search_history(&self.options, request.indices, OldNew { old, new }, diff)
            }
            _ => return Default::default(),
        };
        let found = search.unwrap_or_else(|error| {
            diagnostics.push(error);
            SearchResult::default()
        });

        let violations = with_hidden_past(request, diff, &found);
        if violations.is_empty() {
            diagnostics.extend(
                found
                    .missing_branch
                    .or(found.missing_past)
                    .or(found.missing_landed),
            );
        }
        if is_audit {
            return (found.earlier.into(), violations);
        }
        (
            self.earlier_in_git.get_or_init(|| found.earlier).into(),
            violations,
        )
    }

    /// Returns the members that the fix for `node` should reserve, excluding any added by another
    /// branch. Returns `None` if no fix is offered.
    fn removed_by_branch(
        &self,
        forks: &mut ForkPoints<'_>,
        request: &ComparisonRequest<'_>,
        pools: OldNew<&Pool>,
        node: &ProtobufNode,
    ) -> Result<Option<Reserved>> {
        // Only the proposed version of a check is edited. A found version needs no fix either: any member
        // that the branch removed is in the baseline, whose comparison offers the fix.
        let is_found = self.options.is_found(request.indices.old);
        if node.fix.is_empty() || !self.options.is_proposed(request.indices.new) || is_found {
            return Ok(None);
        }
        let Some(ids) = node.location.positions().both() else {
            return Ok(None);
        };

        let declarations = request
            .indices
            .zip(pools)
            .zip(ids)
            .map(|((index, pool), id)| VersionedDeclaration {
                files: self.sources(index),
                pool,
                id,
            });
        forks
            .removed_by_branch(request.indices, declarations, &node.fix)
            .map(Some)
    }

    /// Returns the error to report for an incomplete matching, or `None` if it is an ordinary change.
    fn matching_error(
        &self,
        indices: OldNew<usize>,
        incomplete: IncompleteMatching,
    ) -> Option<InputError> {
        let OldNew { old, new } = indices.map(|index| &self.options.versions[index]);
        if incomplete == IncompleteMatching::TooManyNames {
            let message = "too many moved or renamed declarations have the same name, so some were \
                           not compared";
            let error = InputError::new(ErrorKind::TooLarge, &new.origin, message);
            return Some(error.help("check one directory at a time"));
        }

        // An empty version is not an error, because a directory can gain its first Protobuf file or
        // lose its last.
        if [indices.old, indices.new]
            .iter()
            .any(|&index| matches!(self.versions[index], ProtobufVersion::Empty))
        {
            return None;
        }

        // Unrelated schemas usually mean that the user passed the wrong file. That cannot happen with a
        // git baseline, where both versions have the same path. A profile that mirrors the broker
        // reports a removed root instead. Files that were not read, or that have errors, may hold the
        // common types.
        let files = self.files_of_both(indices);
        if old.origin.is_in_git()
            || files.is_some_and(|files| files.old.shares_foreign_file(files.new))
            || (self.options.levels.profile.mirrors_broker()
                && files.is_some_and(|files| !files.old.roots().is_empty()))
            || files
                .is_some_and(|files| files.new.unread_count() > 0 || has_changed_broken_file(files))
        {
            return None;
        }

        let message = format!(
            "the schema has no message or service in common with {}",
            old.name()
        );
        let help = "pass an older version of this schema; if its message was renamed, add \
                    `--root NEW_NAME --profile wire`";
        Some(InputError::new(ErrorKind::NothingToCompare, &new.origin, message).help(help))
    }
}

/// Reports each type with a new number or name, if the search missed commits that could show a reuse.
fn with_hidden_past(
    request: &ComparisonRequest<'_>,
    diff: &Diff<'_>,
    found: &SearchResult,
) -> Vec<ProtobufViolation> {
    if !request.levels.needs_past(&number_reused::RULE) {
        return Vec::new();
    }
    let (past, landed) = (found.missing_past.as_ref(), found.missing_landed.as_ref());
    let Some(missing) = past.or(landed) else {
        return Vec::new();
    };

    let is_hidden = |types: &TypeDiff<'_>, member: Member<'_>| {
        let OldNew { old, new } = &types.members;
        let Some(former) = old.numbered(member.number) else {
            return past.is_some();
        };
        // An alias leaves the former name at its number.
        let is_renamed = new
            .named(former.name)
            .is_none_or(|kept| kept.number != member.number);
        is_renamed
            && landed.is_some()
            && ends_before(&found.earlier, diff.pools.old, types.ids.old, former)
    };
    // Fetching a branch also fetches the older commits.
    let missing = found.missing_branch.as_ref().unwrap_or(missing);
    number_reused::with_hidden_past(diff, missing, is_hidden)
}

/// Whether any changed file has errors in either version.
fn has_changed_broken_file(OldNew { old, new }: OldNew<&FileSet>) -> bool {
    old.broken()
        .iter()
        .chain(new.broken())
        .any(|file| !old.has_same_text(new, &file.name))
}
