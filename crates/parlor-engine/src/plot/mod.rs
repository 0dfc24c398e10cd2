//! The rules of facts and actions, as pure functions.
//!
//! ```text
//! facts, each listener's case ─▶ mind ─▶ what the line asks for ─▶ prompt ─▶ words ─▶ outcome, stored with the line
//!               ▲                                                                        │
//!               └────────────────────────────────────────────────────────────────────────┘
//! ```
//!
//! What is told in a talk counts only for the people who heard it, so each has a [`PlayerCase`] of their own.

mod accusing;
mod acting;
mod asking;
mod case;
mod confiding;
mod leaks;
mod mind;
mod mystery;
mod names;
mod outcome;
mod proof;
mod request;
mod turn;

pub use self::asking::retold_in;
pub use self::case::{FactHearing, PlayerCase};
pub use self::leaks::leaked_secrets;
pub use self::mind::{FactMind, PlotListener};
pub use self::mystery::{LineAccusation, OpenTopics};
pub use self::outcome::{PromptedFacts, TellingScene};
pub use self::proof::{CaseFlaw, CaseProof, CaseSolution, SleuthMove, SolutionStep};
pub use self::turn::PlotTurn;
