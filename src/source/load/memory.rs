//! Git is the memory of numbers and names: the earlier versions of a file show whether those of a new member were used before.

#![expect(clippy::disallowed_names, reason = "old style, to be replaced")]

use std::sync::Arc;

use foldhash::HashMap;

use crate::model::{OldNew, Origin, Result, Unseen};
use crate::protobuf::link::{Declarations, link};
use crate::protobuf::{Diff, Earlier, Matching, PackageHistory, syntax};
use crate::source::history::{History, Input};
use crate::source::imports::LoadContext;

/// What git knows about the types that have new members.
#[derive(Default)]
pub struct Recalled {
    /// Their other versions.
    pub earlier: Vec<Earlier>,
    /// Why there may be more, if the clone lacks something.
    pub unseen: Option<Unseen>,
}

/// The files with new members, as they were before the latest existing version, if that is a commit.
pub fn recall(context: &LoadContext<'_>, existing: &History, proposed: &Input) -> Result<Recalled> {
    let (Some(directory), Some(latest)) = (&existing.repository, existing.versions.last()) else {
        return Ok(Recalled::default());
    };
    let (Origin::Commit { revision, .. }, Some(old), Some(new)) =
        (&latest.version.origin, latest.files(), proposed.files())
    else {
        return Ok(Recalled::default());
    };
    let matching = Matching::of_files(OldNew { old, new }, &PackageHistory::default());
    let files = Diff::new(&matching).files_with_newcomers().into_iter();
    let in_git = files.filter_map(|id| {
        Some((
            old.origin(id).filter(|it| it.is_in_git())?.path(),
            &old.pool()[id].name,
        ))
    });
    let (paths, names): (Vec<&str>, HashMap<_, _>) =
        in_git.map(|(path, name)| (path, (path, name))).unzip();
    let versions = context
        .repositories
        .open(directory)?
        .earlier_versions(revision, &paths)?;
    let texts: Vec<_> = versions
        .into_iter()
        .map(|it| (names[&*it.file], it.commit, it.text))
        .collect();
    let earlier = crate::parallel::map(texts, 16, |(name, commit, text)| {
        let parsed = syntax::parse(name, &text);
        // Nobody can have used a version with errors. One with huge names would need far more memory than its text.
        let is_usable = parsed.errors.is_empty() && parsed.declared <= text.len() / 4;
        let mut file =
            is_usable.then(|| Declarations::from_source(&parsed.file, Arc::clone(name)))?;
        file.imports_mut()
            .iter_mut()
            .for_each(|import| import.resolve(None));
        let (pool, _) = link(vec![file], None);
        Some(Earlier {
            pool: pool.into(),
            when: format!("until commit {commit}").into(),
        })
    });
    Ok(Recalled {
        earlier: earlier.into_iter().flatten().collect(),
        unseen: None,
    })
}
