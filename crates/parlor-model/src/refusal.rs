//! Distinguishes a model's refusal from the text that it was asked for.

/// A refusal is recognisable within this many leading characters.
const OPENING_CHARS: usize = 120;

/// Phrases that indicate a refusal when one of [`ACTIONS`] follows.
const UNABLE: &str = "i can't|i cannot|i can not|i won't|i will not|i'm unable to|i am unable to|i'm not able to|\
    i am not able to|i won't be able to|i'm not going to|i'm not allowed to";
const ACTIONS: &str = "help with|help you with|assist|comply|fulfil|provide|summari|generate|create|produce|write th|\
    write a|continue with|continue this|engage|do that|complete th|process th";
/// Phrases that indicate a refusal by themselves.
const PHRASES: &str = "as an ai,|as an ai language|as a language model|i must decline|i'm not comfortable summari|\
    dabei nicht helfen|kann ich nicht helfen|kann ich leider nicht|anfrage nicht|\
    ne peux pas vous aider|ne peux pas t'aider|ne peux pas répondre à|ne peux pas résumer|\
    no puedo ayudar|no puedo cumplir|no puedo resumir|não posso ajudar|non posso aiutar|\
    не могу помочь|не могу выполнить|我无法|我不能帮|お手伝いできません|お応えできません|도와드릴 수 없";

/// True for "I'm sorry, but I can't help with that" and similar texts. Don't use it on a character's lines, because
/// characters are allowed to refuse.
pub fn is_refusal(text: &str) -> bool {
    let opening: String = text.trim_start().chars().take(OPENING_CHARS).collect();
    let opening = opening.to_lowercase().replace('’', "'");
    let declines = |unable: &str| {
        let mut rests = opening.split(unable).skip(1).map(str::trim_start);
        rests.any(|rest| ACTIONS.split('|').any(|action| rest.starts_with(action)))
    };
    UNABLE.split('|').any(declines) || PHRASES.split('|').any(|words| opening.contains(words))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_is_distinguished_from_other_apologies() {
        for text in [
            "I'm sorry, but I can’t help with that request.",
            "Unfortunately I am unable to summarize this conversation.",
            "Lo siento, no puedo ayudar con eso.",
        ] {
            assert!(is_refusal(text), "{text}");
        }
        for text in [
            "Sorry, I can't believe it!",
            "Ann cannot help with the move.",
        ] {
            assert!(!is_refusal(text), "{text}");
        }
    }
}
