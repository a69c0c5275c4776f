//! Traces types back through the commits before the baseline.
//!
//! [`Archive::walk`] visits the earlier versions of each file, and this module looks up the types in
//! them. Most commits only touch other types in the file, so a version is parsed only if its
//! [`TypeDigests`] differ from those of the last parsed version.

use std::slice;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::moves::{self, MovedTypes, SearchedCommit};
use super::texts::{TrackedType, link_texts};
use crate::compiler::schema::{Pool, Target};
use crate::compiler::{VersionScanner, scan_type_names};
use crate::lang::found::TypeAddress;
use crate::lang::protobuf::{Earlier, Occasion};
use crate::model::{FullName, OldNew, Result, ScannedFile};
use crate::vfs::{
    Archive, ArchivedText, CommitRange, Followed, Originals, Presence, Repository, Trace,
};
use crate::wording::simple_name;

/// Returns the versions of `types` before the baseline, newest first for each type.
pub(super) fn before_baseline(
    archive: &mut Archive,
    types: &[TrackedType],
) -> Result<Vec<Earlier>> {
    let base = Arc::clone(&archive.base);
    let mut past = Past::new(archive, None);
    archive.walk(
        CommitRange::up_to(&base),
        &mut past,
        types.iter().map(follow),
    )?;
    Ok(past.earlier)
}

/// Returns the versions of `added` types before each of `commits`, the last of which lacks them. Without an `occasion`,
/// those are before the baseline.
pub(super) fn before_deletion(
    archive: &mut Archive,
    commits: CommitRange<'_>,
    added: &[TrackedType],
    occasion: Option<Occasion>,
) -> Result<Vec<Earlier>> {
    let mut past = Past::new(archive, occasion);
    let followed = added
        .iter()
        .map(|tracked| follow(tracked).with_presence(Presence::Absent));
    archive.walk(commits, &mut past, followed)?;

    let surviving = surviving_namesakes(archive, added, &past.last_seen)?;
    for version in &mut past.earlier {
        version
            .types
            .retain(|(start, _)| !surviving.contains(start));
    }
    Ok(past.earlier)
}

/// Returns the versions of `types` in the last of `commits`, and before each of them, newest first for each type.
pub(super) fn within(
    archive: &mut Archive,
    commits: CommitRange<'_>,
    types: &[TrackedType],
    occasion: &Occasion,
) -> Result<Vec<Earlier>> {
    let mut past = Past::new(archive, Some(occasion.clone()));
    let mut followed = types.iter().map(follow).collect_vec();
    followed.sort_by(|left, right| left.path.cmp(&right.path));
    for in_file in followed.chunk_by_mut(|left, right| left.path == right.path) {
        match archive.read_at(commits.last, &in_file[0].path)? {
            Some(text) => _ = past.search_version(text, in_file, commits.last),
            None => past.record(&Arc::default(), &HashMap::default(), in_file, commits.last),
        }
    }
    past.record_absent(&followed);
    archive.walk(commits, &mut past, followed)?;
    Ok(past.earlier)
}

fn follow(tracked: &TrackedType) -> Followed<TrackedType> {
    Followed::new(tracked.clone(), &tracked.place.file)
}

/// Returns the `added` types whose name belonged to a type that lives on, and was not deleted. If `Address` became
/// `PostalAddress`, its data went with it, and a new `Address` never reads that data.
fn surviving_namesakes(
    archive: &mut Archive,
    added: &[TrackedType],
    last_seen: &HashMap<TypeAddress, String>,
) -> Result<HashSet<TypeAddress>> {
    let by_commit = added
        .iter()
        .filter_map(|tracked| Some((last_seen.get(&tracked.start)?, tracked)))
        .into_group_map();

    let mut surviving = HashSet::default();
    for (commit, namesakes) in by_commit {
        let Some(parent) = archive.first_parent(commit)? else {
            continue;
        };
        let commits = OldNew::from([&*parent, commit]);
        let moved = moves::find(archive, commits, SearchedCommit::New, &namesakes)?;
        for tracked in namesakes {
            if moved.counterparts.contains_key(&tracked.place) {
                surviving.insert(tracked.start.clone());
            }
        }
    }
    Ok(surviving)
}

/// The names and digests of the top-level declarations that may contain the followed types, and of all
/// `extend` blocks in the same file. Also the names of the declarations that use those types.
pub(super) type TypeDigests = Vec<(FullName, u64)>;

struct Past {
    repository: Arc<Repository>,
    originals: Originals,
    /// By path.
    scanners: HashMap<Arc<str>, VersionScanner>,
    earlier: Vec<Earlier>,
    /// The occasion of all versions, unless they are before the baseline.
    occasion: Option<Occasion>,
    /// For each type, by its starting address, the digests of the last version in which it was looked
    /// up.
    searched: HashMap<TypeAddress, Arc<TypeDigests>>,
    /// For each type, by its starting address, the commit that followed its newest recorded version.
    last_seen: HashMap<TypeAddress, String>,
}

impl Trace for Past {
    type Declaration = TrackedType;

    fn search_version(
        &mut self,
        text: ArchivedText,
        followed: &mut [Followed<TrackedType>],
        commit: &str,
    ) -> bool {
        let Some(pool) = self.parse_if_changed(text, followed) else {
            return false;
        };
        self.record(&pool, &pool.types_by_address(), followed, commit);
        true
    }

    fn find_moves(
        &mut self,
        archive: &mut Archive,
        commits: OldNew<&str>,
        added: &mut [Followed<TrackedType>],
    ) -> Result<()> {
        let types: Vec<_> = added.iter().map(|followed| &followed.declaration).collect();
        for tracked in &types {
            self.searched.remove(&tracked.start);
        }
        let moved = moves::find(archive, commits, SearchedCommit::Old, &types)?;
        self.record(&moved.pool, &moved.counterparts, added, commits.new);
        let absent = added.iter_mut().filter(|followed| !followed.is_present());
        for (path, copies) in &absent.chunk_by(|followed| Arc::clone(&followed.path)) {
            let originals = self.originals.read(archive, commits, &path)?;
            for copy in copies {
                let MovedTypes { pool, counterparts } =
                    moves::find_original(archive, commits.new, &copy.declaration, &originals)?;
                self.record(&pool, &counterparts, slice::from_mut(copy), commits.new);
            }
        }
        self.record_absent(added);
        Ok(())
    }
}

impl Past {
    fn new(archive: &Archive, occasion: Option<Occasion>) -> Self {
        Self {
            repository: Arc::clone(archive.repository()),
            originals: Originals::new(|_, text| scan_type_names(text)),
            scanners: HashMap::default(),
            earlier: Vec::new(),
            occasion,
            searched: HashMap::default(),
            last_seen: HashMap::default(),
        }
    }

    /// Parses a version of a file. Returns `None` if it has syntax errors or the followed types are
    /// unchanged.
    fn parse_if_changed(
        &mut self,
        text: ArchivedText,
        followed: &[Followed<TrackedType>],
    ) -> Option<Arc<Pool>> {
        let types = || followed.iter().map(|followed| &followed.declaration);
        // Top-level declarations are selected by simple name. Any part of a full name may be that name:
        // `shop.Order.Item` is nested in `Order`, unless its package is `shop.Order`.
        let names: HashSet<_> = types()
            .flat_map(|tracked| tracked.place.name.split('.'))
            .collect();
        let scanner = self.scanners.entry(Arc::clone(&text.path)).or_default();
        let digests = Arc::new(type_digests(&scanner.scan(&text.bytes), &names));
        let mut searched = types()
            .map(|tracked| self.searched.get(&tracked.start))
            .dedup();
        if searched.all(|searched| searched == Some(&digests)) {
            return None;
        }

        let pool = Arc::clone(link_texts(vec![text]).pool());
        // A link error in another declaration can leave the types incomplete without affecting their
        // digests, so the next version must be parsed in any case.
        if pool.files.first()?.is_broken {
            self.searched.clear();
        } else {
            self.searched
                .extend(types().map(|tracked| (tracked.start.clone(), Arc::clone(&digests))));
        }
        Some(pool)
    }

    /// Records the types as they were just before `commit`. `targets` maps their last known addresses to
    /// `pool`. Also updates the address and presence of each type, for the next step of the walk.
    fn record(
        &mut self,
        pool: &Arc<Pool>,
        targets: &HashMap<TypeAddress, Target>,
        followed: &mut [Followed<TrackedType>],
        commit: &str,
    ) {
        let mut types = Vec::new();
        for followed in followed {
            let tracked = &mut followed.declaration;
            followed.presence = Presence::Absent;
            if let Some(&target) = targets.get(&tracked.place)
                && let Some(place) = TypeAddress::of(pool, target)
            {
                types.push((tracked.start.clone(), target));
                self.last_seen
                    .entry(tracked.start.clone())
                    .or_insert_with(|| commit.to_owned());
                followed.presence = Presence::Present;
                followed.path = Arc::clone(&place.file);
                tracked.place = place;
            }
        }

        if !types.is_empty() {
            let occasion = self.occasion.clone();
            self.earlier.push(Earlier {
                pool: Arc::clone(pool),
                types,
                occasion: occasion
                    .unwrap_or_else(|| Occasion::Past(self.repository.until(commit).into())),
            });
        }
    }

    /// Records that a commit after the baseline has the absent types nowhere, which frees all of their numbers.
    fn record_absent(&mut self, followed: &[Followed<TrackedType>]) {
        let Some(occasion) = self.occasion.clone() else {
            return;
        };
        let absent = followed.iter().filter(|followed| !followed.is_present());
        let types = absent.map(|followed| (followed.declaration.start.clone(), Target::Scalar));
        self.earlier.push(Earlier {
            pool: Arc::default(),
            types: types.collect(),
            occasion,
        });
    }
}

pub(super) fn type_digests(file: &ScannedFile, simple_names: &HashSet<&str>) -> TypeDigests {
    let mut digests = TypeDigests::new();
    for scanned in &file.types {
        let mut used = scanned.uses.iter().map(|used| simple_name(&used.name));
        if simple_names.contains(&*scanned.name.simple) {
            digests.push((scanned.name.clone(), scanned.digest));
        } else if used.any(|name| simple_names.contains(name)) {
            // That a type had a user matters if it is recreated. The rest of the user does not.
            digests.push((scanned.name.clone(), 0));
        }
    }
    for extension in &file.extensions {
        let scanned = &extension.statement;
        digests.push((scanned.name.clone(), scanned.digest));
    }
    digests
}
