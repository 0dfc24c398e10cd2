//! Why a file is not a card.

use parlor_model::files::json_extent::JsonExcess;
use parlor_model::text::{byte_size, with_thousands_separators};

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CardError {
    #[error(
        "this is not a character card: it is neither JSON, nor a PNG picture, nor a CHARX archive"
    )]
    Unknown,
    /// A different kind of file; the string says which.
    #[error("this is not a character, but {0}")]
    NoCharacter(String),
    #[error(
        "this is a list of {0} characters: 'parlor card import' imports all of them, other commands need a single one"
    )]
    Several(usize),
    #[error("this is not a lorebook: it has no list of 'entries'")]
    NoLorebook,
    /// A limit in [`super::limits`] was exceeded.
    #[error("{what} is too large: at most {} are read; remove pictures or lorebook entries from the card", byte_size(*max))]
    TooLarge {
        what: &'static str,
        /// The limit, in bytes.
        max: usize,
    },
    /// An edited text is too long. `label` is its name in an editor.
    #[error("the {label} can have at most {max}: shorten that text, or move a part of it into the lorebook", max = byte_size(*bytes_max))]
    TextTooLong {
        label: &'static str,
        bytes_max: usize,
    },
    #[error("a card can have at most {} {what}: remove some", with_thousands_separators(*max))]
    TooMany { what: &'static str, max: usize },
    #[error(
        "the file can't be read, because {0}: remove what isn't needed, such as lorebook entries after the first 2,000"
    )]
    TooComplex(#[from] JsonExcess),
    #[error(
        "the card unpacks to more than {}, which is the limit for an upload of its size: export it as JSON or as an ordinary PNG",
        byte_size(*.0)
    )]
    TooCompressed(usize),
    #[error("the PNG picture is damaged: {0}")]
    Png(String),
    #[error("the PNG picture holds no character card: it has no text 'chara' or 'ccv3'")]
    PngWithoutCard,
    /// The data under the picture's card keyword is not a valid card.
    #[error("the card in the PNG picture can't be read: {0}")]
    PngCard(String),
    #[error("the CHARX archive can't be read: {0}")]
    Charx(String),
    /// JSON that is malformed or is not a card.
    #[error("the card's JSON can't be read: {0}")]
    Json(String),
    #[error("the character's YAML can't be read: {0}")]
    Yaml(String),
    #[error("the card has no name: it needs a text 'name' that is not empty")]
    NoName,
}
