//! Detects changed types using only file outlines.
//!
//! A type also counts as changed when one of its dependencies changes. Dependencies that are
//! compared separately are exempt, so that a change is not repeated for every user. Such a change can still
//! invalidate a default of a user, so those users are listed separately.

use std::path::{Path, PathBuf};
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

/// Identifies a [`RedirectedUse`] by its name, its files and the role of its user.
type RedirectKey<'a> = (&'a str, OldNew<&'a Path>, FileRole);

/// Compares the outlines of paired types and caches the results.
pub struct AvroChanges<'a> {
    /// The input that errors are attributed to.
    origin: &'a Origin,
    /// Type pairs that never cause the types using them to be marked as changed, because they are
    /// compared separately or are known to be identical.
    irrelevant_to_users: HashSet<DefinitionIds>,
    /// Pairs that need no separate comparison, because a changed type contains them.
    compared_within_others: HashSet<DefinitionIds>,
    /// Pairs that are identical, as are all types that they use, even those that are compared separately.
    wholly_unchanged: HashSet<DefinitionIds>,
    /// The unchanged types with a default that depends on a changed type.
    pub with_affected_defaults: Vec<VersionedTypePair<'a>>,
    pub redirected: Vec<RedirectedUse<'a>>,
    known_redirects: HashSet<RedirectKey<'a>>,
    steps: usize,
}

/// A use of a type that gained a copy, so that the build may resolve the name to a different file than we do.
///
/// If `Order` uses `Money`, and a second file now defines `Money` too, the build may pick either. The old
/// `Money` is therefore also compared with the definition that we did not pick.
pub struct RedirectedUse<'a> {
    pub name: &'a str,
    /// The file that provided the type before, and a file that may provide it now, as paths in the indexes.
    pub files: OldNew<&'a Path>,
    /// The new version of the type that uses `name`, directly or indirectly.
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
            wholly_unchanged: HashSet::default(),
            with_affected_defaults: Vec::new(),
            redirected: Vec::new(),
            known_redirects: HashSet::default(),
            steps: 0,
        }
    }

    /// Whether a type has a change that no other comparison will report. An unchanged type is added to
    /// [`Self::with_affected_defaults`] if one of its defaults depends on a changed type.
    pub fn needs_comparison(&mut self, types: VersionedTypePair<'a>) -> Result<bool> {
        let Some(pair) = definitions(types) else {
            return Ok(true);
        };
        if self.compared_within_others.contains(&ids(pair)) {
            return Ok(false);
        }

        let OutlineComparison { differs, reached } = self.compare_outlines(pair, types.new)?;
        if differs {
            self.compared_within_others.extend(reached);
        } else {
            self.irrelevant_to_users.extend(reached);
            if self.has_affected_default(pair)? {
                self.with_affected_defaults.push(types);
            }
        }
        Ok(differs)
    }

    /// Whether a default of the unchanged record `owner` depends on a type that changed, directly or
    /// through other types.
    fn has_affected_default(&mut self, owner: OldNew<AvroDefinition<'a>>) -> Result<bool> {
        let mut reached = HashSet::default();
        let mut pending = vec![(owner, &*owner.new.shape.used_by_defaults)];
        while let Some((user, names)) = pending.pop() {
            self.spend(names.len())?;
            for name in names {
                // If only one version resolves the name, that is already a change of `user`.
                let Some(used) = self.resolve_both(name, user)?.both() else {
                    continue;
                };
                if used.old.shape.digest != used.new.shape.digest {
                    return Ok(true);
                }
                if !self.wholly_unchanged.contains(&ids(used)) && reached.insert(ids(used)) {
                    pending.push((used, &used.new.shape.uses));
                }
            }
        }
        self.wholly_unchanged.extend(reached);
        Ok(false)
    }

    /// Records a redirected use, unless it is already known for another user with the same role.
    fn add_redirected(&mut self, used: RedirectedUse<'a>) {
        if self
            .known_redirects
            .insert((used.name, used.files, used.user.role()))
        {
            self.redirected.push(used);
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
                let resolved = self.resolve_both(name, pair)?;
                let Some(target) = resolved.both() else {
                    // A type that neither version defines comes from an `-I` directory, which is the
                    // same for both.
                    differs |= resolved.old.is_some() || resolved.new.is_some();
                    continue;
                };

                if !self.irrelevant_to_users.contains(&ids(target)) && reached.insert(ids(target)) {
                    pending.push(target);
                } else if !is_vendored_for(pair.new.file, target.old.file) {
                    // This pair is handled elsewhere. Only a vendored type needs another look, because
                    // the copies that can replace it depend on where its user is.
                    continue;
                }
                for new in other_providers(name, target, pair.new) {
                    let files = OldNew {
                        old: target.old.file,
                        new,
                    };
                    self.add_redirected(RedirectedUse { name, files, user });
                }
            }
        }
        Ok(OutlineComparison { differs, reached })
    }

    fn resolve_both(
        &mut self,
        name: &str,
        user: OldNew<AvroDefinition<'a>>,
    ) -> Result<OldNew<Option<AvroDefinition<'a>>>> {
        Ok(OldNew {
            old: self.resolve(name, user.old)?,
            new: self.resolve(name, user.new)?,
        })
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
        let unqualified = &index.outline(user.file).names.unqualified;
        match (index.nearest(name, user.file), unqualified.get(name)) {
            (None, Some(as_written)) => self.resolve(as_written, user),
            (file, _) => Ok(file.and_then(in_file)),
        }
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

/// Whether `file` is in a test or vendor directory that does not also contain `user`.
///
/// `vendor/Money.avsc` is vendored for `shop/Order.avsc`, but not for `vendor/Price.avsc`.
fn is_vendored_for(user: &Path, file: &Path) -> bool {
    let own_part = user
        .ancestors()
        .find_map(|shared| file.strip_prefix(shared).ok());
    is_test_or_third_party(&with_slashes(own_part.unwrap_or(file)), "")
}

/// Returns the files other than `target.new` that the build may take `name` from.
///
/// `target` is only our guess at how the name resolves for `user`. If we compared nothing else, a compatible
/// copy could hide a break in the copy that the build really uses.
fn other_providers<'a>(
    name: &str,
    target: OldNew<AvroDefinition<'a>>,
    user: AvroDefinition<'a>,
) -> Vec<&'a Path> {
    let mut providers = if defines(target.new.index, target.old.file, name) {
        providers_if_kept(name, target, user)
    } else {
        providers_if_moved(name, target)
    };
    providers.retain(|file| *file != target.new.file);
    providers
}

/// Returns the files that may provide `name`, given that its old file still defines it.
fn providers_if_kept<'a>(
    name: &str,
    OldNew { old, new }: OldNew<AvroDefinition<'a>>,
    user: AvroDefinition<'a>,
) -> Vec<&'a Path> {
    let has_appeared = |file: &Path| !defines(old.index, file, name);
    let is_vendored = |file: &Path| is_vendored_for(user.file, file);

    // We resolved the name to a new copy, but the build may keep using the old file.
    let mut providers = Vec::new();
    if has_appeared(new.file) {
        providers.push(old.file);
    }

    // If `vendor/v2/Money.avsc` appears next to `vendor/v1/Money.avsc`, a plain schema may get either,
    // because it has no imports that would choose between them.
    let is_by_name = !user.index.is_collection(user.file) && user.file != new.file;
    let all_remain = || {
        old.index
            .defining(name)
            .iter()
            .all(|file| defines(new.index, file, name))
    };
    if is_by_name && is_vendored(old.file) && all_remain() {
        let nearest = new.index.equally_near(name, user.file);
        providers.extend(nearest.filter(|file| has_appeared(file) && is_vendored(file)));
    }
    providers
}

/// Returns the files that may provide `name`, given that its old file no longer defines it.
///
/// If the only definition moved to the top level of another file, any file that now defines the name can be
/// its successor. In all other cases, the result is empty.
fn providers_if_moved<'a>(
    name: &str,
    OldNew { old, new }: OldNew<AvroDefinition<'a>>,
) -> Vec<&'a Path> {
    let has_moved = old.index.defining(name).len() <= 1 && !defines(old.index, new.file, name);
    let top_level = &new.index.outline(new.file).names.defined;
    if !has_moved || !top_level.iter().any(|defined| defined == name) {
        return Vec::new();
    }
    new.index
        .defining(name)
        .iter()
        .map(PathBuf::as_path)
        .collect()
}

fn defines(index: &AvroIndex, file: &Path, name: &str) -> bool {
    index.files.contains_key(file) && index.outline(file).types.contains_key(name)
}
