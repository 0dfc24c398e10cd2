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
    members: Vec<Vec<u32>>,
    /// The cumulative activity of the groups' members, by group.
    active: Vec<f64>,
    /// The cumulative activity by account, if profiles specify activity; otherwise empty.
    active_each: Vec<f64>,
    /// Who makes each account's decisions.
    pub(super) kinds: Vec<AccountKind>,
    /// Each account's interest in each topic.
    interests: Vec<f32>,
    topics: usize,
}

impl Population {
    pub(super) fn draw(plan: &Experiment, dice: &Dice) -> Self {
        let mut sorter = dice.roll("experiment.groups");
        let mut tastes = dice.roll("experiment.interests");
        let whole: f64 = plan.groups.iter().map(|group| group.share).sum();
        let mut members = vec![Vec::new(); plan.groups.len()];
        let mut groups = Vec::with_capacity(plan.accounts as usize);
        let mut interests = Vec::with_capacity(plan.accounts as usize * plan.topics.len());

        for account in 0..plan.accounts {
            let profile = plan.roster.as_ref().zip(plan.profile(account));
            let drawn = weighted(plan.groups.iter().map(|g| g.share), whole, &mut sorter);
            let group = profile
                .and_then(|(roster, own)| Some(roster.groups[own.group?]))
                .unwrap_or(drawn);
            members[group].push(account);
            groups.push(u16::try_from(group).unwrap_or(0));

            // Accounts whose profile lists interests get no random variation.
            let has_own = profile.is_some_and(|(_, own)| !own.interests.is_empty());
            let spread = if has_own { 0.0 } else { plan.spread };
            for interest in &plan.groups[group].interests {
                let own = (tastes.unit() * 2.0 - 1.0) * spread;
                interests.push((interest + own).clamp(-1.0, 1.0) as f32);
            }
            if let Some((roster, own)) = profile {
                for (topic, interest) in &own.interests {
                    interests[account as usize * plan.topics.len() + roster.topics[*topic]] =
                        *interest;
                }
            }
        }

        let mut sum = 0.0;
        let active = members.iter().zip(&plan.groups).map(|(members, group)| {
            sum += members.len() as f64 * group.activity;
            sum
        });
        let mut people = Self {
            active: active.collect(),
            active_each: active_each(plan, &groups),
            kinds: vec![AccountKind::Rules; groups.len()],
            groups,
            members,
            interests,
            topics: plan.topics.len(),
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
        let mut among = self.members_of(who.group);
        let count = who.size(among.len());
        among.retain(|account| fits(*account));
        draw_first(&mut among, count, roll);
        among.truncate(count);
        among.sort_unstable();
        among
    }

    fn members_of(&self, group: Option<usize>) -> Vec<u32> {
        match group {
            Some(group) => self.members.get(group).cloned().unwrap_or_default(),
            None => (0..u32::try_from(self.groups.len()).unwrap_or(0)).collect(),
        }
    }

    /// The total activity, measured in accounts of ordinary activity.
    pub(super) fn active(&self) -> f64 {
        self.active_each
            .last()
            .or(self.active.last())
            .copied()
            .unwrap_or(0.0)
    }

    /// Draws the next account to act, weighted by activity.
    pub(super) fn next(&self, roll: &mut Roll) -> u32 {
        let at = roll.unit() * self.active();
        if let Some(last) = self.active_each.len().checked_sub(1) {
            let account = self.active_each.partition_point(|sum| *sum <= at);
            return u32::try_from(account.min(last)).unwrap_or(0);
        }
        let group = self.active.partition_point(|sum| *sum <= at);
        let members = self.members.get(group).map_or(&[][..], Vec::as_slice);
        roll.pick(members).copied().unwrap_or(0)
    }

    pub(super) fn interests_of(&self, account: u32) -> &[f32] {
        &self.interests[account as usize * self.topics..][..self.topics]
    }

    pub(super) fn interest(&self, account: u32, topic: usize) -> f64 {
        let index = account as usize * self.topics + topic;
        self.interests.get(index).copied().unwrap_or(0.0).into()
    }

    /// Draws a topic for an account to write about. A topic it loves is twice as likely as a neutral one, and one it
    /// can't stand is never drawn.
    pub(super) fn topic(&self, account: u32, roll: &mut Roll) -> usize {
        let weights = (0..self.topics).map(|topic| 1.0 + self.interest(account, topic));
        let whole: f64 = weights.clone().sum();
        weighted(weights, whole, roll)
    }

    /// Selects accounts by a rule from the current graph, excluding `not`. The dice break ties.
    pub(super) fn pick(
        &self,
        who: &AccountSelection,
        not: &[u32],
        graph: &Graph,
        roll: &mut Roll,
    ) -> Vec<u32> {
        let mut among = match who.pick {
            Pick::Account(account) => vec![account],
            _ => self.members_of(who.group),
        };
        let follower_count = |account: &u32| graph.followers(*account).len();
        among.retain(|account| {
            !not.contains(account)
                && (who.pick != Pick::LeastFollowed || follower_count(account) > 0)
        });

        let count = among.len().min(who.count as usize);
        let drawn = if who.pick == Pick::Random {
            count
        } else {
            among.len()
        };
        draw_first(&mut among, drawn, roll);

        match who.pick {
            Pick::MostFollowed => {
                among.sort_by_cached_key(|account| std::cmp::Reverse(follower_count(account)))
            }
            Pick::LeastFollowed => among.sort_by_cached_key(follower_count),
            Pick::Random | Pick::Account(_) => {}
        }
        among.truncate(count);
        among
    }
}

/// The cumulative activity by account; empty if no profile specifies activity.
fn active_each(plan: &Experiment, groups: &[u16]) -> Vec<f64> {
    let profiles = plan.profiles();
    if profiles.iter().all(|own| own.activity.is_none()) {
        return Vec::new();
    }
    let mut sum = 0.0;
    profiles
        .iter()
        .zip(groups)
        .map(|(own, group)| {
            let group = &plan.groups[usize::from(*group)];
            sum += own.activity.unwrap_or(group.activity);
            sum
        })
        .collect()
}

/// Draws an index with probability weight / `whole`.
fn weighted(weights: impl Iterator<Item = f64>, whole: f64, roll: &mut Roll) -> usize {
    let mut left = roll.unit() * whole;
    let mut last = 0;
    for (index, weight) in weights.enumerate() {
        if weight <= 0.0 {
            continue;
        }
        last = index;
        if left < weight {
            break;
        }
        left -= weight;
    }
    last
}
