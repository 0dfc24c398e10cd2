//! Exports everything stored about a person, streamed in chunks because it can be large.

mod json;
mod playthroughs;

use self::playthroughs::{ExportedPlaythrough, ExportedSave};
use crate::api::accounts::json::{Account, Coins, Grant};
use crate::api::chat::check_ins::CheckInShape;
use crate::api::chat::memories::MemoryShape;
use crate::api::chat::notebook::EntryShape;
use crate::api::companions::json::{Notification, Talk};
use crate::api::talk::options::ExportedSession;
use crate::api::talk::shapes::ExportedRoom;
use crate::person_usage::PersonDayUsage;
use crate::state::AppState;
use crate::ws::line::{ExportedLine, RoomLineShape};
use axum::body::Body;
use bytes::Bytes;
use chrono::NaiveDate;
use json::{
    ExportedAttempt, ExportedCharacter, ExportedCompanion, ExportedFriendship, ExportedHousehold,
    ExportedPersona, ExportedRunaway,
};
use parlor_model::AccountId;
use parlor_model::account::Account as OwnAccount;
use parlor_ports::belongings::Home;
use parlor_ports::page::{Cursor, Page};
use parlor_ports::playthroughs::WorldPlayer;
use parlor_ports::store::Store;
use parlor_ports::{PortError, PortResult};
use parlor_talks::{TalkForm, Talks};
use serde::Serialize;
use std::io;
use std::sync::Arc;
use tokio::sync::mpsc;
use uuid::Uuid;

pub(crate) use json::PersonExport;

/// Page sizes for reading lists. Conversations are loaded with all their lines.
const READ_AT_ONCE: u32 = 200;
const CONVERSATIONS_AT_ONCE: u32 = 50;
/// Buffered output is sent once it reaches this size.
const CHUNK_BYTES: usize = 64 << 10;
/// Maximum number of chunks queued for a slow client.
const CHUNKS_MAX: usize = 4;

/// The export as a response body. An error midway aborts the body, so a partial export never looks complete.
pub(crate) async fn body(app: &AppState, account: OwnAccount) -> PortResult<Body> {
    let store = app.store.clone();
    let talks = app.talks.clone();
    let grants = store.grants(account.id).await?;
    let homes = store.homes(account.id).await?;

    let (chunks, mut receiver) = mpsc::channel(CHUNKS_MAX);
    tokio::spawn(async move {
        let writer = ExportWriter {
            store,
            talks,
            chunks: chunks.clone(),
            text: String::new(),
            is_first: true,
        };
        let grants = grants.into_iter().map(Grant::of).collect();
        if let Err(ExportError::Store(error)) = writer.write(account, grants, homes).await {
            tracing::warn!(%error, "an export was aborted");
            // The client may have disconnected too.
            let _ = chunks.send(Err(io::Error::other("broken off"))).await;
        }
    });

    let stream = futures::stream::poll_fn(move |context| receiver.poll_recv(context));
    Ok(Body::from_stream(stream))
}

/// Why an export ends early.
enum ExportError {
    Store(PortError),
    Disconnected,
}

impl From<PortError> for ExportError {
    fn from(error: PortError) -> Self {
        Self::Store(error)
    }
}

struct ExportWriter {
    store: Arc<dyn Store>,
    talks: Talks,
    chunks: mpsc::Sender<io::Result<Bytes>>,
    /// Output that has not been sent yet.
    text: String,
    /// The list being written is still empty.
    is_first: bool,
}

impl ExportWriter {
    /// Writes a [`PersonExport`], in the order of its fields.
    async fn write(
        mut self,
        account: OwnAccount,
        grants: Vec<Grant>,
        homes: Vec<Home>,
    ) -> Result<(), ExportError> {
        let owner = account.id;
        let store = self.store.clone();
        let username = account.username.to_string();
        let account = json(&Account::with_guest(&*store, account).await?);

        self.text = format!("{{\"account\":{account},\"signIns\":[");
        grants.iter().for_each(|grant| self.item(grant));

        self.begin("payments");
        let payments = |after| store.all_payments(owner, after, READ_AT_ONCE);
        self.pages(payments, Coins::of).await?;
        self.companions(owner, &homes).await?;

        self.begin("recoveries");
        let attempts = |after| store.attempts(owner, after, READ_AT_ONCE);
        self.pages(attempts, ExportedAttempt::from).await?;
        self.begin("notifications");
        let notices = |after| store.notices(owner, after, READ_AT_ONCE);
        self.pages(notices, Notification::of).await?;
        self.begin("conversations");
        for home in &homes {
            let conversations =
                |after| store.owned_conversations(&home.world, owner, after, CONVERSATIONS_AT_ONCE);
            self.pages(conversations, Talk::of).await?;
        }

        self.begin("characters");
        self.characters(owner.0).await?;
        self.begin("personas");
        self.personas(owner.0).await?;
        self.begin("memories");
        self.memories(owner.0).await?;

        self.begin("checkIns");
        for kept in store.check_ins(owner.0).await? {
            self.item(&CheckInShape::from(kept));
        }
        self.begin("usage");
        let all_time = NaiveDate::default();
        for usage in store.person_usage(Some(owner.0), all_time).await? {
            self.item(&PersonDayUsage::of(usage, &username));
        }

        self.playthroughs(owner.0).await?;

        self.begin("rooms");
        self.talks(owner.0, TalkForm::Room).await?;
        self.begin("sessions");
        self.talks(owner.0, TalkForm::Chat).await?;

        self.text.push_str("]}");
        self.flush().await
    }

    async fn playthroughs(&mut self, owner: Uuid) -> Result<(), ExportError> {
        self.begin("playthroughs");
        for (world, playthrough) in self.store.playthroughs_of(owner).await? {
            self.item(&ExportedPlaythrough::of(&world, playthrough));
        }

        self.begin("saves");
        for save in self.store.saves(owner, None).await? {
            let world = save.world.clone();
            let player = WorldPlayer { owner, world };
            if let Some(content) = self.store.save_content(&player, &save.name).await? {
                self.item(&ExportedSave::of(save, content));
                self.flush().await?;
            }
        }
        Ok(())
    }

    /// Writes households, companions, their friendships, and runaways: a few hundred items at most.
    async fn companions(&mut self, owner: AccountId, homes: &[Home]) -> Result<(), ExportError> {
        let store = self.store.clone();
        let mut households = Vec::new();
        let mut companions = Vec::new();
        let mut friendships = Vec::new();
        let mut runaways = Vec::new();

        for home in homes {
            let world = &home.world;
            let Some(household) = store.household(world, owner).await? else {
                continue;
            };
            households.push(ExportedHousehold::of(home, household.seen_at));
            let here = household.companions.into_iter();
            companions.extend(here.map(|one| ExportedCompanion::of(home, one)));
            let ties = household.ties.into_iter();
            friendships.extend(ties.map(|tie| ExportedFriendship::of(world, owner, tie)));
            let records = store.runaways(world, owner).await?.into_iter();
            runaways.extend(records.map(|one| ExportedRunaway::of(world, one)));
        }

        self.begin("households");
        households.iter().for_each(|one| self.item(one));
        self.begin("companions");
        companions.iter().for_each(|one| self.item(one));
        self.begin("friendships");
        friendships.iter().for_each(|one| self.item(one));
        self.begin("runaways");
        runaways.iter().for_each(|one| self.item(one));
        self.flush_if_full().await
    }

    /// Writes the person's own characters, with their pictures.
    async fn characters(&mut self, account: Uuid) -> Result<(), ExportError> {
        let store = self.store.clone();
        for owned in store.characters_of(account).await? {
            let Some(kept) = store.kept_card(&owned.world, &owned.slug).await? else {
                continue;
            };
            let picture = if owned.picture {
                store.kept_picture(&owned.world, &owned.slug).await?
            } else {
                None
            };
            self.item(&ExportedCharacter::of(owned, kept.card, picture.as_deref()));
            self.flush_if_full().await?;
        }
        Ok(())
    }

    async fn personas(&mut self, account: Uuid) -> Result<(), ExportError> {
        for persona in self.store.personas(account).await? {
            let picture = self.store.persona_picture(account, persona.id).await?;
            self.item(&ExportedPersona::of(persona, picture));
            self.flush_if_full().await?;
        }
        Ok(())
    }

    /// Writes what each character remembers of the person, with the notebook entries that the person wrote.
    async fn memories(&mut self, account: Uuid) -> Result<(), ExportError> {
        let store = self.store.clone();
        for (of, memory) in store.memories(account, None).await? {
            let marks = store
                .notebook_marks(&of.world, &of.character, &[account])
                .await?;
            let mut shape = MemoryShape::of(&self.talks.worlds, &of, &memory);
            shape.entries = marks
                .iter()
                .filter_map(|(_, mark)| EntryShape::of_written(mark))
                .collect();
            self.item(&shape);
            self.flush_if_full().await?;
        }
        Ok(())
    }

    /// Writes the person's chats, or their rooms.
    async fn talks(&mut self, account: Uuid, form: TalkForm) -> Result<(), ExportError> {
        let mut export = self.talks.export(account, form).await?;
        while let Some(talk) = export.next_talk().await? {
            match &talk.chat {
                Some(chat) => self.open_last_list(&ExportedSession::head(chat)),
                None => self.open_last_list(&ExportedRoom::head(
                    &talk.room,
                    account,
                    &self.talks.worlds,
                )),
            }

            loop {
                let lines = export.next_lines().await?;
                if lines.is_empty() {
                    break;
                }
                for line in lines {
                    match form {
                        TalkForm::Chat => self.item(&ExportedLine::of(&line.line)),
                        TalkForm::Room => self.item(&RoomLineShape::of(line)),
                    }
                }
                self.flush_if_full().await?;
            }
            self.close_last_list();
        }
        Ok(())
    }

    /// Writes an item whose last field is an empty list, and leaves that list open for further items.
    fn open_last_list(&mut self, head: &impl Serialize) {
        self.item(head);
        self.text.truncate(self.text.len() - "]}".len());
        self.is_first = true;
    }

    fn close_last_list(&mut self) {
        self.text.push_str("]}");
        self.is_first = false;
    }

    /// Writes all pages of a list.
    async fn pages<T, U, F>(
        &mut self,
        read: impl Fn(Option<Cursor>) -> F,
        show: impl Fn(T) -> U,
    ) -> Result<(), ExportError>
    where
        U: Serialize,
        F: Future<Output = PortResult<Page<T>>>,
    {
        let mut after = None;
        loop {
            let page = read(after).await?;
            for item in page.items {
                self.item(&show(item));
            }
            self.flush_if_full().await?;
            after = page.next;
            if after.is_none() {
                return Ok(());
            }
        }
    }

    /// Closes the current list, and opens the list of the next field.
    fn begin(&mut self, name: &str) {
        self.text.push_str(&format!("],\"{name}\":["));
        self.is_first = true;
    }

    fn item(&mut self, value: &impl Serialize) {
        if !std::mem::replace(&mut self.is_first, false) {
            self.text.push(',');
        }
        self.text.push_str(&json(value));
    }

    async fn flush_if_full(&mut self) -> Result<(), ExportError> {
        if self.text.len() < CHUNK_BYTES {
            return Ok(());
        }
        self.flush().await
    }

    async fn flush(&mut self) -> Result<(), ExportError> {
        let chunk = Bytes::from(std::mem::take(&mut self.text));
        let sent = self.chunks.send(Ok(chunk)).await;
        sent.map_err(|_| ExportError::Disconnected)
    }
}

fn json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("its fields are texts, times and numbers")
}
