//! A `build.rs` that fails if a schema breaks its history: `cargo run --example build_script`.
//!
//! It needs two build dependencies: `protox`, and `protoward` with `default-features = false`.

use std::error::Error;
use std::io::{self, Write};

use protoward::{Format, Source, Strategy, Subject, Verdict, check};

/// Has the schema, and its earlier versions in `history/`.
const SCHEMAS: &str = "examples/pulsar";

fn main() -> Result<(), Box<dyn Error>> {
    writeln!(io::stdout(), "cargo::rerun-if-changed={SCHEMAS}")?;
    let mut compiler = protox::Compiler::new([SCHEMAS])?;
    compiler.open_file("safe.proto")?;

    let proposed = Source::descriptors("order", &compiler.descriptor_pool());
    let history = Source::Path(format!("{SCHEMAS}/history").into());
    let mut subject = Subject::new(proposed, [history]);
    subject.strategy = Some(Strategy::FullTransitive);

    let report = check(&subject);
    if report.verdict() != Verdict::Compatible {
        write!(io::stderr(), "{}", report.render(Format::Text))?;
        return Err("the schema is not compatible with its history".into());
    }

    // Generate code here, for example with `prost_build::compile_fds(compiler.file_descriptor_set())`.
    Ok(())
}
