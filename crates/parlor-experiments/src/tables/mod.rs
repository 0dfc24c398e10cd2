//! The results as tables, with one observation per row and one variable per column. Tables are joined on the run
//! number.

mod columns;
mod rows;

use crate::comparison::Comparison;
use crate::file::Measure;
use crate::outcome::FinishedRun;
use crate::plan::{Study, text_of};
use crate::statistics::MeanEstimate;
use serde_json::Value;

/// A table of the results.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Table {
    /// One row per run: its settings and totals.
    Runs,
    /// One row per tracked post: its final outcome.
    Posts,
    /// One row per post and measurement: how far it had spread.
    Spread,
    /// One row per post, measurement and depth: the number of accounts at that depth.
    Levels,
    /// One row per account.
    Accounts,
    /// One row per event on a tracked post, and per new follow.
    Events,
    /// One row per group and topic: what its members were shown.
    Diet,
    /// One row per measurement and group: its opinions.
    Opinions,
    /// One row per action of a language model or a person.
    Decisions,
    /// One row per answer to a survey question.
    Answers,
    /// One row per condition and measure: its mean over the repetitions, with an interval.
    Summary,
    /// One row per pair of conditions and measure: their difference, paired by repetition.
    Differences,
}

/// The data type of a column.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum ColumnType {
    Whole,
    Real,
    Text,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Column {
    pub name: String,
    pub column_type: ColumnType,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Cell<'a> {
    Empty,
    Whole(i64),
    Real(f64),
    Text(&'a str),
}

/// A callback that receives one row at a time.
pub type RowSink<'t, E> = dyn FnMut(&[Cell<'_>]) -> Result<(), E> + 't;

impl Table {
    pub const ALL: [Self; 12] = [
        Self::Runs,
        Self::Posts,
        Self::Spread,
        Self::Levels,
        Self::Accounts,
        Self::Events,
        Self::Diet,
        Self::Opinions,
        Self::Decisions,
        Self::Answers,
        Self::Summary,
        Self::Differences,
    ];

    /// The name of the table's file.
    pub fn name(self) -> &'static str {
        match self {
            Self::Runs => "runs",
            Self::Posts => "posts",
            Self::Spread => "spread",
            Self::Levels => "levels",
            Self::Accounts => "accounts",
            Self::Events => "events",
            Self::Diet => "diet",
            Self::Opinions => "opinions",
            Self::Decisions => "decisions",
            Self::Answers => "answers",
            Self::Summary => "summary",
            Self::Differences => "differences",
        }
    }

    /// The table's columns. Tables with settings get one column per swept setting, named by its path.
    pub fn columns(self, study: &Study) -> Vec<Column> {
        let mut all_columns: Vec<Column> = columns::leading(self)
            .split(',')
            .map(fixed_column)
            .collect();
        if let Some(trailing) = columns::after_settings(self) {
            for (index, path) in study.swept.iter().enumerate() {
                all_columns.push(Column {
                    name: path.clone(),
                    column_type: swept_setting_type(study, index),
                });
            }
            all_columns.extend(trailing.iter().copied().map(fixed_column));
        }
        all_columns
    }

    /// The tables that apply to a study.
    pub fn all_of(study: &Study) -> impl Iterator<Item = Self> {
        Self::ALL.into_iter().filter(|table| match table {
            Self::Opinions => study.plans().any(|plan| plan.behaviour.opinion.is_some()),
            Self::Decisions => study.plans().any(|plan| plan.has_thinkers()),
            Self::Answers => study.plans().any(|plan| !plan.surveys.is_empty()),
            Self::Differences => study.conditions.len() > 1,
            _ => true,
        })
    }

    /// Passes a run's rows to `emit_row`, in order.
    pub fn rows<E>(self, run: &FinishedRun<'_>, emit_row: &mut RowSink<'_, E>) -> Result<(), E> {
        match self {
            Self::Runs => run.total(emit_row),
            Self::Posts => run.posts(emit_row),
            Self::Spread => run.spread(emit_row),
            Self::Levels => run.levels(emit_row),
            Self::Accounts => run.accounts(emit_row),
            Self::Events => run.events(emit_row),
            Self::Diet => run.diet(emit_row),
            Self::Opinions => run.opinions(emit_row),
            Self::Decisions => run.decisions(emit_row),
            Self::Answers => run.answers(emit_row),
            Self::Summary | Self::Differences => Ok(()),
        }
    }

    /// Passes the rows that summarise all runs to `emit_row`, in order.
    pub fn closing_rows<E>(
        self,
        study: &Study,
        comparison: &Comparison,
        emit_row: &mut RowSink<'_, E>,
    ) -> Result<(), E> {
        if self == Self::Summary {
            for (condition, measure, estimate) in comparison.means() {
                let mut row = vec![whole(condition + 1)];
                row.extend(figures(measure, &estimate));
                with_settings(study, condition, &row, &[], emit_row)?;
            }
        } else if self == Self::Differences {
            for difference in comparison.differences(study) {
                let mut row = vec![
                    whole(difference.condition + 1),
                    whole(difference.against + 1),
                ];
                row.extend(figures(difference.measure, &difference.estimate));
                row.push(real(difference.estimate.p()));
                with_settings(study, difference.condition, &row, &[], emit_row)?;
            }
        }
        Ok(())
    }
}

/// The cells from `about` to `high`, which the summary and the differences have in common.
fn figures<'a>(measure: &'a Measure, estimate: &MeanEstimate) -> [Cell<'a>; 7] {
    let (low, high) = estimate.interval.unzip();
    [
        Cell::Text(&measure.about),
        Cell::Text(&measure.name),
        whole(estimate.n),
        Cell::Real(estimate.mean),
        real(estimate.sd),
        real(low),
        real(high),
    ]
}

/// Emits a row made of `before`, the condition's settings, and `after`.
fn with_settings<E>(
    study: &Study,
    condition: usize,
    before: &[Cell<'_>],
    after: &[Cell<'_>],
    emit_row: &mut RowSink<'_, E>,
) -> Result<(), E> {
    let values = &study.conditions[condition].values;
    let texts: Vec<String> = values.iter().map(text_of).collect();
    let settings =
        values
            .iter()
            .enumerate()
            .map(|(index, value)| match swept_setting_type(study, index) {
                ColumnType::Whole => whole(value.as_i64().unwrap_or_default()),
                ColumnType::Real => Cell::Real(value.as_f64().unwrap_or_default()),
                ColumnType::Text => Cell::Text(&texts[index]),
            });
    emit_row(&[before, &settings.collect::<Vec<_>>(), after].concat())
}

/// The narrowest type that fits all values of a swept setting.
fn swept_setting_type(study: &Study, index: usize) -> ColumnType {
    let mut values = study
        .conditions
        .iter()
        .map(|condition| &condition.values[index]);
    if values.clone().all(Value::is_i64) {
        ColumnType::Whole
    } else if values.all(Value::is_number) {
        ColumnType::Real
    } else {
        ColumnType::Text
    }
}

/// A column that is the same in every study.
fn fixed_column(name: &str) -> Column {
    Column {
        name: name.to_owned(),
        column_type: columns::type_of_column(name),
    }
}

fn whole(number: impl TryInto<i64>) -> Cell<'static> {
    Cell::Whole(number.try_into().unwrap_or(i64::MAX))
}

fn real(number: Option<f64>) -> Cell<'static> {
    number.map_or(Cell::Empty, Cell::Real)
}

fn seconds(at_ms: u64) -> Cell<'static> {
    Cell::Real(at_ms as f64 / 1_000.0)
}

fn hours(at_ms: u64) -> Cell<'static> {
    Cell::Real(at_ms as f64 / 1_000.0 / 3_600.0)
}
