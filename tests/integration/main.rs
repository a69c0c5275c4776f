//! Tests that run the program or use the public API. They share one binary, to link only once.

#![expect(clippy::panic, reason = "tests fail by panicking")]

mod advice;
mod avro_api;
mod cli;
mod config;
mod confluent;
mod dependencies;
mod descriptor_sets;
mod determinism;
mod docs;
mod explain;
mod fixes;
mod fuzz_targets;
mod git;
mod hostile;
mod library;
mod limits;
mod man;
mod memory;
mod modules;
mod policy;
mod properties;
mod registries;
mod report;
mod rule_pages;
mod safe_changes;
mod sets_and_sources;
#[path = "../support/mod.rs"]
mod support;
mod text;
