//! The memory that all requests to one server share.

use crate::bodies::BodyMemory;
use crate::responses::ResponseMemory;
use crate::uploads::UploadMemory;
use axum::extract::{Request, State};
use parlor_model::process::cached::DataCache;
use std::sync::Arc;

const PLAIN_BODIES_BYTES: usize = 32 << 20;

/// Clones share the memory.
#[derive(Clone)]
pub(crate) struct RequestMemory {
    /// For all bodies that are not uploads.
    plain_bodies: BodyMemory,
    uploads: Arc<UploadMemory>,
    responses: Arc<ResponseMemory>,
}

impl RequestMemory {
    pub(crate) fn new(cache: &DataCache) -> Self {
        Self {
            plain_bodies: BodyMemory::new(PLAIN_BODIES_BYTES),
            uploads: Arc::default(),
            responses: Arc::new(ResponseMemory::new(cache)),
        }
    }
}

/// Middleware that adds each kind of memory to a request's extensions.
pub(crate) async fn share_memory(
    State(memory): State<RequestMemory>,
    mut request: Request,
) -> Request {
    let extensions = request.extensions_mut();
    extensions.insert(memory.plain_bodies);
    extensions.insert(memory.uploads);
    extensions.insert(memory.responses);
    request
}
