//! What a prompt says about the speaker's quarrels with other characters.

use super::data::{self, SpeakerNames};
use super::words;
use crate::tokens::head;
use chrono::{DateTime, Utc};
use parlor_model::conversations::quarrel::{Grudge, QuarrelTurn};
use parlor_world::Prompt;

/// How many grudges are described, and how much is quoted of the line that began each.
const GRUDGES_DESCRIBED_MAX: usize = 3;
const CAUSE_TOKENS_MAX: usize = 60;

/// The sentences about the speaker's quarrels, and what the line is to do about them.
pub(super) fn rows(prompt: &Prompt, names: &SpeakerNames) -> Vec<String> {
    let mut rows = described(&prompt.quarrels.grudges, prompt, names, prompt.at);
    rows.extend(direction(prompt));
    rows
}

/// The sentences about the first of these grudges, as they are seen at the time `now`.
pub(super) fn described<'a>(
    grudges: impl IntoIterator<Item = &'a Grudge>,
    prompt: &Prompt,
    names: &SpeakerNames,
    now: Option<DateTime<Utc>>,
) -> Vec<String> {
    let mut rows: Vec<_> = grudges
        .into_iter()
        .take(GRUDGES_DESCRIBED_MAX)
        .map(|grudge| describe(grudge, prompt, names, now))
        .collect();
    rows.dedup();
    rows
}

/// True if the speaker has a quarrel with the addressee, or has just ended one. That says more than their bond does.
pub(super) fn concerns_addressee(prompt: &Prompt) -> bool {
    let mut grudges = prompt.quarrels.grudges.iter();
    prompt.quarrels.turn == Some(QuarrelTurn::Forgive)
        || grudges.any(|grudge| is_with_addressee(grudge, prompt))
}

fn is_with_addressee(grudge: &Grudge, prompt: &Prompt) -> bool {
    prompt.chat.is_none() && prompt.to.iter().any(|name| grudge.involves(name))
}

/// Describes one grudge. Among characters, its cause is quoted only when speaking to the other party. Anybody else can
/// hear of the cause only while it is among the speaker's latest lines.
fn describe(
    grudge: &Grudge,
    prompt: &Prompt,
    names: &SpeakerNames,
    now: Option<DateTime<Utc>>,
) -> String {
    let is_holder = grudge.holder == prompt.speaker.name;
    let offender = data::name(&grudge.offender);
    let holder = data::name(&grudge.holder);
    if prompt.chat.is_none() && !is_with_addressee(grudge, prompt) {
        let other = if is_holder { offender } else { holder };
        return format!("You are not on good terms with {other}.");
    }

    let said_at = grudge.cause.created_at;
    let when = words::ago(said_at, now.unwrap_or(said_at));
    let cause = data::quoted(head(&grudge.cause.text, CAUSE_TOKENS_MAX), names);
    let introduction = match (is_holder, grudge.began_with_accusation()) {
        (true, false) => format!("You hold a grudge against {offender}, who said to you"),
        (false, false) => format!("{holder} holds a grudge against you, because you said"),
        (true, true) => format!("You hold a grudge against {offender}, and gave the reason"),
        (false, true) => format!("{holder} holds a grudge against you, and gave the reason"),
    };
    format!("{introduction} {when}: \"{cause}\"")
}

/// What the line is to do about a quarrel with the addressee.
fn direction(prompt: &Prompt) -> Option<String> {
    let addressee = data::addressee(prompt, "them");
    match prompt.quarrels.turn {
        Some(QuarrelTurn::Start) => Some(format!(
            "In this line, lose your temper over something that {addressee} has said or done to you, and say what it is."
        )),
        Some(QuarrelTurn::Apologise) => Some(format!(
            "You are tired of this quarrel. In this line, apologise to {addressee} for what you said or did, and make no excuse."
        )),
        Some(QuarrelTurn::Forgive) => Some(format!(
            "You and {addressee} had a quarrel, and {addressee} has just apologised. Accept that in your own way."
        )),
        _ if concerns_addressee(prompt) => Some(
            "The two of you have not made up, and don't yet. Let that show, whatever the topic is."
                .to_owned(),
        ),
        _ => None,
    }
}
