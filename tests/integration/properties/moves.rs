//! Moving or renaming a field's type preserves the findings for its members.

use std::collections::BTreeSet;

use protoward::CheckReport;
use strum::VariantArray as _;

use super::schema::{Schema, Scope, Syntax, TypeKind, ValueType, Visibility};
use super::version::{InputForm, PROFILES, Version, list_findings};
use crate::support::random::{Random, is_small_sample, repeat, sample};

const FILE_COUNT: usize = 3;

/// Rename detection requires more than half of the members to keep their names, so this must be
/// more than twice `MAX_EDITS`.
const MEMBER_COUNT: usize = 5;
const MAX_EDITS: usize = 2;

#[test]
fn random_moves_keep_the_findings_about_members() {
    let mut reported_count = 0;
    repeat(sample(60), |random| {
        let mut schema = schema_with_equal_files(random);
        let index = add_used_type(&mut schema, random);
        let mut edited = schema.clone();
        let mut edits = Vec::new();
        for _ in 0..=random.below(MAX_EDITS) {
            edits.push(edited.edit_member_of(index, random).to_string());
        }
        if has_member_named_after(&edited, index) {
            return;
        }
        let mut moved = edited.clone();
        move_or_rename(&mut moved, index, random);

        let (Ok(old), Ok(in_place), Ok(elsewhere)) = (
            Version::new(&schema, random),
            Version::new(&edited, random),
            Version::new(&moved, random),
        ) else {
            return;
        };
        let profile = *random.pick(&PROFILES);
        let form = *random.pick(&[InputForm::Sources, InputForm::DescriptorSets]);
        let expected = in_place.check_against(&old, form, profile);
        let found = elsewhere.check_against(&old, form, profile);

        let members = &member_names(&schema, index) | &member_names(&edited, index);
        assert_eq!(
            findings_about(&members, &found),
            findings_about(&members, &expected),
            "\nOLD\n{old}NEW\n{elsewhere}{} became {} after {edits:?} ({form:?}, {profile})\n\
             if it moves:\n{}\nif it stays:\n{}",
            schema.full_name(index),
            moved.full_name(index),
            list_findings(&found),
            list_findings(&expected),
        );
        if !findings_about(&members, &expected).is_empty() {
            reported_count += 1;
        }
    });

    assert!(
        is_small_sample() || reported_count > sample(25),
        "only {reported_count} cases had findings about members"
    );
}

/// Generates a schema with the same inherited features in every scope, so that moving a type does
/// not change its members.
fn schema_with_equal_files(random: &mut Random) -> Schema {
    let syntax = *random.pick(Syntax::VARIANTS);
    let mut schema = Schema::generate(&[syntax; FILE_COUNT], random);
    for file in &mut schema.files {
        file.options.clear();
    }
    for declared in &mut schema.types {
        declared.options.clear();
        declared.visibility = Visibility::Export;
    }
    schema
}

/// Adds a type that can be in any file, and a field in the last file that uses it.
fn add_used_type(schema: &mut Schema, random: &mut Random) -> usize {
    let last_file = FILE_COUNT - 1;
    let mut users = schema.types_of(TypeKind::Message);
    users.retain(|message| schema.file_of(*message) == last_file);

    // Start in the first file, so that its fields only use types visible from all files.
    let index = schema.add_empty_type(*random.pick(TypeKind::VARIANTS), Scope::File(0));
    schema.types[index].visibility = Visibility::Export;
    for _ in 0..MEMBER_COUNT {
        schema.add_member(index, random);
    }
    for field in &mut schema.fields {
        if field.owner == index && is_named_after(field.value_type, index) {
            field.value_type = ValueType::Scalar("int32");
            field.options.clear();
        }
    }

    if random.below(4) > 0 {
        schema.move_type(index, random);
    }
    schema.add_field(*random.pick(&users), ValueType::Named(index), random);
    index
}

fn move_or_rename(schema: &mut Schema, index: usize, random: &mut Random) {
    let moves = random.below(4) > 0;
    if moves {
        schema.move_type(index, random);
    }
    if !moves || random.below(3) == 0 {
        schema.types[index].name = schema.new_name("Type");
    }
}

/// Whether a field's type name includes the name of `message`. Moving the message changes that
/// type, so the field can have its own finding.
fn is_named_after(value_type: ValueType, message: usize) -> bool {
    matches!(value_type, ValueType::Group(_)) || value_type == ValueType::Named(message)
}

fn has_member_named_after(schema: &Schema, message: usize) -> bool {
    let mut fields = schema.fields.iter().filter(|field| field.owner == message);
    fields.any(|field| is_named_after(field.value_type, message))
}

/// The names of a type's fields, oneofs or values. They are unique across the schema.
fn member_names(schema: &Schema, owner: usize) -> BTreeSet<&str> {
    let fields = schema.fields.iter().filter(|field| field.owner == owner);
    let oneofs = schema.oneofs.iter().filter(|oneof| oneof.owner == owner);
    let values = schema.values.iter().filter(|value| value.owner == owner);

    let mut names = BTreeSet::new();
    names.extend(fields.map(|field| &*field.name));
    names.extend(oneofs.map(|oneof| &*oneof.name));
    names.extend(values.map(|value| &*value.name));
    names
}

/// The level, rule and simple name of each finding for `members`.
fn findings_about(members: &BTreeSet<&str>, report: &CheckReport) -> Vec<String> {
    let mut findings = Vec::new();
    for finding in report.findings() {
        let name = finding.element.rsplit('.').next().unwrap_or_default();
        if members.contains(name) {
            findings.push(format!("{:?} {} {name}", finding.level, finding.rule.id));
        }
    }
    findings.sort();
    findings
}
