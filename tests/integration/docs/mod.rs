//! The documentation matches the program. `UPDATE=1 cargo test docs` updates the generated parts.

mod commands;
mod help;
mod links;
mod picture;
mod reference;

use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};

use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag, TagEnd};

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// All files below a directory.
fn files(directory: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory).expect("a directory") {
        let path = entry.expect("an entry").path();
        files.extend(if path.is_dir() {
            self::files(&path)
        } else {
            vec![path]
        });
    }
    files.sort();
    files
}

/// A Markdown file.
pub(crate) struct Page {
    /// Relative to the repository root.
    path: PathBuf,
    text: String,
}

/// A fenced code block.
pub(crate) struct Block {
    pub(crate) language: String,
    /// The file to write or patch, from a `file=NAME` tag.
    file: Option<String>,
    /// Whether the block has the tag `e2e`: it needs a server or another tool, so a test in
    /// `tests/e2e/` runs it.
    is_e2e: bool,
    pub(crate) text: String,
    /// Byte range in the page, including the fences.
    range: Range<usize>,
}

/// The pages in the repository root, `docs/` and `examples/`.
pub(crate) fn pages() -> Vec<Page> {
    let top = [
        "README.md",
        "ARCHITECTURE.md",
        "CHANGELOG.md",
        "CONTRIBUTING.md",
        "SECURITY.md",
    ];
    let mut pages = Vec::from(top.map(Page::read));
    for file in [files(&root().join("docs")), files(&root().join("examples"))].concat() {
        if file.extension().is_some_and(|end| end == "md") {
            pages.push(Page::read(
                file.strip_prefix(root()).expect("a file of ours"),
            ));
        }
    }
    pages
}

impl Page {
    pub(crate) fn read(path: impl AsRef<Path>) -> Self {
        let text = fs::read_to_string(root().join(&path)).expect("a page");
        Self {
            path: path.as_ref().to_owned(),
            text,
        }
    }

    fn is_guide(&self) -> bool {
        self.path.starts_with("docs/guides")
    }

    fn events(&self) -> Parser<'_> {
        Parser::new_ext(&self.text, Options::ENABLE_TABLES)
    }

    pub(crate) fn blocks(&self) -> Vec<Block> {
        let mut blocks = Vec::new();
        let mut open = None;
        for (event, range) in self.events().into_offset_iter() {
            match (event, &mut open) {
                (Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(tag))), _) => {
                    let language = tag.split(' ').next().unwrap_or_default().to_owned();
                    let file = tag.split_once(" file=").map(|(_, file)| file.to_owned());
                    open = Some(Block {
                        language,
                        file,
                        is_e2e: tag.ends_with(" e2e"),
                        text: String::new(),
                        range,
                    });
                }
                (Event::Text(text), Some(block)) => block.text.push_str(&text),
                (Event::End(TagEnd::CodeBlock), _) => blocks.extend(open.take()),
                _ => {}
            }
        }
        blocks
    }
}

#[test]
fn the_readme_is_short() {
    let words = Page::read("README.md").text.split_whitespace().count();
    assert!(
        words <= 1_150,
        "the README has {words} words: move some to docs/"
    );
}

#[test]
fn the_manual_is_short() {
    let words: usize = pages()
        .iter()
        .filter(|page| page.path.starts_with("docs") && !page.path.starts_with("docs/contributing"))
        .map(|page| page.text.split_whitespace().count())
        .sum();
    assert!(
        words <= 36_600,
        "the manual has {words} words: pin rare cases in scenarios instead"
    );
}

#[test]
fn the_release_workflow_looks_for_a_sentence_of_the_readme() {
    let readme = Page::read("README.md").text;
    let workflow = Page::read(".github/workflows/release.yml").text;
    let sentence = "Nothing is published yet";
    assert!(workflow.contains(sentence));
    assert!(readme.contains(sentence) || readme.contains("pipx install protoward"));
}

/// The first column of a table that a script in `benches/` writes.
fn first_column<'a>(text: &'a str, name: &str) -> Vec<&'a str> {
    let (_, rest) = text
        .split_once(&format!("<!-- {name}: kept by "))
        .expect("the start of the table");
    let (table, _) = rest
        .split_once(&format!("<!-- end of {name} -->"))
        .expect("its end");
    let rows = table
        .lines()
        .filter_map(|line| line.strip_prefix("| ")?.split(" |").next());
    let mut cells: Vec<&str> = rows.skip(1).collect();
    cells.dedup();
    cells
}

#[test]
fn every_benchmark_has_figures() {
    let text = fs::read_to_string(root().join("docs/speed.md")).expect("figures");
    for (name, script, start) in [
        ("comparison", "compare.py", "\": Case("),
        ("growth", "growth.py", "\": Curve("),
    ] {
        let script = fs::read_to_string(root().join("benches").join(script)).expect("a script");
        let titles: Vec<&str> = script
            .split(start)
            .skip(1)
            .filter_map(|case| case.split('"').nth(1))
            .collect();
        assert_eq!(
            first_column(&text, name),
            titles,
            "{name}: run the script in benches/ with --write"
        );
    }
}
