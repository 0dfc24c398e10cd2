//! Gets a continuation from a script, which has few lines and may pick the one that it has just said.

use parlor_ports::PortResult;
use parlor_services::dialect::{Dialect, Utterance};
use parlor_world::Prompt;
use uuid::Uuid;

/// How often a script is asked again before it is assumed to have nothing else to say.
const RETRIES_MAX: usize = 32;

/// Returns words that `line` doesn't already end with, if the script has any. Joining the two would drop a repetition,
/// and the line would stay as it was.
pub(super) async fn scripted_continuation(
    script: &dyn Dialect,
    prompt: &Prompt,
    line: &str,
) -> PortResult<Utterance> {
    let mut prompt = prompt.clone();
    let mut roll = prompt.dice.roll("continuation");
    let mut utterance = script.speak(&prompt).await?;
    for _ in 0..RETRIES_MAX {
        if !line.trim_end().ends_with(utterance.text.trim()) {
            break;
        }
        prompt.dice = prompt.dice.for_id(Uuid::from_u128(roll.bits().into()));
        utterance = script.speak(&prompt).await?;
    }
    Ok(utterance)
}
