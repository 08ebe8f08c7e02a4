//! Node state that only saves time.

use std::hash::{Hash, Hasher};

/// Results that a node could compute again. They cannot change what it does, so nodes that differ only in them are
/// equal, and a search does not tell them apart.
#[derive(Clone, Debug, Default)]
pub(crate) struct Cache<T>(pub T);

impl<T> PartialEq for Cache<T> {
    fn eq(&self, _: &Cache<T>) -> bool {
        true
    }
}

impl<T> Eq for Cache<T> {}

impl<T> Hash for Cache<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}
