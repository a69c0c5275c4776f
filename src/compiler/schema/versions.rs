//! Lookups in two versions of a schema at once.

use std::ops::Index;

use super::declarations::{Field, File, Method};
use super::element::ElementId;
use super::ids::{FileId, MessageId, Target};
use super::pool::Pool;
use crate::model::{OldNew, WriterReader};

impl<'p> OldNew<&'p Pool> {
    /// Looks up each id in its own pool.
    pub(crate) fn get<I>(self, ids: OldNew<I>) -> OldNew<&'p <Pool as Index<I>>::Output>
    where
        Pool: Index<I>,
    {
        self.zip(ids).map(|(pool, id)| &pool[id])
    }

    /// Returns the id of the file declaring each element.
    pub(crate) fn file_ids(self, elements: OldNew<ElementId>) -> OldNew<FileId> {
        self.zip(elements).map(|(pool, element)| pool.file(element))
    }

    /// Returns the file declaring each element.
    pub(crate) fn files(self, elements: OldNew<ElementId>) -> OldNew<&'p File> {
        self.get(self.file_ids(elements))
    }

    /// Looks up both versions of a field. Returns `None` unless both elements are fields.
    pub(crate) fn fields(self, elements: OldNew<ElementId>) -> Option<OldNew<&'p Field>> {
        let fields = self
            .zip(elements)
            .map(|(pool, element)| pool.field(element));
        fields.both()
    }

    /// Looks up both versions of a method. Returns `None` unless both elements are methods.
    pub(crate) fn methods(self, elements: OldNew<ElementId>) -> Option<OldNew<&'p Method>> {
        let methods = self.zip(elements).map(|(pool, id)| pool.method(id));
        methods.both()
    }

    /// Returns the full names of both types, or `None` if either is a scalar.
    pub(crate) fn type_names(self, types: OldNew<Target>) -> Option<OldNew<&'p str>> {
        let names = self.zip(types).map(|(pool, id)| pool.target_name(id));
        names.both()
    }

    /// Whether either type comes from a missing import.
    pub(crate) fn has_unknown(self, types: OldNew<Target>) -> bool {
        self.old.is_unknown_type(types.old) || self.new.is_unknown_type(types.new)
    }

    /// Returns the message or enum used by each field. For a map, this is the value type.
    pub(crate) fn used_types(self, fields: OldNew<&Field>) -> OldNew<Target> {
        self.zip(fields).map(|(pool, field)| pool.used_type(field))
    }
}

impl OldNew<Target> {
    /// Whether both types are messages, or both are enums.
    pub(crate) fn are_same_kind(self) -> bool {
        matches!(
            (self.old, self.new),
            (Target::Message(_), Target::Message(_)) | (Target::Enum(_), Target::Enum(_))
        )
    }
}

impl<'p> WriterReader<&'p Pool> {
    /// Looks up each id in its own pool.
    pub(crate) fn get<I>(self, ids: WriterReader<I>) -> WriterReader<&'p <Pool as Index<I>>::Output>
    where
        Pool: Index<I>,
    {
        self.zip(ids).map(|(pool, id)| &pool[id])
    }

    /// Whether either message is known only by name.
    pub(crate) fn has_incomplete(self, ids: WriterReader<MessageId>) -> bool {
        self.writer.is_incomplete(ids.writer) || self.reader.is_incomplete(ids.reader)
    }
}
