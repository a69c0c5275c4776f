//! Runs the scenarios in `scenarios/` through the built program. `scenarios/README.md` describes their format.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use rayon::prelude::*;
use serde::Deserialize;
use serde_json::Value;

use crate::support::server::{self, Server};

const PROGRAM: &str = env!("CARGO_BIN_EXE_protoward");

type Result<T = ()> = std::result::Result<T, Box<dyn std::error::Error>>;

/// The text of each file, by its path.
type Files = BTreeMap<String, String>;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Scenario {
    about: String,
    #[serde(default)]
    commit: Vec<Commit>,
    #[serde(default)]
    files: Files,
    setup: Option<String>,
    /// The answers of a registry, by request.
    #[serde(default)]
    server: BTreeMap<String, String>,
    run: Vec<Run>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Commit {
    branch: Option<String>,
    #[serde(default)]
    remove: Vec<String>,
    #[serde(default)]
    files: Files,
    tag: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Run {
    before: Option<String>,
    args: String,
    #[serde(default)]
    cwd: PathBuf,
    #[serde(default)]
    env: BTreeMap<String, String>,
    stdin: Option<PathBuf>,
    exit: i32,
    reports: Option<Vec<String>>,
    #[serde(default)]
    exactly: bool,
    #[serde(default)]
    json: BTreeMap<String, Value>,
    #[serde(default)]
    says: Vec<String>,
    #[serde(default)]
    never_says: Vec<String>,
    requests: Option<Vec<String>>,
    after: Option<String>,
}

#[test]
fn scenarios_hold() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let filter = std::env::var("SCENARIO").unwrap_or_default();
    let mut files = scenario_files(&root.join("tests/scenarios"));
    let name = |file: &Path| {
        file.strip_prefix(root)
            .unwrap_or(file)
            .display()
            .to_string()
    };
    files.retain(|file| name(file).contains(&filter));
    files.sort();
    assert!(!files.is_empty(), "no scenario has `{filter}` in its path");

    let failure = |file: &PathBuf| play(file).err().map(|why| format!("{}: {why}", name(file)));
    let failures: Vec<String> = files.par_iter().filter_map(failure).collect();
    let list = failures.join("\n\n");
    assert!(
        failures.is_empty(),
        "{list}\n\n{} of {} scenarios failed",
        failures.len(),
        files.len()
    );
}

fn scenario_files(directory: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory).expect("a directory") {
        let path = entry.expect("an entry").path();
        if path.is_dir() {
            files.extend(scenario_files(&path));
        } else if path
            .extension()
            .is_some_and(|extension| extension == "toml")
        {
            files.push(path);
        }
    }
    files
}

/// Stops at the first run that fails, because later runs may depend on it.
fn play(file: &Path) -> Result {
    let scenario: Scenario = toml::from_str(&fs::read_to_string(file)?)?;
    // Not in `target/`, where the program would find this repository.
    let home = tempfile::tempdir()?;
    let sandbox = Sandbox::new(home.path(), serve(scenario.server.clone()))?;
    sandbox
        .prepare(&scenario)
        .map_err(|why| format!("setup: {why}"))?;
    for (number, run) in (1..).zip(&scenario.run) {
        sandbox
            .run(run)
            .map_err(|why| format!("{}\nrun {number}, `{}`: {why}", scenario.about, run.args))?;
    }
    Ok(())
}

/// A registry with these answers, if there are any. It knows no other paths.
fn serve(answers: BTreeMap<String, String>) -> Option<Server> {
    let is_needed = !answers.is_empty();
    let handler = move |request: &server::Request, out: &mut dyn std::io::Write| {
        let answer = answers.get(&request.line).map_or("404 ", String::as_str);
        let status = answer
            .split_once(' ')
            .and_then(|(status, body)| Some((status.parse().ok()?, body)));
        let (status, body) = status.unwrap_or((200, answer));
        server::answer(out, status, "", body)
    };
    is_needed.then(|| Server::start(None, handler))
}

/// The directories and the environment of one scenario.
struct Sandbox {
    home: PathBuf,
    work: PathBuf,
    /// The value of `PATH`, in which scripts find the program.
    path: String,
    server: Option<Server>,
}

impl Sandbox {
    fn new(home: &Path, server: Option<Server>) -> Result<Self> {
        let home = home.canonicalize()?;
        let work = home.join("work");
        fs::create_dir(&work)?;
        let directory = Path::new(PROGRAM)
            .parent()
            .ok_or("the program has no directory")?;
        let path = format!("{}:{}", directory.display(), std::env::var("PATH")?);
        Ok(Self {
            home,
            work,
            path,
            server,
        })
    }

    fn command(&self, program: &str) -> Command {
        let mut command = crate::support::command(program);
        command.current_dir(&self.work).stdin(Stdio::null());
        command
            .env("PATH", &self.path)
            .env("HOME", &self.home)
            .env("GIT_CONFIG_NOSYSTEM", "1");
        for who in ["GIT_AUTHOR", "GIT_COMMITTER"] {
            command
                .env(format!("{who}_NAME"), "a")
                .env(format!("{who}_EMAIL"), "a@example.com");
        }
        for name in ["PULSAR_ADMIN_URL", "SCHEMA_REGISTRY_URL"] {
            command.envs(self.server.as_ref().map(|server| (name, &server.url)));
        }
        command
    }

    fn shell(&self, script: Option<&str>) -> Result {
        let Some(script) = script else { return Ok(()) };
        let output = self.command("bash").args(["-ec", script]).output()?;
        ensure(output.status.success(), || {
            format!("this script failed:\n{script}\n{}", text(&output))
        })
    }

    fn git(&self, args: &[&str]) -> Result {
        let output = self.command("git").args(args).output()?;
        ensure(output.status.success(), || {
            format!("git {args:?} failed:\n{}", text(&output))
        })
    }

    fn write(&self, files: &Files) -> Result {
        for (name, text) in files {
            let path = self.work.join(name);
            fs::create_dir_all(path.parent().unwrap_or(&self.work))?;
            fs::write(path, text)?;
        }
        Ok(())
    }

    fn prepare(&self, scenario: &Scenario) -> Result {
        if !scenario.commit.is_empty() {
            self.git(&["init", "-b", "main"])?;
        }
        for (number, commit) in (1..).zip(&scenario.commit) {
            if let Some(branch) = &commit.branch {
                self.git(&["checkout", branch, "--"])
                    .or_else(|_| self.git(&["checkout", "-b", branch]))?;
            }
            for path in &commit.remove {
                self.git(&["rm", "-r", path])?;
            }
            self.write(&commit.files)?;
            self.git(&["add", "-A"])?;
            self.git(&["commit", "--allow-empty", "-m", &format!("Commit {number}")])?;
            if let Some(tag) = &commit.tag {
                self.git(&["tag", tag])?;
            }
        }
        self.write(&scenario.files)?;
        self.shell(scenario.setup.as_deref())
    }

    fn run(&self, run: &Run) -> Result {
        self.shell(run.before.as_deref())?;
        let args = shlex::split(&run.args).ok_or("`args` has an open quote")?;
        let (output, report) = self.output_and_report(run, &args)?;
        compare(run, &output, &report).map_err(|why| format!("{why}\n{}", text(&output)))?;
        if args
            .first()
            .is_some_and(|command| command == "check" || command == "accept")
        {
            compare_verdict(run.exit, &report)?;
        }
        let requests = self.server.iter().flat_map(Server::requests);
        let requests: Vec<String> = requests
            .map(|it| format!("{} {}", it.line, it.body).trim_end().to_owned())
            .collect();
        if let Some(expected) = &run.requests {
            let is_sent = |pattern: &String| requests.iter().any(|it| matches_pattern(pattern, it));
            ensure(
                expected.len() == requests.len() && expected.iter().all(is_sent),
                || format!("it sent {requests:#?}"),
            )?;
        }
        self.shell(run.after.as_deref())
    }

    /// Runs the program. The report is null if there is none.
    fn output_and_report(&self, run: &Run, args: &[String]) -> Result<(Output, Value)> {
        let parse = |bytes: &[u8]| serde_json::from_slice(bytes).unwrap_or(Value::Null);
        let needs_report = run.reports.is_some() || !run.json.is_empty();
        match args.first().map(String::as_str) {
            Some(command @ ("check" | "accept")) => {
                let file = self.home.join("report.json");
                fs::write(&file, "")?;
                let start = [command, "--report", &format!("json={}", file.display())];
                let output = self.program(run)?.args(start).args(&args[1..]).output()?;
                Ok((output, parse(&fs::read(file)?)))
            }
            Some("audit") if needs_report && !args.iter().any(|arg| arg == "--format") => {
                let output = self.program(run)?.args(args).output()?;
                let again = self
                    .program(run)?
                    .args(args)
                    .args(["--format", "json"])
                    .output()?;
                ensure(again.status == output.status, || {
                    "the exit code depends on the format".to_owned()
                })?;
                Ok((output, parse(&again.stdout)))
            }
            _ => {
                let output = self.program(run)?.args(args).output()?;
                let report = parse(&output.stdout);
                Ok((output, report))
            }
        }
    }

    fn program(&self, run: &Run) -> Result<Command> {
        let mut command = self.command(PROGRAM);
        command.current_dir(self.work.join(&run.cwd));
        let work = self.work.to_string_lossy();
        for (name, value) in &run.env {
            command.env(
                name,
                value.replace("$PWD", &work).replace("$PATH", &self.path),
            );
        }
        if let Some(file) = &run.stdin {
            command.stdin(File::open(self.work.join(file))?);
        }
        Ok(command)
    }
}

fn compare(run: &Run, output: &Output, report: &Value) -> Result {
    // Where lines are wrapped does not matter.
    let text = text(output)
        .split_whitespace()
        .collect::<Vec<_>>()
        .join(" ");
    // Otherwise, a mistyped option would satisfy `exit = 2`.
    let is_mistyped =
        text.contains("unexpected argument") || text.contains("unrecognized subcommand");
    ensure(!is_mistyped, || "unknown option or command".to_owned())?;
    ensure(output.status.code() == Some(run.exit), || {
        format!("{}, not {}", output.status, run.exit)
    })?;
    if let Some(expected) = &run.reports {
        compare_findings(expected, run.exactly, report)?;
    }
    for (pointer, expected) in &run.json {
        ensure(!report.is_null(), || "there is no JSON".to_owned())?;
        let found = report
            .pointer(pointer)
            .map_or_else(|| "absent".into(), spell_null);
        ensure(found == *expected, || {
            format!("{pointer} is {found}, not {expected}")
        })?;
    }
    for words in &run.says {
        ensure(text.contains(words), || format!("does not say {words:?}"))?;
    }
    for words in &run.never_says {
        ensure(!text.contains(words), || format!("says {words:?}"))?;
    }
    Ok(())
}

fn compare_verdict(exit: i32, report: &Value) -> Result {
    let verdict = &report["verdict"];
    let agrees = match exit {
        0 => verdict == "compatible",
        1 => verdict == "incompatible",
        3 => verdict == "undecided",
        // There may be no report at all.
        _ => verdict != "compatible" && verdict != "incompatible",
    };
    ensure(agrees, || {
        format!("the exit code is {exit}, but the verdict is {verdict}")
    })
}

fn compare_findings(expected: &[String], exactly: bool, report: &Value) -> Result {
    let subjects = report["subjects"]
        .as_array()
        .ok_or("there is no JSON report")?;
    let findings = subjects
        .iter()
        .filter_map(|subject| subject["findings"].as_array())
        .flatten();
    let found: Vec<Finding<'_>> = findings.map(Finding::new).collect();
    for line in expected {
        let is_found = found.iter().any(|finding| finding.matches(line));
        ensure(is_found, || format!("`{line}` is not among {found:?}"))?;
    }
    for finding in &found {
        let counts =
            matches!(finding.kind, "error" | "undecided") || (exactly && finding.kind == "warning");
        let is_expected = expected.iter().any(|line| finding.matches(line));
        ensure(is_expected || !counts, || {
            format!("{finding:?} is not expected")
        })?;
    }
    Ok(())
}

/// A finding, in the terms of `reports`.
#[derive(Debug)]
struct Finding<'a> {
    kind: &'a str,
    rule: &'a str,
    element: &'a str,
}

impl<'a> Finding<'a> {
    fn new(json: &'a Value) -> Self {
        let text = |key: &str| json[key].as_str().unwrap_or_default();
        let kind = if json["allowed"].is_string() {
            "accepted"
        } else if json["undecided"] == true {
            "undecided"
        } else {
            text("level")
        };
        Self {
            kind,
            rule: text("rule"),
            element: text("element"),
        }
    }

    fn matches(&self, line: &str) -> bool {
        let mut words = line.splitn(3, ' ');
        words.next() == Some(self.kind)
            && words
                .next()
                .is_some_and(|rules| rules.split('|').any(|rule| rule == self.rule))
            && words
                .next()
                .is_none_or(|pattern| matches_pattern(pattern, self.element))
    }
}

/// In the pattern, `*` matches any text.
fn matches_pattern(pattern: &str, text: &str) -> bool {
    let parts: Vec<String> = pattern.split('*').map(regex_lite::escape).collect();
    regex_lite::Regex::new(&format!("^{}$", parts.join(".*")))
        .is_ok_and(|regex| regex.is_match(text))
}

/// TOML has no null, so scenarios write it as a string.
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

/// Standard output, and then standard error.
fn text(output: &Output) -> String {
    [&output.stdout, &output.stderr]
        .map(|bytes| String::from_utf8_lossy(bytes))
        .concat()
}

fn ensure(holds: bool, why: impl FnOnce() -> String) -> Result {
    if holds { Ok(()) } else { Err(why().into()) }
}
