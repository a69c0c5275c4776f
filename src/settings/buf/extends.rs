//! Reads the buf files that `extends` names, and merges their translation into the settings.

use std::path::{Component, Path, PathBuf};

use itertools::{Itertools, chain};
use toml::Spanned;

use super::document::Bases;
use super::workspace::BufWorkspace;
use crate::model::{BYTE_ORDER_MARK, ErrorKind, InputError, OldNew, Origin, Result};
use crate::settings::layer::Settings;
use crate::source::{Inputs, baseline_commits, default_baseline_commits, former_directory};
use crate::vfs::buf::BUF_FILES;
use crate::vfs::{Snapshot, may_leave, path_below, relative_to_here, without_dots};
use crate::wording;

/// The buf files that a settings file extends.
pub struct Extended<'a> {
    /// The settings file.
    path: PathBuf,
    /// Each starts with `root`.
    files: Vec<PathBuf>,
    /// The directory of the settings, or the top of the repository if a file is outside that.
    root: PathBuf,
    bases: Bases,
    inputs: &'a Inputs,
}

impl<'a> Extended<'a> {
    /// Locates the files in the `extends` of the settings at `path`.
    ///
    /// # Errors
    ///
    /// Fails for any file but one of buf's in the repository. A branch could otherwise have errors quote a secret.
    pub fn new(settings: &Settings, path: &Path, inputs: &'a Inputs) -> Result<Self> {
        let directory = path.parent().unwrap_or(Path::new(""));
        let bases = Bases::new(directory);
        let error = |message| InputError::new(ErrorKind::Config, &Origin::from(path), message);

        let entries = || settings.extends.iter().map(Path::new);
        let is_inside = |entry: &Path| without_dots(entry).is_some() && !entry.has_root();
        let (root, absolute) = if entries().all(is_inside) {
            (directory.to_owned(), &bases.directory)
        } else {
            (
                relative_to_here(&bases.top)
                    .components()
                    .filter(|part| *part != Component::CurDir)
                    .collect(),
                &bases.top,
            )
        };

        let mut files = Vec::new();
        for entry in entries() {
            let (file, shown) = (bases.directory.join(entry), entry.display());
            if !BUF_FILES.iter().any(|name| entry.ends_with(name)) {
                let help = format!("name one of {}", wording::list(BUF_FILES));
                return Err(
                    error(format!("`extends` names `{shown}`, which is no buf file")).help(help),
                );
            }
            match path_below(absolute, &file) {
                Some(inside) if !may_leave(&bases.top, &file)? => files.push(root.join(inside)),
                _ => {
                    let message =
                        format!("`extends` names `{shown}`, which is outside the repository");
                    return Err(error(message).help(
                        "run `protoward init --standalone --print` there, and copy the settings",
                    ));
                }
            }
        }
        Ok(Self {
            path: path.to_owned(),
            files: files.into_iter().unique().collect(),
            root,
            bases,
            inputs,
        })
    }

    /// Adds a subject for each module to `settings`, which must still have the paths that the user wrote. The files
    /// are read from `commit`, or else from the checkout.
    ///
    /// # Errors
    ///
    /// Fails if a file is missing or invalid.
    pub fn merge_into(&self, settings: &mut Settings, commit: Option<&Snapshot>) -> Result<()> {
        let mut workspace = self.read(commit)?;
        let current = workspace.schemas(commit)?;
        let mut schemas = current.clone();

        // A branch must not escape the check of a module by deleting it, or just its line.
        for baseline in self.baselines(settings)? {
            let extended = self.as_of(&baseline)?;
            let extended = extended.as_ref().unwrap_or(self);
            let mut earlier_schemas =
                BufWorkspace::new(&extended.root, self.inputs).schemas(Some(&baseline))?;
            let earlier = extended.read_if_valid(&baseline)?;
            let predates_buf = earlier.as_ref().is_some_and(|old| old.files.is_empty());
            if let Some(earlier) = earlier {
                let schemas = OldNew {
                    old: &earlier_schemas[..],
                    new: &current,
                };
                workspace.add_missing_modules(earlier, &baseline, schemas)?;
            }
            workspace.add_unlisted_modules(&baseline, &earlier_schemas)?;
            // No buf file has ever left out a schema that was deleted before there was one, so it must be checked.
            if predates_buf {
                earlier_schemas.retain(|schema| workspace.is_in_module(schema));
            }
            schemas.extend(earlier_schemas);
        }
        let schemas = schemas.into_iter().unique().collect_vec();
        workspace.drop_empty_directories(&schemas)?;

        let document = workspace.translate(&schemas);
        settings.outside_modules = document.outside.iter().cloned().collect();
        let text = document.modules_only(&self.bases);
        let translated = toml::from_str(&text).map_err(|error| {
            InputError::new(
                ErrorKind::Config,
                &Origin::from(&*self.files[0]),
                error.message(),
            )
        })?;
        merge(settings, translated);
        Ok(())
    }

    /// Returns the files of the workspace, now and in `base`, if the two are translated differently. So an edit to
    /// `deps` or `lint` is no change of settings.
    ///
    /// # Errors
    ///
    /// Fails if a file in the checkout is missing or invalid, or git fails.
    pub fn files_if_changed(&self, base: &Snapshot) -> Result<Vec<PathBuf>> {
        let workspaces = chain([self.read(None)?], self.read_if_valid(base)?).collect_vec();
        let files = workspaces
            .iter()
            .flat_map(|workspace| workspace.files.clone());
        let files = files.unique().collect();

        let translations = workspaces.into_iter().map(|mut workspace| {
            workspace
                .modules
                .sort_by(|one, other| one.path.cmp(&other.path));
            workspace.translate(&[]).modules_only(&self.bases)
        });
        let is_same = matches!(&translations.collect_vec()[..], [new, old] if new == old);
        Ok(if is_same { Vec::new() } else { files })
    }

    /// Returns the commits whose modules count, although the checkout may lack them.
    fn baselines(&self, settings: &Settings) -> Result<Vec<Snapshot>> {
        let layers = chain([settings], settings.subjects());
        let against = chain(
            &self.inputs.against,
            layers.flat_map(|layer| &layer.against),
        );
        let mut commits = baseline_commits(&self.root, against.unique(), self.inputs)?;
        if self.inputs.against.is_empty() && settings.against.is_empty() {
            commits.extend(default_baseline_commits(&self.root, self.inputs)?);
        }
        let commits = commits.into_iter();
        Ok(commits
            .unique_by(|snapshot| snapshot.commit.clone())
            .collect())
    }

    /// Returns what the settings extend in `commit`, if they are valid there. A branch that migrates from
    /// `buf.work.yaml` to `buf.yaml`, or moves the workspace, names a file that says nothing about the baseline's modules.
    fn as_of(&self, commit: &Snapshot) -> Result<Option<Self>> {
        let moved_from = former_directory(&self.path.with_file_name(""), commit, self.inputs)?;
        let path = match &moved_from {
            Some(directory) => directory.join(self.path.file_name().unwrap_or_default()),
            None => self.path.clone(),
        };
        let workspace = BufWorkspace::new(&self.root, self.inputs);
        let bytes = match workspace.read_file(&path, Some(commit)) {
            Err(error) if error.kind == ErrorKind::Git => return Err(error),
            bytes => bytes.ok().flatten().unwrap_or_default(),
        };
        let Ok(settings) = toml::from_slice(bytes.strip_prefix(BYTE_ORDER_MARK).unwrap_or(&bytes))
        else {
            return Ok(None);
        };
        let earlier = Self::new(&settings, &path, self.inputs).ok();
        Ok(earlier.filter(|earlier| {
            !earlier.files.is_empty() && (earlier.root == self.root || moved_from.is_some())
        }))
    }

    fn read(&self, commit: Option<&Snapshot>) -> Result<BufWorkspace<'a>> {
        let mut workspace = BufWorkspace::new(&self.root, self.inputs);
        for path in &self.files {
            match workspace.read_file(path, commit)? {
                Some(bytes) => workspace.add_file(path, &bytes, commit)?,
                None if commit.is_some() => {}
                None => {
                    let message = "no such file, but the settings name it in `extends`";
                    let error = InputError::new(ErrorKind::Config, &Origin::from(&**path), message);
                    return Err(error.help("correct the path, which is relative to the settings"));
                }
            }
        }
        Ok(workspace)
    }

    /// A branch must be able to repair an invalid file.
    fn read_if_valid(&self, commit: &Snapshot) -> Result<Option<BufWorkspace<'a>>> {
        match self.read(Some(commit)) {
            Err(error) if error.kind != ErrorKind::Git => Ok(None),
            workspace => workspace.map(Some),
        }
    }
}

/// Puts the `translated` subjects before those of the user. In them, the user's lists add and values override.
fn merge(top: &mut Settings, translated: Settings) {
    top.allow.extend(translated.allow);
    if let Some(paths) = translated.proto_path {
        top.proto_path.get_or_insert_default().extend(paths);
    }

    let mut subjects = Vec::new();
    for module in translated.subject {
        let module = module.into_inner();
        let named = top.subjects().position(|table| table.name == module.name);
        let mut table = match named {
            Some(index) => top.subject.remove(index),
            None => Spanned::new(0..0, Settings::default()),
        };

        let merged = table.get_mut();
        merged.name = module.name;
        merged.profile = merged.profile.or(top.profile).or(module.profile);
        merged.rules = [&module.rules[..], &top.rules, &merged.rules].concat();
        merged.allow.extend(module.allow);
        merged.proposed = chain(module.proposed, merged.proposed.drain(..))
            .unique()
            .collect();
        let of_user = chain(&top.exclude, &merged.exclude).flatten().collect_vec();
        let of_buf = module.exclude.iter().flatten();
        merged.ignored_by_buf = of_buf
            .filter(|pattern| !of_user.contains(pattern))
            .cloned()
            .collect();
        let patterns = [&module.exclude, &top.exclude, &merged.exclude];
        merged.exclude = Some(patterns.into_iter().flatten().flatten().cloned().collect());
        subjects.push(table);
    }
    top.subject.splice(..0, subjects);
}
