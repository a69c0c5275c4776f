//! Loads a schema from a registry, which lists the schemas that it refers to by name.

use std::sync::Arc;

use super::set::JsonSchemaSet;
use crate::lang::json_schema::read::{Files, SchemaFile, read};
use crate::model::{Origin, Result};

/// The text of a registered schema.
pub struct RegisteredText<'t> {
    /// What `$ref` calls it.
    pub name: &'t str,
    pub origin: Origin,
    pub text: &'t [u8],
}

struct NamedFiles<'t>(Vec<(&'t str, Arc<SchemaFile>)>);

/// Loads `main`, which can only refer to the `references`. A file on disk may have changed since it was registered.
pub fn load_registered<'t>(
    main: &RegisteredText<'_>,
    references: impl Iterator<Item = RegisteredText<'t>>,
) -> Result<JsonSchemaSet> {
    let mut files = Vec::new();
    for reference in references {
        files.push((
            reference.name,
            SchemaFile::parse(reference.origin, reference.text)?,
        ));
    }
    let main = SchemaFile::parse(main.origin.clone(), main.text)?;
    Ok(JsonSchemaSet::Single(Arc::new(read(
        &main,
        &mut NamedFiles(files),
    )?)))
}

impl Files for NamedFiles<'_> {
    fn find(
        &mut self,
        _: &SchemaFile,
        path: Option<&str>,
        address: &str,
    ) -> Result<Option<Arc<SchemaFile>>> {
        let plain = |name: &'_ str| name.trim_start_matches("./").to_owned();
        let by_name = self
            .0
            .iter()
            .find(|(name, _)| *name == address || Some(plain(name)) == path.map(plain));
        let by_id = || self.0.iter().find(|(_, file)| file.address() == address);
        Ok(by_name.or_else(by_id).map(|(_, file)| Arc::clone(file)))
    }
}
