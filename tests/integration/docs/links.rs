//! Links work on GitHub and in the book. `.ci/test-book` also checks the HTML that mdBook builds.

use std::path::PathBuf;

use pulldown_cmark::{Event, Tag, TagEnd};

use super::{Page, pages, root};

fn links(page: &Page) -> Vec<String> {
    let link = |event| match event {
        Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) => {
            Some(dest_url.to_string())
        }
        _ => None,
    };
    page.events()
        .filter_map(link)
        .filter(|link| !link.starts_with("https://"))
        .collect()
}

/// The heading anchors that GitHub and mdBook generate.
fn anchors(page: &Page) -> Vec<String> {
    let mut anchors = Vec::new();
    let mut text = String::new();
    for event in page.events() {
        match event {
            Event::Start(Tag::Heading { .. }) => text.clear(),
            Event::Text(part) | Event::Code(part) => text.push_str(&part),
            Event::End(TagEnd::Heading(_)) => {
                text.retain(|c| c.is_alphanumeric() || " -_".contains(c));
                anchors.push(text.to_lowercase().replace(' ', "-"));
            }
            _ => {}
        }
    }
    anchors
}

/// Resolves a link to a path relative to the repository root.
fn target(page: &Page, file: &str) -> Option<PathBuf> {
    let path = if file.is_empty() {
        page.path.clone()
    } else {
        page.path.with_file_name(file)
    };
    let path = dunce::canonicalize(root().join(path)).ok()?;
    Some(
        path.strip_prefix(dunce::canonicalize(root()).ok()?)
            .ok()?
            .to_owned(),
    )
}

#[test]
fn links_are_valid() {
    let mut wrong = Vec::new();
    for page in pages() {
        for link in links(&page) {
            let (file, anchor) = link.split_once('#').unwrap_or((&link, ""));
            let why = match target(&page, file) {
                None => "does not exist",
                Some(it) if page.path.starts_with("docs") && !it.starts_with("docs") => {
                    "is not in the book"
                }
                Some(_) if anchor.is_empty() => continue,
                Some(it)
                    if anchors(&Page::read(&it))
                        .iter()
                        .any(|known| known == anchor) =>
                {
                    continue;
                }
                Some(_) => "has no such heading",
            };
            wrong.push(format!("{}: {link} {why}", page.path.display()));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn the_book_has_every_page() {
    let summary = Page::read("docs/SUMMARY.md");
    let chapters: Vec<_> = links(&summary)
        .iter()
        .filter_map(|link| target(&summary, link))
        .collect();
    for page in pages()
        .iter()
        .filter(|page| page.path.starts_with("docs") && page.path != summary.path)
    {
        assert!(
            chapters.contains(&page.path),
            "add {} to docs/SUMMARY.md",
            page.path.display()
        );
    }
}
