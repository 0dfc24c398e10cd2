//! Says what a new version of a world does to the data that people have in it.

mod cast;

use super::pins::uid_pointer;
use super::{WorldIdentities, WorldPast, counted};
use chrono::{DateTime, Utc};
use parlor_engine::settings::rooms::has_talks;
use parlor_model::FactId;
use parlor_model::retention::{NOTICE_PERIOD, RetentionScope};
use parlor_model::text::shorten;
use parlor_ports::PortResult;
use parlor_ports::archive::{HistoryFilter, HistoryKind};
use parlor_ports::expiry::ExpiryCounts;
use parlor_ports::store::WorldFileStore;
use parlor_ports::world_records::{OutlinedFact, WorldOutline};
use parlor_runtime::ids::random_id;
use parlor_services::world_editor::{ConsequenceChoice, EditConsequence};
use parlor_world::World;
use parlor_world::plot::{Fact, FactSecrecy};
use std::collections::HashMap;

/// Counting who knows a fact reads all saves of its world, so it is done for no more facts than this.
const COUNTED_FACTS_MAX: usize = 50;
const QUOTED_CHARS_MAX: usize = 80;

/// Which of the characters and facts that a version lacks are reported.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ComparisonScope {
    /// Those that the previous version still had.
    Edit,
    /// Also those that had left before.
    WholePast,
}

/// A new version of a world, beside the outline of the earlier ones.
pub struct ComparedVersions<'a> {
    pub world: &'a World,
    pub identities: &'a WorldIdentities,
    pub before: &'a WorldOutline,
    pub scope: ComparisonScope,
    /// False if the texts of facts would give away a mystery.
    pub quotes_facts: bool,
}

/// What becomes of a fact that players may know.
enum FactFate<'a> {
    Leaves,
    /// It has another text, at this index.
    Changes(usize, &'a Fact),
}

impl ComparedVersions<'_> {
    pub async fn consequences(
        &self,
        store: &dyn WorldFileStore,
        now: DateTime<Utc>,
    ) -> PortResult<Vec<EditConsequence>> {
        let mut consequences = Vec::from_iter(self.consequence_for_talks(store).await?);
        consequences.extend(self.consequences_for_cast(store).await?);
        consequences.extend(self.consequences_for_facts(store).await?);
        consequences.extend(self.consequence_for_retention(store, now).await?);
        Ok(consequences)
    }

    /// Says how many talks can't go on, if the new version lets nobody talk with its characters.
    async fn consequence_for_talks(
        &self,
        store: &dyn WorldFileStore,
    ) -> PortResult<Option<EditConsequence>> {
        let is_loss_reported = self.before.has_talks || self.reports_earlier_losses();
        if has_talks(self.world) || !is_loss_reported {
            return Ok(None);
        }

        let talks = WorldPast::of(store, &self.world.name).await?.stakes.talks;
        Ok((talks > 0).then(|| {
            without_choice(format!(
                "{} can't go on while rooms are switched off ([mechanics.rooms]). What was said stays stored",
                counted(talks, "talk", "talks")
            ))
        }))
    }

    /// Whether to report also what the previous version already lacked, and not only what this edit removes.
    fn reports_earlier_losses(&self) -> bool {
        self.scope == ComparisonScope::WholePast
    }

    /// Says which facts that players know change or are removed in the new version.
    async fn consequences_for_facts(
        &self,
        store: &dyn WorldFileStore,
    ) -> PortResult<Vec<EditConsequence>> {
        let mut unmatched_facts = self.new_facts_by_id();
        // Each earlier fact takes its successor out of the map, so the facts that remain there are the added ones.
        let mut touched = Vec::new();
        for old in &self.before.facts {
            match unmatched_facts.remove(&old.id) {
                Some((index, new)) if new.text != old.text => {
                    touched.push((old, FactFate::Changes(index, new)))
                }
                None if !old.has_left || self.reports_earlier_losses() => {
                    touched.push((old, FactFate::Leaves))
                }
                _ => {}
            }
        }
        let added: Vec<_> = unmatched_facts.into_values().collect();

        let mut consequences = Vec::new();
        for (old, fate) in touched.iter().take(COUNTED_FACTS_MAX) {
            let players = store.players_knowing(&self.world.name, old.id).await?;
            if players > 0 {
                consequences.push(self.consequence_for_fact(old, fate, players, &added));
            }
        }
        if touched.len() > COUNTED_FACTS_MAX {
            consequences.push(without_choice(format!(
                "{} more facts change or are removed, and players may know those too",
                touched.len() - COUNTED_FACTS_MAX
            )));
        }
        Ok(consequences)
    }

    /// The facts of the new version, each with its index in the file, under the ids that matching gave them.
    fn new_facts_by_id(&self) -> HashMap<FactId, (usize, &Fact)> {
        let facts = self.world.plot.facts.all();
        let mut facts_by_id = HashMap::new();
        for (index, (fact, id)) in facts.zip(&self.identities.facts).enumerate() {
            let fact: &Fact = fact;
            facts_by_id.insert(*id, (index, fact));
        }
        facts_by_id
    }

    /// Says what the `players` who know the fact `old` get or lose. `added` holds the facts that are new in this
    /// version, with their indexes.
    fn consequence_for_fact(
        &self,
        old: &OutlinedFact,
        fate: &FactFate<'_>,
        players: u64,
        added: &[(usize, &Fact)],
    ) -> EditConsequence {
        let players = counted(players, "player knows", "players know");
        let who_knows_it = format!("{players} {}", self.quoted(&old.text));

        match fate {
            FactFate::Changes(index, new) => {
                self.consequence_of_change(old, *index, new, &who_knows_it)
            }
            FactFate::Leaves => self.consequence_of_removal(old, added, &who_knows_it),
        }
    }

    /// Says that players get the text of `new`, the fact at `index`, in place of `old`. Offers to make it another fact.
    fn consequence_of_change(
        &self,
        old: &OutlinedFact,
        index: usize,
        new: &Fact,
        who_knows_it: &str,
    ) -> EditConsequence {
        let uid = random_id();
        let is_secret = !matches!(new.secrecy, FactSecrecy::None);
        let effect = if is_secret && (old.has_left || !old.is_secret) {
            format!(
                "They would learn a secret in its place: {}",
                self.quoted(&new.text)
            )
        } else {
            format!(
                "Their notebooks will have {} in its place",
                self.quoted(&new.text)
            )
        };
        EditConsequence {
            message: format!("{who_knows_it}. {effect}"),
            choice: Some(ConsequenceChoice {
                label: "It is another fact".to_owned(),
                advice: format!("if it is another fact, give it uid = \"{uid}\""),
                pointer: uid_pointer(index),
                value: uid.to_string(),
            }),
        }
    }

    /// Says that players lose the fact `old`. Offers to treat one of the `added` facts as the same, if one is likely.
    fn consequence_of_removal(
        &self,
        old: &OutlinedFact,
        added: &[(usize, &Fact)],
        who_knows_it: &str,
    ) -> EditConsequence {
        // If exactly one fact is added while this one leaves, it may well be a rewording.
        let only_added = added.first().filter(|_| added.len() == 1 && !old.has_left);
        // One click must not put a secret into the notebooks of those who knew a public fact.
        let successor = added
            .iter()
            .find(|(_, new)| new.name.is_some() && new.name == old.name)
            .or(only_added)
            .filter(|(_, new)| old.is_secret || matches!(new.secrecy, FactSecrecy::None));
        EditConsequence {
            message: format!(
                "{who_knows_it}. This version doesn't have it, so it is missing from their notebooks and saves"
            ),
            choice: successor.map(|(index, new)| ConsequenceChoice {
                label: "The new fact is the same one".to_owned(),
                advice: format!(
                    "if {} is the same, give it uid = \"{}\"",
                    self.quoted(&new.text),
                    old.id
                ),
                pointer: uid_pointer(*index),
                value: old.id.to_string(),
            }),
        }
    }

    fn quoted(&self, text: &str) -> String {
        if self.quotes_facts {
            format!(
                "the fact “{}”",
                shorten(text.trim_end_matches('.'), QUOTED_CHARS_MAX)
            )
        } else {
            "a fact".to_owned()
        }
    }

    /// Says how much history a shorter retention deletes, unless a setting overrides the file.
    async fn consequence_for_retention(
        &self,
        store: &dyn WorldFileStore,
        now: DateTime<Utc>,
    ) -> PortResult<Option<EditConsequence>> {
        let retention = self.world.retention;
        let takes_effect_at = now + NOTICE_PERIOD;
        if !store.keeps_lines() {
            return Ok(None);
        }
        let Some(cutoff) = retention.cutoff(takes_effect_at) else {
            return Ok(None);
        };
        let scope = RetentionScope::World(self.world.name.clone());
        let (state, _) = store.retention_state().await?;
        let is_overridden = state.rule(&scope).is_some_and(|rule| rule.overrides_file);
        if is_overridden || !retention.is_shorter_than(state.in_force(&scope)) {
            return Ok(None);
        }

        let Some(oldest) = self.oldest_history(store, takes_effect_at).await? else {
            return Ok(None);
        };
        let counts = ExpiryCounts::preview(store, &scope, retention, takes_effect_at).await?;
        let loss = if counts.is_empty() {
            "the world's history would be deleted as it gets older than that".to_owned()
        } else {
            // These are the days between the oldest history and the cutoff.
            let days = (cutoff.min(now) - oldest).num_days().max(1).unsigned_abs();
            let days = counted(days, "day", "days");
            format!("{days} of history would be deleted a day from now ({counts})")
        };
        Ok(Some(without_choice(format!(
            "with a retention of {retention}, {loss}. People's talks stay"
        ))))
    }

    /// The time of the world's oldest history of any kind that is older than `before`.
    async fn oldest_history(
        &self,
        store: &dyn WorldFileStore,
        before: DateTime<Utc>,
    ) -> PortResult<Option<DateTime<Utc>>> {
        let mut times = Vec::new();
        for kind in HistoryKind::ALL {
            let world = self.world.name.clone();
            let filter = HistoryFilter {
                world,
                kind,
                before,
            };
            times.extend(
                store
                    .history(&filter, None, 1)
                    .await?
                    .first()
                    .map(|item| item.at),
            );
        }
        Ok(times.into_iter().min())
    }
}

fn without_choice(message: String) -> EditConsequence {
    EditConsequence {
        message,
        choice: None,
    }
}
