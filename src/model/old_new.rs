//! Pairs of old and new values.
//!
//! Either version can be the writer or the reader. Those roles have their own type,
//! [`WriterReader`](super::WriterReader), so that the two orderings cannot be confused.

/// A pair of values from the existing and proposed versions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct OldNew<T> {
    /// The value in the existing version.
    pub old: T,
    /// The value in the proposed version.
    pub new: T,
}

impl<T> OldNew<T> {
    /// Swaps the old and new values.
    pub(crate) fn swapped(self) -> Self {
        Self {
            old: self.new,
            new: self.old,
        }
    }

    /// Applies a function to the old value, and then to the new one.
    pub fn map<U>(self, mut convert: impl FnMut(T) -> U) -> OldNew<U> {
        OldNew {
            old: convert(self.old),
            new: convert(self.new),
        }
    }

    /// Zips two pairs, matching old with old and new with new.
    pub fn zip<U>(self, other: OldNew<U>) -> OldNew<(T, U)> {
        OldNew {
            old: (self.old, other.old),
            new: (self.new, other.new),
        }
    }

    /// Borrows both values.
    pub fn as_ref(&self) -> OldNew<&T> {
        OldNew {
            old: &self.old,
            new: &self.new,
        }
    }
}

impl<T> OldNew<Option<T>> {
    /// Creates a pair with only an old value.
    pub fn only_old(old: T) -> Self {
        Self {
            old: Some(old),
            new: None,
        }
    }

    /// Creates a pair with only a new value.
    pub fn only_new(new: T) -> Self {
        Self {
            old: None,
            new: Some(new),
        }
    }

    /// Returns both values, or `None` if either is missing.
    pub fn both(self) -> Option<OldNew<T>> {
        Some(OldNew {
            old: self.old?,
            new: self.new?,
        })
    }
}

impl<T> From<[T; 2]> for OldNew<T> {
    fn from([old, new]: [T; 2]) -> Self {
        Self { old, new }
    }
}
