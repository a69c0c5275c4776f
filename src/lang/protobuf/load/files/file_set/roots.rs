//! Finds the root message of a set: the one that a topic carries.

use std::hash::Hash;

use itertools::Itertools;

use super::FileSet;
use crate::compiler::schema::{Message, MessageId};
use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::wording;

impl FileSet {
    /// Returns the root candidates: the top-level messages in [`Self::top_files`].
    pub fn roots(&self) -> Vec<MessageId> {
        self.top_files()
            .iter()
            .flat_map(|file| self.pool.top_level_messages(*file))
            .unique_by(|id| self.identity(*id))
            .collect()
    }

    /// Returns a key that a message shares only with itself, seen through a symlink.
    fn identity(&self, id: MessageId) -> impl Clone + Eq + Hash {
        let Message { name, file, .. } = &self.pool[id];
        (name, self.path(*file).unwrap_or(&self.pool[*file].name))
    }

    /// Finds a root message by its full name or by an alias that the broker accepts, such as
    /// `Order` or `.Order` for `shop.Order`. Defaults to the only top-level message.
    ///
    /// # Errors
    ///
    /// Fails if the message does not exist or is declared in two input files, or if `name` is
    /// `None` and there is not exactly one candidate.
    pub fn root(&self, name: Option<&str>, input: &Origin) -> Result<MessageId> {
        let Some(name) = name else {
            return self.only_root(input);
        };
        if let Some(message) = self.message_named(name, input)? {
            return Ok(message);
        }

        // No message has this full name, so try it as an alias.
        for file in self.top_files() {
            if let Some(message) = self.pool.find_root_in(file, name) {
                return Ok(message);
            }
        }
        Err(self.unknown_root_error(name, input))
    }

    /// Looks up a message by full name, ignoring map entries and preferring input files over
    /// imports. Fails if two input files declare it.
    fn message_named(&self, name: &str, input: &Origin) -> Result<Option<MessageId>> {
        let pool = &*self.pool;
        let candidates: Vec<MessageId> = pool
            .message_ids()
            .filter(|id| *pool[*id].name == *name && !pool[*id].map_entry)
            .collect();
        let in_own_files: Vec<MessageId> = candidates
            .iter()
            .copied()
            .filter(|id| self.is_own(pool[*id].file))
            .unique_by(|id| self.identity(*id))
            .collect();

        match in_own_files[..] {
            [] => Ok(candidates.first().copied()),
            [only] => Ok(Some(only)),
            [first, second, ..] => {
                let message = format!(
                    "two files declare `{}`: `{}` and `{}`",
                    wording::cut(name),
                    wording::cut(self.file_name_of(first)),
                    wording::cut(self.file_name_of(second)),
                );
                let help = "pass only one of them";
                Err(InputError::new(ErrorKind::NoRoot, input, message).help(help))
            }
        }
    }

    fn file_name_of(&self, message: MessageId) -> &str {
        let file = self.pool[message].file;
        &self.pool[file].name
    }

    /// Returns the root candidate, failing unless there is exactly one.
    fn only_root(&self, input: &Origin) -> Result<MessageId> {
        match self.roots().as_slice() {
            [only] => Ok(*only),
            [] => Err(InputError::new(
                ErrorKind::NoRoot,
                input,
                "declares no message",
            )),
            several => {
                let names = wording::list(several.iter().map(|id| &*self.pool[*id].name));
                let message = format!("declares several messages: {names}");
                let help = "choose the topic's root message with `--root NAME`";
                Err(InputError::new(ErrorKind::NoRoot, input, message).help(help))
            }
        }
    }

    /// Creates the error for an unknown root message, suggesting a similar name if possible.
    fn unknown_root_error(&self, name: &str, input: &Origin) -> InputError {
        let likely_roots_first = self.roots().into_iter().chain(self.pool.message_ids());
        let known_names = likely_roots_first
            .map(|id| &self.pool[id])
            .filter(|message| !message.map_entry)
            .map(|message| &*message.name);
        let services = self.pool.services.iter().map(|service| &*service.name);
        let others = services.filter(|service| *service != name);
        let nearest = wording::nearest(name, known_names.chain(others));

        let message = format!("no message named `{}`", wording::cut(name));
        InputError {
            help: nearest.map(|nearest| format!("did you mean `{nearest}`?")),
            ..InputError::new(ErrorKind::UnknownRoot, input, message)
        }
    }
}
