//! Pairs of values for the schema that writes data and the schema that reads it.
//!
//! Comparisons work with writers and readers, while users think of old and new versions. The
//! direction of a comparison maps between the two.

use super::old_new::OldNew;
use crate::model::{Direction, Side};

/// A value from the writer's schema and its counterpart in the reader's schema.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct WriterReader<T> {
    /// The value in the schema that wrote the data.
    pub writer: T,
    /// The value in the schema that reads the data.
    pub reader: T,
}

impl<T> WriterReader<T> {
    /// Assigns roles by direction. In the backward direction, the old version writes and the new
    /// version reads.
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

    /// The inverse of [`Self::from_versions`].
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

    /// Returns the value for the new version.
    pub fn in_new_version(self, direction: Direction) -> T {
        self.versions(direction).new
    }

    /// Returns the value for `side`.
    pub fn of(self, side: Side) -> T {
        match side {
            Side::Writer => self.writer,
            Side::Reader => self.reader,
        }
    }

    /// Zips two pairs, matching writer with writer and reader with reader.
    pub fn zip<U>(self, other: WriterReader<U>) -> WriterReader<(T, U)> {
        WriterReader {
            writer: (self.writer, other.writer),
            reader: (self.reader, other.reader),
        }
    }

    /// Applies a function to the writer's value and then to the reader's.
    pub fn map<U>(self, mut convert: impl FnMut(T) -> U) -> WriterReader<U> {
        WriterReader {
            writer: convert(self.writer),
            reader: convert(self.reader),
        }
    }
}

impl<T> WriterReader<Option<T>> {
    /// Returns both values, or `None` if either is missing.
    pub fn both(self) -> Option<WriterReader<T>> {
        Some(WriterReader {
            writer: self.writer?,
            reader: self.reader?,
        })
    }
}
