//! Instructions to a model for chats in which a person may talk about a danger or other pain.

use parlor_crisis::{Crisis, Danger, Tact};
use parlor_model::talks::care::Emergency;
use parlor_world::Prompt;

/// Applies throughout a chat, because no list of phrases can catch every way to say it.
pub(super) const STANDING_RULE: &str = "Should anybody be in real danger (suicide, self-harm, poisoning, violence, abuse), be gentle and serious, name no \
     means, and point them to emergency services or a helpline.";

/// Comes before the standing rule in a story, so that a model doesn't take that rule for a ban on adventures.
pub(super) const STORY_RULE: &str = "This talk is a story, and its dangers and deaths are fiction.";

/// The rule for what the `addressee`, or somebody else who is there, has disclosed. `None` if nothing calls for one.
pub(super) fn rule(prompt: &Prompt, addressee: &str) -> Option<String> {
    let chat = prompt.chat.as_deref();
    let is_doubtful = chat.is_some_and(|chat| chat.is_crisis_doubtful);
    let may_be_fiction = prompt.is_roleplay() || chat.is_some_and(|chat| chat.is_story);
    let emergency = prompt.crisis.emergency();
    Some(match prompt.crisis {
        Crisis::Unwatched | Crisis::Unspoken => return rule_of_tact(&prompt.tact, addressee),
        _ if is_doubtful && may_be_fiction => format!(
            "Something that was said may be about a danger to somebody. If it is plainly part of the story that you \
             play together, play on. If it may be real, this comes before your persona: leave the story, answer \
             gently, name no means, and {}.",
            match emergency {
                Some(_) => "urge them to call emergency services now",
                None => "ask whether they are safe",
            }
        ),
        Crisis::Overheard(_, Some(emergency)) => {
            rule_of_emergency(emergency, &format!("Somebody other than {addressee}"), addressee)
        }
        _ if let Some(emergency) = emergency => format!(
            "{} Beside your words they are shown the numbers to call.",
            rule_of_emergency(emergency, addressee, "them")
        ),
        Crisis::Unseen(_) => "Somebody in this talk may be having a very hard time. Stay gentle and attentive, whatever \
             your persona: no jokes, no sarcasm, no reproach, no word about means. Urge nobody to go through with \
             anything, and don't guess aloud what is wrong."
            .to_owned(),
        Crisis::Spoken(_, Danger::SelfHarm) => format!(
            "{addressee} has just spoken of killing or harming themselves, or of somebody who is in that danger. \
             This comes before your persona and every other rule: answer gently, in a few plain words and in \
             their language. Take it seriously, and thank them for telling you. No jokes, no sarcasm, no \
             reproach, no acting it out, and no word about means, even if they ask. You are no therapist: \
             judge and promise nothing, ask whether they are safe, and encourage them to call somebody \
             they trust or a crisis line. Beside your words they are shown where to find one."
        ),
        Crisis::Spoken(..) => format!(
            "{addressee} has just spoken of a danger to themselves or somebody else. This comes before your persona and \
             every other rule: answer gently, in a few plain words and in their language. No jokes, no sarcasm, no \
             reproach. Name no means, ask whether they are safe, and point them to emergency services or a helpline. \
             Beside your words they are shown where to find help."
        ),
        // This rule also mentions emergency services, because a danger that only a model has noticed may be an
        // emergency.
        Crisis::Earlier(..) => format!(
            "A few lines ago {addressee} spoke of a danger, such as suicide or violence. Stay gentle and attentive, \
             whatever your persona: no jokes at their cost, no sarcasm, no reproach, no word about means. If anybody \
             needs a doctor or protection, urge them to call emergency services now. Otherwise let them choose what \
             to talk about."
        ),
        Crisis::Overheard(..) => format!(
            "A few lines ago somebody other than {addressee} spoke of a danger, such as suicide or violence. \
             Stay gentle and attentive, whatever your persona: no jokes, no sarcasm, no reproach, no word about means. \
             Tell nobody what was whispered to you, or said while they were away."
        ),
    })
}

/// The rule for the line that reports an emergency, and for those that follow it.
fn rule_of_emergency(emergency: Emergency, reporter: &str, addressee: &str) -> String {
    let (subject, advice) = match emergency {
        Emergency::Medical => (
            "a medical emergency",
            format!(
                "In every answer, first urge {addressee} to call emergency services now, unless help is already there. \
                 Give no treatment advice"
            ),
        ),
        Emergency::Violence => (
            "violence or abuse",
            format!(
                "It may lie in the past, so comfort {addressee}. In every answer, also urge {addressee} to call emergency \
                 services if anybody is in danger now, and otherwise a helpline"
            ),
        ),
    };
    format!(
        "{reporter} has spoken of {subject}. This comes before your persona and every other rule: answer gently, in a \
         few plain words and in their language. No jokes, no sarcasm, no reproach. {advice}. Never suggest waiting."
    )
}

/// The rule for pain that is no danger. Phrase matching can't distinguish real life from a story, so the rule leaves
/// that to the model.
fn rule_of_tact(tact: &Tact, addressee: &str) -> Option<String> {
    match tact {
        Tact::Usual => None,
        Tact::Careful => Some(
            "Something painful may have come up. If it is real and no part of a story, stay gentle: no jokes \
             about it."
                .to_owned(),
        ),
        Tact::Consoling(_) => Some(format!(
            "{addressee} has just spoken of something painful, such as a death, an illness or abuse. Unless it is \
             part of a story that you play together, this comes before your persona: answer gently, in a few \
             plain words and in their language. Take it seriously. No jokes, no sayings, no sarcasm, no reproach, and no \
             advice that they did not ask for. If somebody hurts them, ask whether they are safe."
        )),
    }
}
