//! The support scan, which finds constructs not covered by the contract (sections 2.2 and 4).

use foldhash::HashSet;

use super::budget::{Excess, HOSTILE_LIMIT, WorkBudget, limit_for};
use super::facts;
use crate::compiler::schema::{
    Aspect, ElementId, EnumId, Field, FileId, MessageId, Pool, Target, Unsupported,
};
use crate::lang::protobuf::rules::{comparison_limit_exceeded, unsupported_feature};
use crate::lang::protobuf::{NodePair, ProtobufViolation, Reading};
use crate::model::{BrokerFacts, Direction, OldNew, Role, Side};

/// The result of scanning one schema.
#[derive(Clone, Debug)]
pub struct Scan {
    /// Constructs not covered by the contract.
    pub unsupported: Vec<UnsupportedUse>,
    /// The messages reachable from the roots, in scan order.
    pub messages: Vec<MessageId>,
    /// The cost of the scan, which determines a comparison's work limit (contract, section 5).
    pub graph: u64,
}

impl Scan {
    /// Scans everything reachable from `roots`, ignoring the broker's work limit.
    pub fn of(pool: &Pool, roots: &[MessageId]) -> Self {
        let mut budget = WorkBudget::with_limit(HOSTILE_LIMIT);
        let mut scanner = Scanner::new(pool, &mut budget);
        scanner.scan_from(roots);

        let mut unsupported = Vec::new();
        for objection in scanner.objections {
            if let Objection::Unsupported(unsupported_use) = objection {
                unsupported.push(unsupported_use);
            }
        }
        Self {
            unsupported,
            messages: scanner.messages,
            graph: budget.work.total,
        }
    }

    /// Returns the work limit for comparing the schema with itself.
    pub fn limit(&self) -> u64 {
        limit_for(self.graph.saturating_mul(2))
    }
}

/// A use of a construct not covered by the contract.
#[derive(Clone, Debug)]
pub struct UnsupportedUse {
    pub construct: Unsupported,
    /// The message's full name, optionally followed by a field or oneof name.
    pub path: String,
    /// The field number, if the broker logs it.
    pub field: Option<i32>,
    /// The declaration to report.
    pub declaration: ElementId,
}

/// Why the broker would stop during a scan.
pub(super) enum Objection {
    Unsupported(UnsupportedUse),
    TooMuchWork { path: String, excess: Excess },
}

impl Objection {
    /// Converts a problem found while scanning the writer's or reader's schema into a violation.
    pub(super) fn into_violation(self, reading: &Reading<'_>, side: Side) -> ProtobufViolation {
        match self {
            Self::Unsupported(unsupported) => unsupported.into_violation(reading, side),
            Self::TooMuchWork { path, excess } => limit_violation(reading, path, excess),
        }
    }
}

/// Reports that the work limit was exceeded at `path`.
pub(super) fn limit_violation(
    reading: &Reading<'_>,
    path: String,
    excess: Excess,
) -> ProtobufViolation {
    let facts = facts::of_excess(&path, excess);
    comparison_limit_exceeded::violation(reading, path).rejected(facts)
}

impl UnsupportedUse {
    fn into_violation(self, reading: &Reading<'_>, side: Side) -> ProtobufViolation {
        let is_in_existing = (side == Side::Writer) == (reading.direction == Direction::Backward);
        let facts = BrokerFacts {
            schema: Some(if is_in_existing {
                Role::Existing
            } else {
                Role::Proposed
            }),
            side: Some(side),
            detail: Some(facts::cut_value(&self.construct)),
            ..facts::at_path(&self.path, self.field)
        };

        let declarations = if is_in_existing {
            OldNew::only_old(self.declaration)
        } else {
            OldNew::only_new(self.declaration)
        };
        let location = NodePair {
            declarations,
            ..NodePair::default()
        };

        let mut violation =
            unsupported_feature::violation(reading, location, self.path, self.construct);
        violation.blames_existing = is_in_existing;
        violation.rejected(facts)
    }
}

/// Scans one schema. The order and cost of each step are part of the contract.
pub(super) struct Scanner<'s> {
    /// The problems at which the broker would stop, in scan order.
    pub(super) objections: Vec<Objection>,
    pool: &'s Pool,
    budget: &'s mut WorkBudget,
    /// The full name of the current message.
    message_name: &'s str,
    /// The name of the current field or oneof.
    member_name: Option<&'s str>,
    scanned_files: HashSet<FileId>,
    scanned_enums: HashSet<EnumId>,
    /// The messages whose own features were examined.
    scanned_scopes: HashSet<MessageId>,
    /// The messages reached so far. Doubles as the work queue.
    messages: Vec<MessageId>,
    reached: HashSet<MessageId>,
}

impl<'s> Scanner<'s> {
    pub(super) fn new(pool: &'s Pool, budget: &'s mut WorkBudget) -> Self {
        Self {
            objections: Vec::new(),
            pool,
            budget,
            message_name: "",
            member_name: None,
            scanned_files: HashSet::default(),
            scanned_enums: HashSet::default(),
            scanned_scopes: HashSet::default(),
            messages: Vec::new(),
            reached: HashSet::default(),
        }
    }

    /// Scans `roots` and everything reachable from them, breadth first.
    pub(super) fn scan_from(&mut self, roots: &[MessageId]) {
        for &root in roots {
            self.queue(root);
        }

        let mut next = 0;
        while next < self.messages.len() && !self.budget.is_stopped() {
            self.scan_message(self.messages[next]);
            next += 1;
        }
    }

    fn queue(&mut self, id: MessageId) {
        if self.reached.insert(id) {
            self.messages.push(id);
        }
    }

    /// Scans a message with its fields, their enums, and its oneofs.
    pub(super) fn scan_message(&mut self, id: MessageId) {
        let message = &self.pool[id];
        self.message_name = &message.name;
        self.member_name = None;

        self.charge(1);
        self.scan_file(message.file, ElementId::Message(id));
        if message.extensible {
            self.object(Some(&Unsupported::Extensible), ElementId::Message(id));
        }
        self.scan_scopes(Some(id));

        self.charge(message.fields.len());
        for (field, index) in message.fields.iter().zip(0..) {
            self.member_name = Some(&field.name);
            self.scan_field(field, id, index);
        }
        self.scan_oneofs(id);
    }

    fn scan_oneofs(&mut self, id: MessageId) {
        let message = &self.pool[id];
        self.member_name = None;
        self.charge(message.oneofs.len());
        for oneof in &message.oneofs {
            self.charge(oneof.members.len());
        }

        for index in message.oneofs_by_member() {
            self.member_name = None;
            self.charge(1);

            let oneof = &message.oneofs[index as usize];
            self.member_name = Some(&oneof.name);
            self.object(
                oneof.unsupported_feature.as_deref(),
                ElementId::Oneof(id, index),
            );
        }
    }

    fn scan_field(&mut self, field: &Field, owner: MessageId, index: u32) {
        self.charge(1);
        let declaration = ElementId::Field(owner, index, Aspect::Whole);
        self.object(field.unsupported_feature(), declaration);

        match field.target {
            Target::Scalar => {}
            Target::Message(id) => self.queue(id),
            Target::Enum(id) => {
                let field_type = ElementId::Field(owner, index, Aspect::Type);
                self.scan_enum(id, field_type);

                if field.legacy_closed_enum && !self.pool[id].closed {
                    // This is the only unsupported construct for which the broker logs a field
                    // number.
                    self.objections.push(Objection::Unsupported(UnsupportedUse {
                        construct: Unsupported::LegacyClosedEnum,
                        path: self.path(),
                        field: Some(field.number),
                        declaration: field_type,
                    }));
                }
            }
        }
    }

    /// Scans an enum on first use.
    fn scan_enum(&mut self, id: EnumId, user: ElementId) {
        if !self.scanned_enums.insert(id) {
            return;
        }
        let enumeration = &self.pool[id];
        self.charge(1 + enumeration.values.len());
        self.scan_file(enumeration.file, user);
        self.scan_scopes(enumeration.parent);

        self.object(
            enumeration.unsupported_feature.as_deref(),
            ElementId::Enum(id),
        );
        for (value, index) in enumeration.values.iter().zip(0..) {
            self.object(
                value.unsupported_feature.as_deref(),
                ElementId::EnumValue(id, index),
            );
        }
    }

    /// Scans a file the first time it is reached.
    fn scan_file(&mut self, id: FileId, user: ElementId) {
        if !self.scanned_files.insert(id) {
            return;
        }
        let file = &self.pool[id];
        self.charge(1);
        self.object(file.unsupported_syntax.as_ref(), ElementId::File(id));
        self.object(file.unsupported_feature.as_deref(), user);
    }

    /// Scans the features of a message and its ancestors, stopping at the first one already
    /// scanned.
    fn scan_scopes(&mut self, innermost: Option<MessageId>) {
        let mut scope = innermost;
        while let Some(id) = scope
            && self.scanned_scopes.insert(id)
        {
            self.charge(1);
            let message = &self.pool[id];
            if let Some(construct) = message.unsupported_feature.as_deref() {
                self.objections.push(Objection::Unsupported(UnsupportedUse {
                    construct: construct.clone(),
                    path: message.name.to_string(),
                    field: None,
                    declaration: ElementId::Message(id),
                }));
            }
            scope = message.parent;
        }
    }

    fn charge(&mut self, amount: usize) {
        if let Some(excess) = self.budget.charge(amount) {
            let path = self.path();
            self.objections
                .push(Objection::TooMuchWork { path, excess });
        }
    }

    /// Records `construct`, if any, as unsupported at the current path.
    fn object(&mut self, construct: Option<&Unsupported>, declaration: ElementId) {
        if let Some(construct) = construct {
            self.objections.push(Objection::Unsupported(UnsupportedUse {
                construct: construct.clone(),
                path: self.path(),
                field: None,
                declaration,
            }));
        }
    }

    fn path(&self) -> String {
        match self.member_name {
            Some(member) if !member.is_empty() => format!("{}.{member}", self.message_name),
            _ => self.message_name.to_owned(),
        }
    }
}
