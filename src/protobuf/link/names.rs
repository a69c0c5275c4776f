//! Resolves the names of types as the reference runtime does (contract, section 7).

use std::hash::BuildHasher as _;
use std::sync::Arc;

use foldhash::{HashMap, HashMapExt, HashSet, HashSetExt};

use crate::protobuf::schema::{Target, simple_name, to_u32};

/// What a full name refers to. Packages are not symbols.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Symbol {
    /// A message or enum.
    Type(Target),
    Service,
    Extension,
}

/// The names of all files that are linked together.
pub(super) struct Names<'a> {
    /// The first declaration of each name, with its file.
    symbols: HashMap<Arc<str>, (u32, Symbol)>,
    /// All other declarations. Files that do not import each other may declare the same name.
    more_symbols: HashMap<Arc<str>, Vec<(u32, Symbol)>>,
    /// For each name and package, a hash of its last part and its length. Most candidates for a relative name do not
    /// exist, and this rules them out without building their full names.
    endings: HashSet<u64>,
    /// All packages and their prefixes, with a number for each.
    packages: HashMap<&'a str, u32>,
    /// For each file, the numbers of its package, of those of the files visible to it, and of their prefixes, in ascending
    /// order.
    visible_packages: Vec<Vec<u32>>,
    /// For each file, the files whose names it can use, in ascending order.
    visible: &'a [Vec<u32>],
}

impl<'a> Names<'a> {
    /// Creates an empty table for files with these packages and about `count` names.
    pub(super) fn new(packages: &'a [Arc<str>], visible: &'a [Vec<u32>], count: usize) -> Self {
        let mut numbers: HashMap<&str, u32> = HashMap::new();
        for package in packages.iter().flat_map(|package| prefixes(package)) {
            let next = to_u32(numbers.len());
            numbers.entry(package).or_insert(next);
        }
        // The package of each file, and its prefixes.
        let own: Vec<Vec<u32>> = packages
            .iter()
            .map(|package| prefixes(package).map(|it| numbers[it]).collect())
            .collect();
        let mut last_seen_by = vec![u32::MAX; numbers.len()];
        let packages_of = |(file, visible): (u32, &'a Vec<u32>)| {
            let mut found = Vec::new();
            for other in visible.iter().chain([&file]) {
                // If a package was seen, so were its prefixes.
                let is_new =
                    |it: &&u32| std::mem::replace(&mut last_seen_by[**it as usize], file) != file;
                found.extend(own[*other as usize].iter().take_while(is_new));
            }
            found.sort_unstable();
            found
        };
        let visible_packages = (0..).zip(visible).map(packages_of).collect();
        let mut names = Self {
            symbols: HashMap::with_capacity(count),
            more_symbols: HashMap::new(),
            endings: HashSet::with_capacity(count),
            packages: HashMap::new(),
            visible_packages,
            visible,
        };
        for package in numbers.keys() {
            names.add_ending(package);
        }
        names.packages = numbers;
        names
    }

    /// Returns `false` if another name or package has the same ending.
    fn add_ending(&mut self, name: &str) -> bool {
        self.endings
            .insert(self.symbols.hasher().hash_one(simple_name(name)) ^ name.len() as u64)
    }

    /// Declares a name in a file. Returns `false` if the file already declares it, or if it is a visible package.
    pub(super) fn declare(&mut self, file: u32, name: &Arc<str>, symbol: Symbol) -> bool {
        if !self.add_ending(name)
            && self
                .packages
                .get(&**name)
                .is_some_and(|package| self.sees_package(file, *package))
        {
            return false;
        }
        let Some(first) = self.symbols.get(name) else {
            return self
                .symbols
                .insert(Arc::clone(name), (file, symbol))
                .is_none();
        };
        let others = self.more_symbols.entry(Arc::clone(name)).or_default();
        // The names of a file are declared together.
        let is_new = others.last().unwrap_or(first).0 != file;
        others.push((file, symbol));
        is_new
    }

    /// Finds the type that `name` refers to in a file, inside the message or package `scope`. Returns `None` if there
    /// is no such type, or if something else hides it.
    pub(super) fn resolve(&self, file: u32, name: &str, scope: &str) -> Option<Target> {
        if let Some(absolute) = name.strip_prefix('.') {
            return self.find_type(file, absolute);
        }
        let first = name
            .bytes()
            .position(|byte| byte == b'.')
            .map_or(name, |dot| &name[..dot]);
        let hash = self.symbols.hasher().hash_one(first);
        for scope in prefixes(scope) {
            if !self
                .endings
                .contains(&(hash ^ (scope.len() + 1 + first.len()) as u64))
            {
                continue;
            }
            let full_name = [scope, ".", name].concat();
            let found = self.find_type(file, &full_name);
            // The first part decides, even if the rest of the name does not exist in it.
            if found.is_some() || self.has_scope(file, &full_name[..scope.len() + 1 + first.len()])
            {
                return found;
            }
        }
        self.find_type(file, name)
    }

    /// Finds a file that declares the type, even if it is not imported.
    pub(super) fn declaring_file(&self, name: &str, scope: &str) -> Option<u32> {
        let find = |name: &str| {
            self.all(name)
                .find(|it| matches!(it.1, Symbol::Type(_)))
                .map(|it| it.0)
        };
        let name = name.trim_start_matches('.');
        prefixes(scope)
            .find_map(|scope| find(&format!("{scope}.{name}")))
            .or_else(|| find(name))
    }

    fn find_type(&self, file: u32, name: &str) -> Option<Target> {
        let found = self.find(file, name, |symbol| matches!(symbol, Symbol::Type(_)))?;
        if let Symbol::Type(target) = found {
            Some(target)
        } else {
            None
        }
    }

    /// Whether a type, a service or a package has this name.
    fn has_scope(&self, file: u32, name: &str) -> bool {
        let is_package = |package: &u32| {
            self.sees_package(file, *package)
                // Packages that are visible to an imported file count, too.
                || self.visible[file as usize].iter().any(|other| self.sees_package(*other, *package))
        };
        self.packages.get(name).is_some_and(is_package)
            || self
                .find(file, name, |symbol| symbol != Symbol::Extension)
                .is_some()
    }

    fn sees_package(&self, file: u32, package: u32) -> bool {
        self.visible_packages[file as usize]
            .binary_search(&package)
            .is_ok()
    }

    /// Finds the file's own declaration of a name, or else that of a visible file.
    fn find(&self, file: u32, name: &str, is_wanted: impl Fn(Symbol) -> bool) -> Option<Symbol> {
        let is_visible = |other: u32| self.visible[file as usize].binary_search(&other).is_ok();
        let wanted = self.all(name).filter(|it| is_wanted(it.1));
        wanted
            .filter(|it| it.0 == file || is_visible(it.0))
            .min_by_key(|it| it.0 != file)
            .map(|it| it.1)
    }

    fn all(&self, name: &str) -> impl Iterator<Item = &(u32, Symbol)> {
        let first = self.symbols.get(name);
        let more = first
            .filter(|_| !self.more_symbols.is_empty())
            .and_then(|_| self.more_symbols.get(name));
        first.into_iter().chain(more.into_iter().flatten())
    }
}

/// `a.b.c`, `a.b` and `a`; nothing for an empty name.
fn prefixes(name: &str) -> impl Iterator<Item = &str> {
    let whole = (!name.is_empty()).then_some(name);
    std::iter::successors(whole, |it| {
        it.bytes()
            .rposition(|byte| byte == b'.')
            .map(|dot| &it[..dot])
    })
}
