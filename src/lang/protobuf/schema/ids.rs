//! The ids by which declarations refer to each other. Each is an index into a list of a
//! [`Pool`](super::Pool), and means nothing in another one.

/// The index of a file in its pool.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct FileId(pub u32);

impl FileId {
    /// The index in any list that has an item for each file.
    pub fn index(self) -> usize {
        self.0 as usize
    }
}

/// The index of a message in its pool. Ids past the end of that list are those of messages with
/// their extension fields, which [`super::Pool::with_extensions`] returns.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct MessageId(pub u32);

impl MessageId {
    /// The message as the type of a field.
    pub fn target(self) -> Target {
        Target::Message(self)
    }

    /// The index in any list that has an item for each message.
    pub fn index(self) -> usize {
        self.0 as usize
    }
}

/// The index of an enum in its pool.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct EnumId(pub u32);

impl EnumId {
    /// The index in any list that has an item for each enum.
    pub fn index(self) -> usize {
        self.0 as usize
    }
}

/// The index of a service in its pool.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct ServiceId(pub u32);

impl ServiceId {
    /// The index in any list that has an item for each service.
    pub fn index(self) -> usize {
        self.0 as usize
    }
}

/// The message or enum that a field uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Target {
    /// Neither: the field has a scalar type.
    Scalar,
    /// A message or group.
    Message(MessageId),
    /// An enum.
    Enum(EnumId),
}

impl Target {
    /// The message, if it is one.
    pub fn message(self) -> Option<MessageId> {
        match self {
            Self::Message(id) => Some(id),
            Self::Scalar | Self::Enum(_) => None,
        }
    }

    /// The enum, if it is one.
    pub fn enumeration(self) -> Option<EnumId> {
        match self {
            Self::Enum(id) => Some(id),
            Self::Scalar | Self::Message(_) => None,
        }
    }
}
