//! Templates for conversations that are planned as a whole, optimized for generating many lines.

use super::condition::LineOccasion;
use super::line::{LineTemplate, VariableValues};
use super::sheet::Repertoire;
use super::stance::{STANCES, Stance};
use super::{SILENCE, Templates, in_order};
use parlor_model::{Mood, Roll, SpeechAct};
use parlor_services::dialect::{PhraseRequest, Phrasing};
use std::collections::HashMap;

/// The numbers of the lines for each stance, tone and mood, at the position that [`position`] gives.
type TemplateIndex = Vec<Vec<u32>>;

/// Templates indexed so that a line can be found without searching.
#[derive(Debug, Clone)]
pub struct Phrasebook {
    lines: Vec<LineTemplate>,
    /// Each speaker's own lines, by slug.
    own: HashMap<String, TemplateIndex>,
    /// The shared lines for a speaker who has used up their own.
    suitable: TemplateIndex,
    /// The shared lines for a speaker who has none of their own. No entry is empty.
    closest: TemplateIndex,
}

impl Phrasebook {
    pub fn new(templates: &Templates) -> Self {
        let shared = &templates.sheet.shared;
        let own = templates.sheet.own.iter().map(|(slug, own)| {
            let lines = build_index(|stance, occasion| {
                own.suitable(available_stance(&[own, shared], stance), occasion)
            });
            (slug.clone(), lines)
        });
        Self {
            lines: templates.sheet.lines.clone(),
            own: own.collect(),
            suitable: build_index(|stance, occasion| {
                shared.suitable(available_stance(&[shared], stance), occasion)
            }),
            closest: build_index(|stance, occasion| {
                shared.closest(available_stance(&[shared], stance), occasion)
            }),
        }
    }
}

impl Phrasing for Phrasebook {
    fn samples(&self) -> Vec<String> {
        self.lines.iter().map(|line| line.about("this")).collect()
    }

    /// Of the lines that have all their values, picks the first that is not in `used`, or else the one that was used
    /// longest ago.
    fn say(&self, phrase: &PhraseRequest<'_>, used: &[u32], roll: &mut Roll) -> (u32, String) {
        let at = position(phrase);
        let own: &[u32] = self
            .own
            .get(phrase.character)
            .map_or(&[], |index| &index[at]);
        let shared = if own.is_empty() {
            &self.closest[at]
        } else {
            &self.suitable[at]
        };

        let words =
            VariableValues::given(phrase.topic, phrase.other, phrase.speaker_name, phrase.like);
        let mut order = in_order(own, shared, roll);
        let fillable = order
            .clone()
            .filter(|number| self.lines[*number as usize].has_all_values(&words));
        let number = fillable
            .clone()
            .find(|number| !used.contains(number))
            .or_else(|| fillable.min_by_key(|number| used.iter().rposition(|said| said == number)))
            .or_else(|| order.next());
        match number {
            Some(number) => (number, self.lines[number as usize].fill(&words)),
            None => (0, SILENCE.to_owned()),
        }
    }
}

/// Builds an index from the lines for every stance, tone and mood, in the order that [`position`] expects.
fn build_index(lines: impl Fn(Stance, LineOccasion) -> Vec<u32>) -> TemplateIndex {
    let mut index = Vec::new();
    for (_, stance) in STANCES {
        for tone in Mood::ALL {
            let side = tone;
            index.extend(Mood::ALL.map(|mood| lines(stance, LineOccasion { tone, side, mood })));
        }
    }
    index
}

/// Where a [`TemplateIndex`] has the lines for a phrase.
fn position(phrase: &PhraseRequest<'_>) -> usize {
    let stance = STANCES
        .iter()
        .position(|(_, stance)| *stance == Stance::Act(phrase.act));
    let [tone, mood] = [phrase.tone, phrase.mood].map(|wanted| {
        Mood::ALL
            .iter()
            .position(|mood| *mood == wanted)
            .unwrap_or(0)
    });
    (stance.unwrap_or(0) * Mood::ALL.len() + tone) * Mood::ALL.len() + mood
}

/// The stance to use, falling back to a similar one if none of the repertoires has lines for `stance`.
fn available_stance(repertoires: &[&Repertoire], stance: Stance) -> Stance {
    let others: &[SpeechAct] = match stance {
        Stance::Act(SpeechAct::Answer | SpeechAct::Friend) => &[SpeechAct::Agree],
        Stance::Act(SpeechAct::Rival) => &[SpeechAct::Disagree],
        Stance::Act(SpeechAct::Missing) => &[SpeechAct::Opening],
        Stance::Act(SpeechAct::Again) => &[SpeechAct::Answer, SpeechAct::Agree],
        _ => &[],
    };
    std::iter::once(stance)
        .chain(others.iter().copied().map(Stance::Act))
        .find(|stance| repertoires.iter().any(|lines| lines.has(*stance)))
        .unwrap_or(stance)
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_model::Dice;
    use uuid::Uuid;

    fn book() -> Phrasebook {
        let text = "[agree]\nhappy = [\"[topic], yes!\", \"With you, [other].\", \"Like [like].\"]\n\
                    [neutral]\nany = [\"Hm.\"]";
        Phrasebook::new(&Templates::parse(text).unwrap())
    }

    fn phrase(act: SpeechAct) -> PhraseRequest<'static> {
        PhraseRequest {
            act,
            tone: Mood::Happy,
            mood: Mood::Neutral,
            character: "pip",
            topic: "tea at four",
            speaker_name: "Pip",
            other: "Tock",
            like: None,
        }
    }

    #[test]
    fn a_template_line_is_not_repeated_while_unused_ones_remain() {
        let book = book();
        let mut roll = Dice::new(1, Uuid::nil()).roll("x");
        let (one, first) = book.say(&phrase(SpeechAct::Agree), &[], &mut roll);
        let (_, second) = book.say(&phrase(SpeechAct::Agree), &[one], &mut roll);
        let mut said = [first, second];
        said.sort();
        // There is nothing that Pip likes, so the third line has not all its words.
        assert_eq!(said, ["Tea at four, yes!", "With you, Tock."]);
    }

    const VOICES: &str = r#"
        agree = ["Shared."]
        ["agree@pip"]
        "for unless unhappy" = ["Hooray!"]
        "for when unhappy" = ["Cheep."]
        against = ["Boo!"]
        ["agree@tock, quill"]
        any = ["Correct."]
    "#;

    /// The lines that come when the same phrase is asked for several times.
    fn in_a_row(phrase: &PhraseRequest<'_>, count: usize) -> Vec<String> {
        let book = Phrasebook::new(&Templates::parse(VOICES).unwrap());
        let mut roll = Dice::new(1, Uuid::nil()).roll("x");
        let mut used = Vec::new();
        let mut texts = Vec::new();
        for _ in 0..count {
            let (number, text) = book.say(phrase, &used, &mut roll);
            used.push(number);
            texts.push(text);
        }
        texts
    }

    #[test]
    fn own_lines_come_first_then_shared_ones_then_the_oldest() {
        let said = in_a_row(&phrase(SpeechAct::Agree), 4);
        assert_eq!(said, ["Hooray!", "Shared.", "Hooray!", "Shared."]);
    }

    #[test]
    fn a_line_depends_on_speaker_side_and_mood() {
        for (character, tone, mood, expected) in [
            ("pip", Mood::Happy, Mood::Happy, "Hooray!"),
            ("pip", Mood::Happy, Mood::Unhappy, "Cheep."),
            ("pip", Mood::Unhappy, Mood::Happy, "Boo!"),
            ("pip", Mood::Neutral, Mood::Happy, "Shared."),
            ("quill", Mood::Happy, Mood::Unhappy, "Correct."),
            ("lull", Mood::Happy, Mood::Happy, "Shared."),
        ] {
            let phrase = PhraseRequest {
                tone,
                mood,
                character,
                ..phrase(SpeechAct::Agree)
            };
            assert_eq!(in_a_row(&phrase, 1), [expected]);
        }
    }

    #[test]
    fn a_headline_is_quoted_and_a_noun_phrase_is_not() {
        let line = LineTemplate::parse("I like [topic].").unwrap();
        for (topic, expected) in [
            (
                "Council opens a bridge!",
                "I like “Council opens a bridge”.",
            ),
            ("10 ways to nap", "I like “10 ways to nap”."),
            ("“Quoted already”", "I like “Quoted already”."),
            ("a law against Mondays", "I like a law against Mondays."),
            ("Easter", "I like Easter."),
        ] {
            assert_eq!(line.about(topic), expected);
        }
    }

    #[test]
    fn a_missing_speech_act_falls_back_to_a_similar_one() {
        let book = book();
        let mut roll = Dice::new(1, Uuid::nil()).roll("x");
        let (number, _) = book.say(&phrase(SpeechAct::Answer), &[], &mut roll);
        assert!(number < 3, "agreeing answers, too");
        assert_eq!(
            book.say(&phrase(SpeechAct::Question), &[], &mut roll).1,
            "Hm."
        );
        assert_eq!(book.samples().len(), book.lines.len());
    }
}
