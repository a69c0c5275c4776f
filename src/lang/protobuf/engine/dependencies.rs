//! Reports a damaged `buf.lock`, and an update of a dependency that buf's cache lacks.
//!
//! Without the files of a module, nothing says which imports it provides. So any type from outside the workspace may
//! have changed with it. Google's types are exempt: they keep their compatibility, and nearly every lock has them.

use std::sync::Arc;

use foldhash::HashSet;
use itertools::{Itertools, chain};

use super::ProtobufEngine;
use crate::compiler::OPTION_FILES;
use crate::compiler::schema::{Aspect, ElementId, FileId, Import, ImportKind, Target};
use crate::lang::protobuf::FileSet;
use crate::model::rules::not_compared;
use crate::model::{Cause, Diagnostic, FileViolation, OldNew, with_slashes};
use crate::vfs::LOCK_FILE;
use crate::vfs::buf::Dependencies;
use crate::wording;

/// Returns an error for each damaged lock of the proposed version, or a note if the `latest` one has the same lock.
pub(super) fn damaged_locks(latest: Option<&FileSet>, new: &FileSet) -> Vec<Diagnostic> {
    let known = latest.map(|old| old.locks.workspaces()).unwrap_or_default();
    let mut diagnostics = Vec::new();
    for dependencies in new.locks.workspaces() {
        let Some(error) = &dependencies.damage else {
            continue;
        };
        diagnostics.push(
            if known.iter().any(|old| old.digest == dependencies.digest) {
                Diagnostic::note(format!("dependencies were not read: {error}"))
            } else {
                error.clone().into()
            },
        );
    }
    diagnostics
}

/// Returns a violation for each lock whose update could not be compared.
pub(super) fn uncompared_updates(
    engine: &ProtobufEngine,
    indices: OldNew<usize>,
) -> Vec<FileViolation> {
    // No branch can change what older commits pinned.
    let (Some(files), false) = (
        indices.map(|index| engine.sources(index)).both(),
        engine.options.is_found(indices.old),
    ) else {
        return Vec::new();
    };
    let mut changed = FileSet::changed_locks(files);
    changed.extend(FileSet::uncached_since_image(files));
    let updates = changed.iter().map(|locks| Update {
        engine,
        indices,
        files,
        locks: locks.as_ref().map(Arc::as_ref),
    });
    updates.filter_map(|update| update.report()).collect()
}

struct Update<'a> {
    engine: &'a ProtobufEngine,
    indices: OldNew<usize>,
    files: OldNew<&'a FileSet>,
    locks: OldNew<&'a Dependencies>,
}

impl<'a> Update<'a> {
    fn report(&self) -> Option<FileViolation> {
        let OldNew { old, new } = self.locks;
        let behind = FileSet::files_behind_uncached_pins(self.files);
        let mut modules = Dependencies::updated(self.locks);
        let vendored = behind
            .iter()
            .filter(|name| !self.files.old.locks.cached.contains_key(**name));
        let vendored = vendored.copied().collect::<HashSet<_>>();
        if !vendored.is_empty() {
            modules.extend(new.modules_besides(old));
        }
        modules.retain(|name| self.may_be_unread(name));
        if modules.is_empty() || new.damage.is_some() || self.is_workspace_gone() {
            return None;
        }

        let sides = self.indices.zip(self.files).zip(self.locks);
        let sides = [sides.new, sides.old].into_iter();
        let mut unread = sides.filter_map(|((index, files), locks)| {
            let user = self.first_unread_use(index, files, locks, &vendored)?;
            Some((
                files.pool().full_name(user),
                self.engine.affected_files(index, user),
            ))
        });
        let (user, affected) = unread
            .next()
            .or_else(|| Some((self.first_lost(&vendored)?, None)))?;

        let pins = |locks: &'a Dependencies| {
            modules
                .iter()
                .filter_map(|&name| locks.modules.get(name))
                .flat_map(|module| &module.pins)
        };
        let added = pins(new)
            .find(|pin| pins(old).all(|old| old.commit != pin.commit))
            .or_else(|| pins(new).next());
        let former = pins(old).next();
        let message = match &old.damage {
            Some(error) => {
                format!("`{user}` needs a dependency whose old commit is unknown: {error}")
            }
            None => format!(
                "`{user}` needs a dependency that may have changed with `{LOCK_FILE}`, but is not in buf's cache"
            ),
        };
        let violation = not_compared::change(
            Cause::Dependency,
            with_slashes(&added.or(former)?.lock),
            message,
            self.help(&modules),
        )
        .with_content(self.locks.map(|locks| locks.digest.clone()))
        .affecting(affected.unwrap_or_default());
        let [new, old] = [added, former].map(|pin| Some(pin?.location.clone()));
        Some(violation.located(new).formerly_at(old))
    }

    /// Whether no lock is left, and no file that the old one served.
    fn is_workspace_gone(&self) -> bool {
        let mut users = self.files.old.locks.users.iter();
        self.locks.new.modules.is_empty()
            && !users.any(|(name, owner)| {
                owner.workspace == self.locks.old.workspace
                    && self.files.new.texts.contains_key(name)
            })
    }

    /// Whether the cache lacks a commit of the updated `module`, or another module through which it may be used.
    fn may_be_unread(&self, module: &str) -> bool {
        let OldNew { old, new } = self.locks;
        let cached = self.files.map(|files| files.locks.cached.values());
        let is_indirect = !chain(cached.old, cached.new).any(|file| file.module == module);
        old.damage.is_some()
            || old.lacks(module)
            || new.lacks(module)
            || (is_indirect && (old.lacks_any() || new.lacks_any()))
    }

    /// Returns a field or method that the workspace reaches, and whose type was not read at its pinned commit. One in
    /// production code comes first.
    fn first_unread_use(
        &self,
        index: usize,
        files: &FileSet,
        locks: &Dependencies,
        vendored: &HashSet<&str>,
    ) -> Option<ElementId> {
        let pool = files.pool();
        let is_checked = |file: FileId| {
            let workspace = files.locks.users.get(&pool[file].name);
            files.is_own(file) && workspace.is_some_and(|owner| owner.workspace == locks.workspace)
        };
        let mut methods = pool
            .method_ids()
            .filter(|&id| is_checked(pool.file(id)))
            .collect_vec();
        let messages = pool.message_ids().filter(|&id| is_checked(pool[id].file));
        let mut starts =
            chain(messages, methods.iter().flat_map(|&id| pool.payloads(id))).collect_vec();
        if let Some(root) = self.engine.root_message(index)
            && Arc::ptr_eq(root.pool(), pool)
        {
            (methods, starts) = (Vec::new(), vec![root.root()]);
        }

        let mut uses = Vec::new();
        for id in methods {
            uses.extend(pool.payloads(id).map(|used| (id, Target::Message(used))));
        }
        for id in pool
            .reachable_with_extensions(starts)
            .into_iter()
            .filter_map(Target::message)
        {
            let id = pool.with_extensions(id);
            for (index, field) in (0..).zip(&pool[id].fields) {
                uses.push((
                    ElementId::Field(id, index, Aspect::Type),
                    pool.used_type(field),
                ));
            }
        }
        uses.sort_by_key(|&(user, _)| files.is_auxiliary(pool.file(user)));

        let is_unread = |&(user, used): &(ElementId, Target)| {
            let Some(declaration) = ElementId::from_target(used) else {
                return false;
            };
            let file = &pool[pool.file(declaration)];
            if pool.is_unknown_type(used) {
                let name = pool.full_name(declaration);
                return !is_from_google(files, pool.file(user), &name)
                    || self.was_vendored(&name, vendored);
            }
            files.is_stand_in(file, locks)
                && !file.package.starts_with("google.")
                && !FileSet::is_updated_copy(self.files, &file.name)
        };
        uses.into_iter().find(is_unread).map(|(user, _)| user)
    }

    /// Whether the unknown type `name` may be one of the `vendored` files. Even a copy of Google's can have been patched.
    fn was_vendored(&self, name: &str, vendored: &HashSet<&str>) -> bool {
        let pool = self.files.old.pool();
        let messages = pool.messages.iter().map(|each| (&each.name, each.file));
        let mut types = messages.chain(pool.enums.iter().map(|each| (&each.name, each.file)));
        !vendored.is_empty()
            && types.any(|(declared, file)| {
                declared.ends_with(name.trim_start_matches('.'))
                    && vendored.contains(&*pool[file].name)
            })
    }

    /// Returns a checked declaration in the `vendored` files that only the dependency can show to live on, even if no
    /// field uses it: a service or, if the whole input is gone, any message.
    fn first_lost(&self, vendored: &HashSet<&str>) -> Option<String> {
        let OldNew { old, new } = self.files;
        let pool = old.pool();
        let services = pool.services.iter().map(|each| (&each.name, each.file));
        let mut declared = services.collect_vec();
        if new.own_files().is_empty() {
            declared.extend(pool.messages.iter().map(|each| (&each.name, each.file)));
        }
        declared.retain(|&(_, file)| old.is_own(file) && vendored.contains(&*pool[file].name));

        let is_for_options = |name: &str| {
            OPTION_FILES
                .iter()
                .any(|file| name.starts_with(file.prefix))
        };
        let mut names = declared.into_iter().map(|(name, _)| name.to_string());
        names.find(|name| !name.starts_with("google.") && !is_for_options(name))
    }

    fn help(&self, modules: &[&String]) -> String {
        if self.locks.old.damage.is_some() {
            return "review the pinned commits, then accept this change".to_owned();
        }
        let OldNew { old, new } = self.locks;
        let mut pins = Vec::new();
        for &name in modules.iter().unique() {
            let commits = [old, new]
                .into_iter()
                .filter_map(|locks| locks.modules.get(name));
            let commits = commits.flat_map(|module| &module.commits).unique();
            pins.push(format!("`{name}` at {}", commits.format(" and ")));
        }
        let commands = [new, old]
            .into_iter()
            .filter(|locks| !locks.digest.is_empty());
        format!(
            "run {} at the top of the repository, to download {}",
            commands
                .map(|locks| format!("`{}`", locks.download))
                .join(" and "),
            wording::shorten(pins.join(", "))
        )
    }
}

/// Whether the unknown type `name` in `file` comes from an import under `google/`: its name says so, or no other
/// missing import can declare it.
fn is_from_google(files: &FileSet, file: FileId, name: &str) -> bool {
    let public = files
        .imports()
        .filter(|import| import.kind == ImportKind::Public);
    let missing = chain(&files.pool()[file].imports, public).filter(|import| import.is_missing);
    let (googles, mut others): (Vec<&Import>, Vec<_>) =
        missing.partition(|import| import.written.starts_with("google/"));
    let name = name.trim_start_matches('.');
    others.retain(|import| {
        let mut known = OPTION_FILES.iter();
        !known.any(|known| *known.path == *import.written && !name.starts_with(known.prefix))
    });
    !googles.is_empty() && (others.is_empty() || name.starts_with("google."))
}
