//! Imports a chat or a group chat as history.

use super::imported_lines::{earlier_personas, imported_lines};
use crate::chat::import::ImportedChat;
use crate::service::planner::RoomPlanner;
use crate::talk::imported::ImportedLine;
use crate::{ChatPartner, Talks};
use chrono::{DateTime, Utc};
use parlor_model::ConversationId;
use parlor_model::talks::branch::BRANCH_BYTES_PER_LINE;
use parlor_model::talks::talk::{Talk, TalkChange, TalkSetup};
use parlor_model::talks::talk_options::{KeptGreeting, PersonaChoice, TalkChoices};
use parlor_model::talks::transcript::{ChatTranscript, TranscriptLine};
use parlor_model::text::nameless::NAMELESS;
use parlor_ports::PortError;
use parlor_services::chat::ImportCost;
use parlor_services::rooms::NewRoom;
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_services::talk::visitor::Visitor;

/// Whether a model summarizes the lines of an imported chat. They can be read and recalled either way.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ImportSummaries {
    Write,
    Skip,
}

impl Talks {
    /// Checks that this person may import a chat now. Call it before their file is read.
    pub async fn admit_import(&self, owner: &Visitor) -> TalkResult<()> {
        if owner.is_guest() {
            return Err(TalkError::AccountRequired);
        }
        self.chats()?.count_line(owner.account).await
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
        summaries: ImportSummaries,
        now: DateTime<Utc>,
        admission: impl Future,
    ) -> TalkResult<Talk> {
        let mut setup = self.setup_of(owner, &partner, &transcript).await?;
        let id = ConversationId((self.ids)());
        let mut characters = None;
        if transcript.is_group() {
            let planner = RoomPlanner::new(self, owner.account);
            characters = Some(
                planner
                    .group(&partner.world, &partner.character, &transcript.characters)
                    .await?,
            );
        }

        let bytes = transcript
            .lines
            .iter()
            .map(|line| line.bytes() as u64 + u64::from(BRANCH_BYTES_PER_LINE))
            .sum();
        self.chats()?.count_import(owner.account, bytes).await?;

        let lines = Self::prepare_lines(&partner, transcript.lines, summaries, id, now).await?;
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

        let _admitted = admission.await;
        let owner = owner.clone();
        self.run_bulk(owner.account, move |talks| async move {
            // Inside the job, so that two imports can't both be given the same free room.
            talks.storage().admit(owner.account, bytes).await?;

            let world = &partner.world.name;
            if let Some(characters) = characters {
                let new = NewRoom {
                    world: world.clone(),
                    setup,
                    characters,
                    joined: None,
                };
                return talks.rooms()?.import(&owner, new, lines).await;
            }

            let chat = ImportedChat {
                id,
                owner: &owner,
                world,
                character: &partner.character,
                setup,
                now,
            };
            Ok(talks.with_current_cast(chat.store(&*talks.store, lines).await?))
        })
        .await
    }

    /// If the owner has a persona with the name of the transcript's person, the talk gets that persona.
    async fn setup_of(
        &self,
        owner: &Visitor,
        partner: &ChatPartner,
        transcript: &ChatTranscript,
    ) -> TalkResult<TalkSetup> {
        let personas = self.store.personas(owner.account).await?;
        let persona = personas.iter().find(|one| one.name == transcript.person);
        let choices = TalkChoices {
            changeable: TalkChange {
                title: transcript.title.clone(),
                note: Some(transcript.note.clone()),
                is_separate: Some(transcript.is_separate),
                persona: persona.map(|persona| PersonaChoice::As(persona.chosen())),
                ..TalkChange::default()
            },
            is_blank: transcript.is_blank,
        };

        let mut setup = choices.checked(Some(&*partner.character))?;
        setup.options.is_imported = true;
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
