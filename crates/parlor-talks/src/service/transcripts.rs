//! Imports a chat or a group chat as history.

use super::imported_lines::{earlier_personas, imported_lines};
use crate::chat::import::ImportedChat;
use crate::service::planner::{NamedCharacter, RoomPlanner, of_cast};
use crate::talk::imported::{ImportedDates, ImportedLine};
use crate::{ChatPartner, TalkRef, Talks};
use chrono::{DateTime, Utc};
use parlor_model::ConversationId;
use parlor_model::talks::branch::BRANCH_BYTES_PER_LINE;
use parlor_model::talks::talk::{Talk, TalkChange, TalkSetup};
use parlor_model::talks::talk_options::{KeptGreeting, PersonaChoice, TalkChoices};
use parlor_model::talks::transcript::{ChatTranscript, TranscriptLine};
use parlor_model::text::nameless::NAMELESS;
use parlor_ports::PortError;
use parlor_ports::imports::ImportDigest;
use parlor_services::chat::ImportCost;
use parlor_services::rooms::NewRoom;
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_services::talk::visitor::Visitor;
use parlor_world::Character;
use std::sync::Arc;
use uuid::Uuid;

/// Whether a model summarizes the lines of an imported chat. They can be read and recalled either way.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ImportSummaries {
    Write,
    Skip,
}

/// How a chat is imported.
pub struct ChatImportOptions {
    pub summaries: ImportSummaries,
    /// The characters of a group, in the order of the transcript's. If there are none, they are looked for by name.
    pub members: Vec<Arc<Character>>,
    /// The owner's persona with which the talk goes on. Otherwise it is looked for by the name in the transcript.
    pub persona: Option<Uuid>,
    /// True if the talk is listed under the dates of its lines, instead of that of the import.
    pub keeps_dates: bool,
    /// What [`Talks::imported_before`] will recognise the chat by.
    pub digest: Option<ImportDigest>,
}

/// A digest of a chat's title and of the lines that it shows. Their times are left out, because those of older files depend
/// on the importer's time zone.
pub fn transcript_digest(transcript: &ChatTranscript) -> ImportDigest {
    let title = transcript.title.as_deref().unwrap_or_default();
    transcript
        .lines
        .iter()
        .fold(ImportDigest::of("chat").and(title), |digest, line| {
            digest.and(&line.text)
        })
}

impl Talks {
    /// Checks that this person may import a chat now. Call it before their file is read.
    pub async fn admit_import(&self, owner: &Visitor) -> TalkResult<()> {
        if owner.is_guest() {
            return Err(TalkError::AccountRequired);
        }
        if self.storage().is_operator(owner.account) {
            return Ok(());
        }
        self.chats()?.count_line(owner.account).await
    }

    /// The talk that an earlier import with this digest has become, however it has changed since.
    pub async fn imported_before(
        &self,
        owner: &Visitor,
        digest: ImportDigest,
    ) -> TalkResult<Option<Talk>> {
        let Some(id) = self.store.imported_as(owner.account, digest).await? else {
            return Ok(None);
        };
        let id = ConversationId(id);
        Ok(self.load(TalkRef { id, kind: None }).await?)
    }

    /// Finds the members of a group by their ids or slugs, for a room in the partner's world.
    pub async fn group_members(
        &self,
        owner: &Visitor,
        partner: &ChatPartner,
        wanted: &[String],
    ) -> TalkResult<Vec<Arc<Character>>> {
        let planner = RoomPlanner::new(self, owner.account);
        let found = planner.characters(&partner.world, wanted).await?;
        // Looking for them may have brought the cast up to date.
        let world = self.world_of_talks(partner.world.name.as_str())?;
        let members: Vec<_> = found
            .iter()
            .map_while(|(member, _)| world.character(&member.slug).cloned())
            .collect();
        // The search stops at the first member who isn't found.
        match wanted.get(members.len()) {
            Some(missing) => Err(crate::error::unknown_character(missing)),
            None => Ok(members),
        }
    }

    /// Estimates the summaries that importing this transcript would cause. It makes no model call.
    pub async fn import_cost(
        &self,
        partner: &ChatPartner,
        transcript: &ChatTranscript,
    ) -> TalkResult<ImportCost> {
        let world = &partner.world.name;
        let runtime = self
            .parts
            .runtime(world)
            .ok_or_else(|| TalkError::NoRooms(world.clone()))?;
        Ok(parlor_memory::import_cost(&runtime, &partner.character, transcript).await)
    }

    /// Stores a transcript as a new chat with this partner, whole or not at all. A group chat becomes a room in the
    /// partner's world. Nothing answers the lines.
    ///
    /// Checking the lines takes most of the time, and storing them most of the memory. `admission` is awaited between the
    /// two, and its result is kept until the chat is stored.
    pub async fn import_chat(
        &self,
        owner: &Visitor,
        partner: ChatPartner,
        transcript: ChatTranscript,
        options: ChatImportOptions,
        now: DateTime<Utc>,
        admission: impl Future,
    ) -> TalkResult<Talk> {
        self.check_may_edit(owner, &partner.world.name)?;
        let mut setup = self
            .setup_of(owner, &partner, &transcript, options.persona)
            .await?;
        let id = ConversationId((self.ids)());
        let characters = self
            .imported_cast(owner, &partner, &transcript, &options.members)
            .await?;

        // Count the import against the person's limit on imports. Operators have none.
        let bytes = transcript
            .lines
            .iter()
            .map(|line| line.bytes() as u64 + u64::from(BRANCH_BYTES_PER_LINE))
            .sum();
        if !self.storage().is_operator(owner.account) {
            self.chats()?.count_import(owner.account, bytes).await?;
        }

        let lines =
            Self::prepare_lines(&partner, transcript.lines, options.summaries, id, now).await?;
        let dates = ImportedDates::of(&lines).filter(|_| options.keeps_dates);

        // The person's lines keep the names that they were said under, as earlier personas.
        let persona = setup.options.persona.as_ref();
        let own_name = persona
            .map(|persona| persona.name.as_str())
            .or(owner.name.as_deref());
        setup.options.earlier_personas = earlier_personas(
            &lines,
            own_name.unwrap_or(NAMELESS),
            persona.map(|persona| persona.id),
            id,
        );

        // Store the talk, as a room if it has a cast and otherwise as a chat.
        let _admitted = admission.await;
        let owner = owner.clone();
        self.run_bulk(owner.account, move |talks| async move {
            // Inside the job, so that two imports can't both be given the same free quota.
            talks.storage().admit(owner.account, bytes).await?;
            if let Some(digest) = options.digest {
                // Before the talk is stored, so that no kill can leave one that would be imported again.
                talks
                    .store
                    .record_import(owner.account, digest, id.0)
                    .await?;
            }

            let world = &partner.world.name;
            if let Some(characters) = characters {
                let new = NewRoom {
                    world: world.clone(),
                    setup,
                    characters,
                    joined: None,
                };
                return talks.rooms()?.import(&owner, id, new, lines, dates).await;
            }

            let chat = ImportedChat {
                id,
                owner: &owner,
                world,
                character: &partner.character,
                setup,
                now,
                dates,
            };
            Ok(talks.with_current_cast(chat.store(&*talks.store, lines).await?))
        })
        .await
    }

    /// The characters of the room that an import becomes: the chosen `members`, or else the speakers of a group chat.
    /// `None` for a chat with the partner alone.
    async fn imported_cast(
        &self,
        owner: &Visitor,
        partner: &ChatPartner,
        transcript: &ChatTranscript,
        members: &[Arc<Character>],
    ) -> TalkResult<Option<Vec<NamedCharacter>>> {
        if !members.is_empty() {
            return Ok(Some(members.iter().map(of_cast).collect()));
        }
        if !transcript.is_group() {
            return Ok(None);
        }
        let planner = RoomPlanner::new(self, owner.account);
        let group = planner
            .find_group(&partner.world, &partner.character, &transcript.characters)
            .await?;
        Ok(Some(group))
    }

    /// Unless a `persona` is chosen, the talk gets the one that has the name of the transcript's person.
    async fn setup_of(
        &self,
        owner: &Visitor,
        partner: &ChatPartner,
        transcript: &ChatTranscript,
        persona: Option<Uuid>,
    ) -> TalkResult<TalkSetup> {
        let persona = if let Some(id) = persona {
            Some(self.persona(owner.account, id).await?)
        } else {
            let personas = self.store.personas(owner.account).await?;
            personas
                .into_iter()
                .find(|persona| persona.name == transcript.person)
        };
        let choices = TalkChoices {
            changeable: TalkChange {
                title: transcript.title.clone(),
                note: Some(transcript.note.clone()),
                is_separate: Some(transcript.is_separate),
                persona: persona.map(|persona| PersonaChoice::As(persona.to_chosen())),
                ..TalkChange::default()
            },
            is_blank: transcript.is_blank,
            wants_welcome: false,
        };

        let mut setup = choices.checked(Some(&*partner.character))?;
        setup.options.is_imported = true;
        // An imported talk's greeting is its first line, so none is kept apart.
        setup.options.kept_greeting = KeptGreeting::default();
        Ok(setup)
    }

    /// Prepares the lines for the store. Their ids derive from `id`.
    async fn prepare_lines(
        partner: &ChatPartner,
        lines: Vec<TranscriptLine>,
        summaries: ImportSummaries,
        id: ConversationId,
        now: DateTime<Utc>,
    ) -> TalkResult<Vec<ImportedLine>> {
        // Checking thousands of lines for a crisis takes a while.
        let world = &partner.world;
        let phrases = world.crisis_phrases.clone();
        let in_story =
            world.story_mark(world.is_story_with(std::slice::from_ref(&partner.character), None));
        let mut lines =
            tokio::task::spawn_blocking(move || imported_lines(lines, id, &phrases, in_story, now))
                .await
                .map_err(|error| PortError::terminal("can't import a chat", error))?;

        for line in &mut lines {
            line.line.changes.skips_summaries = summaries == ImportSummaries::Skip;
        }
        Ok(lines)
    }
}
