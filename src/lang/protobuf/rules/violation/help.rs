//! Help text shared by several rules.
//!
//! Following a suggestion must resolve the finding without causing a new error. A field can have
//! several findings, so its advice depends on the field rather than on the rule.

use std::iter;

use super::context::Context;
use super::features::Feature;
use crate::compiler::descriptor::{Kind, default_json_name};
use crate::compiler::schema::{ElementId, Field, Pool, Target};
use crate::lang::protobuf::compare::matching::{Member, Members, without_name_of};
use crate::model::{Description, OldNew, Rule};
use crate::wording;

/// The highest version suffix to try in a suggested field name, such as `id_v3`.
const MAX_NAME_VERSION: usize = 20;

impl<'c> Context<'c, '_> {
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

    /// Says that `imports` are missing. A deployment check has no note that asks for them, so it does that here.
    pub fn describe_missing(&self, imports: &[&str]) -> String {
        if self.suggester.levels.needs_compared_types {
            return wording::ask_for_imports(imports);
        }
        format!("an import is missing: {}", wording::list(imports))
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

    /// Adds the alternative to help that treats a renamed field or value as the same one. If `ERASE` took the
    /// number of `READ`, an alias would silence the check, and old data would mean `ERASE`.
    ///
    /// A new spelling, such as `RIGHT_READ`, means the same, and would not compile next to the old one.
    pub fn or_if_meaning_changed(&self, description: Description) -> Description {
        let Some(members) = self.member() else {
            return description;
        };
        let owner = self.enums().map_or("", |enums| &enums.new.name);
        let names = members.map(|member| without_name_of(owner, member.name).replace('_', ""));
        if names.old.eq_ignore_ascii_case(&names.new) {
            return description;
        }
        let noun = self.node.noun();
        description.or(format!(
            "if the meaning changed, keep the old {noun} and give the new one a new number"
        ))
    }

    /// Suggests restoring a removed declaration for a `duration`, such as `until no client calls it`.
    pub fn restore_removed(&self, duration: &str) -> String {
        let pool = self.pools.old;
        let mut scopes = iter::successors(self.node.declarations.old, |id| pool.enclosing(*id));
        let restore = self.restore_it();
        if scopes.any(|id| pool.is_deprecated(id)) {
            return format!("{restore}, keep it {duration}, then accept the change");
        }
        format!("{restore}, mark it as deprecated, and keep it {duration}")
    }

    /// Whether the element is a method, and another method has taken one of its old HTTP routes.
    pub fn is_route_taken(&self) -> bool {
        let old = self.node.declarations.old;
        matches!(old, Some(id @ ElementId::Method(..)) if (self.suggester.is_route_taken)(id))
    }

    /// Returns the field or enum value in each version, if both have it.
    fn member(&self) -> Option<OldNew<Member<'c>>> {
        let sides = self.pools.zip(self.node.declarations);
        sides.map(|(pool, id)| Member::of(pool, id?)).both()
    }

    /// Returns the members of the enclosing message or enum in each version.
    pub fn siblings(&self) -> Option<OldNew<Members<'c>>> {
        let ids = self.node.declarations.both()?;
        let owners = self.pools.zip(ids).map(|(pool, id)| pool.owner(id));
        Members::of_both(self.pools, owners)
    }

    /// For a break with an earlier version, suggests changing the name or number that the member
    /// got since the latest one. Going back to the earlier version could break the latest.
    pub(super) fn repair_since_latest(&mut self) -> Option<String> {
        let pool = self.suggester.latest.clone()?;
        let Member { name, number, .. } = self.member()?.new;
        let OldNew { old, new } = self.siblings()?;
        let mut owners = [new.owner_name(), old.owner_name()].into_iter();
        let owner = owners.find_map(|owner| self.suggester.find_type(&pool, owner))?;
        let latest = Members::of(&pool, owner)?;

        if let Some(former) = latest.named(name) {
            return (former.number != number).then(|| self.move_back(name, former.number));
        }
        // A field that was only renamed since then inherits the break.
        if latest.numbered(number).is_some() && old.numbered(number).is_some() {
            return None;
        }
        let reuses_number = old.numbered(number).is_some();
        let reuses_name = old.named(name).is_some() || latest.reserved.has_name(name);
        match (reuses_number, reuses_name) {
            (true, _) if self.needs_zero(number) => Some(self.restore_zero(old.numbered(0)?.name)),
            (true, true) => Some(self.leave_number("a new name and a new number", number)),
            (true, false) => Some(self.leave_number("a new number", number)),
            (false, true) => Some(format!("use a new name instead of `{name}`")),
            (false, false) => None,
        }
    }

    /// Suggests using a `replacement` for the `number` of a removed member, and reserving that.
    pub fn leave_number(&mut self, replacement: &str, number: i32) -> String {
        if self
            .member()
            .is_some_and(|member| member.new.is_extension())
        {
            return format!("use {replacement}");
        }
        let example = self.example_number_above(0);
        format!("use {replacement}{example}, and add `reserved {number};`")
    }

    /// Whether the element has this `number` in an open enum, which only compiles if it starts with zero.
    /// The number can then not be reserved.
    pub fn needs_zero(&self, number: i32) -> bool {
        let Some(ElementId::EnumValue(id, _)) = self.node.declarations.new else {
            return false;
        };
        number == 0 && !self.pools.new[id].closed
    }

    /// Suggests giving the number 0 back to its `former` value.
    pub fn restore_zero(&mut self, former: &str) -> String {
        let example = self.example_number_above(0);
        format!(
            "restore `{former}` as 0, and give `{}` a new number{example}",
            self.name()
        )
    }

    /// Whether the element is a removed field or enum value whose number or name is reserved.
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
            .is_some_and(|(removed, Members { reserved, .. })| {
                reserved.has_number(removed.number) || reserved.has_name(removed.name)
            })
    }

    /// Suggests restoring the old number of a field or enum value, including any prerequisite.
    pub fn restore_number(&self) -> String {
        let Some(member) = self.member() else {
            return "restore the old number".to_owned();
        };
        let advice = self.move_back(self.name(), member.old.number);
        match self.displaced_zero_value() {
            Some(zero) => format!("{advice}, with {zero} as the first value"),
            None => advice,
        }
    }

    fn move_back(&self, name: &str, number: i32) -> String {
        let advice = format!("change `{name}` back to number {number}");
        match self.step_to_free(number) {
            Some(step) => format!("{advice} and {step}"),
            None => advice,
        }
    }

    /// Describes the step needed before the member can have this number again, if any.
    pub fn step_to_free(&self, number: i32) -> Option<String> {
        let OldNew { old, new } = self.siblings()?;
        if new.reserved.has_number(number) {
            return Some("remove the reservation".to_owned());
        }

        let holder = new.numbered(number)?.name;
        let had_it = old
            .named(holder)
            .is_some_and(|former| former.number == number);
        if had_it && new.is_enum() {
            return Some("set `option allow_alias = true;`".to_owned());
        }
        Some(format!("move `{holder}` off that number"))
    }

    /// Describes the zero value that an enum needs, if this value had or took its number. An open
    /// enum only compiles if it starts with zero.
    fn displaced_zero_value(&self) -> Option<String> {
        let OldNew { old, new } = self.values();
        if old != "0" && new != "0" {
            return None;
        }
        let enums = self.enums()?;
        let mut values = enums.old.values.iter();
        match values.position(|value| value.number == 0) {
            None | Some(1..) if enums.new.closed => None,
            None => Some("a new zero value".to_owned()),
            Some(_) if old == "0" => Some(format!("`{} = 0`", self.name())),
            Some(index) => Some(format!("`{} = 0`", enums.old.values[index].name)),
        }
    }

    /// Suggests keeping a retired field's name, if a new field took it. Restoring the name alone
    /// would declare it twice.
    pub fn undo_retirement(&self) -> Option<String> {
        let members = self.siblings()?;
        let old = self.member()?.old;
        let new = members.new.named(old.name)?;

        let Member { name, number, .. } = old;
        members.passes_name_on(OldNew { old, new }).then(|| {
            format!("keep the name `{name}` for number {number}, and give the new field a different name")
        })
    }

    /// Suggests adding a new field instead of changing the existing field.
    pub fn add_field_instead(&mut self) -> String {
        let (Some(fields), Some(members)) = (self.fields().both(), self.siblings()) else {
            return format!("keep `{}` and add a new field", self.name());
        };

        let OldNew { old, new } = fields.map(|field| &*field.name);
        let keep = self.with_types_of_declaration(format!("keep `{old}`"));
        // `userId` and `user_id` cannot both exist, because they have the same name in JSON.
        if default_json_name(old).eq(default_json_name(new)) {
            let advice = format!("{keep} and add a new field");
            return match self.declare_successor(fields) {
                Some(declaration) => format!("{advice}, for example `{declaration}`"),
                None => advice,
            };
        }

        // Another field took the number. The two may also have moved, or the old one is retired.
        if let Some(former) = members.old.named(new) {
            return self.move_back(new, former.number);
        }
        if members.new.reserved.has_name(old) {
            return self.leave_number("a new number", fields.new.number);
        }
        let example = self.example_number_above(0);
        if members.new.named(old).is_some() {
            return format!("give `{new}` a new number{example}");
        }
        format!("{keep} and give `{new}` a new number{example}")
    }

    /// Formats a field declaration with the new type and an unused name and number: `int64 id_v2 =
    /// 7;`. Returns `None` if no name or number is available.
    fn declare_successor(&mut self, fields: OldNew<&Field>) -> Option<String> {
        let field = fields.new;
        let pool = self.pools.new;
        let id = self.node.declarations.new?;
        let type_name = pool.type_name(pool.file(id), field);
        let label = label_before_type(pool, id, field);
        let presence = match Feature::FieldPresence.written_in(field.options()) {
            Some(value) if !field.is_required => format!(" [features.field_presence = {value}]"),
            _ => String::new(),
        };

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
