//! Traces types back through the earlier contents of a committed descriptor set.

use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::texts::TrackedType;
use crate::compiler::schema::{ElementId, Target};
use crate::lang::found::TypeAddress;
use crate::lang::protobuf::compare::equality;
use crate::lang::protobuf::image::Images;
use crate::lang::protobuf::load::files::RenamedPackages;
use crate::lang::protobuf::load::files::descriptor_set;
use crate::lang::protobuf::{Earlier, FileSet, Matching, Occasion, PackageHistory};
use crate::model::{OldNew, Origin, Result};
use crate::vfs::MaxSize;
use crate::vfs::{Archive, ArchivedText, CommitRange, Followed, Presence, Repository, Trace};

/// Returns the versions of some types in the earlier contents of the file of `baseline` at `path`, newest first.
pub(super) fn before_baseline(
    archive: &mut Archive,
    path: &str,
    baseline: &FileSet,
    types: &[TypeAddress],
    in_baseline: Presence,
) -> Result<Vec<Earlier>> {
    let followed = types
        .iter()
        .map(|start| follow(start, &start.name, path).with_presence(in_baseline));
    let mut past = PastSets::new(archive, baseline, None);
    let base = Arc::clone(&archive.base);
    archive.walk(CommitRange::up_to(&base), &mut past, followed)?;
    Ok(past.earlier)
}

/// Like [`super::past::within`], for the `types` of a `set` that is committed at `path`.
pub(super) fn within(
    archive: &mut Archive,
    commits: CommitRange<'_>,
    (set, path): (&FileSet, &str),
    types: &[TrackedType],
    occasion: &Occasion,
) -> Result<Vec<Earlier>> {
    let Some(text) = archive.read_at(commits.last, path)? else {
        return Ok(Vec::new());
    };
    let followed = types
        .iter()
        .map(|tracked| follow(&tracked.start, &tracked.place.name, path));
    let mut followed: Vec<_> = followed.collect();
    let mut past = PastSets::new(archive, set, Some(occasion.clone()));
    past.search_version(text, &mut followed, commits.last);
    archive.walk(commits, &mut past, followed)?;
    Ok(past.earlier)
}

fn follow(start: &TypeAddress, name: &Arc<str>, path: &str) -> Followed<SetType> {
    let (start, name) = (start.clone(), Arc::clone(name));
    Followed::new(SetType { start, name }, path)
}

struct SetType {
    /// The type's address in the baseline.
    start: TypeAddress,
    /// Its full name in the oldest set that has it so far.
    name: Arc<str>,
}

struct PastSets<'a> {
    repository: Arc<Repository>,
    /// The compared set, from which the walk starts.
    start: &'a FileSet,
    /// The set that was visited last, if any.
    later: Option<FileSet>,
    /// The occasion of all versions, unless they are before the baseline.
    occasion: Option<Occasion>,
    earlier: Vec<Earlier>,
    /// The digests of the types in the last of `earlier`, with `None` for one that it lacks.
    digests: Vec<Option<u64>>,
}

impl<'a> PastSets<'a> {
    fn new(archive: &Archive, start: &'a FileSet, occasion: Option<Occasion>) -> Self {
        Self {
            repository: Arc::clone(archive.repository()),
            start,
            later: None,
            occasion,
            earlier: Vec::new(),
            digests: Vec::new(),
        }
    }

    /// Records the `types` of a `set` as they were before `commit`, unless they were the same afterwards. Each record keeps
    /// its whole set in memory, and a set that is rebuilt in every commit has thousands of versions.
    fn record(&mut self, set: &FileSet, types: Vec<(TypeAddress, Target)>, commit: &str) -> bool {
        let digest = |&(_, target): &(TypeAddress, Target)| {
            Some(equality::digest(set, ElementId::from_target(target)?))
        };
        let digests: Vec<_> = types.iter().map(digest).collect();
        if digests == self.digests {
            return false;
        }
        self.digests = digests;
        let occasion = self.occasion.clone();
        self.earlier.push(Earlier {
            pool: Arc::clone(set.pool()),
            types,
            occasion: occasion
                .unwrap_or_else(|| Occasion::Past(self.repository.until(commit).into())),
        });
        true
    }
}

impl Trace for PastSets<'_> {
    type Declaration = SetType;

    fn search_version(
        &mut self,
        text: ArchivedText,
        followed: &mut [Followed<SetType>],
        commit: &str,
    ) -> bool {
        let origin = Origin::Path(text.path.to_string());
        let binary = Images::default().to_binary(text.bytes, &origin, MaxSize::default());
        let Ok(set) = binary.and_then(|bytes| descriptor_set::read(bytes, &origin)) else {
            return false;
        };
        let later = self.later.as_ref().unwrap_or(self.start);
        let pool = set.pool();
        let packages = RenamedPackages::between([&**pool, later.pool()].into());
        for absent in followed
            .iter_mut()
            .filter(|followed| !followed.is_present())
        {
            absent.declaration.name = packages.former_name(&absent.declaration.name);
        }
        // A type that was removed and came back is only found by its name, and a renamed one only by its match.
        let mut by_name: HashMap<&str, Target> = pool
            .types()
            .filter_map(|target| Some((pool.target_name(target)?, target)))
            .collect();
        let has_come_or_gone = |followed: &Followed<SetType>| {
            followed.is_present() != by_name.contains_key(&*followed.declaration.name)
        };
        let mut renamed = HashSet::default();
        if followed.iter().any(has_come_or_gone) {
            for (names, target) in matched_types(OldNew::from([&set, later])) {
                by_name.insert(names.new, target);
                if names.old != names.new {
                    renamed.insert(names.old);
                }
            }
        }

        let mut types = Vec::new();
        for followed in followed {
            // The data of a renamed type went with it, and a later namesake never reads that.
            if !followed.is_present() && renamed.contains(&*followed.declaration.name) {
                followed.presence = Presence::Irrelevant;
            } else if let Some(&target) = by_name.get(&*followed.declaration.name)
                && let Some(name) = pool.target_name(target)
            {
                followed.presence = Presence::Present;
                followed.declaration.name = name.into();
                types.push((followed.declaration.start.clone(), target));
            } else {
                followed.presence = Presence::Absent;
                types.push((followed.declaration.start.clone(), Target::Scalar));
            }
        }
        let is_new = self.record(&set, types, commit);
        self.later = Some(set);
        is_new
    }

    /// A set holds all of its types, so none comes from another file.
    fn find_moves(
        &mut self,
        _: &mut Archive,
        _: OldNew<&str>,
        _: &mut [Followed<SetType>],
    ) -> Result<()> {
        Ok(())
    }
}

/// Returns the names of each type that both `sets` have, and that type in the old one.
fn matched_types(sets: OldNew<&FileSet>) -> Vec<(OldNew<&str>, Target)> {
    let pools = sets.map(|set| &**set.pool());
    let mut matched = Vec::new();
    for types in Matching::of_files(sets, &PackageHistory::default()).declared_types() {
        if let Some(names) = pools.type_names(*types) {
            matched.push((names, types.old));
        }
    }
    matched
}
