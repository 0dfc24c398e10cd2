//! Computes a forecast's results from the rows in its store.

use chrono::{DateTime, Utc};
use parlor_console::output::say;
use parlor_model::{AccountId, Slug};
use parlor_ports::store::Store;
use serde::Serialize;
use std::collections::BTreeMap;

/// The number of rows read per query.
const READ_AT_ONCE: u32 = 200;
/// The maximum number of payments that are read per person.
const PAYMENTS_MAX: u32 = 100_000;

/// The totals of one month, summed over all people.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
struct MonthlyFigures {
    conversations: u32,
    conflicts: u32,
    runaways: u32,
    recovered: u32,
    coins_found: i64,
    coins_spent: i64,
}

/// A year, month by month.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct YearReport {
    people: usize,
    /// Keyed by month, such as `2027-01`.
    months: BTreeMap<String, MonthlyFigures>,
    /// Days until the first runaway, for each person who had one, sorted.
    first_runaway_days: Vec<i64>,
    /// Counted at the end of the forecast.
    companions_at_home: usize,
    /// Counted at the end of the forecast.
    companions_away: usize,
}

impl YearReport {
    /// Adds up what has happened to these `people` in a simulation that began at `start`.
    pub(super) async fn from_store(
        store: &dyn Store,
        world: &Slug,
        people: &[AccountId],
        start: DateTime<Utc>,
    ) -> anyhow::Result<Self> {
        let mut report = Self {
            people: people.len(),
            ..Self::default()
        };
        for person in people {
            report.add_conversations(store, world, *person).await?;
            let days_to_first_runaway = report
                .add_notices(store, *person)
                .await?
                .map(|first_runaway_at| (first_runaway_at - start).num_days());
            report.first_runaway_days.extend(days_to_first_runaway);

            for payment in store.payments(*person, PAYMENTS_MAX).await? {
                let month = report.month(payment.made_at);
                // A payment is positive if coins were found, and negative if they were spent.
                month.coins_found += payment.coins.max(0);
                month.coins_spent -= payment.coins.min(0);
            }

            let household = store.household(world, *person).await?;
            report.companions_at_home += household.map_or(0, |home| home.companions.len());
            report.companions_away += store.runaways(world, *person).await?.len();
        }

        report.first_runaway_days.sort_unstable();
        Ok(report)
    }

    fn month(&mut self, at: DateTime<Utc>) -> &mut MonthlyFigures {
        let name = at.format("%Y-%m").to_string();
        self.months.entry(name).or_default()
    }

    async fn add_conversations(
        &mut self,
        store: &dyn Store,
        world: &Slug,
        person: AccountId,
    ) -> anyhow::Result<()> {
        let mut after = None;
        loop {
            let page = store
                .owned_conversations(world, person, after, READ_AT_ONCE)
                .await?;
            for record in &page.items {
                let month = self.month(record.conversation.created_at);
                month.conversations += 1;
                month.conflicts += u32::from(record.details.conflict);
            }
            after = page.next;
            if after.is_none() {
                return Ok(());
            }
        }
    }

    /// Counts a person's notices. Returns when their first companion ran away.
    async fn add_notices(
        &mut self,
        store: &dyn Store,
        person: AccountId,
    ) -> anyhow::Result<Option<DateTime<Utc>>> {
        let mut after = None;
        let mut first_runaway_at = None;
        loop {
            let page = store.notices(person, after, READ_AT_ONCE).await?;
            for notice in &page.items {
                let month = self.month(notice.created_at);
                match notice.kind.as_str() {
                    "runaway" => {
                        month.runaways += 1;
                        // The notices come newest first, so the earliest is the last to be assigned.
                        first_runaway_at = Some(notice.created_at);
                    }
                    "recovered" => month.recovered += 1,
                    _ => {}
                }
            }
            after = page.next;
            if after.is_none() {
                return Ok(first_runaway_at);
            }
        }
    }

    /// Prints the report. The share of conflicts is a percentage, and the other figures are
    /// averages per person.
    pub(super) fn print(&self) -> anyhow::Result<()> {
        say(&format!("Of {} people, on average:\n", self.people))?;
        say("month    talked  fell out  ran away  came back  coins found  coins spent")?;

        for (name, month) in &self.months {
            let conflict_percent =
                100.0 * f64::from(month.conflicts) / f64::from(month.conversations.max(1));
            say(&format!(
                "{name}  {:6.1}  {conflict_percent:6.0} %  {:8.2}  {:9.2}  {:11.0}  {:11.0}",
                self.per_person(month.conversations.into()),
                self.per_person(month.runaways.into()),
                self.per_person(month.recovered.into()),
                self.per_person(month.coins_found),
                self.per_person(month.coins_spent),
            ))?;
        }

        let within_week_count = self
            .first_runaway_days
            .iter()
            .filter(|days| **days < 7)
            .count();
        let overall_count = self.first_runaway_days.len();
        say(&format!(
            "\n{within_week_count} had their first runaway within a week, {overall_count} within the whole time. At the end {} companions are at \
             home and {} away.",
            self.companions_at_home, self.companions_away
        ))
    }

    fn per_person(&self, sum: i64) -> f64 {
        sum as f64 / self.people.max(1) as f64
    }
}
