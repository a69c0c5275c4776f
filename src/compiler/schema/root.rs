//! Finds the root message of a stored schema by its name (contract, section 7).
//!
//! The name is not always the full name of the message: older clients stored aliases, which the
//! broker still accepts.

use regex_lite::{NoExpand, Regex};

use super::ids::{FileId, MessageId};
use super::pool::Pool;
use crate::wording;

impl Pool {
    /// Finds a root message. Fails if its file is missing, could not be linked or does not declare it.
    pub fn find_root(&self, file_name: &str, name: &str) -> Result<MessageId, String> {
        let Some(file) = self.file_named(file_name) else {
            let file_name = wording::cut(file_name);
            return Err(format!("the set has no root file `{file_name}`"));
        };
        if let Some(error) = &self[file].error {
            return Err(error.to_string());
        }
        self.find_root_in(file, name)
            .ok_or_else(|| format!("`{file_name}` has no message `{}`", wording::cut(name)))
    }

    /// Resolves a stored root name to a message in `file`.
    ///
    /// Two lookups are tried. The relative lookup resolves the name within the file's package. The
    /// legacy lookup, inherited from older clients, treats the package as a regular expression. If
    /// the expression is invalid, reaching the legacy lookup ends the search with `None`.
    pub fn find_root_in(&self, file: FileId, name: &str) -> Option<MessageId> {
        let package = &*self[file].package;

        // If the name starts with the package, the relative lookup comes first.
        if let Some(relative_name) = strip_package(name, package) {
            if let Some(root) = self.find_relative(file, relative_name) {
                return Some(root);
            }
            let package_pattern = Regex::new(package).ok()?;
            return self.find_legacy(file, name, &package_pattern);
        }

        // For a name without the package prefix, the legacy lookup comes first.
        let package_pattern = Regex::new(package).ok()?;
        self.find_legacy(file, name, &package_pattern)
            .or_else(|| self.find_relative(file, name))
    }

    /// Finds a message the way older clients did: remove the first match of the package from the
    /// name, then the first remaining dot.
    ///
    /// In package `a.b`, the names `.Order`, `aXb.Order` and `a.bOrder` all resolve to `a.b.Order`.
    fn find_legacy(&self, file: FileId, name: &str, package: &Regex) -> Option<MessageId> {
        let without_package = package.replace(name, NoExpand(""));
        let relative_name = without_package.replacen('.', "", 1);
        self.find_relative(file, &relative_name)
    }

    /// Finds a message in `file` by its package-relative name. Trailing dots are ignored.
    fn find_relative(&self, file: FileId, name: &str) -> Option<MessageId> {
        let name = name.trim_end_matches('.');
        let package = &*self[file].package;
        let full_name = if package.is_empty() {
            name.to_owned()
        } else {
            format!("{package}.{name}")
        };

        self.message_ids().find(|id| {
            let message = &self[*id];
            message.file == file && *message.name == *full_name
        })
    }
}

/// Strips the `package.` prefix from `name`, or returns `None` if it is absent. An empty package
/// always matches.
pub fn strip_package<'n>(name: &'n str, package: &str) -> Option<&'n str> {
    if package.is_empty() {
        return Some(name);
    }
    name.strip_prefix(package)?.strip_prefix('.')
}

#[cfg(test)]
mod tests {
    use crate::compiler::descriptor::{FileDescriptor, MessageDescriptor};
    use crate::compiler::link::{Declarations, link};

    #[test]
    fn an_invalid_regular_expression_only_fails_the_legacy_lookup() {
        let file = FileDescriptor {
            name: "a.proto".into(),
            package: "p(q".into(),
            messages: vec![MessageDescriptor {
                name: "Order".into(),
                ..MessageDescriptor::default()
            }],
            ..FileDescriptor::default()
        };
        let (pool, _) = link(vec![Declarations::from_descriptor(&file)], Some("a.proto"));
        let file = pool.file_named("a.proto").expect("the file");

        assert!(pool.find_root_in(file, "p(q.Order").is_some());
        assert_eq!(pool.find_root_in(file, "Order"), None);
    }
}
