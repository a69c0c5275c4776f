//! Lists the named types and unnamed schemas in a version.

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::Path;
use std::sync::OnceLock;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use crate::lang::avro::compiler::{FieldKey, namespace_of};
use crate::lang::avro::load::document::AvroImports;
use crate::lang::avro::load::{AvroFiles, AvroIndex, AvroSet, ScannedText, is_outside};
use crate::lang::avro::{AvroDocument, AvroOutline, AvroShape};
use crate::lang::copies::{Definition, FileRole};
use crate::lang::loader::{SearchScope, SharedTypes};
use crate::model::{Exclusions, OldNew, Origin, SourceFile, with_slashes};
use crate::wording::simple_name;

/// One version of a named type, or the top level of a file that is compared as a whole.
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub struct VersionedType<'a> {
    /// A sequential ID, unique across both versions.
    pub id: usize,
    /// The full name. `None` for a file that has errors or is more than a list of named types.
    pub name: Option<&'a str>,
    /// The file path, relative to the paired directory. Empty if the file is the whole version.
    pub path: &'a Path,
    /// `None` if the version is a single schema.
    pub definition: Option<AvroDefinition<'a>>,
    /// The file's origin. For a symlink in git, this is the target.
    pub origin: &'a Origin,
    nesting: Nesting,
    /// Whether the name is defined more than once in this version.
    pub(super) has_copies: bool,
    /// See [`PairedFile::checked_path`].
    checked_path: Option<&'a Path>,
    pub is_excluded: bool,
    is_saved_copy: bool,
    /// Whether the file belongs to a new version in a history directory, such as `order/v3.avsc`. That
    /// history is checked separately, and reports the types that the version adds.
    pub(super) is_in_history: bool,
    field_names: OnceLock<Vec<String>>,
}

/// Where in its file a type is defined.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Nesting {
    TopLevel,
    /// In a top-level union of named types that is compared as one schema.
    UnionMember,
    /// Inside another type, such as an enum that is defined in a record's field.
    Inner,
}

/// The definition of a type, or the top level of a file.
#[derive(Clone, Copy)]
pub struct AvroDefinition<'a> {
    pub index: &'a AvroIndex,
    /// The file's path in `index`.
    pub file: &'a Path,
    pub(super) shape: &'a AvroShape,
}

impl<'a> VersionedType<'a> {
    /// Returns the name shown in findings: the full name if there is one, otherwise the path.
    pub fn element(&self) -> String {
        match self.name {
            Some(name) => name.to_owned(),
            None => self.file_name(),
        }
    }

    /// Returns the file name shown in findings.
    pub fn file_name(&self) -> String {
        match self.definition {
            Some(definition) if self.path.as_os_str().is_empty() => with_slashes(definition.file),
            _ => with_slashes(self.path),
        }
    }

    pub fn namespace(&self) -> &'a str {
        match (self.name, self.definition) {
            (Some(name), _) => namespace_of(name),
            (None, Some(definition)) => definition.index.outline(definition.file).namespace(),
            (None, None) => "",
        }
    }

    /// Returns the names that must be defined elsewhere for this type to compile.
    pub fn references(&self) -> Vec<&'a str> {
        let Some(AvroDefinition { index, file, shape }) = self.definition else {
            return Vec::new();
        };
        let outline = index.outline(file);
        let is_whole_file = self.name.is_none_or(|name| outline.stands_for(name));
        let names = if is_whole_file {
            &outline.names.missing
        } else {
            &shape.uses
        };
        names.iter().map(String::as_str).collect()
    }

    pub fn to_source_file(&self) -> SourceFile {
        SourceFile::new(
            with_slashes(self.checked_path.unwrap_or(self.path)),
            self.namespace(),
        )
    }

    /// Whether the type is defined inside another schema.
    pub fn is_nested(&self) -> bool {
        self.nesting != Nesting::TopLevel
    }

    /// Whether to look for a rename of this type. An inner type is instead compared as part of its parent.
    pub(super) fn is_rename_candidate(&self) -> bool {
        self.nesting != Nesting::Inner
    }

    pub(super) fn fields(&self) -> &'a [FieldKey] {
        self.definition
            .map_or(&[], |definition| &definition.shape.fields)
    }

    /// Parses the file again, because an outline only has the hashes of these names.
    pub(super) fn field_names(&self) -> &[String] {
        let parse = || {
            let AvroDefinition { index, file, .. } = self.definition?;
            let document = AvroDocument::partial(index.open(file).ok()?, AvroImports::default());
            let fields = document.schema().ok()?.find_type(self.name?)?.kind.fields();
            Some(fields.iter().map(|field| field.name.to_string()).collect())
        };
        self.field_names.get_or_init(|| parse().unwrap_or_default())
    }

    pub fn simple_name(&self) -> Option<&'a str> {
        self.name.map(simple_name)
    }

    fn outline(&self) -> Option<&'a AvroOutline> {
        let AvroDefinition { index, file, .. } = self.definition?;
        Some(index.outline(file))
    }

    /// Whether this is the only top-level type of its file.
    pub fn is_alone_in_file(&self) -> bool {
        self.name.is_some()
            && !self.is_nested()
            && self
                .outline()
                .is_some_and(|outline| outline.names.defined.len() == 1)
    }

    /// Whether this type is the schema of its file, and not an entry in a list of types.
    pub(super) fn is_whole_schema(&self) -> bool {
        self.is_alone_in_file()
            && self
                .outline()
                .is_some_and(|outline| !outline.is_union && !outline.form.is_collection())
    }

    /// Whether the checked path is this type's file, and not a directory around it.
    pub(super) fn is_checked_file(&self) -> bool {
        self.checked_path == Some(Path::new(""))
    }

    /// Whether this type is in a collection but is not the collection's main schema.
    pub(super) fn is_one_of_many(&self) -> bool {
        let (Some(name), Some(AvroDefinition { index, file, .. })) = (self.name, self.definition)
        else {
            return false;
        };
        index.is_collection(file) && !index.outline(file).stands_for(name)
    }
}

impl<'a> Definition for &'a VersionedType<'a> {
    type Path = &'a Path;

    fn path(self) -> &'a Path {
        self.path
    }

    fn role(self) -> FileRole {
        if self.is_retired() || self.to_source_file().is_test_or_third_party() {
            FileRole::Auxiliary
        } else {
            FileRole::Production
        }
    }

    fn is_retired(self) -> bool {
        self.is_excluded || self.is_saved_copy
    }

    fn is_selected(self) -> bool {
        self.checked_path.is_some() && !self.is_excluded
    }

    fn is_service(self) -> bool {
        false
    }

    /// Hashes the type and the types that it uses from the same file. Types from other files are left out,
    /// because they are paired on their own.
    fn digest(self) -> u64 {
        let Some(AvroDefinition { index, file, shape }) = self.definition else {
            return self.id as u64;
        };
        let types = &index.outline(file).types;
        let mut hasher = DefaultHasher::new();
        let mut seen = HashSet::default();
        let mut pending = vec![shape];
        while let Some(shape) = pending.pop() {
            shape.digest.hash(&mut hasher);
            pending.extend(
                shape
                    .uses
                    .iter()
                    .filter(|name| seen.insert(*name))
                    .filter_map(|name| types.get(name)),
            );
        }
        hasher.finish()
    }

    /// Hashes the types that the file takes from other files. A name resolves to its nearest definition, so
    /// identical copies in different directories can have different hashes.
    fn file_digest(self) -> u64 {
        let mut hasher = DefaultHasher::new();
        if let Some(AvroDefinition { index, file, .. }) = self.definition {
            for name in &index.outline(file).names.missing {
                let shape = index
                    .nearest(name, file)
                    .and_then(|file| index.outline(file).types.get(name));
                shape.map(|shape| shape.digest).hash(&mut hasher);
            }
        }
        hasher.finish()
    }
}

/// A file whose types are paired.
#[derive(Clone, Copy)]
pub struct PairedFile<'a> {
    pub index: &'a AvroIndex,
    /// The file's path in `index`.
    pub file: &'a Path,
    /// The path relative to the paired directory. Empty if this file is the whole version.
    pub path: &'a Path,
    pub text: &'a ScannedText,
    /// The path relative to the checked directory, or `None` if the file is outside it.
    pub checked_path: Option<&'a Path>,
    is_named_by_user: bool,
    has_excluded_path: bool,
    is_saved_copy: bool,
    shared_types: &'a SharedTypes,
}

impl<'a> PairedFile<'a> {
    pub fn outline(&self) -> &'a AvroOutline {
        self.text.outline()
    }

    /// Whether the file is under the checked path and not excluded.
    pub fn is_checked(&self, exclusions: &Exclusions) -> bool {
        self.checked_path.is_some()
            && !self.has_excluded_path
            && !(exclusions.has_namespaces()
                && exclusions.excludes_namespace(self.outline().namespace()))
    }

    pub(super) fn is_retired(&self) -> bool {
        self.has_excluded_path || self.is_saved_copy
    }

    pub fn to_source_file(self) -> SourceFile {
        SourceFile::new(
            with_slashes(self.checked_path.unwrap_or(self.path)),
            self.outline().namespace(),
        )
    }

    /// Whether the file is a single schema rather than a list of types. `shared` has the paths of the union
    /// files whose types other files use.
    fn is_one_schema(&self, unions: UnionFiles, shared: &HashSet<&Path>) -> bool {
        if !self.outline().is_named {
            return true;
        }
        let is_meant_as_schema = match unions {
            _ if self.is_named_by_user => true,
            UnionFiles::Lists => false,
            UnionFiles::Schemas => true,
            UnionFiles::SchemasUnlessShared => !shared.contains(self.path),
        };
        is_meant_as_schema && !self.outline().form.is_collection()
    }
}

/// Returns the files that take part in pairing: every file in scope.
pub fn paired_files(set: &AvroFiles) -> Vec<PairedFile<'_>> {
    let index = set.index();
    let mut files = Vec::new();
    for (file, entry) in &index.files {
        let Some(path) = paired_path(set, file) else {
            continue;
        };
        let checked_path = match set.scope {
            Some(_) => file.strip_prefix(&set.checked).ok(),
            None => Some(Path::new("")),
        };

        // Another subject's file is like one outside the checked directory: a type that moves there lives on.
        let is_foreign = checked_path.is_some_and(|name| {
            set.exclusions
                .is_foreign(&with_slashes(name), || file.to_owned())
        });
        let checked_path = checked_path.filter(|_| !is_foreign);

        let is_named_by_user = *file == set.checked;
        files.push(PairedFile {
            index,
            file,
            path,
            text: &entry.text,
            checked_path,
            is_named_by_user,
            is_saved_copy: set.exclusions.is_saved_copy(file),
            shared_types: &set.shared_types,
            has_excluded_path: !is_named_by_user
                && !is_foreign
                && set.exclusions.excludes_file(file, &set.checked),
        });
    }
    files
}

/// Returns the path by which a file is paired, or `None` if it is not part of the version.
fn paired_path<'f>(set: &AvroFiles, file: &'f Path) -> Option<&'f Path> {
    match set.scope {
        // The versions of a collection can have different file names, such as `v1.avdl` and
        // `v2.avdl`.
        None if file == set.checked => Some(Path::new("")),
        Some(_) if is_outside(file) || set.omits(file) || set.is_left_behind(file) => None,
        None | Some(SearchScope::Repository) => Some(file),
        Some(SearchScope::Directory) => file.strip_prefix(&set.checked).ok(),
    }
}

/// Lists the types of two versions, each ordered by path.
pub fn list_types<'a>(
    sets: OldNew<Option<&'a AvroSet>>,
    files: &OldNew<Vec<PairedFile<'a>>>,
    unions: UnionFiles,
    exclusions: &Exclusions,
) -> OldNew<Vec<VersionedType<'a>>> {
    let whole_paths = whole_paths(files, unions);
    let mut ids = 0..;

    sets.zip(files.as_ref()).map(|(set, files)| {
        let mut types = Vec::with_capacity(files.len());
        if let Some(AvroSet::Schema(document)) = set {
            types.push(type_of_single_schema(document));
        }
        for file in files {
            add_file(&mut types, file, &whole_paths);
        }

        let mut counts: HashMap<_, usize> = HashMap::default();
        for avro_type in &types {
            *counts.entry(avro_type.name).or_default() += 1;
        }
        for (avro_type, id) in types.iter_mut().zip(&mut ids) {
            avro_type.id = id;
            avro_type.is_excluded |= exclusions.excludes_namespace(avro_type.namespace());
            avro_type.has_copies = counts[&avro_type.name] > 1;
        }
        types
    })
}

/// How to interpret an `.avsc` file containing a union of named types, when the user did not
/// specify the file explicitly.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum UnionFiles {
    /// As a list of types, like a code generator does.
    Lists,
    /// As a single schema, like a registry does.
    Schemas,
    /// As a single schema, unless other files use its types.
    SchemasUnlessShared,
}

/// Returns the files to compare as a whole as well as type by type. A file qualifies if it is a
/// single schema in either version, or if its `schema` statement now names a different type.
fn whole_paths<'a>(files: &OldNew<Vec<PairedFile<'a>>>, unions: UnionFiles) -> HashSet<&'a Path> {
    let shared = shared_unions(files);
    let mut whole = HashSet::default();
    let mut stated_types = HashMap::default();
    for file in files.old.iter().chain(&files.new) {
        if file.is_one_schema(unions, &shared) {
            whole.insert(file.path);
        }
        if file.outline().has_schema_statement() {
            let types = &file.outline().whole.uses;
            let before = stated_types.insert(file.path, types);
            if before.is_some_and(|before| before != types) {
                whole.insert(file.path);
            }
        }
    }
    whole
}

/// Returns the paths of the union files with a type that another file uses, in either version.
fn shared_unions<'a>(files: &OldNew<Vec<PairedFile<'a>>>) -> HashSet<&'a Path> {
    let mut shared = HashSet::default();
    for files in [&files.old, &files.new] {
        let used: HashSet<_> = files
            .iter()
            .flat_map(|file| &file.outline().names.missing)
            .collect();
        for file in files.iter().filter(|file| file.outline().is_union) {
            if file.outline().types.keys().any(|name| used.contains(name)) {
                shared.insert(file.path);
            }
        }
    }
    shared
}

/// Whether a union file that no other file uses gains or loses a type.
///
/// Such a file is compared as a list of types, where an addition is harmless. But it may be the schema of a
/// topic, whose readers would fail on a member that they lack. `pairs` has the paired types, which identify
/// the file even if it has moved.
pub fn changes_unshared_union(
    files: &OldNew<Vec<PairedFile<'_>>>,
    pairs: &[OldNew<&VersionedType<'_>>],
) -> bool {
    let shared = shared_unions(files);
    let top_level = pairs.iter().filter(|pair| !pair.new.is_nested());
    for pair in top_level.unique_by(|pair| pair.map(|side| side.path)) {
        let Some(definitions) = pair.map(|side| side.definition).both() else {
            continue;
        };
        let OldNew { old, new } = definitions.map(|side| side.index.outline(side.file));
        let is_same_union = if pair.old.path == pair.new.path {
            old.is_union || new.is_union
        } else {
            old.is_union && new.is_union
        };
        let is_list = old.form.is_collection()
            || new.form.is_collection()
            || shared.contains(pair.old.path)
            || shared.contains(pair.new.path);
        if !is_same_union || is_list {
            continue;
        }

        if BTreeSet::from_iter(&old.names.defined) != BTreeSet::from_iter(&new.names.defined) {
            return true;
        }
    }
    false
}

/// Returns the only entry for a version that is a single schema rather than a set of files.
fn type_of_single_schema(document: &AvroDocument) -> VersionedType<'_> {
    VersionedType {
        id: 0,
        name: document.name(),
        origin: &document.main().origin,
        path: Path::new(""),
        definition: None,
        nesting: Nesting::TopLevel,
        has_copies: false,
        checked_path: Some(Path::new("")),
        is_excluded: false,
        is_saved_copy: false,
        is_in_history: false,
        field_names: OnceLock::new(),
    }
}

/// Adds a file's named types. If the file is compared as a whole, its top level is added first as
/// an unnamed type.
fn add_file<'a>(
    types: &mut Vec<VersionedType<'a>>,
    file: &PairedFile<'a>,
    whole_paths: &HashSet<&Path>,
) {
    let outline = file.outline();
    let shared = file.shared_types;
    let version_file = file.checked_path.filter(|path| shared.is_in_version(path));
    let origin = &file.index.files[file.file].origin;
    let new_type = |name, shape| VersionedType {
        id: 0,
        name,
        path: file.path,
        origin,
        definition: Some(AvroDefinition {
            index: file.index,
            file: file.file,
            shape,
        }),
        nesting: Nesting::TopLevel,
        has_copies: false,
        checked_path: file.checked_path,
        is_excluded: file.has_excluded_path,
        is_saved_copy: file.is_saved_copy,
        is_in_history: version_file.is_some(),
        field_names: OnceLock::new(),
    };

    let is_list = outline.form.is_collection() || outline.is_union;
    let is_whole = !outline.is_named || (is_list && whole_paths.contains(file.path));
    if is_whole {
        types.push(new_type(None, &outline.whole));
    }

    // With `schema array<Order>;`, the types are siblings of the schema rather than nested in it.
    let outer_nesting = if !is_whole || outline.has_schema_statement() {
        Nesting::TopLevel
    } else if outline.is_named {
        Nesting::UnionMember
    } else {
        Nesting::Inner
    };
    let outermost: HashSet<&String> = outline.names.defined.iter().collect();

    for (name, shape) in &outline.types {
        if version_file.is_some_and(|path| shared.leaves_out(path, name)) {
            continue;
        }
        let nesting = if outermost.contains(name) {
            outer_nesting
        } else {
            Nesting::Inner
        };
        types.push(VersionedType {
            nesting,
            ..new_type(Some(name), shape)
        });
    }
}
