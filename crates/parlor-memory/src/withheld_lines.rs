//! Tells a reader which lines are left out of the prompts, and puts a line back into their notebook.

use super::forgetting::Forgetting;
use crate::parts::MemoryParts;
use crate::turn::{character_at, chat_model};
use foldhash::HashSet;
use parlor_engine::rooms::Hearers;
use parlor_model::LineKey;
use parlor_model::talks::talk::{NamedTalkLine, Talk, TalkLine};
use parlor_model::talks::withheld::WithheldReason;
use parlor_ports::PortResult;
use parlor_ports::memories::Acquaintance;
use parlor_ports::room_store::TalkLineFilter;
use parlor_ports::store::PersonMemoryStore;
use parlor_ranking::alarm_exchanges;
use parlor_ranking::recallable::tells_of_crisis;
use parlor_world::World;
use uuid::Uuid;

/// How far before an answer the line is searched that it answers.
const EXCHANGE_LINES_MAX: u32 = 16;

/// For each line, why one of the characters who heard it doesn't have it when it answers `reader`. `None` for a line
/// that all of them have. If several have a reason, the first character's is given.
pub async fn withheld_reasons(
    parts: &MemoryParts,
    talk: &Talk,
    reader: Uuid,
    lines: &[NamedTalkLine],
) -> PortResult<Vec<Option<WithheldReason>>> {
    let store = &**parts.store();
    let playthrough = parts
        .process
        .facts
        .playthrough(&talk.world, Some(reader), store)
        .await?;

    let seats: Vec<_> = talk
        .present()
        .map(|member| member.seat)
        .chain(talk.seat_of(reader))
        .collect();
    let hearers = Hearers {
        talk,
        seats: &seats,
    };
    let runtime = parts.process.runtime(&talk.world);

    let alarms = match &runtime {
        Some(runtime) => own_alarms(parts, runtime.engine.world(), talk, reader, lines).await?,
        None => HashSet::default(),
    };

    let mut reasons = vec![None; lines.len()];
    for member in talk.seated() {
        let Some(character) = &member.character else {
            continue;
        };
        let people = talk
            .members
            .iter()
            .filter_map(|member| member.account)
            .collect();
        let forgetting = Forgetting::in_talk(store, talk, &character.slug, people).await?;
        // A script never brings up what a person missed, so sharing would change nothing for it. Nor does it read
        // a summary.
        let has_model = runtime.as_ref().is_some_and(|runtime| {
            character_at(runtime, talk, member)
                .is_some_and(|speaker| chat_model(runtime, &speaker).is_some())
        });

        for (reason, NamedTalkLine { line, .. }) in reasons.iter_mut().zip(lines) {
            let was_heard = !line.changes.deleted && line.audience.contains(&member.seat);
            if reason.is_none() && was_heard {
                let is_private = has_model && hearers.is_withheld_until_shared(line);
                let is_alarm = has_model && alarms.contains(&line.order);
                *reason = forgetting
                    .withholds(talk.id, line, Some(reader), &playthrough)
                    .or(is_private.then_some(WithheldReason::Private))
                    .or(is_alarm.then_some(WithheldReason::Alarm));
            }
        }
    }
    Ok(reasons)
}

/// The orders of those of the reader's `lines` that an alarm takes out of a story's summary. Nobody else is told of it.
async fn own_alarms(
    parts: &MemoryParts,
    world: &World,
    talk: &Talk,
    reader: Uuid,
    lines: &[NamedTalkLine],
) -> PortResult<HashSet<u32>> {
    let has_crisis = lines.iter().any(|named| named.line.is_of_crisis());
    let Some(first) = lines.first().filter(|_| has_crisis && world.is_story(talk)) else {
        return Ok(HashSet::default());
    };

    // The first lines may answer an earlier one.
    let filter = TalkLineFilter {
        after: first.line.order.saturating_sub(EXCHANGE_LINES_MAX + 1),
        before: first.line.order,
        ..TalkLineFilter::first(talk.id, EXCHANGE_LINES_MAX)
    };
    let earlier = parts.store().talk_lines(talk, filter).await?;
    let own_lines = earlier
        .iter()
        .chain(lines.iter().map(|named| &named.line))
        .filter(|line| line.account == Some(reader))
        .map(|line| (line, tells_of_crisis(&world.crisis_phrases, line)));
    Ok(alarm_exchanges(own_lines))
}

/// Undoes this person's removal of a line from their notebooks. A correction of it stays, as an entry of its own.
pub async fn return_to_notebooks(
    store: &dyn PersonMemoryStore,
    talk: &Talk,
    person: Uuid,
    line: &TalkLine,
) -> PortResult<()> {
    let key = LineKey::of(line.id, line.at);
    for acquaintance in Acquaintance::all_in(talk)
        .iter()
        .filter(|acquaintance| acquaintance.owner == person)
    {
        let marks = store.marks_of(acquaintance).await?;
        let Some(mut mark) = marks
            .into_iter()
            .find(|mark| mark.key == key && mark.hides_line)
        else {
            continue;
        };

        // The correction gets a key of its own, because the line's key stands for the line again.
        mark.key = LineKey(Uuid::new_v5(&key.0, &line.changes.revision.to_le_bytes()));
        mark.hides_line = false;
        let correction = mark.text.is_some().then_some(mark);
        store
            .change_notebook(acquaintance, correction.as_slice(), &[key])
            .await?;
    }
    Ok(())
}
