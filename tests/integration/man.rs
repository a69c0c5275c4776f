//! Man pages contain everything that `--help` contains. `.ci/test-man` checks their syntax.

use crate::support;

fn protoward(args: &[&str]) -> String {
    let output = support::protoward()
        .args(args)
        .output()
        .expect("the program starts");
    assert!(output.status.success(), "{args:?}");
    String::from_utf8(output.stdout).expect("text")
}

/// The commands that the short help lists, except `help`.
fn commands() -> Vec<String> {
    let help = protoward(&["-h"]);
    let list = help
        .split_once("Commands:\n")
        .expect("a list of commands")
        .1;
    let list = list.split_once("\n\n").expect("the end of the list").0;
    let name = |line: &str| {
        line.strip_prefix("  ")?
            .split(' ')
            .next()
            .filter(|name| !name.is_empty() && *name != "help")
            .map(str::to_owned)
    };
    list.lines().filter_map(name).collect()
}

/// All options in a help text, long and short.
fn options(help: &str) -> Vec<String> {
    let words = help
        .lines()
        .filter(|line| line.trim_start().starts_with('-'))
        .flat_map(|line| line.split([' ', ',']));
    let mut out: Vec<_> = words
        .filter(|word| word.starts_with('-') && word.len() > 1)
        .map(str::to_owned)
        .collect();
    out.dedup();
    out
}

#[test]
fn every_option_is_in_the_man_page() {
    let commands = commands();
    assert!(commands.len() >= 7, "{commands:?}");
    for command in &commands {
        let (help, page) = (
            protoward(&[command, "--help"]),
            protoward(&["man", command]),
        );
        let options = options(&help);
        assert!(options.len() >= 2, "{command}: {options:?}");
        for option in options {
            let written = format!("\\fB{}\\fR", option.replace('-', "\\-"));
            assert!(
                page.contains(&written),
                "{command}: no {option} in the page"
            );
        }
        assert_eq!(page.matches(".TH protoward-").count(), 1);
        assert_eq!(
            page.matches(".ie \\n(.g").count(),
            1,
            "{command}: one preamble"
        );
        let has_examples = help.contains("\nExamples:\n");
        assert_eq!(page.contains(".SH EXAMPLES\n"), has_examples, "{command}");
        assert_eq!(
            page.contains(".SH \"EXIT STATUS\"\n"),
            help.contains("\nExit codes: "),
            "{command}"
        );
    }
}

#[test]
fn the_main_page_lists_all_others() {
    let page = protoward(&["man"]);
    for command in commands() {
        assert!(
            page.contains(&format!("protoward\\-{command}(1)")),
            "{command}"
        );
    }
    assert_eq!(page, protoward(&["man", "protoward"]));
}
