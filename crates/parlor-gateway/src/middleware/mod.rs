//! The middleware that requests pass through before their handlers.

pub(crate) mod cors;
pub(crate) mod deadline;
pub(crate) mod drain_body;
pub(crate) mod etag;
pub(crate) mod guard;
pub(crate) mod observe;
pub(crate) mod request_span;
