//! Keeps Markdown within the size limit of a pull request comment.

use crate::output::parts::words;

/// GitHub allows 65,536 characters. Leave some headroom for the tool that posts the comment.
const MAX_BYTES: usize = 60_000;

/// Builds a comment block by block, omitting items as needed to stay within [`MAX_BYTES`].
pub(super) struct MarkdownComment {
    text: String,
    /// The number of items that did not fit.
    left_out: usize,
}

impl MarkdownComment {
    pub(super) fn new(headline: String) -> Self {
        Self {
            text: headline,
            left_out: 0,
        }
    }

    /// Adds a block with no header or footer.
    pub(super) fn add_lines(&mut self, items: impl IntoIterator<Item = String>) {
        self.add_block("", items);
    }

    /// Adds a block with no footer.
    pub(super) fn add_block(&mut self, header: &str, items: impl IntoIterator<Item = String>) {
        self.add_block_with_footer(header, items, "");
    }

    /// Adds a header, one line per item, and a footer.
    ///
    /// Once an item does not fit, it and all later items are omitted and counted. If no item fits,
    /// the whole block is skipped.
    pub(super) fn add_block_with_footer(
        &mut self,
        header: &str,
        items: impl IntoIterator<Item = String>,
        footer: &str,
    ) {
        // Reserve a third of the remaining space for later blocks.
        let free = MAX_BYTES.saturating_sub(self.text.len() + header.len() + footer.len());
        let room = free * 2 / 3;

        let mut items = items.into_iter().peekable();
        let mut lines = String::new();
        while let Some(item) = items.next_if(|item| lines.len() + item.len() < room) {
            lines += &item;
            lines += "\n";
        }
        self.left_out += items.count();

        if !lines.is_empty() {
            self.text.extend(["\n", header, &lines, footer]);
        }
    }

    /// Returns the comment, ending with a note if any items were omitted.
    pub(super) fn finish(self) -> String {
        if self.left_out == 0 {
            return self.text;
        }
        let left_out = words::count(self.left_out, "more item");
        let note = format!("\n{left_out} did not fit; `--format json` shows all.\n");
        self.text + &note
    }
}
