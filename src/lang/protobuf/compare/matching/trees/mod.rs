//! Matches all declarations in two file sets, using the strongest evidence first.
//!
//! The entry point is [`Matching::of_files`]. Types and services (`candidate`) are paired by full
//! name (`names`), then by usage, then by detecting moves (`moves`) and renames (`services`,
//! `renamed_messages`). Finally, `files` pairs the files, and `leftovers` reports the rest as removed or added.

mod candidate;
mod names;
mod extensions;
mod moves;
mod services;
mod files;
mod moved_files;
mod renamed_messages;
mod leftovers;
mod found;

use std::collections::BTreeMap;
use std::sync::OnceLock;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;
use strum::VariantArray;

use self::candidate::{Candidate, SearchBudget};
pub(super) use self::extensions::CopiedExtensions;
use self::files::match_files;
pub use self::found::Successors;
use self::leftovers::Leftovers;
use self::moves::MoveSearch;
use self::names::{group_by_name, pair_in_place, take_lone};
use self::renamed_messages::{RenameSearch, Used};
use self::services::MethodMatches;
use super::Matching;
use super::pairs::TypePairs;
use super::places::Places;
use super::uses::UseSearch;
use crate::compiler::schema::{ElementId, FileId, MessageId, Pool, ServiceId, Target};
use crate::lang::copies::{Ambiguity, Definition, Pairing};
use crate::lang::found::FollowedType;
use crate::lang::protobuf::{FileSet, PackageHistory};
use crate::model::{OldNew, is_archived};

impl<'p> Matching<'p> {
    /// Matches all declarations in two file sets, along with the imported types they use.
    ///
    /// `history` is used to distinguish renamed packages from new ones.
    pub fn of_files(files: OldNew<&'p FileSet>, history: &PackageHistory) -> Self {
        let places = Places::of_files(files);
        let copied_extensions = CopiedExtensions::new(files);
        let DeclarationMatches {
            ambiguities,
            types,
            services,
            methods,
            unmatched,
            is_incomplete,
        } = match_declarations(files, &places, &copied_extensions, history);

        let pairs = declaration_pairs(types.declared.iter().copied(), &services);
        let file_matches = match_files(files, &places, pairs);

        let Leftovers {
            mut removed,
            mut added,
        } = Leftovers::new(files, &file_matches, unmatched);
        // If a search was skipped, an unmatched declaration may still exist in the new version, so
        // do not report it as removed.
        if is_incomplete {
            removed.clear();
        }
        removed.extend(methods.removed);
        added.extend(methods.added);

        Self {
            pools: files.map(|files| &**files.pool()),
            roots: None,
            files: file_matches.pairs,
            services,
            methods: methods.pairs,
            removed,
            added,
            ambiguities,
            is_incomplete,
            copied_extensions,
            shared_pools: files.map(FileSet::pool),
            places,
            types,
            omissible_scopes: OnceLock::new(),
        }
    }

    /// Matches one declaration with a copy, along with the types that they use.
    pub fn of_copies(files: OldNew<&'p FileSet>, copies: OldNew<ElementId>) -> Self {
        let places = Places::of_files(files);
        let mut search = TreeSearch::new(files, &places);
        search.add(copies);
        search.follow_uses();
        let matches = search.finish();
        Self::of_declarations(files, places, matches)
    }

    /// Matches the `followed` types of a found version, and the moved types in their fields. The branch
    /// leaves all other types as they are.
    pub fn of_found(
        files: OldNew<&'p FileSet>,
        followed: &[FollowedType],
        successors: &Successors,
    ) -> Self {
        let places = Places::of_found(files);
        let mut search = TreeSearch::new(files, &places);
        for pair in successors.pairs(files.old, followed) {
            search.add(pair);
        }
        search.match_extended_imports();
        search.uses.look_for_moves_only();

        // Following the uses marks their types as accounted for, so that no rule looks inside them.
        let extended_count = search.uses.pairs.used.len();
        search.follow_uses();
        let mut matches = search.finish();
        matches.types.used.truncate(extended_count);
        Self::of_declarations(files, places, matches)
    }

    /// Matches the baseline with the proposed version, for use in [`Self::of_found`].
    pub fn successors(files: OldNew<&FileSet>, history: &PackageHistory) -> Successors {
        let matching = Matching::of_files(files, history);
        let pairs = declaration_pairs(matching.compared_types(), &matching.services);
        Successors::new(files, pairs)
    }

    /// Creates a matching in which no file is compared, and no type is removed or added.
    fn of_declarations(
        files: OldNew<&'p FileSet>,
        places: Places<'p>,
        matches: DeclarationMatches,
    ) -> Self {
        Self {
            pools: files.map(|files| &**files.pool()),
            roots: None,
            files: Vec::new(),
            services: matches.services,
            methods: matches.methods.pairs,
            removed: matches.methods.removed,
            added: matches.methods.added,
            ambiguities: Vec::new(),
            is_incomplete: false,
            copied_extensions: CopiedExtensions::default(),
            shared_pools: files.map(FileSet::pool),
            places,
            types: matches.types,
            omissible_scopes: OnceLock::new(),
        }
    }
}

/// The matched messages, enums, services and methods of two versions.
struct DeclarationMatches {
    ambiguities: Vec<Ambiguity<ElementId>>,
    types: TypePairs,
    services: Vec<OldNew<ServiceId>>,
    methods: MethodMatches,
    /// Types and services in input files that have no counterpart.
    unmatched: OldNew<Vec<ElementId>>,
    /// Whether a search was skipped because too many declarations share a name.
    is_incomplete: bool,
}

/// Pairs the types and services of two versions, using the strongest evidence first.
fn match_declarations<'p>(
    files: OldNew<&'p FileSet>,
    places: &Places<'p>,
    extensions: &CopiedExtensions<'p>,
    history: &PackageHistory,
) -> DeclarationMatches {
    let mut search = TreeSearch::new(files, places);
    search.match_full_names();
    search.match_extended_imports();
    let mut pairing = extensions.pairing(search.pools.new);
    let removed_extensions = std::mem::take(&mut pairing.unpaired.old);
    search.add_pairing(pairing);
    search.follow_uses();

    search.match_moved(&MoveSearch {
        files,
        places,
        history,
        known: moves::known_moves(search.pools, &search.uses.pairs.declared),
    });
    search.match_renamed_services();
    search.match_only_messages();
    search.match_renamed_messages(places);
    search.match_leftovers();
    // Following the fields and methods of the newly matched declarations can reveal more matching
    // types.
    search.follow_uses();

    search.match_redirected_imports();

    // Extensions take no part in the search for renames.
    search.renamed_or_gone.old.extend(removed_extensions);
    search.finish()
}

/// Returns the pairs of types, followed by the service pairs.
fn declaration_pairs(
    types: impl Iterator<Item = OldNew<Target>>,
    services: &[OldNew<ServiceId>],
) -> impl Iterator<Item = OldNew<ElementId>> {
    let types = types.filter_map(|pair| pair.map(ElementId::from_target).both());
    types.chain(services.iter().map(|pair| pair.map(ElementId::Service)))
}

/// The state of [`match_declarations`].
struct TreeSearch<'s, 'p> {
    files: OldNew<&'p FileSet>,
    pools: OldNew<&'p Pool>,
    /// The files whose declarations are neither removed, added nor renamed.
    libraries: &'s HashSet<&'p str>,
    uses: UseSearch<'s, 'p>,
    services: Vec<OldNew<ServiceId>>,
    /// The paired services, and the copies of renamed declarations.
    settled: OldNew<HashSet<ElementId>>,
    /// Types that moved outside the input. They only matter if it uses them.
    moved_outside: Vec<OldNew<Target>>,
    methods: MethodMatches,
    /// Types and services in input files that did not match by full name. Later steps may still
    /// match them.
    renamed_or_gone: OldNew<Vec<Candidate<'p>>>,
    ambiguities: Vec<Ambiguity<ElementId>>,
    /// The renames that have rivals, or too little evidence.
    uncertain: Vec<OldNew<ElementId>>,
    has_merges: bool,
    budget: SearchBudget,
}

impl<'s, 'p> TreeSearch<'s, 'p> {
    fn new(files: OldNew<&'p FileSet>, places: &'s Places<'p>) -> Self {
        let pools = files.map(|files| &**files.pool());
        Self {
            files,
            pools,
            libraries: &places.libraries,
            uses: UseSearch::new(pools, places),
            services: Vec::new(),
            settled: OldNew::default(),
            uncertain: Vec::new(),
            has_merges: false,
            moved_outside: Vec::new(),
            methods: MethodMatches::default(),
            renamed_or_gone: OldNew::default(),
            ambiguities: Vec::new(),
            budget: SearchBudget::new(),
        }
    }

    fn match_full_names(&mut self) {
        self.match_full_names_of(&self.files.map(Candidate::messages));
        self.match_full_names_of(&self.files.map(Candidate::enums));
        self.match_full_names_of(&self.files.map(Candidate::services));
        if self.has_merges {
            let mut pairing = Pairing::default();
            for copies in
                group_by_name(self.files.map(|files| Candidate::all(files).collect())).values()
            {
                pairing.add_left_behind(copies);
            }
            self.add_pairing(pairing);
        }

        let sides = self.pools.zip(self.renamed_or_gone.as_ref());
        self.uses.unmatched = sides.map(|(pool, candidates)| {
            let types = candidates.iter().map(|candidate| pool.owner(candidate.id));
            types.filter(|target| *target != Target::Scalar).collect()
        });
    }

    fn match_full_names_of(&mut self, candidates: &OldNew<Vec<Candidate<'p>>>) {
        let candidates = candidates.as_ref().map(Vec::as_slice);
        let mut displaced = pair_in_place(candidates, |pair| self.add_if_selected(pair));

        let mut pairing = Pairing {
            unpaired: take_lone(&mut displaced),
            ..Pairing::default()
        };
        for copies in group_by_name(displaced).values() {
            pairing.add_name(copies);
        }
        self.add_pairing(pairing);
    }

    /// Relates the declarations that were not renamed to the other copies of their names.
    fn match_leftovers(&mut self) {
        let mut left = self.unmatched();
        // A file with errors may still have its declarations.
        left.old.retain(|old| !self.files.new.is_broken(old.path()));
        left.new.retain(|new| !self.files.old.is_broken(new.path()));
        self.renamed_or_gone = OldNew::default();
        let mut names: HashSet<_> = left
            .old
            .iter()
            .chain(&left.new)
            .map(|left| left.name)
            .collect();
        if names.is_empty() {
            return;
        }

        let mut copies = self.files.map(|files| {
            let all = Candidate::all(files);
            all.filter(|copy| names.contains(copy.name)).collect()
        });
        let mut pairing = Pairing {
            unpaired: take_lone(&mut copies),
            ..Pairing::default()
        };
        names = copies
            .old
            .iter()
            .chain(&copies.new)
            .map(|copy| copy.name)
            .collect();
        left.old.retain(|old| names.contains(old.name));
        left.new.retain(|new| names.contains(new.name));
        let copies = group_by_name(copies);

        let new_paths: HashSet<&str> = self
            .pools
            .new
            .files
            .iter()
            .map(|file| &*file.name)
            .collect();
        for (name, left) in group_by_name(left) {
            pairing.add_leftovers(left, &copies[&name], |old| !new_paths.contains(old.path()));
        }
        self.add_pairing(pairing);
    }

    fn add_pairing(&mut self, pairing: Pairing<Candidate<'p>>) {
        self.has_merges |= pairing.has_merges;
        for pair in pairing.pairs {
            self.add_if_selected(pair);
        }
        for ambiguity in pairing.ambiguities {
            self.ambiguities
                .push(ambiguity.filter_map(self.pools, |_, copy| Some(copy.id)));
        }

        let unpaired = pairing.unpaired.map(|side| {
            side.into_iter()
                .filter(|left| left.is_own || left.files.is_beside_input(left.file_id))
                .filter(|left| !self.libraries.contains(left.path()))
                .sorted_by_key(|left| left.id)
        });
        self.renamed_or_gone.old.extend(unpaired.old);
        self.renamed_or_gone.new.extend(unpaired.new);
    }

    fn add_if_selected(&mut self, pair: OldNew<Candidate<'p>>) {
        if pair.old.is_own || pair.new.is_own {
            self.add(pair.map(|candidate| candidate.id));
        } else if pair.new.files.is_beside_input(pair.new.file_id) {
            self.moved_outside
                .push(self.pools.zip(pair).map(|(pool, side)| pool.owner(side.id)));
        }
    }

    /// Also compares used types with their versions in the file that their import resolved to
    /// before. A new copy may only seem to take its place.
    fn match_redirected_imports(&mut self) {
        let redirected = FileSet::redirected_imports(self.files);
        if redirected.is_empty() {
            return;
        }
        let address = |pool: &'p Pool, target| {
            let file = &*pool[pool.file(ElementId::from_target(target)?)].name;
            redirected
                .contains(file)
                .then_some((file, pool.target_name(target)?))
        };

        let OldNew { old, new } = self.pools;
        let in_place: HashMap<_, _> = new
            .types()
            .filter_map(|target| Some((address(new, target)?, target)))
            .collect();
        let successors = self
            .moved_outside
            .drain(..)
            .into_group_map_by(|types| types.old);
        for used in self.uses.pairs.used.clone() {
            for &types in successors.get(&used.old).into_iter().flatten() {
                self.uses.follow_names(types);
            }
            if let Some(&new) = address(old, used.old).and_then(|address| in_place.get(&address)) {
                self.uses.follow_names(OldNew { old: used.old, new });
            }
        }
        self.uses.follow_fields();
    }

    /// Pairs imported messages that are extended by an input file.
    fn match_extended_imports(&mut self) {
        let mut names: HashSet<&str> = HashSet::default();
        for files in [self.files.old, self.files.new] {
            for (id, mut extending_files) in files.pool().extended_messages() {
                if extending_files.any(|file| files.is_own(file)) {
                    names.insert(&files.pool()[id].name);
                }
            }
        }
        if names.is_empty() {
            return;
        }

        let imported = self.files.map(|files| imported_messages(files, &names));
        for (name, old) in imported.old {
            if let Some(&new) = imported.new.get(name) {
                let types = OldNew { old, new }.map(Target::Message);
                self.uses.pairs.add_used(types);
            }
        }
    }

    /// Follows all methods and fields to the types they use.
    fn follow_uses(&mut self) {
        for &ids in &self.methods.pairs {
            if let Some(methods) = self.pools.methods(ids) {
                let requests = methods.map(|method| Target::Message(method.request));
                let responses = methods.map(|method| Target::Message(method.response));
                self.uses.follow_names(requests);
                self.uses.follow_names(responses);
            }
        }
        self.uses.follow_fields();
    }

    fn match_moved(&mut self, moves: &MoveSearch<'_, 'p>) {
        // Only the input has whole packages.
        let unmatched = without_namesakes(self.unmatched_in_input());
        let pairs = moves.find(unmatched.as_ref().map(Vec::as_slice), &mut self.budget);
        self.add_renamed(pairs, moves.places);

        let choice = moved_files::find(
            moves,
            &self.renamed_or_gone,
            &without_namesakes(self.unmatched()),
            &mut self.budget,
        );
        self.add_renamed(choice.settled, moves.places);
        self.uncertain.extend(choice.uncertain);
    }

    fn match_renamed_messages(&mut self, places: &Places<'p>) {
        let mut search = RenameSearch::default();
        let mut known_counts = None;
        for &used in Used::VARIANTS {
            // A use is better evidence than the names of fields.
            self.follow_uses();
            // Each count only moves one way, so the last search still holds if none has.
            let counts = Some(self.open_counts());
            if counts != known_counts {
                search = RenameSearch::new(self.files, &without_namesakes(self.unmatched()));
                known_counts = counts;
            }
            let choice = search.find(used, &mut self.budget);
            self.add_renamed(choice.settled, places);
            self.uncertain.extend(choice.uncertain);
        }
        let unmatched = without_namesakes(self.unmatched());
        self.uncertain
            .extend(renamed_messages::namesakes(&unmatched, &mut self.budget));
    }

    /// Returns the sizes of all that [`Self::unmatched`] reads.
    fn open_counts(&self) -> OldNew<[usize; 3]> {
        let sides = self
            .renamed_or_gone
            .as_ref()
            .zip(self.uses.unmatched.as_ref());
        let sides = sides.zip(self.settled.as_ref());
        sides.map(|((candidates, open), settled)| [candidates.len(), open.len(), settled.len()])
    }

    /// Returns the names of the requests and responses of the removed and the added methods.
    fn unmatched_payloads(&self) -> OldNew<HashSet<&'p str>> {
        let removed = self.methods.removed.iter();
        let in_matched_services = OldNew {
            old: removed.map(|removal| removal.declaration).collect(),
            new: self.methods.added.clone(),
        };

        let sides = self.pools.zip(in_matched_services).zip(self.unmatched());
        sides.map(|((pool, ids), unmatched)| {
            let declarations = unmatched.iter().map(|candidate| candidate.id).chain(ids);
            let payloads = declarations.flat_map(|id| pool.payloads(id));
            payloads.map(|message| &*pool[message].name).collect()
        })
    }

    /// Records changes of full names. Each applies to all copies, unless it stays within a file.
    fn add_renamed(&mut self, pairs: Vec<OldNew<ElementId>>, places: &Places<'p>) {
        if pairs.is_empty() {
            return;
        }
        let candidates: OldNew<HashMap<_, _>> = self
            .unmatched()
            .map(|side| side.into_iter().map(|copy| (copy.id, copy)).collect());

        let payloads = self.unmatched_payloads();
        let mut across_files = Vec::new();
        for ids in pairs {
            let (Some(&old), Some(&new)) =
                (candidates.old.get(&ids.old), candidates.new.get(&ids.new))
            else {
                continue;
            };
            let pair = OldNew { old, new };
            if services::are_of_different_calls(pair, &payloads) {
                self.uncertain.push(ids);
            } else if places.is_same(pair.map(|side| side.file_id)) {
                self.add_if_selected(pair);
            } else {
                across_files.push(pair);
            }
        }
        self.rename_all_copies(&across_files);
    }

    /// Pairs the unmatched copies of each old name with those of the new name.
    fn rename_all_copies(&mut self, renames: &[OldNew<Candidate<'p>>]) {
        let key = |copy: &Candidate<'p>| (copy.id.noun(), copy.name, copy.role());
        let copies = self
            .unmatched()
            .map(|side| side.into_iter().into_group_map_by(key));

        let mut pairing = Pairing::default();
        for keys in renames.iter().map(|pair| pair.as_ref().map(key)).unique() {
            if let (Some(old), Some(new)) = (copies.old.get(&keys.old), copies.new.get(&keys.new)) {
                pairing.add_successors(old, new);
                self.settled.old.extend(old.iter().map(|copy| copy.id));
                self.settled.new.extend(new.iter().map(|copy| copy.id));
            }
        }
        self.add_pairing(pairing);
    }

    fn match_renamed_services(&mut self) {
        let unmatched = without_namesakes(self.unmatched_in_input())
            .as_ref()
            .map(|candidates| service_ids(candidates));
        for pair in services::renamed(self.pools, &unmatched) {
            self.add(pair.map(ElementId::Service));
        }
    }

    /// If each input is a single file with a single message, pairs the messages when their fields
    /// indicate a rename.
    fn match_only_messages(&mut self) {
        if !self.uses.pairs.declared.is_empty() || !self.services.is_empty() {
            return;
        }
        let payloads = self.unmatched_payloads();
        let replaces_calls = !payloads.old.is_empty() && !payloads.new.is_empty();
        if !replaces_calls
            && let Some(ids) = self.files.map(only_message).both()
            && is_renamed_message(self.pools, ids)
        {
            self.uses.add(ids.map(Target::Message));
            self.uses.follow_fields();
        }
    }

    /// Records a matched pair of types, services or isolated extensions.
    fn add(&mut self, pair: OldNew<ElementId>) {
        if let (ElementId::Service(old), ElementId::Service(new)) = (pair.old, pair.new) {
            self.services.push(OldNew { old, new });
            self.settled.old.insert(pair.old);
            self.settled.new.insert(pair.new);
            self.methods.add_service(self.pools, OldNew { old, new });
        } else if let (ElementId::Field(old, ..), ElementId::Field(new, ..)) = (pair.old, pair.new)
        {
            self.uses
                .pairs
                .add_used(OldNew { old, new }.map(Target::Message));
        } else {
            let types = self.pools.zip(pair).map(|(pool, id)| pool.owner(id));
            self.uses.add(types);
        }
    }

    fn unmatched_in_input(&self) -> OldNew<Vec<Candidate<'p>>> {
        self.unmatched().map(|side| {
            side.into_iter()
                .filter(|candidate| candidate.is_own)
                .collect()
        })
    }

    /// Returns the types and services in or beside the input that are still unmatched.
    fn unmatched(&self) -> OldNew<Vec<Candidate<'p>>> {
        let open_types = self.uses.unmatched.as_ref();
        let sides = self.renamed_or_gone.as_ref().zip(open_types);
        let sides = sides.zip(self.settled.as_ref());

        sides.map(|((candidates, open_types), settled)| {
            let is_open = |candidate: &&Candidate<'p>| match candidate.id {
                id if settled.contains(&id) => false,
                ElementId::Message(id) => open_types.contains(&Target::Message(id)),
                ElementId::Enum(id) => open_types.contains(&Target::Enum(id)),
                _ => true,
            };
            candidates.iter().filter(is_open).copied().collect()
        })
    }

    fn finish(mut self) -> DeclarationMatches {
        let unmatched: OldNew<Vec<ElementId>> = self
            .unmatched_in_input()
            .map(|candidates| candidates.iter().map(|candidate| candidate.id).collect());

        // A type can be renamed into or out of the input.
        let is_own: OldNew<HashMap<_, _>> = self
            .unmatched()
            .map(|open| open.iter().map(|open| (open.id, open.is_own)).collect());
        self.uncertain.retain(|ids| {
            let sides = is_own.as_ref().zip(*ids);
            let open = sides.map(|(is_own, id)| is_own.get(&id).copied()).both();
            open.is_some_and(|is_own| is_own.old || is_own.new)
        });
        self.ambiguities
            .extend(Ambiguity::of_renames(self.uncertain.into_iter().unique()));

        // Sort the type pairs by their position in the new version, regardless of which matching
        // step found them.
        let mut types = self.uses.pairs.finish();
        types
            .declared
            .sort_by_key(|pair| ElementId::from_target(pair.new));

        DeclarationMatches {
            ambiguities: self.ambiguities,
            types,
            services: self.services,
            methods: self.methods,
            unmatched,
            is_incomplete: self.budget.is_exceeded,
        }
    }
}

fn service_ids(candidates: &[Candidate<'_>]) -> Vec<ServiceId> {
    let mut ids = Vec::new();
    for candidate in candidates {
        if let ElementId::Service(id) = candidate.id {
            ids.push(id);
        }
    }
    ids
}

/// Drops the new declarations that have the full name of an old one. They are copies, not renames.
fn without_namesakes(mut candidates: OldNew<Vec<Candidate<'_>>>) -> OldNew<Vec<Candidate<'_>>> {
    let names: HashSet<_> = candidates.old.iter().map(|old| old.name).collect();
    candidates.new.retain(|new| !names.contains(new.name));
    candidates
}

/// Returns the messages in `names` that are declared outside the input files.
fn imported_messages<'p>(
    files: &'p FileSet,
    names: &HashSet<&str>,
) -> BTreeMap<&'p str, MessageId> {
    let pool = files.pool();
    pool.message_ids()
        .filter(|&id| !files.is_own(pool[id].file) && names.contains(&*pool[id].name))
        .map(|id| (&*pool[id].name, id))
        .collect()
}

/// Returns the top-level message if the input is a single file with a single message.
fn only_message(files: &FileSet) -> Option<MessageId> {
    let pool = files.pool();
    let is_live =
        |id: &&FileId| !pool[**id].is_test_or_third_party() && !is_archived(&*pool[**id].name);
    let file = match files.own_files() {
        [only] => only,
        several => several.iter().filter(is_live).exactly_one().ok()?,
    };
    if files.unread_count() > 0 {
        return None;
    }

    let message = pool.top_level_messages(*file).exactly_one().ok()?;
    if pool.is_incomplete(message) {
        return None;
    }
    Some(message)
}

/// Whether the new message is in the same package, keeps all the old fields and has fewer than
/// twice as many.
fn is_renamed_message(pools: OldNew<&Pool>, ids: OldNew<MessageId>) -> bool {
    let OldNew { old, new } = pools.get(ids);
    let package = &pools.old[old.file].package;
    if *package != pools.new[new.file].package {
        return false;
    }

    // Many unrelated messages start with the same few fields. Without a package, one matching field
    // proves nothing.
    if package.is_empty() && old.fields.len() < 2 {
        return false;
    }
    let keeps_fields = old.fields.iter().all(|field| {
        let counterpart = new.field(field.number);
        counterpart.is_some_and(|counterpart| counterpart.name == field.name)
    });
    keeps_fields && 2 * old.fields.len() > new.fields.len()
}
