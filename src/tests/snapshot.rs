//! Output snapshots, updated by `UPDATE=1 cargo test`. Also compiled into the integration tests.

use std::fs;
use std::path::Path;

/// Compares `text` with the file `name`, relative to the package root. Escape characters are shown
/// as `␛`.
#[track_caller]
pub(crate) fn snapshot(name: &str, text: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(name);
    let text = text.replace('\u{1b}', "␛");
    let committed = fs::read_to_string(&path).ok();

    // Other tests may be reading the file, so it is only written if it changes.
    if std::env::var_os("UPDATE").is_some() {
        if committed.as_ref() != Some(&text) {
            fs::write(&path, &text).expect("a snapshot");
        }
        return;
    }

    let committed = committed.unwrap_or_default();
    let first_difference = text
        .lines()
        .zip(committed.lines())
        .find(|(actual, expected)| actual != expected);
    assert!(
        committed == text,
        "{name} is out of date: {first_difference:?}; run `UPDATE=1 cargo test`"
    );
}
