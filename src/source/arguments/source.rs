//! Parses source arguments: `-`, `PATH`, `tree:DIR`, `git:REF`, `git:REF:PATH`, `pulsar:TOPIC`,
//! `persistent://TOPIC` and `confluent:SUBJECT`.

use std::fmt;
use std::path::{Component, Path, PathBuf};
use std::str::FromStr;

use itertools::Itertools;
use prost_reflect::DescriptorPool;

use super::buf_input;
use crate::model::{InvalidValue, Origin};
use crate::registry::{Domain, Locator};
use crate::vfs::{GitPath, MemoryFiles, Revision, repository_top};

/// The location of a schema or schema history.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Source {
    /// Standard input (`-`). Can only be read once.
    Stdin,
    /// A file or directory in memory. See [`Self::text`] and [`Self::directory`].
    Memory {
        /// The schema's files and any files it can import.
        files: MemoryFiles,
        /// The schema's path within `files`.
        path: PathBuf,
    },
    /// A file or directory. A proposed directory is a single schema, while an existing directory
    /// can contain numbered versions.
    Path(PathBuf),
    /// A directory that is always treated as a single schema: `tree:DIR`.
    Tree(PathBuf),
    /// A file or directory in git: `git:REF` or `git:REF:PATH`.
    Git {
        /// The commits to read.
        revision: Revision,
        /// The path to read. Defaults to the path of the proposed schema, or to the whole
        /// repository if nothing is proposed.
        path: Option<GitPath>,
        /// Whether to always treat a directory as a single schema: `tree:git:REF:PATH`.
        is_tree: bool,
    },
    /// The versions in a live registry: `pulsar:TOPIC` or `confluent:SUBJECT`.
    Registry(Locator),
}

/// Returns the on-disk path of `source`, if any. For a git source, this is where it would be
/// checked out.
pub fn place_of(source: &Source) -> Option<PathBuf> {
    let Source::Git { path, .. } = source else {
        return source.path().map(Path::to_owned);
    };
    match path.as_ref()? {
        GitPath::OnDisk(path) => Some(path.clone()),
        GitPath::FromTop(path) => Some(repository_top(Path::new("."))?.join(path)),
    }
}

impl Source {
    /// Creates an in-memory file. `name` appears in diagnostics, and its extension helps detect the
    /// format.
    ///
    /// The file can only import well-known types and files in [`Inputs::proto_paths`].
    ///
    /// [`Inputs::proto_paths`]: super::Inputs::proto_paths
    pub fn text(name: impl Into<PathBuf>, bytes: impl Into<Vec<u8>>) -> Self {
        let path = name.into();
        let files = MemoryFiles::new([(path.clone(), bytes.into())]);
        Self::Memory { files, path }
    }

    /// Creates an in-memory descriptor set with all files of `pool`. Diagnostics call it `NAME.binpb`.
    pub fn descriptors(name: &str, pool: &DescriptorPool) -> Self {
        Self::text(format!("{name}.binpb"), pool.encode_to_vec())
    }

    /// Creates an in-memory directory holding a single version. `name` appears in diagnostics.
    ///
    /// `files` yields each file's relative path and contents. The files can import each other,
    /// well-known types and files in [`Inputs::proto_paths`].
    ///
    /// [`Inputs::proto_paths`]: super::Inputs::proto_paths
    pub fn directory<P: AsRef<Path>, B: Into<Vec<u8>>>(
        name: impl Into<PathBuf>,
        files: impl IntoIterator<Item = (P, B)>,
    ) -> Self {
        let path = name.into();
        let files = files.into_iter();
        let files = MemoryFiles::new(files.map(|(file, bytes)| (path.join(file), bytes.into())));
        Self::Memory { files, path }
    }

    /// Returns the path if this source is on disk.
    pub fn path(&self) -> Option<&Path> {
        match self {
            Self::Path(path) | Self::Tree(path) => Some(path),
            _ => None,
        }
    }

    /// Returns the revision if this source is in git.
    pub(crate) fn revision(&self) -> Option<&Revision> {
        match self {
            Self::Git { revision, .. } => Some(revision),
            _ => None,
        }
    }

    /// Returns the revision if this is a `git:REF` without a path.
    pub(crate) fn bare_revision(&self) -> Option<&Revision> {
        match self {
            Self::Git { revision, path, .. } if path.is_none() => Some(revision),
            _ => None,
        }
    }

    /// Whether all sources are revisions without a path, such as `git:main`. True for an empty
    /// list, since the default baseline is a bare revision.
    pub(crate) fn are_bare_revisions(sources: &[Self]) -> bool {
        sources
            .iter()
            .all(|source| source.bare_revision().is_some())
    }

    /// Returns the branch, tag or commit this source is read from, if any.
    pub(crate) fn commit(&self) -> Option<&str> {
        match self.revision()? {
            Revision::Commit(name) => Some(name),
            _ => None,
        }
    }

    /// Returns the topic or subject if this source is a live registry.
    pub(crate) fn locator(&self) -> Option<&Locator> {
        match self {
            Self::Registry(locator) => Some(locator),
            _ => None,
        }
    }

    /// Whether this source, as a baseline, can be a directory of versions. A range or a tag pattern cannot,
    /// because its commits are the versions.
    pub(crate) fn may_list_versions(&self) -> bool {
        match self {
            Self::Path(_) => true,
            Self::Git {
                revision,
                path: Some(_),
                is_tree,
            } => !is_tree && !revision.is_list(),
            _ => false,
        }
    }

    /// Whether this is a topic on a live broker.
    pub(crate) fn is_topic(&self) -> bool {
        matches!(self, Self::Registry(Locator::Topic(_)))
    }

    /// Whether the argument starts with `tree:`.
    pub(crate) fn is_tree(&self) -> bool {
        matches!(self, Self::Tree(_) | Self::Git { is_tree: true, .. })
    }

    /// Returns `git:NAME`.
    pub(crate) fn of_commit(name: String) -> Self {
        Self::Git {
            revision: Revision::Commit(name),
            path: None,
            is_tree: false,
        }
    }

    /// Returns the same path at `revision`. Sources that are not on disk are returned unchanged.
    #[must_use]
    pub(crate) fn at_revision(&self, revision: &Revision) -> Self {
        let Some(path) = self.path() else {
            return self.clone();
        };
        let path = Some(GitPath::OnDisk(path.to_owned()));
        Self::Git {
            revision: revision.clone(),
            path,
            is_tree: matches!(self, Self::Tree(_)),
        }
    }

    /// Returns a source for `path` at the same git revision, relative to the repository root. For any other
    /// kind of source, `path` is on disk.
    pub(crate) fn with_path(&self, path: PathBuf) -> Self {
        match self {
            Self::Git { revision, .. } => Self::Git {
                revision: revision.clone(),
                path: Some(GitPath::FromTop(path)),
                is_tree: false,
            },
            _ => Self::Path(path),
        }
    }

    /// Replaces the `PATH` of `git:REF:PATH`. Unlike [`Self::with_path`], this keeps the prefix `tree:`.
    pub(crate) fn with_git_path(&self, from_top: PathBuf) -> Self {
        let mut source = self.clone();
        if let Self::Git { path, .. } = &mut source {
            *path = Some(GitPath::FromTop(from_top));
        }
        source
    }

    /// Resolves a relative on-disk path against `directory`.
    #[must_use]
    pub(crate) fn under(&self, directory: &Path) -> Self {
        let mut source = self.clone();
        if let Self::Path(path)
        | Self::Tree(path)
        | Self::Git {
            path: Some(GitPath::OnDisk(path)),
            ..
        } = &mut source
            && directory.components().any(|part| part != Component::CurDir)
        {
            *path = directory
                .join(&path)
                .components()
                .filter(|part| *part != Component::CurDir)
                .collect();
        }
        source
    }

    /// Returns the origin to use in errors before the repository and commits are resolved.
    pub(crate) fn origin(&self) -> Origin {
        match self {
            Self::Stdin => Origin::Stdin,
            Self::Path(path) | Self::Tree(path) | Self::Memory { path, .. } => {
                Origin::from(&**path)
            }
            Self::Git { revision, path, .. } => revision.origin(path.iter().join("")),
            Self::Registry(locator) => locator.origin(),
        }
    }
}

impl Locator {
    /// Parses a topic or subject. Returns `None` if `argument` has no registry prefix.
    fn parse(argument: &str) -> Result<Option<Self>, InvalidValue> {
        let locator = match argument.split_once(':') {
            Some(("pulsar", topic)) => Self::Topic(topic.parse()?),
            // Accept `persistent://…`, the form of topic name used in Pulsar's own tools and logs.
            Some((domain, rest)) if domain.parse::<Domain>().is_ok() && rest.starts_with("//") => {
                Self::Topic(argument.parse()?)
            }
            Some(("confluent", subject)) => Self::subject(subject).map_err(InvalidValue)?,
            _ => return Ok(None),
        };
        Ok(Some(locator))
    }

    pub(crate) fn origin(&self) -> Origin {
        let registry = if matches!(self, Self::Topic(_)) {
            "pulsar"
        } else {
            "confluent"
        };
        Origin::Registry(format!("{registry}:{}", self.name()))
    }
}

impl FromStr for Source {
    type Err = InvalidValue;

    /// Parses a command-line argument. Anything without a known prefix is a path, except for `buf`
    /// input syntax, which is rejected.
    fn from_str(argument: &str) -> Result<Self, InvalidValue> {
        if let Some(locator) = Locator::parse(argument)? {
            return Ok(Self::Registry(locator));
        }

        let after_tree = argument.strip_prefix("tree:");
        let is_tree = after_tree.is_some();
        let rest = after_tree.unwrap_or(argument);

        if let Some(in_git) = rest.strip_prefix("git:") {
            let (revision, path) = match in_git.split_once(':') {
                Some((revision, path)) => (revision, Some(GitPath::parse(path))),
                None => (in_git, None),
            };
            let revision = Revision::parse(revision);
            return Ok(Self::Git {
                revision,
                path,
                is_tree,
            });
        }
        if is_tree {
            return Ok(Self::Tree(rest.into()));
        }
        if rest == "-" {
            return Ok(Self::Stdin);
        }
        match buf_input::correction(rest) {
            Some(correction) => Err(InvalidValue(correction)),
            None => Ok(Self::Path(rest.into())),
        }
    }
}

/// Formats the source as a command-line argument. A path with a leading hyphen gets `./`, so that a baseline
/// from untrusted settings, such as `--registry=URL`, cannot become an option in a suggested command.
impl fmt::Display for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_tree() {
            f.write_str("tree:")?;
        }
        match self {
            Self::Git {
                revision,
                path: None,
                ..
            } => write!(f, "git:{revision}"),
            Self::Path(_) => f.write_str(&self.origin().operand()),
            _ => f.write_str(&self.origin().argument()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(argument: &str) -> Source {
        argument.parse().expect("a source")
    }

    #[test]
    fn revisions() {
        let tags = |first: Option<&str>| Revision::Tags {
            first: first.map(Into::into),
            pattern: "v*".into(),
        };
        for (argument, expected) in [
            ("git:", Some(Revision::Index)),
            ("git:main", Some(Revision::Commit("main".into()))),
            (
                "git:main...",
                Some(Revision::MergeBase("main".into(), String::new())),
            ),
            (
                "tree:git:v1..v2",
                Some(Revision::Range("v1".into(), "v2".into())),
            ),
            ("git:v*", Some(tags(None))),
            ("git:v1.4..v*", Some(tags(Some("v1.4")))),
            ("git:main:", None),
            ("git::a b/c:d.proto", None),
            ("./git:main", None),
            ("tree:-", None),
            ("-", None),
            ("pulsar:shop/prod/orders", None),
            ("confluent::.eu:shop/money.proto", None),
        ] {
            assert_eq!(
                parse(argument).bare_revision(),
                expected.as_ref(),
                "{argument}"
            );
            assert_eq!(parse(argument).to_string(), argument);
        }
    }

    #[test]
    fn full_names_of_topics() {
        for topic in ["persistent://shop/prod/*", "non-persistent://shop/prod/a"] {
            assert_eq!(parse(topic), parse(&format!("pulsar:{topic}")));
        }
        assert!(parse("persistent:a.proto").path().is_some());
    }

    #[test]
    fn at_a_revision() {
        for (argument, expected) in [
            ("a.proto", "git::./a.proto"),
            ("../a.proto", "git::../a.proto"),
            ("/a.proto", "git::/a.proto"),
            ("tree:proto", "tree:git::./proto"),
            ("git:main:a.proto", "git:main:a.proto"),
            ("-", "-"),
        ] {
            assert_eq!(
                parse(argument).at_revision(&Revision::Index).to_string(),
                expected
            );
        }
    }

    #[test]
    fn under_a_directory() {
        for (base, argument, expected) in [
            ("", "proto/a.proto", "proto/a.proto"),
            (".", ".", "."),
            ("..", "tree:proto", "tree:../proto"),
            ("..", "git:main", "git:main"),
            ("..", "git:main:proto/a.proto", "git:main:proto/a.proto"),
            ("..", "git:main:./a.proto", "git:main:../a.proto"),
            ("sub", "git::../a.proto", "git::./sub/../a.proto"),
            ("..", "./a.proto", "../a.proto"),
            ("/x", "a.proto", "/x/a.proto"),
            ("..", "/abs/a.proto", "/abs/a.proto"),
        ] {
            assert_eq!(
                parse(argument).under(Path::new(base)).to_string(),
                expected,
                "{base} {argument}"
            );
        }
    }
}
