//! If a change breaks in one direction only, says whom to upgrade first, and how the check passes then.

use std::collections::HashMap;

use itertools::Itertools;

use super::merge::{MergedChange, identity};
use super::pair::{AnyClaim, Pair};
use super::timeline::Timeline;
use crate::model::{Component, Concern, Direction, Impact, Level, Operation, Profile};

/// The differences of each edit in both directions, whether the strategy asks about them or not.
pub struct Advice<'a> {
    timeline: &'a Timeline<'a>,
    by_edit: HashMap<(Option<Component>, &'a Concern, &'a str), Vec<&'a AnyClaim>>,
}

impl<'a> Advice<'a> {
    /// Indexes the differences of one proposed version.
    pub fn new(timeline: &'a Timeline<'a>, pairs: &'a [Pair]) -> Self {
        let all = pairs.iter().flat_map(|pair| {
            pair.claims
                .iter()
                .chain(&pair.opposite)
                .map(move |it| (pair, it))
        });
        let all =
            all.filter(|(_, it)| it.direction.is_some() || timeline.level(it) == Level::Error);
        Self {
            timeline,
            by_edit: all
                .map(|(pair, it)| (identity(pair, it), it))
                .into_group_map(),
        }
    }

    /// The end of the help for an error. `is_in_request` says whether a server reads the edited declaration.
    pub fn of(&self, change: &MergedChange<'_>, is_in_request: bool) -> Option<String> {
        let (timeline, main) = (self.timeline, change.main());
        let is_consumer =
            timeline.subject.broker.and_then(|it| it.operation) == Some(Operation::Consume);
        let all = self
            .by_edit
            .get(&identity(main.pair, main.found))
            .filter(|_| !is_consumer)?;
        let harmful = || all.iter().filter(|it| it.impact != Some(Impact::None));
        let broken = harmful().next()?.direction?;
        if harmful().any(|it| it.direction != Some(broken) || it.impact.is_none()) {
            return None;
        }
        let safe = broken.opposite();
        if harmful().any(|it| it.is_in_response) {
            // No strategy passes that: each asks for responses in both directions.
            let first = if safe == Direction::Backward {
                "clients"
            } else {
                "servers"
            };
            return (!is_in_request)
                .then(|| format!("upgrade all {first} first, and accept the change"));
        }
        let who = match (safe, is_in_request) {
            (Direction::Backward, true) => "all servers and other readers first",
            (Direction::Backward, false) => "all readers first",
            (Direction::Forward, true) => {
                "all clients and other writers first, if no old data is stored"
            }
            (Direction::Forward, false) => "all writers first, if no old data is stored",
        };
        let transitive = if timeline.strategy.is_transitive() {
            "_TRANSITIVE"
        } else {
            ""
        };
        let fails = |it: &&AnyClaim| it.counts_for(safe) && timeline.level(it) == Level::Error;
        let how = match (all.iter().any(fails), timeline.profile) {
            (false, _) if timeline.history.strategy.is_some() => {
                format!("set the strategy in the registry to {safe}{transitive}")
            }
            (false, _) => format!("use `--strategy {safe}{transitive}`"),
            (true, Profile::Standard) => {
                format!("use `--profile wire --strategy {safe}{transitive}`")
            }
            (true, Profile::Pulsar) => return None,
            (true, _) => "accept the change".to_owned(),
        };
        Some(format!("upgrade {who}, and {how}"))
    }
}
