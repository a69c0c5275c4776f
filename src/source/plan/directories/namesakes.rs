//! Finds the earlier version of a new file by its types, where no history has it.
//!
//! The first or the last version can lack a number, as `order.avsc` does beside `v2/order.avsc`. Old versions can be in
//! `archive/`. And a version may only hold the files that changed, so that `v3/order.avsc` succeeds `v1/order.avsc`.
//!
//! An old file that declares a type of the new one is its *namesake*. If their paths have the same versions, or none,
//! they are two copies, which is left to `COPY_CONFLICT`.

use std::path::PathBuf;

use foldhash::HashMap;
use itertools::Itertools;

use super::layout::{DeclaredTypes, is_named_like_version, words_of};
use super::type_index::{PathVersion, ScannedFile, TypeIndex};
use crate::history::{Evidence, FormerState};
use crate::lang::avro::is_json_avro;
use crate::lang::{is_archived, is_schema};
use crate::model::{OldNew, Result};
use crate::source::arguments::is_input_name;
use crate::source::context::LoadContext;
use crate::source::plan::git::moves::is_saved_from;
use crate::source::plan::git::renames::MAX_NAMESAKES;
use crate::source::plan::job::{ChangeScope, Parts, PlannedVersion, Rival};
use crate::vfs::{FileChange, TreeDiff, TreePath, VersionOrder};

/// Compares each file that the branch adds with its latest namesakes, unless the `planned` comparisons have them.
pub(super) fn find(
    context: &LoadContext<'_>,
    scope: &ChangeScope,
    planned: &Parts,
) -> Result<Vec<Rival>> {
    let ChangeScope { diff, checked } = scope;
    let index = diff.roots.old.fact(TypeIndex::default);
    let predecessors = predecessors(planned);
    let mut rivals = Vec::new();
    for (path, change) in diff.files.below(checked) {
        if change != FileChange::Added
            || diff.files.is_mirrored(path)
            || context.is_exempt(path, checked)
        {
            continue;
        }
        let place = diff.roots.new.join(path);
        let may_be_version = is_schema(path)
            || (is_input_name(path) && is_named_like_version(path))
            || is_json_avro(&place, context.inputs.max_size);
        if !may_be_version {
            continue;
        }

        let new = ScannedFile::new(context, &diff.roots.new, path.to_owned());
        let mut candidates = index.candidates(context, &diff.roots.old, &new)?;
        candidates.retain(|old| !context.is_exempt(&old.path, checked));
        let mut namesakes = Vec::new();
        for old in &candidates {
            namesakes.extend(Namesake::of(OldNew { old, new: &new })?);
        }
        if namesakes.is_empty() {
            continue;
        }

        let mut is_compared = false;
        for entry in place.location().ancestors() {
            for previous in predecessors.get(entry).into_iter().flatten() {
                is_compared |= DeclaredTypes::scan(context, previous)?.overlaps(new.types()?);
            }
        }
        rivals.extend(compare(context, diff, namesakes, is_compared)?);
    }
    Ok(rivals)
}

/// Maps the location of each version that is compared as a whole to the versions that directly precede it.
fn predecessors(planned: &Parts) -> HashMap<PathBuf, Vec<&TreePath>> {
    let mut predecessors: HashMap<_, Vec<_>> = HashMap::default();
    let rivals = planned.rivals.iter().map(|rival| &rival.job);
    for job in planned.jobs.iter().chain(rivals) {
        if let [.., old, new] = &job.versions[..]
            && let (Some(old), Some(new)) = (old.source.place(), new.source.place())
        {
            predecessors.entry(new.location()).or_default().push(old);
        }
    }
    predecessors
}

/// Plans the comparisons of one file with its `namesakes`. If it `is_compared` with a version that has its types, only
/// a namesake without a version can be later than that.
fn compare(
    context: &LoadContext<'_>,
    diff: &TreeDiff,
    mut namesakes: Vec<Namesake<'_>>,
    is_compared: bool,
) -> Result<Vec<Rival>> {
    for copy in namesakes.iter().filter(|each| each.is_same_version()) {
        if copy.is_origin(context, diff)? {
            return Ok(Vec::new());
        }
    }
    namesakes.retain(Namesake::may_precede);
    if is_compared {
        // Generators give all records of a project one name, so the history is a better guess than any other file.
        namesakes.retain(|each| each.numbering() != Numbering::None || each.are_named_alike());
    }

    // The names do not tell which of `order_v1.avsc`, `2024/order.avsc` and `order.avsc` is the latest.
    let latest = |numbering| {
        let alike = namesakes
            .iter()
            .filter(|each| each.numbering() == numbering);
        alike.max_set_by_key(|each| each.rank())
    };
    let [numbered, dated, mut unnumbered] =
        [Numbering::Number, Numbering::Date, Numbering::None].map(latest);
    let before_branch =
        |old: &Namesake<'_>| PlannedVersion::at(&diff.roots.old.join(&old.files.old.path));

    let mut former_state = None;
    let mut groups = Vec::new();
    if is_compared {
        // `order.avsc` can also be the first version, so only new breaks count. If the branch edits it, the new file is
        // more likely its saved copy.
        let previous = numbered.first().or(dated.first());
        former_state = previous.map(|old| FormerState::Unedited(before_branch(old)));
        unnumbered.retain(|old| previous.is_some() && !diff.files.contains(&old.files.old.path));
    } else {
        groups.extend([numbered, dated]);
    }
    groups.push(unnumbered);

    let mut rivals = Vec::new();
    'groups: for group in groups {
        let group = &group[..group.len().min(MAX_NAMESAKES)];
        for old in group {
            if old.is_origin(context, diff)? || old.is_later_state(context, diff)? {
                continue 'groups;
            }
        }
        for old in group {
            let new = PlannedVersion::at(&diff.roots.new.join(&old.files.new.path));
            let mut rival = Rival::of_layout(Evidence::Weak, vec![before_branch(old), new]);
            rival.job.former_state.clone_from(&former_state);
            rivals.push(rival);
        }
    }
    Ok(rivals)
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Numbering {
    Number,
    Date,
    None,
}

/// An old file with types of a new one.
struct Namesake<'f> {
    files: OldNew<&'f ScannedFile>,
    /// The number of leading directories that both paths have.
    shared_depth: usize,
    /// The versions in the rest of each path. That of a package only counts right where the paths part: `sdk/v1/` is as
    /// much the package `shop.v1` as `proto/shop/v1/` is.
    versions: OldNew<Vec<&'f PathVersion>>,
}

impl<'f> Namesake<'f> {
    /// Returns `None` if the files are different schemas, although they have a simple name in common.
    fn of(files: OldNew<&'f ScannedFile>) -> Result<Option<Self>> {
        let OldNew { old, new } = files;
        let shared = old.path.iter().zip(&new.path);
        let shared_depth = shared.take_while(|(old, new)| old == new).count();
        let versions = files.map(|file| {
            let counts = |version: &&PathVersion| {
                version.depth == shared_depth
                    || (version.depth > shared_depth && !version.is_in_package)
            };
            file.versions.iter().filter(counts).collect()
        });
        let namesake = Self {
            files,
            shared_depth,
            versions,
        };
        let is_relevant = namesake.may_precede() || namesake.is_same_version();
        Ok((is_relevant && namesake.is_one_schema(old.types()?)?).then_some(namesake))
    }

    /// Whether the new file may be the old one, if that has these `types`.
    fn is_one_schema(&self, types: &DeclaredTypes) -> Result<bool> {
        let OldNew { old, new } = self.files;
        let shared = types.count_shared(new.types()?);
        if shared == 0 {
            // Only the same path suggests a new package: any two packages can have a `types.proto` with an `Error`.
            let words = self.files.map(|file| {
                let names = file.path.iter().skip(self.shared_depth);
                let words = names.map(|name| words_of(name.as_ref()).concat());
                words.filter(|word| !word.is_empty()).dedup().collect_vec()
            });
            let ([], [version, ..]) = (&self.versions.old[..], &self.versions.new[..]) else {
                return Ok(false);
            };
            return Ok(words.old == words.new
                && types.shares_simple_name(new.types()?)
                && !new.types()?.adds_package_of(&version.name, types));
        }

        // `flags_hmp155.avsc` is the schema of a sensor, which has kept the record's name from `flags.avsc`.
        let mut versions = self.versions.old.iter().chain(&self.versions.new);
        if versions.all(|version| version.name.is_ordinal && version.name.suffix.is_empty())
            && !self.is_same_version()
        {
            return Ok(old.stem == new.stem);
        }
        // With fewer shared types, `v2/lid.proto` would remove the service of `health.proto`, because both have an `Empty`.
        let is_mostly_shared = shared * 2 > types.names.len().max(new.types()?.names.len());
        let may_be_renamed = !self.versions.new.is_empty() || self.is_same_version();
        Ok(self.are_named_alike() || (is_mostly_shared && may_be_renamed))
    }

    /// Whether one name contains the other, as with `order` and `orders`.
    fn are_named_alike(&self) -> bool {
        let OldNew { old, new } = self.files.map(|file| &*file.stem);
        let contains = |long: &str, short: &str| !short.is_empty() && long.contains(short);
        contains(old, new) || contains(new, old)
    }

    fn orders(&self) -> OldNew<Vec<&'f VersionOrder>> {
        let orders = |side: &Vec<&'f PathVersion>| side.iter().map(|each| &each.order).collect();
        self.versions.as_ref().map(orders)
    }

    fn is_same_version(&self) -> bool {
        let sides = self.versions.as_ref().map(|side| side.iter());
        let OldNew { old, new } = sides.map(|side| side.map(|version| version.name.numbers()));
        old.eq(new)
    }

    fn may_precede(&self) -> bool {
        let rest = |file: &'f ScannedFile| file.path.iter().skip(self.shared_depth);
        match (self.versions.old.first(), self.versions.new.first()) {
            // The year of `archive/2024/` is no later than a `v2`.
            (Some(old), Some(new)) if old.name.is_dated() != new.name.is_dated() => true,
            (_, Some(_)) => self.orders().old < self.orders().new,
            // A new `client/` can copy a part of the package in `v1/`.
            (Some(old), None) if old.is_in_package => rest(self.files.new).count() == 1,
            // Elsewhere, as in `history/v2/`, it is more likely a release of the sources that the new file is among.
            (Some(old), None) => {
                let entry = rest(self.files.old).next();
                old.depth == self.shared_depth
                    || entry.is_some_and(|name| is_archived(name.as_ref()))
            }
            (None, None) => false,
        }
    }

    fn numbering(&self) -> Numbering {
        match self.versions.old.first() {
            Some(version) if version.name.is_dated() => Numbering::Date,
            Some(_) => Numbering::Number,
            None => Numbering::None,
        }
    }

    /// The nearest namesake is the likeliest predecessor, then the latest, and then one outside an archive.
    fn rank(&self) -> impl Ord + use<'f> {
        let is_live = !is_archived(&self.files.old.path);
        (self.shared_depth, self.orders().old, is_live)
    }

    /// Whether the types moved from the old file to the new one, or the two are now equal. The comparison with git then
    /// has all of their changes.
    fn is_origin(&self, context: &LoadContext<'_>, diff: &TreeDiff) -> Result<bool> {
        let OldNew { old, new } = self.files.map(|file| diff.roots.new.join(&file.path));
        let path = &self.files.old.path;
        Ok(diff.files.is_deleted(path)
            || !old.differs_from(&new)
            || (diff.files.contains(path)
                && !self.is_one_schema(&DeclaredTypes::scan(context, &old)?)?))
    }

    /// Whether the new file is a release of the old one that is saved late, and so lacks its recent additions. Right
    /// beside the old one, that only holds for a first version, because a later one can be a rollback.
    fn is_later_state(&self, context: &LoadContext<'_>, diff: &TreeDiff) -> Result<bool> {
        let ([], [version, ..]) = (&self.versions.old[..], &self.versions.new[..]) else {
            return Ok(false);
        };
        let OldNew { old, new } = self.files.map(|file| &file.path);
        let is_first = !matches!(version.name.version[..], [(2..), ..] | [1, (1..), ..]);
        if is_first && is_archived(new) {
            return Ok(true);
        }
        Ok((is_first || version.depth > self.shared_depth)
            && is_saved_from(
                context,
                &diff.roots.new.join(new),
                &diff.roots.old.join(old),
            )?)
    }
}
