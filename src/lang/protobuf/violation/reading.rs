//! Two schemas in the roles of writer and reader, and the pairs of their declarations that rules
//! about reading look at.

use std::cell::OnceCell;
use std::sync::Arc;

use foldhash::HashMap;

use super::context::Context;
use super::node::ProtobufViolation;
use crate::lang::protobuf::diff::{NodePair, field_changes};
use crate::lang::protobuf::example::ProtobufEvidence;
use crate::lang::protobuf::impact::{ImpactDepth, Impacts};
use crate::lang::protobuf::matching::{Matching, Member, Members};
use crate::lang::protobuf::schema::{Aspect, ElementId, Field, Message, MessageId, Pool};
use crate::model::{
    Change, DedupKey, Description, Direction, Impact, OldNew, Property, Rule, WriterReader, to_u32,
};

/// Whether a comparison knows that a field can be renamed, and another one can take its name or its
/// number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Renames {
    /// The matching says which fields are versions of each other.
    Recognized,
    /// Any two fields with the same name or number are taken for the same field.
    Ignored,
}

/// One version of a schema reads what the other one wrote.
pub struct Reading<'a> {
    /// Which declarations belong together.
    pub matching: &'a Matching<'a>,
    /// Which version reads.
    pub direction: Direction,
    /// Both schemas.
    pub pools: WriterReader<&'a Pool>,
    /// What is made of renamed fields.
    pub renames: Renames,
    /// Finds out what happens to values.
    pub impacts: Impacts<'a>,
}

impl<'a> Reading<'a> {
    /// Gives the versions of a matching their roles.
    pub fn new(
        matching: &'a Matching<'a>,
        direction: Direction,
        renames: Renames,
        depth: ImpactDepth,
    ) -> Self {
        Self {
            matching,
            direction,
            pools: WriterReader::from_versions(matching.pools, direction),
            renames,
            impacts: Impacts::new(matching, direction, depth),
        }
    }

    /// Tells which of a writer's and a reader's value belongs to the old version.
    pub fn versions<T>(&self, values: WriterReader<T>) -> OldNew<T> {
        values.versions(self.direction)
    }

    /// Tells which of an old and a new value belongs to the writer.
    pub fn roles<T>(&self, values: OldNew<T>) -> WriterReader<T> {
        WriterReader::from_versions(values, self.direction)
    }

    /// Makes a violation about the readers of this direction. `impact` is `None` if it is not
    /// known.
    pub fn violation(
        &self,
        rule: &'static Rule,
        node: NodePair,
        changes: Vec<Change>,
        impact: Option<Impact>,
        describe: impl Fn(&mut Context<'_, '_>) -> Description + Send + Sync + 'static,
    ) -> ProtobufViolation {
        let mut violation =
            ProtobufViolation::about(rule, self.matching.pools, node, changes, describe);
        violation.direction = Some(self.direction);
        if self.impacts.is_complete() {
            violation.impact = impact;
        }
        violation
    }

    /// Makes a violation about some `properties` of two fields, with the impact that reading one as
    /// the other has. It points at the part of their declarations that the first property is about.
    pub fn fields_violation(
        &mut self,
        rule: &'static Rule,
        pair: &FieldPair<'_>,
        properties: &[Property],
        describe: impl Fn(&mut Context<'_, '_>) -> Description + Send + Sync + 'static,
    ) -> ProtobufViolation {
        let node = self.node_of(pair, aspect_of(properties.first()));
        let changes = self.changes_of(pair, properties);
        let impact = self.impact_of(pair);

        let violation = self.violation(rule, node, changes, Some(impact), describe);
        pair.adjust_dedup_key(violation)
            .with_evidence(self.evidence(pair))
    }

    /// Returns the node of two fields. For the keys or values of maps, it is that of the maps.
    pub fn node_of(&self, pair: &FieldPair<'_>, aspect: Aspect) -> NodePair {
        let sides = self.pools.zip(pair.owners);
        let maps = sides.map(|(pool, owner)| pool.field_of_entry(owner));
        match maps.both() {
            Some(maps) => NodePair::of(self.versions(maps)),
            None => NodePair::of(self.versions(pair.ids())).with_aspect(aspect),
        }
    }

    /// Returns the changes of some properties between two fields, in the order of these.
    pub fn changes_of(&self, pair: &FieldPair<'_>, properties: &[Property]) -> Vec<Change> {
        let Some(ids) = self.node_of(pair, Aspect::Whole).declarations.both() else {
            return Vec::new();
        };
        let rank = |change: &Change| {
            properties
                .iter()
                .position(|wanted| *wanted == change.property)
        };

        let mut changes = field_changes(self.matching, ids);
        changes.retain(|change| rank(change).is_some());
        changes.sort_by_key(rank);
        changes
    }

    /// Returns the worst outcome for a value of the writer's field.
    pub fn impact_of(&mut self, pair: &FieldPair<'_>) -> Impact {
        let reader_owner = &self.pools.reader[pair.owners.reader];
        self.impacts.of_field(pair.fields, reader_owner)
    }

    /// Returns what an example with two fields needs.
    pub fn evidence(&self, pair: &FieldPair<'_>) -> Option<ProtobufEvidence> {
        let numbers = pair.fields.map(|field| field.number);
        ProtobufEvidence::of_fields(self.shared_pools(), pair.owners, numbers)
    }

    /// Returns both schemas, for values that outlive the comparison.
    pub fn shared_pools(&self) -> WriterReader<&'a Arc<Pool>> {
        self.roles(self.matching.shared_pools())
    }

    /// Returns two messages, ready to have their fields paired.
    pub fn messages(&self, ids: WriterReader<MessageId>) -> MessagePair<'a> {
        MessagePair {
            ids,
            messages: self.pools.get(ids),
            matching: self.matching,
            direction: self.direction,
            indices_by_name: WriterReader::default(),
            members: OnceCell::new(),
        }
    }
}

fn aspect_of(property: Option<&Property>) -> Aspect {
    match property {
        Some(Property::Number) => Aspect::Number,
        Some(Property::Label) => Aspect::Label,
        Some(Property::Type | Property::Utf8Validation) => Aspect::Type,
        Some(Property::Default) => Aspect::Default,
        _ => Aspect::Whole,
    }
}

/// A message of the writer, and the one that it is read as.
pub struct MessagePair<'a> {
    /// Their ids.
    pub ids: WriterReader<MessageId>,
    /// The messages.
    pub messages: WriterReader<&'a Message>,
    matching: &'a Matching<'a>,
    direction: Direction,
    indices_by_name: WriterReader<OnceCell<HashMap<&'a str, u32>>>,
    members: OnceCell<Option<OldNew<Members<'a>>>>,
}

impl<'a> MessagePair<'a> {
    /// Returns the indices of the reader's fields, ordered by number.
    pub fn reader_indices(&self) -> std::ops::Range<u32> {
        0..to_u32(self.messages.reader.fields.len())
    }

    /// Returns one of the reader's fields.
    pub fn reader_field(&self, index: u32) -> &'a Field {
        &self.messages.reader.fields[index as usize]
    }

    /// Pairs a field of the reader with the one whose values it gets: that with the same number.
    pub fn by_number(&self, reader_index: u32) -> Option<FieldPair<'a>> {
        let read = self.reader_field(reader_index);
        let writer = self.messages.writer;
        let mut writer_index = to_u32(writer.position(read.number)?);
        if !read.is_extension() {
            return Some(self.pair(writer_index, reader_index));
        }

        // Several extensions may have the number, and those of unrelated files never meet.
        if let Some(with_same_name) = self.writer_index_of(&read.name)
            && writer.fields[with_same_name as usize].number == read.number
        {
            writer_index = with_same_name;
        }
        let pair = self.pair(writer_index, reader_index);
        let ids = pair.ids().versions(self.direction);
        if self.matching.are_unrelated_extensions(ids) {
            return None;
        }
        Some(pair)
    }

    /// Pairs a field of the reader with the writer's field of the same name.
    pub fn by_name(&self, reader_index: u32) -> Option<FieldPair<'a>> {
        let writer_index = self.writer_index_of(&self.reader_field(reader_index).name)?;
        Some(self.pair(writer_index, reader_index))
    }

    /// Whether two fields with the same name are not versions of each other, because the old one is
    /// still there under a new name.
    pub fn only_share_name(&self, same_named: &FieldPair<'_>) -> bool {
        let pools = self.matching.pools;
        let ids = same_named.ids().versions(self.direction);
        let members = self.members.get_or_init(|| {
            let owners = pools.zip(ids).map(|(pool, id)| pool.owner(id));
            Members::of_both(pools, owners)
        });

        let fields = pools.zip(ids).map(|(pool, id)| Member::of(pool, id));
        match (members, fields.both()) {
            (Some(members), Some(fields)) => members.passes_name_on(fields),
            _ => false,
        }
    }

    /// Returns the reader's field with this name.
    pub fn reader_field_named(&self, name: &str) -> Option<&'a Field> {
        let indices = &self.indices_by_name.reader;
        let indices = indices.get_or_init(|| indices_by_name(self.messages.reader));
        Some(self.reader_field(*indices.get(name)?))
    }

    fn writer_index_of(&self, name: &str) -> Option<u32> {
        let indices = &self.indices_by_name.writer;
        let indices = indices.get_or_init(|| indices_by_name(self.messages.writer));
        indices.get(name).copied()
    }

    /// Pairs any two of their fields.
    pub fn pair(&self, writer_index: u32, reader_index: u32) -> FieldPair<'a> {
        let indices = WriterReader {
            writer: writer_index,
            reader: reader_index,
        };
        let sides = self.messages.zip(indices);
        let fields = sides.map(|(message, index)| &message.fields[index as usize]);

        let is_takeover = fields.writer.name != fields.reader.name
            && match self.direction {
                Direction::Backward => self.writer_index_of(&fields.reader.name).is_some(),
                Direction::Forward => self.reader_field_named(&fields.writer.name).is_some(),
            };
        FieldPair {
            owners: self.ids,
            indices,
            fields,
            is_takeover,
        }
    }

    /// Returns the node of a declaration that only the reader's message has.
    pub fn node_in_reader(&self, declaration: ElementId) -> NodePair {
        let declarations = WriterReader {
            writer: None,
            reader: Some(declaration),
        };
        let owners = self.ids.map(ElementId::Message);
        NodePair::inside(
            owners.versions(self.direction),
            declarations.versions(self.direction),
        )
    }
}

fn indices_by_name(message: &Message) -> HashMap<&str, u32> {
    let names = message.fields.iter().map(|field| &*field.name);
    names.zip(0..).collect()
}

/// A field of the writer, and one of the reader.
#[derive(Clone, Copy)]
pub struct FieldPair<'a> {
    /// The messages that contain them.
    pub owners: WriterReader<MessageId>,
    /// Their indices in these.
    pub indices: WriterReader<u32>,
    /// The fields.
    pub fields: WriterReader<&'a Field>,
    /// Whether the new field had another number before, and now has that of the old one.
    is_takeover: bool,
}

impl FieldPair<'_> {
    /// Returns the ids of both fields.
    pub fn ids(&self) -> WriterReader<ElementId> {
        let sides = self.owners.zip(self.indices);
        sides.map(|(owner, index)| ElementId::Field(owner, index, Aspect::Whole))
    }

    /// Makes a violation about the two fields part of the finding about the new number, if that is
    /// the only reason why they meet.
    #[must_use]
    pub fn adjust_dedup_key(&self, violation: ProtobufViolation) -> ProtobufViolation {
        if self.is_takeover {
            violation.with_dedup_key(DedupKey::Identity)
        } else {
            violation
        }
    }
}
