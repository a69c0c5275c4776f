//! Asks the engine for Protobuf what a finding needs: its words, its position, an example, a fix,
//! and who uses the edited declaration.

use std::sync::Arc;

use super::super::merge::JudgedClaim;
use super::super::pair::{AnyClaim, AnySite, Pair};
use super::super::timeline::{Mode, Timeline};
use crate::model::{
    Component, Description, Evidence, Fix, InputError, Level, Levels, Location, Occurrence, OldNew,
};
use crate::protobuf::schema::{ElementId, Pool, Reserved};
use crate::protobuf::{FixEffect, Fixer, Leeway, ProtobufSite, Usage, Users};
use crate::source::{ForkPoints, Input, VersionedDeclaration};

/// Describes and fixes the claims about Protobuf in one timeline.
pub struct ProtobufDescriber<'a> {
    timeline: &'a Timeline<'a>,
    /// What a help can suggest.
    leeway: Leeway<'a>,
    fixer: Fixer,
    forks: ForkPoints<'a>,
    /// Why git could not tell whether a fix is right.
    pub errors: Vec<InputError>,
}

impl<'a> ProtobufDescriber<'a> {
    /// Makes a describer that has not suggested any number yet.
    pub fn new(timeline: &'a Timeline<'a>) -> Self {
        let history = timeline.history;
        let leeway = Leeway::new(
            || history.versions.iter().flat_map(Input::pools).collect(),
            &history.baseline.memory,
            |rule| timeline.highest_level(rule) == Level::Error,
        );
        Self {
            timeline,
            leeway,
            fixer: Fixer::default(),
            forks: ForkPoints::new(timeline.history, &timeline.subject.inputs),
            errors: Vec::new(),
        }
    }

    /// Lets the rule put a claim of this pair into words.
    pub fn describe(&mut self, pair: &Pair, claim: &AnyClaim, site: &ProtobufSite) -> Description {
        let timeline = self.timeline;
        let Some(pools) = pools(timeline, pair) else {
            return Description::default();
        };

        let existing = pair.existing.map(|index| timeline.version(index).as_ref());
        let proposed = timeline.later_version(pair.proposed);
        let places = Occurrence::places_of(existing, proposed.as_deref());
        let pools = pools.as_ref().map(Arc::as_ref);
        site.describe(claim, pools, &places, &mut self.leeway)
    }

    /// Returns the edit that reserves what a claim asks for, as far as the branch itself has
    /// removed it. Returns `None` if there is nothing to reserve, or no text to edit.
    pub fn fix(&mut self, judged: JudgedClaim<'_>, mut effect: FixEffect) -> Option<Fix> {
        let AnySite::Protobuf(site) = &judged.claim.site else {
            return None;
        };
        if site.fix.is_empty() {
            return None;
        }
        let files = self.timeline.history.versions[judged.pair.proposed].files()?;

        let removed = self.removed_by_branch(judged.pair, site)?;
        if removed.is_empty() {
            return None;
        }
        if removed != site.fix {
            effect = FixEffect::LeavesFinding;
        }
        self.fixer
            .reserve(files, declarations(site).new?, &removed, effect)
    }

    /// Whether a claim asks to reserve something that the branch is not known to have ever had.
    pub fn may_be_from_other_branch(&mut self, judged: JudgedClaim<'_>) -> bool {
        let AnySite::Protobuf(site) = &judged.claim.site else {
            return false;
        };
        if site.fix.is_empty() || self.timeline.mode == Mode::Audit {
            return false;
        }
        self.removed_by_branch(judged.pair, site)
            .is_some_and(|removed| removed.is_empty())
    }

    /// Returns the part of a fix that no other branch has added. Returns `None` if that is unknown.
    fn removed_by_branch(&mut self, pair: &Pair, site: &ProtobufSite) -> Option<Reserved> {
        let indices = pair.indices()?;
        let pools = pools(self.timeline, pair)?;
        let ids = declarations(site).both()?;

        let versions = &self.timeline.history.versions;
        let sides = indices.zip(pools.as_ref()).zip(ids);
        let declarations = sides.map(|((index, pool), id)| VersionedDeclaration {
            input: &versions[index],
            pool,
            id,
        });

        match self
            .forks
            .removed_by_branch(indices.old, declarations, &site.fix)
        {
            Ok(removed) => Some(removed),
            Err(error) => {
                self.errors.push(error);
                None
            }
        }
    }
}

/// Finds the messages and methods of one proposed version that use an edited declaration.
pub struct UsageFinder<'a> {
    timeline: &'a Timeline<'a>,
    /// The index of the proposed version.
    proposed: usize,
    /// The index of all uses. It is built when the first claim needs it.
    users: Option<Users<'a>>,
}

impl<'a> UsageFinder<'a> {
    /// Makes a finder for the version with the index `proposed`.
    pub fn new(timeline: &'a Timeline<'a>, proposed: usize) -> Self {
        Self {
            timeline,
            proposed,
            users: None,
        }
    }

    /// Returns who uses the declaration of a claim. That is only known if whole files are compared.
    pub fn find(&mut self, judged: JudgedClaim<'_>) -> Option<Usage> {
        // Who uses a harmless change does not matter, and those files may not have been read.
        if judged.claim.levels == Levels::Info {
            return None;
        }
        let AnySite::Protobuf(site) = &judged.claim.site else {
            return None;
        };

        let files = self.timeline.files(self.proposed)?;
        let pools = pools(self.timeline, judged.pair)?;
        let users = self.users.get_or_insert_with(|| Users::new(files));
        users.usage(declarations(site), &pools.old)
    }
}

/// Returns what has to be reserved to correct a claim, or `None` if that cannot correct it.
pub fn needed_reservations(claim: &AnyClaim) -> Option<&Reserved> {
    match &claim.site {
        AnySite::Protobuf(site) if !site.fix.is_empty() => Some(&site.fix),
        _ => None,
    }
}

/// Returns the declarations that a claim points at in both versions.
pub fn declarations(site: &ProtobufSite) -> OldNew<Option<ElementId>> {
    site.location.positions()
}

/// Returns the full name that the declaration of a claim has in the existing version.
pub fn old_name(timeline: &Timeline<'_>, judged: JudgedClaim<'_>) -> Option<String> {
    let AnySite::Protobuf(site) = &judged.claim.site else {
        return None;
    };
    let pools = pools(timeline, judged.pair)?;
    Some(pools.old.full_name(declarations(site).old?))
}

/// Returns the position of a declaration in the version with this index.
pub fn locate(
    timeline: &Timeline<'_>,
    index: usize,
    component: Option<Component>,
    declaration: ElementId,
) -> Option<Location> {
    match timeline.files(index) {
        Some(files) => files.locate(declaration),
        None => timeline.stored(index, component)?.locate(declaration),
    }
}

/// Returns what it takes to make an example for a claim, if there can be one.
pub fn evidence(site: &ProtobufSite) -> Option<Box<dyn Evidence>> {
    Some(site.evidence.clone()?)
}

fn pools(timeline: &Timeline<'_>, pair: &Pair) -> Option<OldNew<Arc<Pool>>> {
    pair.indices()?
        .map(|index| timeline.pool(index, pair.component))
        .both()
}
