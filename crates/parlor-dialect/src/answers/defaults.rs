//! What an English-speaking world says where its author has written no answer.

/// The subjects that a script offers, each with the question whose answers it needs.
const SUBJECTS: [(&str, &str); 7] = [
    ("work", "my work"),
    ("likes", "what I like"),
    ("family", "my family"),
    ("home", "where I live"),
    ("friends", "my friends"),
    ("who", "who I am"),
    ("how-are-you", "how I am"),
];
const SUBJECTS_OFFERED: usize = 2;

/// The answer to `not-sure`, in a world of any language.
pub(super) const NOT_SURE: &str = "I'm not sure any more. Will you tell me again?";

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

/// The answer to `scripted`. It offers only subjects on which the speaker `has` an answer.
pub(super) fn script_notice(has: impl Fn(&str) -> bool) -> String {
    let known = SUBJECTS.into_iter().filter(|(question, _)| has(question));
    let offered: Vec<_> = known
        .take(SUBJECTS_OFFERED)
        .map(|(_, words)| words)
        .collect();
    let notice = "Right now I only have a script, so I miss a lot. If something is wrong, please tell a real person.";
    match offered.is_empty() {
        true => notice.to_owned(),
        false => format!("{notice} You can ask me about {}.", offered.join(", or ")),
    }
}
