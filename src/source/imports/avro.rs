//! Finds the `.avsc` files that a schema needs. Avro has no import statement: build tools parse several files together.

use std::cmp::Reverse;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use foldhash::HashSet;

use crate::avro::AvroNames;
use crate::model::Result;
use crate::pulsar::AvroFile;
use crate::source::avro_index::AvroIndex;
use crate::source::context::Context;
use crate::source::file_tree::FileTree;

/// The nearest files that define what a schema lacks, directly or indirectly. The `-I` directories come last. A type that no file
/// defines is reported when the schema is parsed.
pub fn avro_files(
    context: &Context<'_>,
    tree: &FileTree,
    path: &Path,
    text: &[u8],
) -> Result<Vec<AvroFile>> {
    let AvroNames {
        defined,
        mut missing,
    } = AvroNames::parse(text).unwrap_or_default();
    if missing.is_empty() {
        return Ok(Vec::new());
    }
    let (around, from) = around(context, tree, path)?;
    let mut indexes = vec![around];
    for directory in &context.inputs.proto_paths {
        indexes.push(context.avro_in_directory(directory)?);
    }
    let shared = |file: &Path| {
        file.iter()
            .zip(&from)
            .take_while(|(one, other)| one == other)
            .count()
    };
    let distance = |file: &&PathBuf| (Reverse(shared(file)), file.iter().count());
    let mut known: HashSet<&String> = defined.iter().collect();
    let (mut imports, mut size) = (Vec::new(), 0);
    let (user, max_size) = (tree.origin(path), context.inputs.max_size);
    while let Some(name) = missing.pop() {
        let found = indexes
            .iter()
            .find_map(|it| Some((it, it.defining(&name).min_by_key(distance)?)));
        let Some((index, file)) = found.filter(|_| !known.contains(&name)) else {
            continue;
        };
        known.extend(&index.files[file].defined);
        missing.extend_from_slice(&index.files[file].missing);
        let (origin, bytes) = index.import(file, &user, max_size)?;
        size += bytes.len() as u64;
        max_size.check(size, &user)?;
        imports.push(AvroFile::new(origin, bytes));
    }
    Ok(imports)
}

/// The index of the repository that has a file, or else that of its directory, and the path of the file there.
fn around(context: &Context<'_>, tree: &FileTree, path: &Path) -> Result<(Rc<AvroIndex>, PathBuf)> {
    if let Some(snapshot) = tree.snapshot() {
        return Ok((
            context.avro_in_git(&snapshot.repository, Some(snapshot))?,
            path.to_owned(),
        ));
    }
    if let Some((repository, inside)) = context.repositories.try_locate(path)? {
        let index = context.avro_in_git(&repository, None)?;
        if index.files.contains_key(&inside) {
            return Ok((index, inside));
        }
    }
    let directory = Path::new(".").join(path.parent().unwrap_or(path));
    Ok((
        context.avro_in_directory(&directory)?,
        path.file_name().unwrap_or_default().into(),
    ))
}
