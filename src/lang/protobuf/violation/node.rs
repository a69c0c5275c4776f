//! Violations about Protobuf declarations.

use super::context::Context;
use super::suggester::Suggester;
use crate::lang::protobuf::diff::{Diff, Edit, NodePair};
use crate::lang::protobuf::example::ProtobufEvidence;
use crate::lang::protobuf::schema::{Pool, Reserved};
use crate::model::{
    Change, DedupKey, Description, Direction, ElementKind, Impact, Levels, OldNew, Rule, Violation,
};

/// What a rule says about a declaration of Protobuf.
pub type ProtobufViolation = Violation<ProtobufNode>;

/// Puts a violation into words.
type Describe = Box<dyn Fn(&mut Context<'_, '_>) -> Description + Send + Sync>;

/// Where the declaration of a violation is, and how to show what happened to it.
pub struct ProtobufNode {
    /// The declaration in both versions.
    pub location: NodePair,
    /// What the declaration is.
    pub kind: Option<ElementKind>,
    /// What an example needs, if a field can show the impact.
    pub evidence: Option<Box<ProtobufEvidence>>,
    /// What the new message or enum has to reserve to correct it.
    pub fix: Reserved,
    describe: Describe,
}

impl ProtobufViolation {
    /// Makes a violation about the declaration at a node.
    pub fn about(
        rule: &'static Rule,
        pools: OldNew<&Pool>,
        node: NodePair,
        changes: Vec<Change>,
        describe: impl Fn(&mut Context<'_, '_>) -> Description + Send + Sync + 'static,
    ) -> Self {
        let element = node.element(pools);
        let node = ProtobufNode {
            location: node,
            kind: node.kind(pools),
            evidence: None,
            fix: Reserved::default(),
            describe: Box::new(describe),
        };
        Self::new(rule, element, changes, node)
    }

    /// Gives the element another name than its declaration has.
    #[must_use]
    pub fn named(self, element: String) -> Self {
        Self { element, ..self }
    }

    /// Sets another deduplication key than that of the first change.
    #[must_use]
    pub fn with_dedup_key(self, dedup_key: DedupKey) -> Self {
        Self { dedup_key, ..self }
    }

    /// Adds the inclusive ranges and the names that have to be reserved to correct it.
    #[must_use]
    pub fn with_fix(mut self, ranges: &[(i32, i32)], names: &[&str]) -> Self {
        let names: Vec<_> = names.iter().map(|&name| name.into()).collect();
        self.node.fix = Reserved::new(ranges.iter().copied(), &names);
        self
    }

    /// Adds what an example needs.
    #[must_use]
    pub fn with_evidence(mut self, evidence: Option<ProtobufEvidence>) -> Self {
        self.node.evidence = evidence.map(Box::new);
        self
    }

    /// Says that it only affects old readers, which fail on what new writers send.
    #[must_use]
    pub fn rejected_by_old_readers(self) -> Self {
        Self {
            direction: Some(Direction::Forward),
            impact: Some(Impact::Refused),
            ..self
        }
    }

    /// Whether its rule is about JSON.
    pub fn is_about_json(&self) -> bool {
        self.rule.levels == Levels::Json
    }

    /// Puts another violation about the same schemas into words, as part of a description.
    pub fn describe_within(&self, outer: &mut Context<'_, '_>) -> Description {
        self.node
            .describe(self, outer.pools, outer.places, outer.suggester)
    }
}

impl Diff<'_> {
    /// Makes a violation about one change of an edit.
    pub fn violation(
        &self,
        rule: &'static Rule,
        edit: &Edit,
        change: &Change,
        describe: impl Fn(&mut Context<'_, '_>) -> Description + Send + Sync + 'static,
    ) -> ProtobufViolation {
        let node = edit.node_of(change);
        ProtobufViolation::about(rule, self.pools, node, vec![change.clone()], describe)
    }
}

impl ProtobufNode {
    /// Puts the violation with this node into words.
    ///
    /// `places` say where both versions are, such as `on main` and `here`.
    pub fn describe<S>(
        &self,
        violation: &Violation<S>,
        pools: OldNew<&Pool>,
        places: &OldNew<String>,
        suggester: &mut Suggester<'_>,
    ) -> Description {
        let mut description = (self.describe)(&mut Context {
            pools,
            node: self.location,
            element: &violation.element,
            changes: &violation.changes,
            places,
            suggester,
        });
        if violation.levels == Levels::Route {
            description.message += ", and clients of an HTTP route use JSON";
        }
        description
    }
}
