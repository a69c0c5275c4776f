//! Assigns the changes in a diff to rules, ensuring that none is dropped.

use std::mem;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::generated_code::{self, GeneratedCode};
use super::leftovers::AvroLeftovers;
use super::node::AvroNode;
use super::switches::{self, FieldsByTypes, SwitchedFields};
use super::{displaced_fields, moves, unneeded_defaults};
use crate::lang::avro::compare::diff::{AvroDiff, AvroFieldRename};
use crate::lang::avro::compare::matching::AvroMatching;
use crate::lang::avro::compiler::TypeId;
use crate::lang::avro::readability::{
    AvroReading, ChangeKey, Problem, ProblemKind, ResolutionFailure, Trigger,
};
use crate::model::rules::generated_code_changed;
use crate::model::{Change, Direction, OldNew, Property, Rule, Violation, WriterReader};
use crate::wording::short_hash;

/// Creates violations and tracks which changes they cover.
pub struct AvroCollector<'a> {
    matching: &'a AvroMatching<'a>,
    diff: &'a AvroDiff,
    /// Unhandled changes to declarations that exist in both versions. A key maps to several changes
    /// if fields switched to one type from several others.
    by_key: HashMap<ChangeKey, Vec<AvroChangeId>>,
    handled: HashSet<AvroChangeId>,
    is_enforced: &'a dyn Fn(&Rule) -> bool,
    /// The changes that alter generated code, and that no other rule has failed yet. Empty unless
    /// `GENERATED_CODE_CHANGED` is enforced.
    code_changes: HashSet<AvroChangeId>,
    /// The fields that switched to another type, according to the latest reading. The remaining changes have
    /// no direction, so any reading serves for them.
    switched_fields: Arc<FieldsByTypes>,
}

/// Identifies a change by its edit index and its index within that edit.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct AvroChangeId {
    edit: usize,
    change: usize,
}

impl<'a> AvroCollector<'a> {
    pub fn new(
        matching: &'a AvroMatching<'a>,
        diff: &'a AvroDiff,
        is_enforced: &'a dyn Fn(&Rule) -> bool,
    ) -> Self {
        let code = is_enforced(&generated_code_changed::RULE).then(|| GeneratedCode::new(matching));
        let mut code_changes = HashSet::default();
        let mut by_key: HashMap<ChangeKey, Vec<AvroChangeId>> = HashMap::default();
        for (edit_index, edit) in diff.edits.iter().enumerate() {
            let Some(declarations) = edit.declarations.both() else {
                continue;
            };
            let in_code = code
                .as_ref()
                .map_or_else(Vec::new, |code| code.affected_properties(edit));
            for (change_index, change) in edit.changes.iter().enumerate() {
                let id = AvroChangeId {
                    edit: edit_index,
                    change: change_index,
                };
                let key = ChangeKey::new(declarations.new, change.property.clone());
                by_key.entry(key).or_default().push(id);
                if in_code.contains(&change.property) {
                    code_changes.insert(id);
                }
            }
        }

        Self {
            matching,
            diff,
            by_key,
            handled: HashSet::default(),
            is_enforced,
            code_changes,
            switched_fields: Arc::default(),
        }
    }

    /// Turns read problems into violations and attaches the changes that caused them.
    ///
    /// Problems rejected by Avro's own check come first. Within each group, violations follow the
    /// new version's source order.
    pub fn handle_reading(
        &mut self,
        reading: AvroReading,
        direction: Direction,
    ) -> Vec<Violation<AvroNode>> {
        let fields = switches::by_types(&reading.field_uses, self.matching.schemas);
        self.switched_fields = Arc::new(fields);

        let mut problems = self.problems_with_renames(reading, direction);
        problems.sort_by_key(|(problem, _)| (!problem.kind.is_rejected(), problem.offsets.new));

        let mut violations = Vec::with_capacity(problems.len());
        for (mut problem, rename) in problems {
            let causes = mem::take(&mut problem.causes);
            let owners = problem.owners.map(|ids| ids.versions(direction));
            // A record that is confused with another member of its union has no owners, but the union's field does.
            let types = owners.or(problem.enclosing_records());
            let mut violation = self.problem_violation(problem, rename);
            for key in &causes {
                self.give_changes(key, &mut violation);
            }
            if let Some(rename) = rename {
                self.give_code_change(name_changes(rename).new, &mut violation);
            }
            self.give_switch(owners, &mut violation);
            violation.node.switch = types.and_then(|ids| self.fields_leading_to(ids));
            violations.push(violation);
        }
        violations
    }

    /// Creates the violation for a problem. Readers only see that two types have different names. Whether that
    /// is a rename depends on the rest of the two versions.
    fn problem_violation(
        &self,
        mut problem: Problem,
        rename: Option<&AvroFieldRename>,
    ) -> Violation<AvroNode> {
        use ProblemKind::{RenamedNamespace, RenamedRecord};
        if let (RenamedRecord | RenamedNamespace, Some(ids)) = (problem.kind, problem.owners)
            && let Some(change) = self.matching.switch(ids.versions(problem.direction))
        {
            problem.element = change.texts().new.into();
            problem.change = change;
        }
        let precondition = self.precondition(&problem);
        let mut violation = problem.into_violation(rename);
        violation.changes.extend(precondition);
        violation
    }

    /// Returns what an accepted break must also match, even if it is unchanged.
    fn precondition(&self, problem: &Problem) -> Option<Change> {
        let schemas = self.matching.schemas;
        match problem.kind {
            // Accepting that a removed symbol is read as one default must not accept any other.
            ProblemKind::ReplacedSymbol => {
                let enums = schemas.types(problem.owners?.versions(problem.direction));
                let defaults = enums.map(|owner| owner.kind.default_symbol());
                Some(Change::optional(Property::Default, defaults).inside(enums.new.label().into()))
            }
            // The comparison ended here, so any later break of the schema would yield this same problem.
            ProblemKind::Unresolvable(reason) if reason != ResolutionFailure::Endless => {
                let hash = short_hash(schemas.new.to_json());
                let content = Change::new(Property::Content, OldNew::from([&hash, &hash]));
                Some(content.inside(schemas.top_level_name()))
            }
            _ => None,
        }
    }

    /// Adds the change that says that a violation's `owners` are two different types, if they are.
    fn give_switch(&self, owners: Option<OldNew<TypeId>>, violation: &mut Violation<AvroNode>) {
        if let Some(change) = owners.and_then(|ids| self.matching.switch(ids))
            && !violation.changes.contains(&change)
        {
            violation.changes.push(change);
        }
    }

    /// Returns the fields that lead to two `types` with different names, if there are any.
    fn fields_leading_to(&self, types: OldNew<TypeId>) -> Option<SwitchedFields> {
        let fields = &self.switched_fields;
        fields.contains_key(&types).then(|| SwitchedFields {
            types,
            is_rename: self.matching.switch(types).is_none(),
            fields: Arc::clone(fields),
        })
    }

    /// Returns all read problems, including lost values, each with the rename that caused it, if
    /// any.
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

            // Don't report lost values for an aliased field that the reader already fails on. A
            // second error would add nothing.
            if !(rename.has_alias() && field.is_some_and(|field| failing.contains(&field))) {
                let OldNew { old, new } = name_changes(rename);
                self.handled.extend([old, new]);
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

    /// Returns the violations unrelated to reading, in the new version's source order. These cover
    /// all remaining changes.
    pub fn handle_rest(mut self) -> Vec<Violation<AvroNode>> {
        let mut violations = displaced_fields::find(self.matching);
        violations.extend(moves::find(self.matching.schemas, self.diff));
        for (key, mut violation) in unneeded_defaults::find(self.matching.schemas) {
            self.give_changes(&key, &mut violation);
            violations.push(violation);
        }
        violations.extend(self.handle_leftovers());

        violations.sort_by_key(|violation| violation.node.offsets.new);
        violations
    }

    /// Returns one violation for each change that is unhandled, or that only fails for its generated code.
    fn handle_leftovers(&self) -> Vec<Violation<AvroNode>> {
        let mut violations = Vec::new();
        let mut leftovers = AvroLeftovers::new(self.matching.schemas);
        for (edit_index, edit) in self.diff.edits.iter().enumerate() {
            let owners = self.diff.owners.get(&edit_index).copied();
            for (change_index, change) in edit.changes.iter().enumerate() {
                let id = AvroChangeId {
                    edit: edit_index,
                    change: change_index,
                };
                let mut violation = if self.code_changes.contains(&id) {
                    generated_code::violation(edit, change)
                } else if self.handled.contains(&id) {
                    continue;
                } else {
                    let cause = leftovers.cause(edit, change);
                    cause.violation(edit.element.clone(), vec![change.clone()], edit.offsets)
                };
                self.give_switch(owners, &mut violation);
                violation.node.switch = owners.and_then(|ids| self.fields_leading_to(ids));
                violations.push(violation);
            }
        }
        violations
    }

    /// Creates the problem for a renamed field whose values are lost.
    fn lost_values_problem(&self, rename: &AvroFieldRename, direction: Direction) -> Problem {
        let edits = rename.edits.map(|index| &self.diff.edits[index]);
        let owners = self.diff.owners[&rename.edits.new];
        Problem {
            kind: if rename.has_alias() {
                ProblemKind::AliasedField
            } else {
                ProblemKind::RenamedField
            },
            element: edits.new.element.clone(),
            change: Change::new(Property::Name, rename.names.as_ref()),
            owners: Some(WriterReader::from_versions(owners, direction)),
            read_as: None,
            offsets: OldNew {
                old: edits.old.offsets.old,
                new: edits.new.offsets.new,
            },
            direction,
            causes: Vec::new(),
            trigger: Trigger::lost_field(WriterReader::from_versions(rename.fields, direction)),
        }
    }

    /// Attaches the changes for `key` to a violation, unless they were already handled.
    fn give_changes(&mut self, key: &ChangeKey, violation: &mut Violation<AvroNode>) {
        for id in self.by_key.remove(key).unwrap_or_default() {
            self.handled.insert(id);
            self.give_code_change(id, violation);

            let edit = &self.diff.edits[id.edit];
            let change = &edit.changes[id.change];

            // Avoid a duplicate if the violation was created from this same change. A field that switched to
            // another type is always listed, so that accepting it accepts no other field.
            let is_own = |first: &Change| {
                first.values == change.values
                    && (first.property != Property::UsedType || edit.element == violation.element)
            };
            if violation.changes.first().is_some_and(is_own) {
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

    /// Leaves a change of generated code to `violation` if that fails the check, so that one edit is one
    /// error. A mere warning must not hide the change.
    fn give_code_change(&mut self, id: AvroChangeId, violation: &mut Violation<AvroNode>) {
        if (self.is_enforced)(violation.rule) {
            violation.node.fails_for_generated_code |= self.code_changes.remove(&id);
        }
    }
}

/// Returns the changes that remove a renamed field's old name and add its new one.
fn name_changes(rename: &AvroFieldRename) -> OldNew<AvroChangeId> {
    // A field's rename, addition or removal is always the first change in its edit.
    rename.edits.map(|edit| AvroChangeId { edit, change: 0 })
}

/// Returns the offset of the reader's field if the problem is a missing or unusable default.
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
