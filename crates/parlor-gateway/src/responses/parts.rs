//! Writes a response one part at a time. The next part is made only when the reader has taken the one before.

use super::held::HeldBytes;
use super::reads::{ReadPermit, ResponseMemory};
use crate::problem::Problem;
use axum::body::{Body, Bytes};
use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use futures::future::{BoxFuture, ready};
use futures::{FutureExt, Stream, StreamExt, stream};
use serde::Serialize;
use std::io;
use std::pin::pin;
use std::sync::Arc;
use tokio::sync::mpsc;

/// Short texts are collected until they have this size.
const COLLECTED_BYTES_MAX: usize = 32 << 10;
/// How many frames are queued for a slow reader.
const FRAMES_MAX: usize = 4;

/// Why a response ends early.
pub(crate) enum BrokenOff {
    Failed(Problem),
    ReaderGone,
}

impl<E: Into<Problem>> From<E> for BrokenOff {
    fn from(error: E) -> Self {
        Self::Failed(error.into())
    }
}

/// Decides which permit a part is made with.
#[derive(Clone, Copy)]
pub(crate) enum PartKind {
    File,
    List,
}

type Remake = Box<dyn Fn() -> BoxFuture<'static, Option<Bytes>> + Send>;

/// A part of a response, with the way to make it again.
pub(crate) struct ResponsePart {
    bytes: HeldBytes,
    remake: Remake,
}

/// Makes the parts of a response. Extracting it gives the request's permit back, because each part takes its own.
#[derive(Clone)]
pub(crate) struct PartMaker(Arc<ResponseMemory>);

impl<S: Sync> FromRequestParts<S> for PartMaker {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let permit = ReadPermit::from_request_parts(parts, state).await?;
        Ok(Self(permit.release().clone()))
    }
}

impl PartMaker {
    /// Calls `make` with a permit. That returns the part's bytes, and what the caller needs to go on, which must be small.
    /// It is called again if the cache drops the bytes before they are sent.
    pub(crate) async fn make<T: Send + 'static>(
        &self,
        kind: PartKind,
        make: impl Fn() -> BoxFuture<'static, Result<(Vec<u8>, T), Problem>> + Send + Sync + 'static,
    ) -> Result<(ResponsePart, T), Problem> {
        let queue = match kind {
            PartKind::File => self.0.large_reads.clone(),
            PartKind::List => self.0.reads.clone(),
        };
        let make = Arc::new(make);
        let make_with_permit = move || {
            let make = make.clone();
            let queue = queue.clone();
            async move {
                let _permit = queue.take().await;
                make().await
            }
        };

        let (bytes, continuation) = make_with_permit().await?;
        let part = ResponsePart {
            bytes: self.0.held.hold(bytes.into()),
            remake: Box::new(move || {
                make_with_permit()
                    .map(|remade| {
                        let (bytes, _) = remade.ok()?;
                        Some(bytes.into())
                    })
                    .boxed()
            }),
        };
        Ok((part, continuation))
    }
}

pub(crate) struct PartWriter {
    pub(crate) parts: PartMaker,
    frames: mpsc::Sender<io::Result<Bytes>>,
    /// Text that has not been sent yet.
    collected: Vec<u8>,
    /// True while the JSON list that is being written has no items.
    is_list_empty: bool,
}

impl PartWriter {
    /// A body that `write` writes on a task of its own. If that fails, the body is aborted, so it never looks complete.
    pub(crate) fn body<F>(parts: PartMaker, write: impl FnOnce(Self) -> F) -> Body
    where
        F: Future<Output = Result<Self, BrokenOff>> + Send + 'static,
    {
        let (frames, mut receiver) = mpsc::channel(FRAMES_MAX);
        let writing = write(Self {
            parts,
            frames: frames.clone(),
            collected: Vec::new(),
            is_list_empty: true,
        });

        tokio::spawn(async move {
            let written = tokio::select! {
                () = frames.closed() => return,
                written = async { writing.await?.flush().await } => written,
            };
            if let Err(BrokenOff::Failed(problem)) = written {
                tracing::warn!(code = problem.code(), "a download was broken off");
                // The reader may be gone too.
                let _ = frames.send(Err(io::Error::other("broken off"))).await;
            }
        });
        Body::from_stream(stream::poll_fn(move |context| receiver.poll_recv(context)))
    }

    /// Writes a text that ends by opening a JSON list.
    pub(crate) fn open_list(&mut self, text: &[u8]) {
        self.collected.extend(text);
        self.is_list_empty = true;
    }

    /// Writes a text that begins by closing a JSON list, and so ends an item of the list around that, if there is one.
    pub(crate) fn close_list(&mut self, text: &[u8]) {
        self.collected.extend(text);
        self.is_list_empty = false;
    }

    /// Adds a small item to the open list.
    pub(crate) fn item(&mut self, item: &impl Serialize) {
        self.begin_item();
        self.collected.extend(json_items([item]));
    }

    /// Adds a part with [`json_items`] to the open list.
    pub(crate) async fn items(&mut self, part: ResponsePart) -> Result<(), BrokenOff> {
        if !part.bytes.is_empty() {
            self.begin_item();
        }
        self.part(part).await
    }

    /// Writes the comma before an item of the open list, unless it is the first.
    pub(crate) fn begin_item(&mut self) {
        if !self.is_list_empty {
            self.collected.push(b',');
        }
        self.is_list_empty = false;
    }

    pub(crate) async fn part(&mut self, part: ResponsePart) -> Result<(), BrokenOff> {
        self.flush().await?;
        self.send(part.bytes.into_frames(part.remake)).await
    }

    pub(crate) async fn flush_if_full(&mut self) -> Result<(), BrokenOff> {
        if self.collected.len() < COLLECTED_BYTES_MAX {
            return Ok(());
        }
        self.flush().await
    }

    async fn flush(&mut self) -> Result<(), BrokenOff> {
        let collected = self
            .parts
            .0
            .held
            .hold(std::mem::take(&mut self.collected).into());
        self.send(collected.into_frames(|| ready(None))).await
    }

    async fn send(&self, frames: impl Stream<Item = io::Result<Bytes>>) -> Result<(), BrokenOff> {
        let mut frames = pin!(frames);
        while let Some(frame) = frames.next().await {
            let frame = frame.map_err(|error| Problem::unavailable(error.to_string()))?;
            self.frames
                .send(Ok(frame))
                .await
                .map_err(|_| BrokenOff::ReaderGone)?;
        }
        Ok(())
    }
}

/// Items as JSON with commas between them, for a list whose brackets are written elsewhere.
pub(crate) fn json_items(items: impl IntoIterator<Item = impl Serialize>) -> Vec<u8> {
    let mut json = Vec::new();
    for item in items {
        push_json_item(&mut json, &item);
    }
    json
}

pub(crate) fn push_json_item(json: &mut Vec<u8>, item: &impl Serialize) {
    if !json.is_empty() {
        json.push(b',');
    }
    serde_json::to_writer(json, item).expect("its fields are texts, times and numbers");
}
