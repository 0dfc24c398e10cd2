//! Narration about the speaker that surrounds the speech: `*She smiles.* "Tea?" she asks.`

use super::Speakers;
use super::marks::emphasis;
use super::shape::{has_words, is_quote};
use parlor_model::text::words::ends_sentence;

/// Maximum length of a dialogue tag ("she says softly"), in characters.
const REMARK_CHARS_MAX: usize = 120;
/// Maximum length of a line that is parsed as narration, in bytes.
const STORY_BYTES_MAX: usize = 8 << 10;
/// Quotation marks around speech. Single quotes are left out: they are usually apostrophes.
const SPEECH_MARKS: [(char, char); 8] = [
    ('"', '"'),
    ('“', '”'),
    ('„', '“'),
    ('„', '”'),
    ('«', '»'),
    ('»', '«'),
    ('「', '」'),
    ('『', '』'),
];
/// Third-person pronouns in the most common reply languages. Lower case.
const PRONOUNS: &[&str] = &[
    "she", "he", "they", "her", "his", "their", "sie", "er", "ihre", "ihr", "seine", "elle", "il",
    "elles", "ils", "ses", "ella", "él", "sus", "lei", "lui", "ela", "ele", "hij", "ze", "zij",
    "haar", "она", "он", "её", "его", "ona", "jej", "jego", "هي", "هو", "वह",
];
/// The same for scripts without spaces between words.
const PRONOUN_CHARS: [char; 4] = ['她', '他', '彼', '그'];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum NarrationPart<'t> {
    /// Between emphasis marks.
    Marked(&'t str),
    /// Between quotation marks.
    Quoted(&'t str),
    /// Neither.
    Bare(&'t str),
    /// A comma after the closing quotation mark, as some languages write it.
    Comma,
}

/// Extracts the quoted speech if the rest of the line narrates what the speaker does. `None` for any other line,
/// where a quotation is just a quotation.
pub(super) fn quoted_speech(line: &str, speakers: &Speakers) -> Option<String> {
    if line.len() > STORY_BYTES_MAX || !line.contains(['*', '_']) {
        return None;
    }
    let parts = split_into_parts(line);
    if !parts
        .iter()
        .any(|part| matches!(part, NarrationPart::Marked(_)))
    {
        return None;
    }

    // Join the quoted parts. A tag is the narration between them, such as "she asks."
    let mut spoken = String::new();
    let mut has_tag_ended_sentence = false;
    for (index, part) in parts.iter().enumerate() {
        let previous = index
            .checked_sub(1)
            .and_then(|previous| parts.get(previous));
        match *part {
            NarrationPart::Marked(words) => has_tag_ended_sentence = words.ends_with(ends_sentence),
            NarrationPart::Comma => {}
            NarrationPart::Quoted(words) => {
                if !is_speech(words, parts.get(index + 1)) {
                    return None;
                }
                append_speech(&mut spoken, words, has_tag_ended_sentence);
            }
            NarrationPart::Bare(words) => {
                let is_remark = match previous {
                    Some(NarrationPart::Quoted(speech)) => is_remark(speech, words, speakers),
                    // Otherwise it must introduce the speech, as in `She says: "Tea?"`.
                    _ => {
                        matches!(parts.get(index + 1), Some(NarrationPart::Quoted(_)))
                            && words.trim_end().ends_with([':', '：', ',', '，'])
                            && is_short(words)
                    }
                };
                if !is_remark {
                    return None;
                }
                has_tag_ended_sentence = words.trim_end().ends_with(ends_sentence);
            }
        }
    }

    let spoken = spoken.trim_end_matches([',', '，', ' ']);
    has_words(spoken).then(|| spoken.to_owned())
}

/// The offset at which quoted speech starts: at the start of a sentence, not inside one.
pub(super) fn speech_begins(text: &str) -> Option<usize> {
    text.char_indices()
        .filter(|(_, c)| SPEECH_MARKS.iter().any(|(open, _)| open == c))
        .map(|(at, _)| at)
        .find(|at| {
            text[..*at]
                .trim_end()
                .chars()
                .next_back()
                .is_none_or(|c| ends_sentence(c) || matches!(c, '*' | '_' | ')' | ':' | '：' | ','))
        })
}

/// True for a complete sentence that narrates the speaker in the third person.
pub(super) fn narrates_speaker(sentence: &str, speakers: &Speakers) -> bool {
    let mut words = sentence
        .split(|c: char| !c.is_alphanumeric())
        .filter(|word| !word.is_empty());
    let Some(first) = words.next() else {
        return false;
    };
    let is_sentence = words.next().is_some() || !first.is_ascii();
    let is_own = speakers.is_own(first) || speakers.is_speaker_at_start_of(sentence);
    let is_pronoun =
        PRONOUNS.contains(&first.to_lowercase().as_str()) || first.starts_with(PRONOUN_CHARS);
    is_sentence && (is_own || is_pronoun)
}

/// Splits a line into its emphasised parts, its quotations, and the bare text between them.
fn split_into_parts(line: &str) -> Vec<NarrationPart<'_>> {
    let mut parts = Vec::new();
    let mut bare_start = 0;
    let mut at = 0;
    while let Some(c) = line[at..].chars().next() {
        let inside = at + c.len_utf8();
        let part = match c {
            '*' | '_' => emphasis(c, &line[inside..], &line[..at])
                .map(|(inner, after)| (NarrationPart::Marked(inner), after)),
            _ if is_quote(c) => quotation(c, &line[inside..])
                .map(|(inner, after)| (NarrationPart::Quoted(inner), after)),
            _ => None,
        };
        match part {
            Some((part, after)) => {
                push_bare(&mut parts, &line[bare_start..at]);
                parts.push(part);
                at = line.len() - after.len();
                bare_start = at;
            }
            None => at = inside,
        }
    }
    push_bare(&mut parts, &line[bare_start..]);
    parts
}

/// Adds the text between two marked parts, unless it is only space and punctuation.
fn push_bare<'t>(parts: &mut Vec<NarrationPart<'t>>, words: &'t str) {
    if has_words(words) {
        parts.push(NarrationPart::Bare(words));
    } else if words.trim_start().starts_with([',', '，']) {
        parts.push(NarrationPart::Comma);
    }
}

/// Returns the text up to the matching closing mark, and the text after that mark.
fn quotation(open: char, inside: &str) -> Option<(&str, &str)> {
    let (end, close) = inside
        .char_indices()
        .find(|(_, c)| SPEECH_MARKS.contains(&(open, *c)))?;
    Some((&inside[..end], &inside[end + close.len_utf8()..]))
}

/// Speech ends with punctuation or is followed by a comma. A quoted word has neither.
fn is_speech(words: &str, after: Option<&NarrationPart<'_>>) -> bool {
    let has_comma = match after {
        Some(NarrationPart::Comma) => true,
        Some(NarrationPart::Bare(next)) => next.trim_start().starts_with([',', '，']),
        _ => false,
    };
    has_comma
        || words
            .trim_end()
            .ends_with(|c| ends_sentence(c) || matches!(c, ',' | '，' | '-' | '—' | '–' | '~'))
}

/// True for a dialogue tag such as `she says softly.`, false for another sentence of speech.
fn is_remark(speech: &str, words: &str, speakers: &Speakers) -> bool {
    let words = words.trim().trim_start_matches([',', '，']).trim_start();
    let continues_sentence = !words.starts_with(char::is_uppercase);
    let is_sentence_open = !speech.trim_end().ends_with(['.', '。']);
    is_short(words)
        && ((continues_sentence && is_sentence_open) || narrates_speaker(words, speakers))
}

/// Whether the text is at most one short sentence.
fn is_short(words: &str) -> bool {
    let words = words.trim().trim_end_matches(ends_sentence);
    !words.contains(ends_sentence) && words.chars().count() <= REMARK_CHARS_MAX
}

/// Appends speech. A trailing comma becomes a full stop if the dialogue tag `has_ended` the sentence.
fn append_speech(spoken: &mut String, words: &str, has_ended: bool) {
    let words = words.trim();
    if spoken.ends_with(',') && has_ended {
        spoken.pop();
        spoken.push('.');
    }
    if !spoken.is_empty() {
        spoken.push(' ');
    }
    spoken.push_str(words);
}
