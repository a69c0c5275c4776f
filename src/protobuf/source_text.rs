//! The text of a `.proto` file, for the few positions that are printed.
//!
//! Keeping all texts and positions would need more memory than the declarations. So a text is read and parsed again when a position
//! in it is needed.

use std::borrow::Cow;
use std::fmt;
use std::sync::{Arc, OnceLock};

use super::syntax::{Insertion, Outline, Span};
use crate::model::{Lines, Location, Origin, Result};

/// The text of a source.
pub struct SourceText {
    pub origin: Origin,
    /// Whether it is only a part of its file, as in the response of a registry.
    is_embedded: bool,
    bytes: Bytes,
    /// Boxed, because most texts are never parsed again.
    parsed: OnceLock<Box<Parsed>>,
}

type Parsed = (Arc<[u8]>, Outline, Lines);

enum Bytes {
    Kept(Box<[u8]>),
    OnDemand(Box<dyn Fn() -> Result<Vec<u8>> + Send + Sync>),
}

impl SourceText {
    /// A text that stays in memory.
    pub fn new(origin: Origin, bytes: Vec<u8>) -> Self {
        Self {
            origin,
            is_embedded: false,
            bytes: Bytes::Kept(bytes.into()),
            parsed: OnceLock::new(),
        }
    }

    /// A text that is only a part of its file, and so cannot be fixed.
    pub fn embedded(origin: Origin, bytes: Vec<u8>) -> Self {
        Self {
            is_embedded: true,
            ..Self::new(origin, bytes)
        }
    }

    /// A text that is read each time it is needed.
    pub fn on_demand(
        origin: Origin,
        read: impl Fn() -> Result<Vec<u8>> + Send + Sync + 'static,
    ) -> Self {
        Self {
            bytes: Bytes::OnDemand(Box::new(read)),
            ..Self::new(origin, Vec::new())
        }
    }

    pub fn read(&self) -> Result<Cow<'_, [u8]>> {
        match &self.bytes {
            Bytes::Kept(bytes) => Ok(Cow::Borrowed(bytes)),
            Bytes::OnDemand(read) => read().map(Cow::Owned),
        }
    }

    /// Reads a text that was already compared. It is empty if the file was removed since.
    pub(super) fn read_again(&self) -> Cow<'_, [u8]> {
        self.read().unwrap_or_default()
    }

    /// The position of a range of bytes.
    pub fn location(&self, span: Span) -> Location {
        let (text, _, lines) = self.parsed();
        lines.locate(&self.origin, text, span.range())
    }

    /// The position of a descriptor path, or of the innermost element around it that has one.
    pub(super) fn locate(&self, path: &[i32]) -> Option<Location> {
        let (text, outline, _) = self.parsed();
        outline.nearest(text, path).map(|span| self.location(span))
    }

    /// The place for new statements in the declaration whose name has a path.
    pub(super) fn insertion(&self, path: &[i32]) -> Option<Insertion> {
        let (text, outline, _) = self.parsed();
        Insertion::new(
            text,
            outline.nearest(text, path).filter(|_| !self.is_embedded)?,
        )
    }

    /// The text that positions refer to.
    pub(super) fn parsed_text(&self) -> Arc<[u8]> {
        Arc::clone(&self.parsed().0)
    }

    fn parsed(&self) -> &Parsed {
        self.parsed.get_or_init(|| {
            let text = self.read_again();
            let (outline, lines) = (Outline::new(&text), Lines::new(&text));
            Box::new((text.into(), outline, lines))
        })
    }
}

impl fmt::Debug for SourceText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.origin.fmt(f)
    }
}
