//! At every level of the crate, a module only depends on siblings declared before it.
//!
//! A module can also use items defined by its ancestors, and a parent can use all its children.
//! Only paths are checked, so methods that a later module adds to a type are not detected.

use std::collections::{BTreeMap, BTreeSet};

use super::source_files;
use super::tree::ModuleTree;

#[test]
fn modules_use_only_the_ones_above_them() {
    let tree = ModuleTree::parse(&source_files());
    let count = tree.modules.len();
    assert!(count > 300, "only {count} modules were found");

    let violations = violations(&tree);
    assert!(violations.is_empty(), "{}", violations.join("\n"));
}

/// With the test above, this keeps the core independent of the code around it.
#[test]
fn the_compiler_and_the_checker_come_before_their_users() {
    let tree = ModuleTree::parse(&source_files());
    let forbidden: [(&str, &[&str]); 2] = [
        ("compiler", &["vfs", "lang", "registry", "check"]),
        ("pip246", &["registry", "source", "check"]),
    ];
    for (module, targets) in forbidden {
        for &target in targets {
            let objection = wrong_order(&tree, &[module.to_owned()], &[target.to_owned()]);
            assert!(objection.is_some(), "`{module}` could import `{target}`");
        }
    }
}

#[test]
fn a_later_module_is_found_however_it_is_named() {
    for code in [
        "use super::super::late::Late;",
        "use crate::outer::late::*;",
        "use self::super::super::late::{self};",
        "use crate::{outer::{early::Early, late::{Late as Other}}};",
        "use crate::Exported;",
        "use crate::outer::Renamed;",
        "use crate::outer::in_glob;",
        "use crate::outer::late::Early;",
        "use crate::outer as alias; type Other = Vec<alias::Renamed>;",
        "use crate::outer::*; fn call() { in_glob() }",
        "fn call() { use crate::outer::late::Late; }",
        "fn call() { log!(key: [crate::outer::in_glob()]) }",
    ] {
        let violations = violations(&crate_with(code));
        assert_eq!(violations.len(), 1, "{code}: {violations:?}");
        assert!(
            violations[0].ends_with("but `outer::late` is declared after `outer::middle`"),
            "{code}: {violations:?}"
        );
    }
}

#[test]
fn the_order_counts_at_every_depth() {
    assert_eq!(
        violations(&crate_with("use crate::last; use super::sibling;")),
        [
            "`outer::middle::inner` uses `crate::last`, but `last` is declared after `outer`",
            "`outer::middle::inner` uses `super::sibling`, \
             but `outer::middle::sibling` is declared after `outer::middle::inner`",
        ]
    );
}

#[test]
fn earlier_modules_parents_and_tests_are_allowed() {
    for code in [
        "use crate::outer::Early;",
        "use crate::outer::Shared;",
        "use std::fmt; fn late(late: fmt::Error) {}",
        "#[cfg(test)] mod tests { use crate::outer::late::Late; }",
    ] {
        assert_eq!(violations(&crate_with(code)), [""; 0], "{code}");
    }
}

/// Builds a small crate with `code` in `outer::middle::inner`.
fn crate_with(code: &str) -> ModuleTree {
    let outer = "
        mod early; mod middle; mod late;
        pub use late::{Late as Renamed, nested::*};
        pub use early::*;
        pub struct Shared;";
    let late = "
        pub struct Late;
        pub use super::early::Early;
        pub mod nested { pub fn in_glob() {} }";
    let files = [
        (
            "lib.rs",
            "mod outer; mod last {} pub use outer::Renamed as Exported;",
        ),
        ("outer/mod.rs", outer),
        ("outer/early.rs", "pub struct Early;"),
        ("outer/middle/mod.rs", "mod inner; mod sibling {}"),
        ("outer/middle/inner.rs", code),
        ("outer/late.rs", late),
    ];
    let files = files.map(|(name, text)| (name.to_owned(), text.to_owned()));
    ModuleTree::parse(&BTreeMap::from(files))
}

/// Returns one message per dependency on a later module.
fn violations(tree: &ModuleTree) -> Vec<String> {
    let mut sentences = Vec::new();
    for (user, module) in &tree.modules {
        let mut reported = BTreeSet::new();
        for path in &module.paths {
            for target in tree.modules_behind(user, path) {
                if let Some(reason) = wrong_order(tree, user, &target)
                    && reported.insert(reason.clone())
                {
                    let (user, path) = (user.join("::"), path.join("::"));
                    sentences.push(format!("`{user}` uses `{path}`, but {reason}"));
                }
            }
        }
    }
    sentences
}

/// Explains why `user` must not depend on `target`, based on the order in their common ancestor.
fn wrong_order(tree: &ModuleTree, user: &[String], target: &[String]) -> Option<String> {
    // If the paths never diverge, one module contains the other.
    let depth = std::iter::zip(user, target).position(|(left, right)| left != right)?;

    let siblings = &tree.modules[&user[..depth]].children;
    let place = |name: &String| {
        let index = siblings.iter().position(|sibling| sibling == name);
        index.expect(name)
    };
    if place(&target[depth]) < place(&user[depth]) {
        return None;
    }
    Some(format!(
        "`{}` is declared after `{}`",
        target[..=depth].join("::"),
        user[..=depth].join("::")
    ))
}
