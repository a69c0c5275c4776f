//! Memoization for results shared between schemas or imports.

use std::hash::Hash;
use std::sync::Mutex;

use foldhash::HashMap;

use crate::model::Result;
use crate::parallel::lock;

pub type Cache<K, V> = Mutex<HashMap<K, V>>;

/// Returns the cached value for `key`, calling `make` on a miss. `make` can re-enter the cache.
/// If two threads miss at once, both get the first value. Errors are not cached.
pub fn cached<K, V: Clone>(
    cache: &Cache<K::Owned, V>,
    key: &K,
    make: impl FnOnce() -> Result<V>,
) -> Result<V>
where
    K: ?Sized + Eq + Hash + ToOwned<Owned: Eq + Hash>,
{
    if let Some(known) = lock(cache).get(key) {
        return Ok(known.clone());
    }
    let value = make()?;
    Ok(lock(cache).entry(key.to_owned()).or_insert(value).clone())
}

/// Like [`cached`], for a value whose computation cannot fail.
pub fn memoized<K: Eq + Hash, V: Clone>(
    cache: &Cache<K, V>,
    key: K,
    make: impl FnOnce() -> V,
) -> V {
    if let Some(known) = lock(cache).get(&key) {
        return known.clone();
    }
    let value = make();
    lock(cache).entry(key).or_insert(value).clone()
}
