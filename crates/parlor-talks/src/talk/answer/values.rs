//! Reads the values that an answer is written for.

use super::Answerer;
use parlor_memory::turn::TurnContext;
use parlor_model::talks::plot::{ValueMap, ValuedLine};
use parlor_model::talks::talk::{SeatNumber, TalkLine};
use parlor_ports::PortResult;
use parlor_world::World;
use std::collections::BTreeMap;

pub(super) struct TurnValues {
    /// The person whose values the answer's actions change. A new version of a line belongs to the same person as the
    /// line, whoever asks for it. `None` if that person has left.
    pub(super) player: Option<SeatNumber>,
    /// The values of each person who listens.
    pub(super) by_seat: BTreeMap<SeatNumber, ValueMap>,
}

impl TurnValues {
    /// The player's values that the speaker knows.
    pub(super) fn known_to_speaker(&self, world: &World, context: &TurnContext<'_>) -> ValueMap {
        self.player
            .and_then(|seat| self.by_seat.get(&seat))
            .map_or_else(ValueMap::new, |values| {
                world.plot.values_known_to(&context.character, values)
            })
    }
}

impl Answerer {
    /// The values of each person in the turn's audience, and whose values the answer may change: the asker's, or for a
    /// rewrite those of the player for whom the line was written.
    pub(super) async fn turn_values(
        &self,
        world: &World,
        context: &TurnContext<'_>,
    ) -> PortResult<TurnValues> {
        let mut values = TurnValues {
            player: Some(context.turn.asker),
            by_seat: BTreeMap::new(),
        };
        if world.plot.values.is_empty() {
            return Ok(values);
        }

        let rewritten = self.rewritten_line(context).await?;
        if let Some(line) = &rewritten {
            values.player = line
                .account
                .and_then(|owner| context.talk.seat_of(owner))
                .filter(|seat| context.audience.contains(seat));
        }

        // A new version replaces the line's changes, while a continuation keeps them.
        let replaced = rewritten.filter(|_| context.turn.task.is_answer());
        for seat in &context.audience {
            let Some(person) = context.account_at(*seat) else {
                continue;
            };
            let mut player_values = self.parts.player_values(&world.name, person).await?;
            if let Some(line) = &replaced {
                player_values = player_values.without_line(ValuedLine::of(context.talk.id, line));
            }
            values
                .by_seat
                .insert(*seat, player_values.current(&world.plot.values));
        }
        Ok(values)
    }

    async fn rewritten_line(&self, context: &TurnContext<'_>) -> PortResult<Option<TalkLine>> {
        let Some(id) = context.turn.rewrites else {
            return Ok(None);
        };
        self.parts.store().talk_line(context.talk, id).await
    }
}
