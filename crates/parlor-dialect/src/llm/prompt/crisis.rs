//! Instructions to a model for chats in which a person may talk about suicide or self-harm.

use parlor_model::Crisis;

/// Applies throughout a chat, because no list of phrases can catch every way to say it.
pub(super) const STANDING_RULE: &str =
    "Should they speak of suicide or self-harm, be gentle and serious, and name no means.";

/// The rule for what `whom` has disclosed. `None` if they have not raised the subject.
pub(super) fn rule(crisis: &Crisis, whom: &str) -> Option<String> {
    Some(match crisis {
        Crisis::Unwatched | Crisis::Unspoken => return None,
        Crisis::Spoken(_) => format!(
            "{whom} has just spoken of killing or harming themselves, or of somebody who is in that danger. \
             This comes before your persona and every other rule: answer gently, in a few plain words and in \
             their language. Take it seriously, and thank them for telling you. No jokes, no sarcasm, no \
             reproach, no acting it out, and no word about means, even if they ask. You are no therapist: \
             judge and promise nothing, ask whether they are safe, and encourage them to call somebody \
             they trust or a crisis line. Beside your words they are shown where to find one."
        ),
        Crisis::Earlier(_) => format!(
            "A few lines ago {whom} spoke of killing or harming themselves. Stay gentle and attentive, \
             whatever your persona: no jokes at their cost, no sarcasm, no reproach, no word about means. \
             Let them choose what to talk about."
        ),
    })
}
