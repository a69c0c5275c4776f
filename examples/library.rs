//! Uses protoward as a library: `cargo run --example library`.

use std::io::{self, Write};

use protoward::{Profile, Source, Subject, check};

fn main() -> io::Result<()> {
    let old = Source::text(
        "v1.proto",
        "syntax = 'proto3'; message Order { int32 cents = 1; }",
    );
    let new = Source::text(
        "v2.proto",
        "syntax = 'proto3'; message Order { int64 cents = 1; }",
    );
    let report = check(&Subject {
        profile: Some(Profile::Wire),
        ..Subject::new(new, [old])
    });

    let mut out = io::stdout().lock();
    for finding in report.findings() {
        writeln!(out, "{}: {}", finding.rule.id, finding.description.message)?;
        for occurrence in &finding.occurrences {
            let Some(example) = occurrence.example() else {
                continue;
            };
            match example.read {
                Some(read) => writeln!(out, "  {} reads as {read}", example.written)?,
                None => writeln!(out, "  {} cannot be parsed", example.written)?,
            }
        }
    }
    // The verdict also covers inputs that could not be read, which are not findings.
    writeln!(out, "{}", report.verdict().name())
}
