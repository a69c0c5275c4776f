//! Runs the libFuzzer targets on mutated inputs (`fuzz/README.md`).

mod mutate;
mod records;

use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};

use base64::Engine as _;
use cpu_time::ProcessTime;
use mutate::mutate_text;
use records::mutate_records;

use crate::tests::random::{Random, repeat, sample};
use crate::tests::reference::compare::compare_sets;
use crate::tests::targets;

/// The format of an input. Mutations preserve it, because most inputs would otherwise fail early.
#[derive(Clone, Copy)]
enum Shape {
    Text,
    /// One wire-format message, or two prefixed with the length of the first.
    Records {
        prefix: usize,
    },
    /// JSON with a message in base64.
    Envelope,
}

/// CPU time limit per input, for an unoptimized build.
const TIME_LIMIT: Duration = Duration::from_secs(20);

/// Size limit for repeatedly mutated inputs.
const MAX_BYTES: usize = 16 << 10;

/// How many mutated inputs are kept for further mutations.
const KEPT: usize = 200;

/// Runs a target on its seeds, then on mutations. An input that panics or hangs is left in
/// `target/tmp/fuzz-{name}`.
fn fuzz(name: &str, shape: Shape, count: usize) {
    let file = crate::tests::temporary_directory().join(format!("fuzz-{name}"));
    let run = |input: &[u8]| {
        fs::write(&file, input).expect("a file");
        let (start, cpu_start) = (Instant::now(), ProcessTime::now());
        crate::tests::fuzz(name, input);
        // A target can use other threads, so only the process has its CPU time. That includes the tests
        // that run in parallel, which the elapsed time does not.
        let time = cpu_start.elapsed().min(start.elapsed());
        assert!(time < TIME_LIMIT, "{} takes {time:?}", file.display());
    };
    let mut inputs = seeds(name);
    for seed in &inputs {
        run(seed);
    }
    let seeds = inputs.len();
    repeat(sample(count), |random| {
        let input = mutated(&inputs, shape, random);
        run(&input);
        if inputs.len() < seeds + KEPT {
            inputs.push(input);
        } else {
            inputs[seeds + random.below(KEPT)] = input;
        }
    });
}

fn mutated(inputs: &[Vec<u8>], shape: Shape, random: &mut Random) -> Vec<u8> {
    let mut input = random.pick(inputs).clone();
    let other = random.pick(inputs);
    for _ in 0..=random.below(4) {
        match shape {
            Shape::Records { prefix } => mutate_records(&mut input, prefix, other, random),
            Shape::Envelope if random.below(4) > 0 => mutate_envelope(&mut input, random),
            Shape::Text | Shape::Envelope => mutate_text(&mut input, other, random),
        }
    }
    input.truncate(MAX_BYTES);
    input
}

/// Mutates the descriptor set in an envelope, if there is one.
fn mutate_envelope(input: &mut Vec<u8>, random: &mut Random) {
    let engine = base64::engine::general_purpose::STANDARD;
    let Ok(mut envelope) = serde_json::from_slice::<serde_json::Value>(input) else {
        return;
    };
    let Some(set) = envelope["fileDescriptorSet"].as_str() else {
        return;
    };
    let Ok(mut set) = engine.decode(set) else {
        return;
    };
    mutate_records(&mut set, 0, &[], random);
    envelope["fileDescriptorSet"] = engine.encode(set).into();
    *input = envelope.to_string().into_bytes();
}

/// The committed seeds of a target. The source target also uses the `protoc` comparison corpus.
fn seeds(name: &str) -> Vec<Vec<u8>> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut directories = vec![root.join("tests/data/fuzz").join(name)];
    directories.extend((name == "proto").then(|| root.join("tests/data/proto/micro")));
    let entries = directories
        .iter()
        .flat_map(|directory| fs::read_dir(directory).expect("seeds"));
    let mut paths: Vec<_> = entries.map(|entry| entry.expect("a seed").path()).collect();
    paths.sort();
    paths
        .iter()
        .map(|path| fs::read(path).expect("a seed"))
        .collect()
}

#[test]
fn native_data() {
    fuzz("native", Shape::Envelope, 500);
}

#[test]
fn descriptor_sets() {
    fuzz("descriptor_set", Shape::Records { prefix: 0 }, 300);
}

#[test]
fn images() {
    fuzz("image", Shape::Text, 200);
}

#[test]
fn sources() {
    fuzz("proto", Shape::Text, 1000);
}

#[test]
fn registry_responses() {
    fuzz("registry", Shape::Text, 500);
}

#[test]
fn key_value_schemas() {
    fuzz("key_value", Shape::Text, 500);
}

#[test]
fn avro_schemas() {
    fuzz("avro", Shape::Text, 1000);
}

#[test]
fn json_schemas() {
    fuzz("json_schema", Shape::Text, 1000);
}

#[test]
fn avro_idl() {
    fuzz("avro_idl", Shape::Text, 500);
}

#[test]
fn settings() {
    fuzz("config", Shape::Text, 1000);
}

#[test]
fn can_read_and_the_reference() {
    fuzz("differential", Shape::Records { prefix: 2 }, 1000);
    let compared = seeds("differential")
        .iter()
        .filter(|seed| compare_sets(seed) > 0)
        .count();
    assert!(compared > 15, "only {compared} seeds can be compared");
}

#[test]
fn routes() {
    fuzz("routes", Shape::Text, 100);
    assert_seeds_get_through("routes", targets::options::routes);
}

#[test]
fn validation_rules() {
    fuzz("validation", Shape::Text, 100);
    assert_seeds_get_through("validation", targets::options::validation);
}

#[test]
fn fixes() {
    fuzz("fix", Shape::Text, 300);
    assert_seeds_get_through("fix", targets::fix);
}

#[test]
fn settings_of_buf() {
    fuzz("buf_yaml", Shape::Text, 200);
    assert_seeds_get_through("buf_yaml", targets::buf_yaml);
}

#[test]
fn live_registries() {
    fuzz("live_registry", Shape::Text, 20);
    assert_seeds_get_through("live_registry", targets::live::live_registry);
}

/// A target that rejects all inputs early would never fail.
fn assert_seeds_get_through(name: &str, target: fn(&[u8]) -> bool) {
    for seed in seeds(name) {
        assert!(
            target(&seed),
            "this seed ends early:\n{}",
            String::from_utf8_lossy(&seed)
        );
    }
}

#[test]
fn every_target_has_seeds() {
    for (name, _) in targets::TARGETS {
        assert!(!seeds(name).is_empty(), "{name}");
    }
}
