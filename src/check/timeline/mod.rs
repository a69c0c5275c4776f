//! The versions of one schema, ready to be compared.
//!
//! `source` delivers inputs in the form in which it found them. What is compared of them depends on
//! the question: whole files, an Avro schema, or what a topic would store. A [`Timeline`] settles
//! that once, so that later steps can ask for a version by its index.

mod topic;
mod lineage;

use std::sync::Arc;

use self::lineage::Lineage;
use super::subject::Subject;
use crate::avro::{AvroDocument, AvroEncoding, AvroSchema};
use crate::model::{
    Component, ErrorKind, InputError, Location, OldNew, Profile, Strategy, Version,
};
use crate::protobuf::schema::{Pool, Schema};
use crate::protobuf::{FileSet, PackageHistory};
use crate::pulsar::StoredSchema;
use crate::source::{Content, Decisions, History, Input, Locator};

/// The schema of a version, or all of its errors.
type SchemaOrErrors<'a> = Result<TimelineSchema<'a>, Vec<InputError>>;

/// The versions of a schema, oldest first, with the settings that apply to them.
pub struct Timeline<'a> {
    /// The settings.
    pub subject: &'a Subject,
    /// What was read. The last version is the proposed one.
    pub history: &'a History,
    /// The files in `.protoward/` that apply.
    pub decisions: &'a Decisions,
    /// The subject's profile, or the default for these inputs.
    pub profile: Profile,
    /// The subject's strategy, or that of the registry, or that of the profile.
    pub strategy: Strategy,
    /// The root message that the user named.
    pub root: Option<&'a str>,
    /// The schema of each version. One that cannot be read keeps its place, so that no older one
    /// counts as the latest.
    pub schemas: Vec<SchemaOrErrors<'a>>,
    /// Which packages existed side by side.
    pub packages: PackageHistory,
    /// Which versions count as proposed.
    pub mode: Mode,
    lineage: Lineage,
}

/// Which versions of a timeline count as proposed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// Only the last one.
    Check,
    /// Each one in its turn.
    Audit,
}

/// What is compared of a version. Either all versions of a timeline are a `Root`, or none is.
pub enum TimelineSchema<'a> {
    /// All messages, enums and services of some files.
    Files(&'a FileSet),
    /// An Avro schema, unless the question is about a topic.
    Avro(&'a AvroDocument),
    /// What a topic stores or would store: a root message with all that it reaches, an Avro schema,
    /// or any other type that the registry knows.
    Root(StoredSchema),
}

/// The Avro schema of a version, whether a topic stores it or not.
pub struct AvroVersion<'a> {
    /// The parsed schema.
    pub schema: Arc<AvroSchema>,
    /// How its values are encoded.
    pub encoding: AvroEncoding,
    /// Whether the values are really Protobuf messages, as on a legacy PROTOBUF topic.
    pub describes_protobuf: bool,
    /// `None` for the data in Pulsar's registry, which has no lines.
    document: Option<&'a AvroDocument>,
}

impl<'a> Timeline<'a> {
    /// Decides what is compared of each version. `root` is the root message that the user named.
    pub fn new(
        subject: &'a Subject,
        history: &'a History,
        decisions: &'a Decisions,
        root: Option<&'a str>,
        mode: Mode,
    ) -> Self {
        let is_topic = topic::is_implied(subject, history, root);
        let profile = subject
            .profile
            .unwrap_or_else(|| default_profile(subject, history, root));

        // Protobuf files only become a topic's schema with a root message. Avro schemas need none,
        // so any mention of Pulsar is enough.
        let inputs = &history.versions;
        let has_avro = inputs.iter().any(|input| input.avro_document().is_some());
        let schemas = if is_topic || (has_avro && mentions_pulsar(subject)) {
            topic::schemas(inputs, root, profile)
                .map(|schema| schema.map(TimelineSchema::Root))
                .collect()
        } else if has_avro {
            inputs.iter().map(TimelineSchema::beside_avro).collect()
        } else {
            inputs.iter().map(TimelineSchema::as_read).collect()
        };

        let strategy = subject.strategy.or(history.live.strategy);
        let mut timeline = Self {
            subject,
            history,
            decisions,
            profile,
            strategy: strategy.unwrap_or(profile.default_strategy()),
            root,
            schemas,
            packages: PackageHistory::default(),
            mode,
            lineage: Lineage::default(),
        };
        timeline.packages = PackageHistory::new(timeline.all_files());
        timeline
    }

    /// Returns the index of the last version, which is the proposed one in a check.
    pub fn last(&self) -> usize {
        self.schemas.len().saturating_sub(1)
    }

    /// Whether both versions could be read.
    pub fn are_read(&self, indices: OldNew<usize>) -> bool {
        self.schemas[indices.old].is_ok() && self.schemas[indices.new].is_ok()
    }

    /// Returns the name of a version.
    pub fn version(&self, index: usize) -> &Arc<Version> {
        &self.history.versions[index].version
    }

    /// Returns the name of a proposed version if there are several, so that a report has to say
    /// which one it means.
    pub fn later_version(&self, index: usize) -> Option<Arc<Version>> {
        match self.mode {
            Mode::Check => None,
            Mode::Audit => Some(Arc::clone(self.version(index))),
        }
    }

    /// Returns the Protobuf files of a version, if it could be read and whole files are compared.
    pub fn files(&self, index: usize) -> Option<&'a FileSet> {
        match self.schemas[index] {
            Ok(TimelineSchema::Files(files)) => Some(files),
            _ => None,
        }
    }

    /// Returns [`Self::files`] for two versions, if both have them.
    pub fn files_of_both(&self, indices: OldNew<usize>) -> Option<OldNew<&'a FileSet>> {
        indices.map(|index| self.files(index)).both()
    }

    /// Returns [`Self::files`] for all versions that have them, oldest first.
    pub fn all_files(&self) -> impl Iterator<Item = &'a FileSet> {
        (0..self.schemas.len()).filter_map(|index| self.files(index))
    }

    /// Returns what a topic stores for a version or a component of it. `None` if the version could
    /// not be read, or the question is not about a topic.
    pub fn stored(&self, index: usize, component: Option<Component>) -> Option<&StoredSchema> {
        let Ok(TimelineSchema::Root(schema)) = &self.schemas[index] else {
            return None;
        };
        match component {
            Some(component) => Some(schema.components()?.get(component)),
            None => Some(schema),
        }
    }

    /// Returns the root message of a version or a component of it, if a topic stores a valid one.
    fn root_message(&self, index: usize, component: Option<Component>) -> Option<Schema> {
        self.stored(index, component)?.protobuf(self.profile).ok()
    }

    /// Returns the root messages of two versions or their components, if both have one.
    pub fn root_messages(
        &self,
        indices: OldNew<usize>,
        component: Option<Component>,
    ) -> Option<OldNew<Schema>> {
        indices
            .map(|index| self.root_message(index, component))
            .both()
    }

    /// Returns the Protobuf declarations of a version or a component of it, if it has any.
    pub fn pool(&self, index: usize, component: Option<Component>) -> Option<Arc<Pool>> {
        if let Some(files) = self.files(index) {
            return Some(Arc::clone(files.pool()));
        }
        let schema = self.root_message(index, component)?;
        Some(Arc::clone(schema.pool()))
    }

    /// Returns a version or a component of it, if that is a valid Avro schema.
    pub fn avro(&self, index: usize, component: Option<Component>) -> Option<AvroVersion<'_>> {
        match self.schemas[index] {
            Ok(TimelineSchema::Avro(document)) => AvroVersion::of_document(document),
            _ => AvroVersion::of_stored(self.stored(index, component)?),
        }
    }

    /// Returns the full name of the root message or the Avro schema, in the latest version that
    /// could be read. `None` if whole files are compared.
    pub fn root_name(&self) -> Option<String> {
        let name = match self.schemas.iter().flatten().next_back() {
            Some(TimelineSchema::Root(schema)) => schema.title(),
            Some(TimelineSchema::Avro(document)) => document.name().map(str::to_owned),
            Some(TimelineSchema::Files(_)) | None => None,
        };
        name.or_else(|| self.root.map(str::to_owned))
    }
}

/// Returns the profile for a subject that names none: that of the registry, if there is one.
fn default_profile(subject: &Subject, history: &History, root: Option<&str>) -> Profile {
    if matches!(subject.inputs.live(), Some(Locator::Subject(_))) {
        Profile::Confluent
    } else if topic::is_implied(subject, history, root) {
        Profile::Pulsar
    } else {
        Profile::Standard
    }
}

/// Whether the settings or the inputs name Pulsar, its broker or a topic.
fn mentions_pulsar(subject: &Subject) -> bool {
    subject.profile == Some(Profile::Pulsar)
        || subject.broker.is_some()
        || matches!(subject.inputs.live(), Some(Locator::Topic(_)))
}

impl<'a> TimelineSchema<'a> {
    /// Takes all of an input, in the form in which it was read.
    fn as_read(input: &'a Input) -> SchemaOrErrors<'a> {
        match &input.content {
            Ok(Content::Files(files)) => Ok(Self::Files(files)),
            Ok(Content::Avro(document)) => Ok(Self::Avro(document)),
            Ok(Content::Stored(schema)) => Ok(Self::Root(schema.clone())),
            Err(errors) => Err(errors.clone()),
        }
    }

    /// Does the same as [`Self::as_read`] in the history of an Avro schema.
    ///
    /// A place without any schema is read as an empty set of Protobuf files. That must not look
    /// like a change of the language.
    fn beside_avro(input: &'a Input) -> SchemaOrErrors<'a> {
        if let Some(files) = input.files()
            && files.pool().files.is_empty()
        {
            let origin = &input.version.origin;
            let message = format!("`{origin}` contains no schema");
            return Err(InputError::new(ErrorKind::NoSchema, origin, message).into());
        }
        Self::as_read(input)
    }
}

impl<'a> AvroVersion<'a> {
    /// Finds the file and the line of an offset in the schema, if it has lines.
    pub fn locate(&self, offset: usize) -> Option<Location> {
        self.document?.locate(offset)
    }

    fn of_document(document: &'a AvroDocument) -> Option<Self> {
        Some(Self {
            schema: Arc::clone(document.schema().ok()?),
            encoding: AvroEncoding::Binary,
            describes_protobuf: false,
            document: Some(document),
        })
    }

    fn of_stored(stored: &'a StoredSchema) -> Option<Self> {
        let schema_type = stored.schema_type();
        Some(Self {
            encoding: schema_type.avro_encoding()?,
            schema: stored.avro().ok()?,
            describes_protobuf: schema_type.is_legacy(),
            document: stored.avro_document(),
        })
    }
}
