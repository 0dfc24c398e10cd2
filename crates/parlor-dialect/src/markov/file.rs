//! The model file format: writing it, and reading untrusted bytes.
//!
//! The header is `parlor-markov\n`, a version, the order and the encoding. The rest, plain or zlib-compressed, is
//! the tokens, most common first, then two tries, forward and backward. Numbers are LEB128. A trie is written level
//! by level: for each node of the previous level its number of children, and for each child its token as a delta
//! from the previous sibling's, and its count. A space before a token is stored as its first character.

use super::Markov;
use super::ngram::{EDGE, MarkovOrder, NGram, WORDS_MAX};
use super::tokens::TOKEN_BYTES_MAX;
use super::trie::Trie;
use flate2::Compression;
use flate2::bufread::ZlibDecoder;
use flate2::write::ZlibEncoder;
use std::collections::HashMap;
use std::io::{Read, Write};

/// The first bytes of every model file.
pub(super) const MAGIC: &[u8] = b"parlor-markov\n";
pub(super) const VERSION: u8 = 1;
/// The length of the header, in bytes.
const HEAD_BYTES: usize = MAGIC.len() + 3;
pub(super) const PLAIN: u8 = 0;
const PACKED: u8 = 1;
/// Maximum uncompressed size of a model, in bytes.
const PLAIN_BYTES_MAX: usize = 64 << 20;
/// Maximum number of nodes in a trie, at 16 bytes of memory each.
const NODES_MAX: usize = 8 << 20;

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum InvalidModel {
    #[error("not a markov model: make one with 'parlor dialect train FILE --out NAME.markov'")]
    NotAModel,
    #[error(
        "a markov model of version {0}, and this program reads version {VERSION}: train it again"
    )]
    Version(u8),
    #[error("a markov model of order {0}, but the order must be 1 to 4")]
    Order(u8),
    #[error("the markov model can't be unpacked ({0}): copy or train it again")]
    Packing(&'static str),
    #[error("the markov model ends too early, at byte {0}: copy or train it again")]
    CutShort(usize),
    #[error("the markov model is damaged at byte {at} ({what}): copy or train it again")]
    Damaged {
        /// The byte offset, from 0.
        at: usize,
        what: &'static str,
    },
}

pub(super) fn write_words(bytes: &mut Vec<u8>, texts: &[Box<str>]) {
    write_number(bytes, texts.len() as u64);
    for text in texts {
        write_number(bytes, text.len() as u64);
        bytes.extend(text.as_bytes());
    }
}

/// Appends a trie of sorted n-grams, `order + 1` levels deep.
pub(super) fn write_trie(bytes: &mut Vec<u8>, grams: &[(NGram, u32)], order: u8) {
    for depth in 0..=u32::from(order) {
        write_level(bytes, grams, depth);
    }
}

/// Writes the nodes at `depth`, grouped by parent.
fn write_level(bytes: &mut Vec<u8>, grams: &[(NGram, u32)], depth: u32) {
    for siblings in group_by_prefix(grams, depth) {
        // Nothing follows the end of a sentence. The node of the edge itself is written with zero children, and has no
        // nodes below it.
        let (first_gram, _) = siblings[0];
        let edge_position = (1..depth).find(|position| first_gram.token(*position) == EDGE);
        if let Some(position) = edge_position {
            if position == depth - 1 {
                write_number(bytes, 0);
            }
            continue;
        }

        write_number(bytes, group_by_prefix(siblings, depth + 1).count() as u64);
        let mut previous = 0;
        for child in group_by_prefix(siblings, depth + 1) {
            let (first_gram, _) = child[0];
            let token = first_gram.token(depth);
            let count = child
                .iter()
                .fold(0u32, |sum, (_, n)| sum.saturating_add(*n));
            // The low bit marks a count above one, since most n-grams are seen only once.
            let distance = u64::from(token - previous) << 1;
            if count <= 1 {
                write_number(bytes, distance);
            } else {
                write_number(bytes, distance | 1);
                write_number(bytes, u64::from(count));
            }
            previous = token;
        }
    }
}

/// The runs of n-grams whose first `length` tokens are the same.
fn group_by_prefix(grams: &[(NGram, u32)], length: u32) -> impl Iterator<Item = &[(NGram, u32)]> {
    grams.chunk_by(move |(a, _), (b, _)| {
        (0..length).all(|position| a.token(position) == b.token(position))
    })
}

/// Appends a number in LEB128: seven bits to a byte, with the high bit set on all but the last.
fn write_number(bytes: &mut Vec<u8>, mut number: u64) {
    while number >= 0x80 {
        bytes.push((number & 0x7f) as u8 | 0x80);
        number >>= 7;
    }
    bytes.push(number as u8);
}

/// Reads a file and validates every number in it. Whatever the input, the result is a model that is safe to walk,
/// and memory use stays in proportion to the input. Its words are not indexed yet.
pub(super) fn read(bytes: &[u8]) -> Result<Markov, InvalidModel> {
    let rest = bytes.strip_prefix(MAGIC).ok_or(InvalidModel::NotAModel)?;
    let [version, order, encoding, ..] = *rest else {
        return Err(InvalidModel::CutShort(bytes.len()));
    };
    if version != VERSION {
        return Err(InvalidModel::Version(version));
    }
    let order = MarkovOrder::new(order).ok_or(InvalidModel::Order(order))?;
    match encoding {
        PLAIN => read_plain(bytes, order),
        PACKED => read_plain(&unpack(bytes)?, order),
        _ => Err(InvalidModel::Packing("unknown encoding")),
    }
}

/// Compresses a model for a file, or returns it unchanged if that would not make it smaller.
pub fn pack(plain: &[u8]) -> Vec<u8> {
    let Some((head, body)) = plain.split_at_checked(HEAD_BYTES) else {
        return plain.to_vec();
    };
    let mut packed = head.to_vec();
    packed[HEAD_BYTES - 1] = PACKED;
    let mut encoder = ZlibEncoder::new(packed, Compression::best());
    let packed = encoder.write_all(body).and_then(|()| encoder.finish());
    match packed {
        Ok(packed) if packed.len() < plain.len() => packed,
        _ => plain.to_vec(),
    }
}

/// The size of a model without compression, found without keeping it in memory. Counting stops at the largest size that
/// is read.
pub fn unpacked_len(file: &[u8]) -> usize {
    let Some(([.., PACKED], body)) = file.split_at_checked(HEAD_BYTES) else {
        return file.len();
    };
    let mut plain = ZlibDecoder::new(body).take(PLAIN_BYTES_MAX as u64);
    // A damaged model is reported when it is read.
    let _ = std::io::copy(&mut plain, &mut std::io::sink());
    file.len().max(plain.get_ref().total_out() as usize)
}

/// Decompresses a model, keeping its header.
fn unpack(packed: &[u8]) -> Result<Vec<u8>, InvalidModel> {
    let (head, body) = packed
        .split_at_checked(HEAD_BYTES)
        .ok_or(InvalidModel::CutShort(packed.len()))?;
    let mut plain = head.to_vec();
    let mut decoder = ZlibDecoder::new(body);
    let bytes_max = PLAIN_BYTES_MAX as u64;
    // Reading one byte more shows whether the limit is exceeded.
    let read = decoder.by_ref().take(bytes_max + 1).read_to_end(&mut plain);
    match read {
        Err(_) => Err(InvalidModel::Packing("damaged, or cut short")),
        Ok(read) if read as u64 > bytes_max => Err(InvalidModel::Packing("too large")),
        Ok(_) if decoder.total_in() < body.len() as u64 => {
            Err(InvalidModel::Packing("there is data after its end"))
        }
        Ok(_) => Ok(plain),
    }
}

fn read_plain(bytes: &[u8], order: MarkovOrder) -> Result<Markov, InvalidModel> {
    let mut reader = ModelFileReader {
        bytes,
        at: HEAD_BYTES,
    };
    let (text, ends) = reader.words()?;
    let forward = reader.trie(order.get(), ends.len())?;
    let backward = reader.trie(order.backward(), ends.len())?;
    if reader.at != bytes.len() {
        return Err(reader.damaged("there is data after its end"));
    }
    Ok(Markov {
        order: order.get(),
        text,
        ends,
        by_word: HashMap::new(),
        forward,
        backward,
    })
}

struct ModelFileReader<'a> {
    bytes: &'a [u8],
    at: usize,
}

impl<'a> ModelFileReader<'a> {
    fn damaged(&self, what: &'static str) -> InvalidModel {
        InvalidModel::Damaged { at: self.at, what }
    }

    /// The next `length` bytes, without moving past them.
    fn peek(&self, length: usize) -> Result<&'a [u8], InvalidModel> {
        self.bytes
            .get(self.at..self.at.saturating_add(length))
            .ok_or(InvalidModel::CutShort(self.bytes.len()))
    }

    /// Reads a number in LEB128. A `u32` takes at most five bytes.
    fn number(&mut self) -> Result<u32, InvalidModel> {
        let mut number = 0u64;
        for byte_index in 0..5 {
            let byte = self.peek(1)?[0];
            self.at += 1;
            number |= u64::from(byte & 0x7f) << (7 * byte_index);
            if byte < 0x80 {
                return u32::try_from(number).map_err(|_| self.damaged("a number is too large"));
            }
        }
        Err(self.damaged("a number is too long"))
    }

    /// Reads the tokens, and returns their concatenated text and where each one ends.
    fn words(&mut self) -> Result<(String, Vec<u32>), InvalidModel> {
        let count = self.number()? as usize;
        if count == 0 || count >= WORDS_MAX {
            return Err(self.damaged("it has no tokens, or too many"));
        }
        let mut text = String::new();
        let mut ends = Vec::new();
        for _ in 0..count {
            let length = self.number()? as usize;
            // One more for the space before it.
            if length > TOKEN_BYTES_MAX + 1 {
                return Err(self.damaged("a token is too long"));
            }
            let bytes = self.peek(length)?;
            let token =
                std::str::from_utf8(bytes).map_err(|_| self.damaged("a token is not UTF-8"))?;
            if token.trim().is_empty() {
                return Err(self.damaged("a token is empty"));
            }
            text.push_str(token);
            self.at += length;
            let end = u32::try_from(text.len()).map_err(|_| self.damaged("too much text"))?;
            ends.push(end);
        }
        Ok((text, ends))
    }

    fn trie(&mut self, order: u8, token_count: usize) -> Result<Trie, InvalidModel> {
        let mut trie = Trie::new();
        let mut parents = 0..1;
        for _ in 0..=order {
            let first = trie.len();
            for parent in parents {
                self.children(&mut trie, parent, token_count)?;
            }
            parents = first..trie.len();
        }
        // The trie has only its root.
        if trie.len() == 1 {
            return Err(self.damaged("it has no sentences"));
        }
        trie.close();
        Ok(trie)
    }

    /// Reads the children of the node `parent` into `trie`, each with the running total of its siblings' counts.
    fn children(
        &mut self,
        trie: &mut Trie,
        parent: usize,
        token_count: usize,
    ) -> Result<(), InvalidModel> {
        let count = self.number()? as usize;
        // Each child takes at least one byte.
        self.peek(count)?;
        if trie.len() + count > NODES_MAX {
            return Err(self.damaged("it has too many nodes"));
        }
        // An edge on the first level is the start of a sentence. Any deeper one is an end.
        if count > 0 && trie.depth(parent) > 1 && trie.token(parent) == EDGE {
            return Err(self.damaged("something follows the end of a sentence"));
        }
        trie.begin_children(parent);
        let mut token = 0u32;
        let mut total = 0u32;
        for n in 0..count {
            let distance = self.number()?;
            // The low bit says that a count follows. The other bits are the distance from the previous sibling's token.
            let times_seen = if distance & 1 == 1 { self.number()? } else { 1 };
            let step = distance >> 1;
            if n > 0 && step == 0 {
                return Err(self.damaged("a token follows twice"));
            }
            token = token.saturating_add(step);
            if token as usize > token_count {
                return Err(self.damaged("a token has no text"));
            }
            total = match total.checked_add(times_seen) {
                Some(total) if times_seen > 0 => total,
                _ => return Err(self.damaged("a count is out of range")),
            };
            trie.push(token, total);
        }
        Ok(())
    }
}
