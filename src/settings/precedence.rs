//! Combines the layers of settings that apply to one subject.
//!
//! For most keys, the first layer that sets them wins. Each key for which that is not all has a
//! method here.

use itertools::Itertools;

use super::layer::Settings;
use crate::check::Subject;
use crate::model::{AllowEntry, Broker, Level, Operation, Profile, Rule, Strategy};
use crate::source::{Inputs, Source};

const NEEDS_PULSAR: &str =
    "`--as`, `--checker`, their settings and `--format broker` require the profile `pulsar`";

/// All that decides the settings of one subject.
pub(super) struct SubjectLayers<'a> {
    /// The first layer, which takes precedence.
    pub(super) command_line: &'a Settings,
    /// The second layer: a `[[subject]]` table.
    pub(super) subject: &'a Settings,
    /// The last layer: the top level of the settings file.
    pub(super) top_level: &'a Settings,
    /// The arguments that have no key in the settings file.
    pub(super) template: &'a Subject,
    /// The history of the subject. A live registry in it changes some defaults.
    pub(super) against: &'a [Source],
}

/// What one layer says that matters for the choice of the profile.
struct ProfileRequest {
    profile: Option<Profile>,
    /// Whether the layer asks what Pulsar's broker would do with the schema.
    asks_broker: bool,
}

impl SubjectLayers<'_> {
    /// Returns the subject with all settings that apply to it, checked at a `revision` if there is
    /// one. Fails if the settings contradict each other.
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
            covers_branch: Source::are_bare_revisions(&self.command_line.proposed),
            exclude: self.exclude(),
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
            ..*self.template
        })
    }

    /// Chooses the profile, or returns `None` if no layer has a preference.
    ///
    /// A layer has a preference if it names a profile, or if it asks what Pulsar's broker would do.
    /// The first such layer decides. Asking the broker implies the profile `pulsar`, so it is an
    /// error together with any other profile, except for a live topic, whose broker always counts.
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

    /// Returns what each layer says about the profile, in the order of precedence.
    fn profile_requests(&self) -> [ProfileRequest; 3] {
        let mut command_line = ProfileRequest {
            profile: self.command_line.profile,
            asks_broker: asks_broker(self.command_line) || self.template.broker.is_some(),
        };
        // An option such as `--as` must not silently switch a subject from its own profile to
        // `pulsar`. Taking over the subject's profile here makes that an error.
        if command_line.asks_broker && command_line.profile.is_none() {
            command_line.profile = self.subject.profile;
        }

        let mut subject = ProfileRequest {
            profile: self.subject.profile,
            asks_broker: asks_broker(self.subject),
        };
        // A check against a live topic uses `pulsar`, whatever the top of the file says.
        if self.is_against_topic() && subject.profile.is_none() {
            subject.profile = Some(Profile::Pulsar);
        }

        let top_level = ProfileRequest {
            profile: self.top_level.profile,
            asks_broker: asks_broker(self.top_level),
        };
        [command_line, subject, top_level]
    }

    /// Returns how Pulsar's broker is imitated, or `None` if it is not.
    ///
    /// Imitating it takes a live topic, or the profile `pulsar` and a layer that asks the broker.
    fn broker(&self, profile: Option<Profile>) -> Option<Broker> {
        let requests = self.profile_requests();
        let is_requested =
            profile == Some(Profile::Pulsar) && requests.iter().any(|request| request.asks_broker);
        if !is_requested && !self.is_against_topic() {
            return None;
        }

        let mut operation = self.first_set(|layer| layer.operation);
        if operation.is_none() && self.is_against_topic() {
            operation = Some(Operation::Register);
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

    /// Returns the patterns to leave out: those on the command line, followed by those of the
    /// subject or, if it has no `exclude`, those at the top of the file.
    fn exclude(&self) -> Vec<String> {
        let mut patterns = self.command_line.exclude.clone().unwrap_or_default();
        let of_subject = self.subject.exclude.as_ref();
        if let Some(configured) = of_subject.or(self.top_level.exclude.as_ref()) {
            patterns.extend_from_slice(configured);
        }
        patterns
    }

    /// Returns the root messages of the command line or else of the subject, each once.
    fn roots(&self) -> Vec<String> {
        let roots = if self.command_line.root.is_empty() {
            &self.subject.root
        } else {
            &self.command_line.root
        };
        roots.iter().unique().cloned().collect()
    }

    /// Returns the strategy, if one is set. The top of the file does not apply to a live registry,
    /// which is asked for its own strategy instead.
    fn strategy(&self) -> Option<Strategy> {
        let has_registry = self.against.iter().any(|source| source.locator().is_some());
        if has_registry {
            return self.command_line.strategy.or(self.subject.strategy);
        }
        self.first_set(|layer| layer.strategy)
    }

    /// Returns the levels of single rules from all layers. The last entry for a rule counts, so the
    /// command line comes last.
    fn levels(&self) -> Vec<(&'static Rule, Level)> {
        let mut levels = self.top_level.rules.clone();
        levels.extend_from_slice(&self.subject.rules);
        levels.extend_from_slice(&self.command_line.rules);
        levels
    }

    /// Returns the `[[allow]]` entries of the subject, and then those at the top of the file.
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

/// Whether a layer asks what Pulsar's broker would do, by setting `as` or `checker`.
fn asks_broker(layer: &Settings) -> bool {
    layer.operation.is_some() || layer.checker.is_some()
}
