//! Reads the routes of a method from its options.
//!
//! Nothing here fails. A binding that cannot be read is kept as text, so that a change to it is
//! still noticed.

use std::fmt;

use super::template::{PathTemplate, SamplePath};
use crate::lang::protobuf::descriptor::options::{HTTP, OptionValue};
use crate::lang::protobuf::schema::{Method, Pool};
use crate::wording;

/// The name of the option that has the routes of a method.
pub const OPTION: &str = HTTP;

/// How many bindings of one method are read. All further ones count as malformed.
const MAX_BINDINGS: usize = 100;

/// Whether a method has the option. This is cheap, because the option is not read.
pub fn has_route(method: &Method) -> bool {
    method.options.contains(OPTION)
}

/// Returns the numbers of the top-level fields of the request that no HTTP request of this method
/// carries by name, because every binding has them in its path or as its `body`.
pub fn fields_without_json_name(pool: &Pool, method: &Method) -> Vec<i32> {
    let bindings = bindings(method);
    if bindings.is_empty() {
        return Vec::new();
    }

    let mut numbers = Vec::new();
    for field in &pool[method.request].fields {
        let is_nameless = bindings.iter().all(|binding| match binding {
            Binding::Valid(route) => route.carries_without_name(&field.name),
            Binding::Malformed(_) => false,
        });
        if is_nameless {
            numbers.push(field.number);
        }
    }
    numbers
}

/// Returns all bindings of a method, in the order in which they are written.
pub fn bindings(method: &Method) -> Vec<Binding> {
    if !has_route(method) {
        return Vec::new();
    }
    let options = method.options.read();

    let mut bindings = Vec::new();
    let mut unread: Vec<&OptionValue> = options.all(OPTION).collect();
    while let Some(value) = unread.pop() {
        match Route::parse(value) {
            Some(route) if bindings.len() < MAX_BINDINGS => bindings.push(Binding::Valid(route)),
            _ => bindings.push(Binding::Malformed(value.to_string())),
        }
        let additional: Vec<_> = value.all("additional_bindings").collect();
        unread.extend(additional.into_iter().rev());
    }
    bindings
}

/// Returns those bindings of a method that can be read.
pub fn routes(method: &Method) -> Vec<Route> {
    let mut routes = Vec::new();
    for binding in bindings(method) {
        if let Binding::Valid(route) = binding {
            routes.push(route);
        }
    }
    routes
}

/// The option itself, or one of its `additional_bindings`.
#[derive(Debug)]
pub enum Binding {
    /// One that can be read.
    Valid(Route),
    /// Any other, in text format.
    Malformed(String),
}

impl Binding {
    /// Whether it cannot be read.
    pub fn is_malformed(&self) -> bool {
        matches!(self, Self::Malformed(_))
    }
}

impl fmt::Display for Binding {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Valid(route) => route.fmt(formatter),
            Self::Malformed(text) => formatter.write_str(text),
        }
    }
}

/// One way to call a method over HTTP.
#[derive(Debug)]
pub struct Route {
    /// The HTTP method of its requests.
    pub method: HttpMethod,
    /// The path of its requests.
    pub path: PathTemplate,
    /// What the body of a request fills. All other fields are query parameters.
    pub body: HttpBody,
    /// What the body of a response contains.
    pub response_body: HttpBody,
}

impl Route {
    /// Parses a `google.api.HttpRule`, without its additional bindings. Returns `None` if it is
    /// malformed, which it also is unless it has exactly one HTTP method with a path.
    fn parse(rule: &OptionValue) -> Option<Self> {
        let mut patterns = Vec::new();
        let mut body = HttpBody::Empty;
        let mut response_body = HttpBody::WholeMessage;
        for (name, value) in rule.fields() {
            match name {
                "get" | "put" | "post" | "delete" | "patch" => patterns.push((name, value)),
                "custom" => patterns.push((value.get("kind").text()?, value.get("path"))),
                "body" => body = HttpBody::parse(value.text()?).unwrap_or(body),
                "response_body" => {
                    response_body = HttpBody::parse(value.text()?).unwrap_or(response_body);
                }
                // A selector only has a meaning in the configuration of a service.
                "additional_bindings" | "selector" => {}
                _ => return None,
            }
        }

        let [(method, path)] = patterns[..] else {
            return None;
        };
        Some(Self {
            method: HttpMethod::parse(method),
            path: PathTemplate::parse(path.text()?)?,
            body,
            response_body,
        })
    }

    /// Whether it accepts every request that another route accepts.
    pub fn covers(&self, other: &Self) -> bool {
        self.method.covers(&other.method) && self.path.covers(&other.path)
    }

    /// Shows a request to one of its paths: `GET /v1/orders/abc`.
    pub fn request(&self, path: SamplePath<'_>) -> String {
        wording::cut(&format!("{} {path}", self.method))
    }

    /// Whether a top-level field of the request is all of a variable, or all of the body.
    fn carries_without_name(&self, field: &str) -> bool {
        self.body.field() == Some(field) || self.path.fields().any(|name| name == field)
    }
}

/// Shows a route on one line: `POST /v1/orders/{id}, body: order`.
impl fmt::Display for Route {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} {}", self.method, self.path.text())?;
        match &self.body {
            HttpBody::Empty => {}
            HttpBody::WholeMessage => write!(formatter, ", body: *")?,
            HttpBody::Field(name) => write!(formatter, ", body: {name}")?,
        }
        match self.response_body.field() {
            Some(name) => write!(formatter, ", response_body: {name}"),
            None => Ok(()),
        }
    }
}

/// The HTTP methods that a route accepts.
#[derive(Debug, PartialEq)]
pub enum HttpMethod {
    /// All of them.
    Any,
    /// One, in upper case. A `custom` pattern can name any word.
    Named(String),
}

impl HttpMethod {
    fn parse(text: &str) -> Self {
        match text {
            "*" => Self::Any,
            name => Self::Named(name.to_uppercase()),
        }
    }

    /// Whether it accepts all that another one accepts.
    pub fn covers(&self, other: &Self) -> bool {
        *self == Self::Any || self == other
    }
}

impl fmt::Display for HttpMethod {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Any => formatter.write_str("*"),
            Self::Named(name) => formatter.write_str(name),
        }
    }
}

/// The part of a message that is the body of an HTTP request or response.
#[derive(Debug, PartialEq)]
pub enum HttpBody {
    /// There is no body.
    Empty,
    /// All fields that are not in the path.
    WholeMessage,
    /// The value of the field with this name.
    Field(String),
}

impl HttpBody {
    /// Returns `None` for an empty text, which is the same as leaving it out.
    fn parse(text: &str) -> Option<Self> {
        match text {
            "" => None,
            "*" => Some(Self::WholeMessage),
            name => Some(Self::Field(name.to_owned())),
        }
    }

    /// The name of the field, if the body is one.
    pub fn field(&self) -> Option<&str> {
        match self {
            Self::Field(name) => Some(name),
            Self::Empty | Self::WholeMessage => None,
        }
    }
}
