//! Finds root messages by their stored names, including the aliases of older clients (contract, section 7).

use regex_lite::Regex;

use super::pool::{FileId, MessageId, Pool};

impl Pool {
    /// Finds the message in a file that a stored root name refers to.
    pub fn find_root_in(&self, file: FileId, name: &str) -> Option<MessageId> {
        let package = &*self[file].package;
        // Older clients treat the package as a regular expression. If it is not a valid one, the search ends when it
        // gets to their lookup.
        let pattern = || Regex::new(package).ok();
        let without_package = match package {
            "" => Some(name),
            _ => name
                .strip_prefix(package)
                .and_then(|rest| rest.strip_prefix('.')),
        };
        match without_package {
            Some(rest) => self
                .find_relative(file, rest)
                .or_else(|| self.find_legacy(file, name, &pattern()?)),
            None => self
                .find_legacy(file, name, &pattern()?)
                .or_else(|| self.find_relative(file, name)),
        }
    }

    /// Finds a message by the name that older clients stored: the full name without the first match of the package,
    /// and without the first dot of the rest.
    fn find_legacy(&self, file: FileId, name: &str, package: &Regex) -> Option<MessageId> {
        self.find_relative(
            file,
            &package
                .replace(name, regex_lite::NoExpand(""))
                .replacen('.', "", 1),
        )
    }

    /// Finds a message by its name within the file's package.
    fn find_relative(&self, file: FileId, name: &str) -> Option<MessageId> {
        let name = name.trim_end_matches('.');
        let package = &*self[file].package;
        let full = if package.is_empty() {
            name.to_owned()
        } else {
            format!("{package}.{name}")
        };
        self.message_ids()
            .find(|id| self[*id].file == file && *self[*id].name == *full)
    }
}

#[cfg(test)]
mod tests {
    use crate::protobuf::descriptor::{FileDescriptor, MessageDescriptor};
    use crate::protobuf::link::{Declarations, link};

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
