//! Snapshots of the example in each format. `UPDATE=1 cargo test` updates them.

use std::fs;
use std::path::Path;

use protoward::notes::NOTE_KINDS;
use protoward::report::Format;
use protoward::rules::RULES;

use super::{example, written};

/// Removes the version and the pages of the rules, which change for other reasons.
fn stable(text: &str) -> String {
    let version = format!("\"{}\"", env!("CARGO_PKG_VERSION"));
    let mut out = text.replace(&version, "\"[VERSION]\"");
    let pages = RULES.iter().map(|rule| (rule.id, rule.page));
    for (id, page) in pages.chain(NOTE_KINDS.iter().map(|kind| (kind.id, kind.page))) {
        let page = serde_json::to_string(page).expect("a text");
        out = out.replace(&page, &format!("\"[the page of {id}]\""));
    }
    out
}

#[test]
fn formats_match_their_snapshots() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/report/snapshots");
    for format in Format::ALL {
        let text = stable(&written(format, &example()));
        let extension = match format {
            Format::Json | Format::Gitlab | Format::Sarif => "json",
            Format::Junit => "xml",
            _ => "txt",
        };
        let path = folder.join(format!("{}.{extension}", format.name()));
        if std::env::var_os("UPDATE").is_some() {
            fs::create_dir_all(&folder).expect("a folder");
            fs::write(&path, &text).expect("a snapshot");
        }
        let committed = fs::read_to_string(&path).unwrap_or_default();
        assert!(text == committed, "{} is out of date, run `UPDATE=1 cargo test`:\n{text}", path.display());
    }
}
