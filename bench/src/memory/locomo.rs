//! Reads conversations of LoCoMo (Maharana et al., ACL 2024). The first speaker becomes the person.

use super::past::{PastChat, PastLine, PastTalks, Question};
use anyhow::{Context, ensure};
use chrono::NaiveDateTime;
use serde::Deserialize;
use serde_json::Value;
use std::collections::HashMap;
use std::path::Path;

/// The category of questions that have no answer in the text.
const ADVERSARIAL: u8 = 5;

#[derive(Deserialize)]
struct LocomoLine {
    speaker: String,
    dia_id: String,
    text: String,
}

#[derive(Deserialize)]
struct LocomoQuestion {
    question: String,
    #[serde(default)]
    evidence: Vec<String>,
    category: u8,
}

/// Each `.json` file has one conversation, or a list of them as `locomo10.json` does.
pub(super) fn read(folder: &Path) -> anyhow::Result<Vec<PastTalks>> {
    let entries = std::fs::read_dir(folder)
        .with_context(|| format!("'{}' can't be read", folder.display()))?;
    let mut files = entries
        .map(|entry| Ok(entry?.path()))
        .collect::<anyhow::Result<Vec<_>>>()?;
    files.retain(|file| {
        file.extension()
            .is_some_and(|extension| extension == "json")
    });
    files.sort();

    let mut pasts = Vec::new();
    for file in files {
        let read = || match serde_json::from_slice(&std::fs::read(&file)?)? {
            Value::Array(samples) => samples.iter().map(past_of).collect(),
            sample => anyhow::Ok(vec![past_of(&sample)?]),
        };
        pasts.extend(
            read().with_context(|| format!("'{}' is not in LoCoMo's format", file.display()))?,
        );
    }
    ensure!(
        !pasts.is_empty(),
        "'{}' has no .json file",
        folder.display()
    );
    Ok(pasts)
}

fn past_of(sample: &Value) -> anyhow::Result<PastTalks> {
    let talk = sample.get("conversation").unwrap_or(sample);
    let text = |key: &str| {
        talk[key]
            .as_str()
            .with_context(|| format!("'{key}' is missing"))
    };
    let person = text("speaker_a")?;

    let mut by_id = HashMap::new();
    let mut chats = Vec::new();
    while let Some(session) = talk.get(format!("session_{}", chats.len() + 1)) {
        let time = text(&format!("session_{}_date_time", chats.len() + 1))?;
        let at = NaiveDateTime::parse_from_str(time, "%I:%M %P on %d %B, %Y")
            .with_context(|| format!("'{time}' is no time"))?;
        let mut lines = Vec::new();
        for line in Vec::<LocomoLine>::deserialize(session)? {
            let is_by_person = line.speaker == person;
            // In a chat the person speaks first.
            if lines.is_empty() && !is_by_person {
                lines.push(PastLine {
                    is_by_person: true,
                    text: "Hello.".to_owned(),
                });
            }
            by_id.insert(line.dia_id, line.text.clone());
            lines.push(PastLine {
                is_by_person,
                text: line.text,
            });
        }
        chats.push(PastChat {
            at: at.and_utc(),
            lines,
        });
    }
    ensure!(!by_id.is_empty(), "'session_1' is missing");

    let asked = Vec::<LocomoQuestion>::deserialize(&sample["qa"]).context("'qa'")?;
    let answerable = asked
        .into_iter()
        .filter(|asked| asked.category != ADVERSARIAL);
    let questions = answerable.map(|asked| {
        let ids = asked
            .evidence
            .iter()
            .flat_map(|ids| ids.split([';', ',', ' ']));
        Question {
            evidence: ids.filter_map(|id| by_id.get(id).cloned()).collect(),
            text: asked.question,
        }
    });
    Ok(PastTalks {
        person: person.to_owned(),
        character: text("speaker_b")?.to_owned(),
        chats,
        questions: questions
            .filter(|question| !question.evidence.is_empty())
            .collect(),
    })
}
