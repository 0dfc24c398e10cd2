//! Decides whose talks are searched for the answers that drew on something that is about to be deleted. Each of these
//! calls comes before the deletion, because it needs the words.

use crate::{TalkResult, Talks};
use parlor_model::ConversationId;
use parlor_model::past_talks::{TakenBack, TakenBackLine};
use parlor_model::room::Room;
use parlor_ports::memories::Acquaintance;
use std::collections::HashSet;
use uuid::Uuid;

impl Talks {
    /// For entries of a notebook, each with the talk in which it was said.
    pub async fn withhold_answers_to_entries(
        &self,
        of: &Acquaintance,
        entries: Vec<(Option<ConversationId>, TakenBackLine)>,
    ) -> TalkResult<()> {
        let talks: HashSet<_> = entries.iter().filter_map(|(talk, _)| *talk).collect();
        for talk in talks {
            let Some(room) = self.store.room(talk).await? else {
                continue;
            };
            let said_there = entries.iter().filter(|(at, _)| *at == Some(talk));
            let lines = TakenBack::Lines(said_there.map(|(_, line)| line.clone()).collect());
            for other in Acquaintance::all_in(&room) {
                if other.character == of.character && other.owner != of.owner {
                    self.withhold(&other, lines.clone(), Some(&room)).await?;
                }
            }
        }

        if entries.is_empty() {
            return Ok(());
        }
        let lines = entries.into_iter().map(|(_, line)| line).collect();
        self.withhold(of, TakenBack::Lines(lines), None).await
    }

    pub(crate) async fn withhold_answers_to_talk(&self, talk: &Room) -> TalkResult<()> {
        for of in Acquaintance::all_in(talk) {
            self.withhold(&of, TakenBack::Talk(talk.id), Some(talk))
                .await?;
        }
        Ok(())
    }

    /// Searches the talks of everybody who has shared a room with this person.
    pub(crate) async fn withhold_answers_to_person(&self, account: Uuid) -> TalkResult<()> {
        let seated = self.store.rooms_of(account, u32::MAX).await?;
        let mut ids: Vec<_> = seated.into_iter().map(|room| room.id).collect();
        ids.extend(self.store.rooms_without_seat(account).await?);

        let mut searched = HashSet::new();
        for id in ids {
            let Some(room) = self.store.room(id).await? else {
                continue;
            };
            for of in Acquaintance::all_in(&room) {
                if of.owner != account && searched.insert(of.clone()) {
                    self.withhold(&of, TakenBack::Person(account), Some(&room))
                        .await?;
                }
            }
        }
        Ok(())
    }

    async fn withhold(
        &self,
        of: &Acquaintance,
        taken_back: TakenBack,
        talk: Option<&Room>,
    ) -> TalkResult<()> {
        let Some(rooms) = &self.rooms else {
            return Ok(());
        };
        Ok(rooms.withhold_answers(of, taken_back, talk).await?)
    }
}
