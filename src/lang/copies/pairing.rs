//! Pairs definitions by path and digest, without comparing them. The steps are numbered as in the [parent
//! module](super).

use std::cell::LazyCell;
use std::hash::Hash;
use std::path::Path;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::ambiguity::{Ambiguity, AmbiguityKind, Variant};
use crate::model::{OldNew, is_archived};
use crate::wording::simple_name;

/// One definition of a name, in one version.
pub trait Definition: Copy {
    type Path: Ord + Hash + AsRef<Path>;

    /// Identifies the file across versions.
    fn path(self) -> Self::Path;

    fn role(self) -> FileRole;

    /// Whether the file is excluded, or part of a saved release or an export. Such a file is also auxiliary.
    fn is_retired(self) -> bool;

    /// Whether the file is among the checked ones. A pair is only reported if at least one side is.
    fn is_selected(self) -> bool;

    /// Whether the definition is an RPC service. Clients lose a service that is removed, even if another
    /// file still has a copy.
    fn is_service(self) -> bool;

    /// Hashes the definition and the types that it uses. Only called if there are several copies.
    fn digest(self) -> u64;

    /// Hashes the properties of the file that a move preserves. When identical copies move, this tells
    /// which old file became which new one.
    fn file_digest(self) -> u64;
}

/// Whether a file can hold the copy of a type that production programs use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum FileRole {
    Production,
    /// A test, vendored or [retired](Definition::is_retired) file.
    Auxiliary,
}

/// The outcome for the definitions of one or more names.
pub struct Pairing<D> {
    /// The old and new definitions that certainly correspond.
    pub pairs: Vec<OldNew<D>>,
    pub ambiguities: Vec<Ambiguity<D>>,
    /// The definitions without a counterpart.
    pub unpaired: OldNew<Vec<D>>,
    /// Whether several production copies were replaced by fewer.
    pub has_merges: bool,
}

impl<D> Default for Pairing<D> {
    fn default() -> Self {
        Self {
            pairs: Vec::new(),
            ambiguities: Vec::new(),
            unpaired: OldNew::default(),
            has_merges: false,
        }
    }
}

impl<D: Definition> Pairing<D> {
    /// Runs steps 1 and 2 for the `copies` of one name.
    pub fn add_name(&mut self, copies: &OldNew<Vec<D>>) {
        if let (&[old], &[new]) = (&copies.old[..], &copies.new[..])
            && old.path() == new.path()
        {
            return self.pairs.push(OldNew { old, new });
        }

        let old_by_path: HashMap<_, _> = copies.old.iter().map(|old| (old.path(), *old)).collect();
        for &new in &copies.new {
            if let Some(&old) = old_by_path.get(&new.path()) {
                self.pairs.push(OldNew { old, new });
            }
        }

        let displaced = displaced(copies);
        let backups = Backups::among(&displaced);
        for role in [FileRole::Production, FileRole::Auxiliary] {
            let OldNew { old, new } = displaced.as_ref().map(|side| backups.with_role(side, role));
            if old.is_empty() || new.is_empty() {
                self.unpaired.old.extend(old);
                self.unpaired.new.extend(new);
            } else {
                self.has_merges |= role == FileRole::Production && old.len() > new.len();
                self.add_successors(&old, &new);
            }
        }
    }

    /// Adds an ambiguity between the `copies` of one name that moved and those that stayed in place.
    ///
    /// Only call this for a change that [merges](Self::has_merges) copies. If `a/` and `b/` are merged
    /// into `common/`, the users of a copy that stays in `c/` may be meant to switch to `common/`, too.
    pub fn add_left_behind(&mut self, copies: &OldNew<Vec<D>>) {
        let checked = copies.as_ref().map(|side| {
            side.iter()
                .copied()
                .filter(|copy| copy.is_selected() && copy.role() == FileRole::Production)
                .collect_vec()
        });
        let displaced = displaced(&checked);
        let gone: HashSet<_> = displaced.old.iter().map(|old| old.path()).collect();
        if !gone.is_empty() {
            let stayed = checked
                .old
                .into_iter()
                .filter(|old| !gone.contains(&old.path()))
                .collect_vec();
            self.add_ambiguity(AmbiguityKind::Added, &stayed, &displaced.new);
        }
    }

    /// Runs steps 3 and 4 for the definitions of one name that are still `unpaired` after the search for
    /// renames.
    ///
    /// `copies` has all definitions of that name. `is_deleted` tells whether the whole file of an old
    /// definition is gone.
    pub fn add_leftovers(
        &mut self,
        mut unpaired: OldNew<Vec<D>>,
        copies: &OldNew<Vec<D>>,
        is_deleted: impl Fn(D) -> bool,
    ) {
        let others = OtherCopies::new(copies);
        // Moving `Order` unchanged into `archive/` counts like deleting its file, even if that file
        // still exists.
        let is_deleted = |old| is_deleted(old) || !others.backups.0.is_empty();
        let production = unpaired
            .as_ref()
            .map(|side| others.backups.with_role(side, FileRole::Production));
        self.add_gone(production.old, &others, &mut unpaired, is_deleted);
        self.add_appeared(production.new, &others, &mut unpaired);

        // Deleting a test or vendored file is no removal if a checked file still declares the name.
        if copies
            .new
            .iter()
            .any(|new| new.is_selected() && !new.is_retired())
        {
            unpaired
                .old
                .retain(|old| old.role() == FileRole::Production || !is_deleted(*old));
        }
        self.unpaired.old.extend(unpaired.old);
        self.unpaired.new.extend(unpaired.new);
    }

    /// Step 3: pairs the `gone` production definitions with the production copies that remain or, if
    /// there are none, with auxiliary copies that appeared. Removes the definitions that this explains
    /// from `unpaired`.
    fn add_gone(
        &mut self,
        mut gone: Vec<D>,
        OtherCopies {
            checked, auxiliary, ..
        }: &OtherCopies<D>,
        unpaired: &mut OldNew<Vec<D>>,
        is_deleted: impl Fn(D) -> bool,
    ) {
        // If a service is removed from a file that still exists, its clients lose it. That stays a
        // removal, even if another file has a copy.
        let is_lost = |old: &D| old.is_service() && !is_deleted(*old);
        gone.retain(|old| !is_lost(old));
        if gone.is_empty() {
            return;
        }

        if !checked.new.is_empty() {
            gone.retain(|old| old.is_selected());
            self.add_ambiguity(AmbiguityKind::Deleted, &gone, &checked.new);
            // If `a/order.proto` was deleted, its users may have switched to `b/order.proto`. If the
            // file remains and only lost `Order`, that is also a removal.
            unpaired.old.retain(|old| !is_deleted(*old));
        } else if auxiliary.new.iter().all(|new| new.is_retired()) {
            // The definitions stay removed. That may only warn, so a message that is moved to `drafts/` and
            // broken there must still be compared.
            gone.retain(|old| old.is_selected());
            let mut edited = auxiliary.new.clone();
            edited.retain(|new| gone.iter().all(|old| old.digest() != new.digest()));
            self.add_ambiguity(AmbiguityKind::Replaced, &gone, &edited);
            unpaired.new.retain(|new| !new.is_retired());
        } else {
            // Clients lose a service that only survives in a test, vendored or archived file.
            gone.retain(|old| !old.is_service());
            if !gone.is_empty() {
                self.add_successors(&gone, &auxiliary.new);
            }
            unpaired.old.retain(|old| old.is_service());
            unpaired.new.clear();
        }
    }

    /// Step 4: pairs the production definitions that `appeared` with the old production copies or, if
    /// there are none, with auxiliary copies that are gone. Removes the definitions that this explains
    /// from `unpaired`.
    fn add_appeared(
        &mut self,
        mut appeared: Vec<D>,
        OtherCopies {
            checked, auxiliary, ..
        }: &OtherCopies<D>,
        unpaired: &mut OldNew<Vec<D>>,
    ) {
        if appeared.is_empty() {
            return;
        }

        if !checked.old.is_empty() {
            appeared.retain(|new| new.is_selected());
            self.add_ambiguity(AmbiguityKind::Added, &checked.old, &appeared);
        } else if !auxiliary.old.is_empty() {
            self.add_successors(&auxiliary.old, &appeared);
            unpaired.new.retain(|new| new.role() == FileRole::Auxiliary);
            unpaired.old.clear();
        }
    }

    /// Step 2: pairs the definitions that are `gone` with those that `appeared`, or adds an ambiguity if
    /// the choice matters. Also used for the copies of a renamed definition. Neither list may be empty.
    pub fn add_successors(&mut self, gone: &[D], appeared: &[D]) {
        if let [old] = *gone {
            self.pairs
                .extend(appeared.iter().map(|&new| OldNew { old, new }));
            return;
        }

        // A pair of two unchecked files is not reported, so there is nothing to choose.
        if !gone.iter().chain(appeared).any(|copy| copy.is_selected()) {
            return;
        }

        let old = group_by(gone, D::digest);
        let new: HashMap<_, _> = group_by(appeared, D::digest).into_iter().collect();
        let has_only_moved = gone.len() == appeared.len()
            && old.iter().all(|(digest, copies)| {
                new.get(digest).is_some_and(|new| new.len() == copies.len())
            });
        if has_only_moved {
            for (digest, copies) in &old {
                self.add_interchangeable(copies, &new[digest]);
            }
        } else if old.len() == 1 {
            self.add_interchangeable(gone, appeared);
        } else {
            self.add_ambiguity(AmbiguityKind::Replaced, gone, appeared);
        }
    }

    /// Pairs `gone` definitions, which are all identical, with those that `appeared`.
    fn add_interchangeable(&mut self, gone: &[D], appeared: &[D]) {
        // Copies that move together keep their order, so the findings name the expected files.
        let (gone, appeared) = (sorted_by_path(gone), sorted_by_path(appeared));
        self.add_each_once(&gone, &appeared);

        // A pair of two unchecked files is not reported. But the checked definition may be the one that
        // became the unchecked new copy, so compare those two as well.
        if let Some(&old) = gone.iter().find(|old| old.is_selected())
            && gone.iter().any(|old| !old.is_selected())
        {
            for &new in appeared.iter().filter(|new| !new.is_selected()) {
                self.pairs.push(OldNew { old, new });
            }
        }
    }

    /// Puts each definition into at least one pair, preferring partners whose files are alike.
    fn add_each_once(&mut self, gone: &[D], appeared: &[D]) {
        let mut by_file: HashMap<_, _> = group_by(gone, D::file_digest).into_iter().collect();
        let mut paired = HashSet::default();
        let mut other_new = Vec::new();
        for &new in appeared.iter().rev() {
            match by_file.get_mut(&new.file_digest()).and_then(Vec::pop) {
                Some(old) => {
                    paired.insert(old.path());
                    self.pairs.push(OldNew { old, new });
                }
                None => other_new.push(new),
            }
        }

        let other_old = gone
            .iter()
            .rev()
            .copied()
            .filter(|old| !paired.contains(&old.path()));
        for pair in other_old.zip_longest(other_new) {
            let (old, new) = pair.or(gone[0], appeared[0]);
            self.pairs.push(OldNew { old, new });
        }
    }

    fn add_ambiguity(&mut self, kind: AmbiguityKind, old: &[D], new: &[D]) {
        if old.is_empty() || new.is_empty() {
            return;
        }
        let is_service = old[0].is_service();
        let variants = OldNew { old, new }.map(|side| {
            let groups = group_by(side, D::digest).into_iter();
            groups
                .map(|(digest, copies)| Variant {
                    definition: copies
                        .iter()
                        .copied()
                        .find(|copy| copy.is_selected())
                        .unwrap_or(copies[0]),
                    digest,
                    count: copies.len(),
                })
                .collect()
        });
        self.ambiguities.extend(
            Ambiguity {
                kind,
                variants,
                is_service,
            }
            .without_known_copies(),
        );
    }
}

/// The copies that steps 3 and 4 can pair with the unpaired definitions of one name.
struct OtherCopies<D: Definition> {
    /// The production copies in [checked](Definition::is_selected) files.
    checked: OldNew<Vec<D>>,
    /// The auxiliary copies that are gone or appeared.
    auxiliary: OldNew<Vec<D>>,
    backups: Backups<D>,
}

impl<D: Definition> OtherCopies<D> {
    fn new(copies: &OldNew<Vec<D>>) -> Self {
        let displaced = displaced(copies);
        let backups = Backups::among(&displaced);
        let checked = copies.as_ref().map(|side| {
            let mut production = backups.with_role(side, FileRole::Production);
            production.retain(|copy| copy.is_selected());
            production
        });
        Self {
            checked,
            auxiliary: displaced.map(|side| backups.with_role(&side, FileRole::Auxiliary)),
            backups,
        }
    }
}

/// Returns the definitions that are gone, and those that appeared.
fn displaced<D: Definition>(copies: &OldNew<Vec<D>>) -> OldNew<Vec<D>> {
    copies
        .as_ref()
        .zip(copies.as_ref().swapped())
        .map(|(side, other)| {
            let paths: HashSet<_> = other.iter().map(|copy| copy.path()).collect();
            side.iter()
                .copied()
                .filter(|copy| !paths.contains(&copy.path()))
                .collect()
        })
}

/// Whether only the new package ends in a version, like `shop.v2` after `shop`. A major version
/// usually starts as a copy, so any other package is the more likely destination of a move.
pub fn gains_version(packages: OldNew<&str>) -> bool {
    version_of(packages.old).is_none() && version_of(packages.new).is_some()
}

/// Returns the `v2` of `shop.v2`.
pub fn version_of(package: &str) -> Option<&str> {
    let last = simple_name(package);
    matches!(last.as_bytes(), [b'v', b'0'..=b'9', ..]).then_some(last)
}

/// The paths in [archive directories](is_archived) at which a gone definition appeared unchanged.
///
/// These copies count as auxiliary. Suppose that a branch renames `Order` to `Purchase`, changes a
/// field's type, and saves the old file in `archive/`. If `Order` were paired with its backup, the rename
/// would never be found, and neither would the break.
struct Backups<D: Definition>(HashSet<D::Path>);

impl<D: Definition> Backups<D> {
    fn among(OldNew { old, new }: &OldNew<Vec<D>>) -> Self {
        let in_archive = |copy: &&D| is_archived(copy.path());
        // If a gone definition was already in an archive, as in a move within `legacy/`, the new one may be
        // its successor rather than a backup.
        if old.iter().any(|old| in_archive(&old)) {
            return Self(HashSet::default());
        }
        let gone = LazyCell::new(|| old.iter().map(|old| old.digest()).collect::<HashSet<_>>());
        Self(
            new.iter()
                .filter(in_archive)
                .filter(|new| gone.contains(&new.digest()))
                .map(|new| new.path())
                .collect(),
        )
    }

    /// Returns the `definitions` that have `role`, where a backup is always auxiliary.
    fn with_role(&self, definitions: &[D], role: FileRole) -> Vec<D> {
        let role_of = |copy: D| {
            if self.0.contains(&copy.path()) {
                FileRole::Auxiliary
            } else {
                copy.role()
            }
        };
        definitions
            .iter()
            .copied()
            .filter(|&copy| role_of(copy) == role)
            .collect()
    }
}

fn sorted_by_path<D: Definition>(definitions: &[D]) -> Vec<D> {
    let mut sorted = definitions.to_vec();
    sorted.sort_by_key(|definition| definition.path());
    sorted
}

/// Groups definitions in order of first appearance, because digests can differ between runs.
fn group_by<D: Copy>(definitions: &[D], digest: fn(D) -> u64) -> Vec<(u64, Vec<D>)> {
    let mut positions = HashMap::default();
    let mut groups = Vec::new();
    for &definition in definitions {
        let position = *positions
            .entry(digest(definition))
            .or_insert_with_key(|digest| {
                groups.push((*digest, Vec::new()));
                groups.len() - 1
            });
        groups[position].1.push(definition);
    }
    groups
}
