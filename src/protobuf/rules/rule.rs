//! The two kinds of rules: those about reading, which a walk applies in each direction, and those about edits, which look at a diff.

use crate::model::{Concern, Description, Impact, Levels, OldNew, Rule, Side};
use crate::protobuf::change::{Change, Context, Describe, Site};
use crate::protobuf::diff::Diff;
use crate::protobuf::impact::Impacts;
use crate::protobuf::schema::element::Aspect;
use crate::protobuf::schema::{ElementId, Field, Unsupported};

/// A rule about what a reader gets from a writer. In each pair, the writer comes first.
#[derive(Debug)]
pub struct ReadRule {
    /// Its name, page and levels.
    pub rule: Rule,
    /// Compares two fields with the same number. `None` if the rule needs more than that: `compare` then calls its own function.
    pub check: Option<fn(&Field, &Field) -> Option<Facts>>,
    /// The part of a field's declaration that reports point at.
    pub aspect: Aspect,
    /// What happens to a value in the worst case.
    pub impact: fn([Option<ElementId>; 2], &mut Impacts<'_>) -> Impact,
    /// What was really edited, if that is not the field: for example its enum.
    pub cause: fn(&Change<'_>) -> Option<OldNew<ElementId>>,
    /// What was done to the element, if other rules may describe that, too.
    pub edit: fn(&Change<'_>) -> Option<Concern>,
    /// What both versions have, if users write that differently than the broker.
    pub values: fn(&Change<'_>) -> Option<OldNew<String>>,
    /// Puts a change into words. It also gets the values.
    pub describe: fn(&Change<'_>, OldNew<&str>, &mut Context<'_, '_>) -> Description,
}

impl ReadRule {
    /// What most rules have in common.
    pub const DEFAULT: Self = Self {
        rule: Rule {
            id: "",
            summary: "",
            page: "",
            levels: Levels::Break,
        },
        check: None,
        aspect: Aspect::Whole,
        impact: |declarations, impacts| impacts.of_declarations(declarations),
        cause: |_| None,
        edit: |_| None,
        values: |_| None,
        describe: |_, _, _| Description::default(),
    };
}

impl PartialEq for ReadRule {
    fn eq(&self, other: &Self) -> bool {
        self.rule == other.rule
    }
}

/// What a [`ReadRule`] found, in the broker's words.
#[derive(Clone, Debug, PartialEq)]
pub enum Facts {
    /// The values that the writer and the reader have.
    Change { writer: String, reader: String },
    /// A construct that the contract does not cover, and the side that uses it.
    Unsupported { side: Side, detail: Unsupported },
    /// The work that exceeded the limit (contract, section 5).
    Limit { work: u64, limit: u64 },
}

/// How much of a value the broker prints, in UTF-16 units.
pub const MAX_VALUE: usize = 256;

impl Facts {
    /// A change from the writer's value to the reader's.
    pub fn change<V: std::fmt::Display>(writer: V, reader: V) -> Self {
        let value = |value: V| crate::wording::cut_utf16(&value.to_string(), MAX_VALUE);
        Self::Change {
            writer: value(writer),
            reader: value(reader),
        }
    }
}

/// A rule about an edit, whoever reads.
#[derive(Debug)]
pub struct DiffRule {
    /// Its name, page and levels.
    pub rule: Rule,
    /// Finds the places where it applies.
    pub find: fn(&Diff<'_>) -> Vec<Hit>,
}

/// A place where a [`DiffRule`] applies.
pub struct Hit {
    /// The full name of the edited declaration.
    pub element: String,
    /// What was done to it, if other rules may describe that, too.
    pub edit: Option<Concern>,
    /// The declarations.
    pub at: Site,
    /// Puts it into words.
    pub describe: Describe,
    /// What both versions have, if the element can be edited in more than one such way. An entry then accepts only this one.
    pub values: Option<OldNew<String>>,
    /// What these values do not say.
    pub details: Vec<String>,
    /// Statements that correct it, if they are added to the new message or enum.
    pub fix: Vec<String>,
}

impl Hit {
    /// An edit of a declaration, which one version may lack.
    pub fn new(
        diff: &Diff<'_>,
        at: impl Into<Site>,
        describe: impl Fn(&Change<'_>, &mut Context<'_, '_>) -> Description + Send + Sync + 'static,
    ) -> Self {
        let (at, describe) = (at.into(), Box::new(describe));
        let element = Change {
            pools: diff.pools,
            at,
        }
        .element();
        Self {
            element,
            edit: None,
            at,
            describe,
            values: None,
            details: Vec::new(),
            fix: Vec::new(),
        }
    }

    /// Gives the element another name than its declaration has.
    pub fn named(self, element: String) -> Self {
        Self { element, ..self }
    }

    /// Says what was done.
    pub fn edit(self, edit: Concern) -> Self {
        Self {
            edit: Some(edit),
            ..self
        }
    }

    /// Says what both versions have.
    pub fn values(self, values: OldNew<impl ToString>) -> Self {
        Self {
            values: Some(values.map(|it| it.to_string())),
            ..self
        }
    }
}
