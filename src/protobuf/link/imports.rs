//! Orders files by their imports, and finds out whose names each file can use.

use foldhash::{HashMap, HashMapExt};
use itertools::Itertools;

use super::declare::Declarations;
use crate::protobuf::schema::element::index;
use crate::protobuf::schema::{Import, ImportKind, LinkError, to_u32};

/// How often `import public` is followed for all files together. Long chains would take quadratic time and memory.
const MAX_PUBLIC_IMPORTS: usize = 5_000_000;

/// Sorts the root file and its imports, or all files if there is no root, so that imports come first. Of several files
/// with the same name, the last one counts. Files with a missing import or an import cycle get an error.
pub(super) fn sort(mut files: Vec<Declarations>, root: Option<&str>) -> Vec<Declarations> {
    let by_name: HashMap<&str, usize> = files.iter().map(Declarations::name).zip(0..).collect();
    let roots: Vec<usize> = match root {
        Some(root) => by_name.get(root).copied().into_iter().collect(),
        None => (0..files.len())
            .filter(|at| by_name[files[*at].name()] == *at)
            .collect(),
    };
    // A topic's schema does not contain files from `import option`, which come last in the list of imports.
    let is_used = |import: &&Import| import.kind != ImportKind::Option || root.is_none();
    let mut order = Vec::with_capacity(files.len());
    let mut errors: HashMap<usize, LinkError> = HashMap::new();
    // `None` until a file is reached, and then whether it is already in `order`.
    let mut is_sorted: Vec<Option<bool>> = vec![None; files.len()];
    // Chains of imports can be too long for recursion. Each file comes with the index of its next import.
    let mut open: Vec<(usize, usize)> = Vec::new();
    for root in roots {
        if is_sorted[root].is_none() {
            is_sorted[root] = Some(false);
            open.push((root, 0));
        }
        while let Some((file, next)) = open.last_mut() {
            let (file, at) = (*file, *next);
            *next += 1;
            let import = files[file].file.imports.get(at).filter(is_used);
            let Some(Import {
                path: import,
                kind,
                is_missing,
                ..
            }) = import
            else {
                is_sorted[file] = Some(true);
                order.push(file);
                open.pop();
                continue;
            };
            let error =
                |message| LinkError::new(files[file].name(), vec![3, index(to_u32(at))], message);
            let error = match by_name
                .get(&**import)
                .map(|import| (*import, is_sorted[*import]))
            {
                _ if *is_missing => continue,
                Some((_, Some(true))) => continue,
                Some((import, None)) => {
                    is_sorted[import] = Some(false);
                    open.push((import, 0));
                    continue;
                }
                _ if *kind == ImportKind::Option => continue,
                Some((import, _)) if import == file => error("imports itself".to_owned()),
                Some(_) => error(format!("imports `{import}`, which imports it in turn")),
                None => error(format!("import `{import}` is missing"))
                    .help("add the file to the descriptor set: `protoc --include_imports` does"),
            };
            errors.entry(file).or_insert(error);
        }
    }
    for (file, error) in errors {
        files[file].errors.push(error);
    }
    let mut files = files.into_iter().map(Some).collect_vec();
    order
        .into_iter()
        .filter_map(|at| files[at].take())
        .collect()
}

/// Returns two lists for each of the sorted files: its imports, and the files whose names it can use, in ascending
/// order. These are its imports and everything that they import publicly.
pub(super) fn visible_files(files: &mut [Declarations]) -> (Vec<Vec<u32>>, Vec<Vec<u32>>) {
    let by_name: HashMap<&str, u32> = files.iter().map(Declarations::name).zip(0..).collect();
    let (mut imports, mut visible) = (
        Vec::with_capacity(files.len()),
        Vec::with_capacity(files.len()),
    );
    let mut public: Vec<Vec<u32>> = Vec::with_capacity(files.len());
    let mut last_seen_by = vec![u32::MAX; files.len()];
    let (mut steps, mut too_many) = (0, Vec::new());
    for (own, file) in (0..).zip(&*files) {
        let (mut all, mut public_imports) = (Vec::new(), Vec::new());
        for import in file.file.imports.iter().filter(|import| !import.is_missing) {
            // In a cycle, some imports come later. Such files are not linked.
            let at = by_name
                .get(&*import.path)
                .filter(|at| **at < own && import.kind != ImportKind::Option);
            all.extend(at);
            public_imports.extend(at.filter(|_| import.kind == ImportKind::Public));
        }
        let (mut queue, mut seen) = (all.clone(), Vec::with_capacity(all.len()));
        while let Some(at) = queue.pop() {
            if std::mem::replace(&mut last_seen_by[at as usize], own) != own {
                seen.push(at);
                let more = &public[at as usize];
                steps += more.len();
                if steps > MAX_PUBLIC_IMPORTS && !more.is_empty() {
                    too_many.push(own);
                    break;
                }
                queue.extend(more);
            }
        }
        seen.sort_unstable();
        imports.push(all);
        visible.push(seen);
        public.push(public_imports);
    }
    for at in too_many {
        let Declarations { file, errors, .. } = &mut files[at as usize];
        let error = LinkError::new(
            &file.name,
            vec![3, 0],
            "the chains of `import public` are too long",
        );
        errors.push(error.help("import the files directly"));
    }
    (imports, visible)
}
