//! Memoization for results shared between schemas or imports.

use std::cell::RefCell;
use std::hash::Hash;

use foldhash::HashMap;

use crate::model::Result;

pub type Cache<K, V> = RefCell<HashMap<K, V>>;

/// Returns the cached value for `key`, calling `make` on a miss. `make` can re-enter the cache.
/// Errors are not cached.
pub fn cached<K, V: Clone>(
    cache: &Cache<K::Owned, V>,
    key: &K,
    make: impl FnOnce() -> Result<V>,
) -> Result<V>
where
    K: ?Sized + Eq + Hash + ToOwned<Owned: Eq + Hash>,
{
    if let Some(known) = cache.borrow().get(key) {
        return Ok(known.clone());
    }
    let value = make()?;
    cache.borrow_mut().insert(key.to_owned(), value.clone());
    Ok(value)
}
