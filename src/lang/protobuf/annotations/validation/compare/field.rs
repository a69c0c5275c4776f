//! Compares the validation rules on two versions of a field.
//!
//! Each new rule is compared with all old rules combined. A counterexample must satisfy every old
//! rule, so an opaque old rule, such as a CEL expression, makes it impossible to prove that the new
//! rules are tighter. It is still possible to prove that they are not tighter, because a value
//! rejected by the other old rules was never valid.

use std::collections::BTreeSet;

use itertools::Itertools;

use super::{samples, strings};
use crate::compiler::schema::Pool;
use crate::lang::protobuf::annotations::validation::answer::{Answer, Inclusion};
use crate::lang::protobuf::annotations::validation::constraint::{Check, Constraint, Sample};
use crate::lang::protobuf::annotations::validation::domain::Domain;
use crate::lang::protobuf::annotations::validation::number::Number;
use crate::lang::protobuf::annotations::validation::read::{FieldPart, FieldRules, ValueRules};
use crate::lang::protobuf::annotations::validation::{Proof, Strictness};
use crate::lang::text::{Budget, Undecidable};
use crate::model::OldNew;

/// The set of values allowed by a field's old rules.
pub struct OldValues<'a> {
    /// The old version of the schema.
    pub pool: &'a Pool,
    /// The field's rules, including those implied by its type and message.
    pub rules: &'a FieldRules,
    pub budget: &'a mut Budget,
}

/// How examples refer to a field.
#[derive(Clone, Copy)]
pub enum Naming<'a> {
    /// The field is the subject of the finding, so the value alone is enough.
    Subject(&'a str),
    /// The finding is on a different declaration, so examples must name the field.
    Member(&'a str),
}

impl Naming<'_> {
    fn without(self) -> String {
        let (Self::Subject(name) | Self::Member(name)) = self;
        format!("a message without `{name}`")
    }

    fn with(self, value: String, part: FieldPart) -> String {
        match (self, part) {
            (Self::Subject(_), FieldPart::Whole) => value,
            (Self::Subject(_), _) => format!("{value} among its {}", part.name()),
            (Self::Member(name), FieldPart::Whole) => format!("{value} in `{name}`"),
            (Self::Member(name), _) => format!("{value} among the {} of `{name}`", part.name()),
        }
    }
}

impl<'a> OldValues<'a> {
    /// Checks whether the `new` rules reject any previously valid value.
    pub fn compare(&mut self, new: &FieldRules, naming: Naming<'_>) -> Strictness {
        let mut strictness = Strictness::NotTighter;
        for rule in &new.whole.constraints {
            let inclusion = self.compare_whole(&new.whole, rule, naming);
            strictness.add(rule_strictness(rule, inclusion));
        }
        for part in &new.parts {
            for rule in &part.constraints {
                let inclusion = self.compare_part(part, rule, naming);
                strictness.add(rule_strictness(rule, inclusion));
            }
        }

        // The effect of a malformed rule is unknown, and so is the effect of removing it.
        if drops_malformed_rule(self.rules, new) {
            strictness.add(Strictness::Undecided);
        }

        if let Strictness::Tighter(proof) = &mut strictness {
            // List the removed rules in the proof.
            proof.rules.old = &rule_texts(self.rules) - &rule_texts(new);
        }
        strictness
    }

    /// Whether a valid message can omit the field.
    pub fn may_be_unset(&mut self) -> Answer {
        self.allows(&self.rules.whole, &Sample::Unset)
    }

    /// Whether the field is known to allow a non-zero value.
    pub fn can_be_populated(&mut self) -> bool {
        self.allows_not_zero(&self.rules.whole) == Answer::Yes
    }

    fn compare_whole(
        &mut self,
        new: &ValueRules,
        rule: &Constraint,
        naming: Naming<'_>,
    ) -> Inclusion {
        let old = &self.rules.whole;
        let if_unset = self.try_sample(old, rule, &Sample::Unset);
        if let Inclusion::Fails(_) = if_unset {
            return Inclusion::Fails(naming.without());
        }

        let mut if_set = self.compare_not_zero(old, new, rule);
        // Test an explicit zero only if the old field has presence. Otherwise, zero is not
        // serialized and the reader sees the field as unset.
        if old.has_presence {
            if_set = self.try_sample(old, rule, &Sample::Zero).and(if_set);
        }
        match if_set {
            Inclusion::Fails(value) => Inclusion::Fails(naming.with(value, FieldPart::Whole)),
            other => other.and(if_unset),
        }
    }

    fn compare_part(
        &mut self,
        new: &ValueRules,
        rule: &Constraint,
        naming: Naming<'_>,
    ) -> Inclusion {
        let Some(old) = self.rules.parts.iter().find(|old| old.part == new.part) else {
            return Inclusion::Unknown;
        };
        let if_zero = self.try_sample(old, rule, &Sample::Zero);
        let inclusion = if_zero.and(self.compare_not_zero(old, new, rule));
        if inclusion == Inclusion::Holds {
            return inclusion;
        }

        // An item is only a counterexample if a valid list or map can contain it.
        match (self.allows_not_zero(&self.rules.whole), inclusion) {
            (Answer::No, _) => Inclusion::Holds,
            (Answer::Yes, Inclusion::Fails(value)) => {
                Inclusion::Fails(naming.with(value, new.part))
            }
            _ => Inclusion::Unknown,
        }
    }

    /// Whether `rule`, one of the `new` rules, accepts every non-zero value that the `old` rules
    /// accept.
    fn compare_not_zero(
        &mut self,
        old: &'a ValueRules,
        new: &ValueRules,
        rule: &Constraint,
    ) -> Inclusion {
        // A non-zero value always satisfies a presence check.
        if matches!(rule.check, Check::IsSet | Check::IsNotZero) {
            return Inclusion::Holds;
        }
        let domains = OldNew { old, new }.map(|rules| rules.value_type.domain);
        if !domains.old.is_evaluated_by(domains.new) {
            return Inclusion::Unknown;
        }
        if checks_of(old).any(|check| check.implies(&rule.check)) {
            return Inclusion::Holds;
        }

        if !domains.old.is_text() {
            let compared = self.try_samples(old, domains.new, rule);
            return compared.unwrap_or(Inclusion::Unknown);
        }
        match strings::compare(domains.old, &old.constraints, &rule.check, self.budget) {
            Inclusion::Fails(url) if domains.old == Domain::Any => {
                Inclusion::Fails(format!("the type {url}"))
            }
            inclusion => inclusion,
        }
    }

    /// Compares a new rule with the old rules on a representative set of samples.
    fn try_samples(
        &mut self,
        old: &'a ValueRules,
        new_domain: Domain,
        rule: &Constraint,
    ) -> Result<Inclusion, Undecidable> {
        let checks: Vec<&Check> = checks_of(old).chain([&rule.check]).collect();
        let mut samples = samples::for_checks(old.value_type.domain, &checks, self.budget)?;
        if let Domain::Number(scale) = new_domain
            && new_domain != old.value_type.domain
        {
            // Drop samples that are out of range for the new numeric type. The rules for type
            // changes report those values.
            let kept = scale.positions();
            samples.retain(|sample| {
                sample
                    .position()
                    .is_some_and(|number| kept.contains(&number))
            });
        }

        let mut inclusion = Inclusion::Holds;
        for sample in &samples {
            inclusion = inclusion.and(self.try_sample(old, rule, sample));
            if let Inclusion::Fails(_) = inclusion {
                break;
            }
        }
        Ok(inclusion)
    }

    /// Compares a new rule with the old rules on a single value.
    fn try_sample(&mut self, old: &'a ValueRules, rule: &Constraint, sample: &Sample) -> Inclusion {
        // Check whether an old rule implies the new rule. The caller has already done this for all
        // samples except unset and zero.
        if matches!(sample, Sample::Unset | Sample::Zero) {
            let mut applied = old.constraints.iter().filter(|old| old.applies_to(sample));
            if applied.any(|old| old.check.implies(&rule.check)) {
                return Inclusion::Holds;
            }
        }

        let is_allowed = rule.allows(sample, self.budget);
        if is_allowed == Answer::Yes {
            return Inclusion::Holds;
        }
        match (self.allows(old, sample), is_allowed) {
            (Answer::No, _) => Inclusion::Holds,
            (Answer::Yes, Answer::No) => Inclusion::Fails(samples::show(
                self.pool,
                old.value_type,
                sample,
                &rule.check,
            )),
            _ => Inclusion::Unknown,
        }
    }

    /// Whether a value passes all rules. A list or map also needs enough valid items.
    fn allows(&mut self, rules: &'a ValueRules, sample: &Sample) -> Answer {
        let mut answer = Answer::Yes;
        for rule in &rules.constraints {
            answer = answer.and(rule.allows(sample, self.budget));
        }
        if answer != Answer::Yes {
            return answer;
        }

        let distinct = match sample {
            Sample::DistinctItems(size) => *size,
            Sample::EqualItems(_) => 1,
            _ => return answer,
        };
        for part in &self.rules.parts {
            let needed = match part.part {
                FieldPart::Values => 1,
                _ => distinct,
            };
            if !self.has_values(part, needed) {
                return Answer::Unknown;
            }
        }
        answer
    }

    /// Whether any non-zero value passes all rules.
    fn allows_not_zero(&mut self, rules: &'a ValueRules) -> Answer {
        let domain = rules.value_type.domain;
        if domain.is_text() {
            if strings::has_values(domain, &rules.constraints, 1, self.budget) {
                return Answer::Yes;
            }
            return Answer::Unknown;
        }

        let checks: Vec<&Check> = checks_of(rules).collect();
        let Ok(samples) = samples::for_checks(domain, &checks, self.budget) else {
            return Answer::Unknown;
        };
        let mut best = Answer::No;
        for sample in &samples {
            best = best.max(self.allows(rules, sample));
            if best == Answer::Yes {
                break;
            }
        }
        best
    }

    /// Whether the rules in `part`, which apply to a collection's items, keys or values, are known
    /// to accept at least `count` distinct values.
    fn has_values(&mut self, part: &'a ValueRules, count: u64) -> bool {
        let is_zero_valid = self.allows(part, &Sample::Zero) == Answer::Yes;
        let others = count - u64::from(is_zero_valid);
        let domain = part.value_type.domain;
        match others {
            0 => true,
            1 => self.allows_not_zero(part) == Answer::Yes,
            _ if domain.is_text() => {
                strings::has_values(domain, &part.constraints, others, self.budget)
            }
            _ => self.count_numbers(part) >= i128::from(others),
        }
    }

    /// Counts the non-zero numbers that are known to pass all rules.
    fn count_numbers(&mut self, part: &'a ValueRules) -> i128 {
        let checks: Vec<&Check> = checks_of(part).collect();
        let samples = samples::for_checks(part.value_type.domain, &checks, self.budget);
        let positions = samples.iter().flatten().filter_map(Sample::position);

        // Each sample represents all numbers up to the next sample, excluding zero.
        let mut count = 0;
        let mut positions = positions.sorted().peekable();
        while let Some(position) = positions.next() {
            if self.allows(part, &Sample::Number(Number::At(position))) == Answer::Yes {
                count += match positions.peek() {
                    Some(next) if position != -1 => next - position,
                    _ => 1,
                };
            }
        }
        count
    }
}

/// Checks whether `rules` reject a message that omits field `name`.
pub fn rejects_unset(rules: &FieldRules, name: &str, budget: &mut Budget) -> Strictness {
    let mut strictness = Strictness::NotTighter;
    for rule in &rules.whole.constraints {
        let inclusion = match rule.allows(&Sample::Unset, budget) {
            Answer::Yes => Inclusion::Holds,
            Answer::Unknown => Inclusion::Unknown,
            Answer::No => Inclusion::Fails(Naming::Subject(name).without()),
        };
        strictness.add(rule_strictness(rule, inclusion));
    }
    strictness
}

fn drops_malformed_rule(old: &FieldRules, new: &FieldRules) -> bool {
    let is_malformed = |rule: &Constraint| matches!(rule.check, Check::Malformed(_));
    let is_kept = |rule: &Constraint| new.constraints().any(|other| other.check == rule.check);
    old.constraints()
        .any(|rule| is_malformed(rule) && !is_kept(rule))
}

fn checks_of(rules: &ValueRules) -> impl Iterator<Item = &Check> {
    rules.constraints.iter().map(|rule| &rule.check)
}

fn rule_strictness(rule: &Constraint, inclusion: Inclusion) -> Strictness {
    match (inclusion, &rule.written) {
        (Inclusion::Holds, _) => Strictness::NotTighter,
        (Inclusion::Fails(example), Some(written)) => {
            let option = written.family.field_option();
            Strictness::Tighter(Proof::new(option, written.text.clone(), example))
        }
        _ => Strictness::Undecided,
    }
}

/// Returns the text of each explicit rule, noting whether it exempts zero.
fn rule_texts(rules: &FieldRules) -> BTreeSet<String> {
    let mut texts = BTreeSet::new();
    for rule in rules.constraints() {
        if let Some(written) = &rule.written {
            let remark = if rule.exemption.zero {
                " unless empty"
            } else {
                ""
            };
            texts.insert(format!("{}{remark}", written.text));
        }
    }
    texts
}
