//! A change from the old to the new version of some declarations, and the phrases that several rules describe it with.

use std::cell::LazyCell;
use std::sync::Arc;

use foldhash::HashMap;

use super::schema::{ElementId, Field, Pool, simple_name};
use crate::model::{Description, OldNew};

/// The declarations that differ. For one that a version lacks, the message, enum, service or file that would contain it.
pub type Site = OldNew<Option<ElementId>>;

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
        match (self.at.old, self.at.new) {
            (Some(was @ (Service(_) | Method(..))), _) | (Some(was), None) => old.full_name(was),
            (Some(was @ Field(..)), Some(Message(owner)))
            | (Some(was @ Oneof(..)), Some(Field(owner, ..))) => match new.field_of_entry(owner) {
                Some(map) => new.full_name(map),
                None => format!("{}.{}", new[owner].name, old.simple_name(was)),
            },
            (Some(was @ EnumValue(..)), Some(Enum(owner))) => {
                format!("{}.{}", new[owner].name, old.simple_name(was))
            }
            (_, is) => is.map_or_else(String::new, |is| new.full_name(is)),
        }
    }

    /// The element for a sentence: in backticks, and with its old name if it is a field that had another one.
    pub fn subject(&self) -> String {
        let element = self.element();
        match self.fields() {
            Some(OldNew { new, .. }) if self.map().is_some() => format!("`{element}.{}`", new.name),
            Some(OldNew { old, new }) if old.name != new.name => format!("`{element}` (was `{}`)", old.name),
            _ => format!("`{element}`"),
        }
    }

    /// The last part of the element's name.
    pub fn name(&self) -> String {
        let element = self.element();
        // Extension fields have names such as `[shop.priority]`.
        element.find(".[").map_or_else(|| simple_name(&element), |at| &element[at + 1..]).to_owned()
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
        let map = |(pool, at): (&Pool, Option<ElementId>)| match at? {
            ElementId::Field(entry, ..) => pool.field_of_entry(entry),
            _ => None,
        };
        self.pools.zip(self.at).map(map).both()
    }

    /// Suggests a new field instead of a changed one. `suffix` is appended to its name.
    pub fn add_field_instead(&self, suffix: &str, context: &mut Context<'_, '_>) -> String {
        let change = Self { at: self.map().map_or(self.at, |map| map.map(Some)), ..*self };
        let (Some(OldNew { old, new }), Some(ElementId::Field(owner, ..))) = (change.fields(), change.at.new)
        else {
            return format!("keep `{}`, and add a new field", self.name());
        };
        let (pool, name, number) = (self.pools.new, &new.name, context.numbers.next(&change));
        if old.name != *name {
            let example = number.map_or(String::new(), |number| format!(", for example {number}"));
            return format!(
                "give `{name}` a new number{example}, and keep `{}` or reserve its number",
                old.name
            );
        }
        let file = pool[owner].file;
        let label = match new {
            Field { map: true, .. } => "",
            Field { repeated: true, .. } => "repeated ",
            Field { oneof: None, .. } if pool[file].dialect == "proto2" => "optional ",
            _ => "",
        };
        let example = |number| {
            format!(", for example `{label}{} {name}{suffix} = {number};`", pool.type_name(file, new))
        };
        format!("keep `{name}`, and add a new field{}", number.map_or(String::new(), example))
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
        Self { used: LazyCell::new(Box::new(|| highest_numbers(&versions()))), suggested: Highest::default() }
    }

    /// A number for the changed field or enum value. `None` if there is none left, or an extension range may contain it.
    pub fn next(&mut self, change: &Change<'_>) -> Option<i32> {
        let owners = change.pools.zip(change.at).map(|(pool, at)| match at? {
            ElementId::Field(id, ..) | ElementId::Message(id) => {
                (!pool[id].extensible).then_some(&pool[id].name)
            }
            ElementId::EnumValue(id, _) | ElementId::Enum(id) => Some(&pool[id].name),
            _ => None,
        });
        let owner = owners.new?;
        let highest = [
            owners.old.and_then(|name| self.used.get(name)),
            self.used.get(owner),
            self.suggested.get(owner),
        ];
        let number = match highest.into_iter().flatten().max()?.checked_add(1)? {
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
    highest.reserve(versions.last().map_or(0, |pool| pool.messages.len() + pool.enums.len()));
    for pool in versions {
        let messages =
            pool.messages.iter().map(|it| (&it.name, it.fields.last().map(|last| last.number), &it.reserved));
        let enums = pool
            .enums
            .iter()
            .map(|it| (&it.name, it.values.iter().map(|value| value.number).max(), &it.reserved));
        for (name, last, reserved) in messages.chain(enums) {
            let known = highest.entry(Arc::clone(name)).or_default();
            *known = last.max(reserved.highest()).unwrap_or_default().max(*known);
        }
    }
    highest
}
