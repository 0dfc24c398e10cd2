//! How a room follows its owner's choices.

use super::{Privacy, SeatNumber, Talk, TalkMember};
use crate::talks::talk_options::{TalkChange, TalkOptions};
use uuid::Uuid;

impl Talk {
    /// The options of a branch that this person makes. The note and the story are the owner's alone.
    pub fn options_for(&self, account: Uuid) -> TalkOptions {
        let mut options = self.state.options.clone();
        if account != self.owner {
            options.note.clear();
            options.kept_greeting.0 = None;
            // The card's text must not come back in place of the owner's, so such a branch has no greeting.
            if let Some(greeting) = &mut options.edited_greeting {
                greeting.clear();
            }
            options.greeting_zone = None;
            options.shares_story = false;
        }
        options
    }

    /// The author's note, if a prompt for these listeners may have it, and how private that makes the answer.
    pub fn note_for(&self, listeners: &[SeatNumber]) -> Option<(&str, Privacy)> {
        let state = &self.state;
        let note = Some(state.options.note.as_str()).filter(|note| !note.is_empty())?;
        if state.options.shares_story {
            return Some((note, Privacy::Open));
        }

        let all_may_hear = listeners.iter().all(|seat| {
            self.member(*seat)
                .is_some_and(|member| self.may_hear_note(member))
        });
        all_may_hear.then_some((note, Privacy::Confided))
    }

    fn may_hear_note(&self, member: &TalkMember) -> bool {
        member.account.is_none_or(|account| account == self.owner)
            || self.state.note_audience.contains(&member.seat)
            || self.state.story_told_to.contains(&member.seat)
    }

    /// True if this person knows the greeting. That of a room which its owner began alone belongs to its story.
    pub fn has_heard_greeting(&self, account: Uuid) -> bool {
        let is_story_shared = self
            .seat_of(account)
            .is_some_and(|seat| self.state.story_told_to.contains(&seat));
        account == self.owner || !self.begins_confided() || is_story_shared
    }

    /// How private the greeting makes an answer, or `None` if a prompt for these listeners must not have it. A card's greeting
    /// is no secret, but the owner's own text is as private as the lines that follow it.
    pub fn greeting_privacy(&self, listeners: &[SeatNumber]) -> Option<Privacy> {
        if self.state.options.edited_greeting.is_none() || !self.begins_confided() {
            return Some(Privacy::Open);
        }
        listeners
            .iter()
            .filter_map(|seat| self.member(*seat)?.account)
            .all(|account| self.has_heard_greeting(account))
            .then_some(Privacy::Confided)
    }

    /// Makes a change that the owner has asked for.
    pub fn apply(&mut self, change: &TalkChange) {
        let title = change.title.as_ref();
        if let Some(title) = title.filter(|title| **title != self.state.title) {
            self.state.missed_title = self
                .members
                .iter()
                .filter(|member| member.is_person() && !member.has_seat())
                .map(|member| member.seat)
                .collect();
            self.state.titled_by = self.person(self.owner).map(|owner| owner.seat);
            self.state.title.clone_from(title);
        }

        let is_note_changed = change
            .note
            .as_ref()
            .is_some_and(|note| *note != self.state.options.note);
        if is_note_changed {
            self.state.note_audience = self.seated().map(|member| member.seat).collect();
        }
        if let Some(shares) = change.shares_story {
            self.share_story(shares);
        }
        if let Some(shares) = change.shares_answers {
            self.state.answers_shared_through = shares.then_some(self.state.lines);
        }
        self.state.options.apply(change);
        // In a room, a persona belongs to a seat: see `Self::choose_persona`.
        self.state.options.persona = None;
    }
}
