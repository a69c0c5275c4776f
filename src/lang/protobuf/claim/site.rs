//! Claims about Protobuf declarations.

use super::context::Context;
use super::leeway::Leeway;
use crate::lang::protobuf::diff::{Diff, Edit, Site};
use crate::lang::protobuf::example::ProtobufEvidence;
use crate::lang::protobuf::schema::{Pool, Reserved};
use crate::model::{
    Change, Claim, Concern, Description, Direction, ElementKind, Impact, Levels, OldNew, Rule,
};

/// What a rule says about a declaration of Protobuf.
pub type ProtobufClaim = Claim<ProtobufSite>;

/// Puts a claim into words.
type Describe = Box<dyn Fn(&mut Context<'_, '_>) -> Description + Send + Sync>;

/// Where the declaration of a claim is, and how to show what happened to it.
pub struct ProtobufSite {
    /// The declaration in both versions.
    pub location: Site,
    /// What the declaration is.
    pub kind: Option<ElementKind>,
    /// What an example needs, if a field can show the impact.
    pub evidence: Option<Box<ProtobufEvidence>>,
    /// What the new message or enum has to reserve to correct it.
    pub fix: Reserved,
    describe: Describe,
}

impl ProtobufClaim {
    /// Makes a claim about the declaration at a site.
    pub fn about(
        rule: &'static Rule,
        pools: OldNew<&Pool>,
        site: Site,
        changes: Vec<Change>,
        describe: impl Fn(&mut Context<'_, '_>) -> Description + Send + Sync + 'static,
    ) -> Self {
        let element = site.element(pools);
        let site = ProtobufSite {
            location: site,
            kind: site.kind(pools),
            evidence: None,
            fix: Reserved::default(),
            describe: Box::new(describe),
        };
        Self::new(rule, element, changes, site)
    }

    /// Gives the element another name than its declaration has.
    #[must_use]
    pub fn named(self, element: String) -> Self {
        Self { element, ..self }
    }

    /// Sets another concern than that of the first change.
    #[must_use]
    pub fn concerning(self, concern: Concern) -> Self {
        Self { concern, ..self }
    }

    /// Adds the inclusive ranges and the names that have to be reserved to correct it.
    #[must_use]
    pub fn with_fix(mut self, ranges: &[(i32, i32)], names: &[&str]) -> Self {
        let names: Vec<_> = names.iter().map(|&name| name.into()).collect();
        self.site.fix = Reserved::new(ranges.iter().copied(), &names);
        self
    }

    /// Adds what an example needs.
    #[must_use]
    pub fn with_evidence(mut self, evidence: Option<ProtobufEvidence>) -> Self {
        self.site.evidence = evidence.map(Box::new);
        self
    }

    /// Says that it only affects old readers, which fail on what new writers send.
    #[must_use]
    pub fn refused_by_old_readers(self) -> Self {
        Self {
            direction: Some(Direction::Forward),
            impact: Some(Impact::Refused),
            ..self
        }
    }

    /// Whether its rule is about JSON.
    pub fn is_about_json(&self) -> bool {
        self.rule.levels == Levels::Json
    }

    /// Puts another claim about the same schemas into words, as part of a description.
    pub fn describe_within(&self, outer: &mut Context<'_, '_>) -> Description {
        self.site
            .describe(self, outer.pools, outer.places, outer.leeway)
    }
}

impl Diff<'_> {
    /// Makes a claim about one change of an edit.
    pub fn claim(
        &self,
        rule: &'static Rule,
        edit: &Edit,
        change: &Change,
        describe: impl Fn(&mut Context<'_, '_>) -> Description + Send + Sync + 'static,
    ) -> ProtobufClaim {
        let site = edit.site_of(change);
        ProtobufClaim::about(rule, self.pools, site, vec![change.clone()], describe)
    }
}

impl ProtobufSite {
    /// Puts the claim with this site into words.
    ///
    /// `places` say where both versions are, such as `on main` and `here`.
    pub fn describe<S>(
        &self,
        claim: &Claim<S>,
        pools: OldNew<&Pool>,
        places: &OldNew<String>,
        leeway: &mut Leeway<'_>,
    ) -> Description {
        let mut description = (self.describe)(&mut Context {
            pools,
            site: self.location,
            element: &claim.element,
            changes: &claim.changes,
            places,
            leeway,
        });
        if claim.levels == Levels::Route {
            description.message += ", and clients of an HTTP route use JSON";
        }
        description
    }
}
