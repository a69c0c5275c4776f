//! A change from the old to the new version of some declarations, and the phrases that several rules describe it with.

#![expect(
    clippy::disallowed_names,
    clippy::type_complexity,
    reason = "old style, to be replaced"
)]

use std::cell::LazyCell;
use std::ops::Index;
use std::sync::Arc;

use foldhash::HashMap;

use super::schema::{ElementId, Field, File, MessageId, Pool, Reserved, Target};
use crate::model::{Description, OldNew};
use crate::wording::simple_name;

/// The declarations that differ. For one that a version lacks, the message, enum, service or file that would contain it.
pub type Site = OldNew<Option<ElementId>>;

impl From<OldNew<ElementId>> for Site {
    fn from(both: OldNew<ElementId>) -> Self {
        both.map(Some)
    }
}

impl<'p> OldNew<&'p Pool> {
    /// What two ids stand for.
    pub fn get<I>(self, ids: OldNew<I>) -> OldNew<&'p <Pool as Index<I>>::Output>
    where
        Pool: Index<I>,
    {
        self.zip(ids).map(|(pool, id)| &pool[id])
    }

    /// The files that declare two elements.
    pub fn files(self, at: OldNew<ElementId>) -> OldNew<&'p File> {
        self.zip(at).map(|(pool, at)| &pool[pool.file(at)])
    }

    /// The full names of two messages or enums.
    pub fn names(self, types: OldNew<Target>) -> OldNew<&'p str> {
        self.zip(types)
            .map(|(pool, it)| pool.target_name(it).unwrap_or_default())
    }
}

/// Describes a change. It is only called for the findings that are reported.
pub type Describe = Box<dyn Fn(&Change<'_>, &mut Context<'_, '_>) -> Description + Send + Sync>;

/// A site with its schemas.
#[derive(Clone, Copy, Debug)]
pub struct Change<'a> {
    /// Both versions.
    pub pools: OldNew<&'a Pool>,
    /// The declarations.
    pub at: Site,
}

impl<'a> Change<'a> {
    /// The full name of the edited declaration, as in the new version if it is still there. The key and the value of a map have
    /// the name of the map.
    pub fn element(&self) -> String {
        use ElementId::{Enum, EnumValue, Field, Message, Method, Oneof, Service};
        let OldNew { old, new } = self.pools;
        let member = |owner: &str, was| format!("{owner}.{}", old.simple_name(was));
        match (self.at.old, self.at.new) {
            (Some(was @ (Service(_) | Method(..))), _) | (Some(was), None) => old.full_name(was),
            (Some(was @ Field(..)), Some(Message(id)))
            | (Some(was @ Oneof(..)), Some(Field(id, ..))) => new
                .field_of_entry(id)
                .map_or_else(|| member(&new[id].name, was), |map| new.full_name(map)),
            (Some(was @ EnumValue(..)), Some(Enum(id))) => member(&new[id].name, was),
            (_, is) => is.map_or_else(String::new, |is| new.full_name(is)),
        }
    }

    /// The element for a sentence: in backticks, and with its old name if it is a field that had another one.
    pub fn subject(&self) -> String {
        let element = self.element();
        match self.fields() {
            Some(OldNew { new, .. }) if self.map().is_some() => format!("`{element}.{}`", new.name),
            Some(OldNew { old, new }) if old.name != new.name => {
                format!("`{element}` (was `{}`)", old.name)
            }
            _ => format!("`{element}`"),
        }
    }

    /// The last part of the element's name.
    pub fn name(&self) -> String {
        let element = self.element();
        // Extension fields have names such as `[shop.priority]`.
        element
            .find(".[")
            .map_or_else(|| simple_name(&element), |at| &element[at + 1..])
            .to_owned()
    }

    /// The label for the version that lacks the element: ``without `note` ``.
    pub fn without(&self) -> String {
        format!("without `{}`", self.name())
    }

    /// The declarations that are fields.
    pub fn each_field(&self) -> OldNew<Option<&'a Field>> {
        self.pools.zip(self.at).map(|(pool, at)| pool.field(at?))
    }

    /// Both declarations, if they are fields.
    pub fn fields(&self) -> Option<OldNew<&'a Field>> {
        self.each_field().both()
    }

    /// The map fields, if the declarations are their keys or values.
    pub fn map(&self) -> Option<OldNew<ElementId>> {
        self.pools
            .zip(self.field_owners()?)
            .map(|(pool, entry)| pool.field_of_entry(entry))
            .both()
    }

    /// The messages that contain the declarations, if these are fields.
    pub fn field_owners(&self) -> Option<OldNew<MessageId>> {
        self.at
            .map(|at| {
                if let ElementId::Field(owner, ..) = at? {
                    Some(owner)
                } else {
                    None
                }
            })
            .both()
    }

    /// Suggests a new field instead of a changed one. `suffix` is appended to its name.
    pub fn add_field_instead(&self, suffix: &str, context: &mut Context<'_, '_>) -> String {
        let change = Self {
            at: self.map().map_or(self.at, |map| map.map(Some)),
            ..*self
        };
        let (Some(OldNew { old, new }), Some(owners)) = (change.fields(), change.field_owners())
        else {
            return format!("keep `{}`, and add a new field", self.name());
        };
        let (pool, name, number) = (self.pools.new, &new.name, context.numbers.next(&change));
        if old.name != *name {
            let (was, example) = (
                &old.name,
                number.map_or(String::new(), |it| format!(", for example {it}")),
            );
            return format!(
                "give `{name}` a new number{example}, and keep `{was}` or reserve its number"
            );
        }
        let file = pool[owners.new].file;
        let label = match new {
            Field { is_map: true, .. } => "",
            Field {
                is_repeated: true, ..
            } => "repeated ",
            Field { oneof: None, .. } if pool[file].dialect == "proto2" => "optional ",
            _ => "",
        };
        let kind = pool.type_name(file, new);
        let example = |number| format!(", for example `{label}{kind} {name}{suffix} = {number};`");
        format!(
            "keep `{name}`, and add a new field{}",
            number.map_or(String::new(), example)
        )
    }
}

/// What a description needs to know besides the change.
pub struct Context<'c, 'h> {
    /// Where both versions are, for a sentence: `on main` and `here`.
    pub places: OldNew<String>,
    /// The numbers to suggest.
    pub numbers: &'c mut FreeNumbers<'h>,
}

type Highest = HashMap<Arc<str>, i32>;

/// Finds numbers that no version of a message or enum has used or reserved, and that were not suggested before.
pub struct FreeNumbers<'h> {
    used: LazyCell<Highest, Box<dyn FnOnce() -> Highest + 'h>>,
    suggested: Highest,
}

impl<'h> FreeNumbers<'h> {
    /// `versions` is only called if a number is needed.
    pub fn new(versions: impl FnOnce() -> Vec<Arc<Pool>> + 'h) -> Self {
        Self {
            used: LazyCell::new(Box::new(|| highest_numbers(&versions()))),
            suggested: Highest::default(),
        }
    }

    /// A number for the changed field or enum value. `None` if there is none left, or an extension range may contain it.
    pub fn next(&mut self, change: &Change<'_>) -> Option<i32> {
        let owners = change.pools.zip(change.at).map(|(pool, at)| match at? {
            ElementId::Field(id, ..) | ElementId::Message(id) if !pool[id].extensible => {
                Some(&pool[id].name)
            }
            ElementId::EnumValue(id, _) | ElementId::Enum(id) => Some(&pool[id].name),
            _ => None,
        });
        let owner = owners.new?;
        let used = [owners.old, owners.new]
            .into_iter()
            .filter_map(|name| self.used.get(name?));
        let number = match used
            .chain(self.suggested.get(owner))
            .max()?
            .checked_add(1)?
        {
            // `protoc` keeps these for itself.
            19_000..=19_999 => 20_000,
            number => number,
        };
        self.suggested.insert(Arc::clone(owner), number);
        (number < 1 << 29).then_some(number)
    }
}

fn highest_numbers(versions: &[Arc<Pool>]) -> Highest {
    let mut highest = Highest::default();
    highest.reserve(
        versions
            .last()
            .map_or(0, |pool| pool.messages.len() + pool.enums.len()),
    );
    let mut add = |name: &Arc<str>, last: Option<i32>, reserved: &Reserved| {
        let known = highest.entry(Arc::clone(name)).or_default();
        *known = last.max(reserved.highest()).unwrap_or_default().max(*known);
    };
    for it in versions.iter().flat_map(|pool| &pool.messages) {
        add(
            &it.name,
            it.fields.last().map(|last| last.number),
            &it.reserved,
        );
    }
    for it in versions.iter().flat_map(|pool| &pool.enums) {
        add(
            &it.name,
            it.values.iter().map(|value| value.number).max(),
            &it.reserved,
        );
    }
    highest
}
