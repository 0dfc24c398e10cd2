//! How a suspect in a mystery answers a line that gets no new fact from them.

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReactionKind {
    /// A note is put to a suspect who has told it themselves.
    OwnNote,
    /// The note is their own lie, and the player hasn't heard the truth.
    StandingLie,
    /// The note is their own lie, and the player has heard the truth.
    ExposedLie,
    /// They have witnessed what somebody else has told the player.
    Witnessed,
    /// The note is about them, but they haven't witnessed it.
    AboutMe,
    /// They know nothing about the note at first hand.
    News,
    /// One of their secrets needs the note, and something else besides.
    NotEnough,
    /// Two notes are put to them that open no secret together.
    NoContradiction,
    /// Two notes are put to them that another suspect has to explain.
    ForAnother,
    /// They have told everything that they may tell on the subject.
    NothingNew,
    Accused,
    /// The player accuses another suspect in front of them.
    OtherAccused,
    Praised,
}

impl ReactionKind {
    /// The key under `[answers]` with which an author replaces [`Self::defaults`].
    pub fn key(self) -> &'static str {
        match self {
            Self::OwnNote => "note-own",
            Self::StandingLie => "note-lie",
            Self::ExposedLie => "note-exposed",
            Self::Witnessed => "note-witnessed",
            Self::AboutMe => "note-about-me",
            Self::News => "note-news",
            Self::NotEnough => "note-not-enough",
            Self::NoContradiction => "notes-unrelated",
            Self::ForAnother => "notes-for-another",
            Self::NothingNew => "nothing-new",
            Self::Accused => "accused",
            Self::OtherAccused => "other-accused",
            Self::Praised => "praise",
        }
    }

    /// What a script says in a world that has no answers of its own for it. None of them confirms or denies anything
    /// that the author has left open.
    pub fn defaults(self) -> &'static [&'static str] {
        match self {
            Self::OwnNote => &[
                "I told you that myself, and I have nothing to add.",
                "Yes, you have that from me. It still stands.",
                "That is what I told you, and you have written it down correctly.",
            ],
            // These must sound like the answers above, or they would give the lie away.
            Self::StandingLie => Self::OwnNote.defaults(),
            Self::ExposedLie => &[
                "I did say that, and it wasn't true. You know the truth now.",
                "You know that was a lie. You may cross it out.",
                "I shouldn't have told you that. You have the true story since.",
            ],
            Self::Witnessed => &[
                "You have heard that already, and I can only confirm it.",
                "I would have told you the same, and I have nothing to add.",
                "Yes, that is how I know it too.",
                "You were told rightly. I know no more of it than that.",
            ],
            Self::AboutMe => &[
                "So that is what is said about me. It doesn't make me guilty.",
                "I see that my name is in your notes. Make of that what you will.",
                "That concerns me, I grant you, but it proves nothing.",
            ],
            Self::News => &[
                "I can't vouch for that myself. Try it on somebody whom it concerns.",
                "I know nothing of that at first hand, so I can't add to it.",
                "That may well be so, but it isn't something that I saw.",
                "I have only other people's word for that. It may mean more to one of them.",
                "I can neither confirm that nor deny it.",
            ],
            Self::NotEnough => &[
                "That alone proves nothing. You would need more than that.",
                "And what if it is so? That by itself won't make me talk.",
                "You may be on to something, but that isn't enough.",
            ],
            Self::NoContradiction => &[
                "I see nothing in those two that I have to explain.",
                "You may lay those side by side, but I don't see where it gets you.",
                "And what is supposed to follow from those two?",
            ],
            Self::ForAnother => &[
                "No, those two don't fit together. But I am not the one who can tell you why.",
                "You have something there. Ask yourself who else has to explain it.",
                "One of those must be wrong, I agree. Try them on somebody else.",
            ],
            Self::NothingNew => &[
                "I've told you all I know of that.",
                "I have nothing to add to what is in your notes.",
                "You have heard everything that I can tell you about that.",
            ],
            Self::Accused => &[
                "That is a grave charge. If you mean it, make it formally.",
                "You accuse me? Then do it properly, and be sure of your evidence.",
                "Say that for the record, if you think that you can prove it.",
            ],
            Self::OtherAccused => &[
                "That is a grave thing to say of anybody. If you are sure, make the accusation.",
                "If you can prove that, make the charge formally.",
                "It isn't me that you must convince. Make your accusation, if you are certain.",
            ],
            Self::Praised => &[
                "That is kind of you.",
                "Thank you. It is good to hear that, today of all days.",
                "You are kinder than I expected.",
            ],
        }
    }

    /// What a language model is told to do.
    pub fn instruction(self) -> &'static str {
        match self {
            Self::OwnNote | Self::StandingLie => {
                "You have told them this yourself. Say briefly that you stand by it, and don't tell it again."
            }
            Self::ExposedLie => {
                "They quote a lie of yours, and they know the truth. Admit briefly that it was a lie."
            }
            Self::Witnessed => {
                "They have heard this from somebody else already. Confirm it briefly, and don't tell it again."
            }
            Self::AboutMe => {
                "They put something to you that is said about you. React briefly, and make nothing up."
            }
            Self::News => {
                "You know nothing of this at first hand. Say so briefly, and make nothing up."
            }
            Self::NotEnough => {
                "This makes you uneasy. Say briefly that it proves nothing by itself, and make nothing up."
            }
            Self::NoContradiction => {
                "They put two notes to you. Say briefly that you see nothing to explain, and make nothing up."
            }
            Self::ForAnother => {
                "Agree briefly that their two notes don't fit together, and say that somebody else must explain it. Name nobody."
            }
            Self::NothingNew => {
                "They have already heard all that you know of this. Say so briefly, and don't tell it again."
            }
            Self::Accused => {
                "They accuse you. Don't confess. Tell them to make the charge formally if they mean it."
            }
            Self::OtherAccused => {
                "They accuse somebody else. Don't judge it. Tell them to make the charge formally if they are sure."
            }
            Self::Praised => "They are being kind to you. Thank them briefly.",
        }
    }
}
