//! How much a character has at stake in a line that is not addressed to them.

use super::addressing::{Addressing, is_question};
use parlor_model::Dice;
use parlor_model::talks::talk::{SeatNumber, Talk, TalkLine};
use parlor_model::text::words::{self, is_filler};
use parlor_world::Character;

/// The stake needed to answer a person, and to follow another character.
pub(super) const TO_ANSWER: f64 = 0.55;
pub(super) const TO_GO_ON: f64 = 0.5;

/// Added if the line mentions the character, or something they like or dislike.
const TOPIC: f64 = 0.7;
/// Multiplied by how strongly they feel about the speaker, for or against.
const BOND: f64 = 0.4;
/// Added in full if they have been silent for [`LONG_SILENCE`] lines, or have never spoken.
const SILENCE: f64 = 0.25;
const LONG_SILENCE: u32 = 8;
/// Added if the speaker was just talking with them.
const PARTNER: f64 = 0.2;
const QUESTION: f64 = 0.4;
/// Multiplied by their extraversion and by a random roll, respectively.
const TEMPER: f64 = 0.15;
const WHIM: f64 = 0.25;
/// Words that share a prefix of this many letters count as forms of the same word.
const STEM_CHARS: usize = 5;

/// The listener with the highest stake, if it reaches `stake_min`.
pub(super) fn keenest(
    room: &Talk,
    line: &TalkLine,
    listeners: &[(SeatNumber, &Character)],
    stake_min: f64,
    dice: Dice,
) -> Option<SeatNumber> {
    let line_stems: Vec<_> = stems(&line.text).collect();
    let named = Addressing::of(room, &line.text, line.seat).named;
    let state = &room.state;
    let mut roll = dice.roll("stake");
    // A stake is a weighted sum of the reasons to speak up, and a random whim.
    let stakes = listeners.iter().map(|(seat, listener)| {
        let mut interests = listener
            .likes
            .iter()
            .chain(&listener.dislikes)
            .flat_map(|text| stems(text));
        let is_named_or_interested =
            named.contains(seat) || interests.any(|stem| line_stems.contains(&stem));
        let bond = state.bonds.get(seat).and_then(|with| with.get(&line.seat));
        let silent_lines = state
            .spoke
            .get(seat)
            .map_or(LONG_SILENCE, |last| line.order.saturating_sub(*last));
        let is_addressed = line.to.contains(seat);
        let stake = TOPIC * f64::from(is_named_or_interested)
            + BOND * bond.map_or(0.0, |bond| bond.abs())
            + SILENCE * f64::from(silent_lines.min(LONG_SILENCE)) / f64::from(LONG_SILENCE)
            + PARTNER * f64::from(is_addressed)
            + QUESTION * f64::from(is_question(&line.text))
            + TEMPER * listener.traits.get("extraversion").copied().unwrap_or(0.5)
            + WHIM * roll.unit();
        (*seat, stake)
    });
    stakes
        .max_by(|(_, one), (_, other)| one.total_cmp(other))
        .filter(|(_, stake)| *stake >= stake_min)
        .map(|(seat, _)| seat)
}

fn stems(text: &str) -> impl Iterator<Item = String> {
    words::query_terms(text)
        .into_iter()
        .filter(|word| !is_filler(word))
        .map(|word| {
            let singular = word.trim_end_matches('s');
            singular.chars().take(STEM_CHARS).collect()
        })
}
