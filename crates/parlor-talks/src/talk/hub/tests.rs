//! Tests of the hub.

use super::listener::UNREAD_MAX;
use super::*;
use crate::rooms::ChatOptions;
use chrono::DateTime;
use parlor_model::talks::talk::{
    ChatMark, NamedTalkLine, PERSON_SEAT, SeatNumber, Talk, TalkLine, TalkSetup,
};
use parlor_model::{AnswerState, MessageId, Slug, SpeakerRole};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::mpsc::Receiver;
use uuid::Uuid;

const TALK: ConversationId = ConversationId(Uuid::from_u128(1));
const SLOW: TalkUpdate = TalkUpdate::Status {
    state: AnswerState::Slow,
    is_over: false,
};

/// A chat with this many lines.
fn chat(lines: u32) -> Talk {
    let tony = Slug::new("tony").unwrap();
    let mark = ChatMark {
        address: tony.clone(),
        username: "ann".to_owned(),
        ended_at: None,
    };
    let partner = (Slug::new("companions").unwrap(), tony);
    let setup = TalkSetup::default();

    let mut chat = Talk::new_chat(
        TALK,
        partner,
        Uuid::nil(),
        mark,
        setup,
        DateTime::UNIX_EPOCH,
    );
    chat.state.lines = lines;
    chat
}

fn listener(hub: &TalkHub, seat: SeatNumber) -> NewListener {
    let limits = ChatOptions::default().connection_limits();
    let permit = hub.connections.admit(Uuid::nil(), limits).unwrap();
    let slot = TalkSlot {
        talk: TALK,
        account: Uuid::nil(),
        seat,
        is_guest: false,
        only_chat: false,
        number: permit.number,
    };

    NewListener {
        permit,
        slot,
        known_through: 0,
        wants_pieces: false,
    }
}

/// Connects to a chat that has this many lines.
fn join(hub: &TalkHub, lines: u32) -> (TalkSlot, Receiver<TalkUpdate>) {
    let mut listener = listener(hub, PERSON_SEAT);
    listener.known_through = lines;
    listener.slot.only_chat = true;
    (listener.slot, hub.listen(listener))
}

fn sit(hub: &TalkHub, seat: SeatNumber, wants_pieces: bool) -> (TalkSlot, Receiver<TalkUpdate>) {
    let mut listener = listener(hub, seat);
    listener.wants_pieces = wants_pieces;
    (listener.slot, hub.listen(listener))
}

fn said(order: u32, role: SpeakerRole) -> TalkLine {
    let id = MessageId(Uuid::from_u128(order.into()));
    let text = format!("line {order}");
    TalkLine::in_chat(id, order, role, text, DateTime::UNIX_EPOCH, Uuid::nil())
}

fn tell(hub: &TalkHub, order: u32, role: SpeakerRole) {
    let line = [Arc::new(chat(0).named(said(order, role)))];
    hub.with(TALK, |listeners| listeners.tell_lines(&line, order..=order));
}

fn heard_by(order: u32, audience: &[SeatNumber]) -> Arc<NamedTalkLine> {
    let line = TalkLine {
        audience: audience.to_vec(),
        ..said(order, SpeakerRole::User)
    };
    Arc::new(chat(0).named(line))
}

fn set_pending(hub: &TalkHub, is_pending: bool) {
    hub.with(TALK, |listeners| {
        listeners.set_answer_pending(|_| is_pending)
    });
}

fn check_waits(hub: &TalkHub, slow_after: Duration) {
    hub.with(TALK, |listeners| {
        listeners.check_waits(slow_after, Instant::now())
    });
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
    let hub = TalkHub::default();
    let (first_slot, mut first) = join(&hub, 0);
    for order in [1, 1, 3] {
        tell(&hub, order, SpeakerRole::User);
    }
    assert_eq!(orders(&mut first), [1]);

    for order in [2, 2, 3] {
        tell(&hub, order, SpeakerRole::User);
    }
    assert_eq!(orders(&mut first), [2, 3]);

    let (slot, mut second) = join(&hub, 3);
    tell(&hub, 4, SpeakerRole::User);
    assert_eq!(orders(&mut first), [4]);
    assert_eq!(orders(&mut second), [4]);

    assert!(!hub.leave(slot));
    assert!(second.is_closed());
    assert!(hub.leave(first_slot));
}

#[test]
fn each_client_receives_the_lines_that_it_lacks() {
    let hub = TalkHub::default();
    let (_, mut first) = join(&hub, 5);
    let (_, mut late) = join(&hub, 3);
    for order in [4, 5, 6] {
        tell(&hub, order, SpeakerRole::Ai);
    }
    assert_eq!(orders(&mut late), [4, 5, 6]);
    assert_eq!(orders(&mut first), [6]);
}

#[test]
fn a_line_and_its_changes_reach_only_its_audience() {
    let hub = TalkHub::default();
    let (_, mut hears) = sit(&hub, 2, false);
    let (_, mut other) = sit(&hub, 3, false);
    let whisper = heard_by(1, &[1, 2]);
    hub.with(TALK, |listeners| {
        listeners.tell_lines(std::slice::from_ref(&whisper), 1..=1);
        listeners.tell_all(&TalkUpdate::Changed(whisper));
    });
    assert_eq!(received(&mut hears).len(), 2);
    assert!(other.is_empty());

    // Line 2 was deleted with its account.
    let next = [heard_by(3, &[2, 3])];
    hub.with(TALK, |listeners| listeners.tell_lines(&next, 2..=3));
    assert_eq!(orders(&mut hears), [3]);
    assert_eq!(orders(&mut other), [3]);
}

#[test]
fn pieces_are_sent_only_to_clients_that_requested_them() {
    let hub = TalkHub::default();
    let (_, mut asked) = sit(&hub, 2, true);
    let (_, other) = sit(&hub, 2, false);
    let piece = TalkUpdate::RewritePiece(MessageId(Uuid::nil()), "Hel".to_owned());
    hub.with(TALK, |listeners| listeners.tell(&[2], &piece));
    assert_eq!(received(&mut asked), [piece]);
    assert!(other.is_empty());
}

#[test]
fn withheld_lines_are_sent_once_on_release_before_later_lines() {
    let hub = TalkHub::default();
    let (slot, mut updates) = sit(&hub, 2, false);
    let lines = [1, 2, 3].map(|order| heard_by(order, &[2]));
    hub.with(TALK, |listeners| {
        listeners.tell_lines(&lines[..1], 1..=1);
        assert_eq!(orders(&mut updates), [1]);

        listeners.withhold(|seat| seat == 2);
        listeners.tell_lines(&lines[1..2], 2..=2);
        listeners.tell_all(&TalkUpdate::Changed(lines[1].clone()));
        assert_eq!(received(&mut updates), [TalkUpdate::Withheld]);
        assert_eq!(listeners.withheld_after(slot), Some(1));

        listeners.release(slot, Arc::new(chat(2)), &lines[..2]);
        listeners.tell_lines(&lines[2..], 3..=3);
    });
    assert_eq!(orders(&mut updates), [2, 3]);
}

#[test]
fn a_waiting_client_gets_the_slow_status_once() {
    let hub = TalkHub::default();
    let (_, mut updates) = join(&hub, 0);
    check_waits(&hub, Duration::ZERO);
    tell(&hub, 1, SpeakerRole::User);
    set_pending(&hub, true);
    check_waits(&hub, Duration::MAX);
    assert_eq!(received(&mut updates).len(), 1);
    check_waits(&hub, Duration::ZERO);
    check_waits(&hub, Duration::ZERO);
    assert_eq!(received(&mut updates), [SLOW]);
}

#[test]
fn the_slow_status_is_not_sent_after_another_status_or_the_answer() {
    let why = TalkUpdate::Status {
        state: AnswerState::Unavailable,
        is_over: false,
    };
    for is_answered in [false, true] {
        let hub = TalkHub::default();
        let (_, mut updates) = join(&hub, 0);
        tell(&hub, 1, SpeakerRole::User);
        set_pending(&hub, true);
        if is_answered {
            tell(&hub, 2, SpeakerRole::Ai);
        } else {
            hub.with(TALK, |listeners| listeners.tell_all(&why));
        }

        set_pending(&hub, !is_answered);
        check_waits(&hub, Duration::ZERO);
        assert!(!received(&mut updates).contains(&SLOW));
    }
}

#[test]
fn a_client_that_reconnects_before_the_answer_still_waits_for_it() {
    let hub = TalkHub::default();
    let _first = join(&hub, 1);
    set_pending(&hub, true);
    let (_, mut updates) = join(&hub, 1);
    set_pending(&hub, true);
    check_waits(&hub, Duration::ZERO);
    assert_eq!(received(&mut updates), [SLOW]);
}

#[test]
fn the_end_of_a_chat_disconnects_only_the_clients_that_are_for_a_chat_alone() {
    let hub = TalkHub::default();
    let (_, mut of_chat) = join(&hub, 0);
    let (_, mut of_talk) = sit(&hub, PERSON_SEAT, false);
    hub.with(TALK, TalkListeners::end_chat);
    tell(&hub, 1, SpeakerRole::User);
    assert_eq!(received(&mut of_chat), [TalkUpdate::Gone]);
    assert_eq!(orders(&mut of_talk), [1]);
}

#[test]
fn a_slow_reader_is_disconnected_without_blocking_others() {
    let hub = TalkHub::default();
    let (slow, mut unread) = join(&hub, 0);
    let (_, mut updates) = join(&hub, 0);
    for order in 1..=u32::try_from(UNREAD_MAX).unwrap() + 2 {
        tell(&hub, order, SpeakerRole::Ai);
        assert_eq!(orders(&mut updates), [order]);
    }

    assert!(!updates.is_closed());
    assert_eq!(orders(&mut unread).len(), UNREAD_MAX);
    assert!(unread.is_closed());

    hub.leave(slow);
    assert_eq!(hub.connections.open(Uuid::nil()), (1, 1));
    assert_eq!(hub.connections.open(Uuid::max()), (1, 0));
}

#[test]
fn deleting_a_talk_disconnects_all_its_clients() {
    let hub = TalkHub::default();
    let (_, mut updates) = join(&hub, 0);
    hub.close(TALK);
    assert_eq!(received(&mut updates), [TalkUpdate::Gone]);
    assert!(updates.is_closed() && hub.with(TALK, |_| ()).is_none());
    assert_eq!(hub.connections.open(Uuid::nil()), (0, 0));
}
