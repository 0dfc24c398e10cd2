//! A conversation in a household that doesn't exist.

use super::Producer;
use chrono::{DateTime, Utc};
use parlor_engine::companions::{CompanionRules, newcomers};
use parlor_model::conversations::topic::Topic;
use parlor_model::{AccountId, Activity, Companion, Dice, Household};
use parlor_ports::companions::BulkConversation;
use uuid::Uuid;

impl Producer {
    /// The first conversation of an imaginary new owner. Each `round` begins with the next character of the cast.
    pub fn sample(
        &self,
        pooled: &[Topic],
        round: u32,
        now: DateTime<Utc>,
    ) -> Option<BulkConversation> {
        // Invalid rules and missing rules both mean that there is no sample.
        let rules = CompanionRules::of(&self.world).ok()??;
        let cast: Vec<_> = newcomers::candidates(&self.world).collect();
        // The remainder is `None` for an empty cast.
        let chosen = cast[(round as usize).checked_rem(cast.len())?];
        let dice = Dice::new(0, Uuid::from_u128(round.into()));

        let newcomers = newcomers::first_companions(chosen, &self.world, &rules, dice);
        let companions = (0..=u8::MAX).zip(newcomers).map(|(number, new)| Companion {
            id: Uuid::new_v5(&Uuid::NAMESPACE_OID, new.name.as_bytes()),
            character: new.character,
            name: new.name,
            number,
            mood: new.mood,
            unhappy_count: new.unhappy_count,
            activity: Activity::Available,
            busy_until: None,
            team_slot: new.team_slot,
            version: 0,
            added_at: now,
        });
        let household = Household {
            owner: AccountId(Uuid::nil()),
            seen_at: Some(now),
            companions: companions.collect(),
            ties: Vec::new(),
            past_conversations: Vec::new(),
        };

        let agenda = self.agenda(pooled, now);
        let mut turn = self.generator.turn(&agenda, &household, dice, now);
        self.write_conversation(&household, dice, &mut turn)
    }
}
