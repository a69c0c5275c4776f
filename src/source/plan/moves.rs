//! Finds the files outside a checked path that must take part in matching.
//!
//! Paths filter findings; they do not limit matching. Only a changed file can be the origin or the
//! destination of a move, so no other file is read.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use foldhash::HashSet;

use crate::lang::Language;
use crate::model::{ErrorKind, Result};
use crate::source::context::LoadContext;
use crate::vfs::{FileChange, TreeDiff, TreePath};

/// Returns the files outside `checked` that lost a type if it gained one, and the reverse. Also
/// returns edited files that share their name with a new file, which could take over their imports.
pub fn crossing_files(
    context: &LoadContext<'_>,
    diff: &TreeDiff,
    checked: &Path,
) -> Result<Vec<PathBuf>> {
    let mut crossing = Vec::new();
    for language in Language::all() {
        let changed = || diff.files.all().filter(|(file, _)| language.owns(file));
        let (inside, outside): (Vec<_>, Vec<_>) =
            changed().partition(|(file, _)| file.starts_with(checked));
        if outside.is_empty() {
            continue;
        }

        let mut total = TypeFlow::default();
        for (file, _) in inside {
            let flow = TypeFlow::scan(context, diff, file, language)?;
            total.gains |= flow.gains;
            total.loses |= flow.loses;
        }

        let added = changed().filter(|(_, change)| *change == FileChange::Added);
        let added_names: HashSet<_> = added.map(|(file, _)| file.file_name()).collect();
        for (file, change) in outside {
            let mut is_needed = change == FileChange::Edited
                && added_names.contains(&file.file_name())
                && diff.roots.new.join(checked).exists()?;
            if total.gains || total.loses {
                let flow = TypeFlow::scan(context, diff, file, language)?;
                is_needed |= (total.gains && flow.loses) || (total.loses && flow.gains);
            }
            if is_needed {
                crossing.push(file.to_owned());
            }
        }
    }
    Ok(crossing)
}

/// Whether files declare names that they did not declare before, and the reverse.
#[derive(Default)]
struct TypeFlow {
    gains: bool,
    loses: bool,
}

impl TypeFlow {
    fn scan(
        context: &LoadContext<'_>,
        diff: &TreeDiff,
        file: &Path,
        language: Language,
    ) -> Result<Self> {
        let names = |root: &TreePath| match root.join(file).read(context.inputs.max_size) {
            Ok(text) => Ok(BTreeSet::from_iter(
                language.scan_movable_names(file, &text),
            )),
            Err(error) if error.kind == ErrorKind::Git => Err(error),
            // The file is missing, or the job that checks it reports the error.
            Err(_) => Ok(BTreeSet::new()),
        };
        let (old, new) = (names(&diff.roots.old)?, names(&diff.roots.new)?);
        Ok(Self {
            gains: !new.is_subset(&old),
            loses: !old.is_subset(&new),
        })
    }
}
