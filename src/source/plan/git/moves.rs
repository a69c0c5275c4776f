//! Finds the files outside a checked path that must take part in matching.
//!
//! If `Money` moves from `api/` to `common/`, `check api` must read its new file, or it would report
//! `Money` as removed. The checked path therefore limits which findings are shown, but not where types are
//! looked for. Only a changed file can be the origin or the destination of a move, so no other file is
//! read.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use itertools::Itertools;

use crate::lang::avro::AvroInJson;
use crate::lang::{Language, is_schema};
use crate::model::{ErrorKind, OldNew, Result, with_slashes};
use crate::source::context::LoadContext;
use crate::vfs::{FileChange, MaxSize, TreeDiff, TreePath, cached};
use crate::wording::simple_name;

/// How many earlier states of a file [`is_saved_from`] reads, newest first.
const MAX_STATES: usize = 200;

/// Returns the changed files outside `checked` that types may have moved to or from: those that lost a
/// type while `checked` gained one, or the reverse. Also returns those that lost a copy of a type that
/// `checked` lost too, symlinks into `checked`, and the added namesakes of its deleted files.
pub fn crossing_files(
    context: &LoadContext<'_>,
    diff: &TreeDiff,
    checked: &Path,
    json: &AvroInJson,
) -> Result<Vec<PathBuf>> {
    let inside = diff.files.below(checked);
    let deleted_names: BTreeSet<_> = inside
        .filter(|(file, _)| diff.files.is_deleted(file))
        .map(|(file, _)| file.file_name())
        .collect();

    let mut crossing = Vec::new();
    for language in Language::all() {
        let is_relevant = |file: &Path| {
            Language::of_schema(file) == language
                && (is_schema(file) || json.contains(&diff.roots.new.join(file)))
        };
        let changed = diff.files.all().map(|(file, _)| file);
        let mut outside = changed
            .filter(|file| !file.starts_with(checked) && is_relevant(file))
            .collect_vec();
        // A file that only has options or imports moves without any type.
        crossing.extend(
            outside
                .extract_if(.., |file| {
                    diff.files.is_added(file) && deleted_names.contains(&file.file_name())
                })
                .map(Path::to_owned),
        );
        if outside.is_empty() {
            continue;
        }

        let total = TypeFlow::total(context, diff, |file| {
            file.starts_with(checked) && is_relevant(file)
        })?;
        if total.gained.is_empty() && total.lost.is_empty() {
            continue;
        }
        for file in outside {
            // A move can leave a symlink at the old path. A scan reads through the symlink, and so would
            // not see that the file lost its types.
            if leads_into(diff, file, checked)
                || TypeFlow::scan(context, diff, file)?.may_be_related_to(&total)
            {
                crossing.push(file.to_owned());
            }
        }
    }
    Ok(crossing)
}

/// Whether the new version of `path` is at or below `target`, once symlinks are resolved.
fn leads_into(diff: &TreeDiff, path: &Path, target: &Path) -> bool {
    let target = diff.roots.new.join(target).location();
    let locations = diff.roots.new.join(path).locations();
    locations
        .iter()
        .any(|location| location.starts_with(&target))
}

/// What became of a path whose files git found at another one.
pub enum PathMove {
    /// The new path takes the place of the old one.
    Whole,
    /// Files stayed behind, copies from elsewhere were merged in, or the new path is only a symlink.
    Partial {
        /// Whether the old path has changes that the new one does not show.
        needs_own_job: bool,
    },
}

/// Classifies an apparent move between two paths by the types that they lost and gained.
pub fn classify_move(
    context: &LoadContext<'_>,
    diff: &TreeDiff,
    paths: OldNew<&Path>,
) -> Result<PathMove> {
    let [old, new] = [paths.old, paths.new].map(|path| diff.roots.new.join(path));
    let is_symlink_to_old = new.locations().contains(&old.location());
    if is_symlink_to_old {
        let needs_own_job = diff.files.below(paths.old).next().is_some();
        return Ok(PathMove::Partial { needs_own_job });
    }

    let is_old = |file: &Path| file.starts_with(paths.old);
    let is_new = |file: &Path| file.starts_with(paths.new);
    let flow = |is_counted: &dyn Fn(&Path) -> bool| {
        TypeFlow::total(context, diff, |file| is_schema(file) && is_counted(file))
    };
    let gained = flow(&is_new)?.gained;
    let lost = flow(&|file| is_old(file) && !is_new(file))?.lost;
    let deleted = flow(&|file| !is_old(file) && !is_new(file))?.gone();
    let gained_outside = flow(&|file| !is_new(file))?.gained;

    // A merge: `a/` and `b/` each had a copy of a type, and `c/` replaces both. A split: some files of
    // `a/` moved to `c/`, and others stayed or moved to `d/`. In both cases, `a/` is not simply the old version of `c/`.
    let is_merge = !(&lost & &gained).is_disjoint(&deleted);
    let is_split = !(&lost - &gained).is_disjoint(&gained_outside)
        || (!lost.is_empty() && leaves_protobuf_behind(diff, paths)?);
    if !is_merge && !is_split {
        return Ok(PathMove::Whole);
    }
    Ok(PathMove::Partial {
        needs_own_job: !lost.is_subset(&gained),
    })
}

/// Whether a Protobuf file is still in the old directory, and would seem removed from the new one.
/// Avro types are always matched in the whole repository.
fn leaves_protobuf_behind(diff: &TreeDiff, paths: OldNew<&Path>) -> Result<bool> {
    let old = diff.roots.old.join(paths.old);
    let kept = diff.roots.new.join(paths.old);
    let new = diff.roots.new.join(paths.new);
    if !old.is_dir()? {
        return Ok(false);
    }
    for file in old.tree.files_below(&old.path)? {
        if Language::Protobuf.owns(&file.name)
            && kept.join(&file.name).exists()?
            && !diff.files.is_deleted(&paths.old.join(&file.name))
            && !new.join(&file.name).exists()?
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns the files outside `checked` that an import could confuse with each other.
///
/// Suppose that a branch edits `lib/money.proto` and adds `other/money.proto`. Then `import "money.proto"`
/// may resolve to a different file than before, so both must take part in matching. This applies to each
/// file name that at least two changed files now have, if one file with that name was added, and another
/// was edited or deleted.
pub fn rival_imports(diff: &TreeDiff, checked: &Path) -> Vec<PathBuf> {
    let schemas = diff.files.all().filter(|(file, _)| is_schema(file));
    let by_name = schemas.into_group_map_by(|(file, _)| file.file_name());
    let mut rivals = Vec::new();
    for files in by_name.values() {
        let count = |wanted| files.iter().filter(|(_, change)| *change == wanted).count();
        let added = count(FileChange::Added);
        if 0 < added && added < files.len() && added + count(FileChange::Edited) > 1 {
            rivals.extend(files.iter().map(|(file, _)| file.to_path_buf()));
        }
    }
    rivals.retain(|file| !file.starts_with(checked));
    rivals
}

/// The type names that one or more files gained and lost between two versions.
#[derive(Default)]
pub struct TypeFlow {
    pub gained: BTreeSet<String>,
    pub lost: BTreeSet<String>,
}

impl TypeFlow {
    /// Whether one side lost a type while the other gained one, or both lost a copy of the same type. A
    /// gained type need not have the name of the lost one, because a move can also rename it.
    fn may_be_related_to(&self, other: &Self) -> bool {
        let feeds = |from: &Self, to: &Self| !from.lost.is_empty() && !to.gained.is_empty();
        feeds(self, other) || feeds(other, self) || !self.lost.is_disjoint(&other.lost)
    }

    /// Returns the names that were lost, and did not move to another of the files.
    pub fn gone(&self) -> BTreeSet<String> {
        &self.lost - &self.gained
    }

    /// Adds up the changed schemas that match `is_counted`.
    pub fn total(
        context: &LoadContext<'_>,
        diff: &TreeDiff,
        is_counted: impl Fn(&Path) -> bool,
    ) -> Result<Self> {
        let mut total = Self::default();
        for (file, _) in diff.files.all().filter(|(file, _)| is_counted(file)) {
            let flow = Self::scan(context, diff, file)?;
            total.gained.extend(flow.gained);
            total.lost.extend(flow.lost);
        }
        Ok(total)
    }

    pub fn scan(context: &LoadContext<'_>, diff: &TreeDiff, file: &Path) -> Result<Self> {
        // A file can be readable in a version that does not count it.
        let mut names = OldNew::<Arc<BTreeSet<String>>>::default();
        if !diff.files.is_added(file) {
            names.old = movable_names(context, &diff.roots.old.join(file))?;
        }
        if !diff.files.is_deleted(file) {
            names.new = movable_names(context, &diff.roots.new.join(file))?;
        }
        let OldNew { old, new } = names;
        Ok(Self {
            gained: &*new - &*old,
            lost: &*old - &*new,
        })
    }
}

/// Whether one of the `roots`, which can be simple names, means the type with this full `name`.
pub fn is_one_of(roots: &[String], name: &str) -> bool {
    let mut roots = roots.iter();
    roots.any(|root| root == name || root == simple_name(name))
}

/// Returns the [names](Language::scan_movable_names) in a schema. Fails as [`read_for_scan`] does.
pub fn movable_names(context: &LoadContext<'_>, file: &TreePath) -> Result<Arc<BTreeSet<String>>> {
    let scan = || {
        let text = read_for_scan(context, file)?;
        let names = Language::of_schema(&file.path).scan_movable_names(&file.path, &text);
        Ok(Arc::new(BTreeSet::from_iter(names)))
    };
    match file.tree.blob_key(&file.path) {
        Some(key) => cached(&context.movable_names, &key, scan),
        None => scan(),
    }
}

/// Whether `copy` declares what its `source` does, or did in an earlier commit, as a release that is saved from its tag does.
pub fn is_saved_from(
    context: &LoadContext<'_>,
    copy: &TreePath,
    source: &TreePath,
) -> Result<bool> {
    let language = Language::of_schema(&source.path);
    let declarations = |text: Vec<u8>| language.scan_fingerprint(&source.path, &text);
    let saved = declarations(read_for_scan(context, copy)?);
    if declarations(read_for_scan(context, source)?) == saved {
        return Ok(true);
    }

    let Some(tracked) = source.tree.track(&source.path)? else {
        return Ok(false);
    };
    let (repository, Some(commit)) = (&tracked.repository, tracked.commit_id()?) else {
        return Ok(false);
    };
    let log = repository.log_of_files(&commit, &[&with_slashes(&tracked.path)])?;
    let files = log.iter().flat_map(|commit| &commit.files).take(MAX_STATES);
    // A state that cannot be read, as in a partial clone, is no evidence.
    let mut texts = files.filter_map(|file| repository.content(file.ids.new.as_ref()?).ok());
    Ok(texts.any(|text| declarations(text) == saved))
}

/// Returns the package or namespace of a source file. An unreadable file has none.
pub fn namespace_of(file: &TreePath, max_size: MaxSize) -> String {
    let text = file.read(max_size).unwrap_or_default();
    Language::of_schema(&file.path).scan_namespace(&file.path, &text)
}

/// Reads a file, and only fails if git does. After another error, the text is empty: the file is missing, or
/// the job that checks it reports the error.
pub fn read_for_scan(context: &LoadContext<'_>, file: &TreePath) -> Result<Vec<u8>> {
    match file.read(context.inputs.max_size) {
        Err(error) if error.kind != ErrorKind::Git => Ok(Vec::new()),
        read => read,
    }
}

/// Ignores an error in a partial clone, which is expected to lack the files outside its sparse checkout.
/// Such a file stands in for nothing, and loading adds a note about it.
pub fn unless_unfetched<T: Default>(top: &TreePath, result: Result<T>) -> Result<T> {
    if result.is_err() && top.tree.explain_unfetched(&top.path, 1)?.is_some() {
        return Ok(T::default());
    }
    result
}
