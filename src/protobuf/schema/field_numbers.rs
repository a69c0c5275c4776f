//! The numbers that a field may have.

use std::ops::Range;

/// The smallest field number.
pub const MIN_FIELD_NUMBER: i32 = 1;

/// The largest field number.
pub const MAX_FIELD_NUMBER: i32 = 536_870_911;

/// The field numbers that Protobuf keeps for its own implementation.
pub const IMPLEMENTATION_NUMBERS: Range<i32> = 19_000..20_000;
