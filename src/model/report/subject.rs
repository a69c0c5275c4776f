//! Per-subject result types shared by checks and audits.

use std::sync::Arc;

use super::diagnostic::Diagnostics;
use super::verdict::Verdict;
use crate::model::{
    Broker, Component, Direction, Finding, Fingerprint, Gaps, Profile, Strategy, Version, Work,
};

/// The settings, comparisons and findings of one subject and root message.
#[derive(Debug)]
#[non_exhaustive]
pub struct SubjectResult {
    /// The subject's name in `protoward.toml` or, when auditing a live registry, the topic or
    /// subject name.
    pub name: Option<String>,
    /// The proposed schema. In an audit, the latest version.
    pub proposed: Arc<Version>,
    /// The full name of the root message or record. `None` if whole files were compared.
    pub root: Option<String>,
    /// The compatibility strategy that was checked.
    pub strategy: Strategy,
    /// The strategy that [`Self::registry_accepts`] refers to. A live registry always applies its own.
    pub(crate) registry_strategy: Strategy,
    /// Whether a live registry supplied the strategy.
    pub is_strategy_of_registry: bool,
    /// The profile that set the levels.
    pub profile: Profile,
    /// The broker operation and checker, if the user chose them.
    pub broker: Option<Broker>,
    /// Whether the registry is Pulsar's broker, because of the profile or because the versions are a topic's.
    pub(crate) has_broker: bool,
    /// The size of the proposed files. `None` if a root is set or the files could not be read.
    pub(crate) size: Option<SchemaSize>,
    /// The comparisons required by the strategy, in the order they ran.
    pub(crate) comparisons: Vec<Comparison>,
    /// The findings, errors first. For a topic, the broker reports the first occurrence of the
    /// first error, unless its level was overridden.
    pub findings: Vec<Finding>,
    /// The gaps. Unless there is an input error, each is also one of the findings.
    pub(crate) gaps: Gaps,
    /// Input errors and notes, without duplicates.
    pub diagnostics: Diagnostics,
    /// Whether the registry accepts the schema (in an audit, every version), regardless of levels
    /// and accepted breaks. `None` if neither the profile nor the versions are those of a registry, if the
    /// history was not named, if errors prevented a result, or if the verdict of Pulsar's broker is unknown,
    /// for example for lack of a root or an import.
    pub registry_accepts: Option<bool>,
    /// Additional information about a compatible verdict, such as the upgrade order.
    pub summary: Option<Summary>,
}

impl SubjectResult {
    /// Whether the registry rejects a deployment, so that no setting can make the check pass.
    pub fn blocks_deployment(&self) -> bool {
        self.findings
            .iter()
            .any(|finding| finding.blocks_deployment)
    }

    /// Returns the verdict, ignoring rejected clients. Audits account for those separately.
    pub(crate) fn verdict(&self) -> Verdict {
        Verdict::of(&self.gaps, &self.findings, &self.diagnostics)
    }
}

/// The size of the proposed files, not counting excluded or invalid files.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct SchemaSize {
    /// The number of files.
    pub files: usize,
    /// The number of edited, added or deleted files. `None` unless two directories were compared.
    pub changed: Option<usize>,
    /// The number of messages.
    pub messages: usize,
    /// The number of services.
    pub services: usize,
    /// The number of files that were excluded.
    pub excluded: usize,
    /// The number of files skipped because no change can affect them. Their messages and services
    /// are not counted.
    pub unread: usize,
}

/// The practical meaning of a compatible verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Summary {
    /// The breaks are accepted or downgraded locally, but the broker rejects them.
    BrokerRejects,
    /// The breaks are accepted or downgraded locally, but a Confluent-compatible registry rejects
    /// them.
    RegistryRejects,
    /// Producers can use the schema because it is already registered, but the broker rejects
    /// consumers.
    ConsumerRejected,
    /// The registry's strategy disables compatibility checks.
    RegistryAcceptsAll,
    /// There was no version to compare with.
    NothingCompared,
    /// Nothing changed, except possibly comments, formatting and declaration order.
    Unchanged,
    /// Programs can be upgraded in this order.
    Order(UpgradeOrder),
    /// Programs can be upgraded in this order if JSON parsers ignore unknown names. By default,
    /// they reject them.
    OrderWithLenientJson(UpgradeOrder),
}

/// An order in which programs can be upgraded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum UpgradeOrder {
    /// The versions are compatible in both directions.
    Any,
    /// Data is compatible in both directions, but old servers lack a method or an HTTP route.
    ServersFirst,
    /// New readers understand old data.
    ReadersFirst,
    /// Like [`Self::ReadersFirst`], for a schema with services.
    ServersAndReadersFirst,
    /// Old readers understand new data.
    WritersFirst,
    /// Like [`Self::WritersFirst`], for a schema with services.
    ClientsAndWritersFirst,
}

/// An existing version compared with the proposed one, in one direction.
#[derive(Debug)]
#[non_exhaustive]
pub struct Comparison {
    /// The existing version.
    pub existing: Arc<Version>,
    /// In an audit, the later of the two versions.
    pub proposed: Option<Arc<Version>>,
    /// Whether the key or the value of a `KEY_VALUE` schema was compared.
    pub(crate) component: Option<Component>,
    /// The direction of the comparison.
    pub direction: Direction,
    /// Whether the comparison was skipped because the schemas are identical.
    pub identical: bool,
    /// The verdict under the profile, ignoring per-rule levels and accepted breaks.
    pub verdict: Verdict,
    /// The fingerprint of the existing schema, if Pulsar stores it.
    pub(crate) fingerprint: Option<Fingerprint>,
    /// The comparison's cost in the broker's work units. `None` if the broker does not run or does
    /// not finish this comparison.
    pub(crate) work: Option<Work>,
}
