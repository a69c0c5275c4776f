//! Finds the fields and symbols that only one version has, and the defaults that common libraries
//! cannot use.
//!
//! The two belong together, because a reader needs the default of a field exactly if the writer
//! lacks that field.

use std::collections::{BTreeMap, HashSet};

use super::name_or_empty;
use crate::avro::defaults::{DefaultChecker, DefaultCriterion};
use crate::avro::resolve::problem::{AvroMember, MAX_PROBLEMS, Problem, ProblemKind};
use crate::avro::schema::{AvroSchema, AvroType};
use crate::model::{Direction, OldNew, WriterReader};
use crate::wording::simple_name;

/// Unusable defaults matter more than added and removed members, so they are reported until there
/// are this many problems in all. That leaves room for them if both sides have reached their limit.
const MAX_PROBLEMS_WITH_DEFAULTS: usize = 3 * MAX_PROBLEMS;

/// Returns the added and removed members in pairs of records and enums, and the unusable defaults.
///
/// A field that one of the `earlier_problems` calls renamed is neither added nor removed.
pub(super) fn problems(
    schemas: WriterReader<&AvroSchema>,
    pairs: &[WriterReader<&AvroType>],
    earlier_problems: &[Problem],
    direction: Direction,
) -> Vec<Problem> {
    let unusable = schemas.map(unusable_defaults);

    let mut edits = MemberEdits {
        direction,
        renamed_offsets: renamed_field_offsets(earlier_problems, direction),
        unusable_in_reader: &unusable.reader,
        counts: WriterReader::default(),
        problems: Vec::new(),
    };
    for &types in pairs {
        edits.add_writer_only_members(types);
        edits.add_reader_only_members(types);
    }

    let mut problems = edits.problems;
    problems.extend(new_unusable_defaults(
        &unusable.versions(direction),
        direction,
    ));
    problems
}

/// Returns the offsets of the fields that some problem calls renamed, in each schema.
fn renamed_field_offsets(
    problems: &[Problem],
    direction: Direction,
) -> WriterReader<HashSet<usize>> {
    let mut renamed: WriterReader<HashSet<usize>> = WriterReader::default();
    for problem in problems {
        if problem.kind == ProblemKind::RenamedField {
            let offsets = WriterReader::from_versions(problem.offsets, direction);
            renamed.writer.extend(offsets.writer);
            renamed.reader.extend(offsets.reader);
        }
    }
    renamed
}

/// Collects the problems for the fields and symbols that only one side has.
struct MemberEdits<'a> {
    direction: Direction,
    /// The offsets of the fields that have been reported as renamed.
    renamed_offsets: WriterReader<HashSet<usize>>,
    /// The reader's fields whose defaults common libraries cannot use, with the default's offset.
    unusable_in_reader: &'a BTreeMap<AvroFieldName<'a>, usize>,
    /// How many members of each side have been reported as added or removed. Each side has a limit
    /// of its own, so that many additions do not crowd out the removals, or the other way around.
    counts: WriterReader<usize>,
    problems: Vec<Problem>,
}

impl MemberEdits<'_> {
    /// Reports the fields or symbols of the writer's type that the reader's type lacks.
    fn add_writer_only_members(&mut self, types: WriterReader<&AvroType>) {
        for member in members_missing_from(types.writer, types.reader) {
            let is_renamed = self.renamed_offsets.writer.contains(&member.offset);
            if is_renamed || self.counts.writer >= MAX_PROBLEMS {
                continue;
            }
            self.counts.writer += 1;

            let kind = match self.direction {
                Direction::Backward => ProblemKind::Removed(member.kind),
                Direction::Forward => ProblemKind::Added(member.kind),
            };
            self.report_writer_member(kind, types, &member);
        }
    }

    /// Reports the fields or symbols of the reader's type that the writer's type lacks.
    fn add_reader_only_members(&mut self, types: WriterReader<&AvroType>) {
        for member in members_missing_from(types.reader, types.writer) {
            // The data lacks this field, so the reader depends on its default.
            let has_unusable_default = self.unusable_in_reader.contains_key(&AvroFieldName {
                record: name_or_empty(types.reader),
                field: member.name,
            });
            if has_unusable_default && self.problems.len() < MAX_PROBLEMS_WITH_DEFAULTS {
                self.report_reader_member(ProblemKind::UnusableDefault, types, &member);
                continue;
            }

            let is_renamed = self.renamed_offsets.reader.contains(&member.offset);
            if is_renamed || self.counts.reader >= MAX_PROBLEMS {
                continue;
            }
            if !has_unusable_default {
                self.counts.reader += 1;
            }

            let kind = match self.direction {
                Direction::Backward => ProblemKind::Added(member.kind),
                Direction::Forward => ProblemKind::Removed(member.kind),
            };
            self.report_reader_member(kind, types, &member);
        }
    }

    /// Adds a problem for a member that only the writer's record or enum has.
    fn report_writer_member(
        &mut self,
        kind: ProblemKind,
        owners: WriterReader<&AvroType>,
        member: &DeclaredMember<'_>,
    ) {
        let element = member.full_name(owners.in_new_version(self.direction));
        let values = WriterReader {
            writer: "present",
            reader: "absent",
        };
        let offsets = WriterReader {
            writer: member.offset,
            reader: owners.reader.offset,
        };
        let problem = Problem::new(kind, element, values, offsets, self.direction);
        self.problems.push(problem);
    }

    /// Adds a problem for a member that only the reader's record or enum has.
    fn report_reader_member(
        &mut self,
        kind: ProblemKind,
        owners: WriterReader<&AvroType>,
        member: &DeclaredMember<'_>,
    ) {
        let element = member.full_name(owners.in_new_version(self.direction));
        let values = WriterReader {
            writer: "absent",
            reader: "present",
        };
        let offsets = WriterReader {
            writer: owners.writer.offset,
            reader: member.offset,
        };
        let problem = Problem::new(kind, element, values, offsets, self.direction);
        self.problems.push(problem);
    }
}

/// A field of a record, or a symbol of an enum.
struct DeclaredMember<'a> {
    kind: AvroMember,
    name: &'a str,
    /// The byte offset of a field. For a symbol, it is that of its enum.
    offset: usize,
}

impl DeclaredMember<'_> {
    /// Returns the name of the member within a record or enum, such as `shop.Order.amount`.
    fn full_name(&self, owner: &AvroType) -> String {
        format!("{}.{}", name_or_empty(owner), self.name)
    }
}

/// Returns the fields or symbols of `owner` that `other` lacks.
fn members_missing_from<'a>(
    owner: &'a AvroType,
    other: &'a AvroType,
) -> impl Iterator<Item = DeclaredMember<'a>> {
    let other_names: HashSet<&str> = members(other).map(|member| member.name).collect();
    members(owner).filter(move |member| !other_names.contains(member.name))
}

/// Returns the fields of a record, or the symbols of an enum. Other types have no members.
fn members(owner: &AvroType) -> impl Iterator<Item = DeclaredMember<'_>> {
    let fields = owner.kind.fields().iter().map(|field| DeclaredMember {
        kind: AvroMember::Field,
        name: &field.name,
        offset: field.offset,
    });
    let symbols = owner.kind.symbols().iter().map(|symbol| DeclaredMember {
        kind: AvroMember::Symbol,
        name: symbol,
        offset: owner.offset,
    });
    fields.chain(symbols)
}

/// Identifies a field within a schema.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct AvroFieldName<'a> {
    /// The full name of its record.
    record: &'a str,
    field: &'a str,
}

impl AvroFieldName<'_> {
    /// Returns a name such as `Order.amount`, which stays the same if the namespace changes.
    fn without_namespace(&self) -> String {
        format!("{}.{}", simple_name(self.record), self.field)
    }
}

/// Returns the fields whose defaults do not fit their type, or the first member of their union,
/// each with the byte offset of the default.
fn unusable_defaults(schema: &AvroSchema) -> BTreeMap<AvroFieldName<'_>, usize> {
    let mut checker = DefaultChecker::new(schema, DefaultCriterion::Portable);
    let mut unusable = BTreeMap::new();
    for record in &schema.types {
        for field in record.kind.fields() {
            if let Some(default) = &field.default
                && !checker.is_valid(default, field.type_id)
            {
                let name = AvroFieldName {
                    record: name_or_empty(record),
                    field: &field.name,
                };
                unusable.insert(name, default.offset);
            }
        }
    }
    unusable
}

/// Returns a problem for each unusable default in the new version, unless the same field had one in
/// the old version already.
fn new_unusable_defaults(
    unusable: &OldNew<BTreeMap<AvroFieldName<'_>, usize>>,
    direction: Direction,
) -> Vec<Problem> {
    let old_names: HashSet<String> = unusable
        .old
        .keys()
        .map(AvroFieldName::without_namespace)
        .collect();
    let new_defaults = unusable
        .new
        .iter()
        .filter(|(name, _)| !old_names.contains(&name.without_namespace()));

    let mut problems = Vec::new();
    for (name, &default_offset) in new_defaults.take(MAX_PROBLEMS) {
        problems.push(Problem {
            kind: ProblemKind::UnneededDefault,
            element: format!("{}.{}", name.record, name.field),
            values: OldNew {
                old: String::new(),
                new: String::new(),
            },
            offsets: OldNew {
                old: None,
                new: Some(default_offset),
            },
            direction,
        });
    }
    problems
}
