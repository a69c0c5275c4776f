//! Keeps the errors of a set by file, so that one broken file does not stop the comparison of the others.

use std::cell::LazyCell;
use std::collections::BTreeMap;
use std::sync::Arc;

use foldhash::HashSet;

use super::FileSet;
use crate::compiler::OPTION_FILES;
use crate::compiler::schema::{Import, LinkError};
use crate::model::{ErrorKind, InputError, Origin};

/// The maximum number of errors reported per input.
pub const MAX_ERRORS: usize = 100;

/// A file that cannot be compared.
#[derive(Debug)]
pub struct BrokenFile {
    pub name: Arc<str>,
    /// The errors, in source order.
    pub errors: Vec<InputError>,
}

impl FileSet {
    /// Records parse and link errors. Call this after setting `texts`, which are needed to locate the
    /// errors.
    ///
    /// Each link error is paired with any help about its imports, which takes precedence over the linker's.
    pub fn add_errors(
        &mut self,
        unparsed: Vec<BrokenFile>,
        link_errors: Vec<(&LinkError, Option<String>)>,
        input: &Origin,
    ) {
        let mut errors_by_file: BTreeMap<Arc<str>, Vec<InputError>> = unparsed
            .into_iter()
            .map(|file| (file.name, file.errors))
            .collect();

        let users_of_dependencies = LazyCell::new(|| self.users_of_dependencies());
        for (error, help) in link_errors {
            // Past the reporting limit, keep only one error per file. Dropping all of them would
            // make the file look valid.
            let has_many_files = errors_by_file.len() > MAX_ERRORS;
            let errors = errors_by_file.entry(Arc::clone(&error.file)).or_default();
            if errors.is_empty() || !has_many_files {
                errors.push(InputError {
                    may_be_from_dependency: error.undeclared_type.is_some()
                        && users_of_dependencies.contains(&*error.file),
                    help: help.or_else(|| error.help.clone()),
                    ..self.to_input_error(error, input)
                });
            }
        }
        drop(users_of_dependencies);

        for (name, mut errors) in errors_by_file {
            errors.sort_by_key(|error| {
                let location = error.location.as_ref()?;
                Some((location.line, location.column))
            });
            self.broken.push(BrokenFile { name, errors });
        }
    }

    /// Converts and locates a link error, without help. If no location is available, prefixes the message with
    /// the file name.
    ///
    /// The source info of a descriptor set is not used, because the error must name the set to rebuild.
    fn to_input_error(&self, error: &LinkError, input: &Origin) -> InputError {
        let text = self.texts.get(&error.file);
        let location = text.and_then(|text| text.locate(&error.path));
        let message = match location {
            Some(_) => error.message.clone(),
            None => error.to_string(),
        };

        InputError {
            location,
            ..InputError::new(ErrorKind::InvalidSchema, input, message)
        }
    }

    /// Returns the production files that import, directly or not, a file on disk that is not part of the
    /// input. Such a dependency is in today's state, even if the input is an old commit.
    fn users_of_dependencies(&self) -> HashSet<&str> {
        let is_dependency = |import: &Import| {
            let text = self.texts.get(&import.path);
            text.is_some_and(|text| !text.origin.is_in_git())
                && !self.has_own_file(&import.path)
                && !OPTION_FILES
                    .iter()
                    .any(|known| *known.path == *import.written)
        };

        // Each file comes after its imports.
        let imported_by_production = self.imported_by_production();
        let mut users = HashSet::default();
        for file in &self.pool.files {
            let mut imports = file.imports.iter();
            if (!file.is_test_or_third_party() || imported_by_production.contains(&*file.name))
                && imports.any(|import| is_dependency(import) || users.contains(&*import.path))
            {
                users.insert(&*file.name);
            }
        }
        users
    }

    /// Returns the files that cannot be compared, sorted by name.
    pub fn broken(&self) -> &[BrokenFile] {
        &self.broken
    }

    pub fn is_broken(&self, name: &str) -> bool {
        self.broken
            .binary_search_by(|file| (*file.name).cmp(name))
            .is_ok()
    }

    /// Returns up to [`MAX_ERRORS`] errors across all files, followed by a count of any that were
    /// omitted.
    pub fn errors(&self) -> Vec<InputError> {
        let mut remaining = self.broken.iter().flat_map(|file| &file.errors);
        let mut errors: Vec<InputError> = remaining.by_ref().take(MAX_ERRORS).cloned().collect();

        if let Some(first_omitted) = remaining.next() {
            let message = format!("and {} more", 1 + remaining.count());
            errors.push(InputError::new(
                first_omitted.kind,
                &first_omitted.input,
                message,
            ));
        }
        errors
    }
}
