//! Compares single declarations with their copies.

use std::collections::BTreeMap;
use std::sync::Arc;

use itertools::Itertools;

use super::ProtobufEngine;
use super::compare::DiffChecker;
use crate::lang::copies::{Ambiguity, CopyComparer};
use crate::lang::job::PairRequest;
use crate::lang::pair::Pair;
use crate::lang::protobuf::schema::ElementId;
use crate::lang::protobuf::violation::RuleOptions;
use crate::lang::protobuf::{Diff, FileSet, Matching};
use crate::model::rules::copy_conflict::{self, CopySite};
use crate::model::{FileViolation, OldNew};

impl ProtobufEngine {
    /// Adds the findings about `ambiguities` to the comparison of everything else.
    pub(super) fn compare_copies(
        self: &Arc<Self>,
        request: &PairRequest<'_>,
        ambiguities: Vec<Ambiguity<ElementId>>,
        checker: DiffChecker,
        certain: Pair,
    ) -> Pair {
        let conflicts = self
            .files_of_both(request.indices)
            .map(extension_conflicts)
            .unwrap_or_default();
        let certain = certain.join(request.pair(conflicts.into_iter().map(Into::into)));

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

/// Reports changes to the differing copies of an extension. A message can only have one of them, so
/// the others are not compared.
fn extension_conflicts(files: OldNew<&FileSet>) -> Vec<FileViolation> {
    let copies = files.map(|files| {
        let mut by_name: BTreeMap<_, BTreeMap<_, _>> = BTreeMap::new();
        for (field, file) in files.pool().extension_copies() {
            by_name
                .entry((&field.name, field.number))
                .or_default()
                .insert((field.kind as u8, field.is_repeated), file);
        }
        by_name
    });

    let mut conflicts = Vec::new();
    for (key @ (name, _), new) in &copies.new {
        let Some(old) = copies
            .old
            .get(key)
            .filter(|old| old.len() + new.len() > 2 && !old.keys().eq(new.keys()))
        else {
            continue;
        };
        if let Some((old, new)) = old
            .iter()
            .cartesian_product(new)
            .find(|(old, new)| old.0 != new.0)
        {
            let sites = files
                .zip(OldNew { old, new })
                .map(|(files, (_, &file))| CopySite {
                    name: name.to_string(),
                    file: files.pool()[file].to_source_file(),
                    location: files.locate(ElementId::File(file)),
                });
            conflicts.push(copy_conflict::conflict(sites, "their types differ"));
        }
    }
    conflicts
}

struct Declaration<'a> {
    version: usize,
    files: &'a FileSet,
    id: ElementId,
}

struct Comparer<'a> {
    engine: &'a Arc<ProtobufEngine>,
    request: &'a PairRequest<'a>,
    checker: DiffChecker,
}

impl<'a> CopyComparer for Comparer<'a> {
    type Definition = Declaration<'a>;

    fn compare(&self, copies: OldNew<&Declaration<'a>>) -> Pair {
        let matching =
            Matching::of_copies(copies.map(|copy| copy.files), copies.map(|copy| copy.id));
        let options = RuleOptions {
            directions: self.request.directions(),
            is_wanted: &|rule| self.request.is_wanted(rule),
            earlier: &|_| Vec::new(),
        };
        let results = (self.checker)(&Diff::new(&matching), options);

        let versions = copies.map(|copy| copy.version);
        let violations = results
            .violations
            .into_iter()
            .map(|violation| self.engine.attach(versions, violation));
        Pair {
            rollout: results.rollout,
            ..self.request.pair(violations)
        }
    }

    fn cost(&self, copies: OldNew<&Declaration<'a>>) -> usize {
        copies.old.files.pool().declaration_count() + copies.new.files.pool().declaration_count()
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
