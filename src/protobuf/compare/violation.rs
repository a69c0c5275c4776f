//! What a walk finds.

use crate::model::{Impact, Levels};
use crate::protobuf::rules::{Facts, ReadRule};
use crate::protobuf::schema::{ElementId, MessageId};

/// A place where a rule applies. In each pair, the writer comes first and the reader second.
#[derive(Clone, Debug, PartialEq)]
pub struct Violation {
    /// The rule.
    pub rule: &'static ReadRule,
    /// The broker's path: the names of the reader's fields, starting from the root message.
    pub path: String,
    /// The field number.
    pub field: Option<i32>,
    /// What the writer and the reader have.
    pub facts: Facts,
    /// The declarations that differ.
    pub declarations: [Option<ElementId>; 2],
    /// The messages that contain these declarations.
    pub messages: Option<[MessageId; 2]>,
    /// If the compared messages or enums are not versions of each other, the fields or methods that use them.
    pub replaced: Option<[ElementId; 2]>,
    /// If it is the last one that is listed for these fields or methods, a hash of the others.
    pub omitted: Option<u32>,
    /// What happens to a value in the worst case. `None` if that is not known.
    pub impact: Option<Impact>,
}

impl Violation {
    pub(super) fn new(rule: &'static ReadRule, path: String, facts: Facts) -> Self {
        let (field, messages, replaced, omitted, impact) = Default::default();
        Self {
            rule,
            path,
            field,
            facts,
            declarations: [None; 2],
            messages,
            replaced,
            omitted,
            impact,
        }
    }

    /// Points at the declarations that differ.
    pub(super) fn at(self, declarations: [Option<ElementId>; 2]) -> Self {
        Self {
            declarations,
            ..self
        }
    }

    /// Whether its rule is about JSON.
    pub fn is_json(&self) -> bool {
        self.rule.rule.levels == Levels::Json
    }

    /// Adds a difference to those that are not listed. The hash is FNV-1a, because it is stored in `protoward.toml`.
    pub(super) fn omit(&mut self, name: &str, facts: &Facts) {
        let Facts::Change { writer, reader } = facts else {
            return;
        };
        let bytes = [name, writer, reader]
            .into_iter()
            .flat_map(|text| text.bytes().chain([0]));
        let step = |hash: u32, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193);
        self.omitted = Some(bytes.fold(self.omitted.unwrap_or(0x811c_9dc5), step));
    }

    /// Swaps writer and reader.
    #[must_use]
    pub fn reversed(mut self) -> Self {
        self.declarations.reverse();
        if let Facts::Change { writer, reader } = &mut self.facts {
            std::mem::swap(writer, reader);
        }
        self
    }
}
