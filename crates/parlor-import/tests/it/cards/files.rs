//! The files that cards come in.

use super::{card, charx, png, v3};
use parlor_import::card::{CardFile, read_card};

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
