//! Text generators for characters.
//!
//! - [`grammar`]: lines from a Tracery grammar that responds to what was said;
//! - [`gibberish`]: pronounceable nonsense;
//! - [`markov`]: a Markov chain of words, trained on text;
//! - [`template`]: opinions by stance and mood;
//! - [`replay`]: replies taken from a chat; [`parlor_import`] reads messenger exports;
//! - `answers`: what a world's file answers to a person's questions, in front of each scripted dialect;
//! - `voice`: a language model ([`parlor_llm`]) with its fallback;
//! - [`registry`]: the kinds of dialect, and a world's dialects by name.
//!
//! # Adding a dialect
//! 1. A module with a type that implements [`parlor_services::dialect::Dialect`]. A scripted dialect gets its
//!    randomness only from [`parlor_world::Prompt::dice`], so a redelivered event produces the same line.
//! 2. A row in [`registry::vocabulary`] with a function that validates its rules.
//! 3. An arm in [`registry::build`].
//!
//! # What to notice
//! - Heard text is data. It enters a line through provided symbols and is never parsed.
//! - Nothing here knows about worlds: a grammar gets names only from the prompt and the cast.
//! - Every line passes through [`parlor_model::text::tidy`], whichever dialect produced it.

mod answers;
pub mod gibberish;
pub mod grammar;
pub mod markov;
mod phrases;
pub mod registry;
pub mod replay;
mod scripted;
pub mod template;
mod voice;
