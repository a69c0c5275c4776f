//! All tests of the crate, in one binary.

#![expect(clippy::panic, reason = "tests fail by panicking")]

mod avro;
mod cli;
mod config;
mod conformance;
mod dependencies;
mod determinism;
mod docs;
mod explain;
mod files;
mod git;
mod histories;
mod hostile;
mod impact;
mod init;
mod layouts;
mod limits;
mod man;
mod modules;
mod notes;
mod pages;
mod project;
mod proto;
mod random;
mod reference;
mod registries;
mod report;
mod responses;
mod services;
mod source;
mod support;
mod text;
mod note_pages;
