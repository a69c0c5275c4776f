//! The `protoward` command.

fn main() -> std::process::ExitCode {
    protoward::main()
}
