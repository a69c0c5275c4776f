//! Ids for references between declarations. Each is an index into a [`Pool`](super::Pool) and is
//! only valid for that pool.

/// The index of a file in its pool.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct FileId(pub u32);

impl FileId {
    pub fn index(self) -> usize {
        self.0 as usize
    }
}

/// The index of a message in its pool. Ids past the end of the list refer to the extended copies
/// returned by [`super::Pool::with_extensions`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct MessageId(pub u32);

impl MessageId {
    /// Converts the id to a field type.
    pub fn target(self) -> Target {
        Target::Message(self)
    }

    pub fn index(self) -> usize {
        self.0 as usize
    }
}

/// The index of an enum in its pool.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct EnumId(pub u32);

impl EnumId {
    pub fn index(self) -> usize {
        self.0 as usize
    }
}

/// The index of a service in its pool.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct ServiceId(pub u32);

impl ServiceId {
    pub fn index(self) -> usize {
        self.0 as usize
    }
}

/// The message or enum that a field uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Target {
    /// The field has a scalar type.
    Scalar,
    /// A message or group.
    Message(MessageId),
    Enum(EnumId),
}

impl Target {
    pub fn message(self) -> Option<MessageId> {
        match self {
            Self::Message(id) => Some(id),
            Self::Scalar | Self::Enum(_) => None,
        }
    }

    pub fn enumeration(self) -> Option<EnumId> {
        match self {
            Self::Enum(id) => Some(id),
            Self::Scalar | Self::Message(_) => None,
        }
    }
}
