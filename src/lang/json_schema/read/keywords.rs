//! Translates the keywords of one schema into constraints, and refuses those of the wrong shape.

use std::sync::Arc;

use super::builder::{Builder, Scope};
use super::document::Site;
use super::file::Draft::{self, Four, Of2019, Of2020, Seven, Six};
use super::pattern;
use crate::lang::json_schema::model::{
    Bound, Decimal, Format, Id, Kind, Kinds, MAX_SIZE, Measure, Name, Obstacle, Test, Value,
};
use crate::model::{InputError, Result};

const TYPES: &str =
    "`string`, `number`, `integer`, `boolean`, `null`, `array`, `object`, or a list of these";

/// A keyword that depends on other schemas, and so only has a placeholder at first.
pub(super) enum Deferred {
    Reference(Id),
    /// `unevaluatedProperties` or `unevaluatedItems`, with its schema as the only child.
    Unevaluated(Id),
}

/// Reads the keywords of `schema`.
pub(super) struct KeywordReader<'r> {
    pub builder: &'r mut Builder,
    pub scope: &'r Scope,
    pub schema: &'r Value,
    pub deferred: Vec<Deferred>,
}

/// Returns the first and the last draft that have a keyword.
fn drafts(keyword: &str) -> (Draft, Draft) {
    match keyword {
        "$id" | "const" | "contains" | "propertyNames" => (Six, Of2020),
        "if" | "then" | "else" => (Seven, Of2020),
        "dependencies" => (Four, Seven),
        "$anchor"
        | "dependentRequired"
        | "dependentSchemas"
        | "minContains"
        | "maxContains"
        | "unevaluatedItems"
        | "unevaluatedProperties" => (Of2019, Of2020),
        "additionalItems" => (Four, Of2019),
        "$recursiveRef" => (Of2019, Of2019),
        "prefixItems" | "$dynamicAnchor" | "$dynamicRef" => (Of2020, Of2020),
        _ => (Four, Of2020),
    }
}

impl KeywordReader<'_> {
    /// Returns the constraints and annotations, in the order of the text.
    pub fn read(&mut self) -> Result<Vec<Id>> {
        let file = &self.scope.file;
        let is_only_reference =
            file.ignores_beside_references() && self.schema.get("$ref").is_some();
        let mut members = Vec::from_iter(self.schema.members());
        members.sort_by_key(|member| member.offset);

        let mut parts = Vec::new();
        for member in members {
            let site = self.scope.site(member);
            if matches!(&*member.key, "$defs" | "definitions") {
                // Even an unused definition must be valid.
                for definition in entries(&site)? {
                    self.subschema(&definition)?;
                }
            } else if self.sibling(&member.key).is_none()
                || (is_only_reference && &*member.key != "$ref")
            {
                parts.push(self.add(&site, Test::Annotation, []));
            } else {
                parts.extend(self.keyword(&site)?);
            }
        }
        Ok(parts)
    }

    fn keyword(&mut self, site: &Site) -> Result<Vec<Id>> {
        let only = match &*site.keyword {
            "properties" => return self.properties(site),
            "patternProperties" => return self.pattern_properties(site),
            "required" => return self.required(site),
            "dependencies" | "dependentRequired" | "dependentSchemas" => {
                return self.dependencies(site);
            }
            "items" | "prefixItems" | "additionalItems" => return self.items(site),
            "additionalProperties" => self.additional_properties(site)?,
            "propertyNames" => {
                let names = self.subschema(site)?;
                let others = self.add(site, Test::Not, [names]);
                let nothing = self.add(site, Test::Any, []);
                self.add(site, Test::Members, [others, nothing])
            }
            "allOf" => self.combination(site, Test::All)?,
            "anyOf" => self.combination(site, Test::Any)?,
            "oneOf" => self.combination(site, Test::One)?,
            "not" => {
                let negated = self.subschema(site)?;
                self.add(site, Test::Not, [negated])
            }
            "if" => {
                let condition = self.subschema(site)?;
                let then = self.branch(site, "then")?;
                let otherwise = self.branch(site, "else")?;
                self.add(site, Test::Condition, [condition, then, otherwise])
            }
            "then" | "else" if self.sibling("if").is_some() => return Ok(Vec::new()),
            "contains" => self.contains(site)?,
            "$ref" | "$dynamicRef" | "$recursiveRef" => {
                let id = self.add(site, Test::All, []);
                self.deferred.push(Deferred::Reference(id));
                id
            }
            "unevaluatedProperties" | "unevaluatedItems" => {
                let rest = self.subschema(site)?;
                let id = self.add(site, Test::All, [rest]);
                self.deferred.push(Deferred::Unevaluated(id));
                id
            }
            _ => {
                let test = self.assertion(site)?;
                self.add(site, test, [])
            }
        };
        Ok(vec![only])
    }

    /// Reads a keyword that has no subschema.
    fn assertion(&self, site: &Site) -> Result<Test> {
        Ok(match (&*site.keyword, &site.value) {
            ("type", _) => Test::Type(kinds(&site.value).ok_or_else(|| expected(site, TYPES))?),
            ("const", value) => Test::values([value.clone()]),
            ("enum", Value::Array(values)) => Test::values(values.iter().cloned()),
            ("enum", _) => return Err(expected(site, "a list")),
            ("minimum", _) => Test::Minimum(self.bound(site, "exclusiveMinimum")?),
            ("maximum", _) => Test::Maximum(self.bound(site, "exclusiveMaximum")?),
            ("exclusiveMinimum" | "exclusiveMaximum", Value::Boolean(_))
                if self.follows(Four, Four) =>
            {
                Test::Annotation
            }
            ("exclusiveMinimum" | "exclusiveMaximum", _) if !self.follows(Six, Of2020) => {
                return Err(expected(site, "`true` or `false` in draft 4"));
            }
            ("exclusiveMinimum", _) => Test::Minimum(exclusive_bound(site)?),
            ("exclusiveMaximum", _) => Test::Maximum(exclusive_bound(site)?),
            ("multipleOf", Value::Number(step)) if *step > Decimal::ZERO => Test::MultipleOf(*step),
            ("multipleOf", _) => return Err(expected(site, "a number greater than 0")),
            ("minLength", _) => Test::AtLeast(Measure::Characters, count(site)?),
            ("maxLength", _) => Test::AtMost(Measure::Characters, count(site)?),
            ("minItems", _) => Test::AtLeast(Measure::Items, count(site)?),
            ("maxItems", _) => Test::AtMost(Measure::Items, count(site)?),
            ("minProperties", _) => Test::AtLeast(Measure::Properties, count(site)?),
            ("maxProperties", _) => Test::AtMost(Measure::Properties, count(site)?),
            ("uniqueItems", Value::Boolean(true)) => Test::Unique,
            ("uniqueItems", Value::Boolean(false))
            | ("$id" | "$anchor" | "$dynamicAnchor", Value::String(_)) => Test::Annotation,
            ("uniqueItems", _) => return Err(expected(site, "`true` or `false`")),
            ("pattern", Value::String(pattern)) => pattern_test(site, pattern)?,
            ("format", Value::String(name)) if Format::example_of_unsupported(name).is_some() => {
                Test::Opaque(
                    Obstacle::Format(Arc::clone(name)),
                    Kinds::only(Kind::String),
                )
            }
            ("format", Value::String(name)) => name.parse().map_or(Test::Annotation, Test::Format),
            ("pattern" | "format" | "$id" | "$anchor" | "$dynamicAnchor", _) => {
                return Err(expected(site, "a string"));
            }
            // `contains` reads these, and without it they constrain nothing.
            ("minContains" | "maxContains", _) => count(site).map(|_| Test::Annotation)?,
            _ => Test::Annotation,
        })
    }

    /// Reads `minimum` or `maximum`, which draft 4 makes exclusive with a `flag` beside it.
    fn bound(&self, site: &Site, flag: &str) -> Result<Bound> {
        Ok(Bound {
            is_exclusive: self.schema.get(flag) == Some(&Value::Boolean(true)),
            ..exclusive_bound(site)?
        })
    }

    fn combination(&mut self, site: &Site, test: Test) -> Result<Id> {
        if site.value.items().is_empty() {
            return Err(expected(site, "a list of at least one schema"));
        }
        let members = self.subschemas(site)?;
        Ok(self.builder.add(site, test, members))
    }

    fn branch(&mut self, condition: &Site, keyword: &str) -> Result<Id> {
        match self.sibling(keyword) {
            Some(site) => self.subschema(&site),
            None => Ok(self.add(condition, Test::All, [])),
        }
    }
}

/// The keywords for objects.
impl KeywordReader<'_> {
    fn properties(&mut self, site: &Site) -> Result<Vec<Id>> {
        let mut parts = Vec::new();
        for (member, entry) in site.value.members().iter().zip(entries(site)?) {
            let schema = self.subschema(&entry)?;
            parts.push(self.add(&entry, Test::Property(member.key.clone()), [schema]));
        }
        if parts.is_empty() {
            parts.push(self.add(site, Test::NoProperties, []));
        }
        parts.sort_by_key(|id| self.builder.sites[id.0].offset);
        Ok(parts)
    }

    fn pattern_properties(&mut self, site: &Site) -> Result<Vec<Id>> {
        let mut parts = Vec::new();
        for (member, entry) in site.value.members().iter().zip(entries(site)?) {
            let names = self.add(&entry, pattern_test(&entry, &member.key)?, []);
            let schema = self.subschema(&entry)?;
            parts.push(self.add(&entry, Test::Members, [names, schema]));
        }
        Ok(parts)
    }

    fn additional_properties(&mut self, site: &Site) -> Result<Id> {
        let object = self.schema;
        let keys = |keyword| {
            object
                .get(keyword)
                .into_iter()
                .flat_map(Value::members)
                .map(|member| &member.key)
        };
        let mut covered = vec![self.add(site, Test::names(keys("properties")), [])];
        for pattern in keys("patternProperties") {
            covered.push(self.add(site, Test::Pattern(pattern.clone()), []));
        }
        let covered = self.builder.add(site, Test::Any, covered);
        let others = self.add(site, Test::Not, [covered]);
        let schema = self.subschema(site)?;
        Ok(self.add(site, Test::Members, [others, schema]))
    }

    fn required(&mut self, site: &Site) -> Result<Vec<Id>> {
        let names = names(&site.value).ok_or_else(|| expected(site, "a list of property names"))?;
        let tests = names.into_iter().map(Test::Required);
        Ok(tests.map(|test| self.add(site, test, [])).collect())
    }

    /// Reads each entry as a condition: if the value is an object with this property, then the entry applies.
    fn dependencies(&mut self, site: &Site) -> Result<Vec<Id>> {
        let mut parts = Vec::new();
        for (member, entry) in site.value.members().iter().zip(entries(site)?) {
            let is_list = match &*site.keyword {
                "dependencies" => entry.value.kind() == Kind::Array,
                keyword => keyword == "dependentRequired",
            };
            let then = if is_list {
                let required = self.required(&entry)?;
                self.builder.add(&entry, Test::All, required)
            } else {
                self.subschema(&entry)?
            };
            let is_object = self.add(&entry, Test::Type(Kinds::only(Kind::Object)), []);
            let is_present = self.add(&entry, Test::Required(member.key.clone()), []);
            let condition = self.add(&entry, Test::All, [is_object, is_present]);
            let otherwise = self.add(&entry, Test::All, []);
            parts.push(self.add(&entry, Test::Condition, [condition, then, otherwise]));
        }
        Ok(parts)
    }
}

/// The keywords for arrays.
impl KeywordReader<'_> {
    /// Reads a tuple, or the schema for the items after it. Draft 2020-12 renamed both.
    fn items(&mut self, site: &Site) -> Result<Vec<Id>> {
        let tuple_length = |keyword| match self.sibling(keyword)?.value {
            Value::Array(items) => Some(items.len()),
            _ => None,
        };
        let first = match (&*site.keyword, &site.value) {
            ("items", Value::Array(_)) if !self.follows(Four, Of2019) => {
                let error = expected(site, "one schema in draft 2020-12");
                return Err(error.help("use `prefixItems` for a tuple"));
            }
            ("items" | "prefixItems", Value::Array(_)) => {
                let schemas = self.subschemas(site)?.into_iter().enumerate();
                let item =
                    |(index, schema)| self.add(site, Test::Items(index..index + 1), [schema]);
                return Ok(schemas.map(item).collect());
            }
            ("prefixItems", _) => return Err(expected(site, "a list of schemas")),
            ("items", _) => Some(tuple_length("prefixItems").unwrap_or(0)),
            _ => tuple_length("items"),
        };
        let schema = self.subschema(site)?;
        Ok(vec![match first {
            Some(first) => self.add(site, Test::Items(first..usize::MAX), [schema]),
            None => self.add(site, Test::Annotation, []),
        }])
    }

    fn contains(&mut self, site: &Site) -> Result<Id> {
        let schema = self.subschema(site)?;
        let mut counts = Vec::new();
        for limit in ["minContains", "maxContains"]
            .map(|keyword| self.sibling(keyword))
            .iter()
            .flatten()
        {
            counts.push(format!("{}: {}", limit.keyword, count(limit)?));
        }
        let test = match counts.join(", ") {
            counts if counts.is_empty() => Test::Contains,
            counts => Test::Opaque(Obstacle::Keyword(counts.into()), Kinds::only(Kind::Array)),
        };
        Ok(self.add(site, test, [schema]))
    }
}

impl KeywordReader<'_> {
    fn add<const N: usize>(&mut self, site: &Site, test: Test, children: [Id; N]) -> Id {
        self.builder.add(site, test, children.into())
    }

    fn subschema(&mut self, site: &Site) -> Result<Id> {
        self.builder.schema(site, self.scope)
    }

    fn subschemas(&mut self, list: &Site) -> Result<Vec<Id>> {
        let sites = list.value.items().iter().map(|item| Site {
            value: item.clone(),
            ..list.clone()
        });
        sites.map(|site| self.subschema(&site)).collect()
    }

    /// Returns a keyword of the schema, unless its draft lacks that keyword.
    fn sibling(&self, keyword: &str) -> Option<Site> {
        let (first, last) = drafts(keyword);
        let member = self.schema.member(keyword)?;
        self.follows(first, last).then(|| self.scope.site(member))
    }

    fn follows(&self, first: Draft, last: Draft) -> bool {
        self.scope.file.follows(first, last)
    }
}

/// Returns a site for each member of a keyword's object, sorted by key.
pub(super) fn entries(site: &Site) -> Result<Vec<Site>> {
    let Value::Object(members) = &site.value else {
        return Err(expected(site, "an object"));
    };
    let entries = members.iter().map(|member| Site {
        offset: member.offset,
        value: member.value.clone(),
        ..site.clone()
    });
    Ok(entries.collect())
}

fn names(list: &Value) -> Option<Vec<Name>> {
    let Value::Array(items) = list else {
        return None;
    };
    items.iter().map(|item| item.as_str().cloned()).collect()
}

fn kinds(value: &Value) -> Option<Kinds> {
    if let Value::String(name) = value {
        return Kinds::named(name);
    }
    let names = names(value).filter(|names| !names.is_empty())?;
    names
        .iter()
        .try_fold(Kinds::NONE, |kinds, name| Some(kinds | Kinds::named(name)?))
}

fn pattern_test(site: &Site, pattern: &Name) -> Result<Test> {
    match pattern::mistake(pattern) {
        Some(mistake) => {
            Err(site.error(format!("this pattern is no regular expression: {mistake}")))
        }
        None => Ok(Test::Pattern(Arc::clone(pattern))),
    }
}

fn exclusive_bound(site: &Site) -> Result<Bound> {
    match site.value {
        Value::Number(number) => Ok(Bound {
            number,
            is_exclusive: true,
        }),
        _ => Err(expected(site, "a number")),
    }
}

fn count(site: &Site) -> Result<u64> {
    let count = match site.value {
        Value::Number(number) => number.to_count(MAX_SIZE),
        _ => None,
    };
    count.ok_or_else(|| expected(site, "a whole number that is not negative"))
}

pub(super) fn expected(site: &Site, shape: &str) -> InputError {
    let error = site.error(format!("`{}` must be {shape}", site.keyword));
    match &*site.keyword {
        "type" if site.value.items().contains(&Value::Null) => error.help("put `null` in quotes"),
        "$ref" if site.value == Value::Null => {
            error.help("put it in quotes, because `#` starts a comment in YAML")
        }
        "required" if site.value.kind() == Kind::Boolean => {
            error.help("list the property's name in the `required` of its object")
        }
        _ => error,
    }
}
