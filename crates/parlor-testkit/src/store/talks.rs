//! Rules for what chats and rooms have in common, and for the step from one to the other.

use super::acquaintances::anns;
use super::fixture::slug;
use super::sessions::{ann, append, at, begun, ben, id, session, told};
use futures::future::join_all;
use parlor_model::talks::branch::EditScope;
use parlor_model::talks::care::{CareLevel, Emergency};
use parlor_model::talks::plot::LinePlot;
use parlor_model::talks::talk::{Talk, TalkChange, TalkLine, TalkOptions};
use parlor_model::{
    AccountId, FactId, HistoryMark, LineCare, LineEdit, LineMarks, Session, SessionLine, TalkKind,
};
use parlor_ports::memories::{PersonMemory, ReplacedText};
use parlor_ports::room_store::{PIECE_LINES, RoomCommit, TalkLineFilter};
use parlor_ports::session_edits::{LineReplacement, SessionBranch, SessionState};
use parlor_ports::sessions::{LINES_SINCE_MAX, NewLine};
use parlor_ports::store::Store;
use parlor_ports::talks::TalkSelection;
use parlor_ports::webhooks::{Webhook, WebhookKind};
use std::sync::Arc;
use uuid::Uuid;

async fn found(store: &Arc<dyn Store>, n: u32) -> Session {
    let found = store.session(id(n)).await;
    found.ok().flatten().expect("it is there")
}

async fn state(store: &Arc<dyn Store>) -> SessionState {
    let state = store.session_state(id(1)).await;
    state.ok().flatten().expect("it is there")
}

/// Begins Ann's chat with this many lines.
async fn chat(store: &Arc<dyn Store>, lines: u32) -> Vec<SessionLine> {
    begun(store, 1, ann()).await;
    append(store, (1..=lines).map(|order| told(1, order)).collect()).await;
    let lines = store.session_lines(id(1), 0, lines).await;
    lines.expect("they can be read")
}

async fn planned_room(store: &Arc<dyn Store>) -> Talk {
    let room = Talk::of_chat(&found(store, 1).await, "Odd".into(), "Ann".into());
    Talk {
        kind: TalkKind::Room,
        chat_details: None,
        revision: 1,
        ..room
    }
}

async fn converted(store: &Arc<dyn Store>) -> Talk {
    let room = planned_room(store).await;
    assert_eq!(
        store.chat_to_room(&room, state(store).await).await,
        Ok(true)
    );
    room
}

pub async fn a_talk_reads_the_same_as_a_chat_and_as_a_room(store: Arc<dyn Store>) {
    let stored = chat(&store, 5).await;
    let expected: Vec<_> = stored
        .into_iter()
        .map(|line| TalkLine::of_chat(line, ann()))
        .collect();

    for (kind, other_kind) in [
        (TalkKind::Chat, TalkKind::Room),
        (TalkKind::Room, TalkKind::Chat),
    ] {
        if kind == TalkKind::Room {
            converted(&store).await;
        }
        let talk = store
            .talk(id(1), None)
            .await
            .ok()
            .flatten()
            .expect("it is there");
        assert_eq!((talk.kind, talk.state.lines), (kind, 5));
        assert_eq!(store.talk(id(1), Some(other_kind)).await, Ok(None));

        let middle = TalkLineFilter::last_piece(id(1), 1, 4);
        assert_eq!(
            store.talk_lines(&talk, middle).await,
            Ok(expected[1..4].to_vec())
        );
        let gossip = TalkLineFilter {
            gossip_about: Some(ann()),
            ..middle
        };
        assert_eq!(store.talk_lines(&talk, gossip).await, Ok(Vec::new()));
        assert_eq!(
            store.talk_line(&talk, expected[2].id).await,
            Ok(Some(expected[2].clone()))
        );
        assert_eq!(
            store.last_lines(&[talk], ann()).await,
            Ok(vec![Some(expected[4].clone())])
        );
    }
}

pub async fn the_pages_of_a_list_of_talks_have_the_rooms_and_then_the_chats(store: Arc<dyn Store>) {
    chat(&store, 1).await;
    converted(&store).await;
    for (number, owner) in [(2, ann()), (3, ben()), (4, ann())] {
        begun(&store, number, owner).await;
    }

    for (selection, expected) in [
        (TalkSelection::All, &[id(1), id(4), id(2)][..]),
        (TalkSelection::Rooms, &[id(1)]),
        (TalkSelection::Chats, &[id(4), id(2)]),
    ] {
        for limit in 1..=4 {
            let mut listed = Vec::new();
            let mut after = None;
            loop {
                let page = store
                    .talks(ann(), &selection, after, limit)
                    .await
                    .expect("they can be listed");
                assert!(page.items.len() <= limit as usize);
                listed.extend(page.items.iter().map(|talk| talk.id));
                after = page.next;
                if after.is_none() {
                    break;
                }
            }
            assert_eq!(listed, expected, "{selection:?} in pages of {limit}");
        }
    }
}

async fn edit_in_chat(store: &Arc<dyn Store>, line: &SessionLine, edit: &LineEdit) -> SessionLine {
    let replacement = LineReplacement {
        scope: EditScope::WithBranches,
        session: id(1),
        line: line.edited(edit).expect("it can be edited"),
        taken_back: edit.takes_back().then(|| line.text.clone()),
    };
    assert_eq!(store.replace_line(&replacement).await, Ok(Some(Vec::new())));
    replacement.line
}

async fn edit_in_room(
    store: &Arc<dyn Store>,
    room: &mut Talk,
    line: &SessionLine,
    edit: &LineEdit,
) {
    let line = TalkLine::of_chat(line.edited(edit).expect("it can be edited"), ann());
    room.revision += 1;
    assert_eq!(store.commit_room(room, &[], &[line]).await, Ok(true));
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
pub async fn a_session_keeps_its_options_and_so_does_its_branch(store: Arc<dyn Store>) {
    begun(&store, 9, ann()).await;
    let mut options = TalkOptions {
        shares_story: true,
        greeting: 2,
        note: "It \"rains\".\n\u{1F600}".to_owned(),
        is_blank: true,
        is_separate: true,
        ..TalkOptions::default()
    };
    let chosen = Session {
        options: options.clone(),
        ..session(1, ann())
    };
    assert_eq!(store.begin_session(&chosen, at(100)).await, Ok(true));
    assert_eq!(found(&store, 1).await, chosen);

    let change = TalkChange {
        greeting: Some(0),
        ..TalkChange::default()
    };
    assert_eq!(store.change_session(id(1), ann(), &change).await, Ok(true));
    options.greeting = 0;
    assert_eq!(found(&store, 1).await.options, options);

    let appended = append(&store, vec![told(1, 1)]).await;
    let last = appended[0].line().expect("it is there").clone();
    let branch = SessionBranch {
        id: id(3),
        source: id(1),
        last,
        now: at(9),
    };
    assert_eq!(store.branch_session(&branch).await, Ok(()));
    let branch = found(&store, 3).await;
    assert_eq!(branch.options, options);
    assert_eq!(branch.branched_from, [id(1)]);
}

/// Nothing happens if a line was added or changed since the caller looked.
pub async fn a_chat_becomes_a_room_once_with_all_its_lines(store: Arc<dyn Store>) {
    let mut lines = chat(&store, LINES_SINCE_MAX + 2).await;
    let room = planned_room(&store).await;
    let stale = state(&store).await;
    lines[1] = edit_in_chat(&store, &lines[1], &LineEdit::Add("again".to_owned())).await;
    lines[2] = edit_in_chat(&store, &lines[2], &LineEdit::Delete).await;
    summarise(&store).await;
    let seen = state(&store).await;
    let shorter = SessionState { lines: 1, ..seen };
    let of_ben = Talk {
        owner: ben(),
        ..room.clone()
    };
    for (room, seen) in [(&room, stale), (&room, shorter), (&of_ben, seen)] {
        assert_eq!(store.chat_to_room(room, seen).await, Ok(false));
    }
    assert_eq!(store.room(room.id).await, Ok(None));

    let done = join_all((0..3).map(|_| store.chat_to_room(&room, seen))).await;
    assert_eq!(done.iter().filter(|done| **done == Ok(true)).count(), 1);
    assert_eq!(store.session(room.id).await, Ok(None));
    let all = TalkLineFilter::first(room.id, 2 * LINES_SINCE_MAX);
    let lines = lines.into_iter().map(|line| TalkLine::of_chat(line, ann()));
    assert_eq!(store.room_lines(all).await, Ok(lines.collect()));
    assert_eq!(store.room(room.id).await, Ok(Some(room)));
    assert!(has_summary(&store).await);
}

pub async fn a_room_is_imported_once_with_all_its_lines(store: Arc<dyn Store>) {
    let lines = chat(&store, PIECE_LINES + 1).await.into_iter();
    let mut new = RoomCommit {
        room: Talk {
            id: id(2),
            ..planned_room(&store).await
        },
        lines: lines.map(|line| TalkLine::of_chat(line, ann())).collect(),
    };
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
    let mut room = converted(&store).await;
    let edits = [
        LineEdit::Replace("other words".to_owned()),
        LineEdit::Add("again".to_owned()),
        LineEdit::Delete,
    ];
    for (line, edit) in lines.iter().zip(&edits) {
        summarise(&store).await;
        edit_in_room(&store, &mut room, line, edit).await;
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
    edit_in_room(&store, &mut room, &lines[3], &LineEdit::Delete).await;
    assert!(has_summary(&store).await);
    assert_eq!(store.delete_room(room.id).await, Ok(()));
    assert!(!has_summary(&store).await);
}

/// The deliveries of a chat outlast its becoming a room, which itself adds none.
pub async fn a_webhook_has_deliveries_for_rooms_and_for_changes(store: Arc<dyn Store>) {
    use WebhookKind::{Deletion, Line, LineChanged, LineDeleted};
    let lines = chat(&store, 4).await;
    let webhook = Webhook {
        id: Uuid::from_u128(1),
        url: "http://hook.example".to_owned(),
        secret: vec![7],
        world: Some(slug("companions")),
    };
    assert_eq!(store.add_webhook(&webhook).await, Ok(()));
    let take = async || {
        let taken = store.take_deliveries(webhook.id, at(5), at(15), 99).await;
        let mut taken = taken.expect("they can be taken");
        taken.sort_by_key(|one| one.number);
        Vec::from_iter(taken.iter().map(|one| (one.kind, one.in_room, one.order)))
    };
    let other_words = LineEdit::Replace("other words".to_owned());
    edit_in_chat(&store, &lines[0], &other_words).await;
    edit_in_chat(&store, &lines[1], &LineEdit::Delete).await;
    let mut room = converted(&store).await;
    edit_in_room(&store, &mut room, &lines[2], &other_words).await;
    edit_in_room(&store, &mut room, &lines[3], &LineEdit::Delete).await;
    let new = [super::rooms::line(5, ann(), &[2, 1])];
    room.revision += 1;
    room.state.lines = 5;
    assert_eq!(store.commit_room(&room, &[], &new).await, Ok(true));
    let expected = [
        (LineChanged, false, 1),
        (LineDeleted, false, 2),
        (LineChanged, true, 3),
        (LineDeleted, true, 4),
        (Line, true, 5),
    ];
    assert_eq!(take().await, expected);
    assert_eq!(store.delete_account(AccountId(ann())).await, Ok(true));
    assert_eq!(take().await, [(Deletion, true, 5)]);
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
        append(
            &store,
            vec![NewLine {
                marks,
                ..told(1, order)
            }],
        )
        .await;
    }
    let in_chat = store
        .session_lines(id(1), 0, 100)
        .await
        .expect("they can be read");
    let mut lines = Vec::from_iter(
        in_chat
            .into_iter()
            .map(|line| TalkLine::of_chat(line, ann())),
    );
    assert_eq!(marks_of(&lines), cases);

    // The room takes these lines over from the chat, and then stores each of them again as a new line.
    let mut room = converted(&store).await;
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
