//! Merges the settings layers that apply to one subject.
//!
//! For most keys, the first layer that sets the key wins. Each exception has its own method.

use itertools::Itertools;

use super::layer::Settings;
use crate::check::Subject;
use crate::model::{AllowEntry, Broker, Level, Operation, Profile, Rule, Strategy};
use crate::source::{Inputs, Source};

const NEEDS_PULSAR: &str = "`--as`, `--checker` and their settings require the `pulsar` profile";

/// The inputs that determine one subject's settings.
pub(super) struct SubjectLayers<'a> {
    /// The first layer, which takes precedence.
    pub(super) command_line: &'a Settings,
    /// The second layer: a `[[subject]]` table.
    pub(super) subject: &'a Settings,
    /// The last layer: the top level of the settings file.
    pub(super) top_level: &'a Settings,
    /// The arguments that have no key in the settings file.
    pub(super) template: &'a Subject,
    /// The subject's history. A live registry changes some defaults.
    pub(super) against: &'a [Source],
}

/// One layer's input to profile selection.
struct ProfileRequest {
    profile: Option<Profile>,
    /// Whether the layer requests Pulsar broker emulation.
    asks_broker: bool,
}

impl SubjectLayers<'_> {
    /// Builds the subject from all layers, reading its schemas at `revision` if given. Fails if the
    /// settings conflict.
    pub(super) fn combine(&self, revision: Option<&Source>) -> Result<Subject, &'static str> {
        let profile = self.profile()?;
        let broker = self.broker(profile);

        let operation = broker.and_then(|broker| broker.operation);
        if self.command_line.auto_update.is_some() && operation != Some(Operation::Register) {
            return Err("--no-auto-update requires `--as register`");
        }

        let proto_paths = self.first_set(|layer| layer.proto_path.clone());
        let inputs = Inputs {
            proposed: self.proposed(revision),
            against: self.against.to_vec(),
            has_subjects: !self.top_level.subject.is_empty(),
            exclude: self.exclude(),
            ignored_by_buf: self.subject.ignored_by_buf.clone(),
            histories: self.top_level.history_patterns.clone(),
            only_declared_histories: self.top_level.guess_histories == Some(false),
            json_schemas: self.first_set(|layer| layer.json_schema_patterns.clone()),
            proto_paths: proto_paths.unwrap_or_default(),
            ..self.template.inputs.clone()
        };
        Ok(Subject {
            name: self.subject.subject_name().map(str::to_owned),
            inputs,
            roots: self.roots(),
            strategy: self.strategy(),
            profile,
            levels: self.levels(),
            broker,
            allow_entries: self.allow_entries(),
            denied_rules: self.template.denied_rules.clone(),
            skipped_registry: None,
            ..*self.template
        })
    }

    /// Chooses the profile, or returns `None` if no layer has a preference.
    ///
    /// The first layer that sets a profile or requests broker emulation wins. Emulation implies the
    /// `pulsar` profile and conflicts with any other, except against a live topic, where the broker
    /// is always emulated.
    fn profile(&self) -> Result<Option<Profile>, &'static str> {
        for request in self.profile_requests() {
            if request.asks_broker {
                return match request.profile {
                    None | Some(Profile::Pulsar) => Ok(Some(Profile::Pulsar)),
                    Some(profile) if self.is_against_topic() => Ok(Some(profile)),
                    Some(_) => Err(NEEDS_PULSAR),
                };
            }
            if request.profile.is_some() {
                return Ok(request.profile);
            }
        }
        Ok(None)
    }

    /// Returns each settings layer's profile and broker emulation choice, in order of precedence.
    fn profile_requests(&self) -> [ProfileRequest; 3] {
        let mut command_line = ProfileRequest {
            profile: self.command_line.profile,
            asks_broker: self.asks_broker(self.command_line),
        };
        // An option such as `--as` must not silently switch a subject's profile to `pulsar`.
        // Inherit the subject's profile so that the conflict is reported.
        if command_line.asks_broker && command_line.profile.is_none() {
            command_line.profile = self.subject.profile;
        }

        let [subject, top_level] = [self.subject, self.top_level].map(|layer| ProfileRequest {
            profile: layer.profile,
            asks_broker: self.asks_broker(layer),
        });
        [command_line, subject, top_level]
    }

    /// Without a live topic, `auto-update` only qualifies `as`, and means nothing by itself.
    fn asks_broker(&self, layer: &Settings) -> bool {
        asks_broker(layer) || (self.is_against_topic() && layer.auto_update == Some(false))
    }

    /// Returns the broker emulation settings, if enabled.
    ///
    /// Emulation requires a live topic, or the `pulsar` profile and a layer that requests it.
    fn broker(&self, profile: Option<Profile>) -> Option<Broker> {
        let requests = self.profile_requests();
        let is_requested =
            profile == Some(Profile::Pulsar) && requests.iter().any(|request| request.asks_broker);
        if !is_requested && !self.is_against_topic() {
            return None;
        }

        let mut operation = self.first_set(|layer| layer.operation);
        if operation.is_none() && self.is_against_topic() {
            operation = Broker::OF_LIVE_TOPIC.operation;
        }
        Some(Broker {
            operation,
            checker: self.first_set(|layer| layer.checker).unwrap_or_default(),
            no_auto_update: self.first_set(|layer| layer.auto_update) == Some(false),
        })
    }

    /// Returns the schemas that the subject proposes. With a `commit` such as `git:v2`, they are
    /// read from that commit: `order.proto` becomes `git:v2:order.proto`.
    fn proposed(&self, commit: Option<&Source>) -> Vec<Source> {
        let proposed = &self.subject.proposed;
        if let Some(commit) = commit
            && let Some(revision) = commit.bare_revision()
        {
            // A subject without paths checks all schemas of the commit.
            if proposed.is_empty() {
                return vec![commit.clone()];
            }
            let at_revision = proposed.iter().map(|source| source.at_revision(revision));
            return at_revision.collect();
        }
        proposed.clone()
    }

    /// Returns the command-line exclusions followed by the subject's `exclude`, which defaults to
    /// the top-level `exclude`.
    fn exclude(&self) -> Vec<String> {
        let mut patterns = self.command_line.exclude.clone().unwrap_or_default();
        let of_subject = self.subject.exclude.as_ref();
        if let Some(configured) = of_subject.or(self.top_level.exclude.as_ref()) {
            patterns.extend_from_slice(configured);
        }
        patterns
    }

    /// Returns the deduplicated root messages. The command line overrides the subject.
    fn roots(&self) -> Vec<String> {
        let roots = if self.command_line.root.is_empty() {
            &self.subject.root
        } else {
            &self.command_line.root
        };
        roots.iter().unique().cloned().collect()
    }

    /// Returns the configured strategy, if any. A live registry's own strategy takes precedence
    /// over the top-level setting.
    fn strategy(&self) -> Option<Strategy> {
        let has_registry = self.against.iter().any(|source| source.locator().is_some());
        if has_registry {
            return self.command_line.strategy.or(self.subject.strategy);
        }
        self.first_set(|layer| layer.strategy)
    }

    /// Returns the rule level overrides from all layers. The last entry wins, so the command line
    /// comes last.
    fn levels(&self) -> Vec<(&'static Rule, Level)> {
        let mut levels = self.top_level.rules.clone();
        levels.extend_from_slice(&self.subject.rules);
        levels.extend_from_slice(&self.command_line.rules);
        levels
    }

    /// Returns the subject's `[[allow]]` entries, followed by the top-level entries.
    fn allow_entries(&self) -> Vec<AllowEntry> {
        let entries = self.subject.allow.iter().chain(&self.top_level.allow);
        entries
            .map(|entry| entry.get_ref().to_allow_entry())
            .collect()
    }

    /// Returns the value of a key from the first layer that sets it.
    fn first_set<T>(&self, key: impl Fn(&Settings) -> Option<T>) -> Option<T> {
        let layers = [self.command_line, self.subject, self.top_level];
        layers.into_iter().find_map(key)
    }

    fn is_against_topic(&self) -> bool {
        self.against.iter().any(Source::is_topic)
    }
}

impl Settings {
    /// Whether this `[[subject]]` is about one message or a registry, rather than a directory of sources.
    /// Such a subject owns no files: its `root` could stop an unchanged set, and its `checker` pass a break.
    pub(super) fn describes_topic(&self) -> bool {
        !self.root.is_empty()
            || asks_broker(self)
            || self.against.iter().any(|source| source.locator().is_some())
    }
}

/// Whether a layer requests broker emulation by setting `as` or `checker`.
fn asks_broker(layer: &Settings) -> bool {
    layer.operation.is_some() || layer.checker.is_some()
}
