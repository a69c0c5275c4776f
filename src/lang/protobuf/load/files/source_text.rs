//! On-demand access to the text of a `.proto` file.
//!
//! Retaining all text and spans would use more memory than the declarations themselves. Few
//! locations are ever printed, so a file is reread and reparsed when one is needed.

use std::borrow::Cow;
use std::fmt;
use std::sync::{Arc, OnceLock};

use crate::compiler::{Insertion, Outline, Span};
use crate::model::{Lines, Location, Origin, Result};

/// A handle to the text of a source file.
#[derive(Clone)]
pub struct SourceText {
    pub origin: Origin,
    /// Whether locations must omit the source line, because the file may be a secret.
    pub is_confidential: bool,
    content: Arc<TextContent>,
}

/// A text without its origin. All commits in which a file is unchanged share it.
pub struct TextContent {
    storage: TextStorage,
    /// The lazily built position index. Boxed because most files never need it.
    index: OnceLock<Box<PositionIndex>>,
}

type ReadText = dyn Fn() -> Result<Vec<u8>> + Send + Sync;

enum TextStorage {
    Kept(Arc<[u8]>),
    /// A callback that rereads the text on every access.
    OnDemand(Box<ReadText>),
}

/// A reparsed file with its span and line indexes.
struct PositionIndex {
    text: Arc<[u8]>,
    outline: Outline,
    lines: Lines,
}

impl TextContent {
    pub fn kept(bytes: Vec<u8>) -> Arc<Self> {
        Self::new(TextStorage::Kept(bytes.into()))
    }

    fn new(storage: TextStorage) -> Arc<Self> {
        Arc::new(Self {
            storage,
            index: OnceLock::new(),
        })
    }
}

impl SourceText {
    /// Creates a handle that keeps `bytes` in memory.
    pub fn new(origin: Origin, bytes: Vec<u8>) -> Self {
        Self::with_content(origin, TextContent::kept(bytes))
    }

    pub fn with_content(origin: Origin, content: Arc<TextContent>) -> Self {
        Self {
            origin,
            is_confidential: false,
            content,
        }
    }

    /// Creates a handle that calls `read` on every access.
    pub fn on_demand(
        origin: Origin,
        read: impl Fn() -> Result<Vec<u8>> + Send + Sync + 'static,
    ) -> Self {
        Self::with_content(
            origin,
            TextContent::new(TextStorage::OnDemand(Box::new(read))),
        )
    }

    /// Returns the file's contents.
    ///
    /// # Errors
    ///
    /// Fails if an on-demand read fails.
    pub fn read(&self) -> Result<Cow<'_, [u8]>> {
        match &self.content.storage {
            TextStorage::Kept(bytes) => Ok(Cow::Borrowed(bytes)),
            TextStorage::OnDemand(read) => read().map(Cow::Owned),
        }
    }

    /// Rereads a previously loaded file. Returns empty contents on failure, for example if the file
    /// has since been deleted.
    pub(super) fn read_again(&self) -> Cow<'_, [u8]> {
        self.read().unwrap_or_default()
    }

    /// Converts a byte span to lines and columns.
    pub fn location(&self, span: Span) -> Location {
        let index = self.index();
        let mut location = index.lines.locate(&self.origin, &index.text, span.range());
        if self.is_confidential {
            location.text = None;
        }
        location
    }

    /// Locates the element at descriptor path `path`, falling back to its closest ancestor with a
    /// span.
    pub(super) fn locate(&self, path: &[i32]) -> Option<Location> {
        let index = self.index();
        let span = index.outline.nearest(&index.text, path)?;
        Some(self.location(span))
    }

    /// Returns the insertion point for the declaration whose name is at descriptor path `path`.
    /// Returns `None` if there is none or the text is embedded.
    pub fn insertion(&self, path: &[i32]) -> Option<Insertion> {
        if self.origin.is_embedded() {
            return None;
        }
        let index = self.index();
        let name_span = index.outline.nearest(&index.text, path)?;
        Insertion::new(&index.text, name_span)
    }

    /// Returns the snapshot of the text that all spans refer to, even if the file has since
    /// changed.
    pub fn parsed_text(&self) -> Arc<[u8]> {
        Arc::clone(&self.index().text)
    }

    /// Returns the size of the text if it is kept in memory, and otherwise zero.
    pub fn kept_bytes(&self) -> usize {
        match &self.content.storage {
            TextStorage::Kept(bytes) => bytes.len(),
            TextStorage::OnDemand(_) => 0,
        }
    }

    /// Returns the position index, reading and parsing the file on first use.
    fn index(&self) -> &PositionIndex {
        self.content.index.get_or_init(|| {
            let text = match &self.content.storage {
                TextStorage::Kept(bytes) => Arc::clone(bytes),
                TextStorage::OnDemand(_) => self.read_again().into(),
            };
            let outline = Outline::new(&text);
            let lines = Lines::new(&text);
            Box::new(PositionIndex {
                text,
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
