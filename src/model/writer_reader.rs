//! Two of a thing: one for the schema that wrote the data, and one for the schema that reads it.
//!
//! Resolution only cares about who writes and who reads, whereas people think of an old and a new
//! version. The direction of a comparison translates between the two.

use crate::avro::schema::{AvroSchema, AvroType, TypeId};
use crate::model::{Direction, OldNew};

/// Something of the writer's schema, and its counterpart in the reader's.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct WriterReader<T> {
    pub writer: T,
    pub reader: T,
}

impl<T> WriterReader<T> {
    /// Assigns the roles: going backward, the new version reads what the old one wrote.
    pub fn from_versions(versions: OldNew<T>, direction: Direction) -> Self {
        match direction {
            Direction::Backward => Self {
                writer: versions.old,
                reader: versions.new,
            },
            Direction::Forward => Self {
                writer: versions.new,
                reader: versions.old,
            },
        }
    }

    /// The opposite of [`Self::from_versions`].
    pub fn versions(self, direction: Direction) -> OldNew<T> {
        match direction {
            Direction::Backward => OldNew {
                old: self.writer,
                new: self.reader,
            },
            Direction::Forward => OldNew {
                old: self.reader,
                new: self.writer,
            },
        }
    }

    /// Returns the one that belongs to the new version.
    pub fn in_new_version(self, direction: Direction) -> T {
        self.versions(direction).new
    }

    /// Converts both, the writer's first.
    pub fn map<U>(self, mut convert: impl FnMut(T) -> U) -> WriterReader<U> {
        WriterReader {
            writer: convert(self.writer),
            reader: convert(self.reader),
        }
    }
}

impl<'a> WriterReader<&'a AvroSchema> {
    /// Looks up a type in each of the schemas.
    pub(super) fn types(self, ids: WriterReader<TypeId>) -> WriterReader<&'a AvroType> {
        WriterReader {
            writer: &self.writer.types[ids.writer],
            reader: &self.reader.types[ids.reader],
        }
    }
}
