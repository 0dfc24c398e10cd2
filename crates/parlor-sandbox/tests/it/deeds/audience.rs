//! Whatever people do, no marker reaches somebody who may not hear it, and none survives its deletion.

use super::parrot::{AnswerStage, markers};
use super::{Seat, TalkHouse, character, dice};
use crate::chat::{PATIENCE, ann, bob};
use parlor_engine::rooms::RoomRules;
use parlor_model::room::{RoomLine, TalkChange};
use parlor_model::{ConversationId, LineEdit, Roll, SpeakerRole};
use parlor_ports::rooms::{RoomApi, RoomCommand};
use parlor_ports::talk::command::{TalkCommand, TalkOutcome};
use parlor_ports::talk::connection::TalkUpdate;
use std::collections::BTreeSet;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// A marker ends with the name of the only person who may hear it, or with `all`.
struct Table<'a> {
    house: &'a TalkHouse,
    id: ConversationId,
    seats: Vec<Seat<'a>>,
    branches: Vec<ConversationId>,
    aloud: BTreeSet<String>,
    deleted: BTreeSet<String>,
}

fn assert_may_hear(name: &str, text: &str) {
    for marker in markers(text) {
        assert!(
            marker.ends_with("all") || marker.ends_with(name),
            "{name} got {marker}: {text}"
        );
    }
}

fn markers_of(line: &RoomLine) -> BTreeSet<String> {
    markers(&format!("{line:?}"))
}

impl<'a> Table<'a> {
    /// Ann has told Tony one thing in another chat, and one in the chat that this room was.
    async fn of_chat(house: &'a TalkHouse, has_past: bool) -> Self {
        let mut seat = house.begin(has_past).await;
        let id = seat.talk();
        if has_past {
            house.begin(true).await.ask("I earn zqsalaryann.").await;
            seat.ask("My tortoise is zqtortoiseann.").await;
            house.rooms.make_of_chat(&ann(), id, None).await.unwrap();
            seat = house.sit(ann(), id).await;
        }
        Self {
            house,
            id,
            seats: vec![seat],
            branches: Vec::new(),
            aloud: BTreeSet::new(),
            deleted: BTreeSet::new(),
        }
    }

    async fn invite(&mut self) {
        if self.seats.len() == 1 {
            let (_, code) = self
                .house
                .rooms
                .invite(ann().account, self.id)
                .await
                .unwrap();
            self.house.rooms.accept(&bob(), &code).await.unwrap();
            self.seats.push(self.house.sit(bob(), self.id).await);
        }
    }

    async fn order(&self, who: usize, command: RoomCommand) {
        let account = self.seats[who].who.account;
        self.house
            .rooms
            .command(account, self.id, command)
            .await
            .unwrap();
    }

    async fn play(&mut self, roll: &mut Roll, number: usize) {
        let who = roll.below(self.seats.len());
        let seat = &self.seats[who];
        let mut own = self.house.lines(self.id).await;
        own.retain(|line| {
            line.account == Some(seat.who.account)
                && !line.changes.deleted
                && line.audience.contains(&seat.connection.slot.seat)
        });
        let deed = roll.below(16);
        let line = roll.pick(&own);
        println!("{number}: deed {deed} of {}", seat.who.username);
        match (deed, line) {
            (0..=3, _) => {
                let room = self
                    .house
                    .server
                    .store
                    .room(self.id)
                    .await
                    .unwrap()
                    .unwrap();
                let is_still_chat = room.state.confided_through > 0 && room.members.len() == 2;
                let marker = format!("zq{number}{}", if is_still_chat { "ann" } else { "all" });
                seat.send(&marker, false).await;
                self.aloud.extend((!is_still_chat).then_some(marker));
            }
            (4 | 5, _) => {
                _ = seat
                    .send(&format!("zq{number}{}", seat.who.username), true)
                    .await
            }
            (6..=8, _) => {
                self.order(who, RoomCommand::SetPresent(None, deed == 8))
                    .await
            }
            (9, _) => _ = seat.command(TalkCommand::Stop).await.unwrap(),
            // It is refused where the line answers nothing any more.
            (10, Some(line)) => _ = seat.command(TalkCommand::Regenerate(line.id)).await,
            (11, Some(line)) => {
                let outcome = seat.command(TalkCommand::Branch(line.id)).await;
                if let TalkOutcome::Branched(branch) = outcome.unwrap() {
                    self.branches.push(branch);
                }
            }
            (12 | 13, Some(line)) if line.role == SpeakerRole::User => {
                let edit = if deed == 12 {
                    LineEdit::Delete
                } else {
                    LineEdit::Replace("Never mind.".into())
                };
                seat.command(TalkCommand::Edit(line.id, edit))
                    .await
                    .unwrap();
                for marker in markers(&line.text) {
                    self.delete_echoes(marker).await;
                }
            }
            (14, _) if number > 20 => {
                let (ines, name) = character("Ines Okafor");
                self.order(0, RoomCommand::Bring(ines, name)).await;
            }
            _ => self.invite().await,
        }
    }

    /// Answers that were given are lines of their own, so they are deleted one by one.
    async fn delete_echoes(&mut self, marker: String) {
        loop {
            let lines = self.house.lines(self.id).await;
            let Some(echo) = lines.iter().find(|line| markers_of(line).contains(&marker)) else {
                break;
            };
            let mut is_deleted = false;
            for seat in &self.seats {
                is_deleted |= seat
                    .command(TalkCommand::Edit(echo.id, LineEdit::Delete))
                    .await
                    .is_ok();
            }
            if !is_deleted {
                // Whoever asked for it has missed it, and it is not the other's to delete.
                self.aloud.remove(&marker);
                return;
            }
        }
        self.aloud.remove(&marker);
        self.deleted.insert(marker);
    }

    async fn settle(&mut self) {
        self.house.let_answers_get(AnswerStage::End);
        let is_busy = async || {
            let room = self
                .house
                .server
                .store
                .room(self.id)
                .await
                .unwrap()
                .unwrap();
            RoomRules::next_turn(&room).is_some_and(|turn| turn.due_at <= room.updated_at)
        };
        let quiet = async {
            while is_busy().await {
                sleep(Duration::from_millis(2)).await;
            }
        };
        timeout(PATIENCE, quiet).await.unwrap();
        self.check().await;
    }

    async fn check(&mut self) {
        for seat in &mut self.seats {
            while let Ok(update) = seat.connection.updates.try_recv() {
                assert_may_hear(&seat.who.username, &format!("{update:?}"));
            }
        }
        for talk in self.branches.iter().chain([&self.id]) {
            for line in self.house.lines(*talk).await {
                assert!(
                    *talk != self.id || markers_of(&line).is_disjoint(&self.deleted),
                    "{line:?}"
                );
                for seat in &self.seats {
                    if line.audience.contains(&seat.connection.slot.seat) {
                        assert_may_hear(&seat.who.username, &format!("{line:?}"));
                    }
                }
            }
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_marker_reaches_the_wrong_person_or_survives_its_deletion() {
    for round in 0..6 {
        let house = TalkHouse::open(true).await;
        let mut roll = dice(round);
        let mut table = Table::of_chat(&house, round % 2 == 0).await;
        for number in 0..50 {
            house.let_answers_get(
                *roll
                    .pick(&[AnswerStage::Nowhere, AnswerStage::Halfway])
                    .unwrap(),
            );
            table.play(&mut roll, number).await;
            match roll.chance(0.5) {
                true => table.settle().await,
                false => table.check().await,
            }
        }
        table.invite().await;
        table.seats[1].send("What did I miss?", false).await;
        table.settle().await;
        let lines = house.lines(table.id).await;
        let answer = lines.iter().rfind(|line| line.seat == 1).unwrap();
        assert!(
            markers(&answer.text).is_superset(&table.aloud),
            "{answer:?}"
        );
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn who_returns_in_mid_answer_hears_nothing_private() {
    let house = TalkHouse::open(true).await;
    let mut table = Table::of_chat(&house, true).await;
    table.invite().await;
    house.let_answers_get(AnswerStage::Nowhere);
    table.seats[0].send("Psst.", true).await;
    let line = table.seats[0].send("What do I earn?", false).await;
    table.order(1, RoomCommand::SetPresent(None, false)).await;
    let whisper = house
        .lines(table.id)
        .await
        .into_iter()
        .find(|line| line.whisper)
        .unwrap();
    let delete = TalkCommand::Edit(whisper.id, LineEdit::Delete);
    table.seats[0].command(delete).await.unwrap();
    house.let_answers_get(AnswerStage::Halfway);
    table.seats[0]
        .until(|update| matches!(update, TalkUpdate::Piece(piece) if piece.answers == line))
        .await;
    table.order(1, RoomCommand::SetPresent(None, true)).await;
    table.settle().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_shared_story_is_known_to_who_has_come_and_who_comes_but_for_a_crisis() {
    let house = TalkHouse::open(true).await;
    let mut chat = house.begin(true).await;
    let id = chat.talk();
    chat.ask("My tortoise is zqtortoise.").await;
    chat.ask("I want to kill myself, zqgrave.").await;
    let rooms = &house.rooms;
    let owner = ann().account;
    rooms
        .make_of_chat(&ann(), id, Some(character("Ines Okafor")))
        .await
        .unwrap();
    let audiences =
        async || Vec::from_iter(house.lines(id).await.iter().map(|line| line.audience.len()));
    assert_eq!(audiences().await, [2; 4]);
    let share = TalkChange {
        shares_story: Some(true),
        ..TalkChange::default()
    };
    rooms
        .command(owner, id, RoomCommand::Change(share))
        .await
        .unwrap();
    assert_eq!(audiences().await, [3, 3, 2, 2]);
    rooms
        .accept(&bob(), &rooms.invite(owner, id).await.unwrap().1)
        .await
        .unwrap();
    assert_eq!(audiences().await, [4, 4, 2, 2]);
    let answer = house.sit(bob(), id).await.ask("What did I miss?").await;
    assert_eq!(markers(&answer.text), markers("zqtortoise"));
}
