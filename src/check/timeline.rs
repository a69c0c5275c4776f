//! The versions of one schema, ready to be compared: whole files, or a root message, which is followed even if it was renamed.

use std::sync::Arc;

use foldhash::HashSet;
use itertools::Itertools;

use super::subject::Subject;
use crate::model::{Component, ErrorKind, InputError, Profile, Strategy, Version};
use crate::protobuf::schema::{Message, MessageId, Pool};
use crate::protobuf::{FileSet, PackageHistory};
use crate::pulsar::StoredSchema;
use crate::source::{History, Input, Locator};
use crate::wording::simple_name;

/// A version, or all of its errors.
type VersionOrErrors<T> = Result<T, Vec<InputError>>;

/// The versions of a schema, oldest first. One that cannot be read keeps its place, so that no older one counts as the latest.
pub struct Timeline<'a> {
    /// The settings.
    pub subject: &'a Subject,
    /// What was read. The last version is the proposed one.
    pub history: &'a History,
    /// The subject's profile, or the default for these inputs.
    pub profile: Profile,
    /// The subject's strategy, or that of the registry, or the default.
    pub strategy: Strategy,
    /// The root message that the user named.
    pub root: Option<&'a str>,
    /// The schema of each version.
    pub schemas: Vec<VersionOrErrors<TimelineSchema<'a>>>,
    /// Which packages existed side by side.
    pub packages: PackageHistory,
    /// Which versions count as proposed.
    pub mode: Mode,
}

/// Which versions of a timeline count as proposed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// Only the last one.
    Check,
    /// Each one in its turn.
    Audit,
}

/// What is compared of a version. All versions of a timeline have the same kind.
pub enum TimelineSchema<'a> {
    /// All messages, enums and services of some files.
    Files(&'a FileSet),
    /// One type with all that it reaches: a Protobuf message, an Avro schema, or whatever else a registry stores.
    Root(StoredSchema),
}

impl<'a> Timeline<'a> {
    /// Finds the root message in each version, if there is one.
    pub fn new(
        subject: &'a Subject,
        history: &'a History,
        root: Option<&'a str>,
        mode: Mode,
    ) -> Self {
        let inputs = &history.versions;
        let stored = || inputs.iter().filter_map(Input::stored);
        // A history may have no schema at all, if only something around the schemas changed. And a live topic names the root, unless
        // it has no versions.
        let live = subject.inputs.live();
        let is_named = || {
            root.is_some()
                || !matches!(live, Some(Locator::Topic(_)))
                || implied_root(inputs).is_some()
        };
        let needs_root = !history.has_no_schema() && is_named();
        let is_topic =
            subject.has_root() && needs_root || stored().any(|schema| schema.data().is_some());
        let is_pulsar = is_topic && !matches!(live, Some(Locator::Subject(_)));
        let profile = subject.profile.unwrap_or(if is_pulsar {
            Profile::Pulsar
        } else {
            Profile::Standard
        });
        let schemas = if is_topic || stored().next().is_some() {
            let wanted = root.map(str::to_owned).or_else(|| implied_root(inputs));
            // If no version has the message that the user names, it is misspelled.
            let exists = root.is_none()
                || inputs
                    .iter()
                    .any(|it| it.files().is_some() && it.topic(root).is_ok());
            let proposed = inputs.last().filter(|_| exists);
            let latest = stored().rfind(|schema| schema.data().is_some());
            let schema = |input| {
                let schema = find_root(input, wanted.as_deref(), proposed)?;
                let error = (profile == Profile::Pulsar)
                    .then(|| schema.invalid_in_pulsar())
                    .flatten();
                let schema = latest.into_iter().fold(schema, StoredSchema::on_topic);
                error.map_or(Ok(TimelineSchema::Root(schema)), |error| Err(error.into()))
            };
            inputs.iter().map(schema).collect()
        } else {
            let files = |it: &'a Input| {
                it.files()
                    .map(|it| TimelineSchema::Files(it))
                    .ok_or_else(|| it.errors().to_vec())
            };
            inputs.iter().map(files).collect()
        };
        let files = inputs
            .iter()
            .filter(|_| !is_topic)
            .filter_map(|input| Some(&**input.files()?));
        let strategy = subject.strategy.or(history.strategy).unwrap_or_default();
        let packages = PackageHistory::new(files);
        Self {
            subject,
            history,
            profile,
            strategy,
            root,
            schemas,
            packages,
            mode,
        }
    }

    /// The place of the proposed version.
    pub fn last(&self) -> usize {
        self.schemas.len().saturating_sub(1)
    }

    /// The name of a version.
    pub fn version(&self, at: usize) -> &Arc<Version> {
        &self.history.versions[at].version
    }

    /// The name of a proposed version, if there are several.
    pub fn later_version(&self, at: usize) -> Option<Arc<Version>> {
        match self.mode {
            Mode::Check => None,
            Mode::Audit => Some(Arc::clone(self.version(at))),
        }
    }

    /// A version, if it could be read and whole files are compared.
    pub fn files(&self, at: usize) -> Option<&'a FileSet> {
        if let Ok(TimelineSchema::Files(files)) = self.schemas[at] {
            Some(files)
        } else {
            None
        }
    }

    /// A version or a component of it, if it could be read and has a root.
    pub fn stored(&self, at: usize, component: Option<Component>) -> Option<&StoredSchema> {
        let Ok(TimelineSchema::Root(schema)) = &self.schemas[at] else {
            return None;
        };
        component.map_or(Some(schema), |it| Some(schema.components()?.get(it)))
    }

    /// The Protobuf declarations of a version or a component of it.
    pub fn pool(&self, at: usize, component: Option<Component>) -> Option<Arc<Pool>> {
        let stored = || self.stored(at, component)?.protobuf(self.profile).ok();
        self.files(at)
            .map(|it| Arc::clone(it.pool()))
            .or_else(|| Some(Arc::clone(stored()?.pool())))
    }

    /// The full name of the root. For a key and a value, both names, or the type of one without a root: `STRING / shop.Order`.
    pub fn root_name(&self) -> Option<String> {
        let latest = (0..self.schemas.len())
            .rev()
            .find_map(|at| self.stored(at, None));
        let name_or_type = |it: &StoredSchema| {
            it.root_name()
                .unwrap_or_else(|| it.schema_type().to_string())
        };
        let name = latest.and_then(|schema| match schema.components() {
            Some(parts) => Some(format!(
                "{} / {}",
                name_or_type(&parts.key),
                name_or_type(&parts.value)
            )),
            None => schema.root_name(),
        });
        name.or(self.root.map(str::to_owned))
    }
}

/// The root message if the user names none: the only one in the proposed files, or the one that the latest registry data names.
fn implied_root(inputs: &[Input]) -> Option<String> {
    let (proposed, existing) = inputs.split_last()?;
    let files = inputs.iter().rfind(|input| input.files().is_some())?;
    let is_avro = |input: &Input| {
        input
            .stored()
            .is_some_and(|schema| schema.value().schema_type().is_avro())
    };
    if is_avro(proposed) {
        // Any message shows that the types differ.
        return files.roots().into_iter().next();
    }
    let only = |input: &Input| input.roots().into_iter().exactly_one().ok();
    only(proposed).or_else(|| {
        only(
            existing
                .iter()
                .rfind(|input| input.stored().is_some())
                .filter(|it| !is_avro(it))?,
        )
    })
}

/// The schema with the wanted root message. If there is none, it may have another name than in the `proposed` version.
fn find_root(
    input: &Input,
    wanted: Option<&str>,
    proposed: Option<&Input>,
) -> VersionOrErrors<StoredSchema> {
    input.topic(wanted).or_else(|errors| {
        let is_unknown = errors
            .iter()
            .all(|error| error.kind == ErrorKind::UnknownRoot);
        let (Some(wanted), Some(proposed), true) = (wanted, proposed, is_unknown) else {
            return Err(errors);
        };
        let moved = input
            .roots()
            .into_iter()
            .filter(|it| simple_name(it) == simple_name(wanted))
            .exactly_one()
            .ok();
        input
            .topic(old_name(wanted, input, proposed).or(moved).as_deref())
            .map_err(|_| errors)
    })
}

/// Among the top-level messages that the proposed version lacks, the only one with the same simple name, or else the only one.
/// If there are several, it is the one whose field numbers the wanted message still has, unless another message uses either of them.
fn old_name(wanted: &str, input: &Input, proposed: &Input) -> Option<String> {
    let (old, new) = (input.files()?, proposed.files()?.pool());
    let kept: HashSet<&str> = new.messages.iter().map(|message| &*message.name).collect();
    let pool = old.pool();
    let own = pool
        .message_ids()
        .filter(|id| pool[*id].parent.is_none() && old.is_own(pool[*id].file));
    let removed = own.filter(|id| !kept.contains(&*pool[*id].name));
    let (alike, mut others): (Vec<_>, Vec<_>) =
        removed.partition(|id| simple_name(&pool[*id].name) == simple_name(wanted));
    if alike.is_empty() && others.len() > 1 {
        let (was_used, is_used) = (used_messages(pool), used_messages(new));
        let root = new
            .messages
            .iter()
            .find(|it| *it.name == *wanted && !is_used.contains(wanted))?;
        let keeps_numbers = |old: &Message| {
            old.fields
                .iter()
                .all(|field| root.field(field.number).is_some())
        };
        others.retain(|id| !was_used.contains(&*pool[*id].name) && keeps_numbers(&pool[*id]));
    }
    match (&alike[..], &others[..]) {
        ([only], _) | ([], [only]) => Some(pool[*only].name.to_string()),
        _ => None,
    }
}

/// The names of the messages that another message uses.
fn used_messages(pool: &Pool) -> HashSet<&str> {
    let uses = |user: MessageId| {
        pool[user]
            .fields
            .iter()
            .filter_map(move |it| it.target.message().filter(|it| *it != user))
    };
    pool.message_ids()
        .flat_map(uses)
        .map(|id| &*pool[id].name)
        .collect()
}
