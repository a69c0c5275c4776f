//! Checking in git, comparing directories and reading every file all give the same findings.
//!
//! The schemas consist of many small files, to exercise the dependencies between them.

use std::fmt::Write as _;
use std::fs;

use serde_json::{Value, json};

use crate::support::random::{Random, is_small_sample, repeat, sample};
use crate::support::scratch::Scratch;

/// The size of each of the three groups of interdependent files.
const GROUP_SIZE: usize = 6;

const CASES: usize = 150;

/// A file, identified by its index. Its message is named after the index: `M3`.
#[derive(Clone)]
struct File {
    directory: &'static str,
    package: String,
    imports: Vec<Import>,
    /// Indices of the declared messages. Initially just the file's own index.
    messages: Vec<usize>,
    /// The field type of its `Shared` message, which shadows `Shared` in outer packages.
    shared: Option<&'static str>,
    /// The index of the message that it extends.
    extends: Option<usize>,
    /// The index of the request message for its HTTP-routed method.
    request: Option<usize>,
    is_deleted: bool,
}

#[derive(Clone, Copy)]
struct Import {
    file: usize,
    is_public: bool,
}

/// A message with a closed enum, identified by its index regardless of the declaring file.
#[derive(Clone)]
struct Message {
    scalar: &'static str,
    name_of_scalar: &'static str,
    is_required_in_requests: bool,
    has_second_value: bool,
    /// The index of the message that it contains, and whose enum it uses.
    uses: Option<usize>,
    uses_shared: bool,
}

#[derive(Clone)]
struct Tree {
    files: Vec<File>,
    messages: Vec<Message>,
}

impl Tree {
    fn new(random: &mut Random) -> Self {
        let mut tree = Self {
            files: Vec::new(),
            messages: Vec::new(),
        };
        for index in 0..3 * GROUP_SIZE {
            tree.add_file(index, random);
        }
        tree
    }

    /// Adds a file that only references visible types.
    fn add_file(&mut self, index: usize, random: &mut Random) {
        let first = index - index % GROUP_SIZE;
        let is_first = index == first;

        let mut imports = Vec::new();
        if !is_first {
            let file = first + random.below(index - first);
            let is_public = random.below(2) == 0;
            imports.push(Import { file, is_public });
        }
        let visible = self.visible_through(&imports);
        let some_visible = |random: &mut Random, rarity| {
            (!is_first && random.below(rarity) == 0).then(|| *random.pick(&visible))
        };

        let package = if is_first {
            format!("g{first}")
        } else {
            format!("g{first}.p{}", random.below(8))
        };
        self.messages.push(Message {
            scalar: "int32",
            name_of_scalar: "size",
            is_required_in_requests: false,
            has_second_value: false,
            uses: some_visible(random, 1),
            uses_shared: visible.contains(&first),
        });
        self.files.push(File {
            directory: ["api", "api", "api", "common"][random.below(4)],
            package,
            imports,
            messages: vec![index],
            shared: is_first.then_some("int32"),
            extends: some_visible(random, 8),
            request: some_visible(random, 2),
            is_deleted: false,
        });
    }

    /// Returns the files whose types a file with these imports can use.
    fn visible_through(&self, imports: &[Import]) -> Vec<usize> {
        let mut visible = Vec::new();
        let mut pending: Vec<usize> = imports.iter().map(|import| import.file).collect();
        while let Some(file) = pending.pop() {
            visible.push(file);
            let public = self.files[file]
                .imports
                .iter()
                .filter(|import| import.is_public);
            pending.extend(public.map(|import| import.file));
        }
        visible
    }

    /// Applies one edit. Some edits make a file invalid.
    fn edit(&mut self, random: &mut Random) {
        let index = random.below(self.files.len());
        let file = &mut self.files[index];
        let message = &mut self.messages[index];

        match random.below(13) {
            0 | 1 => message.scalar = "string",
            2 => message.name_of_scalar = "length",
            3 => message.is_required_in_requests = true,
            4 | 5 => message.has_second_value = true,
            6 => message.uses = None,
            7 => file.shared = Some("string"),
            8 => file.directory = "moved",
            9 => file.package += ".v2",
            10 => file.extends = file.imports.first().map(|import| import.file),
            11 if random.below(2) == 0 => file.is_deleted = true,
            11 => file
                .imports
                .iter_mut()
                .for_each(|import| import.is_public ^= true),
            _ => self.move_messages(index),
        }
    }

    /// Moves the messages of a file into a new one, which the old one imports publicly.
    fn move_messages(&mut self, index: usize) {
        let new_index = self.files.len();
        let file = &mut self.files[index];
        let new_file = File {
            messages: std::mem::take(&mut file.messages),
            shared: None,
            extends: None,
            request: None,
            ..file.clone()
        };
        file.imports.push(Import {
            file: new_index,
            is_public: true,
        });
        self.files.push(new_file);
        self.messages.push(self.messages[index].clone());
    }

    fn full_name(&self, message: usize) -> String {
        let mut files = self.files.iter();
        let file = files.find(|file| file.messages.contains(&message));
        format!(".{}.M{message}", file.expect("a file").package)
    }

    fn text(&self, index: usize) -> String {
        let file = &self.files[index];
        let mut out = format!("syntax = 'proto2';\npackage {};\n", file.package);
        for Import { file, is_public } in &file.imports {
            let modifier = if *is_public { "public" } else { "" };
            let _ = writeln!(out, "import {modifier} 'f{file}' /* split */ '.proto';");
        }

        for &message in &file.messages {
            out += &self.message_text(message);
        }
        if let Some(scalar) = file.shared {
            let _ = writeln!(out, "message Shared {{ optional {scalar} id = 1; }}");
        }
        if let Some(extended) = file.extends {
            let extended = self.full_name(extended);
            let field = format!(
                "optional {} x{index} = {}",
                self.full_name(index),
                100 + index
            );
            let _ = writeln!(out, "extend {extended} {{ {field}; }}");
        }
        if let Some(request) = file.request {
            let request = self.full_name(request);
            let route = format!("option (google.api.http) = {{ post: '/s{index}' body: '*' }};");
            let method = format!("rpc Call({request}) returns ({request}) {{ {route} }}");
            let _ = writeln!(out, "service S{index} {{ {method} }}");
        }
        out
    }

    fn message_text(&self, index: usize) -> String {
        let message = &self.messages[index];
        let mut body = format!(
            "optional {} {} = 1;",
            message.scalar, message.name_of_scalar
        );
        if let Some(used) = message.uses {
            let used = self.full_name(used);
            let _ = write!(
                body,
                " optional {used} part = 2; optional {used}.E state = 3;"
            );
        }
        if message.uses_shared {
            body += " optional Shared shared = 4;";
        }
        if message.is_required_in_requests {
            body += " optional string key = 5 [(google.api.field_behavior) = REQUIRED];";
        }

        let more = if message.has_second_value {
            "B = 1;"
        } else {
            ""
        };
        format!("message M{index} {{ {body} enum E {{ A = 0; {more} }} extensions 100 to 200; }}\n")
    }

    /// Writes the sources to `repository`, replacing any existing sources.
    fn write(&self, scratch: &Scratch, repository: &str) {
        for directory in ["api", "common", "moved"] {
            let _ = fs::remove_dir_all(scratch.path.join(repository).join(directory));
        }
        for (index, file) in self.files.iter().enumerate() {
            if !file.is_deleted {
                let path = format!("{repository}/{}/f{index}.proto", file.directory);
                scratch.write(&path, &self.text(index));
            }
        }
        scratch.git(repository, &["add", "."]);
    }
}

#[test]
fn reading_fewer_files_keeps_the_findings() {
    let scratch = Scratch::with_repository();
    scratch.git(".", &["init", "-q", "before"]);
    scratch.commit(&[]);

    let mut total = 0;
    let mut telling = 0;
    repeat(sample(CASES), |random| {
        let mut tree = Tree::new(random);
        tree.write(&scratch, "before");
        tree.write(&scratch, "repo");
        // Keep a single commit, so that the history search finds nothing.
        scratch.git(
            "repo",
            &["commit", "-q", "--amend", "--allow-empty", "-m", "old"],
        );

        for _ in 0..=random.below(3) {
            tree.edit(random);
        }
        tree.write(&scratch, "repo");

        total += 1;
        if compare_ways_of_reading(&scratch, random) {
            telling += 1;
        }
    });
    assert!(
        is_small_sample() || 3 * telling > 2 * total,
        "only {telling} of {total} cases have a finding and leave files unread"
    );
}

/// Checks the same change in three ways. Returns true if there were both findings and unread files.
fn compare_ways_of_reading(scratch: &Scratch, random: &mut Random) -> bool {
    let directory = *random.pick(&[".", ".", "api"]);
    let option = *random.pick(&[
        "--profile=standard",
        "--profile=standard",
        "--profile=api",
        "--profile=pulsar",
        "--strategy=BACKWARD",
        "--exclude=g0",
    ]);
    let check = |against: &[&str]| {
        let args = [&[directory, option, "--format=json", "--against"], against].concat();
        crate::support::only_subject(&scratch.check("repo", &args).json())
    };

    // With two versions, all files are read. Only the latest one is compared.
    let complete = check(&["git:HEAD", "git:HEAD"]);
    let in_git = check(&["git:HEAD"]);
    let on_disk = check(&[&format!("tree:../before/{directory}")]);

    let has_moves = complete["findings"].to_string().contains("../");
    assert_eq!(complete["unread"], 0);
    for (name, partial) in [("git", &in_git), ("directories", &on_disk)] {
        // Only git knows the files that moved across the boundary of a directory.
        if name != "git" && directory != "." && has_moves {
            continue;
        }
        let (found, expected) = (result(partial), result(&complete));
        assert!(
            found == expected,
            "{directory} {option}, in {name}:\n{found:#}\nwith all files:\n{expected:#}"
        );
    }
    assert_eq!(in_git["findings"], complete["findings"]);
    assert_eq!(in_git["unread"], on_disk["unread"]);

    in_git["unread"] != 0 && in_git["findings"] != json!([])
}

/// Extracts the parts of a report that do not depend on the old version's location.
fn result(subject: &Value) -> Value {
    let select = |list: &str, keys: &[&str]| -> Vec<Vec<Value>> {
        let items = subject[list].as_array().expect(list).iter();
        items
            .map(|item| keys.iter().map(|key| item[key].clone()).collect())
            .collect()
    };
    json!({
        "verdict": subject["verdict"],
        "findings": select("findings", &["level", "rule", "element", "changes"]),
        "errors": select("input_errors", &["message"]),
    })
}
