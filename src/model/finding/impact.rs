//! How bad a change is for the values that programs exchange, whatever level a profile gives it.

use serde::Serialize;
use strum::{Display, IntoStaticStr};

/// What happens to a value, from harmless to worst.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, IntoStaticStr, Display, Serialize,
)]
#[strum(serialize_all = "lowercase")]
#[serde(rename_all = "lowercase")]
pub enum Impact {
    /// The reader gets the value that was written.
    None,
    /// The reader does not see the value.
    Lost,
    /// The reader sees another value.
    Misread,
    /// The reader fails to parse the message, or the call fails.
    Refused,
}
