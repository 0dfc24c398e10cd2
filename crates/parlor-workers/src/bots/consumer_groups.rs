//! Groups a host's bots so that each group shares one role, when every bot has its own inbox and bots come and go.

use parlor_model::Slug;
use std::cmp::Reverse;
use std::collections::HashSet;
use tokio_util::sync::CancellationToken;

/// Maximum number of groups: each group's role costs a bus channel or a thread.
const GROUPS_MAX: usize = 32;

/// All consumer groups of a host.
#[derive(Default)]
pub(crate) struct ConsumerGroups(Vec<ConsumerGroup>);

/// The bots that one role acts for, and the token that cancels it.
struct ConsumerGroup {
    bots: HashSet<Slug>,
    cancel: CancellationToken,
}

impl ConsumerGroups {
    /// Creates a group for newly arrived bots. Returns its members and the token that cancels its role. At the group
    /// limit, the smaller half of the groups is cancelled and merged into the new one.
    pub(crate) fn add(
        &mut self,
        mut bots: Vec<Slug>,
        parent: &CancellationToken,
    ) -> (Vec<Slug>, CancellationToken) {
        if self.0.len() >= GROUPS_MAX {
            self.0
                .sort_unstable_by_key(|group| Reverse(group.bots.len()));
            for group in self.0.drain(GROUPS_MAX / 2..) {
                group.cancel.cancel();
                bots.extend(group.bots);
            }
        }
        let end = parent.child_token();
        self.0.push(ConsumerGroup {
            bots: bots.iter().cloned().collect(),
            cancel: end.clone(),
        });
        (bots, end)
    }

    /// Removes bots that have left and whose inboxes are gone. Cancels any role that has no bots left.
    pub(crate) fn leave(&mut self, bots: &[Slug]) {
        self.0.retain_mut(|group| {
            for bot in bots {
                group.bots.remove(bot);
            }
            if group.bots.is_empty() {
                group.cancel.cancel();
            }
            !group.bots.is_empty()
        });
    }

    /// Forgets all groups, after their roles have ended.
    pub(crate) fn clear(&mut self) {
        self.0.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bot(n: usize) -> Slug {
        Slug::new(format!("bot{n}")).unwrap()
    }

    #[test]
    fn a_role_ends_with_the_last_of_its_bots() {
        let mut groups = ConsumerGroups::default();
        let parent = CancellationToken::new();
        let (_, end) = groups.add(vec![bot(1), bot(2)], &parent);
        groups.leave(&[bot(1), bot(3)]);
        assert!(!end.is_cancelled());
        groups.leave(&[bot(2)]);
        assert!(end.is_cancelled() && !parent.is_cancelled());
    }

    #[test]
    fn the_number_of_roles_stays_bounded_when_bots_arrive_one_by_one() {
        let mut groups = ConsumerGroups::default();
        let parent = CancellationToken::new();
        let mut roles = Vec::new();
        for n in 0..1_000 {
            roles.push(groups.add(vec![bot(n)], &parent));
        }
        roles.retain(|(_, end)| !end.is_cancelled());
        assert!(roles.len() <= GROUPS_MAX, "{}", roles.len());
        let mut served: Vec<_> = roles.into_iter().flat_map(|(bots, _)| bots).collect();
        served.sort_unstable();
        served.dedup();
        assert_eq!(served.len(), 1_000);
    }
}
