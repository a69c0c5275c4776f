//! HTTP routes declared with the `google.api.http` option, as specified in `google/api/http.proto`.
//!
//! Gateways translate REST requests into method calls. REST clients depend on the routes, so a
//! change can break them without affecting gRPC clients. Routes are compared by the requests they
//! accept, not by their spelling.
//!
//! `template` parses and matches paths, and `route` parses a method's bindings. `broken` compares
//! two versions of a method, and `shadowed` compares a method with the others in its package.
//! `routed_types` finds the types that routes expose.

mod template;
mod route;
mod gateways;
mod broken;
mod shadowed;
mod routed_types;
#[cfg(test)]
mod tests;

pub use broken::{BrokenRoutes, adds_route, broken_routes, changes_malformed_route, gains_body};
pub use gateways::{Gateway, default_host};
pub use route::{OPTION, has_route, types_named_by_routes};
pub use routed_types::RoutedTypes;
pub use shadowed::{
    Reordering, Shadowing, methods_with_taken_routes, reordered_routes, shadowed_routes,
};
