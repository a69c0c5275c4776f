//! HTTP routes: the option `google.api.http`, as `google/api/http.proto` specifies it.

use std::fmt;
use std::ops::Range;

use itertools::Itertools;

use super::OptionValue;
use crate::model::OldNew;
use crate::protobuf::descriptor::options::HTTP;
use crate::protobuf::schema::{MessageId, Method, Pool, Target, is_word};
use crate::wording;

/// Both versions of a method.
type MethodPair<'p> = OldNew<(&'p Pool, &'p Method)>;

/// How many bindings of a method, and how many segments of a path, are compared. More count as malformed.
const MAX: usize = 100;

/// One way to call a method over HTTP.
#[derive(Debug, PartialEq)]
pub enum Binding<'v> {
    /// One that can be read.
    Valid(Route<'v>),
    /// Any other, in text format.
    Malformed(String),
}

/// A valid binding.
#[derive(Debug, Default, PartialEq)]
pub struct Route<'v> {
    /// `GET` and so on, or `*`.
    method: String,
    path: &'v str,
    /// Literals, `*`, and at most one `**`.
    segments: Vec<&'v str>,
    /// The field of each variable, and its segments.
    variables: Vec<(&'v str, Range<usize>)>,
    /// Empty, or with its colon.
    verb: &'v str,
    /// Empty, `*` or a field.
    body: &'v str,
    response_body: &'v str,
}

/// Whether a method has the option, which is not read for this.
pub fn has_route(method: &Method) -> bool {
    method.options.iter().any(|(name, _)| name == HTTP)
}

/// The bindings in the options of a method.
pub fn bindings(options: &OptionValue) -> Vec<Binding<'_>> {
    let (mut all, mut open) = (Vec::new(), options.all(HTTP).collect::<Vec<_>>());
    while let Some(rule) = open.pop() {
        open.extend(
            rule.all("additional_bindings")
                .collect::<Vec<_>>()
                .into_iter()
                .rev(),
        );
        let route = Route::parse(rule).filter(|_| all.len() < MAX);
        all.push(route.map_or_else(|| Binding::Malformed(rule.to_string()), Binding::Valid));
    }
    all
}

impl<'v> Route<'v> {
    fn parse(rule: &'v OptionValue) -> Option<Self> {
        let (mut route, mut patterns) = (Self::default(), Vec::new());
        for (name, value) in rule.fields() {
            match name {
                "get" | "put" | "post" | "delete" | "patch" => patterns.push((name, value)),
                "custom" => patterns.push((value.get("kind").text()?, value.get("path"))),
                "body" => route.body = value.text()?,
                "response_body" => route.response_body = value.text()?,
                "additional_bindings" | "selector" => {}
                _ => return None,
            }
        }
        let [(method, path)] = patterns[..] else {
            return None;
        };
        (route.method, route.path) = (method.to_uppercase(), path.text()?);
        let last = route.path.rfind(['/', '}'])?;
        let mut rest;
        (rest, route.verb) = route.path.split_at(
            route.path[last..]
                .find(':')
                .map_or(route.path.len(), |at| last + at),
        );
        while !rest.is_empty() {
            rest = route.add_segments(rest.strip_prefix('/')?)?;
        }
        let has_braces = route
            .segments
            .iter()
            .chain([&route.verb])
            .any(|it| it.contains(['{', '}']));
        let is_clear = route.segments.iter().filter(|it| **it == "**").count() <= 1;
        (!has_braces && is_clear && (1..=MAX).contains(&route.segments.len())).then_some(route)
    }

    /// Reads a segment or a variable, and returns the rest of the path.
    fn add_segments(&mut self, path: &'v str) -> Option<&'v str> {
        let Some(variable) = path.strip_prefix('{') else {
            let (segment, rest) = path.split_at(path.find('/').unwrap_or(path.len()));
            self.segments.push(segment);
            return Some(rest);
        };
        let (variable, rest) = variable.split_once('}')?;
        let (field, pattern) = variable.split_once('=').unwrap_or((variable, "*"));
        let start = self.segments.len();
        self.segments.extend(pattern.split('/'));
        self.variables.push((field, start..self.segments.len()));
        let is_name = field
            .split('.')
            .all(|name| !name.is_empty() && name.bytes().all(is_word));
        is_name.then_some(rest)
    }

    /// Says what happens to the first request that no new binding treats as this route does. `name` is that of the method.
    pub fn first_break(
        &self,
        new: &[Binding<'_>],
        methods: MethodPair<'_>,
        name: &str,
    ) -> Option<String> {
        // In a request, `*` stands for a text that no path has as a literal.
        [1, 2, 0, MAX + 1].into_iter().find_map(|many| {
            let expand = |it: &&'v str| {
                if *it == "**" {
                    vec!["*"; many]
                } else {
                    vec![*it]
                }
            };
            let request: Vec<&str> = self.segments.iter().flat_map(expand).collect();
            let mut fate = format!("no longer reaches {name}");
            for binding in new.iter().take(MAX) {
                if let Binding::Valid(route) = binding
                    && [&*self.method, "*"].contains(&&*route.method)
                    && route.verb == self.verb
                    && route.matches(&request)
                {
                    fate = difference(
                        OldNew {
                            old: self,
                            new: route,
                        },
                        request.len(),
                        methods,
                    )?;
                }
            }
            let mut texts = ["abc", "def", "ghi", "jkl"].into_iter().cycle();
            let mut path = request
                .into_iter()
                .filter_map(|it| if it == "*" { texts.next() } else { Some(it) });
            let request = format!("{} /{}{}", self.method, path.join("/"), self.verb);
            Some(format!("{} {fate}", wording::cut(&request)))
        })
    }

    fn matches(&self, request: &[&str]) -> bool {
        let fits = |(own, given): (&&str, &&str)| *own == "*" || own == given;
        let Some(at) = self.segments.iter().position(|it| *it == "**") else {
            return self.segments.len() == request.len()
                && self.segments.iter().zip(request).all(fits);
        };
        let before = self.segments[..at].iter().zip(request);
        let after = self.segments[at + 1..]
            .iter()
            .rev()
            .zip(request.iter().rev());
        self.segments.len() <= request.len() + 1 && before.chain(after).all(fits)
    }

    /// The segments that each variable takes of a matching path with this many.
    fn captures(&self, length: usize) -> impl Iterator<Item = Range<usize>> {
        let many = self
            .segments
            .iter()
            .position(|it| *it == "**")
            .unwrap_or(usize::MAX);
        let place = move |at: usize| {
            if at > many {
                at + length - self.segments.len()
            } else {
                at
            }
        };
        self.variables
            .iter()
            .map(move |(_, range)| place(range.start)..place(range.end))
    }
}

/// How the new route treats a request that both accept, whose path has this many segments. `None` if it does the same.
fn difference(
    routes: OldNew<&Route<'_>>,
    length: usize,
    methods: MethodPair<'_>,
) -> Option<String> {
    let is_same = |names: OldNew<&str>, message: fn(&Method) -> MessageId| {
        let OldNew { old, new } = methods
            .zip(names)
            .map(|((pool, it), name)| numbers(pool, message(it), name));
        // If a field only got another number, requests still fill it.
        old.is_some() && old == new || names.old == names.new && (new.is_some() || old.is_none())
    };
    let instead = |names: OldNew<&str>, unnamed: &str| {
        let OldNew { old, new } = names.map(|name| match name {
            "" => unnamed.to_owned(),
            "*" => "the whole message".to_owned(),
            name => format!("`{}`", wording::cut(name)),
        });
        if old == new {
            format!("{new}, which is gone")
        } else {
            format!("{new} instead of {old}")
        }
    };
    let fields = routes.map(|it| {
        it.variables
            .iter()
            .map(|(name, _)| *name)
            .collect::<Vec<_>>()
    });
    let (bodies, responses) = (routes.map(|it| it.body), routes.map(|it| it.response_body));
    let list = fields.as_ref().map(|it| it.join("`, `"));
    let has_same_segments = routes.old.captures(length).eq(routes.new.captures(length));
    if !has_same_segments && list.old == list.new {
        Some(format!(
            "fills `{}` with other values",
            wording::cut(&list.new)
        ))
    } else if !has_same_segments
        || fields
            .old
            .iter()
            .zip(&fields.new)
            .any(|(was, is)| !is_same([*was, *is].into(), |it| it.request))
    {
        Some(format!(
            "fills {}",
            instead(list.as_ref().map(|it| &**it), "no field")
        ))
    } else if !is_same(bodies, |it| it.request) {
        Some(format!("has a body for {}", instead(bodies, "no field")))
    } else {
        (!is_same(responses, |it| it.response))
            .then(|| format!("returns {}", instead(responses, "the whole message")))
    }
}

/// The numbers of the fields in a name such as `order.id`. `None` if one does not exist.
fn numbers(pool: &Pool, message: MessageId, path: &str) -> Option<Vec<i32>> {
    let mut target = Target::Message(message);
    let number = |name: &str| {
        let field = pool[target.message()?]
            .fields
            .iter()
            .find(|it| it.name == name)?;
        target = field.target;
        Some(field.number)
    };
    path.split('.').map(number).collect()
}

/// `POST /v1/orders/{id}, body: order`.
impl fmt::Display for Binding<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Route {
            method,
            path,
            body,
            response_body,
            ..
        } = match self {
            Self::Malformed(text) => return f.write_str(text),
            Self::Valid(route) => route,
        };
        let bodies = [("body", body), ("response_body", response_body)]
            .into_iter()
            .filter(|it| !it.1.is_empty());
        write!(
            f,
            "{method} {path}{}",
            bodies.map(|(name, it)| format!(", {name}: {it}")).join("")
        )
    }
}
