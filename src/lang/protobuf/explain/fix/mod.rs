//! Turns the reservations suggested by rules into fixes. `verify` checks each fix before it is
//! written.

#[cfg(feature = "cli")]
mod verify;

use foldhash::HashMap;
#[cfg(feature = "cli")]
pub use verify::objection;

use crate::compiler::schema::{ElementId, Reserved};
use crate::compiler::{Insertion, Span};
use crate::lang::protobuf::FileSet;
use crate::lang::protobuf::compare::matching::Members;
use crate::model::{Fix, FixEffect};

/// Creates the fixes for one schema version.
#[derive(Default)]
pub struct Fixer {
    /// The insertion point in each message or enum, or `None` if none was found. Cached because a
    /// message needs one fix per removed field, and there can be thousands.
    insertions: HashMap<ElementId, Option<Insertion>>,
}

impl Fixer {
    /// Returns a fix that reserves the given numbers and names in the message or enum `owner`.
    ///
    /// Returns `None` unless `owner` is declared in one of the user's input source files. Imports
    /// may be third-party code, and a descriptor set has no text to edit.
    pub fn reserve(
        &mut self,
        files: &FileSet,
        owner: ElementId,
        reserved: &Reserved,
        effect: FixEffect,
    ) -> Option<Fix> {
        let pool = files.pool();
        let declaration = pool.descriptor_path(owner);
        let text = files.texts.get(&declaration.file)?;
        if !files.is_own(pool.file(owner)) {
            return None;
        }

        let insertion = self
            .insertions
            .entry(owner)
            .or_insert_with(|| text.insertion(&declaration.path))
            .as_ref()?;

        let names: Vec<&str> = reserved.names().iter().map(|name| &**name).collect();
        let members = Members::of(pool, pool.owner(owner))?;
        let statements = members.reserving(reserved.numbers(), &names);

        // Keep each `reserved` statement as a separate string, so that it can be deduplicated if
        // two fixes insert it.
        let Insertion {
            indentation,
            terminator,
            ..
        } = insertion;
        let mut parts = vec![insertion.leading_space.to_owned()];
        for statement in &statements {
            parts.push(format!("{indentation}{statement}{terminator}"));
        }

        let empty_span = Span {
            start: insertion.offset,
            end: insertion.offset,
        };
        Some(Fix {
            title: format!("add `{}`", statements.join(" ")),
            is_complete: effect == FixEffect::RemovesFinding,
            location: text.location(empty_span),
            offset: insertion.offset as usize,
            parts,
            original: text.parsed_text(),
        })
    }
}
