//! Two of a thing: one for the schema that wrote the data, and one for the schema that reads it.
//!
//! A comparison only cares about who writes and who reads, whereas people think of an old and a new
//! version. The direction of a comparison translates between the two.

use super::old_new::OldNew;
use crate::model::{Direction, Side};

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

    /// Returns the one of a side.
    pub fn of(self, side: Side) -> T {
        match side {
            Side::Writer => self.writer,
            Side::Reader => self.reader,
        }
    }

    /// Pairs the two values of the writer, and the two of the reader.
    pub fn zip<U>(self, other: WriterReader<U>) -> WriterReader<(T, U)> {
        WriterReader {
            writer: (self.writer, other.writer),
            reader: (self.reader, other.reader),
        }
    }

    /// Converts both, the writer's first.
    pub fn map<U>(self, mut convert: impl FnMut(T) -> U) -> WriterReader<U> {
        WriterReader {
            writer: convert(self.writer),
            reader: convert(self.reader),
        }
    }
}

impl<T> WriterReader<Option<T>> {
    /// Returns both values, or `None` if one of them is missing.
    pub fn both(self) -> Option<WriterReader<T>> {
        Some(WriterReader {
            writer: self.writer?,
            reader: self.reader?,
        })
    }
}
