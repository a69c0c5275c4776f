//! Compares a new file with its earlier version, where no history has that.
//!
//! The first or the last version can lack a number, as `order.avsc` does beside `v2/order.avsc`. Old versions can be in
//! `archive/`. And a version may only hold the files that changed, so that `v3/order.avsc` succeeds `v1/order.avsc`.

use std::path::{Path, PathBuf};

use foldhash::HashMap;
use itertools::Itertools;

use super::layout::{DeclaredTypes, is_named_like_version};
use super::namesake::Namesake;
use super::type_index::{TypeIndex, VersionedFile};
use crate::history::{Evidence, FormerState};
use crate::lang::avro::is_json_avro;
use crate::lang::is_schema;
use crate::model::{OldNew, Result};
use crate::source::arguments::is_input_name;
use crate::source::context::LoadContext;
use crate::source::plan::git::moves::is_saved_from;
use crate::source::plan::job::{ChangeScope, Parts, PlannedVersion, Rival};
use crate::vfs::{FileChange, TreePath};

/// How many equally likely predecessors a file is compared with. Each of a hundred clients can have a copy.
const MAX_TIES: usize = 16;

/// Compares each file that the branch adds with its latest [namesakes](Namesake), unless the `planned` comparisons do.
pub(super) fn find(
    context: &LoadContext<'_>,
    scope: &ChangeScope,
    planned: &Parts,
) -> Result<Vec<Rival>> {
    let ChangeScope { diff, checked } = scope;
    let index = TypeIndex::new(context, &diff.roots.old);
    let baselines = baselines_by_version(planned);
    let mut rivals = Vec::new();
    for (path, change) in diff.files.below(checked) {
        let place = diff.roots.new.join(path);
        let may_be_version = || {
            is_schema(path)
                || (is_input_name(path) && is_named_like_version(path))
                || is_json_avro(&place, context.inputs.max_size)
        };
        if change != FileChange::Added
            || diff.files.is_mirrored(path)
            || context.is_exempt(path, checked)
            || !may_be_version()
        {
            continue;
        }

        let file = VersionedFile::new(context, &diff.roots.new, path.to_owned());
        let types = file.types.as_ref().map_err(Clone::clone)?;
        let location = place.location();
        let baselines = location.ancestors().filter_map(|path| baselines.get(path));
        let is_compared = declares_any(context, baselines.flatten().copied(), types)?;
        if is_compared && !index.has_fewer_versions(&file)? {
            continue;
        }

        let new = NewFile {
            context,
            scope,
            types,
            place: &place,
            is_compared,
        };
        let candidates = index.candidates(&file, types)?;
        let is_known = |directory: &&Path| diff.roots.old.join(directory).is_dir() == Ok(true);
        let known = path.ancestors().skip(1).find(is_known);
        let known_depth = known.map_or(0, |directory| directory.iter().count());
        let namesakes = candidates
            .iter()
            .filter_map(|old| Namesake::of(OldNew { old, new: &file }, types, known_depth))
            .filter(|old| !context.is_exempt(&old.files.old.path, checked));
        rivals.extend(new.rivals(namesakes.collect())?);
    }
    Ok(rivals)
}

/// Maps the location of each version that is compared as a whole to the versions that directly precede it.
fn baselines_by_version(planned: &Parts) -> HashMap<PathBuf, Vec<&TreePath>> {
    let mut baselines: HashMap<_, Vec<_>> = HashMap::default();
    let rivals = planned.rivals.iter().map(|rival| &rival.job);
    for job in planned.jobs.iter().chain(rivals) {
        if let [.., old, new] = &job.versions[..]
            && let (Some(old), Some(new)) = (old.source.place(), new.source.place())
        {
            baselines.entry(new.location()).or_default().push(old);
        }
    }
    baselines
}

/// Whether one of the `baselines` declares one of the `types`.
fn declares_any<'p>(
    context: &LoadContext<'_>,
    baselines: impl Iterator<Item = &'p TreePath>,
    types: &DeclaredTypes,
) -> Result<bool> {
    for baseline in baselines {
        if DeclaredTypes::scan(context, baseline)?.overlaps(types) {
            return Ok(true);
        }
    }
    Ok(false)
}

struct NewFile<'a> {
    context: &'a LoadContext<'a>,
    scope: &'a ChangeScope,
    place: &'a TreePath,
    types: &'a DeclaredTypes,
    /// Whether a version that contains the file is already compared with one that has some of its types.
    is_compared: bool,
}

impl NewFile<'_> {
    fn rivals(&self, mut namesakes: Vec<Namesake<'_>>) -> Result<Vec<Rival>> {
        self.keep_possible(&mut namesakes)?;

        // The names do not tell which of `order_v1.avsc`, `2024/order.avsc` and `order.avsc` is the latest.
        let by_numbering = namesakes.iter().into_group_map_by(|old| old.numbering());
        let mut groups = Vec::new();
        for (_, alike) in by_numbering.into_iter().sorted_by_key(|(key, _)| *key) {
            let mut latest = alike.into_iter().max_set_by_key(|old| old.rank());
            latest.truncate(MAX_TIES);
            groups.push(latest);
        }

        let mut former_state = None;
        if self.is_compared {
            // The history has the comparison with `order_v1.avsc`. `order.avsc` can be later than that, or the first
            // version, so only new breaks count. If the branch edits it, the new file is more likely its saved copy.
            let mut all = groups.iter().flatten();
            let Some(previous) = all.find(|old| old.numbering().is_some()) else {
                return Ok(Vec::new());
            };
            former_state = Some(FormerState::Unedited(self.before_branch(previous)));
            for group in &mut groups {
                group.retain(|old| {
                    old.numbering().is_none()
                        && old.is_beside()
                        && old.have_same_title()
                        && !self.is_edited(old)
                });
            }
        }

        let mut rivals = Vec::new();
        for group in groups {
            if !self.may_succeed(&group)? {
                continue;
            }
            for old in group {
                // A partial clone can lack the file, and this error says how to fetch it.
                old.files.old.types.as_ref().map_err(Clone::clone)?;
                let versions = vec![self.before_branch(old), PlannedVersion::at(self.place)];
                let evidence = if old.have_same_title() {
                    Evidence::Weak
                } else {
                    Evidence::Partial
                };
                let mut rival = Rival::of_layout(evidence, versions);
                rival.job.former_state.clone_from(&former_state);
                rivals.push(rival);
            }
        }
        Ok(rivals)
    }

    /// Drops the `namesakes` that cannot precede the file, or that a closer relative rules out.
    fn keep_possible(&self, namesakes: &mut Vec<Namesake<'_>>) -> Result<()> {
        let has_near = namesakes.iter().any(Namesake::is_near);
        let has_copy = namesakes.iter().any(Namesake::is_same_version);
        // A version that is only moved or copied had its breaks before, but not those with its new siblings.
        let mut is_known = false;
        for old in namesakes.iter() {
            let keeps_version = old.is_same_version() || old.enters_archive() || !has_near;
            if keeps_version && self.is_moved_or_copied_from(old)? {
                if old.are_siblings() || old.enters_archive() {
                    namesakes.clear();
                    return Ok(());
                }
                is_known = true;
            }
        }

        if is_known {
            namesakes.retain(Namesake::are_siblings);
        }
        if has_copy {
            // A client's copy of `proto/v2/` does not succeed `proto/v1/`.
            namesakes.retain(Namesake::is_beside);
        } else if has_near {
            // The successor of `topics/orders/value.avsc` does not succeed `topics/users/v1/value.avsc` too.
            namesakes.retain(Namesake::is_near);
        }
        namesakes.retain(Namesake::may_precede);
        Ok(())
    }

    /// If one of the equally likely `namesakes` explains the file, the others are only copies of that one.
    fn may_succeed(&self, namesakes: &[&Namesake<'_>]) -> Result<bool> {
        for old in namesakes {
            if self.is_moved_or_copied_from(old)?
                || self.is_other_api(old)?
                || self.is_release_of(old)?
            {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Whether the types moved here from the `old` file, or this is an exact copy, whose edits are checked there.
    fn is_moved_or_copied_from(&self, old: &Namesake<'_>) -> Result<bool> {
        let ChangeScope { diff, checked } = self.scope;
        let VersionedFile { path, types, .. } = old.files.old;
        let today = diff.roots.new.join(path);
        if !self.is_edited(old) {
            return Ok(!today.differs_from(self.place));
        }
        let had_types = types.as_ref().is_ok_and(|types| types.overlaps(self.types));
        Ok(diff.files.is_deleted(path)
            || (path.starts_with(checked) && !today.differs_from(self.place))
            || (had_types && !DeclaredTypes::scan(self.context, &today)?.overlaps(self.types)))
    }

    /// The API `shop.v2` is free to change its types, and its copy of a dependency.
    fn is_other_api(&self, old: &Namesake<'_>) -> Result<bool> {
        let Some(version) = old.new_version() else {
            return Ok(false);
        };
        let entry: PathBuf = old.files.new.path.iter().take(version.depth + 1).collect();
        let types = DeclaredTypes::scan(self.context, &self.scope.diff.roots.new.join(entry))?;
        let old_types = old.files.old.types.clone().unwrap_or_default();
        Ok(types.adds_package_of(&version.name, &old_types))
    }

    /// Whether this is a release of the `old` file that is saved late, and so lacks its recent additions. Beside that file,
    /// a version from 1.1 on can also be a rollback. A first version in an archive or far away succeeds nothing.
    fn is_release_of(&self, old: &Namesake<'_>) -> Result<bool> {
        let Some(version) = old.gained_version() else {
            return Ok(false);
        };
        let source = self.scope.diff.roots.old.join(&old.files.old.path);
        let is_first = !matches!(version.name.version[..], [(2..), ..] | [1, (1..), ..]);
        if is_first && (old.enters_archive() || !old.is_near()) {
            return Ok(true);
        }
        Ok((is_first || !old.is_beside()) && is_saved_from(self.context, self.place, &source)?)
    }

    /// A file with a new timestamp is listed as changed, too.
    fn is_edited(&self, old: &Namesake<'_>) -> bool {
        let (diff, path) = (&self.scope.diff, &old.files.old.path);
        diff.files.is_deleted(path) || (diff.files.contains(path) && diff.differs(path))
    }

    /// The new contents of a namesake can be later than a version that saves the old ones.
    fn before_branch(&self, old: &Namesake<'_>) -> PlannedVersion {
        PlannedVersion::at(&self.scope.diff.roots.old.join(&old.files.old.path))
    }
}
