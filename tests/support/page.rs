//! Parses rule pages.

use std::str::Lines;

pub(crate) struct Page {
    pub(crate) title: &'static str,
    /// The first paragraph.
    pub(crate) lead: String,
    pub(crate) sections: Vec<Section>,
}

/// A section under a `##` heading.
pub(crate) struct Section {
    pub(crate) title: &'static str,
    /// The number of non-empty lines outside code blocks.
    pub(crate) prose_lines: usize,
    pub(crate) blocks: Vec<Block>,
}

/// A fenced code block.
pub(crate) struct Block {
    /// The info string, such as `proto old`.
    pub(crate) tag: &'static str,
    pub(crate) text: String,
}

impl Page {
    pub(crate) fn parse(markdown: &'static str) -> Self {
        let mut lines = markdown.lines();
        let heading = lines.next().unwrap_or_default();
        let title = heading.strip_prefix("# ").unwrap_or_default();

        let lead: Vec<&str> = lines
            .by_ref()
            .skip_while(|line| line.is_empty())
            .take_while(|line| !line.is_empty())
            .collect();

        Self {
            title,
            lead: lead.join(" "),
            sections: parse_sections(lines),
        }
    }
}

/// Parses the remaining lines, skipping any text before the first section.
fn parse_sections(mut lines: Lines<'static>) -> Vec<Section> {
    let mut sections = Vec::new();
    while let Some(line) = lines.next() {
        if let Some(title) = line.strip_prefix("## ") {
            sections.push(Section {
                title,
                prose_lines: 0,
                blocks: Vec::new(),
            });
            continue;
        }
        let Some(section) = sections.last_mut() else {
            continue;
        };

        if let Some(tag) = line.strip_prefix("```") {
            let text = read_code(&mut lines);
            section.blocks.push(Block { tag, text });
        } else if !line.is_empty() {
            section.prose_lines += 1;
        }
    }
    sections
}

/// Reads the lines of a block, and skips its closing fence.
fn read_code(lines: &mut Lines<'_>) -> String {
    let mut code = String::new();
    for line in lines.take_while(|line| *line != "```") {
        code.push_str(line);
        code.push('\n');
    }
    code
}

impl Section {
    pub(crate) fn is_empty(&self) -> bool {
        self.prose_lines == 0 && self.blocks.is_empty()
    }
}
