//! Help text shared by several rules.
//!
//! Following a suggestion must resolve the finding without causing a new error. A field can have
//! several findings, so its advice depends on the field rather than on the rule.

use std::iter;

use super::context::Context;
use super::features::Feature;
use crate::compiler::descriptor::Kind;
use crate::compiler::schema::{ElementId, Field, Pool, Target};
use crate::lang::protobuf::compare::matching::{Member, Members};
use crate::model::{OldNew, Rule};

/// The highest version suffix to try in a suggested field name, such as `id_v3`.
const MAX_NAME_VERSION: usize = 20;

impl Context<'_, '_> {
    /// Whether an edit reported by `rule` still passes the check, and is therefore safe to suggest.
    pub fn passes(&self, rule: &Rule) -> bool {
        self.suggester.passes(rule)
    }

    /// Whether the element is a field whose type or cardinality changed.
    pub fn has_other_type(&self) -> bool {
        let sides = self.pools.zip(self.node.declarations);
        let types = sides.map(|(pool, id)| Some(Member::of(pool, id?)?.simple_type(pool)));
        types.both().is_some_and(|types| types.old != types.new)
    }

    /// Returns a suffix such as `, for example 7` with an unused number above `floor`, or an empty
    /// string if there is none.
    pub fn example_number_above(&mut self, floor: i32) -> String {
        match self.suggester.number(self.pools, self.node, floor) {
            Some(number) => format!(", for example {number}"),
            None => String::new(),
        }
    }

    /// Returns advice for allowing an intentional change that Pulsar's checker rejects.
    pub fn how_to_allow(&self) -> &'static str {
        let levels = self.suggester.levels;
        if levels.gates_deployment && levels.profile.mirrors_broker() {
            "relax the topic's strategy"
        } else {
            "accept the change"
        }
    }

    /// Suggests keeping a removed declaration for a `duration`, such as `until no client calls it`.
    pub fn keep_removed(&self, duration: &str) -> String {
        let pool = self.pools.old;
        let mut scopes = iter::successors(self.node.declarations.old, |id| pool.enclosing(*id));
        if scopes.any(|id| pool.is_deprecated(id)) {
            format!("keep it {duration}, then accept the change")
        } else {
            format!("keep it, marked as deprecated, {duration}")
        }
    }

    /// Whether the element is a removed field or enum value whose number is reserved.
    pub fn is_reserved_now(&self) -> bool {
        let OldNew { old, new } = self.pools;
        let removed = self
            .node
            .declarations
            .old
            .and_then(|id| Member::of(old, id));
        let members = self
            .node
            .containers
            .new
            .and_then(|id| Members::of(new, new.owner(id)));
        removed
            .zip(members)
            .is_some_and(|(removed, members)| members.reserved.has_number(removed.number))
    }

    /// Suggests restoring the old number of a field or enum value, including any prerequisite.
    pub fn restore_number(&self) -> String {
        let number = self.values().old;
        let advice = format!("change `{}` back to number {number}", self.name());

        let advice = match self.conflict_with_old_number() {
            Some(step) => format!("{advice} and {step}"),
            None => advice,
        };
        match self.displaced_zero_value() {
            Some(zero) => format!("{advice}, with `{zero} = 0` as the first value"),
            None => advice,
        }
    }

    /// Describes the step needed to free a member's old number, if any.
    fn conflict_with_old_number(&self) -> Option<String> {
        let ids = self.node.declarations.both()?;
        let number = Member::of(self.pools.old, ids.old)?.number;
        let members = Members::of(self.pools.new, self.pools.new.owner(ids.new))?;

        if members.reserved.has_number(number) {
            return Some("remove the reservation".to_owned());
        }
        let holder = members.numbered(number)?;
        Some(format!("move `{}` off that number", holder.name))
    }

    /// Returns the old zero value of an enum, if this value had or took its number. An open enum
    /// only compiles if it starts with zero.
    fn displaced_zero_value(&self) -> Option<&str> {
        let ElementId::EnumValue(id, _) = self.node.declarations.old? else {
            return None;
        };
        let first = self.pools.old[id].values.first()?;
        let OldNew { old, new } = self.values();
        let name = if old == "0" { self.name() } else { &first.name };
        (first.number == 0 && (old == "0" || new == "0")).then_some(name)
    }

    /// Suggests keeping a retired field's name, if a new field took it. Restoring the name alone
    /// would declare it twice.
    pub fn undo_retirement(&self) -> Option<String> {
        let ids = self.node.declarations.both()?;
        let owners = self.pools.zip(ids).map(|(pool, id)| pool.owner(id));
        let members = Members::of_both(self.pools, owners)?;
        let old = Member::of(self.pools.old, ids.old)?;
        let new = members.new.named(old.name)?;

        let Member { name, number, .. } = old;
        members.passes_name_on(OldNew { old, new }).then(|| {
            format!("keep the name `{name}` for number {number}, and give the new field a different name")
        })
    }

    /// Suggests adding a new field instead of changing the existing field.
    pub fn add_field_instead(&mut self) -> String {
        let Some(fields) = self.fields().both() else {
            return format!("keep `{}` and add a new field", self.name());
        };

        let OldNew { old, new } = fields.map(|field| &field.name);
        if old != new {
            let example = self.example_number_above(0);
            return format!("keep `{old}` and give `{new}` a new number{example}");
        }

        let advice = format!("keep `{new}` and add a new field");
        match self.declare_successor(fields) {
            Some(declaration) => format!("{advice}, for example `{declaration}`"),
            None => advice,
        }
    }

    /// Formats a field declaration with the new type and an unused name and number: `int64 id_v2 =
    /// 7;`. Returns `None` if no name or number is available.
    fn declare_successor(&mut self, fields: OldNew<&Field>) -> Option<String> {
        let field = fields.new;
        let pool = self.pools.new;
        let id = self.node.declarations.new?;
        let type_name = pool.type_name(pool.file(id), field);
        let label = label_before_type(pool, id, field);
        let presence = Feature::FieldPresence
            .written_in(field.options())
            .filter(|_| !field.is_required)
            .map(|value| format!(" [features.field_presence = {value}]"))
            .unwrap_or_default();

        let telling = telling_suffix(fields, &type_name).map(str::to_owned);
        let versions = (2..=MAX_NAME_VERSION).map(|version| format!("v{version}"));
        let suffixes = telling.into_iter().chain(versions);
        let name = suffixes
            .map(|suffix| format!("{}_{suffix}", field.name))
            .find(|name| self.suggester.is_free_name(self.pools, self.node, name))?;

        let number = self.suggester.number(self.pools, self.node, 0)?;
        Some(format!("{label}{type_name} {name} = {number}{presence};"))
    }
}

/// Returns the label needed to declare a field like `field`, with a trailing space.
fn label_before_type(pool: &Pool, id: ElementId, field: &Field) -> &'static str {
    let is_optional = match pool.enclosing(id) {
        Some(ElementId::Oneof(message, index)) => pool[message].oneofs[index as usize].synthetic,
        _ => pool[pool.file(id)].dialect == "proto2",
    };
    if field.is_map {
        ""
    } else if field.is_repeated {
        "repeated "
    } else if is_optional {
        "optional "
    } else {
        ""
    }
}

/// Returns a descriptive name suffix that distinguishes the new field from the old, if possible.
fn telling_suffix<'t>(fields: OldNew<&Field>, new_type: &'t str) -> Option<&'t str> {
    let OldNew { old, new } = fields;
    if new.is_map && !old.is_map {
        Some("map")
    } else if old.is_map {
        None
    } else if old.is_repeated != new.is_repeated {
        Some(if new.is_repeated { "list" } else { "single" })
    } else if new.kind == Kind::String {
        Some("text")
    } else if new.target == Target::Scalar {
        Some(new_type)
    } else {
        None
    }
}
