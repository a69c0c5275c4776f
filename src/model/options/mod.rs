//! What a check is asked: who must read whom, what the broker does, and how much each rule matters.

pub mod choice;
pub mod strategy;
pub mod broker;
pub mod profile;
pub mod rule;
