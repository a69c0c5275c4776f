//! The schema files of a repository, and which of them an import means.

#![expect(clippy::disallowed_names, reason = "old style, to be replaced")]

use std::cell::RefCell;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

/// The sources of a repository. All paths start at its top.
#[derive(Debug)]
pub struct FileIndex {
    /// Ordered by their ends: files with the same name are next to each other.
    files: Vec<String>,
    /// Sorted.
    links: Vec<Link>,
    /// The files that are only in the git index, because this is a sparse checkout.
    pub left_out: HashSet<String>,
    /// The result of [`Self::nearest`] for each import that was searched for.
    nearest: RefCell<HashMap<String, Nearest>>,
}

/// A symbolic link and the file that it leads to, unless that is outside of the repository.
type Link = (String, Option<String>);

/// For each directory, the two best files in it and below it. The second one is for a file that imports its own name.
type Nearest = HashMap<String, Vec<usize>>;

impl FileIndex {
    pub fn new(mut files: Vec<String>, mut links: Vec<Link>, left_out: HashSet<String>) -> Self {
        files.sort_unstable_by(|one, other| one.bytes().rev().cmp(other.bytes().rev()));
        links.sort_unstable();
        Self {
            files,
            links,
            left_out,
            nearest: RefCell::default(),
        }
    }

    fn get(&self, path: &str) -> Option<&str> {
        let at = self
            .files
            .binary_search_by(|known| known.bytes().rev().cmp(path.bytes().rev()))
            .ok()?;
        Some(&self.files[at])
    }

    /// Whether a path is a source or a symbolic link to one.
    pub fn contains(&self, path: &str) -> bool {
        self.get(path).is_some()
            || self
                .links
                .binary_search_by(|(link, _)| (**link).cmp(path))
                .is_ok()
    }

    /// The files in a directory and below it. Each has its path from the directory, and the path where it really is. A file behind a
    /// symbolic link is left out if it is in the list already. `None` if there is neither a file nor a link.
    pub fn below(&self, directory: &str) -> Option<Vec<(String, &str)>> {
        let inside = |path: &str| match directory {
            "" => Some(path.to_owned()),
            _ => Some(path.strip_prefix(directory)?.strip_prefix('/')?.to_owned()),
        };
        let mut found = self
            .files
            .iter()
            .filter_map(|path| Some((inside(path)?, &**path)))
            .collect_vec();
        let links: Vec<_> = self
            .links
            .iter()
            .filter_map(|(link, to)| Some((inside(link)?, to)))
            .collect();
        if found.is_empty() && links.is_empty() {
            return None;
        }
        let links = links
            .into_iter()
            .filter_map(|(link, to)| Some((link, to.as_deref()?)));
        let is_listed = |file: &str| inside(file).is_some() && self.get(file).is_some();
        found.extend(
            links
                .filter(|(_, to)| !is_listed(to))
                .unique_by(|(_, to)| *to),
        );
        found.sort_unstable();
        Some(found)
    }

    /// The file that an import in the file `from` means: the one whose path ends with the import. If there are several, the one
    /// that shares the most directories with `from`, then the one in the fewest directories, then the first by name. If there
    /// is none, the import may start with the name of a directory above the repository.
    pub fn find(&self, import: &str, from: &str) -> Option<&str> {
        let mut known = self.nearest.borrow_mut();
        if !known.contains_key(import) {
            known.insert(import.to_owned(), self.nearest(import));
        }
        let nearest = &known[import];
        let best = directories(from)
            .filter_map(|it| nearest.get(it))
            .flatten()
            .map(|at| &*self.files[*at]);
        let shorter =
            std::iter::successors(Some(import), |rest| Some(rest.split_once('/')?.1)).skip(1);
        best.chain(shorter.filter_map(|path| self.get(path)))
            .find(|path| *path != from)
    }

    /// Many directories may have a file with the same name, so these are compared once, not for each file that imports them.
    fn nearest(&self, import: &str) -> Nearest {
        let first = self
            .files
            .partition_point(|path| path.bytes().rev().lt(import.bytes().rev()));
        let alike = (first..self.files.len())
            .map_while(|at| Some((at, self.files[at].strip_suffix(import)?)));
        let is_it = |rest: &str| rest.is_empty() || rest.ends_with('/');
        let found = alike.filter(|(_, rest)| is_it(rest)).map(|(at, _)| at);
        let mut nearest = Nearest::default();
        for at in
            found.sorted_by_key(|at| (directories(&self.files[*at]).count(), &self.files[*at]))
        {
            for directory in directories(&self.files[at]) {
                let best = nearest.entry(directory.to_owned()).or_default();
                best.extend((best.len() < 2).then_some(at));
            }
        }
        nearest
    }
}

/// The directories around a file, from the innermost to the top.
pub fn directories(path: &str) -> impl Iterator<Item = &str> {
    path.rmatch_indices('/')
        .map(|(at, _)| &path[..at])
        .chain([""])
}

#[cfg(test)]
mod tests {
    use super::FileIndex;

    fn index() -> FileIndex {
        let paths = [
            "api/shop/order.proto",
            "api/common/money.proto",
            "old/common/money.proto",
            "old/v1/common/money.proto",
            "old/v1/shop/order.proto",
            "uncommon/money.proto",
            "top.proto",
        ];
        let links = [
            ("api/link.proto", Some("top.proto")),
            ("api/more.proto", Some("top.proto")),
            ("api/same.proto", Some("api/shop/order.proto")),
            ("out/out.proto", None),
        ];
        let links = links.map(|(link, to)| (link.to_owned(), to.map(str::to_owned)));
        FileIndex::new(
            paths.map(str::to_owned).to_vec(),
            links.to_vec(),
            foldhash::HashSet::default(),
        )
    }

    #[test]
    fn an_import_means_the_nearest_file_that_ends_with_it() {
        for (import, from, expected) in [
            (
                "common/money.proto",
                "api/shop/order.proto",
                Some("api/common/money.proto"),
            ),
            (
                "common/money.proto",
                "old/v1/shop/order.proto",
                Some("old/v1/common/money.proto"),
            ),
            (
                "common/money.proto",
                "old/v2/order.proto",
                Some("old/common/money.proto"),
            ),
            (
                "common/money.proto",
                "top.proto",
                Some("api/common/money.proto"),
            ),
            ("money.proto", "top.proto", Some("uncommon/money.proto")),
            (
                "shop/order.proto",
                "api/shop/order.proto",
                Some("old/v1/shop/order.proto"),
            ),
            (
                "example/repository/api/common/money.proto",
                "top.proto",
                Some("api/common/money.proto"),
            ),
            ("example/money.proto", "top.proto", None),
            ("google/api/http.proto", "top.proto", None),
        ] {
            assert_eq!(index().find(import, from), expected, "{import} in {from}");
        }
    }

    #[test]
    fn files_below_a_directory() {
        let index = index();
        let below = |directory| {
            let files = index.below(directory)?;
            Some(files.into_iter().map(|(name, _)| name).collect::<Vec<_>>())
        };
        assert_eq!(
            below("api").expect("files"),
            ["common/money.proto", "link.proto", "shop/order.proto"]
        );
        assert_eq!(below("").expect("files").len(), 7);
        assert_eq!((below("ap"), below("out")), (None, Some(Vec::new())));
        assert!(index.contains("top.proto") && index.contains("api/link.proto"));
        assert!(!index.contains("order.proto"));
    }
}
