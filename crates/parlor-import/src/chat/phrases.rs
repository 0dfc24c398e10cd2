//! Recognises the text that WhatsApp generates in place of a message: by its form where it has one, otherwise by the
//! phrases in WhatsApp's languages (`whatsapp.phrases`).

use super::{is_mark, is_space_or_mark};
use aho_corasick::AhoCorasick;
use std::collections::HashSet;
use std::sync::LazyLock;

/// Precedes text that the app generated: a picture, a deleted message.
const MARK: char = '\u{200e}';
/// Longest phrase, in bytes.
const PHRASE_BYTES_MAX: usize = 300;
/// The number of possible pairs of ASCII characters.
const BEGINNINGS: usize = 1 << 14;
/// Longest remark in angle brackets, in bytes.
const REMARK_BYTES_MAX: usize = 200;
/// Paired quotation marks, in any language.
const QUOTES: &str = "\"“”„‟«»「」『』";

static PHRASES: LazyLock<WhatsAppPhrases> = LazyLock::new(WhatsAppPhrases::read);

#[derive(Default)]
struct WhatsAppPhrases {
    /// Phrases that replace a message.
    placeholders: HashSet<String>,
    /// For each index that [`beginning`] gives, whether one of those phrases starts so. This rules out most messages.
    beginnings: Vec<bool>,
    /// Phrases that follow a file name.
    attached: HashSet<String>,
    /// Phrases that open a chat.
    openings: Vec<String>,
    /// Phrases in group notices.
    notices: Option<AhoCorasick>,
}

impl WhatsAppPhrases {
    fn read() -> Self {
        let mut phrases = Self::default();
        let mut notices = Vec::new();
        for line in include_str!("whatsapp.phrases").lines() {
            let Some((kind, phrase)) = line.split_once('\t') else {
                continue;
            };
            match kind.trim_start_matches('?') {
                "said" => phrases.placeholders.extend([normalised(phrase)]),
                "attached" => phrases.attached.extend([normalised(phrase)]),
                "opening" => phrases.openings.push(normalised(phrase)),
                _ => notices.push(phrase),
            }
        }

        phrases.beginnings = vec![false; BEGINNINGS];
        for placeholder in &phrases.placeholders {
            phrases.beginnings[beginning(placeholder)] = true;
        }

        let mut finder = AhoCorasick::builder();
        finder.ascii_case_insensitive(true);
        phrases.notices = finder.build(notices).ok();
        phrases
    }
}

/// Normalises a phrase for comparison.
fn normalised(text: &str) -> String {
    let mut plain = String::with_capacity(text.len());
    for c in text.chars().filter(|c| !is_mark(*c)) {
        match c {
            '’' | '‘' => plain.push('\''),
            c if c.is_whitespace() => plain.push(' '),
            c if c.is_ascii() => plain.push(c.to_ascii_lowercase()),
            c => plain.extend(c.to_lowercase()),
        }
    }
    let end = plain.trim_end_matches(['.', '。', '।', '۔', ' ']).len();
    plain.truncate(end);
    plain
}

/// True if a supposed author name is really the start of a group notice, cut at a colon in the group's name: `Ana
/// created group "Ski`.
pub(super) fn is_notice(name: &str) -> bool {
    let quotes = name.chars().filter(|c| QUOTES.contains(*c)).count();
    // A name of one or two words can't hold a notice.
    quotes % 2 == 1
        || (name.split_whitespace().nth(2).is_some() && (has_notice(name) || is_opening(name)))
}

fn has_notice(text: &str) -> bool {
    PHRASES
        .notices
        .as_ref()
        .is_some_and(|notices| notices.is_match(text))
}

/// True for the sentence that opens every chat; some phones attribute it to the group itself.
pub(super) fn is_opening(text: &str) -> bool {
    let end = text.floor_char_boundary(text.len().min(PHRASE_BYTES_MAX));
    let text = normalised(&text[..end]);
    PHRASES
        .openings
        .iter()
        .any(|opening| text.starts_with(opening.as_str()))
}

/// True for a group notice that is attributed to the group itself.
pub(super) fn is_about_group(text: &str) -> bool {
    text.starts_with(MARK) || has_notice(text) || is_opening(text)
}

/// Extracts what the author actually wrote from the text after their name, dropping the "edited" remark and the name
/// of a captioned file. Empty for a picture, a missed call, or a deleted message.
pub(super) fn authored_text(text: &str) -> &str {
    let text = without_remark(text.trim());
    let (first, rest) = text.split_once('\n').unwrap_or((text, ""));
    if is_file(first) {
        return authored_text(rest);
    }
    // The caption comes before the app's placeholder for the picture.
    if let Some(at) = text.rfind(MARK).filter(|at| *at > 0)
        && is_placeholder(&text[at..])
    {
        let caption = text[..at].trim_end_matches(|c: char| is_space_or_mark(c) || c == '•');
        return if is_document(caption) { "" } else { caption };
    }
    if text.starts_with(MARK) || is_placeholder(text) || is_shared_location(text) {
        return "";
    }
    text
}

/// Strips a trailing sentence in angle brackets, in any language: `See you at 7 <This message was edited>`.
fn without_remark(text: &str) -> &str {
    let Some(at) = text.strip_suffix('>').and_then(|rest| rest.rfind('<')) else {
        return text;
    };
    let before = &text[..at];
    let remark = &text[at + 1..text.len() - 1];
    let is_marked = before.ends_with(MARK);
    // A remark outside ASCII may be in a script without spaces, so four characters are enough there.
    let is_sentence =
        remark.contains(' ') || (!remark.is_ascii() && remark.chars().nth(3).is_some());
    let looks_like_remark = remark.len() < REMARK_BYTES_MAX
        && remark.starts_with(char::is_alphabetic)
        && is_sentence
        && !remark.contains('=')
        && before.ends_with(is_space_or_mark);
    let before = before.trim_end_matches(is_space_or_mark);
    if before.is_empty() || !(is_marked || looks_like_remark) {
        return text;
    }
    // What precedes the remark is only the file's title: "Report.pdf • 4 pages <attached: 0001-Report.pdf>".
    if is_attached(remark) && is_document(before) {
        return "";
    }
    before
}

/// A line that stands for a file: `<Media omitted>`, `<attached: 0001.jpg>`, `IMG-1.jpg (file attached)`.
fn is_file(line: &str) -> bool {
    let line = line.trim_matches(is_space_or_mark);
    let inside = line
        .strip_prefix('<')
        .and_then(|line| line.strip_suffix('>'));
    if let Some(inside) = inside {
        return inside.len() < REMARK_BYTES_MAX
            && inside.trim_start().starts_with(char::is_alphabetic)
            && !inside.contains(['<', '>']);
    }
    let Some((name, remark)) = line
        .strip_suffix(')')
        .and_then(|line| line.rsplit_once(" ("))
    else {
        return false;
    };
    let has_ending = ends_as_file(name);
    has_ending && (!name.contains(' ') || PHRASES.attached.contains(&normalised(remark)))
}

/// True for a remark such as `attached: 0001-Report.pdf`.
fn is_attached(remark: &str) -> bool {
    remark
        .split_once(": ")
        .is_some_and(|(_, file)| ends_as_file(file))
}

/// True for the title of a file, such as `Report.pdf` or `Report.pdf • 4 pages`.
fn is_document(text: &str) -> bool {
    let name = text.split(" •").next().unwrap_or(text);
    !text.contains('\n') && ends_as_file(name.trim_matches(is_space_or_mark))
}

/// True if the text ends with a file extension, as `IMG-20231231-WA0001.jpg` does.
fn ends_as_file(text: &str) -> bool {
    text.rsplit_once('.').is_some_and(|(stem, ending)| {
        !stem.is_empty()
            && (2..=4).contains(&ending.len())
            && ending.bytes().all(|b| b.is_ascii_alphanumeric())
            && ending.bytes().any(|b| b.is_ascii_alphabetic())
    })
}

fn is_placeholder(text: &str) -> bool {
    let text = text.trim_start_matches(is_space_or_mark);
    text.len() < PHRASE_BYTES_MAX
        && PHRASES.beginnings[beginning(text)]
        && PHRASES.placeholders.contains(normalised(text).trim())
}

/// A case-insensitive index for the first two letters. All non-ASCII beginnings share one index.
fn beginning(text: &str) -> usize {
    match text.as_bytes() {
        [first, second, ..] if first.is_ascii() && second.is_ascii() => {
            (usize::from(first.to_ascii_lowercase()) << 7)
                | usize::from(second.to_ascii_lowercase())
        }
        _ => 0,
    }
}

/// True for a shared location, such as `Location: https://maps.google.com/?q=48.1,11.5`.
fn is_shared_location(text: &str) -> bool {
    let link = text.rsplit(' ').next().unwrap_or(text);
    text.len() < PHRASE_BYTES_MAX && link.starts_with("https://maps.google.com/?q=")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_generated_by_whatsapp_is_dropped() {
        for text in [
            "This message was deleted",
            "This message was deleted.",
            "Tämä viesti poistettiin.",
            "\u{200e}Ta wiadomość została usunięta",
            "此訊息已刪除。",
            "null",
            "<Media omitted>",
            "<Медиа қосылған жоқ>",
            "IMG-20231231-WA0001.jpg (file attached)",
            "Mein Bericht 2023.pdf (Datei angehängt)",
            "STK-1.webp (quelque chose de nouveau)",
            "\u{200e}image omitted",
            "GIF weggelassen",
            "\u{200e}<attached: 00000012-PHOTO.jpg>",
            "Report.pdf • \u{200e}4 pages \u{200e}<attached: 0001-Report.pdf>",
            "Report.pdf • \u{200e}4 pages \u{200e}document omitted",
            "Cevapsız görüntülü arama",
            "Location: https://maps.google.com/?q=48.1,11.5",
            "موقع: https://maps.google.com/?q=48.1,11.5",
        ] {
            assert_eq!(authored_text(text), "", "{text}");
        }
    }

    #[test]
    fn text_written_by_people_is_kept() {
        for text in [
            "I deleted this message because it was wrong",
            "see report.pdf (final version)",
            "a <b>bold</b> claim",
            "<b>bold</b>",
            "<3",
            "I <3 you",
            "2 < 3 and 5 > 4",
            "use Vec<String>",
            "he said: \"no\" (and left)",
            "The lake: https://example.com/?q=1",
        ] {
            assert_eq!(authored_text(text), text);
        }
    }

    #[test]
    fn captions_and_edited_messages_are_kept_without_the_remark() {
        for (text, right) in [
            ("See you at 7 <This message was edited>", "See you at 7"),
            ("Bis 7 <Diese Nachricht wurde bearbeitet.>", "Bis 7"),
            ("ja \u{200e}<Bu mesaj düzenlendi>", "ja"),
            ("好的 <此訊息已編輯>", "好的"),
            (
                "IMG-1.jpg (file attached)\nThe lake\nat noon",
                "The lake\nat noon",
            ),
            ("<Media omitted>\nThe lake", "The lake"),
            ("The lake \u{200e}image omitted", "The lake"),
            ("The lake \u{200e}<attached: 0001-PHOTO.jpg>", "The lake"),
        ] {
            assert_eq!(authored_text(text), right, "{text}");
        }
    }

    #[test]
    fn notices_are_distinguished_from_names() {
        for notice in [
            "Ana created group \"Ski",
            "Ana a créé le groupe « Ski ",
            "Ana hat die Gruppe „Ski",
            "Ana ha creato il gruppo “Ski",
            "Ana changed the subject to Ski",
        ] {
            assert!(is_notice(notice), "{notice}");
        }
        for name in [
            "Ana",
            "Dr. Maria del Carmen Lopez",
            "Ben \"Bo\" Okri",
            "O'Neil",
        ] {
            assert!(!is_notice(name), "{name}");
        }
        assert!(is_opening(
            "Messages and calls are end-to-end encrypted. No one outside .."
        ));
        assert!(!is_opening("Messages are fun."));
    }
}
