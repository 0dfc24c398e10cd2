//! A world's settings for visitors: its stage, its faces, its answers, and what they may do without an account.

use super::answers::ScriptedAnswers;
use parlor_cards::Media;
use parlor_model::text::name::Slug;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

#[derive(Debug, Clone, Default)]
pub struct Visiting {
    /// The stage that its file names; `None`: the one that fits its mechanics.
    pub stage: Option<WorldStage>,
    /// Whether people may send their first lines without an account.
    pub admits_guests: bool,
    /// Pictures of the cast, by slug.
    pub faces: Arc<BTreeMap<Slug, Face>>,
    /// What characters answer a person when no language model speaks for them.
    pub answers: Arc<ScriptedAnswers>,
}

/// How the page draws a world.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(rename = "Stage")]
pub enum WorldStage {
    /// Everybody sits around a table.
    Table,
    /// Places, and the paths between them.
    Map,
    /// The home of somebody's companions.
    Nest,
    /// A street of posts.
    Street,
    /// A wall of portraits.
    Wall,
    /// The suspects of a mystery, and the player's notebook.
    Case,
}

/// What happens while somebody is watching a world in which nobody talks.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum WhenWatched {
    /// A conversation starts without a language model.
    #[default]
    Scripted,
    /// A conversation starts as it would on request, with a language model if there is one.
    Model,
    /// Nothing starts; the last conversation is shown again.
    Replay,
}

/// The picture of a character in a world file. Unlike a card's picture, it may be an SVG.
#[derive(Clone, PartialEq, Eq)]
pub struct Face {
    /// For example `image/svg+xml`.
    pub media_type: &'static str,
    pub bytes: Vec<u8>,
}

impl Face {
    /// The accepted file extensions; if several files exist, the first wins.
    pub const EXTENSIONS: [&str; 4] = ["svg", "png", "jpg", "webp"];
    /// The largest file, in bytes.
    pub const BYTES_MAX: usize = 1 << 20;

    /// Reads a picture from a file's bytes.
    ///
    /// # Errors
    /// The reason it was rejected, worded to complete the sentence "the file ..".
    pub fn new(bytes: Vec<u8>) -> Result<Self, String> {
        if bytes.len() > Self::BYTES_MAX {
            return Err(format!("has more than {} MiB", Self::BYTES_MAX >> 20));
        }
        let media_type = match Media::of(&bytes) {
            Some(media) => media.check_sides(&bytes).map(|()| media.as_str())?,
            None if std::str::from_utf8(&bytes).is_ok_and(|text| text.contains("<svg")) => {
                "image/svg+xml"
            }
            None => return Err("is not an SVG, PNG, JPEG or WebP".to_owned()),
        };
        Ok(Self { media_type, bytes })
    }
}

impl fmt::Debug for Face {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} of {} bytes", self.media_type, self.bytes.len())
    }
}
