//! Text helpers, for messages that stay short and consistent whatever the input.

mod names;
mod truncation;
mod lists;
mod shared;

pub use lists::{MAX_LISTED, join_or_none, join_with_and, list};
pub use names::{differs_by_affix, is_same_name, matches, nearest, simple_name};
pub use shared::{
    FIX_THE_CASE, INCLUDE_IMPORTS, NAME_A_BASELINE, NO_JSON_RULES_FOR_AVRO, add_import_roots,
    ask_for_imports, wrong_case,
};
pub use truncation::{cut, cut_alike, cut_utf16, short_hash, shorten, shorten_value};
