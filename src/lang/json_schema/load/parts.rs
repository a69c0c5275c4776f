//! Lists the files that a schema consists of, without reading its constraints.
//!
//! If two versions have the same parts, the schema has not changed, even if it is invalid. That is much cheaper to find out
//! than to read both, because a file that many schemas share is only searched for references once.

use std::sync::Arc;

use foldhash::HashMap;

use super::files::VersionFiles;
use crate::lang::json_schema::read::{Files, SchemaFile, references_in};
use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::vfs::TreePath;

/// A file without an absolute `$id` has the address by which it is reached, and a cycle can make that longer forever.
const MAX_ADDRESSES_PER_FILE: usize = 8;

/// A schema's own file, or what one of its references leads to.
#[derive(Clone)]
pub enum Part {
    File(Arc<SchemaFile>),
    /// The same file as the part with this index.
    Repeated(usize),
    Missing,
    /// The error, and the text if that is what cannot be parsed.
    Invalid(Arc<InputError>, Option<Arc<[u8]>>),
}

impl Part {
    fn of(found: Result<Option<Arc<SchemaFile>>>, files: &VersionFiles) -> Self {
        match found {
            Ok(file) => file.map_or(Self::Missing, Self::File),
            Err(error) => {
                let text = files.unparsed_text(&error.input);
                Self::Invalid(Arc::new(error), text)
            }
        }
    }

    pub fn file(&self) -> Option<&Arc<SchemaFile>> {
        match self {
            Self::File(file) => Some(file),
            _ => None,
        }
    }

    /// Whether it is certain that the two differ at most in their formatting.
    pub fn is_same(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::File(one), Self::File(other)) => {
                one.text() == other.text() || one.top == other.top
            }
            (Self::Repeated(one), Self::Repeated(other)) => one == other,
            (Self::Missing, Self::Missing) => true,
            (Self::Invalid(one, text), Self::Invalid(other, other_text)) => {
                // Any other kind means that a file could not be read, so it may have changed.
                let is_known = one.kind == ErrorKind::InvalidSchema;
                is_known && one.message == other.message && text == other_text
            }
            _ => false,
        }
    }
}

/// A part, and the address by which a reference reaches it.
type Link = (Part, String);

/// Where the references of each file lead, by the file and the address by which it was reached.
#[derive(Default)]
pub(super) struct Links(HashMap<(Origin, String), Vec<Link>>);

impl Links {
    /// Returns the file at `place` first. Follows all references of each file, even those that the schema does not use.
    pub fn parts(&mut self, files: &mut VersionFiles, place: &TreePath) -> Vec<Part> {
        let top = Part::of(files.open(place).map(Some), files);
        let mut pending = vec![(top, String::new())];
        let mut parts = Vec::new();
        let mut reached: HashMap<_, (usize, Vec<String>)> = HashMap::default();
        while let Some((part, address)) = pending.pop() {
            let Some(file) = part.file().cloned() else {
                parts.push(part);
                continue;
            };
            let (first, addresses) = reached
                .entry(Arc::as_ptr(&file))
                .or_insert((parts.len(), Vec::new()));
            let is_new = addresses.is_empty();
            parts.push(if is_new { part } else { Part::Repeated(*first) });

            if addresses.len() < MAX_ADDRESSES_PER_FILE && !addresses.contains(&address) {
                pending.extend_from_slice(self.of_file(files, &file, &address));
                addresses.push(address);
            }
        }
        parts
    }

    fn of_file(
        &mut self,
        files: &mut VersionFiles,
        file: &Arc<SchemaFile>,
        reached_by: &str,
    ) -> &[Link] {
        let key = (file.origin.clone(), reached_by.to_owned());
        self.0.entry(key).or_insert_with(|| {
            let mut links = Vec::new();
            for reference in references_in(file, reached_by) {
                let found = files.find(file, reference.path.as_deref(), &reference.address);
                links.push((Part::of(found, files), reference.address));
            }
            links
        })
    }
}
