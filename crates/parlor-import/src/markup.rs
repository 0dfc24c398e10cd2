//! Extracts plain text from XML and HTML.

use quick_xml::events::BytesStart;
use std::borrow::Cow;
use std::collections::HashMap;
use std::sync::LazyLock;

/// The code points of HTML 4's entities.
static NAMED_ENTITIES: LazyLock<HashMap<&str, u32>> = LazyLock::new(|| {
    include_str!("entities.txt")
        .split_whitespace()
        .filter_map(|pair| pair.split_once('='))
        .filter_map(|(name, code)| Some((name, code.parse().ok()?)))
        .collect()
});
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
    Some(unescaped(&found.value).into_owned())
}

/// Replaces the entities of XML and HTML 4, and numeric character references. A character outside the Basic
/// Multilingual Plane may appear as a UTF-16 surrogate pair, which is how SMS Backup & Restore writes emoji. Other entities are
/// left unchanged.
pub fn unescaped(text: &str) -> Cow<'_, str> {
    if !text.contains('&') {
        return Cow::Borrowed(text);
    }
    let mut out = String::with_capacity(text.len());
    let mut rest = text;
    let mut high_surrogate: Option<u16> = None;
    while let Some(at) = rest.find('&') {
        // The halves of a surrogate pair must be adjacent.
        if at > 0 {
            high_surrogate = None;
        }
        out.push_str(&rest[..at]);
        rest = &rest[at..];

        // The search for the `;` is bounded, because no known entity is longer.
        let end = rest.bytes().take(12).position(|b| b == b';');
        let Some((code_point, width)) = end.and_then(|end| Some((entity(&rest[1..end])?, end + 1)))
        else {
            out.push('&');
            rest = &rest[1..];
            high_surrogate = None;
            continue;
        };
        rest = &rest[width..];
        match (high_surrogate.take(), u16::try_from(code_point)) {
            (Some(high), Ok(low @ 0xdc00..=0xdfff)) => {
                out.extend(char::decode_utf16([high, low]).filter_map(Result::ok));
            }
            (_, Ok(high @ 0xd800..=0xdbff)) => high_surrogate = Some(high),
            _ => out.extend(char::from_u32(code_point)),
        }
    }
    out.push_str(rest);
    Cow::Owned(out)
}

/// The code point that an entity stands for.
pub(crate) fn entity(name: &str) -> Option<u32> {
    Some(match name {
        "amp" => '&'.into(),
        "lt" => '<'.into(),
        "gt" => '>'.into(),
        "quot" => '"'.into(),
        "apos" => '\''.into(),
        _ => {
            let Some(number) = name.strip_prefix('#') else {
                return NAMED_ENTITIES.get(name).copied();
            };
            match number.strip_prefix(['x', 'X']) {
                Some(hex) => u32::from_str_radix(hex, 16).ok()?,
                None => number.parse().ok()?,
            }
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entities_and_surrogate_pairs_are_decoded() {
        for (text, right) in [
            ("a &amp; b &lt;3 &quot;x&quot; &apos;", "a & b <3 \"x\" '"),
            ("&#10;&#x41;&#8364;", "\nA€"),
            ("&#55357;&#56832;!", "😀!"),
            ("&#128512;", "😀"),
            ("&#55357;x&#56832;", "x"),
            ("&lol9; & &; &#; &#xzz;", "&lol9; & &; &#; &#xzz;"),
        ] {
            assert_eq!(unescaped(text), right, "{text}");
        }
    }
}
