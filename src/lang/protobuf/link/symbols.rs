//! Finds what the name of a type refers to, as the reference runtime does (contract, section 7).
//!
//! All files share one table, but each of them only sees its own names and those of its imports.

use std::hash::BuildHasher as _;
use std::sync::Arc;

use foldhash::{HashMap, HashMapExt, HashSet, HashSetExt};

use super::declarations::TypeReference;
use crate::lang::protobuf::schema::{FileId, Target};
use crate::model::to_u32;
use crate::wording::simple_name;

/// The names of all files that are linked together.
pub(super) struct SymbolTable<'a> {
    /// The first declaration of each full name.
    first_declarations: HashMap<Arc<str>, DeclaredSymbol>,
    /// All other declarations. Files that do not import each other may declare the same name.
    later_declarations: HashMap<Arc<str>, Vec<DeclaredSymbol>>,
    /// The [`fingerprint`] of each full name and package. A relative name is tried in every
    /// enclosing scope, and most tries fail. This set rules them out without building a string.
    fingerprints: HashSet<u64>,
    /// All packages and their prefixes.
    packages: HashMap<&'a str, PackageId>,
    /// For each file, the packages that it sees, in ascending order: its own, those of the visible
    /// files, and all their prefixes.
    visible_packages: Vec<Vec<PackageId>>,
    /// For each file, the other files whose names it can use, in ascending order.
    visible_files: &'a [Vec<FileId>],
}

/// What a full name refers to. Packages are not symbols.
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

    /// Whether it can be the first part of a relative name.
    fn is_scope(self) -> bool {
        self != Self::Extension
    }
}

/// A symbol, and the file that declares it.
#[derive(Clone, Copy)]
struct DeclaredSymbol {
    file: FileId,
    symbol: Symbol,
}

/// A number that stands for a package, or for a prefix of one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct PackageId(u32);

impl<'a> SymbolTable<'a> {
    /// Creates a table that knows only packages so far, and has room for `capacity` names.
    ///
    /// Both lists have an item for each file: its package, and the files whose names it can use.
    pub(super) fn new(
        file_packages: &'a [Arc<str>],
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
        };

        for package in table.packages.keys() {
            table.fingerprints.insert(table.fingerprint_of(package));
        }
        table
    }

    /// Declares a full name. All names of one file have to be declared before those of the next.
    ///
    /// Returns `false` if the file already declares the name, or sees a package with that name.
    pub(super) fn declare(&mut self, file: FileId, name: &Arc<str>, symbol: Symbol) -> bool {
        // Every package has its fingerprint in the set, so a name with a new one is no package.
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

        // Different files may declare the same name, but one file must not do so twice. Files are
        // declared one after the other, so only the latest declaration can be from this file.
        let later = self.later_declarations.entry(Arc::clone(name)).or_default();
        let previous_file = later.last().unwrap_or(first).file;
        later.push(declaration);
        previous_file != file
    }

    /// Finds the message or enum that a name in a file refers to. Returns `None` if there is no
    /// such type, or if something else hides it.
    ///
    /// A relative name is looked up by its first part, from the innermost scope outwards. Inside
    /// `shop.Order`, the name `Item.Kind` means `shop.Order.Item.Kind` if there is a
    /// `shop.Order.Item`, else `shop.Item.Kind` if there is a `shop.Item`, and else `Item.Kind`.
    pub(super) fn resolve(&self, file: FileId, reference: TypeReference<'_>) -> Option<Target> {
        let name = reference.name;
        if let Some(absolute_name) = name.strip_prefix('.') {
            return self.find_type(file, absolute_name);
        }

        let first_part = first_part(name);
        let first_part_hash = self.hash(first_part);
        for scope in prefixes(reference.scope) {
            // Most scopes do not contain the first part, and a missing fingerprint proves that.
            let length_with_first_part = scope.len() + ".".len() + first_part.len();
            let fingerprint = fingerprint(first_part_hash, length_with_first_part);
            if !self.fingerprints.contains(&fingerprint) {
                continue;
            }

            let candidate = [scope, ".", name].concat();
            if let Some(target) = self.find_type(file, &candidate) {
                return Some(target);
            }
            // If the scope has the first part but not the rest, outer scopes are not tried.
            if self.has_scope(file, &candidate[..length_with_first_part]) {
                return None;
            }
        }
        self.find_type(file, name)
    }

    /// Finds a file that declares a type that the name could mean, even if it is not imported.
    pub(super) fn declaring_file(&self, reference: TypeReference<'_>) -> Option<FileId> {
        let name = reference.name.trim_start_matches('.');
        prefixes(reference.scope)
            .find_map(|scope| self.first_file_with_type(&format!("{scope}.{name}")))
            .or_else(|| self.first_file_with_type(name))
    }

    fn first_file_with_type(&self, full_name: &str) -> Option<FileId> {
        self.declarations_of(full_name)
            .find(|declaration| declaration.symbol.is_type())
            .map(|declaration| declaration.file)
    }

    /// Finds the message or enum with this full name, if the file can use it.
    fn find_type(&self, file: FileId, full_name: &str) -> Option<Target> {
        match self.find_symbol(file, full_name, Symbol::is_type)? {
            Symbol::Type(target) => Some(target),
            Symbol::Service | Symbol::Extension => None,
        }
    }

    /// Whether a file can use a type, a service or a package with this full name.
    fn has_scope(&self, file: FileId, full_name: &str) -> bool {
        self.has_package(file, full_name)
            || self
                .find_symbol(file, full_name, Symbol::is_scope)
                .is_some()
    }

    /// Whether there is a package with this name that the file, or one of the files that are
    /// visible to it, can see.
    fn has_package(&self, file: FileId, name: &str) -> bool {
        let Some(&package) = self.packages.get(name) else {
            return false;
        };
        let mut visible_files = self.visible_files[file.index()].iter();
        self.sees_package(file, package)
            || visible_files.any(|other| self.sees_package(*other, package))
    }

    /// Finds a symbol that has this full name and satisfies `is_wanted`.
    ///
    /// A declaration in `file` itself wins. Otherwise, the first one in a file that is visible to
    /// `file` is returned.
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

    /// All declarations of a full name, in the order of their files.
    fn declarations_of(&self, full_name: &str) -> impl Iterator<Item = &DeclaredSymbol> {
        let first = self.first_declarations.get(full_name);

        // Names are rarely declared twice, so the second lookup is avoided where possible.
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

    /// The [`fingerprint`] of a full name or package.
    fn fingerprint_of(&self, full_name: &str) -> u64 {
        fingerprint(self.hash(simple_name(full_name)), full_name.len())
    }

    fn hash(&self, part: &str) -> u64 {
        self.first_declarations.hasher().hash_one(part)
    }
}

/// Summarizes a full name by the hash of its last part and its total length.
///
/// Equal names have equal fingerprints, but different names may have them too.
fn fingerprint(last_part_hash: u64, length: usize) -> u64 {
    last_part_hash ^ length as u64
}

/// Gives a number to each package and to each prefix of one.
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

/// Returns for each file the packages that it sees, in ascending order: its own, those of its
/// visible files, and all their prefixes.
fn find_visible_packages(
    file_packages: &[Arc<str>],
    visible_files: &[Vec<FileId>],
    ids: &HashMap<&str, PackageId>,
) -> Vec<Vec<PackageId>> {
    // For each file, its package followed by ever shorter prefixes.
    let package_chains: Vec<Vec<PackageId>> = file_packages
        .iter()
        .map(|package| prefixes(package).map(|prefix| ids[prefix]).collect())
        .collect();

    // For each package, the last file whose list got it. This keeps duplicates out of a list like
    // a set would, but need not be cleared between files.
    let mut last_seen_by: Vec<Option<FileId>> = vec![None; ids.len()];

    let mut visible_packages = Vec::with_capacity(visible_files.len());
    for (file, others) in (0..).map(FileId).zip(visible_files) {
        let mut packages = Vec::new();
        for source in others.iter().chain([&file]) {
            for &package in &package_chains[source.index()] {
                let seen_by = &mut last_seen_by[package.0 as usize];
                // If a package is in the list already, so are its prefixes: the rest of the chain.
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
