//! Runs in which a world's companions talk. Each batch is claimed, decided, put into words and written as a whole.
//! Any number of workers, in any number of processes, share a run.
//!
//! A person's outcome depends on (seed, run, person) and on the state of their companions, never on which worker
//! runs when: a run that was killed and resumed ends the same as an uninterrupted one.

mod author;
mod sample;
pub mod schedule;
mod topic_cache;
mod words;
mod work;

pub use topic_cache::TopicSource;
pub use work::work;

use chrono::{DateTime, Utc};
use parlor_engine::EngineError;
use parlor_engine::companions::{About, Agenda, Generator, HouseholdTurn, Skip};
use parlor_model::conversations::topic::Topic;
use parlor_model::{AccountId, ConversationId, Dice, Difficulty, Household};
use parlor_ports::PortResult;
use parlor_ports::companions::{
    BatchResult, BulkConversation, ClaimedBatch, CompanionChange, ConversationDetails,
    ConversationParticipant, GenerationRun, HouseholdResult, NewRunaway, Notice, RunTotals,
};
use parlor_ports::store::CompanionWorkStore;
use parlor_runtime::lease::LeaseTerm;
use parlor_services::decision::DecisionModel;
use parlor_services::dialect::Phrasing;
use parlor_world::World;
use std::collections::{BTreeMap, HashSet};
use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;
use words::Wording;

/// Settings for processing a run.
#[derive(Debug, Clone, Copy)]
pub struct GenerationOptions {
    /// Workers of this process.
    pub workers: usize,
    /// Batches that a worker claims at a time.
    pub batches: u32,
    /// How long a claimed batch is reserved for its worker.
    pub lease: LeaseTerm,
    /// How long an unavailable store is retried.
    pub patience: Duration,
}

impl Default for GenerationOptions {
    fn default() -> Self {
        Self::with_lease(Self::LEASE_SECONDS)
    }
}

impl GenerationOptions {
    pub const LEASE_SECONDS: NonZeroU32 = NonZeroU32::new(30).expect("it is not zero");

    pub fn with_lease(seconds: NonZeroU32) -> Self {
        Self {
            workers: 2,
            batches: 8,
            lease: LeaseTerm::of_run_part(seconds.get()),
            patience: Duration::from_secs(120),
        }
    }
}

/// The language models that write whole conversations, by dialect.
pub type Authors = BTreeMap<String, Arc<dyn DecisionModel>>;

/// Returns the current authors. They can change, because a model may be connected while the server runs.
pub type CurrentAuthors = Arc<dyn Fn() -> Authors + Send + Sync>;

/// Decides a world's turns and puts them into words.
pub struct Producer {
    world: Arc<World>,
    generator: Generator,
    wording: Wording,
    authors: CurrentAuthors,
    /// A companion that runs away whatever the dice say.
    runaway: Option<Uuid>,
    topic_cache: topic_cache::TopicCache,
}

/// Why a world's companions can't talk.
#[derive(Debug, thiserror::Error)]
pub enum ProducerError {
    #[error("world '{0}' has no companions: it needs [mechanics.group]")]
    NoCompanions(String),
    #[error(
        "'{0}' of world '{1}' needs a dialect of kind \"template\", or one with such a fallback"
    )]
    NoWords(String, String),
    #[error(transparent)]
    Engine(#[from] EngineError),
}

impl Producer {
    /// Creates a producer from a world and its dialects that can put decided lines into words.
    pub fn new(
        world: Arc<World>,
        phrasings: &BTreeMap<String, Arc<dyn Phrasing>>,
    ) -> Result<Self, ProducerError> {
        let generator = Generator::new(&world)?
            .ok_or_else(|| ProducerError::NoCompanions(world.name.to_string()))?;
        let wording = Wording::new(&world, phrasings)
            .map_err(|name| ProducerError::NoWords(name, world.name.to_string()))?;
        Ok(Self {
            world,
            generator,
            wording,
            authors: Arc::new(Authors::new),
            runaway: None,
            topic_cache: topic_cache::TopicCache::default(),
        })
    }

    /// Has language models write the conversations.
    #[must_use]
    pub fn with_authors(mut self, authors: CurrentAuthors) -> Self {
        self.authors = authors;
        self
    }

    /// Lets a companion run away whatever the dice say, for tests and demonstrations.
    #[must_use]
    pub fn with_runaway(mut self, companion: Option<Uuid>) -> Self {
        self.runaway = companion;
        self
    }

    pub fn world(&self) -> &Arc<World> {
        &self.world
    }

    pub fn generator(&self) -> &Generator {
        &self.generator
    }

    /// The available topics: the world's own and the pool's.
    pub fn agenda(&self, pooled: &[Topic], now: DateTime<Utc>) -> Agenda {
        let mut topics = self.world.topics.clone();
        let own_texts: HashSet<&str> = self.world.topics.iter().map(|t| t.text.as_str()).collect();
        let new = pooled
            .iter()
            .filter(|t| !own_texts.contains(t.text.as_str()));
        topics.extend(new.cloned());
        Agenda::new(&self.generator, &topics, now.date_naive())
    }

    /// Returns the people whom a run skips. If a person gets companions before the first scheduled run of a day, the
    /// companions talk at once instead of in that run, so that the person gets no extra conversation that day.
    async fn had_first_conversation(
        &self,
        store: &dyn CompanionWorkStore,
        run: &GenerationRun,
    ) -> PortResult<HashSet<AccountId>> {
        let scheduled = self.world.schedule.as_ref().zip(run.due_at);
        let Some(since) = scheduled.and_then(|(schedule, due_at)| schedule.day_opened_by(due_at))
        else {
            return Ok(HashSet::new());
        };
        let people = store.newcomers_who_talked(&run.world, since).await?;
        Ok(people.into_iter().collect())
    }

    /// Decides what happens in each household of a batch. Nothing happens to owners whom the run's rollout leaves out,
    /// or to those in `had_first_conversation`.
    pub fn decide(
        &self,
        run: &GenerationRun,
        agenda: &Agenda,
        batch: &ClaimedBatch,
        had_first_conversation: &HashSet<AccountId>,
    ) -> BatchResult {
        let mut totals = RunTotals::default();
        let households = batch.households.iter().map(|household| {
            totals.accounts += 1;
            if !is_rolled_out(household.owner, run.percent) {
                count_skip(&mut totals, Skip::NotRolledOut);
                return unchanged_household(household.owner);
            }
            if had_first_conversation.contains(&household.owner) {
                count_skip(&mut totals, Skip::HadFirstConversation);
                return unchanged_household(household.owner);
            }

            let event = Uuid::new_v5(&run.id, household.owner.0.as_bytes());
            let dice = Dice::new(run.seed, event);
            let mut turn = self.generator.turn(agenda, household, dice, run.at);
            let forced_runaway = household
                .companions
                .iter()
                .position(|companion| Some(companion.id) == self.runaway);
            if let Some(index) = forced_runaway {
                turn.send_away(index);
            }
            self.household_result(run, household, dice, turn, &mut totals)
        });
        BatchResult {
            number: batch.number,
            households: households.collect(),
            totals,
        }
    }

    /// Converts a decided turn into what is stored for the household, and adds it to `tally`.
    fn household_result(
        &self,
        run: &GenerationRun,
        household: &Household,
        dice: Dice,
        mut turn: HouseholdTurn,
        tally: &mut RunTotals,
    ) -> HouseholdResult {
        let companions = &household.companions;
        let changes = turn
            .changes
            .iter()
            .map(|update| {
                let before = &companions[update.companion];
                CompanionChange {
                    id: before.id,
                    number: before.number,
                    version: before.version,
                    mood_before: before.mood,
                    mood: update.mood,
                    unhappy_count: update.unhappy_count,
                    activity: update.activity,
                    busy_until: update.busy_until,
                }
            })
            .collect();

        let difficulty = self
            .generator
            .rules()
            .runaway
            .as_ref()
            .map_or(Difficulty::Normal, |rule| rule.difficulty);
        let runaways = turn
            .runaways
            .iter()
            .map(|&index| NewRunaway {
                id: companions[index].id,
                number: companions[index].number,
                version: companions[index].version,
                difficulty,
            })
            .collect();

        if let Err(reason) = &turn.conversation {
            count_skip(tally, *reason);
        }
        let conversation = self.write_conversation(household, dice, &mut turn);
        if let Some(conversation) = &conversation {
            tally.conversations += 1;
            tally.messages += conversation.lines.len() as u64;
            let size = u32::try_from(conversation.participants.len()).unwrap_or(u32::MAX);
            *tally.participants.entry(size).or_default() += 1;
        }
        tally.runaways += turn.runaways.len() as u64;

        HouseholdResult {
            owner: household.owner,
            changes,
            runaways,
            notices: notices(run, household, dice, &turn),
            ties: turn.ties,
            past_conversations: turn.past_conversations,
            conversation,
        }
    }

    /// Puts the turn's conversation into words, and adds them to what the companions remember.
    fn write_conversation(
        &self,
        household: &Household,
        dice: Dice,
        turn: &mut HouseholdTurn,
    ) -> Option<BulkConversation> {
        let conversation = turn.conversation.as_ref().ok()?;
        let (lines, template_numbers) =
            self.wording
                .lines(&self.generator, household, conversation, dice);
        // The last of the past conversations is this one.
        if let Some([.., latest]) = turn.past_conversations.as_deref_mut() {
            latest.used_templates = template_numbers;
        }

        let participants = conversation.participants.iter().map(|participant| {
            let companion = &household.companions[participant.companion];
            ConversationParticipant {
                companion: companion.id,
                character: companion.character.clone(),
                name: companion.name.clone(),
                opinion: participant.opinion,
                mood_before: participant.before,
                mood_after: participant.after,
            }
        });
        let about = match conversation.about {
            About::Topic => "topic",
            About::Absence => "absence",
            About::RareEvent => "rare_event",
        };

        Some(BulkConversation {
            id: ConversationId(dice.event()),
            topic: conversation.topic.clone(),
            details: ConversationDetails {
                about: about.to_owned(),
                conflict: conversation.has_conflict,
                coins: conversation.coins,
            },
            lines,
            participants: participants.collect(),
        })
    }
}

/// Whether a rollout to `percent` includes the account. An account in a small rollout is also in every larger one.
fn is_rolled_out(account: AccountId, percent: f64) -> bool {
    // FNV-1a; a hundredth of a percent is the finest step.
    let hash = account
        .0
        .as_bytes()
        .iter()
        .fold(0xcbf2_9ce4_8422_2325, |hash: u64, byte: &u8| {
            (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3)
        });
    // The final mixing spreads the accounts evenly over the 10,000 steps.
    let mixed_hash = (hash ^ (hash >> 32)).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32;
    ((mixed_hash % 10_000) as f64) < percent * 100.0
}

fn count_skip(tally: &mut RunTotals, reason: Skip) {
    *tally.skipped.entry(reason.as_str().to_owned()).or_default() += 1;
}

fn unchanged_household(owner: AccountId) -> HouseholdResult {
    HouseholdResult {
        owner,
        conversation: None,
        changes: Vec::new(),
        runaways: Vec::new(),
        ties: None,
        past_conversations: None,
        notices: Vec::new(),
    }
}

/// The notices for a household's owner: one for each companion that has run away, and one if coins were found.
fn notices(
    run: &GenerationRun,
    household: &Household,
    dice: Dice,
    turn: &HouseholdTurn,
) -> Vec<Notice> {
    let runaway_notices = turn.runaways.iter().map(|index| {
        let companion = &household.companions[*index];
        Notice {
            id: Uuid::new_v5(&dice.event(), companion.id.as_bytes()),
            kind: "runaway".to_owned(),
            text: format!(
                "{} was unhappy for too long and has run away. You can try to win them back.",
                companion.name
            ),
            companion: Some(companion.id),
            coins: 0,
            created_at: run.at,
            read_at: None,
        }
    });

    let coins_notice = turn
        .conversation
        .as_ref()
        .ok()
        .filter(|conversation| conversation.coins > 0)
        .map(|conversation| Notice {
            id: Uuid::new_v5(&dice.event(), b"rare event"),
            kind: "rare_event".to_owned(),
            text: format!(
                "Something rare happened: {}. Your companions found {} coins.",
                conversation.topic, conversation.coins
            ),
            companion: None,
            coins: conversation.coins,
            created_at: run.at,
            read_at: None,
        });
    runaway_notices.chain(coins_notice).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_larger_rollout_includes_everybody_in_a_smaller_one() {
        let account = |number: u128| AccountId(Uuid::from_u128(number << 64 | 7));
        let reached = |percent: f64| -> Vec<u128> {
            let all = (0..10_000).filter(|number| is_rolled_out(account(*number), percent));
            all.collect()
        };
        let five = reached(5.0);
        let twenty = reached(20.0);
        assert!((430..570).contains(&five.len()), "{}", five.len());
        assert!((1_850..2_150).contains(&twenty.len()), "{}", twenty.len());
        assert!(five.iter().all(|number| twenty.contains(number)));
        assert_eq!((reached(0.0).len(), reached(100.0).len()), (0, 10_000));
    }
}
