//! The examples and exit codes at the end of each command's help and man page.

const VERDICT_CODES: &str = "0 if compatible, 1 if incompatible, 2 if the command or an input is \
                             invalid, and 3 if something cannot be compared.";
const INSPECT_CODES: &str =
    "0 on success, 2 if the command or an input is invalid, and 3 if registry data is invalid.";
const PLAIN_CODES: &str = "0 on success, 2 if the command or an input is invalid.";

/// The end of the top-level help.
pub const OVERVIEW: &str = "\
Examples:
  protoward check                                # does this branch break?
  protoward check new.proto --against old.proto  # is the new file compatible?
  protoward explain PIP-246                      # what are the core rules?";

/// The sections after the options in a command's help and man page.
pub struct Epilogue {
    /// Annotated command lines. Must not be wrapped.
    pub examples: &'static str,
    /// A one-sentence description of the exit codes.
    pub exit_codes: &'static str,
}

pub fn epilogue(command: &str) -> Option<Epilogue> {
    let (examples, exit_codes) = match command {
        "check" => (include_str!("check.txt"), VERDICT_CODES),
        "accept" => (include_str!("accept.txt"), VERDICT_CODES),
        "diff" => (include_str!("diff.txt"), PLAIN_CODES),
        "audit" => (include_str!("audit.txt"), VERDICT_CODES),
        "inspect" => (include_str!("inspect.txt"), INSPECT_CODES),
        "init" => (include_str!("init.txt"), PLAIN_CODES),
        "explain" => (include_str!("explain.txt"), PLAIN_CODES),
        "man" => (include_str!("man.txt"), PLAIN_CODES),
        _ => return None,
    };
    Some(Epilogue {
        examples,
        exit_codes,
    })
}

/// Renders the epilogue for `--help`.
pub fn help(command: &str) -> String {
    let Some(epilogue) = epilogue(command) else {
        return String::new();
    };
    format!(
        "Examples:\n{}\nExit codes: {}",
        epilogue.examples, epilogue.exit_codes
    )
}
