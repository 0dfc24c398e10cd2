use super::*;
use std::fs;
use std::path::{Path, PathBuf};
use tempfile::TempDir;

const STORE: &[u8] = b"the store";
const INN: &str = "own-worlds/inn/inn.toml";

fn write(dir: &Path, path: &str, text: &str) {
    let path = dir.join(path);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, text).unwrap();
}

fn read(dir: &Path, path: &str) -> Option<String> {
    fs::read_to_string(dir.join(path)).ok()
}

fn model(address: &str, key: &str) -> String {
    format!(r#"{{"llm": "openai:m@http://{address}/v1", "key": "{key}"}}"#)
}

/// A backup of a data directory with these files.
fn backup_of(files: &[(&str, &str)]) -> (TempDir, PathBuf) {
    let dir = tempfile::tempdir().unwrap();
    for (path, text) in files {
        write(dir.path(), path, text);
    }
    let backup = dir.path().join("a.backup");
    fs::write(&backup, STORE).unwrap();
    append(&backup, dir.path(), &BTreeMap::new()).unwrap();
    (dir, backup)
}

fn restore(backup: &Path, dir: &Path, existing: ExistingFiles) -> String {
    let mut staged = StagedFiles::unpack(backup, dir).unwrap();
    staged.place(existing).unwrap().join("\n")
}

#[test]
fn a_backup_that_is_cut_anywhere_in_its_files_is_refused() {
    let (_dir, backup) = backup_of(&[(INN, "new")]);
    let layout = BackupLayout::of(&backup).unwrap();
    assert_eq!(
        (layout.store_bytes, layout.has_files),
        (STORE.len() as u64, true)
    );

    let whole = fs::read(&backup).unwrap();
    for length in STORE.len() + MARKER.len()..whole.len() {
        fs::write(&backup, &whole[..length]).unwrap();
        assert!(BackupLayout::of(&backup).is_err(), "{length}");
    }
    fs::write(&backup, STORE).unwrap();
    assert!(!BackupLayout::of(&backup).unwrap().has_files);
}

#[test]
fn a_damaged_file_is_found_before_anything_is_placed() {
    let (_dir, backup) = backup_of(&[("own-worlds/inn/a.png", "walrus")]);
    let mut bytes = fs::read(&backup).unwrap();
    let at = memchr::memmem::find(&bytes, b"walrus").unwrap();
    bytes[at] = b'W';
    fs::write(&backup, bytes).unwrap();

    let target = tempfile::tempdir().unwrap();
    assert!(StagedFiles::unpack(&backup, target.path()).is_err());
    assert_eq!(fs::read_dir(target.path()).unwrap().count(), 0);
}

#[test]
fn existing_worlds_give_way_only_with_their_store() {
    let (_dir, backup) = backup_of(&[
        (INN, "old"),
        ("own-worlds/.drafts/inn.json", "draft"),
        ("own-worlds/.unfinished/a", ""),
    ]);
    let target = tempfile::tempdir().unwrap();
    let dir = target.path();
    write(dir, INN, "new");
    write(dir, "own-worlds/shed/shed.toml", "later");
    let state = || {
        [
            INN,
            "own-worlds/shed/shed.toml",
            "own-worlds/.drafts/inn.json",
        ]
        .map(|path| read(dir, path))
    };

    assert!(restore(&backup, dir, ExistingFiles::Keep).contains("was there already"));
    assert_eq!(
        state(),
        ["new", "later", "draft"].map(|text| Some(text.to_owned()))
    );

    assert_eq!(restore(&backup, dir, ExistingFiles::Replace), "");
    assert_eq!(
        state(),
        [Some("old".to_owned()), None, Some("draft".to_owned())]
    );
    assert!(!dir.join("own-worlds/.unfinished").exists());
}

#[test]
fn a_key_stays_out_of_the_backup_and_is_not_lost_by_a_restore() {
    let (_dir, backup) = backup_of(&[(MODEL_FILE, &model("one:1", "sk-walrus"))]);
    let target = tempfile::tempdir().unwrap();
    let dir = target.path();
    assert!(restore(&backup, dir, ExistingFiles::Keep).contains("is not in the backup"));
    assert!(!read(dir, MODEL_FILE).unwrap().contains("walrus"));

    write(dir, MODEL_FILE, &model("one:1", "sk-zebra"));
    assert_eq!(restore(&backup, dir, ExistingFiles::Replace), "");
    assert!(read(dir, MODEL_FILE).unwrap().contains("zebra"));

    write(dir, MODEL_FILE, &model("other:1", "sk-zebra"));
    assert!(restore(&backup, dir, ExistingFiles::Replace).contains("replaced-model.json"));
    assert!(!read(dir, MODEL_FILE).unwrap().contains("zebra"));
    assert!(read(dir, "replaced-model.json").unwrap().contains("zebra"));
}
