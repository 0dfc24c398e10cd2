//! A prompt as people inspect it: its text, sorted by where each part comes from.

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum PromptPartKind {
    /// Who talks to whom, and the card's own instructions.
    Instructions,
    /// The description, with the lore that is always there.
    Character,
    /// People's descriptions of themselves.
    Personas,
    /// What everybody knows of the other characters in a room.
    Company,
    Scenario,
    Examples,
    /// The summary and the recalled lines of talks with people.
    Memories,
    /// The summary of the talk's earlier lines.
    Story,
    Conversation,
    Lore,
    /// Recalled lines of the characters' own conversations.
    Recollections,
    /// Facts, secrets, and what has happened in the talk.
    Facts,
    AuthorsNote,
    /// The date, the mood, and what is asked for.
    Situation,
    /// The card's closing instructions.
    Reminder,
}

impl PromptPartKind {
    pub fn name(self) -> &'static str {
        match self {
            Self::Instructions => "Instructions",
            Self::Character => "Character",
            Self::Personas => "Persona",
            Self::Company => "The other characters",
            Self::Scenario => "Scenario",
            Self::Examples => "Example dialogue",
            Self::Memories => "Memories",
            Self::Story => "The story so far",
            Self::Conversation => "Conversation",
            Self::Lore => "Lorebook",
            Self::Recollections => "Memories of the world",
            Self::Facts => "Facts and secrets",
            Self::AuthorsNote => "Author's note",
            Self::Situation => "Date, mood and task",
            Self::Reminder => "Closing instructions",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PromptPart {
    pub kind: PromptPartKind,
    pub text: String,
    /// An estimate.
    pub tokens: usize,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PromptOutline {
    /// Each kind at most once, in the order of the kinds.
    pub parts: Vec<PromptPart>,
    /// The estimate for the whole prompt, including what a provider adds around each turn.
    pub tokens: usize,
    pub tokens_max: usize,
    /// The kinds of which something didn't fit.
    pub shortened: Vec<PromptPartKind>,
}
