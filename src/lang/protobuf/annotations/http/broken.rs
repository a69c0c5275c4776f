//! Finds HTTP requests that a method no longer handles the same way.
//!
//! Every request accepted by an old route must be accepted by a new route that binds the same
//! values to the same fields. An old route can be split across several new routes.

use foldhash::HashSet;
use itertools::Itertools;

use super::route::{Binding, HttpBody, Route, bindings, has_route, routes};
use super::template::SamplePath;
use crate::compiler::schema::{ElementId, Field, MessageId, Method, Pool, Target};
use crate::model::OldNew;
use crate::wording;

/// The routes of a method that a change breaks.
#[derive(Clone, Debug)]
pub struct BrokenRoutes {
    /// The broken routes and their replacements, such as `POST /v1/orders/{id}, body: order`. An
    /// unchanged route that refers to a removed field appears on both sides.
    pub routes: OldNew<Vec<String>>,
    /// The fields that the broken routes name, and that no longer exist under those names.
    pub missing_fields: Vec<String>,
    /// Whether a new route matches exactly the requests of a broken one, as when only `body` changed. A
    /// gateway cannot serve both.
    pub has_duplicate: bool,
    /// Whether any of the replacement routes is malformed.
    pub is_malformed: bool,
    /// The effect on a sample request.
    pub consequence: String,
}

/// Compares the routes of two versions of a method. Returns `None` if every previously valid
/// request is still handled the same way.
///
/// Routes refer to fields, so they can break even if the options are unchanged.
pub fn broken_routes(pools: OldNew<&Pool>, methods: OldNew<ElementId>) -> Option<BrokenRoutes> {
    let declarations = pools.methods(methods)?;
    if !has_route(declarations.old) {
        return None;
    }
    let bindings = declarations.map(bindings);
    let new_routes = resolve_all(pools.new, declarations.new, &bindings.new);

    let mut broken = Vec::new();
    let mut kept = HashSet::default();
    for binding in &bindings.old {
        // We cannot tell which requests a malformed route accepted, so it is never reported as
        // broken.
        if let Binding::Valid(route) = binding
            && !can_be_repaired(route, pools, declarations)
            && let old = ResolvedRoute::new(pools.old, declarations.old, route)
            && let Some(request) = first_broken_request(&old, &new_routes)
        {
            broken.push(request);
        } else {
            kept.insert(binding.to_string());
        }
    }
    let consequence = broken.first()?.describe(&pools.old.full_name(methods.old));

    let lost = || broken.iter().map(|request| request.old_route);
    let missing_fields = lost().flat_map(|route| route.missing_fields(pools.new, declarations.new));
    let has_duplicate = lost()
        .cartesian_product(&new_routes)
        .any(|(old, new)| new.route.covers(old) && old.covers(new.route));
    let mut instead = bindings.new.iter().collect_vec();
    instead.retain(|binding| !kept.contains(&binding.to_string()));
    Some(BrokenRoutes {
        routes: OldNew {
            old: lost().map(ToString::to_string).collect(),
            new: instead.iter().map(ToString::to_string).collect(),
        },
        missing_fields: missing_fields.unique().map_into().collect(),
        has_duplicate,
        is_malformed: instead.iter().any(|binding| binding.is_malformed()),
        consequence,
    })
}

/// Whether an old `route` names a field that its method lacks, so that a change only corrects that name. It does more
/// if the body becomes the whole message, because clients must then send other JSON.
fn can_be_repaired(route: &Route, pools: OldNew<&Pool>, methods: OldNew<&Method>) -> bool {
    if route.missing_fields(pools.old, methods.old).is_empty() {
        return false;
    }
    let mut new_routes = routes(pools.new, methods.new).into_iter();
    route.body.field().is_none() || new_routes.all(|new| new.body != HttpBody::WholeMessage)
}

/// Whether the new version of a method serves a request that the old version does not, meaning that
/// reverting the change would break a route.
pub fn adds_route(pools: OldNew<&Pool>, methods: OldNew<ElementId>) -> bool {
    broken_routes(pools.swapped(), methods.swapped()).is_some()
}

/// Whether a route that had no body now has one, and is otherwise the same.
pub fn gains_body(pools: OldNew<&Pool>, methods: OldNew<ElementId>) -> bool {
    let Some(declarations) = pools.methods(methods) else {
        return false;
    };
    let OldNew { old, new } = pools
        .zip(declarations)
        .map(|(pool, method)| routes(pool, method));
    let has_body = |route: &&Route| route.body != HttpBody::Empty;
    let kept: HashSet<String> = new.iter().map(ToString::to_string).collect();
    old.iter()
        .filter(|old| !has_body(old) && !kept.contains(&old.to_string()))
        .cartesian_product(new.iter().filter(has_body))
        .any(|(old, new)| {
            new.method.covers(&old.method)
                && old
                    .path
                    .samples(new.path.segment_count())
                    .into_iter()
                    .all(|path| new.path.matches(path))
        })
}

/// Whether a malformed binding was added or removed. The effect on clients is unknown.
pub fn changes_malformed_route(pools: OldNew<&Pool>, methods: OldNew<ElementId>) -> bool {
    let Some(declarations) = pools.methods(methods) else {
        return false;
    };
    let malformed = declarations.map(malformed_texts);
    malformed.old != malformed.new
}

fn malformed_texts(method: &Method) -> HashSet<String> {
    let mut texts = HashSet::default();
    for binding in bindings(method) {
        if let Binding::Malformed(text) = binding {
            texts.insert(text);
        }
    }
    texts
}

/// A route with its field references resolved against one schema version.
struct ResolvedRoute<'r> {
    route: &'r Route,
    variables: Vec<NamedField<'r>>,
    body: Option<NamedField<'r>>,
    response_body: Option<NamedField<'r>>,
    /// The request's top-level fields that the path does not bind. `None` if its import is missing.
    unbound: Option<Vec<i32>>,
}

impl<'r> ResolvedRoute<'r> {
    fn new(pool: &Pool, method: &Method, route: &'r Route) -> Self {
        let in_request = |name| NamedField::find(pool, method.request, name);
        let in_response = |name| NamedField::find(pool, method.response, name);
        let unbound = pool[method.request]
            .fields
            .iter()
            .filter(|field| !is_bound(pool, route, field));
        Self {
            route,
            unbound: (!pool.is_incomplete(method.request))
                .then(|| unbound.map(|field| field.number).collect()),
            variables: route.path.fields().map(in_request).collect(),
            body: route.body.field().map(in_request),
            response_body: route.response_body.field().map(in_response),
        }
    }
}

fn resolve_all<'r>(
    pool: &Pool,
    method: &Method,
    bindings: &'r [Binding],
) -> Vec<ResolvedRoute<'r>> {
    let mut routes = Vec::new();
    for binding in bindings {
        if let Binding::Valid(route) = binding {
            routes.push(ResolvedRoute::new(pool, method, route));
        }
    }
    routes
}

/// Whether the path binds a field, or all of the fields inside it.
fn is_bound(pool: &Pool, route: &Route, field: &Field) -> bool {
    let name = &*field.name;
    let is_variable = |name: &str| route.path.fields().any(|variable| variable == name);
    let inner = field
        .target
        .message()
        .map_or(&[][..], |id| &pool[id].fields);
    is_variable(name)
        || (!inner.is_empty()
            && inner
                .iter()
                .all(|inner| is_variable(&format!("{name}.{}", inner.name))))
}

/// A field referenced by a route, such as `order.id`.
struct NamedField<'r> {
    name: &'r str,
    /// The field number for each component of the name. `None` if the field does not exist or its
    /// message comes from a missing import.
    numbers: Option<Vec<i32>>,
}

impl<'r> NamedField<'r> {
    fn find(pool: &Pool, message: MessageId, name: &'r str) -> Self {
        Self {
            name,
            numbers: field_numbers(pool, message, name),
        }
    }

    /// Whether `new` refers to the new version of this field.
    fn is_continued_by(&self, new: &Self) -> bool {
        let has_same_name = self.name == new.name;
        match (&self.numbers, &new.numbers) {
            // The binding still works if the field was renamed or renumbered, but not both.
            (Some(old), Some(new)) => has_same_name || old == new,
            (Some(_), None) => false,
            (None, _) => has_same_name,
        }
    }
}

fn field_numbers(pool: &Pool, message: MessageId, path: &str) -> Option<Vec<i32>> {
    let mut numbers = Vec::new();
    let mut owner = Target::Message(message);
    for name in path.split('.') {
        let fields = &pool[owner.message()?].fields;
        let field = fields.iter().find(|field| field.name == name)?;
        numbers.push(field.number);
        owner = field.target;
    }
    Some(numbers)
}

/// A previously valid request that no new route handles the same way.
struct BrokenRequest<'r> {
    old_route: &'r Route,
    path: SamplePath<'r>,
    /// A new route that accepts the request, and how it differs from the old route.
    reached: Option<(&'r Route, RouteDifference)>,
}

/// How two routes differ in handling a request that both accept.
#[derive(Clone, Copy)]
enum RouteDifference {
    /// The variables capture different parts of the path.
    Values,
    /// The variables bind to different fields.
    Fields,
    Body,
    ResponseBody,
}

fn first_broken_request<'r>(
    old: &ResolvedRoute<'r>,
    new_routes: &[ResolvedRoute<'r>],
) -> Option<BrokenRequest<'r>> {
    let lengths = new_routes.iter().map(|new| new.route.path.segment_count());
    let paths = old.route.path.samples(lengths.max().unwrap_or(0));
    paths
        .into_iter()
        .find_map(|path| broken_request(old, path, new_routes))
}

/// Tests one sample path of an old route. Returns `None` if a new route handles it the same way.
fn broken_request<'r>(
    old: &ResolvedRoute<'r>,
    path: SamplePath<'r>,
    new_routes: &[ResolvedRoute<'r>],
) -> Option<BrokenRequest<'r>> {
    let mut reached = None;
    for new in new_routes {
        if !new.route.method.covers(&old.route.method) || !new.route.path.matches(path) {
            continue;
        }
        match route_difference(OldNew { old, new }, path) {
            Some(difference) => reached = Some((new.route, difference)),
            None => return None,
        }
    }
    Some(BrokenRequest {
        old_route: old.route,
        path,
        reached,
    })
}

/// Returns the first difference in how two routes handle `path`, which both must match.
fn route_difference(
    routes: OldNew<&ResolvedRoute<'_>>,
    path: SamplePath<'_>,
) -> Option<RouteDifference> {
    let OldNew { old, new } = routes;

    let captures = routes.map(|resolved| resolved.route.path.captures(path));
    if !captures.old.eq(captures.new) {
        return Some(RouteDifference::Values);
    }
    let mut variables = old.variables.iter().zip(&new.variables);
    if !variables.all(|(old, new)| old.is_continued_by(new)) {
        return Some(RouteDifference::Fields);
    }

    let has_same_body = match (&old.body, &new.body) {
        (Some(old), Some(new)) => old.is_continued_by(new),
        _ if old.route.body == HttpBody::Empty => !moves_field_into_body(routes),
        _ => old.route.body == new.route.body,
    };
    if !has_same_body {
        return Some(RouteDifference::Body);
    }

    let has_same_response = match (&old.response_body, &new.response_body) {
        (Some(old), Some(new)) => old.is_continued_by(new),
        _ => old.route.response_body == new.route.response_body,
    };
    if !has_same_response {
        return Some(RouteDifference::ResponseBody);
    }
    None
}

/// Whether the new body takes a field that old clients send in the query.
fn moves_field_into_body(OldNew { old, new }: OldNew<&ResolvedRoute<'_>>) -> bool {
    let Some(in_query) = &old.unbound else {
        return new.route.body != HttpBody::Empty;
    };
    match &new.body {
        Some(field) => field
            .numbers
            .as_ref()
            .is_none_or(|numbers| in_query.contains(&numbers[0])),
        None => new.route.body == HttpBody::WholeMessage && !in_query.is_empty(),
    }
}

impl BrokenRequest<'_> {
    /// Describes the effect on the request: `GET /v1/orders/abc no longer reaches shop.Orders.Get`.
    fn describe(&self, method_name: &str) -> String {
        let request = self.old_route.request(self.path);
        let Some((new_route, difference)) = self.reached else {
            return format!("{request} no longer reaches {method_name}");
        };
        let routes = OldNew {
            old: self.old_route,
            new: new_route,
        };

        let fields = routes.map(describe_variables);
        match difference {
            RouteDifference::Values if fields.old == fields.new => {
                format!("{request} fills {} with different values", fields.new)
            }
            RouteDifference::Values | RouteDifference::Fields => {
                format!("{request} fills {}", instead_of(fields))
            }
            RouteDifference::Body => {
                let bodies = routes.map(|route| describe_body(&route.body));
                format!("{request} maps its body to {}", instead_of(bodies))
            }
            RouteDifference::ResponseBody => {
                let bodies = routes.map(|route| describe_body(&route.response_body));
                format!("{request} returns {}", instead_of(bodies))
            }
        }
    }
}

fn describe_variables(route: &Route) -> String {
    let names = route.path.fields().join("`, `");
    if names.is_empty() {
        "no field".to_owned()
    } else {
        format!("`{}`", wording::cut(&names))
    }
}

fn describe_body(body: &HttpBody) -> String {
    match body {
        HttpBody::Empty => "no field".to_owned(),
        HttpBody::WholeMessage => "the whole message".to_owned(),
        HttpBody::Field(name) => format!("`{}`", wording::cut(name)),
    }
}

/// Formats the fields bound by two routes as "`new` instead of `old`". If the names are identical,
/// states that the field no longer exists.
fn instead_of(OldNew { old, new }: OldNew<String>) -> String {
    if old == new {
        format!("{new}, which no longer exists")
    } else {
        format!("{new} instead of {old}")
    }
}
