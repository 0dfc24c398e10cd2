//! From a prompt to a clean line: what a model is asked, what becomes of its reply.

mod actions;
mod answers;
mod callers;
mod card;
mod dialect;
mod life;
mod prompt;
