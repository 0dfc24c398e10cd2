//! Tests of the hub, fed either by a chat's source or directly.

use super::listener::UNREAD_MAX;
use super::*;
use crate::chat::source::{EARLY_MAX, FoundChat};
use crate::chat::{ChatHub, ChatOptions};
use chrono::DateTime;
use parlor_model::talks::talk::{NamedTalkLine, SeatNumber, Talk, TalkLine, TalkOptions};
use parlor_model::{
    AnswerState, ConversationStatus, LineChanges, MessageId, Session, SessionLine, Slug,
    SpeakerRole,
};
use parlor_services::chat::{JoinRequest, SessionChoice, SessionNotice, SessionPush};
use parlor_services::talk::visitor::Visitor;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc::Receiver;
use uuid::Uuid;

const TALK: ConversationId = ConversationId(Uuid::from_u128(1));
const SLOW: TalkUpdate = TalkUpdate::Status {
    state: AnswerState::Slow,
    is_over: false,
};

fn hub<S>() -> TalkHub<S> {
    TalkHub::new(ConnectionCounter::default())
}

fn permit<S>(hub: &TalkHub<S>) -> ConnectionPermit {
    let limits = ChatOptions::default().connection_limits();
    hub.connections.admit(Uuid::nil(), limits).unwrap()
}

/// A chat with this many lines.
fn chat(lines: u32) -> FoundChat {
    let session = Session {
        id: TALK,
        world: Slug::new("companions").unwrap(),
        character: Slug::new("tony").unwrap(),
        address: Slug::new("tony").unwrap(),
        owner: Uuid::nil(),
        username: "ann".to_owned(),
        title: None,
        status: ConversationStatus::Active,
        line_count: lines,
        created_at: DateTime::UNIX_EPOCH,
        updated_at: DateTime::UNIX_EPOCH,
        ended_at: None,
        branched_from: Vec::new(),
        options: TalkOptions::default(),
    };
    FoundChat {
        room: Talk::of_chat(&session, "Tony".into(), "Ann".into()),
        session,
        missed: crate::chat::source::MissedChatLines::Read(Vec::new()),
        awaits_answer: false,
    }
}

fn join(hub: &ChatHub, found: FoundChat) -> (TalkSlot, Receiver<TalkUpdate>) {
    let request = JoinRequest {
        visitor: Visitor {
            account: Uuid::nil(),
            username: "ann".to_owned(),
            name: None,
            may_edit: false,
            is_operator: false,
        },
        world: found.session.world.clone(),
        character: found.session.character.clone(),
        choice: SessionChoice::New(TALK, Box::default()),
        wants_pieces: false,
    };
    let joined = hub.subscribe(permit(hub), &request, found).joined;
    (joined.connection.slot, joined.connection.updates)
}

fn sit(
    hub: &TalkHub<()>,
    seat: SeatNumber,
    wants_pieces: bool,
) -> (TalkSlot, Receiver<TalkUpdate>) {
    let permit = permit(hub);
    let slot = TalkSlot {
        talk: TALK,
        account: Uuid::nil(),
        seat,
        is_guest: false,
        number: permit.number,
    };
    let listener = NewListener {
        permit,
        seat,
        known_through: 0,
        wants_pieces,
    };
    let updates = hub.open(TALK, || (), |open| open.listeners.add(listener));
    (slot, updates)
}

fn said(order: u32, role: SpeakerRole) -> SessionLine {
    SessionLine {
        id: MessageId(Uuid::from_u128(order.into())),
        order,
        role,
        text: format!("line {order}"),
        fallback: false,
        at: DateTime::UNIX_EPOCH,
        changes: LineChanges::default(),
        care: None,
    }
}

fn line(order: u32, role: SpeakerRole) -> SessionPush {
    SessionPush::Line(TALK, said(order, role))
}

fn heard_by(order: u32, audience: &[SeatNumber]) -> Arc<NamedTalkLine> {
    let line = TalkLine {
        audience: audience.to_vec(),
        ..TalkLine::of_chat(said(order, SpeakerRole::User), Uuid::nil())
    };
    Arc::new(chat(0).room.named(line))
}

fn received(updates: &mut Receiver<TalkUpdate>) -> Vec<TalkUpdate> {
    std::iter::from_fn(|| updates.try_recv().ok()).collect()
}

/// The orders of the new lines among the received updates.
fn orders(updates: &mut Receiver<TalkUpdate>) -> Vec<u32> {
    let lines = received(updates)
        .into_iter()
        .flat_map(|update| match update {
            TalkUpdate::Lines(lines) => lines,
            _ => Vec::new(),
        });
    lines.map(|one| one.line.order).collect()
}

#[test]
fn every_client_receives_each_line_once_and_in_order() {
    let hub = hub();
    let (first_slot, mut first) = join(&hub, chat(0));
    for order in [1, 1, 3] {
        hub.publish(&line(order, SpeakerRole::User));
    }
    assert_eq!(orders(&mut first), [1]);
    assert_eq!(hub.sessions_behind(Duration::MAX), [(TALK, 1)]);

    for order in [2, 2, 3] {
        hub.publish(&line(order, SpeakerRole::User));
    }
    assert_eq!(orders(&mut first), [2, 3]);
    assert_eq!(hub.sessions_behind(Duration::MAX), []);

    let (slot, mut second) = join(&hub, chat(3));
    hub.publish(&line(4, SpeakerRole::User));
    assert_eq!(orders(&mut first), [4]);
    assert_eq!(orders(&mut second), [4]);

    assert!(!hub.leave(slot));
    assert!(hub.session(slot).is_none());
    assert!(hub.leave(first_slot));
}

#[test]
fn early_lines_are_buffered_up_to_a_limit() {
    let hub = hub();
    let (_, mut updates) = join(&hub, chat(0));
    for order in [4, 3, 2] {
        hub.publish(&line(order, SpeakerRole::Ai));
        assert!(updates.is_empty());
    }
    hub.publish(&line(1, SpeakerRole::User));
    assert_eq!(orders(&mut updates), [1, 2, 3, 4]);

    let many = u32::try_from(EARLY_MAX).unwrap() + 8;
    for order in (6..6 + many).rev() {
        hub.publish(&line(order, SpeakerRole::Ai));
    }
    hub.publish(&line(5, SpeakerRole::User));
    assert_eq!(orders(&mut updates), [5]);
    assert_eq!(hub.sessions_behind(Duration::MAX), [(TALK, 5)]);

    for order in 6..6 + many {
        hub.publish(&line(order, SpeakerRole::Ai));
    }
    assert_eq!(orders(&mut updates), Vec::from_iter(6..6 + many));
}

#[test]
fn a_session_is_behind_if_any_client_lacks_lines() {
    let hub = hub();
    let (_, mut first) = join(&hub, chat(5));
    let (_, mut late) = join(&hub, chat(3));
    assert_eq!(hub.sessions_behind(Duration::MAX), [(TALK, 3)]);
    for order in [4, 5, 6] {
        hub.publish(&line(order, SpeakerRole::Ai));
    }
    assert_eq!(orders(&mut late), [4, 5, 6]);
    assert_eq!(orders(&mut first), [6]);

    hub.update_line_counts(&[(TALK, 8)]);
    assert_eq!(hub.sessions_behind(Duration::MAX), [(TALK, 6)]);
}

#[test]
fn a_line_and_its_changes_reach_only_its_audience() {
    let hub = hub();
    let (_, mut hears) = sit(&hub, 2, false);
    let (_, mut other) = sit(&hub, 3, false);
    let whisper = heard_by(1, &[1, 2]);
    hub.with(TALK, |open| {
        open.listeners
            .tell_lines(std::slice::from_ref(&whisper), 1..=1);
        open.listeners.tell_all(&TalkUpdate::Changed(whisper));
    });
    assert_eq!(received(&mut hears).len(), 2);
    assert!(other.is_empty());

    // Line 2 was deleted with its account.
    let next = [heard_by(3, &[2, 3])];
    hub.with(TALK, |open| open.listeners.tell_lines(&next, 2..=3));
    assert_eq!(orders(&mut hears), [3]);
    assert_eq!(orders(&mut other), [3]);
}

#[test]
fn pieces_are_sent_only_to_clients_that_requested_them() {
    let hub = hub();
    let (_, mut asked) = sit(&hub, 2, true);
    let (_, other) = sit(&hub, 2, false);
    let piece = TalkUpdate::RewritePiece(MessageId(Uuid::nil()), "Hel".to_owned());
    hub.with(TALK, |open| open.listeners.tell(&[2], &piece));
    assert_eq!(received(&mut asked), [piece]);
    assert!(other.is_empty());
}

#[test]
fn withheld_lines_are_sent_once_on_release_before_later_lines() {
    let hub = hub();
    let (slot, mut updates) = sit(&hub, 2, false);
    let lines = [1, 2, 3].map(|order| heard_by(order, &[2]));
    hub.with(TALK, |open| {
        let listeners = &mut open.listeners;
        listeners.tell_lines(&lines[..1], 1..=1);
        assert_eq!(orders(&mut updates), [1]);

        listeners.withhold(|seat| seat == 2);
        listeners.tell_lines(&lines[1..2], 2..=2);
        listeners.tell_all(&TalkUpdate::Changed(lines[1].clone()));
        assert_eq!(received(&mut updates), [TalkUpdate::Withheld]);
        assert_eq!(listeners.withheld_after(slot), Some(1));

        listeners.release(slot, Arc::new(chat(2).room), &lines[..2]);
        listeners.tell_lines(&lines[2..], 3..=3);
    });
    assert_eq!(orders(&mut updates), [2, 3]);
}

#[test]
fn a_session_with_an_overdue_answer_is_behind() {
    let hub = hub();
    let _client = join(&hub, chat(0));
    hub.publish(&line(1, SpeakerRole::User));
    assert_eq!(hub.sessions_behind(Duration::MAX), []);
    assert_eq!(hub.sessions_behind(Duration::ZERO), [(TALK, 1)]);
    hub.publish(&line(2, SpeakerRole::Ai));
    assert_eq!(hub.sessions_behind(Duration::ZERO), []);
}

#[test]
fn a_waiting_client_gets_the_slow_status_once() {
    let hub = hub();
    let (_, mut updates) = join(&hub, chat(0));
    hub.check_waits(Duration::ZERO);
    hub.publish(&line(1, SpeakerRole::User));
    hub.check_waits(Duration::MAX);
    assert_eq!(received(&mut updates).len(), 1);
    hub.check_waits(Duration::ZERO);
    hub.check_waits(Duration::ZERO);
    assert_eq!(received(&mut updates), [SLOW]);
}

#[test]
fn the_slow_status_is_not_sent_after_another_status_or_the_answer() {
    let why = SessionNotice::Status {
        state: AnswerState::Unavailable,
        is_over: false,
    };
    for push in [SessionPush::Notice(TALK, why), line(2, SpeakerRole::Ai)] {
        let hub = hub();
        let (_, mut updates) = join(&hub, chat(0));
        hub.publish(&line(1, SpeakerRole::User));
        hub.publish(&push);
        hub.check_waits(Duration::ZERO);
        assert!(!received(&mut updates).contains(&SLOW));
    }
}

#[test]
fn a_client_that_reconnects_before_the_answer_still_waits_for_it() {
    let hub = hub();
    let unanswered = FoundChat {
        awaits_answer: true,
        ..chat(1)
    };
    let _client = join(&hub, unanswered);
    assert_eq!(hub.sessions_behind(Duration::ZERO), [(TALK, 1)]);
    hub.publish(&line(2, SpeakerRole::Ai));
    assert_eq!(hub.sessions_behind(Duration::ZERO), []);
}

#[test]
fn a_slow_reader_is_disconnected_without_blocking_others() {
    let hub = hub();
    let (slow, mut unread) = join(&hub, chat(0));
    let (quick, mut updates) = join(&hub, chat(0));
    for order in 1..=u32::try_from(UNREAD_MAX).unwrap() + 2 {
        hub.publish(&line(order, SpeakerRole::Ai));
        assert_eq!(orders(&mut updates), [order]);
    }

    assert!(hub.session(slow).is_none() && hub.session(quick).is_some());
    assert_eq!(hub.sessions_behind(Duration::MAX), []);
    assert_eq!(orders(&mut unread).len(), UNREAD_MAX);
    assert!(unread.is_closed());

    hub.leave(slow);
    assert_eq!(hub.connections.open(Uuid::nil()), (1, 1));
    assert_eq!(hub.connections.open(Uuid::max()), (1, 0));
}

#[test]
fn deleting_a_talk_disconnects_all_its_clients() {
    let hub = hub();
    let (slot, mut updates) = join(&hub, chat(0));
    hub.publish(&SessionPush::Gone(TALK));
    assert_eq!(received(&mut updates), [TalkUpdate::Gone]);
    assert!(updates.is_closed() && hub.session(slot).is_none());
    assert_eq!(hub.connections.open(Uuid::nil()), (0, 0));
}
