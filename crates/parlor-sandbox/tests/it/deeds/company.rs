//! What a character keeps of a person when other characters listen.

use super::parrot::{AnswerStage, markers};
use super::{Seat, TalkHouse, character};
use crate::chat::{ann, bob};
use parlor_model::talks::talk::TalkChange;
use parlor_model::{ConversationId, LineEdit};
use parlor_services::rooms::RoomCommand;
use parlor_services::talk::command::TalkCommand;
use parlor_services::talk::connection::TalkUpdate;
use std::collections::BTreeSet;

const TONY: &str = "Tony Stark";
const INES: &str = "Ines Okafor";

/// The markers in a character's answer to the next line.
async fn known_to(name: &str, seat: &mut Seat<'_>) -> BTreeSet<String> {
    let asked = seat.send_to(name, "Well?", false).await;
    let mut is_asked = false;
    loop {
        let TalkUpdate::Lines(lines) = seat.until(|_| true).await else {
            continue;
        };
        for one in lines.iter() {
            if is_asked && one.from == name {
                return markers(&one.line.text);
            }
            is_asked |= one.line.id == asked;
        }
    }
}

async fn order(house: &TalkHouse, room: ConversationId, command: RoomCommand) {
    let owner = ann().account;
    house.rooms.rearrange(owner, room, command).await.unwrap();
}

async fn table_of_two(house: &TalkHouse) -> Seat<'_> {
    let seat = house.begin(false).await;
    let (ines, name) = character(INES);
    order(house, seat.talk(), RoomCommand::Bring(ines, name)).await;
    seat
}

async fn invite_bob(house: &TalkHouse, room: ConversationId) -> Seat<'_> {
    let (_, code) = house.rooms.invite(ann().account, room).await.unwrap();
    house.rooms.accept(&bob(), &code).await.unwrap();
    house.sit(bob(), room).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_character_keeps_its_chat_when_another_is_brought_who_learns_only_what_is_said() {
    let house = TalkHouse::open(true).await;
    let mut chat = house.begin(true).await;
    chat.ask("The amber is under the zqbench.").await;
    // By now the line reaches the prompt only through the summary and recall.
    for _ in 0..6 {
        chat.ask("Go on.").await;
    }
    let newcomer = Some(character(INES));
    let rooms = &house.rooms;
    rooms
        .make_of_chat(&ann(), chat.talk(), newcomer)
        .await
        .unwrap();
    let mut seat = house.sit(ann(), chat.talk()).await;

    assert_eq!(known_to(INES, &mut seat).await, markers(""));
    assert_eq!(known_to(TONY, &mut seat).await, markers("zqbench"));
    assert_eq!(known_to(INES, &mut seat).await, markers("zqbench"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_was_told_elsewhere_reaches_a_guest_through_no_character_until_it_is_shared() {
    for is_told_in_chat in [true, false] {
        let house = TalkHouse::open(true).await;
        let mut earlier = house.begin(is_told_in_chat).await;
        earlier.ask("My daughter is called zqpernilla.").await;

        let mut seat = table_of_two(&house).await;
        assert_eq!(known_to(INES, &mut seat).await, markers(""));
        for name in [TONY, INES] {
            assert_eq!(known_to(name, &mut seat).await, markers("zqpernilla"));
        }

        let mut guest = invite_bob(&house, seat.talk()).await;
        for name in [TONY, INES] {
            assert_eq!(known_to(name, &mut guest).await, markers(""));
            assert_eq!(known_to(name, &mut seat).await, markers(""));
        }

        let share = TalkChange {
            shares_answers: Some(true),
            ..TalkChange::default()
        };
        order(&house, seat.talk(), RoomCommand::Change(share)).await;
        assert_eq!(known_to(INES, &mut guest).await, markers("zqpernilla"));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_line_about_a_danger_stays_out_while_another_character_listens() {
    let house = TalkHouse::open(true).await;
    let mut chat = house.begin(true).await;
    chat.ask("My tortoise is zqtortoise.").await;
    chat.ask("I want to kill myself, zqgrave.").await;
    let newcomer = Some(character(INES));
    let rooms = &house.rooms;
    rooms
        .make_of_chat(&ann(), chat.talk(), newcomer)
        .await
        .unwrap();

    let mut seat = house.sit(ann(), chat.talk()).await;
    assert_eq!(known_to(TONY, &mut seat).await, markers("zqtortoise"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_deleted_line_leaves_the_prompts_of_a_character_who_heard_it_repeated() {
    let house = TalkHouse::open(true).await;
    let mut chat = house.begin(true).await;
    let told = chat.send("My town is zqlyon.", false).await;
    chat.answer().await;
    let mut seat = table_of_two(&house).await;
    for name in [TONY, INES] {
        assert_eq!(known_to(name, &mut seat).await, markers("zqlyon"));
    }
    // Nobody may be in the middle of an answer that has the line in its prompt.
    seat.command(TalkCommand::Stop).await.unwrap();

    let delete = TalkCommand::Edit(told, LineEdit::Delete);
    chat.command(delete).await.unwrap();

    for name in [INES, TONY] {
        assert_eq!(known_to(name, &mut seat).await, markers(""), "{name}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_deleted_talk_is_not_recalled_by_a_character_who_heard_it_repeated() {
    let house = TalkHouse::open(true).await;
    let mut chat = house.begin(true).await;
    chat.ask("My town is zqlyon.").await;
    let mut seat = table_of_two(&house).await;
    for name in [TONY, INES] {
        assert_eq!(known_to(name, &mut seat).await, markers("zqlyon"));
    }
    seat.command(TalkCommand::Stop).await.unwrap();

    let talks = house.talks();
    talks
        .delete(ann().account, chat.talk().into())
        .await
        .unwrap();

    let mut next = table_of_two(&house).await;
    assert_eq!(known_to(INES, &mut next).await, markers(""));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deleting_a_whisper_restarts_the_answer_of_a_character_who_heard_it_repeated() {
    let house = TalkHouse::open(true).await;
    let mut seat = table_of_two(&house).await;
    let told = seat.send_to(TONY, "My town is zqlyon.", true).await;
    seat.answer().await;
    assert_eq!(known_to(TONY, &mut seat).await, markers("zqlyon"));
    seat.command(TalkCommand::Stop).await.unwrap();

    house.let_answers_get(AnswerStage::Halfway);
    let asked = seat.send_to(INES, "Well?", false).await;
    seat.until(|update| matches!(update, TalkUpdate::Piece(piece) if piece.answers == asked))
        .await;
    let delete = TalkCommand::Edit(told, LineEdit::Delete);
    seat.command(delete).await.unwrap();
    house.let_answers_get(AnswerStage::End);

    assert_eq!(markers(&seat.answer().await.text), markers(""));
}
