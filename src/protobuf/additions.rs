//! Decides whether changed files only add things, so that the files that import them need not be
//! read.

use std::borrow::Cow;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::claim::ComparisonRequest;
use super::comparison::Compared;
use super::descriptor::features::EDITION_2024;
use super::descriptor::options::Behavior;
use super::diff::Earlier;
use super::matching::{Matching, MatchingGap};
use super::rules::{added, deprecated};
use super::schema::{ElementId, Enum, EnumValue, FileId, Import, ImportKind, Pool};
use super::{FileSet, PackageHistory, ProtobufClaim, http};
use crate::model::{Direction, OldNew};

/// Whether no rule finds more than additions and deprecations, in any profile but `pulsar`. Nobody
/// needs to know who uses those.
pub fn only_adds(files: OldNew<&FileSet>, earlier: &[Earlier]) -> bool {
    if !files.old.broken().is_empty() || !files.new.broken().is_empty() {
        return false;
    }
    // An extension may have the number of one in any other file.
    if extending_texts(files.old) != extending_texts(files.new) {
        return false;
    }

    let request = ComparisonRequest {
        directions: &Direction::BOTH,
        is_wanted: &|_| true,
        earlier: &|| earlier.to_vec(),
    };
    let matching = Matching::of_files(files, &PackageHistory::default());
    let compared = Compared::new(&matching, request);

    let is_local = |claim| concerns_no_other_file(files.new.pool(), claim);
    compared.gap != Some(MatchingGap::TooManyNames) && compared.claims.iter().all(is_local)
}

/// Returns the texts of the own files that declare extensions, by their names.
fn extending_texts(files: &FileSet) -> HashMap<&str, Cow<'_, [u8]>> {
    let own_files = files.own_files().iter().map(|id| &files.pool()[*id]);
    own_files
        .filter(|file| file.has_extensions)
        .map(|file| (&*file.name, files.text(&file.name).unwrap_or_default()))
        .collect()
}

fn concerns_no_other_file(pool: &Pool, claim: &ProtobufClaim) -> bool {
    if *claim.rule == deprecated::RULE {
        return true;
    }
    let Some(declaration) = claim.site.location.declarations.new else {
        return false;
    };

    let matters_elsewhere = match declaration {
        // A request in any other file may use the message.
        ElementId::Field(..) => pool
            .field(declaration)
            .is_some_and(|field| field.behaviors.has(Behavior::Required)),
        // A route may shadow one in another file of the package.
        ElementId::Method(..) => pool.method(declaration).is_some_and(http::has_route),
        ElementId::Service(id) => pool[id].methods.iter().any(http::has_route),
        _ => false,
    };
    *claim.rule == added::RULE && !matters_elsewhere
}

/// Returns the names of the own files that may mean something else to those that import them: a new
/// type can hide one with the same name in another package, and a new value of a closed enum is a
/// break if a field uses it.
pub fn changed_for_importers(files: OldNew<&FileSet>) -> HashSet<&str> {
    let pools = files.map(|files| &**files.pool());
    let old_files = files.old.own_files().iter();
    let old_ids: HashMap<&str, FileId> = old_files.map(|id| (&*pools.old[*id].name, *id)).collect();

    let mut changed: HashSet<&str> = old_ids.keys().copied().collect();
    changed.retain(|name| !files.new.texts.contains_key(*name));

    // Imports come before their files, so it is known by then whether they changed.
    for new in pools.new.file_ids().filter(|id| files.new.is_own(*id)) {
        let file = &pools.new[new];
        let is_same = old_ids
            .get(&*file.name)
            .is_some_and(|&old| FileSurface::of(pools.old, old) == FileSurface::of(pools.new, new));

        let is_risky = may_refuse_uses(pools.new, new)
            && files.old.text(&file.name) != files.new.text(&file.name);

        let mut imports = file.imports.iter();
        let forwards_change = imports
            .any(|import| import.kind == ImportKind::Public && changed.contains(&*import.path));

        if !is_same || is_risky || forwards_change {
            changed.insert(&file.name);
        }
    }
    changed
}

/// Whether a file can forbid what its importers do: by the visibility of its types, or by the
/// ranges that it keeps for extensions.
fn may_refuse_uses(pool: &Pool, file: FileId) -> bool {
    pool[file].edition >= EDITION_2024 || pool.messages_of(file).any(|id| pool[id].extensible)
}

/// What other files depend on.
#[derive(PartialEq)]
struct FileSurface<'p> {
    package: &'p str,
    imports: &'p [Import],
    /// The messages that can hide others or be extended, and whether they can be extended.
    messages: Vec<(&'p str, bool)>,
    /// The enums, each with its values if a new one can matter.
    enums: Vec<(&'p str, &'p [EnumValue])>,
    services: Vec<&'p str>,
}

impl<'p> FileSurface<'p> {
    fn of(pool: &'p Pool, id: FileId) -> Self {
        let messages = pool
            .messages_of(id)
            .map(|id| &pool[id])
            .filter(|message| message.parent.is_none() || message.extensible)
            .map(|message| (&*message.name, message.extensible));
        let enums = pool.enums_of(id).iter();
        let services = pool.services_of(id).iter();

        Self {
            package: &pool[id].package,
            imports: &pool[id].imports,
            messages: messages.collect(),
            enums: enums
                .map(|enumeration| (&*enumeration.name, exact_values(enumeration)))
                .collect(),
            services: services.map(|service| &*service.name).collect(),
        }
    }
}

/// Returns the values of an enum that is closed or has aliases, and otherwise none.
fn exact_values(enumeration: &Enum) -> &[EnumValue] {
    let mut numbers = enumeration.values.iter().map(|value| value.number);
    let is_exact = enumeration.closed || !numbers.all_unique();
    if is_exact { &enumeration.values } else { &[] }
}
