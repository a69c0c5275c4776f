//! Assigns two schemas the roles of writer and reader, and pairs their declarations for the reading
//! rules.

use std::cell::OnceCell;
use std::sync::Arc;

use foldhash::HashMap;

use super::context::Context;
use super::node::ProtobufViolation;
use crate::compiler::schema::{Aspect, ElementId, Field, Message, MessageId, Pool};
use crate::lang::protobuf::compare::diff::{NodePair, attribute_changes};
use crate::lang::protobuf::compare::impact::{ImpactDepth, Impacts};
use crate::lang::protobuf::compare::matching::{Matching, Member, Members};
use crate::lang::protobuf::explain::example::ProtobufEvidence;
use crate::model::{
    Change, DedupKey, Description, Direction, Impact, OldNew, Property, Rule, WriterReader, to_u32,
};

/// Whether a comparison recognizes field renames, including when another field takes over the name
/// or number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Renames {
    /// The matching determines which fields correspond.
    Recognized,
    /// Fields with the same name or number are assumed to be the same field.
    Ignored,
}

/// A comparison in one direction: one schema version reading data written with the other.
pub struct Reading<'a> {
    /// The correspondence between old and new declarations.
    pub matching: &'a Matching<'a>,
    /// Determines which version is the reader.
    pub direction: Direction,
    pub pools: WriterReader<&'a Pool>,
    pub renames: Renames,
    pub impacts: Impacts<'a>,
}

impl<'a> Reading<'a> {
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

    /// Converts a writer/reader pair to an old/new pair.
    pub fn versions<T>(&self, values: WriterReader<T>) -> OldNew<T> {
        values.versions(self.direction)
    }

    /// Converts an old/new pair to a writer/reader pair.
    pub fn roles<T>(&self, values: OldNew<T>) -> WriterReader<T> {
        WriterReader::from_versions(values, self.direction)
    }

    /// Creates a violation in this direction. `impact` is `None` if unknown.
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
            return violation.with_impact(impact);
        }
        violation
    }

    /// Creates a violation for changes to the given `properties` of two fields, and computes its
    /// impact. The first property determines which part of the declaration is highlighted.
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

    /// Returns the node for two fields. Map keys and values resolve to the enclosing map field.
    pub fn node_of(&self, pair: &FieldPair<'_>, aspect: Aspect) -> NodePair {
        let sides = self.pools.zip(pair.owners);
        let maps = sides.map(|(pool, owner)| pool.field_of_entry(owner));
        match maps.both() {
            Some(maps) => NodePair::of(self.versions(maps)),
            None => NodePair::of(self.versions(pair.ids())).with_aspect(aspect),
        }
    }

    /// Returns the changes to `properties` between two fields, in the order of `properties`. They cannot be options.
    pub fn changes_of(&self, pair: &FieldPair<'_>, properties: &[Property]) -> Vec<Change> {
        let Some(ids) = self.node_of(pair, Aspect::Whole).declarations.both() else {
            return Vec::new();
        };
        let rank = |change: &Change| {
            properties
                .iter()
                .position(|wanted| *wanted == change.property)
        };

        let mut changes = attribute_changes(self.matching, ids);
        changes.retain(|change| rank(change).is_some());
        changes.sort_by_key(rank);
        changes
    }

    /// Returns the worst impact on any value of the writer's field.
    pub fn impact_of(&mut self, pair: &FieldPair<'_>) -> Impact {
        let reader_owner = &self.pools.reader[pair.owners.reader];
        self.impacts.of_field(pair.fields, reader_owner)
    }

    /// Returns the input for an example involving two fields.
    pub fn evidence(&self, pair: &FieldPair<'_>) -> Option<ProtobufEvidence> {
        let numbers = pair.fields.map(|field| field.number);
        ProtobufEvidence::of_fields(self.shared_pools(), pair.owners, numbers)
    }

    /// Returns shared handles to both schemas, for values that outlive the comparison.
    pub fn shared_pools(&self) -> WriterReader<&'a Arc<Pool>> {
        self.roles(self.matching.shared_pools())
    }

    pub fn messages(&self, ids: WriterReader<MessageId>) -> MessagePair<'a> {
        MessagePair {
            ids,
            messages: self.pools.get(ids),
            matching: self.matching,
            direction: self.direction,
            indices_by_name: WriterReader::default(),
            lost_by_letters: OnceCell::new(),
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

/// A writer's message and the reader's message used to decode it.
pub struct MessagePair<'a> {
    pub ids: WriterReader<MessageId>,
    pub messages: WriterReader<&'a Message>,
    matching: &'a Matching<'a>,
    direction: Direction,
    indices_by_name: WriterReader<OnceCell<HashMap<&'a str, u32>>>,
    /// The writer's fields whose names the reader lacks, by their [`letters_of`].
    lost_by_letters: OnceCell<HashMap<String, u32>>,
    members: OnceCell<Option<OldNew<Members<'a>>>>,
}

impl<'a> MessagePair<'a> {
    /// Returns the indices of the reader's fields, ordered by number.
    pub fn reader_indices(&self) -> std::ops::Range<u32> {
        0..to_u32(self.messages.reader.fields.len())
    }

    pub fn reader_field(&self, index: u32) -> &'a Field {
        &self.messages.reader.fields[index as usize]
    }

    /// Pairs a reader's field with the writer's field of the same number.
    pub fn by_number(&self, reader_index: u32) -> Option<FieldPair<'a>> {
        let read = self.reader_field(reader_index);
        let writer = self.messages.writer;
        let mut writer_index = to_u32(writer.position(read.number)?);
        if !read.is_extension() {
            return Some(self.pair(writer_index, reader_index));
        }

        // Several extensions can share a number. Prefer the writer's extension with the same name,
        // and never pair extensions from unrelated files.
        if let Some(with_same_name) = self.writer_index_of(&read.name)
            && writer.fields[with_same_name as usize].number == read.number
        {
            writer_index = with_same_name;
        }
        let pair = self.pair(writer_index, reader_index);
        let ids = pair.ids().versions(self.direction);
        if self.matching.are_unrelated_extensions(ids)
            || self.matching.are_compared_as_copies(ids.map(Some))
        {
            return None;
        }
        Some(pair)
    }

    /// Pairs a reader's field with the writer's field of the same name.
    pub fn by_name(&self, reader_index: u32) -> Option<FieldPair<'a>> {
        let writer_index = self.writer_index_of(&self.reader_field(reader_index).name)?;
        let pair = self.pair(writer_index, reader_index);
        let ids = pair.ids().versions(self.direction);
        (!self.matching.are_compared_as_copies(ids.map(Some))).then_some(pair)
    }

    /// Pairs a reader's field with the writer's field that only has its name in another spelling, as `first_name` has
    /// that of `firstName`. A field that is respelled in place takes no part.
    pub fn by_spelling(&self, reader_index: u32) -> Option<FieldPair<'a>> {
        let WriterReader { writer, reader } = self.messages;
        let stays_in = |other: &Message, field: &Field| {
            let in_place = other.field(field.number);
            in_place.is_some_and(|other| letters_of(&other.name) == letters_of(&field.name))
        };
        let read = self.reader_field(reader_index);
        if read.is_extension()
            || self.writer_index_of(&read.name).is_some()
            || stays_in(writer, read)
        {
            return None;
        }

        let lost = self.lost_by_letters.get_or_init(|| {
            let mut lost = HashMap::default();
            for (field, index) in writer.fields.iter().zip(0..) {
                if self.reader_index_of(&field.name).is_none() && !stays_in(reader, field) {
                    lost.insert(letters_of(&field.name), index);
                }
            }
            lost
        });
        Some(self.pair(*lost.get(&letters_of(&read.name))?, reader_index))
    }

    /// Whether two fields with the same name are unrelated, because the old field still exists
    /// under a new name.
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

    /// Whether two fields with the same number are unrelated, because either one was renumbered.
    pub fn only_share_number(&self, same_numbered: &FieldPair<'_>) -> bool {
        let WriterReader { writer, reader } = same_numbered.fields;
        let indices = [writer, reader].map(|field| self.reader_index_of(&field.name));
        let mut same_named = indices.into_iter().filter_map(|index| self.by_name(index?));
        writer.name != reader.name && same_named.any(|pair| !self.only_share_name(&pair))
    }

    pub fn reader_field_named(&self, name: &str) -> Option<&'a Field> {
        Some(self.reader_field(self.reader_index_of(name)?))
    }

    fn reader_index_of(&self, name: &str) -> Option<u32> {
        let indices = &self.indices_by_name.reader;
        let indices = indices.get_or_init(|| indices_by_name(self.messages.reader));
        indices.get(name).copied()
    }

    fn writer_index_of(&self, name: &str) -> Option<u32> {
        let indices = &self.indices_by_name.writer;
        let indices = indices.get_or_init(|| indices_by_name(self.messages.writer));
        indices.get(name).copied()
    }

    /// Pairs two arbitrary fields by index.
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

    /// Returns the node for a declaration that exists only in the reader's message.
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

/// Returns `firstname` for both `firstName` and `first_name`.
fn letters_of(name: &str) -> String {
    name.replace('_', "").to_ascii_lowercase()
}

fn indices_by_name(message: &Message) -> HashMap<&str, u32> {
    let names = message.fields.iter().map(|field| &*field.name);
    names.zip(0..).collect()
}

/// A writer's field paired with a reader's field.
#[derive(Clone, Copy)]
pub struct FieldPair<'a> {
    /// The messages that contain the fields.
    pub owners: WriterReader<MessageId>,
    /// The index of each field in its message.
    pub indices: WriterReader<u32>,
    pub fields: WriterReader<&'a Field>,
    /// Whether the new field was renumbered and took over the old field's number.
    is_takeover: bool,
}

impl FieldPair<'_> {
    pub fn ids(&self) -> WriterReader<ElementId> {
        let sides = self.owners.zip(self.indices);
        sides.map(|(owner, index)| ElementId::Field(owner, index, Aspect::Whole))
    }

    /// If the two fields are only paired because one was renumbered, deduplicates `violation`
    /// against the finding for that renumbering.
    #[must_use]
    pub fn adjust_dedup_key(&self, violation: ProtobufViolation) -> ProtobufViolation {
        if self.is_takeover {
            violation.with_dedup_key(DedupKey::Identity)
        } else {
            violation
        }
    }
}
