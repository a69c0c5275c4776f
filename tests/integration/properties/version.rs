//! Writes schema versions to disk, compiles them with `protoc`, and compares them.

use std::fmt::{self, Write as _};
use std::fs;
use std::process::Command;
use std::sync::LazyLock;

use itertools::Itertools;
use prost_reflect::prost::Message as _;
use prost_reflect::{DescriptorPool, DynamicMessage, ReflectMessage as _, Value};
use protoward::{CheckReport, Finding, Profile, Source, Subject, check};

use super::schema::Schema;
use super::spell::spell_file;
use crate::support::random::Random;
use crate::support::scratch::Scratch;

/// The profiles that report every difference. `pulsar` only reports broker rejections.
pub(super) const PROFILES: [Profile; 4] = [
    Profile::Wire,
    Profile::Standard,
    Profile::Json,
    Profile::Api,
];

/// Option definitions included in every version.
const DEFINITIONS: [(&str, &str); 2] = [
    (
        "custom.proto",
        include_str!("../../data/options/custom.proto"),
    ),
    (
        "google_api.proto",
        include_str!("../../data/options/google_api.proto"),
    ),
];

/// Descriptor lists whose order is not significant.
const UNORDERED_LISTS: [&str; 11] = [
    "file",
    "message_type",
    "nested_type",
    "enum_type",
    "field",
    "extension",
    "oneof_decl",
    "service",
    "method",
    "reserved_range",
    "reserved_name",
];

/// `protoc`'s `descriptor.proto`, plus all options that the schemas use.
static DESCRIPTOR_TYPES: LazyLock<DescriptorPool> = LazyLock::new(|| {
    let files = [
        "google/protobuf/cpp_features.proto",
        "google/protobuf/go_features.proto",
    ];
    let set = compile(&Scratch::new(), &files).expect("valid definitions");
    DescriptorPool::decode(&*set).expect("descriptors")
});

/// A schema that `protoc` accepts.
pub(super) struct Version {
    directory: Scratch,
    /// File names and contents.
    listing: String,
    /// The normalized descriptor set.
    pub meaning: DynamicMessage,
}

/// The input format passed to the check.
#[derive(Clone, Copy, Debug)]
pub(super) enum InputForm {
    Sources,
    DescriptorSets,
}

impl Version {
    /// Writes and compiles a schema. Returns `protoc`'s errors if it is invalid.
    pub fn new(schema: &Schema, random: &mut Random) -> Result<Self, String> {
        let directory = Scratch::new();
        let mut names = Vec::new();
        let mut listing = String::new();
        for (index, file) in schema.files.iter().enumerate() {
            let name = format!("{}.proto", file.name);
            let text = spell_file(schema, index, random);
            directory.write(&format!("sources/{name}"), &text);
            write!(listing, "// {name}\n{text}\n").expect("memory");
            names.push(name);
        }

        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        let set = compile(&directory, &names)?;
        let set_type = DESCRIPTOR_TYPES
            .get_message_by_name("google.protobuf.FileDescriptorSet")
            .expect("a type");
        let mut meaning = DynamicMessage::decode(set_type, &*set).expect("a descriptor set");
        normalize(&mut meaning);
        Ok(Self {
            directory,
            listing,
            meaning,
        })
    }

    pub fn check_against(&self, old: &Self, form: InputForm, profile: Profile) -> CheckReport {
        let mut subject = Subject::new(self.source(form), [old.source(form)]);
        subject.profile = Some(profile);
        let report = check(&subject);
        let errors: Vec<_> = report.all_errors().collect();
        assert!(errors.is_empty(), "{errors:?}\n\nOLD\n{old}NEW\n{self}");
        report
    }

    /// Runs `check` on this version's sources and returns the output. `--fix` edits them in place.
    pub fn run_check(&self, old: &Self, profile: Profile, options: &[&str]) -> String {
        let against = old.directory.path.join("sources");
        let against = against.to_string_lossy();
        let profile = profile.to_string();
        let args = [
            "sources",
            "--against",
            &against,
            "--no-config",
            "--profile",
            &profile,
        ];
        self.directory.check(".", &[&args, options].concat()).text
    }

    /// Replaces the contents of `directory` with this version's sources.
    pub fn copy_sources(&self, target: &Scratch, directory: &str) {
        let _ = fs::remove_dir_all(target.path.join(directory));
        for entry in fs::read_dir(self.directory.path.join("sources")).expect("a folder") {
            let entry = entry.expect("an entry");
            let text = fs::read_to_string(entry.path()).expect("a source");
            target.write(
                &format!("{directory}/{}", entry.file_name().display()),
                &text,
            );
        }
    }

    pub fn source(&self, form: InputForm) -> Source {
        let path = match form {
            InputForm::Sources => self.directory.path.join("sources"),
            InputForm::DescriptorSets => self.directory.path.join("set.binpb"),
        };
        path.to_string_lossy().parse().expect("a source")
    }
}

impl fmt::Display for Version {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.listing)
    }
}

/// Formats a report's findings, one per line.
pub(super) fn list_findings(report: &CheckReport) -> String {
    let describe = |finding: &Finding| {
        let Finding {
            level,
            rule,
            element,
            description,
            ..
        } = finding;
        format!("{level:?} {} {element}: {}", rule.id, description.message)
    };
    report.findings().map(describe).join("\n")
}

/// Compiles `files` in `sources`, along with the option definitions, to `set.binpb`.
fn compile(directory: &Scratch, files: &[&str]) -> Result<Vec<u8>, String> {
    let mut protoc = Command::new(protoc_bin_vendored::protoc_bin_path().expect("protoc"));
    for (name, text) in DEFINITIONS {
        directory.write(&format!("sources/{name}"), text);
        protoc.arg(name);
    }
    let output = protoc
        .current_dir(directory.path.join("sources"))
        .args(["--include_imports", "--retain_options"])
        .args(["-o", "../set.binpb", "-I", ".", "-I"])
        .arg(protoc_bin_vendored::include_path().expect("a folder"))
        .args(files)
        .output()
        .expect("protoc runs");

    if !output.status.success() {
        return Err(String::from_utf8_lossy(&output.stderr).into_owned());
    }
    Ok(fs::read(directory.path.join("set.binpb")).expect("a descriptor set"))
}

/// Removes insignificant differences: plain imports and declaration order. Decoding has already
/// normalized the options.
fn normalize(descriptor: &mut DynamicMessage) {
    match descriptor.descriptor().name() {
        "FileDescriptorSet" => list(descriptor, "file").retain(|file| !is_well_known(file)),
        "FileDescriptorProto" => keep_only_public_imports(descriptor),
        "DescriptorProto" => rank_oneofs_by_name(descriptor),
        // The first value is the default.
        "EnumDescriptorProto" => list(descriptor, "value")[1..].sort_by_cached_key(sort_key),
        // Empty braces after a method still create an options message.
        "MethodDescriptorProto" => drop(descriptor.get_field_by_name_mut("options")),
        _ => {}
    }

    for name in UNORDERED_LISTS {
        if descriptor.has_field_by_name(name) {
            let items = list(descriptor, name);
            items
                .iter_mut()
                .filter_map(Value::as_message_mut)
                .for_each(normalize);
            items.sort_by_cached_key(sort_key);
        }
    }
}

/// Whether a file ships with `protoc`. These only appear in a set through plain imports.
fn is_well_known(file: &Value) -> bool {
    let file = file.as_message().expect("a file");
    let package = file.get_field_by_name("package").expect("a field");
    matches!(package.as_str(), Some("google.protobuf" | "pb"))
}

fn keep_only_public_imports(file: &mut DynamicMessage) {
    let imports = std::mem::take(list(file, "dependency"));
    for index in std::mem::take(list(file, "public_dependency")) {
        list(file, "dependency").push(imports[as_index(&index)].clone());
    }
}

/// Makes the `oneof_index` of each field independent of the order in which oneofs are declared.
fn rank_oneofs_by_name(message: &mut DynamicMessage) {
    let keys: Vec<_> = list(message, "oneof_decl").iter().map(sort_key).collect();
    for field in list(message, "field")
        .iter_mut()
        .filter_map(Value::as_message_mut)
    {
        if !field.has_field_by_name("oneof_index") {
            continue;
        }
        let index = field
            .get_field_by_name_mut("oneof_index")
            .expect("an index");
        let key = &keys[as_index(index)];
        let rank = keys.iter().filter(|other| *other < key).count();
        *index = Value::I32(rank.try_into().expect("a small number"));
    }
}

fn list<'d>(descriptor: &'d mut DynamicMessage, name: &str) -> &'d mut Vec<Value> {
    let field = descriptor.get_field_by_name_mut(name);
    field.and_then(Value::as_list_mut).expect("a list")
}

fn as_index(value: &Value) -> usize {
    let number = value.as_i32().expect("a number");
    number.try_into().expect("an index")
}

/// Returns the bytes of a name, or of an encoded descriptor, which starts with its name.
fn sort_key(value: &Value) -> Vec<u8> {
    match value.as_message() {
        Some(descriptor) => descriptor.encode_to_vec(),
        None => value.as_str().expect("a name").into(),
    }
}
