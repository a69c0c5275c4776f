//! Translates a buf configuration to `protoward.toml`, preserving the team's existing policy.
//!
//! Changes that fail in buf must still fail unless they are harmless, and changes that buf was
//! configured to ignore must pass. `workspace` reads the modules, each of which becomes a subject.
//! `policy` translates its rules, `coverage` selects its files, and `document` writes the result.
//! `init` saves that, or `extends` repeats the translation in each run.

mod rules;
mod notes;
mod coverage;
mod workspace;
mod policy;
mod document;
mod extends;

use std::path::{Path, PathBuf};

use document::{Bases, Document, ModuleSubject};
pub use extends::Extended;
use policy::Policy;
pub use rules::BufRule;
use workspace::BufWorkspace;

use crate::model::Result;
use crate::source::Inputs;
use crate::vfs::buf::BufModule;
use crate::vfs::{absolute_path, disk, path_below};
use crate::wording;

const TITLE: &str = "Settings for `protoward`, translated from the buf configuration.";

/// A buf configuration translated to our settings.
pub struct Translation {
    /// The buf configuration files that were read.
    pub files: Vec<PathBuf>,
    /// Lines describing where the result differs from buf's behavior.
    pub notes: Vec<String>,
    /// A `protoward.toml` that refers to the buf files.
    pub extending: String,
    /// A `protoward.toml` that works without them.
    pub standalone: String,
}

impl Translation {
    /// Translates the buf configuration in the working directory, falling back to subdirectories.
    /// Returns `None` if there is none.
    ///
    /// # Errors
    ///
    /// Fails if a file is unreadable or invalid.
    pub fn find() -> Result<Option<Self>> {
        // With a shared workspace, git lists the repository only once.
        let mut inputs = Inputs::default();
        inputs.workspace = Some(inputs.workspace());

        let mut workspace = BufWorkspace::new(Path::new(""), &inputs);
        let found = workspace.discover()?;
        if found.is_empty() {
            return Ok(None);
        }
        let schemas = workspace.schemas(None)?;
        let dropped = workspace.drop_empty_directories(&schemas)?;
        // The rules must not get lost in a project that has no schemas yet.
        if workspace.modules.is_empty() {
            workspace
                .modules
                .extend(dropped.into_iter().take(1).map(|first| BufModule {
                    path: PathBuf::new(),
                    includes: Vec::new(),
                    ..first
                }));
        }
        Ok(Some(Self::new(workspace, &found, &schemas)))
    }

    /// Translates the text of one file, as if there were no schemas.
    #[cfg(any(test, fuzzing))]
    pub(crate) fn of_text(path: &Path, bytes: &[u8]) -> Result<Self> {
        let inputs = Inputs::default();
        let mut workspace = BufWorkspace::new(Path::new(""), &inputs);
        workspace.add_file(path, bytes, None)?;
        Ok(Self::new(workspace, &[path.to_owned()], &[]))
    }

    /// Translates a workspace that was read from the `found` files.
    fn new(workspace: BufWorkspace<'_>, found: &[PathBuf], schemas: &[PathBuf]) -> Self {
        let files = workspace.files.clone();
        let document = workspace.translate(schemas);
        let notes = document.notes.lines();

        let mut standalone = format!("# {TITLE}\n");
        for line in &notes {
            standalone.extend(["# ", line, "\n"]);
        }
        standalone.push('\n');
        standalone.push_str(document.standalone(&Bases::new(Path::new(""))).trim_start());
        Self {
            files,
            notes,
            extending: document::extending(found),
            standalone,
        }
    }
}

impl BufWorkspace<'_> {
    /// `schemas` are all `.proto` files below the root.
    fn translate(mut self, schemas: &[PathBuf]) -> Document {
        // The settings allow every change in the `outside` paths, but a change in an unlisted module is checked.
        let unlisted = self.unlisted_modules(schemas);
        let outside = coverage::paths_outside(self.directories().chain(&unlisted), schemas);
        if !unlisted.is_empty() {
            let paths = wording::list(unlisted.iter().map(|path| document::source_text(path)));
            self.notes.add(&format!(
                "modules outside the workspace get the top-level settings: {paths}; to apply their own rules, \
                 add each `buf.yaml` to `extends`, or add a `[[subject]]` with a `name`, `proposed` and `profile`"
            ));
        }

        // Hundreds of modules can inherit the same rules, whose translation takes longer than the check of a module.
        let have_same_rules = |one: &BufModule, other: &BufModule| {
            one.version == other.version && one.checks().eq(other.checks())
        };
        let mut subjects = Vec::new();
        for modules in self.modules.chunk_by(have_same_rules) {
            let policy = Policy::new(&modules[0], &mut self.notes);
            let subject = |module| subject_for(module, &policy, schemas, &self.root, self.inputs);
            subjects.extend(modules.iter().map(subject));
        }
        Document {
            subjects,
            outside,
            import_paths: self.import_paths,
            notes: self.notes,
        }
    }
}

/// Translates one module. `schemas` are all `.proto` files below `root`.
fn subject_for(
    module: &BufModule,
    policy: &Policy,
    schemas: &[PathBuf],
    root: &Path,
    inputs: &Inputs,
) -> ModuleSubject {
    let mut ignored = policy.ignored.clone();
    let excluded = ignored.iter().chain(&module.excludes).cloned().collect();

    // If the whole module is ignored, no remaining file can use its types.
    ignored.remove(&module.path);

    // A finding behind a symlink has the path of the target.
    for path in ignored.clone() {
        if let Ok(Some(real)) = disk::real(&path)
            && let Some(top) = absolute_path(&Path::new(".").join(root))
            && let Some(target) = path_below(&top, &real).map(|target| root.join(target))
            && !target.starts_with(&module.path)
        {
            ignored.insert(target);
        }
    }

    ModuleSubject {
        path: module.path.clone(),
        proposed: coverage::checked_directories(module, &excluded, schemas, inputs),
        excluded,
        ignored,
        ignores_unstable_packages: module.checks().all(|check| check.ignore_unstable_packages),
        policy: policy.clone(),
    }
}
