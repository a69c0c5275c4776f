//! Compares two messages that protox compiled: `cargo run --example can_read`.

use std::error::Error;

use protoward::pip246::{Readability, RootMessage, can_read};

fn order(file: &str) -> Result<RootMessage, Box<dyn Error>> {
    let mut compiler = protox::Compiler::new(["examples/pulsar"])?;
    compiler.include_imports(true).open_file(file)?;
    let descriptor_set = compiler.encode_file_descriptor_set();
    Ok(RootMessage::decode(&descriptor_set, "shop.Order")?)
}

fn main() -> Result<(), Box<dyn Error>> {
    let writer = order("history/v3.proto")?;
    let reader = order("order.proto")?;

    let Readability::Incompatible(problem) = can_read(&writer, &reader) else {
        return Err("expected an incompatibility".into());
    };
    assert_eq!(problem.rule.id, "ONEOF_CONFLICT");
    Ok(())
}
