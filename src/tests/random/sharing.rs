//! The shortcuts of a long history change no result: shared shapes, lasting refusals, and partial diffs.

use std::collections::BTreeSet;

use itertools::Itertools;
use strum::VariantArray as _;

use super::{Random, is_small_sample, repeat, sample};
use crate::lang::protobuf::rules::validation_tightened;
use crate::{
    AuditReport, Cell, Format, Impact, Level, Profile, Source, Strategy, Subject, Verdict, audit,
};

const SCALARS: [&str; 4] = ["int32", "int64", "string", "bytes"];
const LABELS: [&str; 4] = ["", "", "repeated", "optional"];
const OPTIONS: [&str; 9] = [
    "",
    "",
    "",
    "[(google.api.field_behavior) = REQUIRED]",
    "[(google.api.field_behavior) = OUTPUT_ONLY]",
    CUSTOM_KEY,
    "[deprecated = true]",
    "[(unit) = 1]",
    "[(unit) = 2]",
];

/// Stands for a JSON name. Of a message's fields, only the first with this option gets it.
const CUSTOM_KEY: &str = "[json_name = 'key']";

/// Types in `base.proto`, and in `top.proto`, which imports that.
#[derive(Clone)]
struct Model {
    packages: [&'static str; 2],
    /// The directory of `base.proto`.
    directory: &'static str,
    /// Whether enums are closed, and fields can be required.
    is_proto2: bool,
    has_route: bool,
    types: Vec<Type>,
    next_name: usize,
}

#[derive(Clone)]
struct Type {
    name: usize,
    /// The first name. It keeps the values of different enums apart.
    id: usize,
    /// An index into [`Model::packages`].
    file: usize,
    is_enum: bool,
    members: Vec<Member>,
    /// The numbers of the removed members.
    freed: Vec<usize>,
}

#[derive(Clone)]
struct Member {
    name: usize,
    /// Names that only differ in this are spellings of one another.
    prefix: &'static str,
    number: usize,
    /// An index into [`Model::types`], which can be the member's own type. Any higher one stands for a scalar.
    used: usize,
    /// An index into [`LABELS`]. The three after them stand for a map, a oneof of its own, and a shared oneof.
    form: usize,
    option: &'static str,
}

impl Model {
    fn new(random: &mut Random) -> Self {
        let mut model = Self {
            packages: ["base", "top"],
            directory: "",
            is_proto2: random.below(4) == 0,
            has_route: random.below(4) == 0,
            types: Vec::new(),
            next_name: 0,
        };
        for _ in 0..3 + random.below(4) {
            model.add_type(random);
        }
        model
    }

    fn name(&mut self) -> usize {
        self.next_name += 1;
        self.next_name
    }

    fn member(&mut self, random: &mut Random) -> Member {
        let name = self.name();
        Member {
            name,
            prefix: "m",
            number: name,
            used: random.below(12),
            form: random.below(LABELS.len() + 3),
            option: random.pick::<&str>(&OPTIONS),
        }
    }

    fn add_type(&mut self, random: &mut Random) {
        let name = self.name();
        let added = Type {
            name,
            id: name,
            freed: Vec::new(),
            file: random.below(2),
            is_enum: random.below(4) == 0,
            members: (0..=random.below(5)).map(|_| self.member(random)).collect(),
        };
        self.types.push(added);
    }

    /// Changes one attribute, so that a shape that left it out would hide the change.
    fn edit(&mut self, random: &mut Random) {
        let (other, index) = (self.member(random), random.below(self.types.len()));
        let edited = &mut self.types[index];
        let at = random.below(edited.members.len());
        // An earlier version may have used this name or number, for this member or another one.
        let used = 1 + random.below(other.name);
        let is_free = |member: &Member| member.name != used && member.number != used;
        let is_unused = edited.members.iter().all(is_free);
        match random.below(25) {
            0 | 1 => edited.name = other.name,
            2 => edited.file = 1 - edited.file,
            3 => self.packages[edited.file] = random.pick::<&str>(&["base", "top", "shop"]),
            4 => edited.members[at].name = other.name,
            5 => edited.members[at].number = other.number,
            6 => edited.members[at].used = other.used,
            7 => edited.members[at].form = other.form,
            8 => edited.members[at].option = other.option,
            9 => edited.is_enum = !edited.is_enum,
            10 | 16 if edited.members.len() > 1 => {
                edited.freed.push(edited.members.remove(at).number);
            }
            11 => self.add_type(random),
            12 => self.directory = random.pick::<&str>(&["", "api/"]),
            13 => edited.members[at].prefix = random.pick::<&str>(&["m", "M", "m_"]),
            14 if is_unused => edited.members[at].number = used,
            15 if is_unused => edited.members[at].name = used,
            17 => {
                edited.members[at] = Member {
                    option: edited.members[at].option,
                    ..other
                }
            }
            18 => {
                // In an enum, this is an alias.
                let number = if edited.is_enum {
                    edited.members[at].number
                } else {
                    other.number
                };
                edited.members.insert(at, Member { number, ..other });
            }
            19 => edited.members.swap(0, at),
            20 => {
                edited.members[at].prefix = "M";
                edited.members[at].number = other.number;
            }
            21..=23 => {
                let number = edited.freed.pop().unwrap_or(other.number);
                edited.members.push(Member { number, ..other });
            }
            _ => edited.members.push(other),
        }
    }

    fn full_name(&self, declared: &Type) -> String {
        format!(".{}.T{}", self.packages[declared.file], declared.name)
    }

    fn member_text(&self, owner: &Type, member: &Member) -> String {
        let Member {
            prefix,
            name,
            number,
            ..
        } = member;
        let used = match self.types.get(member.used) {
            Some(used) if used.file <= owner.file => self.full_name(used),
            _ => SCALARS[member.used % SCALARS.len()].to_owned(),
        };
        let first_with_key = owner
            .members
            .iter()
            .find(|other| other.option == CUSTOM_KEY);
        let has_key = !owner.is_enum && first_with_key.is_some_and(|first| first.name == *name);
        let option = if member.option == CUSTOM_KEY && !has_key {
            ""
        } else {
            member.option
        };
        let rest = format!("{prefix}{name} = {number} {option};");
        match LABELS.get(member.form) {
            _ if owner.is_enum => format!("T{}_{rest}", owner.id),
            Some(&"") if self.is_proto2 => {
                let label = if member.form == 0 {
                    "required"
                } else {
                    "optional"
                };
                format!("{label} {used} {rest}")
            }
            Some(label) => format!("{label} {used} {rest}"),
            None if member.form == LABELS.len() => format!("map<string, {used}> {rest}"),
            None if member.form == LABELS.len() + 1 => format!("oneof o{name} {{ {used} {rest} }}"),
            None => format!("{used} {rest}"),
        }
    }

    fn type_text(&self, declared: &Type) -> String {
        let Type { name, members, .. } = declared;
        let text_of = |members: Vec<&Member>| {
            let mut texts = members
                .iter()
                .map(|member| self.member_text(declared, member));
            texts.join("\n")
        };
        if declared.is_enum {
            let has_alias = !members.iter().map(|member| member.number).all_unique();
            let option = if has_alias {
                "option allow_alias = true;"
            } else {
                ""
            };
            let values = text_of(members.iter().collect());
            return format!("enum T{name} {{ {option} T{name}_UNSET = 0; {values} }}");
        }

        // The aliases of a former enum cannot be fields.
        let fields = members.iter().unique_by(|member| member.number);
        let (shared, others): (Vec<_>, _) =
            fields.partition(|member| member.form == LABELS.len() + 2);
        let oneof = if shared.is_empty() {
            String::new()
        } else {
            format!("oneof shared {{ {} }}", text_of(shared))
        };
        format!("message T{name} {{ {} {oneof} }}", text_of(others))
    }

    fn text(&self, file: usize) -> String {
        let syntax = if self.is_proto2 { "proto2" } else { "proto3" };
        let mut lines = vec![format!(
            "syntax = '{syntax}'; package {};",
            self.packages[file]
        )];
        let in_file = self.types.iter().filter(|declared| declared.file == file);
        lines.extend(in_file.map(|declared| self.type_text(declared)));
        if file == 1 {
            lines.push(format!(
                "import '{}base.proto'; message Query {{}}",
                self.directory
            ));
            let mut messages = self.types.iter().filter(|declared| !declared.is_enum);
            if let Some(response) = messages.next() {
                let request = messages.next().unwrap_or(response);
                // The path names a field for good, so that the route breaks if that is removed.
                let route = format!(
                    "option (google.api.http) = {{ get: '/v1/{{m{}}}' }};",
                    request.id + 1
                );
                let route = if self.has_route { &route } else { "" };
                let [request, response] = [request, response].map(|used| self.full_name(used));
                lines.push(format!(
                    "service Api {{ rpc Get(Query) returns ({response}); rpc Put({request}) returns (Query) {{ {route} }} }}"
                ));
            }
        }
        lines.join("\n")
    }

    fn source(&self, name: &str) -> Source {
        let base = format!("{}base.proto", self.directory);
        Source::directory(name, [(&*base, self.text(0)), ("top.proto", self.text(1))])
    }
}

fn history(random: &mut Random, length: usize) -> Vec<Source> {
    let mut model = Model::new(random);
    let mut versions = Vec::new();
    for index in 0..length {
        versions.push(model.source(&format!("v{index}")));
        for _ in 0..=random.below(3) {
            model.edit(random);
        }
    }
    versions
}

/// The verdict and the impact of a cell, and whether it is about calls.
type CellFacts = (Verdict, Option<Impact>, bool);

fn cell_facts(report: &AuditReport) -> Vec<CellFacts> {
    let facts = |cell: Cell| (cell.verdict, cell.impact, cell.is_about_calls);
    cells(report).into_iter().map(facts).collect()
}

fn cells(report: &AuditReport) -> Vec<Cell> {
    let matrix = report.histories[0].matrix.as_ref().expect("a matrix");
    matrix.cells.iter().flatten().flatten().copied().collect()
}

/// The rule of a finding, and what it says.
type Reported = (&'static str, String);

/// Returns the findings of an audit, and the two cells of its last two versions.
fn last_step(subject: &Subject, versions: &[Source]) -> (Vec<Reported>, String) {
    let mut subject = subject.clone();
    subject.inputs.against = versions.to_vec();
    let report = audit(&subject);
    let findings = report.findings().map(|finding| {
        let facts = (
            &finding.description.message,
            finding.level,
            &finding.changes,
        );
        (finding.rule.id, format!("{facts:?}"))
    });
    let cells = &report.histories[0].matrix.as_ref().expect("a matrix").cells;
    let (old, new) = (versions.len() - 2, versions.len() - 1);
    let cells = [cells[old][new], cells[new][old]]
        .map(|cell| cell.map(|cell| (cell.verdict, cell.impact, cell.rule.map(|rule| rule.id))));
    (findings.collect(), format!("{cells:?}"))
}

#[test]
fn shared_results_equal_unshared_ones() {
    let mut rules = BTreeSet::new();
    repeat(sample(1_000), |random| {
        let old = Model::new(random);
        let mut new = old.clone();
        for _ in 0..=random.below(4) {
            new.edit(random);
        }
        let subject = Subject {
            strategy: Some(Strategy::Full),
            profile: Some(*random.pick(&[Profile::Standard, Profile::Api])),
            ..Subject::default()
        };

        // Only a history of more than two versions finds shapes. A repeated version adds no findings.
        let versions = [old.source("v0"), old.source("v1"), new.source("v2")];
        let unshared = last_step(&subject, &versions[1..]);
        assert_eq!(last_step(&subject, &versions), unshared);
        rules.extend(unshared.0.into_iter().map(|(rule, _)| rule));
    });
    for rule in [
        "TYPE_CHANGED",
        "PACKAGE_RENAMED",
        "MESSAGE_REMOVED",
        "GENERATED_CODE_CHANGED",
    ] {
        assert!(
            is_small_sample() || rules.contains(rule),
            "{rule}: {rules:?}"
        );
    }
}

#[test]
fn a_lasting_refusal_gives_the_cells_of_a_comparison() {
    let mut skipped = 0;
    repeat(sample(300), |random| {
        let mut subject = Subject {
            profile: Some(*random.pick(Profile::VARIANTS)),
            ..Subject::default()
        };
        subject.inputs.against = history(random, 12);

        // A cell that lists its causes is always compared.
        let explained = Subject {
            explained_versions: usize::MAX,
            ..subject.clone()
        };
        let reports = [&subject, &explained].map(audit);
        assert_eq!(cell_facts(&reports[0]), cell_facts(&reports[1]));
        assert_eq!(
            reports[0].render(Format::Json),
            reports[1].render(Format::Json)
        );

        // Only a cell without a comparison can name another of its rules.
        skipped += usize::from(cells(&reports[0]) != cells(&reports[1]));
    });
    assert!(is_small_sample() || skipped > 0);
}

/// A cell only shows its worst cause, so short histories are needed to see each harm on its own.
#[test]
fn a_partial_diff_has_all_violations() {
    let mut rules = BTreeSet::new();
    repeat(sample(1_500), |random| {
        let mut subject = Subject {
            strategy: Some(*random.pick(&[Strategy::FullTransitive, Strategy::BackwardTransitive])),
            profile: Some(*random.pick(&[Profile::Standard, Profile::Wire, Profile::Json])),
            ..Subject::default()
        };
        subject.inputs.against = history(random, 4);

        // An error that is not about reading needs the whole diff. No model has the constraints for this one.
        let unfocused = Subject {
            levels: vec![(&validation_tightened::RULE, Level::Error)],
            ..subject.clone()
        };
        let reports = [&subject, &unfocused].map(audit);
        assert_eq!(cell_facts(&reports[0]), cell_facts(&reports[1]));
        assert_eq!(
            reports[0].render(Format::Json),
            reports[1].render(Format::Json)
        );

        // Without a transitive strategy, distant pairs are compared for their cells alone.
        if subject.strategy == Some(Strategy::FullTransitive) {
            subject.strategy = Some(Strategy::Full);
            assert_eq!(cell_facts(&audit(&subject)), cell_facts(&reports[1]));
        }

        let cells = cells(&reports[0]);
        assert!(cells.iter().all(|cell| cell.verdict != Verdict::Invalid));
        rules.extend(cells.iter().filter_map(|cell| Some(cell.rule?.id)));
    });
    for rule in [
        "ENUM_VALUE_NOT_READABLE",
        "ENUM_VALUE_RENUMBERED",
        "FIELD_BEHAVIOR_CHANGED",
        "FIELD_NUMBER_CHANGED",
        "HTTP_ROUTE_CHANGED",
        "JSON_ENUM_VALUE_RENAMED",
        "JSON_FORM_CHANGED",
        "NUMBER_REUSED",
        "ONEOF_CONFLICT",
        "REQUIRED_FIELD_NOT_GUARANTEED",
    ] {
        assert!(
            is_small_sample() || rules.contains(rule),
            "{rule}: {rules:?}"
        );
    }
}
