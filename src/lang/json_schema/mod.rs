//! Compares two versions of a JSON Schema.
//!
//! Each direction asks one question: is there a document that the writer may write, and that the reader refuses? A break
//! has such a *witness*, a pass is a proof that there is none, and anything else is undecided.
//!
//! | module | job |
//! |---|---|
//! | `model` | constraints and values, the same for all drafts |
//! | `read` | from JSON or YAML to constraints, with positions |
//! | `search` | validates a value, and searches for one |
//! | `compare` | finds the keywords that refuse a witness, and lists all edits |
//! | `load` | recognizes schemas, and finds the files that they refer to |
//! | `rules` | one file and one page per rule |
//! | `report` | turns a comparison into violations |
//! | `pairs` | pairs the files of two directories |
//! | `engine` | runs these steps for the pipeline |
//!
//! Start at `compare/breaks.rs`. The contract is `docs/reference/json-schema.md`.

mod model;
mod read;
mod search;
mod compare;
mod load;
pub mod rules;
mod report;
mod pairs;
mod engine;

pub use engine::JsonSchemaEngine;
pub use load::{
    JsonSchemaSet, Recognition, RegisteredText, SchemaFiles, is_json_or_yaml, list_files,
    load_directory, load_file, load_registered, may_be_part, recognize,
};
pub use read::{Document, SchemaFile};
