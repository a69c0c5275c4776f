//! The impact of a change on the values that programs exchange, independent of its level in any
//! profile.

use serde::Serialize;
use strum::{Display, IntoStaticStr};

/// The effect of a change on a value, ordered from least to most severe.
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
    /// The reader sees a different value.
    Misread,
    /// The reader fails to parse the message, or the call fails.
    Refused,
}
