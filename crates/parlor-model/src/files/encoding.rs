//! Turns bytes from outside into text. They must be UTF-8, or UTF-16 with its byte order mark. Nothing is guessed.

use encoding_rs::{Decoder, DecoderResult, Encoding, UTF_8};
use std::borrow::Cow;
use std::io::{self, BufRead, BufReader, Read};

const CHUNK_BYTES: usize = 64 << 10;

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("line {line} is not UTF-8 text: save the file as UTF-8")]
pub struct UnreadableText {
    /// The line number, from 1.
    pub line: usize,
}

impl UnreadableText {
    /// The reason for a failure of a [`Utf8Reader`], unless its input has failed.
    pub fn behind(error: &io::Error) -> Option<Self> {
        error.get_ref()?.downcast_ref().copied()
    }
}

/// Decodes a whole text, and leaves out its byte order mark.
pub fn decode(bytes: &[u8]) -> Result<Cow<'_, str>, UnreadableText> {
    decode_declared(bytes, UTF_8)
}

/// Like [`decode`], for a format that has declared its encoding.
pub fn decode_declared<'a>(
    bytes: &'a [u8],
    declared: &'static Encoding,
) -> Result<Cow<'a, str>, UnreadableText> {
    let (encoding, bom_length) = Encoding::for_bom(bytes).unwrap_or((declared, 0));
    encoding
        .decode_without_bom_handling_and_without_replacement(&bytes[bom_length..])
        .filter(|text| find_nul(text).is_none())
        .ok_or_else(|| {
            // Reading it again, up to the mistake, finds the line.
            let mut reader = Utf8Reader::declared(bytes, declared);
            let _ = io::copy(&mut reader, &mut io::sink());
            UnreadableText { line: reader.line }
        })
}

/// Decodes whatever can be decoded. That is enough to recognise a format, or to find the ASCII of a certificate.
pub fn skim(bytes: &[u8]) -> Cow<'_, str> {
    UTF_8.decode(bytes).0
}

/// True if the bytes begin with a byte order mark, so that positions in the text are not those in the file.
pub fn has_bom(bytes: &[u8]) -> bool {
    Encoding::for_bom(bytes).is_some()
}

/// Reads and decodes a whole text.
pub fn read(input: impl Read) -> io::Result<String> {
    io::read_to_string(Utf8Reader::new(input))
}

/// No text has a zero character, but UTF-16 without its mark would pass for UTF-8 that is full of them.
fn find_nul(text: &str) -> Option<usize> {
    memchr::memchr(0, text.as_bytes())
}

/// Does what [`decode`] does, for a text of any size. Its error wraps an [`UnreadableText`].
pub struct Utf8Reader<R> {
    input: BufReader<R>,
    decoder: Decoder,
    has_input_ended: bool,
    /// The decoded text, which has been consumed up to `consumed`.
    decoded: String,
    consumed: usize,
    /// The line in which decoding has arrived.
    line: usize,
}

impl<R: Read> Utf8Reader<R> {
    pub fn new(input: R) -> Self {
        Self::declared(input, UTF_8)
    }

    /// Reads a format that has declared its encoding.
    pub fn declared(input: R, encoding: &'static Encoding) -> Self {
        Self {
            input: BufReader::with_capacity(CHUNK_BYTES, input),
            decoder: encoding.new_decoder(),
            has_input_ended: false,
            decoded: String::new(),
            consumed: 0,
            line: 1,
        }
    }

    /// Returns the upcoming text without consuming it: at least `bytes` bytes, if that many remain.
    pub fn peek(&mut self, bytes: usize) -> io::Result<&str> {
        self.decode_until(bytes)?;
        Ok(self.decoded.get(self.consumed..).unwrap_or_default())
    }

    /// The unconsumed part of the text that was returned last.
    pub fn ready(&self) -> &[u8] {
        &self.decoded.as_bytes()[self.consumed..]
    }

    fn decode_until(&mut self, ready_bytes: usize) -> io::Result<()> {
        while self.ready().len() < ready_bytes && !self.has_input_ended {
            if self.ready().is_empty() {
                self.decoded.clear();
                self.consumed = 0;
            }
            self.decode_chunk()?;
        }
        Ok(())
    }

    fn decode_chunk(&mut self) -> io::Result<()> {
        let bytes = self.input.fill_buf()?;
        self.has_input_ended = bytes.is_empty();
        let start = self.decoded.len();
        let room = self.decoder.max_utf8_buffer_length(bytes.len());
        self.decoded.reserve(room.expect("a chunk is small"));
        let (result, read) = self.decoder.decode_to_string_without_replacement(
            bytes,
            &mut self.decoded,
            self.has_input_ended,
        );
        self.input.consume(read);

        let text = &self.decoded[start..];
        let nul = find_nul(text);
        self.line +=
            memchr::memchr_iter(b'\n', &text.as_bytes()[..nul.unwrap_or(text.len())]).count();
        if nul.is_some() || result != DecoderResult::InputEmpty {
            let error = UnreadableText { line: self.line };
            return Err(io::Error::new(io::ErrorKind::InvalidData, error));
        }
        Ok(())
    }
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
        self.decode_until(1)?;
        Ok(self.ready())
    }

    fn consume(&mut self, count: usize) {
        self.consumed = self.decoded.len().min(self.consumed + count);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use encoding_rs::{SHIFT_JIS, WINDOWS_1252};
    use proptest::prelude::*;

    fn utf_16(text: &str, bytes_of: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(bytes_of).collect()
    }

    #[test]
    fn other_bytes_are_refused_with_their_line() {
        let long = "all of this is plain\n".repeat(20_000) + "Grüße";
        let appended = [&b"A=1\r\nB=2\r\n"[..], &utf_16("C=3\r\n", u16::to_le_bytes)].concat();
        let refused: [(&[u8], usize); 8] = [
            (&WINDOWS_1252.encode("Ann: hi\nZoë: Grüße\n").0, 2),
            (&WINDOWS_1252.encode(&long).0, 20_001),
            (&SHIFT_JIS.encode("花子: おはよう").0, 1),
            (&utf_16("Ann: hi\nBen: ho\n", u16::to_le_bytes), 1),
            (&appended, 3),
            (b"\xff\xfe\0\0a\0\0\0", 1),
            (b"\xff\xfea\0\n\0b", 2),
            (b"one\ncut \xc3", 2),
        ];
        for (bytes, line) in refused {
            assert_eq!(decode(bytes), Err(UnreadableText { line }));
            let error = read(bytes).unwrap_err();
            assert_eq!(
                UnreadableText::behind(&error),
                Some(UnreadableText { line })
            );
        }
    }

    #[test]
    fn a_character_may_span_two_chunks() {
        let long = "ü€😀".repeat(CHUNK_BYTES);
        assert_eq!(read(long.as_bytes()).unwrap(), long);
    }

    proptest! {
        #[test]
        fn utf_8_and_marked_utf_16_give_the_same_text(text in "[ a-zà-öα-ωא-ת一-龥\u{1f600}-\u{1f64f}\n]{0,300}") {
            let marked = format!("\u{feff}{text}");
            for bytes in [
                text.clone().into_bytes(),
                marked.clone().into_bytes(),
                utf_16(&marked, u16::to_le_bytes),
                utf_16(&marked, u16::to_be_bytes),
            ] {
                prop_assert_eq!(&decode(&bytes).unwrap(), &text);
                prop_assert_eq!(&read(bytes.as_slice()).unwrap(), &text);
            }
        }
    }
}
