//! Output is deterministic, regardless of threads, locale, time zone, terminal and file order.

use std::path::Path;

use crate::report::FORMATS;
use crate::support::scratch::Scratch;
use crate::support::{self};

/// Exit code, standard output and standard error.
type Output = (Option<i32>, String, String);

fn run(directory: &Path, line: &str, env: &[(&str, &str)]) -> Output {
    let mut command = support::protoward();
    command.env("COLUMNS", "80").envs(env.iter().copied());
    let ended = command
        .args(shlex::split(line).expect("balanced quotes"))
        .current_dir(directory)
        .output()
        .expect("the program ends");
    let text = |bytes| String::from_utf8(bytes).expect("text");
    (ended.status.code(), text(ended.stdout), text(ended.stderr))
}

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn the_environment_does_not_matter() {
    let environments: [&[(&str, &str)]; 4] = [
        &[
            ("LC_ALL", "C"),
            ("TZ", "UTC"),
            ("TERM", "dumb"),
            ("RAYON_NUM_THREADS", "1"),
        ],
        &[
            ("LC_ALL", "tr_TR.UTF-8"),
            ("TZ", "Pacific/Kiritimati"),
            ("TERM", "xterm-256color"),
        ],
        &[
            ("LANG", "ja_JP.SJIS"),
            ("LC_ALL", "POSIX"),
            ("TZ", ":/nowhere"),
            ("TERM", ""),
        ],
        &[
            ("RUST_BACKTRACE", "full"),
            ("RUST_LOG", "trace"),
            ("HOME", "/nowhere"),
            ("USER", ""),
        ],
    ];
    let formats =
        FORMATS.map(|format| ("tests/data/monorepo", format!("check -v --format {format}")));
    let others = [
        "audit histories --strategy full-transitive",
        "audit histories --format json",
    ];
    let others = others.map(|line| ("examples", line.to_owned()));
    for (directory, line) in formats.into_iter().chain(others) {
        let directory = root().join(directory);
        let first = run(&directory, &line, &[]);
        assert!(first.0.is_some_and(|exit| exit < 4), "{line}: {}", first.2);
        assert!(!first.1.is_empty(), "{line}: {}", first.2);
        for env in environments {
            assert_eq!(run(&directory, &line, env), first, "{line} with {env:?}");
        }
    }
}

/// Writes versions with many messages, some of them with a break, in the order of `numbers`.
fn write_history(scratch: &Scratch, numbers: impl Iterator<Item = usize>) {
    for number in numbers {
        let message = |index: usize| {
            let kind = if (number + index).is_multiple_of(17) {
                "string"
            } else {
                "int32"
            };
            format!("message M{index} {{\n  {kind} a = 1;\n  int32 b{number} = {number};\n}}\n")
        };
        let messages: String = (0..20).map(message).collect();
        let text = format!("syntax = \"proto3\";\npackage d;\n{messages}");
        scratch.write(&format!("history/{number}.proto"), &text);
        scratch.write(
            &format!("tree/{}/f{number}.proto", number % 3),
            &text.replace(" M", &format!(" M{number}_")),
        );
    }
}

#[test]
#[ignore = "slow: run `.ci/run large`"]
fn neither_threads_nor_the_order_of_files_matter() {
    let (one, other) = (Scratch::new(), Scratch::new());
    write_history(&one, 1..=30);
    write_history(&other, (1..=30).rev().map(|at| at * 7 % 31));
    for line in [
        "check history/30.proto --against history --strategy full-transitive --format json -v",
        "check tree:tree --against history/1.proto",
        "audit history --strategy full-transitive --format json",
        "audit history --root d.M3",
        "inspect tree:tree --format json",
    ] {
        let first = run(&one.path, line, &[("RAYON_NUM_THREADS", "1")]);
        assert!(!first.1.is_empty(), "{line}: {}", first.2);
        assert_eq!(
            run(&other.path, line, &[("RAYON_NUM_THREADS", "4")]),
            first,
            "{line}"
        );
    }
}

#[test]
fn the_working_directory_changes_only_the_names_of_files() {
    let orders = root().join("examples/pulsar");
    let whole = format!("{}/", orders.display());
    let quoted = shlex::try_quote(&whole).expect("a path without NUL");
    // A suggested command quotes its paths if the checkout's path has a space.
    let strip = |text: String| text.replace(&whole, "").replace('\'', "");
    let relative = |(code, stdout, stderr): Output| (code, strip(stdout), strip(stderr));
    for line in [
        "check @order.proto --against @history --root shop.Order --strategy full-transitive",
        "check @order.proto --against @history --format json",
        "inspect @order.proto @safe.proto --root shop.Order",
    ] {
        let here = run(&orders, &line.replace('@', ""), &[]);
        assert!(!here.1.is_empty(), "{line}: {}", here.2);
        let there = run(Path::new("/"), &line.replace('@', &quoted), &[]);
        assert_eq!(relative(there), relative(here), "{line}");
    }
}
