//! Watches the affected types during a walk, and detects the commits in which they differ.
//!
//! At each commit, [`Watch::states`] hashes everything that a comparison with the branch could see. The
//! caller only loads the commits that yield a new hash.
//!
//! A *member* is a field or method that refers to a named type. Its *former types* are those that it had in
//! older commits, but does not have on the branch. The watched types that a commit has become the followed
//! types of that found version.

use std::collections::BTreeSet;
use std::hash::{BuildHasher, Hash};
use std::sync::Arc;

use ecow::EcoString;
use foldhash::quality::RandomState;
use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::affected::AffectedTypes;
use super::commit::CommitChanges;
use super::declaration::{Declaration, DeclarationId, RepoPath};
use super::index::{FileStates, RepositoryTypes};
use super::trail::{IsExcluded, Trail};
use crate::lang::{FollowedType, TypeAddress};
use crate::model::{ScannedExtension, TypeUse};
use crate::source::arguments::Extent;
use crate::wording::simple_name;

/// The affected types, at the current point of a walk.
pub struct Watch<'a> {
    pub types: RepositoryTypes,
    watched: Vec<WatchedType>,
    /// See [`AffectedTypes::extended`].
    extended: HashSet<EcoString>,
    is_excluded: IsExcluded<'a>,
    hasher: RandomState,
}

/// A digest of everything that a comparison can see of one type or extension. A commit only needs to be
/// compared if it has a state that no later commit has.
pub struct TypeState {
    pub digest: u64,
    /// The file that must load for the comparison.
    pub file: RepoPath,
}

struct WatchedType {
    trail: Trail,
    /// `None` if the branch adds the type.
    in_baseline: Option<TypeAddress>,
    /// False for a type that is only watched because it uses a changed type. Its declaration is the same as
    /// in the baseline, so any difference from an older one is an old break.
    is_changed: bool,
    /// The types of the members that can have a new break, as the branch has them.
    members: HashMap<u64, Vec<MemberType>>,
    /// The `members` that exist in the baseline and in every commit back to the current one.
    continuous: HashSet<u64>,
    /// See [`FollowedType::interrupted`].
    interrupted: Vec<u64>,
}

struct MemberType {
    /// The name as it is written.
    name: EcoString,
    /// The affected types that the name may mean, or that it may be nested in.
    affected: Vec<DeclarationId>,
}

/// Maps a type's declaration on the branch to its declaration in the commit being visited.
type Positions = HashMap<DeclarationId, DeclarationId>;

impl WatchedType {
    /// Records the baseline, which the trail must have reached, and drops the members that cannot have a
    /// new break: those whose type is unaffected, and the same as in the baseline.
    ///
    /// If the branch changes `Price total` to `Money total` and does not affect `Money`, the member stays
    /// with an empty list of types. Every type that it had in an older commit then counts as replaced.
    fn enter_baseline(&mut self) {
        let baseline = self.trail.is_present.then_some(&self.trail.oldest);
        self.in_baseline = baseline.map(Declaration::address);

        let uses = baseline.iter().flat_map(|baseline| &baseline.scanned.uses);
        let uses: HashSet<_> = uses.map(|used| (used.member, &used.name)).collect();
        self.members.retain(|&member, types| {
            let is_affected = |used: &MemberType| !used.affected.is_empty();
            let is_kept = |used: &MemberType| uses.contains(&(member, &used.name));
            let can_break = types.iter().any(|used| is_affected(used) || !is_kept(used));
            types.retain(|used| is_affected(used) || is_kept(used));
            can_break
        });
        self.continuous = uses.iter().map(|&(member, _)| member).collect();
        self.continuous
            .retain(|member| self.members.contains_key(member));
    }

    /// Moves the members that the current commit lacks from `continuous` to `interrupted`.
    fn note_missing_members(&mut self) {
        let uses = self.trail.oldest.scanned.uses.iter();
        let present: HashSet<_> = uses.map(|used| used.member).collect();
        let is_missing = |member: &u64| !self.trail.is_present || !present.contains(member);
        let missing = self.continuous.extract_if(is_missing);
        self.interrupted.extend(missing);
    }
}

impl<'a> Watch<'a> {
    /// Starts at the branch, whose state is `types`, and steps back to the baseline. `baseline` has the old
    /// contents of the files that the branch changed.
    pub fn new(
        types: RepositoryTypes,
        affected: AffectedTypes,
        baseline: FileStates,
        is_excluded: IsExcluded<'a>,
    ) -> Self {
        let mut watch = Self {
            types,
            watched: Vec::new(),
            extended: affected.extended,
            is_excluded,
            hasher: RandomState::default(),
        };
        watch.add(affected.changed, affected.users);
        for watched in &mut watch.watched {
            watched.trail.record_copies(&watch.types, is_excluded);
        }

        let commit = watch.types.undo(baseline);
        for watched in &mut watch.watched {
            watched.trail.step_back(&watch.types, &commit, is_excluded);
        }

        // Also watch the types that the branch removes. The comparison with the baseline may find that one
        // of them was renamed, is now nested, or was replaced by another copy, and then needs its history.
        let present: HashSet<_> = watch.positions().into_values().collect();
        let watched = watch.watched.iter().map(|watched| &watched.trail.newest);
        let names: HashSet<_> = watched.map(Declaration::name).collect();
        let mut removed = commit.all_removed();
        removed.retain(|removed| commit.is_retired(removed) || names.contains(removed.name()));
        removed.retain(|removed| !present.contains(&removed.id()));
        watch.add(removed, Vec::new());

        for watched in &mut watch.watched {
            watched.trail.record_copies(&watch.types, is_excluded);
            watched.enter_baseline();
        }
        watch
    }

    fn add(&mut self, changed: Vec<Declaration>, users: Vec<Declaration>) {
        let affected: HashSet<_> = changed.iter().chain(&users).map(Declaration::id).collect();
        for (declarations, is_changed) in [(changed, true), (users, false)] {
            for declaration in declarations {
                self.watched.push(WatchedType {
                    members: self.members_of(&declaration, &affected),
                    trail: Trail::new(declaration),
                    in_baseline: None,
                    is_changed,
                    continuous: HashSet::default(),
                    interrupted: Vec::new(),
                });
            }
        }
    }

    fn members_of(
        &self,
        user: &Declaration,
        affected: &HashSet<DeclarationId>,
    ) -> HashMap<u64, Vec<MemberType>> {
        let mut members: HashMap<_, Vec<_>> = HashMap::default();
        for used in &user.scanned.uses {
            let targets = self.targets(user, used).into_iter().map(Declaration::id);
            members.entry(used.member).or_default().push(MemberType {
                name: used.name.clone(),
                affected: targets.filter(|id| affected.contains(id)).collect(),
            });
        }
        members
    }

    /// Stops watching the types that the baseline has.
    pub fn keep_only_added(&mut self) {
        self.watched.retain(|watched| watched.in_baseline.is_none());
    }

    pub fn is_empty(&self) -> bool {
        self.watched.is_empty() && self.extended.is_empty()
    }

    /// Steps back over a commit, given the `earlier` states of its files.
    pub fn undo(&mut self, earlier: FileStates) {
        let commit = self.types.undo(earlier);
        let mut returned = Vec::new();
        for (index, watched) in self.watched.iter_mut().enumerate() {
            let was_absent = !watched.trail.is_present;
            watched
                .trail
                .step_back(&self.types, &commit, self.is_excluded);
            if was_absent && watched.trail.is_present {
                returned.push(index);
            }
            // A syntax error can hide members that are there.
            let file = self.types.file(&watched.trail.oldest.file);
            if !watched.continuous.is_empty() && file.is_none_or(|file| !file.has_errors) {
                watched.note_missing_members();
            }
        }

        if !returned.is_empty() {
            self.end_trails_of_namesakes(&returned, &commit);
        }
    }

    /// Ends each trail at `indices` that has reached an unrelated type of the same name, which `commit`
    /// renamed.
    ///
    /// Suppose that `commit` renamed `Address` to `PostalAddress`, and a later commit added a new
    /// `Address`. The new type never reads the data of the old one, so comparing them would report false
    /// breaks. The exception is if a field that had the old `Address` has the new one on the branch.
    fn end_trails_of_namesakes(&mut self, indices: &[usize], commit: &CommitChanges) {
        let mut uses_on_branch = HashSet::default();
        for watched in self.present() {
            for (&member, types) in &watched.members {
                let used = types.iter().flat_map(|used| &used.affected);
                uses_on_branch
                    .extend(used.map(|&used| ((watched.trail.oldest.id(), member), used)));
            }
        }

        let former_users = self.types.users_of_renamed(commit);
        for &index in indices {
            let trail = &mut self.watched[index].trail;
            if let Some(users) = former_users.get(&trail.oldest.id())
                && !users
                    .iter()
                    .any(|&user| uses_on_branch.contains(&(user, trail.newest.id())))
            {
                trail.end();
            }
        }
    }

    /// Whether `file` has a syntax error, and a watched type that was last seen there is now absent. The
    /// error may hide that type.
    pub fn is_hidden_in(&self, file: &str) -> bool {
        let has_errors = self.types.file(file).is_some_and(|file| file.has_errors);
        let mut trails = self.watched.iter().map(|watched| &watched.trail);
        has_errors && trails.any(|trail| !trail.is_present && *trail.oldest.file == *file)
    }

    /// Returns the states in the current commit that can have a new break: those of the changed types, of
    /// the watched extensions, and of each type that a member had before its current one, with all types
    /// that it uses.
    pub fn states(&self, extent: Extent) -> Vec<TypeState> {
        let mut states = Vec::new();
        for watched in self.present().filter(|watched| watched.is_changed) {
            let Declaration { file, scanned } = &watched.trail.oldest;
            states.push(self.state((watched.trail.newest.id(), scanned.digest), file));
        }

        let mut former_types = Vec::new();
        for (Trail { newest, oldest, .. }, used) in self.replaced_uses() {
            states.push(self.state((newest.id(), used.member, &used.name), &oldest.file));
            former_types.extend(self.targets(oldest, used));
        }
        // The former types share one digest, because only loading can tell which of several copies a file
        // imports.
        let former_types = self.types.reachable_from(former_types);
        let digest = self.digest_of(&former_types);
        states.extend(
            former_types
                .iter()
                .map(|former| self.state(digest, &former.file)),
        );
        for (file, extension) in self.extensions() {
            states.push(self.state(extension.statement.digest, file));
        }

        // With `--root`, a commit only compares the types that its root reaches. Mixing the reachable types
        // into each digest keeps an older commit, which reaches more, from being skipped as a duplicate.
        if extent == Extent::Roots {
            let present = self.present().map(|watched| &watched.trail.oldest);
            let reached = self.digest_of(&self.types.reachable_from(present.collect()));
            for state in &mut states {
                state.digest ^= reached;
            }
        }
        states
    }

    fn digest_of(&self, declarations: &[&Declaration]) -> u64 {
        let digests = declarations
            .iter()
            .map(|declaration| declaration.scanned.digest);
        self.hasher.hash_one(digests.sorted().collect_vec())
    }

    /// Whether a member refers to a former type that this commit does not declare, although a later one
    /// does. The caller skips such a commit like an invalid one, because the type could only be compared by
    /// name.
    pub fn lacks_former_type(&self) -> bool {
        let mut uses = self.replaced_uses().into_iter();
        uses.any(|(_, used)| self.types.is_only_declared_later(&used.name))
    }

    /// Returns the uses of the types that a member had before its current one.
    fn replaced_uses(&self) -> Vec<(&Trail, &TypeUse)> {
        let positions = self.positions();
        let mut replaced = Vec::new();
        for watched in self.present() {
            for used in &watched.trail.oldest.scanned.uses {
                if self.was_replaced(watched, used, &positions) {
                    replaced.push((&watched.trail, used));
                }
            }
        }
        replaced
    }

    fn state(&self, contents: impl Hash, file: &RepoPath) -> TypeState {
        TypeState {
            digest: self.hasher.hash_one(contents),
            file: Arc::clone(file),
        }
    }

    /// Whether a member has another type on the branch than the one that it `used` in this commit.
    ///
    /// If `total` was a `Price` and is now a `Money`, then the branch reads a `Price` as a `Money`. So
    /// the states of `Price` matter, although the branch does not affect that type.
    fn was_replaced(&self, watched: &WatchedType, used: &TypeUse, positions: &Positions) -> bool {
        let Some(on_branch) = watched.members.get(&used.member) else {
            return false;
        };
        let targets = self.targets(&watched.trail.oldest, used);
        let is_target = |id: &DeclarationId| targets.iter().any(|target| target.id() == *id);

        let is_same_type = |later: &MemberType| {
            if later.affected.is_empty() {
                return later.name == used.name;
            }
            // A nested type resolves to its outermost message, so only the name tells `Payment.Card` from
            // `Payment.Cash`.
            let mut positions = later.affected.iter().filter_map(|id| positions.get(id));
            positions.any(is_target) && simple_name(&later.name) == simple_name(&used.name)
        };
        !on_branch.iter().any(is_same_type)
    }

    /// Returns the types that `used` may refer to. An unknown name resolves to `owner`, because it may be a
    /// type that is nested there.
    fn targets<'t>(&'t self, owner: &'t Declaration, used: &TypeUse) -> Vec<&'t Declaration> {
        let mut targets = self
            .types
            .resolve(&used.name, &owner.file, &owner.name().namespace);
        if targets.is_empty() {
            targets.push(owner);
        }
        targets
    }

    /// Returns the files that declare or extend the watched types.
    pub fn files(&self) -> BTreeSet<RepoPath> {
        let declaring = self.present().map(|watched| &watched.trail.oldest.file);
        let extending = self.extensions().map(|(file, _)| file);
        declaring.chain(extending).cloned().collect()
    }

    /// Describes where each watched type is in the current commit, so that the comparison can pair it with
    /// the branch's type.
    pub fn followed(&self) -> Arc<[FollowedType]> {
        let to_followed = |watched: &WatchedType| FollowedType {
            name: watched.trail.newest.name().to_string().into(),
            in_baseline: watched.in_baseline.clone(),
            in_found: watched.trail.oldest.address(),
            interrupted: watched.interrupted.clone(),
        };
        self.present().map(to_followed).collect()
    }

    fn extensions(&self) -> impl Iterator<Item = (&RepoPath, &ScannedExtension)> {
        self.types.extensions().filter(|(_, extension)| {
            let mut parts = extension.extended.split('.');
            parts.any(|part| self.extended.contains(part))
        })
    }

    fn present(&self) -> impl Iterator<Item = &WatchedType> {
        self.watched
            .iter()
            .filter(|watched| watched.trail.is_present)
    }

    fn positions(&self) -> Positions {
        let trails = self.present().map(|watched| &watched.trail);
        trails
            .map(|trail| (trail.newest.id(), trail.oldest.id()))
            .collect()
    }
}
