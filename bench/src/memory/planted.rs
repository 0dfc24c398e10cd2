//! Facts that are mixed into a long past: some to be asked for in other words, and some that change.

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

    /// The facts are spread over all chats.
    pub(super) fn told_once_in(&self, past: &PastTalks) -> PastTalks {
        let mut past = PastTalks {
            questions: Vec::new(),
            ..past.clone()
        };
        for (number, fact) in self.told_once.iter().enumerate() {
            let chat = number * past.chats.len() / self.told_once.len();
            tell(&mut past, chat, &fact.told);
            past.questions.push(Question {
                text: fact.asked_in_other_words.clone(),
                evidence: vec![fact.told.clone()],
            });
        }
        past
    }

    /// Each is told in the first third of the chats, and changes in the second.
    pub(super) fn changed_in(&self, past: &PastTalks) -> PastTalks {
        let mut past = PastTalks {
            questions: Vec::new(),
            ..past.clone()
        };
        let third = past.chats.len() / 3;
        for (number, fact) in self.changed.iter().enumerate() {
            let chat = number * third / self.changed.len();
            tell(&mut past, chat, &fact.first);
            tell(&mut past, chat + third, &fact.later);
            past.questions.push(Question {
                text: fact.asked.clone(),
                evidence: vec![fact.first.clone(), fact.later.clone()],
            });
        }
        past
    }
}

/// In the middle of a chat, with an answer that repeats nothing of it.
fn tell(past: &mut PastTalks, chat: usize, fact: &str) {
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
