//! The migration to data format 38, before which an uploaded world could have chats, cards and topics in a code page.

use super::directory_of;
use super::own::OwnWorlds;
use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use parlor_import::markup;
use parlor_os::private;
use std::borrow::Cow;
use std::fs;
use std::io::{self, Write};
use std::path::Path;

/// Marks the directory of a world that needs no conversion. It is the world's own, because a backup may add old worlds.
const CONVERTED: &str = ".utf-8";

/// Converts the files of the worlds that were made on the page, once for each world.
pub fn convert_own_worlds(data_dir: &Path) {
    let worlds = OwnWorlds::in_data_dir(data_dir);
    for name in worlds.names() {
        let dir = directory_of(&worlds.file_of(&name));
        let mark = dir.join(CONVERTED);
        if !mark.exists()
            && let Err(error) = convert_below(&dir).and_then(|()| private::create(&mark))
        {
            tracing::warn!(world = %name, %error, "the world's files can't be converted to UTF-8");
        }
    }
}

/// Each converted file's original stays beside it, because the code page is only a guess.
fn convert_below(dir: &Path) -> io::Result<()> {
    for entry in fs::read_dir(dir)?.collect::<io::Result<Vec<_>>>()? {
        let path = entry.path();
        if entry.file_type()?.is_dir() {
            convert_below(&path)?;
        } else if entry.file_type()?.is_file()
            && path.extension() != Some("original".as_ref())
            && let Some(text) = to_utf_8(&fs::read(&path)?)
        {
            fs::copy(&path, path.with_added_extension("original"))?;
            let temporary = path.with_added_extension("part");
            let mut file = private::create(&temporary)?;
            file.write_all(&text)?;
            file.sync_all()?;
            parlor_os::files::rename(&temporary, &path)?;
            tracing::warn!(file = %path.display(), "converted to UTF-8; the original is kept beside it");
        }
    }
    Ok(())
}

/// A stored file in UTF-8, or `None` if it can be read as it is, or is no text.
pub fn to_utf_8(bytes: &[u8]) -> Option<Vec<u8>> {
    if markup::decode(bytes).is_ok() {
        None
    } else if bytes.contains(&0) {
        from_text_with_zeros(bytes).map(String::into_bytes)
    } else {
        Some(from_code_page(bytes).into_bytes())
    }
}

/// The lines that are UTF-8 stay as they are, because a file may have only a few others.
fn from_code_page(bytes: &[u8]) -> String {
    let lines = bytes.split_inclusive(|byte| *byte == b'\n');
    let others: Vec<_> = lines
        .clone()
        .filter(|line| str::from_utf8(line).is_err())
        .collect();
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(&others.concat(), true);
    let code_page = detector.guess(None, Utf8Detection::Deny);
    lines
        .map(|line| str::from_utf8(line).map_or_else(|_| code_page.decode(line).0, Cow::Borrowed))
        .collect()
}

/// Reads UTF-16 without its mark, or UTF-8 with a stray zero. Pictures, archives and models have zero bytes too, but
/// other control characters however they are read.
fn from_text_with_zeros(bytes: &[u8]) -> Option<String> {
    let as_utf_8 = str::from_utf8(bytes).ok();
    let readings = [
        String::from_utf16le(bytes).ok(),
        String::from_utf16be(bytes).ok(),
    ];
    // In the wrong order of bytes, and for a text that is not UTF-16, hardly any character is ASCII.
    let as_utf_16 = readings
        .into_iter()
        .flatten()
        .find(|text| text.chars().filter(char::is_ascii).count() * 20 > text.chars().count());
    as_utf_16
        .or_else(|| as_utf_8.map(|text| text.replace('\0', " ")))
        .filter(|text| !text.contains(|c: char| c.is_control() && !c.is_whitespace()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn conversion_keeps_utf_8_lines_and_reads_unmarked_utf_16() {
        let chat = "Ann: Grüße 😀\nBo: привет, café\n";
        let damaged = [chat.as_bytes(), b"Bo: gr\xfc\xdf sch\xf6n\n"].concat();
        let cases: [(Vec<u8>, &str); 4] = [
            (damaged, &format!("{chat}Bo: grüß schön\n")),
            (
                chat.encode_utf16().flat_map(u16::to_le_bytes).collect(),
                chat,
            ),
            (
                chat.encode_utf16().flat_map(u16::to_be_bytes).collect(),
                chat,
            ),
            (
                "Ann: Grüße\nBo: y\0o, and how are you today?\n".into(),
                "Ann: Grüße\nBo: y o, and how are you today?\n",
            ),
        ];
        for (bytes, text) in cases {
            assert_eq!(to_utf_8(&bytes).as_deref(), Some(text.as_bytes()), "{text}");
        }
    }

    #[test]
    fn a_stored_worlds_texts_are_converted_once_and_other_files_stay() {
        let data_dir = tempfile::tempdir().unwrap();
        let dir = data_dir.path().join("own-worlds/inn");
        fs::create_dir_all(dir.join("chats")).unwrap();
        let chat = &b"Zo\xeb: Gr\xfc\xdfe aus M\xfcnchen\n"[..];
        let unchanged: [(&str, &[u8]); 3] = [
            ("inn.toml", "[world]\nname = 'inn' # Café".as_bytes()),
            ("face.png", b"\x89PNG\r\n\x1a\n\0\0"),
            (
                "news.xml",
                b"<?xml version='1.0' encoding='ISO-8859-1'?><a>\xe9</a>",
            ),
        ];
        for (name, bytes) in unchanged.into_iter().chain([("chats/zoe.txt", chat)]) {
            fs::write(dir.join(name), bytes).unwrap();
        }

        convert_own_worlds(data_dir.path());
        fs::write(dir.join("later.txt"), chat).unwrap();
        convert_own_worlds(data_dir.path());

        let converted = fs::read_to_string(dir.join("chats/zoe.txt")).unwrap();
        assert_eq!(converted, "Zoë: Grüße aus München\n");
        let originals = [("chats/zoe.txt.original", chat), ("later.txt", chat)];
        for (name, bytes) in unchanged.into_iter().chain(originals) {
            assert_eq!(fs::read(dir.join(name)).unwrap(), bytes, "{name}");
        }
    }
}
