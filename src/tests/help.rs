//! Deferred help is only determined when it is read, and every edit applies to its final actions.

use crate::model::{Description, Help};

fn with_deferred(determine: fn() -> Help) -> Description {
    Description {
        help: Help::deferred(determine),
        ..Description::default()
    }
}

#[test]
fn edits_apply_to_the_final_actions() {
    let mut help = with_deferred(|| Help::new("accept it")).or("allow it").help;
    assert_eq!(help.first(), "accept it");
    assert_eq!(help.to_string(), "accept it; or allow it");

    help.replace_first("rebase".to_owned());
    assert_eq!(help.actions(), ["rebase", "allow it"]);
}

#[test]
fn help_that_is_never_read_is_never_determined() {
    let description = with_deferred(|| panic!("the help was determined")).or("allow it");
    assert_eq!(
        description.with_only_help("rebase").help.actions(),
        ["rebase"]
    );
}
