//! Decides whose talks are searched for the answers that drew on something that is about to be deleted. Each of these
//! calls comes before the deletion, because it needs the words.

use crate::Talks;
use parlor_memory::EchoLimit;
use parlor_model::ConversationId;
use parlor_model::talks::persona::Persona;
use parlor_model::talks::talk::Talk;
use parlor_ports::memories::Acquaintance;
use parlor_ports::notebook::Notebook;
use parlor_ranking::{TakenBack, TakenBackLine};
use parlor_services::talk::error::TalkResult;
use std::collections::{HashMap, HashSet};
use uuid::Uuid;

impl Talks {
    /// Withholds the answers that drew on these notebook entries, each of which comes with the talk in which it was
    /// said.
    pub async fn withhold_answers_to_entries(
        &self,
        notebook: &Notebook,
        entries: Vec<(Option<ConversationId>, TakenBackLine)>,
    ) -> TalkResult<()> {
        let acquaintance = &notebook.acquaintance;
        // First come the other people whom the same character has met in those rooms.
        let talks: HashSet<_> = entries.iter().filter_map(|(talk, _)| *talk).collect();
        for talk in talks {
            let Some(room) = self.store.room(talk).await? else {
                continue;
            };
            let said_there = entries.iter().filter(|(said_in, _)| *said_in == Some(talk));
            let lines = TakenBack::Lines(said_there.map(|(_, line)| line.clone()).collect());
            for other in Acquaintance::all_in(&room) {
                if other.character == acquaintance.character && other.owner != acquaintance.owner {
                    self.withhold(&other, lines.clone(), Some(&room)).await?;
                }
            }
        }

        if entries.is_empty() {
            return Ok(());
        }
        let lines = TakenBack::Lines(entries.into_iter().map(|(_, line)| line).collect());
        let limit = EchoLimit::Notebook(notebook);
        Ok(parlor_memory::withhold(&self.parts.memory, acquaintance, lines, None, limit).await?)
    }

    /// Withholds the answers to other people that repeat what a person has said in a notebook's talks.
    pub(crate) async fn withhold_answers_to_notebook(&self, notebook: &Notebook) -> TalkResult<()> {
        let acquaintance = &notebook.acquaintance;
        let mut searched = HashSet::from([acquaintance.clone()]);
        for room in self.rooms_ever_joined(acquaintance.owner).await? {
            for other in Acquaintance::all_in(&room) {
                let has_same_character =
                    other.world == acquaintance.world && other.character == acquaintance.character;
                if has_same_character && searched.insert(other.clone()) {
                    let said = TakenBack::Person(acquaintance.owner);
                    let limit = EchoLimit::Cleared(notebook);
                    parlor_memory::withhold(&self.parts.memory, &other, said, Some(&room), limit)
                        .await?;
                }
            }
        }
        Ok(())
    }

    pub(crate) async fn withhold_answers_to_talk(&self, talk: &Talk) -> TalkResult<()> {
        for acquaintance in Acquaintance::all_in(talk) {
            self.withhold(&acquaintance, TakenBack::Talk(talk.id), Some(talk))
                .await?;
        }
        Ok(())
    }

    /// Withholds the answers that drew on a persona whose description becomes `replacement`. Searches the talks of
    /// everybody who has met the persona in `talks`.
    pub(crate) async fn withhold_answers_to_persona(
        &self,
        persona: &Persona,
        replacement: &str,
        talks: &[Talk],
    ) -> TalkResult<()> {
        // For each pair of a person and a character, the talks in which they met the persona, and since when it was
        // played there.
        let mut meetings: HashMap<_, Vec<_>> = HashMap::new();
        for talk in talks {
            if let Some(since) = talk.played_since(persona.owner, persona.id) {
                for acquaintance in Acquaintance::all_in(talk) {
                    meetings
                        .entry(acquaintance)
                        .or_default()
                        .push((since, talk));
                }
            }
        }

        for (acquaintance, mut shared_talks) in meetings {
            shared_talks.sort_by_key(|(since, _)| *since);
            let (since, first_talk) = shared_talks[0];
            let taken_back = TakenBack::Persona {
                owner: persona.owner,
                sentences: TakenBackLine::of_persona(persona, since, replacement),
                talks: shared_talks.iter().map(|(_, talk)| talk.id).collect(),
            };
            self.withhold(&acquaintance, taken_back, Some(first_talk))
                .await?;
        }
        Ok(())
    }

    /// Searches the talks of everybody who has shared a room with this person.
    pub(crate) async fn withhold_answers_to_person(&self, account: Uuid) -> TalkResult<()> {
        let shared_rooms: Vec<_> = self
            .rooms_ever_joined(account)
            .await?
            .into_iter()
            .filter(|room| !room.has_had_only_person(account))
            .collect();
        for persona in self.store.personas(account).await? {
            self.withhold_answers_to_persona(&persona, "", &shared_rooms)
                .await?;
        }

        let mut searched = HashSet::new();
        for room in shared_rooms {
            for acquaintance in Acquaintance::all_in(&room) {
                if acquaintance.owner == account {
                    continue;
                }
                let is_first_time = searched.insert(acquaintance.clone());
                if is_first_time {
                    self.withhold(&acquaintance, TakenBack::Person(account), Some(&room))
                        .await?;
                }
            }
        }
        Ok(())
    }

    async fn withhold(
        &self,
        acquaintance: &Acquaintance,
        taken_back: TakenBack,
        talk: Option<&Talk>,
    ) -> TalkResult<()> {
        let memory = &self.parts.memory;
        Ok(
            parlor_memory::withhold(memory, acquaintance, taken_back, talk, EchoLimit::None)
                .await?,
        )
    }
}
