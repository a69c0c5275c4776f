//! Lists what is paired: the named types of each version, and the schemas that have no name.

use std::path::{Path, PathBuf};
use std::rc::Rc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::version_folder::VersionFolder;
use crate::avro::{AvroOutline, AvroShape};
use crate::model::with_slashes;
use crate::source::imports::AvroIndex;
use crate::source::request::{Inputs, UnionFiles};
use crate::wording::simple_name;

/// The Avro schemas of one version.
pub enum AvroContents {
    /// The version has none, or cannot be read.
    Nothing,
    /// The version is itself one schema, such as a file that the user named.
    Schema {
        /// Its full name, if it has one.
        name: Option<String>,
    },
    /// The version is a directory, or an IDL file or protocol with its imports.
    Files(AvroScope),
}

/// The Avro files of a directory, among those around it. All paths are those of the index.
pub struct AvroScope {
    /// All files from which types can be used.
    pub index: Rc<AvroIndex>,
    /// The directory whose types are paired with those of other versions.
    pub paired: PathBuf,
    /// The directory or file in `paired` that the user asks about, if any.
    pub checked: Option<PathBuf>,
    /// The IDL file or protocol that the version is, unless it is a directory. The files that it
    /// imports are part of it, wherever they are.
    pub collection: Option<PathBuf>,
}

/// One version of a named type. The top level of a file counts as a type, too, if it is compared
/// as a whole.
pub struct VersionedType<'a> {
    /// Its position among the types of all versions.
    pub id: usize,
    /// The position of its version.
    pub version: usize,
    /// Its full name. A file has none if it has errors, or is more than a list of named types.
    pub name: Option<&'a str>,
    /// Its file, from the paired directory. Empty if the version is that file.
    pub path: &'a Path,
    /// Where it is defined. `None` if the version is one schema.
    pub definition: Option<AvroDefinition<'a>>,
    /// What its path says about its version.
    pub(super) folder: Rc<VersionFolder<'a>>,
    /// Whether it is defined inside of another type.
    pub(super) is_nested: bool,
    /// Whether its version defines its name more than once.
    pub(super) has_copies: bool,
    /// Whether the user asks about its file.
    pub(super) is_checked: bool,
}

/// The definition of a type, or the top level of a file.
#[derive(Clone, Copy)]
pub struct AvroDefinition<'a> {
    /// The index that has its file.
    pub index: &'a Rc<AvroIndex>,
    /// The path of its file in that index.
    pub file: &'a Path,
    pub(super) shape: &'a AvroShape,
}

impl<'a> VersionedType<'a> {
    /// Returns what findings call it: its full name, or else its path.
    pub fn element(&self) -> String {
        match self.name {
            Some(name) => name.to_owned(),
            None => self.file_name(),
        }
    }

    /// Returns what findings call its file.
    pub fn file_name(&self) -> String {
        match self.definition {
            Some(definition) if self.path.as_os_str().is_empty() => with_slashes(definition.file),
            _ => with_slashes(self.path),
        }
    }

    /// Returns the number of its version folder, if it is in one with a single number.
    pub fn folder_number(&self) -> Option<u64> {
        self.folder.numbers.iter().copied().exactly_one().ok()
    }

    pub(super) fn simple_name(&self) -> Option<&'a str> {
        self.name.map(simple_name)
    }

    /// Whether it is only one of the types in a collection, and not what that file stands for.
    pub(super) fn is_one_of_many(&self) -> bool {
        let (Some(name), Some(AvroDefinition { index, file, .. })) = (self.name, self.definition)
        else {
            return false;
        };
        index.is_collection(file) && !index.files[file].stands_for(name)
    }

    /// Whether it is all that its file has at the top level.
    pub(super) fn fills_file(&self) -> bool {
        let Some(AvroDefinition { index, file, .. }) = self.definition else {
            return false;
        };
        !self.is_nested && (self.name.is_none() || index.files[file].names.defined.len() == 1)
    }
}

/// A file whose types are paired.
pub struct PairedFile<'a> {
    pub index: &'a Rc<AvroIndex>,
    /// Its path in the index.
    pub file: &'a Path,
    /// Its path from the paired directory. Empty if the version is this file.
    pub(super) path: &'a Path,
    pub outline: &'a AvroOutline,
    pub(super) is_checked: bool,
    is_named_by_user: bool,
}

impl PairedFile<'_> {
    /// Whether it is more than a list of types.
    fn is_one_schema(&self, unions: UnionFiles) -> bool {
        if !self.outline.is_named {
            return true;
        }
        let is_meant_as_schema = self.is_named_by_user || unions == UnionFiles::AreSchemas;
        is_meant_as_schema && !self.outline.form.is_collection()
    }
}

impl AvroContents {
    /// Returns the files whose types are paired.
    pub(super) fn paired_files(&self, inputs: &Inputs) -> Vec<PairedFile<'_>> {
        match self {
            Self::Files(scope) => scope.paired_files(inputs),
            Self::Nothing | Self::Schema { .. } => Vec::new(),
        }
    }
}

impl AvroScope {
    /// Returns the files of the paired directory that the user has not excluded.
    fn paired_files(&self, inputs: &Inputs) -> Vec<PairedFile<'_>> {
        let mut files = Vec::new();
        for (file, outline) in &self.index.files {
            let Some(path) = self.paired_path(file) else {
                continue;
            };
            let checked = self.checked.as_ref();
            let from_checked = checked.and_then(|checked| file.strip_prefix(checked).ok());

            let is_excluded = |path: &Path| inputs.excludes_path(&with_slashes(path));
            let is_named_by_user = checked == Some(file) || self.collection.as_ref() == Some(file);
            if !is_named_by_user && (is_excluded(path) || from_checked.is_some_and(is_excluded)) {
                continue;
            }
            files.push(PairedFile {
                index: &self.index,
                file,
                path,
                outline,
                is_checked: from_checked.is_some(),
                is_named_by_user,
            });
        }
        files
    }

    /// Returns the path by which a file is paired, or `None` if it is not part of the version.
    fn paired_path<'f>(&self, file: &'f Path) -> Option<&'f Path> {
        match &self.collection {
            // The versions of a file can have any names, such as `v1.avdl` and `v2.avdl`.
            Some(collection) if collection == file => Some(Path::new("")),
            Some(_) => Some(file),
            None if self.index.is_outside(file) || self.is_link_to_checked_file(file) => None,
            None => file.strip_prefix(&self.paired).ok(),
        }
    }

    /// Whether a file is only another name of one that is compared anyway.
    fn is_link_to_checked_file(&self, file: &Path) -> bool {
        let Some(target) = self.index.link_targets.get(file) else {
            return false;
        };
        let directory = self.checked.as_ref().unwrap_or(&self.paired);
        target.starts_with(directory) && self.index.files.contains_key(target)
    }
}

/// Lists the types of all versions, ordered by version and then by path.
pub fn list<'a>(
    versions: &'a [AvroContents],
    inputs: &Inputs,
    unions: UnionFiles,
) -> Vec<VersionedType<'a>> {
    let mut files_by_version = Vec::new();
    for contents in versions {
        files_by_version.push(contents.paired_files(inputs));
    }
    let whole_paths = whole_paths(&files_by_version, unions);

    let mut types = Vec::new();
    for (version, files) in files_by_version.iter().enumerate() {
        let start = types.len();
        if let AvroContents::Schema { name } = &versions[version] {
            types.push(whole_version(start, version, name.as_deref()));
        }
        for file in files {
            add_file(&mut types, version, file, &whole_paths);
        }

        let counts = types[start..]
            .iter()
            .map(|avro_type| avro_type.name)
            .counts();
        for avro_type in &mut types[start..] {
            avro_type.has_copies = counts[&avro_type.name] > 1;
        }
    }
    types
}

/// Returns the files whose top level is compared as one schema, and not just type by type. That is
/// so if it is one in any version, or if their `schema` statement names another type than before.
fn whole_paths<'a>(
    files_by_version: &[Vec<PairedFile<'a>>],
    unions: UnionFiles,
) -> HashSet<&'a Path> {
    let mut whole = HashSet::default();
    let mut stated_types = HashMap::default();
    for file in files_by_version.iter().flatten() {
        if file.is_one_schema(unions) {
            whole.insert(file.path);
        }
        if file.outline.has_schema_statement() {
            let types = &file.outline.whole.uses;
            let before = stated_types.insert(file.path, types);
            if before.is_some_and(|before| before != types) {
                whole.insert(file.path);
            }
        }
    }
    whole
}

fn whole_version(id: usize, version: usize, name: Option<&str>) -> VersionedType<'_> {
    VersionedType {
        id,
        version,
        name,
        path: Path::new(""),
        definition: None,
        folder: Rc::default(),
        is_nested: false,
        has_copies: false,
        is_checked: true,
    }
}

/// Adds the named types of a file. If the file is compared as one schema, its top level is added
/// first, as a type without a name.
fn add_file<'a>(
    types: &mut Vec<VersionedType<'a>>,
    version: usize,
    file: &PairedFile<'a>,
    whole_paths: &HashSet<&Path>,
) {
    let outline = file.outline;
    let folder = Rc::new(VersionFolder::around(file.path));
    let new_type = |id, name, shape| VersionedType {
        id,
        version,
        name,
        path: file.path,
        definition: Some(AvroDefinition {
            index: file.index,
            file: file.file,
            shape,
        }),
        folder: Rc::clone(&folder),
        is_nested: false,
        has_copies: false,
        is_checked: file.is_checked,
    };

    let is_list = outline.form.is_collection() || outline.is_union;
    let is_whole = !outline.is_named || (is_list && whole_paths.contains(file.path));
    if is_whole {
        types.push(new_type(types.len(), None, &outline.whole));
    }

    // With `schema array<Order>;`, the types stand beside the schema, and not inside of it.
    let mut top_level: HashSet<&String> = HashSet::default();
    if !is_whole || outline.has_schema_statement() {
        top_level.extend(&outline.names.defined);
    }

    for (name, shape) in &outline.types {
        types.push(VersionedType {
            is_nested: !top_level.contains(name),
            ..new_type(types.len(), Some(name), shape)
        });
    }
}
