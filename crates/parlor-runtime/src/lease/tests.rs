use super::*;
use parlor_model::ManualClock;
use parlor_ports::PortError;
use std::ops::RangeInclusive;

const RENEWED: [LeaseTerm; 6] = [
    LeaseTerm::ROOM_HOST,
    LeaseTerm::SESSION,
    LeaseTerm::PLACE,
    LeaseTerm::RUN_LEADER,
    LeaseTerm::of_bots(4),
    LeaseTerm::of_bots(60),
];

fn at(second: u64) -> DateTime<Utc> {
    DateTime::UNIX_EPOCH + Duration::from_secs(1_000_000 + second)
}

fn beat(contact: &StoreContact, seconds: RangeInclusive<u64>) {
    seconds.for_each(|second| contact.reached(at(second)));
}

/// Tries every term, with outages of many starts and lengths. After an outage that outlasts the lease, the holder
/// takes ten seconds longer to reach the store than the process that checks the lease.
#[test]
fn a_holder_that_renews_whenever_it_can_is_never_taken_for_dead() {
    for term in RENEWED {
        for (from, lasts) in (20..36).flat_map(|from| (0..100).map(move |lasts| (from, lasts))) {
            let late = if lasts > term.length.as_secs() { 10 } else { 0 };
            let judge = StoreContact::default();
            let holder = HeldLease::new(term);
            let mut until = at(0);
            for second in 0..250 {
                let now = at(second);
                let is_dead = until < judge.expired_before(term, now);
                assert!(!is_dead, "{term:?} at {second}: {lasts} s from {from}");
                if !(from..from + lasts).contains(&second) {
                    judge.reached(now);
                }
                if !(from..from + lasts + late).contains(&second) && holder.is_due(now) {
                    holder.note_renewal(now, true);
                    until = term.until(now);
                }
            }
        }
    }
}

#[test]
fn no_lease_expires_from_the_start_of_an_outage_until_holders_could_renew() {
    let contact = StoreContact::default();
    let before = |second| contact.expired_before(LeaseTerm::ROOM_HOST, at(second));
    beat(&contact, 0..=10);
    assert_eq!(before(11), at(11));
    assert_eq!(before(49), at(10), "before it has noticed the outage's end");
    beat(&contact, 50..=74);
    assert_eq!(before(74), at(10));
    assert_eq!(before(75), at(75));
}

#[test]
fn any_number_of_outages_in_close_succession_count_as_one() {
    let contact = StoreContact::default();
    let before = |second| contact.expired_before(LeaseTerm::ROOM_HOST, at(second));
    for round in 0..100 {
        beat(&contact, round * 30..=round * 30 + 5);
    }
    assert_eq!(before(2_975), at(5));
    assert_eq!(contact.0.lock().outages.len(), OUTAGES_MAX);
    beat(&contact, 2_976..=2_995);
    assert_eq!(before(2_995), at(2_995));
}

#[test]
fn a_short_outage_delays_the_expiry_of_short_leases_only() {
    let contact = StoreContact::default();
    beat(&contact, 0..=10);
    beat(&contact, 15..=16);
    assert_eq!(contact.expired_before(LeaseTerm::PLACE, at(16)), at(10));
    assert_eq!(contact.expired_before(LeaseTerm::SESSION, at(16)), at(16));
}

#[test]
fn a_process_that_has_just_joined_expires_no_lease() {
    let contact = StoreContact::default();
    let bots = LeaseTerm::of_bots(10);
    contact.joined(at(0));
    beat(&contact, 1..=14);
    assert_eq!(contact.expired_before(bots, at(14)), DateTime::UNIX_EPOCH);
    assert_eq!(contact.expired_before(bots, at(15)), at(15));
    assert_eq!(contact.expired_before(LeaseTerm::ROOM_HOST, at(14)), at(14));
}

#[tokio::test]
async fn a_holder_tries_again_and_is_told_when_its_lease_has_lapsed() {
    let clock = ManualClock::new(at(0));
    let lease = HeldLease::new(LeaseTerm::ROOM_HOST.renewed_every(Duration::from_millis(1)));
    let (sender, mut renewals) = tokio::sync::mpsc::channel(1);
    let write = |renewal: LeaseRenewal| {
        let is_away = (at(20)..=at(40)).contains(&clock.now());
        clock.advance(Duration::from_secs(10));
        let sender = &sender;
        async move {
            sender.send(renewal.has_lapsed).await.unwrap();
            if is_away {
                Err(PortError::retryable("a renewal", "the store is away"))
            } else {
                Ok(true)
            }
        }
    };
    let listen = async {
        for has_lapsed in [true, false, false, false, true, true, false] {
            assert_eq!(renewals.recv().await, Some(has_lapsed));
        }
    };
    tokio::select! {
        () = lease.keep(&clock, write) => unreachable!("it is kept for ever"),
        () = listen => {}
    }
}
