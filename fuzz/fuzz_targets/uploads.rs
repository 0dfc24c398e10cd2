//! Exercises the readers of uploads. The fuzz targets call this, and so does `cargo test` with damaged seeds.

use parlor_cards::limits::LORE_ENTRIES_MAX;
use parlor_drafting::DraftBrief;
use parlor_import::card::read_uploaded_lorebook;
use parlor_import::transcript::{PiecePosition, TranscriptFile, read_transcript};
use parlor_model::files::json_extent::JsonExtent;
use parlor_ports::playthroughs::SaveContent;
use parlor_services::world_drafter::DraftOptions;
use parlor_world_files::bundle::WorldBundle;
use parlor_world_files::{footprint, load_from};
use serde_json::Value;
use uuid::Uuid;

pub(crate) fn lorebooks(bytes: &[u8]) {
    if let Ok(book) = read_uploaded_lorebook(bytes) {
        assert_eq!(
            book.entry_texts().len(),
            book.entries().min(LORE_ENTRIES_MAX)
        );
        book.warnings();
    }
}

pub(crate) fn chats(bytes: &[u8]) {
    if let Ok(read) = read_transcript(bytes, "Orla") {
        let whole = PiecePosition {
            is_first: true,
            is_last: true,
        };
        let written = TranscriptFile::Parlor.write(&read.chat, whole);
        let again =
            read_transcript(written.as_bytes(), "Orla").expect("what is written can be read");
        assert_eq!(again.chat.lines.len(), read.chat.lines.len());
    }
}

/// A packed world, or else a world file.
pub(crate) fn worlds(bytes: &[u8]) {
    let bundle = WorldBundle::read_upload(bytes).unwrap_or_else(|_| WorldBundle {
        text: String::from_utf8_lossy(bytes).into_owned(),
        ..WorldBundle::default()
    });
    if footprint::check_toml(&bundle.text).is_ok()
        && footprint::check_bundle(&bundle).is_ok()
        && let Err(problems) = load_from("world.toml", &bundle.text, &bundle.files)
    {
        assert!(!problems.to_string().is_empty());
    }
}

pub(crate) fn stories(bytes: &[u8]) {
    if let Ok(decoded) = parlor_model::files::encoding::decode(bytes) {
        let options = DraftOptions {
            source: decoded.into_owned(),
            ..DraftOptions::default()
        };
        assert_eq!(DraftBrief::new(&options, 7), DraftBrief::new(&options, 7));
    }
}

pub(crate) fn saves(bytes: &[u8]) {
    if let Ok(mut save) = serde_json::from_slice::<SaveContent>(bytes) {
        let renewed = save.renew_ids(Uuid::nil(), Uuid::nil());
        assert_eq!(renewed.len(), save.chats.len() + save.rooms.len());
    }
}

/// A JSON body never has more values than were counted before it was parsed.
pub(crate) fn bodies(bytes: &[u8]) {
    let extent = JsonExtent {
        values_max: 30,
        ..JsonExtent::for_text_size(bytes.len())
    };
    if extent.check(bytes).is_ok()
        && let Ok(json) = serde_json::from_slice(bytes)
    {
        assert!(values_in(&json) <= extent.values_max);
    }
}

fn values_in(json: &Value) -> usize {
    1 + match json {
        Value::Array(items) => items.iter().map(values_in).sum(),
        Value::Object(members) => members.values().map(values_in).sum(),
        _ => 0,
    }
}
