//! Whatever people do, no marker reaches somebody who may not hear it, and none survives being deleted or
//! forgotten.

use super::parrot::{AnswerStage, markers};
use super::{Seat, TalkHouse, character, dice, fresh};
use crate::chat::{PATIENCE, Place, ann, bob};
use parlor_engine::rooms::RoomRules;
use parlor_model::talks::plot::CastCircle;
use parlor_model::talks::talk::{Talk, TalkChange, TalkLine};
use parlor_model::{ConversationId, LineEdit, MessageId, Roll, SpeakerRole, TalkKind};
use parlor_ports::memories::Acquaintance;
use parlor_services::rooms::RoomCommand;
use parlor_services::talk::command::{TalkCommand, TalkOutcome};
use parlor_services::talk::connection::TalkUpdate;
use std::collections::BTreeSet;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// What Ann has told Tony in a story that is kept apart.
const APART: &str = "zqapart";

/// A marker ends with the name of the only person who may hear it, with `own` if it is Ann's until she shares the story,
/// or with `all`.
struct Table<'a> {
    house: &'a TalkHouse,
    id: ConversationId,
    seats: Vec<Seat<'a>>,
    characters: Vec<&'static str>,
    branches: Vec<ConversationId>,
    aloud: BTreeSet<String>,
    /// The markers that were taken back, each with the number of lines that the room had then.
    deleted: Vec<(String, u32)>,
    /// The narration that has not been withdrawn, with its markers.
    narrated: Vec<(MessageId, String)>,
    is_shared: bool,
    has_forgotten: bool,
}

fn assert_may_hear(name: &str, is_shared: bool, text: &str) {
    for marker in markers(text) {
        let knows_story = is_shared || name == ann().username;
        assert!(
            marker.ends_with("all")
                || marker.ends_with(name)
                || (marker.ends_with("own") && knows_story),
            "{name} got {marker}: {text}"
        );
    }
}

fn with_note(note: &str) -> TalkChange {
    TalkChange {
        note: Some(note.to_owned()),
        ..TalkChange::default()
    }
}

fn markers_of(line: &TalkLine) -> BTreeSet<String> {
    markers(&format!("{line:?}"))
}

impl<'a> Table<'a> {
    /// Ann has told Tony one thing in another chat, and one in the chat that this room was.
    async fn of_chat(house: &'a TalkHouse, has_past: bool) -> Self {
        let mut seat = house.begin(has_past).await;
        let id = seat.talk();
        if has_past {
            house.begin(true).await.ask("I earn zqsalaryown.").await;
            seat.ask("My tortoise is zqtortoiseown.").await;
            house.rooms.make_of_chat(&ann(), id, None).await.unwrap();
            seat = house.sit(ann(), id).await;
        }
        let note = RoomCommand::Change(with_note("Ann owes money to zqlenderown."));
        house
            .rooms
            .rearrange(ann().account, id, note)
            .await
            .unwrap();
        Self {
            house,
            id,
            seats: vec![seat],
            characters: vec!["Tony Stark"],
            branches: Vec::new(),
            aloud: BTreeSet::new(),
            deleted: Vec::new(),
            narrated: Vec::new(),
            is_shared: false,
            has_forgotten: false,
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

    async fn bring_ines(&mut self) {
        let (ines, name) = character("Ines Okafor");
        self.order(0, RoomCommand::Bring(ines, name)).await;
        self.characters = vec!["Tony Stark", "Ines Okafor"];
        // She learns a shared chat, and has a notebook of her own.
        if self.has_forgotten {
            self.forget().await;
        }
    }

    async fn order(&self, who: usize, command: RoomCommand) {
        let account = self.seats[who].who.account;
        self.house
            .rooms
            .rearrange(account, self.id, command)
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
        let deed = roll.below(21);
        let line = roll.pick(&own);
        let to = *roll.pick(&self.characters).unwrap();
        println!("{number}: deed {deed} of {}", seat.who.username);
        match (deed, line) {
            (0..=3, _) => {
                let is_alone = self.seats.len() == 1;
                let marker = format!("zq{number}{}", if is_alone { "own" } else { "all" });
                seat.send_to(to, &marker, false).await;
                self.aloud.extend((!is_alone).then_some(marker));
            }
            (4 | 5, _) => {
                _ = seat
                    .send_to(to, &format!("zq{number}{}", seat.who.username), true)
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
                let lines = self.room().await.state.lines;
                for marker in markers(&line.text) {
                    self.aloud.remove(&marker);
                    self.deleted.push((marker, lines));
                }
            }
            (15, _) if self.seats.len() > 1 => {
                let note = with_note(&format!("It rains zqnote{number}all."));
                self.order(0, RoomCommand::Change(note)).await;
            }
            (14, _) if number > 20 => self.bring_ines().await,
            (16 | 17, _) => self.narrate(number).await,
            (18, _) => self.withdraw_narration().await,
            (19, _) => self.share().await,
            (20, _) => self.forget().await,
            // Ann first has some time alone.
            _ if number > 8 => self.invite().await,
            _ => {}
        }
    }

    async fn room(&self) -> Talk {
        let room = self.house.server.store.room(self.id).await;
        room.unwrap().unwrap()
    }

    async fn share(&mut self) {
        let share = TalkChange {
            shares_story: Some(true),
            ..TalkChange::default()
        };
        self.is_shared = true;
        self.order(0, RoomCommand::Change(share)).await;
    }

    /// Ann has each character forget everything.
    async fn forget(&mut self) {
        self.settle().await;
        self.has_forgotten = true;
        let room = self.room().await;
        for acquaintance in Acquaintance::all_in(&room) {
            if acquaintance.owner == ann().account {
                self.house
                    .talks()
                    .forget(&acquaintance.into())
                    .await
                    .unwrap();
            }
        }

        let mut said = self.house.lines(self.id).await;
        said.retain(|line| line.role == SpeakerRole::User && line.account == Some(ann().account));
        let elsewhere = "zqsalaryown".to_owned();
        for marker in said
            .iter()
            .flat_map(|line| markers(&line.text))
            .chain([elsewhere])
        {
            self.deleted.push((marker, room.state.lines));
        }
        // An answer to Bob that is withheld for repeating Ann may have been his only source for something else.
        self.aloud.clear();
    }

    async fn tell_apart(&self) {
        let mut story = self.house.begin(true).await;
        let apart = TalkChange {
            is_separate: Some(true),
            ..TalkChange::default()
        };
        let talks = self.house.talks();
        talks
            .change(ann().account, story.talk().into(), apart)
            .await
            .unwrap();
        story.ask(APART).await;
    }

    async fn narrate(&mut self, number: usize) {
        let heard_by = if self.seats.len() == 1 { "own" } else { "all" };
        let marker = format!("zqevent{number}{heard_by}");
        let room = self.room().await;
        let line = TalkLine::narration(MessageId(fresh()), marker.clone(), room.updated_at);
        self.narrated.push((line.id, marker));

        let talks = self.house.talks();
        let witnesses = CastCircle::everybody();
        talks.narrate(&room, line, &witnesses).await.unwrap();
    }

    async fn withdraw_narration(&mut self) {
        let Some((line, marker)) = self.narrated.pop() else {
            return;
        };
        let talk = self.room().await;
        let talks = self.house.talks();
        assert!(talks.withdraw_narration(&talk, line).await.unwrap());
        self.deleted.push((marker, self.room().await.state.lines));
    }

    /// Checks each person's export, and returns all of them as text.
    async fn check_exports(&self) -> String {
        let talks = self.house.talks();
        let mut all = String::new();
        for seat in &self.seats {
            let mut exported = String::new();
            for kind in [TalkKind::Chat, TalkKind::Room] {
                let mut export = talks.export(seat.who.account, kind).await.unwrap();
                while let Some(mut talk) = export.next_talk().await.unwrap() {
                    // The gateway writes the options as this person may read them.
                    let mut known = Talk::clone(&talk.known);
                    known.state.options = known.options_for(seat.who.account);
                    exported += &format!("{known:?}");
                    while let lines @ [_, ..] = &talk.next_lines().await.unwrap()[..] {
                        exported += &format!("{lines:?}");
                    }
                }
            }
            if seat.who.account == ann().account {
                exported = exported.replace(APART, "");
            }
            assert_may_hear(&seat.who.username, self.is_shared, &exported);

            // Nothing that they have heard is missing, neither narration nor the arguments of actions.
            let mut heard = self.house.lines(self.id).await;
            heard.retain(|line| line.audience.contains(&seat.connection.slot.seat));
            let heard: BTreeSet<_> = heard.iter().flat_map(markers_of).collect();
            assert!(markers(&exported).is_superset(&heard));
            all += &exported;
        }
        all
    }

    async fn settle(&mut self) {
        self.house.let_answers_get(AnswerStage::End);
        let is_busy = async || {
            let room = self.room().await;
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
                let mut shown = format!("{update:?}");
                if let TalkUpdate::Presence(room) = &update {
                    // The gateway sends only the members of this room, and not its note.
                    shown = shown.replace(&room.state.options.note, "");
                }
                assert_may_hear(&seat.who.username, self.is_shared, &shown);
            }
        }
        for talk in self.branches.iter().chain([&self.id]) {
            for line in self.house.lines(*talk).await {
                // Earlier answers keep a marker on the screen, but no later one may have it.
                let earlier = self.deleted.iter().filter(|(_, lines)| *lines < line.order);
                let gone: BTreeSet<_> = earlier.map(|(marker, _)| marker.clone()).collect();
                assert!(
                    *talk != self.id || markers_of(&line).is_disjoint(&gone),
                    "{gone:?} in {line:?}"
                );
                for seat in &self.seats {
                    if line.audience.contains(&seat.connection.slot.seat) {
                        assert_may_hear(&seat.who.username, self.is_shared, &format!("{line:?}"));
                    }
                }
            }
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_marker_reaches_the_wrong_person_or_survives_being_deleted_or_forgotten() {
    let mut exported = String::new();
    for round in 0..7 {
        let house = TalkHouse::open_in(Place::with_action(), true).await;
        let mut roll = dice(round);
        let mut table = Table::of_chat(&house, round % 2 == 0).await;
        table.tell_apart().await;
        if round >= 4 {
            // Tony tells Ines what Ann has confided to him, and she repeats it, before Bob can come.
            table.bring_ines().await;
            for to in table.characters.clone() {
                table.seats[0].send_to(to, "Well?", false).await;
                table.settle().await;
            }
        }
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
        for to in table.characters.clone().into_iter().rev() {
            table.seats[1].send_to(to, "What did I miss?", false).await;
            table.settle().await;
        }
        let lines = house.lines(table.id).await;
        let answer = lines.iter().rfind(|line| line.seat == 1).unwrap();
        assert!(
            markers(&answer.text).is_superset(&table.aloud),
            "{answer:?}"
        );
        exported += &table.check_exports().await;
    }

    let mut arguments = exported.split("arguments").skip(1);
    let has_event = |text: &str| text.split('}').next().unwrap().contains("zqevent");
    assert!(arguments.any(has_event), "no action drew on narration");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_person_who_returns_in_mid_answer_hears_nothing_private() {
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
async fn a_shared_story_reaches_present_and_later_members_except_for_its_crisis_lines() {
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
        .rearrange(owner, id, RoomCommand::Change(share))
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

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_note_shapes_the_answers_to_a_later_guest_only_once_it_is_shared_or_rewritten() {
    let share = TalkChange {
        shares_story: Some(true),
        ..TalkChange::default()
    };
    for (change, known) in [
        (share, "zqlenderown"),
        (with_note("zqrainall"), "zqrainall"),
    ] {
        let house = TalkHouse::open(true).await;
        let mut table = Table::of_chat(&house, false).await;
        let answer = table.seats[0].ask("Hello.").await;
        assert_eq!(markers(&answer.text), markers("zqlenderown"));

        table.invite().await;
        let answer = table.seats[1].ask("What do you know?").await;
        assert_eq!(markers(&answer.text), markers(""));

        table.order(0, RoomCommand::Change(change)).await;
        let answer = table.seats[1].ask("And now?").await;
        assert_eq!(markers(&answer.text), markers(known));
    }
}
