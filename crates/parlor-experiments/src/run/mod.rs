//! One run of an experiment, from start to finish.

mod agenda;
mod deciding;
mod doing;
mod surveying;

use crate::crowd::{Crowd, PostEvent};
use crate::outcome::RunOutcome;
use crate::plan::{Experiment, Study};
use crate::questions::{AccountKind, Respondents};
use agenda::{AgendaItem, RunAgenda};
use deciding::Deliberation;
use parlor_model::Dice;
use parlor_model::process::dice::Roll;
use uuid::Uuid;

/// In a crowd too large for the CPU cache, data for the next `LOOK_AHEAD` accounts is prefetched together.
const CACHED_ACCOUNTS_MAX: u32 = 20_000;
const LOOK_AHEAD: usize = 32;

/// The error for a run that outgrew its limits.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "the run has too many events to hold: use fewer accounts or hours, or lower 'follow', 'unfollow' and 'repost' in [feed], or set record_exposure = false"
)]
pub struct TooMuch;

/// The respondents stopped the run.
struct RunStop;

impl Study {
    /// The seed of a repetition (numbered from 0). It is the same under every condition, so any difference between
    /// conditions comes from the settings alone: their crowds are the same people, who read at the same moments and
    /// have the same dice.
    pub fn seed_of(&self, repeat: u32) -> u64 {
        let dice = Dice::new(self.seed, Uuid::from_u128(repeat.into()));
        dice.roll("experiment.repeat").bits()
    }
}

impl Experiment {
    pub fn measurements(&self) -> u64 {
        self.length_ms.div_ceil(self.every_ms)
    }

    /// Runs the experiment with `seed`. `respondents` answer for the accounts driven by a model or a person. They
    /// may stop the run, in which case the outcome covers what had happened so far.
    ///
    /// The time of the next post or read is drawn once for the whole crowd, because many accounts acting at random
    /// times form a single Poisson process. The account is then drawn in proportion to its activity.
    pub fn run(&self, seed: u64, respondents: &dyn Respondents) -> Result<RunOutcome, TooMuch> {
        let mut run = Simulation::new(self, seed, respondents);
        while !run.crowd.is_full() {
            match run.step() {
                Ok(true) => {}
                Ok(false) => return Ok(run.into_outcome(false)),
                Err(RunStop) => return Ok(run.into_outcome(true)),
            }
        }
        Err(TooMuch)
    }
}

struct Simulation<'a> {
    plan: &'a Experiment,
    respondents: &'a dyn Respondents,
    seed: u64,
    dice: Dice,
    /// Decides when the next post or read happens, which of the two it is, and who acts.
    activity_roll: Roll,
    topic_roll: Roll,
    crowd: Crowd<'a>,
    agenda: RunAgenda,
    deliberation: Deliberation,
    now_ms: u64,
    /// The time of the next post or read, in milliseconds.
    next_activity_ms: f64,
    /// The number of chances to post so far.
    posting_chances: u32,
    /// The timeline that is being read.
    shown: Vec<PostEvent>,
}

impl<'a> Simulation<'a> {
    fn new(plan: &'a Experiment, seed: u64, respondents: &'a dyn Respondents) -> Self {
        let dice = Dice::new(seed, Uuid::nil());
        let crowd = Crowd::new(plan, seed);
        let mut run = Self {
            plan,
            respondents,
            seed,
            dice,
            activity_roll: dice.roll("experiment.clock"),
            topic_roll: dice.roll("experiment.topics"),
            agenda: RunAgenda::of(plan),
            deliberation: Deliberation::new(&crowd.people.kinds),
            now_ms: 0,
            next_activity_ms: 0.0,
            posting_chances: 0,
            shown: Vec::new(),
            crowd,
        };
        run.crowd.measure(0);
        run.next_activity_ms = run.draw_pause_ms();
        run
    }

    /// Processes the next event. Returns false once the run is over.
    fn step(&mut self) -> Result<bool, RunStop> {
        let Some(planned_ms) = self.agenda.next_ms() else {
            return Ok(false);
        };
        let decision_due_ms = self
            .deliberation
            .next_ms()
            .filter(|due_ms| *due_ms <= planned_ms);
        // The earliest of three things happens next. At equal times, decisions come first, and posts and reads last.
        if self.next_activity_ms < decision_due_ms.unwrap_or(planned_ms) as f64 {
            self.post_or_read();
        } else if let Some(due_ms) = decision_due_ms {
            self.now_ms = due_ms;
            self.decide()?;
        } else if let Some(item) = self.agenda.pop_next() {
            self.now_ms = planned_ms;
            self.run_item(item)?;
            if self.plan.ends_with_survey && matches!(item, AgendaItem::Survey(_)) {
                return Ok(false);
            }
        }

        self.agenda
            .schedule_triggered(self.now_ms, |when| self.crowd.meets(when));
        Ok(true)
    }

    fn run_item(&mut self, item: AgendaItem) -> Result<(), RunStop> {
        let at_ms = self.now_ms;
        match item {
            AgendaItem::Post(index) => self.launch(index, at_ms),
            AgendaItem::Intervention(index) => self.intervene(index, at_ms),
            AgendaItem::Wait(index) => self.agenda.arm(index),
            AgendaItem::Survey(index) => self.survey(index)?,
            AgendaItem::Measure => {
                self.crowd.measure(at_ms);
                let should_continue = self.respondents.measured();
                // After the last measurement the run is complete, so it does not count as stopped.
                if !should_continue && at_ms < self.plan.length_ms {
                    return Err(RunStop);
                }
            }
        }
        Ok(())
    }

    /// Draws the milliseconds until the next post or read, from an exponential distribution.
    fn draw_pause_ms(&mut self) -> f64 {
        let rules = self.crowd.rules();
        let per_hour =
            (rules.posts_per_hour + rules.reads_per_hour) * self.crowd.people.total_activity();
        let standard_exponential = -libm::log(1.0 - self.activity_roll.unit());
        if per_hour > 0.0 {
            standard_exponential / per_hour * 3_600_000.0
        } else {
            f64::INFINITY
        }
    }

    /// Prefetches the accounts that act next, predicted with a copy of the dice that [`Self::post_or_read`] rolls.
    fn look_ahead(&self) {
        let mut roll = self.activity_roll.clone();
        let accounts: [u32; LOOK_AHEAD] = std::array::from_fn(|_| {
            let _post_or_read = roll.bits();
            let account = self.crowd.people.draw_next_actor(&mut roll);
            let _pause = roll.bits();
            account
        });
        self.crowd.prefetch(&accounts);
    }

    /// Simulates one post or read.
    fn post_or_read(&mut self) {
        let visits = self.crowd.outcome.reads + u64::from(self.posting_chances);
        if self.plan.accounts > CACHED_ACCOUNTS_MAX && visits.is_multiple_of(LOOK_AHEAD as u64) {
            self.look_ahead();
        }

        // The time is within the run, so it fits in a `u64`.
        let at_ms = self.next_activity_ms as u64;
        self.now_ms = at_ms;
        let rules = self.crowd.rules();
        let posting_chance = rules.posts_per_hour / (rules.posts_per_hour + rules.reads_per_hour);
        let is_post = self.activity_roll.chance(posting_chance);
        let account = self.crowd.people.draw_next_actor(&mut self.activity_roll);
        let is_rule_driven = self.deliberation.is_all_rule_driven
            || self.crowd.people.kinds[account as usize] == AccountKind::Rules;

        if is_post {
            let topic = self.crowd.people.draw_topic(account, &mut self.topic_roll);
            let number = self.posting_chances;
            self.posting_chances += 1;
            if is_rule_driven {
                // An empty text makes the crowd draw one from the experiment's words.
                self.crowd.post_untracked(account, topic, number, "", at_ms);
            } else {
                self.ask_to_write(account, topic, number);
            }
        } else if is_rule_driven {
            self.crowd
                .timeline(account, self.crowd.rules().sees, at_ms, &mut self.shown);
            for act in &self.shown {
                self.crowd.read_by_rules(account, *act, at_ms);
            }
        } else {
            self.ask_to_read(account);
        }

        self.next_activity_ms += self.draw_pause_ms();
    }

    fn into_outcome(self, is_stopped: bool) -> RunOutcome {
        let crowd = self.crowd;
        let graph = &crowd.graph;
        let standing = (0..self.plan.accounts)
            .map(|account| {
                let followed = count_accounts(graph.followed(account));
                let followers = count_accounts(graph.followers(account));
                (followed, followers)
            })
            .collect();

        RunOutcome {
            standing,
            groups: crowd.people.groups,
            kinds: crowd.people.kinds,
            graph: crowd.first_graph.unwrap_or(crowd.graph),
            opinions: crowd
                .opinions
                .map_or_else(Vec::new, |opinions| opinions.into_pairs()),
            decisions: self.deliberation.records,
            ended_ms: self.now_ms,
            is_stopped,
            ..crowd.outcome
        }
    }
}

fn count_accounts(accounts: &[u32]) -> u32 {
    u32::try_from(accounts.len()).unwrap_or(u32::MAX)
}
