//! Finds the buf modules that only an old release has.
//!
//! `extends` knows the modules of the checkout and of the baseline's commit. A saved image has no commit, and an audit
//! has many, so either can have the files of a module that was deleted or unlisted long ago. Git's log is only searched
//! if an input has a file that no subject owns.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use itertools::{Itertools, chain};
use toml::Spanned;

use crate::model::{Result, extensions};
use crate::settings::file::parse;
use crate::settings::layer::Settings;
use crate::settings::selection::Selection;
use crate::source::{Inputs, Source};
use crate::vfs::buf::BUF_FILES;
use crate::vfs::{Revision, absolute_path};

/// How many earlier states of the workspace are read, newest first. Each costs a listing of its commit.
const MAX_COMMITS: usize = 100;

impl Selection {
    /// Returns a `[[subject]]` for each module that once had one of the `orphans`, which are absolute paths.
    pub(super) fn former_modules(
        &self,
        orphans: &BTreeSet<PathBuf>,
    ) -> Result<Vec<Spanned<Settings>>> {
        let Some(file) = &self.file else {
            return Ok(Vec::new());
        };
        if orphans.is_empty() || self.top_level.extends.is_empty() {
            return Ok(Vec::new());
        }
        let inputs = Inputs {
            against: self.commits_before_leaving(orphans)?,
            ..self.template.inputs.clone()
        };
        if inputs.against.is_empty() {
            return Ok(Vec::new());
        }

        // A module that was split, such as `.` before it became `api` and `jobs`, must not get today's files back.
        let current = self.top_level.subjects().flat_map(paths_of).collect_vec();
        let is_apart = |path: &PathBuf| {
            !current
                .iter()
                .any(|other| other.starts_with(path) || path.starts_with(other))
        };
        let has_orphan = |path: &PathBuf| orphans.iter().any(|orphan| orphan.starts_with(path));

        let mut tables = parse(&file.bytes, &file.path, &inputs)?.subject;
        tables.retain(|table| {
            let paths = paths_of(table.get_ref());
            paths.iter().all(is_apart) && paths.iter().any(has_orphan)
        });
        Ok(tables)
    }

    /// Returns the parents of the commits that deleted one of the `orphans`, or edited a buf file above one.
    fn commits_before_leaving(&self, orphans: &BTreeSet<PathBuf>) -> Result<Vec<Source>> {
        let inputs = &self.template.inputs;
        let Some(project) = inputs
            .workspace()
            .try_track(&Path::new(".").join(&inputs.project_directory))?
        else {
            return Ok(Vec::new());
        };
        if project.commit_id()?.is_none() {
            return Ok(Vec::new());
        }

        let repository = &project.repository;
        let orphans: BTreeSet<_> = orphans
            .iter()
            .filter_map(|path| repository.path_from_top(path))
            .collect();
        let directories = orphans.iter().flat_map(|path| path.ancestors().skip(1));
        let buf_files: BTreeSet<_> = directories
            .flat_map(|directory| BUF_FILES.map(|name| directory.join(name)))
            .collect();

        let suffixes = chain(&BUF_FILES, extensions::OF_ALL_LANGUAGES)
            .copied()
            .collect_vec();
        let mut log = repository.log_of_suffixes("HEAD", &suffixes)?;
        log.retain(|commit| {
            commit.files.iter().any(|file| {
                let path = Path::new(&file.path);
                buf_files.contains(path) || (file.ids.new.is_none() && orphans.contains(path))
            })
        });
        let parents = log
            .into_iter()
            .filter_map(|commit| commit.parent)
            .take(MAX_COMMITS);
        let sources = parents.map(|id| Source::Git {
            revision: Revision::Commit(id),
            path: None,
            is_tree: false,
        });
        Ok(sources.collect())
    }
}

fn paths_of(subject: &Settings) -> Vec<PathBuf> {
    let proposed = subject.proposed.iter().filter_map(Source::path);
    proposed.filter_map(absolute_path).collect()
}
