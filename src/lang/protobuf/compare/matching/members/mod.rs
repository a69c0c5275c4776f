//! A common view of message fields and enum values, which are added, removed and renamed in the
//! same way.
//!
//! [`Members`] holds the members of one version. `pairing` matches members across versions, using
//! `prefixes` for enum values.

mod prefixes;
mod pairing;

use std::borrow::Cow;
use std::cell::{Cell, OnceCell};

use foldhash::HashMap;

use self::prefixes::means_unset;
pub use self::prefixes::without_name_of;
use crate::compiler::descriptor::Kind;
use crate::compiler::schema::{
    Aspect, ElementId, EnumValue, Field, File, MAX_FIELD_NUMBER, Message, Pool, Reserved, Target,
    is_name,
};
use crate::model::{OldNew, to_u32};
use crate::wording::simple_name;

/// A field or an enum value.
#[derive(Clone, Copy, Debug)]
pub struct Member<'p> {
    pub id: ElementId,
    pub number: i32,
    /// The simple name, or a bracketed name like `[shop.priority]` for an extension.
    pub name: &'p str,
    /// `None` for an enum value.
    pub field: Option<&'p Field>,
}

impl<'p> Member<'p> {
    /// Returns the field or enum value with this id, or `None` for any other element.
    pub fn of(pool: &'p Pool, id: ElementId) -> Option<Self> {
        if let ElementId::EnumValue(enumeration, index) = id {
            let value = &pool[enumeration].values[index as usize];
            return Some(Self::of_value(id, value));
        }
        Some(Self::of_field(id, pool.field(id)?))
    }

    fn of_field(id: ElementId, field: &'p Field) -> Self {
        Self {
            id,
            number: field.number,
            name: &field.name,
            field: Some(field),
        }
    }

    fn of_value(id: ElementId, value: &'p EnumValue) -> Self {
        Self {
            id,
            number: value.number,
            name: &value.name,
            field: None,
        }
    }

    /// Whether this is the 0 of an enum, and its name says that it is not set, just as the `other` name does.
    pub fn is_unset_like(&self, other: &str) -> bool {
        self.number == 0 && means_unset(self.name) && means_unset(other)
    }

    pub fn is_extension(&self) -> bool {
        self.field.is_some_and(Field::is_extension)
    }

    /// Returns a field's label and type, or an empty string for an enum value. Packages are omitted
    /// because they are unknown when a file is parsed in isolation.
    pub fn simple_type(&self, pool: &Pool) -> String {
        let Some(field) = self.field else {
            return String::new();
        };

        let mut words = Vec::new();
        if field.is_repeated && !field.is_map {
            words.push("repeated");
        }
        if field.kind == Kind::Group {
            words.push("group");
        }
        // A map has both a key type and a value type.
        let type_name = pool.type_name(pool.file(self.id), field);
        for part in type_name.split_inclusive(',') {
            words.push(simple_name(part.trim()));
        }
        words.join(" ")
    }
}

/// The members of one version of a message or enum, including extension fields.
#[derive(Debug)]
pub struct Members<'p> {
    /// The message or enum.
    pub owner: ElementId,
    /// The numbers and names that members must not use.
    pub reserved: &'p Reserved,
    pool: &'p Pool,
    fields: &'p [Field],
    values: &'p [EnumValue],
    by_number: OnceCell<HashMap<i32, Member<'p>>>,
    by_name: OnceCell<HashMap<&'p str, Member<'p>>>,
    by_key: OnceCell<HashMap<Cow<'p, str>, Member<'p>>>,
    has_looked_up_name: Cell<bool>,
    has_looked_up_key: Cell<bool>,
}

impl<'p> Members<'p> {
    /// Returns the members of a message or enum, or `None` for a scalar type.
    pub fn of(pool: &'p Pool, target: Target) -> Option<Self> {
        let empty = |owner, reserved| Self {
            owner,
            reserved,
            pool,
            fields: &[],
            values: &[],
            by_number: OnceCell::new(),
            by_name: OnceCell::new(),
            by_key: OnceCell::new(),
            has_looked_up_name: Cell::new(false),
            has_looked_up_key: Cell::new(false),
        };

        match target {
            Target::Scalar => None,
            Target::Message(id) => {
                let id = pool.with_extensions(id);
                Some(Self {
                    fields: &pool[id].fields,
                    ..empty(ElementId::Message(id), &pool[id].reserved)
                })
            }
            Target::Enum(id) => Some(Self {
                values: &pool[id].values,
                ..empty(ElementId::Enum(id), &pool[id].reserved)
            }),
        }
    }

    /// Returns the members of both types, or `None` if either is a scalar.
    pub fn of_both(pools: OldNew<&'p Pool>, types: OldNew<Target>) -> Option<OldNew<Self>> {
        let members = pools.zip(types).map(|(pool, id)| Self::of(pool, id));
        members.both()
    }

    /// Iterates over fields in number order, or enum values in declaration order.
    pub fn iter(&self) -> impl Iterator<Item = Member<'p>> {
        self.iter_from(0)
    }

    fn iter_from(&self, start: usize) -> impl Iterator<Item = Member<'p>> {
        (start..self.len()).map(|index| self.get(index))
    }

    pub fn len(&self) -> usize {
        self.fields.len() + self.values.len()
    }

    fn get(&self, index: usize) -> Member<'p> {
        if let ElementId::Enum(id) = self.owner {
            let value = ElementId::EnumValue(id, to_u32(index));
            return Member::of_value(value, &self.values[index]);
        }
        let message = self.owner.message().unwrap_or_default();
        let field = ElementId::Field(message, to_u32(index), Aspect::Whole);
        Member::of_field(field, &self.fields[index])
    }

    pub fn is_enum(&self) -> bool {
        matches!(self.owner, ElementId::Enum(_))
    }

    /// Returns the full name of the message or enum.
    pub fn owner_name(&self) -> &'p str {
        let owner = self.pool.owner(self.owner);
        self.pool.target_name(owner).unwrap_or_default()
    }

    /// Returns the file that declares the message or enum.
    pub fn file(&self) -> &'p File {
        &self.pool[self.pool.file(self.owner)]
    }

    /// Returns the first member with this number.
    pub fn numbered(&self, number: i32) -> Option<Member<'p>> {
        if !self.is_enum() {
            let index = self.fields.partition_point(|field| field.number < number);
            return (self.fields.get(index)?.number == number).then(|| self.get(index));
        }

        let by_number = self.by_number.get_or_init(|| {
            let mut by_number = HashMap::default();
            for member in self.iter() {
                by_number.entry(member.number).or_insert(member);
            }
            by_number
        });
        by_number.get(&number).copied()
    }

    /// Returns the field that has the JSON key of `other`.
    pub fn with_key_of(&self, other: Member<'_>) -> Option<Member<'p>> {
        let key = other.field?.json_name();
        // As in `named`, an index does not pay for a single lookup.
        if !self.has_looked_up_key.replace(true) {
            let index = self
                .fields
                .iter()
                .rposition(|field| field.has_json_name(&key))?;
            return Some(self.get(index));
        }

        let by_key = self.by_key.get_or_init(|| {
            let keyed = |member: Member<'p>| Some((member.field?.json_name(), member));
            self.iter().filter_map(keyed).collect()
        });
        by_key.get(&*key).copied()
    }

    pub fn named(&self, name: &str) -> Option<Member<'p>> {
        // Most old versions of a message are only queried once, so don't build the name index until
        // the second lookup.
        if !self.is_enum() && !self.has_looked_up_name.replace(true) {
            let index = self.fields.iter().rposition(|field| field.name == name)?;
            return Some(self.get(index));
        }

        let by_name = self
            .by_name
            .get_or_init(|| self.iter().map(|member| (member.name, member)).collect());
        by_name.get(name).copied()
    }
}

/// Unused numbers and names, and `reserved` statements.
impl Members<'_> {
    /// Whether `number` is available for a new member.
    pub fn is_free_number(&self, number: i32) -> bool {
        self.numbered(number).is_none() && !self.reserved.has_number(number)
    }

    /// Whether `name` is valid and available for a new member. Old files can reserve arbitrary
    /// strings.
    pub fn is_free_name(&self, name: &str) -> bool {
        is_name(name) && self.named(name).is_none() && !self.reserved.has_name(name)
    }

    /// Returns the highest used or reserved number, ignoring extensions.
    pub fn highest_taken_number(&self) -> Option<i32> {
        let last_field = self.fields.iter().rfind(|field| !field.is_extension());
        let of_values = self.values.iter().map(|value| value.number).max();
        let in_use = last_field.map(|field| field.number).or(of_values);
        in_use.max(self.reserved.highest())
    }

    /// Whether `number` is in one of the message's extension ranges.
    pub fn is_extension_number(&self, number: i32) -> bool {
        let message = self.owner.message().map(|id| &self.pool[id]);
        message.is_some_and(|message| message.extension_ranges.has_number(number))
    }

    /// Returns the numbers that cannot be reserved because they are in use, in an extension range,
    /// already reserved or too large.
    pub fn taken_numbers(&self) -> Reserved {
        let mut ranges = self.reserved.numbers().to_vec();
        ranges.extend(self.iter().map(|member| (member.number, member.number)));

        if let Some(id) = self.owner.message() {
            let message = &self.pool[id];
            ranges.extend(message.extension_ranges.numbers());
            if !message.message_set {
                ranges.push((MAX_FIELD_NUMBER + 1, i32::MAX));
            }
        }
        Reserved::from_ranges(ranges.into_iter())
    }

    /// Returns a `reserved` statement for each inclusive range and each name, in the syntax of the
    /// file.
    pub fn reserving(&self, ranges: &[(i32, i32)], names: &[&str]) -> Vec<String> {
        // Editions reserve identifiers instead of strings.
        let has_quotes = matches!(&*self.file().dialect, "proto2" | "proto3");
        let quote = if has_quotes { "\"" } else { "" };

        let mut statements = Vec::new();
        for &range in ranges {
            statements.push(format!("reserved {};", Reserved::range_text(range)));
        }
        for name in names {
            statements.push(format!("reserved {quote}{name}{quote};"));
        }
        statements
    }
}

/// Pairs the indices of old and new oneofs, including unmatched ones. Synthetic oneofs for proto3
/// `optional` fields are skipped.
pub fn oneof_pairs(messages: OldNew<&Message>) -> Vec<OldNew<Option<u32>>> {
    let OldNew { old, new } = messages;
    let mut unpaired_old: HashMap<&str, u32> = HashMap::default();
    for (index, oneof) in old.declared_oneofs() {
        unpaired_old.insert(&oneof.name, index);
    }

    let mut pairs: Vec<OldNew<Option<u32>>> = Vec::new();
    for (index, oneof) in new.declared_oneofs() {
        pairs.push(OldNew {
            old: unpaired_old.remove(&*oneof.name),
            new: Some(index),
        });
    }

    // Match renamed oneofs by a shared field.
    for pair in &mut pairs {
        if let (None, Some(index)) = (pair.old, pair.new) {
            let mut numbers = new.numbers_in(&new.oneofs[index as usize]);
            pair.old = numbers.find_map(|number| {
                let former = &old.oneofs[old.field(number)?.oneof? as usize];
                unpaired_old.remove(&*former.name)
            });
        }
    }

    for (index, oneof) in old.declared_oneofs() {
        if unpaired_old.contains_key(&*oneof.name) {
            pairs.push(OldNew::only_old(index));
        }
    }
    pairs
}
