//! The Protobuf-specific parts of a violation.

use std::iter;

use super::context::Context;
use super::suggester::Suggester;
use crate::compiler::schema::{Pool, Reserved};
use crate::lang::protobuf::compare::diff::{Diff, Edit, NodePair};
use crate::lang::protobuf::explain::example::ProtobufEvidence;
use crate::model::{
    Change, DedupKey, Description, ElementKind, OldNew, Rule, RuleClass, Violation,
};

/// A rule violation on a Protobuf declaration.
pub type ProtobufViolation = Violation<ProtobufNode>;

/// Lazily builds the description of a violation.
type Describe = Box<dyn Fn(&mut Context<'_, '_>) -> Description + Send + Sync>;

/// The location of a violation, and the data needed to describe and fix it.
pub struct ProtobufNode {
    /// The declaration in both versions.
    pub location: NodePair,
    pub kind: Option<ElementKind>,
    /// The input for an example, if a field can demonstrate the impact.
    pub evidence: Option<Box<ProtobufEvidence>>,
    /// The numbers and names to reserve in the new message or enum to fix the violation.
    pub fix: Reserved,
    describe: Describe,
}

impl ProtobufViolation {
    /// Creates a violation for the declaration at `node`.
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

    /// Overrides the element name, which defaults to the declaration's name.
    #[must_use]
    pub fn named(self, element: String) -> Self {
        Self { element, ..self }
    }

    /// Overrides the deduplication key, which is derived from the first change by default.
    #[must_use]
    pub fn with_dedup_key(self, dedup_key: DedupKey) -> Self {
        Self { dedup_key, ..self }
    }

    /// Attaches a fix that reserves the given inclusive ranges and names.
    #[must_use]
    pub fn with_fix(mut self, ranges: &[(i32, i32)], names: &[&str]) -> Self {
        let names: Vec<_> = names.iter().map(|&name| name.into()).collect();
        self.node.fix = Reserved::new(ranges.iter().copied(), &names);
        self
    }

    #[must_use]
    pub fn with_evidence(mut self, evidence: Option<ProtobufEvidence>) -> Self {
        self.node.evidence = evidence.map(Box::new);
        self
    }

    pub fn is_about_json(&self) -> bool {
        self.rule.class == RuleClass::Json
    }

    /// Describes this violation for use inside the description of another violation on the same
    /// schemas.
    pub fn describe_within(&self, outer: &mut Context<'_, '_>) -> Description {
        self.node
            .describe(self, outer.pools, outer.places, outer.suggester)
    }

    /// Like [`Context::repair_since_latest`], for a violation inside the types of an `outer` one.
    pub fn repair_within(&self, outer: &mut Context<'_, '_>) -> Option<String> {
        let mut context = Context {
            node: self.node.location,
            element: &self.element,
            changes: &self.changes,
            suggester: outer.suggester,
            ..*outer
        };
        context.repair_since_latest()
    }
}

impl Diff<'_> {
    /// Creates a violation for one change in an edit.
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
    /// Describes the violation that owns this node.
    ///
    /// `places` holds a phrase for each version, such as `on main` and `here`.
    pub fn describe<S>(
        &self,
        violation: &Violation<S>,
        pools: OldNew<&Pool>,
        places: &OldNew<String>,
        suggester: &mut Suggester<'_>,
    ) -> Description {
        let mut context = Context {
            pools,
            node: self.location,
            element: &violation.element,
            changes: &violation.changes,
            places,
            suggester,
        };
        let mut description = (self.describe)(&mut context);
        if !violation.is_undecided
            && let Some(help) = context.repair_since_latest()
        {
            description = description.with_only_help(help);
        }
        if violation.class == RuleClass::Route {
            for text in iter::once(&mut description.message).chain(&mut description.changelog_text)
            {
                *text += ", and clients of an HTTP route use JSON";
            }
        }
        description
    }
}
