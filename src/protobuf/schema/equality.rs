//! Compares pools whose declarations have different ids.

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::pool::{Field, FileId, Message, Method, Pool, Schema, Target};

impl Schema {
    /// Whether both have the same root, and their files and imports the same declarations. The names of the files do not matter.
    pub fn is_same(&self, other: &Self) -> bool {
        let (one, another) = (self.pool(), other.pool());
        let ids = [one.file_ids_by_name(), another.file_ids_by_name()];
        let mut open = vec![[one[self.root()].file, another[other.root()].file]];
        let mut seen = HashSet::default();
        while let Some([file, same]) = open.pop() {
            if one[file].is_well_known() && another[same].is_well_known()
                || !seen.insert([file, same])
            {
                continue;
            }
            let [own, others] = [&one[file], &another[same]];
            let facts = [own, others].map(|it| {
                (
                    &it.dialect,
                    &it.features,
                    it.has_extensions,
                    it.imports.len(),
                )
            });
            if facts[0] != facts[1] || !one.has_same_declarations(file, another, same) {
                return false;
            }
            for (it, other) in own.imports.iter().zip(&others.imports) {
                let pair = ids[0].get(&*it.path).zip(ids[1].get(&*other.path));
                open.extend(pair.map(|(it, other)| [*it, *other]));
            }
        }
        self.root_name() == other.root_name()
            && one
                .unknown_types()
                .chain(another.unknown_types())
                .next()
                .is_none()
    }
}

impl Pool {
    fn file_ids_by_name(&self) -> HashMap<&str, FileId> {
        self.files
            .iter()
            .map(|file| &*file.name)
            .zip((0..).map(FileId))
            .collect()
    }

    fn has_same_declarations(&self, file: FileId, other: &Self, same: FileId) -> bool {
        self.message_facts(file).eq(other.message_facts(same))
            && self.enum_facts(file).eq(other.enum_facts(same))
            && self.service_facts(file).eq(other.service_facts(same))
    }

    fn message_facts(&self, file: FileId) -> impl Iterator<Item = impl PartialEq> {
        self.messages_of(file).map(|id| {
            let mut message = Message {
                file: FileId(0),
                parent: None,
                ..self[self.with_extensions(id)].clone()
            };
            let take_type = |field: &mut Field| {
                self.target_name(std::mem::replace(&mut field.target, Target::Scalar))
            };
            (
                message.fields.iter_mut().map(take_type).collect::<Vec<_>>(),
                message,
            )
        })
    }

    fn enum_facts(&self, file: FileId) -> impl Iterator<Item = impl PartialEq> {
        let enums = self.enums_of(file).iter();
        enums.map(|it| {
            (
                &it.name,
                &it.values,
                it.closed,
                &it.reserved,
                &it.features,
                it.is_deprecated,
            )
        })
    }

    fn service_facts<'p>(&'p self, file: FileId) -> impl Iterator<Item = impl PartialEq> {
        let types = |it: &Method| [it.request, it.response].map(|id| &self[id].name);
        let facts = move |it: &'p Method| {
            (
                &it.name,
                types(it),
                it.streams,
                it.is_deprecated,
                &it.options,
            )
        };
        let services = self.services_of(file).iter();
        services.map(move |it| {
            (
                &it.name,
                it.methods.iter().map(facts).collect_vec(),
                it.is_deprecated,
            )
        })
    }
}
