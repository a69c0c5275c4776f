//! Generates the JSON schema of `protoward.toml` from the types of the parent module.

use std::borrow::Cow;

use schemars::generate::SchemaSettings;
use schemars::transform::RecursiveTransform;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde_json::{Map, Value, json};

use super::{NonBlank, RuleName, SUBJECT_KEYS, Settings};
use crate::model::{self, Checker, Level, Operation, Profile, Strategy};
use crate::rules;
use crate::tests::snapshot::snapshot;

/// The `[rules]` table.
pub struct RulesTable;

/// Implements `JsonSchema` with an inline schema for each type.
macro_rules! schemas {
    ($($name:ty => $schema:expr,)*) => {$(
        impl JsonSchema for $name {
            fn inline_schema() -> bool {
                true
            }

            fn schema_name() -> Cow<'static, str> {
                stringify!($name).into()
            }

            fn json_schema(_: &mut SchemaGenerator) -> Schema {
                $schema
            }
        }
    )*};
}

schemas! {
    Profile => names::<Profile>(),
    Strategy => names::<Strategy>(),
    Operation => names::<Operation>(),
    Checker => names::<Checker>(),
    NonBlank => json_schema!({"type": "string", "pattern": "\\S"}),
    RuleName => json_schema!({"enum": rules::all().map(|rule| rule.id).collect::<Vec<_>>()}),
    RulesTable => levels(),
}

/// The canonical spelling of each value. The parser also ignores case and accepts `-` for `_`.
fn names<T: model::Choice>() -> Schema {
    let mut names: Vec<String> = T::listed().map(|value| value.to_string()).collect();
    names.extend(T::listed().filter_map(T::alias).map(str::to_owned));
    json_schema!({"enum": names})
}

fn levels() -> Schema {
    let key = |rule: &model::Rule| {
        let is_undecided = rule.class == model::RuleClass::Undecided;
        let mut levels = if is_undecided {
            json!({"enum": ["error"]})
        } else {
            names::<Level>().to_value()
        };
        levels["description"] = rule.summary.into();
        (rule.id.to_owned(), levels)
    };
    let keys: Map<_, _> = rules::all().map(key).collect();
    json_schema!({"type": "object", "properties": keys, "additionalProperties": false})
}

/// Removes nulls, which TOML does not have, and Rust defaults, which only represent missing keys.
fn without_null(schema: &mut Schema) {
    schema.remove("default");
    if let Some(Value::Array(values)) = schema.get_mut("enum") {
        values.retain(|value| !value.is_null());
    }
    if let Some(types) = schema.get_mut("type").filter(|types| types[1] == "null") {
        *types = types[0].take();
    }
}

#[test]
fn the_published_schema_is_up_to_date() {
    // Draft 7 has the best editor support.
    let settings = SchemaSettings::draft07().with_transform(RecursiveTransform(without_null));
    let mut top = settings
        .into_generator()
        .into_root_schema_for::<Settings>()
        .to_value();
    // `Settings` represents both the top level and a subject.
    let mut keys = top["properties"].as_object().expect("keys").clone();
    keys.remove("subject");
    keys.remove("extends");
    top["properties"]["subject"]["items"] = json!({"type": "object", "properties": keys, "required": ["name"], "additionalProperties": false});
    top["properties"]
        .as_object_mut()
        .expect("keys")
        .retain(|key, _| !SUBJECT_KEYS.contains(&&**key));
    (top["title"], top["description"]) =
        ("protoward.toml".into(), "The settings of protoward.".into());
    snapshot("docs/protoward.schema.json", &format!("{top:#}\n"));
}
