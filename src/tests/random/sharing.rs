//! Two versions get the same result in a history, whose comparisons share the shapes of types, as on their own.

use std::collections::BTreeSet;

use itertools::Itertools;
use strum::VariantArray as _;

use super::{Random, is_small_sample, repeat, sample};
use crate::{Cell, Format, Profile, Source, Strategy, Subject, audit};

const SCALARS: [&str; 4] = ["int32", "int64", "string", "bytes"];
const LABELS: [&str; 4] = ["", "", "repeated", "optional"];
const OPTIONS: [&str; 5] = [
    "",
    "",
    "[deprecated = true]",
    "[(unit) = 1]",
    "[(unit) = 2]",
];

/// Types in `base.proto`, and in `top.proto`, which imports that.
#[derive(Clone)]
struct Model {
    packages: [&'static str; 2],
    types: Vec<Type>,
    next_name: usize,
}

#[derive(Clone)]
struct Type {
    name: usize,
    /// An index into [`Model::packages`].
    file: usize,
    is_enum: bool,
    members: Vec<Member>,
}

#[derive(Clone)]
struct Member {
    name: usize,
    number: usize,
    /// An index into [`Model::types`], which can be the member's own type. Any higher one stands for a scalar.
    used: usize,
    /// An index into [`LABELS`]. The two after them stand for a map and a oneof.
    form: usize,
    option: &'static str,
}

impl Model {
    fn new(random: &mut Random) -> Self {
        let mut model = Self {
            packages: ["base", "top"],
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
            number: name,
            used: random.below(12),
            form: random.below(LABELS.len() + 2),
            option: random.pick::<&str>(&OPTIONS),
        }
    }

    fn add_type(&mut self, random: &mut Random) {
        let added = Type {
            name: self.name(),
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
        match random.below(13) {
            0 | 1 => edited.name = other.name,
            2 => edited.file = 1 - edited.file,
            3 => self.packages[edited.file] = random.pick::<&str>(&["base", "top", "shop"]),
            4 => edited.members[at].name = other.name,
            5 => edited.members[at].number = other.number,
            6 => edited.members[at].used = other.used,
            7 => edited.members[at].form = other.form,
            8 => edited.members[at].option = other.option,
            9 => edited.is_enum = !edited.is_enum,
            10 if edited.members.len() > 1 => _ = edited.members.remove(at),
            11 => self.add_type(random),
            _ => edited.members.push(other),
        }
    }

    fn full_name(&self, declared: &Type) -> String {
        format!(".{}.T{}", self.packages[declared.file], declared.name)
    }

    fn member_text(&self, owner: &Type, member: &Member) -> String {
        let Member { name, number, .. } = member;
        let used = match self.types.get(member.used) {
            Some(used) if used.file <= owner.file => self.full_name(used),
            _ => SCALARS[member.used % SCALARS.len()].to_owned(),
        };
        let rest = format!("m{name} = {number} {};", member.option);
        match LABELS.get(member.form) {
            _ if owner.is_enum => rest,
            Some(label) => format!("{label} {used} {rest}"),
            None if member.form == LABELS.len() => format!("map<string, {used}> {rest}"),
            None => format!("oneof o{name} {{ {used} {rest} }}"),
        }
    }

    fn text(&self, file: usize) -> String {
        let mut lines = vec![format!(
            "syntax = 'proto3'; package {};",
            self.packages[file]
        )];
        for declared in self.types.iter().filter(|declared| declared.file == file) {
            let (name, members) = (declared.name, declared.members.iter());
            let members = members
                .map(|member| self.member_text(declared, member))
                .join("\n");
            lines.push(if declared.is_enum {
                format!("enum T{name} {{ T{name}_UNSET = 0; {members} }}")
            } else {
                format!("message T{name} {{ {members} }}")
            });
        }
        if file == 1 {
            lines.push("import 'base.proto'; message Query {}".to_owned());
            let response = self.types.iter().find(|declared| !declared.is_enum);
            lines.extend(response.map(|response| {
                let name = self.full_name(response);
                format!("service Api {{ rpc Get(Query) returns ({name}); }}")
            }));
        }
        lines.join("\n")
    }

    fn source(&self, name: &str) -> Source {
        Source::directory(
            name,
            [("base.proto", self.text(0)), ("top.proto", self.text(1))],
        )
    }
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
        let mut model = Model::new(random);
        for index in 0..12 {
            subject
                .inputs
                .against
                .push(model.source(&format!("v{index}")));
            for _ in 0..=random.below(3) {
                model.edit(random);
            }
        }

        // A cell that lists its causes is always compared.
        let explained = Subject {
            explained_versions: usize::MAX,
            ..subject.clone()
        };
        let reports = [&subject, &explained].map(audit);
        let [lazy, compared] = reports.each_ref().map(|report| {
            let matrix = report.histories[0].matrix.as_ref().expect("a matrix");
            matrix
                .cells
                .iter()
                .flatten()
                .flatten()
                .copied()
                .collect_vec()
        });
        let facts = |cell: &Cell| (cell.verdict, cell.impact, cell.is_about_calls);
        assert_eq!(
            lazy.iter().map(facts).collect_vec(),
            compared.iter().map(facts).collect_vec()
        );
        assert_eq!(
            reports[0].render(Format::Json),
            reports[1].render(Format::Json)
        );

        // Only a cell without a comparison can name another of its rules.
        skipped += usize::from(lazy != compared);
    });
    assert!(is_small_sample() || skipped > 0);
}
