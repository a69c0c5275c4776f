//! Parses a file or directory in any format. Start at [`Reader`].
//!
//! `detect` identifies file formats, `lfs` recognizes a pointer of Git LFS, and
//! `accept_file` implements the format of the files in `.protoward/`.

mod detect;
mod lfs;
mod reader;
pub mod accept_file;

pub use detect::{is_request, is_saved_response};
pub use lfs::{is_pointer_to_set, name_shows_set};
pub use reader::Reader;

pub use crate::registry::pulsar::envelope::is_upload;
