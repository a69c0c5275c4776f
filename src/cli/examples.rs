//! The examples and exit codes at the end of each command's help and man page.

/// How to use a command.
pub struct Examples {
    /// Questions, and the command lines that answer them.
    pub commands: &'static str,
    /// What the exit codes mean.
    pub exit_codes: &'static str,
}

const VERDICT: &str = "0 if everything is compatible, 1 if something is not, 2 if the command or an input is invalid, and 3 if \
                       something cannot be compared.";
const PLAIN: &str = "0, or 2 if the command or an input is invalid.";

/// The examples of a command, if it has any.
pub fn of(command: &str) -> Option<Examples> {
    let (commands, exit_codes) = match command {
        "check" => (include_str!("examples/check.txt"), VERDICT),
        "audit" => (include_str!("examples/audit.txt"), VERDICT),
        "inspect" => (
            include_str!("examples/inspect.txt"),
            "0, or 2 if the command or an input is invalid, or 3 if a registry's data is.",
        ),
        "init" => (include_str!("examples/init.txt"), PLAIN),
        "explain" => (include_str!("examples/explain.txt"), PLAIN),
        "man" => (include_str!("examples/man.txt"), PLAIN),
        _ => return None,
    };
    Some(Examples { commands, exit_codes })
}

/// The end of a command's long help.
pub fn help(command: &str) -> String {
    of(command)
        .map_or_else(String::new, |it| format!("Examples:\n{}\nExit codes: {}", it.commands, it.exit_codes))
}
