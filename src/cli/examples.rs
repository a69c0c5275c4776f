//! The examples and exit codes at the end of each command's help.

pub(super) const CHECK: &str = "\
Examples:
  Does this branch break anything?
    protoward check

  Does it break anything since the last release?
    protoward check --against git:v1.4

  Would the next commit break anything under proto/?
    protoward check proto --against git:HEAD --staged

  Can the new schema read data from all releases?
    protoward check order.proto --against 'git:v*' \\
        --strategy BACKWARD_TRANSITIVE

  Annotate a pull request, and write a report for code scanning:
    protoward check --format github --report sarif=protoward.sarif

Exit codes: 0 if everything is compatible, 1 if something is not (or --deny
matches a note), 2 if the command or an input is invalid, and 3 if something
cannot be compared and nothing is incompatible.";

pub(super) const AUDIT: &str = "\
Examples:
  Which version broke the previous one?
    protoward audit history/

  Could every version read data from all earlier ones?
    protoward audit history/ --strategy backward-transitive

  Check all releases of a repository, or of a file in it:
    protoward audit 'git:v*'
    protoward audit 'git:v*:proto/order.proto'

Each change is reported once, with the version that introduced it and the
earlier versions that it breaks.

Exit codes: 0 if everything is compatible, 1 if something is not, 2 if the
command or an input is invalid, and 3 if something cannot be compared and
nothing is incompatible.";

pub(super) const MATRIX: &str = "\
Examples:
  Which versions can run side by side?
    protoward matrix history/

  Print the same as JSON:
    protoward matrix history/ --format json

A history satisfies a strategy if each version is compatible with the previous
one, or with all earlier ones if the strategy is _TRANSITIVE.

Exit codes: 0 even if versions are incompatible, 2 if the command or an input is
invalid, and 3 if some versions cannot be compared.";

pub(super) const INSPECT: &str = "\
Examples:
  Show the fields of a message, with features applied:
    protoward inspect order.proto --root shop.Order

  Does a descriptor set contain anything that cannot be compared?
    protoward inspect schemas.binpb -q

Exit codes: 0 if the input can be read, 2 if the command or an input is invalid,
and 3 if schema data from a registry is invalid.";

pub(super) const INIT: &str = "\
Examples:
  Create the file:
    protoward init

  Show what it would contain:
    protoward init --print

Exit codes: 0 if the file is written or printed, and 2 if it already exists or
cannot be written.";

pub(super) const EXPLAIN: &str = "\
Examples:
  Why does a changed type break readers, and how can I change it safely?
    protoward explain TYPE_CHANGED

  List all rules and notes:
    protoward explain

Exit codes: 0 if the page is shown, and 2 if there is no such rule or note.";

pub(super) const MAN: &str = "\
Examples:
  Read the page of a command:
    protoward man check | man -l -

  Install the pages for `man protoward` and `man protoward-check`:
    dir=~/.local/share/man/man1
    protoward man > $dir/protoward.1
    protoward man check > $dir/protoward-check.1";
