//! The part of a result that checks and audits share.

use std::sync::Arc;

use super::diagnostic::Diagnostics;
use super::verdict::Verdict;
use crate::model::{
    Broker, Component, Direction, Finding, Fingerprint, Profile, Strategy, Version, Work,
};

/// The settings, comparisons and findings of one subject and root message.
#[derive(Debug)]
#[non_exhaustive]
pub struct SubjectResult {
    /// The name of the subject in `protoward.toml`. In an audit of a live registry, that of the
    /// topic or subject there.
    pub name: Option<String>,
    /// The proposed schema. In an audit, the latest version.
    pub proposed: Arc<Version>,
    /// The full name of the root message or record. `None` if whole files were compared.
    pub root: Option<String>,
    /// Which readers had to understand which writers.
    pub strategy: Strategy,
    /// Whether a live registry supplied the strategy.
    pub is_strategy_of_registry: bool,
    /// The profile that set the levels.
    pub profile: Profile,
    /// The broker operation and checker, if the user chose them.
    pub broker: Option<Broker>,
    /// How large the proposed files are. `None` if there is a root, or if they could not be read.
    pub size: Option<SchemaSize>,
    /// The comparisons that the strategy asked for, in the order in which they were made.
    pub comparisons: Vec<Comparison>,
    /// The findings, with errors first. For a topic, the first occurrence of the first error is
    /// what the broker reports, unless its level was changed.
    pub findings: Vec<Finding>,
    /// Input errors and notes, without duplicates.
    pub diagnostics: Diagnostics,
    /// Whether the registry takes the schema or, in an audit, all versions. Levels and accepted
    /// breaks do not change it. `None` if the profile has no registry and none was asked, or if
    /// errors kept it from being found out.
    pub registry_accepts: Option<bool>,
    /// Qualifies a compatible verdict, for example with an upgrade order.
    pub summary: Option<Summary>,
}

impl SubjectResult {
    /// Whether the registry rejects a deployment, so that no setting can make the check pass.
    pub fn blocks_deployment(&self) -> bool {
        self.findings
            .iter()
            .any(|finding| finding.blocks_deployment)
    }

    /// Ignores the clients that a broker rejects, which an audit also counts.
    pub(super) fn verdict(&self) -> Verdict {
        Verdict::of(&self.findings, &self.diagnostics)
    }
}

/// The size of the proposed files. Excluded files and those with errors do not count.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct SchemaSize {
    /// The number of files.
    pub files: usize,
    /// How many files were edited, added or deleted. `None` unless two directories were compared.
    pub changed: Option<usize>,
    /// The number of messages.
    pub messages: usize,
    /// The number of services.
    pub services: usize,
    /// The number of files that were excluded.
    pub excluded: usize,
    /// How many of the files were not read, because no change can affect them. Their messages and
    /// services are not counted.
    pub unread: usize,
}

/// The practical meaning of a compatible verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Summary {
    /// The breaks are accepted or lowered here, but the broker rejects them.
    BrokerRejects,
    /// The breaks are accepted or lowered here, but a registry with Confluent's interface rejects
    /// them.
    RegistryRejects,
    /// Producers can use the schema, because it is registered. But the broker rejects consumers.
    ConsumerRejected,
    /// The strategy of the registry compares nothing.
    RegistryAcceptsAll,
    /// There was no version to compare with.
    NothingCompared,
    /// There is no change, not even a harmless one. Comments, the layout and the order of
    /// declarations may differ.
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
    /// The part of a `KEY_VALUE` schema.
    pub component: Option<Component>,
    /// Which version reads data of the other one.
    pub direction: Direction,
    /// Whether the schemas are identical, so that nothing had to be compared.
    pub identical: bool,
    /// Whether the profile accepts it. Single levels and accepted breaks do not change that.
    pub verdict: Verdict,
    /// The fingerprint of the existing schema, if Pulsar stores it.
    pub fingerprint: Option<Fingerprint>,
    /// The work of the broker. `None` if it makes no such comparison, or does not finish it.
    pub work: Option<Work>,
}
