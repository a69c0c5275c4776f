//! Turns JSON into a schema, and resolves the names of types (`docs/avro.md`, section 2).

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use super::defaults::{Defaults, Rule};
use super::json::{self, Json, Members, Value};
use super::names::{is_name, is_namespace, java_float};
use super::object::{Object, error};
use super::schema::{Field, Kind, Name, Order, Primitive, Schema, Type, TypeId};
use super::{NOT_DEFINED, ParseError};
use crate::wording;

/// Keys with a meaning. All others are properties.
const TYPE_KEYS: [&str; 10] =
    ["aliases", "doc", "fields", "items", "name", "namespace", "size", "symbols", "type", "values"];
const FIELD_KEYS: [&str; 6] = ["aliases", "default", "doc", "name", "order", "type"];

/// The largest `fixed`: the largest array in Java.
const MAX_SIZE: u32 = 2_147_483_639;

/// The total length of all full names. Types inherit namespaces, so it can grow faster than the text.
const MAX_NAMES: usize = 100_000_000;

impl Schema {
    /// Parses a schema. `strict_defaults` also checks the default values of fields, as for registration (section 6).
    pub fn parse(text: &str, strict_defaults: bool) -> Result<Self, ParseError> {
        Self::parse_all(&[text.as_bytes()], strict_defaults)
    }

    /// Parses the first text, which can use the types of the others. Offsets count as if all texts were joined by line feeds.
    pub fn parse_all(texts: &[&[u8]], strict_defaults: bool) -> Result<Self, ParseError> {
        let mut parser = Parser::of(texts)?;
        parser.link()?;
        let schema = parser.schema;
        schema.check_unions()?;
        if strict_defaults {
            schema.check_defaults()?;
        }
        Ok(schema)
    }

    /// The members of a union need different labels.
    fn check_unions(&self) -> Result<(), ParseError> {
        for found in &self.types {
            let Kind::Union(members) = &found.kind else { continue };
            let mut labels = HashSet::new();
            for member in members.iter().map(|member| &self.types[*member]) {
                let label = member.full_name().unwrap_or(member.kind.label());
                if !labels.insert(label) {
                    return error(found.at, format!("the union contains `{}` twice", wording::cut(label)));
                }
            }
        }
        Ok(())
    }

    fn check_defaults(&self) -> Result<(), ParseError> {
        let mut defaults = Defaults::new(self, Rule::Strict);
        for field in self.types.iter().flat_map(|found| found.kind.fields()) {
            if let Some(default) = &field.default
                && !defaults.check(default, field.target)
            {
                let (name, target) = (wording::cut(&field.name), wording::cut(&self.describe(field.target)));
                return error(default.at, format!("the default value of `{name}` is not a valid {target}"));
            }
        }
        Ok(())
    }
}

/// The full names that connect a schema with others.
#[derive(Debug, Default)]
pub struct Names {
    /// The type at the top level, or the members of a union there.
    pub defined: Vec<String>,
    /// Types that it uses without defining them.
    pub missing: Vec<String>,
}

impl Names {
    /// `None` if the text is not a schema.
    pub fn of(text: &[u8]) -> Option<Self> {
        let Parser { schema: Schema { types, root, .. }, complete, .. } = Parser::of(&[text]).ok()?;
        let top = if let Kind::Union(members) = &types[root].kind { &**members } else { &[root] };
        let defined = top.iter().filter_map(|id| types[*id].full_name()).map(str::to_owned);
        let missing = types.iter().filter_map(|found| match &found.kind {
            Kind::Reference(name) if !complete.contains_key(&**name) => Some(name.to_string()),
            _ => None,
        });
        Some(Self { defined: defined.collect(), missing: missing.collect() })
    }
}

struct Parser {
    schema: Schema,
    /// Full names. A record is complete after its last field.
    complete: HashMap<Arc<str>, TypeId>,
    /// The total length of all full names.
    names: usize,
}

impl Parser {
    /// Parses a schema, but leaves references to types that are not yet defined.
    fn of(texts: &[&[u8]]) -> Result<Self, ParseError> {
        let primitive = |primitive| Type {
            at: 0,
            properties: Members::default(),
            name: None,
            kind: Kind::Primitive(primitive),
        };
        let types = Primitive::ALL.map(primitive).into();
        let mut parser =
            Self { schema: Schema { types, root: 0, is_json: false }, complete: HashMap::new(), names: 0 };
        let mut start = 0;
        for text in texts {
            let root = parser.add_text(text, start).or_else(|why| error(start + why.at, why.message))?;
            if start == 0 {
                parser.schema.root = root;
            }
            start += text.len() + 1;
        }
        Ok(parser)
    }

    /// Adds the types of a text whose first byte has the offset `start`.
    fn add_text(&mut self, text: &[u8], start: usize) -> Result<TypeId, ParseError> {
        let text = str::from_utf8(text).or_else(|why| error(why.valid_up_to(), "not UTF-8"))?;
        let first = self.schema.types.len();
        let root = self.parse(json::parse(text)?, "")?;
        for found in &mut self.schema.types[first..] {
            found.at += start;
            if let Kind::Record(fields) = &mut found.kind {
                for field in fields {
                    field.at += start;
                }
            }
        }
        Ok(root)
    }

    fn parse(&mut self, json: Json, namespace: &str) -> Result<TypeId, ParseError> {
        let at = json.at;
        match json.value {
            Value::String(name) => self.refer(&name, namespace, at),
            Value::Array(members) => self.union(members, namespace, at),
            Value::Object(members) => self.object(Object { at, members }, namespace),
            _ => error(at, "a type is a string, an array or an object"),
        }
    }

    fn union(&mut self, members: Box<[Json]>, namespace: &str, at: usize) -> Result<TypeId, ParseError> {
        let mut types = Vec::with_capacity(members.len());
        for member in members {
            if matches!(member.value, Value::Array(_)) {
                return error(member.at, "a union cannot contain another union");
            }
            types.push(self.parse(member, namespace)?);
        }
        Ok(self.add(at, Members::default(), None, Kind::Union(types.into())))
    }

    fn object(&mut self, mut object: Object, namespace: &str) -> Result<TypeId, ParseError> {
        let (at, kind) = (object.at, object.string("type")?);
        match &*kind {
            "record" | "error" | "enum" | "fixed" => self.named(&kind, object, namespace),
            "array" | "map" => {
                let is_array = &*kind == "array";
                let part = object.require(if is_array { "items" } else { "values" })?;
                let part = self.parse(part, namespace)?;
                let kind = if is_array { Kind::Array(part) } else { Kind::Map(part) };
                Ok(self.add(at, object.properties(&TYPE_KEYS), None, kind))
            }
            name => match Primitive::ALL.into_iter().find(|primitive| primitive.name() == name) {
                Some(primitive) => {
                    let properties = object.properties(&TYPE_KEYS);
                    Ok(self.add(at, properties, None, Kind::Primitive(primitive)))
                }
                None => self.refer(name, namespace, at),
            },
        }
    }

    fn named(&mut self, kind: &str, mut object: Object, namespace: &str) -> Result<TypeId, ParseError> {
        let (name, at) = self.name(&mut object, namespace)?;
        let mut keys = TYPE_KEYS.to_vec();
        let kind = match kind {
            "enum" => {
                keys.push("default");
                enumeration(&mut object)?
            }
            "fixed" => fixed(&mut object)?,
            _ => self.record(&mut object, &name.full)?,
        };
        let full = name.full.clone();
        let id = self.add(at, object.properties(&keys), Some(name), kind);
        match self.complete.get(&full) {
            Some(first) if !self.schema.equals_type(*first, id) => {
                error(at, format!("`{}` is already defined, and differs", wording::cut(&full)))
            }
            Some(_) => Ok(id),
            None => {
                self.complete.insert(full, id);
                Ok(id)
            }
        }
    }

    /// The name and aliases of a type, and the position of the name.
    fn name(&mut self, object: &mut Object, outer: &str) -> Result<(Name, usize), ParseError> {
        let at = object.at_key("name");
        let name = object.string("name")?;
        let namespace = match object.take("namespace").map(|json| json.value) {
            Some(Value::String(own)) => own,
            _ => outer.into(),
        };
        let full = self.full_name(&name, &namespace, at)?;
        if !is_namespace(&full) {
            return error(at, format!("`{}` is not a valid name", wording::cut(&full)));
        }
        if Primitive::ALL.iter().any(|primitive| primitive.name() == &*full) {
            return error(at, format!("`{full}` is the name of a primitive type"));
        }
        let namespace = full.rsplit_once('.').map_or("", |(namespace, _)| namespace);
        let mut aliases = object.aliases()?;
        for alias in &mut aliases {
            if !is_name(alias.rsplit('.').next().unwrap_or(alias)) {
                return error(at, format!("`{}` is not a valid alias", wording::cut(alias)));
            }
            *alias = self.full_name(alias, namespace, at)?;
        }
        Ok((Name { full: full.into(), aliases }, at))
    }

    /// Adds the namespace to a name without a dot.
    fn full_name(&mut self, name: &str, namespace: &str, at: usize) -> Result<Box<str>, ParseError> {
        let full = match name.rsplit_once('.') {
            Some(("", name)) => name.to_owned(),
            None if !namespace.is_empty() => format!("{namespace}.{name}"),
            _ => name.to_owned(),
        };
        self.count_name(full.len(), at)?;
        Ok(full.into())
    }

    fn count_name(&mut self, length: usize, at: usize) -> Result<(), ParseError> {
        self.names += length;
        if self.names > MAX_NAMES { error(at, "the names are too long") } else { Ok(()) }
    }

    fn record(&mut self, object: &mut Object, name: &str) -> Result<Kind, ParseError> {
        let namespace = name.rsplit_once('.').map_or("", |(namespace, _)| namespace);
        let mut names = HashSet::new();
        let mut fields = Vec::new();
        for json in object.array("fields")? {
            let field = self.field(json, namespace)?;
            self.count_name(name.len(), field.at)?;
            if !names.insert(field.name.clone()) {
                return error(field.at, format!("field `{}` is defined twice", wording::cut(&field.name)));
            }
            fields.push(field);
        }
        Ok(Kind::Record(fields.into()))
    }

    fn field(&mut self, json: Json, namespace: &str) -> Result<Field, ParseError> {
        let Value::Object(members) = json.value else { return error(json.at, "a field is an object") };
        let mut object = Object { at: json.at, members };
        let at = object.at_key("name");
        let name = object.string("name")?;
        if !is_name(&name) {
            return error(at, format!("`{}` is not a valid name", wording::cut(&name)));
        }
        let target = object.require("type")?;
        let target = self.parse(target, namespace)?;
        let mut default = object.take("default");
        if let (Kind::Primitive(Primitive::Float | Primitive::Double), Some(default)) =
            (&self.schema.types[target].kind, &mut default)
            && let Value::String(text) = &default.value
        {
            let Some(number) = java_float(text) else {
                return error(default.at, format!("`{}` is not a number", wording::cut(text)));
            };
            default.value = Value::float(number);
        }
        let order = match object.take("order") {
            None => Order::Ascending,
            Some(json) => order(&json)?,
        };
        let aliases = object.aliases()?;
        let properties = object.properties(&FIELD_KEYS);
        Ok(Field { at, name: name.into(), aliases, target, default, order, properties })
    }

    fn refer(&mut self, name: &str, namespace: &str, at: usize) -> Result<TypeId, ParseError> {
        if let Some(found) = Primitive::ALL.iter().position(|primitive| primitive.name() == name) {
            return Ok(found);
        }
        // A name that starts with a dot is never found.
        let full = if name.contains('.') { name.into() } else { self.full_name(name, namespace, at)? };
        match self.complete.get(&*full).or_else(|| self.complete.get(name)) {
            Some(found) => Ok(*found),
            None => Ok(self.add(at, Members::default(), None, Kind::Reference(full))),
        }
    }

    fn add(&mut self, at: usize, properties: Members, name: Option<Name>, kind: Kind) -> TypeId {
        self.schema.types.push(Type { at, properties, name, kind });
        self.schema.types.len() - 1
    }

    /// Resolves references to types that are defined later.
    fn link(&mut self) -> Result<(), ParseError> {
        let mut targets: Vec<TypeId> = (0..self.schema.types.len()).collect();
        for (id, found) in self.schema.types.iter().enumerate() {
            let Kind::Reference(name) = &found.kind else { continue };
            let Some(target) = self.complete.get(&**name) else {
                // A long namespace would make all names look similar.
                let names = || self.complete.keys().map(|name| &**name);
                let short = wording::nearest(last_part(name), names().map(last_part));
                let nearest = names().filter(|name| Some(last_part(name)) == short).min();
                let hint = nearest.map(|name| format!("; did you mean `{}`?", wording::cut(name)));
                let name = wording::cut(name);
                return error(found.at, format!("type `{name}` {NOT_DEFINED}{}", hint.unwrap_or_default()));
            };
            targets[id] = *target;
        }
        self.schema.root = targets[self.schema.root];
        for found in &mut self.schema.types {
            match &mut found.kind {
                Kind::Array(part) | Kind::Map(part) => *part = targets[*part],
                Kind::Union(members) => members.iter_mut().for_each(|member| *member = targets[*member]),
                Kind::Record(fields) => {
                    fields.iter_mut().for_each(|field| field.target = targets[field.target]);
                }
                _ => {}
            }
        }
        Ok(())
    }
}

fn last_part(name: &str) -> &str {
    name.rsplit('.').next().unwrap_or(name)
}

fn enumeration(object: &mut Object) -> Result<Kind, ParseError> {
    let mut symbols: Vec<Box<str>> = Vec::new();
    let mut known = HashSet::new();
    for json in object.array("symbols")? {
        let Value::String(symbol) = json.value else { return error(json.at, "a symbol is a string") };
        if !is_name(&symbol) {
            return error(json.at, format!("`{}` is not a valid symbol", wording::cut(&symbol)));
        }
        if !known.insert(symbol.clone()) {
            return error(json.at, format!("symbol `{}` is defined twice", wording::cut(&symbol)));
        }
        symbols.push(symbol);
    }
    let default = match object.take("default") {
        Some(Json { at, value: Value::String(default) }) => {
            if !known.contains(&default) {
                return error(at, format!("the default `{}` is not a symbol", wording::cut(&default)));
            }
            Some(default)
        }
        _ => None,
    };
    Ok(Kind::Enum { symbols: symbols.into(), default })
}

fn fixed(object: &mut Object) -> Result<Kind, ParseError> {
    let size = object.require("size")?;
    let number = if let Value::Integer(text) = &size.value { text.parse().ok() } else { None };
    match number.filter(|size| *size <= MAX_SIZE) {
        Some(size) => Ok(Kind::Fixed(size)),
        None => error(size.at, format!("`size` is not an integer from 0 to {MAX_SIZE}")),
    }
}

fn order(json: &Json) -> Result<Order, ParseError> {
    let orders =
        [("ascending", Order::Ascending), ("descending", Order::Descending), ("ignore", Order::Ignore)];
    let Value::String(text) = &json.value else { return error(json.at, "`order` is not a string") };
    match orders.iter().find(|(name, _)| name.eq_ignore_ascii_case(text)) {
        Some((_, order)) => Ok(*order),
        None => error(json.at, "`order` is not `ascending`, `descending` or `ignore`"),
    }
}
