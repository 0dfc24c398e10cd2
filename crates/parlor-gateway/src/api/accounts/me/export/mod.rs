//! Exports everything stored about a person, one part at a time because it can be large.

mod json;
mod playthroughs;

use self::playthroughs::{ExportedPlaythrough, ExportedSave};
use crate::api::accounts::json::{Account, Coins, Grant};
use crate::api::chat::check_ins::CheckInShape;
use crate::api::chat::memories::MemoryShape;
use crate::api::chat::notebook::EntryShape;
use crate::api::companions::json::{CompanionTalk, Notification};
use crate::api::talk::session_shapes::ExportedSession;
use crate::api::talk::shapes::ExportedRoom;
use crate::person_usage::PersonDayUsage;
use crate::problem::Problem;
use crate::responses::parts::{BrokenOff, PartKind, PartMaker, PartWriter, json_items};
use crate::state::AppState;
use crate::ws::line::{ExportedLine, RoomLineShape};
use axum::body::Body;
use chrono::NaiveDate;
use futures::FutureExt;
use json::{
    ExportedAttempt, ExportedCharacter, ExportedCompanion, ExportedFriendship, ExportedHousehold,
    ExportedPersona, ExportedRunaway, ExportedSummaries,
};
use parlor_model::people::account::Account as OwnAccount;
use parlor_model::{AccountId, TalkKind};
use parlor_ports::PortResult;
use parlor_ports::belongings::Home;
use parlor_ports::page::{Cursor, Page};
use parlor_ports::playthroughs::WorldPlayer;
use parlor_ports::store::Store;
use parlor_talks::{OwnedTalk, TalkExportLines, Talks};
use serde::Serialize;
use std::sync::Arc;
use uuid::Uuid;

pub(crate) use json::PersonExport;

/// Page sizes for reading lists. Conversations are loaded with all their lines.
const READ_AT_ONCE: u32 = 200;
const CONVERSATIONS_AT_ONCE: u32 = 50;

/// The export as a response body.
pub(crate) async fn body(
    app: &AppState,
    account: OwnAccount,
    parts: PartMaker,
) -> PortResult<Body> {
    let store = app.store.clone();
    let talks = app.talks.clone();
    let grants = store
        .grants(account.id)
        .await?
        .into_iter()
        .map(Grant::of)
        .collect();
    let homes = store.homes(account.id).await?;

    Ok(PartWriter::body(parts, |out| {
        ExportWriter { store, talks, out }.write(account, grants, homes)
    }))
}

struct ExportWriter {
    store: Arc<dyn Store>,
    talks: Talks,
    out: PartWriter,
}

impl ExportWriter {
    /// Writes a [`PersonExport`], in the order of its fields.
    async fn write(
        mut self,
        account: OwnAccount,
        grants: Vec<Grant>,
        homes: Vec<Home>,
    ) -> Result<PartWriter, BrokenOff> {
        let owner = account.id;
        let store = self.store.clone();
        let username = account.username.to_string();
        let account_json = json_items([Account::with_details(&*store, account).await?]);

        // Each field after the account is a list. `begin_field` closes the previous list and opens the next.
        self.out
            .open_list(&[br#"{"account":"#, &*account_json, br#","signIns":["#].concat());
        for grant in &grants {
            self.out.item(grant);
        }

        self.begin_field("payments");
        self.write_pages(
            |after| store.all_payments(owner, after, READ_AT_ONCE),
            Coins::of,
        )
        .await?;
        self.write_companions(owner, &homes).await?;

        self.begin_field("recoveries");
        self.write_pages(
            |after| store.attempts(owner, after, READ_AT_ONCE),
            ExportedAttempt::from,
        )
        .await?;
        self.begin_field("notifications");
        self.write_pages(
            |after| store.notices(owner, after, READ_AT_ONCE),
            Notification::of,
        )
        .await?;
        self.begin_field("conversations");
        for home in &homes {
            self.write_pages(
                |after| store.owned_conversations(&home.world, owner, after, CONVERSATIONS_AT_ONCE),
                CompanionTalk::of,
            )
            .await?;
        }

        self.begin_field("characters");
        self.write_characters(owner.0).await?;
        self.begin_field("personas");
        self.write_personas(owner.0).await?;
        self.begin_field("memories");
        self.write_memories(owner.0).await?;

        self.begin_field("checkIns");
        for check_in in store.check_ins(owner.0).await? {
            self.out.item(&CheckInShape::from(check_in));
        }
        self.begin_field("usage");
        let epoch = NaiveDate::default();
        for usage in store.person_usage(Some(owner.0), epoch).await? {
            self.out.item(&PersonDayUsage::of(usage, &username));
        }

        self.write_playthroughs(owner.0).await?;

        self.begin_field("rooms");
        let mut owned_talks = self.write_talks(owner.0, TalkKind::Room).await?;
        self.begin_field("sessions");
        owned_talks.extend(self.write_talks(owner.0, TalkKind::Chat).await?);
        self.begin_field("summaries");
        self.write_summaries(owned_talks).await?;
        self.begin_field("earlierCharacters");
        self.write_earlier_characters(owner.0).await?;

        self.out.close_list(b"]}");
        Ok(self.out)
    }

    async fn write_playthroughs(&mut self, owner: Uuid) -> Result<(), BrokenOff> {
        self.begin_field("playthroughs");
        for (world, playthrough) in self.store.playthroughs_of(owner).await? {
            let values = self.talks.shown_values(&world, owner).await?;
            self.out
                .item(&ExportedPlaythrough::of(&world, playthrough, values));
        }

        self.begin_field("saves");
        for save in self.store.saves(owner, None).await? {
            self.write_large_item(save, move |store, save| async move {
                let world = save.world.clone();
                let content = store
                    .save_content(&WorldPlayer { owner, world }, &save.name)
                    .await?;
                Ok(content.map(|content| ExportedSave::of(save, content)))
            })
            .await?;
        }
        Ok(())
    }

    /// Writes households, companions, their friendships, and runaways: a few hundred items at most.
    async fn write_companions(
        &mut self,
        owner: AccountId,
        homes: &[Home],
    ) -> Result<(), BrokenOff> {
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
            let members = household.companions.into_iter();
            companions.extend(members.map(|companion| ExportedCompanion::of(home, companion)));
            let ties = household.ties.into_iter();
            friendships.extend(ties.map(|tie| ExportedFriendship::of(world, owner, tie)));
            let records = store.runaways(world, owner).await?.into_iter();
            runaways.extend(records.map(|record| ExportedRunaway::of(world, record)));
        }

        self.begin_field("households");
        for household in &households {
            self.out.item(household);
        }
        self.begin_field("companions");
        for companion in &companions {
            self.out.item(companion);
        }
        self.begin_field("friendships");
        for friendship in &friendships {
            self.out.item(friendship);
        }
        self.begin_field("runaways");
        for runaway in &runaways {
            self.out.item(runaway);
        }
        self.out.flush_if_full().await
    }

    /// Writes the person's own characters, with their pictures.
    async fn write_characters(&mut self, account: Uuid) -> Result<(), BrokenOff> {
        for owned in self.store.characters_of(account).await? {
            self.write_large_item(owned, |store, owned| async move {
                let stored = store.kept_card(&owned.world, &owned.slug).await?;
                let picture = store.kept_picture(&owned.world, &owned.slug).await?;
                Ok(stored
                    .map(|stored| ExportedCharacter::of(owned, stored.card, picture.as_deref())))
            })
            .await?;
        }
        Ok(())
    }

    async fn write_earlier_characters(&mut self, account: Uuid) -> Result<(), BrokenOff> {
        for owned in self.store.characters_of(account).await? {
            let versions = self
                .store
                .earlier_card_versions(&owned.world, &owned.slug)
                .await?;
            for (version, _) in versions {
                self.write_large_item(owned.clone(), move |store, owned| async move {
                    let earlier = store
                        .earlier_card(&owned.world, &owned.slug, version)
                        .await?;
                    Ok(earlier.map(|earlier| {
                        ExportedCharacter::of(owned, earlier.card, earlier.picture.as_deref())
                    }))
                })
                .await?;
            }
        }
        Ok(())
    }

    async fn write_summaries(&mut self, talks: Vec<OwnedTalk>) -> Result<(), BrokenOff> {
        for talk in talks {
            self.write_large_item(talk, |store, talk| async move {
                let summaries = talk.summaries(&*store).await?;
                Ok(ExportedSummaries::of(talk.id, summaries))
            })
            .await?;
        }
        Ok(())
    }

    async fn write_personas(&mut self, account: Uuid) -> Result<(), BrokenOff> {
        let personas = self.store.personas(account).await?.into_iter();
        // Only the ids are kept, and each persona is read again when its part is written.
        for id in Vec::from_iter(personas.map(|persona| persona.id)) {
            self.write_large_item(id, move |store, id| async move {
                let persona = store.persona(account, id).await?;
                let picture = store.persona_picture(account, id).await?;
                Ok(persona.map(|persona| ExportedPersona::of(persona, picture)))
            })
            .await?;
        }
        Ok(())
    }

    /// Writes what each character remembers of the person, with the notebook entries that the person wrote.
    async fn write_memories(&mut self, account: Uuid) -> Result<(), BrokenOff> {
        let memories = self.store.memories(account, None).await?.into_iter();
        for memory_key in Vec::from_iter(memories.map(|(memory_key, _)| memory_key)) {
            let key = (memory_key, self.talks.clone());
            self.write_large_item(key, move |store, (memory_key, talks)| async move {
                let mut shape = MemoryShape::of(
                    &talks.worlds,
                    &memory_key,
                    &store.memory(&memory_key).await?,
                );
                let marks = store.marks_of(&memory_key).await?;
                shape.entries = marks.iter().filter_map(EntryShape::of_written).collect();
                shape.forgotten_until = talks.forgotten_until(&memory_key.into()).await?;
                Ok(Some(shape))
            })
            .await?;
        }
        Ok(())
    }

    /// Writes the item that `read` finds for this key, if it is still there.
    async fn write_large_item<K, T, F>(
        &mut self,
        key: K,
        read: impl Fn(Arc<dyn Store>, K) -> F + Send + Sync + 'static,
    ) -> Result<(), BrokenOff>
    where
        K: Clone + Send + Sync + 'static,
        T: Serialize,
        F: Future<Output = PortResult<Option<T>>> + Send + 'static,
    {
        let store = self.store.clone();
        let (part, ()) = self
            .out
            .parts
            .make(PartKind::File, move || {
                let item = read(store.clone(), key.clone());
                item.map(|item| Ok((json_items(item?), ()))).boxed()
            })
            .await?;
        self.out.items(part).await
    }

    /// Writes the person's chats, or their rooms, and returns those that the person owns.
    async fn write_talks(
        &mut self,
        account: Uuid,
        kind: TalkKind,
    ) -> Result<Vec<OwnedTalk>, BrokenOff> {
        let mut owned = Vec::new();
        let mut export = self.talks.export(account, kind).await?;
        while let Some(talk) = export.next_talk().await? {
            owned.extend(talk.as_owned());
            // Write the talk without its lines. Only a chat has the shape of a session.
            let head = match ExportedSession::without_lines(&talk.known) {
                Some(chat) => json_items([chat]),
                None => json_items([ExportedRoom::without_lines(
                    &talk.known,
                    account,
                    &self.talks.worlds,
                )]),
            };
            // The last field is an empty list, which is left open for the lines.
            self.out.begin_item();
            self.out.open_list(&head[..head.len() - "]}".len()]);
            drop(head);

            // Write the lines a part at a time. Each part also returns the lines that remain, if any.
            let mut unread = Some(talk);
            while let Some(lines) = unread {
                self.out.flush_if_full().await?;
                let (part, remaining_lines) = self
                    .out
                    .parts
                    .make(PartKind::File, move || {
                        next_lines(lines.clone(), kind).boxed()
                    })
                    .await?;
                self.out.items(part).await?;
                unread = remaining_lines;
            }
            self.out.close_list(b"]}");
        }
        Ok(owned)
    }

    /// Writes all pages of a list.
    async fn write_pages<T, U, F>(
        &mut self,
        read: impl Fn(Option<Cursor>) -> F,
        to_shape: impl Fn(T) -> U,
    ) -> Result<(), BrokenOff>
    where
        U: Serialize,
        F: Future<Output = PortResult<Page<T>>>,
    {
        let mut after = None;
        loop {
            let page = read(after).await?;
            for item in page.items {
                self.out.item(&to_shape(item));
            }
            self.out.flush_if_full().await?;
            after = page.next;
            if after.is_none() {
                return Ok(());
            }
        }
    }

    /// Closes the current list, and opens the list of the next field.
    fn begin_field(&mut self, name: &str) {
        self.out.open_list(format!("],\"{name}\":[").as_bytes());
    }
}

/// Serializes the next lines of a talk. Also returns the reader for the lines after them, or `None` if there were no
/// more lines.
async fn next_lines(
    mut talk: TalkExportLines,
    kind: TalkKind,
) -> Result<(Vec<u8>, Option<TalkExportLines>), Problem> {
    let lines = talk.next_lines().await?;
    let remaining_lines = (!lines.is_empty()).then_some(talk);
    let json = match kind {
        TalkKind::Chat => json_items(lines.iter().map(|line| ExportedLine::of(&line.line))),
        TalkKind::Room => json_items(lines.into_iter().map(RoomLineShape::of)),
    };
    Ok((json, remaining_lines))
}
