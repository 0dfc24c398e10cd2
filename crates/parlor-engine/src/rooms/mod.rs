//! The rules of rooms, pure: who hears a line, and whose turn it is after it.
//!
//! A line of a person leads to at most `lines_max` lines in the room and [`GOSSIP_LINES_MAX`] outside. Each turn
//! carries how many may still follow from it, so no loop can cost more.

mod addressing;
mod answers;
mod cast_changes;
mod changes;
mod gossip;
mod hearing;
mod interruption;
mod lapses;
mod narration;
mod owed;
mod partners;
mod seating;
mod stake;

pub use answers::LineAnswers;
pub use changes::{REPEATS_MAX, Rewording, TurnRequest, repeats_a_version};
pub use hearing::Hearers;
pub use interruption::{Interruption, Meanwhile};
pub use owed::FirstLine;
pub use seating::SeatRefusal;

use crate::EngineError;
use crate::mechanics::gossip::Gossip;
use crate::mood::bond_after;
use crate::settings::{self, rooms::Rooms};
use crate::treatment::Treatment;
use addressing::{Addressing, acted_on};
use answers::turn_id;
use chrono::{DateTime, TimeDelta, Utc};
use owed::attends;
use parlor_model::talks::care::CareVerdict;
use parlor_model::talks::talk::{
    Privacy, RoomTurn, RoomTurnKind, SeatNumber, Talk, TalkLine, TalkMember,
};
use parlor_model::text::printable;
use parlor_model::{ChatTask, Dice, LineCare, LineChanges, MessageId, SpeakerRole};
use parlor_world::{Character, World};
use std::sync::Arc;
use uuid::Uuid;

/// Maximum number of times that one line of a person is passed on.
pub const GOSSIP_LINES_MAX: u32 = 3;
/// The most lines that follow one line of a person, unless the world sets `lines_max`.
const LINES_MAX_DEFAULT: u32 = 4;
/// Maximum number of pending turns per room. Lines beyond that get no answer.
const TURNS_MAX: usize = 32;
/// For this many lines after one that mentions a crisis, characters only answer.
pub const GENTLE_ROOM_LINES: u32 = 20;

pub struct RoomRules {
    world: Arc<World>,
    seed: u64,
    settings: Rooms,
    gossip: Option<Gossip>,
}

/// What a person says.
#[derive(Debug, Clone)]
pub struct PersonLine {
    pub id: MessageId,
    pub seat: SeatNumber,
    pub text: String,
    /// The addressees they chose. If empty, they are inferred from the words.
    pub to: Vec<SeatNumber>,
    /// Only the addressees hear it.
    pub is_whisper: bool,
    /// The mark of the stretch of care that the person is in.
    pub care: Option<LineCare>,
    /// The process that generates the answers.
    pub host: Uuid,
}

/// What a character says in its turn.
pub struct TurnText {
    pub text: String,
    /// True if a script has spoken because the model failed.
    pub is_fallback: bool,
}

impl RoomRules {
    /// Reads a world's rules for rooms. Returns `None` if the world has no rooms.
    pub(crate) fn of(world: &Arc<World>, seed: u64) -> Result<Option<Self>, EngineError> {
        let gossip = settings::of(world)?;
        Ok(Rooms::of(world)?.map(|settings| Self {
            world: world.clone(),
            seed,
            settings,
            gossip,
        }))
    }

    /// A member's character. `None` if the member is a person, has left the world, or is now private to someone
    /// else.
    pub fn character(&self, room: &Talk, member: &TalkMember) -> Option<&Arc<Character>> {
        self.world
            .character(&member.character.as_ref()?.slug)
            .filter(|character| character.is_accessible_to(Some(room.owner)))
    }

    /// Whom a person's line is for, if they have chosen nobody. If the list is empty, whoever is keenest answers.
    pub fn addressees(&self, room: &Talk, person: SeatNumber, text: &str) -> Vec<SeatNumber> {
        // The names in a mystery's note say whom it is about, and not whom it is put to.
        let own_words = self.world.own_words(text);
        let addressing = if own_words.is_empty() && !text.is_empty() {
            Addressing::to_everyone()
        } else {
            Addressing::of(room, own_words, person)
        };
        let partner = acted_on(room, own_words, person).or_else(|| self.partner_of(room, person));
        addressing.of_person(room, person, partner)
    }

    /// Adds a person's line, and the turns that it leads to.
    pub fn say(&self, room: &mut Talk, person_line: PersonLine, now: DateTime<Utc>) -> TalkLine {
        // Everybody present hears the line. A whisper reaches only its addressees.
        let audience = room
            .present()
            .map(|member| member.seat)
            .filter(|seat| {
                !person_line.is_whisper
                    || *seat == person_line.seat
                    || person_line.to.contains(seat)
            })
            .collect();
        // If the person has chosen no addressee, the line's words decide.
        let is_inferred = person_line.to.is_empty();
        let to = if is_inferred {
            self.addressees(room, person_line.seat, &person_line.text)
        } else {
            person_line.to
        };

        let has_inferred_addressee = is_inferred && to.len() == 1 && !room.is_chat();
        let mut line = TalkLine {
            id: person_line.id,
            order: room.state.lines + 1,
            seat: person_line.seat,
            role: SpeakerRole::User,
            care: person_line.care,
            text: printable(person_line.text),
            to,
            audience,
            whisper: person_line.is_whisper,
            fallback: false,
            passes_on: None,
            account: room
                .member(person_line.seat)
                .and_then(|member| member.account),
            at: now,
            changes: LineChanges {
                in_story: self.world.story_mark(self.world.is_story(room)),
                has_inferred_addressee,
                ..LineChanges::default()
            },
            drawn_from: Privacy::default(),
        };
        line.care = self.care_of(&line);

        record_line(room, &line);
        let is_painful = self.note_pain(room, &line);

        // Characters stop talking when a person speaks, unless it is a whisper that they don't hear.
        room.state.turns.retain(|turn| {
            turn.kind != RoomTurnKind::GoOn || !line.audience.contains(&turn.speaker)
        });

        self.plan_answers(room, &line, is_painful, person_line.host);
        self.plan_gossip(room, &line, (line.seat, GOSSIP_LINES_MAX), person_line.host);
        line
    }

    /// If a person's line is painful, restricts the characters to answers for a while. Returns true if it is painful.
    fn note_pain(&self, room: &mut Talk, line: &TalkLine) -> bool {
        let care = self.care_of(line);
        let gentle_lines = match &care {
            None if self.world.pain(line).is_none() => return false,
            Some(care) if care.is_crisis() && care.parts > 0 => GENTLE_ROOM_LINES,
            _ => 1,
        };
        if care.is_some() {
            withhold_gossip(room, line.seat);
        }
        room.state.gentle_until = room.state.gentle_until.max(line.order + gentle_lines);
        true
    }

    /// Returns the care that a line calls for. Lines from a store of an earlier format have no mark, so the text of an
    /// unmarked line is assessed, unless it was called a false alarm.
    fn care_of(&self, line: &TalkLine) -> Option<LineCare> {
        if line.care.is_some() || line.changes.false_alarm {
            return line.care.clone();
        }
        self.world.crisis_phrases.care_for(line)
    }

    /// True for a doubtful line in a story with a card. Only its answer shows whether it was meant.
    fn may_be_confided(&self, room: &Talk, line: &TalkLine) -> bool {
        line.changes.in_story == Some(true)
            && self.world.may_confide_in(&self.world.cast_in(room))
            && self.world.crisis_phrases.recognise(&line.text).is_some()
    }

    /// The character whom `{{char}}` means in a person's words: the one addressed, through `to` or in the words, else
    /// the one who answered them last, else the first.
    pub fn character_meant(
        room: &Talk,
        person: SeatNumber,
        to: &[SeatNumber],
        text: &str,
    ) -> Option<SeatNumber> {
        let called = Addressing::of(room, text, person).called;
        let last_partner = room
            .state
            .partners
            .get(&person)
            .copied()
            .filter(|seat| room.member(*seat).is_some_and(TalkMember::is_present));
        let others = room
            .present()
            .chain(room.seated())
            .map(|member| member.seat);
        to.iter()
            .copied()
            .chain(called)
            .chain(last_partner)
            .chain(others)
            .find(|seat| room.member(*seat).is_some_and(|member| !member.is_person()))
    }

    /// The next turn. An answer waits until a person who may hear it is present, and gossip waits until no other turn
    /// can be taken.
    pub fn next_turn(room: &Talk) -> Option<&RoomTurn> {
        let turns = &room.state.turns;
        turns
            .iter()
            .find(|turn| turn.kind != RoomTurnKind::Gossip && is_awaited(room, turn))
            .or_else(|| turns.iter().find(|turn| turn.kind == RoomTurnKind::Gossip))
    }

    /// Who would hear a turn's line now. A new version of a line goes to everyone who heard the original.
    pub fn audience(room: &Talk, turn: &RoomTurn) -> Vec<SeatNumber> {
        let reaches_absent = turn.kind == RoomTurnKind::Gossip || turn.rewrites.is_some();
        turn.audience
            .iter()
            .copied()
            .filter(|seat| reaches_absent || attends(room, turn, *seat))
            .collect()
    }

    /// Applies a model's verdict on whether a line shows danger. The turn `turn_id` and the other pending turns that
    /// follow from the same line get the care mark that it calls for. A danger keeps the room gentle, so that nobody
    /// banters or gossips, and a harmless line ends that.
    pub fn apply_verdict(room: &mut Talk, turn_id: MessageId, verdict: &CareVerdict) {
        let Some(judged) = room
            .state
            .turns
            .iter()
            .find(|pending| pending.id == turn_id)
        else {
            return;
        };
        let RoomTurn { cause, asker, .. } = *judged;

        let mark = CareVerdict::mark_of_answer(Some(verdict), judged.care.clone());
        for answer in room
            .state
            .turns
            .iter_mut()
            .filter(|pending| pending.cause == cause)
        {
            answer.care = if answer.id == turn_id {
                mark.clone()
            } else {
                mark.as_ref().map(LineCare::for_following_line)
            };
        }

        match verdict {
            CareVerdict::Danger(_) => keep_gentle(room, asker),
            CareVerdict::Harmless => room.state.gentle_until = room.state.lines,
        }
    }

    /// Lets nobody go on after the pending answers, because lines are slow to come. A world that sets `lines_max` gets its
    /// lines however long they take.
    pub fn keep_to_answers(&self, room: &mut Talk) {
        if self.settings.lines_max.is_some() {
            return;
        }
        for turn in &mut room.state.turns {
            if turn.kind != RoomTurnKind::Gossip {
                turn.lines_left = 0;
            }
        }
    }

    /// Adds a turn's line and plans the next turn. Returns `None` and changes nothing if the turn is no longer
    /// pending, or can't be taken now.
    pub fn settle(
        &self,
        room: &mut Talk,
        turn_id: MessageId,
        TurnText { text, is_fallback }: TurnText,
        now: DateTime<Utc>,
    ) -> Option<TalkLine> {
        let turns = &room.state.turns;
        let index = turns.iter().position(|pending| pending.id == turn_id)?;
        let pending_turn = &turns[index];
        let is_gossip = pending_turn.kind == RoomTurnKind::Gossip;
        let account = room.member(pending_turn.asker)?.account;
        if !is_gossip && !is_awaited(room, pending_turn) {
            return None;
        }

        let turn = room.state.turns.remove(index);
        let line = TalkLine {
            id: turn.id,
            order: room.state.lines + 1,
            seat: turn.speaker,
            role: SpeakerRole::Ai,
            text: printable(text),
            to: vec![turn.to],
            audience: Self::audience(room, &turn),
            whisper: turn.whisper,
            fallback: is_fallback,
            passes_on: is_gossip.then_some(turn.cause),
            account,
            care: turn.care.clone(),
            at: now,
            changes: LineChanges::default(),
            drawn_from: Privacy::default(),
        };
        record_line(room, &line);

        if is_gossip {
            self.plan_gossip(room, &line, (turn.asker, turn.lines_left), turn.host);
        } else {
            self.plan_after_spoken_line(room, &line, &turn);
        }
        Some(line)
    }

    /// Notes that a character has said `line` in the room, and lets another one respond, unless it asks a person
    /// something.
    fn plan_after_spoken_line(&self, room: &mut Talk, line: &TalkLine, turn: &RoomTurn) {
        room.state.spoke.insert(turn.speaker, line.order);
        let asks_person = partners::update_partners(room, line);
        if asks_person {
            return;
        }

        self.plan_going_on(room, line, turn);
        // Gossip is said outside the room, so it doesn't count as a further line.
        let is_last_word = room
            .state
            .turns
            .iter()
            .all(|next| next.kind == RoomTurnKind::Gossip);
        if is_last_word {
            partners::note_last_word(room, line, turn.asker);
        }
    }

    /// Queues the answers to a person's line. With `is_troubled`, a line without addressees is answered however little
    /// stake the characters have in it.
    fn plan_answers(&self, room: &mut Talk, line: &TalkLine, is_troubled: bool, host: Uuid) {
        let care = self.care_of(line);
        let is_painful = care.is_some() || self.world.pain(line).is_some();

        // The characters who are addressed, and who hear the line, answer it.
        let listeners = self.listeners(room, line);
        let mut speakers: Vec<_> = line
            .to
            .iter()
            .copied()
            .filter(|seat| listeners.iter().any(|(other, _)| other == seat))
            .collect();
        // A line without addressees is answered by the listener with the highest stake. So is a crisis, which is not
        // left to a person who may not answer, or to a character who is not there.
        let may_be_confided = self.may_be_confided(room, line);
        let is_crisis =
            may_be_confided || care.is_some_and(|care| care.is_crisis() && care.parts > 0);
        if line.to.is_empty() || (is_crisis && speakers.is_empty()) {
            let people = line.audience.iter().filter_map(|seat| room.member(*seat));
            let is_alone = people.filter(|member| member.is_person()).count() == 1;
            let stake_min = if is_alone || is_troubled || may_be_confided {
                // Any stake is enough.
                f64::MIN
            } else {
                stake::TO_ANSWER
            };
            let dice = self.dice(room, line);
            speakers.extend(stake::keenest(room, line, &listeners, stake_min, dice));
        }

        let lines_max = self.settings.lines_max.unwrap_or(LINES_MAX_DEFAULT);
        speakers.truncate(lines_max as usize);
        if speakers.is_empty() {
            // People who have turned to each other are no longer talking with a character.
            room.state
                .partners
                .retain(|person, _| *person != line.seat && !line.to.contains(person));
        }

        // Only the last answer may be followed by further lines, and after a painful line none is.
        let speaker_before_banter = speakers.last().copied().filter(|_| !is_painful);
        let lines_left = lines_max - u32::try_from(speakers.len()).unwrap_or(lines_max);

        let is_whispered = self.must_answer_in_whisper(room, line);
        for speaker in speakers {
            let mut turn = RoomTurn {
                lines_left: if Some(speaker) == speaker_before_banter {
                    lines_left
                } else {
                    0
                },
                ..turn_after(line, RoomTurnKind::Answer, speaker, host)
            };
            if is_whispered {
                turn.whisper = true;
                turn.audience
                    .retain(|seat| [line.seat, speaker].contains(seat));
            }
            queue_turn(room, turn);
        }
    }

    /// True if an answer must urge the call for help in an emergency that another person who hears this line may not know
    /// of, because the line doesn't report it.
    fn must_answer_in_whisper(&self, room: &Talk, line: &TalkLine) -> bool {
        if self.world.crisis.is_none() {
            return false;
        }
        let Some(emergency) = line.emergency() else {
            return false;
        };
        let mut others = line.audience.iter().filter(|seat| **seat != line.seat);
        let care_for_text = self.world.crisis_phrases.care_for(line);
        others.any(|seat| room.member(*seat).is_some_and(TalkMember::is_person))
            && care_for_text.and_then(|care| care.emergency) != Some(emergency)
    }

    /// Queues a turn in which another character responds to `line`, unless the characters should stop now.
    fn plan_going_on(&self, room: &mut Talk, line: &TalkLine, previous_turn: &RoomTurn) {
        let is_busy = room
            .state
            .turns
            .iter()
            .any(|turn| turn.kind != RoomTurnKind::Gossip && is_awaited(room, turn));
        let has_newcomer = room
            .present()
            .any(|member| !line.audience.contains(&member.seat));
        // Don't make a newcomer sit through a conversation that they can't hear.
        let excludes_newcomer = has_newcomer && !line.whisper;
        if previous_turn.lines_left == 0 || is_busy || is_gentle(room) || excludes_newcomer {
            return;
        }

        // A listener whom the line calls by name responds, or else the one with the highest stake, if that is enough.
        let listeners = self.listeners(room, line);
        let called = Addressing::of(room, &line.text, line.seat).called;
        let called_listener = called
            .iter()
            .find(|seat| listeners.iter().any(|(listener, _)| listener == *seat));
        let dice = self.dice(room, line);
        let speaker = match called_listener {
            Some(called) => Some(*called),
            None => stake::keenest(room, line, &listeners, stake::TO_GO_ON, dice),
        };
        if let Some(speaker) = speaker {
            let turn = RoomTurn {
                asker: previous_turn.asker,
                is_owed: previous_turn.is_owed,
                lines_left: previous_turn.lines_left - 1,
                due_at: line.at + self.settings.pause.duration(),
                ..turn_after(line, RoomTurnKind::GoOn, speaker, previous_turn.host)
            };
            queue_turn(room, turn);
        }
    }

    /// The characters who heard a line, other than its speaker.
    fn listeners(&self, room: &Talk, line: &TalkLine) -> Vec<(SeatNumber, &Character)> {
        line.audience
            .iter()
            .filter(|seat| **seat != line.seat)
            .filter_map(|seat| Some((*seat, &**self.character(room, room.member(*seat)?)?)))
            .collect()
    }

    fn dice(&self, room: &Talk, line: &TalkLine) -> Dice {
        Dice::new(self.seed, room.id.0).for_id(line.id.0)
    }
}

/// Counts a line and updates the bonds of the characters that it addresses.
fn record_line(room: &mut Talk, line: &TalkLine) {
    room.count_line(line.order);
    room.updated_at = room.updated_at.max(line.at);
    for seat in line.to.iter().filter(|seat| line.audience.contains(seat)) {
        let listener = room.member(*seat).filter(|member| !member.is_person());
        if let Some(treatment) = listener.and_then(|member| Treatment::of(&line.text, &member.name))
        {
            let bonds = room.state.bonds.entry(*seat).or_default();
            let bond = bonds.entry(line.seat).or_default();
            *bond = bond_after(*bond, TimeDelta::zero(), Some(treatment));
        }
    }
}

/// A turn that is due immediately after a line, and that leads to no further lines.
fn turn_after(line: &TalkLine, kind: RoomTurnKind, speaker: SeatNumber, host: Uuid) -> RoomTurn {
    RoomTurn {
        id: turn_id(line, kind, speaker),
        kind,
        speaker,
        to: line.seat,
        cause: line.id,
        asker: line.seat,
        audience: line.audience.clone(),
        whisper: line.whisper,
        is_owed: false,
        lines_left: 0,
        due_at: line.at,
        host,
        rewrites: None,
        restarts: 0,
        task: ChatTask::Answer,
        instruction: None,
        care: line.care.as_ref().map(LineCare::for_following_line),
    }
}

/// Queues a turn. If the queue is full, the oldest turn that nobody present is waiting for is evicted.
fn queue_turn(room: &mut Talk, turn: RoomTurn) {
    if room.state.turns.len() >= TURNS_MAX {
        let mut turns = room.state.turns.iter();
        let Some(idle_index) = turns.position(|turn| !is_awaited(room, turn)) else {
            return;
        };
        room.state.turns.remove(idle_index);
    }
    room.state.turns.push(turn);
}

/// True if a person in the turn's audience attends to it.
fn is_awaited(room: &Talk, turn: &RoomTurn) -> bool {
    turn.audience.iter().any(|seat| {
        room.member(*seat).is_some_and(TalkMember::is_person) && attends(room, turn, *seat)
    })
}

/// Cancels the pending gossip about a person. What they said just before a painful line may have been its beginning.
fn withhold_gossip(room: &mut Talk, person: SeatNumber) {
    room.state
        .turns
        .retain(|turn| turn.kind != RoomTurnKind::Gossip || turn.asker != person);
}

/// Has the characters only answer for a while, after a model has noticed that this person is in danger.
fn keep_gentle(room: &mut Talk, person: SeatNumber) {
    withhold_gossip(room, person);
    room.state.gentle_until = room.state.lines + GENTLE_ROOM_LINES;
}

/// True while characters only answer, because a recent line was painful.
fn is_gentle(room: &Talk) -> bool {
    room.state.lines <= room.state.gentle_until
}
