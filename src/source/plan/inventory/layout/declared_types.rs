//! Uses full type names to distinguish versions of one schema from unrelated schemas.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::{Arc, OnceLock};

use itertools::Itertools;

use super::version_name::VersionName;
use crate::client;
use crate::lang::json_schema::is_json_or_yaml;
use crate::lang::{Language, is_schema};
use crate::model::{ErrorKind, InputError, Result, Version};
use crate::source::context::LoadContext;
use crate::source::formats::{Reader, is_pointer_to_set, is_upload};
use crate::source::json_schemas;
use crate::source::plan::git::moves::is_one_of;
use crate::vfs::{Child, FileTree, TreePath};
use crate::wording::simple_name;

/// Stands for the types of a set that Git LFS has not downloaded. Such sets form a history, which must not pass uncompared.
const UNDOWNLOADED: &str = "(in Git LFS)";

/// The full name of a type.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TypeName {
    language: Language,
    name: String,
}

impl TypeName {
    pub fn full(&self) -> &str {
        &self.name
    }

    pub fn simple(&self) -> &str {
        simple_name(&self.name)
    }

    /// A JSON Schema has no name of its own, so its versions are the paths that only differ in their numbers.
    fn of_json_schema(path: &str) -> Self {
        let stem = path
            .rsplit_once('.')
            .filter(|_| is_json_or_yaml(path.as_ref()))
            .map_or(path, |(stem, _)| stem);
        Self {
            language: Language::JsonSchema,
            name: stem.replace(|c: char| !c.is_alphabetic() && c != '/', "") + "$",
        }
    }

    fn all(language: Language, names: Vec<impl Into<String>>) -> Vec<Self> {
        let names = names.into_iter().map(Into::into);
        names.map(|name| Self { language, name }).collect()
    }
}

/// The types that identify the schema in a file or directory.
#[derive(Clone, Debug, Default)]
pub struct DeclaredTypes {
    pub names: Arc<BTreeSet<TypeName>>,

    /// Whether several files declare the same type, as versions of one schema would.
    pub has_copies: bool,
    /// Whether there is a source file, even an invalid one.
    pub has_sources: bool,
    /// Whether this is a schema file that yields no name, because it is invalid or anonymous.
    pub is_unnamed: bool,
}

impl DeclaredTypes {
    /// Scans a file or directory. In a directory, a descriptor set or other input that is no source file only
    /// counts if it is the only one. Unreadable files are skipped here and reported when loaded, but a
    /// failure of git is an error.
    pub fn scan(context: &LoadContext<'_>, place: &TreePath) -> Result<Self> {
        let TreePath { tree, path } = place;
        if tree
            .contains(path)
            .is_err_and(|error| error.kind != ErrorKind::Git)
        {
            return Ok(Self::default());
        }
        if !tree.is_dir(path)? {
            let names = BTreeSet::from_iter(scan_file(context, tree, path)?);
            return Ok(Self {
                has_copies: false,
                has_sources: is_schema(path),
                is_unnamed: names.is_empty() && may_be_unnamed_schema(context, tree, path),
                names: names.into(),
            });
        }

        // Each file with a finding asks which history it is in, and a history can have thousands of files.
        let known = place.fact(OnceLock::<Self>::new);
        if let Some(types) = known.get() {
            return Ok(types.clone());
        }
        let types = Self::scan_directory(context, place)?;
        // The types of a set depend on the exclusions of the subject.
        if types.has_sources {
            known.get_or_init(|| types.clone());
        }
        Ok(types)
    }

    fn scan_directory(
        context: &LoadContext<'_>,
        TreePath { tree, path }: &TreePath,
    ) -> Result<Self> {
        let mut types = Self::default();
        let mut names = BTreeSet::new();
        let directory = Child::name_of(path);
        let files = tree.distinct_files_below(path)?;
        for file in &files {
            types.has_sources |= is_schema(file.name.as_ref());
            if is_schema(file.name.as_ref()) || files.len() == 1 {
                for mut declared in scan_file(context, tree, &path.join(&file.name))? {
                    declared.name = without_version(declared.name, &directory);
                    types.has_copies |= !names.insert(declared);
                }
            }
        }
        if !types.has_sources {
            let directory = tree.at(path);
            names.extend(
                json_schemas::below(context, &directory)?
                    .map(|name| TypeName::of_json_schema(&name)),
            );
        }
        Ok(Self {
            names: names.into(),
            ..types
        })
    }

    pub fn of_protobuf(names: Vec<&str>) -> Self {
        Self {
            names: BTreeSet::from_iter(TypeName::all(Language::Protobuf, names)).into(),
            ..Self::default()
        }
    }

    /// Whether there is a source file or a type, unlike in sample data.
    pub fn is_schema(&self) -> bool {
        self.has_sources || !self.names.is_empty()
    }

    /// Whether both declare some full name.
    pub fn overlaps(&self, other: &Self) -> bool {
        !self.names.is_disjoint(&other.names)
    }

    /// Whether both declare a type with the same simple name, in any package.
    pub fn shares_simple_name(&self, other: &Self) -> bool {
        let ours: BTreeSet<_> = self.simple_names().collect();
        other.simple_names().any(|name| ours.contains(name))
    }

    /// Whether a package that `old` lacks has this `version`, so that the types are a separate API.
    pub fn adds_package_of(&self, version: &VersionName, old: &Self) -> bool {
        let mut packages = self.namespaces().dedup();
        packages
            .any(|package| version.is_in_package(package) && !old.namespaces().contains(package))
    }

    pub fn has_json_schemas(&self) -> bool {
        self.names
            .iter()
            .any(|declared| declared.language == Language::JsonSchema)
    }

    pub fn count_shared(&self, other: &Self) -> usize {
        self.names.intersection(&other.names).count()
    }

    pub fn has_full_name(&self, name: &str) -> bool {
        Language::all().any(|language| {
            let name = name.to_owned();
            self.names.contains(&TypeName { language, name })
        })
    }

    /// Whether `roots` is empty, or one of them is the full or simple name of a type.
    pub fn matches_roots(&self, roots: &[String]) -> bool {
        let is_root = |declared: &TypeName| is_one_of(roots, &declared.name);
        roots.is_empty() || self.names.iter().any(is_root)
    }

    pub fn simple_names(&self) -> impl Iterator<Item = &str> {
        self.names.iter().map(TypeName::simple)
    }

    /// Returns the package or namespace of each type.
    pub fn namespaces(&self) -> impl Iterator<Item = &str> {
        self.names
            .iter()
            .map(|declared| declared.name.rsplit_once('.').unwrap_or_default().0)
    }
}

/// Turns `shop.v7_1.Order` into `shop.*.Order` in the `directory` `7/1/`, so that its types match across
/// versions. A numeric directory cannot be a package name.
fn without_version(name: String, directory: &str) -> String {
    if directory.parse::<u64>().is_err() {
        return name;
    }
    let is_version = |part: &str| part.starts_with('v') && part.ends_with(&format!("_{directory}"));
    name.split('.')
        .map(|part| if is_version(part) { "*" } else { part })
        .join(".")
}

fn may_be_unnamed_schema(context: &LoadContext<'_>, tree: &FileTree, path: &Path) -> bool {
    let is_unnamed = |language: Language| match tree.read(path, context.inputs.max_size) {
        Ok(text) => language.may_be_unnamed_schema(path, &text),
        Err(_) => true,
    };
    !tree.is_pipe(path) && Language::of(path).is_some_and(is_unnamed)
}

fn scan_file(context: &LoadContext<'_>, tree: &FileTree, path: &Path) -> Result<Vec<TypeName>> {
    // A piped source must get the same verdict as standard input, which cannot be scanned.
    if tree.is_pipe(path) {
        return Ok(Vec::new());
    }

    let scanned = match Language::of(path) {
        Some(language) => match tree.read(path, context.inputs.max_size) {
            Ok(text) if is_upload(&text) => load_names(context, tree, path),
            Ok(text) => Ok(TypeName::all(language, language.scan_identity(path, &text))),
            Err(error) => Err(vec![error]),
        },
        None if json_schemas::counts(context, &tree.at(path)) => {
            Ok(vec![TypeName::of_json_schema(&Child::name_of(path))])
        }
        None => load_names(context, tree, path),
    };
    // A failure of git says nothing about the file. Ignoring it would make the file look unrelated to
    // its history. Other errors are reported when the file is loaded.
    scanned.or_else(|errors| {
        let mut errors = errors.into_iter();
        let failure = errors.find(|error| error.kind == ErrorKind::Git);
        failure.map_or(Ok(Vec::new()), Err)
    })
}

/// Returns the names that identify a descriptor set or registry response, which cannot be scanned.
fn load_names(
    context: &LoadContext<'_>,
    tree: &FileTree,
    path: &Path,
) -> Result<Vec<TypeName>, Vec<InputError>> {
    let version = Version::new(tree.origin(path), None).into();
    let reader = Reader::new(context, tree.clone(), None, None);
    let read = reader.file(path, &version);
    if read.is_err() && is_pointer_to_set(path, &tree.read(path, context.inputs.max_size)?) {
        return Ok(TypeName::all(Language::Protobuf, vec![UNDOWNLOADED]));
    }
    let Some(latest) = read?.versions.pop() else {
        // A response without its references is still a version of its history, which must not pass uncompared.
        let json = tree.read(path, context.inputs.max_size)?;
        let names = client::names_without_references(&json, &version);
        return Ok(names.map_or_else(Vec::new, |(language, names)| TypeName::all(language, names)));
    };
    Ok(match latest.protobuf_files() {
        Some(set) if !set.has_sources() => {
            TypeName::all(Language::Protobuf, set.identifying_names())
        }
        // A saved response has a number. A bare schema does not count here.
        _ if latest.json_schema().is_some() && latest.version.number.is_some() => {
            vec![TypeName::of_json_schema(&Child::name_of(path))]
        }
        _ if latest.is_avro() => TypeName::all(Language::Avro, latest.roots()),
        _ => TypeName::all(Language::Protobuf, latest.roots()),
    })
}
