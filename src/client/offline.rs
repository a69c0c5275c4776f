//! A stub for `live`, used when the `registries` feature is disabled.

use super::Connection;
use crate::history::{History, ProposedSchema};
use crate::lang::Loader;
use crate::model::{ErrorKind, InputError, Result, Strategy};
use crate::registry::Locator;

/// Always fails, because this build has no support for live registries.
pub fn fetch(
    _connection: Connection<'_>,
    _loader: &Loader,
    locator: &Locator,
    _strategy: Option<Strategy>,
    _proposed: Option<ProposedSchema<'_>>,
) -> Result<History> {
    let message = "protoward was built without support for live registries";
    let error = InputError::new(ErrorKind::Registry, &locator.origin(), message);
    Err(error.help("enable the `registries` feature"))
}
