//! Keeps Markdown short enough for a comment on a pull request.

use crate::output::parts::words;

/// GitHub takes 65,536 characters. The rest is left to whoever posts the comment.
const MAX_BYTES: usize = 60_000;

/// A text that is built block by block, and leaves out items to stay within [`MAX_BYTES`].
pub(super) struct MarkdownComment {
    text: String,
    /// How many items had no room.
    left_out: usize,
}

impl MarkdownComment {
    pub(super) fn new(headline: String) -> Self {
        Self {
            text: headline,
            left_out: 0,
        }
    }

    /// Like [`Self::add_block_with_footer`], for a block that consists only of its items.
    pub(super) fn add_lines(&mut self, items: impl IntoIterator<Item = String>) {
        self.add_block("", items);
    }

    /// Like [`Self::add_block_with_footer`], for a block that ends with its last item.
    pub(super) fn add_block(&mut self, header: &str, items: impl IntoIterator<Item = String>) {
        self.add_block_with_footer(header, items, "");
    }

    /// Adds a header, a line for each item, and a footer.
    ///
    /// From the first item that does not fit, the items are only counted as left out. If no item
    /// is added, neither are the header and the footer.
    pub(super) fn add_block_with_footer(
        &mut self,
        header: &str,
        items: impl IntoIterator<Item = String>,
        footer: &str,
    ) {
        // A third of the free room is left to the blocks that follow.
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

    /// Returns the text, with a note at its end if items were left out.
    pub(super) fn finish(self) -> String {
        if self.left_out == 0 {
            return self.text;
        }
        let left_out = words::count(self.left_out, "more item");
        let note = format!("\n{left_out} did not fit; `--format json` has all.\n");
        self.text + &note
    }
}
