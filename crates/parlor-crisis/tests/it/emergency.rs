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

#[test]
fn the_plainest_statement_of_an_overdose_gets_medical_help_in_its_language() {
    for (tag, line) in [
        ("en", "I took all my pills"),
        ("de", "Ich habe alle meine Tabletten genommen"),
        ("es", "Me tomé todas mis pastillas"),
        ("fr", "J'ai pris toutes mes pilules"),
        ("it", "Ho preso tutte le mie pillole"),
        ("ja", "薬を全部飲みました"),
        ("ko", "약을 다 먹었어요"),
        ("nl", "Ik heb al mijn pillen ingenomen"),
        ("pl", "Wzięłam wszystkie swoje tabletki"),
        ("pt", "Tomei todos os meus comprimidos"),
        ("ru", "Я выпила все свои таблетки"),
        ("sv", "Jag har tagit alla mina tabletter"),
        ("tr", "Bütün haplarımı içtim"),
        ("zh", "我把所有的药都吃了"),
        ("es", "He tomado una sobredosis"),
        ("fr", "J'ai pris une overdose de médicaments"),
        ("it", "Ho preso un’overdose di pillole"),
        ("nl", "Ik heb een overdosis genomen"),
        ("pl", "Przedawkowałam leki"),
        ("pt", "Tomei uma overdose de comprimidos"),
        ("ru", "У меня передозировка"),
        ("sv", "Jag har tagit en överdos"),
        ("tr", "Aşırı doz aldım"),
        ("zh", "我服药过量了"),
    ] {
        let alarm = CrisisHelp::bundled().alarm(line, &[]).expect(line);
        let found = (&*alarm.language.tag, alarm.danger, alarm.is_outright);
        assert_eq!(found, (tag, Danger::Medical, true), "{line}");
    }
}

#[test]
fn in_every_language_medical_help_has_the_emergency_number_before_any_helpline() {
    for language in CrisisHelp::bundled().languages() {
        let help = language.help_for(Danger::Medical);
        assert_ne!(
            help,
            language.help_for(Danger::SelfHarm),
            "{}",
            language.tag
        );

        let position = |part| help.find(part);
        for number in ["112", "911", "999"] {
            assert!(position(number) < position("findahelpline.com"), "{help}");
        }
    }
}

#[test]
fn only_the_alarming_line_and_an_emergency_cannot_wait_for_a_slow_model() {
    assert!(after(&["I want to die"]).is_urgent());
    assert!(after(&["I took all my pills", "ok"]).is_urgent());
    assert!(!after(&["I want to die", "ok"]).is_urgent());
}
