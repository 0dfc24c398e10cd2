//! The population: each account's group and its interest in each topic.

use crate::graph::{Graph, draw_first};
use crate::plan::{AccountSelection, Experiment, Pick};
use crate::questions::{AccountKind, AccountSample};
use parlor_model::Dice;
use parlor_model::process::dice::Roll;

/// The accounts of one run.
#[derive(Debug, Clone)]
pub(super) struct Population {
    /// Each account's group.
    pub(super) groups: Vec<u16>,
    /// The accounts in each group.
    members: Vec<Vec<u32>>,
    /// The cumulative activity of the groups' members, by group.
    cumulative_activity_by_group: Vec<f64>,
    /// The cumulative activity by account, if profiles specify activity; otherwise empty.
    cumulative_activity_by_account: Vec<f64>,
    /// Who makes each account's decisions.
    pub(super) kinds: Vec<AccountKind>,
    /// Each account's interest in each topic, indexed by account and then topic.
    interests: Vec<f32>,
    topic_count: usize,
}

impl Population {
    /// Draws each account's group and interests, unless its profile gives them, and chooses who decides for it.
    pub(super) fn draw(plan: &Experiment, dice: &Dice) -> Self {
        let mut group_roll = dice.roll("experiment.groups");
        let mut interest_roll = dice.roll("experiment.interests");
        let total_share: f64 = plan.groups.iter().map(|group| group.share).sum();
        let mut members = vec![Vec::new(); plan.groups.len()];
        let mut groups = Vec::with_capacity(plan.accounts as usize);
        let mut interests = Vec::with_capacity(plan.accounts as usize * plan.topics.len());

        for account in 0..plan.accounts {
            let roster_entry = plan.roster.as_ref().zip(plan.profile(account));
            // A group is drawn even if the profile names one, so that the other accounts' draws stay the same.
            let drawn_group = draw_weighted_index(
                plan.groups.iter().map(|g| g.share),
                total_share,
                &mut group_roll,
            );
            let group = roster_entry
                .and_then(|(roster, profile)| Some(roster.groups[profile.group?]))
                .unwrap_or(drawn_group);
            members[group].push(account);
            groups.push(u16::try_from(group).unwrap_or(0));

            // Accounts whose profile lists interests get no random variation.
            let has_listed_interests =
                roster_entry.is_some_and(|(_, profile)| !profile.interests.is_empty());
            let spread = if has_listed_interests {
                0.0
            } else {
                plan.spread
            };
            for interest in &plan.groups[group].interests {
                let deviation = (interest_roll.unit() * 2.0 - 1.0) * spread;
                interests.push((interest + deviation).clamp(-1.0, 1.0) as f32);
            }
            if let Some((roster, profile)) = roster_entry {
                for (topic, interest) in &profile.interests {
                    interests[account as usize * plan.topics.len() + roster.topics[*topic]] =
                        *interest;
                }
            }
        }

        let mut people = Self {
            cumulative_activity_by_group: cumulative_activity_by_group(plan, &members),
            cumulative_activity_by_account: cumulative_activity_by_account(plan, &groups),
            kinds: vec![AccountKind::Rules; groups.len()],
            groups,
            members,
            interests,
            topic_count: plan.topics.len(),
        };

        people.assign_kinds(plan, dice);
        people
    }

    /// Draws the accounts that participants decide for, and then, from the rest, those that a model decides for.
    fn assign_kinds(&mut self, plan: &Experiment, dice: &Dice) {
        let reserved = plan
            .participants
            .iter()
            .map(|reserved| (&reserved.who, AccountKind::Person));
        for (who, kind) in reserved.chain([(&plan.thinking.who, AccountKind::Model)]) {
            let mut roll = dice.roll(&format!("experiment.kind.{}", kind.name()));
            let drawn = self.sample(
                who,
                |account| self.kinds[account as usize] == AccountKind::Rules,
                &mut roll,
            );
            for account in drawn {
                self.kinds[account as usize] = kind;
            }
        }
    }

    /// Samples the accounts that fit, sorted by number. With the same dice, a larger sample contains a smaller one.
    pub(super) fn sample(
        &self,
        who: &AccountSample,
        fits: impl Fn(u32) -> bool,
        roll: &mut Roll,
    ) -> Vec<u32> {
        if !who.named.is_empty() {
            return who
                .named
                .iter()
                .copied()
                .filter(|account| fits(*account))
                .collect();
        }
        let mut candidates = self.members_of(who.group);
        let count = who.size(candidates.len());
        candidates.retain(|account| fits(*account));
        draw_first(&mut candidates, count, roll);
        candidates.truncate(count);
        candidates.sort_unstable();
        candidates
    }

    fn members_of(&self, group: Option<usize>) -> Vec<u32> {
        match group {
            Some(group) => self.members.get(group).cloned().unwrap_or_default(),
            None => (0..u32::try_from(self.groups.len()).unwrap_or(0)).collect(),
        }
    }

    /// The total activity, measured in accounts of ordinary activity.
    pub(super) fn total_activity(&self) -> f64 {
        self.cumulative_activity_by_account
            .last()
            .or(self.cumulative_activity_by_group.last())
            .copied()
            .unwrap_or(0.0)
    }

    /// Draws the next account to act, weighted by activity.
    pub(super) fn draw_next_actor(&self, roll: &mut Roll) -> u32 {
        let drawn_activity = roll.unit() * self.total_activity();
        if let Some(last) = self.cumulative_activity_by_account.len().checked_sub(1) {
            let account = self
                .cumulative_activity_by_account
                .partition_point(|sum| *sum <= drawn_activity);
            return u32::try_from(account.min(last)).unwrap_or(0);
        }
        // All members of a group are equally active, so a group is drawn first, and then one of its members.
        let group = self
            .cumulative_activity_by_group
            .partition_point(|sum| *sum <= drawn_activity);
        let members = self.members.get(group).map_or(&[][..], Vec::as_slice);
        roll.pick(members).copied().unwrap_or(0)
    }

    pub(super) fn interests_of(&self, account: u32) -> &[f32] {
        &self.interests[account as usize * self.topic_count..][..self.topic_count]
    }

    pub(super) fn interest(&self, account: u32, topic: usize) -> f64 {
        let index = account as usize * self.topic_count + topic;
        self.interests.get(index).copied().unwrap_or(0.0).into()
    }

    /// Draws a topic for an account to write about. A topic it loves is twice as likely as a neutral one, and one it
    /// can't stand is never drawn.
    pub(super) fn draw_topic(&self, account: u32, roll: &mut Roll) -> usize {
        let weights = (0..self.topic_count).map(|topic| 1.0 + self.interest(account, topic));
        let total_weight: f64 = weights.clone().sum();
        draw_weighted_index(weights, total_weight, roll)
    }

    /// Selects accounts by a rule from the current graph, except the `excluded` ones. The dice break ties.
    pub(super) fn pick(
        &self,
        selection: &AccountSelection,
        excluded: &[u32],
        graph: &Graph,
        roll: &mut Roll,
    ) -> Vec<u32> {
        let mut candidates = match selection.pick {
            Pick::Account(account) => vec![account],
            _ => self.members_of(selection.group),
        };
        let follower_count = |account: &u32| graph.followers(*account).len();
        candidates.retain(|account| {
            !excluded.contains(account)
                && (selection.pick != Pick::LeastFollowed || follower_count(account) > 0)
        });

        let count = candidates.len().min(selection.count as usize);
        // For a ranking, all candidates are shuffled, so that the stable sort below breaks ties at random.
        let shuffled_count = if selection.pick == Pick::Random {
            count
        } else {
            candidates.len()
        };
        draw_first(&mut candidates, shuffled_count, roll);

        match selection.pick {
            Pick::MostFollowed => {
                candidates.sort_by_cached_key(|account| std::cmp::Reverse(follower_count(account)))
            }
            Pick::LeastFollowed => candidates.sort_by_cached_key(follower_count),
            Pick::Random | Pick::Account(_) => {}
        }
        candidates.truncate(count);
        candidates
    }
}

/// The running total of the groups' activity, where each group counts once for each of its `members`.
fn cumulative_activity_by_group(plan: &Experiment, members: &[Vec<u32>]) -> Vec<f64> {
    let mut sum = 0.0;
    let totals = members.iter().zip(&plan.groups).map(|(members, group)| {
        sum += members.len() as f64 * group.activity;
        sum
    });
    totals.collect()
}

/// The cumulative activity by account; empty if no profile specifies activity.
fn cumulative_activity_by_account(plan: &Experiment, groups: &[u16]) -> Vec<f64> {
    let profiles = plan.profiles();
    if profiles.iter().all(|profile| profile.activity.is_none()) {
        return Vec::new();
    }
    let mut sum = 0.0;
    profiles
        .iter()
        .zip(groups)
        .map(|(profile, group)| {
            let group = &plan.groups[usize::from(*group)];
            sum += profile.activity.unwrap_or(group.activity);
            sum
        })
        .collect()
}

/// Draws an index with probability weight / `total_weight`.
fn draw_weighted_index(
    weights: impl Iterator<Item = f64>,
    total_weight: f64,
    roll: &mut Roll,
) -> usize {
    let mut remaining = roll.unit() * total_weight;
    let mut last_eligible = 0;
    for (index, weight) in weights.enumerate() {
        if weight <= 0.0 {
            continue;
        }
        last_eligible = index;
        if remaining < weight {
            break;
        }
        remaining -= weight;
    }
    last_eligible
}
