//! What a character recalls of its conversations with one person, beyond the lines already in the prompt.
//!
//! It recalls two things: lines relevant to what was just said ([`PastTalks::recall`]), and what the person has said
//! about themselves, regardless of the topic ([`PastTalks::disclosures`]). Both rank by how rare words are in these
//! conversations, so they need no per-language list and no index.

mod line_words;

pub use self::line_words::KnownWords;

use self::line_words::{HashedWords, WordHash, is_informative};
use crate::conversation::SpeakerRole;
use crate::room::RoomLine;
use crate::words;
use foldhash::{HashMap, HashSet};
use std::sync::Arc;

/// How many of the latest lines with one character are considered, and how many bytes of them.
pub const LINES_MAX: u32 = 4_000;
pub const PAST_BYTES_MAX: u32 = 4 << 20;
/// How many lines are recalled for one answer, and how many of the person's own disclosures are kept.
const RECALLED_MAX: usize = 4;
const DISCLOSURES_MAX: usize = 16;
/// A word triggers recall if at most one line in this many contains it, or only a few lines do.
const RARE_SHARE: usize = 12;
const FEW_LINES: usize = 4;
/// How many of a line's rarest words determine how informative it is.
const RAREST_WORDS: usize = 4;

/// Lines that are too old to be in the prompt, oldest first.
pub struct PastTalks<'a> {
    lines: Vec<PastLine<'a>>,
    /// How many lines contain each stem.
    counts: HashMap<WordHash, usize>,
}

struct PastLine<'a> {
    line: &'a RoomLine,
    words: Arc<HashedWords>,
}

impl<'a> PastTalks<'a> {
    /// Indexes `lines`. Duplicate texts count once, and fallback lines are ignored.
    pub fn with(known: &KnownWords, lines: impl IntoIterator<Item = &'a RoomLine>) -> Self {
        let mut texts = HashSet::default();
        let spoken = lines.into_iter().filter(|line| !line.fallback);
        let distinct = spoken.filter_map(|line| {
            let (text, words) = known.of(&line.text);
            texts.insert(text).then_some(PastLine { line, words })
        });
        let lines: Vec<_> = distinct.collect();
        let mut counts = HashMap::default();
        for stem in lines.iter().flat_map(|line| &line.words.stems) {
            *counts.entry(*stem).or_default() += 1;
        }
        Self { lines, counts }
    }

    /// The lines relevant to `said`, best first. The participants' `names` do not trigger recall.
    pub fn recall(&self, said: &str, names: &[&str]) -> Vec<&'a RoomLine> {
        let names: HashSet<_> = names.iter().flat_map(|name| words::query(name)).collect();
        let rare_max = (self.lines.len() / RARE_SHARE).max(FEW_LINES);
        let mut asked = words::query(said);
        asked.retain(|word| is_informative(word) && !names.contains(word));
        let asked = asked
            .iter()
            .map(|word| (WordHash::of(word), WordHash::of_stem(word)));
        let is_rare = |stem: &WordHash| self.counts.get(stem).is_some_and(|n| *n <= rare_max);
        let asked: Vec<_> = asked.filter(|(_, stem)| is_rare(stem)).collect();
        self.best(RECALLED_MAX, |past| {
            let shared = asked.iter().filter(|(_, stem)| past.words.has_stem(*stem));
            let weight = |(word, stem): &(WordHash, WordHash)| {
                self.rarity(stem) * if past.words.has_word(*word) { 1.0 } else { 0.7 }
            };
            // An earlier question on the subject contains no answer.
            let worth = match (past.line.role, past.is_question()) {
                (SpeakerRole::User, false) => 1.0,
                (SpeakerRole::Ai, _) => 0.6,
                (SpeakerRole::User, true) => 0.4,
            };
            shared.map(weight).sum::<f64>() * worth
        })
    }

    /// Of a person's lines, those that reveal most about them, best first.
    pub fn disclosures(&self, is_theirs: impl Fn(&RoomLine) -> bool) -> Vec<&'a RoomLine> {
        self.best(DISCLOSURES_MAX, |past| {
            let stems = &past.words.stems;
            let is_theirs = past.line.role == SpeakerRole::User && is_theirs(past.line);
            if !is_theirs || past.is_question() || stems.is_empty() {
                return 0.0;
            }
            let mut rarities: Vec<_> = stems.iter().map(|stem| self.rarity(stem)).collect();
            rarities.sort_by(|a, b| b.total_cmp(a));
            let worth = if past.words.is_personal { 3.0 } else { 1.0 };
            rarities.iter().take(RAREST_WORDS).sum::<f64>() * worth
        })
    }

    /// On equal scores, the later line comes first.
    fn best(&self, most: usize, score: impl Fn(&PastLine<'a>) -> f64) -> Vec<&'a RoomLine> {
        let scored = self.lines.iter().rev().map(|past| (score(past), past.line));
        let mut scored: Vec<_> = scored.filter(|(score, _)| *score > 0.0).collect();
        scored.sort_by(|a, b| b.0.total_cmp(&a.0));
        scored
            .into_iter()
            .take(most)
            .map(|(_, line)| line)
            .collect()
    }

    /// The inverse document frequency.
    fn rarity(&self, stem: &WordHash) -> f64 {
        let with = self.counts.get(stem).copied().unwrap_or(1);
        (1.0 + self.lines.len() as f64 / with as f64).ln()
    }
}

impl PastLine<'_> {
    /// True if the line is only a question.
    fn is_question(&self) -> bool {
        let text = self.line.text.trim_end();
        text.ends_with(['?', '？', '؟']) && !text.contains(['.', '!', '。', '！', '।'])
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{LineChanges, MessageId, SessionLine};
    use chrono::DateTime;
    use uuid::Uuid;

    /// The person tells these, and then there is much small talk.
    fn talks(told: &[&str]) -> Vec<RoomLine> {
        let small_talk = (0..60).map(|n| format!("Nice weather today, for the {n} time."));
        let texts = told.iter().map(|text| (*text).to_owned()).chain(small_talk);
        let line = |text| SessionLine {
            id: MessageId(Uuid::nil()),
            order: 1,
            role: SpeakerRole::User,
            text,
            fallback: false,
            at: DateTime::UNIX_EPOCH,
            changes: LineChanges::default(),
        };
        let lines = texts.map(line);
        lines
            .map(|line| RoomLine::of_chat(line, Uuid::nil()))
            .collect()
    }

    #[test]
    fn a_line_comes_back_by_any_form_of_its_words_in_any_script() {
        let told = [
            "I am allergic to peanuts.",
            "Мою собаку зовут Шарик.",
            "我的妹妹住在成都。",
            "Meine Schwester wohnt in Graz.",
            "Two cats live here.",
        ];
        let asked = [
            "Which allergy do I have?",
            "Какая у меня собака?",
            "你记得我妹妹吗？",
            "Wo wohnen meine Schwestern?",
            "And the cat?",
        ];
        let lines = talks(&told);
        let past = PastTalks::with(&KnownWords::default(), &lines);
        for (told, asked) in told.into_iter().zip(asked) {
            assert_eq!(past.recall(asked, &[])[0].text, told);
        }
        assert!(past.recall("The weather, 12 times!", &[]).is_empty());
    }

    #[test]
    fn what_somebody_tells_of_themselves_comes_before_small_talk() {
        let lines = talks(&["Do I like herring?", "I repair church organs."]);
        let disclosures = PastTalks::with(&KnownWords::default(), &lines).disclosures(|_| true);
        assert_eq!(disclosures[0].text, "I repair church organs.");
        assert!(
            disclosures
                .iter()
                .all(|line| !line.text.contains("herring"))
        );
    }
}
