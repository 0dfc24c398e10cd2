//! Keeps the answers that drew on a line out of prompts when that line is taken back. They stay in their talks for people
//! to read.
//!
//! A story that one person plays alone is theirs to edit. Its answers stay in its prompts, and are only kept from being
//! recalled.

use super::reach::snapshots;
use crate::forgetting::Forgetting;
use crate::parts::MemoryParts;
use crate::past_cache::off_thread;
use crate::reach::people_in;
use crate::search::{ROOMS_MAX, all_sources};
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_ports::PortResult;
use parlor_ports::memories::Acquaintance;
use parlor_ports::notebook::NotebookMark;
use parlor_ports::past_lines::LineRange;
use parlor_ports::store::PersonMemoryStore;
use parlor_ranking::{EchoSearch, EchoingAnswer, GivenWords, TakenBack, TakenBackLine};
use parlor_world::{PeopleMemory, World};
use std::collections::HashMap;
use std::sync::Arc;

/// Withholds the answers that drew on a line whose text is replaced by `replacement`, or deleted if that is empty.
pub async fn withhold_for_line(
    parts: &MemoryParts,
    talk: &Talk,
    line: &TalkLine,
    replacement: &str,
) -> PortResult<()> {
    let taken_back = TakenBack::Lines(vec![TakenBackLine::of(line, replacement)]);
    for of in Acquaintance::all_in(talk) {
        // A model also draws on what was said aloud while a person was away, when it answers them later.
        let seat = talk.person(of.owner).map(|person| person.seat);
        if seat.is_some_and(|seat| !line.whisper || line.audience.contains(&seat)) {
            withhold(parts, &of, taken_back.clone(), Some(talk)).await?;
        }
    }
    Ok(())
}

/// Marks the answers in all talks of one person with one character. It can safely be repeated.
///
/// The world need not be running. It only tells which answers have another source, so without it more are withheld, and
/// never fewer.
pub async fn withhold(
    parts: &MemoryParts,
    of: &Acquaintance,
    taken_back: TakenBack,
    said_in: Option<&Talk>,
) -> PortResult<()> {
    let store = &**parts.store();
    if let (TakenBack::Talk(_), Some(talk)) = (&taken_back, said_in)
        && !has_talked_elsewhere_since(store, of, talk).await?
    {
        return Ok(());
    }

    let world = parts.process.worlds().get(&of.world);
    let recalls_other_talks = world
        .as_ref()
        .is_none_or(|world| world.memory.people == PeopleMemory::Always);
    let is_solo_story = |talk: &Talk| {
        world
            .as_ref()
            .is_some_and(|world| world.is_solo_story(talk))
    };
    // Deleting one talk never changes the history of another.
    let is_of_talk = matches!(taken_back, TakenBack::Talk(_));
    let is_own_fiction = match &taken_back {
        TakenBack::Lines(_) => said_in.is_some_and(is_solo_story),
        TakenBack::Persona { owner, .. } => *owner == of.owner,
        TakenBack::Talk(_) | TakenBack::Person(_) => false,
    };

    let mut by_talk: HashMap<_, Vec<_>> = HashMap::new();
    for answer in echoing_answers(parts, world.clone(), of, taken_back, said_in).await? {
        by_talk.entry(answer.talk).or_default().push(answer);
    }

    // A line and its copies share one mark.
    let mut by_key = HashMap::new();
    for (talk, answers) in by_talk {
        let talk = store.talk(talk, None).await?;
        let mark_of = if is_of_talk || is_own_fiction && talk.as_ref().is_some_and(is_solo_story) {
            NotebookMark::withholding_from_recall
        } else {
            NotebookMark::withholding
        };

        let options = talk.map(|talk| talk.state.options).unwrap_or_default();
        let note = GivenWords::of([options.note.as_str()]);
        let marks = answers
            .iter()
            .filter(|answer| answer.shares_talk || recalls_other_talks && !options.is_blank)
            .filter(|answer| !note.explain(answer))
            .map(|answer| mark_of(&answer.line));
        by_key.extend(marks.map(|mark| (mark.key, mark)));
    }

    if by_key.is_empty() {
        return Ok(());
    }
    let marks: Vec<_> = by_key.into_values().collect();
    store.change_notebook(of, &marks, &[]).await
}

/// False if no other talk has a line as late as this talk's first. Then no answer has drawn on it, and the past need not be
/// read.
async fn has_talked_elsewhere_since(
    store: &dyn PersonMemoryStore,
    of: &Acquaintance,
    talk: &Talk,
) -> PortResult<bool> {
    let first = LineRange {
        talk: talk.id,
        after: 0,
        through: 1,
    };
    let Some((_, first)) = store.past_lines(talk.kind, &[first]).await?.pop() else {
        return Ok(talk.state.lines > 0);
    };

    for (id, _) in store.shared_rooms(of, ROOMS_MAX).await? {
        if id != talk.id
            && store
                .room(id)
                .await?
                .is_some_and(|room| room.updated_at >= first.at)
        {
            return Ok(true);
        }
    }
    store.has_chatted_since(of, first.at, talk.id).await
}

async fn echoing_answers(
    parts: &MemoryParts,
    world: Option<Arc<World>>,
    of: &Acquaintance,
    taken_back: TakenBack,
    said_in: Option<&Talk>,
) -> PortResult<Vec<EchoingAnswer>> {
    let store = &**parts.store();
    let members = said_in.iter().flat_map(|talk| &talk.members);
    let slugs = members.filter_map(|member| Some(&member.character.as_ref()?.slug));
    let characters: Vec<_> = slugs
        .filter(|slug| **slug != of.character)
        .chain([&of.character])
        .filter_map(|slug| world.as_ref()?.character(slug).cloned())
        .collect();
    let of_members = match said_in {
        Some(talk) => names_and_personas(store, talk, &taken_back).await?,
        None => Vec::new(),
    };

    let phrases = world
        .map(|world| world.crisis_phrases.clone())
        .unwrap_or_default();
    let snapshots =
        snapshots(&all_sources(parts, &phrases, of, said_in.map(|talk| talk.id)).await?).await;
    let people = people_in(&snapshots).chain([of.owner]).collect();
    let forgetting = Forgetting::load(store, &of.world, &of.character, people).await?;

    off_thread(move || {
        let indexes: Vec<_> = snapshots.iter().map(|one| &*one.index).collect();
        let authored = characters.iter().flat_map(|one| one.authored_texts());
        let given = GivenWords::of(authored.chain(of_members));
        let search = EchoSearch {
            indexes: &indexes,
            taken_back: &taken_back,
            given: &given,
            is_gone: &|line| forgetting.hides(line),
        };
        search.answers()
    })
    .await
}

/// The members' names, and the descriptions of their personas if only single lines are taken back.
async fn names_and_personas(
    store: &dyn PersonMemoryStore,
    talk: &Talk,
    taken_back: &TakenBack,
) -> PortResult<Vec<String>> {
    let mut texts = Vec::new();
    for member in &talk.members {
        texts.push(member.name.to_string());
        texts.extend(
            member
                .earlier_personas
                .0
                .iter()
                .map(|earlier| earlier.name.to_string()),
        );

        if matches!(taken_back, TakenBack::Lines(_))
            && let Some((account, id)) = member.account.zip(talk.persona_in(member.seat))
        {
            texts.extend(
                store
                    .persona(account, id)
                    .await?
                    .map(|persona| persona.description),
            );
        }
    }
    Ok(texts)
}
