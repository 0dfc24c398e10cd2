//! The solutions that `parlor check` prints are played on a real server.

use super::Detective;
use crate::accounts::guests::bundled;
use crate::with_model::text;
use parlor_blackbox::{Api, command, ended, printed_seed};
use parlor_model::{Dice, Roll};
use reqwest::Method;
use serde_json::{Value, json};
use std::collections::HashMap;
use uuid::Uuid;

const SUSPECTS: [&str; 3] = ["ada", "bo", "cy"];
const THINGS: [&str; 8] = [
    "glove", "lantern", "ticket", "ribbon", "hammer", "bottle", "saddle", "violin",
];
const UNHURRIED: [(&str, &str); 1] = [("PARLOR_LIMITS__LINES_PER_MINUTE", "10000")];

/// Makes the printed moves as a new player on a server without a model, and returns the verdict.
pub(crate) async fn follow(api: &Api, world: &str, printed: &str) -> Value {
    play(&Detective::up(api, world, "ann").await, printed).await
}

async fn play(player: &Detective, printed: &str) -> Value {
    let cast = player
        .get(&format!("/api/worlds/{}/characters", player.world))
        .await
        .expect(200);
    let slugs: HashMap<_, _> = cast["items"]
        .as_array()
        .unwrap()
        .iter()
        .map(|one| (text(&one["name"]), text(&one["slug"])))
        .collect();

    let mut talks = HashMap::new();
    let mut notes = Vec::new();
    let mut moves = printed
        .lines()
        .filter_map(|line| line.trim_start().split_once(". "))
        .filter(|(number, _)| number.parse::<usize>().is_ok());
    let accused = loop {
        let (_, made) = moves.next().unwrap();
        let (verb, rest) = made.trim_end_matches('.').split_once(' ').unwrap();
        let (suspect, line) = match verb {
            "Ask" => rest
                .split_once(": ")
                .map(|(who, line)| (who, line.trim_matches('"').to_owned()))
                .unwrap(),
            "Pay" => (
                rest.trim_end_matches(" a compliment"),
                "You are very kind.".to_owned(),
            ),
            "Confront" => (
                rest.split_once(" with ").unwrap().0,
                cited(rest, &notes, "text").join(" "),
            ),
            _ => break rest,
        };

        if !talks.contains_key(suspect) {
            talks.insert(suspect, player.talk(&[&slugs[suspect]]).await);
        }
        let told = player.say(&talks[suspect], &line).await["told"][0].clone();
        let case = player.case().await;
        let note = case["facts"]
            .as_array()
            .unwrap()
            .iter()
            .find(|note| note["id"] == told);
        assert_eq!(
            note.is_some(),
            verb != "Pay" && line != "Did you do it?",
            "{made} in {printed}"
        );
        assert!(
            note.is_none_or(|note| printed.contains(&text(&note["text"]))),
            "{made}: {note:?}"
        );
        notes.push(note.cloned().unwrap_or_default());
    };

    let evidence = cited(printed.rsplit_once(". Accuse ").unwrap().1, &notes, "id");
    let path = format!("/me/cases/{}/accusation", player.world);
    player
        .post(&path, json!({ "character": accused, "evidence": evidence }))
        .await
        .expect(200)["verdict"]
        .take()
}

/// A field of each note to which these words refer by its move.
fn cited(words: &str, notes: &[Value], field: &str) -> Vec<String> {
    let numbers = words.split("the note from move ").skip(1).map(|rest| {
        rest.split([' ', '.'])
            .next()
            .unwrap()
            .parse::<usize>()
            .unwrap()
    });
    numbers
        .map(|number| text(&notes[number - 1][field]))
        .collect()
}

/// A small mystery with random witnesses, conditions and settings.
fn random_mystery(name: &str, roll: &mut Roll) -> String {
    let mut file = format!("[world]\nname = '{name}'\naccess = 'session'\n");
    file += ["", "[mechanics.rooms]\n", "[memory]\npeople = 'session'\n"][roll.below(3)];
    for suspect in SUSPECTS {
        file += &format!("[[characters]]\nname = '{suspect}'\n");
    }

    let clearing = [2 + roll.below(3), 5 + roll.below(3)];
    for (index, thing) in THINGS.iter().enumerate() {
        file += &format!(
            "[[facts]]\nid = '{thing}'\ntext = 'There was a {thing}.'\nknown_by = ['{}']\n",
            SUSPECTS[roll.below(3)]
        );
        file += &match if index < 2 { 0 } else { roll.below(4) } {
            0 => format!("asked_by = ['{thing}']\n"),
            1 => "secret = true\ntell_if.trust = 0.5\n".to_owned(),
            2 => format!(
                "secret = true\ntell_if.knows = ['{}']\n",
                THINGS[roll.below(index)]
            ),
            _ => format!(
                "secret = true\ntell_if.contradiction = ['{}', '{}']\n",
                THINGS[roll.below(index - 1)],
                THINGS[index - 1]
            ),
        };
        if let Some(innocent) = clearing.iter().position(|at| *at == index) {
            file += &format!("clears = ['{}']\n", SUSPECTS[innocent]);
        }
    }

    file += &format!(
        "[mystery]\nbriefing = 'Who?'\nculprit = 'cy'\ntruth = 'Cy.'\nfacts_min = {}\n",
        roll.below(4)
    );
    if roll.chance(0.5) {
        file += &format!(
            "evidence = [{{ question = 'Why?', notes = ['{}'] }}]\n",
            THINGS[roll.below(THINGS.len())]
        );
    }
    file
}

#[tokio::test]
async fn the_printed_solutions_of_random_mysteries_solve_them() {
    let folder = tempfile::tempdir().unwrap();
    let mut roll = Dice::new(printed_seed(), Uuid::nil()).roll("mysteries");
    let mut files = Vec::new();
    for number in 0..16 {
        let file = folder.path().join(format!("case-{number}.toml"));
        std::fs::write(&file, random_mystery(&format!("case-{number}"), &mut roll)).unwrap();
        files.push(file.to_str().unwrap().to_owned());
    }

    let (_dir, _server, api) = bundled(&files.join(" "), &UNHURRIED).await;
    let mut ann = Detective::up(&api, "", "ann").await;
    for (number, file) in files.iter().enumerate() {
        let mut check = command(folder.path());
        check.args(["check", file]);
        let printed = ended(check).await.well();
        ann.world = format!("case-{number}");
        assert_eq!(play(&ann, &printed).await["solved"], true, "{printed}");
    }
}

#[tokio::test]
async fn a_mystery_in_which_no_talk_can_begin_fails_the_check() {
    let folder = tempfile::tempdir().unwrap();
    let file = random_mystery("shut", &mut Dice::new(1, Uuid::nil()).roll("mysteries"))
        .replace("[mechanics.rooms]", "");
    std::fs::write(
        folder.path().join("shut.toml"),
        file + "[mechanics.rooms]\nallowed = false\n",
    )
    .unwrap();

    let mut check = command(folder.path());
    check.args(["check", "shut.toml"]);
    let checked = ended(check).await;
    assert!(
        checked.code == Some(1) && checked.err.contains("no player can begin a talk"),
        "{checked:?}"
    );
}

#[tokio::test]
async fn a_note_still_opens_a_secret_after_the_suspect_has_forgotten_everything() {
    let (_dir, _server, api) = bundled("mystery", &[]).await;
    let ann = Detective::up(&api, "mystery", "ann").await;
    ann.say(&ann.talk(&["cora"]).await, "Did you notice anything odd?")
        .await;
    let cook = ann.talk(&["pruitt"]).await;
    ann.send(Method::DELETE, "/me/memories/pruitt", json!({}))
        .await
        .expect(204);

    ann.say(&cook, &text(&ann.case().await["facts"][0]["text"]))
        .await;
    assert_eq!(ann.case().await["facts"][1]["secret"], true);
}
