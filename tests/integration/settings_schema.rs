//! The published schema accepts valid settings files and rejects invalid ones.

use std::fs;
use std::path::Path;

use serde_json::Value;

use crate::docs::Page;
use crate::support::json_schema::errors;

fn fits(settings: &str) -> bool {
    let schema =
        serde_json::from_str(include_str!("../../docs/protoward.schema.json")).expect("JSON");
    errors(&toml::from_str::<Value>(settings).expect("TOML"), &schema).is_empty()
}

#[test]
fn the_documented_settings_fit() {
    let read =
        |path| fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).expect(path);
    assert!(
        fits(&read("tests/data/monorepo/protoward.toml")) && fits(&read("src/settings/new.toml"))
    );
    let pages = crate::docs::pages();
    let blocks: Vec<_> = pages
        .iter()
        .flat_map(Page::blocks)
        .filter(|it| it.language == "toml")
        .collect();
    assert!(blocks.len() > 3);
    for block in blocks {
        assert!(fits(&block.text), "{}", block.text);
    }
}

#[test]
fn errors_do_not_fit() {
    for settings in [
        "profil = 'api'",
        "profile = 'strict'",
        "root = 'shop.Order'",
        "rules.TYPE_CHANGE = 'off'",
        "rules.NOT_COMPARED = 'off'",
        "allow = [{ element = 'a' }]",
        "allow = [{ element = 'a', reason = ' ' }]",
        "subject = [{ proposed = 'a' }]",
        "subject = [{ name = 'a', subject = [] }]",
    ] {
        assert!(!fits(settings), "{settings}");
    }
}
