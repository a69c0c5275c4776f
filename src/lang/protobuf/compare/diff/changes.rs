//! Collects the changes to a single declaration.

use std::fmt::Display;

use crate::compiler::schema::{ElementId, Pool, WrittenOptions};
use crate::lang::protobuf::annotations::options;
use crate::model::{Change, OldNew, Property};

/// A list of changes. One is created for every declaration, so it must not allocate while empty.
#[derive(Default)]
pub(super) struct ChangeList(pub(super) Vec<Change>);

impl ChangeList {
    /// Adds a change if two values differ.
    pub(super) fn compare<T: PartialEq + Display>(&mut self, property: Property, old: T, new: T) {
        if old != new {
            self.0.push(Change::new(property, OldNew { old, new }));
        }
    }

    /// Adds a change unconditionally.
    pub(super) fn add(&mut self, property: Property, values: OldNew<Option<impl Display>>) {
        self.0.push(Change::optional(property, values));
    }

    /// Adds a change for each option whose value differs.
    pub(super) fn compare_options(
        &mut self,
        pools: OldNew<&Pool>,
        declarations: OldNew<ElementId>,
        old: &WrittenOptions,
        new: &WrittenOptions,
    ) {
        // Options are numerous, so only parse them if their raw bytes differ.
        if old.as_written() != new.as_written() {
            self.0.extend(options::changes(pools, declarations));
        }
    }
}
