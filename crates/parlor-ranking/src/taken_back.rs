//! Describes what a person takes back, and which words a line loses as a result.

use super::passages::passages;
use super::respelling::respelt_words;
use super::terms::{Term, distinct_terms};
use chrono::{DateTime, Utc};
use foldhash::{HashMap, HashSet};
use parlor_cards::with_names;
use parlor_model::LineKey;
use parlor_model::id::ConversationId;
use parlor_model::talks::persona::Persona;
use parlor_model::talks::talk::TalkLine;
use parlor_model::text::words::{
    self, Word, ends_sentence, ends_sentence_or_row, is_dense, is_filler,
};
use std::sync::LazyLock;
use uuid::Uuid;

/// English words that any answer may contain by chance.
static EVERYDAY_TERMS: LazyLock<HashSet<Term>> = LazyLock::new(|| {
    words::common_words()
        .filter(|(_, degree)| *degree != words::Commonness::Number)
        .map(|(word, _)| Term::of(word))
        .collect()
});

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TakenBack {
    /// These lines, and their copies in branches.
    Lines(Vec<TakenBackLine>),
    /// What people have said in a talk. Its branches keep their copies.
    Talk(ConversationId),
    /// All that the person with this account has said.
    Person(Uuid),
    /// The sentences of a persona's description, and the talks in which it was played.
    Persona {
        owner: Uuid,
        sentences: Vec<TakenBackLine>,
        talks: Vec<ConversationId>,
    },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TakenBackLine {
    pub key: LineKey,
    pub at: DateTime<Utc>,
    pub text: String,
    /// The text that replaces it, which is empty if nothing does.
    pub replacement: String,
}

/// How significant it is that an answer contains a word, from least to most.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum WordRarity {
    Everyday,
    Uncommon,
    NameOrNumber,
}

impl WordRarity {
    fn of(word: &Word, term: Term, passage: &str) -> Self {
        let written = &passage[word.start..word.end];
        let before = passage[..word.start].trim_end();
        let begins_sentence =
            before.is_empty() || before.ends_with(|c| ends_sentence(c) || matches!(c, '"' | '*'));
        let is_name = written.starts_with(char::is_uppercase) && !begins_sentence;

        if is_name || written.contains(char::is_numeric) {
            Self::NameOrNumber
        } else if EVERYDAY_TERMS.contains(&term) {
            Self::Everyday
        } else {
            Self::Uncommon
        }
    }
}

/// A word that a line loses.
pub(super) struct LostWord {
    pub(super) folded: String,
    pub(super) rarity: WordRarity,
}

impl TakenBackLine {
    pub fn of(line: &TalkLine, replacement: &str) -> Self {
        Self {
            key: LineKey::of(line.id, line.at),
            at: line.at,
            text: line.text.clone(),
            replacement: replacement.to_owned(),
        }
    }

    /// Each sentence of a persona's description, as if it had been said at `at`. The persona's name is not taken back.
    pub fn of_persona(persona: &Persona, at: DateTime<Utc>, replacement: &str) -> Vec<Self> {
        persona
            .description
            .split(|c| ends_sentence_or_row(c) || c == ';')
            .filter(|sentence| !replacement.contains(sentence))
            .map(|sentence| Self {
                key: LineKey(persona.id),
                at,
                text: with_names(sentence, Some(&persona.name), &persona.name),
                replacement: format!("{} {replacement}", persona.name),
            })
            .collect()
    }

    /// The terms that the replacement lacks, in any spelling.
    pub(super) fn lost_terms(&self) -> HashMap<Term, LostWord> {
        let replacement_terms = distinct_terms(&self.replacement);
        let respelt = respelt_words(&self.text, &self.replacement);
        let mut lost = HashMap::default();
        for passage in passages(&self.text) {
            for word in words::words(passage) {
                let is_single_sign =
                    word.text.starts_with(is_dense) && word.text.chars().count() == 1;
                let term = Term::of(&word.text);
                if is_filler(&word.text)
                    || is_single_sign
                    || replacement_terms.contains(&term)
                    || respelt.contains(&word.text)
                {
                    continue;
                }

                let rarity = WordRarity::of(&word, term, passage);
                let lost_word = lost.entry(term).or_insert(LostWord {
                    folded: word.text,
                    rarity,
                });
                lost_word.rarity = rarity.max(lost_word.rarity);
            }
        }
        lost
    }
}
