//! Finds an import in buf's cache, at the commit that this version's `buf.lock` pins.

use std::path::Path;
use std::sync::Arc;

use super::{ImportResolver, NamedFile};
use crate::lang::protobuf::load::files::CachedFile;
use crate::lang::protobuf::load::tree::TreePlace;
use crate::model::Result;
use crate::vfs::buf::{BufConfig, Dependencies};

impl ImportResolver<'_> {
    /// Returns the workspace that builds `file`, as a file of a module or of a dependency.
    pub(super) fn workspace_of(&self, file: &TreePlace) -> Option<Arc<BufConfig>> {
        match &file.workspace {
            Some(directory) => self.buf_workspaces.at(directory),
            None if file.is_in_input_tree() => self.buf_workspaces.around(Path::new(&*file.path)),
            None => None,
        }
    }

    /// Returns `None` unless `file` is in a workspace with a lock.
    pub fn dependencies_of(&self, file: &TreePlace) -> Option<Arc<Dependencies>> {
        self.buf_workspaces.dependencies(&*self.workspace_of(file)?)
    }

    /// Returns the dependencies of the nearest workspace that has a lock, for a `directory` whose module is gone.
    pub fn dependencies_above(&self, directory: &TreePlace) -> Option<Arc<Dependencies>> {
        let workspaces = &self.buf_workspaces;
        let mut above = Path::new(&*directory.path).ancestors();
        above.find_map(|path| workspaces.dependencies(&*workspaces.at(path)?))
    }

    /// Searches the dependencies that `is_wanted` selects by name.
    pub(super) fn find_in_cache(
        &self,
        import: &str,
        workspace: &BufConfig,
        is_wanted: impl Fn(&str) -> bool,
    ) -> Result<Option<TreePlace>> {
        let Some(dependencies) = self.buf_workspaces.dependencies(workspace) else {
            return Ok(None);
        };
        let modules = dependencies.modules.iter();
        let wanted = modules.filter(|(name, _)| is_wanted(name));
        let places = wanted
            .filter_map(|(_, module)| module.files.as_ref())
            .map(|files| TreePlace::in_cache(files, import, &dependencies.workspace));
        self.first_file(places, None)
    }

    /// Searches the [updated](crate::lang::DependencyHints::updated) dependencies, which only the modules of the
    /// workspace precede.
    pub(super) fn find_in_updated(
        &self,
        import: &str,
        importer: &TreePlace,
    ) -> Result<Option<TreePlace>> {
        let hints = &self.loader.options.hints.dependencies;
        if !hints.updated.is_empty()
            && let Some(workspace) = self.workspace_of(importer)
            && self.find_in_modules(import, &workspace, None)?.is_none()
        {
            return self.find_in_cache(import, &workspace, |name| hints.updated.contains(name));
        }
        Ok(None)
    }

    /// Locates the [adopted](crate::lang::DependencyHints::adopted) files, if this version takes them from the cache.
    pub fn adopted_files(&self) -> Result<Vec<NamedFile>> {
        let mut files = Vec::new();
        for adopted in &self.loader.options.hints.dependencies.adopted {
            if let Some(workspace) = self.buf_workspaces.at(&adopted.workspace)
                && self
                    .find_in_modules(&adopted.import, &workspace, None)?
                    .is_none()
                && let Some(place) = self.find_in_cache(&adopted.import, &workspace, |_| true)?
            {
                let name = adopted.name.clone();
                files.push(NamedFile { name, place });
            }
        }
        Ok(files)
    }

    /// Returns `None` unless `file` is in the cache.
    pub fn cached_file(&self, file: &TreePlace) -> Option<CachedFile> {
        file.workspace.as_ref()?;
        let dependencies = self.dependencies_of(file)?;
        dependencies.modules.iter().find_map(|(name, module)| {
            let files = module.files.as_ref()?;
            let import = file.path.strip_prefix(files)?;
            let pin = module.pins.iter().find(|pin| files.contains(&pin.commit))?;
            Some(CachedFile {
                module: name.clone(),
                pin: pin.location.clone(),
                import: import.trim_start_matches('/').to_owned(),
            })
        })
    }
}
