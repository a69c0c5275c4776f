//! Arguments of the command line: `tree:DIR`, `git:REF` and `git:REF:PATH`.

use std::path::Path;

use super::InputError;

/// A command-line argument that begins with `git:`.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct GitArg<'a> {
    /// The whole argument.
    pub(super) text: &'a str,
    /// A branch, tag, commit, range or pattern; empty for the index.
    pub(super) revision: &'a str,
    /// The path, if there is one. Paths that start with `./`, `../` or `/` are paths of the file system. All others start at the
    /// top of the repository, as for `git show`.
    pub(super) path: Option<&'a str>,
}

impl<'a> GitArg<'a> {
    /// Splits an argument; `None` if it does not begin with `git:`.
    pub(super) fn parse(text: &'a str) -> Option<Self> {
        let rest = text.strip_prefix("git:")?;
        let (revision, path) = rest.split_once(':').map_or((rest, None), |(r, path)| (r, Some(path)));
        Some(Self { text, revision, path })
    }

    /// The part of a label before the path: `git:main`.
    pub(super) fn name(&self) -> String {
        format!("git:{}", self.revision)
    }

    /// The revision or the index, for messages.
    pub(super) fn place(&self) -> String {
        if self.revision.is_empty() { "the index".to_owned() } else { format!("`{}`", self.name()) }
    }

    /// Whether the revision is a pattern for tags.
    pub(super) fn is_pattern(&self) -> bool {
        self.revision.contains(['*', '?', '['])
    }

    /// Whether several versions can match. A pattern or a range matches any number, but `A...B` is a single commit.
    pub(super) fn is_list(&self) -> bool {
        self.is_pattern() || self.revision.contains("..") && !self.revision.contains("...")
    }

    pub(super) fn missing_path(&self) -> InputError {
        InputError::new("no-path", self.text, "names no file or directory")
            .help(format!("add a path, or `.` for the working directory: `{}:PATH`", self.name()))
    }
}

/// Splits an argument into whether it starts with `tree:`, and the rest.
pub(super) fn split_tree(argument: &str) -> (bool, &str) {
    argument.strip_prefix("tree:").map_or((false, argument), |place| (true, place))
}

/// Whether an argument is `git:REF` without a path, which means the path of each proposed schema.
pub fn is_git_without_path(argument: &str) -> bool {
    GitArg::parse(split_tree(argument).1).is_some_and(|arg| arg.path.is_none())
}

/// `A` in `git:A..B`.
pub fn range_start(argument: &str) -> Option<&str> {
    let arg = GitArg::parse(split_tree(argument).1).filter(|arg| arg.is_list() && !arg.is_pattern())?;
    arg.revision.split("..").next()
}

/// The branch, tag or commit in `git:REF` or `git:REF:PATH`.
pub fn revision_of(argument: &str) -> Option<&str> {
    let arg = GitArg::parse(split_tree(argument).1)?;
    (!arg.revision.is_empty() && !arg.is_pattern() && !arg.revision.contains("..")).then_some(arg.revision)
}

/// Turns an argument with a path into one for the same path in the git index.
pub fn staged(arg: &str) -> String {
    at_revision(arg, "")
}

/// Turns an argument with a path on disk into one for the same path at a revision.
pub fn at_revision(arg: &str, revision: &str) -> String {
    let (is_tree, path) = split_tree(arg);
    if path == "-" || path.starts_with("git:") {
        return arg.to_owned();
    }
    format!("{}git:{revision}:{}", if is_tree { "tree:" } else { "" }, local_path(path))
}

/// Adds `./` to a path if necessary, so that it does not start at the top of the repository.
pub(super) fn local_path(path: &str) -> String {
    if Path::new(path).has_root() || path.starts_with("../") { path.to_owned() } else { format!("./{path}") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn arguments() {
        for (text, expected) in [
            ("git:", Some(("", None))),
            ("git:main", Some(("main", None))),
            ("git:main:a b/c.proto", Some(("main", Some("a b/c.proto")))),
            ("git::c.proto", Some(("", Some("c.proto")))),
            ("git:v1..v2", Some(("v1..v2", None))),
            ("./git:main", None),
            ("order.proto", None),
        ] {
            assert_eq!(GitArg::parse(text).map(|arg| (arg.revision, arg.path)), expected, "{text}");
        }
    }

    #[test]
    fn arguments_for_the_index() {
        for (arg, expected) in [
            ("a.proto", "git::./a.proto"),
            ("../a.proto", "git::../a.proto"),
            ("/a.proto", "git::/a.proto"),
            ("tree:proto", "tree:git::./proto"),
        ] {
            assert_eq!(staged(arg), expected);
        }
    }
}
