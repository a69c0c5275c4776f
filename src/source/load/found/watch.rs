//! Watches the affected types during a walk, and tells the commits in which they differ.

use std::collections::BTreeSet;
use std::hash::{BuildHasher, Hash};
use std::sync::Arc;

use ecow::EcoString;
use foldhash::quality::RandomState;
use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::affected::AffectedTypes;
use super::index::{Declaration, DeclarationId, FileStates, RepoPath, RepositoryTypes};
use super::trail::{IsAuxiliary, Trail};
use crate::lang::{FollowedType, TypeAddress};
use crate::model::{ScannedExtension, TypeUse};
use crate::wording::simple_name;

/// The affected types, at the current point of a walk.
pub struct Watch<'a> {
    pub types: RepositoryTypes,
    watched: Vec<WatchedType>,
    /// See [`AffectedTypes::extended`].
    extended: HashSet<EcoString>,
    is_auxiliary: IsAuxiliary<'a>,
    hasher: RandomState,
}

/// All that a comparison can see of one type or extension. A commit only needs to be compared if it has
/// a state that no later one has.
pub struct TypeState {
    pub digest: u64,
    /// The files that must load for the comparison.
    pub files: Vec<RepoPath>,
}

struct WatchedType {
    trail: Trail,
    in_baseline: Option<TypeAddress>,
    /// False for a mere user, whose own declaration can only have old breaks.
    is_changed: bool,
    /// The types of the members that can have a new break, as the branch has them.
    members: HashMap<u64, Vec<MemberType>>,
}

struct MemberType {
    simple_name: EcoString,
    is_affected: bool,
}

impl<'a> Watch<'a> {
    /// Starts at the branch, whose state is `types`, and steps back to the `baseline` of its files.
    pub fn new(
        types: RepositoryTypes,
        affected: AffectedTypes,
        baseline: FileStates,
        is_auxiliary: IsAuxiliary<'a>,
    ) -> Self {
        let mut watch = Self {
            types,
            watched: Vec::new(),
            extended: affected.extended,
            is_auxiliary,
            hasher: RandomState::default(),
        };
        watch.add(affected.changed, affected.users);

        let undone = watch.types.undo(baseline);
        for watched in &mut watch.watched {
            watched.trail.step_back(&watch.types, &undone, is_auxiliary);
        }

        // The comparison with the baseline may find that an added type is a removed one, renamed.
        if watch
            .watched
            .iter()
            .any(|watched| !watched.trail.is_present)
        {
            let present = watch.present_ids();
            let mut removed = undone.retired;
            removed.retain(|removed| !present.contains(&removed.id()));
            watch.add(removed, Vec::new());
        }
        for watched in &mut watch.watched {
            let trail = &watched.trail;
            watched.in_baseline = trail.is_present.then(|| trail.last.address());
        }
        watch
    }

    fn add(&mut self, changed: Vec<Declaration>, users: Vec<Declaration>) {
        let affected: HashSet<_> = changed.iter().chain(&users).map(Declaration::id).collect();
        for (declarations, is_changed) in [(changed, true), (users, false)] {
            for declaration in declarations {
                let mut members = self.members_of(&declaration, &affected);
                members.retain(|_, types| is_changed || types.iter().any(|used| used.is_affected));
                self.watched.push(WatchedType {
                    trail: Trail::new(declaration, &self.types, self.is_auxiliary),
                    in_baseline: None,
                    is_changed,
                    members,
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
            let mut targets = self.targets(user, used).into_iter();
            members.entry(used.member).or_default().push(MemberType {
                simple_name: simple_name(&used.name).into(),
                is_affected: targets.any(|target| affected.contains(&target.id())),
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
        let undone = self.types.undo(earlier);
        for watched in &mut self.watched {
            watched
                .trail
                .step_back(&self.types, &undone, self.is_auxiliary);
        }
    }

    /// Whether a syntax error in a file may hide a watched type.
    pub fn is_hidden_in(&self, file: &str) -> bool {
        let has_errors = self.types.file(file).is_some_and(|file| file.has_errors);
        let mut trails = self.watched.iter().map(|watched| &watched.trail);
        has_errors && trails.any(|trail| !trail.is_present && *trail.last.file == *file)
    }

    /// Returns the states that can have a new break.
    pub fn states(&self) -> Vec<TypeState> {
        let present = self.present_ids();
        let mut states = Vec::new();
        for (position, watched) in self.watched.iter().enumerate() {
            if watched.trail.is_present {
                states.extend(self.state_of(position, watched, &present));
            }
        }
        for (file, extension) in self.extensions() {
            states.push(TypeState {
                digest: extension.statement.digest,
                files: vec![Arc::clone(file)],
            });
        }
        states
    }

    /// A member that once had another type is compared with that, and with all that it used.
    fn state_of(
        &self,
        position: usize,
        watched: &WatchedType,
        present: &HashSet<DeclarationId>,
    ) -> Option<TypeState> {
        let declaration = &watched.trail.last;
        let uses = declaration.scanned.uses.iter();
        let replaced = uses
            .filter(|used| self.was_replaced(watched, used, present))
            .collect_vec();
        if !watched.is_changed && replaced.is_empty() {
            return None;
        }

        let former_types = replaced.iter();
        let former_types = former_types.flat_map(|used| self.targets(declaration, used));
        let reached = self.types.reachable_from(former_types);

        let own = watched.is_changed.then_some(declaration.scanned.digest);
        let members = replaced.iter().map(|used| (used.member, &used.name));
        let digests = reached.iter().map(|reached| reached.scanned.digest);
        let files = reached.iter().chain([&declaration]);
        Some(TypeState {
            digest: self.digest((
                position,
                own,
                members.collect_vec(),
                digests.sorted().collect_vec(),
            )),
            files: files.map(|other| Arc::clone(&other.file)).collect(),
        })
    }

    /// Whether the branch has a member too, but not with a later version of the `used` type.
    fn was_replaced(
        &self,
        watched: &WatchedType,
        used: &TypeUse,
        present: &HashSet<DeclarationId>,
    ) -> bool {
        let Some(on_branch) = watched.members.get(&used.member) else {
            return false;
        };
        let is_watched = || {
            let mut targets = self.targets(&watched.trail.last, used).into_iter();
            targets.any(|target| present.contains(&target.id()))
        };
        !on_branch.iter().any(|member_type| {
            member_type.simple_name == simple_name(&used.name)
                && (!member_type.is_affected || is_watched())
        })
    }

    /// Resolves a use. An unknown name may be that of a type which is nested in its `user`.
    fn targets<'t>(&'t self, user: &'t Declaration, used: &TypeUse) -> Vec<&'t Declaration> {
        let mut targets = self
            .types
            .resolve(&used.name, &user.file, &user.name().namespace);
        if targets.is_empty() {
            targets.push(user);
        }
        targets
    }

    /// Returns the files that declare or extend the watched types.
    pub fn files(&self) -> BTreeSet<RepoPath> {
        let declaring = self.present().map(|watched| &watched.trail.last.file);
        let extending = self.extensions().map(|(file, _)| file);
        declaring.chain(extending).cloned().collect()
    }

    pub fn followed(&self) -> Arc<[FollowedType]> {
        let to_followed = |watched: &WatchedType| FollowedType {
            name: watched.trail.first.name().to_string().into(),
            in_baseline: watched.in_baseline.clone(),
            in_found: watched.trail.last.address(),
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

    fn present_ids(&self) -> HashSet<DeclarationId> {
        let present = self.present();
        present.map(|watched| watched.trail.last.id()).collect()
    }

    fn digest(&self, value: impl Hash) -> u64 {
        self.hasher.hash_one(value)
    }
}
