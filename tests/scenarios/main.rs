//! Runs the scenarios in `tests/data/scenarios/` against the binary.
//!
//! A scenario is a data-driven test with files, command lines and expected results.
//! `tests/data/scenarios/README.md` describes the format.

#[path = "../support"]
mod support {
    pub(crate) mod process;

    pub(crate) mod server;
}

mod promise;

use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, Output, Stdio};
use std::sync::Mutex;

use itertools::Itertools;
use libtest_mimic::{Arguments, Trial};
use regex_lite::Regex;
use serde::Deserialize;
use serde_json::Value;

use crate::support::process::{self, PROGRAM};
use crate::support::server::{self, Server};

type Result<T = ()> = std::result::Result<T, Box<dyn Error>>;

macro_rules! fail {
    ($($message:tt)*) => {
        return Err(format!($($message)*).into())
    };
}

/// The contents of one file in `tests/data/scenarios/`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Scenario {
    /// Describes the scenario and justifies the expected result.
    about: String,
    /// Whether it needs Unix even without scripts, for example because of a file name.
    #[serde(default)]
    unix: bool,
    /// Whether its scripts need util-linux. On Linux, it fails without that.
    #[serde(default)]
    linux: bool,
    /// The major and minor version of git that it needs, if the oldest supported one is not enough.
    #[serde(default)]
    min_git: [u32; 2],
    #[serde(default, rename = "commit")]
    commits: Vec<Commit>,
    /// Files to write after the commits, keyed by path.
    #[serde(default)]
    files: BTreeMap<String, String>,
    /// A script to run after creating the commits and files.
    setup: Option<String>,
    /// Mock registry responses, keyed by request.
    #[serde(default)]
    server: BTreeMap<String, String>,
    #[serde(rename = "run")]
    runs: Vec<Run>,
}

impl Scenario {
    fn read(file: &Path) -> Result<Self> {
        Ok(toml::from_str(&fs::read_to_string(file)?)?)
    }

    /// Scripts can use symlinks, permissions and devices, so they are never considered portable.
    fn needs_unix(&self) -> bool {
        let has_script = |run: &Run| run.before.is_some() || run.after.is_some();
        self.unix || self.setup.is_some() || self.runs.iter().any(has_script)
    }
}

/// A commit in the repository of a scenario.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Commit {
    /// The branch to create or switch to first.
    branch: Option<String>,
    /// The paths to delete.
    #[serde(default)]
    remove: Vec<String>,
    /// Files to write, keyed by path.
    #[serde(default)]
    files: BTreeMap<String, String>,
    tag: Option<String>,
}

/// One invocation and its expected results.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Run {
    /// A script that runs before the program.
    before: Option<String>,
    /// The arguments, quoted as in a shell.
    args: String,
    /// The working directory of the program. It does not apply to scripts or to `stdin`.
    #[serde(default)]
    cwd: PathBuf,
    /// Additional environment variables. `$PWD` and `$PATH` are expanded in their values.
    #[serde(default)]
    env: BTreeMap<String, String>,
    stdin: Option<PathBuf>,
    exit: i32,
    /// The expected findings, in the form that [`Finding::matches`] describes.
    reports: Option<Vec<String>>,
    /// Whether `reports` must also list all warnings.
    #[serde(default)]
    exactly: bool,
    /// The expected values in the report, by JSON pointer.
    #[serde(default)]
    json: BTreeMap<String, Value>,
    #[serde(default)]
    says: Vec<String>,
    #[serde(default)]
    never_says: Vec<String>,
    /// Patterns for all expected registry requests, in any order.
    requests: Option<Vec<String>>,
    /// A script that runs after the program, and must succeed.
    after: Option<String>,
}

impl Run {
    fn needs_report(&self) -> bool {
        let is_help = self
            .args
            .split(' ')
            .any(|word| ["-h", "--help"].contains(&word));
        let may_break_promise = self.exit == 0 && is_thorough() && !is_help;
        self.reports.is_some() || !self.json.is_empty() || may_break_promise
    }

    /// Whether the expectations are too weak: every error exits with 2, and most echo an argument.
    fn accepts_any_error(&self) -> bool {
        self.exit == 2 && self.says.iter().all(|words| self.args.contains(words))
    }
}

fn main() -> ExitCode {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/scenarios");
    let mut files = scenario_files(&root);
    files.sort();
    assert!(!files.is_empty(), "no scenarios in {}", root.display());

    let git = git_version();
    let mut trials = Vec::new();
    for file in files {
        let is_skipped = Scenario::read(&file).is_ok_and(|scenario| {
            scenario.min_git > git
                || (scenario.linux && !cfg!(target_os = "linux"))
                || (cfg!(windows) && scenario.needs_unix())
        });
        let trial = Trial::test(test_name(&root, &file), move || Ok(play(&file)?));
        trials.push(trial.with_ignored_flag(is_skipped));
    }
    libtest_mimic::run(&Arguments::from_args(), trials).exit_code()
}

/// Returns `[2, 47]` for `git version 2.47.1.windows.2`.
fn git_version() -> [u32; 2] {
    let output = process::command("git")
        .arg("--version")
        .output()
        .expect("git is installed");
    let text = String::from_utf8_lossy(&output.stdout);
    let mut numbers = text.split([' ', '.']).filter_map(|part| part.parse().ok());
    [numbers.next(), numbers.next()].map(|number| number.expect("a version number"))
}

/// Names a test after its file, such as `fix/reserved.toml`.
fn test_name(root: &Path, file: &Path) -> String {
    let relative = file.strip_prefix(root).unwrap_or(file);
    relative.to_string_lossy().replace('\\', "/")
}

/// All TOML files in a directory and below it.
fn scenario_files(directory: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory).expect("a directory") {
        let path = entry.expect("an entry").path();
        if path.is_dir() {
            files.extend(scenario_files(&path));
        } else if path.extension() == Some("toml".as_ref()) {
            files.push(path);
        }
    }
    files
}

/// Runs one scenario. Stops at the first failed run, because later runs can depend on it.
fn play(file: &Path) -> Result {
    let scenario = Scenario::read(file)?;

    // This must not be in `target/`, where the program would find this repository.
    let home = tempfile::tempdir()?;
    let registry = start_registry(scenario.server.clone());
    let sandbox = Sandbox::new(home.path(), registry)?;
    if let Err(error) = sandbox.prepare(&scenario) {
        fail!("setup: {error}");
    }

    for (number, run) in (1..).zip(&scenario.runs) {
        if let Err(error) = sandbox.play_run(run) {
            fail!("{}\nrun {number}, `{}`: {error}", scenario.about, run.args);
        }
    }
    Ok(())
}

/// Starts a mock registry that serves `answers` and returns 404 otherwise. Returns `None` if
/// `answers` is empty.
fn start_registry(answers: BTreeMap<String, String>) -> Option<Server> {
    if answers.is_empty() {
        return None;
    }

    Some(Server::start(None, move |request, out| {
        // Like some registries, ignore an offset, unless the scenario has an answer for it.
        let without_offset = request.line.split("?offset=").next().unwrap_or_default();
        let (status, body) = match answers.get(&request.line).or(answers.get(without_offset)) {
            Some(answer) => split_status(answer),
            None => (404, ""),
        };
        server::answer(out, status, "", body)
    }))
}

/// Splits a response such as `403 {"message": "no"}` into status and body. The status defaults to
/// 200.
fn split_status(answer: &str) -> (u16, &str) {
    if let Some((first_word, body)) = answer.split_once(' ')
        && let Ok(status) = first_word.parse()
    {
        return (status, body);
    }
    (200, answer)
}

/// The directories and the environment of one scenario.
struct Sandbox {
    /// The value of `HOME`. It also holds files that the scenario must not see.
    home: PathBuf,
    /// The scenario's working directory.
    work: PathBuf,
    /// The value of `PATH`, which includes the binary under test and `protoc`.
    search_path: String,
    registry: Option<Server>,
}

/// The result of one invocation.
struct Outcome {
    /// The output of the unmodified command line.
    output: Output,
    /// The JSON report, or null if there is none.
    report: Value,
}

impl Sandbox {
    fn new(home: &Path, registry: Option<Server>) -> Result<Self> {
        let home = dunce::canonicalize(home)?;
        let work = home.join("work");
        fs::create_dir(&work)?;

        let program_directory = Path::new(PROGRAM)
            .parent()
            .ok_or("the program has no directory")?;
        let protoc = protoc_bin_vendored::protoc_bin_path()?;
        let protoc_directory = protoc.parent().ok_or("`protoc` has no directory")?;
        let separator = if cfg!(windows) { ';' } else { ':' };
        let search_path = format!(
            "{}{separator}{}{separator}{}",
            program_directory.display(),
            protoc_directory.display(),
            std::env::var("PATH")?
        );

        Ok(Self {
            home,
            work,
            search_path,
            registry,
        })
    }

    /// Creates a scenario's commits and files, and runs its `setup` script.
    fn prepare(&self, scenario: &Scenario) -> Result {
        if !scenario.commits.is_empty() {
            self.git(&["init", "-b", "main"])?;
        }
        for (number, commit) in (1..).zip(&scenario.commits) {
            self.commit(commit, &format!("Commit {number}"))?;
        }

        self.write_files(&scenario.files)?;
        if let Some(script) = &scenario.setup {
            self.shell(script)?;
        }
        Ok(())
    }

    fn commit(&self, commit: &Commit, message: &str) -> Result {
        if let Some(branch) = &commit.branch {
            let switched = self.git(&["checkout", branch, "--"]);
            if switched.is_err() {
                self.git(&["checkout", "-b", branch])?;
            }
        }

        for path in &commit.remove {
            self.git(&["rm", "-r", path])?;
        }
        self.write_files(&commit.files)?;
        self.git(&["add", "-A"])?;
        self.git(&["commit", "--allow-empty", "-m", message])?;

        if let Some(tag) = &commit.tag {
            self.git(&["tag", tag])?;
        }
        Ok(())
    }

    /// Runs the `before` script, the program and the `after` script, and checks all expectations.
    fn play_run(&self, run: &Run) -> Result {
        if run.accepts_any_error() {
            fail!("`exit = 2` needs `says`, with words of the error that are not in `args`");
        }
        if let Some(script) = &run.before {
            self.shell(script)?;
        }

        let args = shlex::split(&run.args).ok_or("`args` has an open quote")?;
        let outcome = self.run_program(run, &args)?;
        if let Err(error) = compare_outcome(run, &outcome) {
            fail!("{error}\n{}", printed_text(&outcome.output));
        }

        if run.exit == 0 {
            self.keep_promise(&outcome.report)?;
        }

        // Always drain the requests, so that they do not leak into the next run.
        let requests = self.take_requests();
        if let Some(patterns) = &run.requests {
            compare_requests(patterns, &requests)?;
        }

        // Documentation, which SARIF includes, has examples, not suggestions.
        if is_thorough()
            && !matches!(subcommand(&args), Some("explain" | "man" | "completions"))
            && !run.args.contains("--help")
            && !run.args.contains("sarif")
        {
            self.follow_suggestions(run, &outcome.output)?;
        }
        if let Some(script) = &run.after {
            self.shell(script)?;
        }
        Ok(())
    }

    /// Fails if a passing `report` shows harm, unless the scenario's settings set the level of that rule.
    fn keep_promise(&self, report: &Value) -> Result {
        for rule in promise::harmful_rules(report) {
            let mut settings = scenario_files(&self.work)
                .into_iter()
                .map(fs::read_to_string);
            if !settings.any(|text| text.is_ok_and(|text| text.contains(&format!("{rule} =")))) {
                fail!("passes, although `{rule}` shows harm");
            }
        }
        Ok(())
    }

    /// Runs each suggested command, and fails if it crashes or is a usage error, which is the only error that has
    /// no location.
    fn follow_suggestions(&self, run: &Run, output: &Output) -> Result {
        for args in suggested_commands(&printed_text(output)) {
            if is_known_explanation(&args) {
                continue;
            }
            let follow = || {
                Ok(Outcome {
                    output: self.program(run)?.args(&args).output()?,
                    report: Value::Null,
                })
            };
            let Outcome { output, .. } = if writes_files(&args) || args[0] == "init" {
                self.on_copy_of_files(follow)?
            } else {
                follow()?
            };
            let text = printed_text(&output);
            let problem = match output.status.code() {
                Some(2) if output.stdout.is_empty() && !text.contains("-->") => "is a usage error",
                Some(0..=3) => continue,
                // A panic exits with 101, and a signal leaves no exit code.
                _ => "crashes",
            };
            let command = args.join(" ");
            fail!(
                "the suggested `protoward {command}` {problem} ({}): {text}",
                output.status
            );
        }
        self.take_requests();
        Ok(())
    }

    /// Runs the command line as written, and collects the JSON report if needed.
    fn run_program(&self, run: &Run, args: &[String]) -> Result<Outcome> {
        let has_report = matches!(subcommand(args), Some("check" | "accept" | "audit"));
        if !has_report || !run.needs_report() {
            let output = self.program(run)?.args(args).output()?;
            let report = parse_report(&output.stdout);
            return Ok(Outcome { output, report });
        }

        // Requesting JSON changes what the program computes, so do it first in a separate run
        // without side effects.
        let with_report = if writes_files(args) {
            self.on_copy_of_files(|| self.run_with_report(run, args))?
        } else {
            self.run_with_report(run, args)?
        };
        self.take_requests();

        let output = self.program(run)?.args(args).output()?;
        let status_with_report = with_report.output.status;
        if output.status != status_with_report {
            fail!("{}, but with a report {status_with_report}", output.status);
        }
        compare_verdict(output.status.code(), &with_report.report)?;

        Ok(Outcome {
            output,
            report: with_report.report,
        })
    }

    /// Runs a subcommand with an additional `--report`, which writes the JSON report to a file.
    fn run_with_report(&self, run: &Run, args: &[String]) -> Result<Outcome> {
        // Clear the previous report, in case this run writes none.
        let file = self.home.join("report.json");
        fs::write(&file, "")?;

        let (subcommand, rest) = args.split_first().ok_or("there is no subcommand")?;
        let output = self
            .program(run)?
            .args([subcommand, "--report", &format!("json={}", file.display())])
            .args(rest)
            .output()?;
        let report = parse_report(&fs::read(file)?);
        Ok(Outcome { output, report })
    }

    /// Runs `action` on a copy of the scenario's files, then restores the originals. The copy uses
    /// the same path, because symlinks and git can refer to it.
    fn on_copy_of_files(&self, action: impl FnOnce() -> Result<Outcome>) -> Result<Outcome> {
        let aside = tempfile::tempdir_in(&self.home)?;
        let original = aside.path().join("original");
        fs::rename(&self.work, &original)?;

        let mut copy = process::command("cp");
        let copied = copy.arg("-pPR").args([&original, &self.work]).output()?;
        if !copied.status.success() {
            fail!("cannot copy the files:\n{}", printed_text(&copied));
        }
        let outcome = action();

        fs::rename(&self.work, aside.path().join("copy"))?;
        fs::rename(&original, &self.work)?;
        outcome
    }

    /// The registry requests received since the last call, as `POST /path body`.
    fn take_requests(&self) -> Vec<String> {
        let Some(registry) = &self.registry else {
            return Vec::new();
        };

        let mut lines = Vec::new();
        for request in registry.requests() {
            let line = format!("{} {}", request.line, request.body);
            lines.push(line.trim_end().to_owned());
        }
        lines
    }

    /// Builds the command with the run's working directory, environment and stdin.
    fn program(&self, run: &Run) -> Result<Command> {
        let mut command = self.command(PROGRAM);
        command.current_dir(self.work.join(&run.cwd));

        let work = self.work.to_string_lossy();
        for (name, value) in &run.env {
            let expanded = value
                .replace("$PWD", &work)
                .replace("$PATH", &self.search_path);
            command.env(name, expanded);
        }

        if let Some(file) = &run.stdin {
            command.stdin(File::open(self.work.join(file))?);
        }
        Ok(command)
    }

    /// Runs a script with `bash -e`.
    fn shell(&self, script: &str) -> Result {
        if script.contains("sed -i ") {
            fail!("`sed -i` needs a suffix on macOS: write `sed -i.bak`");
        }
        let output = self.command("bash").args(["-ec", script]).output()?;
        if !output.status.success() {
            fail!("this script failed:\n{script}\n{}", printed_text(&output));
        }
        Ok(())
    }

    fn git(&self, args: &[&str]) -> Result {
        // Otherwise, each commit starts a second process.
        let mut git = self.command("git");
        git.args(["-c", "maintenance.auto=false"]);

        let output = git.args(args).output()?;
        if !output.status.success() {
            fail!("git {args:?} failed:\n{}", printed_text(&output));
        }
        Ok(())
    }

    /// Builds a sandboxed command, isolated from the user's configuration.
    fn command(&self, program: &str) -> Command {
        let mut command = process::command(program);
        command
            .current_dir(&self.work)
            .stdin(Stdio::null())
            .env("PATH", &self.search_path)
            .env("HOME", &self.home)
            .env("GIT_CONFIG_NOSYSTEM", "1");

        for role in ["GIT_AUTHOR", "GIT_COMMITTER"] {
            command
                .env(format!("{role}_NAME"), "a")
                .env(format!("{role}_EMAIL"), "a@example.com");
        }

        if let Some(registry) = &self.registry {
            command
                .env("PULSAR_ADMIN_URL", &registry.url)
                .env("SCHEMA_REGISTRY_URL", &registry.url);
        }
        command
    }

    /// Writes `files`, creating parent directories.
    fn write_files(&self, files: &BTreeMap<String, String>) -> Result {
        for (name, text) in files {
            let path = self.work.join(name);
            fs::create_dir_all(path.parent().unwrap_or(&self.work))?;
            fs::write(path, text)?;
        }
        Ok(())
    }
}

/// Whether to also run the commands that the program suggests. They take a third of the time, so a
/// plain `cargo test` leaves them to `.ci/run all`.
fn is_thorough() -> bool {
    std::env::var_os("PROTOWARD_TEST_PERCENT").is_some()
}

/// Whether `args` is an `explain` that an earlier run has already suggested. Nearly every failing run suggests one, and
/// its result does not depend on the scenario.
fn is_known_explanation(args: &[String]) -> bool {
    static KNOWN: Mutex<BTreeSet<Vec<String>>> = Mutex::new(BTreeSet::new());
    subcommand(args) == Some("explain")
        && KNOWN
            .lock()
            .is_ok_and(|mut known| !known.insert(args.to_vec()))
}

fn subcommand(args: &[String]) -> Option<&str> {
    args.first().map(String::as_str)
}

/// Whether a command line may create or change files.
fn writes_files(args: &[String]) -> bool {
    let is_writing_option = |arg: &String| {
        ["--fix", "--output", "-o", "--report"]
            .iter()
            .any(|option| arg.starts_with(option))
    };
    subcommand(args) == Some("accept") || args.iter().any(is_writing_option)
}

/// Parses a JSON report. Anything that is not JSON becomes null.
fn parse_report(bytes: &[u8]) -> Value {
    serde_json::from_slice(bytes).unwrap_or(Value::Null)
}

fn printed_text(output: &Output) -> String {
    let stdout = String::from_utf8_lossy(&output.stdout);
    let stderr = String::from_utf8_lossy(&output.stderr);
    format!("{stdout}{stderr}")
}

/// Checks the exit code, report and output against the run's expectations.
fn compare_outcome(run: &Run, outcome: &Outcome) -> Result {
    // Ignore line wrapping.
    let printed = printed_text(&outcome.output);
    let text = printed.split_whitespace().collect::<Vec<_>>().join(" ");

    // The usage text printed for a mistyped option could satisfy `says` by accident.
    if text.contains("unexpected argument") || text.contains("unrecognized subcommand") {
        fail!("unknown option or command");
    }
    if outcome.output.status.code() != Some(run.exit) {
        fail!("{}, not {}", outcome.output.status, run.exit);
    }

    compare_findings(run, &outcome.report)?;
    for (pointer, expected) in &run.json {
        compare_json_value(&outcome.report, pointer, expected)?;
    }

    for words in &run.says {
        if !text.contains(words) {
            fail!("does not say {words:?}");
        }
    }
    for words in &run.never_says {
        if text.contains(words) {
            fail!("says {words:?}");
        }
    }
    Ok(())
}

/// Checks that the report contains all expected findings, and no other errors or undecided
/// findings. With `exactly`, extra warnings also fail.
fn compare_findings(run: &Run, report: &Value) -> Result {
    let Some(expected_lines) = &run.reports else {
        return Ok(());
    };
    let findings = all_findings(report)?;

    for line in expected_lines {
        if !findings.iter().any(|finding| finding.matches(line)) {
            fail!("`{line}` is not among {findings:?}");
        }
    }

    for finding in &findings {
        let must_be_listed = match finding.kind {
            "error" | "undecided" => true,
            "warning" => run.exactly,
            _ => false,
        };
        if must_be_listed && !expected_lines.iter().any(|line| finding.matches(line)) {
            fail!("{finding:?} is not expected");
        }
    }
    Ok(())
}

/// Checks the value at a JSON pointer. The string `absent` expects a missing value.
fn compare_json_value(report: &Value, pointer: &str, expected: &Value) -> Result {
    if report.is_null() {
        fail!("there is no JSON");
    }

    let actual = match report.pointer(pointer) {
        Some(value) => spell_null(value),
        None => Value::from("absent"),
    };
    if actual != *expected {
        fail!("{pointer} is {actual}, not {expected}");
    }
    Ok(())
}

/// Replaces JSON nulls with the string `null`, which scenarios use because TOML has no null.
fn spell_null(value: &Value) -> Value {
    match value {
        Value::Null => "null".into(),
        Value::Array(items) => items.iter().map(spell_null).collect(),
        Value::Object(entries) => entries
            .iter()
            .map(|(key, item)| (key.clone(), spell_null(item)))
            .collect(),
        other => other.clone(),
    }
}

/// Fails unless the verdict in the report agrees with the exit code, and each gap has a cause.
fn compare_verdict(exit: Option<i32>, report: &Value) -> Result {
    let verdict = &report["verdict"];
    let agrees = match exit {
        Some(0) => verdict == "compatible",
        Some(1) => verdict == "incompatible",
        Some(3) => verdict == "undecided",
        // There may be no report at all.
        _ => verdict != "compatible" && verdict != "incompatible",
    };

    if !agrees {
        fail!("the exit code is {exit:?}, but the verdict is {verdict}");
    }
    for finding in report["findings"].as_array().into_iter().flatten() {
        if (finding["rule"] == "NOT_COMPARED") == finding["cause"].is_null() {
            fail!("only NOT_COMPARED has a cause, and it always does: {finding}");
        }
    }
    Ok(())
}

/// Fails unless there are as many requests as patterns, and each pattern matches one of them.
fn compare_requests(patterns: &[String], requests: &[String]) -> Result {
    let all_were_sent = patterns.iter().all(|pattern| {
        requests
            .iter()
            .any(|request| matches_pattern(pattern, request))
    });

    if patterns.len() != requests.len() || !all_were_sent {
        fail!("it sent {requests:#?}");
    }
    Ok(())
}

fn all_findings(report: &Value) -> Result<Vec<Finding<'_>>> {
    let findings = report["findings"]
        .as_array()
        .ok_or("there is no JSON report")?;
    Ok(findings.iter().map(Finding::from_json).collect())
}

/// Returns the `protoward` commands that `text` tells the user to run, with their placeholders filled in.
fn suggested_commands(text: &str) -> Vec<Vec<String>> {
    let pattern = regex_lite::Regex::new("`protoward ([^`]*)`").expect("a pattern");
    let commands = pattern
        .captures_iter(text)
        .map(|found| found[1].replace(" NEW", " ."));
    let offline = commands.filter(|command| {
        !["pulsar:", "confluent:", "--registry"]
            .iter()
            .any(|live| command.contains(live))
    });
    offline
        .unique()
        .filter_map(|command| shlex::split(&command))
        .collect()
}

/// A finding, in the terms of [`Run::reports`].
#[derive(Debug)]
struct Finding<'a> {
    /// `accepted`, `undecided`, or else the level.
    kind: &'a str,
    rule: &'a str,
    element: &'a str,
}

impl<'a> Finding<'a> {
    fn from_json(json: &'a Value) -> Self {
        let kind = if json["accepted"].is_string() {
            "accepted"
        } else if json["undecided"] == true {
            "undecided"
        } else {
            json["level"].as_str().unwrap_or_default()
        };

        Self {
            kind,
            rule: json["rule"].as_str().unwrap_or_default(),
            element: json["element"].as_str().unwrap_or_default(),
        }
    }

    /// Whether a line such as `error TYPE_CHANGED shop.Order.id` describes this finding.
    ///
    /// The rule can be `A|B` to accept either. The element is optional and can contain `*`.
    fn matches(&self, line: &str) -> bool {
        let Some((kind, rest)) = line.split_once(' ') else {
            return false;
        };
        let (rules, element) = match rest.split_once(' ') {
            Some((rules, element)) => (rules, Some(element)),
            None => (rest, None),
        };

        kind == self.kind
            && rules.split('|').any(|rule| rule == self.rule)
            && element.is_none_or(|pattern| matches_pattern(pattern, self.element))
    }
}

/// Whether all of `text` matches `pattern`, where `*` matches any substring.
fn matches_pattern(pattern: &str, text: &str) -> bool {
    let literals: Vec<String> = pattern.split('*').map(regex_lite::escape).collect();
    let regex = Regex::new(&format!("^{}$", literals.join(".*")));
    regex.is_ok_and(|regex| regex.is_match(text))
}
