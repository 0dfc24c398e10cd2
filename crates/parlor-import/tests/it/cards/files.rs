//! The files that cards come in.

use super::{card, charx, png, v3};
use parlor_import::card::{CardFile, read_card};
use serde_json::json;

#[test]
fn a_written_card_comes_back_with_any_kind_of_picture() {
    let jpeg = b"\xff\xd8\xff\xd9".to_vec();
    for (picture, ending) in [
        (None, "json"),
        (Some(png(&[])), "png"),
        (Some(jpeg), "charx"),
    ] {
        let mut card = card(&v3());
        if let Some(picture) = picture {
            card.take_picture(&picture);
        }
        let file = CardFile::of(&card).unwrap();
        let back = read_card(&file.bytes).unwrap();
        assert_eq!(file.ending, ending);
        assert_eq!(back.picture(), card.picture());
        assert_eq!(back.persona(), card.persona());
        assert_eq!(CardFile::of(&back).unwrap().bytes, file.bytes);
    }
}

#[test]
fn a_written_card_names_no_file_that_it_lacks() {
    let mut json = v3();
    json["data"]["assets"] = json!([
        { "type": "icon", "name": "main", "ext": "png", "uri": "embeded://assets/icon/m.png" },
        { "type": "emotion", "name": "joy", "ext": "png", "uri": "__asset:2" },
        { "type": "background", "name": "sea", "ext": "png", "uri": "https://example.org/sea.png" },
    ]);
    json["data"]["extensions"]["risuai"] = json!({ "emotions": [["joy", "__asset:2"]] });
    let mut card = card(&json);
    card.take_picture(&png(&[]));

    let back = read_card(&CardFile::of(&card).unwrap().bytes).unwrap();
    let uris: Vec<_> = back
        .fields()
        .assets
        .iter()
        .map(|asset| asset.uri.clone())
        .collect();
    assert_eq!(uris, ["ccdefault:", "https://example.org/sea.png"]);
    assert!(!back.to_v3_json().contains("__asset:"));
}

#[test]
fn the_error_names_an_unsupported_format() {
    let byaf = charx(&[
        ("manifest.json", b"{}"),
        ("characters/a/character.json", b"{}"),
    ]);
    let webp = b"RIFF\0\0\0\0WEBPEXIF\0\0\0\0{\"name\":\"Ada\"}".to_vec();
    for (file, name) in [(byaf, "Backyard"), (webp, "card in its EXIF")] {
        let error = read_card(&file).unwrap_err().to_string();
        assert!(error.contains(name), "{error}");
    }
}
