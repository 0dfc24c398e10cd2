//! The example game can be won, and its page shows its real code.

use crate::accounts::guests::bundled;
use parlor_blackbox::{boxes, ended};
use std::fs;
use std::process::Command;

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/..");

/// What the player types, and a part of what the game then prints.
const MOVES: [(&str, &str); 17] = [
    ("A bed, please.", "one bed each"),
    ("search", "You find nothing."),
    ("An ale for Bram, please.", "5 coins"),
    ("An ale for Bram, please.", "4 coins"),
    ("again", "4 coins"),
    ("bram", "[bram"),
    ("What do you know?", "under the hearthstone"),
    ("search", "9 coins"),
    ("search", "You find nothing."),
    ("save", "Saved."),
    ("maud", "[maud"),
    ("A bed, please.", "1 coins, key]"),
    ("undo", "9 coins]"),
    ("sleep", "locked"),
    ("load", "Loaded."),
    ("A bed, please.", "1 coins, key]"),
    ("sleep", "You sleep like a stone."),
];

#[tokio::test]
async fn the_example_game_can_be_won_without_a_model() {
    let examples = format!("{ROOT}/examples/game");
    let (dir, _server, api) = bundled(&format!("{examples}/tavern.toml"), &[]).await;
    let moves = dir.path().join("moves");
    fs::write(&moves, MOVES.map(|(typed, _)| typed).join("\n")).unwrap();
    let mut create_key = parlor_blackbox::command(dir.path());
    create_key.args(["key", "create", "--people", "--data-dir=."]);
    let key = ended(create_key).await.well();

    let mut game = Command::new("sh");
    game.args([
        "-c",
        r#"python3 "$0/game.py" "$1" < "$2""#,
        &examples,
        &api.base,
    ])
    .arg(moves)
    .env("PARLOR_KEY", key);
    let played = ended(game).await.well();

    let mut rest = played.as_str();
    for (typed, printed) in MOVES {
        let found = rest.split_once(printed);
        (_, rest) =
            found.unwrap_or_else(|| panic!("'{printed}' doesn't follow '{typed}':\n{played}"));
    }
}

#[test]
fn the_code_on_the_page_is_that_of_the_example() {
    let read = |file: &str| fs::read_to_string(format!("{ROOT}/{file}")).unwrap();
    let unindented = |text: &str| Vec::from_iter(text.lines().map(str::trim_start)).join("\n");
    let example = unindented(&(read("examples/game/tavern.toml") + &read("examples/game/game.py")));

    let mut shown = boxes(&read("docs/program/game.md"));
    shown.retain(|one| ["toml", "python"].contains(&one.info.as_str()));
    shown.retain(|one| !one.text.starts_with("sign_up") && !one.text.contains("buy_pelts"));
    assert!(shown.len() > 5);
    for one in shown {
        assert!(
            example.contains(&unindented(&one.text)),
            "line {}",
            one.line
        );
    }
}
