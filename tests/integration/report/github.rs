//! GitHub annotations, parsed as GitHub does.

use super::{Reports, example};
use crate::support::scratch::Scratch;

/// A workflow command.
struct Command {
    level: String,
    properties: Vec<(String, String)>,
    message: String,
}

impl Command {
    fn read(line: &str) -> Option<Self> {
        let (head, message) = line.strip_prefix("::")?.split_once("::")?;
        let (level, properties) = head.split_once(' ')?;
        let property = |text: &str| {
            let (name, value) = text.split_once('=').expect("a property");
            (
                name.to_owned(),
                unescape(value).replace("%3A", ":").replace("%2C", ","),
            )
        };
        let properties = properties.split(',').map(property).collect();
        Some(Self {
            level: level.to_owned(),
            properties,
            message: unescape(message),
        })
    }

    fn get(&self, name: &str) -> Option<&str> {
        self.properties
            .iter()
            .find(|(known, _)| known == name)
            .map(|(_, value)| &**value)
    }
}

fn unescape(text: &str) -> String {
    text.replace("%0D", "\r")
        .replace("%0A", "\n")
        .replace("%25", "%")
}

fn commands(reports: &Reports) -> Vec<Command> {
    reports
        .text("github")
        .lines()
        .filter_map(Command::read)
        .collect()
}

#[test]
fn annotations_are_on_proposed_lines_and_errors_come_first() {
    let commands = commands(&example());
    let levels = commands.iter().map(|it| {
        ["error", "warning", "notice"]
            .iter()
            .position(|level| *level == it.level)
    });
    assert!(levels.is_sorted());
    let find = |title: &str| {
        commands
            .iter()
            .find(|command| command.get("title") == Some(title))
    };
    let changed = find("protoward TYPE_CHANGED").expect("a changed type");
    let position =
        ["file", "line", "endLine", "col", "endColumn"].map(|name| changed.get(name).expect(name));
    assert_eq!(position, ["order, next.proto", "5", "5", "3", "8"]);
    assert!(
        changed
            .message
            .contains("\nexisting: history/v2.proto:5:3\n")
    );
}

#[test]
fn columns_are_left_out_if_the_lines_differ() {
    let directory = Scratch::new();
    directory.write(
        "old.proto",
        "syntax = 'proto3'; message M { a.B b = 1; message a { message B {} } }",
    );
    directory.write(
        "new.proto",
        "syntax = 'proto3'; message M { a\n.B b = 1; message a { enum B { X = 0; } } }",
    );
    let commands = commands(&Reports::from_check(
        &directory,
        "new.proto --against old.proto",
    ));
    assert_eq!(
        ["line", "endLine", "col"].map(|name| commands[0].get(name)),
        [Some("1"), Some("2"), None]
    );
}

#[test]
fn long_annotations_are_cut() {
    let directory = Scratch::new();
    for kind in ["int32", "string"] {
        let text = format!(
            "syntax = 'proto3'; message M {{ {kind} {} = 1; }}",
            "x".repeat(9_000)
        );
        directory.write(&format!("{kind}.proto"), &text);
    }
    let commands = commands(&Reports::from_check(
        &directory,
        "string.proto --against int32.proto",
    ));
    assert_eq!(commands.len(), 1);
    assert!(
        commands
            .iter()
            .all(|command| command.message.encode_utf16().count() <= 4_096)
    );
}
