//! What a person has missed, and gets back, after their process was presumed dead.

use crate::rooms::Table;
use crate::stage::now;
use chrono::TimeDelta;
use parlor_engine::rooms::{RoomRules, TurnText};
use parlor_model::talks::talk::{MemberStanding, TalkLine};
use proptest::prelude::*;
use serde_json::json;
use uuid::Uuid;

/// Everybody's host at first.
const FROZEN: Uuid = Uuid::nil();
const OTHER: Uuid = Uuid::max();

/// Ann's process is presumed dead. Twin does whatever she does, but stays connected.
fn table(seed: u64) -> Table {
    let mut table = Table::new(&json!({"gossip": 0.5}), &["Ann", "Bob", "Twin"], seed);
    table.room.state.joined_in = true;
    let ann = table.seat("Ann");
    RoomRules::strike_off(&mut table.room, ann, |_| true, now());
    table
}

fn change(
    table: &mut Table,
    change: impl FnOnce(&mut Table) -> Option<TalkLine>,
) -> Option<TalkLine> {
    let before = table.room.clone();
    let line = change(table);
    RoomRules::follow_lapses(&mut table.room, &before, line.as_ref(), OTHER);
    line
}

fn step(table: &mut Table, what: u8) -> Option<TalkLine> {
    match what {
        0 => Some(table.say("Bob", "Ross, and you, Rachel?", &[])),
        1 => Some(table.say("Bob", "psst", &["Ross"])),
        2 => Some(table.say("Bob", "psst", &["Ross", "Ann", "Twin"])),
        3 | 4 => {
            let standing = [MemberStanding::Away, MemberStanding::Seated][usize::from(what - 3)];
            for seat in [table.seat("Ann"), table.seat("Twin")] {
                RoomRules::set_standing(&mut table.room, seat, standing);
            }
            None
        }
        _ => {
            let turn = RoomRules::next_turn(&table.room)?.id;
            let words = TurnText {
                text: "Rachel, well?".to_owned(),
                is_fallback: false,
            };
            table
                .engine
                .rooms()?
                .settle(&mut table.room, turn, words, now())
        }
    }
}

proptest! {
    #[test]
    fn a_lapse_lists_exactly_what_somebody_who_stayed_connected_has_heard(
        seed: u64,
        steps in prop::collection::vec(0..9u8, 0..60),
    ) {
        let mut table = table(seed);
        let ann = table.seat("Ann");
        let twin = table.seat("Twin");
        let mut heard = Vec::new();
        for what in steps {
            if let Some(line) = change(&mut table, |table| step(table, what)) {
                prop_assert!(!line.audience.contains(&ann));
                heard.extend(line.audience.contains(&twin).then_some(line.order));
            }
        }
        let missed = table.room.lapse(ann, FROZEN).unwrap().lines.clone();
        prop_assert_eq!(missed.into_iter().flatten().collect::<Vec<_>>(), heard);
        RoomRules::rejoin_turns(&mut table.room, ann, FROZEN);
        for turn in &table.room.state.turns {
            prop_assert_eq!(turn.audience.contains(&ann), turn.audience.contains(&twin));
        }
    }
}

#[test]
fn a_lapse_is_dropped_when_the_person_loses_their_seat() {
    let mut table = table(7);
    let ann = table.seat("Ann");
    change(&mut table, |table| step(table, 0));
    change(&mut table, |table| {
        RoomRules::set_standing(&mut table.room, ann, MemberStanding::Removed);
        None
    });
    assert_eq!(table.room.state.lapses, []);
}

#[test]
fn a_person_who_was_away_on_a_killed_process_is_present_after_reconnecting() {
    for later in [TimeDelta::minutes(1), TimeDelta::days(1)] {
        let mut table = table(7);
        let ann = table.seat("Ann");
        RoomRules::set_standing(&mut table.room, ann, MemberStanding::Away);
        RoomRules::end_old_lapses(&mut table.room, now() + later);
        RoomRules::connect(&mut table.room, ann, OTHER, now() + later);
        assert!(table.room.member(ann).unwrap().is_present(), "{later}");
    }
}
