//! A character's scripted answers in the prompt, so that a model tells of the same life as the script.

use crate::llm::prompt::authored;
use crate::llm::tokens::estimate;
use parlor_model::Prompt;

const LIFE_HEADING: &str = "What you have answered people, by subject. The facts about your life are true: keep to \
                            them, use new words, and mention them only where they fit.";

/// The most important of the speaker's answers that fit into `tokens_max`. Empty if there are none.
pub(super) fn text(prompt: &Prompt, tokens_max: usize) -> String {
    let mut tokens = estimate(LIFE_HEADING);
    let mut rows = String::new();
    for entry in prompt.setting.answers.life_of(&prompt.speaker) {
        tokens += estimate(&entry) + 2;
        if tokens > tokens_max {
            break;
        }
        rows.push_str("\n- ");
        rows.push_str(&entry);
    }

    if rows.is_empty() {
        return rows;
    }
    authored::text(prompt, &format!("{LIFE_HEADING}{rows}"))
}
