//! Parses a method's routes from its options.
//!
//! Parsing is infallible. A malformed binding is kept as text, so that changes to it are still
//! detected.

use std::fmt;

use super::template::{PathTemplate, SamplePath};
use crate::compiler::descriptor::options::{HTTP, OptionValue};
use crate::compiler::schema::{Field, MessageId, Method, Pool, Target};
use crate::wording;

/// The name of the option that declares a method's routes.
pub const OPTION: &str = HTTP;

/// The maximum number of bindings per method. Any further bindings are treated as malformed.
const MAX_BINDINGS: usize = 100;

/// Whether a method sets `google.api.http`. This is cheap because the value is not parsed.
pub fn has_route(method: &Method) -> bool {
    method.options.contains(OPTION)
}

/// Returns the numbers of the top-level request fields whose names never appear in an HTTP request,
/// because every binding maps them to a path variable or to the `body`.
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

/// Returns a method's bindings in declaration order.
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

/// Returns the bindings of a method that a gateway can serve.
pub fn routes(pool: &Pool, method: &Method) -> Vec<Route> {
    let mut routes = Vec::new();
    for binding in bindings(method) {
        if let Binding::Valid(route) = binding
            && route.missing_fields(pool, method).is_empty()
        {
            routes.push(route);
        }
    }
    routes
}

/// The top-level HTTP rule, or one of its `additional_bindings`.
#[derive(Debug)]
pub enum Binding {
    Valid(Route),
    /// A binding that failed to parse, in text format.
    Malformed(String),
}

impl Binding {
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
    pub method: HttpMethod,
    pub path: PathTemplate,
    /// The part of the request message mapped to the body. Unbound fields are query parameters.
    pub body: HttpBody,
    /// The part of the response message mapped to the body.
    pub response_body: HttpBody,
}

impl Route {
    /// Parses a `google.api.HttpRule`, ignoring its additional bindings. Returns `None` if the rule
    /// is malformed or does not specify exactly one HTTP method and path.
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
                // `selector` is only meaningful in a service configuration.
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

    /// Returns the fields that this route names, but that `method` lacks. Gateways reject such a route.
    pub fn missing_fields(&self, pool: &Pool, method: &Method) -> Vec<&str> {
        let mut missing: Vec<_> = self.path.fields().chain(self.body.field()).collect();
        missing.retain(|path| !may_have_field(pool, method.request, path));
        let in_response = self.response_body.field();
        missing.extend(in_response.filter(|path| !may_have_field(pool, method.response, path)));
        missing
    }

    /// Whether this route accepts every request that `other` accepts.
    pub fn covers(&self, other: &Self) -> bool {
        self.method.covers(&other.method) && self.path.covers(&other.path)
    }

    /// Whether some request matches both routes.
    pub fn overlaps(&self, other: &Self) -> bool {
        (self.method.covers(&other.method) || other.method.covers(&self.method))
            && self.path.overlaps(&other.path)
    }

    /// Formats a sample request to `path`: `GET /v1/orders/abc`.
    pub fn request(&self, path: SamplePath<'_>) -> String {
        wording::cut(&format!("{} {path}", self.method))
    }

    /// Whether a top-level request field is bound directly to a path variable or to the body.
    fn carries_without_name(&self, field: &str) -> bool {
        self.body.field() == Some(field) || self.path.fields().any(|name| name == field)
    }
}

/// Returns the types whose fields the routes of a method name: its request and response, and for a path such as
/// `{order.customer.id}`, each message on the way.
pub fn types_named_by_routes(pool: &Pool, method: &Method) -> Vec<Target> {
    let mut types = vec![method.request.target(), method.response.target()];
    for route in routes(pool, method) {
        for path in route.path.fields().chain(route.body.field()) {
            types.extend(fields_on_path(pool, method.request, path).map(|field| field.target));
        }
        if let Some(path) = route.response_body.field() {
            types.extend(fields_on_path(pool, method.response, path).map(|field| field.target));
        }
    }
    types
}

/// Returns the fields of `message` that a `path` such as `order.id` leads through, as far as they exist. JSON names
/// count, because a gateway may accept them.
fn fields_on_path<'p>(
    pool: &'p Pool,
    message: MessageId,
    path: &str,
) -> impl Iterator<Item = &'p Field> {
    path.split('.').scan(message.target(), |owner, name| {
        let mut fields = pool[owner.message()?].fields.iter();
        let field = fields.find(|field| field.name == name || field.json_name() == name)?;
        *owner = field.target;
        Some(field)
    })
}

/// Whether `message` has the field at a `path` such as `order.id`, or a missing import could
/// declare it.
fn may_have_field(pool: &Pool, message: MessageId, path: &str) -> bool {
    let found: Vec<_> = fields_on_path(pool, message, path).collect();
    let owner = found
        .last()
        .map_or(Some(message), |field| field.target.message());
    found.len() == path.split('.').count() || owner.is_some_and(|owner| pool.is_incomplete(owner))
}

/// Formats a route on one line: `POST /v1/orders/{id}, body: order`.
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
    Any,
    /// A single method, in upper case. A `custom` pattern can use any name.
    Named(String),
}

impl HttpMethod {
    fn parse(text: &str) -> Self {
        match text {
            "*" => Self::Any,
            name => Self::Named(name.to_uppercase()),
        }
    }

    /// Whether this accepts every HTTP method that `other` accepts.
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

/// The part of a message mapped to the body of an HTTP request or response.
#[derive(Debug, PartialEq)]
pub enum HttpBody {
    Empty,
    /// All fields not bound by the path.
    WholeMessage,
    /// The value of the named field.
    Field(String),
}

impl HttpBody {
    /// Returns `None` for an empty string, which is equivalent to omitting the setting.
    fn parse(text: &str) -> Option<Self> {
        match text {
            "" => None,
            "*" => Some(Self::WholeMessage),
            name => Some(Self::Field(name.to_owned())),
        }
    }

    /// Returns the field name if the body is a single field.
    pub fn field(&self) -> Option<&str> {
        match self {
            Self::Field(name) => Some(name),
            Self::Empty | Self::WholeMessage => None,
        }
    }
}
