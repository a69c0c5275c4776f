//! Turns JSON into a schema, and resolves the names of types (`docs/contributing/avro-contract.md`, section 2).

mod names;
mod object;

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use itertools::Itertools;
use names::{is_name, is_namespace, java_float};
use object::Object;
use strum::VariantArray as _;

use super::defaults::{Defaults, Rule};
use super::json::{self, Json, Members, ParseError, Result, Value, error};
use super::schema::{AvroSchema, Field, Kind, Name, Order, Primitive, Type, TypeId, split_name};
use crate::wording;

/// Keys with a meaning. All others are properties.
const TYPE_KEYS: [&str; 10] = [
    "aliases",
    "doc",
    "fields",
    "items",
    "name",
    "namespace",
    "size",
    "symbols",
    "type",
    "values",
];
const FIELD_KEYS: [&str; 6] = ["aliases", "default", "doc", "name", "order", "type"];

/// The largest `fixed`: the largest array in Java.
const MAX_SIZE: u32 = 2_147_483_639;

/// The total length of all full names. Types inherit namespaces, so it can grow faster than the text.
const MAX_NAMES: usize = 100_000_000;

impl AvroSchema {
    /// Parses the first text, which can use the types of the others. Offsets count as if all texts were joined by line feeds.
    pub fn parse_all(texts: &[&[u8]]) -> Result<Self> {
        let mut parser = Parser::of(texts)?;
        parser.link()?;
        parser.schema.check_unions()?;
        Ok(parser.schema)
    }

    /// Like [`Self::parse_all`], but also checks the default values of fields, as registration does.
    pub fn parse_all_strictly(texts: &[&[u8]]) -> Result<Self> {
        let schema = Self::parse_all(texts)?;
        schema.check_defaults()?;
        Ok(schema)
    }

    /// The members of a union need different labels.
    fn check_unions(&self) -> Result<()> {
        for found in &self.types {
            let members = found
                .kind
                .members()
                .iter()
                .map(|member| &self.types[*member]);
            let labels = members.map(|it| it.full_name().unwrap_or(it.kind.label()));
            if let Some(label) = labels.duplicates().next() {
                return error(
                    found.at,
                    format!("the union contains `{}` twice", wording::cut(label)),
                );
            }
        }
        Ok(())
    }

    fn check_defaults(&self) -> Result<()> {
        let mut defaults = Defaults::new(self, Rule::Strict);
        for field in self.types.iter().flat_map(|found| found.kind.fields()) {
            if let Some(default) = field
                .default
                .as_ref()
                .filter(|it| !defaults.check(it, field.target))
            {
                let (name, target) = (
                    wording::cut(&field.name),
                    wording::cut(&self.describe(field.target)),
                );
                return error(
                    default.at,
                    format!("the default value of `{name}` is not a valid {target}"),
                );
            }
        }
        Ok(())
    }
}

/// The full names that connect a schema with others.
#[derive(Debug, Default)]
pub struct AvroNames {
    /// The type at the top level, or the members of a union there.
    pub defined: Vec<String>,
    /// Types that it uses without defining them.
    pub missing: Vec<String>,
}

impl AvroNames {
    /// `None` if the text is not a schema.
    pub fn parse(text: &[u8]) -> Option<Self> {
        let Parser {
            schema: AvroSchema { types, root, .. },
            complete,
            ..
        } = Parser::of(&[text]).ok()?;
        let top = if let Kind::Union(members) = &types[root].kind {
            &**members
        } else {
            &[root]
        };
        let defined = top
            .iter()
            .filter_map(|id| types[*id].full_name())
            .map(str::to_owned);
        let missing = types.iter().filter_map(|found| match &found.kind {
            Kind::Reference(name) if !complete.contains_key(&**name) => Some(name.to_string()),
            _ => None,
        });
        Some(Self {
            defined: defined.collect(),
            missing: missing.collect(),
        })
    }
}

struct Parser {
    schema: AvroSchema,
    /// Full names. A record is complete after its last field.
    complete: HashMap<Arc<str>, TypeId>,
    /// The total length of all full names.
    names: usize,
}

impl Parser {
    /// Parses a schema, but leaves references to types that are not yet defined.
    fn of(texts: &[&[u8]]) -> Result<Self> {
        let schema = AvroSchema {
            types: Vec::new(),
            root: 0,
            is_json: false,
            hyphen_error: None,
        };
        let mut parser = Self {
            schema,
            complete: HashMap::new(),
            names: 0,
        };
        // The id of a primitive type is its number.
        for primitive in Primitive::VARIANTS {
            parser.add(0, Members::default(), None, Kind::Primitive(*primitive));
        }
        let mut start = 0;
        for text in texts {
            let text = str::from_utf8(text)
                .or_else(|why| error(start + why.valid_up_to(), "not UTF-8"))?;
            let root = parser.parse(json::parse(text, start)?, "")?;
            if start == 0 {
                parser.schema.root = root;
            }
            start += text.len() + 1;
        }
        Ok(parser)
    }

    fn parse(&mut self, json: Json, namespace: &str) -> Result<TypeId> {
        let at = json.at;
        match json.value {
            Value::String(name) => self.refer(&name, namespace, at),
            Value::Array(members) => self.union(members, namespace, at),
            Value::Object(members) => self.object(Object { at, members }, namespace),
            _ => error(at, "a type is a string, an array or an object"),
        }
    }

    fn union(&mut self, members: Box<[Json]>, namespace: &str, at: usize) -> Result<TypeId> {
        let mut types = Vec::with_capacity(members.len());
        for member in members {
            if matches!(member.value, Value::Array(_)) {
                return error(member.at, "a union cannot contain another union");
            }
            types.push(self.parse(member, namespace)?);
        }
        Ok(self.add(at, Members::default(), None, Kind::Union(types.into())))
    }

    fn object(&mut self, mut object: Object, namespace: &str) -> Result<TypeId> {
        let (at, (name, _)) = (object.at, object.string("type")?);
        let kind = match (&*name, name.parse()) {
            ("record" | "error" | "enum" | "fixed", _) => {
                return self.named(&name, object, namespace);
            }
            ("array", _) => Kind::Array(self.parse(object.require("items")?, namespace)?),
            ("map", _) => Kind::Map(self.parse(object.require("values")?, namespace)?),
            (_, Ok(primitive)) => Kind::Primitive(primitive),
            (_, Err(_)) => return self.refer(&name, namespace, at),
        };
        Ok(self.add(at, object.properties(&TYPE_KEYS), None, kind))
    }

    fn named(&mut self, kind: &str, mut object: Object, namespace: &str) -> Result<TypeId> {
        let (name, at) = self.name(&mut object, namespace)?;
        let keys = [
            &TYPE_KEYS[..],
            if kind == "enum" { &["default"] } else { &[] },
        ]
        .concat();
        let kind = match kind {
            "enum" => enumeration(self, &mut object)?,
            "fixed" => fixed(&mut object)?,
            _ => self.record(&mut object, &name.full)?,
        };
        let full = name.full.clone();
        let id = self.add(at, object.properties(&keys), Some(name), kind);
        let first = *self.complete.entry(full.clone()).or_insert(id);
        if first != id && !self.schema.equals_type(first, id) {
            return error(
                at,
                format!("`{}` is already defined, and differs", wording::cut(&full)),
            );
        }
        Ok(id)
    }

    /// The name and aliases of a type, and the position of the name.
    fn name(&mut self, object: &mut Object, outer: &str) -> Result<(Name, usize)> {
        let (name, at) = object.string("name")?;
        let namespace = object.take("namespace");
        let full = self.full_name(
            &name,
            namespace
                .as_ref()
                .and_then(|it| it.value.text())
                .unwrap_or(outer),
            at,
        )?;
        self.check_name(is_namespace(&full), &full, "name", at)?;
        if full.parse::<Primitive>().is_ok() {
            return error(at, format!("`{full}` is the name of a primitive type"));
        }
        let mut aliases = object.aliases()?;
        for alias in &mut aliases {
            let name = split_name(alias).1;
            self.check_name(is_name(name), name, "alias", at)?;
            *alias = self.full_name(alias, split_name(&full).0, at)?;
        }
        Ok((
            Name {
                full: full.into(),
                aliases,
            },
            at,
        ))
    }

    /// Fails if a name is not valid, and remembers the first one with a hyphen.
    fn check_name(&mut self, is_valid: bool, name: &str, kind: &str, at: usize) -> Result<()> {
        let invalid = || {
            error(
                at,
                format!("`{}` is not a valid {kind}", wording::cut(name)),
            )
        };
        if self.schema.hyphen_error.is_none() && name.contains('-') {
            self.schema.hyphen_error = invalid().err();
        }
        if is_valid { Ok(()) } else { invalid() }
    }

    /// Adds the namespace to a name without a dot.
    fn full_name(&mut self, name: &str, namespace: &str, at: usize) -> Result<Box<str>> {
        let full = match name.rsplit_once('.') {
            Some(("", name)) => name.to_owned(),
            None if !namespace.is_empty() => format!("{namespace}.{name}"),
            _ => name.to_owned(),
        };
        self.count_name(full.len(), at)?;
        Ok(full.into())
    }

    fn count_name(&mut self, length: usize, at: usize) -> Result<()> {
        self.names += length;
        if self.names > MAX_NAMES {
            error(at, "the names are too long")
        } else {
            Ok(())
        }
    }

    fn record(&mut self, object: &mut Object, name: &str) -> Result<Kind> {
        let (mut names, mut fields) = (HashSet::new(), Vec::new());
        for json in object.array("fields")? {
            let field = self.field(json, split_name(name).0)?;
            self.count_name(name.len(), field.at)?;
            if !names.insert(field.name.clone()) {
                return error(
                    field.at,
                    format!("field `{}` is defined twice", wording::cut(&field.name)),
                );
            }
            fields.push(field);
        }
        Ok(Kind::Record(fields.into()))
    }

    fn field(&mut self, json: Json, namespace: &str) -> Result<Field> {
        let Value::Object(members) = json.value else {
            return error(json.at, "a field is an object");
        };
        let mut object = Object {
            at: json.at,
            members,
        };
        let (name, at) = object.string("name")?;
        self.check_name(is_name(&name), &name, "name", at)?;
        let target = self.parse(object.require("type")?, namespace)?;
        let mut default = object.take("default");
        let is_float = matches!(
            self.schema.types[target].kind,
            Kind::Primitive(Primitive::Float | Primitive::Double)
        );
        if let Some(Json { at, value }) = default.as_mut().filter(|_| is_float)
            && let Some(text) = value.text()
        {
            let invalid = || error(*at, format!("`{}` is not a number", wording::cut(text)));
            *value = Value::float(java_float(text).map_or_else(invalid, Ok)?);
        }
        let order = if object.has("order") {
            order(&mut object)?
        } else {
            Order::Ascending
        };
        let aliases = object.aliases()?;
        let properties = object.properties(&FIELD_KEYS);
        Ok(Field {
            at,
            name: name.into(),
            aliases,
            target,
            default,
            order,
            properties,
        })
    }

    fn refer(&mut self, name: &str, namespace: &str, at: usize) -> Result<TypeId> {
        if let Ok(primitive) = name.parse::<Primitive>() {
            return Ok(primitive as TypeId);
        }
        // A name that starts with a dot is never found.
        let full = if name.contains('.') {
            name.into()
        } else {
            self.full_name(name, namespace, at)?
        };
        let known = self
            .complete
            .get(&*full)
            .or_else(|| self.complete.get(name))
            .copied();
        Ok(known.unwrap_or_else(|| self.add(at, Members::default(), None, Kind::Reference(full))))
    }

    fn add(&mut self, at: usize, properties: Members, name: Option<Name>, kind: Kind) -> TypeId {
        self.schema.types.push(Type {
            at,
            properties,
            name,
            kind,
        });
        self.schema.types.len() - 1
    }

    /// Resolves references to types that are defined later.
    fn link(&mut self) -> Result<()> {
        let mut targets: Vec<TypeId> = (0..self.schema.types.len()).collect();
        for (id, found) in self.schema.types.iter().enumerate() {
            let Kind::Reference(name) = &found.kind else {
                continue;
            };
            targets[id] = *self
                .complete
                .get(&**name)
                .ok_or_else(|| self.not_defined(name, found.at))?;
        }
        self.schema.root = targets[self.schema.root];
        for found in &mut self.schema.types {
            match &mut found.kind {
                Kind::Array(part) | Kind::Map(part) => *part = targets[*part],
                Kind::Union(members) => members
                    .iter_mut()
                    .for_each(|member| *member = targets[*member]),
                Kind::Record(fields) => fields
                    .iter_mut()
                    .for_each(|it| it.target = targets[it.target]),
                _ => {}
            }
        }
        Ok(())
    }

    fn not_defined(&self, name: &str, at: usize) -> ParseError {
        if let kind @ ("record" | "enum" | "fixed" | "array" | "map") = split_name(name).1 {
            let nested = format!(r#""type": {{"type": "{kind}", …}}"#);
            let message =
                format!("`{kind}` is not a type by itself: nest the definition, as in `{nested}`");
            return ParseError {
                message,
                offset: at,
                lacks_type: false,
            };
        }
        // A long namespace would make all names look similar.
        let names = || self.complete.keys().map(|name| &**name);
        let short = wording::nearest(split_name(name).1, names().map(|name| split_name(name).1));
        let nearest = names()
            .filter(|name| Some(split_name(name).1) == short)
            .min();
        let hint = nearest.map(|name| format!("; did you mean `{}`?", wording::cut(name)));
        let message = format!(
            "type `{}` is not defined{}",
            wording::cut(name),
            hint.unwrap_or_default()
        );
        ParseError {
            message,
            offset: at,
            lacks_type: true,
        }
    }
}

fn enumeration(parser: &mut Parser, object: &mut Object) -> Result<Kind> {
    let (mut symbols, mut known) = (Vec::new(), HashSet::new());
    for json in object.array("symbols")? {
        let Value::String(symbol) = json.value else {
            return error(json.at, "a symbol is a string");
        };
        parser.check_name(is_name(&symbol), &symbol, "symbol", json.at)?;
        if !known.insert(symbol.clone()) {
            return error(
                json.at,
                format!("symbol `{}` is defined twice", wording::cut(&symbol)),
            );
        }
        symbols.push(symbol);
    }
    let default = object.take("default");
    let symbol = default.as_ref().and_then(|it| it.value.text());
    match default
        .as_ref()
        .zip(symbol)
        .filter(|(_, symbol)| !known.contains(*symbol))
    {
        Some((json, it)) => error(
            json.at,
            format!("the default `{}` is not a symbol", wording::cut(it)),
        ),
        None => Ok(Kind::Enum {
            symbols: symbols.into(),
            default: symbol.map(Box::from),
        }),
    }
}

fn fixed(object: &mut Object) -> Result<Kind> {
    let size = object.require("size")?;
    let number = if let Value::Integer(text) = &size.value {
        text.parse().ok()
    } else {
        None
    };
    let invalid = || {
        error(
            size.at,
            format!("`size` is not an integer from 0 to {MAX_SIZE}"),
        )
    };
    number
        .filter(|size| *size <= MAX_SIZE)
        .map(Kind::Fixed)
        .map_or_else(invalid, Ok)
}

fn order(object: &mut Object) -> Result<Order> {
    let (text, at) = object.string("order")?;
    text.parse()
        .or_else(|_| error(at, "`order` is not `ascending`, `descending` or `ignore`"))
}
