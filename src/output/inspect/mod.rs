//! Reports for `inspect`: what a schema contains after linking.
//!
//! A `.proto` file and its descriptor set look the same. `inspection` collects the facts, and
//! `text` and `json` print them.

mod inspection;
mod json;
mod text;

pub use inspection::Inspection;
pub use json::json;
pub use text::{details, text};
