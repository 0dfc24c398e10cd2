//! A character's life in the prompt, so that a model tells of the same life as the script.

use crate::prompt::authored;
use crate::tokens::estimate;
use parlor_world::Prompt;

pub(super) const BRIEF_HEADING: &str =
    "Your life. Keep to these facts, and mention them only where they fit:";
const LIFE_HEADING: &str = "Your life, in your own words. Keep to these facts, use new words, and mention them only \
                            where they fit:";
const REPLIES_HEADING: &str = "What you have replied on other occasions:";

/// The most important rows of the speaker's life that fit into `tokens_max`. Empty if there are none.
pub(super) fn text(prompt: &Prompt, tokens_max: usize) -> String {
    let mut tokens = 0;
    let fitting = rows(prompt).into_iter().take_while(|row| {
        tokens += estimate(row) + 1;
        tokens <= tokens_max
    });
    authored::text(prompt, &fitting.collect::<Vec<_>>().join("\n"))
}

/// The life that the author has written in brief, or else the scripted answers themselves.
fn rows(prompt: &Prompt) -> Vec<String> {
    let speaker = &prompt.speaker;
    if !speaker.life.trim().is_empty() {
        return listed(
            BRIEF_HEADING,
            speaker.life.lines().filter(|row| !row.trim().is_empty()),
        );
    }

    let answers = &prompt.setting.answers;
    let mut rows = listed(LIFE_HEADING, answers.life_of(speaker));
    rows.extend(listed(REPLIES_HEADING, answers.replies_of(speaker)));
    rows
}

/// Formats a list. The heading shares a row with the first entry, so that it is never sent alone.
fn listed(heading: &str, entries: impl IntoIterator<Item = impl std::fmt::Display>) -> Vec<String> {
    entries
        .into_iter()
        .enumerate()
        .map(|(index, entry)| match index {
            0 => format!("{heading}\n- {entry}"),
            _ => format!("- {entry}"),
        })
        .collect()
}
