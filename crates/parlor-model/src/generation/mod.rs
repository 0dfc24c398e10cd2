//! What is asked of a language model besides a prompt, and what comes back.

pub mod client;
pub(crate) mod sampling;
pub(crate) mod token_count;
pub(crate) mod token_price;
pub mod tokens;
pub(crate) mod utterance;
