//! Compares two versions of a file the way the registry does.
//!
//! Messages are paired by name and nesting, fields by number, and oneofs by name. Enums, groups,
//! extensions, options, services and reservations are ignored.

use foldhash::{HashMap, HashSet};

use super::fields::{
    RegistryType, is_plain, is_same_missing_type, name_in_package, plain_fields, visible_field,
    written_label,
};
use super::reason::ConfluentReason;
use super::scopes::MessageScopes;
use crate::compiler::schema::{Aspect, ElementId, Field, FileId, Message, MessageId, Oneof, Pool};
use crate::lang::protobuf::{NodePair, ProtobufViolation, oneof_membership, type_texts};
use crate::model::{Change, Direction, OldNew, Property, WriterReader, to_u32};
use crate::registry::pulsar::rules::registry_rejects;

/// Bounds memory usage. A single rejection decides the verdict, and reports never list this many.
const MAX_REJECTIONS: usize = 50_000;

/// Finds the rejections in one direction.
pub(super) struct RegistryWalk<'a> {
    pools: WriterReader<&'a Pool>,
    scopes: WriterReader<&'a MessageScopes<'a>>,
    direction: Direction,
    /// Message pairs waiting to be compared.
    pending: Vec<WriterReader<MessageId>>,
    /// Every pair queued so far. Many files can use the same imported message.
    seen: HashSet<WriterReader<MessageId>>,
    violations: Vec<ProtobufViolation>,
}

impl<'a> RegistryWalk<'a> {
    pub(super) fn new(
        pools: OldNew<&'a Pool>,
        scopes: OldNew<&'a MessageScopes<'a>>,
        direction: Direction,
    ) -> Self {
        Self {
            pools: WriterReader::from_versions(pools, direction),
            scopes: WriterReader::from_versions(scopes, direction),
            direction,
            pending: Vec::new(),
            seen: HashSet::default(),
            violations: Vec::new(),
        }
    }

    /// Compares two versions of a subject, including the imported messages it uses.
    pub(super) fn compare_files(&mut self, ids: WriterReader<FileId>) {
        let files = self.pools.get(ids);
        // A file with errors can't be compared reliably. Its errors are reported instead.
        if files.writer.is_broken || files.reader.is_broken {
            return;
        }

        self.compare_packages(ids);
        self.compare_scopes(ids.map(ElementId::File));
        while let Some(messages) = self.pending.pop()
            && self.violations.len() < MAX_REJECTIONS
        {
            self.compare_scopes(messages.map(ElementId::Message));
            self.compare_plain_fields(messages);
            self.compare_oneofs(messages);
        }
    }

    /// Returns a violation for each rejection.
    pub(super) fn finish(self) -> Vec<ProtobufViolation> {
        self.violations
    }

    fn compare_packages(&mut self, ids: WriterReader<FileId>) {
        let files = self.pools.get(ids).versions(self.direction);
        let packages = files.map(|file| &*file.package);
        if packages.old == packages.new {
            return;
        }

        let node = NodePair::of(ids.map(ElementId::File).versions(self.direction));
        let change = Change::new(Property::Package, packages);
        let mut violation = self.violation(ConfluentReason::PackageChanged, node, change);
        // Like `PACKAGE_RENAMED`, report the new package rather than each of its files.
        if !packages.new.is_empty() {
            violation = violation.named(packages.new.to_owned());
        }
        self.violations.push(violation);
    }

    /// Pairs the messages declared in two versions of a file or message.
    fn compare_scopes(&mut self, scopes: WriterReader<ElementId>) {
        for (name, writer) in self.scopes.writer.messages_in(scopes.writer) {
            if let Some(reader) = self.scopes.reader.message_named(scopes.reader, name) {
                self.compare_later(WriterReader { writer, reader });
                continue;
            }

            let declarations = WriterReader {
                writer: Some(ElementId::Message(writer)),
                reader: None,
            };
            let names = WriterReader {
                writer: Some(&self.pools.writer[writer].name),
                reader: None,
            };
            let change = Change::optional(Property::Name, names.versions(self.direction));
            let node = self.node(scopes, declarations);
            self.reject(ConfluentReason::MessageRemoved, node, change);
        }
    }

    fn compare_later(&mut self, ids: WriterReader<MessageId>) {
        if !self.pools.has_incomplete(ids) && self.seen.insert(ids) {
            self.pending.push(ids);
        }
    }

    /// Compares the fields outside oneofs. Types are not compared for fields that enter or leave a
    /// oneof.
    fn compare_plain_fields(&mut self, ids: WriterReader<MessageId>) {
        let messages = self.pools.get(ids);

        for field in plain_fields(messages.writer) {
            match visible_field(messages.reader, field.number) {
                Some(kept) if is_plain(messages.reader, kept) => {
                    self.compare_fields(ids, field.number);
                }
                None if field.is_required => {
                    self.reject_number(ConfluentReason::RequiredFieldRemoved, ids, field.number);
                }
                _ => {}
            }
        }
        for field in plain_fields(messages.reader) {
            let written = messages.writer.field(field.number);
            if field.is_required && !written.is_some_and(|old| is_plain(messages.writer, old)) {
                self.reject_number(ConfluentReason::RequiredFieldAdded, ids, field.number);
            }
        }
    }

    /// Compares the reader's oneofs. Oneofs that exist only in the writer are ignored.
    fn compare_oneofs(&mut self, ids: WriterReader<MessageId>) {
        let messages = self.pools.get(ids);
        let written: HashMap<&str, &Oneof> = messages
            .writer
            .declared_oneofs()
            .map(|(_, oneof)| (&*oneof.name, oneof))
            .collect();

        for (index, oneof) in messages.reader.declared_oneofs() {
            let with_same_name = written.get(&*oneof.name).copied();
            if let Some(reason) = rejected_move(messages, oneof) {
                let oneofs = WriterReader {
                    writer: with_same_name,
                    reader: Some(oneof),
                };
                self.reject_move(reason, ids, oneofs, index);
            }

            if let Some(with_same_name) = with_same_name {
                self.compare_oneof_members(ids, with_same_name, index);
            }
        }
    }

    /// Checks that each field of the writer's oneof is still in the reader's oneof at `index`.
    fn compare_oneof_members(&mut self, ids: WriterReader<MessageId>, written: &Oneof, index: u32) {
        let messages = self.pools.get(ids);
        for number in messages.writer.numbers_in(written) {
            let member = messages.reader.field(number);
            if member.is_some_and(|member| member.oneof == Some(index)) {
                self.compare_fields(ids, number);
            } else {
                self.reject_number(ConfluentReason::OneofFieldRemoved, ids, number);
            }
        }
    }

    /// Rejects field `number` if its type changed or, failing that, if it is numeric and its label
    /// changed.
    fn compare_fields(&mut self, ids: WriterReader<MessageId>, number: i32) {
        let messages = self.pools.get(ids);
        let Some(fields) = messages.map(|message| message.field(number)).both() else {
            return;
        };
        let Some(field_ids) = self.field_ids(ids, number).both() else {
            return;
        };
        let declarations = field_ids.versions(self.direction);
        let node = NodePair::of(declarations);

        if let Some(reason) = self.compare_types(fields) {
            let pools = self.pools.versions(self.direction);
            let texts = type_texts(pools, declarations, fields.versions(self.direction));
            let change = Change::new(Property::Type, texts);
            self.reject(reason, node.with_aspect(Aspect::Type), change);
        } else if let Some(change) = self.numeric_label_change(messages, fields) {
            let node = node.with_aspect(Aspect::Label);
            self.reject(ConfluentReason::FieldNumericLabelChanged, node, change);
        }
    }

    /// Returns a change if two numeric fields have different explicit labels.
    fn numeric_label_change(
        &self,
        messages: WriterReader<&Message>,
        fields: WriterReader<&Field>,
    ) -> Option<Change> {
        if !RegistryType::of(self.pools.reader, fields.reader).is_numeric() {
            return None;
        }
        let sides = self.pools.zip(messages).zip(fields);
        let labels = sides.map(|((pool, message), field)| written_label(pool, message, field));
        let labels = labels.both()?;
        if labels.writer == labels.reader {
            return None;
        }
        Some(Change::new(
            Property::Label,
            labels.versions(self.direction),
        ))
    }

    /// Returns the reason two field types are incompatible, if any. Messages with the same name are
    /// queued for comparison.
    fn compare_types(&mut self, fields: WriterReader<&Field>) -> Option<ConfluentReason> {
        if is_same_missing_type(self.pools, fields) {
            return None;
        }
        let types = self
            .pools
            .zip(fields)
            .map(|(pool, field)| RegistryType::of(pool, field));
        match (types.writer, types.reader) {
            (RegistryType::Scalar(writer), RegistryType::Scalar(reader)) => {
                if writer == reader {
                    return None;
                }
                Some(ConfluentReason::FieldScalarKindChanged)
            }
            (RegistryType::Message(writer), RegistryType::Message(reader)) => {
                self.compare_named_types(WriterReader { writer, reader })
            }
            (RegistryType::Map(writer), RegistryType::Map(reader)) => {
                self.compare_entries(WriterReader { writer, reader })
            }
            _ => Some(ConfluentReason::FieldKindChanged),
        }
    }

    /// Compares the names of a field's message types. If they match, the messages are queued, so
    /// that any rejection points at the edit inside them.
    fn compare_named_types(&mut self, ids: WriterReader<MessageId>) -> Option<ConfluentReason> {
        let WriterReader { writer, reader } = self.pools;
        if name_in_package(writer, ids.writer) != name_in_package(reader, ids.reader) {
            return Some(ConfluentReason::FieldNamedTypeChanged);
        }

        // The registry has one copy of the well-known types for all versions.
        let file = &reader[reader[ids.reader].file];
        if !file.is_well_known() {
            self.compare_later(ids);
        }
        None
    }

    /// Compares the key and value types of two maps. If both are incompatible, returns the
    /// rejection reason for the value.
    fn compare_entries(&mut self, ids: WriterReader<MessageId>) -> Option<ConfluentReason> {
        let entries = self.pools.get(ids);

        let mut last_reason = None;
        for (writer, reader) in entries.writer.fields.iter().zip(&entries.reader.fields) {
            // A handwritten map entry message can contain itself, so don't recurse into nested
            // maps.
            if writer.is_map || reader.is_map {
                continue;
            }
            if let Some(reason) = self.compare_types(WriterReader { writer, reader }) {
                last_reason = Some(reason);
            }
        }
        last_reason
    }

    /// Rejects field `number`. This records a oneof change if the field exists in both messages,
    /// and an addition or removal otherwise.
    fn reject_number(
        &mut self,
        reason: ConfluentReason,
        ids: WriterReader<MessageId>,
        number: i32,
    ) {
        let messages = self.pools.get(ids).versions(self.direction);
        let fields = messages.map(|message| message.field(number));
        let change = match fields.both() {
            Some(fields) => {
                let sides = messages.zip(fields);
                let oneofs = sides.map(|(message, field)| {
                    let index = message.declared_oneof_of(field)?;
                    Some(&message.oneofs[index as usize].name)
                });
                Change::optional(Property::Oneof, oneofs)
            }
            None => Change::optional(Property::Number, fields.map(|field| Some(field?.number))),
        };

        let node = self.node(ids.map(ElementId::Message), self.field_ids(ids, number));
        self.reject(reason, node, change);
    }

    /// Rejects moving fields into the reader's oneof at `index`.
    fn reject_move(
        &mut self,
        reason: ConfluentReason,
        ids: WriterReader<MessageId>,
        oneofs: WriterReader<Option<&Oneof>>,
        index: u32,
    ) {
        let messages = self.pools.get(ids).versions(self.direction);
        let Some(change) = oneof_membership(messages, oneofs.versions(self.direction)) else {
            return;
        };
        let declarations = WriterReader {
            writer: None,
            reader: Some(ElementId::Oneof(ids.reader, index)),
        };
        let node = self.node(ids.map(ElementId::Message), declarations);
        self.reject(reason, node, change);
    }

    fn reject(&mut self, reason: ConfluentReason, node: NodePair, change: Change) {
        self.violations.push(self.violation(reason, node, change));
    }

    fn violation(
        &self,
        reason: ConfluentReason,
        node: NodePair,
        change: Change,
    ) -> ProtobufViolation {
        let direction = self.direction;
        let pools = self.pools.versions(direction);
        let changes = vec![change.clone()];
        ProtobufViolation::about(
            &registry_rejects::RULE,
            pools,
            node,
            changes,
            move |context| reason.describe(context.element, &context.subject(), &change, direction),
        )
        .rejected_as(Some(reason.into()))
        .in_direction(direction)
    }

    /// Creates a node for a declaration that can be absent from one of `owners`.
    fn node(
        &self,
        owners: WriterReader<ElementId>,
        declarations: WriterReader<Option<ElementId>>,
    ) -> NodePair {
        NodePair::inside(
            owners.versions(self.direction),
            declarations.versions(self.direction),
        )
    }

    /// Looks up field `number` in both messages.
    fn field_ids(
        &self,
        ids: WriterReader<MessageId>,
        number: i32,
    ) -> WriterReader<Option<ElementId>> {
        self.pools.zip(ids).map(|(pool, id)| {
            let index = pool[id].position(number)?;
            Some(ElementId::Field(id, to_u32(index), Aspect::Whole))
        })
    }
}

/// Returns the reason for rejecting the fields that moved into the reader's `oneof`, if any.
fn rejected_move(messages: WriterReader<&Message>, oneof: &Oneof) -> Option<ConfluentReason> {
    let mut plain_before = 0;
    let mut in_oneof_before = 0;
    for number in messages.reader.numbers_in(oneof) {
        match visible_field(messages.writer, number) {
            Some(field) if is_plain(messages.writer, field) => plain_before += 1,
            Some(_) => in_oneof_before += 1,
            None => {}
        }
    }

    match plain_before {
        0 => None,
        1 if in_oneof_before == 0 => None,
        1 => Some(ConfluentReason::FieldMovedToExistingOneof),
        _ => Some(ConfluentReason::MultipleFieldsMovedToOneof),
    }
}
