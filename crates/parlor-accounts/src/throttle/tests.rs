use super::*;

fn at(seconds: i64) -> DateTime<Utc> {
    DateTime::UNIX_EPOCH + TimeDelta::seconds(seconds)
}

fn address(n: u32) -> Option<IpAddr> {
    Some(IpAddr::V4((0x0a00_0000 + n).into()))
}

fn guest(username: &str, n: u32) -> SignInAttempt {
    SignInAttempt::new(username, address(n), false)
}

fn seconds(throttle: &Throttle, guest: &SignInAttempt, now: i64) -> i64 {
    let wait = throttle.wait(guest, at(now));
    wait.map_or(0, |wait| wait.num_seconds())
}

#[test]
fn each_failure_doubles_the_wait_for_that_username_and_network_only() {
    let throttle = Throttle::default();
    for _ in 0..5 {
        assert_eq!(seconds(&throttle, &guest("tom", 1), 0), 0);
        throttle.record_failure(&guest("tom", 1), at(0));
    }
    assert_eq!(seconds(&throttle, &guest("Tom", 1), 0), 1);
    assert_eq!(seconds(&throttle, &guest("tom", 1), 1), 0);
    assert_eq!(seconds(&throttle, &guest("tom", 2), 0), 0, "elsewhere");
    assert_eq!(seconds(&throttle, &guest("ann", 1), 0), 0, "somebody else");
    throttle.record_failure(&guest("TOM", 1), at(1));
    assert_eq!(seconds(&throttle, &guest("tom", 1), 1), 2);
    for _ in 0..20 {
        throttle.record_failure(&guest("tom", 1), at(1));
    }
    assert_eq!(seconds(&throttle, &guest("tom", 1), 1), 300);
    throttle.record_success(&guest("Tom", 1));
    assert_eq!(seconds(&throttle, &guest("tom", 1), 1), 0);
}

#[test]
fn a_network_is_throttled_across_usernames() {
    let throttle = Throttle::default();
    for n in 0..30 {
        let one = guest(&format!("name{n}"), 1);
        assert_eq!(seconds(&throttle, &one, 0), 0);
        throttle.record_failure(&one, at(0));
    }
    assert_eq!(seconds(&throttle, &guest("other", 1), 0), 1);
    assert_eq!(seconds(&throttle, &guest("other", 2), 0), 0);
    for n in 0..40 {
        throttle.record_failure(&guest(&format!("more{n}"), 1), at(0));
    }
    assert_eq!(seconds(&throttle, &guest("another", 1), 0), 30);
    throttle.record_success(&guest("name1", 1));
    assert_eq!(seconds(&throttle, &guest("another", 1), 0), 30);
    let known = SignInAttempt::new("ann", address(1), true);
    assert_eq!(seconds(&throttle, &known, 0), 0, "she lives there");
}

#[test]
fn guesses_from_many_networks_delay_only_unknown_networks_and_lock_nobody_out() {
    let throttle = Throttle::default();
    for n in 0..80 {
        throttle.record_failure(&guest("tom", n), at(0));
    }
    let at_home = SignInAttempt::new("tom", address(1_000), true);
    assert_eq!(seconds(&throttle, &at_home, 0), 0);
    let abroad = guest("tom", 2_000);
    assert_eq!(seconds(&throttle, &abroad, 0), 30);
    for now in 1..30 {
        throttle.record_failure(&guest("tom", 3_000 + now), at(i64::from(now)));
        assert_eq!(seconds(&throttle, &abroad, now.into()), 30 - i64::from(now));
    }
    assert_eq!(seconds(&throttle, &abroad, 30), 0, "whoever else failed");
    throttle.record_failure(&abroad, at(30));
    assert_eq!(seconds(&throttle, &abroad, 30), 30, "one try each time");
    assert_eq!(seconds(&throttle, &guest("ann", 2_000), 30), 0);
    assert_eq!(seconds(&throttle, &guest("tom", 4_000), 30 + 3_600), 0);
}

#[test]
fn the_wait_on_a_known_network_is_short() {
    let throttle = Throttle::default();
    let home = SignInAttempt::new("tom", address(1), true);
    for _ in 0..60 {
        throttle.record_failure(&home, at(0));
    }
    assert_eq!(seconds(&throttle, &home, 0), 30);
    assert_eq!(seconds(&throttle, &guest("tom", 2), 0), 0);
}

#[test]
fn addresses_in_one_network_count_together() {
    let one: IpAddr = "2001:db8::1".parse().unwrap();
    let same: IpAddr = "2001:db8::ffff:1".parse().unwrap();
    let other: IpAddr = "2001:db8:0:1::1".parse().unwrap();
    assert_eq!(network(one), network(same));
    assert_ne!(network(one), network(other));
    let mapped: IpAddr = "::ffff:10.0.0.1".parse().unwrap();
    assert_eq!(network(mapped), IpAddr::from([10, 0, 0, 1]));
}

#[test]
fn failures_are_forgotten_and_their_number_is_bounded() {
    let throttle = Throttle::default();
    let tom = SignInAttempt::new("tom", None, false);
    for _ in 0..9 {
        throttle.record_failure(&tom, at(0));
    }
    throttle.record_failure(&tom, at(3_600));
    assert_eq!(throttle.wait(&tom, at(3_600)), None);
    for n in 0..SUBJECTS_MAX + 10 {
        let one = SignInAttempt::new(&format!("name{n}"), None, false);
        throttle.record_failure(&one, at(4_000));
    }
    assert!(throttle.tries.lock().len() <= SUBJECTS_MAX);
}

#[test]
fn all_invalid_usernames_share_one_count() {
    let throttle = Throttle::default();
    for n in 0..9 {
        let name = format!("{n}{}", "x".repeat(16_000));
        throttle.record_failure(&SignInAttempt::new(&name, None, false), at(0));
    }
    assert_eq!(throttle.tries.lock().len(), 2);
    assert!(
        throttle
            .wait(&SignInAttempt::new("", None, false), at(0))
            .is_some()
    );
    assert_eq!(
        throttle.wait(&SignInAttempt::new("tom", None, false), at(0)),
        None
    );
}

#[test]
fn sign_ups_from_one_network_are_throttled_after_500() {
    let throttle = Throttle::default();
    let school = IpAddr::from([203, 0, 113, 7]);
    for _ in 0..500 {
        assert_eq!(throttle.admit_sign_up(school, at(0)), None);
    }
    // An attempt that has to wait is not counted.
    for _ in 0..9 {
        assert_eq!(
            throttle.admit_sign_up(school, at(0)),
            Some(TimeDelta::seconds(1))
        );
    }
    assert_eq!(throttle.admit_sign_up(school, at(1)), None);
    assert_eq!(
        throttle.admit_sign_up(school, at(1)),
        Some(TimeDelta::seconds(2))
    );
    let tom = SignInAttempt::new("tom", Some(school), false);
    assert_eq!(throttle.wait(&tom, at(1)), None);
    assert_eq!(
        throttle.admit_sign_up(IpAddr::from([203, 0, 113, 8]), at(1)),
        None
    );
}
