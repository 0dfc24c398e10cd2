//! Counts how often crisis help is shown.

use chrono::NaiveDate;
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::usage::{BudgetDay, Usage, UsageEntry, UsageStore};

/// Records that crisis help was shown to a person who mentioned suicide or self-harm, as a count for the day in the
/// store. It is no metric, because in a household the time alone would point to the person.
///
/// # Errors
/// Fails if the store did not confirm the count.
pub async fn count_crisis_help(
    store: &(dyn UsageStore + '_),
    world: &Slug,
    day: NaiveDate,
) -> PortResult<()> {
    let entry = UsageEntry {
        budget_day: BudgetDay {
            world: world.clone(),
            day,
        },
        model: String::new(),
        usage: Usage {
            crisis_help: 1,
            ..Usage::default()
        },
    };
    store.add_usage(&[entry]).await
}
