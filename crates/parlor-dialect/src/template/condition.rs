//! When a group of lines may be said, as the group's key spells it: `happy`, `for`, `against when unhappy`.

use super::names::look_up;
use parlor_model::Mood;

/// The circumstances of a line.
#[derive(Debug, Clone, Copy)]
pub(super) struct LineOccasion {
    /// The speaker's mood in a live conversation. In a planned one it is the side, or for a closing line the outcome.
    pub(super) tone: Mood,
    /// What the speaker thinks of the topic: happy is for it, and unhappy against it.
    pub(super) side: Mood,
    /// How the speaker feels.
    pub(super) mood: Mood,
}

/// The first word of a key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum LineFit {
    Any,
    Tone(Mood),
    Side(Mood),
    Peace,
    Quarrel,
}

const LINE_FITS: [(&str, LineFit); 9] = [
    ("happy", LineFit::Tone(Mood::Happy)),
    ("neutral", LineFit::Tone(Mood::Neutral)),
    ("unhappy", LineFit::Tone(Mood::Unhappy)),
    ("any", LineFit::Any),
    ("for", LineFit::Side(Mood::Happy)),
    ("against", LineFit::Side(Mood::Unhappy)),
    ("undecided", LineFit::Side(Mood::Neutral)),
    ("peace", LineFit::Peace),
    ("quarrel", LineFit::Quarrel),
];

/// The rest of a key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum MoodClause {
    Always,
    When(Mood),
    Unless(Mood),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct LineCondition {
    fit: LineFit,
    clause: MoodClause,
}

impl LineCondition {
    pub(super) const ANY: Self = Self {
        fit: LineFit::Any,
        clause: MoodClause::Always,
    };

    /// Parses a key. An error is one sentence that says how to mend it.
    pub(super) fn parse(key: &str) -> Result<Self, String> {
        let moods = Mood::ALL.map(|mood| (mood.as_str(), mood));
        let words: Vec<&str> = key.split_whitespace().collect();
        let (fit, clause) = match words[..] {
            [fit] => (fit, MoodClause::Always),
            [fit, "when", mood] => (fit, MoodClause::When(look_up("mood", mood, &moods)?)),
            [fit, "unless", mood] => (fit, MoodClause::Unless(look_up("mood", mood, &moods)?)),
            _ => {
                let forms = "write it like 'for', 'for when happy' or 'any unless unhappy'";
                return Err(format!("a key can't be read: {forms}"));
            }
        };
        let fit = look_up("mood", fit, &LINE_FITS)?;
        Ok(Self { fit, clause })
    }

    pub(super) fn suits(self, occasion: LineOccasion) -> bool {
        let fits = match self.fit {
            LineFit::Any => true,
            LineFit::Tone(tone) => tone == occasion.tone,
            LineFit::Side(side) => side == occasion.side,
            LineFit::Peace => occasion.tone != Mood::Unhappy,
            LineFit::Quarrel => occasion.tone == Mood::Unhappy,
        };
        fits && self.suits_mood(occasion.mood)
    }

    pub(super) fn suits_mood(self, mood: Mood) -> bool {
        match self.clause {
            MoodClause::Always => true,
            MoodClause::When(wanted) => mood == wanted,
            MoodClause::Unless(unwanted) => mood != unwanted,
        }
    }
}
