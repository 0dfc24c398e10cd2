//! Experiments with a simulated crowd. A file describes the population, who follows whom, what is posted and which
//! interventions are made; a run reports how far each post spread. Accounts read and react by the same rules as the
//! bots of a live world ([`parlor_engine::settings::feed`]).
//!
//! ```text
//! file ──▶ load ──▶ Study { conditions } ──▶ Experiment::run(seed) ──▶ RunOutcome ──▶ tables
//!                                                 │      ▲                  └──▶ Comparison ──▶ report
//!                                       questions ▼      │ answers
//!                                               Respondents
//! ```
//!
//! Everything is a pure function of its arguments: the same file, seed and answers give the same results. Language
//! models and people are outside, behind [`questions::Respondents`].

mod build;
mod cascade;
mod check;
mod comparison;
mod crowd;
mod file;
mod graph;
mod idle_settings;
pub mod inputs;
mod largest;
mod measures;
mod missing;
mod named_files;
mod outcome;
mod parse;
mod plan;
mod population;
pub mod questions;
mod reply_tally;
pub mod report;
mod run;
mod span;
mod statistics;
mod sweep;
pub mod tables;
mod timeline;
mod words;

pub use cascade::Sharer;
pub use check::{load, schema};
pub use comparison::Comparison;
pub use missing::ConditionReplies;
pub use outcome::{CrowdEvent, CrowdEventKind, FinishedRun, RunOutcome, SurveyAnswer};
pub use plan::{Experiment, Study};
pub use reply_tally::ReplyTally;
pub use span::millis;
pub use statistics::MeanEstimate;
