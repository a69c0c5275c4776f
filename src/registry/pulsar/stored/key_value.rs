//! The two parts of a `KEY_VALUE` schema, which the registry checks separately (contract,
//! section 8).

use crate::model::Component;

/// Something about the key and about the value of a `KEY_VALUE` schema.
#[derive(Clone, Copy, Debug)]
pub struct KeyValue<T> {
    /// About the key.
    pub key: T,
    /// About the value.
    pub value: T,
}

impl<T> KeyValue<T> {
    /// Returns the key or the value.
    pub fn get(&self, component: Component) -> &T {
        match component {
            Component::Key => &self.key,
            Component::Value => &self.value,
        }
    }
}
