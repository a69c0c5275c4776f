//! Pairs the types of two versions: those of whole files, or those that two root messages reach.

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::edited::Edited;
use super::memory::{Earlier, Memory};
use super::{files, successors};
use crate::model::{OldNew, to_u32};
use crate::protobuf::matching::{Matches, Start};
use crate::protobuf::schema::element::Aspect;
use crate::protobuf::schema::{ElementId, Field, FileId, MessageId, Pool, Schema, Target};
use crate::protobuf::{FileSet, is_test_or_third_party};

/// How many fields of replaced messages are compared for their rules. Each message can be in many pairs.
const MAX_SUBSTITUTED: usize = 100_000;

/// Two versions of a message or enum.
type Types = OldNew<Target>;
/// A field or method, and its types.
type Replaced = (OldNew<ElementId>, Types);
type Messages = Vec<OldNew<MessageId>>;
type PoolPair<'p> = OldNew<&'p Pool>;

/// What differs between two versions.
#[derive(Debug)]
pub struct Diff<'p> {
    /// Both versions.
    pub pools: OldNew<&'p Pool>,
    /// Whether only root messages are compared, with what they reach.
    pub has_root: bool,
    /// All messages that are versions of each other.
    pub messages: Vec<OldNew<MessageId>>,
    /// The messages, enums, services and methods that both versions have, unless both only import them from elsewhere.
    pub kept: Vec<OldNew<ElementId>>,
    /// Those of them that have another name, other options or other extension ranges, or whose oneofs may have changed. Members do
    /// not count.
    pub altered: Vec<OldNew<ElementId>>,
    /// The own files that both versions have, if they have a declaration in common.
    pub files: Vec<OldNew<FileId>>,
    /// The top-level messages, enums and services that are in another file now.
    pub moved: Vec<OldNew<ElementId>>,
    /// The messages and enums whose members were edited.
    pub edited: Vec<Edited<'p>>,
    /// The same for types that only belong together because one is used instead of the other.
    pub renamed: Vec<Edited<'p>>,
    /// The same for any message that is used instead of another one, if its fields have options or behaviors.
    pub substitutes: Vec<Edited<'p>>,
    /// The fields and methods whose type is not a version of their old one, with both types.
    pub replaced: Vec<Replaced>,
    /// The new messages, enums, services and methods.
    pub added: Vec<ElementId>,
    /// The messages and enums that are gone.
    pub removed: Vec<successors::Removed>,
    /// What had the numbers and names of new members earlier.
    pub memory: Memory,
}

impl<'p> Diff<'p> {
    /// Compares all types of two sets of files, and those that they use from other files of the project.
    pub fn of_files(files: OldNew<&'p FileSet>, matches: &Matches) -> Self {
        let pools = files.map(|files| &**files.pool());
        let messages: Vec<_> = matches.versions().collect();
        let enums: Vec<_> = matches
            .enums
            .iter()
            .map(|pair| OldNew::from(pair.map(Target::Enum)))
            .collect();

        let mut replaced = replaced_by_fields(pools, &messages, &enums);
        let of_method =
            |it: &Start| Some((it.replaced?.into(), it.pair.map(Target::Message).into()));
        replaced.extend(matches.starts.iter().filter_map(of_method));

        let is_own = |pair: &&OldNew<MessageId>| {
            let counts = |(it, id): (&FileSet, MessageId)| {
                it.is_own(it.pool()[id].file) || it.pool().with_extensions(id) != id
            };
            let OldNew { old, new } = files.zip(**pair).map(counts);
            (old || new) && pools.old.is_incomplete(pair.old) == pools.new.is_incomplete(pair.new)
        };
        let own = messages
            .iter()
            .filter(is_own)
            .map(|pair| pair.map(Target::Message));
        let types: Vec<_> = own
            .chain(enums)
            .chain(imported_types(files, matches))
            .collect();
        let mut diff = Self::of_types(pools, messages, &types, replaced);
        diff.edited.retain(Edited::has_same_name);
        diff.renamed.extend(
            matches
                .renamed
                .and_then(|it| Edited::new(pools, it.pair.map(Target::Message).into())),
        );
        for (old, new) in matches
            .services
            .iter()
            .filter_map(|(old, new)| Some((*old, (*new)?)))
        {
            diff.kept.push(OldNew { old, new }.map(ElementId::Service));
        }
        (diff.files, diff.moved) = files::pair(files, &diff.kept);
        let methods = matches.methods.iter().copied().map(OldNew::from);
        diff.kept.extend(methods.clone());
        diff.altered
            .extend(methods.filter(|at| is_altered(pools, *at)));

        diff.added = successors::added(files, &diff.kept);
        diff.removed = successors::removed(files, matches, &diff.added);
        let successors: HashSet<_> = diff
            .removed
            .iter()
            .filter_map(|(_, instead)| *instead)
            .collect();
        diff.added.retain(|it| !successors.contains(it));
        diff
    }

    /// Compares two root messages, whatever their names are, and the types that they reach.
    pub fn of_roots(schemas: OldNew<&'p Schema>) -> Self {
        let (pools, roots) = (schemas.map(|it| &**it.pool()), schemas.map(Schema::root));
        let mut types = reached_types(pools, roots.map(|root| vec![root]));
        types.retain(|pair| pair.new != Target::Message(roots.new));
        types.insert(0, roots.map(Target::Message));
        let messages: Vec<_> = types
            .iter()
            .filter_map(|pair| pair.map(Target::message).both())
            .collect();
        types.retain(|pair| {
            pair.map(Target::message)
                .both()
                .is_none_or(|it| !pools.new.is_incomplete(it.new))
        });

        let replaced = replaced_by_fields(pools, &messages, &types);
        let OldNew { old, new } = roots.map(ElementId::Message);
        let removed = Vec::from_iter(
            (schemas.old.root_name() != schemas.new.root_name()).then_some((old, Some(new))),
        );
        Self {
            has_root: true,
            removed,
            ..Self::of_types(pools, messages, &types, replaced)
        }
    }

    fn of_types(
        pools: PoolPair<'p>,
        messages: Messages,
        types: &[Types],
        replaced: Vec<Replaced>,
    ) -> Self {
        let edit = |pair: &OldNew<Target>| Edited::new(pools, *pair);
        let (mut kept, mut altered, mut edited) =
            (Vec::with_capacity(types.len()), Vec::new(), Vec::new());
        for pair in types {
            let at = pair.map(ElementId::from_target).both();
            kept.extend(at);
            altered.extend(at.filter(|at| is_altered(pools, *at)));
            edited.extend(edit(pair));
        }
        Self {
            pools,
            has_root: false,
            messages,
            kept,
            altered,
            edited,
            renamed: renamed_types(pools, &replaced)
                .iter()
                .filter_map(edit)
                .collect(),
            substitutes: substitutes(pools, &replaced)
                .iter()
                .filter_map(edit)
                .collect(),
            replaced,
            files: Vec::new(),
            moved: Vec::new(),
            added: Vec::new(),
            removed: Vec::new(),
            memory: Memory::default(),
        }
    }

    /// The messages among [`Self::altered`].
    pub fn altered_messages(&self) -> impl Iterator<Item = OldNew<MessageId>> {
        let message = |at| {
            if let ElementId::Message(id) = at {
                Some(id)
            } else {
                None
            }
        };
        self.altered
            .iter()
            .filter_map(move |pair| pair.map(message).both())
    }

    /// All pairs of types in which the rules for fields may differ.
    pub fn with_substitutes(&self) -> impl Iterator<Item = &Edited<'p>> {
        self.edited
            .iter()
            .chain(&self.renamed)
            .chain(&self.substitutes)
    }

    /// All new declarations, including members.
    pub fn additions(&self) -> impl Iterator<Item = ElementId> {
        let members = self
            .edited
            .iter()
            .flat_map(|it| &it.added)
            .map(|member| member.id);
        self.added.iter().copied().chain(members)
    }

    /// Adds what earlier versions say about the new members.
    #[must_use]
    pub fn with_memory(self, earlier: impl FnOnce() -> Vec<Earlier>) -> Self {
        Self {
            memory: Memory::new(self.edited.iter().chain(&self.renamed), earlier),
            ..self
        }
    }
}

fn is_altered(pools: OldNew<&Pool>, at: OldNew<ElementId>) -> bool {
    let options = pools
        .zip(at)
        .map(|(pool, at)| pool.options(at).as_written());
    options.old != options.new
        || match (at.old, at.new) {
            (ElementId::Enum(old), ElementId::Enum(new)) => {
                pools.old[old].name != pools.new[new].name
            }
            (ElementId::Message(old), ElementId::Message(new)) => {
                let OldNew { old, new } = pools.get(OldNew { old, new });
                let has_oneofs = [old, new]
                    .iter()
                    .any(|it| it.oneofs.first().is_some_and(|it| !it.synthetic));
                old.name != new.name || old.extension_ranges != new.extension_ranges || has_oneofs
            }
            _ => false,
        }
}

/// The fields of paired messages whose types are not paired. `types` has at least the pairs of enums.
fn replaced_by_fields(
    pools: PoolPair<'_>,
    messages: &[OldNew<MessageId>],
    types: &[Types],
) -> Vec<Replaced> {
    let mut predecessors = vec![None; pools.new.messages.len()];
    for pair in messages {
        predecessors[pair.new.0 as usize] = Some(pair.old);
    }
    let enums: HashSet<_> = types.iter().collect();
    let is_replaced = |types: &OldNew<Target>| match (types.old, types.new) {
        (Target::Message(was), Target::Message(is)) => predecessors[is.0 as usize] != Some(was),
        (Target::Enum(_), Target::Enum(_)) => !enums.contains(types),
        _ => false,
    };
    let mut replaced = Vec::new();
    for pair in messages {
        let OldNew { old, new } = pools.get(*pair);
        for (at, field) in new
            .fields
            .iter()
            .enumerate()
            .filter(|(_, field)| field.target != Target::Scalar)
        {
            let Some(was) = old.position(field.number) else {
                continue;
            };
            let types = pools
                .zip([&old.fields[was], field].into())
                .map(|(pool, it)| pool.used_type(it));
            if is_replaced(&types) {
                let field = |(id, at)| ElementId::Field(id, to_u32(at), Aspect::Type);
                replaced.push((pair.zip(OldNew { old: was, new: at }).map(field), types));
            }
        }
    }
    replaced
}

/// The pairs of replaced messages in which the new one has rules for its fields, up to [`MAX_SUBSTITUTED`].
fn substitutes(pools: PoolPair<'_>, replaced: &[Replaced]) -> Vec<Types> {
    let mut total = 0;
    let has_rules = |types: &Types| {
        let Some(OldNew { old, new }) = types.map(Target::message).both().map(|it| pools.get(it))
        else {
            return false;
        };
        total += old.fields.len() + new.fields.len();
        let is_other = old.name != new.name && !pools.old[old.file].is_broken;
        total < MAX_SUBSTITUTED && is_other && new.fields.iter().any(Field::has_rules)
    };
    replaced
        .iter()
        .map(|(_, types)| *types)
        .unique()
        .filter(has_rules)
        .collect()
}

/// The replaced types that no longer exist, with replacements that did not exist before. Each type is in one pair at most.
fn renamed_types(pools: PoolPair<'_>, replaced: &[Replaced]) -> Vec<Types> {
    if replaced.is_empty() {
        return Vec::new();
    }
    let mut taken: OldNew<HashSet<&str>> = pools.map(|pool| pool.type_names().collect());
    let is_renamed = |types: &Types| {
        taken.new.insert(pools.names(*types).old) && taken.old.insert(pools.names(*types).new)
    };
    replaced
        .iter()
        .map(|(_, types)| *types)
        .filter(is_renamed)
        .collect()
}

/// The types that the files use from other files of the project.
fn imported_types(files: OldNew<&FileSet>, matches: &Matches) -> Vec<OldNew<Target>> {
    let is_imported = |files: &FileSet, id: FileId| {
        let file = &files.pool()[id];
        let is_project = || {
            files
                .path(id)
                .is_some_and(|path| !is_test_or_third_party(path, &file.package))
        };
        !files.is_own(id) && !file.is_broken && !file.is_well_known() && is_project()
    };
    let pools = files.map(|files| &**files.pool());
    if !pools.old.file_ids().any(|id| is_imported(files.old, id)) {
        return Vec::new();
    }
    let starts = [0, 1].map(|side| {
        matches
            .starts
            .iter()
            .map(|start| start.pair[side])
            .collect()
    });
    let mut types = reached_types(pools, starts.into());
    let file = |(pool, it): (&Pool, Target)| Some(pool.file(ElementId::from_target(it)?));
    // Other files may have unrelated copies.
    let is_same = |OldNew { old, new }: OldNew<FileId>| {
        pools.old[old].name == pools.new[new].name
            && is_imported(files.old, old)
            && is_imported(files.new, new)
    };
    types.retain(|types| pools.zip(*types).map(file).both().is_some_and(is_same));
    types
}

/// The messages and enums that some messages reach in both versions, paired by their full names.
fn reached_types(pools: OldNew<&Pool>, starts: OldNew<Vec<MessageId>>) -> Vec<OldNew<Target>> {
    let OldNew { old, new } = pools
        .zip(starts)
        .map(|(pool, starts)| pool.reachable_types(starts));
    let key = |pool, target| {
        (
            Pool::target_name(pool, target),
            matches!(target, Target::Enum(_)),
        )
    };
    let by_name: HashMap<_, Target> = old.into_iter().map(|it| (key(pools.old, it), it)).collect();
    new.into_iter()
        .filter_map(|new| {
            Some(OldNew {
                old: *by_name.get(&key(pools.new, new))?,
                new,
            })
        })
        .collect()
}
