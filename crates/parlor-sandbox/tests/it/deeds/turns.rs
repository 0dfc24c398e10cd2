//! The same commands leave the same lines in a chat and in a room of two seats.

use super::parrot::{AnswerStage, markers};
use super::{Seat, TalkHouse, dice};
use parlor_model::{LineEdit, SpeakerRole};
use parlor_services::talk::command::{TalkCommand, TalkOutcome};
use parlor_services::talk::connection::TalkUpdate;

const DEEDS: [&str; 5] = ["go on", "stop", "edit", "delete", "regenerate"];

/// Says a line, and does something while it is answered.
async fn play(seat: &mut Seat<'_>, deed: &str, number: usize) {
    let house = seat.house;
    let first = format!("zq{number}a");
    let second = format!("zq{number}b");
    house.let_answers_get(if deed == "go on" {
        AnswerStage::Nowhere
    } else {
        AnswerStage::Halfway
    });
    let line = seat.send(&first, false).await;
    if deed != "go on" {
        seat.until(|update| matches!(update, TalkUpdate::Piece(_)))
            .await;
    }
    match deed {
        "go on" => _ = seat.send(&second, false).await,
        "stop" => drop(seat.command(TalkCommand::Stop).await.unwrap()),
        "edit" => drop(
            seat.command(TalkCommand::Edit(line, LineEdit::Replace(second.clone())))
                .await
                .unwrap(),
        ),
        "delete" => drop(
            seat.command(TalkCommand::Edit(line, LineEdit::Delete))
                .await
                .unwrap(),
        ),
        _ => {}
    }
    house.let_answers_get(AnswerStage::End);
    if deed == "delete" {
        seat.until(|update| matches!(update, TalkUpdate::Status { is_over: true, .. }))
            .await;
        return;
    }
    let answer = seat.answer().await;
    let said = markers(&answer.text);
    assert_eq!(said.contains(&first), deed != "edit", "{deed}");
    assert_eq!(
        said.contains(&second),
        matches!(deed, "edit" | "go on"),
        "{deed}"
    );
    assert_eq!(answer.text.ends_with('…'), deed == "stop", "{deed}");
    if deed == "regenerate" {
        seat.command(TalkCommand::Regenerate(answer.id))
            .await
            .unwrap();
        seat.until(|update| matches!(update, TalkUpdate::Changed(_)))
            .await;
    }
}

/// The lines of a branch at the end, which has all that are not deleted.
async fn outcome(is_chat: bool, deeds: &[&str]) -> Vec<(SpeakerRole, String, Vec<String>)> {
    let house = TalkHouse::open(true).await;
    let mut seat = house.begin(is_chat).await;
    for (number, deed) in deeds.iter().enumerate() {
        play(&mut seat, deed, number).await;
    }
    let last = seat.ask("Well?").await;
    let Ok(TalkOutcome::Branched(branch)) = seat.command(TalkCommand::Branch(last.id)).await else {
        panic!("no branch");
    };
    let lines = house.lines(branch).await.into_iter();
    lines
        .map(|line| (line.role, line.text, line.changes.versions))
        .collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_chat_and_a_room_of_two_seats_end_with_the_same_lines() {
    let mut roll = dice(0);
    let deeds: Vec<_> = (0..25)
        .map(|_| *roll.pick(&DEEDS).unwrap())
        .chain(DEEDS)
        .collect();
    let (chat, room) = tokio::join!(outcome(true, &deeds), outcome(false, &deeds));
    assert_eq!(chat, room, "{deeds:?}");
    let count = |wanted| deeds.iter().filter(|deed| **deed == wanted).count();
    let answers = chat.iter().filter(|line| line.0 == SpeakerRole::Ai);
    assert_eq!(answers.clone().count(), deeds.len() + 1 - count("delete"));
    assert_eq!(
        answers.filter(|line| line.2.len() == 2).count(),
        count("regenerate")
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_script_seldom_regenerates_the_words_that_it_has_just_said() {
    for is_chat in [true, false] {
        let house = TalkHouse::open(false).await;
        let mut repeats = 0;
        for _ in 0..20 {
            let mut seat = house.begin(is_chat).await;
            let answer = seat.ask("Tell me a joke").await;
            seat.command(TalkCommand::Regenerate(answer.id))
                .await
                .unwrap();
            seat.until(|update| matches!(update, TalkUpdate::Changed(_)))
                .await;
            let lines = house.lines(seat.talk()).await;
            repeats += lines
                .iter()
                .filter(|line| line.id == answer.id && line.text == answer.text)
                .count();
        }
        // With two answers to choose from, all attempts give the same one once in 128 times.
        assert!(repeats <= 3, "{repeats} of 20, chat: {is_chat}");
    }
}
