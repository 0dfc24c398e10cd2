//! What is asked for when a language model drafts a world, and how the draft is getting on.

use parlor_model::Slug;
use serde::{Deserialize, Serialize};

/// What somebody wants to have drafted. Whatever is `None` follows from the text, or is drawn.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DraftOptions {
    /// A sentence or a story.
    pub source: String,
    pub is_mystery: bool,
    pub characters: Option<usize>,
    /// A language's name or tag.
    pub language: Option<String>,
    pub hides_solution: bool,
    pub seed: Option<u64>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
pub struct DraftCost {
    pub calls: u64,
    /// The tokens that were read and written, together.
    pub tokens: u64,
    /// In the currency of the server's prices; `None` if the model has no price.
    pub money: Option<f64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DraftState {
    Running,
    /// It can be continued.
    Stopped,
    /// The world's file is written.
    Done,
}

#[derive(Debug, Clone, PartialEq)]
pub struct DraftStatus {
    pub name: Slug,
    /// `None` until it is drafted.
    pub title: Option<String>,
    pub is_mystery: bool,
    pub hides_solution: bool,
    pub characters: usize,
    /// The language's English name.
    pub language: String,
    pub seed: u64,
    pub state: DraftState,
    pub stopped_because: Option<String>,
    /// Says why a running draft is waiting for its model's provider, if it is.
    pub waiting: Option<String>,
    /// Says how the draft departs from its author's idea, if it does.
    pub notice: Option<&'static str>,
    pub parts: Vec<DraftPartStatus>,
    /// What the parts that are not done will cost; `None` without a model.
    pub expected: Option<DraftCost>,
    pub spent: DraftCost,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DraftPartStatus {
    pub name: String,
    /// What it holds, in a few words.
    pub about: String,
    pub is_done: bool,
    pub is_locked: bool,
    /// The locked part because of which it can't be redone: itself, or one that builds on it.
    pub kept_by: Option<String>,
    /// True if its fields are withheld, because they would spoil the mystery.
    pub is_hidden: bool,
    /// Keys and values.
    pub fields: Vec<(String, String)>,
    /// The keys of the fields that have a plain fallback in place of the model's words.
    pub fallbacks: Vec<String>,
    /// The keys of the fields that have their earlier value, because redoing them gave nothing usable.
    pub kept: Vec<String>,
}
