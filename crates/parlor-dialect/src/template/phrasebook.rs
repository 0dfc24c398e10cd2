//! Templates for conversations that are planned as a whole, optimized for generating many lines.

use super::line::{LineTemplate, VariableValues};
use super::stance::{STANCES, Stance};
use super::{SILENCE, Templates};
use parlor_model::{Mood as Tone, Roll, SpeechAct};
use parlor_ports::dialect::{PhraseRequest, Phrasing};

/// The tones, in the order of the groups.
const TONES: [Tone; 3] = Tone::ALL;

/// Templates indexed so that a line can be found without searching.
#[derive(Debug, Clone)]
pub struct Phrasebook {
    lines: Vec<LineTemplate>,
    /// The matching lines for each stance and tone. Never empty.
    groups: Vec<Vec<u32>>,
}

impl Phrasebook {
    pub fn new(templates: &Templates) -> Self {
        let all = templates.sheet.all();
        let number = |line: &LineTemplate| {
            let place = all.iter().position(|other| std::ptr::eq(*other, line));
            u32::try_from(place.unwrap_or(0)).unwrap_or(0)
        };
        let mut groups = Vec::with_capacity(STANCES.len() * TONES.len());
        for (_, stance) in STANCES {
            for tone in TONES {
                let lines = templates.lines(instead(templates, stance), tone);
                groups.push(lines.into_iter().map(number).collect());
            }
        }
        Self {
            groups,
            lines: all.into_iter().cloned().collect(),
        }
    }
}

impl Phrasing for Phrasebook {
    fn samples(&self) -> Vec<String> {
        let words = VariableValues::given("this", "you", "me", None);
        self.lines.iter().map(|line| line.fill(&words)).collect()
    }

    /// Scans the matching lines from a random start, and picks the first that has all its values and is not in
    /// `used`, else the first.
    fn say(&self, phrase: &PhraseRequest<'_>, used: &[u32], roll: &mut Roll) -> (u32, String) {
        let stance = STANCES
            .iter()
            .position(|(_, s)| *s == Stance::Act(phrase.act));
        let tone = TONES.iter().position(|tone| *tone == phrase.tone);
        let group = stance.unwrap_or(0) * TONES.len() + tone.unwrap_or(0);
        let lines: &[u32] = self.groups.get(group).map_or(&[], Vec::as_slice);
        let words = VariableValues::given(phrase.topic, phrase.other, phrase.me, phrase.like);
        let start = roll.below(lines.len());
        let mut order = lines[start..].iter().chain(&lines[..start]).copied();
        let line = |number: u32| self.lines.get(number as usize);
        let is_whole = |number| line(number).is_some_and(|line| line.is_whole(&words));
        let fitting = order
            .clone()
            .find(|number| !used.contains(number) && is_whole(*number));
        let number = fitting.or_else(|| order.next()).unwrap_or(0);
        let text = line(number).map_or_else(|| SILENCE.to_owned(), |line| line.fill(&words));
        (number, text)
    }
}

/// The stance to use, falling back to a similar one if the file has no lines for `stance`.
fn instead(templates: &Templates, stance: Stance) -> Stance {
    let has = |stance| !templates.sheet.all_of(stance).is_empty();
    let others: &[SpeechAct] = match stance {
        Stance::Act(SpeechAct::Answer | SpeechAct::Friend) => &[SpeechAct::Agree],
        Stance::Act(SpeechAct::Rival) => &[SpeechAct::Disagree],
        Stance::Act(SpeechAct::Missing) => &[SpeechAct::Opening],
        Stance::Act(SpeechAct::Again) => &[SpeechAct::Answer, SpeechAct::Agree],
        _ => &[],
    };
    let mut all = std::iter::once(stance).chain(others.iter().copied().map(Stance::Act));
    all.find(|stance| has(*stance)).unwrap_or(stance)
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
            tone: Tone::Happy,
            topic: "tea at four",
            me: "Pip",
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
