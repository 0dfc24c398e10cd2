//! Finds what is likely a mistake in a valid template file.

use super::sheet::TemplateSheet;
use parlor_model::text::shorten;
use parlor_world::World;

/// Maximum number of warnings about one file.
const TEMPLATE_WARNINGS_MAX: usize = 20;
/// English words that can't be followed by an article.
const ARTICLE_LIKE_WORDS: [&str; 9] = [
    "a", "an", "the", "my", "your", "our", "their", "every", "another",
];
/// Words that end a noun phrase, so that "a word against [topic]" is not taken for "a smaller [topic]".
const LINKING_WORDS: [&str; 24] = [
    "about", "after", "against", "and", "are", "as", "at", "before", "by", "called", "for", "from",
    "in", "is", "like", "of", "on", "or", "over", "than", "to", "was", "with", "without",
];

pub(super) fn of(sheet: &TemplateSheet, world: &World) -> Vec<String> {
    let mut warnings = unknown_speaker_warnings(sheet, world);

    let mut topics = world.topics.iter().map(|topic| topic.text.as_str());
    // Only a topic that has an article of its own, such as "the moon", clashes with a word before it.
    if let Some(topic) = topics.find(|topic| topic.split(' ').next().is_some_and(is_determiner)) {
        let broken = sheet
            .lines
            .iter()
            .filter(|line| line.texts_before_topic().any(ends_inside_noun_phrase));
        warnings.extend(broken.map(|line| {
            let text = shorten(&line.about(topic), 160);
            format!(
                "a line would read \"{text}\": take out the article or adjective before [topic]"
            )
        }));
    }

    warnings.truncate(TEMPLATE_WARNINGS_MAX);
    warnings
}

/// Warns about lines that are never said, because their speaker is not in the cast.
fn unknown_speaker_warnings(sheet: &TemplateSheet, world: &World) -> Vec<String> {
    let mut warnings: Vec<String> = sheet
        .own
        .keys()
        .filter(|slug| {
            world
                .cast
                .iter()
                .all(|character| character.slug.as_str() != *slug)
        })
        .map(|slug| {
            format!(
                "there are lines for '{slug}', who is not in the cast: check the slug after the @"
            )
        })
        .collect();
    warnings.sort();
    warnings
}

/// True if the text ends like "your " or "a smaller ".
fn ends_inside_noun_phrase(text: &str) -> bool {
    let mut words = text.split_whitespace().rev();
    let Some(last) = words.next() else {
        return false;
    };
    let may_be_adjective = last.chars().all(char::is_alphabetic) && !LINKING_WORDS.contains(&last);
    is_determiner(last) || (may_be_adjective && words.next().is_some_and(is_determiner))
}

fn is_determiner(word: &str) -> bool {
    ARTICLE_LIKE_WORDS
        .iter()
        .any(|known| known.eq_ignore_ascii_case(word))
}
