//! Reads the earlier texts of files, along the first parents of a commit.

use std::collections::BTreeMap;
use std::path::Path;
use std::rc::Rc;

use super::changes::ChangedPath;
use super::objects::EntryKind;
use super::repository::Repository;
use crate::model::{ErrorKind, Result};
use crate::source::max_size::MaxSize;

/// How many earlier versions of one file are read.
const MAX_VERSIONS: usize = 200;

/// How many bytes of earlier versions are read for all files together.
const MAX_BYTES: usize = 64 << 20;

/// How many paths one git command gets.
const MAX_PATHS: usize = 200;

/// The text of a file before a commit changed it.
pub struct EarlierText {
    /// The path that the file has today.
    pub file: Rc<str>,
    /// The start of the id of the commit.
    pub commit: String,
    pub text: Vec<u8>,
}

/// A file that is followed.
#[derive(Clone)]
struct Followed {
    today: Rc<str>,
    versions: usize,
}

/// Files by their paths in one commit.
type Files = BTreeMap<String, Followed>;

impl Repository {
    /// The versions of some files before a commit, the newest of each file first. Files are followed to their old paths. A shallow
    /// or partial clone has fewer versions.
    pub fn earlier_versions(
        self: &Rc<Self>,
        commit: &str,
        paths: &[&str],
    ) -> Result<Vec<EarlierText>> {
        let followed = |path: &&str| {
            (
                (*path).to_owned(),
                Followed {
                    today: (*path).into(),
                    versions: 0,
                },
            )
        };
        let chunks = paths
            .chunks(MAX_PATHS)
            .map(|paths| (commit.to_owned(), paths.iter().map(followed).collect()));
        let mut log = Log {
            repository: self,
            open: chunks.collect(),
            found: Vec::new(),
            bytes: 0,
        };
        while let Some((commit, files)) = log.open.pop() {
            match log.read(&commit, files) {
                Err(error) if error.kind == ErrorKind::TooLarge || self.is_partial()? => {}
                result => result?,
            }
        }
        Ok(log.found)
    }
}

struct Log<'r> {
    repository: &'r Rc<Repository>,
    /// The commits to start at.
    open: Vec<(String, Files)>,
    found: Vec<EarlierText>,
    bytes: usize,
}

impl Log<'_> {
    fn read(&mut self, commit: &str, mut files: Files) -> Result<()> {
        let options = [
            "--first-parent",
            "-m",
            "--raw",
            "--no-abbrev",
            "--no-renames",
            "--no-follow",
        ];
        let format = ["--no-show-signature", "-z", "--format=%H %P"];
        let mut args = [
            &["log"][..],
            &options,
            &format,
            &["--end-of-options", commit, "--"],
        ]
        .concat();
        args.extend(files.keys().map(String::as_str));
        let output = self.repository.output(&args)?;
        // Each commit is a line of ids, and then the facts and the path of each file.
        let (mut parts, mut ids) = (output.split('\0'), Vec::new());
        while let Some(part) = parts
            .next()
            .filter(|_| !files.is_empty() && self.bytes < MAX_BYTES)
        {
            if !part.trim_start().starts_with(':') {
                ids = part.split_whitespace().collect();
            } else if let (Some(change), [commit, parent, ..]) = (
                parts.next().and_then(|it| ChangedPath::parse(part, it)),
                &ids[..],
            ) {
                self.add(change, [commit, parent], &mut files)?;
            }
        }
        Ok(())
    }

    fn add(
        &mut self,
        changed: ChangedPath,
        [commit, parent]: [&str; 2],
        files: &mut Files,
    ) -> Result<()> {
        let ChangedPath { path, kinds, ids } = changed;
        let (repository, Some(mut file)) = (self.repository, files.remove(&path)) else {
            return Ok(());
        };
        let (mut id, mut moved_from) = (ids.old, None);
        if kinds.old.is_none() {
            let [old, new] = [parent, commit].map(|commit| repository.snapshot(commit, commit));
            let (old, renames) = (old.clone()?, old?.renames(Some(&new?))?);
            let Some([from, _]) = renames.into_iter().find(|[_, to]| to == Path::new(&path)) else {
                // The file may have been deleted earlier, and restored here.
                files.insert(path, file);
                return Ok(());
            };
            let Some(old_id) = old.id(&from)? else {
                return Ok(());
            };
            (id, moved_from) = (
                old_id.to_string(),
                Some(from.to_string_lossy().into_owned()),
            );
        } else if kinds.old != Some(EntryKind::File) {
            return Ok(());
        }
        let text = repository.object(&id, || repository.origin(), MaxSize::default())?;
        (self.bytes, file.versions) = (self.bytes + text.len(), file.versions + 1);
        self.found.push(EarlierText {
            file: Rc::clone(&file.today),
            commit: format!("{commit:.7}"),
            text,
        });
        match moved_from {
            _ if file.versions == MAX_VERSIONS => {}
            Some(from) => match self.open.iter_mut().find(|(start, _)| start == parent) {
                Some((_, files)) if files.len() < MAX_PATHS => _ = files.insert(from, file),
                _ => self
                    .open
                    .push((parent.to_owned(), Files::from([(from, file)]))),
            },
            None => _ = files.insert(path, file),
        }
        Ok(())
    }
}
