//! Schemas in git: runs the program in temporary repositories.

mod accepted;
mod avro;
#[cfg(unix)]
mod base;
mod changes;
mod fetching;
mod index;
mod moved;
mod paths;
mod refs;
mod repositories;
mod tags;

use crate::support::scratch::{Output, Scratch};

impl Scratch {
    /// Checks, runs the `git fetch` command that the help suggests, and checks again.
    #[track_caller]
    fn check_after_fetch(&self, clone: &str, path: &str, arg: &str) -> Output {
        let failed = self.check(clone, &[path, "--against", arg]);
        failed.is(2, &["`git fetch "]);
        let mut quoted = failed.text.split('`').skip(1).step_by(2);
        let command = quoted.find(|part| part.starts_with("git fetch ")).expect("a command");
        let output = self.command("sh", clone).args(["-c", command]).output().expect("a shell");
        assert!(output.status.success(), "{command}: {}", String::from_utf8_lossy(&output.stderr));
        self.check(clone, &[path, "--against", arg, "-v"])
    }
}

/// A source with one message, which has one field of a type.
fn rec(field: &str) -> String {
    format!("syntax = \"proto3\";\npackage ci;\nmessage Rec {{\n  {field} a = 1;\n}}\n")
}

/// A repository with a release for each tag and type.
fn releases(all: &[(&str, &str)]) -> Scratch {
    let s = Scratch::with_repository();
    for (tag, kind) in all {
        s.commit(&[("rec.proto", &rec(kind)), ("VERSION", tag)]);
        s.git("repo", &["tag", tag]);
    }
    s
}
