//! Exports what one person has heard in a talk, a piece at a time.

use crate::{TalkRef, Talks};
use parlor_model::SpeakerRole;
use parlor_model::talks::talk::{CHARACTER_SEAT, SeatNumber, Talk, TalkLine};
use parlor_model::talks::transcript::{
    ChatTranscript, TranscriptAudience, TranscriptLine, TranscriptSpeaker,
};
use parlor_ports::room_store::TalkLineFilter;
use parlor_services::talk::error::TalkResult;
use std::sync::Arc;
use uuid::Uuid;

/// A talk that is being downloaded. Cheap to clone.
#[derive(Clone)]
pub struct TalkDownload {
    talks: Talks,
    /// The talk as it was when the download began, so that all pieces agree about its characters.
    talk: Arc<Talk>,
    account: Uuid,
    reader: SeatNumber,
    /// The seats of [`ChatTranscript::characters`].
    characters: Arc<[SeatNumber]>,
}

impl Talks {
    /// Begins to download a talk in which this person has a seat.
    pub async fn download(&self, account: Uuid, wanted: TalkRef) -> TalkResult<TalkDownload> {
        let talk = self.find(account, wanted).await?;
        Ok(TalkDownload {
            talks: self.clone(),
            account,
            reader: talk
                .seat_of(account)
                .ok_or_else(|| wanted.unknown_error())?,
            characters: talk
                .seated()
                .filter(|member| !member.is_person())
                .map(|member| member.seat)
                .collect(),
            talk: Arc::new(talk),
        })
    }
}

impl TalkDownload {
    /// The piece that follows the order `after`, without deleted lines. The first piece has the greeting. Also returns
    /// where the next piece begins, if there is one; only the last can be empty.
    pub async fn piece(&self, mut after: u32) -> TalkResult<(ChatTranscript, Option<u32>)> {
        let talk = &self.talk;
        let is_first = after == 0;
        let end = talk.state.lines;

        // Read on until a piece has a line that is not deleted.
        let mut heard = Vec::new();
        while heard.is_empty() && after < end {
            let filter = TalkLineFilter {
                heard_by: Some(self.reader),
                before: end + 1,
                ..TalkLineFilter::piece_after(talk.id, after)
            };
            heard = self.talks.store.talk_lines(talk, filter).await?;
            if heard.is_empty() {
                // Either they heard none of the remaining lines, or the talk is gone or has become a room. In those two
                // cases this fails, so that the download doesn't look complete.
                self.talks
                    .load_for(self.account, TalkRef::from(&**talk))
                    .await?;
            }
            after = heard.last().map_or(end, |line| line.order);
            heard.retain(|line| !line.changes.deleted);
        }

        let greeting = if is_first {
            self.greeting(heard.first())
        } else {
            None
        };
        let options = talk.options_for(self.account);
        let piece = ChatTranscript {
            title: Some(talk.state.title.clone()).filter(|title| !title.is_empty()),
            characters: self
                .characters
                .iter()
                .map(|seat| talk.name_of(*seat).to_string())
                .collect(),
            is_room: !talk.is_chat(),
            person: talk.name_of(self.reader).to_string(),
            note: options.note,
            is_blank: options.is_blank,
            is_separate: options.is_separate,
            lines: greeting
                .into_iter()
                .chain(heard.into_iter().map(|line| self.transcript_line(line)))
                .collect(),
        };
        Ok((piece, (after < end).then_some(after)))
    }

    /// The greeting, which was heard by those who heard the talk's `first` line.
    fn greeting(&self, first: Option<&TalkLine>) -> Option<TranscriptLine> {
        let talk = &self.talk;
        if !talk.has_heard_greeting(self.account) {
            return None;
        }
        let (seat, text) = match self.talks.worlds.hosting(talk) {
            Some(world) => world.greeting_in(talk)?,
            None => (CHARACTER_SEAT, parlor_world::greeting_without_world(talk)?),
        };

        let opening = first.filter(|line| line.order == 1 && !line.whisper);
        Some(TranscriptLine {
            speaker: self.speaker_in(seat),
            name: talk.name_of(seat).to_string(),
            audience: opening
                .map(|line| self.audience_of(line))
                .unwrap_or_default(),
            text,
            versions: Vec::new(),
            chosen_version: 0,
            // A branch begins later than the lines that it has copied.
            at: Some(first.map_or(talk.created_at, |line| line.said_at().min(talk.created_at))),
            is_hidden: false,
        })
    }

    fn transcript_line(&self, line: TalkLine) -> TranscriptLine {
        TranscriptLine {
            speaker: match line.role {
                _ if line.is_narration() => TranscriptSpeaker::Narrator,
                SpeakerRole::User if line.seat == self.reader => TranscriptSpeaker::Person,
                _ => self.speaker_in(line.seat),
            },
            name: self.talk.name_at(line.seat, line.at).to_string(),
            audience: self.audience_of(&line),
            at: Some(line.said_at()),
            text: line.text,
            versions: line.changes.versions,
            chosen_version: line.changes.chosen,
            is_hidden: line.changes.hidden,
        }
    }

    fn speaker_in(&self, seat: SeatNumber) -> TranscriptSpeaker {
        self.characters
            .iter()
            .position(|character| *character == seat)
            .map_or(TranscriptSpeaker::Other, TranscriptSpeaker::Character)
    }

    fn audience_of(&self, line: &TalkLine) -> TranscriptAudience {
        let hearers: Vec<_> = (0..self.characters.len())
            .filter(|index| line.audience.contains(&self.characters[*index]))
            .collect();
        let is_partial = line.whisper || hearers.len() < self.characters.len();
        TranscriptAudience {
            // `None` stands for all characters.
            characters: is_partial.then_some(hearers),
            is_whisper: line.whisper,
        }
    }
}
