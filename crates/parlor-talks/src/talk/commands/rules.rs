//! Who may do what to which line, and which line a command means. Pure.

use parlor_model::talks::talk::{SeatNumber, Talk, TalkLine, TalkMember};
use parlor_model::{MessageId, SpeakerRole};
use parlor_services::talk::error::TalkError;
use uuid::Uuid;

/// A line of at least this many bytes can't be continued.
const CONTINUED_BYTES_MAX: usize = 32_000;

/// What a person wants to do to a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Deed {
    Copy,
    Change,
    Restore,
    Delete,
}

/// Returns the line that was `found` under `id`, if this person may do `deed` to it. A refusal says nothing of a line
/// that they did not hear. They may delete their own deleted line again, to remove copies that have outlived it.
pub(super) fn permitted(
    talk: &Talk,
    account: Uuid,
    deed: Deed,
    id: MessageId,
    found: Option<TalkLine>,
) -> Result<TalkLine, TalkError> {
    let member = talk.person(account).ok_or(TalkError::UnknownRoom)?;
    // A game withdraws its narration in the name of the owner, who may have been away when it happened.
    let is_withdrawn_narration =
        |line: &TalkLine| deed == Deed::Delete && line.is_narration() && talk.owner == account;
    let found = found.filter(|line| talk.is_known_to(member, line) || is_withdrawn_narration(line));

    // Somebody who has lost their seat may still delete their own lines, but nothing else.
    let is_theirs = found
        .as_ref()
        .is_some_and(|line| line.account == Some(account));
    let may_withdraw = deed == Deed::Delete && is_theirs;
    if !member.has_seat() && !may_withdraw {
        return Err(TalkError::UnknownRoom);
    }
    let line = found
        .filter(|line| !line.changes.deleted || may_withdraw)
        .ok_or(TalkError::UnknownLine(id))?;
    if deed == Deed::Change && line.is_narration() {
        return Err(TalkError::Impossible(
            "this line is narration: it can only be deleted",
        ));
    }

    // Anybody may copy a line. Changing it is for its author, or for the talk's owner if a character said it.
    let owns_cast = line.role == SpeakerRole::Ai && talk.owner == account;
    if deed != Deed::Copy && !is_theirs && !owns_cast {
        return Err(TalkError::NotTheirLine);
    }
    Ok(line)
}

/// What regenerating a person's line means, given the `later` lines that they heard: its answer, or else the line of
/// theirs to answer.
pub(super) fn to_regenerate<'a>(
    talk: &Talk,
    line: &'a TalkLine,
    later: &'a [TalkLine],
) -> Result<&'a TalkLine, TalkError> {
    // In a talk between two, consecutive lines share one answer. With more members, each may be meant for somebody
    // else.
    let is_dialogue = talk.seated().count() == 2;
    let consecutive_count = later
        .iter()
        .take_while(|next| is_dialogue && next.seat == line.seat)
        .count();
    let (consecutive, after_speech) = later.split_at(consecutive_count);
    let mut after_speech = after_speech.iter().filter(|next| !next.changes.deleted);

    // The answer is a character's line to this person, before the person speaks again.
    let answer = after_speech
        .clone()
        .take_while(|next| next.seat != line.seat)
        .find(|next| {
            next.is_by_character() && next.to.contains(&line.seat) && may_answer(talk, next, line)
        });
    if let Some(answer) = answer {
        return Ok(answer);
    }
    if is_dialogue && after_speech.any(|next| next.seat == line.seat) {
        return Err(TalkError::Impossible(
            "its answer was deleted, and the talk has gone on: branch off at this line",
        ));
    }
    // There is no answer, so the last of the person's consecutive lines is to be answered.
    Ok(consecutive
        .iter()
        .rfind(|next| !next.changes.deleted)
        .unwrap_or(line))
}

/// The line among the `earlier` ones that a character's line answers.
pub(crate) fn cause_of<'a>(
    talk: &Talk,
    line: &TalkLine,
    earlier: &'a [TalkLine],
) -> Option<&'a TalkLine> {
    let mut causes = earlier
        .iter()
        .rev()
        .filter(|cause| may_answer(talk, line, cause));
    // Prefer a line by somebody whom the answer addresses.
    causes
        .clone()
        .find(|cause| line.to.contains(&cause.seat))
        .or_else(|| causes.next())
}

/// True if `answer` can be rewritten as an answer to `cause`. A new version must not reveal `cause` to anyone who did
/// not hear it. People without a seat don't count, because they get no new version.
fn may_answer(talk: &Talk, answer: &TalkLine, cause: &TalkLine) -> bool {
    !cause.changes.deleted
        && answer.seat != cause.seat
        && answer
            .audience
            .iter()
            .all(|seat| cause.audience.contains(seat) || talk.is_unseated_person(*seat))
}

pub(super) fn check_continuable(line: &TalkLine) -> Result<(), TalkError> {
    let why = if line.role == SpeakerRole::User {
        "only a line of the character's can be continued"
    } else if line.fallback {
        "a stand-in spoke this line: regenerate it"
    } else if line.text.len() >= CONTINUED_BYTES_MAX {
        "this line is at the maximum length: say something, and the character goes on"
    } else {
        return Ok(());
    };
    Err(TalkError::Impossible(why))
}

pub(super) fn check_present(talk: &Talk, speaker: SeatNumber) -> Result<(), TalkError> {
    let is_present = talk.member(speaker).is_some_and(TalkMember::is_present);
    if !is_present {
        return Err(TalkError::Impossible(
            "the speaker is not at the table: call them back",
        ));
    }
    Ok(())
}

/// The character who goes on after `last`: the one whom the person names, else its speaker, else the one whom it
/// addresses, else the one who answered the person last, else the first. Only one who heard it can.
pub(super) fn to_go_on(
    talk: &Talk,
    person: SeatNumber,
    named: Option<SeatNumber>,
    last: &TalkLine,
) -> Result<SeatNumber, TalkError> {
    let can_go_on = |seat: &SeatNumber| {
        last.audience.contains(seat)
            && talk
                .member(*seat)
                .is_some_and(|member| !member.is_person() && member.is_present())
    };
    if named.is_some() {
        let why = "only a character who is at the table and heard the last line can go on: say something to them";
        return named.filter(can_go_on).ok_or(TalkError::Impossible(why));
    }

    let partner = talk.state.partners.get(&person);
    let speaker = [&last.seat]
        .into_iter()
        .chain(&last.to)
        .chain(partner)
        .chain(&last.audience)
        .copied()
        .find(can_go_on);
    let why = "no character at the table heard the last line: say something to them";
    speaker.ok_or(TalkError::Impossible(why))
}
