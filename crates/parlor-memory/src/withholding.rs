//! Keeps the answers that drew on a line out of prompts when that line is taken back. They stay in their talks for people
//! to read.
//!
//! A story that one person plays alone is theirs to edit. Its answers stay in its prompts, and are only kept from being
//! recalled.

use super::reach::snapshots;
use crate::forgetting::Forgetting;
use crate::parts::MemoryParts;
use crate::reach::people_in;
use crate::search::{ROOMS_MAX, all_sources};
use parlor_model::talks::talk::{Talk, TalkLine, TalkOptions};
use parlor_model::{ConversationId, Slug};
use parlor_ports::PortResult;
use parlor_ports::memories::Acquaintance;
use parlor_ports::notebook::{Notebook, NotebookMark};
use parlor_ports::past_lines::LineRange;
use parlor_ports::store::PersonMemoryStore;
use parlor_ranking::{EchoSearch, EchoingAnswer, GivenWords, TakenBack, TakenBackLine};
use parlor_world::{Character, PeopleMemory, World};
use std::collections::{HashMap, HashSet};
use std::sync::Arc;

/// The talks whose answers are left alone although they repeat what is taken back.
#[derive(Debug, Clone, Copy)]
pub enum EchoLimit<'a> {
    None,
    /// These branches keep the line as it was.
    KeptIn(&'a [ConversationId]),
    /// The words are an entry of this notebook, and so concern only its talks and the copies of their lines.
    Notebook(&'a Notebook),
    /// The words are all that was said in this notebook's talks, and concern no other talk.
    Cleared(&'a Notebook),
}

/// Withholds the answers that drew on a line whose text is replaced by `replacement`, or deleted if that is empty. The
/// branches `kept_in` keep the line, and so the answers to it.
pub async fn withhold_for_line(
    parts: &MemoryParts,
    talk: &Talk,
    line: &TalkLine,
    replacement: &str,
    kept_in: &[ConversationId],
) -> PortResult<()> {
    let limit = EchoLimit::KeptIn(kept_in);
    let taken_back = TakenBack::Lines(vec![TakenBackLine::of(line, replacement)]);
    for acquaintance in Acquaintance::all_in(talk) {
        // A model also draws on what was said aloud while a person was away, when it answers them later.
        let seat = talk.person(acquaintance.owner).map(|person| person.seat);
        if seat.is_some_and(|seat| !line.whisper || line.audience.contains(&seat)) {
            withhold(parts, &acquaintance, taken_back.clone(), Some(talk), limit).await?;
        }
    }
    Ok(())
}

/// Marks the answers in all talks of one person with one character. If that character has repeated the words of `said_in` in
/// front of others elsewhere, it does the same for those. It can safely be repeated.
///
/// The world need not be running. It only tells which answers have another source, so without it more are withheld, and
/// never fewer.
pub async fn withhold(
    parts: &MemoryParts,
    acquaintance: &Acquaintance,
    taken_back: TakenBack,
    said_in: Option<&Talk>,
    limit: EchoLimit<'_>,
) -> PortResult<()> {
    let store = &**parts.store();
    if let (TakenBack::Talk(_), Some(talk)) = (&taken_back, said_in)
        && !has_talked_elsewhere_since(store, acquaintance, talk).await?
    {
        return Ok(());
    }

    let world = parts.process.worlds().get(&acquaintance.world);
    let marking = EchoMarking::of(world.as_deref(), acquaintance, &taken_back, said_in, limit);
    let (answers, lines) =
        echoing_answers(parts, world.clone(), acquaintance, taken_back, said_in).await?;
    let mut hearers = marking.store_marks(store, acquaintance, answers).await?;

    // A change of a notebook concerns only that notebook's character.
    let Some(talk) = said_in else {
        return Ok(());
    };
    // Follow the words to each character who has heard a marked answer, and on from there. The caller searches for the
    // talk's own characters, so they count as searched.
    let mut searched: HashSet<_> = talk
        .members
        .iter()
        .filter_map(|member| Some(member.character.as_ref()?.slug.clone()))
        .collect();
    while let Some(character) = hearers.pop() {
        if searched.insert(character.clone()) {
            let hearer = Acquaintance {
                character,
                ..acquaintance.clone()
            };
            let words = TakenBack::Lines(lines.clone());
            let (answers, _) =
                echoing_answers(parts, world.clone(), &hearer, words, said_in).await?;
            hearers.extend(marking.store_marks(store, &hearer, answers).await?);
        }
    }
    Ok(())
}

/// Decides which mark an answer gets for having drawn on something that is taken back.
struct EchoMarking<'a> {
    world: Option<&'a World>,
    /// True if a whole talk is taken back. Deleting one talk never changes the history of another.
    is_of_talk: bool,
    /// True if what is taken back is the person's own fiction: lines of a solo story, or their persona.
    is_own_fiction: bool,
    limit: EchoLimit<'a>,
}

impl<'a> EchoMarking<'a> {
    fn of(
        world: Option<&'a World>,
        acquaintance: &Acquaintance,
        taken_back: &TakenBack,
        said_in: Option<&Talk>,
        limit: EchoLimit<'a>,
    ) -> Self {
        Self {
            world,
            limit,
            is_of_talk: matches!(taken_back, TakenBack::Talk(_)),
            is_own_fiction: match taken_back {
                TakenBack::Lines(_) => is_solo_story(world, said_in),
                TakenBack::Persona { owner, .. } => *owner == acquaintance.owner,
                TakenBack::Talk(_) | TakenBack::Person(_) => false,
            },
        }
    }

    /// Stores the marks in one notebook, and returns the characters who have heard a marked answer.
    async fn store_marks(
        &self,
        store: &dyn PersonMemoryStore,
        acquaintance: &Acquaintance,
        answers: Vec<EchoingAnswer>,
    ) -> PortResult<Vec<Slug>> {
        let mut by_talk: HashMap<_, Vec<_>> = HashMap::new();
        for answer in answers {
            by_talk.entry(answer.talk).or_default().push(answer);
        }

        // A line and its copies share one mark.
        let mut by_key = HashMap::new();
        let mut to_lift = Vec::new();
        let mut no_longer_lifted = Vec::new();
        let mut hearers = HashSet::new();
        for (talk_id, mut answers) in by_talk {
            let talk = store.talk(talk_id, None).await?;
            // Such an answer is only kept from being recalled. Any other is also left out of its own talk's prompts.
            let stays_in_its_talk = self.is_of_talk
                || (self.is_own_fiction && is_solo_story(self.world, talk.as_ref()));
            let (options, members) = talk
                .map(|talk| (talk.state.options, talk.members))
                .unwrap_or_default();

            let note = GivenWords::of([options.note.as_str()]);
            answers.retain(|answer| {
                // An answer is spared if it can't have seen the words, or if the talk's note accounts for them.
                self.reaches(answer, &options) && !note.explain(answer)
            });
            for EchoingAnswer { line, .. } in &answers {
                let mark = if stays_in_its_talk {
                    NotebookMark::withholding_from_recall(line)
                } else {
                    NotebookMark::withholding(line)
                };
                if matches!(self.limit, EchoLimit::KeptIn(branches) if branches.contains(&talk_id))
                {
                    to_lift.push((talk_id, mark));
                    continue;
                }
                no_longer_lifted.push(mark.key.lifted_in(talk_id));
                by_key.insert(mark.key, mark);
                let audience = members
                    .iter()
                    .filter(|member| line.audience.contains(&member.seat));
                hearers.extend(
                    audience.filter_map(|member| Some(member.character.as_ref()?.slug.clone())),
                );
            }
        }

        if !by_key.is_empty() {
            to_lift.retain(|(_, mark)| by_key.contains_key(&mark.key));
            let mut marks = lifting_marks(store, acquaintance, to_lift).await?;
            marks.extend(by_key.into_values());
            store
                .change_notebook(acquaintance, &marks, &no_longer_lifted)
                .await?;
        }
        Ok(hearers.into_iter().collect())
    }

    /// True if the words may have been in the prompt of this answer, whose talk has these options.
    fn reaches(&self, answer: &EchoingAnswer, options: &TalkOptions) -> bool {
        let is_lasting = self
            .world
            .is_none_or(|world| world.memory.people == PeopleMemory::Always);
        match self.limit {
            EchoLimit::Notebook(notebook) | EchoLimit::Cleared(notebook)
                if notebook.story_id() == Some(answer.talk) =>
            {
                true
            }
            EchoLimit::Cleared(notebook) => notebook.story.is_none() && !options.is_separate,
            _ if answer.shares_talk => true,
            EchoLimit::Notebook(notebook) => {
                is_lasting && !notebook.is_apart() && options.recalls_other_talks()
            }
            // A talk that is separate now may not always have been.
            EchoLimit::None | EchoLimit::KeptIn(_) => is_lasting && !options.is_blank,
        }
    }
}

/// The marks that lift these marks, each in the branch that it comes with. A mark that is stored already has another
/// cause, and is not lifted.
async fn lifting_marks(
    store: &dyn PersonMemoryStore,
    acquaintance: &Acquaintance,
    marks: Vec<(ConversationId, NotebookMark)>,
) -> PortResult<Vec<NotebookMark>> {
    if marks.is_empty() {
        return Ok(Vec::new());
    }
    let stored = store.marks_of(acquaintance).await?;
    let stored: HashSet<_> = stored.iter().map(|mark| mark.key).collect();
    Ok(marks
        .into_iter()
        .filter(|(_, mark)| !stored.contains(&mark.key))
        .map(|(branch, mark)| NotebookMark {
            key: mark.key.lifted_in(branch),
            ..mark
        })
        .collect())
}

fn is_solo_story(world: Option<&World>, talk: Option<&Talk>) -> bool {
    world
        .zip(talk)
        .is_some_and(|(world, talk)| world.is_solo_story(talk))
}

/// False if no other talk has a line as late as this talk's first. Then no answer has drawn on it, and the past need not be
/// read.
async fn has_talked_elsewhere_since(
    store: &dyn PersonMemoryStore,
    acquaintance: &Acquaintance,
    talk: &Talk,
) -> PortResult<bool> {
    let first_range = LineRange {
        talk: talk.id,
        after: 0,
        through: 1,
    };
    let Some((_, first_line)) = store.past_lines(talk.kind, &[first_range]).await?.pop() else {
        return Ok(talk.state.lines > 0);
    };

    for (id, _) in store.shared_rooms(acquaintance, ROOMS_MAX).await? {
        if id != talk.id
            && store
                .room(id)
                .await?
                .is_some_and(|room| room.updated_at >= first_line.at)
        {
            return Ok(true);
        }
    }
    store
        .has_chatted_since(acquaintance, first_line.at, talk.id)
        .await
}

/// The answers that drew on what is taken back, and the lines that it consists of.
async fn echoing_answers(
    parts: &MemoryParts,
    world: Option<Arc<World>>,
    acquaintance: &Acquaintance,
    taken_back: TakenBack,
    said_in: Option<&Talk>,
) -> PortResult<(Vec<EchoingAnswer>, Vec<TakenBackLine>)> {
    let store = &**parts.store();
    // Words that the characters' own texts or the members' names and personas contain don't show that an answer drew on
    // what is taken back.
    let characters = characters_involved(world.as_deref(), acquaintance, said_in);
    let member_texts = match said_in {
        Some(talk) => names_and_personas(store, talk, &taken_back).await?,
        None => Vec::new(),
    };

    let phrases = world
        .map(|world| world.crisis_phrases.clone())
        .unwrap_or_default();
    let sources = all_sources(parts, &phrases, acquaintance, said_in.map(|talk| talk.id)).await?;
    let snapshots = snapshots(&sources).await;
    drop(sources);
    let people = people_in(&snapshots).chain([acquaintance.owner]).collect();
    let forgetting = Forgetting::load(store, &acquaintance.world, &acquaintance.character, people)
        .await?
        .asked_in(said_in);

    parts
        .past
        .limits
        .off_thread(move || {
            let indexes: Vec<_> = snapshots.iter().map(|snapshot| &*snapshot.index).collect();
            let authored = characters
                .iter()
                .flat_map(|character| character.authored_texts());
            let given = GivenWords::of(authored.chain(member_texts));
            let search = EchoSearch {
                indexes: &indexes,
                taken_back: &taken_back,
                given: &given,
                is_gone: &|line| forgetting.hides(line),
            };
            (search.answers(), search.taken_back_lines())
        })
        .await
}

/// The other characters of the talk in which the words were said, followed by the one whose answers are searched. Empty
/// if the world is not running.
fn characters_involved(
    world: Option<&World>,
    acquaintance: &Acquaintance,
    said_in: Option<&Talk>,
) -> Vec<Arc<Character>> {
    said_in
        .iter()
        .flat_map(|talk| &talk.members)
        .filter_map(|member| Some(&member.character.as_ref()?.slug))
        .filter(|slug| **slug != acquaintance.character)
        .chain([&acquaintance.character])
        .filter_map(|slug| world?.character(slug).cloned())
        .collect()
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
