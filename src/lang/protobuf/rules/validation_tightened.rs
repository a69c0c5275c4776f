//! Validation rejects a previously valid value. A change with no known counterexample is reported
//! as `OPTION_CHANGED` instead.
//!
//! See `VALIDATION_TIGHTENED.md` for the user documentation.

use std::cell::OnceCell;

use foldhash::{HashMap, HashSet};

use super::field_behavior_changed::harm_of_requiring;
use super::option_changed;
use super::prelude::*;
use crate::compiler::descriptor::options::Behaviors;
use crate::lang::protobuf::annotations::options::OptionMeaning;
use crate::lang::protobuf::annotations::validation::{self, Proof, Strictness, Validator};
use crate::lang::protobuf::compare::diff::TypeDiff;
use crate::model::to_u32;
use crate::wording;

pub static RULE: Rule = rule!(
    VALIDATION_TIGHTENED,
    Risk | Loss,
    "validation rejects previously valid values"
);

/// Reports messages, fields and oneofs whose validation provably rejects a previously valid value.
/// Undecided cases are reported as `OPTION_CHANGED`.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    if !violations.wants(&RULE) && !violations.wants(&option_changed::RULE) {
        return;
    }

    let mut check = ValidationCheck {
        diff,
        violations,
        validator: Validator::new(diff.pools),
        in_requests: OnceCell::new(),
        validated: HashMap::default(),
    };
    for types in diff.all_type_diffs() {
        let owners = types.members.as_ref().map(|members| members.owner);
        if let Some(messages) = owners.map(ElementId::message).both() {
            for edit in &types.edits {
                check.check_edit(types, messages, edit);
            }
            check.check_oneofs(types, messages);
        }
    }
    check.check_enum_fields();
}

struct ValidationCheck<'c, 'a, 'r> {
    diff: &'c Diff<'a>,
    violations: &'c mut Collector<'r>,
    validator: Validator<'a>,
    /// The old version's types that are reachable from a request.
    in_requests: OnceCell<HashSet<Target>>,
    /// By the option of a library, the new version's types that it validates as part of a request.
    validated: HashMap<&'static str, HashSet<Target>>,
}

impl ValidationCheck<'_, '_, '_> {
    /// Compares the validation of an edited message or field, if either version of it has rules.
    fn check_edit(&mut self, types: &TypeDiff<'_>, messages: OldNew<MessageId>, edit: &Edit) {
        let pools = self.diff.pools;
        let declarations = edit.node.declarations;
        if !has_rules(pools.old, declarations.old) && !has_rules(pools.new, declarations.new) {
            return;
        }

        let strictness = match (declarations.old, declarations.new) {
            (Some(ElementId::Message(_)), _) if self.validator.requires_new_fields(messages) => {
                let strictness = self.validator.message(messages);
                return self.report_addition(
                    messages,
                    edit.node,
                    Some(edit),
                    strictness,
                    Behaviors::default(),
                );
            }
            (Some(ElementId::Message(_)), _) => self.validator.message(messages),
            (Some(old @ ElementId::Field(..)), Some(new)) => {
                self.validator.field(OldNew { old, new })
            }
            (None, Some(new @ ElementId::Field(..))) => {
                let strictness = self.validator.added_field(messages.old, new);
                let behaviors = pools.new.field(new).map(|field| field.behaviors);
                return self.report_addition(
                    messages,
                    edit.node,
                    Some(edit),
                    strictness,
                    behaviors.unwrap_or_default(),
                );
            }
            (Some(old @ ElementId::Field(..)), None) => {
                return self.check_removed_field(types.ids.old, edit, old);
            }
            _ => return,
        };
        self.report(edit.node, Some(edit), strictness);
    }

    /// Checks whether old servers require a removed request field, which new clients no longer
    /// send.
    fn check_removed_field(&mut self, owner: Target, edit: &Edit, field: ElementId) {
        if !self.is_in_request(owner) {
            return;
        }
        let strictness = self.validator.removed_field(field);
        for violation in self.violations_for(edit.node, Some(edit), strictness) {
            self.violations
                .add(violation.in_direction(Direction::Forward));
        }
    }

    /// Checks every oneof with rules in an edited message. Unedited oneofs are included, because
    /// removing a field makes a required oneof harder to satisfy.
    fn check_oneofs(&mut self, types: &TypeDiff<'_>, messages: OldNew<MessageId>) {
        let oneofs = &self.diff.pools.new[messages.new].oneofs;
        if oneofs.is_empty() || types.edits.is_empty() {
            return;
        }
        let edit_by_declaration: HashMap<Option<ElementId>, &Edit> = types
            .edits
            .iter()
            .map(|edit| (edit.node.declarations.new, edit))
            .collect();

        for (oneof, index) in oneofs.iter().zip(0..) {
            if !validation::has_rules(&oneof.options) {
                continue;
            }
            let id = ElementId::Oneof(messages.new, index);
            let edit = edit_by_declaration.get(&Some(id)).copied();
            let node = match edit {
                Some(edit) => edit.node,
                None => NodePair::inside(messages.map(ElementId::Message), OldNew::only_new(id)),
            };
            let strictness = self.validator.oneof(messages, index);
            let mut fields = self.diff.pools.new[messages.new].fields.iter();
            if fields.any(|field| {
                field.oneof == Some(index) && types.members.old.numbered(field.number).is_some()
            }) {
                self.report(node, edit, strictness);
            } else {
                self.report_addition(messages, node, edit, strictness, Behaviors::default());
            }
        }
    }

    /// Checks validated fields whose enum lost a number. With `defined_only`, even an unchanged
    /// field now rejects that number.
    fn check_enum_fields(&mut self) {
        let pools = self.diff.pools;
        let shrunk_enums: HashSet<Target> = self
            .diff
            .types
            .iter()
            .filter(|types| types.members.new.is_enum() && types.edits.iter().any(loses_number))
            .map(|types| types.ids.new)
            .collect();

        for &messages in &self.diff.enum_users {
            for (field, new_index) in pools.new[messages.new].fields.iter().zip(0..) {
                if shrunk_enums.contains(&pools.new.used_type(field))
                    && validation::has_rules(field.options())
                    && let Some(old_index) = pools.old[messages.old].position(field.number)
                {
                    let ids = OldNew {
                        old: ElementId::Field(messages.old, to_u32(old_index), Aspect::Whole),
                        new: ElementId::Field(messages.new, new_index, Aspect::Whole),
                    };
                    let strictness = self.validator.field(ids);
                    self.report(NodePair::of(ids), None, strictness);
                }
            }
        }
    }

    /// Reports a new field, or a oneof of new fields, in one of `messages`. If that is validated as part of a request, and no
    /// longer valid without the addition, every old call fails.
    fn report_addition(
        &mut self,
        messages: OldNew<MessageId>,
        node: NodePair,
        edit: Option<&Edit>,
        strictness: Strictness,
        behaviors: Behaviors,
    ) {
        let pools = self.diff.pools;
        match strictness {
            Strictness::Tighter(proof)
                if self.is_in_request(Target::Message(messages.old))
                    && self.is_validated(messages.new, proof.option) =>
            {
                let violation = || tighter_violation(pools, node, edit, proof.clone());
                self.violations
                    .add_with_harm(violation, harm_of_requiring(behaviors));
            }
            _ => self.report(node, edit, strictness),
        }
    }

    /// Whether the library of `option` reaches the `new` message from a request. `IGNORE_ALWAYS` on a field stops it.
    fn is_validated(&mut self, new: MessageId, option: &'static str) -> bool {
        let validated = self.validated.entry(option).or_insert_with(|| {
            let surroundings =
                (self.violations.options().surroundings)().map(|surroundings| surroundings.new);
            let ids = self.diff.matching.live_methods().new;
            let methods = ids
                .into_iter()
                .filter_map(|id| self.diff.pools.new.method(id));
            self.diff.pools.new.types_in_requests(
                methods,
                surroundings.as_deref(),
                &|pool, message| validation::validated_fields(pool, message, option),
            )
        });
        validated.contains(&Target::Message(new))
    }

    fn is_in_request(&self, old: Target) -> bool {
        let in_requests = self
            .in_requests
            .get_or_init(|| self.violations.options().types_in_requests(self.diff));
        in_requests.contains(&old)
    }

    fn report(&mut self, node: NodePair, edit: Option<&Edit>, strictness: Strictness) {
        for violation in self.violations_for(node, edit, strictness) {
            self.violations.add(violation);
        }
    }

    /// Converts a declaration's `strictness` into violations. `edit` is `None` if the declaration
    /// itself is unchanged.
    fn violations_for(
        &self,
        node: NodePair,
        edit: Option<&Edit>,
        strictness: Strictness,
    ) -> Vec<ProtobufViolation> {
        let pools = self.diff.pools;
        match (strictness, edit) {
            (Strictness::Tighter(proof), _) => vec![tighter_violation(pools, node, edit, proof)],
            (Strictness::Undecided, Some(edit)) => undecided_violation(pools, edit),
            (Strictness::Undecided, None) | (Strictness::NotTighter, _) => Vec::new(),
        }
    }
}

fn tighter_violation(
    pools: OldNew<&Pool>,
    node: NodePair,
    edit: Option<&Edit>,
    proof: Proof,
) -> ProtobufViolation {
    let changes = match edit {
        Some(edit) => option_changes(pools, edit),
        None => Vec::new(),
    };
    if changes.is_empty() {
        return same_rules_violation(pools, node, proof);
    }
    Violation::about(&RULE, pools, node, changes, move |context| {
        describe(context, &proof)
    })
}

/// Reports changes that may have tightened validation as `OPTION_CHANGED`.
fn undecided_violation(pools: OldNew<&Pool>, edit: &Edit) -> Vec<ProtobufViolation> {
    let changes = option_changes(pools, edit);
    if changes.is_empty() {
        return Vec::from_iter(lost_presence_violation(pools, edit));
    }
    changes
        .into_iter()
        .map(|change| option_changed::violation(pools, edit.node, change))
        .collect()
}

/// Reports validation that became stricter although its options are unchanged, for example because
/// an enum value was removed.
fn same_rules_violation(pools: OldNew<&Pool>, node: NodePair, proof: Proof) -> ProtobufViolation {
    let example = wording::shorten_value(proof.example.clone());
    let values = OldNew {
        old: format!("accepts {example}"),
        new: format!("rejects {example}"),
    };
    let change = Change::new(Property::option(proof.option), values);

    let describe = move |context: &mut Context<'_, '_>| {
        let subject = context.subject();
        Description::new(
            format!("the validation of {subject} is tighter, although its rules are the same"),
            "revert the edit that made validation stricter",
        )
        .or("accept the change once no client or stored message uses the rejected values")
        .consequence(valid_only_before(context, &proof))
    };
    Violation::about(&RULE, pools, node, vec![change], describe)
}

/// Reports that unchanged rules may now reject an unset field, since fields without presence are
/// always validated. Returns `None` if presence is unchanged.
fn lost_presence_violation(pools: OldNew<&Pool>, edit: &Edit) -> Option<ProtobufViolation> {
    let changes = vec![edit.change(&Property::Presence)?.clone()];
    let describe = |context: &mut Context<'_, '_>| {
        let subject = context.subject();
        Description::new(
            format!("{subject} changed presence, so its validation may be tighter"),
            "check that its rules allow a zero or empty value, then accept the change",
        )
    };
    let violation = Violation::about(&option_changed::RULE, pools, edit.node, changes, describe);
    Some(violation.with_dedup_key(DedupKey::Rule(RULE.id)))
}

fn has_rules(pool: &Pool, declaration: Option<ElementId>) -> bool {
    declaration.is_some_and(|id| validation::has_rules(pool.options(id)))
}

fn loses_number(edit: &Edit) -> bool {
    edit.has(&Property::Number) && !edit.is_addition()
}

/// Returns the changes to validation options. For an added or removed declaration, its options are
/// treated as added or removed too.
fn option_changes(pools: OldNew<&Pool>, edit: &Edit) -> Vec<Change> {
    if edit.kept().is_some() {
        let options = edit.option_changes();
        let validation = options.filter(|(_, meaning)| *meaning == OptionMeaning::Validation);
        return validation.map(|(change, _)| change.clone()).collect();
    }

    let sides = pools.zip(edit.node.declarations);
    let options = sides.map(|(pool, id)| Some(pool.options(id?)));
    let of_only_version = options.new.or(options.old);
    let Some(name) = of_only_version.and_then(validation::option_name) else {
        return Vec::new();
    };
    let values = options.map(|options| {
        let text = options?.read().get(name).to_string();
        Some(wording::shorten_value(text))
    });
    vec![Change::optional(Property::option(name), values)]
}

/// Describes the tightened validation, including the counterexample.
fn describe(context: &Context<'_, '_>, proof: &Proof) -> Description {
    let subject = context.subject();
    let fields = context.fields();
    let description = match (fields.old, fields.new) {
        (Some(_), None) => return describe_removed_field(context, proof),
        (None, Some(added)) => Description::new(
            format!(
                "the validation of the new field {subject} rejects all old messages{}",
                changed_rules(proof)
            ),
            help_for_added_field(added),
        ),
        _ => Description::new(
            format!(
                "the validation of {subject} is tighter{}",
                changed_rules(proof)
            ),
            "keep the old rules until all clients and stored messages follow the new ones, \
             then accept the change",
        ),
    };

    let mut labels = proof.rules.as_ref().map(wording::list);
    if labels.old.is_empty() {
        "without it".clone_into(&mut labels.old);
    }
    description
        .label_values(labels)
        .consequence(valid_only_before(context, proof))
}

/// Continues a message with the rules that differ, if any.
fn changed_rules(proof: &Proof) -> String {
    let OldNew { old, new } = proof.rules.as_ref().map(wording::list);
    match (old.is_empty(), new.is_empty()) {
        (true, true) => String::new(),
        (true, false) => format!(": it now has {new}"),
        (false, true) => format!(": it no longer has {old}"),
        (false, false) => format!(": it has {new} instead of {old}"),
    }
}

/// States that only the old version accepts the counterexample.
fn valid_only_before(context: &Context<'_, '_>, proof: &Proof) -> String {
    let example = wording::cut(&proof.example);
    let OldNew { old, new } = context.places;
    format!("{example} is valid {old}, but rejected {new}")
}

fn help_for_added_field(field: &Field) -> &'static str {
    if field.is_repeated {
        "allow the new field to be empty, as it is in old messages"
    } else if field.has_presence {
        "do not require the new field"
    } else {
        "make the new field `optional` and not required, so it is only validated when set"
    }
}

fn describe_removed_field(context: &Context<'_, '_>, proof: &Proof) -> Description {
    let subject = context.subject();
    let example = wording::cut(&proof.example);
    let OldNew { old, new } = context.places;

    Description::new(
        format!("{subject} was removed from a request, but old servers require it"),
        "remove its validation rules before removing the field",
    )
    .labels(wording::list(&proof.rules.old), context.without() + " now")
    .consequence(format!("{example} is valid {new}, but rejected {old}"))
}
