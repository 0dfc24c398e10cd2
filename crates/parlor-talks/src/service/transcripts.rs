//! Exports one chat, and imports a chat or a group chat as history.

use super::imported_lines::session_lines;
use crate::service::planner::RoomPlanner;
use crate::talk::title::title_from_line;
use crate::{ChatPartner, TalkRef, Talks};
use chrono::{DateTime, Utc};
use parlor_model::talks::branch::BRANCH_BYTES_PER_LINE;
use parlor_model::talks::talk::{CHARACTER_SEAT, PERSON_SEAT, Talk, TalkChange, TalkSetup};
use parlor_model::talks::talk_options::{KeptGreeting, PersonaChoice, TalkChoices};
use parlor_model::talks::transcript::{ChatTranscript, TranscriptLine, TranscriptSpeaker};
use parlor_model::{
    ConversationId, ConversationStatus, Session, SessionLine, SpeakerRole, TalkKind,
};
use parlor_ports::PortError;
use parlor_ports::room_store::TalkLineFilter;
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
    /// The piece of one of this person's chats that follows the order `after`, without deleted lines. The first piece has
    /// the greeting. Also returns where the next piece begins, if there is one; only the last can be empty.
    pub async fn transcript_piece(
        &self,
        owner: &Visitor,
        id: ConversationId,
        mut after: u32,
    ) -> TalkResult<(ChatTranscript, Option<u32>)> {
        let wanted = TalkRef::new(id, TalkKind::Chat);
        let talk = self.find(owner.account, wanted).await?;
        let greeting = match self.worlds.hosting(&talk) {
            _ if after > 0 => None,
            Some(world) => world
                .greeting_in(&talk)
                .filter(|_| world.chosen_greeter(&talk).is_some())
                .map(|(_, words)| words),
            None => parlor_world::greeting_without_world(&talk),
        };
        let mut lines = Vec::from_iter(greeting.map(|text| TranscriptLine {
            by: TranscriptSpeaker::Character(0),
            text,
            versions: Vec::new(),
            chosen: 0,
            at: Some(talk.created_at),
            is_hidden: false,
        }));
        loop {
            let filter = TalkLineFilter::piece_after(id, after);
            let piece = self.store.talk_lines(&talk, filter).await?;
            after = piece.last().map_or(talk.state.lines, |line| line.order);
            let kept = piece.into_iter().filter(|line| !line.changes.deleted);
            lines.extend(kept.map(TranscriptLine::from));
            if !lines.is_empty() || after >= talk.state.lines {
                break;
            }
        }

        let piece = ChatTranscript {
            title: Some(talk.state.title.clone()).filter(|title| !title.is_empty()),
            characters: vec![talk.name_of(CHARACTER_SEAT).to_string()],
            person: talk.name_of(PERSON_SEAT).to_string(),
            note: talk.state.options.note.clone(),
            is_blank: talk.state.options.is_blank,
            is_separate: talk.state.options.is_separate,
            lines,
        };
        Ok((piece, (after < talk.state.lines).then_some(after)))
    }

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
        let setup = self.setup_of(owner, &partner, &transcript).await?;
        let id = ConversationId((self.ids)());

        if transcript.is_group() {
            let planner = RoomPlanner::new(self, owner.account);
            let new = NewRoom {
                world: partner.world.name.clone(),
                setup,
                characters: planner
                    .group(&partner.world, &partner.character, &transcript.characters)
                    .await?,
                joined: None,
            };
            let speakers: Vec<_> = transcript.lines.iter().map(|line| line.by).collect();
            let lines = self
                .admit_lines(owner, &partner, transcript.lines, summaries, id, now)
                .await?;

            let _admitted = admission.await;
            let spoken = speakers.into_iter().zip(lines).collect();
            return self.rooms()?.import(owner, new, spoken).await;
        }

        let lines = self
            .admit_lines(owner, &partner, transcript.lines, summaries, id, now)
            .await?;
        let last = lines.last();
        let updated_at = last.map_or(now, |line| line.at);
        let session = Session {
            id,
            world: partner.world.name.clone(),
            character: partner.character.slug.clone(),
            address: partner.character.address().clone(),
            owner: owner.account,
            username: owner.username.clone(),
            title: setup.title.or_else(|| title_from(&lines)),
            status: ConversationStatus::Closed,
            lines: last.map_or(0, |line| line.order),
            created_at: now,
            updated_at,
            ended_at: Some(updated_at),
            branched_from: Vec::new(),
            options: setup.options,
        };

        let _admitted = admission.await;
        if !self.store.import_session(session.clone(), lines).await? {
            return Err(TalkError::NoAccount);
        }
        let mut chat = self.with_current_cast(Talk::from(&session));
        chat.name_owner(owner.name.as_deref());
        Ok(chat)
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

    /// Counts the lines against the owner's limit, and prepares them for the store. Their ids derive from `id`.
    async fn admit_lines(
        &self,
        owner: &Visitor,
        partner: &ChatPartner,
        lines: Vec<TranscriptLine>,
        summaries: ImportSummaries,
        id: ConversationId,
        now: DateTime<Utc>,
    ) -> TalkResult<Vec<SessionLine>> {
        let bytes = lines
            .iter()
            .map(|line| line.bytes() as u64 + u64::from(BRANCH_BYTES_PER_LINE))
            .sum();
        self.chats()?.count_import(owner.account, bytes).await?;

        // Checking thousands of lines for a crisis takes a while.
        let world = &partner.world;
        let phrases = world.crisis_phrases.clone();
        let in_story =
            world.story_mark(world.is_story_with(std::slice::from_ref(&partner.character), None));
        let mut lines =
            tokio::task::spawn_blocking(move || session_lines(lines, id, &phrases, in_story, now))
                .await
                .map_err(|error| PortError::terminal("can't import a chat", error))?;

        for line in &mut lines {
            line.changes.skips_summaries = summaries == ImportSummaries::Skip;
        }
        Ok(lines)
    }
}

/// As in any chat, the title is the beginning of the person's first line that is neither painful nor hidden.
fn title_from(lines: &[SessionLine]) -> Option<String> {
    lines
        .iter()
        .filter(|line| line.role == SpeakerRole::User && !line.changes.hidden)
        .find_map(|line| title_from_line(&line.text, line.care.as_ref()))
}
