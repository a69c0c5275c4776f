//! Implements [`Node`] for Protobuf declarations.
//!
//! A rule only records the ids of declarations. [`EngineNode`] adds the engine and the indices of the
//! versions, so that names, locations, messages and fixes can be computed later, for reported
//! violations only.

use std::any::Any;
use std::sync::Arc;

use super::ProtobufEngine;
use crate::compiler::schema::{ElementId, File, FileId, Pool, Reserved};
use crate::lang::Language;
use crate::lang::node::{AnyViolation, Element, FieldReplacement, Fixable, Node, Usage};
use crate::lang::protobuf::annotations::http::methods_with_taken_routes;
use crate::lang::protobuf::compare::matching::Member;
use crate::lang::protobuf::load::files::CachedFile;
use crate::lang::protobuf::rules::enum_value_not_readable;
use crate::lang::protobuf::rules::violation::{ProtobufNode, Suggester};
use crate::model::{
    ChangeClass, Description, ElementKind, Evidence, Fix, FixEffect, Location, Occurrence, OldNew,
    Origin, Property, Signature, SourceFile,
};
use crate::parallel::lock;
use crate::vfs::memoized;
use crate::wording::simple_name;

/// A declaration in two versions of a history.
pub(super) struct EngineNode {
    pub(super) engine: Arc<ProtobufEngine>,
    pub(super) indices: OldNew<usize>,
    pub(super) node: ProtobufNode,
    /// The members removed by this branch, which the fix reserves. `None` if no fix is offered.
    pub(super) removed_by_branch: Option<Reserved>,
}

impl EngineNode {
    /// Returns the declaration in each version, or its container in a version that lacks the
    /// declaration.
    fn declarations_or_containers(&self) -> OldNew<Option<ElementId>> {
        self.node.location.positions()
    }

    /// Returns the new package, consistent with the element's name. Services and methods use the
    /// old package, since existing clients call it.
    fn package(&self) -> Option<Arc<str>> {
        let OldNew { old, new } = self.declarations_or_containers();
        let (index, declaration) = match new {
            Some(new) if !old.is_some_and(ElementId::is_about_calls) => (self.indices.new, new),
            _ => (self.indices.old, old?),
        };
        let pool = self.engine.files(index)?.pool();
        Some(Arc::clone(&pool[pool.file(declaration)].package))
    }

    fn field_type(&self) -> Option<String> {
        let pool = self.engine.pool(self.indices.new)?;
        let id = self.node.location.declarations.new?;
        let field = pool.field(id)?;
        let label = if field.is_repeated && !field.is_map {
            "repeated "
        } else {
            ""
        };
        Some(format!("{label}{}", pool.type_name(pool.file(id), field)))
    }

    /// Returns the request and response types of a method or service, which the changelog does not list
    /// as separate additions. Only names such as `GetOrderRequest` count, so a new `Order` is still
    /// listed.
    fn payloads(&self) -> Option<Vec<String>> {
        let pool = self.engine.pool(self.indices.new)?;
        let payloads = pool.payloads(self.node.location.declarations.new?);
        let endings = ["Request", "Response", "Reply", "Req", "Resp"];
        let names = payloads.map(|id| pool[id].name.to_string());
        let named_as_such = names.filter(|name| endings.iter().any(|end| name.ends_with(end)));
        Some(named_as_such.collect())
    }

    /// Whether a violation only reports that a file or one of its declarations was removed or
    /// moved.
    fn is_removal_or_move(&self, violation: &AnyViolation) -> bool {
        use ElementKind::{Enum, Extension, File, Message, Service};

        if self.node.location.declarations.new.is_none() {
            // Either the container is gone too, or a whole type, service or extension was removed. A field
            // that is removed from a surviving message is an edit of that message, even if the message moved.
            return self.declarations_or_containers().new.is_none()
                || matches!(self.node.kind, Some(Message | Enum | Service | Extension));
        }
        match violation.changes.first().map(|change| &change.property) {
            Some(Property::File) => true,
            Some(Property::Name) => self.node.kind == Some(File),
            _ => false,
        }
    }

    /// Whether the file of the old declaration was deleted. If file names cannot be compared, assumes so
    /// when both the declaration and its container are gone.
    fn is_old_file_deleted(&self) -> bool {
        let pool = self.engine.pool(self.indices.old);
        let (Some(pool), Some(id)) = (pool, self.node.location.declarations.old) else {
            return false;
        };
        let is_deleted = self.is_file_deleted(pool.file(id));
        is_deleted.unwrap_or(self.declarations_or_containers().new.is_none())
    }

    /// Whether a `file` of the old version was deleted. Returns `None` if either version is a single
    /// file, or if only one is a descriptor set, because the same file can then have different names.
    fn is_file_deleted(&self, file: FileId) -> Option<bool> {
        let OldNew { old, new } = self.engine.files_of_both(self.indices)?;
        let names_are_comparable =
            old.is_tree && new.is_tree && old.has_sources() == new.has_sources();
        names_are_comparable.then(|| old.is_own(file) && !new.has_own_file(&old.pool()[file].name))
    }

    /// Returns the class of a change to a service or a method that both versions have.
    fn class_of_call_change(&self, violation: &AnyViolation) -> Option<ChangeClass> {
        let pools = self.engine.pools(self.indices)?;
        let ids = self.node.location.declarations.both()?;
        match (&violation.changes.first()?.property, ids.old) {
            (Property::Request, _) => Some(ChangeClass::RequestReplaced),
            (Property::Response, _) => Some(ChangeClass::ResponseReplaced),
            (Property::Streaming, _) => {
                let OldNew { old, new } = pools.as_ref().map(Arc::as_ref).methods(ids)?;
                if old.server_streaming == new.server_streaming {
                    return Some(ChangeClass::RequestStreamingChanged);
                }
                (old.client_streaming == new.client_streaming)
                    .then_some(ChangeClass::ResponseStreamingChanged)
            }
            (Property::Name, ElementId::Service(_)) => {
                let names = pools.zip(ids).map(|(pool, id)| pool.full_name(id));
                (simple_name(&names.old) == simple_name(&names.new))
                    .then_some(ChangeClass::PackageRenamed)
            }
            _ => None,
        }
    }

    /// Returns the file from buf's cache that has the new declaration, if one does.
    fn dependency(&self) -> Option<&CachedFile> {
        let files = self.engine.sources(self.indices.new)?;
        files.dependency_of(self.declarations_or_containers().new?)
    }

    fn old_name(&self) -> Option<String> {
        Some(
            self.engine
                .pool(self.indices.old)?
                .full_name(self.declarations_or_containers().old?),
        )
    }
}

impl Node for EngineNode {
    fn language(&self) -> Option<Language> {
        Some(Language::Protobuf)
    }

    fn describe(&self, violation: &AnyViolation) -> Description {
        let engine = &self.engine;
        let Some(pools) = engine.pools(self.indices) else {
            return Description::default();
        };
        let options = &engine.options;
        let proposed = options.later_version(self.indices.new);
        let places = Occurrence::places_of(
            Some(&options.versions[self.indices.old]),
            proposed.as_deref(),
        );

        let mut suggester = Suggester {
            compared: &|| {
                (0..engine.versions.len())
                    .filter_map(|index| engine.pool(index))
                    .collect()
            },
            earlier: engine.earlier_in_git.get().map_or(&[], Vec::as_slice),
            latest: (self.indices.old + 1 < self.indices.new)
                .then(|| engine.pool(self.indices.new - 1))
                .flatten(),
            new_enums_by_value: &|| {
                memoized(&engine.enums_by_value, self.indices.new, || {
                    pools.new.enums_by_value().into()
                })
            },
            is_file_deleted: &|file| self.is_file_deleted(file) == Some(true),
            is_route_taken: &|method| {
                let find = || methods_with_taken_routes(pools.as_ref().map(Arc::as_ref)).into();
                memoized(&engine.taken_routes, self.indices, find).contains(&method)
            },
            levels: &options.levels,
            suggestions: &mut lock(&engine.suggestions),
        };
        let description = self.node.describe(
            violation,
            pools.as_ref().map(Arc::as_ref),
            &places,
            &mut suggester,
        );
        // The usual advice is an edit, which only the owners of a dependency can make.
        match self.dependency() {
            Some(CachedFile { module, .. }) if !description.help.first().is_empty() => description
                .with_only_help(format!(
                    "this is part of `{module}`: in `buf.lock`, pin a commit without this change"
                )),
            _ => description,
        }
    }

    fn element(&self) -> Element {
        Element {
            kind: self.node.kind,
            namespace: self.package(),
            old_name: self.old_name(),
            is_file_level: false,
        }
    }

    fn stable_names(&self, violation: &AnyViolation) -> Vec<String> {
        let engine = &self.engine;
        let (Some(pools), Some(old)) = (
            engine.pools(self.indices),
            self.declarations_or_containers().old,
        ) else {
            return vec![violation.element.clone()];
        };

        // A directory can have several copies of a type, which only differ in their file.
        let in_directory = engine
            .files(self.indices.old)
            .is_some_and(|files| files.is_tree);
        let file = &pools.old[pools.old.file(old)].name;
        let file = if in_directory { file } else { "" };
        let added = match self.node.location.declarations {
            OldNew {
                old: None,
                new: Some(new),
            } => stable_member_name(&pools.new, new),
            _ => String::new(),
        };
        vec![format!("{file} {} {added}", pools.old.full_name(old))]
    }

    fn field_replacement(&self) -> Option<FieldReplacement> {
        self.engine
            .field_replacement(self.indices, self.node.location)
    }

    fn other_field_name(&self) -> Option<String> {
        let pools = self.engine.pools(self.indices)?;
        let ids = self.node.location.declarations.both()?;
        let OldNew { old, new } = pools.as_ref().map(Arc::as_ref).fields(ids)?;
        (old.name != new.name).then(|| old.name.to_string())
    }

    fn signature(&self) -> Option<Signature> {
        Some(Signature {
            noun: self.node.location.noun(),
            field_type: self.field_type(),
            had_other_name: self.other_field_name().is_some(),
            payloads: self.payloads().unwrap_or_default(),
        })
    }

    fn old_location(&self) -> Option<Location> {
        self.engine
            .locate(self.indices.old, self.declarations_or_containers().old?)
    }

    fn new_location(&self) -> Option<Location> {
        // No code review can show a line in the cache.
        if let Some(file) = self.dependency() {
            return Some(file.pin.clone());
        }
        self.engine
            .locate(self.indices.new, self.declarations_or_containers().new?)
    }

    fn old_file(&self) -> Option<Origin> {
        self.engine
            .file_of(self.indices.old, self.declarations_or_containers().old?)
    }

    fn new_file(&self) -> Option<Origin> {
        self.engine
            .file_of(self.indices.new, self.declarations_or_containers().new?)
    }

    fn affected_files(&self) -> Vec<SourceFile> {
        let OldNew { old, mut new } = self.declarations_or_containers();
        if self.node.kind == Some(ElementKind::Extension) {
            // A removed extension is reported at the extended message, but does not belong to it.
            new = self.node.location.declarations.new;
        }
        let mut files = Vec::new();

        // A declaration that is being moved into a test directory is still treated as production
        // code.
        if let (Some(old), Some(set)) = (old, self.engine.files(self.indices.old)) {
            let file = &set.pool()[set.pool().file(old)];
            files.push(file.to_source_file());
            if file.is_test_or_third_party()
                && let Some(proposed) = self.engine.files(self.indices.new)
            {
                files.extend(
                    proposed
                        .importers_of_missing(&file.name)
                        .map(File::to_source_file),
                );
                // An empty list means that the users are unknown, so the violation is not suppressed.
                if self.engine.may_still_be_used(self.indices, old) {
                    return Vec::new();
                }
            }
        }
        if let Some(new) = new {
            let Some(users) = self.engine.affected_files(self.indices.new, new) else {
                return Vec::new();
            };
            files.extend(users);
        }
        files
    }

    fn is_about_calls(&self) -> bool {
        self.node
            .location
            .declarations
            .old
            .is_some_and(ElementId::is_about_calls)
    }

    fn recurs_in(&self, later: usize) -> bool {
        let fields = self.node.location.declarations.both();
        fields.is_some_and(|fields| self.engine.reads_alike_in(self.indices, fields, later))
    }

    fn types_of_removed_call(&self) -> Vec<String> {
        const MAX_TYPES: usize = 200;

        let OldNew { old, new } = self.node.location.declarations;
        let (Some(id), None, Some(pool)) = (old, new, self.engine.pool(self.indices.old)) else {
            return Vec::new();
        };
        let types = pool.nearest_types(pool.payloads(id), MAX_TYPES);
        types
            .into_iter()
            .filter_map(|target| pool.target_name(target))
            .take(MAX_TYPES)
            .map(str::to_owned)
            .collect()
    }

    fn usage(&self) -> Option<Usage> {
        let declaration = self.declarations_or_containers().new?;
        self.engine
            .with_users(self.indices.new, |users| users.usage(declaration))
    }

    fn checked_user(&self) -> Option<String> {
        let declaration = self.declarations_or_containers().new?;
        let files = self.engine.files(self.indices.new)?;
        let pool = files.pool();
        if !files.is_excluded(pool.file(declaration)) {
            return None;
        }

        let users = self
            .engine
            .with_users(self.indices.new, |users| users.users_of(declaration))?;
        let user = users
            .into_iter()
            .find(|&user| files.is_own(pool.file(user)))?;
        Some(pool.full_name(user))
    }

    fn change_class(&self, violation: &AnyViolation) -> Option<ChangeClass> {
        if enum_value_not_readable::is_ignorable_addition(violation, self.node.location) {
            Some(ChangeClass::EnumValueAdded)
        } else if self.is_removal_or_move(violation) && self.is_old_file_deleted() {
            Some(ChangeClass::FileDeleted)
        } else {
            self.class_of_call_change(violation)
        }
    }

    fn evidence(&self) -> Option<Box<dyn Evidence>> {
        Some(self.node.evidence.clone()?)
    }

    fn fixable(&self) -> Option<&dyn Fixable> {
        if self.node.fix.is_empty() {
            None
        } else {
            Some(self)
        }
    }
}

/// Identifies an added member in a way that survives a rename: a field or enum value by its number, and
/// a oneof by the lowest number of its fields.
fn stable_member_name(pool: &Pool, id: ElementId) -> String {
    if let ElementId::Oneof(message, index) = id {
        let fields = pool[message].fields.iter();
        let members = fields.filter(|field| field.oneof == Some(index));
        let first = members.map(|field| field.number).min();
        return format!("oneof {}", first.unwrap_or_default());
    }
    match Member::of(pool, id) {
        Some(member) => member.number.to_string(),
        None => pool.simple_name(id).to_owned(),
    }
}

impl Fixable for EngineNode {
    fn fix(&self, effect: FixEffect) -> Option<Fix> {
        let removed = self
            .removed_by_branch
            .as_ref()
            .filter(|removed| !removed.is_empty())?;
        let effect = if *removed == self.node.fix {
            effect
        } else {
            FixEffect::LeavesFinding
        };

        let files = self.engine.sources(self.indices.new)?;
        lock(&self.engine.fixer).reserve(
            files,
            self.declarations_or_containers().new?,
            removed,
            effect,
        )
    }

    fn also_fixes(&self, other: &dyn Node) -> bool {
        let other = (other as &dyn Any).downcast_ref::<Self>();
        other.is_some_and(|other| other.node.fix == self.node.fix)
    }

    fn may_be_from_other_branch(&self) -> bool {
        self.removed_by_branch
            .as_ref()
            .is_some_and(Reserved::is_empty)
    }
}
