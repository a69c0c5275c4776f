//! With several candidates for a rename, the verdict does not depend on how their names sort.

use std::collections::BTreeSet;

use itertools::Itertools;
use protoward::{Source, Subject, Verdict, check};
use serde_json::json;

use crate::support::random::{Random, repeat, sample};

/// The directories, which also name the packages. Some are closer to each other than others.
const PLACES: [&str; 5] = ["app/aa", "app/mm", "app/zz", "lib/bb", "lib/yy"];

const FIELDS: [&str; 4] = ["label", "level", "limit", "mode"];

/// A type that only one version has.
#[derive(Debug)]
struct Plugin {
    name: &'static str,
    /// The types of the first [`FIELDS`].
    types: Vec<&'static str>,
}

/// Returns the path and text of a plugin in a directory.
type Speller = fn(&Plugin, &str) -> (String, String);

#[test]
fn the_verdict_does_not_depend_on_the_order_of_names() {
    let mut seen = BTreeSet::new();
    repeat(sample(200), |random| {
        let old_count = 2 + random.below(2);
        let plugins = (0..PLACES.len()).map(|_| plugin(random)).collect_vec();
        for spell in [in_protobuf as Speller, in_avro] {
            let mut verdicts = BTreeSet::new();
            for _ in 0..6 {
                let mut places = PLACES;
                places.sort_by_cached_key(|_| random.next());
                let mut old = plugins
                    .iter()
                    .zip(places)
                    .map(|(plugin, place)| spell(plugin, place))
                    .collect_vec();
                let mut new = old.split_off(old_count);

                let kept = Plugin {
                    name: "Kept",
                    types: Vec::new(),
                };
                old.push(spell(&kept, "core"));
                new.push(spell(&kept, "core"));
                let subject = Subject::new(
                    Source::directory("new", new),
                    [Source::directory("old", old)],
                );
                verdicts.insert(check(&subject).verdict());
            }
            assert_eq!(verdicts.len(), 1, "the first {old_count} of {plugins:?}");
            seen.extend(verdicts);
        }
    });
    assert!(seen.is_superset(&[Verdict::Undecided, Verdict::Incompatible].into()));
}

fn plugin(random: &mut Random) -> Plugin {
    let count = 1 + random.below(FIELDS.len());
    Plugin {
        name: random.pick::<&str>(&["Config", "Config", "Options"]),
        types: (0..count)
            .map(|_| *random.pick(&["string", "string", "repeated string", "repeated double"]))
            .collect(),
    }
}

fn in_protobuf(Plugin { name, types }: &Plugin, place: &str) -> (String, String) {
    let package = place.replace('/', ".");
    let fields = types
        .iter()
        .zip(FIELDS)
        .zip(1..)
        .map(|((kind, field), number)| format!("{kind} {field} = {number};"))
        .join(" ");
    let text = format!("syntax = 'proto3'; package {package}; message {name} {{ {fields} }}");
    (format!("{place}/config.proto"), text)
}

fn in_avro(Plugin { name, types }: &Plugin, place: &str) -> (String, String) {
    let namespace = place.replace('/', ".");
    let fields = types
        .iter()
        .zip(FIELDS)
        .map(|(kind, field)| {
            let kind = match kind.strip_prefix("repeated ") {
                Some(items) => json!({ "type": "array", "items": items }),
                None => json!(kind),
            };
            json!({ "name": field, "type": kind })
        })
        .join(", ");
    let text =
        format!(r#"{{"type": "record", "name": "{namespace}.{name}", "fields": [{fields}]}}"#);
    (format!("{place}/config.avsc"), text)
}
