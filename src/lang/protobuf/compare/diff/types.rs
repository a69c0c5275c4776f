//! Compares two messages or two enums, with their members and oneofs.

use foldhash::HashSet;

use super::changes::ChangeList;
use super::edit::{Edit, NodePair};
use super::fields::field_changes;
use super::values;
use crate::compiler::schema::{
    ElementId, Enum, EnumId, EnumValue, FileId, Message, MessageId, Oneof, Pool, Reserved,
};
use crate::lang::protobuf::annotations::options::is_visibility_comparable;
use crate::lang::protobuf::compare::matching::{Matching, Member, Members, oneof_pairs};
use crate::model::{Change, OldNew, Property};
use crate::wording::simple_name;

/// The option that selects the MessageSet wire format.
const MESSAGE_SET: &str = "message_set_wire_format";

pub(super) struct TypeComparer<'a> {
    matching: &'a Matching<'a>,
    pools: OldNew<&'a Pool>,
    paired_files: HashSet<OldNew<FileId>>,
}

impl<'a> TypeComparer<'a> {
    pub(super) fn new(matching: &'a Matching<'a>) -> Self {
        Self {
            matching,
            pools: matching.pools,
            paired_files: matching.files.iter().copied().collect(),
        }
    }

    /// Returns the changes to the name and location of a message or enum.
    pub(super) fn identity_changes(&self, ids: OldNew<ElementId>) -> Vec<Change> {
        let mut changes = ChangeList::default();
        let parents = self.pools.zip(ids).map(|(pool, id)| pool.parent(id));
        let types = self.pools.zip(ids).map(|(pool, id)| pool.owner(id));

        if let Some(names) = self.pools.type_names(types)
            && names.old != names.new
        {
            if simple_name(names.old) != simple_name(names.new) {
                changes.add(Property::Name, names.map(Some));
            }
            if !self.are_same_parent(parents) {
                let sides = self.pools.zip(parents);
                let parent_names = sides.map(|(pool, id)| Some(simple_name(&pool[id?].name)));
                changes.add(Property::Parent, parent_names);
            }
        }

        // If a nested type merely moved with its parent, report the move on the parent only.
        let stays_in_parent = parents.both().is_some() && self.are_same_parent(parents);
        if !stays_in_parent {
            let packages = self.pools.files(ids).map(|file| &file.package);
            changes.compare(Property::Package, packages.old, packages.new);
            changes.0.extend(self.file_change(ids));
        }
        changes.0
    }

    fn are_same_parent(&self, parents: OldNew<Option<MessageId>>) -> bool {
        match parents.both() {
            Some(parents) => self.matching.are_versions(parents.map(MessageId::target)),
            None => parents.old == parents.new,
        }
    }

    /// Returns a change if the declaration moved to a different file, as opposed to moving with its
    /// file.
    pub(super) fn file_change(&self, ids: OldNew<ElementId>) -> Option<Change> {
        let file_ids = self.pools.file_ids(ids);
        if self.paired_files.contains(&file_ids) || self.matching.is_same_place(file_ids) {
            return None;
        }
        let names = self.pools.get(file_ids).map(|file| &file.name);
        Some(Change::new(Property::File, names))
    }

    /// Returns the edits to a type, its members and its oneofs, in that order. Nested types are
    /// compared separately.
    ///
    /// `identity` holds the changes to the type's name and location, which are merged into its
    /// edit.
    pub(super) fn edits(&self, members: &OldNew<Members<'a>>, identity: Vec<Change>) -> Vec<Edit> {
        let owners = members.as_ref().map(|members| members.owner);
        let messages = owners.map(ElementId::message).both();
        let pairs = self.matching.member_pairs(members);

        // For a message from a missing import, only the extension fields are known.
        if messages.is_some_and(|ids| self.has_incomplete(ids)) {
            let extensions = pairs.filter(|pair| is_extension(*pair));
            return extensions
                .filter_map(|pair| self.member_edit(members, pair))
                .collect();
        }

        let mut changes = ChangeList(identity);
        self.compare_owners(owners, &mut changes);

        let mut edits = Vec::new();
        edits.extend(Edit::new(NodePair::of(owners), changes.0));
        edits.extend(pairs.filter_map(|pair| self.member_edit(members, pair)));
        if let Some(ids) = messages {
            self.add_oneof_edits(ids, &mut edits);
        }
        edits
    }

    fn has_incomplete(&self, ids: OldNew<MessageId>) -> bool {
        self.pools.old.is_incomplete(ids.old) || self.pools.new.is_incomplete(ids.new)
    }

    fn compare_owners(&self, owners: OldNew<ElementId>, changes: &mut ChangeList) {
        match (owners.old, owners.new) {
            (ElementId::Message(old), ElementId::Message(new)) => {
                self.compare_messages(OldNew { old, new }, changes);
            }
            (ElementId::Enum(old), ElementId::Enum(new)) => {
                self.compare_enums(OldNew { old, new }, changes);
            }
            _ => {}
        }
    }

    /// Compares message-level attributes other than name and location.
    fn compare_messages(&self, ids: OldNew<MessageId>, changes: &mut ChangeList) {
        let OldNew { old, new } = self.pools.get(ids);
        let Message {
            reserved,
            extension_ranges,
            message_set,
            visibility,
            is_deprecated,
            options,
            // A message's name and location are compared in `identity_changes`.
            name: _,
            file: _,
            parent: _,
            // Fields and oneofs are compared separately. Nested extensions are compared as part of
            // the message they extend.
            fields: _,
            oneofs: _,
            extensions: _,
            // A map entry is compared as part of its field's type.
            map_entry: _,
            map_field: _,
            // The following fields are derived from the extension ranges, wire format and features,
            // so they need no comparison.
            extensible: _,
            unsupported_feature: _,
            // Declaration order is irrelevant.
            index: _,
        } = old;

        compare_ranges(changes, Property::Reserved, reserved, &new.reserved);
        let new_ranges = &new.extension_ranges;
        compare_ranges(changes, Property::Extensions, extension_ranges, new_ranges);
        if *message_set != new.message_set {
            changes.compare(Property::option(MESSAGE_SET), message_set, &new.message_set);
        }
        if is_visibility_comparable(self.pools, ids.map(ElementId::Message)) {
            changes.compare(Property::Visibility, visibility, &new.visibility);
        }
        changes.compare(Property::Deprecated, is_deprecated, &new.is_deprecated);
        changes.compare_options(
            self.pools,
            ids.map(ElementId::Message),
            options,
            &new.options,
        );
    }

    /// Compares enum-level attributes other than name and location.
    fn compare_enums(&self, ids: OldNew<EnumId>, changes: &mut ChangeList) {
        let enums = self.pools.get(ids);
        let new = enums.new;
        let Enum {
            values,
            closed,
            reserved,
            visibility,
            is_deprecated,
            options,
            // An enum's name and location are compared in `identity_changes`.
            name: _,
            file: _,
            parent: _,
            // The following fields are derived from the enum's values and features, so they need no
            // comparison.
            by_name: _,
            unsupported_feature: _,
            // Declaration order is irrelevant.
            index: _,
        } = enums.old;

        // Each enum value is compared separately, but a change to which value comes first is
        // recorded on the enum.
        let first_number = |values: &[EnumValue]| values.first().map(|value| value.number);
        if first_number(values) != first_number(&new.values)
            && let Some(texts) = values::enum_default_texts(enums)
        {
            changes.add(Property::Default, texts.map(Some));
        }
        if *closed != new.closed {
            changes.add(Property::EnumType, enums.map(values::enum_type).map(Some));
        }
        compare_ranges(changes, Property::Reserved, reserved, &new.reserved);
        if is_visibility_comparable(self.pools, ids.map(ElementId::Enum)) {
            changes.compare(Property::Visibility, visibility, &new.visibility);
        }
        changes.compare(Property::Deprecated, is_deprecated, &new.is_deprecated);
        changes.compare_options(self.pools, ids.map(ElementId::Enum), options, &new.options);
    }

    /// Returns the edit to a field or enum value, or `None` if it is unchanged.
    fn member_edit(
        &self,
        members: &OldNew<Members<'a>>,
        pair: OldNew<Option<Member<'a>>>,
    ) -> Option<Edit> {
        let owners = members.as_ref().map(|members| members.owner);
        let declarations = pair.map(|member| Some(member?.id));
        Edit::new(
            NodePair::inside(owners, declarations),
            self.member_changes(members, pair),
        )
    }

    fn member_changes(
        &self,
        members: &OldNew<Members<'a>>,
        pair: OldNew<Option<Member<'a>>>,
    ) -> Vec<Change> {
        let Some(both) = pair.both() else {
            let numbers = pair.map(|member| member.map(|member| member.number));
            return vec![Change::optional(Property::Number, numbers)];
        };

        let ids = both.map(|member| member.id);
        if both.new.field.is_none() {
            return self.value_changes(members, ids);
        }
        let mut changes = field_changes(self.matching, ids);
        if both.old.is_extension() && both.new.is_extension() {
            changes.extend(self.file_change(ids));
        }
        changes
    }

    /// Returns the differences between two enum values.
    fn value_changes(&self, members: &OldNew<Members<'a>>, ids: OldNew<ElementId>) -> Vec<Change> {
        let values = self.pools.zip(ids).map(|(pool, id)| pool.enum_value(id));
        let Some(OldNew { old, new }) = values.both() else {
            return Vec::new();
        };
        let EnumValue {
            name,
            number,
            is_deprecated,
            options,
            // Features are compared as options.
            unsupported_feature: _,
        } = old;

        let mut changes = ChangeList::default();
        changes.compare(Property::Name, name, &new.name);
        changes.compare(Property::Number, number, &new.number);
        // A value can only have moved ahead of an alias if its index changed.
        if ids.old.value_index() != ids.new.value_index() {
            changes.0.extend(swapped_alias(members, new));
        }
        changes.compare(Property::Deprecated, is_deprecated, &new.is_deprecated);
        changes.compare_options(self.pools, ids, options, &new.options);
        changes.0
    }

    /// Adds an edit for each oneof whose fields, name or options changed.
    fn add_oneof_edits(&self, ids: OldNew<MessageId>, edits: &mut Vec<Edit>) {
        let messages = self.pools.get(ids);
        if messages.old.oneofs.is_empty() && messages.new.oneofs.is_empty() {
            return;
        }

        for indices in oneof_pairs(messages) {
            let sides = ids.zip(indices);
            let declarations = sides.map(|(id, index)| Some(ElementId::Oneof(id, index?)));
            let sides = messages.zip(indices);
            let oneofs = sides.map(|(message, index)| message.oneofs.get(index? as usize));

            let mut changes = ChangeList::default();
            changes.0.extend(oneof_membership(messages, oneofs));
            if let (Some(oneofs), Some(oneof_ids)) = (oneofs.both(), declarations.both()) {
                self.compare_oneofs(oneofs, oneof_ids, &mut changes);
            }
            let node = NodePair::inside(ids.map(ElementId::Message), declarations);
            edits.extend(Edit::new(node, changes.0));
        }
    }

    fn compare_oneofs(
        &self,
        oneofs: OldNew<&Oneof>,
        ids: OldNew<ElementId>,
        changes: &mut ChangeList,
    ) {
        let Oneof {
            name,
            options,
            // A oneof's members are compared in `oneof_membership`.
            members: _,
            // A synthetic oneof is compared as its field's `optional` keyword.
            synthetic: _,
            // Features are compared as options.
            unsupported_feature: _,
        } = oneofs.old;

        changes.compare(Property::Name, name, &oneofs.new.name);
        changes.compare_options(self.pools, ids, options, &oneofs.new.options);
    }
}

/// Whether the latest version of a member is an extension field.
fn is_extension(pair: OldNew<Option<Member<'_>>>) -> bool {
    let latest = pair.new.or(pair.old);
    latest.is_some_and(|member| member.is_extension())
}

fn compare_ranges(changes: &mut ChangeList, property: Property, old: &Reserved, new: &Reserved) {
    if old != new {
        changes.add(property, OldNew { old, new }.map(values::ranges_and_names));
    }
}

/// Returns a change if `value` displaced an alias as the first name for its number. JSON output
/// uses the first name.
fn swapped_alias(members: &OldNew<Members<'_>>, value: &EnumValue) -> Option<Change> {
    let first = members
        .as_ref()
        .map(|members| members.numbered(value.number));
    let names = first.both()?.map(|member| member.name);
    if names.old == names.new || names.new != value.name {
        return None;
    }

    // If either alias was added or removed, that change is reported instead.
    let has_number = |member: Member<'_>| member.number == value.number;
    let are_kept = members.new.named(names.old).is_some_and(has_number)
        && members.old.named(names.new).is_some_and(has_number);
    if !are_kept {
        return None;
    }
    Some(Change::new(Property::JsonName, names))
}

/// Returns a change if existing fields joined or left a oneof. It leaves out added and removed fields, so
/// that an accepted break still matches if the oneof later gains a new field.
pub fn oneof_membership(
    messages: OldNew<&Message>,
    oneofs: OldNew<Option<&Oneof>>,
) -> Option<Change> {
    let numbers = OldNew {
        old: shared_numbers(oneofs.old, messages.old, messages.new),
        new: shared_numbers(oneofs.new, messages.new, messages.old),
    };
    if numbers.old == numbers.new {
        return None;
    }

    let names = messages
        .zip(numbers)
        .map(|(message, numbers)| field_names(message, &numbers));
    Some(Change::optional(Property::Oneof, names))
}

/// Returns the field numbers in `oneof` that also exist in `other_version`.
fn shared_numbers(oneof: Option<&Oneof>, message: &Message, other_version: &Message) -> Vec<i32> {
    let Some(oneof) = oneof else {
        return Vec::new();
    };
    message
        .numbers_in(oneof)
        .filter(|number| other_version.field(*number).is_some())
        .collect()
}

fn field_names(message: &Message, numbers: &[i32]) -> Option<String> {
    let fields = numbers.iter().filter_map(|number| message.field(*number));
    values::list(fields.map(|field| &field.name))
}
