//! Drafts a world, or a mystery that is proved to be solvable, from a sentence or a story.
//!
//! ```text
//! brief ──▶ plan (from the seed) ──────────────────────┐
//!   │                                                  ▼
//!   └──▶ part ──▶ form ──▶ model ──▶ fields ──▶ draft ──▶ text ──▶ check and proof
//!         ▲                            │ or plain fallbacks
//!         └────────────────────────────┘
//! ```
//!
//! Code decides everything that must be right: who knows what, who did it, and which clue opens which secret. The model
//! fills in a few short fields for each part. Its words only ever become quoted prose in the file, so no reply can name a
//! file or an address, or break the case. The model is not told the culprit until the last part.

mod brief;
mod casting;
mod device;
mod draft;
mod field;
mod filling;
mod form;
mod forms;
mod language;
mod part;
mod phrasebook;
mod plan;
mod status;
mod story;
mod text;

pub use brief::{DraftBrief, SOURCE_BYTES_MAX};
pub use draft::DraftedWorld;
pub use filling::{CONTEXT_TOKENS_MAX, DraftFiller};
pub use part::DraftPart;
