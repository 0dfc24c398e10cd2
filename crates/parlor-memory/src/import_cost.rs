//! Estimates the summaries that an imported chat will cause, before any of it is stored.

use super::recap_plan::UNSUMMARIZED_BYTES_MAX;
use super::summary::SUMMARIZED_LINES_MAX;
use crate::turn::chat_model;
use parlor_model::talks::transcript::{ChatTranscript, TranscriptLine, TranscriptSpeaker};
use parlor_model::{Dice, MessageKind, Name};
use parlor_runtime::WorldRuntime;
use parlor_services::chat::ImportCost;
use parlor_services::dialect::{ChatModel, SummaryCost, SummarySubject};
use parlor_world::prompt::ChatPrompt;
use parlor_world::{Character, PeopleMemory, Prompt, PromptLine, Purpose};
use std::sync::Arc;
use uuid::Uuid;

/// Estimates the cost of summarizing a transcript. In a group chat, the partner's model stands for those of all the
/// characters.
pub async fn import_cost(
    runtime: &WorldRuntime,
    partner: &Arc<Character>,
    transcript: &ChatTranscript,
) -> ImportCost {
    let Some(model) = chat_model(runtime, partner) else {
        return ImportCost::default();
    };
    // The model needs a prompt for its estimate. Nothing is generated from it, so its dice don't matter.
    let chat = ChatPrompt {
        in_session: true,
        ..ChatPrompt::default()
    };
    let prompt = Prompt {
        chat: Some(Box::new(chat)),
        ..Prompt::new(partner.clone(), Purpose::Reply, Dice::new(0, Uuid::nil()))
    };

    let mut memory = SummaryCost::default();
    if runtime.engine.world().memory.people == PeopleMemory::Always && !transcript.is_separate {
        for character in 0..transcript.characters.len().max(1) {
            let lines = lines_with(character, transcript, &partner.name);
            memory = memory
                + model
                    .summary_cost(&prompt, SummarySubject::Person, &lines)
                    .await;
        }
    }

    let recap = recap_cost(model, prompt, transcript).await;
    ImportCost { memory, recap }
}

/// The lines that go into this character's summary of the person.
fn lines_with(character_index: usize, transcript: &ChatTranscript, name: &Name) -> Vec<PromptLine> {
    let between_them =
        latest_first(transcript)
            .take(SUMMARIZED_LINES_MAX)
            .filter(|line| match line.speaker {
                TranscriptSpeaker::Character(speaker) => speaker == character_index,
                TranscriptSpeaker::Person
                | TranscriptSpeaker::Other
                | TranscriptSpeaker::Narrator => true,
            });
    oldest_first(between_them, name)
}

/// The cost of the recap, which covers the lines that no longer fit into the talk's prompt.
async fn recap_cost(
    model: &dyn ChatModel,
    mut prompt: Prompt,
    transcript: &ChatTranscript,
) -> SummaryCost {
    let mut bytes = 0;
    let latest = latest_first(transcript).take_while(|line| {
        let fits = bytes < UNSUMMARIZED_BYTES_MAX;
        bytes += line.text.len();
        fits
    });
    prompt.memory = oldest_first(latest, &prompt.speaker.name);

    let budget = model.memory_budget(&prompt).await;
    let mut lines = std::mem::take(&mut prompt.memory);
    lines.truncate(budget.lines_out_of_sight + budget.lines_leaving);
    model
        .summary_cost(&prompt, SummarySubject::Recap, &lines)
        .await
}

fn latest_first(transcript: &ChatTranscript) -> impl Iterator<Item = &TranscriptLine> {
    transcript.lines.iter().rev().filter(|line| !line.is_hidden)
}

/// Reverses the lines and converts them for a prompt. All get the same name, because only its length matters here.
fn oldest_first<'a>(
    latest_first: impl Iterator<Item = &'a TranscriptLine>,
    name: &Name,
) -> Vec<PromptLine> {
    let mut lines: Vec<_> = latest_first
        .map(|line| PromptLine {
            from: name.clone(),
            text: line.text.clone(),
            kind: MessageKind::Line,
            sentiment: 0.0,
        })
        .collect();
    lines.reverse();
    lines
}
