//! Finds out whether a type changed, from the outlines of the files alone.
//!
//! A type also changes with the types that it uses. But those that are compared on their own do
//! not count, so that one change is not reported again for each user.

use std::path::Path;
use std::ptr;

use foldhash::HashSet;
use itertools::Itertools;

use super::units::{AvroDefinition, AvroUnit};
use crate::avro::AvroShape;
use crate::model::{ErrorKind, InputError, OldNew, Origin, Result};

/// How many definitions may be looked at. Many types can share one long chain of others.
const MAX_STEPS: usize = 50_000_000;

/// How many steps it counts to follow an import of IDL.
const STEPS_PER_IMPORT: usize = 3;

/// Identifies two definitions by the addresses of their shapes.
type DefinitionIds = OldNew<*const AvroShape>;

/// Compares the outlines of paired units, and remembers what it has seen.
pub struct AvroChanges<'a> {
    /// What errors are about.
    origin: &'a Origin,
    /// The pairs that need no look from their users: they are compared on their own, or are known
    /// to be the same.
    settled: HashSet<DefinitionIds>,
    /// The pairs that are part of a comparison, because a changed type uses them.
    covered: HashSet<DefinitionIds>,
    steps: usize,
}

impl<'a> AvroChanges<'a> {
    /// Starts with the chains that are compared on their own if they changed.
    pub fn new<'u>(
        origin: &'a Origin,
        independent: impl IntoIterator<Item = &'u Vec<&'u AvroUnit<'u>>>,
    ) -> Self {
        let mut settled = HashSet::default();
        for chain in independent {
            settled.extend(links(chain).flatten().map(ids));
        }
        Self {
            origin,
            settled,
            covered: HashSet::default(),
            steps: 0,
        }
    }

    /// Whether any version in a chain differs from the one before it in a way that no other
    /// comparison covers.
    pub fn has_changed(&mut self, chain: &[&AvroUnit<'_>]) -> Result<bool> {
        let mut has_changed = false;
        for link in links(chain) {
            has_changed |= match link {
                Some(pair) => !self.covered.contains(&ids(pair)) && self.differ(pair)?,
                // A schema that is a whole version has no outline.
                None => true,
            };
        }
        Ok(has_changed)
    }

    /// Whether two definitions differ, or the types that they use.
    fn differ(&mut self, start: OldNew<AvroDefinition<'_>>) -> Result<bool> {
        let mut differ = false;
        let mut seen = HashSet::from_iter([ids(start)]);
        let mut pending = vec![start];
        while let Some(pair) = pending.pop() {
            differ |= pair.old.shape.digest != pair.new.shape.digest;

            let old_uses: HashSet<&String> = pair.old.shape.uses.iter().collect();
            self.spend(old_uses.len() + pair.new.shape.uses.len())?;
            for name in &pair.new.shape.uses {
                if !old_uses.contains(name) {
                    continue;
                }
                let used = OldNew {
                    old: self.resolve(name, pair.old)?,
                    new: self.resolve(name, pair.new)?,
                };

                // A type that neither version has is from an `-I` directory, which both share.
                differ |= used.old.is_some() != used.new.is_some();
                if let Some(used) = used.both()
                    && !self.settled.contains(&ids(used))
                    && seen.insert(ids(used))
                {
                    pending.push(used);
                }
            }
        }

        if differ {
            self.covered.extend(seen);
        } else {
            self.settled.extend(seen);
        }
        Ok(differ)
    }

    /// Finds the definition that `user` means by a name.
    fn resolve<'d>(
        &mut self,
        name: &str,
        user: AvroDefinition<'d>,
    ) -> Result<Option<AvroDefinition<'d>>> {
        let index = user.index;
        let in_file = |file: &'d Path| {
            let shape = index.files[file].types.get(name)?;
            Some(AvroDefinition { index, file, shape })
        };
        if let Some(definition) = in_file(user.file) {
            return Ok(Some(definition));
        }

        if index.is_collection(user.file) {
            for file in index.with_imports(user.file) {
                self.spend(STEPS_PER_IMPORT * (1 + index.files[file].imports.len()))?;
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
    pub fn spend(&mut self, steps: usize) -> Result<()> {
        self.steps += steps;
        if self.steps <= MAX_STEPS {
            return Ok(());
        }
        let message = "the Avro schemas depend on each other in too many ways";
        let error = InputError::new(ErrorKind::TooLarge, self.origin, message);
        Err(error.help("check fewer at a time"))
    }
}

/// Returns the definitions of all neighbors in a chain, or `None` where one has no definition.
fn links<'u>(chain: &[&AvroUnit<'u>]) -> impl Iterator<Item = Option<OldNew<AvroDefinition<'u>>>> {
    let neighbors = chain
        .iter()
        .tuple_windows()
        .map(|(old, new)| OldNew { old, new });
    neighbors.map(|units| units.map(|unit| unit.definition).both())
}

fn ids(pair: OldNew<AvroDefinition<'_>>) -> DefinitionIds {
    pair.map(|definition| ptr::from_ref(definition.shape))
}
