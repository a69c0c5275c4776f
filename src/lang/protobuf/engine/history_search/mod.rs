//! Searches git history for previously used field numbers and names.
//!
//! If a field was deleted without being reserved, the baseline does not show that its number was ever
//! used. The search runs after the diff, and only for types that are new or have new members, or for which the help
//! must suggest an unused number. A shallow clone or a search limit can leave the result incomplete.
//!
//! | module | purpose |
//! |---|---|
//! | `texts` | parses the files that an [`Archive`] reads from other commits |
//! | `moves` | finds types that were moved or renamed between commits |
//! | `past` | traces types back from the baseline |
//! | `deleted` | finds the files that once declared an added type |
//! | `sets` | traces types back through a committed descriptor set |
//! | `tips` | finds types on the branches that the change will be merged with |
//! | `releases` | finds types in the releases of other branches, and in saved versions |
//! | `fork` | distinguishes the branch's removals from another branch's additions |

mod texts;
mod moves;
mod past;
mod deleted;
mod sets;
mod tips;
mod releases;
mod fork;

use std::collections::BTreeMap;
use std::path::Path;
use std::slice;
use std::sync::Arc;

use deleted::SearchedPackage;
use foldhash::HashMap;
pub use fork::{ForkPoints, VersionedDeclaration};
use itertools::Itertools;
use texts::TrackedType;
pub use texts::link_texts;

use crate::compiler::schema::{ElementId, Pool, Target};
use crate::lang::engine::{EngineOptions, Mode};
use crate::lang::found::TypeAddress;
use crate::lang::protobuf::compare::diff::TypeDiff;
use crate::lang::protobuf::compare::matching::{Member, Members};
use crate::lang::protobuf::{Diff, Earlier, FileSet, Occasion};
use crate::model::{Incomplete, OldNew, Origin, Result, is_archived, is_test_or_third_party};
use crate::vfs::{Archive, BranchTip, CommitRange, FileTree, Presence};

/// The maximum number of files of a saved baseline that are passed to `git log`. Any of them dates a save.
const MAX_SAVED_PATHS: usize = 200;

/// The result of searching git history for other versions of the changed types.
#[derive(Default)]
pub struct SearchResult {
    /// The versions found in other commits.
    pub earlier: Vec<Earlier>,
    /// Set if the clone lacks a branch that the change will be merged with.
    pub missing_branch: Option<Incomplete>,
    /// Set if the clone lacks some of the types' past or the target of a pull request, or a limit was reached.
    pub missing_past: Option<Incomplete>,
    /// Like `missing_past`, for the commits between the baseline and the start of the branch.
    pub missing_landed: Option<Incomplete>,
}

/// Searches other commits for the types with added members, whose numbers may have been used before, and for those
/// with a retyped field, where the help suggests an unused number. Also searches for added types that existed before.
///
/// An audit has the earlier versions itself, and only lacks the commits between them.
pub fn search_history(
    options: &EngineOptions,
    indices: OldNew<usize>,
    files: OldNew<&FileSet>,
    diff: &Diff<'_>,
) -> Result<SearchResult> {
    let search = Search {
        options,
        indices,
        files,
        diff,
    };
    let mut result = SearchResult::default();
    if options.mode == Mode::Check {
        result = search.changed_types()?;
        result.earlier.extend(search.added_types()?);
        for archive in FileTree::archives_of_submodules(options.trees_of(indices)) {
            search.add_submodule(archive, &mut result)?;
        }
    }
    if needs_landed_commits(diff) {
        search.add_landed_commits(&mut result)?;
        result.earlier.extend(search.before_merge()?);
    }
    Ok(result)
}

struct Search<'s, 'd> {
    options: &'s EngineOptions,
    indices: OldNew<usize>,
    files: OldNew<&'s FileSet>,
    diff: &'s Diff<'d>,
}

impl Search<'_, '_> {
    /// Finds the changed types before the baseline, and on other branches. The baseline must be a commit, or be saved in git.
    fn changed_types(&self) -> Result<SearchResult> {
        let with_added_members = self.diff.old_types_with_added_members();
        let retyped = self.diff.old_types_with_retyped_fields();
        let types = with_added_members.iter().chain(&retyped).unique();
        let types = &addresses(self.diff.pools.old, types);
        let mut result = SearchResult::default();
        let Some(mut archive) = self.archive_for(types)? else {
            return Ok(result);
        };

        let old = self.files.old;
        let tracked = track(types, |file| archive.path_of(origin_of(old, file)?));
        if !tracked.is_empty() {
            // Search the branch tips first, because a long history can exhaust the search limits.
            let branches = self.options.other_branches(&archive)?;
            for tip in &branches.tips {
                let on_branch = search_branch(&mut archive, tip, &tracked)?;
                result.earlier.extend(on_branch);
            }
            let before = past::before_baseline(&mut archive, &tracked)?;
            let releases = self.options.last_releases(&archive)?;
            let is_relevant = |version: &Earlier| {
                any_added(slice::from_ref(version), self.diff, |members, added| {
                    is_taken(members, added.number) || members.named(added.name).is_some()
                })
            };
            let hotfixes =
                releases::search(&mut archive, &releases, &tracked, &before, is_relevant)?;
            if !hotfixes.is_empty() || has_taken_number(&result.earlier, self.diff) {
                result.earlier.extend(self.own_names(&mut archive)?);
            }
            result.earlier.extend(before);
            let paths = tracked.iter().map(|tracked| &*tracked.place.file);
            let paths = paths.unique().collect_vec();
            result
                .earlier
                .extend(self.before_save(&mut archive, &paths)?);
            let saved = self.options.saved_past(self.indices.old, &paths)?;
            result
                .earlier
                .extend(releases::in_saved(&mut archive, &saved, &tracked)?);
            result.earlier.extend(hotfixes);
            if branches.is_merge_expected {
                result.missing_past.clone_from(&branches.incomplete);
            }
            result.missing_branch = branches.incomplete;
        } else if let Some(path) = self.path_of_set(&archive) {
            result.earlier =
                sets::before_baseline(&mut archive, &path, old, types, Presence::Present)?;
            let saved = self.before_save(&mut archive, &[&path])?;
            result.earlier.extend(saved);
        }
        result.missing_past = result.missing_past.or(archive.into_incomplete());

        // Missing history can only affect findings if members were added.
        if with_added_members.is_empty() {
            result.missing_branch = None;
            result.missing_past = None;
        }
        Ok(result)
    }

    /// Finds the new types in the sources, up to the last commit before the branch that saved the baseline at `paths`. The
    /// copy only has the numbers that were in use at some release, while a tag has the whole past of its sources.
    fn before_save(&self, archive: &mut Archive, paths: &[&str]) -> Result<Vec<Earlier>> {
        if archive.baseline_commit().is_some() {
            return Ok(Vec::new());
        }
        let start = self.options.branch_start(self.indices, archive)?;
        let start = start.unwrap_or_else(|| Arc::clone(&archive.base));
        let saves = archive.log(
            CommitRange::up_to(&start),
            &paths[..paths.len().min(MAX_SAVED_PATHS)],
        )?;
        let Some(save) = saves.iter().flatten().next() else {
            return Ok(Vec::new());
        };
        self.new_types_in(archive, CommitRange::up_to(&save.id), &Occasion::BeforeSave)
    }

    /// Finds the new types in the commits of this branch, and of those that share commits with it. Their names can show
    /// that the target branch has the same member: a branch below this one may have renamed it before it was squashed.
    fn own_names(&self, archive: &mut Archive) -> Result<Vec<Earlier>> {
        let (checked, base) = (archive.checked_commit()?, Arc::clone(&archive.base));
        let commits = CommitRange::between(&base, &checked);
        let mut earlier = self.new_types_in(archive, commits, &Occasion::BeforeNew)?;
        for (index, tip) in archive.related_branches()?.iter().enumerate() {
            let commits = CommitRange::between(&base, tip);
            earlier.extend(self.new_types_in(archive, commits, &Occasion::Related(index))?);
        }
        Ok(earlier)
    }

    /// Finds the added types where they were deleted: before the baseline, or on another branch since. Few have a past,
    /// so it does not matter if the clone hides that.
    fn added_types(&self) -> Result<Vec<Earlier>> {
        let added = self.diff.added_stored_types();
        let addresses = addresses(self.diff.pools.new, &added);
        let Some(mut archive) = self.archive_for(&addresses)? else {
            return Ok(Vec::new());
        };
        if let Some(path) = self.path_of_set(&archive) {
            let old = self.files.old;
            return sets::before_baseline(&mut archive, &path, old, &addresses, Presence::Absent);
        }

        let (base, tips) = (
            Arc::clone(&archive.base),
            self.options.other_branches(&archive)?.tips,
        );
        let on_branches = tips.iter().map(|tip| {
            let occasion = Occasion::BeforeTip(tip.name.as_str().into());
            (CommitRange::between(&base, &tip.id), Some(occasion))
        });
        let packages = self.packages_of(&added, &archive);
        let mut earlier = Vec::new();
        for (commits, occasion) in on_branches.chain([(CommitRange::up_to(&base), None)]) {
            let found = deleted::former_places(&archive, commits, packages.clone())?;
            earlier.extend(past::before_deletion(
                &mut archive,
                commits,
                &found,
                occasion,
            )?);
        }
        Ok(earlier)
    }

    /// Finds the changed and added types of an updated submodule in its own commits. All commits of the update have landed there.
    fn add_submodule(&self, mut archive: Archive, result: &mut SearchResult) -> Result<()> {
        let (base, checked) = (Arc::clone(&archive.base), archive.checked_commit()?);
        let types = addresses(
            self.diff.pools.old,
            &self.diff.old_types_with_added_members(),
        );
        let tracked = track(&types, |file| {
            archive.path_of(origin_of(self.files.old, file)?)
        });
        if !tracked.is_empty() {
            let mut archive = archive.restarted();
            result
                .earlier
                .extend(past::before_baseline(&mut archive, &tracked)?);
            if needs_landed_commits(self.diff) {
                let commits = CommitRange::between(&base, &checked);
                result.earlier.extend(self.new_types_in(
                    &mut archive,
                    commits,
                    &Occasion::Landed,
                )?);
            }
            result.missing_past = result.missing_past.take().or(archive.into_incomplete());
        }

        let (added, commits) = (self.diff.added_stored_types(), CommitRange::up_to(&base));
        if !added.is_empty() {
            let found =
                deleted::former_places(&archive, commits, self.packages_of(&added, &archive))?;
            result
                .earlier
                .extend(past::before_deletion(&mut archive, commits, &found, None)?);
        }
        Ok(())
    }

    /// Groups the `added` types by package, and finds the files and names that each package has in the baseline.
    fn packages_of(&self, added: &[Target], archive: &Archive) -> Vec<SearchedPackage> {
        let Self { diff, files, .. } = self;
        let mut packages: BTreeMap<&str, SearchedPackage> = BTreeMap::new();
        for &target in added {
            if let Some(id) = ElementId::from_target(target)
                && let Some(address) = TypeAddress::of(diff.pools.new, target)
            {
                let name = &*diff.pools.new[diff.pools.new.file(id)].package;
                let path = self.path_in_baseline(&address.file, archive);
                packages
                    .entry(name)
                    .or_default()
                    .add_type(name, address, path);
            }
        }

        let successors: HashMap<_, _> = diff
            .matching
            .files
            .iter()
            .map(|ids| (ids.old, ids.new))
            .collect();
        for &id in files.old.own_files() {
            let file = &files.old.pool()[id];
            let now = successors
                .get(&id)
                .map_or(file, |&new| &diff.pools.new[new]);
            // Files without a package have nothing in common, and neither has a fixture with production code.
            let is_related = !now.package.is_empty() && !files.old.is_auxiliary(id);
            if is_related && let Some(package) = packages.get_mut(&*now.package) {
                package.add_file(&file.package, self.path_in_baseline(&file.name, archive));
            }
        }
        packages.into_values().collect()
    }

    /// Returns the path that a `file` has in the baseline, or would have if that is a commit.
    fn path_in_baseline(&self, file: &str, archive: &Archive) -> Option<String> {
        if let Some(origin) = origin_of(self.files.old, file) {
            return archive.path_of(origin);
        }
        archive.baseline_commit()?;
        archive.path_of_checked(origin_of(self.files.new, file)?)
    }

    /// Finds the new types in the commits from the baseline to the start of the branch. The branch's own commits do not
    /// count, because a squash or a merge would hide them.
    fn add_landed_commits(&self, result: &mut SearchResult) -> Result<()> {
        let Some(mut archive) = self.options.archive_of_sources(self.indices)? else {
            return Ok(());
        };
        let known_start = self.options.branch_start(self.indices, &archive)?;
        let start = match known_start.clone() {
            Some(start) => start,
            None => archive.checked_commit()?,
        };

        // Nothing says in which commit the sources were like a saved copy, so only a commit of them ends the search.
        let base = self.commit_of_same_path(&archive);
        if base.as_ref() == Some(&start) {
            return Ok(());
        }
        let commits = CommitRange {
            last: &start,
            excluded: base.as_deref(),
        };
        result
            .earlier
            .extend(self.new_types_in(&mut archive, commits, &Occasion::Landed)?);

        // A shallow clone can hide where a branch left `origin/main`. The commits that it lacks are then the branch's own.
        let old = &self.options.versions[self.indices.old].origin;
        let is_against_target = known_start.is_none()
            && matches!(old, Origin::Commit { revision, .. } if archive.repository().is_branch(revision)?);
        if !is_against_target {
            result.missing_landed = archive.into_incomplete();
        }
        Ok(())
    }

    /// Returns the baseline, if it is an earlier commit of the checked path.
    fn commit_of_same_path(&self, archive: &Archive) -> Option<Arc<str>> {
        let OldNew { old, new } = self
            .indices
            .map(|index| &self.options.versions[index].origin);
        let is_same_path = archive.path_of(old) == archive.path_of_checked(new);
        archive.baseline_commit().filter(|_| is_same_path)
    }

    /// Finds the new types in the branch's own commits, if it has merged the baseline. They can show that what looks like a
    /// rename is a conflict: both sides took a free number, and the merge kept the branch's field.
    fn before_merge(&self) -> Result<Vec<Earlier>> {
        let archive = self.options.archive_of_sources(self.indices)?;
        let Some(mut archive) = archive.filter(|_| self.options.mode == Mode::Check) else {
            return Ok(Vec::new());
        };
        // The commits of a new `v2/` never had the fields of `v1/`.
        let Some(base) = self.commit_of_same_path(&archive) else {
            return Ok(Vec::new());
        };
        let start = self
            .options
            .branch_start(self.indices, &archive)?
            .unwrap_or(base);
        let mut last = archive.checked_commit()?;
        // CI builds a pull request as a merge into its target, whose second parent is the branch.
        if archive.first_parent(&last)?.as_deref() == Some(&*start)
            && let Some(branch) = archive.repository().second_parent(&last)?
        {
            last = branch.into();
        }
        if last == start {
            return Ok(Vec::new());
        }
        let commits = CommitRange::between(&start, &last);
        let mut earlier = self.new_types_in(&mut archive, commits, &Occasion::Own)?;
        // A type also seems absent before a move that the search cannot follow, which frees no number.
        for version in &mut earlier {
            version
                .types
                .retain(|(_, target)| *target != Target::Scalar);
        }
        Ok(earlier)
    }

    /// Follows the types with added members back through `commits`, from where the new version has them. For a descriptor
    /// set, that is in its sources, or else in the set itself.
    fn new_types_in(
        &self,
        archive: &mut Archive,
        commits: CommitRange<'_>,
        occasion: &Occasion,
    ) -> Result<Vec<Earlier>> {
        let new = self.files.new;
        if new.has_sources() {
            let types = self.track_new(|file| archive.path_of_checked(origin_of(new, file)?));
            return past::within(archive, commits, &types, occasion);
        }

        let listing = archive.repository().snapshot(commits.last)?.all_files()?;
        let types = self.track_new(|file| source_of(file, listing.paths()));
        match archive.path_of_checked(&self.options.versions[self.indices.new].origin) {
            Some(path) if types.is_empty() => {
                let types = self.track_new(|_| Some(path.clone()));
                sets::within(archive, commits, (new, &path), &types, occasion)
            }
            _ => past::within(archive, commits, &types, occasion),
        }
    }

    /// Returns a starting point for each type with added members whose new file has a path in the repository.
    fn track_new(&self, path_of: impl Fn(&str) -> Option<String>) -> Vec<TrackedType> {
        let pools = self.diff.pools;
        let locate = |types: &TypeDiff<'_>| {
            let address = TypeAddress::of(pools.new, types.ids.new)?;
            let path = path_of(&address.file)?;
            Some(TrackedType {
                start: TypeAddress::of(pools.old, types.ids.old)?,
                ..TrackedType::new(address, &path)
            })
        };
        self.diff
            .types_with_added_members()
            .filter_map(locate)
            .collect()
    }

    fn archive_for(&self, types: &[TypeAddress]) -> Result<Option<Archive>> {
        if types.is_empty() {
            return Ok(None);
        }
        self.options.archive(self.indices)
    }

    /// Returns the path of the baseline in the repository, if it is a descriptor set.
    fn path_of_set(&self, archive: &Archive) -> Option<String> {
        if self.files.old.has_sources() {
            return None;
        }
        archive.path_of(&self.options.versions[self.indices.old].origin)
    }
}

/// Returns the types at `tip`, and as they were on the way there from the baseline.
fn search_branch(
    archive: &mut Archive,
    tip: &BranchTip,
    types: &[TrackedType],
) -> Result<Vec<Earlier>> {
    let branch: Arc<str> = tip.name.as_str().into();
    let at_tip = Occasion::Branch(Arc::clone(&branch));
    let mut earlier = tips::search(archive, &tip.id, &at_tip, types)?;

    let base = Arc::clone(&archive.base);
    let commits = CommitRange::between(&base, &tip.id);
    let types = as_found_in(&earlier, types);
    earlier.extend(past::within(
        archive,
        commits,
        &types,
        &Occasion::BeforeTip(branch),
    )?);
    Ok(earlier)
}

/// Whether the baseline has the number of an added member. If it has another name there, it may have been freed and reused
/// since. If it is reserved, only the sources may know for which member.
fn needs_landed_commits(diff: &Diff<'_>) -> bool {
    diff.types.iter().any(|types| {
        let mut added = diff.added_members(types);
        added.any(|(_, member)| is_taken(&types.members.old, member.number))
    })
}

fn is_taken(members: &Members<'_>, number: i32) -> bool {
    members.numbered(number).is_some() || members.reserved.has_number(number)
}

/// Returns the one of `paths` that the file `name` of a descriptor set was probably built from. `proto/a.proto` is more
/// likely than a copy in `archive/a.proto` or `history/v1/a.proto`.
fn source_of<'p>(name: &str, paths: impl Iterator<Item = &'p str>) -> Option<String> {
    let is_copy = |path: &str| is_archived(path) || is_test_or_third_party(path, "");
    let sources = paths.filter(|path| Path::new(path).ends_with(name));
    sources
        .min_by_key(|path| (is_copy(path), path.len()))
        .map(str::to_owned)
}

/// Whether one of the `versions` uses or reserves the number of an added member.
fn has_taken_number(versions: &[Earlier], diff: &Diff<'_>) -> bool {
    any_added(versions, diff, |members, added| {
        is_taken(members, added.number)
    })
}

/// Whether `test` holds for an added member, and the members of its type in one of the `versions`.
fn any_added(
    versions: &[Earlier],
    diff: &Diff<'_>,
    test: impl Fn(&Members<'_>, Member<'_>) -> bool,
) -> bool {
    let mut added: HashMap<TypeAddress, Vec<Member<'_>>> = HashMap::default();
    for types in diff.types_with_added_members() {
        if let Some(address) = TypeAddress::of(diff.pools.old, types.ids.old) {
            let members = diff.added_members(types).map(|(_, member)| member);
            added.entry(address).or_default().extend(members);
        }
    }
    versions.iter().any(|version| {
        version.types.iter().any(|(address, target)| {
            let found = added.get(address).zip(Members::of(&version.pool, *target));
            found.is_some_and(|(added, members)| added.iter().any(|&added| test(&members, added)))
        })
    })
}

/// Gives each of the `types` the place that it has in the `found` files of another commit, if it is among them.
fn as_found_in(found: &[Earlier], types: &[TrackedType]) -> Vec<TrackedType> {
    let mut places = HashMap::default();
    for version in found {
        for (start, target) in &version.types {
            places.extend(TypeAddress::of(&version.pool, *target).map(|place| (start, place)));
        }
    }
    let moved = |tracked: &TrackedType| TrackedType {
        start: tracked.start.clone(),
        place: places.get(&tracked.start).unwrap_or(&tracked.place).clone(),
    };
    types.iter().map(moved).collect()
}

fn addresses<'t>(pool: &Pool, types: impl IntoIterator<Item = &'t Target>) -> Vec<TypeAddress> {
    let types = types.into_iter();
    types
        .filter_map(|&target| TypeAddress::of(pool, target))
        .collect()
}

fn origin_of<'f>(files: &'f FileSet, name: &str) -> Option<&'f Origin> {
    files.texts.get(name).map(|text| &text.origin)
}

/// Returns a starting point for each of `types` whose file has a path in the repository.
fn track(types: &[TypeAddress], path_of: impl Fn(&str) -> Option<String>) -> Vec<TrackedType> {
    let tracked = types.iter().filter_map(|address| {
        let path = path_of(&address.file)?;
        Some(TrackedType::new(address.clone(), &path))
    });
    tracked.collect()
}
