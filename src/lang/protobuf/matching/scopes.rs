//! What a file can leave out of the name of a type from a missing import.

use foldhash::HashSet;

use crate::lang::protobuf::schema::Pool;
use crate::model::OldNew;

/// How many parts of a package are looked at. Real packages have far fewer.
const MAX_PARTS: usize = 16;

/// Returns all runs of parts of the packages of the files that lack an import, each with a dot at
/// its end. For `shop.v1`, these are `shop.`, `shop.v1.` and `v1.`.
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
