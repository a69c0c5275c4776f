//! The fields of messages and the values of enums, which are added, removed and renamed alike.

use foldhash::HashMap;
use itertools::Itertools;

use crate::protobuf::schema::element::Aspect;
use crate::protobuf::schema::{
    ElementId, EnumValue, Field, File, Kind, Message, Pool, Reserved, Target, is_name,
};
use crate::wording::simple_name;

/// A field or an enum value.
#[derive(Clone, Copy, Debug)]
pub struct Member<'p> {
    /// Its declaration.
    pub id: ElementId,
    /// Its number.
    pub number: i32,
    /// Its simple name.
    pub name: &'p str,
    /// The rest of it, if it is a field.
    pub field: Option<&'p Field>,
    is_deprecated: bool,
}

impl<'p> Member<'p> {
    /// Whether a diff has nothing to say about two members.
    pub(super) fn is_same(&self, other: &Self) -> bool {
        let of_field = |it: &'p Field| (it.has_presence, it.behaviors, it.options().as_written());
        let facts = |it: &Self| (it.number, it.name, it.field.map(of_field), it.is_deprecated);
        facts(self) == facts(other)
    }

    /// Whether it is an extension field, whose name is like `[shop.priority]`.
    pub fn is_extension(&self) -> bool {
        self.name.starts_with('[')
    }

    /// The type of a field without packages, which are not known if a file is read alone. Empty for an enum value.
    pub(super) fn simple_type(&self, pool: &Pool) -> String {
        let Some(field) = self.field else {
            return String::new();
        };
        let name = pool.type_name(pool.file(self.id), field);
        let parts: Vec<&str> = name
            .split_inclusive(',')
            .map(|part| simple_name(part.trim()))
            .collect();
        let label = if field.is_repeated && !field.is_map {
            "repeated "
        } else {
            ""
        };
        format!(
            "{label}{}{}",
            if field.kind == Kind::Group {
                "group "
            } else {
                ""
            },
            parts.join(" ")
        )
    }
}

/// One version of a message with its extension fields, or of an enum.
#[derive(Debug)]
pub struct Type<'p> {
    /// Its declaration.
    pub id: ElementId,
    /// The numbers and names that members must not use.
    pub reserved: &'p Reserved,
    /// `None` for an enum.
    message: Option<&'p Message>,
    pub(super) name: &'p str,
    pub(super) file: &'p File,
    values: &'p [EnumValue],
    /// Empty unless the type is edited and large. Most are searched faster than they could be indexed.
    by_number: HashMap<i32, Member<'p>>,
    by_name: HashMap<&'p str, Member<'p>>,
}

impl<'p> Type<'p> {
    pub(super) fn new(pool: &'p Pool, target: Target) -> Option<Self> {
        let message = target.message().map(|id| &pool[pool.with_extensions(id)]);
        let (id, reserved, values) = match target {
            Target::Scalar => return None,
            Target::Message(id) => (
                ElementId::Message(pool.with_extensions(id)),
                &message?.reserved,
                &[][..],
            ),
            Target::Enum(id) => (ElementId::Enum(id), &pool[id].reserved, &*pool[id].values),
        };
        let (name, file) = (pool.target_name(target)?, &pool[pool.file(id)]);
        let (by_number, by_name) = Default::default();
        Some(Self {
            id,
            reserved,
            message,
            name,
            file,
            values,
            by_number,
            by_name,
        })
    }

    pub(super) fn indexed(self) -> Self {
        if self.members().nth(50).is_none() {
            return self;
        }
        let by_number = self
            .members()
            .map(|member| (member.number, member))
            .collect();
        Self {
            by_number,
            by_name: self.members().map(|member| (member.name, member)).collect(),
            ..self
        }
    }

    pub(super) fn members(&self) -> impl Iterator<Item = Member<'p>> + use<'p> {
        let fields = self.message.map_or(&[][..], |it| &it.fields).iter();
        let fields = fields.map(|it| (it.number, &*it.name, Some(it), it.is_deprecated));
        let members = fields.chain(
            self.values
                .iter()
                .map(|it| (it.number, &*it.name, None, it.is_deprecated)),
        );
        let owner = self.id;
        members
            .zip(0..)
            .map(move |((number, name, field, is_deprecated), at)| {
                let id = match owner {
                    ElementId::Message(id) => ElementId::Field(id, at, Aspect::Whole),
                    ElementId::Enum(id) => ElementId::EnumValue(id, at),
                    other => other,
                };
                Member {
                    id,
                    number,
                    name,
                    field,
                    is_deprecated,
                }
            })
    }

    /// Whether it is an enum.
    pub fn is_enum(&self) -> bool {
        matches!(self.id, ElementId::Enum(_))
    }

    /// A member with this number.
    pub fn numbered(&self, number: i32) -> Option<Member<'p>> {
        let search = || self.members().filter(|it| it.number == number).last();
        if self.by_number.is_empty() {
            search()
        } else {
            self.by_number.get(&number).copied()
        }
    }

    /// The member with this name.
    pub fn named(&self, name: &str) -> Option<Member<'p>> {
        let search = || self.members().find(|it| it.name == name);
        if self.by_name.is_empty() {
            search()
        } else {
            self.by_name.get(name).copied()
        }
    }

    /// Whether a new member could have a number.
    pub fn is_free(&self, number: i32) -> bool {
        self.numbered(number).is_none() && !self.reserved.has_number(number)
    }

    /// The numbers that a message leaves to extensions.
    pub fn extension_ranges(&self) -> Option<&'p Reserved> {
        self.message.map(|it| &it.extension_ranges)
    }

    /// All numbers that cannot be reserved: those of members and extensions, those that already are, and too large ones.
    pub fn taken(&self) -> Reserved {
        let ranges = self
            .extension_ranges()
            .into_iter()
            .chain([self.reserved])
            .flat_map(Reserved::numbers);
        let too_large = self
            .message
            .filter(|it| !it.message_set)
            .map(|_| (1 << 29, i32::MAX));
        let members = self.members().map(|it| (it.number, it.number));
        Reserved::new(members.chain(ranges.copied()).chain(too_large), &[])
    }

    /// Whether a new member could have a name. Old files can reserve any text.
    pub fn is_free_name(&self, name: &str) -> bool {
        is_name(name) && self.named(name).is_none() && !self.reserved.has_name(name)
    }

    /// A `reserved` statement for each inclusive range and each name, in the syntax of the type's file.
    pub fn reserving(&self, numbers: &[(i32, i32)], names: &[&str]) -> Vec<String> {
        let range = |&(first, last): &(i32, i32)| [first, last].into_iter().dedup().join(" to ");
        // Editions reserve identifiers.
        let quote = if matches!(&*self.file.dialect, "proto2" | "proto3") {
            "\""
        } else {
            ""
        };
        let names = names.iter().map(|name| format!("{quote}{name}{quote}"));
        numbers
            .iter()
            .map(range)
            .chain(names)
            .map(|it| format!("reserved {it};"))
            .collect()
    }
}
