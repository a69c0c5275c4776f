//! One change gets one verdict, whether its two sides are sources or descriptor sets.
//!
//! Each edit is made to each file of a layout, on a branch. Every command with a set must then give the exit
//! code, the errors and the warnings that the sources get. That also holds if the sets have a dependency that
//! the sources lack.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::path::Path;

use prost_reflect::prost::{Message, encoding};
use prost_reflect::prost_types::FileDescriptorSet;
use serde_json::Value;

use crate::support::scratch::Scratch;

/// Checks the sources as one tree, whatever their directories are called.
const REFERENCE: &str = "check tree:proto";

/// Standard input is `new.binpb`.
const COMMANDS_WITH_SETS: [&str; 8] = [
    "check ../new.binpb --against git:main...:proto",
    "check - --against git:main...:proto",
    "check ../new.binpb --against ../old",
    "check proto --against ../old.binpb",
    "check ../new.binpb --against ../old.binpb",
    "check saved.binpb",
    "audit saved.binpb",
    "check ../sets",
];

/// The files of a layout have this text, with their own `PACKAGE` and `NAME`.
const SOURCE: &str = r#"
    syntax = "proto3";
    package PACKAGE;
    message NAME { string id = 1; }
    service NAMEService { rpc Start(NAME) returns (NAME); rpc Stop(NAME) returns (NAME); }
"#;

/// Only the edited file has this, so that an edit changes which standard files the set contains.
const STANDARD_TYPE: &str = r#"
    import "google/protobuf/wrappers.proto";
    message NAMECount { google.protobuf.Int64Value count = 1; }
"#;

/// The path and text of a file that the build downloads, so that it is in the sets, but not in the repository.
const DEPENDENCY: (&str, &str) = (
    "atlas/types.proto",
    r#"
    syntax = "proto3";
    package atlas;
    message Day { int32 year = 1; }
    enum Weekday { WEEKDAY_UNSPECIFIED = 0; MONDAY = 1; }
    message Job { string name = 1; }
    "#,
);

const USES_OF_DEPENDENCY: &str = r#"
    import "atlas/types.proto";
    message Plan { atlas.Day day = 1; atlas.Weekday weekday = 2; repeated atlas.Weekday breaks = 3; }
    service Planner { rpc Run(Plan) returns (atlas.Job); }
"#;

struct Edit {
    /// The new text of the file, or `None` to delete it.
    apply: fn(&str) -> Option<String>,
    /// The exit code for the sources. It shows that the commands do not just agree on an error.
    exit: i32,
}

const EDITS: [Edit; 4] = [
    Edit {
        apply: |text| Some(text.replace("id = 1;", "id = 1; string note = 2;")),
        exit: 0,
    },
    Edit {
        apply: |text| Some(text.replace("string id", "int64 id")),
        exit: 1,
    },
    Edit {
        apply: |text| Some(text.replace("wrappers", "any").replace("Int64Value", "Any")),
        exit: 1,
    },
    Edit {
        apply: |_| None,
        exit: 1,
    },
];

const EDITS_WITH_DEPENDENCY: [Edit; 7] = [
    Edit {
        apply: |text| Some(text.replace("= 3;", "= 3; atlas.Day end = 4; atlas.Weekday last = 5;")),
        exit: 0,
    },
    Edit {
        apply: |text| Some(text.replace("string id", "int64 id")),
        exit: 1,
    },
    Edit {
        apply: |text| Some(text.replace("atlas.Day", "repeated atlas.Day")),
        exit: 1,
    },
    Edit {
        apply: |text| Some(text.replace("; atlas.Weekday", "; repeated atlas.Weekday")),
        exit: 1,
    },
    Edit {
        apply: |text| Some(text.replace("repeated atlas.Weekday", "atlas.Weekday")),
        exit: 1,
    },
    Edit {
        apply: |text| Some(text.replace("weekday = 2", "weekday = 4")),
        exit: 1,
    },
    Edit {
        apply: |text| Some(text.replace("(atlas.Job)", "(stream atlas.Job)")),
        exit: 1,
    },
];

/// A path in `proto/`, and the package of that file.
type SourceFile = (&'static str, &'static str);

#[test]
fn flat_files() {
    check_layout(&[("oven.proto", "kiln"), ("ping.proto", "probe")]);
}

#[test]
fn a_package_directory_beside_another_directory() {
    check_layout(&[("v1/oven.proto", "kiln.v1"), ("probe/ping.proto", "probe")]);
}

#[test]
fn a_numbered_directory_of_a_plain_package() {
    check_layout(&[("api_v2/oven.proto", "kiln"), ("probe/ping.proto", "probe")]);
}

#[test]
fn two_live_packages_with_dotted_versions() {
    check_layout(&[
        ("v0.1/oven.proto", "kiln.v01"),
        ("v0.2/oven.proto", "kiln.v02"),
    ]);
}

#[test]
fn a_file_named_like_a_version() {
    check_layout(&[("v1.proto", "kiln"), ("ping.proto", "probe")]);
}

#[test]
fn a_dependency_that_the_sources_lack() {
    let layout = [("kiln/oven.proto", "kiln")];
    for edit in &EDITS_WITH_DEPENDENCY {
        let scratch = repository(&layout, "kiln/oven.proto", USES_OF_DEPENDENCY, edit);
        // Beside sources on disk, a set from `protoc` cannot tell a dependency from one of the team's files.
        convert_to_image(&scratch.path.join("old.binpb"));
        convert_to_image(&scratch.path.join("new.binpb"));
        assert_one_verdict(&scratch, edit.exit);
    }
}

fn check_layout(layout: &[SourceFile]) {
    for (target, _) in layout {
        for edit in &EDITS {
            let scratch = repository(layout, target, STANDARD_TYPE, edit);
            assert_one_verdict(&scratch, edit.exit);
        }
    }
}

fn assert_one_verdict(scratch: &Scratch, exit: i32) {
    let expected = Verdict::of(scratch, REFERENCE);
    let place = scratch.path.display();
    assert_eq!(expected.exit, Some(exit), "in {place}");

    for command in COMMANDS_WITH_SETS {
        let verdict = Verdict::of(scratch, command);
        assert_eq!(verdict, expected, "`{command}` in {place}");
    }
}

/// Marks the [`DEPENDENCY`] in a set as an import, as `buf build` does. See `ImageFileExtension` in
/// <https://buf.build/docs/reference/images/>.
fn convert_to_image(path: &Path) {
    const SET_FILE: u32 = 1;
    const BUF_EXTENSION: u32 = 8042;
    const IS_IMPORT: u32 = 1;

    let set = FileDescriptorSet::decode(&*fs::read(path).expect("a set")).expect("a valid set");
    let mut image = Vec::new();
    for file in set.file {
        let mut extension = Vec::new();
        encoding::bool::encode(IS_IMPORT, &(file.name() == DEPENDENCY.0), &mut extension);
        let mut encoded = file.encode_to_vec();
        encoding::bytes::encode(BUF_EXTENSION, &extension, &mut encoded);
        encoding::bytes::encode(SET_FILE, &encoded, &mut image);
    }
    fs::write(path, image).expect("an image");
}

/// Commits the `layout` on `main`, with `extra` text in its file `target`, and the `edit` of that file on a
/// branch. Saves both sides in the forms that [`COMMANDS_WITH_SETS`] need.
fn repository(layout: &[SourceFile], target: &str, extra: &str, edit: &Edit) -> Scratch {
    let scratch = Scratch::with_repository();
    scratch.write(&format!("downloads/{}", DEPENDENCY.0), DEPENDENCY.1);
    let mut paths = Vec::new();
    for (index, &(path, package)) in layout.iter().enumerate() {
        let extra = if path == target { extra } else { "" };
        let text = format!("{SOURCE}{extra}")
            .replace("PACKAGE", package)
            .replace("NAME", &format!("Part{index}"));
        scratch.write(&format!("repo/proto/{path}"), &text);
        scratch.write(&format!("old/{path}"), &text);
        paths.push(path);
    }
    commit_with_set(&scratch, &paths, ["old.binpb", "sets/api-v1.binpb"]);

    scratch.git("repo", &["checkout", "-qb", "topic"]);
    let file = scratch.path.join("repo/proto").join(target);
    if let Some(text) = (edit.apply)(&fs::read_to_string(&file).expect("a source")) {
        fs::write(&file, text).expect("a source");
    } else {
        fs::remove_file(&file).expect("a source");
        paths.retain(|path| *path != target);
    }
    commit_with_set(&scratch, &paths, ["new.binpb", "sets/api-v2.binpb"]);
    scratch
}

/// Builds `saved.binpb` from the `sources`, commits it with them, and makes `copies` outside the repository.
fn commit_with_set(scratch: &Scratch, sources: &[&str], copies: [&str; 2]) {
    let protoc = protoc_bin_vendored::protoc_bin_path().expect("protoc");
    let mut protoc = scratch.command(protoc.to_str().expect("UTF-8"), "repo");
    protoc
        .args(["--include_imports", "-o", "saved.binpb"])
        .args(["-I", "proto", "-I", "../downloads", "-I"])
        .arg(protoc_bin_vendored::include_path().expect("a folder"))
        .args(sources);
    assert!(protoc.status().expect("protoc starts").success());
    scratch.commit(&[]);

    fs::create_dir_all(scratch.path.join("sets")).expect("a directory");
    for copy in copies {
        let saved = scratch.path.join("repo/saved.binpb");
        fs::copy(saved, scratch.path.join(copy)).expect("a copy");
    }
}

#[derive(Debug, PartialEq)]
struct Verdict {
    exit: Option<i32>,
    /// The level, rule and element of each error and warning.
    findings: BTreeSet<String>,
}

impl Verdict {
    fn of(scratch: &Scratch, command: &str) -> Self {
        let output = scratch
            .command(env!("CARGO_BIN_EXE_protoward"), "repo")
            .args(command.split(' '))
            .arg("--format=json")
            .stdin(File::open(scratch.path.join("new.binpb")).expect("a set"))
            .output()
            .expect("it runs");
        let report: Value = serde_json::from_slice(&output.stdout).expect("a report");

        let mut findings = BTreeSet::new();
        for finding in report["findings"].as_array().expect("findings") {
            let [level, rule, element] = ["level", "rule", "element"].map(|key| &finding[key]);
            if level != "info" {
                findings.insert(format!("{level} {rule} {element}"));
            }
        }
        let exit = output.status.code();
        Self { exit, findings }
    }
}
