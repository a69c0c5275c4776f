//! Traverses the import graph from the changed files to find every file that must be parsed.

use foldhash::HashSet;

use super::import_graph::GraphFile;
use crate::compiler::Extends;

/// Returns a mask of the files that must be parsed.
pub(super) fn files_to_parse(files: &[GraphFile]) -> Vec<bool> {
    let mut chosen = affected_files(files);
    if !chosen.has_any() {
        return chosen.contains;
    }

    // Detecting moves and package renames requires whole packages, and shadowed routes all routes of a gateway.
    let changed = || files.iter().filter(|file| file.is_changed);
    let changed_packages: HashSet<&str> = changed().flat_map(packages).collect();
    let changed_gateways: HashSet<_> = changed().flat_map(|file| &file.gateways).collect();
    // The well-known files are only checked in full if the input contains no other files, so
    // every file must be parsed to find out.
    if changed_packages.contains("google.protobuf") {
        return vec![true; files.len()];
    }

    for (index, file) in files.iter().enumerate() {
        // An extension affects its extendee, even though the extendee's file does not import it.
        let is_needed = file.extends != Extends::Nothing
            || packages(file).any(|package| changed_packages.contains(package))
            || file
                .gateways
                .iter()
                .any(|gateway| changed_gateways.contains(gateway));
        if is_needed {
            chosen.add(index);
        }
    }

    // Linking a file requires all of its transitive imports.
    chosen.revisit_all();
    while let Some(index) = chosen.next() {
        for import in &files[index].imports {
            chosen.add(import.index);
        }
    }
    chosen.contains
}

/// Returns the changed files, plus every file whose messages could depend on them.
fn affected_files(files: &[GraphFile]) -> FileWalk {
    let mut importers = vec![Vec::new(); files.len()];
    let mut affected = FileWalk::new(files.len());
    for (index, file) in files.iter().enumerate() {
        for import in &file.imports {
            importers[import.index].push(index);
        }
        if file.is_changed || file.imports_other_files {
            affected.add(index);
        }
    }

    // Changes propagate to importers. They also propagate to any message that an affected file
    // extends, which can be declared in its direct imports or their public imports.
    let mut extended = FileWalk::new(files.len());
    while let Some(index) = affected.next() {
        for &importer in &importers[index] {
            affected.add(importer);
        }
        if files[index].extends == Extends::Messages {
            for import in &files[index].imports {
                extended.add(import.index);
            }
        }

        while let Some(index) = extended.next() {
            affected.add(index);
            for import in &files[index].imports {
                if import.is_public {
                    extended.add(import.index);
                }
            }
        }
    }
    affected
}

fn packages(file: &GraphFile) -> impl Iterator<Item = &str> {
    let versions = [&file.packages.old, &file.packages.new];
    versions.into_iter().filter_map(Option::as_deref)
}

/// A worklist that visits each added file once.
struct FileWalk {
    contains: Vec<bool>,
    unvisited: Vec<usize>,
}

impl FileWalk {
    fn new(file_count: usize) -> Self {
        Self {
            contains: vec![false; file_count],
            unvisited: Vec::new(),
        }
    }

    fn has_any(&self) -> bool {
        self.contains.contains(&true)
    }

    fn add(&mut self, index: usize) {
        if !self.contains[index] {
            self.contains[index] = true;
            self.unvisited.push(index);
        }
    }

    fn next(&mut self) -> Option<usize> {
        self.unvisited.pop()
    }

    /// Requeues every file in the set.
    fn revisit_all(&mut self) {
        let indices = 0..self.contains.len();
        self.unvisited = indices.filter(|index| self.contains[*index]).collect();
    }
}
