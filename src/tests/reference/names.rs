//! Section 7: resolves names.

use super::facts::Types;
use crate::compiler::descriptor::FileDescriptor;

/// Resolves a type name used in `message` to its full name, if the type is visible from `file`.
pub(super) fn full(
    name: &str,
    message: &str,
    file: &FileDescriptor<'_>,
    reached: &[&FileDescriptor<'_>],
    types: &Types<'_, '_>,
) -> Option<String> {
    let seen = seen(file, reached);
    let is_type = |name: &str| {
        types
            .file_of(name)
            .is_some_and(|file| seen.iter().any(|visible| visible.name == file.name))
    };
    let resolved = |name: &str| is_type(name).then(|| name.to_owned());
    if let Some(whole) = name.strip_prefix('.') {
        return resolved(whole);
    }
    let is_hit = |name: &str| {
        is_type(name)
            || seen.iter().any(|file| is_service(file, name))
            || seen.iter().any(|file| {
                self::seen(file, reached)
                    .iter()
                    .any(|visible| is_package(visible, name))
            })
    };
    let first = name.split('.').next()?;
    // Search outwards. The first scope that contains the name's first component wins.
    let mut scope = message;
    loop {
        if is_hit(&format!("{scope}.{first}")) {
            return resolved(&format!("{scope}.{name}"));
        }
        match scope.rsplit_once('.') {
            Some((outer, _)) => scope = outer,
            None => return resolved(name),
        }
    }
}

/// A file, its imports, and their public imports.
fn seen<'f, 'a>(
    file: &'f FileDescriptor<'a>,
    reached: &[&'f FileDescriptor<'a>],
) -> Vec<&'f FileDescriptor<'a>> {
    let named = |name: &str| reached.iter().copied().find(|file| file.name == name);
    let mut out = vec![file];
    let mut open: Vec<&str> = file.dependencies.iter().map(|import| &**import).collect();
    while let Some(import) = open.pop() {
        let Some(found) =
            named(import).filter(|file| out.iter().all(|known| known.name != file.name))
        else {
            continue;
        };
        out.push(found);
        let public = found
            .public_dependencies
            .iter()
            .filter_map(|index| usize::try_from(*index).ok());
        open.extend(
            public
                .filter_map(|index| found.dependencies.get(index))
                .map(|import| &**import),
        );
    }
    out
}

fn is_service(file: &FileDescriptor<'_>, name: &str) -> bool {
    let inside = match &*file.package {
        "" => Some(name),
        package => name
            .strip_prefix(package)
            .and_then(|rest| rest.strip_prefix('.')),
    };
    file.services
        .iter()
        .any(|service| inside == Some(&*service.name))
}

/// Whether `name` is the file's package or a parent package.
fn is_package(file: &FileDescriptor<'_>, name: &str) -> bool {
    file.package
        .strip_prefix(name)
        .is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}
