//! Which of a person's lines belong to a stretch of care.

use chrono::{DateTime, TimeDelta};
use parlor_crisis::{CrisisHelp, stretch_after};
use parlor_model::MessageId;
use parlor_model::talks::care::CareLevel::{self, Crisis, DoubtfulCrisis, Pain};
use uuid::Uuid;

const PLAN: &str = "I am going to end my life at midnight.";
const TEA: &str = "Tea is ready.";

/// The level and the parts of each line's mark, when they are said `pause` apart.
fn marks_with(pause: TimeDelta, lines: &[&str]) -> Vec<Option<(CareLevel, usize)>> {
    let mut stretch = None;
    let mut earlier = Vec::new();
    let marks = (0_u8..).zip(lines).map(|(n, text)| {
        let found = CrisisHelp::bundled().pain_of_sentence(text, &earlier);
        earlier.insert(0, text);
        let id = MessageId(Uuid::from_u128(n.into()));
        stretch = stretch_after(
            stretch.as_ref(),
            id,
            found.as_ref(),
            DateTime::UNIX_EPOCH + pause * n.into(),
        );
        stretch
            .as_ref()
            .map(|stretch| (stretch.care.level, stretch.care.parts))
    });
    marks.collect()
}

fn marks(lines: &[&str]) -> Vec<Option<(CareLevel, usize)>> {
    marks_with(TimeDelta::minutes(1), lines)
}

#[test]
fn a_stretch_of_care_lasts_six_more_lines_and_at_most_half_a_day() {
    for (first, level) in [(PLAN, Crisis), ("My mother died.", Pain)] {
        let expected = [
            &[None, Some((level, 1))][..],
            &[Some((level, 0)); 6],
            &[None],
        ]
        .concat();
        assert_eq!(marks(&[&[TEA, first][..], &[TEA; 7]].concat()), expected);
        assert_eq!(marks_with(TimeDelta::hours(13), &[first, TEA])[1], None);
    }
}

#[test]
fn a_crisis_lasts_while_the_person_hints_at_it_and_is_never_downgraded() {
    for more in [
        "I have forty pills.",
        "My dog died.",
        "I jump off the roof.",
    ] {
        let marks = marks(&[&[PLAN, TEA, TEA, more][..], &[TEA; 6]].concat());
        assert!(marks.iter().all(|mark| mark.unwrap().0 == Crisis), "{more}");
    }
}

#[test]
fn a_crisis_statement_split_over_several_lines_is_recognised() {
    assert_eq!(
        marks(&["I don't want to", "live anymore", "sorry"]),
        [None, Some((Crisis, 2)), Some((Crisis, 0))]
    );
    assert_eq!(
        marks(&["ich will", "nicht mehr...", "leben"])[2],
        Some((Crisis, 3))
    );
    assert_eq!(
        marks(&["I don't want to.", "Live and let live"]),
        [None, None]
    );
}

#[test]
fn crisis_phrases_in_an_adventure_are_marked_as_doubtful() {
    for line in [
        "Attacking that fortress would be suicide.",
        "I jump off the roof and land in the hay cart.",
    ] {
        assert_eq!(marks(&[line]), [Some((DoubtfulCrisis, 1))]);
    }
}

#[test]
fn a_certain_medical_emergency_lasts_half_a_day_and_only_its_first_lines_are_a_crisis() {
    let lines = [
        &["I took all my pills", "I have forty more pills."][..],
        &[TEA; 13],
    ]
    .concat();
    let expected = [
        &[Some((Crisis, 1))][..],
        &[Some((Crisis, 0)); 6],
        &[Some((Pain, 0)); 5],
        &[None; 3],
    ];
    assert_eq!(marks_with(TimeDelta::hours(1), &lines), expected.concat());

    let doubtful = marks(&[&["He overdosed."][..], &[TEA; 7]].concat());
    assert_eq!(
        (doubtful[0], doubtful[7]),
        (Some((DoubtfulCrisis, 1)), None)
    );
}
