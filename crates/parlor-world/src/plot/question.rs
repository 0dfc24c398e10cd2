//! Derives a question for a fact whose author has written none.

use parlor_model::text::words::{self, Word, is_filler};

const QUESTION_WORDS: [&str; 7] = ["who", "whom", "whose", "what", "where", "why", "how"];
/// A phrase that begins with a question word is a whole question if it ends with one of these.
const QUESTION_ENDS: [&str; 6] = ["happened", "you", "it", "him", "from", "die"];
/// After one of these words, a phrase is a thing that "the" can stand before.
const DETERMINERS: [&str; 6] = ["the", "a", "an", "his", "her", "their"];
/// After one of these words, a phrase is a thing or a name that needs no article.
const PREPOSITIONS: [&str; 9] = [
    "about", "at", "in", "of", "on", "with", "from", "outside", "until",
];

/// A question made from one of the phrases that ask for a fact. Returns `None` if no phrase is sure to make a sentence.
pub fn derived_question(text: &str, asked_by: &[String]) -> Option<String> {
    let whole_question = asked_by.iter().find_map(|phrase| as_question(phrase));
    whole_question.or_else(|| {
        let text_words = words::words(text);
        let subject = asked_by
            .iter()
            .find_map(|phrase| as_subject(phrase, text, &text_words))?;
        Some(format!("What about {subject}?"))
    })
}

fn as_question(phrase: &str) -> Option<String> {
    let words = words::words(phrase);
    let [first, .., last] = &words[..] else {
        return None;
    };
    let is_whole = phrase.ends_with('?')
        || (QUESTION_WORDS.contains(&&*first.text) && QUESTION_ENDS.contains(&&*last.text));
    // "What did you" is only the start of a question.
    let lacks_verb = last.text == "you" && !words.iter().any(|word| word.text == "were");
    if !is_whole || (lacks_verb && !phrase.ends_with('?')) {
        return None;
    }

    let mut letters = phrase.trim().trim_end_matches('?').chars();
    let capital = letters.next()?.to_uppercase();
    Some(format!("{capital}{}?", letters.as_str()))
}

/// The phrase as the fact's text has it, if the text uses it for a thing or a name.
fn as_subject(phrase: &str, text: &str, text_words: &[Word]) -> Option<String> {
    let mut phrase_words = words::words(phrase);
    let has_article = phrase_words.len() > 1 && phrase_words[0].text == "the";
    if has_article {
        phrase_words.remove(0);
    }
    if is_filler(&phrase_words.last()?.text) && !has_article {
        return None;
    }

    // If the text doesn't contain the phrase, only its article shows that it names a thing.
    let Some(start) = text_words
        .windows(phrase_words.len())
        .position(|run| run.iter().zip(&phrase_words).all(|(a, b)| a.text == b.text))
    else {
        return has_article.then(|| phrase.trim().to_owned());
    };
    let subject = text
        .get(text_words[start].start..text_words[start + phrase_words.len() - 1].end)?
        .trim_end_matches("'s")
        .trim_end_matches("’s");

    // The words before the phrase show whether it is a noun, and whether it takes an article.
    let word_before = text_words[..start].last().map(|word| &*word.text);
    let follows_determiner = word_before.is_some_and(|word| DETERMINERS.contains(&word));
    let follows_preposition = word_before.is_some_and(|word| PREPOSITIONS.contains(&word));
    let leading = text[..text_words[start].start].trim_end();
    let follows_possessive = leading.ends_with("'s") || leading.ends_with("’s");

    if has_article || follows_determiner || follows_possessive {
        return Some(format!("the {subject}"));
    }
    let is_name = phrase.starts_with(char::is_uppercase);
    (is_name || follows_preposition).then(|| subject.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_question_is_derived_only_from_a_phrase_that_makes_a_sentence() {
        let text = "Miss Vane's coat lay in room four, under the Bible, and was wet.";
        for (phrase, question) in [
            ("what happened", Some("What happened?")),
            ("where were you", Some("Where were you?")),
            ("coat", Some("What about the coat?")),
            ("bible", Some("What about the Bible?")),
            ("room four", Some("What about room four?")),
            ("Vane", Some("What about Vane?")),
            ("the will", Some("What about the will?")),
            ("what did you", None),
            ("how did he", None),
            ("wet", None),
            ("odd", None),
        ] {
            let derived = derived_question(text, &[phrase.to_owned()]);
            assert_eq!(derived.as_deref(), question, "{phrase}");
        }
    }
}
