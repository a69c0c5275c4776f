//! The broker's breadth-first walk over pairs of messages (contract, section 2.3). Each pair is
//! compared once. The order and cost of each step are part of the contract.

use std::fmt::Display;

use foldhash::HashSet;

use super::budget::{BROKER_LIMIT, WorkBudget};
use super::facts;
use super::scan::{Scanner, limit_violation};
use crate::compiler::schema::{Aspect, ElementId, EnumId, MessageId, Target};
use crate::lang::protobuf::readability::{InnerViolations, TypeUser, compare_fields};
use crate::lang::protobuf::rules::{
    enum_value_not_readable, field_number_changed, not_compared, oneof_conflict,
    required_field_not_guaranteed, root_message_changed,
};
use crate::lang::protobuf::{
    FieldPair, ImpactDepth, Matching, MessagePair, ProtobufViolation, Reading, Renames,
    set_with_another, unreadable_values,
};
use crate::model::{Change, Direction, Impact, Property, Side, Work, WriterReader};

/// The maximum depth tracked for logged paths. Paths are truncated to 768 characters, so deeper
/// fields never appear in them.
const MAX_DEPTH: u32 = 400;

/// The cost of each field in the reader's message (contract, section 5).
const WORK_PER_READER_FIELD: usize = 3;

/// The cost of a message pair once the broker's limit is exceeded. Cyclic messages can produce a
/// huge number of pairs, each of which uses memory.
const WORK_PER_PAIR_PAST_LIMIT: usize = 100;

/// The index of the step that compares the root messages.
const ROOT_STEP: usize = 0;

/// The result of the broker's comparison in one direction.
#[derive(Default)]
pub struct BrokerReading {
    /// All violations found. The broker itself reports only the first.
    pub violations: Vec<ProtobufViolation>,
    /// The work units spent, or `None` if the broker would not have finished the comparison.
    pub work: Option<Work>,
}

/// Compares the root messages and everything reachable from them, the way the broker does.
///
/// The broker stops at the first problem. We continue, so that accepting one change cannot hide another.
pub fn walk(matching: &Matching<'_>, direction: Direction) -> BrokerReading {
    let Some(roots) = matching.roots else {
        return BrokerReading::default();
    };
    // The broker reports only the first problem, so its impact must include all nested changes.
    let reading = Reading::new(
        matching,
        direction,
        Renames::Ignored,
        ImpactDepth::Everything,
    );
    let roots = reading.roles(roots);

    let mut walk = Walk::new(reading, roots);
    walk.compare_root_names(roots);
    walk.scan(Side::Writer, roots.writer);
    walk.scan(Side::Reader, roots.reader);

    // The broker stops if any check above fails. We continue, so in that case our work total does
    // not match the broker's.
    let broker_starts_walk = walk.violations.is_empty();
    walk.compare_reachable_pairs();

    let work = if broker_starts_walk && !walk.budget.is_exceeded {
        Some(walk.budget.work)
    } else {
        None
    };
    BrokerReading {
        violations: walk.violations,
        work,
    }
}

/// The state of a comparison in one direction.
struct Walk<'a> {
    reading: Reading<'a>,
    budget: WorkBudget,
    violations: Vec<ProtobufViolation>,
    /// Message pairs in comparison order. `step` parameters index into this list.
    steps: Vec<WalkStep<'a>>,
    queued: HashSet<WriterReader<MessageId>>,
    compared_enums: HashSet<WriterReader<EnumId>>,
}

/// A pair of messages, and how it was first reached.
#[derive(Clone, Copy)]
struct WalkStep<'a> {
    ids: WriterReader<MessageId>,
    /// The field through which these messages were first reached. `None` for the root messages.
    origin: Option<StepOrigin<'a>>,
    depth: u32,
    /// The fields that switched to another type, if the two messages are unrelated.
    user: Option<FieldPair<'a>>,
}

/// The parent step and reader field through which a step was reached.
#[derive(Clone, Copy)]
struct StepOrigin<'a> {
    step: usize,
    field_name: &'a str,
}

impl WalkStep<'_> {
    fn at_roots(ids: WriterReader<MessageId>) -> Self {
        Self {
            ids,
            origin: None,
            depth: 0,
            user: None,
        }
    }
}

/// A member of the reader's message at a given step.
#[derive(Clone, Copy)]
struct WalkPosition<'a> {
    step: usize,
    name: &'a str,
    /// The field number that the broker logs.
    number: i32,
    /// Inside a switched type, the fields to attribute violations to.
    user: Option<FieldPair<'a>>,
}

impl<'a> Walk<'a> {
    /// Starts a walk with only the root messages queued.
    fn new(reading: Reading<'a>, roots: WriterReader<MessageId>) -> Self {
        Self {
            reading,
            budget: WorkBudget::with_limit(BROKER_LIMIT),
            violations: Vec::new(),
            steps: vec![WalkStep::at_roots(roots)],
            queued: HashSet::from_iter([roots]),
            compared_enums: HashSet::default(),
        }
    }

    fn compare_root_names(&mut self, roots: WriterReader<MessageId>) {
        if let Some(violation) = root_message_changed::check(&mut self.reading) {
            let names = self.reading.pools.get(roots).map(|root| &*root.name);
            let facts = facts::of_values(names.writer, None, names);
            self.violations.push(violation.rejected(facts));
        }
    }

    /// Scans everything reachable from one side's root for unsupported constructs.
    fn scan(&mut self, side: Side, root: MessageId) {
        let mut scanner = Scanner::new(self.reading.pools.of(side), &mut self.budget);
        scanner.scan_from(&[root]);
        for objection in scanner.objections {
            self.violations
                .push(objection.into_violation(&self.reading, side));
        }
    }

    /// Compares the roots, then every message pair queued along the way.
    fn compare_reachable_pairs(&mut self) {
        self.budget.start_walk();
        self.charge(1, ROOT_STEP, None);

        let mut next = ROOT_STEP;
        while next < self.steps.len() && !self.budget.is_stopped() {
            self.compare_messages(next);
            next += 1;
        }
    }

    /// Compares a step's messages in four passes, in the broker's order: field numbers, required
    /// fields, oneofs and field types.
    fn compare_messages(&mut self, step: usize) {
        let WalkStep { ids, user, .. } = self.steps[step];
        // Skip messages from missing imports. They only occur in `.proto` sources, which the broker
        // never sees.
        if self.reading.pools.has_incomplete(ids) {
            // If the field switched between the two messages, report it as not compared.
            if let Some(user) = user {
                let violation = not_compared::messages_violation(&self.reading, ids);
                let violation = self.for_user(violation, &user);
                self.violations.push(violation);
            }
            return;
        }

        let pair = self.reading.messages(ids);
        let field_count = pair.messages.reader.fields.len();
        self.charge(
            field_count.saturating_mul(WORK_PER_READER_FIELD),
            step,
            None,
        );

        for index in pair.reader_indices() {
            self.compare_number(step, &pair, index);
        }
        for index in pair.reader_indices() {
            self.compare_requirement(step, &pair, index);
        }
        for index in pair.messages.reader.oneofs_by_member() {
            self.compare_oneof(step, &pair, index);
        }
        for index in pair.reader_indices() {
            if let Some(fields) = pair.by_number(index) {
                self.compare_fields(step, &fields);
            }
        }
    }

    /// Rejects the reader's field at `index` if the writer uses its name with a different number.
    fn compare_number(&mut self, step: usize, pair: &MessagePair<'a>, index: u32) {
        let position = self.field_position(step, pair, index);
        if let Some(moved) = field_number_changed::moved(pair, index) {
            let violation = field_number_changed::violation(&mut self.reading, pair, &moved);
            self.reject(violation, position, moved.fields.map(|field| field.number));
            return;
        }

        // The broker's name lookup also finds extensions declared inside the message.
        let extensions = &pair.messages.writer.extensions;
        let Ok(found) =
            extensions.binary_search_by_key(&position.name, |extension| &extension.name)
        else {
            return;
        };
        let numbers = WriterReader {
            writer: extensions[found].number,
            reader: position.number,
        };
        if numbers.writer != numbers.reader {
            let violation = self.other_number_violation(pair, index, numbers);
            self.reject(violation, position, numbers);
        }
    }

    /// Reports a reader field whose number differs from an extension with the same name.
    fn other_number_violation(
        &self,
        pair: &MessagePair<'a>,
        index: u32,
        numbers: WriterReader<i32>,
    ) -> ProtobufViolation {
        let field = ElementId::Field(pair.ids.reader, index, Aspect::Number);
        let change = Change::new(Property::Number, self.reading.versions(numbers));
        self.reading.violation(
            &field_number_changed::RULE,
            pair.node_in_reader(field),
            vec![change],
            Some(Impact::Lost),
            field_number_changed::describe,
        )
    }

    /// Rejects the reader's field at `index` if it is required but the writer can omit it.
    fn compare_requirement(&mut self, step: usize, pair: &MessagePair<'a>, index: u32) {
        let Some(violation) = required_field_not_guaranteed::check(&self.reading, pair, index)
        else {
            return;
        };
        let values = WriterReader {
            writer: if pair.by_number(index).is_some() {
                "optional"
            } else {
                "absent"
            },
            reader: "required",
        };
        self.reject(violation, self.field_position(step, pair, index), values);
    }

    /// Rejects the reader's oneof at `index` if the writer can set two of its members at once.
    fn compare_oneof(&mut self, step: usize, pair: &MessagePair<'a>, index: u32) {
        let oneof = &pair.messages.reader.oneofs[index as usize];
        self.charge(1, step, None);
        if oneof.synthetic {
            return;
        }
        self.charge(oneof.members.len().saturating_mul(2), step, None);

        if let Some(offender) = set_with_another(pair.messages, oneof)
            && let Some(violation) = oneof_conflict::check(&self.reading, pair, index)
        {
            let position = WalkPosition {
                step,
                name: &oneof.name,
                number: pair.messages.writer.fields[offender as usize].number,
                user: self.steps[step].user,
            };
            let values = WriterReader {
                writer: "independent groups",
                reader: "oneof",
            };
            self.reject(violation, position, values);
        }
    }

    /// Compares two fields with the same number, and then the messages or enums that they use.
    fn compare_fields(&mut self, step: usize, fields: &FieldPair<'a>) {
        let position = WalkPosition {
            step,
            name: &fields.fields.reader.name,
            number: fields.fields.reader.number,
            user: self.steps[step].user,
        };
        let compared = compare_fields(&mut self.reading, fields);
        for violation in compared
            .violations
            .into_iter()
            .filter(|violation| violation.is_in_contract() || violation.is_undecided)
        {
            let values = facts::field_values(violation.rule, fields.fields);
            self.reject(violation, position, values);
        }

        let Some(types) = compared.types else {
            return;
        };
        let user = self.user_inside(position, fields, types);
        let position = WalkPosition { user, ..position };
        if let Some(ids) = types.map(Target::enumeration).both() {
            self.compare_enums(position, fields, ids);
        } else if let Some(ids) = types.map(Target::message).both() {
            self.queue_messages(position, ids);
        }
    }

    /// Returns the fields to attribute violations inside `types` to: the outermost fields whose
    /// type was switched, or `None` if `types` are versions of the same type.
    fn user_inside(
        &self,
        position: WalkPosition<'a>,
        fields: &FieldPair<'a>,
        types: WriterReader<Target>,
    ) -> Option<FieldPair<'a>> {
        // Map entries are treated as part of their field.
        if fields.fields.writer.is_map && fields.fields.reader.is_map {
            return position.user;
        }
        let types = self.reading.versions(types);
        if self.reading.matching.are_versions(types) {
            return None;
        }
        position.user.or(Some(*fields))
    }

    /// Rejects each of the writer's enum values that the reader cannot read. Each pair of enums is
    /// only compared on first use.
    fn compare_enums(
        &mut self,
        position: WalkPosition<'a>,
        fields: &FieldPair<'a>,
        ids: WriterReader<EnumId>,
    ) {
        if !self.compared_enums.insert(ids) {
            return;
        }
        let enums = self.reading.pools.get(ids);
        let value_count = enums
            .writer
            .values
            .len()
            .saturating_add(enums.reader.values.len());
        let work = value_count.saturating_mul(2).saturating_add(1);
        self.charge(work, position.step, Some(position.name));
        if self.budget.is_stopped() {
            return;
        }

        for value in unreadable_values(enums) {
            let violation =
                enum_value_not_readable::violation(&mut self.reading, ids, value, Some(fields));
            self.reject(violation, position, facts::enum_values(enums, value));
        }
    }

    /// Queues the messages used by the field at `position`, unless they are already queued.
    fn queue_messages(&mut self, position: WalkPosition<'a>, ids: WriterReader<MessageId>) {
        if !self.queued.insert(ids) {
            return;
        }
        let is_cheap = !self.budget.is_exceeded || self.reading.pools.writer[ids.writer].map_entry;
        let work = if is_cheap {
            1
        } else {
            WORK_PER_PAIR_PAST_LIMIT
        };
        self.charge(work, position.step, Some(position.name));

        // Beyond `MAX_DEPTH`, a step inherits its parent's origin, and therefore its path.
        let from = self.steps[position.step];
        let mut step = WalkStep {
            ids,
            user: position.user,
            ..from
        };
        if from.depth < MAX_DEPTH {
            step.origin = Some(StepOrigin {
                step: position.step,
                field_name: position.name,
            });
            step.depth += 1;
        }
        self.steps.push(step);
    }

    fn field_position(&self, step: usize, pair: &MessagePair<'a>, index: u32) -> WalkPosition<'a> {
        let field = pair.reader_field(index);
        WalkPosition {
            step,
            name: &field.name,
            number: field.number,
            user: self.steps[step].user,
        }
    }

    /// Records a violation that the broker rejects. `values` are the logged writer and reader
    /// values.
    fn reject(
        &mut self,
        violation: ProtobufViolation,
        position: WalkPosition<'a>,
        values: WriterReader<impl Display>,
    ) {
        let violation = match &position.user {
            Some(user) => self.for_user(violation, user),
            None => violation,
        };
        if !violation.is_in_contract() {
            self.violations.push(violation);
            return;
        }

        let path = self.path(position.step, Some(position.name));
        let facts = facts::of_values(&path, Some(position.number), values);
        self.violations.push(violation.rejected(facts));
    }

    /// Attributes a violation inside a switched type to the fields that use the type.
    fn for_user(
        &mut self,
        violation: ProtobufViolation,
        user: &FieldPair<'_>,
    ) -> ProtobufViolation {
        let user = TypeUser::of_fields(&mut self.reading, user);
        user.violation(&self.reading, &InnerViolations::of_one(violation))
    }

    /// Adds `amount` to the work total. If that exceeds the limit, reports a violation at the path
    /// for `step` and `member`.
    fn charge(&mut self, amount: usize, step: usize, member: Option<&str>) {
        if let Some(excess) = self.budget.charge(amount) {
            let path = self.path(step, member);
            self.violations
                .push(limit_violation(&self.reading, path, excess));
        }
    }

    /// Returns the path that the broker logs: the reader's root, the field names leading to `step`,
    /// and then `member`.
    fn path(&self, step: usize, member: Option<&str>) -> String {
        let mut names = Vec::from_iter(member);
        let mut current = &self.steps[step];
        while let Some(origin) = current.origin {
            names.push(origin.field_name);
            current = &self.steps[origin.step];
        }
        names.push(&self.reading.pools.reader[current.ids.reader].name);

        names.reverse();
        names.join(".")
    }
}
