//! Type-erased query results.
//!
//! Many queries are sent to a thread and back. With concrete types, each would get its own copy of the channel
//! and of the task that carry it, and the stores would take twice as long to compile.

use std::any::Any;

/// The result of a query or transaction, with its type erased. The caller, who knows the type, gets it back with
/// `take`.
pub struct AnyResult(Box<dyn Any + Send>);

impl AnyResult {
    pub fn new<T: Send + 'static>(result: T) -> Self {
        Self(Box::new(result))
    }

    /// # Panics
    /// Panics if the result has a different type.
    pub fn take<T: 'static>(self) -> T {
        *self.0.downcast().expect("a caller gets its own result")
    }
}
