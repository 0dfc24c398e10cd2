//! Runs damaged uploads through their fuzz targets.

#[path = "../../../../fuzz/fuzz_targets/uploads.rs"]
mod uploads;

use parlor_model::process::dice::Dice;
use std::path::Path;

/// Passes each seed of a target to `read`: as it is, and then with parts of it copied over others.
fn run(target: &str, read: fn(&[u8])) {
    let mut roll = Dice::new(7, uuid::Uuid::nil()).roll(target);
    let dir = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../../fuzz/seeds")
        .join(target);
    let mut files: Vec<_> = dir
        .read_dir()
        .unwrap()
        .map(|file| file.unwrap().path())
        .collect();
    files.sort();

    for file in files {
        let seed = std::fs::read(file).unwrap();
        read(&seed);
        for _ in 0..100 {
            let [source, place] = [(); 2].map(|()| {
                let start = roll.below(seed.len());
                start..seed.len().min(start + roll.below(8))
            });
            read(&[&seed[..place.start], &seed[source], &seed[place.end..]].concat());
        }
    }
}

#[test]
fn a_damaged_upload_causes_no_panic() {
    run("lorebooks", uploads::lorebooks);
    run("chats", uploads::chats);
    run("worlds", uploads::worlds);
    run("stories", uploads::stories);
    run("saves", uploads::saves);
    run("bodies", uploads::bodies);
}
