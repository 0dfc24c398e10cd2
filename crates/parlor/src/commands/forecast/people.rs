//! Simulates the people of a forecast.

use anyhow::Context;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_engine::companions::{CompanionRules, newcomers};
use parlor_model::people::account::{Account, AccountRole};
use parlor_model::{AccountId, Activity, Dice, Mood, Roll, Slug};
use parlor_ports::accounts::PasswordHash;
use parlor_ports::companions::{Attempt, AttemptOutcome};
use parlor_ports::store::Store;
use parlor_world::World;
use uuid::Uuid;

/// The share of days on which a person looks after their companions.
const VISIT_CHANCE: f64 = 0.7;
/// The chance that a visiting person sends an unhappy companion with strikes to meditate.
const MEDITATION_CHANCE: f64 = 0.2;

/// People who signed up on the same day.
pub(super) struct SimulatedPeople<'a> {
    store: &'a dyn Store,
    world: &'a Slug,
    rules: &'a CompanionRules,
    seed: u64,
    pub(super) ids: Vec<AccountId>,
}

impl<'a> SimulatedPeople<'a> {
    /// Signs people up; each picks a first companion at random.
    pub(super) async fn sign_up(
        store: &'a dyn Store,
        world: &'a World,
        rules: &'a CompanionRules,
        seed: u64,
        count: u32,
        now: DateTime<Utc>,
    ) -> anyhow::Result<Self> {
        let mut ids = Vec::new();
        for number in 0..count {
            let id = create_account(store, seed, number, now).await?;

            let dice = Dice::new(seed, id.0);
            let chosen = dice
                .roll("choice")
                .pick(&world.cast)
                .cloned()
                .context("the world has a cast")?;
            let companions = newcomers::first_companions(&chosen, world, rules, dice);
            store
                .welcome_companions(&world.name, id, &companions, now)
                .await?;
            let coins = i64::from(rules.newcomers().coins);
            store.pay(id, coins, "welcome", now).await?;
            ids.push(id);
        }

        Ok(Self {
            store,
            world: &world.name,
            rules,
            seed,
            ids,
        })
    }

    /// Simulates an evening: most people visit, call back the runaways they can afford, and sometimes have a
    /// companion meditate.
    pub(super) async fn look_after(&self, now: DateTime<Utc>) -> anyhow::Result<()> {
        for owner in &self.ids {
            let visit_key = Uuid::new_v5(&owner.0, now.to_rfc3339().as_bytes());
            let mut roll = Dice::new(self.seed, visit_key).roll("visit");
            if !roll.chance(VISIT_CHANCE) {
                continue;
            }
            self.store.owner_seen(self.world, *owner, now).await?;
            self.call_back(*owner, now, &mut roll).await?;
            self.send_to_meditate(*owner, now, &mut roll).await?;
        }
        Ok(())
    }

    /// Makes one attempt to call back each runaway, the latest first, until the coins run out.
    async fn call_back(
        &self,
        owner: AccountId,
        now: DateTime<Utc>,
        roll: &mut Roll,
    ) -> anyhow::Result<()> {
        let Some(rule) = &self.rules.runaway else {
            return Ok(());
        };
        for runaway in self.store.runaways(self.world, owner).await? {
            let call = rule.call(&runaway.name, runaway.difficulty, roll);
            let attempt = Attempt {
                owner,
                world: self.world.clone(),
                companion: runaway.id,
                attempts: runaway.attempts,
                price: call.price,
                shown_price: None,
                succeeds: call.succeeds,
                difficulty: call.difficulty,
                key: format!("{} {}", runaway.id, now.timestamp()),
                text: call.text,
                at: now,
            };
            if let AttemptOutcome::TooFewCoins(_) = self.store.attempt(&attempt).await? {
                break;
            }
        }
        Ok(())
    }

    /// By chance, sends the person's unhappiest available companion to meditate, if the world has meditation.
    async fn send_to_meditate(
        &self,
        owner: AccountId,
        now: DateTime<Utc>,
        roll: &mut Roll,
    ) -> anyhow::Result<()> {
        let Some(rule) = &self.rules.meditation else {
            return Ok(());
        };
        if !roll.chance(MEDITATION_CHANCE) {
            return Ok(());
        }

        let household = self.store.household(self.world, owner).await?;
        let companions = household.map_or_else(Vec::new, |household| household.companions);
        let candidates = companions.iter().filter(|companion| {
            companion.mood == Mood::Unhappy
                && companion.unhappy_count > 0
                && companion.activity == Activity::Available
        });
        if let Some(companion) = candidates.max_by_key(|companion| companion.unhappy_count) {
            let until = now + TimeDelta::hours(i64::from(rule.hours));
            self.store
                .meditate(self.world, owner, companion.id, Some(until), now)
                .await?;
        }
        Ok(())
    }
}

/// Creates the account of the person with this `number`. The same seed gives them the same id.
async fn create_account(
    store: &dyn Store,
    seed: u64,
    number: u32,
    now: DateTime<Utc>,
) -> anyhow::Result<AccountId> {
    let name = format!("parlor forecast {seed} {number}");
    let id = AccountId(Uuid::new_v5(&Uuid::NAMESPACE_OID, name.as_bytes()));
    let username = format!("person-{number}");
    let account = Account {
        id,
        username: username.parse().context("a username")?,
        name: username,
        role: AccountRole::User,
        coins: 0,
        created_at: now,
        last_login_at: Some(now),
        suspended_at: None,
        allows_gossip: true,
    };
    // Nobody can sign in as one of them.
    let password = PasswordHash(String::new());
    store.create_account(&account, &password).await?;
    Ok(id)
}
