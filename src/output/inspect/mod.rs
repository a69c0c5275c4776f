//! Output for `inspect`, which shows the contents of a schema after linking.
//!
//! A `.proto` file and its descriptor set produce the same output. `inspection` collects the data,
//! and `text` and `json` print it.

mod inspection;
mod json;
mod text;

pub use inspection::Inspection;
pub use json::json;
pub use text::{details, text};
