//! Runs `check --fix` after random removals, and verifies the result with `protoc`.

use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

use prost_reflect::prost::Message as _;
use prost_reflect::prost_types::{DescriptorProto, EnumDescriptorProto, FileDescriptorSet};
use regex_lite::Regex;

use crate::support::random::{Random, is_small_sample, repeat, sample};
use crate::support::scratch::Scratch;

#[test]
fn random_removals_are_reserved() {
    let mut fixed = 0;
    repeat(sample(200), |random| {
        let [old, new] = Generator::files(random);
        let directory = Scratch::new();
        directory.write("old/a.proto", &old);
        directory.write("new/a.proto", &new);
        // A value of a closed enum is not reserved while its removal is a break.
        // A reserved name is only restored where names matter.
        let rules = "[rules]\nENUM_VALUE_NOT_READABLE = 'off'\nNAME_REUSED = 'error'";
        directory.write("rules.toml", rules);
        let (was, mut before) = (compile(&directory, "old"), compile(&directory, "new"));
        let fix = || {
            let output = directory.check(
                ".",
                &[
                    "new/a.proto",
                    "--against",
                    "old/a.proto",
                    "--fix",
                    "--config=rules.toml",
                    "--format",
                    "short",
                ],
            );
            assert!(matches!(output.exit, Some(0 | 1)), "{}", output.text);
            assert!(
                !output.text.contains("NOT_RESERVED"),
                "{}\n{old}\n{new}",
                output.text
            );
            fs::read_to_string(directory.path.join("new/a.proto")).expect("a file")
        };
        let edited = fix();
        assert_eq!(fix(), edited, "a second run changes nothing");
        fixed += usize::from(edited != new);

        let mut after = compile(&directory, "new");
        assert_eq!(freed(&was, &after), BTreeSet::new(), "{old}\n{edited}");
        for message in [&mut before, &mut after] {
            clear_reserved(message);
        }
        assert_eq!(before, after, "{new}\n{edited}");
        assert_only_reserved_differs(&new, &edited);
    });
    assert!(
        is_small_sample() || fixed > sample(150),
        "only {fixed} files were fixed"
    );
}

/// Asserts that the only edits are `reserved` statements, on new lines or before a closing brace.
fn assert_only_reserved_differs(before: &str, after: &str) {
    let statement = Regex::new(r" ?reserved [^;]*; ?").expect("a pattern");
    let rest = |line: &str| statement.replace_all(line, "").replace(' ', "");
    let mut lines = before.split_inclusive('\n').peekable();
    for line in after.split_inclusive('\n') {
        let is_kept = lines.next_if(|old| {
            *old == line
                || (old.contains('}') && line.contains("reserved") && rest(old) == rest(line))
        });
        assert!(
            is_kept.is_some() || line.contains("reserved") && rest(line).trim().is_empty(),
            "{line:?} in\n{after}"
        );
        assert!(
            !line.ends_with('\n') || line.ends_with("\r\n") == before.contains('\r'),
            "{line:?}"
        );
    }
    assert_eq!(lines.next(), None, "{after}");
}

/// Compiles a version and returns its top-level message.
fn compile(scratch: &Scratch, version: &str) -> DescriptorProto {
    let mut protoc = Command::new(protoc_bin_vendored::protoc_bin_path().expect("protoc"));
    let directory = scratch.path.join(version);
    let output = protoc
        .current_dir(&directory)
        .args(["-o", "../set.binpb", "a.proto"])
        .output()
        .expect("protoc runs");
    let text = fs::read_to_string(directory.join("a.proto")).expect("a file");
    assert!(
        output.status.success(),
        "{}\n{text}",
        String::from_utf8_lossy(&output.stderr)
    );
    let set = FileDescriptorSet::decode(&*fs::read(scratch.path.join("set.binpb")).expect("a set"))
        .expect("descriptors");
    set.file[0].message_type[0].clone()
}

fn clear_reserved(message: &mut DescriptorProto) {
    message.reserved_range.clear();
    message.reserved_name.clear();
    for enumeration in &mut message.enum_type {
        enumeration.reserved_range.clear();
        enumeration.reserved_name.clear();
    }
    message.nested_type.iter_mut().for_each(clear_reserved);
}

/// The numbers and names that a type uses or reserves.
fn taken(
    members: &[(i32, &str)],
    ranges: impl Iterator<Item = i32>,
    names: &[String],
) -> BTreeSet<String> {
    let members = members
        .iter()
        .flat_map(|(number, name)| [number.to_string(), (*name).to_owned()]);
    members
        .chain(ranges.map(|number| number.to_string()))
        .chain(names.iter().cloned())
        .collect()
}

fn taken_in_message(message: &DescriptorProto) -> BTreeSet<String> {
    let members: Vec<_> = message
        .field
        .iter()
        .map(|field| (field.number(), field.name()))
        .collect();
    let reserved = message
        .reserved_range
        .iter()
        .flat_map(|range| range.start()..range.end());
    taken(&members, reserved, &message.reserved_name)
}

fn taken_in_enum(enumeration: &EnumDescriptorProto) -> BTreeSet<String> {
    let members: Vec<_> = enumeration
        .value
        .iter()
        .map(|value| (value.number(), value.name()))
        .collect();
    let reserved = enumeration
        .reserved_range
        .iter()
        .flat_map(|range| range.start()..=range.end());
    taken(&members, reserved, &enumeration.reserved_name)
}

/// Numbers and names that were used or reserved in `old` but are available in `new`.
fn freed(old: &DescriptorProto, new: &DescriptorProto) -> BTreeSet<String> {
    let mut all = &taken_in_message(old) - &taken_in_message(new);
    for (old, new) in old.enum_type.iter().zip(&new.enum_type) {
        all.extend(&taken_in_enum(old) - &taken_in_enum(new));
    }
    for old in &old.nested_type {
        all.extend(
            new.nested_type
                .iter()
                .filter(|new| new.name == old.name)
                .flat_map(|new| freed(old, new)),
        );
    }
    all
}

/// Generates two versions of a file, the second with some statements removed.
struct Generator<'a> {
    random: &'a mut Random,
    texts: [String; 2],
    dialect: &'static str,
    indent: &'static str,
    /// Counter for unique names and numbers.
    next: i32,
}

impl Generator<'_> {
    fn files(random: &mut Random) -> [String; 2] {
        let dialect = *random.pick(&[
            "syntax = 'proto2';",
            "syntax = 'proto3';",
            "edition = '2023';",
        ]);
        let (indent, newline) = (
            *random.pick(&["  ", "    ", "\t", ""]),
            *random.pick(&["\n", "\r\n"]),
        );
        let mut generator = Generator {
            random,
            texts: [dialect; 2].map(String::from),
            dialect,
            indent,
            next: 0,
        };
        generator.message("message Top", Some(0), 0);
        generator.texts.map(|text| text.replace('\n', newline))
    }

    fn one_in(&mut self, number: usize) -> bool {
        self.random.below(number) == 0
    }

    /// Appends each version's statement, on a new line at `depth` or inline if `depth` is `None`.
    fn add(&mut self, depth: Option<usize>, statements: [&str; 2]) {
        let space = depth.map_or(" ".to_owned(), |depth| {
            format!("\n{}", self.indent.repeat(depth))
        });
        let comment = *self
            .random
            .pick(&["", "", "", " /* } { */", " // }\n", "\n\n// é; {\n"]);
        for (text, statement) in self
            .texts
            .iter_mut()
            .zip(statements)
            .filter(|(_, statement)| !statement.is_empty())
        {
            text.extend([&space, statement, comment]);
        }
    }

    /// Adds a statement, randomly omitting it from the second version.
    fn maybe(&mut self, depth: Option<usize>, statement: &str) {
        let is_removed = self.one_in(2);
        self.add(depth, [statement, if is_removed { "" } else { statement }]);
    }

    fn number(&mut self) -> i32 {
        self.next += 10;
        self.next
    }

    fn block(
        &mut self,
        head: &str,
        depth: Option<usize>,
        body: impl FnOnce(&mut Self, Option<usize>),
    ) {
        let is_inline = depth.is_none() || self.one_in(4);
        let inner = if is_inline { None } else { depth };
        self.add(depth, [&format!("{head} {{"); 2]);
        body(self, inner.map(|depth| depth + 1));
        self.add(inner, ["}"; 2]);
    }

    fn message(&mut self, head: &str, depth: Option<usize>, level: usize) {
        self.block(head, depth, |this, depth| {
            for _ in
                0..this.random.below(if level < 2 { 8 } else { 3 }) + usize::from(level == 0) * 3
            {
                this.statement(depth, level);
            }
        });
    }

    fn statement(&mut self, depth: Option<usize>, level: usize) {
        let number = self.number();
        let is_proto2 = self.dialect.contains("proto2");
        let label = if is_proto2 {
            *self.random.pick(&["optional ", "required ", "repeated "])
        } else {
            ""
        };
        match self.random.below(10) {
            0 if level < 3 => self.message(&format!("message M{number}"), depth, level + 1),
            1 if level < 3 && is_proto2 => {
                self.message(
                    &format!("optional group G{number} = {number} [deprecated = true]"),
                    depth,
                    level + 1,
                );
            }
            2 => self.enumeration(depth, number),
            3 => self.block(&format!("oneof o{number}"), depth, |this, depth| {
                this.add(depth, [&format!("bool kept{number} = {number};"); 2]);
                this.maybe(depth, &format!("string s{number} = {};", number + 1));
            }),
            4 => self.maybe(depth, &format!("map<string, int32> m{number} = {number};")),
            5 => self.reserved(depth, number),
            // A new field takes a number from the middle of a range.
            6 => self.add(
                depth,
                [
                    &format!("reserved {number} to {};", number + 5),
                    &format!("repeated bool b{number} = {};", number + 2),
                ],
            ),
            _ => self.maybe(
                depth,
                &format!("{label}string f{number} = {number} [json_name = '}}{number}'];"),
            ),
        }
    }

    fn reserved(&mut self, depth: Option<usize>, number: i32) {
        let quote = if self.dialect.contains("edition") {
            ""
        } else {
            "\""
        };
        self.maybe(
            depth,
            &format!("reserved {number}, {} to {};", number + 2, number + 4),
        );
        self.maybe(depth, &format!("reserved {quote}r{number}{quote};"));
    }

    fn enumeration(&mut self, depth: Option<usize>, number: i32) {
        self.block(&format!("enum E{number}"), depth, |this, depth| {
            this.add(
                depth,
                [&format!("option allow_alias = true; ZERO{number} = 0; NONE{number} = 0;"); 2],
            );
            this.maybe(depth, &format!("ONE{number} = 1; FIRST{number} = 1;"));
            this.maybe(depth, &format!("MINUS{number} = -1;"));
            this.reserved(depth, 5);
        });
    }
}
