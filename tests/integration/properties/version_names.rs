//! However the versions of a history are named, a break in its last step never passes.
//!
//! Each version adds a field, and the last one retypes the field of its predecessor. So a check that takes any other
//! version for the predecessor only sees an addition.

use crate::support::random::{Random, repeat, sample};
use crate::support::scratch::Scratch;

const PARENTS: [&str; 4] = ["history", "schemas/orders", "api/releases", "v1"];
const PREFIXES: [&str; 8] = [
    "",
    "v",
    "V",
    "order-",
    "order_v",
    "Order.v",
    "shop-api-",
    "version-",
];
/// Each `#` is the position of the version, which passes from 9 to 10.
const NUMBERS: [&str; 8] = [
    "#",
    "00#",
    "1.#",
    "1.#.0",
    "#.0.0",
    "2_#",
    "2024.#",
    "2024-03-#",
];
const SUFFIXES: [&str; 6] = ["", "", "-hotfix", "_final", "-descriptor-set", "-rc1"];

#[derive(Clone, Copy, Debug, PartialEq)]
enum LastStep {
    Add,
    Retype,
    /// Also retypes. The last two versions then share no full name.
    RenameNamespace,
}

#[derive(Debug)]
struct Case {
    extension: &'static str,
    parent: &'static str,
    /// The entries of `parent`, oldest first.
    names: Vec<String>,
    is_directory: bool,
    last_step: LastStep,
}

impl Case {
    fn new(random: &mut Random) -> Self {
        let (prefix, number) = (random.pick(&PREFIXES), random.pick(&NUMBERS));
        let last = 10 + random.below(2);
        let names = (last - 1 - random.below(3)..=last).map(|position| {
            let number = number.replace('#', &position.to_string());
            format!("{prefix}{number}{}", random.pick(&SUFFIXES))
        });
        Self {
            names: names.collect(),
            extension: ["proto", "avsc"][random.below(2)],
            parent: PARENTS[random.below(PARENTS.len())],
            is_directory: random.below(2) == 0,
            last_step: *random.pick(&[LastStep::Add, LastStep::Retype, LastStep::RenameNamespace]),
        }
    }

    fn entry(&self, index: usize) -> String {
        let entry = format!("{}/{}", self.parent, self.names[index]);
        if self.is_directory {
            entry
        } else {
            format!("{entry}.{}", self.extension)
        }
    }

    fn write(&self, scratch: &Scratch, entry: &str, index: usize) {
        let step = if index + 1 == self.names.len() {
            self.last_step
        } else {
            LastStep::Add
        };
        let namespace = if step == LastStep::RenameNamespace {
            "store"
        } else {
            "shop"
        };
        let fields = (0..=index).map(|field| {
            let is_retyped = step != LastStep::Add && field + 1 == index;
            let kind = if is_retyped { "string" } else { "float" };
            match self.extension {
                "proto" => format!("optional {kind} f{field} = {};", field + 1),
                _ => format!(
                    r#"{{"name": "f{field}", "type": ["null", "{kind}"], "default": null}}"#
                ),
            }
        });
        let fields: Vec<_> = fields.collect();
        let text = match self.extension {
            "proto" => format!(
                "package {namespace}; message Order {{ {} }} service Orders {{ rpc Get(Order) returns (Order); }}",
                fields.join(" ")
            ),
            _ => format!(
                r#"{{"type": "record", "name": "{namespace}.Order", "fields": [{}]}}"#,
                fields.join(", ")
            ),
        };
        let inside = if self.is_directory {
            format!("/order.{}", self.extension)
        } else {
            String::new()
        };
        scratch.write(&format!("repo/{entry}{inside}"), &text);
    }

    fn is_harmless(&self) -> bool {
        self.last_step == LastStep::Add
    }
}

#[test]
fn a_break_in_the_last_version_never_passes() {
    repeat(sample(100), |random| {
        let case = Case::new(random);
        let scratch = Scratch::with_repository();
        let verify = |args: &[&str]| {
            let output = scratch.run("repo", args, &[]);
            assert_eq!(
                output.exit == Some(0),
                case.is_harmless(),
                "{case:#?}\n{args:?}\n{}",
                output.text
            );
        };

        let last = case.names.len() - 1;
        for index in 0..last {
            case.write(&scratch, &case.entry(index), index);
        }
        scratch.commit(&[]);
        scratch.git("repo", &["checkout", "-qb", "topic"]);

        // The last version starts outside the history, and is then added to it.
        let next = if case.is_directory {
            "../next".to_owned()
        } else {
            format!("../next.{}", case.extension)
        };
        case.write(&scratch, &next, last);
        verify(&["check", &next, "--against", case.parent]);
        let mut glob: Vec<_> = (0..last).map(|index| case.entry(index)).collect();
        glob.sort();
        let glob: Vec<_> = glob.iter().map(String::as_str).collect();
        verify(&[&["check", &next, "--against"], &glob[..]].concat());

        case.write(&scratch, &case.entry(last), last);
        scratch.commit(&[]);
        verify(&["check"]);
        verify(&["check", case.parent]);
    });
}

/// Names of two versions, oldest first, that form no ordered history.
const IRREGULAR_NAMES: [[&str; 2]; 8] = [
    ["order", "order_v2"],
    ["order", "order-2025-01-15"],
    ["order-value", "order-v3-value"],
    ["12-31-2024", "01-15-2025"],
    ["order-11-2024", "order-01-2025"],
    ["order-dec-2024", "order-jan-2025"],
    ["2024-nov-05", "2024-dec-01"],
    ["v7", "2025-01-15"],
];

#[test]
fn a_break_in_an_irregular_name_never_passes() {
    repeat(sample(100), |random| {
        let case = Case {
            names: random.pick(&IRREGULAR_NAMES).map(str::to_owned).into(),
            ..Case::new(random)
        };
        let scratch = Scratch::with_repository();
        case.write(&scratch, &case.entry(0), 0);
        scratch.commit(&[]);
        scratch.git("repo", &["checkout", "-qb", "topic"]);
        case.write(&scratch, &case.entry(1), 1);
        scratch.commit(&[]);

        let output = scratch.run("repo", &["check"], &[]);
        assert_eq!(
            output.exit == Some(0),
            case.is_harmless(),
            "{case:#?}\n{}",
            output.text
        );
    });
}
