//! What scripts remember, and how the summary follows the lines.

use super::parrot::{FILTERED, markers};
use super::{Seat, TalkHouse};
use crate::chat::ann;
use parlor_model::{LineEdit, Slug};
use parlor_ports::memories::Acquaintance;
use parlor_services::talk::command::TalkCommand;
use parlor_services::talk::connection::TalkUpdate;
use std::sync::atomic::Ordering;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_script_knows_what_it_was_told_a_hundred_lines_later_and_in_the_next_talk() {
    for is_chat in [true, false] {
        let house = TalkHouse::open(false).await;
        let mut first = house.begin(is_chat).await;
        let told = first
            .send("My name is Nora and I live in Lisbon.", false)
            .await;
        first.answer().await;
        for _ in 0..50 {
            first.ask("Ha.").await;
        }
        let question = "What is my name and where do I live?";
        for seat in [&mut house.begin(!is_chat).await, &mut first] {
            let answer = seat.ask(question).await.text;
            assert!(
                answer.contains("Nora") && answer.contains("Lisbon"),
                "{answer}"
            );
        }
        first
            .command(TalkCommand::Edit(told, LineEdit::Delete))
            .await
            .unwrap();
        let answer = house.begin(is_chat).await.ask(question).await.text;
        assert!(!answer.contains("Lisbon"), "{answer}");
    }
}

async fn summary(house: &TalkHouse) -> String {
    let of = Acquaintance {
        owner: ann().account,
        world: Slug::new("companions").unwrap(),
        character: Slug::new("tony-stark").unwrap(),
    };
    let summary = house.server.store.memory(&of).await.unwrap().summary;
    assert!(!summary.contains("sorry"));
    summary
}

async fn talk_until_summary_is(seat: &mut Seat<'_>, wanted: &str) {
    for _ in 0..100 {
        seat.ask("Well.").await;
        if markers(&summary(seat.house).await) == markers(wanted) {
            return;
        }
    }
    panic!("not {wanted}, but {}", summary(seat.house).await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_summary_reflects_the_current_lines() {
    for is_chat in [true, false] {
        let house = TalkHouse::open(true).await;
        let mut seat = house.begin(is_chat).await;
        let sword = seat.ask("zqearly").await.id;
        let edit = |line, text: &str| TalkCommand::Edit(line, LineEdit::Replace(text.into()));
        seat.command(edit(sword, "Take zqsword")).await.unwrap();
        house
            .parrot
            .refuses_next_summary
            .store(true, Ordering::Relaxed);
        talk_until_summary_is(&mut seat, "zqearly zqsword").await;

        let latest = seat.ask("Well.").await.id;
        seat.command(edit(latest, "zqlate")).await.unwrap();
        assert!(
            summary(&house).await.contains("zqearly"),
            "it didn't cover that line"
        );
        talk_until_summary_is(&mut seat, "zqearly zqsword zqlate").await;

        seat.command(TalkCommand::Regenerate(sword)).await.unwrap();
        seat.until(|update| matches!(update, TalkUpdate::Changed(one) if one.line.id == sword))
            .await;
        talk_until_summary_is(&mut seat, "zqearly zqlate").await;
        seat.command(edit(latest, "zqlate zqnolonger"))
            .await
            .unwrap();
        talk_until_summary_is(&mut seat, "zqearly zqlate zqnolonger").await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn lines_whose_summary_is_filtered_twice_are_skipped() {
    let house = TalkHouse::open(true).await;
    let mut seat = house.begin(true).await;
    seat.ask(FILTERED).await;
    for _ in 0..4 {
        seat.ask("Well.").await;
    }
    seat.ask("zqlater").await;

    talk_until_summary_is(&mut seat, "zqlater").await;
    assert_eq!(house.parrot.filtered_summaries.load(Ordering::Relaxed), 2);
}
