//! The key and value of a `KEY_VALUE` schema, which the registry checks separately (contract,
//! section 8).

use crate::model::Component;

/// One `T` for each component of a `KEY_VALUE` schema.
#[derive(Clone, Copy, Debug)]
pub struct KeyValue<T> {
    pub key: T,
    pub value: T,
}

impl<T> KeyValue<T> {
    pub fn get(&self, component: Component) -> &T {
        match component {
            Component::Key => &self.key,
            Component::Value => &self.value,
        }
    }
}
