//! A retracted line doesn't return through the answers that repeated it.

use super::TalkHouse;
use super::parrot::markers;
use parlor_model::LineEdit;
use parlor_runtime::ProcessRuntime;
use parlor_services::talk::command::TalkCommand;
use parlor_services::talk::connection::TalkUpdate;
use parlor_talks::Talks;
use parlor_talks::talk::parts::TalkParts;
use std::sync::Arc;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn answers_that_repeated_a_line_are_removed_with_it_from_all_prompts() {
    let replace = LineEdit::Replace("My town is zqporto.".into());
    for (edit, left) in [(LineEdit::Delete, "zqbees"), (replace, "zqbees zqporto")] {
        for is_chat in [true, false] {
            let house = TalkHouse::open(true).await;
            let mut first = house.begin(is_chat).await;
            first.ask("I keep zqbees.").await;
            let told = first.send("My town is zqlyon.", false).await;
            first.answer().await;
            first.ask("Well.").await;
            let mut second = house.begin(!is_chat).await;
            assert!(second.ask("Where do I live?").await.text.contains("zqlyon"));

            let command = TalkCommand::Edit(told, edit.clone());
            first.command(command).await.unwrap();

            for seat in [&mut house.begin(true).await, &mut second, &mut first] {
                let answer = seat.ask("What do you know?").await;
                assert_eq!(markers(&answer.text), markers(left), "{edit:?}, {is_chat}");
            }
            let shown = house.lines(second.talk()).await;
            assert!(shown.iter().any(|line| line.text.contains("zqlyon")));
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_withheld_answer_returns_to_the_prompts_once_it_is_rewritten() {
    for is_chat in [true, false] {
        let house = TalkHouse::open(true).await;
        let mut seat = house.begin(is_chat).await;
        let told = seat.send("My town is zqlyon.", false).await;
        let answer = seat.answer().await.id;

        for (line, text) in [(told, "Never mind."), (answer, "Take zqsword.")] {
            let edit = TalkCommand::Edit(line, LineEdit::Replace(text.into()));
            seat.command(edit).await.unwrap();
            seat.until(|update| matches!(update, TalkUpdate::Changed(one) if one.line.id == line))
                .await;
        }
        assert_eq!(markers(&seat.ask("Well?").await.text), markers("zqsword"));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deleting_a_talk_withholds_answers_even_if_its_world_is_closed() {
    let house = TalkHouse::open(true).await;
    let mut first = house.begin(true).await;
    first.ask("My town is zqlyon.").await;
    let mut second = house.begin(true).await;
    assert!(second.ask("Where do I live?").await.text.contains("zqlyon"));

    let server = &house.server;
    let without_worlds = ProcessRuntime::new(
        Vec::new(),
        server.store.clone(),
        server.parts.runner.clock().clone(),
    );
    Talks::of_process(TalkParts::new(Arc::new(without_worlds)))
        .serving(Some(server.room.clone()), None)
        .delete(first.who.account, first.talk().into())
        .await
        .unwrap();

    let answer = house.begin(true).await.ask("What do you know?").await;
    assert!(!answer.text.contains("zqlyon"), "{}", answer.text);
}
