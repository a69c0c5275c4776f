//! The pages of notes. All have the same sections, and their examples are checked.

use std::collections::BTreeSet;
use std::path::Path;

use protoward::history::Strategy;
use protoward::notes::NOTE_KINDS;
use protoward::rules::RULES;

use crate::notes::check;
use crate::support::page::Page;

/// The sections of every page. `In other tools` may follow.
const SECTIONS: [&str; 4] = ["Why it matters", "Note", "No note", "What to do"];

const VERSIONS: [&str; 2] = ["proto version", "avro version"];
const PROPOSED: [&str; 2] = ["proto proposed", "avro proposed"];

#[test]
fn every_topic_has_a_file_and_a_page() {
    let ids: BTreeSet<&str> = NOTE_KINDS.iter().map(|kind| kind.id).collect();
    assert_eq!(ids.len(), NOTE_KINDS.len(), "two kinds with one id");
    assert!(RULES.iter().all(|rule| !ids.contains(rule.id)), "a kind with the id of a rule");
    let folder = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/src/notes"));
    let mut pages = 0;
    for file in std::fs::read_dir(folder).expect("src/notes") {
        let file = file.expect("a file").path();
        if file.extension().is_some_and(|end| end == "md") {
            let stem = file.file_stem().expect("a name").to_string_lossy().to_uppercase();
            let kind = NOTE_KINDS.iter().find(|kind| kind.id == stem).expect("a page with a kind");
            assert_eq!(std::fs::read_to_string(&file).expect("a page"), kind.page, "{}", kind.id);
            pages += 1;
        }
    }
    assert_eq!(pages, NOTE_KINDS.len(), "a kind without a page");
}

#[test]
fn pages_have_the_same_sections() {
    for kind in NOTE_KINDS {
        let page = Page::of(kind.page);
        assert_eq!(page.title, kind.id);
        assert!(page.lead.ends_with('.'), "{}: the page starts with a sentence", kind.id);
        let titles = page.sections.iter().map(|section| section.title);
        let titles: Vec<&str> = titles.filter(|title| *title != "In other tools").collect();
        assert_eq!(titles, SECTIONS, "{}", kind.id);
        for section in &page.sections {
            assert!(!section.is_empty(), "{}: nothing under {}", kind.id, section.title);
            let examples = ["Note", "No note"].contains(&section.title);
            for block in &section.blocks {
                let known = block.tag == "text"
                    || examples && (VERSIONS.contains(&block.tag) || PROPOSED.contains(&block.tag));
                assert!(known, "{}: a block tagged {:?} under {}", kind.id, block.tag, section.title);
            }
        }
    }
}

/// The kinds of the notes on each example in a section.
fn kinds(page: &'static str, section: &str) -> Vec<Vec<&'static str>> {
    let section =
        Page::of(page).sections.into_iter().find(|found| found.title == section).expect("a section");
    let mut versions: Vec<&str> = Vec::new();
    let mut out = Vec::new();
    for block in &section.blocks {
        if VERSIONS.contains(&block.tag) {
            versions.push(&block.text);
        } else {
            let subject = check(&versions, &block.text, Strategy::Full);
            assert!(subject.findings.is_empty(), "not compatible: {:?}", subject.findings);
            out.push(subject.notes.iter().filter_map(|note| note.kind).collect());
            versions.clear();
        }
    }
    assert!(versions.is_empty() && !out.is_empty(), "versions without a proposed schema, or no example");
    out
}

#[test]
fn examples_have_the_notes_that_the_page_claims() {
    for kind in NOTE_KINDS {
        for ids in kinds(kind.page, "Note") {
            assert_eq!(ids, [kind.id]);
        }
        for ids in kinds(kind.page, "No note") {
            assert!(!ids.contains(&kind.id), "{}", kind.id);
        }
    }
}
