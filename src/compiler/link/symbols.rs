//! Type name lookup, matching the reference runtime (contract, section 7).
//!
//! All files share one symbol table, but each file can only see names declared in itself or its
//! imports.

use std::hash::BuildHasher as _;
use std::sync::Arc;

use foldhash::{HashMap, HashMapExt, HashSet, HashSetExt};

use super::declarations::TypeReference;
use crate::compiler::descriptor::FileFormat;
use crate::compiler::schema::{FileId, Target};
use crate::model::to_u32;
use crate::wording::simple_name;

/// The symbols declared by all files being linked.
pub(super) struct SymbolTable<'a> {
    /// The first declaration of each full name.
    first_declarations: HashMap<Arc<str>, DeclaredSymbol>,
    /// Any further declarations of each full name. Files that do not import each other may declare
    /// the same name.
    later_declarations: HashMap<Arc<str>, Vec<DeclaredSymbol>>,
    /// The [`fingerprint`] of each full name and package. A relative name is tried in every
    /// enclosing scope and most lookups miss, so this set filters them out without allocating.
    fingerprints: HashSet<u64>,
    /// All packages and their prefixes.
    packages: HashMap<&'a str, PackageId>,
    /// The packages visible to each file, sorted by ID: its own package, the packages of its
    /// visible files, and all their prefixes.
    visible_packages: Vec<Vec<PackageId>>,
    /// The other files visible to each file, sorted by ID.
    pub(super) visible_files: &'a [Vec<FileId>],
    formats: Vec<FileFormat>,
}

/// The declaration that a full name refers to. Packages are not symbols.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Symbol {
    /// A message or enum.
    Type(Target),
    Service,
    Extension,
}

impl Symbol {
    fn is_type(self) -> bool {
        matches!(self, Self::Type(_))
    }

    /// Whether the symbol can be the first component of a relative name.
    fn is_scope(self) -> bool {
        self != Self::Extension
    }
}

#[derive(Clone, Copy)]
struct DeclaredSymbol {
    file: FileId,
    symbol: Symbol,
}

/// An interned package name or prefix.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct PackageId(u32);

impl<'a> SymbolTable<'a> {
    /// Creates a table containing only packages, with room for `capacity` names.
    ///
    /// All lists are indexed by file ID.
    pub(super) fn new(
        file_packages: &'a [Arc<str>],
        formats: Vec<FileFormat>,
        visible_files: &'a [Vec<FileId>],
        capacity: usize,
    ) -> Self {
        let packages = number_packages(file_packages);
        let mut table = Self {
            first_declarations: HashMap::with_capacity(capacity),
            later_declarations: HashMap::new(),
            fingerprints: HashSet::with_capacity(capacity),
            visible_packages: find_visible_packages(file_packages, visible_files, &packages),
            packages,
            visible_files,
            formats,
        };

        for package in table.packages.keys() {
            table.fingerprints.insert(table.fingerprint_of(package));
        }
        table
    }

    /// Declares a full name. Calls must be grouped by file.
    ///
    /// Returns `false` if the name conflicts with a visible package or another declaration in the
    /// same file.
    pub(super) fn declare(&mut self, file: FileId, name: &Arc<str>, symbol: Symbol) -> bool {
        // The set already contains the fingerprint of every package, so a name with a new
        // fingerprint cannot conflict with a package.
        let may_be_package = !self.fingerprints.insert(self.fingerprint_of(name));
        if may_be_package
            && let Some(&package) = self.packages.get(&**name)
            && self.sees_package(file, package)
        {
            return false;
        }

        let declaration = DeclaredSymbol { file, symbol };
        let Some(first) = self.first_declarations.get(name) else {
            self.first_declarations
                .insert(Arc::clone(name), declaration);
            return true;
        };

        // Duplicates are allowed across files but not within a file. Calls are grouped by file, so
        // only the latest declaration needs checking.
        let later = self.later_declarations.entry(Arc::clone(name)).or_default();
        let previous_file = later.last().unwrap_or(first).file;
        later.push(declaration);
        previous_file != file
    }

    /// Resolves `reference` to a message or enum. Returns `None` if the type does not exist or is
    /// shadowed.
    ///
    /// A relative name is looked up by its first component, from the innermost scope outward.
    /// Inside `shop.Order`, `Item.Kind` resolves to `shop.Order.Item.Kind` if `shop.Order.Item`
    /// exists, then to `shop.Item.Kind` if `shop.Item` exists, and finally to `Item.Kind`.
    pub(super) fn resolve(&self, file: FileId, reference: TypeReference<'_>) -> Option<Target> {
        let name = reference.name;
        if let Some(absolute_name) = name.strip_prefix('.') {
            return self.find_type(file, absolute_name);
        }

        let first_part = first_part(name);
        let first_part_hash = self.hash(first_part);
        for scope in prefixes(reference.scope) {
            // Most scopes do not declare the name's first component, and a fingerprint check rules
            // them out cheaply.
            let length_with_first_part = scope.len() + ".".len() + first_part.len();
            let fingerprint = fingerprint(first_part_hash, length_with_first_part);
            if !self.fingerprints.contains(&fingerprint) {
                continue;
            }

            let candidate = [scope, ".", name].concat();
            if let Some(target) = self.find_type(file, &candidate) {
                return Some(target);
            }
            // A scope that declares the name's first component shadows outer scopes, even if the
            // rest of the name does not resolve.
            if self.has_scope(file, &candidate[..length_with_first_part]) {
                return None;
            }
        }
        self.find_type(file, name)
    }

    /// Returns the files that declare a type matching `reference`, whether or not they are imported.
    pub(super) fn declaring_files(
        &self,
        reference: TypeReference<'_>,
    ) -> impl Iterator<Item = FileId> {
        let name = reference.name.trim_start_matches('.');
        prefixes(reference.scope)
            .map(move |scope| format!("{scope}.{name}"))
            .chain([name.to_owned()])
            .flat_map(|full_name| self.declarations_of(&full_name))
            .filter(|declaration| declaration.symbol.is_type())
            .map(|declaration| declaration.file)
    }

    /// Looks up a message or enum visible to `file`.
    fn find_type(&self, file: FileId, full_name: &str) -> Option<Target> {
        match self.find_symbol(file, full_name, Symbol::is_type)? {
            Symbol::Type(target) => Some(target),
            Symbol::Service | Symbol::Extension => None,
        }
    }

    /// Whether `full_name` is a type, service or package visible to `file`.
    fn has_scope(&self, file: FileId, full_name: &str) -> bool {
        self.has_package(file, full_name)
            || self
                .find_symbol(file, full_name, Symbol::is_scope)
                .is_some()
    }

    /// Whether the package `name` is visible to `file`. In a descriptor, the reference runtime also
    /// sees the packages that are visible to its imports, which protoc does not.
    fn has_package(&self, file: FileId, name: &str) -> bool {
        let Some(&package) = self.packages.get(name) else {
            return false;
        };
        let mut visible_files = self.visible_files[file.index()].iter();
        self.sees_package(file, package)
            || (self.formats[file.index()] == FileFormat::Descriptor
                && visible_files.any(|other| self.sees_package(*other, package)))
    }

    /// Finds a symbol named `full_name` that satisfies `is_wanted`.
    ///
    /// Prefers a declaration in `file` itself, then the first declaration in a visible file.
    fn find_symbol(
        &self,
        file: FileId,
        full_name: &str,
        is_wanted: impl Fn(Symbol) -> bool,
    ) -> Option<Symbol> {
        let mut imported = None;
        for declaration in self.declarations_of(full_name) {
            if !is_wanted(declaration.symbol) {
                continue;
            }
            if declaration.file == file {
                return Some(declaration.symbol);
            }
            if imported.is_none() && self.sees_file(file, declaration.file) {
                imported = Some(declaration.symbol);
            }
        }
        imported
    }

    /// Iterates over all declarations of `full_name`, in file order.
    fn declarations_of(&self, full_name: &str) -> impl Iterator<Item = &DeclaredSymbol> + use<'_> {
        let first = self.first_declarations.get(full_name);

        // Duplicate names are rare, so avoid the second lookup when possible.
        let may_have_more = first.is_some() && !self.later_declarations.is_empty();
        let mut later: &[DeclaredSymbol] = &[];
        if may_have_more && let Some(declarations) = self.later_declarations.get(full_name) {
            later = declarations;
        }
        first.into_iter().chain(later)
    }

    fn sees_file(&self, file: FileId, other: FileId) -> bool {
        let visible = &self.visible_files[file.index()];
        visible.binary_search(&other).is_ok()
    }

    fn sees_package(&self, file: FileId, package: PackageId) -> bool {
        let visible = &self.visible_packages[file.index()];
        visible.binary_search(&package).is_ok()
    }

    fn fingerprint_of(&self, full_name: &str) -> u64 {
        fingerprint(self.hash(simple_name(full_name)), full_name.len())
    }

    fn hash(&self, part: &str) -> u64 {
        self.first_declarations.hasher().hash_one(part)
    }
}

/// Computes a cheap fingerprint of a full name from its length and the hash of its last component.
/// Collisions are possible.
fn fingerprint(last_part_hash: u64, length: usize) -> u64 {
    last_part_hash ^ length as u64
}

/// Assigns an ID to every package and package prefix.
fn number_packages(file_packages: &[Arc<str>]) -> HashMap<&str, PackageId> {
    let mut ids = HashMap::new();
    for package in file_packages {
        for prefix in prefixes(package) {
            let next_id = PackageId(to_u32(ids.len()));
            ids.entry(prefix).or_insert(next_id);
        }
    }
    ids
}

/// Returns the packages visible to each file, sorted by ID: its own package, the packages of its
/// visible files, and all their prefixes.
fn find_visible_packages(
    file_packages: &[Arc<str>],
    visible_files: &[Vec<FileId>],
    ids: &HashMap<&str, PackageId>,
) -> Vec<Vec<PackageId>> {
    // Each file's package and its prefixes, longest first.
    let package_chains: Vec<Vec<PackageId>> = file_packages
        .iter()
        .map(|package| prefixes(package).map(|prefix| ids[prefix]).collect())
        .collect();

    // The last file that added each package. Deduplicates like a set, but does not need clearing
    // between files.
    let mut last_seen_by: Vec<Option<FileId>> = vec![None; ids.len()];

    let mut visible_packages = Vec::with_capacity(visible_files.len());
    for (file, others) in (0..).map(FileId).zip(visible_files) {
        let mut packages = Vec::new();
        for source in others.iter().chain([&file]) {
            for &package in &package_chains[source.index()] {
                let seen_by = &mut last_seen_by[package.0 as usize];
                // If a package was already added, so were all its prefixes.
                if *seen_by == Some(file) {
                    break;
                }
                *seen_by = Some(file);
                packages.push(package);
            }
        }
        packages.sort_unstable();
        visible_packages.push(packages);
    }
    visible_packages
}

/// Returns `a` for the name `a.b.c`.
fn first_part(name: &str) -> &str {
    match name.bytes().position(|byte| byte == b'.') {
        Some(dot) => &name[..dot],
        None => name,
    }
}

/// Returns `a.b.c`, `a.b` and `a` for the name `a.b.c`, and nothing for an empty name.
fn prefixes(name: &str) -> impl Iterator<Item = &str> {
    let whole = if name.is_empty() { None } else { Some(name) };
    std::iter::successors(whole, |prefix| {
        let last_dot = prefix.bytes().rposition(|byte| byte == b'.')?;
        Some(&prefix[..last_dot])
    })
}
