//! The valid options for each kind of declaration, and random values for them.
//!
//! Explicit defaults such as `deprecated = false` are omitted, since they change the descriptor but
//! not its meaning.

use std::collections::BTreeMap;

use super::schema::{Field, Schema, Scope, Shape, Syntax, TypeKind, ValueType};
use crate::support::random::Random;

/// The options of a declaration, by name.
pub(super) type Options = BTreeMap<String, OptionValue>;

#[derive(Clone)]
pub(super) enum OptionValue {
    Word(&'static str),
    Number(usize),
    Text(&'static str),
    /// The values of a repeated field.
    List(Vec<OptionValue>),
    Message(Options),
}

/// An option that a declaration can have.
pub(super) struct OptionChoice {
    pub name: String,
    values: ValueChoice,
}

#[derive(Clone, Copy)]
enum ValueChoice {
    Words(&'static [&'static str]),
    Number,
    Text,
    ListOfWords(&'static [&'static str]),
    /// A `custom.Rule`.
    Rule,
    /// A `google.api.HttpRule`.
    Route,
}

use ValueChoice::{ListOfWords, Number, Route, Rule, Text, Words};

const TRUE: ValueChoice = Words(&["true"]);
const TEXTS: [&str; 3] = ["first", "second", "third"];

/// Sets or removes one of the options that a declaration can have.
pub(super) fn change_one(options: &mut Options, choices: &[OptionChoice], random: &mut Random) {
    // Most options are unset, so a uniform choice would almost always add one.
    let mut candidates: Vec<_> = choices.iter().collect();
    if random.below(2) == 0 {
        candidates.retain(|choice| options.contains_key(&choice.name));
    }
    let choice = match candidates[..] {
        [] => random.pick(choices),
        _ => *random.pick(&candidates),
    };

    let had_value = options.remove(&choice.name).is_some();
    if !had_value || random.below(2) == 0 {
        options.insert(choice.name.clone(), random_value(choice.values, random));
    }
}

/// Returns a few options, or none.
pub(super) fn random_options(choices: &[OptionChoice], random: &mut Random) -> Options {
    let mut options = Options::new();
    for _ in 0..*random.pick(&[0, 0, 1, 2]) {
        let choice = random.pick(choices);
        options.insert(choice.name.clone(), random_value(choice.values, random));
    }
    options
}

fn random_value(choice: ValueChoice, random: &mut Random) -> OptionValue {
    match choice {
        Words(words) => OptionValue::Word(random.pick::<&str>(words)),
        Number => OptionValue::Number(10 + random.below(3)),
        Text => OptionValue::Text(random.pick::<&str>(&TEXTS)),
        ListOfWords(words) => {
            let items = (0..=random.below(2)).map(|_| random_value(Words(words), random));
            OptionValue::List(items.collect())
        }
        Rule => {
            let fields = [
                ("limit", Number),
                ("title", Text),
                ("levels", ListOfWords(&["LOW", "HIGH"])),
                ("inner", Rule),
            ];
            let mut rule = Options::new();
            for _ in 0..=random.below(3) {
                let (name, values) = *random.pick(&fields);
                rule.insert(name.to_owned(), random_value(values, random));
            }
            OptionValue::Message(rule)
        }
        Route => {
            let method = *random.pick(&["get", "post"]);
            let path = *random.pick(&["/orders/all", "/orders/*", "/orders/**"]);
            OptionValue::Message([(method.to_owned(), OptionValue::Text(path))].into())
        }
    }
}

/// Collects the options that one declaration can have.
struct Choices(Vec<OptionChoice>);

impl Choices {
    /// Starts with the custom options for one kind of declaration.
    fn custom(kind: &str) -> Self {
        let mut choices = Self(Vec::new());
        choices.add(&format!("(custom.{kind}_title)"), Text);
        choices.add(&format!("(custom.{kind}_rule)"), Rule);
        choices.add(
            &format!("(custom.{kind}_levels)"),
            ListOfWords(&["LOW", "HIGH"]),
        );
        choices
    }

    fn add(&mut self, name: &str, values: ValueChoice) {
        let name = name.to_owned();
        self.0.push(OptionChoice { name, values });
    }

    /// Returns the choices, except the features that a declaration in this scope inherits.
    fn not_inherited(mut self, schema: &Schema, scope: Scope) -> Vec<OptionChoice> {
        let outer = match scope {
            Scope::File(file) => &schema.files[file].options,
            Scope::Message(parent) => &schema.types[parent].options,
        };
        self.0.retain(|choice| {
            !choice.name.starts_with("features.") || !outer.contains_key(&choice.name)
        });
        match scope {
            Scope::File(_) => self.0,
            Scope::Message(parent) => self.not_inherited(schema, schema.types[parent].scope),
        }
    }
}

pub(super) fn for_file(syntax: Syntax) -> Vec<OptionChoice> {
    let mut choices = Choices::custom("file");
    choices.add("deprecated", TRUE);
    choices.add("go_package", Text);
    choices.add("java_package", Text);
    choices.add("objc_class_prefix", Text);
    choices.add("optimize_for", Words(&["CODE_SIZE"]));
    if syntax.is_edition() {
        choices.add("features.field_presence", Words(&["IMPLICIT"]));
        choices.add("features.enum_type", Words(&["CLOSED"]));
        choices.add("features.repeated_field_encoding", Words(&["EXPANDED"]));
        choices.add("features.utf8_validation", Words(&["NONE"]));
        choices.add("features.message_encoding", Words(&["DELIMITED"]));
        choices.add("features.json_format", Words(&["LEGACY_BEST_EFFORT"]));
        choices.add("features.(pb.go).api_level", Words(&["API_HYBRID"]));
    } else {
        choices.add("java_multiple_files", TRUE);
    }
    if syntax == Syntax::Edition2024 {
        choices.add("features.enforce_naming_style", Words(&["STYLE_LEGACY"]));
        choices.add("features.default_symbol_visibility", Words(&["EXPORT_ALL"]));
    }
    choices.0
}

pub(super) fn for_type(schema: &Schema, index: usize) -> Vec<OptionChoice> {
    let declared = &schema.types[index];
    let syntax = schema.files[schema.file_of(index)].syntax;

    let mut choices = match declared.kind {
        TypeKind::Message => Choices::custom("message"),
        TypeKind::Enum => Choices::custom("enum"),
    };
    choices.add("deprecated", TRUE);
    if declared.kind == TypeKind::Message {
        choices.add("no_standard_descriptor_accessor", TRUE);
    }
    if syntax.is_edition() {
        choices.add("features.json_format", Words(&["LEGACY_BEST_EFFORT"]));
        match declared.kind {
            TypeKind::Message => choices.add("features.(pb.go).api_level", Words(&["API_HYBRID"])),
            TypeKind::Enum => choices.add("features.enum_type", Words(&["CLOSED"])),
        }
    }
    choices.not_inherited(schema, declared.scope)
}

/// Returns the valid options for `field`, which must not currently be in the schema.
pub(super) fn for_field(schema: &Schema, field: &Field) -> Vec<OptionChoice> {
    let file = schema.file_of_field(field);
    let syntax = schema.files[file].syntax;

    let mut choices = Choices::custom("field");
    choices.add("deprecated", TRUE);
    choices.add("debug_redact", TRUE);
    // `OPTIONAL` is omitted because it is the default.
    let behaviors = &["IMMUTABLE", "REQUIRED", "UNORDERED_LIST"];
    choices.add("(google.api.field_behavior)", ListOfWords(behaviors));
    // Allow only one `json_name` per message, to avoid collisions.
    let mut siblings = schema
        .fields
        .iter()
        .filter(|other| other.owner == field.owner);
    let is_json_name_taken = siblings.any(|other| other.options.contains_key("json_name"));
    if field.extension_file.is_none() && !is_json_name_taken {
        choices.add("json_name", Text);
    }

    match (field.shape, field.value_type) {
        (Shape::Map(_), _) | (_, ValueType::Group(_)) => {}
        (_, ValueType::Scalar(scalar)) => add_for_scalar(&mut choices, field, scalar, syntax),
        (_, ValueType::Named(used)) => {
            if schema.types[used].kind == TypeKind::Message && syntax.is_edition() {
                choices.add("features.message_encoding", Words(&["DELIMITED"]));
            }
        }
    }
    choices.not_inherited(schema, Scope::File(file))
}

fn add_for_scalar(choices: &mut Choices, field: &Field, scalar: &str, syntax: Syntax) {
    let is_text = matches!(scalar, "string" | "bytes");
    if field.shape == Shape::Repeated && !is_text {
        match syntax {
            Syntax::Proto2 => choices.add("packed", TRUE),
            Syntax::Proto3 => choices.add("packed", Words(&["false"])),
            _ => choices.add("features.repeated_field_encoding", Words(&["EXPANDED"])),
        }
    }
    if field.shape != Shape::Repeated && syntax != Syntax::Proto3 {
        match scalar {
            "bool" => choices.add("default", TRUE),
            _ if is_text => choices.add("default", Text),
            _ => choices.add("default", Number),
        }
    }
    if scalar == "int64" {
        choices.add("jstype", Words(&["JS_STRING", "JS_NUMBER"]));
    }

    if !syntax.is_edition() {
        return;
    }
    if field.shape == Shape::Plain && field.extension_file.is_none() {
        choices.add(
            "features.field_presence",
            Words(&["IMPLICIT", "LEGACY_REQUIRED"]),
        );
    }
    if scalar == "string" {
        choices.add("features.utf8_validation", Words(&["NONE"]));
    }
    if is_text && field.extension_file.is_none() {
        choices.add("features.(pb.cpp).string_type", Words(&["CORD"]));
    }
}

pub(super) fn for_oneof() -> Vec<OptionChoice> {
    Choices::custom("oneof").0
}

pub(super) fn for_extension_range() -> Vec<OptionChoice> {
    Choices::custom("range").0
}

pub(super) fn for_value() -> Vec<OptionChoice> {
    let mut choices = Choices::custom("value");
    choices.add("deprecated", TRUE);
    choices.add("debug_redact", TRUE);
    choices.0
}

pub(super) fn for_service() -> Vec<OptionChoice> {
    let mut choices = Choices::custom("service");
    choices.add("deprecated", TRUE);
    choices.0
}

pub(super) fn for_method() -> Vec<OptionChoice> {
    let mut choices = Choices::custom("method");
    choices.add("deprecated", TRUE);
    choices.add(
        "idempotency_level",
        Words(&["NO_SIDE_EFFECTS", "IDEMPOTENT"]),
    );
    choices.add("(google.api.http)", Route);
    choices.0
}
