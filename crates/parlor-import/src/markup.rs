//! Extracts plain text from XML and HTML.

use encoding_rs::{Encoding, UTF_8};
use html_escape::decode_html_entities;
use parlor_model::files::encoding::{UnreadableText, decode_declared};
use quick_xml::Reader;
use quick_xml::events::{BytesStart, Event};
use std::borrow::Cow;

/// How many leading bytes may hold an XML declaration.
pub(crate) const DECLARATION_BYTES: usize = 1 << 10;
const INLINE_TAGS: &str = "a abbr b big cite code del em font i img ins kbd mark q s small span strike strong sub sup time tt u var wbr";
const BLOCK_TAGS: &str = "blockquote br div h1 h2 h3 h4 h5 h6 hr li ol p pre ul";

/// Removes HTML tags from a text. Other angle brackets are kept, as in `Vec<T>` and `1 < 2`.
pub fn without_tags(text: &str) -> String {
    let mut parts = text.split('<');
    let mut plain = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (tag, rest) = part.split_once('>').unwrap_or_default();
        let name = tag
            .trim_start_matches('/')
            .split([' ', '\n', '\t', '/'])
            .next()
            .unwrap_or_default();
        if is_among(name, INLINE_TAGS) {
            plain += rest;
        } else if is_among(name, BLOCK_TAGS) {
            plain.extend([" ", rest]);
        } else {
            plain.extend(["<", part]);
        }
    }
    plain
}

fn is_among(name: &str, tags: &str) -> bool {
    tags.split(' ').any(|tag| tag.eq_ignore_ascii_case(name))
}

/// The decoded value of an element's attribute.
pub fn attribute(element: &BytesStart<'_>, name: &str) -> Option<String> {
    let found = element
        .attributes()
        .filter_map(Result::ok)
        .find(|attribute| attribute.key.as_ref() == name)?;
    Some(decode_html_entities(&found.value).into_owned())
}

/// Decodes a file that may be XML, and may then have declared its encoding.
pub fn decode(bytes: &[u8]) -> Result<Cow<'_, str>, UnreadableText> {
    decode_declared(bytes, declared_encoding(bytes))
}

/// The encoding that an XML declaration names, or else UTF-8.
pub(crate) fn declared_encoding(bytes: &[u8]) -> &'static Encoding {
    let start = bytes[..bytes.len().min(DECLARATION_BYTES)].trim_ascii_start();
    let Ok(Event::Decl(declaration)) = Reader::from_reader(start).read_event() else {
        return UTF_8;
    };
    declaration
        .encoding()
        .and_then(|label| Encoding::for_label(label.ok()?.as_bytes()))
        // A declaration that could be read as ASCII is not in UTF-16, whatever it says.
        .map_or(UTF_8, Encoding::output_encoding)
}
