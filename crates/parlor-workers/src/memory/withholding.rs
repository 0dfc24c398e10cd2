//! Keeps the answers that drew on a line out of prompts when that line is taken back. They stay in their talks for people
//! to read.

use super::reach::{MemoryReading, snapshots};
use super::search::MemorySearch;
use crate::past_cache::off_thread;
use crate::step::StepRunner;
use parlor_model::past_talks::{EchoSearch, TakenBack, TakenBackLine};
use parlor_model::room::{Room, RoomLine};
use parlor_model::world::PeopleMemory;
use parlor_model::{ConversationId, Name};
use parlor_ports::PortResult;
use parlor_ports::memories::{Acquaintance, PersonMemory};
use parlor_ports::notebook::NotebookMark;
use parlor_ports::store::Store;
use std::collections::HashMap;

/// Withholds the answers that drew on a line whose text is replaced by `replacement`, or deleted if that is empty.
pub(crate) async fn withhold_for_line(
    runner: &StepRunner,
    talk: &Room,
    line: &RoomLine,
    replacement: &str,
) -> PortResult<()> {
    let taken_back = TakenBack::Lines(vec![TakenBackLine::of(line, replacement)]);
    let names: Vec<_> = talk.members.iter().map(|one| one.name.clone()).collect();
    for of in Acquaintance::all_in(talk) {
        // A model also draws on what was said aloud while a person was away, when it answers them later.
        let seat = talk.person(of.owner).map(|person| person.seat);
        if seat.is_some_and(|seat| !line.whisper || line.audience.contains(&seat)) {
            withhold(runner, &of, taken_back.clone(), names.clone()).await?;
        }
    }
    Ok(())
}

/// Marks the answers in all talks of one person with one character. It can safely be repeated.
pub(crate) async fn withhold(
    runner: &StepRunner,
    of: &Acquaintance,
    taken_back: TakenBack,
    names: Vec<Name>,
) -> PortResult<()> {
    let Some(world) = runner.worlds().get(&of.world) else {
        return Ok(());
    };
    let recalls_other_talks = world.memory.people == PeopleMemory::Always;
    let store = &**runner.store();
    let search = MemorySearch::for_notebook(world, of);
    let sources = search.sources(runner, false).await?;
    let reading = MemoryReading::load(store, search, PersonMemory::default(), &sources).await?;
    let snapshots = snapshots(&sources).await;

    let by_talk = off_thread(move || {
        let indexes: Vec<_> = snapshots.iter().map(|one| &*one.index).collect();
        let search = EchoSearch {
            indexes: &indexes,
            taken_back: &taken_back,
            names: &names,
            is_gone: &|line| reading.forgetting.hides(line),
        };
        let mut by_talk: HashMap<_, Vec<_>> = HashMap::new();
        for answer in search.answers() {
            let marks = by_talk
                .entry((answer.talk, answer.shares_talk))
                .or_default();
            marks.push(NotebookMark::withholding(answer.line));
        }
        by_talk
    });

    // A line and its copies share one mark.
    let mut by_key = HashMap::new();
    for ((talk, shares_talk), marks) in by_talk.await? {
        if shares_talk || recalls_other_talks && !is_blank(store, talk).await? {
            by_key.extend(marks.into_iter().map(|mark| (mark.key, mark)));
        }
    }
    if by_key.is_empty() {
        return Ok(());
    }
    let marks: Vec<_> = by_key.into_values().collect();
    store.change_notebook(of, &marks, &[]).await
}

async fn is_blank(store: &dyn Store, talk: ConversationId) -> PortResult<bool> {
    if let Some(chat) = store.session(talk).await? {
        return Ok(chat.options.is_blank);
    }
    let room = store.room(talk).await?;
    Ok(room.is_some_and(|room| room.state.options.is_blank))
}
