//! Moves a person's stretch of care on with each line that they say or change, in any talk.
//!
//! The stretch is stored before the line. So a crash between the two leaves too much care, never too little.

use crate::step::StepRunner;
use parlor_model::care::CareStretch;
use parlor_model::room::{Room, RoomLine};
use parlor_model::{ConversationId, CrisisHelp, LineCare, LineEdit, MessageId, SpeakerRole};
use parlor_ports::PortResult;
use uuid::Uuid;

/// A line that a person is about to say.
#[derive(Clone, Copy)]
pub(crate) struct IncomingLine<'a> {
    pub(crate) account: Uuid,
    pub(crate) talk: ConversationId,
    pub(crate) id: MessageId,
    pub(crate) text: &'a str,
}

pub(crate) struct MarkedLine {
    pub(crate) care: Option<LineCare>,
    /// The earlier lines that turn out to be the beginning of a painful sentence.
    pub(crate) earlier_parts: Vec<String>,
}

pub(crate) async fn mark(
    runner: &StepRunner,
    phrases: &CrisisHelp,
    line: IncomingLine<'_>,
) -> PortResult<MarkedLine> {
    let store = &**runner.store();
    let mut context = runner.care.read(store, line.account, line.talk).await?;
    let earlier: Vec<_> = context.earlier.iter().map(String::as_str).collect();
    let found = phrases.pain_of_sentence(line.text, &earlier);
    let now = runner.clock().now();
    let stretch = CareStretch::after(context.stretch.as_ref(), line.id, found.as_ref(), now);
    if stretch != context.stretch {
        let going_on = stretch.as_ref().filter(|stretch| stretch.lines_left > 0);
        runner
            .store()
            .keep_stretch(line.account, going_on, now)
            .await?;
    }
    context
        .earlier
        .truncate(found.map_or(0, |found| found.earlier_parts));
    Ok(MarkedLine {
        care: stretch.map(|stretch| stretch.care),
        earlier_parts: context.earlier,
    })
}

/// The mark that a line has after an edit: that of its old words stays, and new words count as said now.
pub(super) async fn mark_changed(
    runner: &StepRunner,
    talk: &Room,
    line: &RoomLine,
    edit: &LineEdit,
) -> PortResult<Option<LineCare>> {
    let author = line.account.filter(|_| line.role == SpeakerRole::User);
    let (Some(account), Some(world)) = (author, runner.worlds().get(&talk.world)) else {
        return Ok(line.care.clone());
    };
    let phrases = &world.crisis_phrases;
    let old = LineCare::graver(line.care.clone(), LineCare::of_text(phrases, &line.text));
    let LineEdit::Replace(text) = edit else {
        return Ok(old);
    };
    let new = IncomingLine {
        account,
        talk: talk.id,
        id: line.id,
        text,
    };
    Ok(LineCare::graver(
        old,
        mark(runner, phrases, new).await?.care,
    ))
}
