//! Files that are small to store and costly to use.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flate2::write::ZlibEncoder;
use flate2::{Compression, Crc};
use serde_json::{Value, json};
use std::io::Write;

/// Made-up words of this many letters, which hardly repeat. They are the same for the same seed.
pub(super) fn words(seed: usize, letters: usize, bytes: usize) -> String {
    let mut state = seed as u64;
    let letter = |place: usize| {
        state = state
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        if place % (letters + 1) == letters {
            ' '
        } else {
            char::from(b'a' + ((state >> 33) % 26) as u8)
        }
    };
    (0..bytes).map(letter).collect()
}

/// A greeting of 600 bytes whose macros would write a megabyte.
pub fn swelling_greeting() -> String {
    format!(
        "{{{{setvar::a::{}}}}}{{{{setvar::b::{}}}}}{{{{setvar::c::{}}}}}{}Hello.",
        "x".repeat(240),
        "{{.a}}".repeat(12),
        "{{.b}}".repeat(12),
        "{{.c}}".repeat(30)
    )
}

/// A card of at most 400 kB. The number decides which of five worst cases it is.
pub(super) fn card(number: usize) -> Value {
    let mut card =
        json!({ "name": words(number, 20, 20), "description": "A clerk.", "first_mes": "Hello." });
    match number % 5 {
        0 => {
            card["first_mes"] = json!(swelling_greeting());
            card["alternate_greetings"] = json!(vec![swelling_greeting(); 499]);
        }
        1 => {
            let entry = |key| json!({ "keys": [format!("/[aeo].{{45}}{number}x{key}/")], "use_regex": true, "content": "x" });
            card["character_book"] = json!({ "entries": Vec::from_iter((0..100).map(entry)) });
        }
        2 => {
            let entry =
                |seed| json!({ "keys": words(seed, 11, 120).replace(' ', ","), "content": "x" });
            card["character_book"] = json!({ "entries": Vec::from_iter((0..2_000).map(entry)) });
        }
        3 => (0..19_000).for_each(|member| card[format!("m{member}")] = json!(0)),
        _ => {
            card["extensions"] =
                json!({ "parlor": { "about": words(number, 4, 350_000), "likes": vec!["a"; 100] } })
        }
    }
    card
}

/// A card in a PNG of about this size, whose picture is a square with this side.
pub fn pictured_card(number: usize, side: u32, bytes: usize) -> Vec<u8> {
    let mut pixels = ZlibEncoder::new(Vec::new(), Compression::fast());
    let row = vec![0; 1 + 4 * side as usize];
    for _ in 0..side {
        pixels.write_all(&row).expect("it is written to memory");
    }
    // Decoders ignore what follows the pixels.
    let mut data = pixels.finish().expect("it is written to memory");
    data.extend(number.to_be_bytes().repeat(bytes / size_of::<usize>()));

    let card = json!({ "name": format!("Picture {number}") }).to_string();
    let header = [
        &side.to_be_bytes()[..],
        &side.to_be_bytes(),
        &[8, 6, 0, 0, 0],
    ]
    .concat();
    let chunks = [
        chunk(*b"IHDR", &header),
        chunk(*b"IDAT", &data),
        chunk(
            *b"tEXt",
            format!("chara\0{}", STANDARD.encode(card)).as_bytes(),
        ),
        chunk(*b"IEND", &[]),
    ];
    [b"\x89PNG\r\n\x1a\n", &*chunks.concat()].concat()
}

fn chunk(kind: [u8; 4], data: &[u8]) -> Vec<u8> {
    let mut crc = Crc::new();
    crc.update(&kind);
    crc.update(data);
    let length = u32::try_from(data.len()).expect("a picture is smaller than that");
    [&length.to_be_bytes(), &kind, data, &crc.sum().to_be_bytes()].concat()
}

/// A chat with about this many bytes of text. The number decides whether it has many lines, long ones, or many versions.
pub(super) fn worst_case_chat(number: usize, bytes: usize) -> Vec<u8> {
    let (letters, line_bytes, versions) =
        [(4, 850, 0), (2, 250_000, 0), (4, 25_000, 19)][number % 3];
    chat((0..bytes / line_bytes / (1 + versions)).map(|line| {
        let texts = Vec::from_iter((0..versions.max(1)).map(|version| words(20 * line + version, letters, line_bytes)));
        json!({ "name": "Bo", "is_user": versions == 0 && line % 2 == 0, "mes": texts[0], "swipes": texts[..versions] })
    }))
}

/// An ordinary chat with this many short lines.
pub fn chat_of_lines(count: usize) -> Vec<u8> {
    chat((0..count).map(|line| {
        let text = format!("Has crate {line} of the salted herring left the harbour yet?");
        json!({ "name": "Bo", "is_user": line % 2 == 0, "mes": text })
    }))
}

fn chat(messages: impl Iterator<Item = Value>) -> Vec<u8> {
    let rows = [json!({ "chat_metadata": {} })].into_iter().chain(messages);
    rows.flat_map(|row| format!("{row}\n").into_bytes())
        .collect()
}
