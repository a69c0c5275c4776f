//! `protoward init`: writes a `protoward.toml` that contains the defaults. Never overwrites a file.

use std::io;
use std::path::Path;

use super::args::Init;
use super::{Streams, output};
use crate::config::{FILE_NAME, NEW_FILE};
use crate::exit::Exit;
use crate::source::Project;

pub(super) fn run(args: &Init, streams: &mut Streams<'_>) -> Exit {
    if args.print {
        return output::print(NEW_FILE.as_bytes(), Exit::Compatible, streams);
    }
    // A new file would hide the settings in a parent directory.
    let above = match Project::find(FILE_NAME) {
        Ok(found) => found.map(|project| project.file),
        Err(error) => Some(error.input),
    };
    let problem = match above {
        Some(file) if file == FILE_NAME => format!("{FILE_NAME} already exists"),
        Some(file) => format!("`{file}` already applies to this directory"),
        None => match output::create(NEW_FILE.as_bytes(), Path::new(FILE_NAME)) {
            Ok(()) => {
                let text = format!("wrote {FILE_NAME}, which contains the defaults\n");
                return output::print(text.as_bytes(), Exit::Compatible, streams);
            }
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {
                format!("{FILE_NAME} already exists")
            }
            Err(error) => format!("cannot write {FILE_NAME}: {error}"),
        },
    };
    // If stderr is closed, nobody can see the message.
    let _ = writeln!(streams.stderr, "error: {problem}; `protoward init --print` shows the defaults");
    Exit::Usage
}
