//! `protoward explain`: lists the rules or shows one rule's page. Also resolves buf rule names and
//! pasted error messages to the matching rule.

use anyhow::bail;

use crate::model::{Choice, Rule, Strategy};
use crate::output::{Style, explain};
use crate::settings::BufRule;
use crate::{pip246, wording};

/// Maps phrases in registry errors to rules, for errors without a rule name. The first match wins.
const ERROR_PHRASES: [(&str, &str); 16] = [
    // Pulsar
    ("root message isn't allow change", "ROOT_MESSAGE_CHANGED"),
    (
        "Invalid schema definition data",
        "SCHEMA_RECONSTRUCTION_FAILED",
    ),
    ("Avro schema typed", "SCHEMA_RECONSTRUCTION_FAILED"),
    ("exists schema type", "REGISTRY_REJECTS"),
    ("are different schema type", "REGISTRY_REJECTS"),
    ("does not have schema to check", "REGISTRY_REJECTS"),
    ("active topic with empty(BYTES)", "REGISTRY_REJECTS"),
    ("auto updating is disabled", "REGISTRY_REJECTS"),
    // Confluent
    ("READER_FIELD_MISSING_DEFAULT_VALUE", "AVRO_DEFAULT_MISSING"),
    ("MISSING_UNION_BRANCH", "AVRO_UNION_NOT_READABLE"),
    ("MISSING_ENUM_SYMBOLS", "AVRO_VALUE_NOT_READABLE"),
    ("TYPE_MISMATCH", "AVRO_TYPE_NOT_READABLE"),
    ("FIELD_KIND_CHANGED", "TYPE_CHANGED"),
    ("FIELD_SCALAR_KIND_CHANGED", "TYPE_CHANGED"),
    ("errorType", "REGISTRY_REJECTS"),
    ("incompatible with an earlier schema", "REGISTRY_REJECTS"),
];

/// Phrases in Pulsar's error for Avro schemas, which gives no reason.
const AVRO_PHRASES: [&str; 2] = ["Unable to read schema", "SchemaValidationException"];

const AVRO_CAUSES: &str = "\
For Avro schemas, the broker does not say which field it rejects. The usual causes are
AVRO_DEFAULT_MISSING, AVRO_TYPE_NOT_READABLE and AVRO_UNION_NOT_READABLE. To find the field, run:

    protoward check SCHEMA.avsc --against pulsar:TENANT/NAMESPACE/TOPIC
";

/// Returns the page for a rule, a strategy or a pasted error, or the list of rules if `query` is empty.
pub fn run(query: &str, style: Style) -> anyhow::Result<String> {
    if query.is_empty() {
        return Ok(explain::list(style));
    }
    if query
        .replace(['-', '_', ' '], "")
        .eq_ignore_ascii_case("pip246")
    {
        return Ok(explain::document(pip246::PAGE, style));
    }
    // `ALWAYS_INCOMPATIBLE` is also a rule.
    if let (Ok(strategy), Err(_)) = (Strategy::named(query), Rule::named(query)) {
        return Ok(explain::strategy(strategy, style));
    }
    if let Some(rule) = BufRule::named(query) {
        return Ok(explain_buf_rule(rule, style));
    }

    // Match Pulsar's Avro error first. It quotes both schemas, so a symbol such as `ADDED` could be
    // mistaken for a rule name.
    if AVRO_PHRASES.iter().any(|phrase| query.contains(phrase)) {
        return Ok(AVRO_CAUSES.to_owned());
    }

    let rule = match rule_in_error(query) {
        Some(rule) => rule,
        None if query.contains(' ') || query.contains("IncompatibleSchema") => bail!(
            "no rule matches this text; to find out why a broker rejects a schema, run \
             `protoward check SCHEMA --against pulsar:TENANT/NAMESPACE/TOPIC`"
        ),
        None => Rule::named(query)?,
    };
    Ok(explain::page(rule, style))
}

/// Finds the rule for a registry error or a line of our own output.
fn rule_in_error(text: &str) -> Option<&'static Rule> {
    if let Some((_, id)) = ERROR_PHRASES
        .iter()
        .find(|(phrase, _)| text.contains(phrase))
    {
        return Rule::named(id).ok();
    }
    text.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_')
        .find_map(|word| Rule::all().find(|rule| rule.id == word))
}

/// Lists our counterparts of a buf rule and shows the page for the closest match.
fn explain_buf_rule(rule: BufRule, style: Style) -> String {
    let id = rule.id;
    let Some(closest) = rule.our_rules().next() else {
        return format!("buf's `{id}` has no counterpart: such changes are not reported.\n");
    };

    let counterparts = wording::list(rule.our_rules().map(|ours| ours.id));
    let page = explain::page(closest, style);
    format!("buf's `{id}` corresponds to {counterparts}.\n\n{page}")
}
