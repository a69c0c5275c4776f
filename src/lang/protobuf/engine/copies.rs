//! Implements [`CopyComparer`] for Protobuf.
//!
//! If several files declare the same name, the matcher cannot always tell which copies belong together.
//! `lang/copies/` chooses the pairs to compare, and this module compares each pair on its own, without
//! searching the history.

use std::sync::Arc;

use super::ProtobufEngine;
use super::compare::DiffChecker;
use crate::compiler::schema::ElementId;
use crate::lang::copies::{Ambiguity, CopyComparer};
use crate::lang::protobuf::rules::violation::RuleOptions;
use crate::lang::protobuf::rules::{enum_removed, service_removed};
use crate::lang::protobuf::{Diff, FileSet, Matching};
use crate::lang::request::ComparisonRequest;
use crate::lang::result::ComparisonResult;
use crate::model::rules::copy_conflict::CopySite;
use crate::model::rules::message_removed;
use crate::model::{OldNew, Rule};

impl ProtobufEngine {
    /// Compares the copies in `ambiguities`, and adds the violations to `certain`, the result for the
    /// declarations that were matched unambiguously.
    pub(super) fn compare_copies(
        self: &Arc<Self>,
        request: &ComparisonRequest<'_>,
        ambiguities: Vec<Ambiguity<ElementId>>,
        checker: DiffChecker,
        certain: ComparisonResult,
    ) -> ComparisonResult {
        let in_version = |&version: &usize, id| {
            Some(Declaration {
                version,
                files: self.files(version)?,
                id,
            })
        };
        let ambiguities: Vec<_> = ambiguities
            .into_iter()
            .map(|ambiguity| ambiguity.filter_map(request.indices, in_version))
            .collect();
        Comparer {
            engine: self,
            request,
            checker,
        }
        .settle(&ambiguities, request, certain)
    }
}

struct Declaration<'a> {
    version: usize,
    files: &'a FileSet,
    id: ElementId,
}

struct Comparer<'a> {
    engine: &'a Arc<ProtobufEngine>,
    request: &'a ComparisonRequest<'a>,
    checker: DiffChecker,
}

impl<'a> CopyComparer for Comparer<'a> {
    type Definition = Declaration<'a>;

    fn compare(&self, copies: OldNew<&Declaration<'a>>) -> ComparisonResult {
        let matching =
            Matching::of_copies(copies.map(|copy| copy.files), copies.map(|copy| copy.id));
        let options = RuleOptions {
            directions: self.request.directions(),
            is_wanted: &|rule| self.request.is_wanted(rule),
            counts_additions: false,
            is_enforced: &|rule| self.request.levels.enforces(rule),
            earlier: &|_| Vec::new(),
            find_reuse: &|_, _| None,
            surroundings: &|| None,
            routed_types: &self.engine.routed_types[copies.old.version],
        };
        let results = (self.checker)(&Diff::new(&matching), options);

        let versions = copies.map(|copy| copy.version);
        let violations = results
            .violations
            .into_iter()
            .map(|violation| self.engine.attach(versions, violation));
        ComparisonResult {
            rollout: results.rollout,
            ..self.request.result(violations)
        }
    }

    fn cost(&self, copies: OldNew<&Declaration<'a>>) -> usize {
        copies.old.files.pool().declaration_count() + copies.new.files.pool().declaration_count()
    }

    fn removal_rule(&self, declaration: &Declaration<'a>) -> &'static Rule {
        match declaration.id {
            ElementId::Service(_) => &service_removed::RULE,
            ElementId::Enum(_) => &enum_removed::RULE,
            _ => &message_removed::RULE,
        }
    }

    fn site(&self, &Declaration { files, id, .. }: &Declaration<'a>) -> CopySite {
        let pool = files.pool();
        CopySite {
            name: pool.full_name(id),
            file: pool[pool.file(id)].to_source_file(),
            location: files.locate(id),
        }
    }
}
