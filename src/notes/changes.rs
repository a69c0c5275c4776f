//! Finds messages and enums whose members changed since the latest version, and writes notes about them.

use std::collections::BTreeSet;
use std::sync::Arc;

use foldhash::{HashMap, HashMapExt, HashSet};

use super::Note;
use crate::rules::next_number;
use crate::schema::element::Aspect;
use crate::schema::{ElementId, EnumId, EnumValue, Field, File, MessageId, Pool, Reserved, Target};
use crate::source::Location;
use crate::wording;

/// A message or enum. Its members are fields or values.
struct Type<'p> {
    element: ElementId,
    name: &'p str,
    file: &'p File,
    is_extensible: bool,
    reserved: &'p Reserved,
    fields: &'p [Field],
    values: &'p [EnumValue],
}

impl<'p> Type<'p> {
    fn of_message(pool: &'p Pool, id: MessageId) -> Self {
        let message = &pool[id];
        Self {
            element: ElementId::Message(id),
            name: &message.name,
            file: &pool[message.file],
            is_extensible: message.extensible,
            reserved: &message.reserved,
            fields: &message.fields,
            values: &[],
        }
    }

    fn of_enum(pool: &'p Pool, id: EnumId) -> Self {
        let enumeration = &pool[id];
        Self {
            element: ElementId::Enum(id),
            name: &enumeration.name,
            file: &pool[enumeration.file],
            is_extensible: false,
            reserved: &enumeration.reserved,
            fields: &[],
            values: &enumeration.values,
        }
    }

    /// The name, and whether it is an enum.
    fn key(&self) -> (&'p str, bool) {
        (self.name, matches!(self.element, ElementId::Enum(_)))
    }

    /// The number and name of each member.
    fn members(&self) -> impl Iterator<Item = (i32, &'p str)> + use<'p> {
        let fields = self.fields.iter().map(|field| (field.number, &*field.name));
        fields.chain(self.values.iter().map(|value| (value.number, &*value.name)))
    }
}

/// A message or enum whose members or reservations differ between the latest version and the proposed schema.
pub(super) struct Change<'p> {
    old: Type<'p>,
    new: Type<'p>,
    old_members: Members<'p>,
    new_members: Members<'p>,
    /// For each number, the latest name that it had in older versions, and that version.
    older_names: HashMap<i32, (String, String)>,
    /// For each name, the latest number that it had in older versions, and that version.
    older_numbers: HashMap<String, (i32, String)>,
}

/// Members by number and by name.
struct Members<'p> {
    names: HashMap<i32, &'p str>,
    numbers: HashMap<&'p str, i32>,
}

impl<'p> Members<'p> {
    fn of(found: &Type<'p>) -> Self {
        let numbers = found.members().map(|(number, name)| (name, number)).collect();
        Self { names: found.members().collect(), numbers }
    }

    fn has(&self, number: i32, name: &str) -> bool {
        self.names.contains_key(&number) && self.numbers.contains_key(name)
    }
}

impl<'p> Change<'p> {
    fn new(old: Type<'p>, new: Type<'p>, has_older: bool) -> Option<Self> {
        // Members at the end are new. They matter only if their numbers or names may have been used before.
        let may_reuse = has_older || *old.reserved != Reserved::default();
        let relevant = if may_reuse { usize::MAX } else { old.members().count() };
        if old.members().eq(new.members().take(relevant)) && old.reserved == new.reserved {
            return None;
        }
        let (old_members, new_members) = (Members::of(&old), Members::of(&new));
        let (older_names, older_numbers) = (HashMap::new(), HashMap::new());
        Some(Self { old, new, old_members, new_members, older_names, older_numbers })
    }
}

/// Finds the messages and enums that changed. Each pair is from the latest version and the proposed schema. `has_older` says
/// whether there are versions before the latest.
pub(super) fn find<'p>(
    latest: &'p Pool,
    proposed: &'p Pool,
    messages: impl Iterator<Item = [MessageId; 2]>,
    enums: impl Iterator<Item = [EnumId; 2]>,
    has_older: bool,
) -> Vec<Change<'p>> {
    let messages =
        messages.map(|[old, new]| (Type::of_message(latest, old), Type::of_message(proposed, new)));
    let enums = enums.map(|[old, new]| (Type::of_enum(latest, old), Type::of_enum(proposed, new)));
    // The package may have been renamed. A message with another name in it may be an unrelated one.
    let local_name = |it: &Type<'p>| it.name.strip_prefix(&*it.file.package);
    let pairs = messages.chain(enums).filter(|(old, new)| local_name(old) == local_name(new));
    pairs.filter_map(|(old, new)| Change::new(old, new, has_older)).collect()
}

/// Like [`find`], for a type with a new name.
pub(super) fn of_renamed(pools: [&Pool; 2], pair: [Target; 2], has_older: bool) -> Option<Change<'_>> {
    let [old, new] = [0, 1].map(|side| match pair[side] {
        Target::Message(id) => Some(Type::of_message(pools[side], id)),
        Target::Enum(id) => Some(Type::of_enum(pools[side], id)),
        Target::Scalar => None,
    });
    Change::new(old?, new?, has_older)
}

/// Looks up earlier uses of numbers and names. `older` are the versions before the latest, newest first. They are only read if
/// something was added.
pub(super) fn search(changes: &mut [Change<'_>], older: impl Iterator<Item = (String, Arc<Pool>)>) {
    let has_additions =
        |it: &&mut Change<'_>| it.new.members().any(|(number, name)| !it.old_members.has(number, name));
    let mut changes: Vec<_> = changes.iter_mut().filter(has_additions).collect();
    let wanted: HashSet<&str> = changes.iter().map(|change| change.old.name).collect();
    if wanted.is_empty() {
        return;
    }
    for (version, pool) in older {
        let messages = pool.message_ids().map(|id| Type::of_message(&pool, id));
        let enums = (0..).zip(&pool.enums).map(|(at, _)| Type::of_enum(&pool, EnumId(at)));
        let types: Vec<_> = messages.chain(enums).filter(|found| wanted.contains(found.name)).collect();
        // Other files may have unrelated copies.
        let by_file: HashMap<_, _> = types.iter().map(|it| ((it.key(), &it.file.name), it)).collect();
        let by_name: HashMap<_, _> = types.iter().map(|it| (it.key(), it)).collect();
        for change in &mut changes {
            let (key, file) = (change.old.key(), change.old.file);
            let Some(found) = by_file.get(&(key, &file.name)).or_else(|| by_name.get(&key)) else { continue };
            for (number, name) in found.members() {
                change.older_names.entry(number).or_insert_with(|| (name.to_owned(), version.clone()));
                if !change.older_numbers.contains_key(name) {
                    change.older_numbers.insert(name.to_owned(), (number, version.clone()));
                }
            }
        }
    }
}

impl Change<'_> {
    /// All notes about a message or enum. `reported` are the elements that have a finding.
    pub(super) fn notes(
        &self,
        reported: &BTreeSet<&str>,
        locate: &dyn Fn(ElementId) -> Option<Location>,
    ) -> Vec<Note> {
        let is_reported = |name: &str| reported.contains(&*format!("{}.{name}", self.new.name));
        let removed = self.removed(&is_reported);
        let not_reserved = self.not_reserved(&removed);
        let mut out: Vec<Note> = not_reserved
            .map(|note| Note { location: locate(self.new.element), ..note })
            .into_iter()
            .collect();
        let kept = self.old.members().filter(|(_, name)| self.new_members.numbers.contains_key(name));
        let kept = kept.map(|(number, _)| number).collect();
        let free = self.free_number();
        for (at, (number, name)) in (0..).zip(self.new.members()) {
            if self.old_members.numbers.get(name) != Some(&number) && !is_reported(name) {
                let element = match self.new.element {
                    ElementId::Message(id) => ElementId::Field(id, at, Aspect::Number),
                    ElementId::Enum(id) => ElementId::EnumValue(id, at),
                    other => other,
                };
                let notes =
                    self.renamed(number, name, &kept).into_iter().chain(self.reused(number, name, free));
                out.extend(notes.map(|note| Note { location: locate(element), ..note }));
            }
        }
        out
    }

    /// A note about a member that has the number of a removed one. `kept` are the old numbers of names that still exist.
    fn renamed(&self, number: i32, name: &str, kept: &BTreeSet<i32>) -> Option<Note> {
        let was = self.old_members.names.get(&number)?;
        if kept.contains(&number) {
            // The new name is an alias, or the field has another number now.
            return None;
        }
        let element = format!("{}.{name}", self.new.name);
        let mut message = format!("`{}.{was}` was renamed to `{name}`", self.new.name);
        let kind_in = |it: &Type<'_>| {
            let at = it.fields.binary_search_by_key(&number, |field| field.number).ok()?;
            Some(it.fields[at].kind.name().to_lowercase())
        };
        if let (Some(old), Some(new)) = (kind_in(&self.old), kind_in(&self.new))
            && old != new
        {
            message = format!("{message}, and changed from {old} to {new}");
        }
        let help = "if the meaning changed, too, use a new number: readers cannot tell the two apart";
        let kind = self.choose("FIELD_RENAMED", "ENUM_VALUE_RENAMED");
        Some(Note::new(kind, element, message, help.to_owned()))
    }

    /// A note about removed members or `reserved` lines whose numbers or names could be used again.
    fn not_reserved(&self, removed: &[(i32, &str)]) -> Option<Note> {
        let Self { old, new, .. } = self;
        if new.is_extensible && !old.is_extensible {
            // The removed fields may be extensions now, whose numbers cannot be reserved.
            return None;
        }
        // What the latest version reserves should stay reserved.
        let numbers = removed.iter().map(|(number, _)| (*number, *number));
        let numbers = numbers.chain(old.reserved.numbers().iter().copied());
        let numbers: Vec<_> =
            numbers.filter(|(first, last)| self.is_free(*first) && self.is_free(*last)).collect();
        let names =
            removed.iter().map(|(_, name)| *name).chain(old.reserved.names().iter().map(|name| &**name));
        let names: Vec<_> = names.filter(|name| self.is_free_name(name)).collect();
        let how = match (&numbers[..], &names[..]) {
            ([], []) => return None,
            ([], _) => "reserved only by number",
            (_, []) => "reserved only by name",
            _ => "not reserved",
        };
        let lines = self.reserved(numbers, &names);
        let (kind, owner) = (self.choose("field", "value"), new.name);
        let list = wording::list(removed.iter().map(|(_, name)| *name));
        let message = match removed.len() {
            0 => format!("`{lines}` was removed from `{owner}`"),
            1 => format!("{kind} {list} was removed from `{owner}` but {how}"),
            _ => format!("{kind}s {list} were removed from `{owner}` but {how}"),
        };
        let kind = self.choose("FIELD_NOT_RESERVED", "ENUM_VALUE_NOT_RESERVED");
        Some(Note::new(kind, owner.to_owned(), message, format!("add `{lines}`")))
    }

    /// Removed members whose number or name is not reserved. A member that only changed its number or its name is not removed.
    fn removed(&self, is_reported: &dyn Fn(&str) -> bool) -> Vec<(i32, &str)> {
        let is_removed = |(number, name): &(i32, &str)| {
            !self.new_members.names.contains_key(number)
                && !self.new_members.numbers.contains_key(name)
                && !is_reported(name)
        };
        let removed = self.old.members().filter(is_removed);
        removed.filter(|(number, name)| self.is_free(*number) || self.is_free_name(name)).collect()
    }

    /// Whether a new member could have a number.
    fn is_free(&self, number: i32) -> bool {
        !self.new_members.names.contains_key(&number) && !self.new.reserved.has_number(number)
    }

    /// Whether a new member could have a name.
    fn is_free_name(&self, name: &str) -> bool {
        !self.new_members.numbers.contains_key(name) && !self.new.reserved.has_name(name)
    }

    /// Notes about an added member whose number or name was used before. Restoring a removed member is fine if an older
    /// version shows that it is the same.
    fn reused(&self, number: i32, name: &str, free: Option<i32>) -> impl Iterator<Item = Note> {
        let reserved = (self.old.reserved.has_number(number), self.old.reserved.has_name(name));
        let (last_name, last_number) = (self.older_names.get(&number), self.older_numbers.get(name));
        let is_back = last_number.is_some_and(|(last, _)| *last == number);
        let number_use = match last_name {
            _ if is_back || self.old_members.names.contains_key(&number) => None,
            Some((last, version)) => Some(format!("was `{last}` in {version}")),
            None => reserved.0.then(|| "was reserved".to_owned()),
        };
        let name_use = match last_number {
            // For an enum that no field uses, this is not a finding.
            _ if self.old_members.numbers.contains_key(name) => {
                self.choose(None, Some(format!("had number {}", self.old_members.numbers[name])))
            }
            _ if is_back => None,
            Some((last, version)) => Some(format!("had number {last} in {version}")),
            None => (reserved == (false, true)).then(|| "was reserved".to_owned()),
        };
        let element = format!("{}.{name}", self.new.name);
        let number_note = number_use.map(|last| {
            let kind = self.choose("FIELD_NUMBER_REUSED", "ENUM_VALUE_NUMBER_REUSED");
            let message = format!("`{element}` uses number {number}, which {last}");
            let free = free.map_or(String::new(), |free| format!(", for example {free}"));
            let old_name = last_name.map(|(name, _)| &**name).filter(|name| self.is_free_name(name));
            let lines = self.reserved(vec![(number, number)], old_name.as_slice());
            let help = if reserved == (true, true) {
                format!("unless this restores what was removed, exactly as it was, use a new name and number{free}")
            } else {
                format!("use a new number{free}, and add `{lines}`")
            };
            Note::new(kind, element.clone(), message, help)
        });
        let name_note = name_use.map(|last| {
            let kind = self.choose("FIELD_NAME_REUSED", "ENUM_VALUE_NAME_REUSED");
            let message = format!("`{element}` has number {number}, but its name {last}");
            let help = match self.old_members.numbers.get(name) {
                Some(number) => format!("change `{name}` back to number {number}"),
                None => format!("use a new name, and add `{}`", self.reserved(Vec::new(), &[name])),
            };
            Note::new(kind, element.clone(), message, help)
        });
        number_note.into_iter().chain(name_note)
    }

    /// The number after the highest one that any version used or reserved.
    fn free_number(&self) -> Option<i32> {
        let Self { old, new, old_members, new_members, older_names, .. } = self;
        let used =
            old_members.names.keys().chain(new_members.names.keys()).chain(older_names.keys()).copied();
        let reserved = [old.reserved, new.reserved].into_iter().filter_map(Reserved::highest);
        let highest = used.chain(reserved).max()?;
        match new.element {
            ElementId::Enum(_) => highest.checked_add(1),
            // Extension ranges may contain the next number.
            _ if new.is_extensible => None,
            _ => next_number(highest),
        }
    }

    /// The `reserved` statements for some ranges of numbers and some names.
    fn reserved(&self, mut numbers: Vec<(i32, i32)>, names: &[&str]) -> String {
        numbers.sort_unstable();
        numbers.dedup();
        let range = |(first, last): (i32, i32)| match last {
            _ if first == last => first.to_string(),
            _ => format!("{first} to {last}"),
        };
        // Editions reserve identifiers.
        let quote = if self.new.file.dialect.starts_with("edition") { "" } else { "\"" };
        let numbers: Vec<String> = numbers.into_iter().map(range).collect();
        let names: Vec<String> = names.iter().map(|name| format!("{quote}{name}{quote}")).collect();
        let lines = [numbers, names].into_iter().filter(|line| !line.is_empty());
        lines.map(|line| format!("reserved {};", line.join(", "))).collect::<Vec<_>>().join(" ")
    }

    fn choose<T>(&self, of_field: T, of_value: T) -> T {
        if matches!(self.new.element, ElementId::Enum(_)) { of_value } else { of_field }
    }
}
