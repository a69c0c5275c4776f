//! Prints a schema as source, choosing randomly among equivalent spellings: order, comments,
//! quotes, number bases, unused imports and option syntax.

use itertools::Itertools;

use super::options::{OptionValue, Options};
use super::schema::{
    EnumValue, Field, Method, Payload, Reserved, Schema, Scope, Shape, Syntax, TypeKind, ValueType,
    Visibility, indices,
};
use crate::support::random::Random;

pub(super) fn spell_file(schema: &Schema, file: usize, random: &mut Random) -> String {
    let mut speller = Speller {
        schema,
        file,
        syntax: schema.files[file].syntax,
        random,
    };
    speller.file()
}

struct Speller<'s> {
    schema: &'s Schema,
    file: usize,
    syntax: Syntax,
    random: &'s mut Random,
}

/// Declarations.
impl Speller<'_> {
    fn file(&mut self) -> String {
        let schema = self.schema;
        let file = &schema.files[self.file];
        let (keyword, version) = match file.syntax {
            Syntax::Proto2 => ("syntax", "proto2"),
            Syntax::Proto3 => ("syntax", "proto3"),
            Syntax::Edition2023 => ("edition", "2023"),
            Syntax::Edition2024 => ("edition", "2024"),
        };
        let mut lines = vec![
            format!("{keyword} = {};", self.quoted(version)),
            format!("package {};", file.package),
        ];
        lines.extend(self.imports());
        lines.extend(self.option_statements(&file.options));

        let mut declarations = self.types_in(Scope::File(self.file));
        for field in &schema.fields {
            if field.extension_file == Some(self.file) {
                let header = format!("extend {}", self.type_name(field.owner));
                let extension = self.field(field);
                declarations.push(self.block(&header, &[extension]));
            }
        }
        for service in indices(&schema.services, |service| service.file == Some(self.file)) {
            declarations.push(self.service(service));
        }
        self.shuffle(&mut declarations);
        lines.extend(declarations);
        lines.join("\n") + "\n"
    }

    fn imports(&mut self) -> Vec<String> {
        let mut plain = vec!["custom", "google_api"];
        if self.syntax.is_edition() {
            plain.extend([
                "google/protobuf/cpp_features",
                "google/protobuf/go_features",
            ]);
        }
        if self.is_heads() {
            plain.push("google/protobuf/empty");
        }

        let mut imports = Vec::new();
        let schema = self.schema;
        let mut earlier_files = &schema.files[..self.file];
        if let Some((previous, others)) = earlier_files.split_last()
            && schema.files[self.file].has_public_import
        {
            imports.push(format!("import public \"{}.proto\";", previous.name));
            earlier_files = others;
        }
        plain.extend(earlier_files.iter().map(|file| &*file.name));
        for name in plain {
            imports.push(format!("import {};", self.quoted(&format!("{name}.proto"))));
        }
        self.shuffle(&mut imports);
        imports
    }

    fn types_in(&mut self, scope: Scope) -> Vec<String> {
        let types = &self.schema.types;
        let inside = indices(types, |declared| {
            declared.scope == scope && !declared.is_removed
        });
        inside
            .into_iter()
            .map(|index| self.message_or_enum(index))
            .collect()
    }

    fn message_or_enum(&mut self, index: usize) -> String {
        let declared = &self.schema.types[index];
        let visibility = match (self.syntax, declared.visibility) {
            (Syntax::Edition2024, Visibility::Local) => "local ",
            (Syntax::Edition2024, Visibility::Export) => "export ",
            _ => "",
        };
        let (keyword, members) = match declared.kind {
            TypeKind::Message => ("message", self.message_members(index)),
            TypeKind::Enum => ("enum", self.enum_members(index)),
        };
        let mut reserved: Vec<_> = declared
            .reserved
            .iter()
            .map(|item| self.reserved(item))
            .collect();
        self.shuffle(&mut reserved);

        let mut parts = [self.option_statements(&declared.options), members, reserved];
        self.shuffle(&mut parts);
        self.block(
            &format!("{visibility}{keyword} {}", declared.name),
            &parts.concat(),
        )
    }

    fn message_members(&mut self, message: usize) -> Vec<String> {
        let schema = self.schema;
        let mut members = self.types_in(Scope::Message(message));
        for field in &schema.fields {
            let is_in_oneof = matches!(field.shape, Shape::InOneof(_));
            if field.owner == message && field.extension_file.is_none() && !is_in_oneof {
                members.push(self.field(field));
            }
        }
        for oneof in indices(&schema.oneofs, |oneof| oneof.owner == message) {
            members.extend(self.oneof(oneof));
        }
        if let Some(range) = &schema.types[message].extension_range {
            let (start, end) = (range.numbers.start(), range.numbers.end());
            let options = self.bracketed_options(&range.options);
            members.push(format!("extensions {start} to {end}{options};"));
        }
        self.shuffle(&mut members);
        members
    }

    fn oneof(&mut self, index: usize) -> Option<String> {
        let schema = self.schema;
        let mut fields = Vec::new();
        for field in &schema.fields {
            if field.shape == Shape::InOneof(index) && field.extension_file.is_none() {
                fields.push(self.field(field));
            }
        }
        if fields.is_empty() {
            return None;
        }
        self.shuffle(&mut fields);

        let oneof = &schema.oneofs[index];
        let lines = [self.option_statements(&oneof.options), fields].concat();
        Some(self.block(&format!("oneof {}", oneof.name), &lines))
    }

    fn field(&mut self, field: &Field) -> String {
        let label = match (field.shape, self.syntax) {
            (Shape::Map(_) | Shape::InOneof(_), _) => "",
            (Shape::Repeated, _) => "repeated ",
            (Shape::Required, Syntax::Proto2) => "required ",
            (_, Syntax::Proto2) | (Shape::Optional, Syntax::Proto3) => "optional ",
            _ => "",
        };
        let name = &field.name;
        let number = self.number(field.number);
        let options = self.bracketed_options(&field.options);

        let value_type = match field.value_type {
            ValueType::Scalar(scalar) => scalar.to_owned(),
            ValueType::Named(index) => self.type_name(index),
            ValueType::Group(scalar) => {
                let header = format!("{label}group {} = {number}{options}", name.to_uppercase());
                return self.block(&header, &[format!("optional {scalar} inner = 1;")]);
            }
        };
        match field.shape {
            Shape::Map(key) => format!("map<{key}, {value_type}> {name} = {number}{options};"),
            _ => format!("{label}{value_type} {name} = {number}{options};"),
        }
    }

    fn enum_members(&mut self, enumeration: usize) -> Vec<String> {
        let mut values: Vec<&EnumValue> = self.schema.values.iter().collect();
        values.retain(|value| value.owner == enumeration);

        // Order matters: the first value is the default, and the first alias is the JSON name.
        let mut lines = Vec::new();
        if !values.iter().map(|value| value.number).all_unique() {
            lines.push("option allow_alias = true;".to_owned());
        } else if let Some((_, others)) = values.split_first_mut() {
            self.shuffle(others);
        }

        for value in values {
            let number = self.number(value.number);
            let options = self.bracketed_options(&value.options);
            lines.push(format!("{} = {number}{options};", value.name));
        }
        lines
    }

    fn reserved(&mut self, reserved: &Reserved) -> String {
        let item = match reserved {
            Reserved::Name(name) if self.syntax.is_edition() => name.clone(),
            Reserved::Name(name) => self.quoted(name),
            Reserved::Numbers(range) if range.start() == range.end() && self.is_heads() => {
                self.number(*range.start())
            }
            Reserved::Numbers(range) => format!("{} to {}", range.start(), range.end()),
        };
        format!("reserved {item};")
    }

    fn service(&mut self, index: usize) -> String {
        let schema = self.schema;
        let mut methods = Vec::new();
        for method in schema
            .methods
            .iter()
            .filter(|method| method.service == index)
        {
            methods.push(self.method(method));
        }
        self.shuffle(&mut methods);

        let service = &schema.services[index];
        let lines = [self.option_statements(&service.options), methods].concat();
        self.block(&format!("service {}", service.name), &lines)
    }

    fn method(&mut self, method: &Method) -> String {
        let request = self.payload(method.request);
        let response = self.payload(method.response);
        let header = format!("rpc {}({request}) returns ({response})", method.name);

        let options = self.option_statements(&method.options);
        if options.is_empty() && self.is_heads() {
            return format!("{header};");
        }
        self.block(&header, &options)
    }

    fn payload(&mut self, payload: Payload) -> String {
        let stream = if payload.is_stream { "stream " } else { "" };
        format!("{stream}{}", self.type_name(payload.message))
    }

    fn type_name(&mut self, index: usize) -> String {
        let declared = &self.schema.types[index];
        match self.random.below(3) {
            0 if declared.scope == Scope::File(self.file) => declared.name.clone(),
            1 => format!(".{}", self.schema.full_name(index)),
            _ => self.schema.full_name(index),
        }
    }
}

/// Options.
impl Speller<'_> {
    fn option_statements(&mut self, options: &Options) -> Vec<String> {
        let assignments = self.assignments("", options);
        assignments
            .iter()
            .map(|assignment| format!("option {assignment};"))
            .collect()
    }

    fn bracketed_options(&mut self, options: &Options) -> String {
        if options.is_empty() {
            return String::new();
        }
        format!(" [{}]", self.assignments("", options).join(", "))
    }

    /// Prints options as `name = value`. A message value is either one literal or one prefixed
    /// assignment per field.
    fn assignments(&mut self, prefix: &str, options: &Options) -> Vec<String> {
        let mut groups = Vec::new();
        for (name, value) in options {
            groups.push(match value {
                OptionValue::Message(fields) if self.is_heads() => {
                    self.assignments(&format!("{prefix}{name}."), fields)
                }
                OptionValue::List(items) => {
                    let values = items.iter().map(|item| self.value(item));
                    values
                        .map(|item| format!("{prefix}{name} = {item}"))
                        .collect()
                }
                _ => vec![format!("{prefix}{name} = {}", self.value(value))],
            });
        }
        // The values of a repeated option keep their order.
        self.shuffle(&mut groups);
        groups.concat()
    }

    fn value(&mut self, value: &OptionValue) -> String {
        match value {
            OptionValue::Word(word) => (*word).to_owned(),
            OptionValue::Number(number) => self.number(*number),
            OptionValue::Text(text) => self.text(text),
            OptionValue::List(items) => {
                format!("[{}]", items.iter().map(|item| self.value(item)).join(", "))
            }
            OptionValue::Message(fields) => self.message_value(fields),
        }
    }

    /// Prints a message in text format.
    fn message_value(&mut self, fields: &Options) -> String {
        let separator = *self.random.pick(&[" ", ", ", "; "]);
        let mut parts = Vec::new();
        for (name, value) in fields {
            parts.push(match value {
                OptionValue::List(items) if self.is_heads() => {
                    let values = items.iter().map(|item| self.value(item));
                    values.map(|item| format!("{name}: {item}")).join(separator)
                }
                OptionValue::Message(_) if self.is_heads() => {
                    format!("{name} {}", self.value(value))
                }
                _ => format!("{name}: {}", self.value(value)),
            });
        }
        self.shuffle(&mut parts);
        format!("{{ {} }}", parts.join(separator))
    }
}

/// Tokens and layout.
impl Speller<'_> {
    fn block(&mut self, header: &str, statements: &[String]) -> String {
        let comments = [
            "",
            "",
            "",
            " // int32 old = 1; }",
            " /* option a = \"b\"; */",
        ];
        let mut lines = vec![format!("{header} {{{}", self.random.pick(&comments))];
        for line in statements.iter().flat_map(|statement| statement.lines()) {
            lines.push(format!("  {line}"));
        }
        lines.push("}".to_owned());
        lines.join("\n")
    }

    fn number(&mut self, number: usize) -> String {
        match self.random.below(10) {
            0 => format!("{number:#x}"),
            1 => format!("0{number:o}"),
            _ => number.to_string(),
        }
    }

    /// Prints ASCII letters as a string literal, randomly split or escaped.
    fn text(&mut self, text: &str) -> String {
        let (first, rest) = text.split_at(1);
        match self.random.below(6) {
            0 => format!("{} {}", self.quoted(first), self.quoted(rest)),
            1 => self.quoted(&format!("\\{:03o}{rest}", text.as_bytes()[0])),
            _ => self.quoted(text),
        }
    }

    fn quoted(&mut self, text: &str) -> String {
        let quote = self.random.pick(&['"', '\'']);
        format!("{quote}{text}{quote}")
    }

    fn shuffle<T>(&mut self, items: &mut [T]) {
        for index in 1..items.len() {
            items.swap(index, self.random.below(index + 1));
        }
    }

    fn is_heads(&mut self) -> bool {
        self.random.below(2) == 0
    }
}
