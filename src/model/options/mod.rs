//! Check options: the compatibility strategy, broker behavior and rule levels.

pub mod choice;
pub mod strategy;
pub mod broker;
pub mod profile;
pub mod rule;
