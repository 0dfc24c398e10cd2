//! Decodes text files to UTF-8: UTF-8 with or without a byte order mark, UTF-16, and the Windows, Unix and Mac code
//! pages when the text leaves no doubt. All text that Parlor reads from outside goes through here.
//!
//! Detection tries a byte order mark, then UTF-8 (no other text is valid UTF-8 by chance), then an XML or HTML
//! declaration, then the letters: [`chardetng`] guesses, and the guess is accepted only if the words look plausible.

use encoding_rs::{
    CoderResult, Decoder, Encoding, ISO_2022_JP, MACINTOSH, UTF_8, UTF_16BE, UTF_16LE,
};
use std::borrow::Cow;
use std::io::{self, BufRead, Read};

/// The number of bytes that are read at a time.
const CHUNK_BYTES: usize = 64 << 10;
/// How many bytes, from the first non-ASCII character on, are used to detect the encoding.
const SAMPLE_BYTES: usize = 1 << 20;
/// Maximum bytes per character in any encoding.
const CHARACTER_BYTES_MAX: usize = 4;
/// How many leading bytes are searched for an encoding declaration.
const DECLARATION_BYTES: usize = 1 << 10;
/// A shorter start of a text in UTF-16 may look like UTF-8 by chance.
const MIXED_START_BYTES_MIN: usize = 12;

/// The UTF-8 byte order mark.
pub const UTF_8_BOM: &[u8] = b"\xef\xbb\xbf";

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum UnreadableText {
    #[error("this is not text")]
    NoText,
    /// An encoding that is recognised but not supported.
    #[error("this is {0} text: save it as UTF-8")]
    Unsupported(&'static str),
    /// The detected encoding is only a guess, and the decoded words don't confirm it.
    #[error("this is not UTF-8 text, and {0} is only a guess: save it as UTF-8")]
    Unsure(&'static str),
    #[error(
        "its last lines are UTF-16, as PowerShell's >> adds them, but the rest is not: retype them in an editor"
    )]
    Mixed,
}

/// A decoded text and its original encoding.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DecodedText<'a> {
    /// The text, without a byte order mark.
    pub text: Cow<'a, str>,
    /// The name of its encoding, unless that is UTF-8.
    pub encoding: Option<&'static str>,
}

/// Decodes a whole text. Invalid sequences become replacement characters.
pub fn decode(bytes: &[u8]) -> Result<DecodedText<'_>, UnreadableText> {
    let encoding = detect(bytes, true)?;
    let text = if encoding == UTF_8 {
        String::from_utf8_lossy(bytes.strip_prefix(UTF_8_BOM).unwrap_or(bytes))
    } else {
        encoding.decode_with_bom_removal(bytes).0
    };
    Ok(DecodedText {
        text,
        encoding: name_of(encoding),
    })
}

/// True if the text begins with the byte order mark of UTF-8 or UTF-16, as Windows PowerShell writes it.
pub fn has_bom(bytes: &[u8]) -> bool {
    Encoding::for_bom(bytes).is_some()
}

/// Converts a text with a byte order mark to plain UTF-8, and leaves any other unchanged. This is for secrets and
/// certificates, whose encoding must never be guessed.
pub fn without_bom(bytes: Vec<u8>) -> Vec<u8> {
    let Some((encoding, bom_length)) = Encoding::for_bom(&bytes) else {
        return bytes;
    };
    match encoding.decode_without_bom_handling_and_without_replacement(&bytes[bom_length..]) {
        Some(text) => text.into_owned().into_bytes(),
        None => bytes,
    }
}

/// Reads a key or a password, which must be UTF-8 or have a byte order mark.
pub fn read_secret(mut input: impl Read) -> io::Result<String> {
    let mut bytes = Vec::new();
    input.read_to_end(&mut bytes)?;
    String::from_utf8(without_bom(bytes)).map_err(|_| {
        io::Error::new(
            io::ErrorKind::InvalidData,
            "its encoding is unknown: save it as UTF-8",
        )
    })
}

/// The encoding's display name; `None` for UTF-8, which needs no mention.
fn name_of(encoding: &'static Encoding) -> Option<&'static str> {
    (encoding != UTF_8).then(|| encoding.name())
}

/// Detects the encoding from the start of a text, or from all of it.
fn detect(bytes: &[u8], is_whole: bool) -> Result<&'static Encoding, UnreadableText> {
    if bytes.starts_with(b"\xff\xfe\0\0") || bytes.starts_with(b"\0\0\xfe\xff") {
        return Err(UnreadableText::Unsupported("UTF-32"));
    }
    if has_appended_utf_16(bytes) {
        return Err(UnreadableText::Mixed);
    }
    if let Some((encoding, _)) = Encoding::for_bom(bytes) {
        return Ok(encoding);
    }
    if let Some(encoding) = utf_16_without_bom(bytes) {
        return Ok(encoding);
    }

    if is_utf_8(bytes, is_whole) {
        // ISO-2022-JP uses only ASCII bytes, and is recognised by the escape sequences that switch to kanji.
        let is_japanese_mail = [&b"\x1b$B"[..], b"\x1b$@"]
            .iter()
            .any(|shift| memchr::memmem::find(bytes, shift).is_some());
        return Ok(if is_japanese_mail { ISO_2022_JP } else { UTF_8 });
    }

    if memchr::memchr(0, bytes).is_some() {
        return Err(UnreadableText::NoText);
    }
    if let Some(declared) = declared_encoding(bytes).filter(|encoding| *encoding != UTF_8) {
        return Ok(declared);
    }

    let guess = guess_encoding(bytes, is_whole);
    // The detector never guesses Mac Roman, so that is tried second.
    [guess, MACINTOSH]
        .into_iter()
        .find(|encoding| has_plausible_words(&encoding.decode_without_bom_handling(bytes).0))
        .ok_or(UnreadableText::Unsure(guess.name()))
}

fn guess_encoding(bytes: &[u8], is_whole: bool) -> &'static Encoding {
    let mut detector = chardetng::EncodingDetector::new(chardetng::Iso2022JpDetection::Deny);
    detector.feed(bytes, is_whole);
    detector.guess(None, chardetng::Utf8Detection::Deny)
}

/// True if the text begins with a line or a setting in UTF-8, and ends with a line in UTF-16.
fn has_appended_utf_16(bytes: &[u8]) -> bool {
    if !bytes.ends_with(b"\r\0\n\0") {
        return false;
    }
    let start = bytes.split(|byte| *byte == 0).next().unwrap_or_default();
    std::str::from_utf8(start).is_ok_and(|start| {
        start.len() >= MIXED_START_BYTES_MIN
            && start.contains(['\n', '='])
            && start
                .chars()
                .all(|c| !c.is_control() || matches!(c, '\r' | '\n' | '\t'))
    })
}

/// Only UTF-16 has a zero byte next to every space and newline.
fn utf_16_without_bom(bytes: &[u8]) -> Option<&'static Encoding> {
    // A text without any zero byte is not examined further.
    memchr::memchr(0, &bytes[..bytes.len().min(CHUNK_BYTES)])?;

    let mut little_endian_spaces = 0;
    let mut big_endian_spaces = 0;
    let mut other_spaces = 0;
    let (pairs, _) = bytes.as_chunks::<2>();
    for pair in pairs.iter().take(CHUNK_BYTES) {
        match pair {
            [b' ' | b'\n', 0] => little_endian_spaces += 1,
            [0, b' ' | b'\n'] => big_endian_spaces += 1,
            [b' ' | b'\n', _] | [_, b' ' | b'\n'] => other_spaces += 1,
            _ => {}
        }
    }

    // In other scripts, one byte of a letter may equal the byte of a space.
    if little_endian_spaces > big_endian_spaces && 4 * little_endian_spaces > other_spaces {
        Some(UTF_16LE)
    } else if big_endian_spaces > little_endian_spaces && 4 * big_endian_spaces > other_spaces {
        Some(UTF_16BE)
    } else {
        None
    }
}

/// True for UTF-8, even if partly damaged: other encodings' letters hardly ever look like UTF-8. A damaged text must
/// have more than four valid non-ASCII letters for each invalid sequence.
fn is_utf_8(bytes: &[u8], is_whole: bool) -> bool {
    let mut letters = 0usize;
    let mut damaged = 0usize;
    let mut rest = bytes;
    while let Err(error) = std::str::from_utf8(rest) {
        let (valid, from_error) = rest.split_at(error.valid_up_to());
        letters += letters_beyond_ascii(valid);
        let Some(invalid_len) = error.error_len() else {
            // The last character is truncated, either in the file or only in the sample.
            return (damaged == 0 && !is_whole) || letters > 4 * damaged;
        };
        damaged += 1;
        // Give up early on a text that is clearly in another encoding.
        if damaged > 100 && letters < damaged {
            return false;
        }
        rest = &from_error[invalid_len..];
    }
    damaged == 0 || letters + letters_beyond_ascii(rest) > 4 * damaged
}

fn letters_beyond_ascii(valid: &[u8]) -> usize {
    // In UTF-8, each character of several bytes begins with exactly one byte from 0xc0 up.
    valid.iter().filter(|byte| **byte >= 0xc0).count()
}

/// The encoding declared by `<?xml encoding=".."?>` or `<meta charset="..">`.
fn declared_encoding(bytes: &[u8]) -> Option<&'static Encoding> {
    let head = bytes[..bytes.len().min(DECLARATION_BYTES)].trim_ascii_start();
    if !head.starts_with(b"<") {
        return None;
    }
    let label = ["encoding=", "charset="].iter().find_map(|key| {
        let value_start = memchr::memmem::find(head, key.as_bytes())? + key.len();
        // If the value is quoted, the first piece is empty and the label is the second.
        head[value_start..]
            .split(|byte| b"\"' >?;".contains(byte))
            .take(2)
            .find(|label| !label.is_empty())
    })?;
    Encoding::for_label(label)
}

/// True if the non-ASCII words look plausible: letters of one script, no capital after a lower-case letter, no
/// symbol in the middle. Text decoded with the wrong encoding is full of those.
fn has_plausible_words(text: &str) -> bool {
    let mut words = 0usize;
    let mut odd_words = 0usize;
    for word in text.split(separates_words).filter(|word| !word.is_ascii()) {
        words += 1;
        odd_words += usize::from(is_implausible_word(word));
    }

    // One word in ten may be odd.
    odd_words * 10 <= words
}

/// Symbols outside ASCII don't separate words, because a wrong encoding turns letters into them.
fn separates_words(c: char) -> bool {
    !c.is_alphanumeric() && (c.is_ascii() || c.is_whitespace())
}

/// Whether a word looks as if it was decoded with the wrong encoding: it has a control character, a sign between its
/// letters, a non-ASCII capital after a small letter, or letters of several scripts.
fn is_implausible_word(word: &str) -> bool {
    let mut previous: Option<char> = None;
    let mut script = None;
    let mut is_after_sign = false;
    for c in word.chars() {
        // These are control characters, private-use characters and the replacement character.
        if matches!(c, '\u{80}'..='\u{9f}' | '\u{e000}'..='\u{f8ff}' | '\u{fffd}') {
            return true;
        }

        if !c.is_alphabetic() {
            is_after_sign =
                !c.is_ascii() && !may_occur_in_word(c) && previous.is_some_and(char::is_alphabetic);
            previous = Some(c);
            continue;
        }

        let is_capital_inside =
            !c.is_ascii() && c.is_uppercase() && previous.is_some_and(char::is_lowercase);
        let letter_script = script_of(c);
        let is_mixed = script.is_some() && letter_script.is_some() && script != letter_script;
        if is_after_sign || is_capital_inside || is_mixed {
            return true;
        }
        script = script.or(letter_script);
        previous = Some(c);
    }
    false
}

/// Non-letters that may occur inside a word: combining marks, characters used as apostrophes or hyphens, the Catalan
/// dot, and all signs of scripts with other rules.
fn may_occur_in_word(c: char) -> bool {
    matches!(
        c,
        '\u{300}'..='\u{36f}' | '·' | '´' | '\u{ad}' | '‘' | '’' | '–' | '—' | '…'
    ) || (c >= '\u{590}' && !matches!(c, '\u{2000}'..='\u{2bff}'))
}

/// The scripts that code pages cover. They never mix in a word.
#[derive(Clone, Copy, PartialEq, Eq)]
enum WritingSystem {
    Latin,
    Greek,
    Cyrillic,
    Hebrew,
    Arabic,
    Thai,
}

fn script_of(c: char) -> Option<WritingSystem> {
    match c {
        'a'..='z' | 'A'..='Z' | '\u{aa}'..='\u{24f}' | '\u{1e00}'..='\u{1eff}' => {
            Some(WritingSystem::Latin)
        }
        '\u{370}'..='\u{3ff}' => Some(WritingSystem::Greek),
        '\u{400}'..='\u{52f}' => Some(WritingSystem::Cyrillic),
        '\u{590}'..='\u{5ff}' => Some(WritingSystem::Hebrew),
        '\u{600}'..='\u{6ff}' => Some(WritingSystem::Arabic),
        '\u{e00}'..='\u{e7f}' => Some(WritingSystem::Thai),
        _ => None,
    }
}

/// Reads text in any encoding as UTF-8. Each chunk that [`BufRead::fill_buf`] returns ends on a character boundary.
/// If the encoding can't be detected, reading fails with [`io::ErrorKind::InvalidData`] wrapping an
/// [`UnreadableText`].
///
/// Detection is deferred while the text is ASCII, so the first non-ASCII character may come arbitrarily late.
pub struct Utf8Reader<R> {
    input: R,
    /// The bytes read so far; decoded up to `raw_offset`.
    raw: Vec<u8>,
    raw_offset: usize,
    has_input_ended: bool,
    encoding: Detection,
    /// True if no more text follows `ready`.
    is_done: bool,
    /// The decoded text; consumed up to `ready_offset`.
    ready: String,
    ready_offset: usize,
    has_replaced: bool,
}

impl<R: Read> Utf8Reader<R> {
    pub fn new(input: R) -> Self {
        Self {
            input,
            raw: Vec::new(),
            raw_offset: 0,
            has_input_ended: false,
            encoding: Detection::Ascii,
            is_done: false,
            ready: String::new(),
            ready_offset: 0,
            has_replaced: false,
        }
    }

    /// The name of the encoding, if it has been detected and is not UTF-8.
    pub fn encoding(&self) -> Option<&'static str> {
        match &self.encoding {
            Detection::Ascii | Detection::Utf8 => None,
            Detection::Other(decoder) => name_of(decoder.encoding()),
        }
    }

    /// True once an invalid sequence has become a replacement character.
    pub fn has_replaced(&self) -> bool {
        self.has_replaced
    }

    /// Returns the upcoming text without consuming it: at least `bytes` bytes, if that many remain.
    pub fn peek(&mut self, bytes: usize) -> io::Result<&str> {
        self.ready.drain(..self.ready_offset);
        self.ready_offset = 0;
        while self.ready.len() < bytes && !self.is_done {
            self.read_more()?;
        }
        Ok(&self.ready)
    }

    /// Like [`BufRead::fill_buf`].
    pub fn fill_str(&mut self) -> io::Result<&str> {
        self.fill()?;
        Ok(self.ready.get(self.ready_offset..).unwrap_or_default())
    }

    /// Decodes more text if all decoded text has been consumed.
    fn fill(&mut self) -> io::Result<()> {
        if self.ready_offset == self.ready.len() {
            self.ready.clear();
            self.ready_offset = 0;
            while self.ready.is_empty() && !self.is_done {
                self.read_more()?;
            }
        }
        Ok(())
    }

    /// The unconsumed part of the chunk that was returned last.
    pub fn ready(&self) -> &[u8] {
        &self.ready.as_bytes()[self.ready_offset..]
    }

    /// Reads until `bytes` bytes are buffered or the input ends.
    fn read_raw(&mut self, bytes: usize) -> io::Result<()> {
        while self.raw.len() < bytes && !self.has_input_ended {
            let space = (bytes - self.raw.len()) as u64;
            let read = self.input.by_ref().take(space).read_to_end(&mut self.raw)?;
            self.has_input_ended = read == 0;
        }
        Ok(())
    }

    /// Appends the next decoded chunk to `ready`.
    fn read_more(&mut self) -> io::Result<()> {
        // The undecoded remainder may be an incomplete character, which needs more input.
        if self.raw.len() - self.raw_offset < CHARACTER_BYTES_MAX && !self.has_input_ended {
            self.raw.drain(..self.raw_offset);
            self.raw_offset = 0;
            self.read_raw(CHUNK_BYTES)?;
        }

        if matches!(self.encoding, Detection::Ascii) {
            if let Some(text) = plain_ascii(&self.raw[self.raw_offset..]) {
                self.ready.push_str(text);
                self.raw_offset = self.raw.len();
                self.is_done = self.has_input_ended;
                return Ok(());
            }

            self.detect_encoding()?;
        }
        self.decode();
        Ok(())
    }

    /// Reads a sample of the input and settles on an encoding, once the text is no longer plain ASCII.
    fn detect_encoding(&mut self) -> io::Result<()> {
        self.read_raw(SAMPLE_BYTES)?;
        let encoding = detect(&self.raw[self.raw_offset..], self.has_input_ended)
            .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))?;

        if encoding == UTF_8 {
            self.encoding = Detection::Utf8;
            let has_bom = self.raw[self.raw_offset..].starts_with(UTF_8_BOM);
            self.raw_offset += if has_bom { UTF_8_BOM.len() } else { 0 };
        } else {
            self.encoding = Detection::Other(encoding.new_decoder_with_bom_removal());
        }
        Ok(())
    }

    /// Decodes the next chunk of the raw buffer.
    fn decode(&mut self) {
        let end = self.raw.len().min(self.raw_offset + CHUNK_BYTES);
        let part = &self.raw[self.raw_offset..end];
        let is_last = self.has_input_ended && end == self.raw.len();
        let (read, has_replaced) = match &mut self.encoding {
            Detection::Other(decoder) => {
                let space = decoder.max_utf8_buffer_length(part.len());
                self.ready.reserve(space.unwrap_or(4 * CHUNK_BYTES));
                let (result, read, has_replaced) =
                    decoder.decode_to_string(part, &mut self.ready, is_last);
                assert_eq!(result, CoderResult::InputEmpty, "there was room for all");
                (read, has_replaced)
            }
            Detection::Ascii | Detection::Utf8 => add_utf_8(part, is_last, &mut self.ready),
        };

        self.raw_offset += read;
        self.is_done = is_last;
        self.has_replaced |= has_replaced;
    }
}

/// What is known about a text's encoding so far.
enum Detection {
    /// Only ASCII has been seen.
    Ascii,
    Utf8,
    Other(Decoder),
}

/// Appends UTF-8 to `text`; returns the number of bytes consumed and whether any were invalid. A truncated character
/// at the end is left for the next call, unless this is the last.
fn add_utf_8(bytes: &[u8], is_last: bool, text: &mut String) -> (usize, bool) {
    let mut has_replaced = false;
    let mut rest = bytes;
    loop {
        let error = match std::str::from_utf8(rest) {
            Ok(valid) => {
                text.push_str(valid);
                return (bytes.len(), has_replaced);
            }
            Err(error) => error,
        };

        let (valid, from_error) = rest.split_at(error.valid_up_to());
        text.push_str(std::str::from_utf8(valid).unwrap_or_default());
        let invalid_len = match error.error_len() {
            Some(width) => width,
            None if is_last => from_error.len(),
            None => return (bytes.len() - from_error.len(), has_replaced),
        };
        text.push(char::REPLACEMENT_CHARACTER);
        has_replaced = true;
        rest = &from_error[invalid_len..];
    }
}

/// Returns the bytes as text if they read the same in every supported encoding except UTF-16.
fn plain_ascii(bytes: &[u8]) -> Option<&str> {
    // A zero byte may belong to UTF-16, and an escape (0x1b) to ISO-2022-JP.
    let is_plain = bytes.is_ascii() && memchr::memchr2(0, 0x1b, bytes).is_none();
    if !is_plain {
        return None;
    }
    std::str::from_utf8(bytes).ok()
}

impl<R: Read> Read for Utf8Reader<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        let count = self.fill_buf()?.read(into)?;
        self.consume(count);
        Ok(count)
    }
}

impl<R: Read> BufRead for Utf8Reader<R> {
    fn fill_buf(&mut self) -> io::Result<&[u8]> {
        // A caller that reads bytes may have consumed half of a character.
        self.fill()?;
        Ok(self.ready())
    }

    fn consume(&mut self, count: usize) {
        self.ready_offset = self.ready.len().min(self.ready_offset + count);
    }
}

impl<R> std::fmt::Debug for Utf8Reader<R> {
    /// Omits the text.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Utf8Reader").finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use encoding_rs::{
        BIG5, EUC_KR, GBK, KOI8_U, SHIFT_JIS, WINDOWS_1250, WINDOWS_1251, WINDOWS_1252,
        WINDOWS_1253, WINDOWS_1254, WINDOWS_1255, WINDOWS_1256,
    };
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    const GERMAN: &str =
        "Zoë: Grüße aus München\nBen: schön, und hier scheint die Sonne über dem See\n";

    fn utf_16(text: &str, is_big: bool) -> Vec<u8> {
        let bytes = |unit: u16| {
            if is_big {
                unit.to_be_bytes()
            } else {
                unit.to_le_bytes()
            }
        };
        text.encode_utf16().flat_map(bytes).collect()
    }

    fn streamed(bytes: &[u8]) -> io::Result<String> {
        let mut text = String::new();
        Utf8Reader::new(bytes).read_to_string(&mut text)?;
        Ok(text)
    }

    #[test]
    fn texts_in_the_usual_code_pages_are_read() {
        for (encoding, text) in [
            (WINDOWS_1252, GERMAN),
            (WINDOWS_1252, "Zoë: Grüße aus München\r\nBen: Hallo Zoë\r\n"),
            (
                WINDOWS_1252,
                "José: mañana en la playa\nZoé: déjà vu, c’est « très » bien\n",
            ),
            (MACINTOSH, GERMAN),
            (
                MACINTOSH,
                "Zoé: j'ai mangé un gâteau à la crème\rBen: très bien, à bientôt\r",
            ),
            (
                WINDOWS_1250,
                "Žofie: Příliš žluťoučký kůň úpěl ďábelské ódy\nJiří: to je pěkné\n",
            ),
            (
                WINDOWS_1251,
                "Анна: привет, как дела сегодня?\nИван: всё хорошо, спасибо\n",
            ),
            (
                KOI8_U,
                "Анна: привет, как дела сегодня?\nИван: хорошо, спасибо большое\n",
            ),
            (
                WINDOWS_1253,
                "Άννα: καλημέρα, τι κάνεις σήμερα;\nΓιώργος: είμαι πολύ καλά\n",
            ),
            (
                WINDOWS_1254,
                "Ayşe: günaydın, nasılsın bugün?\nIşık: iyiyim, teşekkür ederim\n",
            ),
            (
                WINDOWS_1255,
                "דנה: שלום, מה שלומך היום?\nיוסי: הכול בסדר, תודה רבה\n",
            ),
            (
                WINDOWS_1256,
                "سارة: مرحبا كيف حالك اليوم\nعمر: بخير والحمد لله شكرا\n",
            ),
            (
                SHIFT_JIS,
                "花子: おはようございます、元気ですか\n太郎: はい、元気です\n",
            ),
            (
                GBK,
                "小明：你好，今天天气怎么样？\n小红：很好，我们去公园吧\n",
            ),
            (
                BIG5,
                "小明：你好，今天天氣怎麼樣？\n小紅：很好，我們去公園吧\n",
            ),
            (
                EUC_KR,
                "민수: 안녕하세요, 오늘 어때요?\n지은: 아주 좋아요, 고마워요\n",
            ),
        ] {
            let (bytes, _, _) = encoding.encode(text);
            let bytes = if encoding == MACINTOSH {
                mac(text).into()
            } else {
                bytes
            };
            let decoded = decode(&bytes).unwrap_or_else(|error| panic!("{text}: {error}"));
            assert_eq!(decoded.text, text, "{:?}", decoded.encoding);
            assert!(decoded.encoding.is_some());
            assert_eq!(streamed(&bytes).unwrap(), text);
        }
    }

    /// Encodes Mac OS Roman, for which [`encoding_rs`] has no encoder.
    fn mac(text: &str) -> Vec<u8> {
        let all: Vec<u8> = (0..=255).collect();
        let (table, _) = MACINTOSH.decode_without_bom_handling(&all);
        let place = |c: char| table.chars().position(|known| known == c).unwrap();
        let byte = |c: char| u8::try_from(place(c)).unwrap();
        text.chars().map(byte).collect()
    }

    #[test]
    fn a_secret_is_decoded_by_its_byte_order_mark_and_never_by_a_guess() {
        let marked = "\u{feff}Grüße\r\n";
        for bytes in [
            "Grüße\r\n".into(),
            marked.into(),
            utf_16(marked, false),
            utf_16(marked, true),
        ] {
            assert_eq!(read_secret(bytes.as_slice()).unwrap(), "Grüße\r\n");
        }

        let error = read_secret(&*WINDOWS_1252.encode(GERMAN).0).unwrap_err();
        assert!(error.to_string().contains("save it as UTF-8"), "{error}");
    }

    #[test]
    fn utf_16_that_was_appended_to_utf_8_is_refused() {
        let added = utf_16("PARLOR_SEED=4\r\n", false);
        for start in [
            GERMAN,
            "PARLOR_PACE=1s",
            "\u{feff}[world]\r\nname = 'inn'\r\n",
        ] {
            let bytes = [start.as_bytes(), &added].concat();
            assert_eq!(decode(&bytes), Err(UnreadableText::Mixed), "{start}");
        }

        for text in [
            "PARLOR_SEED=4\r\n",
            "Анастасия: да, и ты\r\n",
            "你好: a b\r\n",
        ] {
            assert_eq!(decode(&utf_16(text, false)).unwrap().text, text);
        }
    }

    #[test]
    fn a_declared_encoding_is_used() {
        let feed = b"<?xml version='1.0' encoding='ISO-8859-2'?><a>\xb1</a>";
        assert!(decode(feed).unwrap().text.ends_with("<a>ą</a>"));
        let page = b"<html><meta charset=\"windows-1251\"><p>\xc4\xe0</p>";
        assert!(decode(page).unwrap().text.ends_with("<p>Да</p>"));
    }

    #[test]
    fn an_undetectable_encoding_is_refused_with_a_reason() {
        // The code page of DOS, which no modern program writes.
        let dos = b"M\x81nchen, Gr\x81\xe1e, sch\x94n, K\x84se, f\x81r, \x9aber";
        let error = decode(dos).unwrap_err();
        assert!(error.to_string().contains("save it as UTF-8"), "{error}");
        assert!(streamed(dos).is_err());
        assert_eq!(decode(&[0, 159, 146, 150]), Err(UnreadableText::NoText));
        assert_eq!(
            decode(b"\xff\xfe\0\0a\0\0\0"),
            Err(UnreadableText::Unsupported("UTF-32"))
        );
    }

    #[test]
    fn the_first_non_ascii_letter_may_come_late() {
        let long = "all of this is plain\n".repeat(20_000) + GERMAN;
        assert_eq!(streamed(long.as_bytes()).unwrap(), long);
        let (bytes, _, _) = WINDOWS_1252.encode(&long);
        assert_eq!(streamed(&bytes).unwrap(), long);
    }

    #[test]
    fn damaged_utf_8_is_still_read_as_utf_8() {
        let mut bytes = "Zoë: schöne Grüße 👩‍🚀".repeat(3).into_bytes();
        bytes.truncate(bytes.len() - 1);
        let mut reader = Utf8Reader::new(bytes.as_slice());
        let mut text = String::new();
        reader.read_to_string(&mut text).unwrap();
        assert!(
            text.starts_with("Zoë: schöne Grüße") && text.ends_with('\u{fffd}'),
            "{text}"
        );
        assert!(reader.has_replaced() && reader.encoding().is_none());
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            cases: 64,
            rng_seed: RngSeed::Fixed(7),
            failure_persistence: None,
            ..ProptestConfig::default()
        })]

        #[test]
        fn unicode_round_trips_with_and_without_a_bom(text in "[ a-zà-öα-ωא-ת一-龥\u{1f600}-\u{1f64f}\n]{1,300}") {
            let lines = format!("{text} and\nso on\n");
            prop_assert_eq!(&decode(lines.as_bytes()).unwrap().text, &lines);
            prop_assert_eq!(&streamed(lines.as_bytes()).unwrap(), &lines);
            let marked = format!("\u{feff}{lines}");
            prop_assert_eq!(&streamed(marked.as_bytes()).unwrap(), &lines);
            for is_big in [false, true] {
                prop_assert_eq!(&streamed(&utf_16(&marked, is_big)).unwrap(), &lines);
                let bytes = utf_16(&lines, is_big);
                prop_assert_eq!(&decode(&bytes).unwrap().text, &lines);
            }
        }
    }
}
