//! Two versions of something.
//!
//! Either version can be the writer or the reader. Those roles have a type of their own,
//! [`WriterReader`](super::WriterReader), so that the two orders cannot be confused.

/// Something in the existing and in the proposed version.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct OldNew<T> {
    /// In the existing version.
    pub old: T,
    /// In the proposed version.
    pub new: T,
}

impl<T> OldNew<T> {
    /// Exchanges the old and the new value.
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

    /// Pairs the two old values, and the two new ones.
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
    /// Makes a pair for something that only the old version has.
    pub fn only_old(old: T) -> Self {
        Self {
            old: Some(old),
            new: None,
        }
    }

    /// Makes a pair for something that only the new version has.
    pub fn only_new(new: T) -> Self {
        Self {
            old: None,
            new: Some(new),
        }
    }

    /// Returns both values, or `None` if one of them is missing.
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
