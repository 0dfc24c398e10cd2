//! How somebody feels, and how they feel about somebody else, derived only from the lines that they know.
//!
//! What counts is what a line does to the one it is said to ([`Treatment`]), never how sad it is: somebody who tells of
//! a death in the family is angry with nobody. An insult hurts, kindness warms, thanks and apologies mend:
//!
//! ```text
//! hurt    = feeling - HURT * (1 + feeling)       warmed  = feeling + WARMTH * (1 - feeling)
//! mended  = feeling * LEFT_OF_RESENTMENT         between two lines: feeling * left * 2 ^ (-time / half-life)
//! ```
//!
//! Time is counted between the lines, so the result depends only on the lines and not on when it is asked for. A mood
//! passes in minutes ([`MOOD_HALF_LIFE`]); a grudge takes weeks ([`BOND_HALF_LIFE`]).
//!
//! Among characters, a line also affects its speaker: one who insults is angry too. People are different: their
//! kindness soothes a character but does not cheer it up, because a kind person may be sad ([`treated`],
//! [`bond_treated`]).
//!
//! Few lines are aimed at anybody, so the affinity that is displayed for two characters also grows a little with each
//! pleasant line between them ([`affinity_after`]). That part never reaches a prompt, which depends on treatment alone.

use crate::treatment::Treatment;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_model::conversations::recall::recency;
use parlor_model::{Message, Name};
use std::collections::BTreeMap;

pub const MOOD_HALF_LIFE: TimeDelta = TimeDelta::minutes(10);
pub const BOND_HALF_LIFE: TimeDelta = TimeDelta::days(14);

/// The mood of `character` after the lines that they said or that were said to them. `None` if there are none.
pub fn mood<'a>(character: &str, lines: impl IntoIterator<Item = &'a Message>) -> Option<f64> {
    let own_lines = lines
        .into_iter()
        .filter(|line| line.from == character || line.to.iter().any(|name| name == character));
    feeling_from(own_lines.collect(), LEFT_OF_MOOD, MOOD_HALF_LIFE)
}

/// The bond of `one` with any of `others` (display names), from the lines between them that `one` knows. `None` if
/// there are none.
pub fn bond<'a>(
    one: &str,
    others: &[Name],
    lines: impl IntoIterator<Item = &'a Message>,
) -> Option<f64> {
    let lines_between = lines
        .into_iter()
        .filter(|line| others.iter().any(|other| is_between(line, one, other)));
    feeling_from(lines_between.collect(), LEFT_OF_BOND, BOND_HALF_LIFE)
}

/// The bond between two characters.
#[derive(Debug, Clone, PartialEq)]
pub struct Bond {
    /// With whom (display name).
    pub with: String,
    /// -1.0 (a grudge) to 1.0 (a friend).
    pub affinity: f64,
    /// How many lines between them were considered.
    pub lines: u32,
    /// When the latest of them was said.
    pub last_at: DateTime<Utc>,
}

/// The bonds of `one` with everyone they exchanged lines with, among the lines that `one` knows. The most recent
/// partner comes first.
pub fn bonds(one: &str, lines: &[Message]) -> Vec<Bond> {
    let mut lines_by_partner: BTreeMap<&str, Vec<&Message>> = BTreeMap::new();
    for line in lines {
        let partners = std::iter::once(&line.from).chain(&line.to);
        for other in partners.filter(|other| is_between(line, one, other)) {
            lines_by_partner.entry(other).or_default().push(line);
        }
    }
    let mut bonds: Vec<_> = lines_by_partner
        .into_iter()
        .filter_map(|(with, lines)| {
            Some(Bond {
                with: with.to_owned(),
                lines: u32::try_from(lines.len()).unwrap_or(u32::MAX),
                last_at: lines.iter().map(|line| line.created_at).max()?,
                affinity: affinity_from(lines)?,
            })
        })
        .collect();
    bonds.sort_by(|a, b| b.last_at.cmp(&a.last_at).then_with(|| a.with.cmp(&b.with)));
    bonds
}

/// The fraction of a mood, and of a bond, that remains after each line.
const LEFT_OF_MOOD: f64 = 0.85;
const LEFT_OF_BOND: f64 = 0.98;
/// How many recent lines of a chat with people count toward how they treat the character.
pub const TREATED_LINES_MAX: usize = 64;
/// The fraction of the distance to -1.0 that an insult covers: one annoys, three infuriate.
const HURT: f64 = 0.35;
/// The fraction of the distance to 1.0 that kindness covers.
const WARMTH: f64 = 0.3;
/// The fraction of the distance to 1.0 that a wholly pleasant line covers: a tenth of what kindness does.
const COMPANY: f64 = WARMTH / 10.0;
/// The fraction of resentment that remains after an apology.
const LEFT_OF_RESENTMENT: f64 = 0.4;

/// A character's mood, given how people treated it in each line, oldest first. `None` if no line has a treatment.
///
/// Kindness soothes but does not cheer up, because a kind person may be sad.
pub fn treated(lines: impl IntoIterator<Item = Option<Treatment>>) -> Option<f64> {
    let lines = lines.into_iter().map(|line| (LEFT_OF_MOOD, line));
    feeling_after_lines(lines, |mood| (mood + WARMTH).min(0.0))
}

/// A character's bond with a person, given how they treated it in each line, oldest first. `None` if no line has a
/// treatment.
pub fn bond_treated(lines: impl IntoIterator<Item = Option<Treatment>>) -> Option<f64> {
    feeling_after_lines(lines.into_iter().map(|line| (LEFT_OF_BOND, line)), warmed)
}

/// The bond after one more line with this treatment, said `gap` after the previous one.
pub fn bond_after(bond: f64, gap: TimeDelta, treatment: Option<Treatment>) -> f64 {
    let faded = bond * LEFT_OF_BOND * recency(gap, BOND_HALF_LIFE);
    feeling_after_line(faded, treatment, warmed)
}

/// The affinity after one more line, said `gap` after the previous one. A line that is aimed at nobody raises it in
/// proportion to how pleasant the line is; a sad line does not lower it.
pub fn affinity_after(
    affinity: f64,
    gap: TimeDelta,
    treatment: Option<Treatment>,
    sentiment: f64,
) -> f64 {
    let bond = bond_after(affinity, gap, treatment);
    match treatment {
        Some(_) => bond,
        None => bond + COMPANY * sentiment.max(0.0) * (1.0 - bond),
    }
}

/// The affinity that results from lines between two characters, given in any order. `None` if there are none.
fn affinity_from(mut lines: Vec<&Message>) -> Option<f64> {
    lines.sort_by_key(|line| (line.created_at, line.id));
    let mut previous_at = lines.first()?.created_at;
    Some(lines.into_iter().fold(0.0, |affinity, line| {
        let gap = line.created_at - std::mem::replace(&mut previous_at, line.created_at);
        affinity_after(affinity, gap, Treatment::of_line(line), line.sentiment)
    }))
}

/// The feeling that results from lines between characters, given in any order. `None` if there are none.
fn feeling_from(
    mut lines: Vec<&Message>,
    decay_per_line: f64,
    half_life: TimeDelta,
) -> Option<f64> {
    lines.sort_by_key(|line| (line.created_at, line.id));
    let mut previous_at = lines.first()?.created_at;
    let lines = lines.into_iter().map(|line| {
        let gap = line.created_at - std::mem::replace(&mut previous_at, line.created_at);
        (
            decay_per_line * recency(gap, half_life),
            Treatment::of_line(line),
        )
    });
    Some(feeling_after_lines(lines, warmed).unwrap_or(0.0))
}

fn warmed(feeling: f64) -> f64 {
    feeling + WARMTH * (1.0 - feeling)
}

/// The feeling after the lines, oldest first. Each line comes with the decay factor to apply before it. `warmed`
/// computes the effect of a kind line. `None` if no line has a treatment.
fn feeling_after_lines(
    lines: impl IntoIterator<Item = (f64, Option<Treatment>)>,
    warmed: impl Fn(f64) -> f64,
) -> Option<f64> {
    let mut feeling: Option<f64> = None;
    for (decay, treatment) in lines {
        feeling = feeling.map(|feeling| feeling * decay);
        if treatment.is_some() {
            feeling = Some(feeling_after_line(
                feeling.unwrap_or(0.0),
                treatment,
                &warmed,
            ));
        }
    }
    feeling
}

fn feeling_after_line(
    feeling: f64,
    treatment: Option<Treatment>,
    warmed: impl Fn(f64) -> f64,
) -> f64 {
    match treatment {
        Some(Treatment::Hostile) => feeling - HURT * (1.0 + feeling),
        Some(Treatment::Polite) if feeling < 0.0 => feeling * LEFT_OF_RESENTMENT,
        Some(Treatment::Polite) | None => feeling,
        Some(Treatment::Kind) => warmed(feeling),
    }
}

/// Whether one of the two said the line to the other.
fn is_between(line: &Message, one: &str, other: &str) -> bool {
    one != other && (is_said_to(line, one, other) || is_said_to(line, other, one))
}

fn is_said_to(line: &Message, from: &str, to: &str) -> bool {
    line.from == from && line.to.iter().any(|name| name == to)
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_model::{ConversationId, ConversationKind, MessageId, MessageKind, SpeakerRole};
    use uuid::Uuid;

    fn line(from: &str, to: &str, text: &str, minutes_ago: i64) -> Message {
        let now = DateTime::from_timestamp(1_800_000_000, 0).unwrap();
        Message {
            id: MessageId(Uuid::nil()),
            conversation_id: ConversationId(Uuid::nil()),
            parent_id: None,
            conversation_kind: ConversationKind::Duet,
            order: 1,
            from: from.into(),
            to: vec![to.into()],
            sentiment: crate::sentiment::score(text),
            text: text.to_owned(),
            kind: MessageKind::Line,
            role: SpeakerRole::Ai,
            heard_from: Vec::new(),
            fallback: false,
            quarrel: None,
            created_at: now - TimeDelta::minutes(minutes_ago),
        }
    }

    const INSULT: &str = "You are an idiot, and I hate you!";
    const GRIEF: &str = "My grandmother died. It was terrible, I cried all night.";

    #[test]
    fn a_character_without_lines_of_its_own_has_no_mood_and_no_bond() {
        assert_eq!(mood("Ross", []), None);
        let about_others = [line("Joey", "Rachel", INSULT, 0)];
        assert_eq!(mood("Ross", &about_others), None);
        assert_eq!(bond("Ross", &["Rachel".into()], &about_others), None);
        assert_eq!(bonds("Ross", &about_others), []);
    }

    #[test]
    fn grief_makes_nobody_angry_and_an_insult_does() {
        let with = ["Rachel".into()];
        let sad = [
            line("Rachel", "Ross", GRIEF, 1),
            line("Ross", "Rachel", GRIEF, 0),
        ];
        let feels = [mood("Ross", &sad), bond("Ross", &with, &sad)];
        assert_eq!(feels, [Some(0.0); 2], "nothing against anybody");
        assert_eq!(bonds("Ross", &sad)[0].affinity, 0.0);
        let insulted = [line("Rachel", "Ross", INSULT, 0)];
        for name in ["Ross", "Rachel"] {
            assert!(mood(name, &insulted).unwrap() <= -0.25, "{name} is annoyed");
        }
        assert!(bond("Ross", &with, &insulted).unwrap() <= -0.25);
        let praised = [line("Rachel", "Ross", "You are wonderful!", 0)];
        assert!(mood("Ross", &praised).unwrap() >= 0.25);
    }

    #[test]
    fn a_mood_fades_by_half_in_ten_minutes_and_a_grudge_outlives_it() {
        let after = |minutes| {
            let lines = [
                line("Ross", "Rachel", "The table has four legs.", 0),
                line("Rachel", "Ross", INSULT, minutes),
            ];
            let bond = bond("Ross", &["Rachel".into()], &lines).unwrap();
            [mood("Ross", &lines).unwrap(), bond]
        };
        let now = after(1);
        let later = after(11);
        assert!((later[0] - now[0] / 2.0).abs() < 1e-9);
        let next_week = after(7 * 24 * 60);
        assert!(next_week[0] > -0.01 && next_week[1] < -0.2, "{next_week:?}");
    }

    #[test]
    fn each_partner_has_a_separate_bond_and_the_latest_comes_first() {
        let lines = [
            line("Rachel", "Ross", INSULT, 30),
            line("Ross", "Joey", "You are a great friend.", 5),
            line("Rachel", "Joey", INSULT, 1),
            line("Ross", "Rachel", INSULT, 40),
        ];
        let bonds = bonds("Ross", &lines);
        let seen: Vec<_> = bonds.iter().map(|b| (b.with.as_str(), b.lines)).collect();
        assert_eq!(seen, [("Joey", 1), ("Rachel", 2)]);
        assert!(
            bonds[0].affinity > 0.2 && bonds[1].affinity < -0.5,
            "{bonds:?}"
        );
    }

    #[test]
    fn pleasant_talk_shows_as_affinity_and_changes_no_prompt() {
        let pleasant = line(
            "Rachel",
            "Ross",
            "The cake at that lovely party was great.",
            0,
        );
        let lines = vec![pleasant; 10];
        let affinity = |count: usize| bonds("Ross", &lines[..count])[0].affinity;
        assert!(0.0 < affinity(1) && affinity(1) < affinity(10) && affinity(10) < WARMTH);
        assert_eq!(bond("Ross", &["Rachel".into()], &lines), Some(0.0));
    }

    #[test]
    fn one_insult_annoys_three_make_a_grudge_and_an_apology_soothes() {
        use Treatment::{Hostile, Kind, Polite};
        let feels = |lines: &[Option<Treatment>]| {
            let [mood, bond] = [treated(lines.to_vec()), bond_treated(lines.to_vec())];
            [mood.unwrap(), bond.unwrap()]
        };
        assert_eq!((treated([None, None]), bond_treated([])), (None, None));
        let annoyed = feels(&[None, Some(Hostile)]);
        assert!(
            annoyed
                .iter()
                .all(|feeling| (-0.6..-0.25).contains(feeling))
        );
        let furious = feels(&[Some(Hostile); 3]);
        assert!(furious.iter().all(|feeling| *feeling < -0.6));
        for amends in [Polite, Kind] {
            let mended = feels(&[Some(Hostile), Some(amends)]);
            assert!(
                mended.iter().all(|feeling| *feeling > -0.25),
                "{amends:?}: {mended:?}"
            );
        }
        let [mood, bond] = feels(&[Some(Hostile), None, None, None, None]);
        assert!(
            mood > -0.25 && bond < -0.25,
            "a mood passes first: {mood} {bond}"
        );
        let [mood, bond] = feels(&[Some(Kind)]);
        assert!(
            mood == 0.0 && bond > 0.25,
            "a friend is not made merry: {mood} {bond}"
        );
    }

    proptest::proptest! {
        #[test]
        fn a_feeling_stays_in_range(lines in proptest::collection::vec((0usize..4, -1_000_000i64..1_000_000), 1..20)) {
            let texts = [INSULT, GRIEF, "You are wonderful!", "I am so sorry."];
            let lines: Vec<_> = lines.into_iter().map(|(n, at)| line("Rachel", "Ross", texts[n], at)).collect();
            let feeling = mood("Ross", &lines).unwrap_or(0.0);
            proptest::prop_assert!((-1.0..=1.0).contains(&feeling));
        }
    }
}
