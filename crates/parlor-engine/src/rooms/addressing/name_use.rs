//! Tells whether a clause speaks to the member that it names, or only about them.

use super::plain_words::{is_among, only_greets};
use parlor_model::text::words::Word;

/// "I ask Bruno for bread."
const ASKING_VERBS: &str = "ask asks asking tell tells address addresses greet greets frage frag";
/// "I turn to Bruno."
const TURNING_VERBS: &str = "turn turns turning say says speak speaks whisper whispers look looks looking nod nods \
    smile smiles call calls shout shouts lean leans wave waves back over";
const DIRECTIONS: &str = "to at toward towards";
/// Before a verb, these show that the speaker doesn't do it now: "Did you tell Bruno?", "I will ask Bruno."
const NOT_DOING: &str =
    "you dont didnt wont never not will ill should shall could would he she they";
/// "Ines what do you think?"
const AFTER_CALLS: &str = "what why how where please tell you your";
/// A name at the end of a clause can't be the object of one of these: "Can you watch him Ines?"
const BEFORE_CALLS: &str =
    "you him them me us it think please now then today tonight here there again";
/// Whole clauses that tell somebody not to answer.
const DISMISSALS: &str = "not,not you,not now,dont answer,dont answer that,dont tell,do not answer,quiet,be quiet,hush,shush,\
    shut up,stay out of this,stay out of it";

/// How a name is used, from the weakest sign that its bearer should answer to the strongest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum NameUse {
    /// "I don't trust Tony."
    Mentioned,
    /// "I turn to Tony."
    TurnedTo,
    /// "Tony, come here."
    Called,
    /// "@tony"
    Tagged,
}

impl NameUse {
    /// The use of a name that no punctuation sets off, from the words of its clause before and after it.
    pub(super) fn between(before: &[Word], after: &[Word]) -> Self {
        // "Bob can you help" begins with the name, at most after a greeting.
        let opens_request = only_greets(before, |_| false)
            && match after {
                [next, ..] if is_among(AFTER_CALLS, next) => true,
                [verb, you, ..] => {
                    is_among("can could do did are will would have", verb) && you.text == "you"
                }
                _ => false,
            };
        // The name may also end a request that is put to "you".
        let closes_request = after.is_empty()
            && before.iter().any(|word| is_among("you your please", word))
            && before
                .last()
                .is_some_and(|word| is_among(BEFORE_CALLS, word));
        if opens_request || closes_request {
            return Self::Called;
        }

        let is_turned_to = match before {
            [.., verb] if is_among(ASKING_VERBS, verb) => true,
            [.., verb, direction] => {
                is_among(TURNING_VERBS, verb) && is_among(DIRECTIONS, direction)
            }
            _ => false,
        };
        if is_turned_to && !before.iter().any(|word| is_among(NOT_DOING, word)) {
            Self::TurnedTo
        } else {
            Self::Mentioned
        }
    }
}

/// True if a clause, apart from its names, only tells somebody not to answer.
pub(super) fn dismisses(clause_words: &[Word], is_name: impl Fn(&str) -> bool) -> bool {
    let words = clause_words
        .iter()
        .map(|word| &*word.text)
        .filter(|word| !is_name(word));
    let phrase = Vec::from_iter(words).join(" ");
    DISMISSALS.split(',').any(|listed| listed == phrase)
}

/// True if a clause asks for an answer without being a question: "Tell me who has the key."
pub(super) fn is_request(clause_words: &[Word]) -> bool {
    clause_words.windows(2).enumerate().any(|(index, pair)| {
        is_among("tell show give answer", &pair[0])
            && is_among("me us", &pair[1])
            && clause_words[..index]
                .iter()
                .all(|word| is_among("now so then please just and but", word))
    })
}
