//! Traces types back through the earlier contents of a committed descriptor set.

use std::sync::Arc;

use foldhash::HashMap;

use crate::compiler::schema::Target;
use crate::lang::found::TypeAddress;
use crate::lang::protobuf::load::files::descriptor_set;
use crate::lang::protobuf::{Earlier, FileSet, Matching, Occasion, PackageHistory};
use crate::model::{OldNew, Origin, Result};
use crate::vfs::{Archive, ArchivedText, Followed, Presence, Trace};

/// Returns the versions of some types of `baseline` in the earlier contents of its file at `path`, newest first.
pub(super) fn search(
    archive: &mut Archive,
    path: &str,
    baseline: &FileSet,
    types: &[Target],
) -> Result<Vec<Earlier>> {
    let addresses = types
        .iter()
        .filter_map(|&target| TypeAddress::of(baseline.pool(), target));
    let followed = addresses.map(|start| {
        let name = Arc::clone(&start.name);
        Followed::new(SetType { start, name }, path)
    });
    let mut past = PastSets {
        baseline,
        later: None,
        earlier: Vec::new(),
    };
    let base = Arc::clone(&archive.base);
    archive.walk(&base, &mut past, followed)?;
    Ok(past.earlier)
}

struct SetType {
    /// The type's address in the baseline.
    start: TypeAddress,
    /// Its full name in the oldest set that has it so far.
    name: Arc<str>,
}

struct PastSets<'a> {
    baseline: &'a FileSet,
    /// The set that was visited last, if any.
    later: Option<FileSet>,
    earlier: Vec<Earlier>,
}

impl Trace for PastSets<'_> {
    type Declaration = SetType;

    fn search_version(
        &mut self,
        text: ArchivedText,
        followed: &mut [Followed<SetType>],
        commit: &str,
    ) {
        let Ok(set) = descriptor_set::read(text.bytes, &Origin::Path(text.path.to_string())) else {
            return;
        };
        let later = self.later.as_ref().unwrap_or(self.baseline);
        let pool = set.pool();
        // A type that was removed and came back is only found by its name, and a renamed one only by its match.
        let mut by_name: HashMap<&str, Target> = pool
            .types()
            .filter_map(|target| Some((pool.target_name(target)?, target)))
            .collect();
        if followed
            .iter()
            .any(|followed| !by_name.contains_key(&*followed.declaration.name))
        {
            let matching = Matching::of_files(
                OldNew {
                    old: &set,
                    new: later,
                },
                &PackageHistory::default(),
            );
            for types in matching.declared_types() {
                by_name.extend(
                    later
                        .pool()
                        .target_name(types.new)
                        .map(|name| (name, types.old)),
                );
            }
        }

        let mut types = Vec::new();
        for Followed {
            declaration,
            presence,
            ..
        } in followed
        {
            *presence = Presence::Absent;
            if let Some(&target) = by_name.get(&*declaration.name)
                && let Some(name) = pool.target_name(target)
            {
                *presence = Presence::Present;
                declaration.name = name.into();
                types.push((declaration.start.clone(), target));
            }
        }
        self.earlier.push(Earlier {
            pool: Arc::clone(pool),
            types,
            occasion: Occasion::until(commit),
        });
        self.later = Some(set);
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
