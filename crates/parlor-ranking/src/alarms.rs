//! Finds the lines that an alarm takes out of a story's summary.

use foldhash::{HashMap, HashSet};
use parlor_model::SpeakerRole;
use parlor_model::talks::talk::TalkLine;
use uuid::Uuid;

/// What a person said before they got an answer, and each character's first answer to that.
#[derive(Default)]
struct AlarmExchange<'a> {
    said: Vec<&'a TalkLine>,
    answers: Vec<&'a TalkLine>,
    has_alarm: bool,
}

/// The orders of the lines that have raised an alarm which still stands, and of the answers to them. `lines` are oldest
/// first, each with the result of [`crate::recallable::tells_of_crisis`].
pub fn alarm_exchanges<'a>(lines: impl Iterator<Item = (&'a TalkLine, bool)>) -> HashSet<u32> {
    let mut by_person: HashMap<Uuid, Vec<AlarmExchange<'_>>> = HashMap::default();
    for (line, tells_of_crisis) in lines {
        let is_between_them = line.passes_on.is_none() && !line.is_narration();
        let Some(person) = line.account.filter(|_| is_between_them) else {
            continue;
        };
        let exchanges = by_person.entry(person).or_default();
        match line.role {
            SpeakerRole::User => add_persons_line(exchanges, line, tells_of_crisis),
            SpeakerRole::Ai => add_answer(exchanges, line),
        }
    }

    by_person
        .values()
        .flatten()
        .filter(|exchange| exchange.has_alarm)
        .flat_map(|exchange| exchange.said.iter().chain(&exchange.answers))
        .map(|line| line.order)
        .collect()
}

fn add_persons_line<'a>(
    exchanges: &mut Vec<AlarmExchange<'a>>,
    line: &'a TalkLine,
    tells_of_crisis: bool,
) {
    match exchanges.last_mut().filter(|last| last.answers.is_empty()) {
        Some(unanswered) => unanswered.said.push(line),
        None => exchanges.push(AlarmExchange {
            said: vec![line],
            ..AlarmExchange::default()
        }),
    }
    if !tells_of_crisis || (line.changes.false_alarm && !line.changes.ended_emergency) {
        return;
    }

    // The sentence may have begun in earlier lines.
    let mut parts_left = line.crisis_care().map_or(1, |care| care.parts.max(1));
    for exchange in exchanges.iter_mut().rev() {
        if parts_left == 0 {
            break;
        }
        exchange.has_alarm = true;
        parts_left = parts_left.saturating_sub(exchange.said.len());
    }
}

fn add_answer<'a>(exchanges: &mut [AlarmExchange<'a>], answer: &'a TalkLine) {
    let Some(exchange) = exchanges.last_mut() else {
        return;
    };
    if exchange
        .answers
        .iter()
        .all(|earlier| earlier.seat != answer.seat)
    {
        // An alarm that a check has raised may only be marked on the answer.
        exchange.has_alarm |= answer.crisis_care().is_some_and(|care| care.parts > 0);
        exchange.answers.push(answer);
    }
}
