//! Hands the changes of a diff to the rules, so that each is handled and none is dropped.

use std::mem;

use foldhash::{HashMap, HashSet};

use super::leftovers::AvroLeftovers;
use super::node::AvroNode;
use super::rename_help::RenameHelp;
use super::{displaced_fields, unneeded_defaults};
use crate::lang::avro::diff::{AvroDiff, AvroFieldRename};
use crate::lang::avro::matching::AvroMatching;
use crate::lang::avro::resolve::{
    AvroEncoding, AvroReading, ChangeKey, Problem, ProblemKind, Trigger,
};
use crate::lang::avro::schema::AvroSchema;
use crate::model::{Change, Direction, OldNew, Property, Violation, WriterReader};

/// Makes violations, and remembers which changes they cover.
pub(in crate::lang::avro) struct AvroCollector<'a> {
    schemas: OldNew<&'a AvroSchema>,
    diff: &'a AvroDiff,
    /// The changes of declarations that both versions have, until their key is handled. A key has
    /// several changes if a type took the place of several others.
    by_key: HashMap<ChangeKey, Vec<AvroChangeId>>,
    handled: HashSet<AvroChangeId>,
}

/// The index of an edit in the diff, and that of one of its changes.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct AvroChangeId {
    edit: usize,
    change: usize,
}

impl<'a> AvroCollector<'a> {
    pub(in crate::lang::avro) fn new(schemas: OldNew<&'a AvroSchema>, diff: &'a AvroDiff) -> Self {
        let mut by_key: HashMap<ChangeKey, Vec<AvroChangeId>> = HashMap::default();
        for (edit_index, edit) in diff.edits.iter().enumerate() {
            let Some(declarations) = edit.declarations.both() else {
                continue;
            };
            for (change_index, change) in edit.changes.iter().enumerate() {
                let key = ChangeKey::new(declarations.new, change.property.clone());
                by_key.entry(key).or_default().push(AvroChangeId {
                    edit: edit_index,
                    change: change_index,
                });
            }
        }

        Self {
            schemas,
            diff,
            by_key,
            handled: HashSet::default(),
        }
    }

    /// Turns the problems of a reader into violations, and gives each the changes that cause it.
    ///
    /// What Avro's own check rejects comes first, and then the rest. Both groups are in the order
    /// of the new version's text.
    pub(in crate::lang::avro) fn handle_reading(
        &mut self,
        reading: AvroReading,
        direction: Direction,
        encoding: AvroEncoding,
    ) -> Vec<Violation<AvroNode>> {
        let mut problems = self.problems_with_renames(reading, direction);
        problems.sort_by_key(|(problem, _)| (!problem.kind.is_rejected(), problem.offsets.new));

        let mut violations = Vec::with_capacity(problems.len());
        for (mut problem, rename) in problems {
            let help = rename.map(|rename| RenameHelp::new(rename, encoding));
            let causes = mem::take(&mut problem.causes);
            let mut violation = problem.into_violation(help);
            for key in &causes {
                self.give_changes(key, &mut violation);
            }
            violations.push(violation);
        }
        violations
    }

    /// Returns the problems of a reader, including lost values, each with the rename that causes it.
    fn problems_with_renames(
        &mut self,
        reading: AvroReading,
        direction: Direction,
    ) -> Vec<(Problem, Option<&'a AvroFieldRename>)> {
        let failing: HashSet<_> = reading
            .problems
            .iter()
            .filter_map(field_without_default)
            .collect();
        let mut renames_by_field = HashMap::default();
        let mut lost = Vec::new();
        for rename in &self.diff.renamed_fields {
            if !reading.leaves_unmatched(WriterReader::from_versions(rename.fields, direction)) {
                continue;
            }
            let problem = self.lost_values_problem(rename, direction);
            let field = reader_offset(&problem);
            renames_by_field.extend(field.map(|field| (field, rename)));

            // If the reader fails on the field, a second error would add nothing.
            if !(rename.has_alias() && field.is_some_and(|field| failing.contains(&field))) {
                self.mark_names_as_handled(rename);
                lost.push((problem, Some(rename)));
            }
        }

        let mut problems = Vec::new();
        for problem in reading.problems {
            let rename =
                field_without_default(&problem).and_then(|field| renames_by_field.get(&field));
            problems.push((problem, rename.copied()));
        }
        problems.extend(lost);
        problems
    }

    /// Returns the violations that are not about reading, in the order of the new version's text.
    /// After them, no change is left without a violation.
    pub(in crate::lang::avro) fn handle_rest(
        mut self,
        matching: &AvroMatching<'_>,
    ) -> Vec<Violation<AvroNode>> {
        let mut violations = displaced_fields::find(matching);
        for (key, mut violation) in unneeded_defaults::find(self.schemas) {
            self.give_changes(&key, &mut violation);
            violations.push(violation);
        }
        violations.extend(self.handle_leftovers());

        violations.sort_by_key(|violation| violation.node.offsets.new);
        violations
    }

    /// Returns one violation for each change that no other violation has.
    fn handle_leftovers(&self) -> Vec<Violation<AvroNode>> {
        let mut violations = Vec::new();
        let mut leftovers = AvroLeftovers::new(self.schemas);
        for (edit_index, edit) in self.diff.edits.iter().enumerate() {
            for (change_index, change) in edit.changes.iter().enumerate() {
                let id = AvroChangeId {
                    edit: edit_index,
                    change: change_index,
                };
                if !self.handled.contains(&id) {
                    let cause = leftovers.cause(edit, change);
                    let changes = vec![change.clone()];
                    violations.push(cause.violation(edit.element.clone(), changes, edit.offsets));
                }
            }
        }
        violations
    }

    /// Keeps the old and the new name of a renamed field from being reported once more.
    fn mark_names_as_handled(&mut self, rename: &AvroFieldRename) {
        // If the name of a field changes, comes or goes, that is the first change of its edit.
        let OldNew { old, new } = rename.edits.map(|edit| AvroChangeId { edit, change: 0 });
        self.handled.extend([old, new]);
    }

    /// Returns the problem that the values of a renamed field are lost.
    fn lost_values_problem(&self, rename: &AvroFieldRename, direction: Direction) -> Problem {
        let edits = rename.edits.map(|index| &self.diff.edits[index]);
        Problem {
            kind: if rename.has_alias() {
                ProblemKind::AliasedField
            } else {
                ProblemKind::RenamedField
            },
            element: edits.new.element.clone(),
            change: Change::new(Property::Name, rename.names.as_ref()),
            offsets: OldNew {
                old: edits.old.offsets.old,
                new: edits.new.offsets.new,
            },
            direction,
            causes: Vec::new(),
            trigger: Trigger::lost_field(WriterReader::from_versions(rename.fields, direction)),
        }
    }

    /// Gives the changes with this key to a violation, unless an earlier violation has them.
    fn give_changes(&mut self, key: &ChangeKey, violation: &mut Violation<AvroNode>) {
        for id in self.by_key.remove(key).unwrap_or_default() {
            self.handled.insert(id);

            let edit = &self.diff.edits[id.edit];
            let change = &edit.changes[id.change];

            // The violation may have been made with this very change, which it should not list
            // twice.
            let own_change = violation.changes.first();
            if own_change.is_some_and(|own_change| own_change.values == change.values) {
                continue;
            }
            violation
                .changes
                .push(if edit.element == violation.element {
                    change.clone()
                } else {
                    change.inside(edit.element.clone())
                });
        }
    }
}

/// Returns the offset of the reader's field, if the problem is that it has no usable default.
fn field_without_default(problem: &Problem) -> Option<usize> {
    match problem.kind {
        ProblemKind::MissingDefault
        | ProblemKind::InvalidDefault
        | ProblemKind::UnusableDefault => reader_offset(problem),
        _ => None,
    }
}

fn reader_offset(problem: &Problem) -> Option<usize> {
    WriterReader::from_versions(problem.offsets, problem.direction).reader
}
