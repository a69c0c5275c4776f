//! Turns the reservations that a rule suggests into fixes. Before one is written, `verify` checks
//! it.

#[cfg(feature = "cli")]
mod verify;

use foldhash::HashMap;
#[cfg(feature = "cli")]
pub use verify::objection;

use super::FileSet;
use super::matching::Members;
use super::schema::{ElementId, Reserved};
use super::syntax::{Insertion, Span};
use crate::model::{Fix, FixEffect};

/// Makes the fixes for one version.
#[derive(Default)]
pub struct Fixer {
    /// Where statements go in each message or enum, or `None` if no place was found. This is cached
    /// because a message needs a fix for each removed field, and there may be thousands.
    insertions: HashMap<ElementId, Option<Insertion>>,
}

impl Fixer {
    /// Returns a fix that reserves some numbers and names in the message or enum `owner`.
    ///
    /// Returns `None` unless `owner` is in a source that the user named. Imports may belong to
    /// others, and a descriptor set has no text to edit.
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

        // Each statement is a part of its own, so that it is written once if two fixes add it.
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
