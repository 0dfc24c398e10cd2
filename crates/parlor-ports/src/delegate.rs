//! Delegation of a whole port to another type.

/// A type that implements `Delegate<dyn Port>` also implements `Port`, provided that the port is marked `#[delegable]`:
/// every call is forwarded to the delegate. This is how both stores get the queries of `parlor-store-sql`.
pub trait Delegate<Port: ?Sized> {
    type To: ?Sized + 'static;

    fn delegate(&self) -> &Self::To;

    /// Called before each fallible method, so that a wrapper can make it fail.
    ///
    /// # Errors
    /// The error that the method returns instead of calling the delegate.
    fn admit(&self, _method: &'static str) -> crate::PortResult<()> {
        Ok(())
    }
}
