//! Finds the schemas that no subject checks. Without a notice, a new directory could break anything and pass.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashSet;

use super::argument::Source;
use super::context::Context;
use super::environment::Environment;
use super::input::Content;
use super::inputs::Inputs;
use super::paths::{is_avro, repository_top};
use super::proposed;
use crate::model::{ErrorKind, Result};
use crate::protobuf::schema::FileId;

/// The schemas of the repository below `base` that are neither in `read` nor excluded, as paths from `base`. A directory in `read`
/// covers the Avro files below it. Settings that another repository shares with this one have no schemas of their own.
pub fn unread_schemas(
    base: &Path,
    read: &[PathBuf],
    exclude: &[String],
    environment: &Environment,
) -> Result<Vec<String>> {
    let inputs = Inputs { environment: environment.clone(), ..Inputs::default() };
    let context = Context::new(&inputs);
    let base = Path::new(".").join(base);
    let is_shared = repository_top(Path::new(".")).is_some_and(|here| Some(here) != repository_top(&base));
    let found = if is_shared { None } else { context.repositories.around(&base)? };
    let Some((repository, directory)) = found else { return Ok(Vec::new()) };

    let read: HashSet<PathBuf> = read.iter().filter_map(|path| repository.inside(path)).collect();
    let sources = repository.sources()?;
    let sources =
        sources.below(&directory.to_string_lossy()).unwrap_or_default().into_iter().map(|(name, _)| name);
    let mut unread: Vec<String> = sources.filter(|name| !read.contains(&directory.join(name))).collect();
    if !unread.is_empty() && !exclude.is_empty() {
        let excluded = excluded(&context, base, exclude)?;
        unread.retain(|name| !excluded.contains(&**name));
    }
    let files = repository.files(None)?;
    let avro = files.below(&directory).map(Path::new).filter(|file| is_avro(file));
    let avro = avro.filter(|file| !file.ancestors().any(|above| read.contains(above)));
    unread.extend(avro.map(|file| file.strip_prefix(&directory).unwrap_or(file).display().to_string()));
    Ok(unread)
}

/// The names of the sources in a directory that patterns exclude. Only their texts tell their packages.
fn excluded(context: &Context<'_>, directory: PathBuf, patterns: &[String]) -> Result<HashSet<Arc<str>>> {
    let source = Source::Tree(directory);
    let mut files = match proposed::read(context, &source).into_only(&source.origin()).content {
        Ok(Content::Files(files)) => files,
        Err(mut errors) if matches!(errors[0].kind, ErrorKind::Git | ErrorKind::Unreadable) => {
            return Err(errors.remove(0));
        }
        _ => return Ok(HashSet::default()),
    };
    if let Some(files) = Arc::get_mut(&mut files) {
        files.exclude(patterns);
    }
    let all = (0..).map(FileId).zip(&files.pool().files);
    Ok(all.filter(|(id, _)| files.is_excluded(*id)).map(|(_, file)| Arc::clone(&file.name)).collect())
}
