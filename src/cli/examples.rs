//! The examples and exit codes at the end of each command's help and man page.

const VERDICT: &str = "0 if everything is compatible, 1 if something is not, 2 if the command or an input is invalid, and 3 if \
                       something cannot be compared.";
const PLAIN: &str = "0, or 2 if the command or an input is invalid.";

/// The examples of a command and the meaning of its exit codes, if it has any.
pub fn of(command: &str) -> Option<(&'static str, &'static str)> {
    Some(match command {
        "check" => (include_str!("examples/check.txt"), VERDICT),
        "accept" => (include_str!("examples/accept.txt"), VERDICT),
        "audit" => (include_str!("examples/audit.txt"), VERDICT),
        "inspect" => (
            include_str!("examples/inspect.txt"),
            "0, or 2 if the command or an input is invalid, or 3 if a registry's data is.",
        ),
        "init" => (include_str!("examples/init.txt"), PLAIN),
        "explain" => (include_str!("examples/explain.txt"), PLAIN),
        "man" => (include_str!("examples/man.txt"), PLAIN),
        _ => return None,
    })
}

/// The end of a command's long help.
pub fn help(command: &str) -> String {
    of(command).map_or_else(String::new, |(lines, codes)| {
        format!("Examples:\n{lines}\nExit codes: {codes}")
    })
}
