//! The lines that the broker logs when it rejects a schema (contract, section 3).

use itertools::Itertools;

use super::SchemaType;
use super::refusal::Refusal;
use crate::model::{BrokerFacts, Difference, Fingerprint, Strategy};
use crate::wording::cut_utf16;

/// The number and the fingerprint of the version that was compared with.
type Existing = (Option<u64>, Option<Fingerprint>);

/// The longest line, in UTF-16 units.
const MAX_LINE: usize = 2_048;

/// The line for a comparison of native schemas. `version` and `fingerprint` are those of the existing one.
pub fn for_protobuf(difference: &Difference, strategy: Strategy, existing: Existing) -> String {
    let (version, fingerprint) = existing;
    let start = [
        ("strategy", Some(strategy.to_string())),
        (
            "direction",
            difference.direction.map(|direction| direction.to_string()),
        ),
        (
            "existingSchemaSha256",
            fingerprint.map(|fingerprint| fingerprint.to_string()),
        ),
    ];
    with_rule(
        difference,
        version,
        pairs(start.into_iter().chain(facts(&difference.facts))),
    )
}

/// The first line of the message about Avro schemas, which gives no reason.
pub fn for_avro(strategy: Strategy) -> String {
    format!(
        "Error during schema compatibility check with strategy {strategy}: \
         org.apache.avro.SchemaValidationException: Unable to read schema:"
    )
}

/// The line for a refusal. `version` is that of the existing schema, if it is about one.
pub fn for_refusal(refusal: &Refusal, difference: &Difference, version: Option<u64>) -> String {
    match refusal {
        Refusal::AlwaysIncompatible | Refusal::UnknownStrategy => with_rule(
            difference,
            None,
            [format!("strategy={}", difference.element)],
        ),
        Refusal::Invalid(schema_type, _) if *schema_type != SchemaType::PROTOBUF_NATIVE => {
            format!("Invalid schema definition data for {schema_type} schema")
        }
        Refusal::Invalid(_, why) if why.unsupported => {
            with_rule(difference, version, pairs(facts(&difference.facts)))
        }
        Refusal::Invalid(..) => with_rule(
            difference,
            version,
            ["invalid native descriptor".to_owned()],
        ),
        Refusal::Union => "Avro schema typed [UNION] is not supported".to_owned(),
        Refusal::Other(reason) => cut_utf16(&reason.line(), MAX_LINE),
    }
}

fn with_rule(
    found: &Difference,
    version: Option<u64>,
    rest: impl IntoIterator<Item = String>,
) -> String {
    let version = version.map(|version| format!("existingSchemaVersion={version}"));
    cut_utf16(
        &format!(
            "{}: {}",
            found.rule.id,
            version.into_iter().chain(rest).join(", ")
        ),
        MAX_LINE,
    )
}

fn pairs(
    values: impl IntoIterator<Item = (&'static str, Option<String>)>,
) -> impl Iterator<Item = String> {
    values
        .into_iter()
        .filter_map(|(key, value)| Some(format!("{key}={}", value?)))
}

fn facts(facts: &BrokerFacts) -> [(&'static str, Option<String>); 9] {
    let BrokerFacts {
        schema,
        path,
        field,
        writer,
        reader,
        side,
        detail,
        work,
        limit,
    } = facts.clone();
    [
        ("schema", schema.map(|schema| schema.to_string())),
        ("path", path),
        ("field", field.map(|field| field.to_string())),
        ("writer", writer),
        ("reader", reader),
        ("side", side.map(|side| side.to_string())),
        ("detail", detail),
        ("work", work.map(|work| work.to_string())),
        ("limit", limit.map(|limit| limit.to_string())),
    ]
}
