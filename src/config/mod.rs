//! Reads the subjects and settings in `protoward.toml`. Reports all mistakes together, each with its line.

mod errors;
mod table;

use std::collections::HashMap;
use std::ops::Range;

use toml::de::DeTable;

use crate::compare::{Contract, Encoding};
use crate::history::{AcceptedBreak, Checker, Operation, Strategy};
use crate::notes;
use crate::rules::RULES;
use crate::source::{InputError, Location, is_git_without_path};
use crate::wording;
use errors::Errors;
use table::{ALLOW, FILE, SETTINGS, SUBJECT, Table};

/// The file that `protoward init` writes.
pub const NEW_FILE: &str = include_str!("new.toml");

/// The name of the settings file.
pub const FILE_NAME: &str = "protoward.toml";

/// The maximum size of the file: 1 MiB, which is enough for thousands of subjects.
pub const MAX_BYTES: usize = 1 << 20;

/// The contents of the file.
#[derive(Clone, Debug, Default)]
pub struct Config {
    /// Settings for all subjects, and for schemas on the command line.
    pub defaults: Settings,
    /// `[[allow]]`, which applies to everything that is checked.
    pub allow: Vec<AcceptedBreak>,
    /// In the order of the file. Their names are unique.
    pub subjects: Vec<SubjectConfig>,
}

/// Settings that can be at the top of the file and in a subject.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// `strategy`.
    pub strategy: Option<Strategy>,
    /// `contract`.
    pub contract: Option<Contract>,
    /// `encoding`.
    pub encoding: Option<Encoding>,
    /// `exclude`: patterns for packages and paths.
    pub exclude: Option<Vec<String>>,
    /// `as`.
    pub operation: Option<Operation>,
    /// `checker`.
    pub checker: Option<Checker>,
    /// `auto-update`. False is the same as `--no-auto-update`.
    pub auto_update: Option<bool>,
    /// `proto-path`, relative to the file, with positions.
    pub proto_path: Option<Vec<(String, Location)>>,
    /// `deny`: kinds of notes, or `notes` for all.
    pub deny: Option<Vec<&'static str>>,
}

/// A `[[subject]]`.
#[derive(Clone, Debug)]
pub struct SubjectConfig {
    /// `name`.
    pub name: String,
    /// `proposed`, relative to the file. `None` for all schemas in the repository.
    pub proposed: Option<String>,
    /// `against`, relative to the file, oldest first. Empty for the commit where the branch left the default branch.
    pub against: Vec<String>,
    /// `root`.
    pub root: Vec<String>,
    /// Settings that take precedence over those at the top of the file.
    pub settings: Settings,
    /// `[[subject.allow]]`.
    pub allow: Vec<AcceptedBreak>,
}

/// Reads the contents of a file. Errors show `file` as its name.
///
/// # Errors
///
/// All mistakes, in the order of the text.
pub fn parse(bytes: &[u8], file: &str) -> Result<Config, Vec<InputError>> {
    let text = String::from_utf8_lossy(bytes);
    let text = text.strip_prefix('\u{feff}').unwrap_or(&text);
    let mut errors = Errors::new(file, text);
    if bytes.len() > MAX_BYTES {
        errors.add(None, format!("larger than the maximum of {} MiB", MAX_BYTES >> 20), "");
        errors.finish()?;
    }
    if let Err(error) = std::str::from_utf8(bytes) {
        // Text before this position is unchanged.
        let at = error.valid_up_to();
        errors.add(at..at + 1, "not valid UTF-8".to_owned(), "");
        errors.finish()?;
    }
    let (root, mistakes) = DeTable::parse_recoverable(text);
    for mistake in mistakes {
        let message = match mistake.message() {
            "duplicate key" => {
                let key = mistake.span().and_then(|span| text.get(span)).unwrap_or_default();
                format!("duplicate key `{}`", wording::cut(key))
            }
            "recursion limit" => "nested too deeply".to_owned(),
            message => format!("invalid TOML: {message}"),
        };
        errors.add(mistake.span(), message, "");
    }
    // Keys in invalid TOML may be incomplete.
    errors.finish()?;
    let config = read_config(root.get_ref(), &mut errors);
    errors.finish()?;
    Ok(config)
}

fn read_config<'a>(root: &'a DeTable<'a>, errors: &mut Errors<'_>) -> Config {
    let file = Table::new(root, 0..0, &[&SETTINGS, &FILE], errors);
    let defaults = read_settings(&file, errors);
    let mut subjects = Vec::new();
    let mut names = HashMap::new();
    let mut registers = defaults.operation == Some(Operation::Register);
    for (values, span) in file.tables("subject") {
        let table = Table::new(values, span, &[&SUBJECT, &SETTINGS], errors);
        if let Some((name, span)) = table.text("name") {
            let first = names.entry(name).or_insert_with(|| span.clone());
            if *first != span {
                let line = errors.location(first).line;
                let message = format!("duplicate subject name `{name}`, first used on line {line}");
                errors.add(span, message, "give each subject a different name");
            }
        }
        let settings = read_settings(&table, errors);
        if settings.operation.or(defaults.operation) == Some(Operation::Register) {
            registers = true;
        } else {
            refuse_useless_auto_update(&table, errors);
        }
        subjects.extend(read_subject(&table, settings, errors));
    }
    if !registers {
        refuse_useless_auto_update(&file, errors);
    }
    Config { defaults, allow: read_allow(&file, errors), subjects }
}

fn refuse_useless_auto_update(table: &Table<'_>, errors: &mut Errors<'_>) {
    if let Some((false, span)) = table.flag("auto-update") {
        let message = "`auto-update` has no effect without `as = \"register\"`".to_owned();
        errors.add(span, message, "add `as = \"register\"`, or remove `auto-update`");
    }
}

fn read_settings(table: &Table<'_>, errors: &mut Errors<'_>) -> Settings {
    let strategy = read_name(table, ["strategy"; 2], Strategy::ALL, Strategy::name, errors);
    let contract = read_name(table, ["contract"; 2], Contract::ALL, Contract::name, errors);
    let encoding = read_name(table, ["encoding"; 2], Encoding::ALL, Encoding::name, errors);
    let operation = read_name(table, ["as", "operation"], Operation::ALL, Operation::name, errors);
    let checker = read_name(table, ["checker"; 2], Checker::ALL, Checker::name, errors);
    let deny = table.texts("deny").map(|denied| {
        let kinds: Vec<&str> = notes::deniable().collect();
        denied.into_iter().filter_map(|name| find(name, "note", &kinds, errors)).collect()
    });
    Settings {
        strategy,
        contract,
        encoding,
        exclude: table
            .texts("exclude")
            .map(|patterns| patterns.into_iter().map(|(pattern, _)| pattern.to_owned()).collect()),
        operation,
        checker,
        auto_update: table.flag("auto-update").map(|(flag, _)| flag),
        proto_path: table.texts("proto-path").map(|paths| {
            paths.into_iter().map(|(path, span)| (path.to_owned(), errors.location(&span))).collect()
        }),
        deny,
    }
}

/// Returns `None` if the name is missing.
fn read_subject(table: &Table<'_>, settings: Settings, errors: &mut Errors<'_>) -> Option<SubjectConfig> {
    table.require(&["name"], errors);
    let allow = read_allow(table, errors);
    let against = table.strings("against").unwrap_or_default();
    // Only `git:REF` can have all schemas of the repository.
    if !against.iter().all(|path| is_git_without_path(path)) {
        table.require(&["proposed"], errors);
    }
    Some(SubjectConfig {
        name: table.string("name")?,
        proposed: table.string("proposed"),
        against,
        root: table.strings("root").unwrap_or_default(),
        settings,
        allow,
    })
}

fn read_allow(table: &Table<'_>, errors: &mut Errors<'_>) -> Vec<AcceptedBreak> {
    table.tables("allow").filter_map(|(values, span)| read_accepted_break(values, span, errors)).collect()
}

/// Returns `None` if a required key is missing.
fn read_accepted_break<'a>(
    values: &'a DeTable<'a>,
    span: Range<usize>,
    errors: &mut Errors<'_>,
) -> Option<AcceptedBreak> {
    let table = Table::new(values, span, &[&ALLOW], errors);
    table.require(&["rule", "element", "reason"], errors);
    let kinds = notes::NOTE_KINDS.iter().map(|kind| kind.id);
    let rules: Vec<&str> = RULES.iter().map(|rule| rule.id).chain(kinds).collect();
    let (name, span) = table.text("rule")?;
    let rule = find((name, span.clone()), "rule", &rules, errors)?;
    if let Some((_, span)) = table.text("from").or_else(|| table.text("to"))
        && notes::deniable().any(|note| note == rule)
    {
        let help = "remove them: an entry for a note covers the whole element";
        errors.add(span, format!("`from` and `to` do not apply to {rule}"), help.to_owned());
    }
    Some(AcceptedBreak {
        rule,
        element: table.string("element")?,
        from: table.string("from"),
        to: table.string("to"),
        reason: table.string("reason")?,
        location: errors.location(&span),
    })
}

/// Reads a setting that has one of a few names.
fn read_name<T: Copy, const N: usize>(
    table: &Table<'_>,
    [key, what]: [&str; 2],
    all: [T; N],
    name: fn(T) -> &'static str,
    errors: &mut Errors<'_>,
) -> Option<T> {
    let found = find(table.text(key)?, what, &all.map(name), errors)?;
    all.into_iter().find(|it| name(*it) == found)
}

/// Finds a known name. Case does not matter, and `-` and `_` are interchangeable.
fn find(
    (name, span): (&str, Range<usize>),
    what: &str,
    known: &[&'static str],
    errors: &mut Errors<'_>,
) -> Option<&'static str> {
    let normal = |name: &str| name.to_ascii_uppercase().replace('-', "_");
    let found = known.iter().copied().find(|known| normal(known) == normal(name));
    if found.is_none() {
        let help = match wording::nearest(&normal(name), known.iter().copied()) {
            Some(nearest) => format!("did you mean `{nearest}`?"),
            None if what == "rule" => "`protoward explain` lists all rules".to_owned(),
            None => format!("use one of `{}`", known.join("`, `")),
        };
        let name = wording::cut(&name.escape_debug().to_string());
        errors.add(span, format!("unknown {what} `{name}`"), help);
    }
    found
}
