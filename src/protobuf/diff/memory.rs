//! What the versions before the old one say about the numbers and names of fields and enum values.

use std::collections::BTreeSet;
use std::sync::Arc;

use foldhash::HashMap;
use itertools::Itertools;

use super::edited::Edited;
use super::members::{Member, Type};
use crate::model::OldNew;
use crate::protobuf::schema::{ElementId, FileId, Pool};

/// A version before the old one, or one of its files.
#[derive(Clone, Debug)]
pub struct Earlier {
    /// Its declarations.
    pub pool: Arc<Pool>,
    /// When they existed, for a sentence: `in v2.proto`, `until commit 71aa48a`.
    pub when: Arc<str>,
}

/// A member of an earlier version.
#[derive(Clone, Debug)]
pub struct Former {
    /// Its number.
    pub number: i32,
    /// Its simple name.
    pub name: String,
    /// Its type without packages. Empty for an enum value.
    pub simple_type: String,
    /// See [`Earlier::when`].
    pub when: Arc<str>,
}

/// For each new member, the latest ones that had its number and its name.
#[derive(Debug, Default)]
pub struct Memory {
    numbers: HashMap<ElementId, Former>,
    names: HashMap<ElementId, Former>,
}

impl Memory {
    /// Looks through earlier versions, newest first. `earlier` is only called if there are new members.
    pub fn new<'e, 'p: 'e>(
        edited: impl Iterator<Item = &'e Edited<'p>>,
        earlier: impl FnOnce() -> Vec<Earlier>,
    ) -> Self {
        let mut edited = edited
            .filter(|it| it.newcomers().next().is_some())
            .peekable();
        let earlier = edited.peek().map(|_| earlier()).unwrap_or_default();
        let wanted = edited
            .take_while(|_| !earlier.is_empty())
            .into_group_map_by(|it| it.old.name);
        let mut memory = Self::default();
        for Earlier { pool, when } in earlier {
            let types = pool.types().filter(|it| {
                pool.target_name(*it)
                    .is_some_and(|it| wanted.contains_key(it))
            });
            let types: Vec<_> = types
                .filter_map(|it| Some(Type::new(&pool, it)?.indexed()))
                .collect();
            // Other files may have unrelated copies.
            let by_file: HashMap<_, _> = types
                .iter()
                .map(|it| ((it.name, &it.file.name), it))
                .collect();
            let by_name: HashMap<_, _> = types.iter().map(|it| (it.name, it)).collect();
            let former = |it: Member<'_>| Former {
                number: it.number,
                name: it.name.to_owned(),
                simple_type: it.simple_type(&pool),
                when: Arc::clone(&when),
            };
            for (name, any) in by_name {
                for edited in wanted[name]
                    .iter()
                    .filter(|it| it.old.is_enum() == any.is_enum())
                {
                    let own = by_file.get(&(name, &edited.old.file.name)).copied();
                    let Some(found) = own.or((wanted[name].len() == 1).then_some(any)) else {
                        continue;
                    };
                    for new in edited.newcomers() {
                        // With aliases, one number has several names.
                        let named = found.named(new.name);
                        let numbered = named
                            .filter(|it| it.number == new.number)
                            .or(found.numbered(new.number));
                        for (known, old) in
                            [(&mut memory.numbers, numbered), (&mut memory.names, named)]
                        {
                            if let Some(old) = old {
                                known.entry(new.id).or_insert_with(|| former(old));
                            }
                        }
                    }
                }
            }
        }
        memory
    }

    /// The latest member that had the number of a new one.
    pub fn of_number(&self, member: &Member<'_>) -> Option<&Former> {
        self.numbers.get(&member.id)
    }

    /// The latest member that had the name of a new one.
    pub fn of_name(&self, member: &Member<'_>) -> Option<&Former> {
        self.names.get(&member.id)
    }

    /// Whether a member of the new version returns with its old number, name and type.
    pub fn is_restored(&self, member: &Member<'_>, new: &Pool) -> bool {
        self.of_number(member)
            .is_some_and(|it| it.name == member.name && it.simple_type == member.simple_type(new))
    }
}

/// The old files whose earlier versions matter, because one of their messages or enums has a member with a new number or name.
pub fn files_with_new_members(pools: OldNew<&Pool>) -> BTreeSet<FileId> {
    let OldNew { old, new } = pools;
    let key = |pool, it| {
        Some((
            Pool::target_name(pool, it)?,
            pool.file(ElementId::from_target(it)?),
        ))
    };
    let mut by_name: HashMap<_, _> = HashMap::default();
    for (target, (name, file)) in old.types().filter_map(|it| Some((it, key(old, it)?))) {
        by_name.extend([
            ((name, Some(&old[file].name)), (target, file)),
            ((name, None), (target, file)),
        ]);
    }
    let with_new_members = new.types().filter_map(|target| {
        let (name, file) = key(new, target)?;
        let (was, file) = by_name
            .get(&(name, Some(&new[file].name)))
            .or_else(|| by_name.get(&(name, None)))?;
        Edited::new(
            pools,
            OldNew {
                old: *was,
                new: target,
            },
        )?
        .newcomers()
        .next()
        .and(Some(*file))
    });
    with_new_members.collect()
}
