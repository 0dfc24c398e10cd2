//! How the engine, the dialects and the readers of cards describe their parts of a world file to its checker.

use super::{DialectKind, DialectSpec, World};
use parlor_cards::{Card, CardError, Lorebook};

/// The parts of the file format that other crates define: the engine's mechanics, the kinds of
/// dialect that this program has, and the readers of cards. The binary puts them together.
#[derive(Debug, Clone, Default)]
pub struct Vocabulary {
    /// Tables allowed under `[mechanics]`.
    pub mechanics: Vec<MechanicEntry>,
    /// Values allowed for `[dialects.*] kind`.
    pub dialects: Vec<DialectEntry>,
    /// The readers of the files that `card` and `lorebooks` name.
    pub cards: CardReaders,
}

/// The kind of dialect that a setting requires.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DialectRequirement {
    Any,
    /// Anything but a language model: it must answer immediately.
    Script,
    /// A language model: it is asked for more than words.
    Model,
}

/// A mechanic, as far as the file format is concerned.
#[derive(Debug, Clone, Copy)]
pub struct MechanicEntry {
    /// The table's name under `[mechanics]`.
    pub name: &'static str,
    /// JSON Schema of its settings.
    pub schema: fn() -> serde_json::Value,
    /// Characters (slugs) that its settings name, each with its key: they must be in the cast.
    pub characters: fn(&serde_json::Value) -> Vec<(&'static str, String)>,
    /// Dialects that its settings name, each with its key and what it must be.
    pub dialects: fn(&serde_json::Value) -> Vec<(&'static str, String, DialectRequirement)>,
    /// The mistakes in its settings that only the whole world shows. It is asked if the file has no others.
    pub problems: fn(&World) -> Vec<SettingsProblem>,
    /// True if it needs places, and a home for every character.
    pub needs_places: bool,
    /// True if it creates its own cast, so that the file need not have one.
    pub brings_cast: bool,
    /// True if what it creates belongs to a person, so the world must require signing in.
    pub needs_sessions: bool,
}

/// A mistake in a mechanic's settings.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SettingsProblem {
    /// Where it is: a JSON pointer into the mechanic's table.
    pub pointer: String,
    pub message: String,
    /// How to fix it.
    pub help: String,
}

/// A kind of dialect, as far as the file format is concerned.
#[derive(Debug, Clone, Copy)]
pub struct DialectEntry {
    pub kind: DialectKind,
    /// Returns the problems of a dialect's file or rules, one sentence each.
    pub check: fn(&DialectSpec) -> Vec<String>,
}

/// Readers of cards and lorebooks. The default reads only cards in JSON; `parlor-import` has
/// readers for all formats.
#[derive(Debug, Clone, Copy)]
pub struct CardReaders {
    pub card: fn(&[u8]) -> Result<Card, CardError>,
    pub lorebook: fn(&[u8]) -> Result<Lorebook, CardError>,
}

impl Default for CardReaders {
    fn default() -> Self {
        Self {
            card: Card::from_json,
            lorebook: |_| Err(CardError::NoLorebook),
        }
    }
}
