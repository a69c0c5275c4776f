//! The context that rules use to describe a violation and name its element.

use super::suggester::Suggester;
use crate::compiler::schema::{Enum, Field, Pool};
use crate::lang::protobuf::compare::diff::NodePair;
use crate::model::{Change, Description, OldNew, Property};
use crate::wording::simple_name;

/// A violation that is being described.
pub struct Context<'c, 'h> {
    pub pools: OldNew<&'c Pool>,
    pub node: NodePair,
    /// The declaration's full name.
    pub element: &'c str,
    pub changes: &'c [Change],
    /// Phrases that locate each version in a sentence, such as `on main` and `here`.
    pub places: &'c OldNew<String>,
    pub(super) suggester: &'c mut Suggester<'h>,
}

impl<'c> Context<'c, '_> {
    /// Formats the element's name in backticks, followed by the old name if it is a renamed field.
    /// For a change to the request or response of a method, says which.
    pub fn subject(&self) -> String {
        let element = self.element;
        let property = self.changes.first().map(|change| &change.property);
        if let Some(part @ (Property::Request | Property::Response)) = property {
            return format!("the {part} of `{element}`");
        }
        match self.fields().both() {
            Some(OldNew { old, new }) if old.name != new.name => {
                format!("`{element}` (was `{}`)", old.name)
            }
            _ => format!("`{element}`"),
        }
    }

    /// Returns the last part of the element's name.
    pub fn name(&self) -> &'c str {
        // An extension field's name itself contains dots: `shop.Order.[shop.priority]`.
        match self.element.find(".[") {
            Some(dot) => &self.element[dot + 1..],
            None => simple_name(self.element),
        }
    }

    /// Returns the label for the version in which the element is missing: ``without `note` ``.
    pub fn without(&self) -> String {
        format!("without `{}`", self.name())
    }

    /// Returns the values of the first change.
    pub fn values(&self) -> OldNew<&'c str> {
        self.changes.first().map(Change::texts).unwrap_or_default()
    }

    /// Returns a generic description of the first change.
    pub fn describe_change(&self, help: &str) -> Description {
        match self.changes.first() {
            Some(change) => Description::of_change(self.element, change, help),
            None => Description::new(format!("{} changed", self.subject()), help),
        }
    }

    /// Returns the enum in each version, if both have the declaration and it is an enum or a value.
    pub fn enums(&self) -> Option<OldNew<&'c Enum>> {
        let sides = self.pools.zip(self.node.declarations);
        let enums = sides.map(|(pool, id)| Some(&pool[pool.owner(id?).enumeration()?]));
        enums.both()
    }

    /// Returns the field in each version, if the declaration is a field.
    pub fn fields(&self) -> OldNew<Option<&'c Field>> {
        let sides = self.pools.zip(self.node.declarations);
        sides.map(|(pool, declaration)| pool.field(declaration?))
    }
}
