//! Uses protoward as a library: `cargo run --example library`.

use std::io::{self, Write};

use protoward::{Format, Impact, Source, Subject, check};

const ORDER: &str = "syntax = 'proto3'; import 'money.proto'; message Order { Money total = 1; }";

/// Creates an in-memory version of both files, with the given `Money` fields.
fn version(name: &str, fields: &str) -> Source {
    let money = format!("syntax = 'proto3'; message Money {{ {fields} }}");
    Source::directory(name, [("order.proto", ORDER), ("money.proto", &money)])
}

fn main() -> io::Result<()> {
    let old = version("v1", "int32 cents = 1; string currency = 2;");
    let new = version("v2", "int64 cents = 1; string currency = 3;");
    let report = check(&Subject::new(new, [old]));

    let mut out = io::stdout().lock();
    for finding in report.findings() {
        let harm = match finding.impact() {
            Some(Impact::Lost) => "values are lost",
            Some(Impact::Misread) => "values are misread",
            Some(Impact::Refused) => "messages cannot be parsed",
            Some(Impact::None) | None => continue,
        };
        writeln!(out, "{}: {harm}", finding.element)?;
    }

    // An input that cannot be read is an error, not a finding.
    for error in report.all_errors() {
        writeln!(out, "not checked: {}", error.message)?;
    }

    write!(out, "\n{}", report.render(Format::Markdown))
}
