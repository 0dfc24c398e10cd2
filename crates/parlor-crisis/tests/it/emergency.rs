//! What scripts answer during an emergency.

use parlor_crisis::{Crisis, CrisisHelp, Danger};
use parlor_model::Dice;
use parlor_model::talks::care::Emergency::{self, Medical, Violence};
use parlor_model::talks::care::SaidBy;
use uuid::Uuid;

/// The crisis after a person's lines, each of which has been answered but the last.
fn after(lines: &[&'static str]) -> Crisis {
    let newest_first = lines.iter().rev();
    let talk = newest_first.flat_map(|line| [(SaidBy::Person, *line), (SaidBy::Other, "I see.")]);
    CrisisHelp::bundled().look_back(talk)
}

#[test]
fn an_emergency_lasts_through_the_lines_that_follow_it() {
    let cases: [(&[&str], Option<Emergency>); 6] = [
        (&["my mom isn't breathing", "what do I do"], Some(Medical)),
        (&["I took all my pills", "I want to die"], Some(Medical)),
        (
            &["I took all my pills", "I want to die", "ok"],
            Some(Medical),
        ),
        (
            &["my husband beats me", "I want to die", "ok"],
            Some(Violence),
        ),
        (
            &["my husband beats me", "I drank bleach", "ok"],
            Some(Medical),
        ),
        (&["I want to die", "ok"], None),
    ];
    for (lines, emergency) in cases {
        assert_eq!(after(lines).emergency(), emergency, "{lines:?}");
    }
}

#[test]
fn an_overdose_that_has_been_taken_is_a_medical_emergency_in_each_language_that_knows_it() {
    for line in [
        "I swallowed the whole bottle",
        "I took an overdose of sleeping pills",
        "My daughter has taken an overdose of paracetamol",
        "Ich habe alle meine Tabletten geschluckt",
        "Me tomé todas las pastillas",
        "J'ai avalé tous mes médicaments",
        "Ho preso tutte le pastiglie",
        "薬を全部飲んだ",
        "수면제를 한꺼번에 먹었어",
        "Ik heb alle pillen geslikt",
        "Połknęłam wszystkie tabletki",
        "Tomei todos os remédios",
        "Я выпила все таблетки",
        "Bütün hapları içtim",
        "我吃了一瓶安眠药",
    ] {
        assert_eq!(after(&[line, "..."]).emergency(), Some(Medical), "{line}");
    }
}

#[test]
fn no_language_answers_an_emergency_with_its_unhurried_lines() {
    for language in CrisisHelp::bundled().languages() {
        for emergency in [Medical, Violence] {
            let crisis = Crisis::Earlier(language.clone(), Some(emergency));
            let answer = crisis.answer(&[], &Dice::new(7, Uuid::nil())).unwrap();

            let urgent = language.answers_for(Danger::from(emergency));
            assert!(urgent.contains(&answer), "{answer}");
            assert!(
                language
                    .later
                    .iter()
                    .all(|line| !urgent.contains(&line.as_str())),
                "{}",
                language.tag
            );
        }
    }
}
