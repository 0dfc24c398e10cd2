//! The format of a packed world: a zip with `world.toml`, the files that it names under `files/`, and the
//! catalogue's characters under `catalogue/`, each as `SLUG.json` and optionally `SLUG.picture`.
//!
//! A bundle may be untrusted: every name is validated before it becomes a path, every file is unpacked with a size
//! limit, and only the entries listed here are read.

use anyhow::{Context, bail};
use parlor_cards::limits::{JSON_BYTES_MAX, PICTURE_BYTES_MAX};
use parlor_import::archives::{has_more_files_than, read_declared, unpacked_upload_bytes_max};
use parlor_model::Slug;
use parlor_model::files::encoding;
use parlor_model::text::byte_size;
use parlor_ports::catalogue::CATALOGUE_MAX;
use parlor_services::world_editor::PACKED_WORLD_BYTES_MAX;
use std::collections::BTreeMap;
use std::io::{Cursor, Seek, Write};
use std::path::{Component, Path};
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipArchive, ZipWriter};

/// The maximum size of a packed bundle.
pub const BUNDLE_BYTES_MAX: u64 = PACKED_WORLD_BYTES_MAX as u64;
/// The maximum total size of a bundle, unpacked.
const UNPACKED_BYTES_MAX: usize = 1 << 30;
/// The most that a much smaller upload may unpack to.
const COMPRESSED_UPLOAD_BYTES_MAX: usize = 64 << 20;
/// The maximum size of the world file, and of each file that it names, unpacked.
const FILE_BYTES_MAX: usize = 64 << 20;
/// Maximum compression ratio of a file.
const RATIO_MAX: u64 = 1_000;
/// The maximum number of files that a world names.
const FILES_MAX: usize = 10_000;
const REPACK: &str = "pack the world again with 'parlor world export'";

const WORLD: &str = "world.toml";
/// The settings file that this program reads from its working directory.
const SETTINGS: &str = "parlor.toml";
const FILES: &str = "files/";
const CATALOGUE: &str = "catalogue/";
const CARD: &str = ".json";
const PICTURE: &str = ".picture";

/// A world with all that belongs to it.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct WorldBundle {
    /// The world file.
    pub text: String,
    /// The files that the world file names, keyed by the paths that it uses.
    pub files: BTreeMap<String, Vec<u8>>,
    pub catalogue: BTreeMap<Slug, BundledCharacter>,
}

#[derive(Debug, Default, PartialEq, Eq)]
pub struct BundledCharacter {
    /// The card, as JSON.
    pub card: Vec<u8>,
    /// The picture's file.
    pub picture: Option<Vec<u8>>,
}

impl WorldBundle {
    /// Packs the bundle. The same world always gives the same bytes.
    pub fn write(&self, mut to: impl Write + Seek) -> anyhow::Result<()> {
        let unpacked = self.unpacked_bytes();
        // A compressed upload may not unpack to this size, so such a world is stored as it is.
        if unpacked > COMPRESSED_UPLOAD_BYTES_MAX {
            return self.write_as(CompressionMethod::Stored, to);
        }

        // A world that compresses too well to be uploaded again is not compressed.
        let mut packed = Cursor::new(Vec::new());
        self.write_as(CompressionMethod::Deflated, &mut packed)?;
        if unpacked > unpacked_bytes_max_of_upload(packed.get_ref()) {
            return self.write_as(CompressionMethod::Stored, to);
        }
        Ok(to.write_all(packed.get_ref())?)
    }

    pub(crate) fn unpacked_bytes(&self) -> usize {
        let characters = self
            .catalogue
            .values()
            .flat_map(|character| character.picture.iter().chain([&character.card]));
        let files = self.files.values().chain(characters);
        self.text.len() + files.map(Vec::len).sum::<usize>()
    }

    /// Writes the bundle as a zip whose entries are compressed by `method`.
    fn write_as(&self, method: CompressionMethod, to: impl Write + Seek) -> anyhow::Result<()> {
        let mut zip = ZipWriter::new(to);
        let mut add_file = |name: &str, bytes: &[u8]| -> anyhow::Result<()> {
            let options = SimpleFileOptions::default().compression_method(method);
            zip.start_file(name, options)?;
            zip.write_all(bytes)?;
            Ok(())
        };

        add_file(WORLD, self.text.as_bytes())?;
        for (path, bytes) in &self.files {
            add_file(&format!("{FILES}{path}"), bytes)?;
        }
        for (slug, character) in &self.catalogue {
            add_file(&format!("{CATALOGUE}{slug}{CARD}"), &character.card)?;
            if let Some(picture) = &character.picture {
                add_file(&format!("{CATALOGUE}{slug}{PICTURE}"), picture)?;
            }
        }
        zip.finish()?;
        Ok(())
    }

    /// Unpacks a bundle.
    ///
    /// # Errors
    /// Fails if the bytes are not a bundle, or hold entries or sizes that no world needs.
    pub fn read(bytes: &[u8]) -> anyhow::Result<Self> {
        Self::read_at_most(bytes, UNPACKED_BYTES_MAX)
    }

    /// As [`Self::read`], with a server's lower limit for the total size of the unpacked files.
    pub fn read_upload(bytes: &[u8]) -> anyhow::Result<Self> {
        Self::read_at_most(bytes, unpacked_bytes_max_of_upload(bytes))
    }

    /// Unpacks a bundle, and refuses it if its files would take more than `unpacked_bytes_max` together.
    fn read_at_most(bytes: &[u8], unpacked_bytes_max: usize) -> anyhow::Result<Self> {
        // The entries are the world file, the files that it names, and a card and a picture for each character.
        let entries_max = 1 + FILES_MAX + 2 * usize::try_from(CATALOGUE_MAX).unwrap_or(usize::MAX);
        if has_more_files_than(bytes, entries_max) {
            bail!("it has more than {entries_max} files: {REPACK}");
        }
        let mut zip = ZipArchive::new(Cursor::new(bytes)).context("it is not a packed world")?;
        if zip.has_duplicate_names() {
            bail!("it has two files of the same name");
        }

        let mut bundle = Self::default();
        let mut text = None;
        let mut bytes_left = unpacked_bytes_max;
        for index in 0..zip.len() {
            let file = zip.by_index(index)?;
            if file.is_dir() {
                continue;
            }

            let name = file
                .name()
                .context("a name in it is not text")?
                .into_owned();
            let shown_name: String = name.chars().filter(|c| !c.is_control()).take(100).collect();
            let entry = BundleEntry::of(&name)
                // An entry that is neither a directory nor a file is a symbolic link.
                .filter(|_| file.is_file())
                .with_context(|| format!("'{shown_name}' does not belong in a packed world"))?;

            // The sizes that the entry declares are checked before anything is unpacked.
            if file.size() / RATIO_MAX > file.compressed_size() {
                bail!("'{shown_name}' is packed more than {RATIO_MAX} to 1: {REPACK}");
            }
            let size = usize::try_from(file.size()).unwrap_or(usize::MAX);
            if size > bytes_left {
                bail!(
                    "its files take more than {} together, which is the limit for an archive of its size: leave some \
                     out, pack it without compression, or unpack it on the server's machine",
                    byte_size(unpacked_bytes_max)
                );
            }
            if size > entry.bytes_max() {
                bail!(
                    "'{shown_name}' is larger than {}: leave it out",
                    byte_size(entry.bytes_max())
                );
            }
            let unpacked =
                read_declared(file, size).with_context(|| format!("'{shown_name}' is damaged"))?;
            bytes_left -= unpacked.len();

            match entry {
                BundleEntry::World => text = Some(unpacked),
                BundleEntry::File(path) => {
                    bundle.files.insert(path, unpacked);
                }
                BundleEntry::Card(slug) => {
                    bundle.catalogue.entry(slug).or_default().card = unpacked
                }
                BundleEntry::Picture(slug) => {
                    bundle.catalogue.entry(slug).or_default().picture = Some(unpacked);
                }
            }
        }

        bundle.finish(text)
    }

    /// Completes an unpacked bundle with the bytes of its world file. Fails if there is none, or if a card is missing.
    fn finish(mut self, world_file: Option<Vec<u8>>) -> anyhow::Result<Self> {
        let text =
            world_file.with_context(|| format!("it is not a packed world: it has no '{WORLD}'"))?;
        self.text = encoding::decode(&text)
            .with_context(|| format!("'{WORLD}'"))?
            .into_owned();
        for (slug, character) in &self.catalogue {
            if character.card.is_empty() {
                bail!("'{CATALOGUE}{slug}{PICTURE}' is a picture without a card");
            }
        }
        Ok(self)
    }
}

/// The size to which an uploaded world may unpack. It is never less than one card's JSON, nor than twice the upload's
/// size.
fn unpacked_bytes_max_of_upload(zip: &[u8]) -> usize {
    unpacked_upload_bytes_max(zip.len())
        .clamp(JSON_BYTES_MAX, COMPRESSED_UPLOAD_BYTES_MAX)
        .max(2 * zip.len())
        .min(UNPACKED_BYTES_MAX)
}

enum BundleEntry {
    World,
    File(String),
    Card(Slug),
    Picture(Slug),
}

impl BundleEntry {
    /// What an entry with this name holds, or `None` if no bundle has such an entry.
    fn of(name: &str) -> Option<Self> {
        if name == WORLD {
            return Some(Self::World);
        }
        if let Some(path) = name.strip_prefix(FILES) {
            return is_plain(path).then(|| Self::File(path.to_owned()));
        }
        let name = name.strip_prefix(CATALOGUE)?;
        if let Some(slug) = name.strip_suffix(CARD) {
            return Slug::new(slug).ok().map(Self::Card);
        }
        Slug::new(name.strip_suffix(PICTURE)?)
            .ok()
            .map(Self::Picture)
    }

    fn bytes_max(&self) -> usize {
        match self {
            Self::World | Self::File(_) => FILE_BYTES_MAX,
            Self::Card(_) => JSON_BYTES_MAX,
            Self::Picture(_) => PICTURE_BYTES_MAX,
        }
    }
}

/// Whether a path stays below its base directory on every system, and avoids files that programs read automatically,
/// such as `.env` and `.git`.
pub fn is_plain(path: &str) -> bool {
    !path.is_empty()
        && path.len() <= 1_000
        && !path.contains(|c: char| c == '\\' || c == ':' || c.is_control())
        && !path.ends_with('/')
        && !path
            .split('/')
            .any(|part| part.starts_with('.') || part.eq_ignore_ascii_case(SETTINGS))
        && Path::new(path)
            .components()
            .all(|part| matches!(part, Component::Normal(_)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bundle() -> WorldBundle {
        WorldBundle {
            text: "[world]\nname = \"coast\"\n".to_owned(),
            files: BTreeMap::from([("dialects/banter.json".to_owned(), b"{}".to_vec())]),
            catalogue: BTreeMap::from([(
                Slug::new("marla-quince").unwrap(),
                BundledCharacter {
                    card: b"{\"name\":\"Marla Quince\"}".to_vec(),
                    picture: Some(vec![1, 2, 3]),
                },
            )]),
        }
    }

    fn packed(bundle: &WorldBundle) -> Vec<u8> {
        let mut bytes = Cursor::new(Vec::new());
        bundle.write(&mut bytes).unwrap();
        bytes.into_inner()
    }

    /// A zip with these files.
    fn zip_of(files: &[(&str, &[u8])]) -> Vec<u8> {
        let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
        for (name, bytes) in files {
            zip.start_file(*name, SimpleFileOptions::default()).unwrap();
            zip.write_all(bytes).unwrap();
        }
        zip.finish().unwrap().into_inner()
    }

    #[test]
    fn a_bundle_round_trips_and_always_packs_to_the_same_bytes() {
        let bundle = bundle();
        let bytes = packed(&bundle);
        assert_eq!(bytes, packed(&bundle));
        assert_eq!(WorldBundle::read(&bytes).unwrap(), bundle);
    }

    #[test]
    fn unsafe_paths_are_refused() {
        for name in [
            "files/../../evil",
            "files//etc/passwd",
            "files/a/../../b",
            "files/C:evil",
            "files/.env",
            "files/.git/config",
            "files/parlor.toml",
            "files/a\\..\\b",
            "files/",
            "catalogue/../x.json",
            "catalogue/UPPER.json",
            "elsewhere.txt",
            "/etc/passwd",
        ] {
            let bytes = zip_of(&[("world.toml", b""), (name, b"x")]);
            let refused = WorldBundle::read(&bytes).map(|bundle| bundle.files);
            // A trailing slash makes a directory, which is skipped.
            let harmless = name.ends_with('/') && refused.as_ref().is_ok_and(BTreeMap::is_empty);
            assert!(refused.is_err() || harmless, "{name}: {refused:?}");
        }
    }

    #[test]
    fn a_zip_bomb_is_refused() {
        let zeros = vec![0; FILE_BYTES_MAX + 1];
        let bomb = zip_of(&[("world.toml", b""), ("files/zeros", &zeros)]);
        let error = WorldBundle::read(&bomb).unwrap_err().to_string();
        assert!(
            error.contains("packed more than") || error.contains("larger"),
            "{error}"
        );
    }

    #[test]
    fn damaged_bundles_are_refused_without_a_panic() {
        let whole = packed(&bundle());
        for cut in 0..whole.len() {
            let _ = WorldBundle::read(&whole[..cut]);
            let mut other = whole.clone();
            other[cut] ^= 0xff;
            let _ = WorldBundle::read(&other);
        }
        assert!(WorldBundle::read(b"no zip").is_err());
        let orphan = zip_of(&[("world.toml", b""), ("catalogue/a.picture", b"x")]);
        assert!(WorldBundle::read(&orphan).is_err());
    }
}
