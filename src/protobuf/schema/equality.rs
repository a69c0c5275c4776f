//! Compares pools whose declarations have different ids.

use foldhash::{HashMap, HashSet};

use super::pool::{Enum, Field, File, FileId, Message, Method, Pool, Schema, Service, Target};

impl Schema {
    /// Whether both have the same root, and their files and imports the same declarations. The names of the files do not matter.
    pub fn is_same(&self, other: &Self) -> bool {
        let (one, another) = (self.pool(), other.pool());
        let ids = [one.file_ids_by_name(), another.file_ids_by_name()];
        let mut open = vec![[one[self.root()].file, another[other.root()].file]];
        let mut seen = HashSet::default();
        while let Some([file, same]) = open.pop() {
            if one[file].is_well_known() && another[same].is_well_known() || !seen.insert([file, same]) {
                continue;
            }
            let [own, others] = [&one[file], &another[same]];
            let facts =
                [own, others].map(|it| (&it.dialect, &it.features, it.has_extensions, it.imports.len()));
            if facts[0] != facts[1] || !one.has_same_declarations(file, another, same) {
                return false;
            }
            let both = own.imports.iter().zip(&others.imports);
            open.extend(
                both.filter_map(|(it, other)| Some([*ids[0].get(&*it.path)?, *ids[1].get(&*other.path)?])),
            );
        }
        self.root_name() == other.root_name()
            && one.unknown_types().chain(another.unknown_types()).next().is_none()
    }
}

impl Pool {
    /// Whether another pool has all files of this one, with the same declarations.
    pub fn is_part_of(&self, other: &Self) -> bool {
        let ids = other.file_ids_by_name();
        // The file without a name contains the unknown types.
        let mut files = (0..).map(FileId).zip(&self.files).filter(|(_, file)| !file.name.is_empty());
        files.all(|(id, file)| {
            ids.get(&*file.name).is_some_and(|&same| {
                file_facts(file) == file_facts(&other[same]) && self.has_same_declarations(id, other, same)
            })
        })
    }

    fn file_ids_by_name(&self) -> HashMap<&str, FileId> {
        self.files.iter().map(|file| &*file.name).zip((0..).map(FileId)).collect()
    }

    fn has_same_declarations(&self, file: FileId, other: &Self, same: FileId) -> bool {
        self.message_facts(file).eq(other.message_facts(same))
            && self.enum_facts(file).eq(other.enum_facts(same))
            && self.service_facts(file).eq(other.service_facts(same))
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
            (
                &it.name,
                &self[it.request].name,
                &self[it.response].name,
                it.streams,
                it.is_deprecated,
                &it.options,
            )
        };
        self.services_of(file).iter().map(move |Service { name, methods, is_deprecated, .. }| {
            (name, methods.iter().map(facts).collect::<Vec<_>>(), is_deprecated)
        })
    }
}

/// Leaves out the error, whose help depends on which other files were read.
fn file_facts(file: &File) -> impl PartialEq {
    let File { package, dialect, imports, language, features, has_extensions, is_broken, options, .. } = file;
    (package, dialect, imports, language, features, has_extensions, is_broken, options)
}
