//! The formats that code hosts and CI systems read. `tracking` lets them recognize a finding again.

pub mod tracking;
pub mod github;
pub mod gitlab;
pub mod sarif;
pub mod junit;
