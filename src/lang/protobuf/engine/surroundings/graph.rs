//! Scans a repository for the files that import others, or that share a gateway with them.

use std::collections::BTreeSet;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;
use memchr::memmem;

use crate::compiler::{FileHeader, scan_file};
use crate::lang::protobuf::annotations::http::Gateway;
use crate::lang::protobuf::load::is_proto;
use crate::model::FullName;
use crate::vfs::{FileIndex, MaxSize, TreeIndex, TreePath};

/// What a scan shows of all `.proto` files in a repository. Paths are relative to its root.
#[derive(Default)]
pub(super) struct RepositoryGraph {
    files: HashMap<String, ScannedSource>,
    importers: HashMap<String, Vec<String>>,
    by_gateway: HashMap<Gateway, Vec<String>>,
}

pub(super) struct ScannedSource {
    pub(super) package: String,
    imports: Vec<String>,
    gateways: Vec<Gateway>,
    /// The names of its top-level declarations. Only scanned if it has routes.
    names: Vec<FullName>,
    /// Also true if the word is only in a comment.
    has_service: bool,
}

impl RepositoryGraph {
    pub(super) fn scan(index: &TreeIndex, max_size: MaxSize) -> Self {
        let mut paths = index.files.files().to_vec();
        paths.retain(|path| is_proto(path));
        let top = index.top.for_reading(paths.len());
        let top = top.as_ref().unwrap_or(&index.top);

        let mut graph = Self::default();
        for path in paths {
            let Some(file) = ScannedSource::scan(&top.join(&path), max_size) else {
                continue;
            };
            let imports = file.imports.iter();
            for imported in imports.flat_map(|import| candidates(&index.files, import, &path)) {
                let importers = graph.importers.entry(imported.to_owned());
                importers.or_default().push(path.clone());
            }
            for gateway in &file.gateways {
                let served = graph.by_gateway.entry(gateway.clone());
                served.or_default().push(path.clone());
            }
            graph.files.insert(path, file);
        }
        graph
    }

    pub(super) fn has_service(&self, path: &str) -> bool {
        self.files.get(path).is_some_and(|file| file.has_service)
    }

    /// Returns the files that import the `loaded` ones, directly or not, and those with routes of the same API.
    pub(super) fn around(
        &self,
        loaded: &BTreeSet<String>,
        counts: impl Fn(&str, &ScannedSource) -> bool,
    ) -> BTreeSet<String> {
        let counts = |path: &&String| counts(path, &self.files[*path]);
        let mut found = BTreeSet::new();
        let mut pending = Vec::from_iter(loaded);
        while let Some(imported) = pending.pop() {
            let importers = self.importers.get(imported).into_iter().flatten();
            let importers = importers.filter(counts);
            pending.extend(importers.filter(|importer| found.insert((*importer).clone())));
        }
        found.extend(self.peers_of(loaded).into_iter().filter(counts).cloned());
        found
    }

    /// Returns the files whose routes are served with those of the `loaded` ones. An export of a loaded file is none: it can
    /// still have routes that are gone.
    fn peers_of(&self, loaded: &BTreeSet<String>) -> Vec<&String> {
        let files = || loaded.iter().filter_map(|path| self.files.get(path));
        let names: HashSet<_> = files().flat_map(|file| &file.names).collect();
        let is_copy = |peer: &String| {
            self.files[peer]
                .names
                .iter()
                .any(|name| names.contains(name))
        };
        let gateways = files().flat_map(|file| &file.gateways).unique();
        let served = gateways.flat_map(|gateway| &self.by_gateway[gateway]);
        served.unique().filter(|peer| !is_copy(peer)).collect()
    }
}

/// Returns the files that an `import` may mean. An export has its own copy below its own root, so its services use no other.
fn candidates<'i>(files: &'i FileIndex, import: &'i str, importer: &str) -> Vec<&'i str> {
    let Some(nearest) = files.find(import, importer) else {
        return Vec::new();
    };
    let root = nearest.strip_suffix(import).unwrap_or_default();
    if importer.starts_with(root) {
        return vec![nearest];
    }
    files.matches(import).collect()
}

impl ScannedSource {
    fn scan(file: &TreePath, max_size: MaxSize) -> Option<Self> {
        let text = file.read(max_size).ok()?;
        let header = FileHeader::scan(&text);
        let imports = header.imports.into_iter().map(|import| import.path);
        let gateways = Gateway::in_text(&text, &header.package);
        let types = if gateways.is_empty() {
            Vec::new()
        } else {
            scan_file(&text).types
        };
        Some(Self {
            imports: imports.collect(),
            gateways,
            names: types.iter().map(|scanned| scanned.name.clone()).collect(),
            has_service: memmem::find(&text, b"service").is_some(),
            package: header.package,
        })
    }
}
