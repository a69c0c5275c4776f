//! The tests that run the program or use the public API, in one binary. Those in `engine/` are part of the library.

#![expect(clippy::panic, reason = "tests fail by panicking")]

mod cli;
mod config;
mod confluent;
mod dependencies;
mod descriptor_sets;
mod determinism;
mod docs;
mod explain;
mod fixes;
#[cfg(unix)]
mod git;
mod histories;
mod hostile;
mod laws;
mod limits;
mod man;
mod memory;
mod modules;
mod registries;
mod report;
mod rule_pages;
#[cfg(unix)]
mod scenarios;
mod settings_schema;
mod support;
mod text;
