//! Detects changed types using only file outlines.
//!
//! A type also counts as changed when one of its dependencies changes. Dependencies that are
//! compared separately are exempt, so that a change is not repeated for every user.

use std::path::Path;
use std::ptr;

use foldhash::HashSet;

use super::pairs::VersionedTypePair;
use super::types::{AvroDefinition, VersionedType};
use crate::lang::avro::AvroShape;
use crate::lang::avro::load::AvroIndex;
use crate::lang::copies::{Definition, FileRole};
use crate::model::{
    ErrorKind, InputError, OldNew, Origin, Result, is_test_or_third_party, with_slashes,
};

/// The maximum number of definitions to visit. Many types can share one long dependency chain.
const MAX_STEPS: usize = 50_000_000;

/// The cost of following one IDL import.
const STEPS_PER_IMPORT: usize = 3;

/// Identifies two definitions by the addresses of their shapes.
type DefinitionIds = OldNew<*const AvroShape>;

/// Compares the outlines of paired types and caches the results.
pub struct AvroChanges<'a> {
    /// The input that errors are attributed to.
    origin: &'a Origin,
    /// Type pairs that never cause the types using them to be marked as changed, because they are
    /// compared separately or are known to be identical.
    irrelevant_to_users: HashSet<DefinitionIds>,
    /// Pairs that need no separate comparison, because a changed type contains them.
    compared_within_others: HashSet<DefinitionIds>,
    pub redirected: Vec<RedirectedUse<'a>>,
    steps: usize,
}

/// A used name that gained a copy, so that the build may resolve it to another file than we do.
pub struct RedirectedUse<'a> {
    pub name: &'a str,
    /// The old file and its other successor, as paths in the indexes.
    pub files: OldNew<&'a Path>,
    pub user: &'a VersionedType<'a>,
}

/// The result of comparing two versions of a definition, including its dependencies.
struct OutlineComparison {
    differs: bool,
    /// The pairs of definitions that were compared.
    reached: HashSet<DefinitionIds>,
}

impl<'a> AvroChanges<'a> {
    /// Creates a change detector. `independent` lists the type pairs that get their own comparison
    /// if they changed.
    pub fn new<'u>(
        origin: &'a Origin,
        independent: impl Iterator<Item = VersionedTypePair<'u>>,
    ) -> Self {
        Self {
            origin,
            irrelevant_to_users: independent.filter_map(definitions).map(ids).collect(),
            compared_within_others: HashSet::default(),
            redirected: Vec::new(),
            steps: 0,
        }
    }

    /// Whether a type has a change that no other comparison will report.
    pub fn find_change(&mut self, pair: VersionedTypePair<'a>) -> Result<bool> {
        let user = pair.new;
        let Some(pair) = definitions(pair) else {
            return Ok(true);
        };
        if self.compared_within_others.contains(&ids(pair)) {
            return Ok(false);
        }

        let OutlineComparison { differs, reached } = self.compare_outlines(pair, user)?;
        if differs {
            self.compared_within_others.extend(reached);
        } else {
            self.irrelevant_to_users.extend(reached);
        }
        Ok(differs)
    }

    fn note_redirects(
        &mut self,
        name: &'a str,
        definitions: OldNew<AvroDefinition<'a>>,
        user: &'a VersionedType<'a>,
    ) {
        for new in other_successors(name, definitions) {
            let files = OldNew {
                old: definitions.old.file,
                new,
            };
            self.redirected.push(RedirectedUse { name, files, user });
        }
    }

    /// Compares two versions of a definition and their common transitive dependencies.
    ///
    /// Does not stop at the first difference, because the caller needs every reachable pair.
    fn compare_outlines(
        &mut self,
        start: OldNew<AvroDefinition<'a>>,
        user: &'a VersionedType<'a>,
    ) -> Result<OutlineComparison> {
        let mut differs = false;
        let mut reached = HashSet::from_iter([ids(start)]);
        let mut pending = vec![start];
        while let Some(pair) = pending.pop() {
            differs |= pair.old.shape.digest != pair.new.shape.digest;

            let old_uses: HashSet<&String> = pair.old.shape.uses.iter().collect();
            self.spend(old_uses.len() + pair.new.shape.uses.len())?;
            for name in &pair.new.shape.uses {
                if !old_uses.contains(name) {
                    continue;
                }
                match (self.resolve(name, pair.old)?, self.resolve(name, pair.new)?) {
                    (Some(old), Some(new)) => {
                        let definitions = OldNew { old, new };
                        if !self.irrelevant_to_users.contains(&ids(definitions))
                            && reached.insert(ids(definitions))
                        {
                            pending.push(definitions);
                            self.note_redirects(name, definitions, user);
                        }
                    }
                    (Some(_), None) | (None, Some(_)) => differs = true,
                    // The type is from an `-I` directory, which both versions share.
                    (None, None) => {}
                }
            }
        }
        Ok(OutlineComparison { differs, reached })
    }

    /// Resolves a name used by `user`, searching its own file and then its imports. A plain schema
    /// has no imports, so it uses the nearest definition.
    fn resolve<'d>(
        &mut self,
        name: &str,
        user: AvroDefinition<'d>,
    ) -> Result<Option<AvroDefinition<'d>>> {
        let index = user.index;
        let in_file = |file: &'d Path| {
            let shape = index.outline(file).types.get(name)?;
            Some(AvroDefinition { index, file, shape })
        };
        if let Some(definition) = in_file(user.file) {
            return Ok(Some(definition));
        }

        if index.is_collection(user.file) {
            for file in index.with_imports(user.file) {
                self.spend(STEPS_PER_IMPORT * (1 + index.outline(file).imports.len()))?;
                if let Some(definition) = in_file(file) {
                    return Ok(Some(definition));
                }
            }
            return Ok(None);
        }

        self.spend(index.defining(name).len())?;
        Ok(index.nearest(name, user.file).and_then(in_file))
    }

    /// Charges for `steps` and fails if the limit is exceeded.
    fn spend(&mut self, steps: usize) -> Result<()> {
        self.steps += steps;
        if self.steps <= MAX_STEPS {
            return Ok(());
        }
        let message = "the dependency graph of the Avro schemas is too complex";
        let error = InputError::new(ErrorKind::TooLarge, self.origin, message);
        Err(error.help("check fewer schemas at a time"))
    }
}

/// Returns the old and new definitions of a type, or `None` if either version is a single schema,
/// which has no outline.
fn definitions(pair: VersionedTypePair<'_>) -> Option<OldNew<AvroDefinition<'_>>> {
    pair.map(|avro_type| avro_type.definition).both()
}

fn ids(pair: OldNew<AvroDefinition<'_>>) -> DefinitionIds {
    pair.map(|definition| ptr::from_ref(definition.shape))
}

/// Finds the production types that may use an `added` copy of a vendored type. Plain schemas have no
/// imports that would tell.
pub fn uses_of_added_copies<'a>(
    pairs: &[VersionedTypePair<'a>],
    added: &[&'a VersionedType<'a>],
) -> Vec<RedirectedUse<'a>> {
    let mut copies: HashSet<_> = added
        .iter()
        .filter(|copy| copy.has_copies && copy.role() == FileRole::Auxiliary)
        .filter_map(|copy| Some((copy.name?, copy.definition?.file)))
        .collect();
    let names: HashSet<_> = copies.iter().map(|(name, _)| *name).collect();

    let mut uses = Vec::new();
    for &pair in pairs {
        let Some(OldNew { old, new }) = definitions(pair) else {
            continue;
        };
        for name in &new.shape.uses {
            if names.contains(name.as_str())
                && pair.new.role() == FileRole::Production
                && !new.index.is_collection(new.file)
                && !new.index.outline(new.file).types.contains_key(name)
                && old.shape.uses.contains(name)
                && let Some(old) = old.index.nearest(name, old.file)
                && is_test_or_third_party(&with_slashes(old), "")
            {
                let rivals = new.index.equally_near(name, new.file);
                for new in rivals.filter(|file| copies.remove(&(name.as_str(), *file))) {
                    let files = OldNew { old, new };
                    uses.push(RedirectedUse {
                        name,
                        files,
                        user: pair.new,
                    });
                }
            }
        }
    }
    uses
}

/// If a name now resolves to a new copy, returns the other files that the build may use.
fn other_successors<'a>(
    name: &str,
    OldNew { old, new }: OldNew<AvroDefinition<'a>>,
) -> Vec<&'a Path> {
    let defines = |index: &AvroIndex, file| {
        index.files.contains_key(file) && index.outline(file).types.contains_key(name)
    };
    if defines(old.index, new.file) {
        return Vec::new();
    }
    if defines(new.index, old.file) {
        return vec![old.file];
    }
    if old.index.defining(name).len() > 1
        || new
            .index
            .outline(new.file)
            .names
            .defined
            .iter()
            .all(|defined| defined != name)
    {
        return Vec::new();
    }
    new.index
        .defining(name)
        .iter()
        .map(AsRef::as_ref)
        .filter(|file: &&Path| *file != new.file)
        .collect()
}
