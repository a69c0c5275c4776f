//! The text of a `.proto` file, for the few positions that are printed.
//!
//! Keeping all texts and positions would need more memory than the declarations. So a text is read
//! and parsed again when a position in it is needed.

use std::borrow::Cow;
use std::fmt;
use std::sync::{Arc, OnceLock};

use crate::lang::protobuf::syntax::{Insertion, Outline, Span};
use crate::model::{Lines, Location, Origin, Result};

/// The text of a source.
pub struct SourceText {
    /// Where it was read.
    pub origin: Origin,
    /// Whether locations must omit the source line, because the file may be a secret.
    pub is_confidential: bool,
    /// Whether it is only a part of its file, as in the response of a registry.
    is_embedded: bool,
    storage: TextStorage,
    /// Boxed, because most texts are never parsed again.
    index: OnceLock<Box<PositionIndex>>,
}

/// Reads the bytes of a text from where they are stored.
type ReadText = dyn Fn() -> Result<Vec<u8>> + Send + Sync;

/// How to get the bytes of a text.
enum TextStorage {
    /// They stay in memory.
    Kept(Box<[u8]>),
    /// They are read each time they are needed.
    OnDemand(Box<ReadText>),
}

/// A text that was parsed again, with what it takes to find positions in it.
struct PositionIndex {
    text: Arc<[u8]>,
    outline: Outline,
    lines: Lines,
}

impl SourceText {
    /// Returns a text that stays in memory.
    pub fn new(origin: Origin, bytes: Vec<u8>) -> Self {
        Self {
            origin,
            is_confidential: false,
            is_embedded: false,
            storage: TextStorage::Kept(bytes.into()),
            index: OnceLock::new(),
        }
    }

    /// Returns a text that is only a part of its file, and so cannot be fixed.
    pub fn embedded(origin: Origin, bytes: Vec<u8>) -> Self {
        Self {
            is_embedded: true,
            ..Self::new(origin, bytes)
        }
    }

    /// Returns a text that calls `read` each time its bytes are needed.
    pub fn on_demand(
        origin: Origin,
        read: impl Fn() -> Result<Vec<u8>> + Send + Sync + 'static,
    ) -> Self {
        Self {
            origin,
            is_confidential: false,
            is_embedded: false,
            storage: TextStorage::OnDemand(Box::new(read)),
            index: OnceLock::new(),
        }
    }

    /// Returns the bytes of the text.
    ///
    /// # Errors
    ///
    /// If it is read on demand, and that fails.
    pub fn read(&self) -> Result<Cow<'_, [u8]>> {
        match &self.storage {
            TextStorage::Kept(bytes) => Ok(Cow::Borrowed(bytes)),
            TextStorage::OnDemand(read) => read().map(Cow::Owned),
        }
    }

    /// Returns the bytes of a text that was read successfully before. They are empty if reading
    /// fails now, such as when the file was removed in the meantime.
    pub(super) fn read_again(&self) -> Cow<'_, [u8]> {
        self.read().unwrap_or_default()
    }

    /// Returns the lines and columns of a range of bytes.
    pub fn location(&self, span: Span) -> Location {
        let index = self.index();
        let mut location = index.lines.locate(&self.origin, &index.text, span.range());
        if self.is_confidential {
            location.text = None;
        }
        location
    }

    /// Returns the position of the element with a descriptor path, or of the innermost element
    /// around it that has one.
    pub(super) fn locate(&self, path: &[i32]) -> Option<Location> {
        let index = self.index();
        let span = index.outline.nearest(&index.text, path)?;
        Some(self.location(span))
    }

    /// Returns the place for new statements in the declaration whose name has the descriptor path
    /// `path`. Returns `None` if there is none, or if the text is embedded.
    pub fn insertion(&self, path: &[i32]) -> Option<Insertion> {
        if self.is_embedded {
            return None;
        }
        let index = self.index();
        let name_span = index.outline.nearest(&index.text, path)?;
        Insertion::new(&index.text, name_span)
    }

    /// Returns the bytes that all positions refer to, even if the file has changed since.
    pub fn parsed_text(&self) -> Arc<[u8]> {
        Arc::clone(&self.index().text)
    }

    /// Returns the index of the text. The first call reads and parses it.
    fn index(&self) -> &PositionIndex {
        self.index.get_or_init(|| {
            let text = self.read_again();
            let outline = Outline::new(&text);
            let lines = Lines::new(&text);
            Box::new(PositionIndex {
                text: text.into(),
                outline,
                lines,
            })
        })
    }
}

impl fmt::Debug for SourceText {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.origin.fmt(formatter)
    }
}
