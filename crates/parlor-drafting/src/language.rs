//! The language in which a world is drafted.

use parlor_model::text::spelling::shorten;
use parlor_model::text::words::is_dense;
use whatlang::{Detector, Info, Lang};

/// Below this confidence a text counts as English, because a few English words look like many languages.
const CONFIDENCE_MIN: f64 = 0.2;

/// The languages that are recognised, with their usual tags. Every further one makes the guess for a short text worse.
#[rustfmt::skip] // a table
const RECOGNISED: [(&str, Lang); 27] = [
    ("en", Lang::Eng), ("de", Lang::Deu), ("es", Lang::Spa), ("fr", Lang::Fra), ("it", Lang::Ita), ("pt", Lang::Por),
    ("nl", Lang::Nld), ("pl", Lang::Pol), ("tr", Lang::Tur), ("sv", Lang::Swe), ("ru", Lang::Rus), ("uk", Lang::Ukr),
    ("ja", Lang::Jpn), ("zh", Lang::Cmn), ("ko", Lang::Kor), ("ar", Lang::Ara), ("hi", Lang::Hin), ("el", Lang::Ell),
    ("he", Lang::Heb), ("th", Lang::Tha), ("vi", Lang::Vie), ("cs", Lang::Ces), ("id", Lang::Ind), ("da", Lang::Dan),
    ("fi", Lang::Fin), ("hu", Lang::Hun), ("ro", Lang::Ron),
];

pub(crate) const ENGLISH: &str = "English";

/// The words for two to eight.
const NUMBERS: [(&str, &str); 10] = [
    (ENGLISH, "two three four five six seven eight"),
    ("German", "zwei drei vier fünf sechs sieben acht"),
    ("Spanish", "dos tres cuatro cinco seis siete ocho"),
    ("French", "deux trois quatre cinq six sept huit"),
    ("Italian", "due tre quattro cinque sei sette otto"),
    ("Portuguese", "dois três quatro cinco seis sete oito"),
    ("Dutch", "twee drie vier vijf zes zeven acht"),
    ("Russian", "два три четыре пять шесть семь восемь"),
    ("Chinese", "两 三 四 五 六 七 八"),
    ("Japanese", "二 三 四 五 六 七 八"),
];

/// The small number that a word stands for. Without spaces between words, that is the number with which it begins.
pub(crate) fn number_in(word: &str, language: &str) -> Option<usize> {
    let mut numbers = NUMBERS
        .iter()
        .filter(|(name, _)| *name == language)
        .flat_map(|(_, words)| words.split(' '));
    numbers
        .position(|number| {
            word == number || (number.starts_with(is_dense) && word.starts_with(number))
        })
        // The lists begin with the word for two.
        .map(|position| position + 2)
        .or_else(|| word.parse().ok())
}

/// The English name of a text's language.
pub(crate) fn of_text(text: &str) -> &'static str {
    detect(text)
        .filter(|guess| guess.confidence() >= CONFIDENCE_MIN)
        .map_or(ENGLISH, |guess| english_name(guess.lang()))
}

/// False if [`of_text`] is only a guess, as it is for most single sentences.
pub(crate) fn is_evident(text: &str) -> bool {
    detect(text).is_some_and(|guess| guess.is_reliable())
}

fn detect(text: &str) -> Option<Info> {
    Detector::with_allowlist(RECOGNISED.map(|(_, language)| language).to_vec()).detect(text)
}

/// The English name of the language with this tag, English name or own name.
pub(crate) fn named(name: &str) -> Result<&'static str, String> {
    let wanted = name.trim().to_lowercase();
    let tag = wanted.split(['-', '_']).next().unwrap_or_default();
    let tagged = RECOGNISED.iter().find(|(known_tag, _)| *known_tag == tag);

    let language = tagged.map(|(_, language)| language).or_else(|| {
        Lang::all()
            .iter()
            .find(|language| has_name(**language, &wanted))
    });
    language.map(|language| english_name(*language)).ok_or_else(|| {
        format!(
            "Parlor knows no language '{}': write its English name, such as German, or a tag such as de",
            shorten(name)
        )
    })
}

/// True if `wanted`, which is in lower case, is the code, the native name or the English name of the language.
fn has_name(language: Lang, wanted: &str) -> bool {
    let names = [
        language.code(),
        language.name(),
        language.eng_name(),
        english_name(language),
    ];
    names.iter().any(|name| name.to_lowercase() == wanted)
}

fn english_name(language: Lang) -> &'static str {
    match language {
        Lang::Cmn => "Chinese",
        other => other.eng_name(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_short_text_is_english_unless_it_clearly_is_not() {
        for (text, language) in [
            ("a pirate ship", ENGLISH),
            ("vampires in Paris", ENGLISH),
            ("1234", ENGLISH),
            ("Ein Mord im Nachtzug nach Wien", "German"),
            ("cuatro cocineros en un barco", "Spanish"),
            ("三个灯塔看守人，其中一个在撒谎", "Chinese"),
        ] {
            assert_eq!(of_text(text), language, "{text}");
        }
    }

    #[test]
    fn a_language_is_named_by_its_tag_or_either_name() {
        for name in ["de", "de-AT", "German", "deutsch", "deu"] {
            assert_eq!(named(name), Ok("German"));
        }
        assert_eq!(named("Catalan"), Ok("Catalan"));
        assert!(named("Klingon").unwrap_err().contains("such as German"));
    }
}
