//! The rules of protovalidate and of its predecessor, protoc-gen-validate. A value has to pass those of both families.

use std::collections::BTreeSet;

use itertools::Itertools;
use regex_lite::RegexBuilder;

use super::OptionValue;
use super::check::{Check, HUGE, Measure, ONE, Sample, number, numbers, samples};
use crate::model::OldNew;
use crate::protobuf::schema::{Field, Message, Oneof, Pool, Target};

/// How many rules of a field are compared one by one. More count as one that is not understood.
const MAX_RULES: usize = 50;

/// How many values of an enum are tried for `defined_only`. With more, the rule is not understood.
const MAX_DEFINED: usize = 500;

/// The types with parts, and the rules for each part.
const PARTS: [(&str, &str); 3] = [("repeated", "items"), ("map", "keys"), ("map", "values")];
/// The types whose rules are not about numbers.
const OTHER_TYPES: [&str; 6] = ["string", "bytes", "message", "repeated", "map", "any"];

/// Rules that refuse what the old ones accept, or may do so.
#[derive(Debug, Default)]
pub struct Tighter {
    /// The rules that are gone, and the tighter ones: `max_len = 10`.
    pub rules: OldNew<BTreeSet<String>>,
    /// A value that only the old rules accept, in words. Without one, the new rules only may be tighter.
    pub example: Option<String>,
}

/// What the options of a message say about validation.
pub struct Validation<'p> {
    pool: &'p Pool,
    /// Whether each family is turned off.
    is_off: [bool; 2],
    /// The rules for the message as a whole.
    rules: BTreeSet<String>,
    /// The fields in its `oneof` rules, which are only validated if they are set.
    choices: BTreeSet<String>,
}

impl<'p> Validation<'p> {
    /// Reads the options of a message.
    pub fn of(pool: &'p Pool, message: &Message) -> Self {
        let options = message.options.read();
        let all = options.get("(buf.validate.message)");
        let is_ignored =
            options.is_on("(validate.disabled)") || options.is_on("(validate.ignored)");
        let is_off = [all.is_on("disabled"), is_ignored];
        let mut rules = BTreeSet::new();
        for (name, value) in all
            .fields()
            .filter(|(name, _)| !is_off[0] && *name != "disabled")
        {
            let fields: BTreeSet<_> = value.all("fields").collect();
            let own = if name == "oneof" {
                text(name, &Vec::from_iter(fields))
            } else {
                text(name, &[value])
            };
            // A required choice is a choice, too.
            rules.extend(value.is_on("required").then(|| format!("{own}, required")));
            rules.insert(own);
        }
        let choices = all
            .all("oneof")
            .flat_map(|it| it.all("fields"))
            .filter_map(OptionValue::text);
        Self {
            pool,
            is_off,
            rules,
            choices: choices.map(str::to_owned).collect(),
        }
    }

    /// What is tighter for the message as a whole.
    pub fn tighter_than(&self, old: &Self) -> Option<Tighter> {
        let mut rules = OldNew {
            old: &old.rules - &self.rules,
            new: &self.rules - &old.rules,
        };
        if (0..2).any(|at| old.is_off[at] && !self.is_off[at]) {
            rules.new.insert("disabled = false".to_owned());
        }
        (!rules.new.is_empty()).then_some(Tighter {
            rules,
            example: None,
        })
    }

    /// Whether a field is only validated if it is set, because of a rule of its message.
    pub fn is_choice(&self, field: &Field) -> bool {
        self.choices.contains(&*field.name) && !field.has_presence
    }

    /// Whether one of the fields of a oneof has to be set.
    pub fn requires(&self, oneof: &Oneof) -> bool {
        let options = oneof.options.read();
        options.get("(buf.validate.oneof)").is_on("required") && !self.is_off[0]
            || options.is_on("(validate.required)") && !self.is_off[1]
    }

    /// What is tighter for a field. For a new one, that is what refuses a message without it.
    pub fn compare(messages: OldNew<&Self>, old: Option<&Field>, new: &Field) -> Option<Tighter> {
        let (was, is) = (
            old.map(|it| messages.old.field(it)).unwrap_or_default(),
            messages.new.field(new),
        );
        let mut tighter = Tighter::default();
        // The older family only looks at the member of a oneof that is set.
        let has_effect = |it: &&ValidationRule| {
            !(it.base.is_old_family && new.oneof.is_some() && matches!(it.check, Check::Set))
        };
        for rule in is
            .all
            .iter()
            .filter(|it| old.is_some() || it.base.part.is_empty())
            .filter(has_effect)
        {
            let others: Vec<&ValidationRule> = was
                .all
                .iter()
                .filter(|it| it.base.part == rule.base.part)
                .collect();
            let mut samples = samples(others.iter().map(|it| &it.check), &rule.check, &rule.kind);
            samples.retain(|it| can_have(old, it, rule.base.part) && rule.may_refuse(it, &others));
            let is_proof = |it: &&Sample| {
                rule.allows(it) == Some(false)
                    && others.iter().all(|old| old.allows(it) == Some(true))
            };
            if tighter.example.is_none() && !matches!(rule.check, Check::Pattern(_)) {
                tighter.example = samples
                    .iter()
                    .find(is_proof)
                    .map(|it| rule.write(it, &new.name));
            }
            if !samples.is_empty() {
                tighter.rules.new.insert(rule.text.clone());
            }
        }
        if was.is_skipped && !is.is_skipped && messages.new.pool.used_type(new).message().is_some()
        {
            tighter.rules.new.insert("skip = false".to_owned());
        }
        let text = |it: &ValidationRule| {
            it.text.clone()
                + if it.base.skips_zero {
                    " unless empty"
                } else {
                    ""
                }
        };
        let [was, is]: [BTreeSet<_>; 2] = [was, is].map(|it| it.all.iter().map(text).collect());
        tighter.rules.old = &was - &is;
        (!tighter.rules.new.is_empty()).then_some(tighter)
    }

    fn field(&self, field: &Field) -> Rules {
        let (options, target) = (field.options().read(), self.pool.used_type(field));
        let defined = if let Target::Enum(id) = target {
            &self.pool[id].values[..]
        } else {
            &[]
        };
        let defined = if defined.len() > MAX_DEFINED {
            &[]
        } else {
            defined
        };
        let defined = defined
            .iter()
            .map(|it| Sample::of(Measure::Number, i128::from(it.number) * ONE))
            .collect();
        let mut rules = Rules {
            defined,
            ..Rules::default()
        };
        let (has_presence, skips_zero) = (field.has_presence, self.is_choice(field));
        let families = ["(buf.validate.field)", "(validate.rules)"].map(|name| options.get(name));
        for (at, own) in families
            .into_iter()
            .enumerate()
            .filter(|(at, _)| !self.is_off[*at])
        {
            let base = Base {
                part: "",
                has_presence,
                skips_zero,
                is_old_family: at == 1,
            };
            let is_checked = rules.add(own, base);
            for (kind, part) in PARTS.into_iter().filter(|_| is_checked) {
                let has_presence = part != "keys" && target.message().is_some();
                rules.add(
                    own.get(kind).get(part),
                    Base {
                        part,
                        has_presence,
                        skips_zero: false,
                        ..base
                    },
                );
            }
        }
        if rules.all.len() > MAX_RULES {
            rules.all = vec![Base::default().rule("", options.to_string(), Check::Opaque)];
        }
        rules
    }
}

/// Whether an old message can have a value in a part of a field. Without presence, zero is not written.
fn can_have(field: Option<&Field>, sample: &Sample, part: &str) -> bool {
    let Some(field) = field else {
        return *sample == Sample::Unset;
    };
    match sample {
        Sample::Zero => field.has_presence || !part.is_empty(),
        Sample::Of(Measure::Number, it) => {
            numbers(&field.kind.name().to_lowercase()).is_none_or(|all| all.0.contains(it))
        }
        _ => true,
    }
}

/// `max_len = 10`. Only the expression of a CEL rule matters.
fn text(name: &str, values: &[&OptionValue]) -> String {
    let shown = |it: &&OptionValue| {
        Some(it.get("expression"))
            .filter(|it| it.is_set())
            .unwrap_or(it)
            .to_string()
    };
    let (name, all) = (
        name.trim_end_matches("_expression"),
        values.iter().map(shown).join(", "),
    );
    let is_list = values.len() > 1 || ["in", "not_in"].contains(&name);
    if is_list {
        format!("{name} = [{all}]")
    } else {
        format!("{name} = {all}")
    }
}

/// The rules for a field.
#[derive(Default)]
struct Rules {
    all: Vec<ValidationRule>,
    /// Whether the rules of the field's message type are turned off.
    is_skipped: bool,
    /// The values of its enum.
    defined: BTreeSet<Sample>,
}

/// What the rules for one value have in common.
#[derive(Clone, Copy, Default)]
struct Base {
    /// `items`, `keys` or `values`, or empty for the field itself.
    part: &'static str,
    /// Without presence, a field that is not set is validated like zero.
    has_presence: bool,
    skips_zero: bool,
    is_old_family: bool,
}

struct ValidationRule {
    base: Base,
    /// The type that it is for, such as `string`. Empty for any type.
    kind: String,
    text: String,
    check: Check,
}

impl Base {
    fn rule(self, kind: &str, text: String, check: Check) -> ValidationRule {
        let text = if self.part.is_empty() {
            text
        } else {
            format!("{}.{text}", self.part)
        };
        ValidationRule {
            base: self,
            kind: kind.to_owned(),
            text,
            check,
        }
    }
}

impl Rules {
    /// Adds the rules of one family for one value, and says whether they apply at all.
    fn add(&mut self, rules: &OptionValue, mut base: Base) -> bool {
        let ignore = rules.get("ignore").word();
        let is_ignored = ignore == "IGNORE_ALWAYS" || rules.is_on("skipped");
        self.is_skipped |=
            base.part != "keys" && (is_ignored || rules.get("message").is_on("skip"));
        let is_type = |name: &str| numbers(name).is_some() || OTHER_TYPES.contains(&name);
        let groups = rules
            .fields()
            .filter(|(name, _)| is_type(name))
            .chain([("", rules)]);
        let groups: Vec<_> = groups.filter(|_| !is_ignored).collect();
        let ignores_unset = [
            "IGNORE_IF_ZERO_VALUE",
            "IGNORE_IF_UNPOPULATED",
            "IGNORE_EMPTY",
        ]
        .contains(&ignore);
        let ignores_empty = groups.iter().any(|(_, it)| it.is_on("ignore_empty"));
        base.skips_zero |= ignore == "IGNORE_IF_DEFAULT_VALUE"
            || ignores_empty
            || ignores_unset && !base.has_presence;
        for (kind, group) in groups {
            for name in group.fields().map(|it| it.0).collect::<BTreeSet<_>>() {
                let values: Vec<&OptionValue> = group.all(name).collect();
                let is_off =
                    values[0].word() == "false" && name != "const" && !name.starts_with('(');
                let is_inner = kind.is_empty() && is_type(name)
                    || base.part.is_empty() && ["items", "keys", "values"].contains(&name);
                let rule = |base: Base, values, check| base.rule(kind, text(name, values), check);
                match name {
                    "example" | "ignore" | "ignore_empty" | "skip" | "strict" => {}
                    "prefix" | "suffix" | "contains" if values[0].text() == Some("") => {}
                    _ if is_off || is_inner || self.all.len() > MAX_RULES => {}
                    "cel" | "cel_expression" => {
                        self.all
                            .extend(values.chunks(1).map(|it| rule(base, it, Check::Opaque)));
                    }
                    "required" => {
                        let check = if base.has_presence {
                            Check::Set
                        } else {
                            Check::NotIn([Sample::Zero].into())
                        };
                        self.all.push(rule(
                            Base {
                                skips_zero: false,
                                ..base
                            },
                            &values,
                            check,
                        ));
                    }
                    _ => {
                        let check = self.check(kind, name, group).unwrap_or(Check::Opaque);
                        self.all.push(rule(base, &values, check));
                    }
                }
            }
        }
        !is_ignored
    }

    /// What the rule with this name demands, among the rules for a type. `None` if it is not understood.
    fn check(&self, kind: &str, name: &str, group: &OptionValue) -> Option<Check> {
        let value = group.get(name);
        let measure = if kind == "bytes" || name.ends_with("bytes") {
            Measure::Bytes
        } else {
            Measure::Length
        };
        let size = || value.word().parse::<u64>().ok().map(i128::from);
        let bytes = || {
            if let OptionValue::Text(bytes) = value {
                Some(bytes.clone())
            } else {
                None
            }
        };
        let listed = || group.all(name).map(Sample::read).collect::<Option<_>>();
        Some(match name {
            "min_len" | "min_bytes" | "min_items" | "min_pairs" => {
                Check::Between(measure, size()?, i128::MAX)
            }
            "max_len" | "max_bytes" | "max_items" | "max_pairs" => {
                Check::Between(measure, 0, size()?)
            }
            "len" | "len_bytes" => Check::Between(measure, size()?, size()?),
            "gt" | "gte" | "lt" | "lte" => range(name, group)?,
            "finite" => Check::Between(Measure::Number, -HUGE, HUGE),
            "const" | "in" => Check::In(listed()?),
            "not_in" => Check::NotIn(listed()?),
            "defined_only" if !self.defined.is_empty() => Check::In(self.defined.clone()),
            "prefix" => Check::Prefix(bytes()?),
            "suffix" => Check::Suffix(bytes()?),
            "contains" => Check::Contains(bytes()?),
            "not_contains" => Check::NotContains(bytes()?),
            "pattern" => Check::Pattern(
                RegexBuilder::new(value.text()?)
                    .size_limit(1 << 18)
                    .build()
                    .ok()?,
            ),
            "well_known_regex" if group.get("strict").word() == "false" => {
                Check::Flag("header".to_owned())
            }
            "well_known_regex" => Check::Flag(
                value
                    .word()
                    .split_once("HTTP_")?
                    .1
                    .to_lowercase()
                    .replace('_', " "),
            ),
            _ => (value.word() == "true" && !name.starts_with('('))
                .then(|| Check::Flag(name.to_owned()))?,
        })
    }
}

/// One limit of a number. If the lower limit is above the upper one, values lie outside, and both are needed.
fn range(name: &str, group: &OptionValue) -> Option<Check> {
    let limit = |name: &str| group.all(name).last().and_then(number);
    let (low, high) = (limit("gt").or(limit("gte")), limit("lt").or(limit("lte")));
    let is_outside = high.is_some() && low > high;
    let first = limit("gt")
        .map(|it| it + 1)
        .or(low)
        .filter(|_| is_outside || name.starts_with('g'));
    let last = limit("lt")
        .map(|it| it - 1)
        .or(high)
        .filter(|_| is_outside || name.starts_with('l'));
    limit(name).map(|_| {
        Check::Between(
            Measure::Number,
            first.unwrap_or(-i128::MAX),
            last.unwrap_or(i128::MAX),
        )
    })
}

impl ValidationRule {
    /// Whether a value passes. `None` if that is not known.
    fn allows(&self, sample: &Sample) -> Option<bool> {
        match sample {
            Sample::Unset if self.base.has_presence => Some(!matches!(self.check, Check::Set)),
            Sample::Unset | Sample::Zero if self.base.skips_zero => Some(true),
            Sample::Unset => self.check.allows(&Sample::Zero),
            _ => self.check.allows(sample),
        }
    }

    /// Whether it may refuse a value that some old rules may accept.
    fn may_refuse(&self, sample: &Sample, old: &[&Self]) -> bool {
        let implies = |old: &Self| old.text == self.text || old.check.implies(&self.check);
        self.allows(sample) != Some(true)
            && !old
                .iter()
                .any(|it| it.allows(sample).map_or_else(|| implies(it), |it| !it))
    }

    /// A value of a field in words.
    fn write(&self, sample: &Sample, field: &str) -> String {
        let number = if let Sample::Of(_, number) = sample {
            *number
        } else {
            0
        };
        let decimal = format!(
            "{}{}.{:09}",
            if number < 0 { "-" } else { "" },
            number.abs() / ONE,
            number.abs() % ONE
        );
        let decimal = decimal.trim_end_matches('0').trim_end_matches('.');
        let value = match (sample, &*self.kind) {
            (Sample::Unset, _) if self.base.part.is_empty() => {
                return format!("a message without `{field}`");
            }
            (Sample::Text(text), _) => OptionValue::Text(text.clone()).to_string(),
            (Sample::Of(Measure::Length, _), "repeated" | "map") => format!("a size of {number}"),
            (Sample::Of(Measure::Length, _), _) => format!("a string of {number} characters"),
            (Sample::Of(Measure::Bytes, _), _) => format!("a value of {number} bytes"),
            _ if number.abs() > HUGE => "infinity".to_owned(),
            (_, "bool") => (number != 0).to_string(),
            (_, "duration" | "timestamp") => format!("{decimal}s"),
            (_, kind) if number != 0 || numbers(kind).is_some() => decimal.to_owned(),
            (_, "string" | "bytes") => "\"\"".to_owned(),
            _ => "a zero or empty value".to_owned(),
        };
        if self.base.part.is_empty() {
            value
        } else {
            format!("{value} among its {}", self.base.part)
        }
    }
}
