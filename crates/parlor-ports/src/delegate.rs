//! Handing a whole port to another type.

/// Whoever implements `Delegate<dyn Port>` implements `Port`, if that is marked `#[delegable]`: every call goes to the
/// delegate. This is how both stores get the queries of `parlor-store-sql`.
pub trait Delegate<Port: ?Sized> {
    type To: ?Sized + 'static;

    fn delegate(&self) -> &Self::To;

    /// Is asked before each call that can fail, so that a wrapper can make it fail.
    ///
    /// # Errors
    /// What the call returns instead of going to the delegate.
    fn admit(&self, _method: &'static str) -> crate::PortResult<()> {
        Ok(())
    }
}
