//! Translates a buf configuration to `protoward.toml`, preserving the team's existing policy.
//!
//! Changes that fail in buf must still fail unless they are harmless, and changes that buf was
//! configured to ignore must pass. `workspace` reads the modules, each of which becomes a subject.
//! `policy` translates its rules, `coverage` selects its files, and `document` writes the result.

mod rules;
mod notes;
mod workspace;
mod policy;
mod coverage;
mod document;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use document::ModuleSubject;
use notes::TranslationNotes;
use policy::Policy;
pub use rules::BufRule;
use workspace::BufWorkspace;

use crate::lang::Language;
use crate::model::Result;
use crate::vfs::buf::BufModule;
use crate::vfs::{disk, path_below};
use crate::wording;

const TITLE: &str = "Settings for `protoward`, translated from the buf configuration.";

/// A buf configuration translated to our settings.
pub struct Translation {
    /// The buf configuration files that were read.
    pub files: Vec<PathBuf>,
    /// Lines describing where the result differs from buf's behavior.
    pub notes: Vec<String>,
    /// The text of `protoward.toml`.
    pub text: String,
}

impl Translation {
    /// Translates the buf configuration in the working directory, falling back to subdirectories.
    /// Returns `None` if there is none.
    ///
    /// # Errors
    ///
    /// Fails if a file is unreadable or invalid.
    pub fn find() -> Result<Option<Self>> {
        let mut workspace = BufWorkspace::find()?;
        if workspace.files.is_empty() {
            return Ok(None);
        }
        workspace.drop_empty_directories()?;

        let schemas = workspace.schemas_in(Path::new("."), Language::Protobuf)?;
        Ok(Some(Self::new(workspace, &schemas)))
    }

    /// Translates the text of one file, as if there were no schemas.
    #[cfg(any(test, fuzzing))]
    pub(crate) fn of_text(path: &Path, bytes: &[u8]) -> Result<Self> {
        let mut workspace = BufWorkspace::default();
        workspace.add_file(path, bytes)?;
        Ok(Self::new(workspace, &[]))
    }

    /// Translates a workspace. `schemas` are all `.proto` files below the working directory.
    fn new(mut workspace: BufWorkspace, schemas: &[PathBuf]) -> Self {
        // The settings allow every change in the `outside` paths, but a change in an unlisted module is checked.
        let unlisted = workspace.unlisted_modules(schemas);
        let outside = coverage::paths_outside(workspace.directories().chain(&unlisted), schemas);
        if !unlisted.is_empty() {
            let paths = wording::list(unlisted.iter().map(|path| document::source_text(path)));
            workspace.notes.add(&format!(
                "modules outside the workspace get the top-level settings: {paths}; to change that, add a \
                 `[[subject]]` with a `name` and a `profile` for each, and set `proposed` to its directory"
            ));
        }

        let BufWorkspace {
            files,
            modules,
            import_paths,
            mut notes,
            ..
        } = workspace;

        let subjects: Vec<ModuleSubject> = modules
            .iter()
            .map(|module| subject_for(module, schemas, &mut notes))
            .collect();
        let notes = notes.lines();

        let mut text = format!("# {TITLE}\n");
        for line in &notes {
            text.extend(["# ", line, "\n"]);
        }
        text.push('\n');
        text.push_str(document::write(&subjects, &outside, &import_paths).trim_start());
        Self { files, notes, text }
    }
}

/// Translates one module. `schemas` are all `.proto` files below the working directory.
fn subject_for(
    module: &BufModule,
    schemas: &[PathBuf],
    notes: &mut TranslationNotes,
) -> ModuleSubject {
    let policy = Policy::new(module, notes);
    let ignore = module.breaking.ignore.iter();
    let mut ignored: BTreeSet<PathBuf> = ignore.chain(&policy.ignored).cloned().collect();
    let excluded = ignored.iter().chain(&module.excludes).cloned().collect();

    // If the whole module is ignored, no remaining file can use its types.
    ignored.remove(&module.path);

    // A finding behind a symlink has the path of the target.
    for path in ignored.clone() {
        if let Ok(Some(real)) = disk::real(&path)
            && let Some(target) = path_below(Path::new("."), &real)
            && !target.starts_with(&module.path)
        {
            ignored.insert(target);
        }
    }

    ModuleSubject {
        path: module.path.clone(),
        proposed: coverage::checked_directories(module, &excluded, schemas),
        excluded,
        ignored,
        ignores_unstable_packages: module.breaking.ignore_unstable_packages,
        policy,
    }
}
