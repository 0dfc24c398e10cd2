//! The migration to data format 38, before which an uploaded world could have chats, cards and topics in a code page.

use super::directory_of;
use super::own::OwnWorlds;
use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use parlor_import::markup;
use parlor_os::private;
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

/// A stored file in UTF-8, or `None` if it can be read as it is. Pictures, archives and models all have zero bytes.
pub fn to_utf_8(bytes: &[u8]) -> Option<Vec<u8>> {
    if bytes.contains(&0) || markup::decode(bytes).is_ok() {
        return None;
    }
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(bytes, true);
    let (text, ..) = detector.guess(None, Utf8Detection::Deny).decode(bytes);
    Some(text.into_owned().into_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;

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
