//! Two of a thing: one for the schema that wrote the data, and one for the schema that reads it.
//!
//! A comparison only cares about who writes and who reads, whereas people think of an old and a new
//! version. The direction of a comparison translates between the two.

use super::old_new::OldNew;
use super::strategy::Direction;

/// Something of the writer's schema, and its counterpart in the reader's.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct WriterReader<T> {
    /// In the schema that wrote the data.
    pub writer: T,
    /// In the schema that reads it.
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

// The comparison of Protobuf schemas indexes its pairs by side, so it needs them as arrays.
impl Direction {
    /// Orders an old and a new value as `[writer, reader]`.
    pub fn writer_reader<T>(self, versions: OldNew<T>) -> [T; 2] {
        let WriterReader { writer, reader } = WriterReader::from_versions(versions, self);
        [writer, reader]
    }

    /// Tells which of a writer and a reader is the old one. This undoes [`Self::writer_reader`].
    pub fn old_new<T>(self, [writer, reader]: [T; 2]) -> OldNew<T> {
        WriterReader { writer, reader }.versions(self)
    }
}
