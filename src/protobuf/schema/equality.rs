//! Compares pools whose declarations have different ids.

use foldhash::HashMap;

use super::pool::{Enum, Field, File, FileId, Message, Method, Pool, Service, Target};

impl Pool {
    /// Whether another pool has all files of this one, with the same declarations.
    pub fn is_part_of(&self, other: &Self) -> bool {
        let ids: HashMap<&str, FileId> =
            other.files.iter().map(|file| &*file.name).zip((0..).map(FileId)).collect();
        // The file without a name contains the unknown types.
        let mut files = (0..).map(FileId).zip(&self.files).filter(|(_, file)| !file.name.is_empty());
        files.all(|(id, file)| {
            ids.get(&*file.name).is_some_and(|&same| {
                file_facts(file) == file_facts(&other[same])
                    && self.message_facts(id).eq(other.message_facts(same))
                    && self.enum_facts(id).eq(other.enum_facts(same))
                    && self.service_facts(id).eq(other.service_facts(same))
            })
        })
    }

    fn message_facts(&self, file: FileId) -> impl Iterator<Item = impl PartialEq> {
        self.messages_of(file).map(|id| {
            let mut message =
                Message { file: FileId(0), parent: None, ..self[self.with_extensions(id)].clone() };
            let take_type =
                |field: &mut Field| self.target_name(std::mem::replace(&mut field.target, Target::Scalar));
            (message.fields.iter_mut().map(take_type).collect::<Vec<_>>(), message)
        })
    }

    fn enum_facts(&self, file: FileId) -> impl Iterator<Item = impl PartialEq> {
        self.enums_of(file).iter().map(
            |Enum { name, values, closed, reserved, features, is_deprecated, .. }| {
                (name, values, closed, reserved, features, is_deprecated)
            },
        )
    }

    fn service_facts<'p>(&'p self, file: FileId) -> impl Iterator<Item = impl PartialEq> {
        let facts = |it: &'p Method| {
            (&it.name, &self[it.request].name, &self[it.response].name, it.streams, it.is_deprecated)
        };
        self.services_of(file).iter().map(move |Service { name, methods, is_deprecated, .. }| {
            (name, methods.iter().map(facts).collect::<Vec<_>>(), is_deprecated)
        })
    }
}

/// Leaves out the error, whose help depends on which other files were read.
fn file_facts(file: &File) -> impl PartialEq {
    let File { package, dialect, imports, language, features, has_extensions, is_broken, .. } = file;
    (package, dialect, imports, language, features, has_extensions, is_broken)
}
