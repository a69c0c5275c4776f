//! Pairs each type with its counterpart in the other version.
//!
//! The strongest evidence is tried first, and each step considers only the types that are still
//! unpaired.

use std::collections::BTreeMap;
use std::hash::Hash;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::topics::Paths;
use super::types::VersionedType;
use super::{renames, topics};
use crate::lang::copies::{Ambiguity, Definition, FileRole, Pairing, RenameChoice};
use crate::model::OldNew;

/// The maximum number of candidate pairs in a group. Larger groups are paired in order.
const MAX_PAIRS: usize = 10_000;

pub type VersionedTypePair<'a> = OldNew<&'a VersionedType<'a>>;

type ByName<'a> = HashMap<&'a str, Vec<&'a VersionedType<'a>>>;

pub(super) struct AvroPairing<'a> {
    pub(super) pairs: Vec<VersionedTypePair<'a>>,
    pub(super) ambiguities: Vec<Ambiguity<&'a VersionedType<'a>>>,
    /// See [`TypeChanges::possible_renames`](super::TypeChanges::possible_renames).
    pub(super) possible_renames: Vec<VersionedTypePair<'a>>,
    /// The remaining unpaired types.
    pub(super) left: OldNew<Vec<&'a VersionedType<'a>>>,
    /// The IDs of the paired types.
    paired: HashSet<usize>,
    /// Possible renames whose evidence is weak, or no better than that for another candidate.
    uncertain: Vec<VersionedTypePair<'a>>,
    /// See [`Pairing::has_merges`].
    has_merges: bool,
    /// The top-level types that were not paired by full name, grouped by name. Used to find the copies of
    /// a renamed type.
    namesakes: OldNew<ByName<'a>>,
}

impl<'a> AvroPairing<'a> {
    /// Returns `None` if the search for renames exceeds its limit.
    pub(super) fn new(types: &'a OldNew<Vec<VersionedType<'a>>>) -> Option<Self> {
        let mut pairing = Self {
            pairs: Vec::new(),
            ambiguities: Vec::new(),
            possible_renames: Vec::new(),
            left: types.as_ref().map(Vec::from_iter),
            paired: HashSet::default(),
            uncertain: Vec::new(),
            has_merges: false,
            namesakes: OldNew::default(),
        };
        pairing.pair_by_full_name();
        if pairing.has_merges {
            pairing.ambiguities.extend(left_behind(types));
        }
        pairing.drop_paired();
        pairing.namesakes = pairing.left.as_ref().map(|types| {
            types
                .iter()
                .filter_map(|&left| Some((top_level(left)?.name?, left)))
                .into_group_map()
                .into_iter()
                .collect()
        });
        pairing.pair_renamed();

        let paths = types
            .as_ref()
            .map(|types| types.iter().map(|avro_type| avro_type.path).collect());
        let renames = renames::find(types, &pairing.left, &paths)?;
        pairing.choose(renames.likely);
        pairing.uncertain.extend(renames.weak);
        pairing.pair_in_renamed_namespaces();
        pairing.pair_leftovers(types);
        pairing.add_replaced(topics::replaced(types, &paths));
        pairing.add_uncertain(&paths);
        Some(pairing)
    }

    /// Adds the `replaced` pairs, even if their types have other counterparts too.
    fn add_replaced(&mut self, replaced: Vec<VersionedTypePair<'a>>) {
        let ids = |pair: &VersionedTypePair<'_>| pair.map(|side| side.id);
        let known: HashSet<_> = self.pairs.iter().map(ids).collect();
        for pair in replaced {
            if !known.contains(&ids(&pair)) {
                self.paired.extend([pair.old.id, pair.new.id]);
                self.pairs.push(pair);
            }
        }
        self.drop_paired();
    }

    /// Pairs types by full name, starting with types that did not move.
    fn pair_by_full_name(&mut self) {
        self.pair_in_file(|avro_type| Some((avro_type.name, avro_type.is_nested())));

        for copies in self.groups(|avro_type| top_level(avro_type)?.name) {
            self.pair_copies(&copies);
        }

        // Pair an unnamed schema with the only other schema at its path. Going from `Order` to
        // `["null", Order]` changes the schema, even though the type still exists.
        for pair in self.sole_pairs_in_files() {
            if pair.old.name.is_none() || pair.new.name.is_none() {
                self.add(pair);
            }
        }

        // Any remaining types with the same name are nested in at least one version. Schemas often
        // contain their own unrelated copies of nested types, so avoid pairing those across files.
        self.pair_in_file(|avro_type| avro_type.name);
        for copies in self.groups(|avro_type| avro_type.name) {
            let mut all = copies.old.iter().chain(&copies.new);
            if all.clone().any(|copy| !copy.is_nested()) || !all.any(|copy| copy.has_copies) {
                self.pair_copies(&copies);
            }
        }
    }

    fn pair_copies(&mut self, copies: &OldNew<Vec<&'a VersionedType<'a>>>) {
        let mut pairing = Pairing::default();
        pairing.add_name(copies);
        self.add_pairing(copies, pairing);
    }

    /// Relates each top-level type that is still unpaired to the other definitions of its name.
    ///
    /// If one of two files that define `Money` is deleted, `Money` was not removed. The deleted definition
    /// is compared with the remaining one instead.
    fn pair_leftovers(&mut self, types: &'a OldNew<Vec<VersionedType<'a>>>) {
        let left = self.groups(|avro_type| top_level(avro_type)?.name);
        if left.is_empty() {
            return;
        }
        // Nested definitions only count in the new version. A type that is still defined inside another
        // schema was not removed, but a new top-level type is not compared with old nested definitions.
        let mut old_copies = types
            .old
            .iter()
            .filter_map(top_level)
            .into_group_map_by(|old| old.name);
        let mut new_copies = types.new.iter().into_group_map_by(|new| new.name);
        let new_paths: HashSet<_> = types.new.iter().map(|new| new.path).collect();

        for left in left {
            let name = left.old.iter().chain(&left.new).find_map(|copy| copy.name);
            let copies = OldNew {
                old: old_copies.remove(&name),
                new: new_copies.remove(&name),
            }
            .map(Option::unwrap_or_default);
            let mut pairing = Pairing::default();
            pairing.add_leftovers(left.clone(), &copies, |old| !new_paths.contains(old.path));
            self.add_pairing(&left, pairing);
        }
        self.drop_paired();
    }

    /// Adds the pairs and ambiguities of `pairing`, and marks the types of `group` as paired unless it
    /// lists them as unpaired.
    fn add_pairing(
        &mut self,
        group: &OldNew<Vec<&'a VersionedType<'a>>>,
        pairing: Pairing<&'a VersionedType<'a>>,
    ) {
        self.paired
            .extend(group.old.iter().chain(&group.new).map(|copy| copy.id));
        for copy in pairing.unpaired.old.iter().chain(&pairing.unpaired.new) {
            self.paired.remove(&copy.id);
        }
        self.has_merges |= pairing.has_merges;
        self.pairs.extend(pairing.pairs);
        self.ambiguities.extend(pairing.ambiguities);
    }

    /// Pairs the remaining types by weaker evidence, such as their simple name or an alias.
    fn pair_renamed(&mut self) {
        self.pair_in_file(|avro_type| top_level(avro_type)?.simple_name());
        self.pair_by_alias();
        for pair in self.sole_pairs_in_files() {
            self.add(pair);
        }

        // Handle files that moved with their namespace, which can be part of the file name:
        // `shop.v2.Order.avsc`.
        self.pair_anywhere(|avro_type| {
            let file = avro_type.path.file_name()?.to_str()?;
            let in_namespace = file
                .strip_prefix(avro_type.namespace())
                .and_then(|rest| rest.strip_prefix('.'));
            let short_file_name = in_namespace
                .filter(|rest| rest.contains('.'))
                .unwrap_or(file);
            Some((top_level(avro_type)?.simple_name(), short_file_name))
        });

        // A file that is invalid or has no named type at its top level can only be recognized by its contents.
        self.pair_anywhere(|avro_type| avro_type.name.is_none().then(|| avro_type.digest()));
        self.drop_paired();
    }

    /// Pairs types that kept their simple name and followed other types to a new namespace.
    ///
    /// Once `shop.Order` is paired with `store.Order`, the enum `shop.Status` is paired with `store.Status`.
    /// On its own, a simple name as common as `Status` would be too little evidence.
    fn pair_in_renamed_namespaces(&mut self) {
        let namespaces = self
            .pairs
            .iter()
            .map(|pair| pair.map(VersionedType::namespace));
        let moves: HashSet<_> = namespaces.filter(|names| names.old != names.new).collect();
        for group in self.groups(|avro_type| {
            if !avro_type.is_rename_candidate() {
                return None;
            }
            avro_type.simple_name()
        }) {
            let mut possible = possible_pairs(&group);
            possible.retain(|pair| moves.contains(&pair.map(VersionedType::namespace)));
            self.choose(possible);
        }
        self.drop_paired();
    }

    /// Pairs each new type with an old type named by one of its aliases.
    fn pair_by_alias(&mut self) {
        self.drop_paired();
        // Sort production types last, so that they replace their test or vendored copies in the map.
        let old_types = self
            .left
            .old
            .iter()
            .sorted_by_key(|old| old.role() == FileRole::Production)
            .copied()
            .filter_map(top_level);
        let old_by_name: HashMap<_, _> = old_types
            .map(|avro_type| (avro_type.name, avro_type))
            .collect();

        for new in self.left.new.clone() {
            let Some(definition) = new.definition else {
                continue;
            };
            for alias in &definition.shape.aliases {
                if let Some(&old) = old_by_name.get(&Some(&**alias)) {
                    self.add(OldNew { old, new });
                }
            }
        }
    }

    /// Pairs the types that have the same path and the same key.
    fn pair_in_file<K: Eq + Hash>(&mut self, key: impl Fn(&'a VersionedType<'a>) -> Option<K>) {
        self.pair_anywhere(|avro_type| Some((avro_type.path, key(avro_type)?)));
    }

    /// Pairs the types that have the same key.
    fn pair_anywhere<K: Eq + Hash>(&mut self, key: impl Fn(&'a VersionedType<'a>) -> Option<K>) {
        for group in self.groups(key) {
            self.choose(possible_pairs(&group));
        }
    }

    /// Returns a pair for each file with exactly one unpaired top-level type in both versions.
    ///
    /// Skips types in an IDL file or protocol, other than its main schema. Those are routinely
    /// added and removed, so one replacing another does not indicate a rename.
    fn sole_pairs_in_files(&mut self) -> Vec<VersionedTypePair<'a>> {
        let mut pairs = Vec::new();
        for group in self.groups(|avro_type| Some(top_level(avro_type)?.path)) {
            if let (&[old], &[new]) = (&group.old[..], &group.new[..])
                && !old.is_one_of_many()
                && !new.is_one_of_many()
            {
                pairs.push(OldNew { old, new });
            }
        }
        pairs
    }

    /// Groups the unpaired types by key, in order of first appearance.
    fn groups<K: Eq + Hash>(
        &mut self,
        key: impl Fn(&'a VersionedType<'a>) -> Option<K>,
    ) -> Vec<OldNew<Vec<&'a VersionedType<'a>>>> {
        self.drop_paired();

        let mut groups: HashMap<K, OldNew<Vec<_>>> = HashMap::default();
        for &avro_type in &self.left.new {
            if let Some(key) = key(avro_type) {
                groups.entry(key).or_default().new.push(avro_type);
            }
        }
        for &avro_type in &self.left.old {
            if let Some(key) = key(avro_type) {
                groups.entry(key).or_default().old.push(avro_type);
            }
        }
        groups
            .into_values()
            .sorted_unstable_by_key(|group| {
                group
                    .old
                    .first()
                    .or(group.new.first())
                    .map(|first| first.id)
            })
            .collect()
    }

    /// Adds the `possible` pairs that have the best evidence, and keeps ties and weak matches as uncertain.
    /// A single possible pair is always added.
    fn choose(&mut self, possible: Vec<VersionedTypePair<'a>>) {
        if let [only] = possible[..] {
            return self.add(only);
        }
        let names = |pair: &VersionedTypePair<'a>| pair.map(|side| side.name.ok_or(side.id));
        let rivals = renames::RenameCandidates::new(&possible);
        let choice = RenameChoice::among(possible, names, |pair| rivals.evidence(*pair));
        for pair in choice.settled {
            self.add(pair);
        }
        self.uncertain.extend(choice.uncertain);
    }

    /// Keeps the uncertain renames whose types are both still unpaired. If a record would have been renamed with
    /// its file, only the user can tell. The others become ambiguities, if both types are checked.
    fn add_uncertain(&mut self, paths: &Paths<'_>) {
        let is_open = |side: &VersionedType<'_>| !self.paired.contains(&side.id);
        let (mut with_file, mut others): (Vec<_>, Vec<_>) = self
            .uncertain
            .drain(..)
            .filter(|pair| is_open(pair.old) && is_open(pair.new))
            .unique_by(|pair| pair.map(|side| side.id))
            .partition(|pair| renames::is_with_file(*pair, paths));

        with_file.retain(|pair| pair.old.is_selected() || pair.new.is_selected());
        with_file.sort_by_key(|pair| pair.old.id);
        self.possible_renames = with_file;
        others.retain(|pair| pair.old.is_selected() && pair.new.is_selected());
        self.ambiguities
            .extend(Ambiguity::of_renames(others.into_iter()));
    }

    /// Pairs two types, unless either is already paired.
    fn add(&mut self, pair: VersionedTypePair<'a>) {
        if self.paired.contains(&pair.old.id) || self.paired.contains(&pair.new.id) {
            return;
        }

        // If `Order` becomes `Purchase` in another file, and either name has several unpaired copies, we
        // cannot tell which copy became which. All copies with the same role are then paired as a group.
        if pair.old.path != pair.new.path {
            let copies = pair.zip(self.namesakes.as_ref()).map(|(side, by_name)| {
                let all = side
                    .name
                    .and_then(|name| by_name.get(name))
                    .into_iter()
                    .flatten()
                    .copied();
                all.filter(|copy| {
                    copy.id != side.id
                        && copy.role() == side.role()
                        && !self.paired.contains(&copy.id)
                })
                .chain([side])
                .collect_vec()
            });
            let mut pairing = Pairing::default();
            pairing.add_successors(&copies.old, &copies.new);
            return self.add_pairing(&copies, pairing);
        }
        self.paired.insert(pair.old.id);
        self.paired.insert(pair.new.id);
        self.pairs.push(pair);
    }

    fn drop_paired(&mut self) {
        self.left
            .old
            .retain(|avro_type| !self.paired.contains(&avro_type.id));
        self.left
            .new
            .retain(|avro_type| !self.paired.contains(&avro_type.id));
    }
}

fn top_level<'a>(avro_type: &'a VersionedType<'a>) -> Option<&'a VersionedType<'a>> {
    if avro_type.is_nested() {
        None
    } else {
        Some(avro_type)
    }
}

/// Returns ambiguities for the copies that stayed in place while another copy of their name moved.
///
/// Suppose that a change merges the copies in `a/` and `b/` into `common/`, but leaves `b/Money.avsc` in
/// place. That file may just have been forgotten, so it is also compared with `common/Money.avsc`.
fn left_behind<'a>(
    types: &'a OldNew<Vec<VersionedType<'a>>>,
) -> Vec<Ambiguity<&'a VersionedType<'a>>> {
    let mut by_name: BTreeMap<_, OldNew<Vec<_>>> = BTreeMap::new();
    for old in types.old.iter().filter_map(top_level) {
        by_name.entry(old.name).or_default().old.push(old);
    }
    for new in types.new.iter().filter_map(top_level) {
        by_name.entry(new.name).or_default().new.push(new);
    }
    by_name.remove(&None);

    let mut pairing = Pairing::default();
    for copies in by_name.values() {
        pairing.add_left_behind(copies);
    }
    pairing.ambiguities
}

/// Returns the combinations of an old and a new type in `group` that can be versions of each other.
///
/// Across files, the types must have the same role and must not share a full name. Copies of one name are
/// left to [`Pairing`].
fn possible_pairs<'a>(group: &OldNew<Vec<&'a VersionedType<'a>>>) -> Vec<VersionedTypePair<'a>> {
    let OldNew { old, new } = group.as_ref().map(|types| types.iter().copied());
    let to_pair = |(old, new)| OldNew { old, new };
    if old.len().saturating_mul(new.len()) > MAX_PAIRS {
        return old.zip(new).map(to_pair).collect();
    }

    let mut pairs: Vec<_> = old.cartesian_product(new).map(to_pair).collect();
    pairs.retain(|pair| {
        pair.old.path == pair.new.path
            || (pair.old.role() == pair.new.role()
                && (pair.old.name.is_none() || pair.old.name != pair.new.name))
    });
    pairs
}
