//! Generates the reference of commands from `--help`.

use std::fmt::Write as _;

use super::reference::{generate, protoward};

/// A command's `--help` indents the description of an option by this much, and its name by less.
const DESCRIPTION_INDENT: &str = "          ";

/// An argument or an option, with the first paragraph of its description and its values.
#[derive(PartialEq)]
struct Parameter {
    usage: String,
    summary: String,
}

fn parameters(help: &str) -> Vec<Parameter> {
    let (_, rest) = help.split_once("Usage: ").expect("the usage");
    let list = rest.split("\nExamples:").next().unwrap_or_default();

    let mut parameters: Vec<Parameter> = Vec::new();
    let mut in_first_paragraph = false;
    for line in list.lines() {
        let text = line.trim();
        if text.is_empty() {
            in_first_paragraph = false;
        } else if line.starts_with(DESCRIPTION_INDENT) {
            if in_first_paragraph || text.starts_with('[') {
                let parameter = parameters.last_mut().expect("a parameter");
                parameter.summary.extend([" ", text]);
            }
        } else if line.starts_with(' ') {
            // If all descriptions are short, each is on the line of its parameter.
            let (usage, summary) = text.split_once("  ").unwrap_or((text, ""));
            parameters.push(Parameter {
                usage: usage.to_owned(),
                summary: summary.to_owned(),
            });
            in_first_paragraph = true;
        }
    }
    parameters.retain(|parameter| !parameter.usage.ends_with("--help"));
    parameters
}

/// Describes a command. The options that it shares with `check` are only named.
fn section(command: &str, summary: &str, of_check: &[Parameter]) -> String {
    let help = protoward(&[command, "--help"]);
    let usage = help
        .lines()
        .find_map(|line| line.strip_prefix("Usage: "))
        .expect("the usage");
    let mut out = format!("## {command}\n\n{summary}.\n\n```text\n{usage}\n```\n\n");

    let mut shared = Vec::new();
    for parameter in parameters(&help) {
        if command != "check" && of_check.contains(&parameter) {
            let name = parameter
                .usage
                .split(' ')
                .find(|word| word.starts_with("--"));
            shared.push(format!("`{}`", name.unwrap_or(&parameter.usage)));
        } else {
            let summary = parameter.summary.trim().trim_end_matches('.');
            writeln!(out, "- `{}`: {summary}.", parameter.usage).expect("memory");
        }
    }
    if !shared.is_empty() {
        writeln!(out, "- As for `check`: {}.", shared.join(", ")).expect("memory");
    }
    out + "\n"
}

#[test]
fn the_page_of_commands_has_what_the_help_says() {
    let of_check = parameters(&protoward(&["check", "--help"]));
    assert!(of_check.len() > 20);

    let overview = protoward(&["-h"]);
    let (_, commands) = overview.split_once("Commands:\n").expect("the commands");
    let mut out = String::new();
    for line in commands.lines().take_while(|line| !line.is_empty()) {
        let (command, summary) = line.trim().split_once(' ').expect("a summary");
        if command != "help" {
            out.push_str(&section(command, summary.trim(), &of_check));
        }
    }
    generate("docs/reference/commands.md", &out);
}
