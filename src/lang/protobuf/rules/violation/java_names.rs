//! Finds the Java names that protoc changes to avoid a clash with a new declaration, or restores once that is gone.
//!
//! This is part of `GENERATED_CODE_CHANGED`. See <https://protobuf.dev/reference/java/java-generated/>.

use std::collections::BTreeSet;

use foldhash::HashSet;
use itertools::Itertools;

use super::collector::Collector;
use super::context::Context;
use crate::compiler::descriptor::features::EDITION_2024;
use crate::compiler::schema::{ElementId, Field, File, FileId, Message, Pool, Target};
use crate::lang::protobuf::compare::diff::{Diff, NodePair};
use crate::model::rules::generated_code_changed::{RULE, description};
use crate::model::{Change, Description, OldNew, Property, Violation, extensions, file_name};
use crate::wording::simple_name;

pub fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    // Unlike the rule's other changes, these are no edits of their own that a changelog would miss.
    if (violations.options().is_enforced)(&RULE) {
        check_outer_classes(diff, violations);
        check_accessors(diff, violations);
    }
}

fn check_outer_classes(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    let declared = diff.pools.map(declared_names);
    for &ids in &diff.matching.files {
        // Both sides get the new name, because that of a saved version, such as `v1.proto`, never reached protoc.
        let names = diff.pools.get(ids).map(default_outer_class);
        let Some(OldNew { new: name, .. }) = names.both() else {
            continue;
        };
        let has_clash = declared
            .as_ref()
            .zip(ids)
            .map(|(declared, id)| declared.contains(&(id, &*name)));
        if has_clash.old != has_clash.new {
            let classes = has_clash.map(|has_clash| {
                if has_clash {
                    format!("{name}OuterClass")
                } else {
                    name.clone()
                }
            });
            let node = NodePair::of(ids.map(ElementId::File));
            let change = Change::new(Property::option("java_outer_classname"), classes);
            violations.add(Violation::about(
                &RULE,
                diff.pools,
                node,
                vec![change],
                describe_outer_class,
            ));
        }
    }
}

/// Returns the simple names of the types and services in each file, at any depth.
fn declared_names(pool: &Pool) -> HashSet<(FileId, &str)> {
    let messages = pool
        .messages
        .iter()
        .map(|message| (message.file, &message.name));
    let enums = pool
        .enums
        .iter()
        .map(|enumeration| (enumeration.file, &enumeration.name));
    let services = pool
        .services
        .iter()
        .map(|service| (service.file, &service.name));

    let declared = messages.chain(enums).chain(services);
    declared
        .map(|(file, name)| (file, simple_name(name)))
        .collect()
}

/// Returns the name that a file's outer class has unless it clashes. `None` if a clash cannot change it.
fn default_outer_class(file: &File) -> Option<String> {
    if !is_for_java(file)
        || file.options.contains("java_outer_classname")
        || file.edition >= EDITION_2024
    {
        return None;
    }
    let name = file_name(&file.name);
    Some(upper_camel_case(
        name.strip_suffix(extensions::PROTO).unwrap_or(name),
    ))
}

fn check_accessors(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    for types in &diff.types {
        let Some(ids) = types.ids.map(Target::message).both() else {
            continue;
        };
        let messages = diff.pools.get(ids);
        if !is_for_java(&diff.pools.old[messages.old.file]) {
            continue;
        }

        let clashing = diff
            .pools
            .zip(messages)
            .map(|(pool, message)| clashing_fields(pool, message));
        for &number in clashing.old.symmetric_difference(&clashing.new) {
            let members = types
                .members
                .as_ref()
                .map(|members| members.numbered(number));
            let Some(members) = members
                .both()
                .filter(|members| members.old.name == members.new.name)
            else {
                continue;
            };
            let name = upper_camel_case(members.new.name);
            let names = clashing.as_ref().map(|numbers| {
                if numbers.contains(&number) {
                    format!("{name}{number}")
                } else {
                    name.clone()
                }
            });
            let node = NodePair::of(members.map(|member| member.id));
            let change = Change::new(Property::option("java accessors"), names);
            violations.add(Violation::about(
                &RULE,
                diff.pools,
                node,
                vec![change],
                describe_accessors,
            ));
        }
    }
}

/// Returns the numbers of the fields that share an accessor with another. protoc appends the number to their names.
fn clashing_fields(pool: &Pool, message: &Message) -> BTreeSet<i32> {
    let fields = message.fields.iter().filter(|field| !field.is_extension());
    let by_name = fields.into_group_map_by(|field| upper_camel_case(&field.name));

    let has_open_enum =
        |field: &Field| matches!(field.target, Target::Enum(id) if !pool[id].closed);
    let mut numbers = BTreeSet::new();
    for (name, namesakes) in &by_name {
        let named = |suffix: &str| {
            by_name
                .get(&format!("{name}{suffix}"))
                .into_iter()
                .flatten()
        };
        let mut rivals = Vec::new();
        if namesakes.iter().any(|field| field.is_repeated) {
            rivals.extend(
                named("Count")
                    .chain(named("List"))
                    .filter(|other| !other.is_repeated),
            );
        }
        if namesakes.iter().any(|field| has_open_enum(field)) {
            rivals.extend(named("Value"));
        }
        if namesakes.len() + rivals.len() > 1 {
            numbers.extend(namesakes.iter().chain(rivals).map(|field| field.number));
        }
    }
    numbers
}

/// Whether Java may be generated for `file`. Java needs no option, but a file that has a `go_package` and nothing for
/// Java shows which language its authors use.
fn is_for_java(file: &File) -> bool {
    const JAVA: &[&str] = &[
        "java_package",
        "java_multiple_files",
        "java_outer_classname",
    ];
    const OTHERS: &[&str] = &[
        "go_package",
        "csharp_namespace",
        "objc_class_prefix",
        "php_namespace",
        "ruby_package",
        "swift_prefix",
    ];

    let has_any = |options: &[&str]| options.iter().any(|option| file.options.contains(option));
    has_any(JAVA) || !has_any(OTHERS)
}

/// Converts `my_ferry2x` to `MyFerry2X`, as protoc does.
fn upper_camel_case(name: &str) -> String {
    let mut converted = String::new();
    let mut starts_word = true;
    for symbol in name.chars() {
        if symbol.is_ascii_alphanumeric() {
            converted.push(if starts_word {
                symbol.to_ascii_uppercase()
            } else {
                symbol
            });
        }
        starts_word = !symbol.is_ascii_alphabetic();
    }
    converted
}

fn describe_outer_class(context: &mut Context<'_, '_>) -> Description {
    let (subject, OldNew { old, new }) = (context.subject(), context.values());
    description(format!(
        "Java's outer class for {subject} changed from `{old}` to `{new}`, because it must differ from every name in the file"
    ))
    .with_only_help("choose a name that does not clash with the file's, or keep the declaration that did")
}

fn describe_accessors(context: &mut Context<'_, '_>) -> Description {
    let (subject, OldNew { old, new }) = (context.subject(), context.values());
    description(format!(
        "Java's accessors for {subject} changed from `get{old}…` to `get{new}…`, because they must differ from those of other fields"
    ))
    .with_only_help("choose a name that does not clash with these accessors, or keep the field that did")
}
