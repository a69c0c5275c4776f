//! HTTP routes: the option `google.api.http`, as `google/api/http.proto` specifies it.
//!
//! Gateways turn the requests of REST clients into calls of methods. These clients know only the
//! routes, so a change can break them while all gRPC clients still work. Routes are compared by the
//! requests that they accept, and not by how they are written.
//!
//! `template` parses and matches paths, and `route` reads the bindings of a method. `broken`
//! compares two versions of one method, and `shadowed` compares a method with its neighbors.

mod template;
mod route;
mod broken;
mod shadowed;
#[cfg(test)]
mod tests;

pub use broken::{BrokenRoutes, adds_route, broken_routes, changes_malformed_route};
pub use route::{OPTION, fields_without_json_name, has_route};
pub use shadowed::{Shadowing, shadowed_routes};
