//! What a rule has at hand when it puts a violation into words, and how it names the element.

use super::suggester::Suggester;
use crate::lang::protobuf::diff::NodePair;
use crate::lang::protobuf::schema::{Field, Pool};
use crate::model::{Change, Description, OldNew};
use crate::wording::simple_name;

/// A violation that is being described.
pub struct Context<'c, 'h> {
    /// Both schemas.
    pub pools: OldNew<&'c Pool>,
    /// The declaration.
    pub node: NodePair,
    /// Its full name.
    pub element: &'c str,
    /// The changes of the violation.
    pub changes: &'c [Change],
    /// Where both versions are, for a sentence: `on main` and `here`.
    pub places: &'c OldNew<String>,
    pub(super) suggester: &'c mut Suggester<'h>,
}

impl<'c> Context<'c, '_> {
    /// Returns the element for a sentence: in backticks, and with its old name if it is a field
    /// that had another one.
    pub fn subject(&self) -> String {
        let element = self.element;
        match self.fields().both() {
            Some(OldNew { old, new }) if old.name != new.name => {
                format!("`{element}` (was `{}`)", old.name)
            }
            _ => format!("`{element}`"),
        }
    }

    /// Returns the last part of the element's name.
    pub fn name(&self) -> &'c str {
        // The name of an extension field has dots of its own: `shop.Order.[shop.priority]`.
        match self.element.find(".[") {
            Some(dot) => &self.element[dot + 1..],
            None => simple_name(self.element),
        }
    }

    /// Returns the label for the version that lacks the element: ``without `note` ``.
    pub fn without(&self) -> String {
        format!("without `{}`", self.name())
    }

    /// Returns the values of the first change.
    pub fn values(&self) -> OldNew<&'c str> {
        self.changes.first().map(Change::texts).unwrap_or_default()
    }

    /// Says in plain words what the first change is, for a rule that knows no more about it.
    pub fn describe_change(&self, help: &str) -> Description {
        match self.changes.first() {
            Some(change) => Description::of_change(self.element, change, help),
            None => Description::new(format!("{} changed", self.subject()), help),
        }
    }

    /// Returns the declaration in each version in which it is a field.
    pub fn fields(&self) -> OldNew<Option<&'c Field>> {
        let sides = self.pools.zip(self.node.declarations);
        sides.map(|(pool, declaration)| pool.field(declaration?))
    }
}
