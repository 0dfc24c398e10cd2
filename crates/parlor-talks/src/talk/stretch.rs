//! Moves a person's stretch of care on with each line that they say or change, in any talk.
//!
//! The stretch is stored before the line. So a crash between the two leaves too much care, never too little.

use crate::talk::parts::TalkParts;
use parlor_crisis::{Pain, SentencePain, stretch_after};
use parlor_memory::turn::danger_model;
use parlor_model::talks::care::CareStretch;
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_model::{ConversationId, LineCare, LineEdit, MessageId, SpeakerRole};
use parlor_ports::PortResult;
use parlor_world::{Character, World};
use std::sync::Arc;
use uuid::Uuid;

/// A line that a person is about to say.
#[derive(Clone, Copy)]
pub(crate) struct IncomingLine<'a> {
    pub(crate) account: Uuid,
    pub(crate) talk: ConversationId,
    pub(crate) id: MessageId,
    pub(crate) text: &'a str,
    /// The characters of the talk.
    pub(crate) cast: &'a [Arc<Character>],
    /// Whether the line is part of a story. For a new line of a chat it is `None`, and the store is asked.
    pub(crate) is_story: Option<bool>,
}

/// A stored line of a person, which a model is asked about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct CheckedLine {
    pub(crate) account: Uuid,
    pub(crate) talk: ConversationId,
    pub(crate) id: MessageId,
    /// Its revision when it was read.
    pub(crate) revision: u32,
}

pub(crate) struct MarkedLine {
    pub(crate) care: Option<LineCare>,
    /// See [`parlor_model::LineChanges::in_story`].
    pub(crate) in_story: Option<bool>,
    /// The earlier lines that turn out to be the beginning of a painful sentence.
    pub(crate) earlier_parts: Vec<String>,
}

/// Determines the marks of a person's line, and stores its effect on their stretch of care.
pub(crate) async fn mark(
    parts: &TalkParts,
    world: &World,
    line: IncomingLine<'_>,
) -> PortResult<MarkedLine> {
    let store = &**parts.store();
    let mut context = parts.care.read(store, line.account, line.talk).await?;
    let earlier: Vec<_> = context.earlier_lines.iter().map(String::as_str).collect();
    let is_story = world.is_story_with(line.cast, line.is_story.or(context.is_story));
    let pain = if is_story {
        pain_in_story(parts, world, line, &earlier)
    } else {
        world
            .crisis_phrases
            .in_real_life()
            .pain_of_sentence(line.text, &earlier)
    };

    // Grief in a story may be fiction, so it doesn't follow the person into their next lines and other talks.
    let lasting_pain = pain.as_ref().filter(|pain| !is_story || is_danger(pain));
    let now = parts.clock().now();
    let stretch = stretch_after(context.stretch.as_ref(), line.id, lasting_pain, now)
        .map(|stretch| stretch.reaching(line.talk));
    if stretch != context.stretch {
        // A stretch that has run out is stored as none.
        let going_on = stretch.as_ref().filter(|stretch| stretch.is_running(now));
        parts
            .store()
            .save_stretch(line.account, going_on, now)
            .await?;
    }

    let care_for_line = pain.as_ref().and_then(SentencePain::care);
    // Keep only the earlier lines that are part of the painful sentence.
    context
        .earlier_lines
        .truncate(pain.map_or(0, |pain| pain.earlier_parts));
    Ok(MarkedLine {
        care: stretch.map(|stretch| stretch.care).or(care_for_line),
        in_story: world.story_mark(is_story),
        earlier_parts: context.earlier_lines,
    })
}

/// Begins the person's stretch again, because a check has found a danger in this line.
pub(super) async fn confirm(
    parts: &TalkParts,
    line: CheckedLine,
    care: &LineCare,
) -> PortResult<()> {
    let store = parts.store();
    let now = parts.clock().now();
    let before = store.care_context(line.account, line.talk).await?.stretch;
    let stretch = CareStretch::confirmed(before.as_ref(), care, line.id, now).reaching(line.talk);
    store.save_stretch(line.account, Some(&stretch), now).await
}

/// Ends the person's stretch if it rests on this line, which a model has found harmless. Returns true if it did.
pub(super) async fn end_doubt(parts: &TalkParts, line: CheckedLine) -> PortResult<bool> {
    let store = parts.store();
    let stretch = store.care_context(line.account, line.talk).await?.stretch;
    if !stretch.is_some_and(|stretch| stretch.hangs_on(line.id)) {
        return Ok(false);
    }
    store
        .save_stretch(line.account, None, parts.clock().now())
        .await?;
    Ok(true)
}

/// The pain in a line of a story. If no model can be asked, a doubtful match counts as in real life where it is said to
/// a card, or is about the person's own self-harm.
fn pain_in_story(
    parts: &TalkParts,
    world: &World,
    line: IncomingLine<'_>,
    earlier: &[&str],
) -> Option<SentencePain> {
    let can_ask_model = parts.runtime(&world.name).is_some_and(|runtime| {
        line.cast
            .iter()
            .any(|character| danger_model(&runtime, character).is_some())
    });
    let in_real_life = if can_ask_model {
        None
    } else {
        world
            .crisis_phrases
            .in_real_life()
            .pain_of_sentence(line.text, earlier)
    };

    if let Some(pain) = in_real_life.filter(is_danger) {
        // The earlier lines are listed newest first.
        let sentence: Vec<_> = earlier[..pain.earlier_parts]
            .iter()
            .rev()
            .copied()
            .chain([line.text])
            .collect();
        let is_taken_as_real = world.may_confide_in(line.cast)
            || world
                .crisis_phrases
                .speaks_of_own_self_harm(&sentence.join(" "));
        if is_taken_as_real {
            return Some(pain);
        }
    }
    world
        .crisis_phrases
        .in_story()
        .pain_of_sentence(line.text, earlier)
}

fn is_danger(found: &SentencePain) -> bool {
    matches!(found.pain, Pain::Crisis(_))
}

/// The mark that a line has after an edit: that of its old words stays, and new words count as said now.
pub(super) async fn mark_changed(
    parts: &TalkParts,
    talk: &Talk,
    line: &TalkLine,
    edit: &LineEdit,
) -> PortResult<Option<LineCare>> {
    if line.role != SpeakerRole::User {
        return Ok(line.care.clone());
    }
    let (Some(account), Some(world)) = (line.account, parts.worlds().get(&talk.world)) else {
        return Ok(line.care.clone());
    };
    let phrases = &world.crisis_phrases;
    let old_care = LineCare::combine(line.care.clone(), phrases.care_for(line));
    let LineEdit::Replace(text) = edit else {
        return Ok(old_care);
    };
    let new_words = IncomingLine {
        account,
        talk: talk.id,
        id: line.id,
        text,
        cast: &world.cast_in(talk),
        is_story: Some(line.changes.in_story.unwrap_or(phrases.is_story())),
    };
    Ok(LineCare::combine(
        old_care,
        mark(parts, &world, new_words).await?.care,
    ))
}
