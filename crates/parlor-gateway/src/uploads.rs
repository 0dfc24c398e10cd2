//! Shares a server's memory among the files that people upload.
//!
//! An upload first arrives, within its sender's share. Only then does it wait for a permit to be parsed, so a slow
//! connection holds no permit that somebody else needs. Small and large files have separate memory.

use crate::admission::{StorageCheck, release_slot};
use crate::auth::Person;
use crate::bodies::{BLOCK_BYTES, BodyLimit, BodyMemory};
use crate::extract::{is_json, json_of_body, media_type, parse_object};
use crate::middleware::deadline::{RequestProgress, STALL_MAX};
use crate::problem::Problem;
use axum::body::{Body, HttpBody};
use axum::extract::Request;
use axum::http::header;
use axum::response::{IntoResponse, Response};
use parking_lot::Mutex;
use parlor_cards::limits;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::io::{self, Write};
use std::sync::{Arc, Weak};
use std::time::Duration;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};
use tokio::time::timeout;
use uuid::Uuid;

const SMALL_BYTES_MAX: usize = 6 << 20;
/// The size of a sender's share, in permits. A small file takes one and a large file all but one, so a sender can have
/// this many small files on their way at once, or else one large file and one small one.
const SHARE_PERMITS: u32 = 4;
/// How long a response waits for the memory that other people's responses take.
const RESPONSE_WAIT_MAX: Duration = Duration::from_secs(5);
const RESPONSES_BYTES_MAX: usize = 48 << 20;
const NEVER_CLOSED: &str = "the semaphores are never closed";

pub(crate) struct UploadMemory {
    small_files: BodyMemory,
    large_files: BodyMemory,
    /// Limits how many uploads are parsed and stored at once.
    parse_slots: Arc<Semaphore>,
    /// Limits how many of the `parse_slots` large files may have.
    large_parse_slots: Arc<Semaphore>,
    /// The bytes by which the responses that are being sent may exceed their requests.
    responses: Arc<Semaphore>,
    shares: Mutex<BTreeMap<Uploader, Weak<UploaderShare>>>,
}

impl Default for UploadMemory {
    fn default() -> Self {
        Self {
            small_files: BodyMemory::new(32 << 20),
            large_files: BodyMemory::new(64 << 20),
            parse_slots: Arc::new(Semaphore::new(2)),
            large_parse_slots: Arc::new(Semaphore::new(1)),
            responses: Arc::new(Semaphore::new(RESPONSES_BYTES_MAX)),
            shares: Mutex::default(),
        }
    }
}

pub(crate) const CARD_LIMIT: BodyLimit = BodyLimit {
    subject: "the file",
    bytes_max: limits::FILE_BYTES_MAX,
    remedy: "export it as JSON, or with a smaller picture",
};

/// For the JSON with which an editor saves a card.
pub(crate) const EDITED_CARD_LIMIT: BodyLimit = BodyLimit {
    subject: "the character",
    bytes_max: 2 * limits::JSON_BYTES_MAX,
    remedy: "remove some entries from the lorebook, or choose a smaller picture",
};

pub(crate) const fn picture_limit(bytes_max: usize) -> BodyLimit {
    BodyLimit {
        subject: "the picture",
        bytes_max,
        remedy: "scale it down, or save it as JPEG",
    }
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Uploader {
    Account(Uuid),
    /// All operators have one share, because they need no account.
    Operator,
}

impl From<&Person> for Uploader {
    fn from(person: &Person) -> Self {
        Self::Account(person.account.0)
    }
}

struct UploaderShare {
    /// The sender's [`SHARE_PERMITS`], which their uploads take before they start to arrive.
    arriving: Arc<Semaphore>,
    /// Only one upload of a sender waits for a permit, has one, or is being answered.
    active: Arc<Semaphore>,
}

impl UploadMemory {
    fn share_of(&self, uploader: Uploader) -> Arc<UploaderShare> {
        let mut shares = self.shares.lock();
        if let Some(share) = shares.get(&uploader).and_then(Weak::upgrade) {
            return share;
        }

        let share = Arc::new(UploaderShare {
            arriving: Arc::new(Semaphore::new(SHARE_PERMITS as usize)),
            active: Arc::new(Semaphore::new(1)),
        });
        // Forget the senders whose uploads have all ended.
        shares.retain(|_, share| share.strong_count() > 0);
        shares.insert(uploader, Arc::downgrade(&share));
        share
    }
}

/// What an upload holds until its response has been sent.
struct UploadReservations {
    _share: Arc<UploaderShare>,
    _share_permits: [OwnedSemaphorePermit; 2],
    _memory: Vec<OwnedSemaphorePermit>,
}

/// An upload's permit to be parsed and stored. Keep it for as long as anything that was made from the file is in memory.
#[derive(Clone)]
pub(crate) struct UploadPermit {
    memory: Arc<UploadMemory>,
    /// The parse slots that the upload holds. `None` before it has any, and after [`Self::release_slots_if_small`].
    slots: Option<Arc<[OwnedSemaphorePermit]>>,
    reservations: Arc<UploadReservations>,
    /// The size of the request's body.
    bytes: usize,
}

/// Receives a file, and waits for a permit.
pub(crate) async fn receive_upload(
    request: Request,
    uploader: impl Into<Uploader>,
    limit: BodyLimit,
) -> Result<(UploadPermit, Vec<u8>), Problem> {
    let declared = request.body().size_hint();
    limit.check(declared.lower())?;
    if let Some(progress) = request.extensions().get::<RequestProgress>() {
        progress.treat_as_upload();
    }
    // A slow connection must not keep its account from talking. The sender's share bounds uploads instead.
    release_slot();

    let memory: Arc<UploadMemory> = request
        .extensions()
        .get()
        .cloned()
        .ok_or_else(Problem::internal)?;
    let storage_check = request.extensions().get::<StorageCheck>().cloned();

    // Wait until the sender's share allows another file to arrive. A large file takes all of its permits but one.
    let is_small = declared.upper().unwrap_or(limit.bytes_max as u64) <= SMALL_BYTES_MAX as u64;
    let (body_memory, permits_needed) = if is_small {
        (&memory.small_files, 1)
    } else {
        (&memory.large_files, SHARE_PERMITS - 1)
    };
    let share = memory.share_of(uploader.into());
    let arriving = share
        .arriving
        .clone()
        .acquire_many_owned(permits_needed)
        .await;
    let body = body_memory.receive(request.into_body(), limit).await?;

    // The file has arrived. Wait until the sender may have it processed, and check that there is space to store it.
    let active = share.active.clone().acquire_owned().await;
    if let Some(storage) = storage_check {
        storage.admit_upload(body.bytes).await?;
    }

    let permit = UploadPermit {
        memory,
        slots: None,
        reservations: Arc::new(UploadReservations {
            _share: share,
            _share_permits: [arriving, active].map(|permit| permit.expect(NEVER_CLOSED)),
            _memory: body.permits,
        }),
        bytes: body.bytes,
    };
    Ok((permit.acquire_slots().await, body.blocks.concat()))
}

/// Receives a JSON object that may be as large as a file.
pub(crate) async fn receive_json<T: DeserializeOwned + Send + 'static>(
    request: Request,
    uploader: impl Into<Uploader>,
    limit: BodyLimit,
) -> Result<(UploadPermit, T), Problem> {
    let is_json = is_json(&media_type(request.headers()));
    let (permit, bytes) = receive_upload(request, uploader, limit).await?;
    let json = permit
        .parse(move || json_of_body(&bytes, is_json))
        .await??;
    let object = permit.parse(move || parse_object(json)).await??;
    Ok((permit, object))
}

impl UploadPermit {
    /// Lets others have the parse slots during long work. It does so only if the `held_bytes` that the upload keeps
    /// meanwhile are at most twice its body, whose memory stays counted.
    pub(crate) fn release_slots_if_small(&mut self, held_bytes: usize) {
        if held_bytes <= 2 * self.bytes {
            self.slots = None;
        }
    }

    /// Waits for the parse slots that the upload needs, unless it has them.
    pub(crate) async fn acquire_slots(mut self) -> Self {
        if self.slots.is_none() {
            let mut permits = Vec::new();
            if self.bytes > SMALL_BYTES_MAX {
                let large_slot = self.memory.large_parse_slots.clone().acquire_owned().await;
                permits.push(large_slot.expect(NEVER_CLOSED));
            }
            let slot = self.memory.parse_slots.clone().acquire_owned().await;
            permits.push(slot.expect(NEVER_CLOSED));
            self.slots = Some(permits.into());
        }
        self
    }

    /// Runs work that can't be cancelled. The work keeps the permit even if the client hangs up, because a client could
    /// otherwise start any number of parsers.
    pub(crate) async fn run<T: Send + 'static>(
        &self,
        work: impl Future<Output = T> + Send + 'static,
    ) -> Result<T, Problem> {
        let permit = self.clone();
        tokio::spawn(async move { (work.await, permit) })
            .await
            .map(|(result, _)| result)
            .map_err(|_| Problem::internal())
    }

    /// Like [`Self::run`], for work that blocks.
    pub(crate) async fn parse<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Problem> {
        let parsed = self.run(tokio::task::spawn_blocking(work)).await?;
        parsed.map_err(|_| Problem::internal())
    }

    /// Releases the permit, and responds with JSON that may be as large as the file. Its memory stays counted until the
    /// client has taken it, or has stalled.
    pub(crate) async fn respond(
        self,
        contents: impl Serialize + Send + 'static,
    ) -> Result<Response, Problem> {
        let blocks = self
            .parse(move || JsonBlocks::serialize(&contents))
            .await??;
        let bytes: usize = blocks.iter().map(Vec::len).sum();

        // Memory for the request's body is already reserved, so only what the response needs beyond that is reserved.
        let excess = bytes
            .saturating_sub(self.bytes + BLOCK_BYTES)
            .min(RESPONSES_BYTES_MAX);
        let responses = self.memory.responses.clone();
        let memory = timeout(
            RESPONSE_WAIT_MAX,
            responses.acquire_many_owned(excess as u32),
        )
        .await
        .map_err(|_| {
            Problem::unavailable("the server is busy with other large files: try again in a minute")
        })?;

        // A task feeds the blocks to the client, and holds the memory's permits until it is done.
        let (sender, mut receiver) = mpsc::channel(1);
        let permits = (self.reservations, memory);
        tokio::spawn(async move {
            for block in blocks {
                let sent = sender
                    .send_timeout(Ok::<_, Infallible>(block), STALL_MAX)
                    .await;
                if sent.is_err() {
                    // The client has hung up or stalled.
                    break;
                }
            }
            drop(permits);
        });

        let headers = [
            (header::CONTENT_TYPE, "application/json".to_owned()),
            (header::CONTENT_LENGTH, bytes.to_string()),
        ];
        let stream = futures::stream::poll_fn(move |context| receiver.poll_recv(context));
        Ok((headers, Body::from_stream(stream)).into_response())
    }
}

/// Collects JSON in blocks. A single buffer would need up to three times the memory while it grows.
#[derive(Default)]
struct JsonBlocks(Vec<Vec<u8>>);

impl JsonBlocks {
    fn serialize(contents: &impl Serialize) -> Result<Vec<Vec<u8>>, Problem> {
        let mut blocks = Self::default();
        serde_json::to_writer(&mut blocks, contents).map_err(|_| Problem::internal())?;
        Ok(blocks.0)
    }
}

impl Write for JsonBlocks {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match self.0.last_mut().filter(|block| block.len() < BLOCK_BYTES) {
            Some(block) => {
                let fitting_bytes = bytes.len().min(BLOCK_BYTES - block.len());
                block.write(&bytes[..fitting_bytes])
            }
            None => {
                self.0.push(Vec::with_capacity(BLOCK_BYTES));
                self.write(bytes)
            }
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
