//! What an English-speaking world says where its author has written no answer.

/// The answer to `not-sure`, in a world of any language.
pub(super) const NOT_SURE: &str = "If you have told me, I'm afraid I didn't understand it.";

/// The answer to `take-care`.
pub(super) const TAKE_CARE: &str = "Please take good care. Thanks for talking.";

/// The answers to a statement that was understood; empty for any other question.
pub(super) fn noted(question: &str) -> &'static [&'static str] {
    match question {
        "noted" => &["Thanks for telling me.", "That's nice to know."],
        "noted-home" => &[
            "Thanks for telling me. How is it there?",
            "That's nice to know. Is it far?",
        ],
        "noted-work" => &[
            "Thanks for telling me. Do you enjoy it?",
            "That sounds like a full day.",
        ],
        "noted-pet" => &[
            "Oh, how nice. That must be good company.",
            "I hope you two have a lot of fun.",
        ],
        "noted-like" => &["You have good taste.", "I can understand that."],
        _ => &[],
    }
}
