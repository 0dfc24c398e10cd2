//! A character's scripted answers in the prompt, so that a model tells of the same life as the script.

use crate::prompt::authored;
use crate::tokens::estimate;
use parlor_world::Prompt;

const LIFE_HEADING: &str = "Your life, in your own words. Keep to these facts, use new words, and mention them only \
                            where they fit:";
const REPLIES_HEADING: &str = "What you have replied on other occasions:";

/// The most important of the speaker's answers that fit into `tokens_max`. Empty if there are none.
pub(super) fn text(prompt: &Prompt, tokens_max: usize) -> String {
    let answers = &prompt.setting.answers;
    let sections = [
        (LIFE_HEADING, answers.life_of(&prompt.speaker)),
        (REPLIES_HEADING, answers.replies_of(&prompt.speaker)),
    ];
    let rows = sections.iter().flat_map(|(heading, entries)| {
        let numbered = entries.iter().enumerate();
        numbered.map(move |(at, entry)| match at {
            0 => format!("{heading}\n- {entry}"),
            _ => format!("- {entry}"),
        })
    });

    let mut tokens = 0;
    let fitting = rows.take_while(|row| {
        tokens += estimate(row) + 1;
        tokens <= tokens_max
    });
    authored::text(prompt, &fitting.collect::<Vec<_>>().join("\n"))
}
