//! Rules for what chats and rooms have in common, and for the step from one to the other.

use super::acquaintances::anns;
use super::appends::{add_webhook, append_line, append_of, new_deliveries};
use super::fixture::slug;
use super::room_memory::room;
use super::rooms::line;
use super::sessions::{
    ann, at, begun, ben, chat_line, create, edit_line, found, id, lines_of, listed_talks, new_chat,
    say,
};
use futures::future::join_all;
use parlor_model::talks::care::{CareLevel, Emergency};
use parlor_model::talks::plot::LinePlot;
use parlor_model::talks::talk::{
    CHARACTER_SEAT, ON_THE_BUS, PERSON_SEAT, RoomTurn, RoomTurnKind, Talk, TalkChange, TalkLine,
    TalkOptions,
};
use parlor_model::{
    AccountId, ChatTask, FactId, HistoryMark, LineCare, LineEdit, LineMarks, TalkKind,
};
use parlor_ports::memories::{PersonMemory, ReplacedText};
use parlor_ports::room_store::{PIECE_LINES, RoomCommit, TalkLineFilter};
use parlor_ports::store::Store;
use parlor_ports::talks::TalkSelection;
use parlor_ports::webhooks::WebhookKind;
use std::sync::Arc;
use uuid::Uuid;

/// Begins Ann's chat with this many lines.
async fn chat(store: &Arc<dyn Store>, lines: u32) -> Vec<TalkLine> {
    begun(store, 1, ann()).await;
    say(store, 1, 1..=lines).await
}

/// The next revision of a chat, in which it is a table.
async fn planned_table(store: &Arc<dyn Store>, n: u32) -> Talk {
    let mut room = found(store, n).await;
    room.become_table();
    room.revision += 1;
    room
}

async fn converted(store: &Arc<dyn Store>, n: u32) -> Talk {
    let room = planned_table(store, n).await;
    assert_eq!(store.commit_room(&room, &[], &[]).await, Ok(true));
    room
}

/// The kind, the `in_room` and the order of each new delivery.
async fn delivered(store: &Arc<dyn Store>) -> Vec<(WebhookKind, bool, u32)> {
    let deliveries = new_deliveries(store).await;
    Vec::from_iter(
        deliveries
            .iter()
            .map(|one| (one.kind, one.in_room, one.order)),
    )
}

pub async fn a_talk_reads_the_same_as_a_chat_and_as_a_room(store: Arc<dyn Store>) {
    let expected = chat(&store, 5).await;

    for kind in [TalkKind::Chat, TalkKind::Room] {
        if kind == TalkKind::Room {
            converted(&store, 1).await;
        }
        let talk = found(&store, 1).await;
        assert_eq!((talk.kind(), talk.state.lines), (kind, 5));

        let middle = TalkLineFilter::last_piece(id(1), 1, 4);
        assert_eq!(store.room_lines(middle).await, Ok(expected[1..4].to_vec()));
        let gossip = TalkLineFilter {
            gossip_about: Some(ann()),
            ..middle
        };
        assert_eq!(store.room_lines(gossip).await, Ok(Vec::new()));
        assert_eq!(
            store.room_line(talk.id, expected[2].id).await,
            Ok(Some(expected[2].clone()))
        );
        assert_eq!(
            store.last_lines(&[talk], ann()).await,
            Ok(vec![Some(expected[4].clone())])
        );
    }
}

pub async fn talks_of_both_kinds_are_read_together_without_those_that_are_gone(
    store: Arc<dyn Store>,
) {
    for n in 1..=3 {
        begun(&store, n, ann()).await;
    }
    let table = converted(&store, 3).await;

    let mut read = store
        .rooms(&[3, 9, 1].map(id))
        .await
        .expect("they can be read");
    read.sort_by_key(|talk| talk.id);
    assert_eq!(read, [new_chat(1, ann()), table]);
    assert_eq!(store.rooms(&[]).await, Ok(Vec::new()));
}

/// Of talks with the same time, the one that began last comes first. A page may end between them.
pub async fn chats_and_tables_are_listed_together_by_time(store: Arc<dyn Store>) {
    begun(&store, 8, ann()).await;
    begun(&store, 9, ben()).await;
    for (n, second, is_table) in [
        (1, 30, true),
        (2, 20, false),
        (5, 20, true),
        (3, 20, false),
        (4, 40, false),
        (6, 20, true),
    ] {
        let mut talk = new_chat(n, ann());
        talk.updated_at = at(second);
        if is_table {
            talk.become_table();
        }
        assert_eq!(create(&store, &talk).await, Ok(true));
    }

    for (selection, expected) in [
        (TalkSelection::All, &[4, 1, 6, 3, 5, 2, 8].map(id)[..]),
        (TalkSelection::Rooms, &[1, 6, 5].map(id)),
        (TalkSelection::Chats, &[4, 3, 2, 8].map(id)),
    ] {
        for limit in 1..=8 {
            let listed = listed_talks(&store, ann(), &selection, limit).await;
            assert_eq!(listed, expected, "{selection:?} in pages of {limit}");
        }
    }
}

/// Deleted lines are skipped, and seat 1 must not match seat 11.
pub async fn each_talk_of_a_long_list_has_the_last_line_that_the_person_heard(
    store: Arc<dyn Store>,
) {
    let empty = room(&store).await;
    let mut talks = vec![empty.clone()];
    let (mut for_ann, mut for_ben) = (vec![None], vec![None]);
    for n in 2..=60 {
        let aloud = TalkLine {
            text: format!("in room {n}"),
            ..line(1, ann(), &[1, 11])
        };
        let whisper = line(2, ben(), &[11]);
        let deleted = line(3, ann(), &[1, 11]).edited(&LineEdit::Delete);
        let mut new = RoomCommit {
            room: empty.clone(),
            lines: vec![
                aloud.clone(),
                whisper.clone(),
                deleted.expect("it is there"),
            ],
        };
        (new.room.id, new.room.state.lines) = (id(n), 3);

        talks.push(new.room.clone());
        for_ann.push(Some(aloud));
        for_ben.push(Some(whisper));
        assert_eq!(store.import_room(new).await, Ok(true));
    }

    assert_eq!(store.last_lines(&talks, ann()).await, Ok(for_ann));
    assert_eq!(store.last_lines(&talks, ben()).await, Ok(for_ben));
    assert_eq!(
        store.last_lines(&talks, Uuid::max()).await,
        Ok(vec![None; 60])
    );
    assert_eq!(store.last_lines(&[], ann()).await, Ok(Vec::new()));
}

/// The turn in which `host` answers a chat's line.
fn answer_turn(line: &TalkLine, host: Uuid) -> RoomTurn {
    RoomTurn {
        id: line.id.answer_id(),
        kind: RoomTurnKind::Answer,
        speaker: CHARACTER_SEAT,
        to: PERSON_SEAT,
        cause: line.id,
        asker: PERSON_SEAT,
        audience: line.audience.clone(),
        whisper: false,
        is_owed: true,
        lines_left: 0,
        due_at: line.at,
        host,
        rewrites: None,
        task: ChatTask::default(),
        instruction: None,
        care: None,
        restarts: 0,
    }
}

/// Turns of a living process and of other worlds are left alone. Those that wait for `mind` are found separately.
pub async fn a_process_finds_its_own_turns_and_those_of_the_dead(store: Arc<dyn Store>) {
    let [own, living, dead, unknown] = [1, 2, 3, 4].map(Uuid::from_u128);
    for (host, until) in [(own, 50), (living, 20), (dead, 19)] {
        let renewed = store.renew_room_host(host, at(0), at(until)).await;
        renewed.expect("it can be noted");
    }
    for (n, host) in (1..).zip([own, living, dead, unknown, ON_THE_BUS]) {
        begun(&store, n, ann()).await;
        let mut chat = found(&store, n).await;
        let line = chat_line(n, 1);
        chat.state.turns.push(answer_turn(&line, host));
        let append = [append_of(chat, line)];
        assert_eq!(store.append_to_rooms(&append).await, Ok(vec![true]));
    }
    begun(&store, 6, ann()).await;

    let waiting = async |world| {
        let rooms = store.rooms_with_turns(&[slug(world)], own, at(20)).await;
        let mut rooms = rooms.expect("they can be looked for");
        rooms.sort();
        rooms
    };
    assert_eq!(
        waiting("companions").await,
        [(id(1), own), (id(3), dead), (id(4), unknown)]
    );
    assert_eq!(waiting("other").await, []);
    for (world, expected) in [("companions", vec![id(5)]), ("other", Vec::new())] {
        assert_eq!(
            store.rooms_waiting_for_mind(&[slug(world)]).await,
            Ok(expected)
        );
    }

    let mut settled = found(&store, 3).await;
    settled.revision += 1;
    settled.state.turns.clear();
    assert_eq!(store.commit_room(&settled, &[], &[]).await, Ok(true));
    converted(&store, 4).await;
    assert_eq!(
        waiting("companions").await,
        [(id(1), own), (id(4), unknown)]
    );
}

async fn summarise(store: &Arc<dyn Store>) {
    let before = store.memory(&anns()).await.expect("it can be read");
    let memory = PersonMemory {
        summary: "She said a line.".to_owned(),
        through: at(9),
        ..before
    };
    assert_eq!(
        store
            .save_memory(&anns(), &memory, ReplacedText::Overwrite)
            .await,
        Ok(true)
    );
}

async fn has_summary(store: &Arc<dyn Store>) -> bool {
    let memory = store.memory(&anns()).await.expect("it can be read");
    !memory.summary.is_empty()
}

/// A change touches only what it names.
pub async fn a_chat_keeps_its_options_and_its_lineage(store: Arc<dyn Store>) {
    begun(&store, 9, ann()).await;
    let mut options = TalkOptions {
        shares_story: true,
        greeting: 2,
        note: "It \"rains\".\n\u{1F600}".to_owned(),
        is_blank: true,
        is_separate: true,
        ..TalkOptions::default()
    };
    let mut chosen = new_chat(1, ann());
    chosen.state.options = options.clone();
    chosen.state.branched_from = vec![id(9)];
    assert_eq!(create(&store, &chosen).await, Ok(true));
    assert_eq!(found(&store, 1).await, chosen);

    chosen.revision += 1;
    chosen.apply(&TalkChange {
        greeting: Some(0),
        ..TalkChange::default()
    });
    assert_eq!(store.commit_room(&chosen, &[], &[]).await, Ok(true));
    options.greeting = 0;
    assert_eq!(found(&store, 1).await.state.options, options);
}

/// Nothing happens if a line was added or changed since the caller looked.
pub async fn a_chat_becomes_a_room_once_with_all_its_lines(store: Arc<dyn Store>) {
    let mut lines = chat(&store, 4).await;
    let stale = planned_table(&store, 1).await;
    lines[1] = edit_line(&store, 1, &lines[1], &LineEdit::Add("again".to_owned())).await;
    lines[2] = edit_line(&store, 1, &lines[2], &LineEdit::Delete).await;
    summarise(&store).await;
    assert_eq!(store.commit_room(&stale, &[], &[]).await, Ok(false));
    assert!(found(&store, 1).await.is_chat());

    let room = planned_table(&store, 1).await;
    let done = join_all((0..3).map(|_| store.commit_room(&room, &[], &[]))).await;
    assert_eq!(done.iter().filter(|done| **done == Ok(true)).count(), 1);
    assert_eq!(lines_of(&store, room.id).await, lines);
    assert_eq!(found(&store, 1).await, room);
    assert!(has_summary(&store).await);
}

/// It has no lease, no ending and no mood, and is listed among the tables.
pub async fn a_chat_that_has_lost_its_mark_is_a_table_in_every_way(store: Arc<dyn Store>) {
    chat(&store, 2).await;
    add_webhook(&store).await;
    assert_eq!(store.close_chat(id(1), at(3)).await, Ok(true));
    assert_eq!(delivered(&store).await, [(WebhookKind::Ending, false, 2)]);
    assert_eq!(store.lease_chats(&[id(1)], None, at(100)).await, Ok(()));
    assert_eq!(store.rooms_of(ann(), 9).await, Ok(Vec::new()));

    let table = converted(&store, 1).await;
    assert_eq!(store.close_ended_chats(at(200), 9).await, Ok(0));
    assert_eq!(
        store.lease_chats(&[id(1)], Some(at(50)), at(300)).await,
        Ok(())
    );
    assert_eq!(store.close_chat(id(1), at(60)).await, Ok(false));
    assert_eq!(store.rooms_of(ann(), 9).await, Ok(vec![table]));
    assert_eq!(
        listed_talks(&store, ann(), &TalkSelection::Chats, 9).await,
        []
    );

    append_line(&store, 1, chat_line(1, 3)).await;
    say(&store, 1, 4..=5).await;
    let lines = [3, 4, 5].map(|order| (WebhookKind::Line, true, order));
    assert_eq!(delivered(&store).await, lines);
}

pub async fn a_room_is_imported_once_with_all_its_lines(store: Arc<dyn Store>) {
    let lines = chat(&store, PIECE_LINES + 1).await;
    let room = Talk {
        id: id(2),
        revision: 1,
        ..planned_table(&store, 1).await
    };
    let mut new = RoomCommit { room, lines };
    new.lines[0].changes.hidden = true;
    assert_eq!(store.import_room(new.clone()).await, Ok(true));
    assert_eq!(store.import_room(new.clone()).await, Ok(false));

    let all = TalkLineFilter::first(id(2), 2 * PIECE_LINES);
    assert_eq!(store.room_lines(all).await, Ok(new.lines));
    assert_eq!(store.room(id(2)).await, Ok(Some(new.room)));
}

/// Also by another version of a line, but not by a change to one that it doesn't cover.
pub async fn a_summary_is_voided_by_what_is_taken_back_in_a_room(store: Arc<dyn Store>) {
    let lines = chat(&store, 4).await;
    let room = converted(&store, 1).await;
    let edits = [
        LineEdit::Replace("other words".to_owned()),
        LineEdit::Add("again".to_owned()),
        LineEdit::Delete,
    ];
    for (line, edit) in lines.iter().zip(&edits) {
        summarise(&store).await;
        edit_line(&store, 1, line, edit).await;
        assert!(!has_summary(&store).await, "{edit:?}");
    }
    summarise(&store).await;
    let mut memory = store.memory(&anns()).await.expect("it can be read");
    memory.through = lines[3].at - chrono::TimeDelta::seconds(1);
    assert_eq!(
        store
            .save_memory(&anns(), &memory, ReplacedText::Overwrite)
            .await,
        Ok(true)
    );
    edit_line(&store, 1, &lines[3], &LineEdit::Delete).await;
    assert!(has_summary(&store).await);
    assert_eq!(store.delete_room(room.id).await, Ok(()));
    assert!(!has_summary(&store).await);
}

/// The deliveries of a chat outlast its becoming a room, which itself adds none.
pub async fn a_webhook_has_deliveries_for_rooms_and_for_changes(store: Arc<dyn Store>) {
    use WebhookKind::{Deletion, Line, LineChanged, LineDeleted};
    let lines = chat(&store, 4).await;
    add_webhook(&store).await;
    let other_words = LineEdit::Replace("other words".to_owned());
    edit_line(&store, 1, &lines[0], &other_words).await;
    edit_line(&store, 1, &lines[1], &LineEdit::Delete).await;
    converted(&store, 1).await;
    edit_line(&store, 1, &lines[2], &other_words).await;
    edit_line(&store, 1, &lines[3], &LineEdit::Delete).await;
    say(&store, 1, 5..=5).await;
    let expected = [
        (LineChanged, false, 1),
        (LineDeleted, false, 2),
        (LineChanged, true, 3),
        (LineDeleted, true, 4),
        (Line, true, 5),
    ];
    assert_eq!(delivered(&store).await, expected);
    assert_eq!(store.delete_account(AccountId(ann())).await, Ok(true));
    assert_eq!(delivered(&store).await, [(Deletion, true, 5)]);
}

/// Each mark is also tried alone, because a store may take a shorter path for a line that seems to have none.
pub async fn a_line_keeps_all_its_marks_in_a_chat_and_in_a_room(store: Arc<dyn Store>) {
    // Every field is named, so that a new mark doesn't compile until it is tested.
    let all = LineMarks {
        fallback: true,
        is_cut_off: true,
        is_unmatched: true,
        has_refused_action: true,
        has_story_gap: true,
        history_from: Some(HistoryMark {
            order: 7,
            context_tokens: 8_192,
        }),
        care: Some(LineCare {
            level: CareLevel::Crisis,
            language: "en".into(),
            parts: 1,
            emergency: Some(Emergency::Medical),
        }),
        in_story: Some(true),
        plot: LinePlot::told_by_person(FactId(Uuid::from_u128(7))),
    };
    let cases = [
        all.clone(),
        LineMarks::of_fallback(),
        LineMarks {
            is_cut_off: true,
            ..LineMarks::default()
        },
        LineMarks {
            is_unmatched: true,
            ..LineMarks::default()
        },
        LineMarks {
            care: all.care,
            ..LineMarks::default()
        },
        LineMarks {
            in_story: Some(false),
            ..LineMarks::default()
        },
        LineMarks::of_plot(all.plot),
        LineMarks::default(),
    ];

    begun(&store, 1, ann()).await;
    for (order, marks) in (1..).zip(cases.clone()) {
        let line = TalkLine {
            fallback: marks.fallback,
            changes: marks.changes(),
            care: marks.care,
            ..chat_line(1, order)
        };
        append_line(&store, 1, line).await;
    }
    let mut lines = lines_of(&store, id(1)).await;
    assert_eq!(marks_of(&lines), cases);

    // The table keeps these lines, and then stores each of them again as a new line.
    let mut room = converted(&store, 1).await;
    room.revision += 1;
    for line in &mut lines {
        room.state.lines += 1;
        line.order = room.state.lines;
        line.id = line.id.answer_id();
    }
    assert_eq!(store.commit_room(&room, &[], &lines).await, Ok(true));
    let in_room = store
        .room_lines(TalkLineFilter::first(id(1), 100))
        .await
        .expect("they can be read");
    assert_eq!(marks_of(&in_room), [cases.clone(), cases].concat());
}

fn marks_of(lines: &[TalkLine]) -> Vec<LineMarks> {
    lines
        .iter()
        .map(|line| LineMarks {
            fallback: line.fallback,
            is_cut_off: line.changes.is_cut_off(),
            is_unmatched: line.changes.is_unmatched(),
            has_refused_action: line.changes.has_refused_action(),
            has_story_gap: line.changes.has_story_gap(),
            history_from: line.changes.history_from,
            care: line.care.clone(),
            in_story: line.changes.in_story,
            plot: line.changes.plot.clone(),
        })
        .collect()
}
