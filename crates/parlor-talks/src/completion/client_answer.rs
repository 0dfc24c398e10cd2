//! The answer for a program that supplies its own talk: who gives it, how it ended, and how many tokens it took.

use crate::talk::answer::PreparedAnswer;
use parlor_model::TokenCount;
use parlor_model::generation::client::ReplyForm;
use parlor_model::generation::tokens::estimate;
use parlor_model::text::nameless::said_to;
use parlor_services::completion::{AnswerEnding, CharacterAnswer, CompletionError};
use parlor_services::dialect::Utterance;
use parlor_world::{Prompt, Purpose};
use tokio::sync::mpsc;

pub(super) async fn answer(
    prepared: &PreparedAnswer,
    pieces: Option<mpsc::Sender<String>>,
) -> Result<CharacterAnswer, CompletionError> {
    let prompt = &prepared.prompt;
    let has_model = prepared.model().is_some();
    let needs_model = prompt.form().is_some_and(ReplyForm::needs_model);
    if needs_model && !has_model {
        return Err(CompletionError::NoModel(prompt.speaker.slug.clone()));
    }

    let answer = match greeting(prompt) {
        Some(text) if !needs_model => Utterance::new(text),
        _ => speak(prepared, pieces).await?,
    };
    Ok(with_token_counts(answer, prepared))
}

async fn speak(
    prepared: &PreparedAnswer,
    listener: Option<mpsc::Sender<String>>,
) -> Result<Utterance, CompletionError> {
    let Some(listener) = &listener else {
        return prepared.write_whole().await;
    };
    // An error only means that the listener is gone.
    prepared
        .write(|text| async move { drop(listener.send(text).await) })
        .await
}

/// Builds the answer with its token counts. A model observes the length limit and counts its tokens itself; for any
/// other line, both rely on an estimate.
fn with_token_counts(mut utterance: Utterance, prepared: &PreparedAnswer) -> CharacterAnswer {
    let prompt = &prepared.prompt;
    let is_scripted = utterance.marks.fallback || utterance.tokens.is_none();
    let sampling = prompt.chat.as_ref().map(|chat| chat.sampling);
    if let Some(tokens_max) = sampling.and_then(|sampling| sampling.reply_tokens_max)
        && is_scripted
    {
        let end = fitting_len(&utterance.text, tokens_max as usize);
        utterance.is_cut |= end < utterance.text.len();
        utterance.text.truncate(end);
    }

    CharacterAnswer {
        tokens: utterance.tokens.unwrap_or_else(|| {
            TokenCount::new(
                prompt_tokens(prompt) as u64,
                estimate(&utterance.text) as u64,
            )
        }),
        ending: if utterance.is_filtered {
            AnswerEnding::Filtered
        } else if utterance.is_cut {
            AnswerEnding::Cut
        } else {
            AnswerEnding::Complete
        },
        text: utterance.text,
        calls: utterance.calls,
        is_fallback: utterance.marks.fallback,
        is_unmatched: utterance.marks.is_unmatched,
        help: prepared
            .help_after(utterance.verdict.as_ref())
            .map(|help| help.text),
    }
}

/// The length of the longest prefix of `text` that has at most `tokens_max` tokens.
fn fitting_len(text: &str, tokens_max: usize) -> usize {
    let ends: Vec<_> = text
        .char_indices()
        .map(|(start, c)| start + c.len_utf8())
        .collect();
    let fitting = ends.partition_point(|end| estimate(&text[..*end]) <= tokens_max);
    ends[..fitting].last().copied().unwrap_or(0)
}

/// The greeting from the character's card, if nothing has been said or done yet.
fn greeting(prompt: &Prompt) -> Option<String> {
    let card = prompt.speaker.card.as_ref()?;
    let has_begun = prompt
        .client()
        .is_some_and(|client| !client.interludes.is_empty());
    if prompt.purpose != Purpose::Open || has_begun {
        return None;
    }
    let greeting = card.greeting(&prompt.macro_values())?;
    Some(said_to(&prompt.to, greeting))
}

/// An estimate of the prompt's tokens, for no model in particular.
fn prompt_tokens(prompt: &Prompt) -> usize {
    let persona = match &prompt.speaker.card {
        Some(card) => &card.persona(),
        None => &prompt.speaker.persona,
    };
    let lines = prompt.memory.iter().map(|line| line.text.as_str());
    let recalled = prompt.recalled.iter().map(|r| r.line.text.as_str());
    let lore = prompt.lore.iter().map(|lore| lore.text.as_str());
    let note = prompt.note.as_deref();
    let texts = lines.chain(recalled).chain(lore).chain(note);
    estimate(persona) + texts.map(estimate).sum::<usize>()
}
