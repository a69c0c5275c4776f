//! Suggests a default for a new field. Only `null` is added automatically: any other value would
//! invent data for old records, so the user has to choose it.

mod zero;

use itertools::Itertools;

use crate::lang::avro::compiler::{
    AvroField, AvroForm, AvroKind, AvroSchema, DefaultChecker, DefaultCriterion,
};
use crate::lang::avro::load::document::AvroDocument;
use crate::lang::avro::readability::{Problem, ProblemKind};
use crate::lang::json;
use crate::model::{Direction, Fix, FixEffect};
use crate::wording;

/// A field in the proposed schema that is missing a required default.
pub struct MissingDefault<'a> {
    schema: &'a AvroSchema,
    document: Option<&'a AvroDocument>,
    field: &'a AvroField,
}

impl<'a> MissingDefault<'a> {
    /// Returns `None` unless `problem` is a missing default. `schema` and `document` belong to the
    /// proposed version.
    pub fn new(
        problem: &Problem,
        schema: &'a AvroSchema,
        document: Option<&'a AvroDocument>,
    ) -> Option<Self> {
        let field = new_field(problem, ProblemKind::MissingDefault, schema)?;
        field.default.is_none().then_some(Self {
            schema,
            document,
            field,
        })
    }

    /// Returns help text with a default to paste, or `None` if the type has no short, neutral value. If the
    /// field had a default in the `latest` version, any other would change how old data is read.
    pub fn help(&self, latest: Option<&AvroField>) -> Option<String> {
        let mut checker = DefaultChecker::new(self.schema, DefaultCriterion::Portable);
        if let Some(dropped) = latest.and_then(|field| field.default.as_ref())
            && checker.is_valid(dropped, self.field.type_id)
        {
            let default = self.syntax(&dropped.value.to_string());
            return Some(format!("restore `{}`", wording::shorten(default)));
        }

        let null = self.syntax("null");
        Some(match self.null_position() {
            Some(0) => format!("add `{null}`"),
            Some(_) => format!("put `null` first in the union, and add `{null}`"),
            None => {
                let value = zero::zero_value(self.schema, self.field.type_id)?;
                let default = self.syntax(&value);
                format!("add a default, such as `{default}`; old records get that value")
            }
        })
    }

    /// Whether every library accepts `null` as the default. Many require a default to match the
    /// first union member.
    pub fn accepts_null(&self) -> bool {
        self.null_position() == Some(0)
    }

    /// Returns the edit that adds `null`, unless the field is in an import or in stored data.
    pub fn fix(&self, effect: FixEffect) -> Option<Fix> {
        let file = self.document?.main();
        let original = file.editable_text()?;
        let insertion = match file.form {
            AvroForm::Idl => in_idl(&original, self.field.offset)?,
            AvroForm::Schema | AvroForm::Protocol => in_json(file.as_str()?, self.field.offset)?,
        };

        Some(Fix {
            title: format!("add `{}`", self.syntax("null")),
            is_complete: effect == FixEffect::RemovesFinding,
            location: file.locate(insertion.offset..insertion.offset),
            offset: insertion.offset,
            parts: vec![insertion.text],
            original,
        })
    }

    fn null_position(&self) -> Option<usize> {
        let mut alternatives = self.schema.alternatives(self.field.type_id);
        alternatives.position(|id| self.schema.types[id].kind.is_null())
    }

    /// Formats a default in the syntax of the file that declares the field.
    fn syntax(&self, value: &str) -> String {
        match self
            .document
            .and_then(|document| document.file_at(self.field.offset))
        {
            Some((file, _)) if file.form == AvroForm::Idl => format!("= {value}"),
            _ => format!("\"default\": {value}"),
        }
    }
}

/// Returns the field of the proposed `schema` that `problem` is about, if the problem is of this `kind`.
fn new_field<'s>(
    problem: &Problem,
    kind: ProblemKind,
    schema: &'s AvroSchema,
) -> Option<&'s AvroField> {
    if problem.kind != kind || problem.direction != Direction::Backward {
        return None;
    }
    let pair = problem.trigger?.field?;
    let record = schema.types.get(pair.records.reader)?;
    record.kind.fields().get(pair.indices.reader?)
}

/// Suggests another order for the union of a new field, if its default matches a later member.
///
/// This keeps the value that the author meant. With `["float", "null"]`, a default of `0.0` in place of
/// `null` would invent a reading for every old record. The exception is a quoted `"null"`, which is a mistake.
pub fn reorder_union(
    problem: &Problem,
    schema: &AvroSchema,
    document: Option<&AvroDocument>,
) -> Option<String> {
    let field = new_field(problem, ProblemKind::UnusableDefault, schema)
        .or_else(|| new_field(problem, ProblemKind::InvalidDefault, schema))?;
    let default = field.default.as_ref()?;
    if matches!(default.value.as_str(), Some("null" | "NULL")) {
        return None;
    }
    let mut checker = DefaultChecker::new(schema, DefaultCriterion::Portable);
    let mut members = schema.alternatives(field.type_id).collect_vec();
    let position = members
        .iter()
        .position(|&member| checker.is_valid(default, member))?;
    members[..=position].rotate_right(1);

    // Writing out any other union would drop a definition or a logical type.
    let mut types = members.iter().map(|&member| &schema.types[member]);
    let is_plain = types.all(|member| {
        matches!(member.kind, AvroKind::Primitive(_))
            && member.properties.is_empty()
            && member.annotations.is_empty()
    });
    let is_idl = document.is_some_and(|document| document.main().form == AvroForm::Idl);
    let names = members
        .iter()
        .map(|&member| schema.describe(member))
        .collect_vec();
    Some(if is_plain && !is_idl {
        format!("put the default's type first: `{names:?}`")
    } else {
        format!("put `{}` first in the union", names[0])
    })
}

/// Validates an edited file without loading its imports, and returns the error, if any.
#[cfg(feature = "cli")]
pub fn objection(path: &std::path::Path, edited: &[u8]) -> Option<String> {
    let error = AvroForm::detect(path, edited).validate(edited).err()?;
    Some(error.message)
}

struct JsonInsertion {
    pub offset: usize,
    pub text: String,
}

/// Inserts the default after the field name that starts at `name_offset`.
fn in_idl(source: &[u8], name_offset: usize) -> Option<JsonInsertion> {
    let mut rest = source.get(name_offset..)?.iter();
    let length = rest.position(|byte| byte.is_ascii_whitespace() || b",;)/".contains(byte))?;
    Some(JsonInsertion {
        offset: name_offset + length,
        text: " = null".to_owned(),
    })
}

/// Appends the default to the object whose `name` value starts at `name_offset`.
fn in_json(source: &str, name_offset: usize) -> Option<JsonInsertion> {
    let (before, rest) = source.split_at_checked(name_offset)?;
    let length = json::end_of_last_member(rest).ok()?;

    let through_key = before.trim_end_matches([' ', '\t', ':']);
    let (before_key, colon) = match through_key.strip_suffix("\"name\"") {
        Some(before_key) => (before_key, &before[through_key.len()..]),
        None => ("", ": "),
    };

    // A comment after the last member has to stay on its line.
    let ends_line = rest[length..]
        .trim_start_matches([' ', '\t'])
        .starts_with(['\r', '\n']);
    let space = match trailing_line_break(before_key) {
        Some(line_break) if ends_line => line_break,
        _ if colon == ":" => "",
        _ => " ",
    };
    Some(JsonInsertion {
        offset: name_offset + length,
        text: format!(",{space}\"default\"{colon}null"),
    })
}

/// Returns the line break and indentation at the end of `text`.
fn trailing_line_break(text: &str) -> Option<&str> {
    let previous = text.trim_end_matches([' ', '\t']).strip_suffix('\n')?;
    let previous = previous.strip_suffix('\r').unwrap_or(previous);
    Some(&text[previous.len()..])
}
