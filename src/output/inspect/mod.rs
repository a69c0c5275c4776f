//! Reports for `inspect`: what a schema contains after linking. A `.proto` file and its descriptor set look the same.

mod inspection;
mod json;
mod text;

pub use inspection::Inspection;
pub use json::json;
pub use text::{details, text};
