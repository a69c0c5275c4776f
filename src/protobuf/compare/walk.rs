//! The walk over pairs of messages, breadth first (contract, section 2.3). Each pair is compared once.

use std::cell::OnceCell;

use foldhash::HashMap;

use super::progress::Progress;
use super::violation::Violation;
use crate::model::to_u32;
use crate::protobuf::impact::{AlreadyCompared, uncertain_types};
use crate::protobuf::matching::Start;
use crate::protobuf::rules::{
    Facts, READ_RULES, ReadRule, enum_value_not_readable, field_number_changed, not_compared,
    oneof_conflict, required_field_not_guaranteed, type_changed,
};
use crate::protobuf::schema::element::Aspect;
use crate::protobuf::schema::{
    ElementId, EnumId, Field, Message, MessageId, Pool, Target, is_short_for,
};
use crate::wording::simple_name;

/// What is compared, and by whose rules.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Scope {
    /// The root messages of a topic, exactly as the broker compares them.
    Topic,
    /// All messages of files, with the constructs that the broker covers.
    Files,
    /// Any messages, as the Protobuf specification reads them. This includes extension fields.
    Specification,
}

/// Compares all pairs of messages that the starts reach. A topic has one start, two sets of files have many.
pub(super) fn walk(
    pools: [&Pool; 2],
    starts: &[Start],
    scope: Scope,
    progress: &mut Progress,
) -> AlreadyCompared {
    let [writer, reader] = pools;
    let (steps, compared, differences, names) = Default::default();
    let mut walk = Walk {
        writer,
        reader,
        scope,
        progress,
        steps,
        compared,
        differences,
        names,
    };
    walk.steps.reserve(starts.len());
    for Start { pair, replaced } in starts {
        if walk.is_new(*pair, *replaced) {
            let (pair, from) = (walk.with_extensions(*pair), to_u32(walk.steps.len()));
            walk.steps.push(Step {
                pair,
                from,
                field: 0,
                depth: 0,
                replaced: *replaced,
            });
        }
    }
    walk.charge(starts.len(), 0, None);
    let mut at = 0;
    while at < walk.steps.len() && !walk.progress.is_stopped() {
        walk.compare_messages(at);
        at += 1;
    }
    walk.compared
}

struct Walk<'s> {
    writer: &'s Pool,
    reader: &'s Pool,
    scope: Scope,
    progress: &'s mut Progress,
    /// The pairs in the order in which they are compared.
    steps: Vec<Step>,
    compared: AlreadyCompared,
    /// How many differences were found for the fields and methods that now use a different type, and the place of the last.
    differences: HashMap<[ElementId; 2], (usize, usize)>,
    /// The full names of all messages and enums of the writer and of the reader, and whether a file declares each.
    names: OnceCell<[HashMap<&'s str, bool>; 2]>,
}

/// The index of the writer's field, if there is one, and that of the reader's.
type Indices = (Option<u32>, u32);

/// A pair of messages, and how it was first reached.
#[derive(Clone, Copy)]
struct Step {
    /// The writer's and the reader's message.
    pair: [MessageId; 2],
    /// The step that led here. The first steps refer to themselves.
    from: u32,
    /// The field that led here, as an index in the reader's message of that step.
    field: u32,
    depth: u32,
    /// If the reader's message is not a version of the writer's, the fields or methods that use them.
    replaced: Option<[ElementId; 2]>,
}

/// For files, one difference between two types is reported, so a few are enough to choose from. For topics, all are reported.
const MAX_DIFFERENCES: usize = 10;

/// Paths are cut after 768 characters (contract, section 3), so deeper steps cannot change them.
const MAX_DEPTH: u32 = 400;

impl<'s> Walk<'s> {
    /// Compares the messages of a step. The order of the rules is part of the contract.
    fn compare_messages(&mut self, at: usize) {
        let [writer, reader] = self.steps[at].pair;
        let is_incomplete = self.writer.is_incomplete(writer) || self.reader.is_incomplete(reader);
        // The extension fields of a message from a missing import are known.
        let is_unknown = self.writer.is_unknown(writer) && self.reader.is_unknown(reader);
        let (writer, reader) = (&self.writer[writer], &self.reader[reader]);
        if is_incomplete && (!is_unknown || self.steps[at].replaced.is_some()) {
            return self.compare_names(at, [writer, reader]);
        }
        self.charge(reader.fields.len().saturating_mul(3), at, None);
        let written = match_by_number(writer, reader);
        let fields = || (0..).zip(&reader.fields).zip(written.iter().copied());
        let numbers = OnceCell::new();
        for ((index, field), written) in fields() {
            // Names are unique, so a field that kept its number and name needs no lookup.
            if written.is_some_and(|(_, written)| written.name == field.name) {
                continue;
            }
            let number = numbers
                .get_or_init(|| numbers_by_name(writer, self.scope))
                .get(&*field.name)
                .copied();
            if let Some(facts) = field_number_changed::check(number, field) {
                let written = number
                    .and_then(|number| writer.position(number))
                    .map(to_u32);
                self.add_field(&field_number_changed::RULE, facts, (written, index), at);
            }
        }
        for ((index, field), written) in fields().filter(|((_, field), _)| field.is_required) {
            if let Some(facts) = required_field_not_guaranteed::check(written.map(|it| it.1), field)
            {
                let written = written.map(|it| it.0);
                self.add_field(
                    &required_field_not_guaranteed::RULE,
                    facts,
                    (written, index),
                    at,
                );
            }
        }
        self.compare_oneofs(at, writer, reader);
        for ((index, field), written) in fields() {
            // No rule applies to equal fields, but the types that they use may differ.
            let may_differ =
                |(_, written): &(u32, &Field)| field.target != Target::Scalar || *written != field;
            if let Some((written_index, written)) = written.filter(may_differ) {
                self.compare_fields(at, [written_index, index], [written, field]);
            }
        }
    }

    /// Compares only the names of two messages, because one of them is incomplete.
    fn compare_names(&mut self, at: usize, pair: [&Message; 2]) {
        let Step {
            pair: ids,
            replaced,
            ..
        } = self.steps[at];
        if replaced.is_some() {
            let [writer, reader] = pair.map(|message| &*message.name);
            let declarations = ids.map(|id| Some(ElementId::Message(id)));
            let facts = Facts::change(writer, reader);
            self.add(
                at,
                replaced,
                &not_compared::RULE,
                facts,
                (reader, 0),
                declarations,
            );
        }
    }

    fn compare_oneofs(&mut self, at: usize, writer: &'s Message, reader: &'s Message) {
        for index in reader.oneofs_by_member() {
            let oneof = &reader.oneofs[index as usize];
            self.charge(1, at, None);
            if oneof.synthetic {
                continue;
            }
            self.charge(oneof.members.len().saturating_mul(2), at, None);
            if let Some((written, facts)) = oneof_conflict::check(writer, reader, oneof) {
                let Step { pair, replaced, .. } = self.steps[at];
                let field = ElementId::Field(pair[0], written, Aspect::Whole);
                let declarations = [field, ElementId::Oneof(pair[1], index)].map(Some);
                let number = writer.fields[written as usize].number;
                self.add(
                    at,
                    replaced,
                    &oneof_conflict::RULE,
                    facts,
                    (&oneof.name, number),
                    declarations,
                );
            }
        }
    }

    /// Compares two fields with the same number, and then the messages or enums that they use. The broker stops at the first rule
    /// that applies, but that one may be accepted here, so it must not hide other edits.
    fn compare_fields(&mut self, at: usize, indices: [u32; 2], [written, read]: [&Field; 2]) {
        if self.is_same_unknown_type([written, read]) {
            return;
        }
        let mut has_other_type = false;
        let applying = READ_RULES
            .iter()
            .filter_map(|it| Some((*it, (it.check?)(written, read)?)));
        for (mut rule, mut facts) in applying {
            // Except for a default, whatever else differs follows from another type.
            if has_other_type && rule.aspect != Aspect::Default {
                break;
            }
            if *rule == type_changed::RULE
                && let Some([writer, reader]) =
                    uncertain_types([self.writer, self.reader], [written, read])
            {
                (rule, facts) = (&not_compared::RULE, Facts::change(writer, reader));
            }
            self.add_field(rule, facts, (Some(indices[0]), indices[1]), at);
            has_other_type |= matches!(rule.aspect, Aspect::Whole | Aspect::Type);
        }
        match (written.target, read.target) {
            (Target::Enum(writer), Target::Enum(reader)) => {
                self.compare_enums(at, indices, [writer, reader]);
            }
            (Target::Message(old), Target::Message(new))
                if !has_other_type || self.is_same([old, new]) =>
            {
                self.queue_messages(at, indices, [old, new]);
            }
            _ => {}
        }
    }

    /// Whether one schema has an enum, and the other knows only its name, which could also be the name of a message.
    fn is_same_unknown_type(&self, fields: [&Field; 2]) -> bool {
        let [writer, reader] = [self.writer, self.reader];
        match fields.map(|field| field.target) {
            [Target::Message(message), Target::Enum(id)] => {
                writer.is_incomplete(message)
                    && self.is_version(&writer[message].name, &reader[id].name)
            }
            [Target::Enum(id), Target::Message(message)] => {
                reader.is_incomplete(message)
                    && self.is_version(&writer[id].name, &reader[message].name)
            }
            _ => false,
        }
    }

    /// Whether two messages have the same name. Map entries never do, because they are part of a field.
    fn is_same(&self, [writer, reader]: [MessageId; 2]) -> bool {
        let (writer, reader) = (&self.writer[writer], &self.reader[reader]);
        writer.name == reader.name && !writer.map_entry && !reader.map_entry
    }

    /// Queues the messages that two fields use.
    fn queue_messages(&mut self, at: usize, indices: [u32; 2], pair: [MessageId; 2]) {
        let from = self.steps[at];
        let (writer, reader) = (&self.writer[pair[0]], &self.reader[pair[1]]);
        let are_entries = writer.map_entry && reader.map_entry;
        let names = [&*writer.name, &reader.name];
        let replaced = if are_entries {
            from.replaced
        } else {
            self.replaced_type(from, indices, names)
        };
        if !self.is_new(pair, replaced) {
            return;
        }
        let is_entry = writer.map_entry;
        let pair = self.with_extensions(pair);
        // Cycles of messages can lead to very many pairs. Other pairs are mostly among those that the walk started with.
        let is_limited_by_broker = self.scope == Scope::Topic && !self.progress.is_exceeded;
        self.charge(
            if is_limited_by_broker || is_entry {
                1
            } else {
                100
            },
            at,
            Some(indices[1]),
        );
        self.steps.push(if from.depth < MAX_DEPTH {
            Step {
                pair,
                from: to_u32(at),
                field: indices[1],
                depth: from.depth + 1,
                replaced,
            }
        } else {
            Step {
                pair,
                replaced,
                ..from
            }
        });
    }

    /// Compares the enums that two fields use.
    fn compare_enums(&mut self, at: usize, indices: [u32; 2], pair: [EnumId; 2]) {
        let (writer, reader) = (&self.writer[pair[0]], &self.reader[pair[1]]);
        let from = self.steps[at];
        let field = &self.reader[from.pair[1]].fields[indices[1] as usize];
        if field.is_required {
            self.compared.required_enums.insert(pair[1]);
        }
        let is_version = self.is_version(&writer.name, &reader.name);
        if (is_version || self.scope == Scope::Topic) && !self.compared.enums.insert(pair) {
            return;
        }
        let values = writer.values.len().saturating_add(reader.values.len());
        self.charge(
            values.saturating_mul(2).saturating_add(1),
            at,
            Some(indices[1]),
        );
        if self.progress.is_stopped() {
            return;
        }
        let replaced = self.replaced_type(from, indices, [&writer.name, &reader.name]);
        for (facts, declarations) in
            enum_value_not_readable::check([self.writer, self.reader], pair)
        {
            let rule = &enum_value_not_readable::RULE;
            self.add(
                at,
                replaced,
                rule,
                facts,
                (&field.name, field.number),
                declarations,
            );
        }
    }

    /// Adds extension fields to messages if they count.
    fn with_extensions(&self, [writer, reader]: [MessageId; 2]) -> [MessageId; 2] {
        let extended = || {
            [
                self.writer.with_extensions(writer),
                self.reader.with_extensions(reader),
            ]
        };
        if self.scope == Scope::Specification {
            extended()
        } else {
            [writer, reader]
        }
    }

    /// Whether a pair still has to be compared.
    fn is_new(&mut self, pair: [MessageId; 2], replaced: Option<[ElementId; 2]>) -> bool {
        match replaced {
            Some(replaced) if self.scope != Scope::Topic => {
                !self.compared.messages.contains(&pair)
                    && self.compared.replaced.insert((pair, replaced))
            }
            _ => self.compared.messages.insert(pair),
        }
    }

    /// If two fields use types that are not versions of each other, returns these fields, or those that already did so on the way
    /// here.
    fn replaced_type(
        &self,
        from: Step,
        indices: [u32; 2],
        names: [&str; 2],
    ) -> Option<[ElementId; 2]> {
        if self.is_version(names[0], names[1]) {
            return None;
        }
        let field = |side: usize| ElementId::Field(from.pair[side], indices[side], Aspect::Type);
        from.replaced.or(Some([field(0), field(1)]))
    }

    /// Whether a reader's message or enum is a version of a writer's: it has the same full name, or it was moved and kept its
    /// simple name.
    fn is_version(&self, writer: &str, reader: &str) -> bool {
        if writer == reader || simple_name(writer) != simple_name(reader) {
            return writer == reader;
        }
        let names = |pool: &'s Pool| {
            pool.type_names()
                .map(|it| (it, true))
                .chain(pool.unknown_types().map(|it| (it, false)))
                .collect()
        };
        let [written, read] = self
            .names
            .get_or_init(|| [names(self.writer), names(self.reader)]);
        if written.get(writer) == Some(&false) || read.get(reader) == Some(&false) {
            // The name is all that can be compared.
            return is_short_for(writer, reader) || is_short_for(reader, writer);
        }
        !written.contains_key(reader) && !read.contains_key(writer)
    }

    /// Adds a violation at a field of the reader's message, and at a field of the writer's if there is one.
    fn add_field(
        &mut self,
        rule: &'static ReadRule,
        facts: Facts,
        (written, index): Indices,
        at: usize,
    ) {
        let Step {
            pair: [writer, reader],
            replaced,
            ..
        } = self.steps[at];
        let field = &self.reader[reader].fields[index as usize];
        let written = written.map(|written| ElementId::Field(writer, written, rule.aspect));
        let read = ElementId::Field(reader, index, rule.aspect);
        self.add(
            at,
            replaced,
            rule,
            facts,
            (&field.name, field.number),
            [written, Some(read)],
        );
    }

    fn add(
        &mut self,
        at: usize,
        replaced: Option<[ElementId; 2]>,
        rule: &'static ReadRule,
        facts: Facts,
        (name, number): (&str, i32),
        declarations: [Option<ElementId>; 2],
    ) {
        if let Some(replaced) = replaced.filter(|_| self.scope != Scope::Topic) {
            let (count, last) = self.differences.entry(replaced).or_default();
            if *count == MAX_DIFFERENCES {
                return self.progress.violations[*last].omit(name, &facts);
            }
            (*count, *last) = (*count + 1, self.progress.violations.len());
        }
        let violation = Violation::new(rule, path(&self.steps, self.reader, at, Some(name)), facts)
            .at(declarations);
        let messages = Some(self.steps[at].pair);
        self.progress.violations.push(Violation {
            field: Some(number),
            messages,
            replaced,
            ..violation
        });
    }

    /// Charges work at a step, or at a field of its reader's message.
    fn charge(&mut self, amount: usize, at: usize, field: Option<u32>) {
        let Self {
            steps,
            reader,
            progress,
            ..
        } = self;
        progress.charge(amount, || {
            let name = field.map(|field| &*reader[steps[at].pair[1]].fields[field as usize].name);
            path(steps, reader, at, name)
        });
    }
}

/// The path that the broker prints: the names of the reader's fields that lead to a step, and of a member of its message.
fn path(steps: &[Step], reader: &Pool, mut at: usize, member: Option<&str>) -> String {
    let mut names: Vec<&str> = member.into_iter().collect();
    while steps[at].from as usize != at {
        let Step { from, field, .. } = steps[at];
        at = from as usize;
        names.push(&reader[steps[at].pair[1]].fields[field as usize].name);
    }
    names.push(&reader[steps[at].pair[1]].name);
    names.reverse();
    names.join(".")
}

/// For each of the reader's fields, the writer's field with the same number and its index.
fn match_by_number<'m>(writer: &'m Message, reader: &Message) -> Vec<Option<(u32, &'m Field)>> {
    let mut written = (0..).zip(&writer.fields).peekable();
    let matched = reader.fields.iter().map(|field| {
        while written
            .next_if(|(_, it)| it.number < field.number)
            .is_some()
        {}
        written.next_if(|(_, it)| it.number == field.number)
    });
    matched.collect()
}

/// The numbers of the writer's fields by name. The broker also counts extensions that are declared inside the message.
fn numbers_by_name(writer: &Message, scope: Scope) -> HashMap<&str, i32> {
    let extensions = writer
        .extensions
        .iter()
        .filter(|_| scope != Scope::Specification);
    let extensions = extensions.map(|extension| (&*extension.name, extension.number));
    extensions
        .chain(
            writer
                .fields
                .iter()
                .map(|field| (&*field.name, field.number)),
        )
        .collect()
}
