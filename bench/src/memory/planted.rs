//! Facts that are planted in a long past. Some are asked about in other words, and some change
//! later.

use super::past::{PastLine, PastTalks, Question};
use anyhow::Context;
use serde::Deserialize;
use std::path::Path;

#[derive(Deserialize)]
pub(super) struct PlantedFacts {
    told_once: Vec<ToldFact>,
    changed: Vec<ChangedFact>,
}

#[derive(Deserialize)]
struct ToldFact {
    told: String,
    asked_in_other_words: String,
}

#[derive(Deserialize)]
struct ChangedFact {
    first: String,
    later: String,
    asked: String,
}

impl PlantedFacts {
    pub(super) fn read(file: &Path) -> anyhow::Result<Self> {
        let read = || anyhow::Ok(serde_json::from_slice(&std::fs::read(file)?)?);
        read().with_context(|| format!("the facts in '{}' can't be read", file.display()))
    }

    /// Plants the facts that are told once, spread evenly over all chats.
    pub(super) fn told_once_in(&self, past: &PastTalks) -> PastTalks {
        let mut past = PastTalks {
            questions: Vec::new(),
            ..past.clone()
        };
        for (number, fact) in self.told_once.iter().enumerate() {
            let chat = number * past.chats.len() / self.told_once.len();
            plant(&mut past, chat, &fact.told);
            past.questions.push(Question {
                text: fact.asked_in_other_words.clone(),
                evidence: vec![fact.told.clone()],
            });
        }
        past
    }

    /// Plants each changing fact in the first third of the chats, and its update in the second
    /// third.
    pub(super) fn changed_in(&self, past: &PastTalks) -> PastTalks {
        let mut past = PastTalks {
            questions: Vec::new(),
            ..past.clone()
        };
        let third = past.chats.len() / 3;
        for (number, fact) in self.changed.iter().enumerate() {
            let chat = number * third / self.changed.len();
            plant(&mut past, chat, &fact.first);
            plant(&mut past, chat + third, &fact.later);
            past.questions.push(Question {
                text: fact.asked.clone(),
                evidence: vec![fact.first.clone(), fact.later.clone()],
            });
        }
        past
    }
}

/// Inserts a fact in the middle of a chat, followed by an answer that doesn't repeat it.
fn plant(past: &mut PastTalks, chat: usize, fact: &str) {
    let lines = &mut past.chats[chat].lines;
    let place = (lines.len() / 2..lines.len())
        .find(|place| lines[*place].is_by_person)
        .unwrap_or(lines.len());
    let said = [(true, fact), (false, "I see.")].map(|(is_by_person, text)| PastLine {
        is_by_person,
        text: text.to_owned(),
    });
    lines.splice(place..place, said);
}
