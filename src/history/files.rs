//! Compares all messages of two sets of files, whichever topics or services use them.

use foldhash::{HashMap, HashSet};

use super::collect::{Collector, Schemas};
use super::strategy::{Strategy, scope};
use super::users::add_users;
use super::{Comparison, Direction, Finding, Note, Occurrence, Subject, Version, topic};
use crate::compare::{
    Contract, Encoding, Matches, PackageHistory, Reading, Scan, Start, Violation, can_read_files,
    changed_services,
};
use crate::notes;
use crate::parallel;
use crate::rules::{always_incompatible, json_form_changed, method_removed, service_removed, type_changed};
use crate::schema::{ElementId, Enum, EnumId, FileId, MessageId, Pool, Service};
use crate::source::{BrokenFile, FileSet, Input, InputError, is_test_or_third_party, version_name};
use crate::wording;

/// Compares a proposed input with the versions of its history that the strategy selects. Notes take all versions into account.
/// Inputs without files are skipped.
pub fn check(
    proposed: &Input,
    history: &[&Input],
    strategy: Strategy,
    contract: Contract,
    encoding: Encoding,
) -> Subject {
    let mut subject = Subject::new(&proposed.label, strategy.name());
    (subject.contract, subject.encoding) = (contract, encoding);
    subject.version = proposed.version;
    let Some(files) = proposed.files() else { return subject };
    let pool = &**files.pool();
    let is_own = |file: FileId| files.is_own(file) && !pool[file].is_broken;
    subject.excluded = files.excluded();
    subject.files = files.own().iter().filter(|file| is_own(**file)).count();
    subject.messages = pool.messages.iter().filter(|it| !it.map_entry && is_own(it.file)).count();
    subject.services = pool.services.iter().filter(|it| is_own(it.file)).count();
    let is_empty = |input: &&Input| input.files().is_none_or(|files| files.own().is_empty());
    if subject.files == 0 && subject.excluded > 0 && history.iter().all(is_empty) {
        let error = InputError::new("nothing-to-check", &proposed.label, "all files are excluded");
        subject.add_errors([error.help("correct the pattern for `--exclude`")]);
        return subject;
    }
    let mut collector = Collector::new(subject);
    let mut matches = None;
    let compared = scope(strategy.name(), None, history);
    report_broken(files, compared, &mut collector.subject);
    let packages = PackageHistory::new(history.iter().filter_map(|input| Some(&**input.files()?)));
    for input in compared {
        let Some(old) = input.files() else { continue };
        let version = Version { number: input.version, label: input.label.clone() };
        let found = compare([old, files], &packages, &version, None, strategy, &mut collector);
        // This usually means that the user named the wrong file. That cannot happen in git, where both sides have the same path.
        if found.have_nothing_in_common() && !input.is_from_git() && files.broken().is_empty() {
            let existing = version_name(&input.label, input.version);
            let message = format!(
                "the schema has no message or service in common with {existing}, so nothing was compared"
            );
            let wire = if contract == Contract::Wire { "" } else { " --contract wire" };
            let error = InputError::new("nothing-in-common", &proposed.label, message);
            collector.subject.add_errors([error.help(format!("name an older version of the same schema; if its message was renamed, add `--root NEW_NAME{wire}`"))]);
        }
        matches = Some(found);
    }
    if strategy == Strategy::AlwaysIncompatible && !history.is_empty() {
        collector.push(Finding {
            element: String::new(),
            ..topic::rejection(&always_incompatible::RULE, strategy.name())
        });
    }
    let mut subject = collector.finish();
    subject.has_other_text = subject.comparisons.iter().all(|it| it.identical)
        && compared.last().and_then(|latest| latest.files()).is_some_and(|old| old.has_other_text(files));
    if let (Some(matches), Some(latest)) = (&matches, compared.last()) {
        mark_released(latest, pool, matches, &mut subject.findings);
        mark_copied_services(latest, pool, matches, &mut subject.findings);
    }
    if let (Some(matches), Some((latest, older))) = (matches, history.split_last())
        && let Some(latest) = latest.files()
    {
        // Findings replace notes about the same element, except those about a replaced type, which do not show a new name.
        let reported = subject.findings.iter().filter(|finding| finding.change.difference.is_none());
        let reported = reported.map(|finding| &*finding.element).collect();
        let found = notes::of_files(files, (latest, &matches), older, &reported).into_iter();
        let is_about_type = |it: &&Finding| {
            it.change.difference.is_some()
                || it.rule.is_some_and(|rule| [&type_changed::RULE, &json_form_changed::RULE].contains(&rule))
        };
        let broken: HashSet<_> =
            subject.findings.iter().filter(is_about_type).map(|finding| Some(&finding.element)).collect();
        subject
            .notes
            .extend(found.filter(|it| {
                it.kind != Some(notes::TYPE_REPLACED) || !broken.contains(&it.element.as_ref())
            }));
    }
    add_users(files, &mut subject.findings);
    sort_by_location(&mut subject.findings);
    subject
}

/// Finds out which changes the latest version contains already, because only older versions are affected.
fn mark_released(latest: &Input, proposed: &Pool, matches: &Matches, findings: &mut [Finding]) {
    let is_affected =
        |it: &Occurrence| it.existing.as_ref().is_none_or(|version| version.label == latest.label);
    let mut released: Vec<_> =
        findings.iter_mut().filter(|finding| !finding.occurrences.iter().any(is_affected)).collect();
    let Some(files) = latest.files().filter(|_| !released.is_empty()) else { return };
    let pairs: HashMap<MessageId, MessageId> =
        matches.starts.iter().chain(&matches.renamed).map(|it| (it.pair[1], it.pair[0])).collect();
    let pool = &**files.pool();
    // Imported messages are not matched.
    let by_name: HashMap<&str, MessageId> = pool.message_ids().map(|id| (&*pool[id].name, id)).collect();
    let enums: HashMap<&str, &Enum> = pool.enums.iter().map(|it| (&*it.name, it)).collect();
    let services: HashMap<&str, &Service> = pool.services.iter().map(|it| (&*it.name, it)).collect();
    let message = |id: MessageId| {
        let old = pairs.get(&proposed.without_extensions(id)).or_else(|| by_name.get(&*proposed[id].name));
        old.map(|old| &pool[*old])
    };
    for finding in &mut released {
        let is_there = match finding.change.declarations[1] {
            Some(ElementId::Field(id, at, _)) => {
                message(id).is_some_and(|old| old.field(proposed[id].fields[at as usize].number).is_some())
            }
            Some(ElementId::Oneof(id, at)) => message(id).is_some_and(|old| {
                let mut members = proposed[id].oneofs[at as usize].members.iter();
                members.all(|at| old.field(proposed[id].fields[*at as usize].number).is_some())
            }),
            Some(ElementId::EnumValue(id, at)) => enums
                .get(&*proposed[id].name)
                .is_some_and(|old| old.value_named(&proposed[id].values[at as usize].name).is_some()),
            Some(ElementId::Method(id, at)) => services.get(&*proposed[id].name).is_some_and(|old| {
                old.methods.iter().any(|method| method.name == proposed[id].methods[at as usize].name)
            }),
            // Restoring a method or service breaks nothing.
            _ => finding
                .rule
                .is_none_or(|rule| ![&method_removed::RULE, &service_removed::RULE].contains(&rule)),
        };
        finding.change.was_removed = !is_there;
        finding.released_in = is_there.then(|| version_name(&latest.label, latest.version));
    }
}

/// Finds out which removed services are still declared in another file.
fn mark_copied_services(latest: &Input, proposed: &Pool, matches: &Matches, findings: &mut [Finding]) {
    let Some(old) = latest.files().map(|files| files.pool()) else { return };
    let removed = matches.services.iter().filter(|(_, new)| new.is_none()).map(|(id, _)| &old[*id]);
    let removed: HashMap<&str, &str> = removed.map(|it| (&*it.name, &*old[it.file].name)).collect();
    let kept = proposed.services.iter().map(|it| (&*it.name, &proposed[it.file]));
    let kept = kept.filter(|(name, file)| {
        removed.contains_key(name) && !is_test_or_third_party(&file.name, &file.package)
    });
    let files: HashMap<_, _> = kept.map(|(name, file)| (name, [removed[name], &file.name])).collect();
    for finding in findings.iter_mut().filter(|it| it.rule == Some(&service_removed::RULE)) {
        finding.change.copies = files.get(&*finding.element).map(|files| files.map(str::to_owned));
    }
}

/// Adds the errors of files. For a source that is equally broken in an existing version, or that was corrected, a note is enough:
/// nobody can use it there.
fn report_broken(proposed: &FileSet, compared: &[&Input], subject: &mut Subject) {
    let existing = || compared.iter().filter_map(|input| Some((input.files()?, &input.label)));

    let mut unchanged = Vec::new();
    for file in proposed.broken() {
        let text = proposed.text(&file.name);
        let is_same = |old: &FileSet| old.is_broken(&file.name) && old.text(&file.name) == text;
        if text.is_some() && existing().any(|(old, _)| is_same(old)) {
            unchanged.push(file);
        } else {
            subject.add_errors(file.errors.iter().cloned());
        }
    }
    let mut add_note = |files: &[&BrokenFile], versions: &str, help: &str| {
        let Some(first) = files.first() else { return };
        let names = wording::list(files.iter().map(|file| &*file.name));
        let text = format!("not compared, because of errors in {versions}: {names}");
        let location = first.errors.first().and_then(|error| error.location.clone());
        subject.notes.push(Note { help: Some(help.to_owned()), location, ..Note::about_run(text) });
    };
    add_note(
        &unchanged,
        "both versions",
        "correct the errors, or ignore this if nobody compiles these files",
    );
    let mut errors = Vec::new();
    let mut skips_files = false;
    for (old, label) in existing() {
        let (sources, others): (Vec<_>, Vec<_>) =
            old.broken().iter().partition(|file| old.text(&file.name).is_some());
        errors.extend(others.into_iter().flat_map(|file| file.errors.iter().cloned()));
        let corrected: Vec<&BrokenFile> =
            sources.into_iter().filter(|file| !proposed.is_broken(&file.name)).collect();
        let help = "to find breaks in them, compare with the last version without errors: `--against`";
        skips_files |= !corrected.is_empty();
        add_note(&corrected, &version_name(label, None), help);
    }
    subject.skips_files = skips_files;
    subject.add_errors(errors);
}

/// Compares an existing and a proposed version in all directions of a strategy. `later` is the proposed version if a whole
/// history is checked.
pub(super) fn compare(
    [existing, proposed]: [&FileSet; 2],
    packages: &PackageHistory,
    version: &Version,
    later: Option<&Version>,
    strategy: Strategy,
    collector: &mut Collector,
) -> Matches {
    let pools = [existing, proposed].map(FileSet::pool);
    let matches = Matches::new(existing, proposed, packages);
    if matches.is_incomplete {
        let message = "too many moved or renamed declarations have the same name, so some were not compared";
        let error = InputError::new("too-many-names", &collector.subject.proposed, message);
        collector.subject.add_errors([error.help("check one directory at a time")]);
    }
    let Subject { contract, encoding, .. } = collector.subject;
    // Files without messages are made for others to import, so their enums count even if no field here uses them.
    let mut has_messages = vec![false; pools[1].files.len()];
    pools[1].messages.iter().for_each(|message| has_messages[message.file.0 as usize] = true);
    let is_shared = |pair: &&[EnumId; 2]| !has_messages[pools[1][pair[1]].file.0 as usize];
    let shared_enums: Vec<[EnumId; 2]> = matches.enums.iter().filter(is_shared).copied().collect();
    let read = |direction: Direction| {
        let [writer, reader] = direction.existing_first(pools);
        let reverse = |start: &Start| if direction == Direction::Forward { start.reversed() } else { *start };
        let starts: Vec<Start> = matches.starts.iter().chain(&matches.renamed).map(reverse).collect();
        let enums: Vec<_> = shared_enums.iter().map(|pair| direction.existing_first(*pair)).collect();
        can_read_files([writer, reader], &starts, &enums, contract, encoding)
    };
    collector.subject.adds_methods |= adds_methods(existing, proposed);
    let are_large = matches.starts.len() > 1_000;
    let is_identical = existing.is_identical(proposed);
    let mut readings = match *strategy.directions() {
        _ if is_identical => strategy.directions().iter().map(|_| Reading::default()).collect(),
        [one, other] => <[_; 2]>::from(parallel::join(are_large, || read(one), || read(other))).into(),
        ref directions => directions.iter().map(|direction| read(*direction)).collect::<Vec<_>>(),
    };
    let mut services = changed_services([pools[0], pools[1]], &matches);
    services.retain(|it| !is_removed_test(it, pools[0]));
    for (direction, reading) in strategy.directions().iter().zip(&mut readings) {
        let sides = direction.existing_first([existing, proposed]);
        reading.violations.retain(|it| it.replaced.is_some() || !is_built_in(it, sides));
        // Old clients fail in both directions: they send requests, and read responses.
        let reverse = |it: Violation| if *direction == Direction::Forward { it.reversed() } else { it };
        reading.violations.extend(services.iter().cloned().map(reverse));
        if let Some(first) = reading.violations.first().filter(|_| are_large) {
            // Finding the first position in a file takes the longest.
            let [old, new] = direction.existing_first(first.declarations);
            parallel::join(true, || existing.locate(old?), || proposed.locate(new?));
        }
    }
    let schemas = Schemas {
        pools,
        locate: [&|element: ElementId| existing.locate(element), &|element| proposed.locate(element)],
    };
    for (&direction, reading) in strategy.directions().iter().zip(readings) {
        let comparison = Comparison {
            proposed: later.cloned(),
            identical: is_identical,
            ..Comparison::new(version.clone(), direction)
        };
        collector.add(comparison, reading, strategy, schemas);
    }
    matches
}

/// Whether the proposed files have a method that the existing ones lack.
fn adds_methods(existing: &FileSet, proposed: &FileSet) -> bool {
    fn methods(service: &Service) -> impl Iterator<Item = (&str, &str)> {
        service.methods.iter().map(|method| (&*service.name, &*method.name))
    }
    let known: HashSet<_> = existing.pool().services.iter().flat_map(methods).collect();
    let pool = proposed.pool();
    let is_compared = |it: &&Service| proposed.is_own(it.file) && !existing.is_skipped(&pool[it.file].name);
    pool.services.iter().filter(is_compared).flat_map(methods).any(|method| !known.contains(&method))
}

/// Whether a violation is about a service that was deleted together with its test or third-party file.
fn is_removed_test(violation: &Violation, existing: &Pool) -> bool {
    let [Some(old), None] = violation.declarations else { return false };
    let file = &existing[existing.file(old)];
    is_test_or_third_party(&file.name, &file.package)
}

/// Whether a violation is in a built-in file, whose version may differ from the copy in the repository. `sides` are the writer and
/// the reader.
fn is_built_in(violation: &Violation, sides: [&FileSet; 2]) -> bool {
    sides.into_iter().zip(violation.declarations).any(|(files, element)| {
        let file = element.map(|element| files.pool().file(element));
        file.is_some_and(|file| !files.is_own(file) && &*files.pool()[file].package == "google.protobuf")
    })
}

/// The paths of imported files with services or messages that are not compared, because the input does not use them. These may
/// also be declarations that only the latest version has.
pub fn partly_compared(proposed: &FileSet, latest: Option<&FileSet>) -> Vec<String> {
    let names: HashSet<&str> =
        latest.into_iter().chain([proposed]).flat_map(with_unused_declarations).collect();
    let files = (0..).map(FileId).zip(&proposed.pool().files);
    let found = files.filter(|(id, file)| !proposed.is_own(*id) && names.contains(&*file.name));
    let paths = found.filter_map(|(id, file)| {
        proposed.path(id).filter(|path| !is_test_or_third_party(path, &file.package))
    });
    paths.map(str::to_owned).collect()
}

/// The names of files with services, or with messages that the input does not use.
fn with_unused_declarations(files: &FileSet) -> Vec<&str> {
    let pool = &**files.pool();
    let methods = pool.services.iter().filter(|it| files.is_own(it.file)).flat_map(|it| &it.methods);
    let own = pool.message_ids().filter(|id| files.is_own(pool[*id].file));
    let starts: Vec<_> = own.chain(methods.flat_map(|it| [it.request, it.response])).collect();
    let used: HashSet<_> = Scan::of(pool, &starts).messages.into_iter().collect();
    let unused = pool.message_ids().filter(|id| !used.contains(id)).map(|id| pool[id].file);
    unused.chain(pool.services.iter().map(|it| it.file)).map(|id| &*pool[id].name).collect()
}

/// Sorts findings by file and line.
pub(super) fn sort_by_location(findings: &mut [Finding]) {
    findings.sort_by(|one, other| {
        let key = |it: &Finding| it.location.as_ref().map(|at| (at.file.clone(), at.line, at.column));
        key(one).cmp(&key(other))
    });
}
