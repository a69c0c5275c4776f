//! Finds out whether a type changed, from the outlines of the files alone.
//!
//! A type also changes with the types that it uses. But those that are compared on their own do
//! not count, so that one change is not reported again for each user.

use std::path::Path;
use std::ptr;

use foldhash::HashSet;

use super::pairs::VersionedTypePair;
use super::types::AvroDefinition;
use crate::lang::avro::AvroShape;
use crate::model::{ErrorKind, InputError, OldNew, Origin, Result};

/// How many definitions may be looked at. Many types can share one long chain of others.
const MAX_STEPS: usize = 50_000_000;

/// How many steps it counts to follow an import of IDL.
const STEPS_PER_IMPORT: usize = 3;

/// Identifies two definitions by the addresses of their shapes.
type DefinitionIds = OldNew<*const AvroShape>;

/// Compares the outlines of paired types, and remembers what it has seen.
pub struct AvroChanges<'a> {
    /// What errors are about.
    origin: &'a Origin,
    /// The pairs that do not make the types that use them count as changed: they are compared on
    /// their own, or are known to be the same.
    irrelevant_to_users: HashSet<DefinitionIds>,
    /// The pairs that need no comparison of their own, because a changed type includes them.
    compared_within_others: HashSet<DefinitionIds>,
    steps: usize,
}

/// The result of comparing two versions of a definition with all that they use.
struct OutlineComparison {
    differs: bool,
    /// The pairs of definitions that were compared.
    reached: HashSet<DefinitionIds>,
}

impl<'a> AvroChanges<'a> {
    /// Starts with the pairs that are compared on their own if they changed.
    pub fn new<'u>(
        origin: &'a Origin,
        independent: impl Iterator<Item = VersionedTypePair<'u>>,
    ) -> Self {
        Self {
            origin,
            irrelevant_to_users: independent.filter_map(definitions).map(ids).collect(),
            compared_within_others: HashSet::default(),
            steps: 0,
        }
    }

    /// Whether a type has changed in a way that the comparison of no other type will show.
    pub fn find_change(&mut self, pair: VersionedTypePair<'_>) -> Result<bool> {
        let Some(pair) = definitions(pair) else {
            return Ok(true);
        };
        if self.compared_within_others.contains(&ids(pair)) {
            return Ok(false);
        }

        let OutlineComparison { differs, reached } = self.compare_outlines(pair)?;
        if differs {
            self.compared_within_others.extend(reached);
        } else {
            self.irrelevant_to_users.extend(reached);
        }
        Ok(differs)
    }

    /// Compares two versions of a definition, and of the types that both use, directly or not.
    ///
    /// It goes on after the first difference, because the caller needs all pairs that are reached.
    fn compare_outlines(&mut self, start: OldNew<AvroDefinition<'_>>) -> Result<OutlineComparison> {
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
                        let used = OldNew { old, new };
                        if !self.irrelevant_to_users.contains(&ids(used))
                            && reached.insert(ids(used))
                        {
                            pending.push(used);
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

    /// Finds the definition that `user` means by a name: in its own file, or else in the files that
    /// it imports. A plain schema has no imports, and gets the nearest definition.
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

    /// Counts work, and fails if there has been too much.
    fn spend(&mut self, steps: usize) -> Result<()> {
        self.steps += steps;
        if self.steps <= MAX_STEPS {
            return Ok(());
        }
        let message = "the Avro schemas depend on each other in too many ways";
        let error = InputError::new(ErrorKind::TooLarge, self.origin, message);
        Err(error.help("check fewer at a time"))
    }
}

/// Returns `None` if a version is a single schema, which has no outline.
fn definitions(pair: VersionedTypePair<'_>) -> Option<OldNew<AvroDefinition<'_>>> {
    pair.map(|avro_type| avro_type.definition).both()
}

fn ids(pair: OldNew<AvroDefinition<'_>>) -> DefinitionIds {
    pair.map(|definition| ptr::from_ref(definition.shape))
}
