//! Keeps the answers that drew on a line out of prompts when that line is taken back. They stay in their talks for people
//! to read.

use super::reach::{MemoryReading, snapshots};
use super::search::MemorySearch;
use crate::past_cache::off_thread;
use crate::step::StepRunner;
use parlor_model::Name;
use parlor_model::past_talks::{EchoSearch, TakenBack, TakenBackLine};
use parlor_model::room::{Room, RoomLine};
use parlor_ports::PortResult;
use parlor_ports::memories::{Acquaintance, PersonMemory};
use parlor_ports::notebook::NotebookMark;
use std::collections::HashMap;

/// For a line whose text is replaced by `replacement`, or deleted if that is empty.
pub(crate) async fn withhold_for_line(
    runner: &StepRunner,
    talk: &Room,
    line: &RoomLine,
    replacement: &str,
) -> PortResult<()> {
    let taken_back = TakenBack::Lines(vec![TakenBackLine::of(line, replacement)]);
    let mut witnesses = talk.clone();
    witnesses
        .members
        .retain(|member| !member.is_person() || line.audience.contains(&member.seat));
    withhold_for_members(runner, &witnesses, &taken_back).await
}

/// Looks into all talks that any of this talk's people have had with any of its characters.
pub(crate) async fn withhold_for_members(
    runner: &StepRunner,
    talk: &Room,
    taken_back: &TakenBack,
) -> PortResult<()> {
    let members = || talk.members.iter();
    let names: Vec<_> = members().map(|member| member.name.clone()).collect();
    for owner in members().filter_map(|member| member.account) {
        for character in members().filter_map(|member| member.character.as_ref()) {
            let of = Acquaintance {
                owner,
                world: talk.world.clone(),
                character: character.slug.clone(),
            };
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
    let store = &**runner.store();
    let search = MemorySearch::for_notebook(world, of);
    let sources = search.sources(runner, false).await?;
    let reading = MemoryReading::load(store, search, PersonMemory::default(), &sources).await?;
    let snapshots = snapshots(&sources).await;

    let marks = off_thread(move || {
        let indexes: Vec<_> = snapshots.iter().map(|one| &*one.index).collect();
        let search = EchoSearch {
            indexes: &indexes,
            taken_back: &taken_back,
            names: &names,
            is_gone: &|line| reading.forgetting.hides(line),
        };
        // A line and its copies share one mark.
        let marks = search.answers().into_iter().map(NotebookMark::withholding);
        let by_key: HashMap<_, _> = marks.map(|mark| (mark.key, mark)).collect();
        Vec::from_iter(by_key.into_values())
    });
    let marks = marks.await?;
    if marks.is_empty() {
        return Ok(());
    }
    store.change_notebook(of, &marks, &[]).await
}
