//! What was said while one person was the only one with a seat is theirs until they share it.
//!
//! That person is always the owner, because an owner can't leave.

use super::{Talk, TalkLine, TalkMember};
use serde::{Deserialize, Serialize};
use std::ops::RangeInclusive;

/// The parts of a room in which its owner was alone.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct TimeAlone {
    /// The orders of the lines in each part that another person's arrival has ended.
    spans: Vec<RangeInclusive<u32>>,
    /// The order of the latest line at a time when several people had a seat. A lone owner's part begins after it.
    company_through: u32,
    sharing: Sharing,
}

/// Which of the parts the owner has shared.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Sharing {
    /// None. A room in which [`super::TalkOptions::shares_story`] is set all the same was stored when that option only
    /// applied to a former chat.
    #[default]
    Nothing,
    /// Those that have ended.
    SoFar,
    /// Those, and the one that is going on.
    UntilGuest,
}

impl TimeAlone {
    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

impl Talk {
    /// True if no other person than the owner has a seat.
    pub fn has_one_person(&self) -> bool {
        self.seated().filter(|member| member.is_person()).count() <= 1
    }

    /// True for a line from a time when the owner was alone. What they overheard as they joined in is not theirs.
    pub fn is_confided(&self, line: &TalkLine) -> bool {
        let alone = &self.state.alone;
        let was_alone = alone.spans.iter().any(|span| span.contains(&line.order))
            || (line.order > alone.company_through && self.has_one_person());
        let is_overheard = line.account.is_none() && !line.is_narration();
        self.is_from_chat(line) || (was_alone && !is_overheard)
    }

    /// True if another person has come after the owner had begun alone.
    pub(super) fn begins_confided(&self) -> bool {
        let first_span = self.state.alone.spans.first();
        self.state.confided_through > 0 || first_span.is_some_and(|span| *span.start() == 1)
    }

    /// True if the owner has shared this line, by itself or with others.
    pub fn has_shared(&self, line: &TalkLine) -> bool {
        if self.state.options.shares_story && self.is_confided(line) {
            // Sharing the story adds the other people to the audience of its lines.
            let mut hearers = line.audience.iter().filter_map(|seat| self.member(*seat));
            return self.is_owners(line)
                && hearers.any(|member| member.is_person() && member.account != Some(self.owner));
        }

        let shared_through = self.state.answers_shared_through;
        line.is_by_character()
            && !self.is_from_chat(line)
            && shared_through.is_some_and(|through| line.order <= through)
            && self.is_heard_by_owner(line)
    }

    /// The members who are to learn the shared story, and don't know it yet. A character only learns the chat that
    /// this room was.
    pub fn awaiting_story(&self) -> Vec<&TalkMember> {
        let state = &self.state;
        let has_chat = state.confided_through > 0;
        let has_spans = state.alone.sharing != Sharing::Nothing && !state.alone.spans.is_empty();
        self.seated()
            .filter(|member| match member.account {
                Some(account) => account != self.owner && (has_chat || has_spans),
                None => has_chat && member.seat > super::PERSON_SEAT,
            })
            .filter(|member| {
                state.options.shares_story && !state.story_told_to.contains(&member.seat)
            })
            .collect()
    }

    /// True if this line belongs to the story that is shared with `member`, unless it is too private for that.
    pub fn is_story_for(&self, member: &TalkMember, line: &TalkLine) -> bool {
        let shares_spans = member.is_person() && self.state.alone.sharing != Sharing::Nothing;
        let is_of_story = self.is_from_chat(line) || (shares_spans && self.is_confided(line));
        is_of_story && self.is_owners(line) && self.is_heard_by_owner(line)
    }

    /// Shares the story and the answers so far, or stops sharing them with those who come later.
    pub fn share_story(&mut self, is_shared: bool) {
        if is_shared && self.state.alone.sharing == Sharing::Nothing {
            self.forget_who_was_told();
        }
        self.state.alone.sharing = match (is_shared, self.has_one_person()) {
            (false, _) => Sharing::Nothing,
            (true, false) => Sharing::SoFar,
            (true, true) => Sharing::UntilGuest,
        };
        self.state.options.shares_story = is_shared;
        self.state.answers_shared_through = is_shared.then_some(self.state.lines);
    }

    /// Ends the owner's time alone. Call it just before another person gets a seat.
    pub fn record_arrival(&mut self) {
        let span = self.state.alone.company_through + 1..=self.state.lines;
        if self.has_one_person() && !span.is_empty() {
            self.state.alone.spans.push(span);
            self.forget_who_was_told();
            for persona in self.state.personas.values_mut() {
                persona.is_confided = true;
            }
        }

        self.record_company();
        if self.state.alone.sharing == Sharing::UntilGuest {
            self.state.alone.sharing = Sharing::SoFar;
        }
    }

    /// Counts a new line. If it is the first since the owner was left alone, the story is no longer shared, so that
    /// whoever comes next doesn't get what the owner says from now on.
    pub fn count_line(&mut self, order: u32) {
        self.state.lines = order;
        if !self.has_one_person() {
            self.record_company();
        } else if self.state.alone.sharing == Sharing::SoFar {
            self.share_story(false);
        }
    }

    /// Records that the owner has had company up to the latest line.
    pub(super) fn record_company(&mut self) {
        self.state.alone.company_through = self.state.lines;
    }

    /// The times alone in a branch at the line with the order `last`. None of them is shared there.
    pub fn time_alone_in_branch(&self, last: u32) -> TimeAlone {
        let alone = &self.state.alone;
        let spans = alone
            .spans
            .iter()
            .map(|span| *span.start()..=last.min(*span.end()))
            .filter(|span| !span.is_empty());
        TimeAlone {
            spans: spans.collect(),
            company_through: if self.has_one_person() {
                alone.company_through.min(last)
            } else {
                last
            },
            sharing: Sharing::Nothing,
        }
    }

    /// Has every person told the story again when it is shared, because it has more parts than they were told.
    fn forget_who_was_told(&mut self) {
        let members = &self.members;
        self.state.story_told_to.retain(|seat| {
            members
                .iter()
                .any(|member| member.seat == *seat && !member.is_person())
        });
    }

    /// False for what another person has said or caused, which a branch may have copied.
    fn is_owners(&self, line: &TalkLine) -> bool {
        line.account.is_none_or(|account| account == self.owner)
    }

    fn is_heard_by_owner(&self, line: &TalkLine) -> bool {
        self.seat_of(self.owner)
            .is_some_and(|owner| line.audience.contains(&owner))
    }
}
