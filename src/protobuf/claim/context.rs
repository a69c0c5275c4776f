//! What a rule has at hand when it puts a claim into words, and the phrases that rules share.

use super::numbers::FreeNumbers;
use crate::model::{Change, Description, OldNew};
use crate::protobuf::diff::Site;
use crate::protobuf::schema::{Field, Pool};
use crate::wording::simple_name;

/// A claim that is being described.
pub struct Context<'c, 'h> {
    /// Both schemas.
    pub pools: OldNew<&'c Pool>,
    /// The declaration.
    pub site: Site,
    /// Its full name.
    pub element: &'c str,
    /// The changes of the claim.
    pub changes: &'c [Change],
    /// Where both versions are, for a sentence: `on main` and `here`.
    pub places: &'c OldNew<String>,
    pub(super) numbers: &'c mut FreeNumbers<'h>,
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
        let sides = self.pools.zip(self.site.declarations);
        sides.map(|(pool, declaration)| pool.field(declaration?))
    }

    /// Returns `, for example 7` with a number that a new member can have, or else nothing.
    pub fn example_number(&mut self) -> String {
        self.example_number_above(0)
    }

    /// Like [`Self::example_number`], if those up to `taken` were used under another name of the
    /// type.
    pub fn example_number_above(&mut self, taken: i32) -> String {
        match self.numbers.next_above(self.pools, self.site, taken) {
            Some(number) => format!(", for example {number}"),
            None => String::new(),
        }
    }

    /// Suggests a new field instead of a changed one. `suffix` is appended to its name.
    pub fn add_field_instead(&mut self, suffix: &str) -> String {
        let (Some(OldNew { old, new }), Some(id)) =
            (self.fields().both(), self.site.declarations.new)
        else {
            return format!("keep `{}`, and add a new field", self.name());
        };

        let name = &new.name;
        if old.name != *name {
            let example = self.example_number();
            let old_name = &old.name;
            return format!(
                "give `{name}` a new number{example}, and keep `{old_name}` or reserve its number"
            );
        }

        let advice = format!("keep `{name}`, and add a new field");
        let Some(number) = self.numbers.next(self.pools, self.site) else {
            return advice;
        };
        let pool = self.pools.new;
        let file = pool.file(id);
        let label = match new {
            Field { is_map: true, .. } => "",
            Field {
                is_repeated: true, ..
            } => "repeated ",
            Field { oneof: None, .. } if pool[file].dialect == "proto2" => "optional ",
            _ => "",
        };
        let type_name = pool.type_name(file, new);
        format!("{advice}, for example `{label}{type_name} {name}{suffix} = {number};`")
    }
}
