//! Times the entry points of the library on a small and a large input in memory: `cargo bench --bench library`.
//!
//! Prints one row for each, with the milliseconds of the fastest run. `benches/commands.py` adds them to its table.

use std::error::Error;
use std::hint::black_box;
use std::io::{self, Write};
use std::time::{Duration, Instant};

use itertools::Itertools;
use protoward::pip246::{RootMessage, can_read};
use protoward::prost_reflect::DescriptorPool;
use protoward::{Format, Source, Subject, audit, check};
use protox::file::{File, FileResolver};

/// The numbers of types in the two inputs.
const SIZES: [usize; 2] = [20, 5_000];
const RELEASES: usize = 10;
const RUNS: usize = 3;

/// The time of each entry point, by name.
type Timings = Vec<(&'static str, Duration)>;

/// Each release gives every tenth type another `id`.
fn is_retyped(index: usize, release: usize) -> bool {
    index % RELEASES < release
}

/// The messages form a binary tree, so that the first one reaches all others.
fn protobuf(types: usize, release: usize) -> String {
    let message = |index: usize| {
        let id = if is_retyped(index, release) {
            "string"
        } else {
            "int64"
        };
        let children = (1..=2).filter(|side| 2 * index + side < types);
        let mut children =
            children.map(|side| format!("Node{} child{side} = {side};", 2 * index + side));
        format!(
            "message Node{index} {{ {} {id} id = 3; }}",
            children.join(" ")
        )
    };
    format!(
        "syntax = 'proto3'; package mill;\n{}",
        (0..types).map(message).join("\n")
    )
}

fn avro(types: usize, release: usize) -> Source {
    let files = (0..types).map(|index| {
        let id = if is_retyped(index, release) {
            "string"
        } else {
            "long"
        };
        let fields = format!(r#"[{{"name": "id", "type": "{id}"}}]"#);
        let record =
            format!(r#"{{"type": "record", "name": "mill.Node{index}", "fields": {fields}}}"#);
        (format!("node{index}.avsc"), record)
    });
    Source::directory(format!("release-{release}"), files)
}

fn sources(types: usize, release: usize) -> Source {
    let files = [("mill.proto", protobuf(types, release))];
    Source::directory(format!("release-{release}"), files)
}

struct OneFile(String);

impl FileResolver for OneFile {
    fn open_file(&self, name: &str) -> Result<File, protox::Error> {
        File::from_source(name, &self.0)
    }
}

fn compile(types: usize, release: usize) -> Result<DescriptorPool, protox::Error> {
    let mut compiler = protox::Compiler::with_file_resolver(OneFile(protobuf(types, release)));
    compiler.open_file("mill.proto")?;
    Ok(compiler.descriptor_pool())
}

fn fastest<T>(run: impl Fn() -> T) -> Duration {
    let time = |_| {
        let start = Instant::now();
        black_box(run());
        start.elapsed()
    };
    (0..RUNS).map(time).min().unwrap_or_default()
}

/// Times `check`, `audit` and their reports on the releases of one language.
fn time_releases(releases: &[Source]) -> Timings {
    let pair = Subject::new(releases[1].clone(), [releases[0].clone()]);
    let history = Subject::new(releases[0].clone(), releases.to_vec());
    vec![
        ("check", fastest(|| check(&pair))),
        (
            "check, render JSON",
            fastest(|| check(&pair).render(Format::Json)),
        ),
        ("audit", fastest(|| audit(&history))),
        (
            "audit, render HTML",
            fastest(|| audit(&history).render_html()),
        ),
    ]
}

fn time_descriptors(types: usize) -> Result<Timings, Box<dyn Error>> {
    let (old, new) = (compile(types, 0)?, compile(types, 1)?);
    let check_pools = || {
        let against = [Source::descriptors("old", &old)];
        check(&Subject::new(Source::descriptors("new", &new), against))
    };
    let bytes = old.encode_to_vec();
    let decode = || RootMessage::decode(&bytes, "mill.Node0");
    // A compatible pair takes longest, because the first problem ends the comparison.
    let (writer, reader) = (decode()?, decode()?);
    Ok(vec![
        ("check of descriptor pools", fastest(check_pools)),
        ("RootMessage::decode", fastest(decode)),
        ("can_read", fastest(|| can_read(&writer, &reader))),
    ])
}

fn main() -> Result<(), Box<dyn Error>> {
    let mut columns = Vec::new();
    for types in SIZES {
        let releases = (0..RELEASES).map(|release| sources(types, release));
        columns.push(
            [
                time_releases(&releases.collect_vec()),
                time_descriptors(types)?,
            ]
            .concat(),
        );
    }
    for types in SIZES {
        let releases = (0..RELEASES).map(|release| avro(types, release));
        columns.push(time_releases(&releases.collect_vec()));
    }

    let mut out = io::stdout().lock();
    for (row, (name, _)) in columns[0].iter().enumerate() {
        let mut cells = columns.iter().map(|column| match column.get(row) {
            Some((_, time)) => format!("{:.2}", time.as_secs_f64() * 1000.0),
            None => String::new(),
        });
        writeln!(out, "{name}\t{}", cells.join("\t"))?;
    }
    Ok(())
}
