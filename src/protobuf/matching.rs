//! Finds out which messages of two sets of files are versions of each other.

#![expect(
    clippy::disallowed_names,
    clippy::type_complexity,
    reason = "old style, to be replaced"
)]

use std::cell::LazyCell;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::path::Path;

use foldhash::{HashMap, HashSet, HashSetExt};
use itertools::Itertools;

use super::packages::PackageHistory;
use super::{FileSet, shared_parts};
use crate::model::OldNew;
use crate::protobuf::schema::{
    ElementId, EnumId, File, FileId, MessageId, Method, Pool, ServiceId, is_short_for,
};
use crate::wording::simple_name;

/// The methods that both versions have, and their responses.
type Methods = (Vec<[ElementId; 2]>, Vec<Start>);

/// How many pairs of declarations with similar names are considered in one comparison.
const MAX_CANDIDATES: usize = 2_000_000;

/// A pair of messages that a comparison starts with: the writer's and the reader's.
#[derive(Clone, Copy, Debug)]
pub struct Start {
    /// The two messages.
    pub pair: [MessageId; 2],
    /// If a method now uses a different message as its request or response, the method in the writer and in the reader.
    pub replaced: Option<[ElementId; 2]>,
}

impl Start {
    /// Swaps writer and reader.
    #[must_use]
    pub fn reversed(mut self) -> Self {
        self.pair.reverse();
        self.replaced
            .iter_mut()
            .for_each(|methods| methods.reverse());
        self
    }
}

/// An existing service, with its counterpart if it has one.
pub type Services = (ServiceId, Option<ServiceId>);

/// The messages and methods of an existing and a proposed schema that correspond to each other.
#[derive(Debug)]
pub struct Matches {
    /// Pairs of an existing and a proposed message.
    pub starts: Vec<Start>,
    /// Pairs of an existing and a proposed method.
    pub methods: Vec<[ElementId; 2]>,
    /// Their responses.
    pub responses: Vec<Start>,
    /// Existing messages and enums without a counterpart.
    pub removed: Vec<ElementId>,
    /// The renamed message, if each side is one file with one message, and only their fields show that they belong together.
    pub renamed: Option<Start>,
    /// Pairs of an existing and a proposed enum.
    pub enums: Vec<[EnumId; 2]>,
    /// All existing services.
    pub services: Vec<Services>,
    /// Whether some declarations were not matched, because too many have similar names.
    pub is_incomplete: bool,
}

impl Matches {
    /// The messages that are versions of each other.
    pub fn versions(&self) -> impl Iterator<Item = OldNew<MessageId>> {
        self.starts
            .iter()
            .filter(|start| start.replaced.is_none())
            .map(|start| start.pair.into())
    }

    /// Whether the existing version has messages or services, but none of them has a counterpart.
    pub fn have_nothing_in_common(&self) -> bool {
        let has_matches =
            !self.starts.is_empty() || !self.enums.is_empty() || self.renamed.is_some();
        let has_messages = self
            .removed
            .iter()
            .any(|it| matches!(it, ElementId::Message(_)));
        !has_matches
            && (has_messages || !self.services.is_empty())
            && self.services.iter().all(|(_, new)| new.is_none())
    }

    /// Matches messages by full name and file, then by full name, then by the longest common end of the full name: a renamed
    /// package or a moved message must not hide a change. Messages that both sides only import are left out.
    pub fn new(existing: &FileSet, proposed: &FileSet, history: &PackageHistory) -> Self {
        let (old_pool, new_pool) = (&**existing.pool(), &**proposed.pool());
        let [old, new] = [existing, proposed].map(messages);
        let search = &mut Search {
            history,
            used: 0,
            is_exceeded: false,
        };
        let mut pairs = match_names(&old, &new, search);
        remove_unrelated([old_pool, new_pool], &mut pairs);
        let services = match_services([existing, proposed], search);
        let [old_enums, new_enums] = [existing, proposed].map(enums);
        let enums = match_names(&old_enums, &new_enums, search);
        let messages = removed([&old, &new], &pairs, proposed)
            .into_iter()
            .map(|it| MessageId(it.id));
        let gone = removed([&old_enums, &new_enums], &enums, proposed)
            .into_iter()
            .map(|it| EnumId(it.id));
        let removed = messages
            .map(ElementId::Message)
            .chain(gone.map(ElementId::Enum));
        let removed = removed.filter(|_| !search.is_exceeded).collect();
        let enums = enums
            .into_iter()
            .map(|(old, new)| [EnumId(old), EnumId(new)])
            .collect();
        let start = |(old, new): &(u32, u32)| Start {
            pair: [MessageId(*old), MessageId(*new)],
            replaced: None,
        };
        let mut starts: Vec<Start> = pairs.iter().map(start).collect();
        let (methods, responses) = add_methods([old_pool, new_pool], &services, &mut starts);
        starts.extend(extended_imports(existing, proposed));
        let is_incomplete = search.is_exceeded;
        let mut found = Self {
            starts,
            methods,
            responses,
            removed,
            renamed: None,
            enums,
            services,
            is_incomplete,
        };
        if found.have_nothing_in_common() {
            found.renamed = renamed_message([existing, proposed]);
        }
        found
    }
}

/// The messages that both sides only import, but that their own files extend.
fn extended_imports(existing: &FileSet, proposed: &FileSet) -> Vec<Start> {
    let mut names = HashSet::new();
    for files in [existing, proposed] {
        for (id, mut extending) in files.pool().extended_messages() {
            names.extend(
                extending
                    .any(|file| files.is_own(file))
                    .then_some(&files.pool()[id].name),
            );
        }
    }
    let [old, new] = [existing, proposed].map(|files| {
        let pool = files.pool();
        let is_wanted =
            |id: &MessageId| names.contains(&pool[*id].name) && !files.is_own(pool[*id].file);
        let ids = pool.message_ids().take_while(|_| !names.is_empty());
        ids.filter(is_wanted)
            .map(|id| (&pool[id].name, id))
            .collect::<BTreeMap<_, _>>()
    });
    let start = |(name, id)| {
        Some(Start {
            pair: [id, *new.get(name)?],
            replaced: None,
        })
    };
    old.into_iter().filter_map(start).collect()
}

fn renamed_message(sides: [&FileSet; 2]) -> Option<Start> {
    let only = |files: &FileSet| {
        let pool = files.pool();
        let file = files.own_files().iter().exactly_one().ok()?;
        pool.top_level_messages(*file)
            .exactly_one()
            .ok()
            .filter(|id| !pool.is_incomplete(*id))
    };
    let pair = [only(sides[0])?, only(sides[1])?];
    let [old, new] = [0, 1].map(|side| &sides[side].pool()[pair[side]]);
    let packages = [
        &sides[0].pool()[old.file].package,
        &sides[1].pool()[new.file].package,
    ];
    let keeps_fields = old
        .fields
        .iter()
        .all(|was| new.field(was.number).is_some_and(|is| is.name == was.name));
    // Many unrelated messages start with the same few fields. Without a package, a single one is no evidence at all.
    let is_mostly_old = 2 * old.fields.len()
        > new
            .fields
            .len()
            .max(if packages[0].is_empty() { 2 } else { 0 });
    (packages[0] == packages[1] && keeps_fields && is_mostly_old).then_some(Start {
        pair,
        replaced: None,
    })
}

/// The search for moved and renamed declarations. It takes quadratic time, and so has a limit.
struct Search<'h> {
    history: &'h PackageHistory,
    used: usize,
    is_exceeded: bool,
}

impl Search<'_> {
    /// All pairs of an old and a new declaration, or none if that would exceed the limit.
    fn pairs<'p>(
        &mut self,
        old: &[&'p Named<'p>],
        new: &[&'p Named<'p>],
    ) -> impl Iterator<Item = NamedPair<'p>> {
        let count = old.len().saturating_mul(new.len());
        let fits = count <= MAX_CANDIDATES - self.used;
        self.used += if fits { count } else { 0 };
        self.is_exceeded |= !fits;
        old.iter()
            .filter(move |_| fits)
            .flat_map(move |old| new.iter().map(move |new| (*old, *new)))
    }
}

/// Pairs of an old and a new id.
type Ids = Vec<(u32, u32)>;
/// Some old and some new declarations.
type Both<'p> = [Vec<&'p Named<'p>>; 2];

/// An old and a new declaration.
type NamedPair<'p> = (&'p Named<'p>, &'p Named<'p>);

/// A message, enum or service.
struct Named<'p> {
    /// Its index in the pool.
    id: u32,
    name: &'p str,
    file: &'p File,
    /// Whether its file belongs to the input, and is not only imported.
    is_own: bool,
}

fn messages(files: &FileSet) -> Vec<Named<'_>> {
    let messages = (0..)
        .zip(&files.pool().messages)
        .filter(|(_, message)| !message.map_entry);
    named(
        files,
        messages.map(|(id, message)| (id, &*message.name, message.file)),
    )
}

fn enums(files: &FileSet) -> Vec<Named<'_>> {
    named(
        files,
        (0..)
            .zip(&files.pool().enums)
            .map(|(id, it)| (id, &*it.name, it.file)),
    )
}

fn services(files: &FileSet) -> Vec<Named<'_>> {
    named(
        files,
        (0..)
            .zip(&files.pool().services)
            .map(|(id, it)| (id, &*it.name, it.file)),
    )
}

/// Leaves out the declarations of files with errors, which are incomplete.
fn named<'p>(
    files: &'p FileSet,
    all: impl Iterator<Item = (u32, &'p str, FileId)>,
) -> Vec<Named<'p>> {
    let (pool, mut out) = (
        files.pool(),
        Vec::with_capacity(all.size_hint().1.unwrap_or_default()),
    );
    let all = all.map(|(id, name, file)| Named {
        id,
        name,
        file: &pool[file],
        is_own: files.is_own(file),
    });
    out.extend(all.filter(|it| !it.file.is_broken));
    out
}

impl<'p> Named<'p> {
    fn path(&self) -> &'p str {
        &self.file.name
    }

    fn package(&self) -> &'p str {
        &self.file.package
    }

    fn is_test(&self) -> bool {
        self.file.is_test()
    }

    /// The name without the package.
    fn local(&self) -> &'p str {
        self.name
            .strip_prefix(self.package())
            .unwrap_or(self.name)
            .trim_start_matches('.')
    }

    /// Whether a change from another version matters. Not if both sides only import it.
    fn is_relevant(&self, old: &Self) -> bool {
        old.is_own || self.is_own
    }

    /// What two names have in common: the number of equal parts at the end, whether only the package differs, and the
    /// number of equal parts at the start.
    fn similarity(&self, other: &Self) -> (usize, bool, usize) {
        let equal = |it: &(&str, &str)| it.0 == it.1;
        let end = self
            .name
            .rsplit('.')
            .zip(other.name.rsplit('.'))
            .take_while(equal)
            .count();
        let start = self
            .name
            .split('.')
            .zip(other.name.split('.'))
            .take_while(equal)
            .count();
        (end, self.local() == other.local(), start)
    }
}

/// Returns pairs of an old and a new id. Declarations that both sides only import are left out.
fn match_names<'p>(old: &[Named<'p>], new: &[Named<'p>], search: &mut Search<'_>) -> Ids {
    let mut pairs = Vec::with_capacity(new.len());
    let packages = LazyCell::new(|| [old, new].map(own_packages));
    // Sorted, so that the budget is always spent on the same names.
    let (mut by_name, mut by_end): (BTreeMap<&str, Both<'_>>, BTreeMap<&str, Both<'_>>) =
        Default::default();
    for (side, declared) in match_unmoved(old, new, &mut pairs).into_iter().enumerate() {
        for it in declared {
            by_name.entry(it.name).or_default()[side].push(it);
        }
    }
    for (name, copies) in by_name {
        let similar = by_end.entry(simple_name(name)).or_default();
        for (similar, rest) in similar
            .iter_mut()
            .zip(match_copies(copies, &mut pairs, search))
        {
            similar.extend(rest.into_iter().filter(|it| it.is_own));
        }
    }
    for both in by_end
        .into_values()
        .filter(|[old, new]| !old.is_empty() && !new.is_empty())
    {
        pairs.extend(match_similar(&both, &packages, search));
    }
    pairs.sort_unstable_by_key(|(_, new)| *new);
    pairs
}

fn own_packages<'p>(declared: &'p [Named<'p>]) -> HashSet<&'p str> {
    files(declared)
        .filter(|file| file[0].is_own)
        .map(|file| file[0].package())
        .collect()
}

/// The declarations of each file.
fn files<'p>(declared: &'p [Named<'p>]) -> impl Iterator<Item = &'p [Named<'p>]> {
    declared.chunk_by(|one, other| std::ptr::eq(one.file, other.file))
}

/// Matches declarations that kept their place in their file, as most do. This is faster than looking up their names. Returns
/// the others.
fn match_unmoved<'p>(old: &'p [Named<'p>], new: &'p [Named<'p>], pairs: &mut Ids) -> Both<'p> {
    let mut old_files: HashMap<&str, &[Named<'p>]> =
        files(old).map(|file| (file[0].path(), file)).collect();
    let (mut old_left, mut new_left) = (Vec::new(), Vec::new());
    for file in files(new) {
        let was = old_files.remove(file[0].path()).unwrap_or_default();
        let same = was
            .iter()
            .zip(file)
            .take_while(|(was, is)| was.name == is.name)
            .count();
        let matched = was
            .iter()
            .zip(file)
            .take(same)
            .filter(|(was, is)| is.is_relevant(was));
        pairs.extend(matched.map(|(was, is)| (was.id, is.id)));
        old_left.extend(&was[same..]);
        new_left.extend(&file[same..]);
    }
    old_left.extend(old_files.into_values().flatten());
    old_left.sort_unstable_by_key(|it| it.id);
    [old_left, new_left]
}

/// Matches declarations with the same full name: those in the same file, then those with the most similar paths. If a file was moved
/// and also copied, both new files are compared with it. Returns the declarations without a match.
fn match_copies<'p>(
    [mut old, mut new]: Both<'p>,
    pairs: &mut Ids,
    search: &mut Search<'_>,
) -> Both<'p> {
    let mut by_file: HashMap<&str, &Named<'_>> = old.iter().map(|it| (it.path(), *it)).collect();
    new.retain(|new| {
        let found = by_file
            .get(new.path())
            .copied()
            .filter(|old| new.is_relevant(old));
        pairs.extend(found.map(|old| (old.id, new.id)));
        found.and_then(|old| by_file.remove(old.path())).is_none()
    });
    old.retain(|it| by_file.contains_key(it.path()));
    let mut candidates =
        moved_together(&old, &new).unwrap_or_else(|| search.pairs(&old, &new).collect());
    candidates.retain(|(old, new)| new.is_relevant(old));
    candidates.sort_by_cached_key(|(old, new)| {
        (
            old.is_test() != new.is_test(),
            Reverse(shared_parts(Path::new(old.path()), Path::new(new.path()))),
        )
    });
    let (mut seen_old, mut seen_new) = (HashSet::new(), HashSet::new());
    for adds_copies in [false, true] {
        for (old, new) in &candidates {
            let is_wanted = if adds_copies {
                !new.is_test()
            } else {
                !seen_old.contains(&old.id)
            };
            if is_wanted && seen_new.insert(new.id) {
                seen_old.insert(old.id);
                pairs.push((old.id, new.id));
            }
        }
    }
    old.retain(|it| !seen_old.contains(&it.id));
    new.retain(|it| !seen_new.contains(&it.id));
    [old, new]
}

/// Pairs many copies quickly, if each one kept the name of its file and directory, and no two have the same.
fn moved_together<'p>(old: &[&'p Named<'p>], new: &[&'p Named<'p>]) -> Option<Vec<NamedPair<'p>>> {
    (old.len() > 30 && old.len() == new.len()).then_some(())?;
    let end = |it: &Named<'p>| it.path().rsplit('/').take(2).collect::<Vec<_>>();
    let mut by_end: HashMap<_, _> = old.iter().map(|it| (end(it), *it)).collect();
    new.iter()
        .map(|it| Some((by_end.remove(&end(it))?, *it)))
        .collect()
}

/// Matches names that have the same last part, the most similar ones first. If several are equally similar, none of them is
/// matched. Names in different packages are only matched if the package was renamed: the old one is gone, and the new one is new.
fn match_similar(
    [old, new]: &Both<'_>,
    packages: &[HashSet<&str>; 2],
    search: &mut Search<'_>,
) -> Ids {
    let ([old_packages, new_packages], history) = (packages, search.history);
    let may_be_same = |was, is| {
        was == is
            || !new_packages.contains(was)
                && !old_packages.contains(is)
                && !history.existed_together(was, is)
    };
    let both = search
        .pairs(old, new)
        .filter(|(old, new)| may_be_same(old.package(), new.package()));
    let mut candidates: Vec<_> = both
        .map(|(old, new)| (old.similarity(new), old.id, new.id))
        .collect();
    candidates.sort_unstable_by(|one, other| other.cmp(one));
    let (mut pairs, mut seen_old, mut seen_new) = (Vec::new(), HashSet::new(), HashSet::new());
    for group in candidates.chunk_by(|one, other| one.0 == other.0) {
        let mut free = group.iter().map(|(_, old, new)| (*old, *new)).collect_vec();
        free.retain(|(old, new)| !seen_old.contains(old) && !seen_new.contains(new));
        let old_again: HashSet<u32> = free
            .iter()
            .map(|it| it.0)
            .filter(|id| !seen_old.insert(*id))
            .collect();
        let new_again: HashSet<u32> = free
            .iter()
            .map(|it| it.1)
            .filter(|id| !seen_new.insert(*id))
            .collect();
        pairs.extend(
            free.iter()
                .filter(|(old, new)| !old_again.contains(old) && !new_again.contains(new)),
        );
    }
    pairs
}

/// Removes pairs of messages that only share their simple name. Messages with different full names are versions of each other if
/// they are in the same file, if at least half of their fields have the same names, or if most of their package was renamed.
fn remove_unrelated([existing, proposed]: [&Pool; 2], pairs: &mut Vec<(u32, u32)>) {
    let packages = |pair: &(u32, u32)| {
        let [old, new] = [
            existing[MessageId(pair.0)].file,
            proposed[MessageId(pair.1)].file,
        ];
        [&*existing[old].package, &*proposed[new].package]
    };
    let renamed = pairs
        .iter()
        .map(packages)
        .filter(|[old, new]| old != new)
        .counts();
    let messages = existing
        .messages
        .iter()
        .filter(|message| !renamed.is_empty() && !message.map_entry);
    let sizes = messages.counts_by(|message| &*existing[message.file].package);
    pairs.retain(|pair| {
        let (was, is) = (&existing[MessageId(pair.0)], &proposed[MessageId(pair.1)]);
        if was.name == is.name || existing[was.file].name == proposed[is.file].name {
            return true;
        }
        let packages = packages(pair);
        let moved = renamed.get(&packages).copied().unwrap_or_default();
        let names: HashSet<&str> = was.fields.iter().map(|field| &*field.name).collect();
        let shared = is
            .fields
            .iter()
            .filter(|field| names.contains(&*field.name))
            .count();
        moved > 1 && 2 * moved >= sizes[packages[0]]
            || 2 * shared >= was.fields.len().min(is.fields.len())
    });
}

/// The own declarations that are in no pair, unless their file only has errors now, or several copies became one. A copy that was
/// there before does not count: it may be an old version.
fn removed<'p>(
    [old, new]: [&'p [Named<'p>]; 2],
    pairs: &Ids,
    proposed: &FileSet,
) -> Vec<&'p Named<'p>> {
    let mut is_matched = vec![false; old.last().map_or(0, |last| last.id as usize + 1)];
    for (old, _) in pairs {
        is_matched[*old as usize] = true;
    }
    let moved = LazyCell::new(|| {
        let known: HashSet<(&str, &str)> = old.iter().map(|it| (it.path(), it.name)).collect();
        let moved = new
            .iter()
            .filter(|it| !known.contains(&(it.path(), it.name)));
        moved.map(|it| it.name).collect::<HashSet<_>>()
    });
    let gone = old
        .iter()
        .filter(|it| it.is_own && !is_matched[it.id as usize]);
    gone.filter(|it| !moved.contains(it.name) && !proposed.is_broken(it.path()))
        .collect()
}

fn match_services(sides: [&FileSet; 2], search: &mut Search<'_>) -> Vec<Services> {
    let ([old, mut new], proposed) = (sides.map(services), sides[1]);
    // A new copy among the tests does not replace a service, unless its whole file was moved there.
    let files: HashSet<&str> = proposed
        .pool()
        .files
        .iter()
        .map(|file| &*file.name)
        .collect();
    let in_use: HashSet<&str> = old
        .iter()
        .filter(|it| !it.is_test() && files.contains(it.path()))
        .map(|it| it.name)
        .collect();
    let known: HashSet<_> = old.iter().map(|it| (it.path(), it.name)).collect();
    new.retain(|it| {
        !it.is_test() || !in_use.contains(it.name) || known.contains(&(it.path(), it.name))
    });
    let pairs = match_names(&old, &new, search);
    let [old_pool, new_pool] = sides.map(|files| &**files.pool());
    let matched: HashSet<u32> = pairs.iter().map(|(_, new)| *new).collect();
    // A new service in the same file with the same methods is a renamed one.
    let added = new.iter().filter(|it| !matched.contains(&it.id));
    let mut added: HashMap<_, _> = added
        .map(|it| ((it.path(), signatures(new_pool, it)), ServiceId(it.id)))
        .collect();
    let gone = removed([&old, &new], &pairs, proposed).into_iter();
    let gone = gone.map(|it| {
        (
            ServiceId(it.id),
            added.remove(&(it.path(), signatures(old_pool, it))),
        )
    });
    let mut out = gone.collect_vec();
    out.extend(
        pairs
            .into_iter()
            .map(|(old, new)| (ServiceId(old), Some(ServiceId(new)))),
    );
    out.sort_unstable();
    out
}

/// The name, request and response of each method.
fn signatures<'p>(pool: &'p Pool, service: &Named<'_>) -> Vec<[&'p str; 3]> {
    let methods = pool[ServiceId(service.id)].methods.iter();
    methods
        .map(|it| [&*it.name, &*pool[it.request].name, &*pool[it.response].name])
        .collect()
}

/// Adds the requests and responses of methods whose type is not a version of the old one. Returns all pairs of methods, and
/// their responses.
fn add_methods(pools: [&Pool; 2], services: &[Services], starts: &mut Vec<Start>) -> Methods {
    let [existing, proposed] = pools;
    let (count, mut found) = (starts.len(), Vec::new());
    let is_matched = |matched: &[Start], pair: [MessageId; 2]| {
        let found = matched.binary_search_by_key(&pair[1], |start| start.pair[1]);
        found.is_ok_and(|at| matched[at].pair == pair)
    };
    for (old, new) in services {
        let (old, Some(new)) = (*old, *new) else {
            continue;
        };
        let was: HashMap<&str, (u32, &Method)> = (0..)
            .zip(&existing[old].methods)
            .map(|(at, method)| (&*method.name, (at, method)))
            .collect();
        for (at, method) in (0..).zip(&proposed[new].methods) {
            let Some(&(old_at, old_method)) = was.get(&*method.name) else {
                continue;
            };
            let methods = [ElementId::Method(old, old_at), ElementId::Method(new, at)];
            let pairs = [
                [old_method.request, method.request],
                [old_method.response, method.response],
            ];
            let [_, response] = pairs.map(|pair| {
                let is_known = is_matched(&starts[..count], pair);
                let is_replaced = !is_known && !is_same_type(pools, pair);
                let start = Start {
                    pair,
                    replaced: is_replaced.then_some(methods),
                };
                starts.extend((!is_known).then_some(start));
                start
            });
            found.push((methods, response));
        }
    }
    found.into_iter().unzip()
}

/// Whether two messages have the same name. If no file declares one of them, its package may be missing.
fn is_same_type(pools: [&Pool; 2], [old, new]: [MessageId; 2]) -> bool {
    let [was, is] = [&*pools[0][old].name, &*pools[1][new].name];
    let may_mean =
        |side: usize, id, short, long| pools[side].is_incomplete(id) && is_short_for(short, long);
    was == is || may_mean(0, old, was, is) || may_mean(1, new, is, was)
}
