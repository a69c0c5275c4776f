//! State shared by all loading steps. It is not synchronized, so each thread needs its own context.

use std::rc::Rc;
use std::sync::Arc;

use super::request::Inputs;
use crate::lang::{FileOptions, Loader};
use crate::model::{Exclusions, Result};
use crate::vfs::Repositories;

pub struct LoadContext<'a> {
    pub inputs: &'a Inputs,
    pub repositories: Rc<Repositories>,
    pub loader: Loader,
}

impl<'a> LoadContext<'a> {
    /// Fails if an exclusion is not a valid glob.
    pub fn new(inputs: &'a Inputs) -> Result<Self> {
        Ok(Self::with_exclusions(
            inputs,
            Arc::new(inputs.exclusions()?),
        ))
    }

    /// Creates a context from precompiled exclusions.
    pub fn with_exclusions(inputs: &'a Inputs, exclusions: Arc<Exclusions>) -> Self {
        let repositories = Rc::new(Repositories::new(&inputs.environment));
        let options = FileOptions {
            import_paths: inputs.proto_paths.clone(),
            base: inputs.base.clone(),
            exclusions,
            max_size: inputs.max_size,
        };
        Self {
            inputs,
            loader: Loader::new(options, Rc::clone(&repositories)),
            repositories,
        }
    }

    pub fn exclusions(&self) -> &Arc<Exclusions> {
        &self.loader.options.exclusions
    }
}
