//! The fields of messages and the values of enums, which are added, removed and renamed alike.

use std::cell::LazyCell;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use crate::model::{OldNew, Version};
use crate::protobuf::schema::element::Aspect;
use crate::protobuf::schema::{ElementId, EnumId, EnumValue, Field, File, Pool, Reserved, Target};

/// The versions before the old one, newest first. It is only called if something was added.
pub type Earlier<'a> = &'a dyn Fn() -> Vec<(Arc<Version>, Arc<Pool>)>;

/// A field or an enum value.
#[derive(Clone, Copy, Debug)]
pub struct Member<'p> {
    /// Its declaration.
    pub id: ElementId,
    /// Its number.
    pub number: i32,
    /// Its simple name.
    pub name: &'p str,
}

/// One version of a message or an enum.
#[derive(Debug)]
pub struct Type<'p> {
    /// Its declaration.
    pub id: ElementId,
    /// The numbers and names that members must not use.
    pub reserved: &'p Reserved,
    /// Whether it has extension ranges.
    pub is_extensible: bool,
    name: &'p str,
    file: &'p File,
    fields: &'p [Field],
    values: &'p [EnumValue],
    /// Empty unless the type is edited and large. Most are searched faster than they could be indexed.
    by_number: HashMap<i32, Member<'p>>,
    by_name: HashMap<&'p str, Member<'p>>,
}

impl<'p> Type<'p> {
    fn new(pool: &'p Pool, target: Target) -> Option<Self> {
        let (id, name, reserved, is_extensible, fields, values): (_, _, _, _, &[Field], &[EnumValue]) =
            match target {
                Target::Scalar => return None,
                Target::Message(id) => {
                    let it = &pool[id];
                    (ElementId::Message(id), &it.name, &it.reserved, it.extensible, &it.fields, &[])
                }
                Target::Enum(id) => {
                    (ElementId::Enum(id), &pool[id].name, &pool[id].reserved, false, &[], &pool[id].values)
                }
            };
        let (file, by_number, by_name) = (&pool[pool.file(id)], HashMap::default(), HashMap::default());
        Some(Self { id, reserved, is_extensible, name, file, fields, values, by_number, by_name })
    }

    fn indexed(self) -> Self {
        if self.fields.len() + self.values.len() < 50 {
            return self;
        }
        let by_number = self.members().map(|member| (member.number, member)).collect();
        Self { by_number, by_name: self.members().map(|member| (member.name, member)).collect(), ..self }
    }

    fn members(&self) -> impl Iterator<Item = Member<'p>> + use<'p> {
        let fields = self.fields.iter().map(|field| (field.number, &*field.name));
        let members = fields.chain(self.values.iter().map(|value| (value.number, &*value.name)));
        let owner = self.id;
        members.zip(0..).map(move |((number, name), at)| {
            let id = match owner {
                ElementId::Message(id) => ElementId::Field(id, at, Aspect::Whole),
                ElementId::Enum(id) => ElementId::EnumValue(id, at),
                other => other,
            };
            Member { id, number, name }
        })
    }

    /// Whether it is an enum.
    pub fn is_enum(&self) -> bool {
        matches!(self.id, ElementId::Enum(_))
    }

    /// `field` or `value`.
    pub fn kind_of_member(&self) -> &'static str {
        if self.is_enum() { "value" } else { "field" }
    }

    /// A member with this number.
    pub fn numbered(&self, number: i32) -> Option<Member<'p>> {
        let search = || self.members().filter(|it| it.number == number).last();
        if self.by_number.is_empty() { search() } else { self.by_number.get(&number).copied() }
    }

    /// The member with this name.
    pub fn named(&self, name: &str) -> Option<Member<'p>> {
        let search = || self.members().find(|it| it.name == name);
        if self.by_name.is_empty() { search() } else { self.by_name.get(name).copied() }
    }

    /// Whether a new member could have a number.
    pub fn is_free(&self, number: i32) -> bool {
        self.numbered(number).is_none() && !self.reserved.has_number(number)
    }

    /// Whether a new member could have a name.
    pub fn is_free_name(&self, name: &str) -> bool {
        self.named(name).is_none() && !self.reserved.has_name(name)
    }

    /// The `reserved` statements for some inclusive ranges and some names, in the syntax of the type's file.
    pub fn reserving(&self, numbers: &[(i32, i32)], names: &[&str]) -> String {
        let range = |(first, last): &(i32, i32)| {
            if first == last { first.to_string() } else { format!("{first} to {last}") }
        };
        // Editions reserve identifiers.
        let quote = if matches!(&*self.file.dialect, "proto2" | "proto3") { "\"" } else { "" };
        let numbers: Vec<String> = numbers.iter().map(range).collect();
        let names: Vec<String> = names.iter().map(|name| format!("{quote}{name}{quote}")).collect();
        let lines = [numbers, names].into_iter().filter(|line| !line.is_empty());
        lines.map(|line| format!("reserved {};", line.join(", "))).collect::<Vec<_>>().join(" ")
    }
}

/// A message or an enum whose members or reservations differ between two versions.
#[derive(Debug)]
pub struct Edited<'p> {
    /// The old version.
    pub old: Type<'p>,
    /// The new version.
    pub new: Type<'p>,
    /// How many members at the start are the same in both. Most edits only append.
    unchanged: usize,
    /// For each number, its latest name in the versions before the old one.
    earlier_names: HashMap<i32, (String, Arc<Version>)>,
    /// For each name, its latest number there.
    earlier_numbers: HashMap<String, (i32, Arc<Version>)>,
}

impl<'p> Edited<'p> {
    /// `None` if nothing was edited.
    pub(super) fn new(pools: OldNew<&'p Pool>, types: OldNew<Target>) -> Option<Self> {
        let OldNew { old, new } = pools.zip(types).map(|(pool, target)| Type::new(pool, target)).both()?;
        let key = |member: Member<'p>| (member.number, member.name);
        if old.members().map(key).eq(new.members().map(key)) && old.reserved == new.reserved {
            return None;
        }
        let unchanged =
            old.members().zip(new.members()).take_while(|(was, is)| key(*was) == key(*is)).count();
        let (earlier_names, earlier_numbers) = (HashMap::default(), HashMap::default());
        Some(Self { old: old.indexed(), new: new.indexed(), unchanged, earlier_names, earlier_numbers })
    }

    /// Whether the type kept its name inside its package. Otherwise, the two may be unrelated.
    pub(super) fn has_same_name(&self) -> bool {
        let [old, new] = [&self.old, &self.new].map(|it| it.name.strip_prefix(&*it.file.package));
        old == new
    }

    /// The new members whose name did not have their number before.
    pub fn added(&self) -> impl Iterator<Item = Member<'p>> {
        let others = self.new.members().skip(self.unchanged);
        others.filter(|it| self.old.named(it.name).is_none_or(|was| was.number != it.number))
    }

    /// The old members of which neither the number nor the name is left.
    pub fn removed(&self) -> impl Iterator<Item = Member<'p>> {
        let others = self.old.members().skip(self.unchanged);
        others.filter(|it| self.new.numbered(it.number).is_none() && self.new.named(it.name).is_none())
    }

    /// The members that have the number of one whose name is gone. So an alias is no new name.
    pub fn renamed(&self) -> impl Iterator<Item = OldNew<ElementId>> {
        let kept = self.old.members().filter(|it| self.new.named(it.name).is_some());
        let kept = LazyCell::new(|| kept.map(|it| it.number).collect::<HashSet<_>>());
        self.added().filter_map(move |member| {
            let old = self.old.numbered(member.number).filter(|it| !kept.contains(&it.number))?;
            Some(OldNew { old: old.id, new: member.id })
        })
    }

    /// The latest name of a number in the versions before the old one.
    pub fn earlier_name(&self, number: i32) -> Option<(&str, &Version)> {
        self.earlier_names.get(&number).map(|(name, version)| (&**name, &**version))
    }

    /// The latest number of a name in the versions before the old one.
    pub fn earlier_number(&self, name: &str) -> Option<(i32, &Version)> {
        self.earlier_numbers.get(name).map(|(number, version)| (*number, &**version))
    }

    /// Whether a member is one that was removed earlier.
    pub fn is_restored(&self, number: i32, name: &str) -> bool {
        self.earlier_number(name).is_some_and(|(earlier, _)| earlier == number)
    }
}

/// Looks up the earlier numbers and names of the types that gained members.
pub(super) fn recall<'e, 'p: 'e>(edited: impl Iterator<Item = &'e mut Edited<'p>>, earlier: Earlier<'_>) {
    let mut edited: Vec<_> = edited.filter(|it| it.added().next().is_some()).collect();
    let wanted: HashSet<&str> = edited.iter().map(|it| it.old.name).collect();
    if wanted.is_empty() {
        return;
    }
    for (version, pool) in earlier() {
        let enums = (0..).zip(&pool.enums).map(|(at, _)| Target::Enum(EnumId(at)));
        let all = pool.message_ids().map(Target::Message).chain(enums);
        let wanted = all.filter(|it| pool.target_name(*it).is_some_and(|name| wanted.contains(name)));
        let types: Vec<Type<'_>> = wanted.filter_map(|it| Type::new(&pool, it)).collect();
        // Other files may have unrelated copies.
        let by_file: HashMap<_, _> =
            types.iter().map(|it| ((it.name, it.is_enum(), &it.file.name), it)).collect();
        let by_name: HashMap<_, _> = types.iter().map(|it| ((it.name, it.is_enum()), it)).collect();
        for Edited { old, earlier_names, earlier_numbers, .. } in edited.iter_mut().map(|it| &mut **it) {
            let found = by_file.get(&(old.name, old.is_enum(), &old.file.name));
            let found = found.or_else(|| by_name.get(&(old.name, old.is_enum())));
            for Member { number, name, .. } in found.into_iter().flat_map(|it| it.members()) {
                earlier_names.entry(number).or_insert_with(|| (name.to_owned(), Arc::clone(&version)));
                if !earlier_numbers.contains_key(name) {
                    earlier_numbers.insert(name.to_owned(), (number, Arc::clone(&version)));
                }
            }
        }
    }
}
