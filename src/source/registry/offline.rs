//! Takes the place of `live` in a library that is built without the feature `registries`.

use crate::model::{ErrorKind, InputError, Result, Strategy};
use crate::source::context::LoadContext;
use crate::source::history::{History, ProposedSchema};
use crate::source::request::Locator;

/// Fails, because no registry can be asked.
pub fn fetch(
    _context: &LoadContext<'_>,
    locator: &Locator,
    _strategy: Option<Strategy>,
    _proposed: Option<ProposedSchema<'_>>,
) -> Result<History> {
    let message = "protoward was built without support for live registries";
    let error = InputError::new(ErrorKind::Registry, &locator.origin(), message);
    Err(error.help("enable its feature `registries`"))
}
