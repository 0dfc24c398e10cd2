//! The start of a row or a sentence in an answer, and what it can turn out to be.

/// What a text turns out to begin with.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Beginning {
    /// This may be a label. The next character may decide.
    Unclear,
    /// This is a label. The next word may decide what it introduces.
    Labelled,
    /// Ordinary text of the answer.
    Text,
    /// The speaker's own label, with its length in bytes.
    OwnTurn(usize),
    OthersTurn,
    /// An imitation of Parlor's note.
    Note,
    /// An imitation of one of Parlor's marks, with its length in bytes.
    Mark(usize),
}

/// The start of a row, or of a sentence in it.
pub(super) struct Start<'t> {
    pub(super) text: &'t str,
    /// The last row before it that is not blank; `None` in the middle of a row.
    pub(super) above: Option<&'t str>,
    /// No more text will be added.
    pub(super) is_whole: bool,
}
