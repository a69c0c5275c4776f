//! Compares two messages that protox compiled: `cargo run --example can_read`.

use std::error::Error;

use protoward::prost_reflect::MessageDescriptor;
use protoward::{Verdict, can_read};

fn order(file: &str) -> Result<MessageDescriptor, Box<dyn Error>> {
    let mut compiler = protox::Compiler::new(["examples/pulsar"])?;
    let pool = compiler.open_file(file)?.descriptor_pool();
    Ok(pool.get_message_by_name("shop.Order").ok_or("no Order")?)
}

fn main() -> Result<(), Box<dyn Error>> {
    let report = can_read(&order("history/v3.proto")?, &order("order.proto")?);
    assert_eq!(report.verdict(), Verdict::Incompatible);
    Ok(())
}
