//! `parlor usage`: shows how much language models were used, and what is left of the budgets. Reads
//! the store, so it works with and without a running server.

use super::read_store;
use crate::known_world;
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_console::render::Terminal;
use parlor_gateway::person_usage::{self, PersonDayUsage};
use parlor_gateway::usage::{
    self, Budget, CrisisHelpShown, DayUsage, LatestFailure, Share, UsageFilter, UsageReport,
    WorldLimits,
};
use parlor_model::text::with_thousands_separators;
use parlor_model::{Clock, SystemClock};
use parlor_server::config::Config;
use parlor_server::process::models;
use std::collections::BTreeMap;

const HEADINGS: [&str; 17] = [
    "day",
    "world",
    "model",
    "calls",
    "failed",
    "discarded",
    "over budget",
    "fallback",
    "in",
    "cached",
    "to cache",
    "out",
    "reasoning",
    "mean",
    "p50",
    "p99",
    "cost",
];
const PEOPLE_HEADINGS: [&str; 10] = [
    "day",
    "person",
    "model",
    "calls",
    "in",
    "cached",
    "to cache",
    "out",
    "reasoning",
    "cost",
];
/// Columns that are left out if they hold only zeros.
const OPTIONAL_COLUMNS: [&str; 5] = [
    "discarded",
    "over budget",
    "cached",
    "to cache",
    "reasoning",
];
/// The first columns hold text, the others numbers.
const TEXT_COLUMNS: usize = 3;

#[derive(Debug, clap::Args)]
pub(crate) struct UsageArgs {
    /// Only this world: a world file, or a world's name
    #[arg(long, value_name = "WORLD")]
    world: Option<String>,
    /// Show usage per person instead of per world
    #[arg(long, conflicts_with = "world")]
    people: bool,
    /// Number of days, including today (UTC)
    #[arg(long, value_name = "N", default_value_t = 7, value_parser = clap::value_parser!(u32).range(1..=366))]
    days: u32,
    /// Print as JSON
    #[arg(long)]
    json: bool,
}

/// Prints the usage of the last `days`.
pub(crate) async fn run(config: &Config, args: UsageArgs) -> anyhow::Result<ExitStatus> {
    if args.people {
        return print_per_person(config, &args).await;
    }

    let store = read_store(config).await?;
    let single_world = match &args.world {
        Some(name) => {
            let known = known_world::find(&*store, name).await?;
            Some(WorldLimits::of(known.name, known.file.as_deref()))
        }
        None => None,
    };
    let limits = match &single_world {
        Some(world) => vec![world.clone()],
        None => bundled_world_limits(),
    };

    let filter = UsageFilter {
        world: single_world.as_ref().map(|world| &world.name),
        days: args.days,
        today: SystemClock.now().date_naive(),
    };
    let report = usage::report(&*store, &limits, models::daily_limits(config), filter).await?;
    store.close().await;

    if args.json {
        say(&serde_json::to_string_pretty(&report)?)?;
    } else {
        for line in report_lines(&report, Terminal::stdout(), single_world.is_some()) {
            say(&line)?;
        }
    }
    Ok(ExitStatus::Success)
}

/// Prints what each person has spent in the last `days`.
async fn print_per_person(config: &Config, args: &UsageArgs) -> anyhow::Result<ExitStatus> {
    let limits = config.settings.spending_rules()?.limits;
    let store = read_store(config).await?;
    let first_day = usage::first_day(SystemClock.now().date_naive(), args.days);
    let report = person_usage::report(&*store, None, first_day, limits).await?;
    store.close().await;

    let rows: Vec<_> = report.items.iter().map(person_cells).collect();
    let text = if args.json {
        serde_json::to_string_pretty(&report)?
    } else if rows.is_empty() {
        "no language model was asked for anybody".to_owned()
    } else {
        table(&PEOPLE_HEADINGS, &rows, Terminal::stdout()).join("\n")
    };
    say(&text).map(|()| ExitStatus::Success)
}

fn person_cells(item: &PersonDayUsage) -> Vec<String> {
    vec![
        item.day.to_string(),
        item.username.clone(),
        item.model.clone(),
        with_thousands_separators(item.calls),
        with_thousands_separators(item.tokens_in),
        with_thousands_separators(item.tokens_cached),
        with_thousands_separators(item.tokens_cache_written),
        with_thousands_separators(item.tokens_out),
        with_thousands_separators(item.tokens_reasoning),
        // A person's usage has no count of unpriced calls, so a cost of zero is shown as unpriced.
        cost_cell(item.cost, item.cost == 0.0),
    ]
}

fn cost_cell(known_cost: f64, has_unpriced: bool) -> String {
    if !has_unpriced {
        format!("{known_cost:.4}")
    } else if known_cost > 0.0 {
        format!("{known_cost:.4} + unpriced")
    } else {
        "unpriced".to_owned()
    }
}

/// The bundled worlds, with their limits.
fn bundled_world_limits() -> Vec<WorldLimits> {
    let worlds = parlor_world_files::bundled_names()
        .into_iter()
        .filter_map(|name| parlor_world_files::load(name).ok());
    worlds
        .map(|world| WorldLimits::of(world.name.clone(), Some(&world)))
        .collect()
}

/// The table and the failures, followed by the budgets.
fn report_lines(report: &UsageReport, terminal: Terminal, is_single_world: bool) -> Vec<String> {
    let mut lines = usage_table(report, terminal);
    lines.extend(failure_count_lines(report, terminal));
    lines.extend(report.latest_failures.iter().flat_map(failure_lines));
    lines.extend(crisis_help_lines(&report.crisis_help));
    lines.extend(budget_lines(report, terminal, is_single_world));
    lines
}

/// A table with a row for each day, world and model.
fn usage_table(report: &UsageReport, terminal: Terminal) -> Vec<String> {
    if report.items.is_empty() {
        return vec!["no language model was asked".to_owned()];
    }

    // Without prices there is no column for money.
    let has_cost = report.items.iter().any(|item| item.cost > 0.0);
    let rows: Vec<_> = report.items.iter().map(usage_cells).collect();
    let headings = if has_cost {
        &HEADINGS[..]
    } else {
        &HEADINGS[..HEADINGS.len() - 1]
    };
    table(headings, &rows, terminal)
}

/// For each row of the table with failed calls, how many there were of each kind.
fn failure_count_lines(report: &UsageReport, terminal: Terminal) -> Vec<String> {
    let mut lines = Vec::new();
    for item in report.items.iter().filter(|item| item.failed > 0) {
        let kinds: Vec<_> = item
            .failures
            .iter()
            .map(|(kind, count)| format!("{kind} {count}"))
            .collect();
        let label = format!("{} {} {}", item.day, item.world, item.model);
        lines.push(terminal.dim(&format!("failed: {label}: {}", kinds.join(", "))));
    }
    lines
}

/// Today's budgets that have a limit and were used. A single world's budget is always shown.
fn budget_lines(report: &UsageReport, terminal: Terminal, is_single_world: bool) -> Vec<String> {
    let mut lines = Vec::new();
    let shown_budgets = report
        .budgets
        .iter()
        .filter(|budget| is_single_world || is_limited_and_used(budget));
    for budget in shown_budgets {
        lines.push(format!(
            "budget of {} today (UTC): calls {}, tokens {}",
            terminal.bold(&budget.world),
            describe_share(&budget.calls),
            describe_share(&budget.tokens),
        ));
    }
    for budget in &report.budgets {
        let own_life = budget.own_life_calls.as_ref();
        if let Some(calls) = own_life.filter(|calls| is_single_world || calls.spent > 0) {
            let world = terminal.bold(&budget.world);
            lines.push(format!(
                "own life of {world} today (UTC): calls {}",
                describe_share(calls)
            ));
        }
    }
    if let Some(budget) = &report.server_budget {
        lines.push(format!(
            "budget of all worlds together today (UTC): calls {}, tokens {}",
            describe_share(&budget.calls),
            describe_share(&budget.tokens),
        ));
    }
    lines
}

fn is_limited_and_used(budget: &Budget) -> bool {
    let has_limit = budget.calls.max.is_some() || budget.tokens.max.is_some();
    has_limit && budget.calls.spent + budget.tokens.spent > 0
}

fn failure_lines(failure: &LatestFailure) -> Vec<String> {
    let LatestFailure { model, message, .. } = failure;
    let at = failure.at.format("%Y-%m-%d %H:%M:%S UTC");
    let mut lines = vec![format!("latest failure of {model}, {at}: {message}")];
    if let Some(said) = &failure.provider_said {
        lines.push(format!("  the provider said: {said}"));
    }
    lines
}

/// How often help was shown to people who speak of killing or harming themselves, a line for each world.
fn crisis_help_lines(days: &[CrisisHelpShown]) -> Vec<String> {
    let mut times_by_world: BTreeMap<&str, u64> = BTreeMap::new();
    for day in days {
        *times_by_world.entry(&day.world).or_default() += day.times;
    }
    times_by_world
        .into_iter()
        .map(|(world, times)| {
            let times = with_thousands_separators(times);
            format!("crisis help shown in {world} in these days: {times}")
        })
        .collect()
}

fn describe_share(share: &Share) -> String {
    let spent = with_thousands_separators(share.spent);
    match (
        share.max.map(with_thousands_separators),
        share.left.map(with_thousands_separators),
    ) {
        (Some(max), Some(left)) => format!("{spent} of {max} spent, {left} left"),
        _ => format!("{spent} spent, no limit"),
    }
}

/// Renders the headings and the rows as aligned lines. Optional columns that hold only zeros are left out.
fn table(headings: &[&str], rows: &[Vec<String>], terminal: Terminal) -> Vec<String> {
    let widths: Vec<(usize, usize)> = (0..headings.len())
        .filter(|column: &usize| {
            !OPTIONAL_COLUMNS.contains(&headings[*column])
                || rows.iter().any(|row| row[*column] != "0")
        })
        .map(|column| {
            let cells = rows.iter().map(|row| row[column].chars().count());
            (column, cells.fold(headings[column].len(), usize::max))
        })
        .collect();

    let headings: Vec<_> = headings.iter().map(|head| (*head).to_owned()).collect();
    let mut lines = vec![terminal.bold(&aligned_row(&headings, &widths))];
    lines.extend(rows.iter().map(|row| aligned_row(row, &widths)));
    lines
}

/// `widths` holds the index and the width of each column that is shown.
fn aligned_row(cells: &[String], widths: &[(usize, usize)]) -> String {
    let mut line = String::new();
    for &(column, width) in widths {
        let cell = &cells[column];
        line += &if column < TEXT_COLUMNS {
            format!("{cell:<width$}  ")
        } else {
            format!("{cell:>width$}  ")
        };
    }
    line.trim_end().to_owned()
}

fn usage_cells(item: &DayUsage) -> Vec<String> {
    let latency_cell = |ms: Option<u64>| {
        ms.map_or_else(
            || "-".to_owned(),
            |ms| format!("{} ms", with_thousands_separators(ms)),
        )
    };
    vec![
        item.day.to_string(),
        item.world.clone(),
        item.model.clone(),
        with_thousands_separators(item.calls),
        with_thousands_separators(item.failed),
        with_thousands_separators(item.discarded),
        with_thousands_separators(item.over_budget),
        with_thousands_separators(item.fallbacks),
        with_thousands_separators(item.tokens_in),
        with_thousands_separators(item.tokens_cached),
        with_thousands_separators(item.tokens_cache_written),
        with_thousands_separators(item.tokens_out),
        with_thousands_separators(item.tokens_reasoning),
        latency_cell(item.latency_ms.mean),
        latency_cell(item.latency_ms.p50),
        latency_cell(item.latency_ms.p99),
        cost_cell(item.cost, item.unpriced_calls > 0),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;
    use chrono::NaiveDate;
    use parlor_gateway::usage::LatencyMs;

    fn item(model: &str, calls: u64) -> DayUsage {
        DayUsage {
            day: NaiveDate::from_ymd_opt(2026, 5, 1).unwrap(),
            world: "friends".to_owned(),
            model: model.to_owned(),
            calls,
            replies: calls,
            tokens_in: 1_234_567,
            tokens_out: 12,
            tokens_cached: 0,
            tokens_cache_written: 0,
            tokens_reasoning: 0,
            fallbacks: 0,
            failed: 2,
            failures: BTreeMap::from([("timeout".to_owned(), 2)]),
            latency_ms: LatencyMs {
                mean: Some(410),
                p50: Some(380),
                p99: None,
            },
            cost: 0.0,
            unpriced_calls: calls,
            discarded: 0,
            over_budget: 0,
        }
    }

    #[test]
    fn a_table_is_aligned_and_names_what_failed() {
        let report = UsageReport {
            currency: None,
            server_budget: None,
            items: vec![item("gemini:gemini-3-flash", 1_000), item("ollama:x", 7)],
            budgets: vec![Budget {
                world: "friends".to_owned(),
                day: NaiveDate::from_ymd_opt(2026, 5, 1).unwrap(),
                calls: Share {
                    spent: 1_007,
                    max: Some(2_000),
                    left: Some(993),
                },
                tokens: Share {
                    spent: 9,
                    max: None,
                    left: None,
                },
                own_life_calls: None,
            }],
            crisis_help: [3, 1_000]
                .map(|times| CrisisHelpShown {
                    day: NaiveDate::from_ymd_opt(2026, 5, 1).unwrap(),
                    world: "friends".to_owned(),
                    times,
                })
                .into(),
            latest_failures: Vec::new(),
            hides_worlds: false,
        };
        let lines = report_lines(&report, Terminal { has_colours: false }, false);
        let expected = [
            "day         world    model                  calls  failed  fallback         in  out    mean     p50  p99",
            "2026-05-01  friends  gemini:gemini-3-flash  1,000       2         0  1,234,567   12  410 ms  380 ms    -",
            "2026-05-01  friends  ollama:x                   7       2         0  1,234,567   12  410 ms  380 ms    -",
            "failed: 2026-05-01 friends gemini:gemini-3-flash: timeout 2",
            "failed: 2026-05-01 friends ollama:x: timeout 2",
            "crisis help shown in friends in these days: 1,003",
            "budget of friends today (UTC): calls 1,007 of 2,000 spent, 993 left, tokens 9 spent, no limit",
        ];
        assert_eq!(lines, expected);
    }

    #[test]
    fn thousands_are_separated_by_commas() {
        let shown = [0, 999, 1_000, 1_234_567].map(with_thousands_separators);
        assert_eq!(shown, ["0", "999", "1,000", "1,234,567"]);
    }
}
