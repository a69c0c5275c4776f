//! Whether the registry takes a proposed schema.
//!
//! Pulsar's is imitated while the versions are compared. For those with Confluent's interface, a
//! `live` one has the last word, because each has other rules. If none was asked, the profile
//! `confluent` applies the `rules` of Confluent's own.

mod rules;
mod live;

use std::mem;

use foldhash::HashSet;

use self::rules::KnownSubjects;
use super::pair::{AnyClaim, Pair};
use super::select::Question;
use super::timeline::Timeline;
use crate::confluent::LiveVerdict;
use crate::model::{Change, InputError, OldNew, Origin, Profile, Strategy};

/// What a registry does with a proposed schema, from best to worst.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum RegistryAnswer {
    /// It takes the schema.
    #[default]
    Accepts,
    /// It would refuse the schema, but does not check it, because that equals the version with
    /// this name.
    HasAlready(String),
    /// There is no registry, or its rules could not be applied.
    Unknown,
    /// It refuses the schema.
    Refuses,
}

impl RegistryAnswer {
    /// Returns whether the registry takes the schema, if that is known in spite of the `errors`.
    pub fn accepts(&self, errors: &[InputError]) -> Option<bool> {
        match self {
            Self::Refuses => Some(false),
            Self::Accepts | Self::HasAlready(_) if errors.is_empty() => Some(true),
            _ => None,
        }
    }

    /// Says why a schema is taken, if users would not expect that.
    pub fn notice(&self) -> Option<String> {
        let Self::HasAlready(version) = self else {
            return None;
        };
        Some(format!(
            "the registry takes the schema without a check, because it equals {version}"
        ))
    }

    /// Sums up the claims of a registry's rules.
    fn from_claims(pairs: &[Pair]) -> Self {
        let mut answer = Self::Accepts;
        for claim in pairs.iter().flat_map(|pair| &pair.claims) {
            if claim.is_refused_by_server() {
                return Self::Refuses;
            }
            if claim.is_undecided {
                answer = Self::Unknown;
            }
        }
        answer
    }
}

/// Returns the answer to a question, and the claims about what is refused, as far as they are not
/// among the results of the comparisons, which are `compared`.
pub fn ask(
    timeline: &Timeline<'_>,
    question: &Question,
    compared: &[Pair],
) -> (RegistryAnswer, Vec<Pair>) {
    match (&timeline.history.live.verdict, timeline.profile) {
        (Some(LiveVerdict::Accepted), _) => (RegistryAnswer::Accepts, Vec::new()),
        (Some(LiveVerdict::Registered(number)), _) => {
            (RegistryAnswer::HasAlready(format!("v{number}")), Vec::new())
        }
        (Some(LiveVerdict::Refused(refusal)), _) => (
            RegistryAnswer::Refuses,
            live::refusals(timeline, question, refusal, compared),
        ),
        (None, Profile::Confluent) => ask_confluent(timeline, question),
        (None, Profile::Pulsar) => (RegistryAnswer::from_claims(compared), Vec::new()),
        (None, _) => (RegistryAnswer::Unknown, Vec::new()),
    }
}

/// Applies the rules of Confluent's registry to the subjects that it does not have already.
fn ask_confluent(timeline: &Timeline<'_>, question: &Question) -> (RegistryAnswer, Vec<Pair>) {
    // Most edits are taken anyway, which is quicker to find out than what is known.
    let refusals = rules::refusals(timeline, question, &KnownSubjects::default());
    let answer = RegistryAnswer::from_claims(&refusals);
    if answer != RegistryAnswer::Refuses {
        return (answer, refusals);
    }

    let known = KnownSubjects::find(timeline, question);
    let refusals = rules::refusals(timeline, question, &known);
    let answer = match (RegistryAnswer::from_claims(&refusals), known.since) {
        // Nobody is surprised if a file is taken that has not changed.
        (RegistryAnswer::Accepts, Some(index)) if index + 1 < question.proposed => {
            RegistryAnswer::HasAlready(timeline.version(index).name())
        }
        (answer, _) => answer,
    };
    (answer, refusals)
}

/// Asks Confluent's registry about any two versions of an audit, for the matrix.
pub struct MatrixRegistry {
    /// What the registry already has of each version. `None` if its rules do not apply to that.
    known: Vec<Option<KnownSubjects>>,
}

impl MatrixRegistry {
    /// Finds out for each version what the registry would take without a check.
    pub fn new(timeline: &Timeline<'_>) -> Self {
        let mut known = Vec::new();
        for index in 0..timeline.schemas.len() {
            if timeline.profile == Profile::Confluent && !is_registered(timeline, index) {
                let question = Question::new(timeline, index);
                known.push(Some(KnownSubjects::find(timeline, &question)));
            } else {
                known.push(None);
            }
        }
        Self { known }
    }

    /// Returns what is refused in the later of two versions, in both directions.
    pub fn refusals(&self, timeline: &Timeline<'_>, indices: OldNew<usize>) -> Vec<Pair> {
        let Some(known) = &self.known[indices.new] else {
            return Vec::new();
        };
        let question = Question {
            strategy: Strategy::Full,
            ..Question::between(timeline, indices.old, indices.new)
        };
        rules::refusals(timeline, &question, known)
    }
}

/// Whether a version comes from a live registry. That has taken it, whatever our copy of the rules
/// says.
fn is_registered(timeline: &Timeline<'_>, index: usize) -> bool {
    matches!(timeline.version(index).origin, Origin::Registry(_))
}

/// Asks about each version of an audit in its turn.
#[derive(Default)]
pub struct AuditedRegistry {
    /// The worst answer so far.
    pub answer: RegistryAnswer,
    /// What the version that was last asked about is refused for.
    refusals_of_latest: HashSet<RefusalKey>,
}

/// What tells whether the refusals of two versions are the same.
#[derive(PartialEq, Eq, Hash)]
struct RefusalKey {
    existing: Option<usize>,
    element: String,
    changes: Vec<Change>,
}

impl RefusalKey {
    fn new(existing: Option<usize>, claim: &AnyClaim) -> Self {
        Self {
            existing,
            element: claim.element.clone(),
            changes: claim.changes.clone(),
        }
    }
}

impl AuditedRegistry {
    /// Asks about the next version, and remembers the answer. Returns its refusals, except for those
    /// that were already reported with the version before it.
    pub fn new_refusals(
        &mut self,
        timeline: &Timeline<'_>,
        question: &Question,
        compared: &[Pair],
    ) -> Vec<Pair> {
        if timeline.profile == Profile::Confluent && is_registered(timeline, question.proposed) {
            return Vec::new();
        }

        let (answer, mut pairs) = ask(timeline, question, compared);
        // The audit as a whole gets the worst answer.
        if answer > self.answer {
            self.answer = answer;
        }

        let reported = mem::replace(&mut self.refusals_of_latest, refusal_keys(&pairs));
        for pair in &mut pairs {
            let is_new =
                |claim: &AnyClaim| !reported.contains(&RefusalKey::new(pair.existing, claim));
            pair.claims.retain(is_new);
        }
        pairs
    }
}

fn refusal_keys(pairs: &[Pair]) -> HashSet<RefusalKey> {
    let mut keys = HashSet::default();
    for pair in pairs {
        for claim in &pair.claims {
            keys.insert(RefusalKey::new(pair.existing, claim));
        }
    }
    keys
}
