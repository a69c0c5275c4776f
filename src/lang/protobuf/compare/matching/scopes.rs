//! The scopes a file can omit when naming a type from a missing import.

use foldhash::HashSet;

use crate::compiler::schema::Pool;
use crate::model::OldNew;

/// The maximum number of package components considered. Real packages have far fewer.
const MAX_PARTS: usize = 16;

/// Returns every contiguous run of package components, with a trailing dot, for each file with a
/// missing import. `shop.v1` yields `shop.`, `shop.v1.` and `v1.`.
pub(super) fn omissible_scopes(pools: OldNew<&Pool>) -> HashSet<String> {
    let mut packages = HashSet::default();
    for file in pools.old.files.iter().chain(&pools.new.files) {
        if file.imports.iter().any(|import| import.is_missing) {
            packages.insert(&*file.package);
        }
    }

    let mut scopes = HashSet::default();
    for package in packages {
        let parts: Vec<&str> = package.split('.').take(MAX_PARTS).collect();
        for start in 0..parts.len() {
            for end in start..parts.len() {
                scopes.insert(parts[start..=end].join(".") + ".");
            }
        }
    }
    scopes
}
