//! Why a file is not a card.

/// Why a card could not be read or written.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CardError {
    /// Neither JSON nor a picture nor a zip archive.
    #[error(
        "this is no character card: it is neither JSON, nor a PNG picture, nor a CHARX archive"
    )]
    Unknown,
    /// A different kind of file; the string says which.
    #[error("this is no character, but {0}")]
    NoCharacter(String),
    /// A list of several characters, where one was expected.
    #[error(
        "this is a list of {0} characters: 'parlor card import' takes all of them, everything else wants one"
    )]
    Several(usize),
    /// The file is not a lorebook.
    #[error("this is no lorebook: it has no list of 'entries'")]
    NoLorebook,
    /// A limit in [`super::limits`] was exceeded.
    #[error("{what} is too large: at most {} are read", size(*max))]
    TooLarge {
        /// What is too large.
        what: &'static str,
        /// The limit, in bytes.
        max: usize,
    },
    /// A picture that can't be read.
    #[error("the PNG picture is damaged: {0}")]
    Png(String),
    /// A picture without a card in it.
    #[error("the PNG picture holds no character card: it has no text 'chara' or 'ccv3'")]
    PngWithoutCard,
    /// The data under the picture's card keyword is not a valid card.
    #[error("the card in the PNG picture can't be read: {0}")]
    PngCard(String),
    /// An archive that can't be read.
    #[error("the CHARX archive can't be read: {0}")]
    Charx(String),
    /// JSON that is malformed or is not a card.
    #[error("the card's JSON can't be read: {0}")]
    Json(String),
    /// A character in invalid YAML.
    #[error("the character's YAML can't be read: {0}")]
    Yaml(String),
    /// There is no name.
    #[error("the card has no name: it needs a text 'name' that is not empty")]
    NoName,
}

/// Formats `bytes` as a human-readable size.
fn size(bytes: usize) -> String {
    if bytes >= 1 << 20 {
        format!("{} MiB", bytes >> 20)
    } else {
        format!("{} KiB", bytes >> 10)
    }
}
