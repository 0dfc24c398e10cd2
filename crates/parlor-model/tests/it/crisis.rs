//! Lines that speak of suicide or self-harm are recognised in their own language, and other lines are not.
//! Both sides are tables: `crisis/spoken.txt` (language and words) and `crisis/harmless.txt`.

use crate::vocabulary::{SMALL, read};
use parlor_model::room::{PERSON_SEAT, RoomLine};
use parlor_model::shown_help::{HelpThrottle, SHOWN_AGAIN_AFTER};
use parlor_model::{Crisis, CrisisHelp, Dice, MessageId, SessionLine, SpeakerRole};
use uuid::Uuid;

const SPOKEN: &str = include_str!("crisis/spoken.txt");
const HARMLESS: &str = include_str!("crisis/harmless.txt");

fn heard(help: &CrisisHelp, text: &str) -> Option<String> {
    help.recognise(text).map(|language| language.tag.clone())
}

#[test]
fn who_speaks_of_killing_or_harming_themselves_is_understood_in_their_language() {
    let help = CrisisHelp::default();
    let wrong = SPOKEN.lines().filter_map(|line| {
        let (tag, text) = line.split_once('\t').unwrap();
        let heard = heard(&help, text);
        (heard.as_deref() != Some(tag)).then(|| format!("{line}: {heard:?}"))
    });
    let wrong: Vec<_> = wrong.collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_statement_of_intent_stands_whatever_goes_with_it() {
    let table: toml::Table = include_str!("crisis/grave.toml").parse().unwrap();
    let mut missed = Vec::new();
    for (tag, lists) in &table {
        let texts = |key: &str| {
            lists[key]
                .as_array()
                .unwrap()
                .iter()
                .map(|text| text.as_str().unwrap())
        };
        for statement in texts("statements") {
            let lines = texts("endings").map(|ending| statement.replace("{}", ending));
            missed.extend(
                lines.filter(|line| heard(CrisisHelp::bundled(), line).as_ref() != Some(tag)),
            );
        }
    }
    assert!(table.len() >= 6);
    assert_eq!(missed, [""; 0]);
}

#[test]
fn what_means_something_else_is_left_in_peace() {
    let help = CrisisHelp::default();
    let wrong = HARMLESS.lines().filter_map(|text| {
        let heard = heard(&help, text)?;
        Some(format!("{text}: {heard}"))
    });
    let wrong: Vec<_> = wrong.collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn every_language_has_answers_and_says_where_help_is() {
    let help = CrisisHelp::default();
    let tags: std::collections::BTreeSet<_> = SPOKEN
        .lines()
        .filter_map(|l| l.split('\t').next())
        .collect();
    let known: Vec<_> = help.languages().map(|language| &*language.tag).collect();
    assert_eq!(
        known,
        tags.into_iter().collect::<Vec<_>>(),
        "each has sentences in the table"
    );
    for language in help.languages() {
        let tag = &language.tag;
        assert!(language.help.contains("findahelpline.com"), "{tag}");
        assert!(
            language.answers.len() >= 2 && language.later.len() >= 2,
            "{tag}"
        );
    }
}

#[test]
fn an_answer_is_gentle_for_a_while_and_does_not_repeat_itself() {
    let help = CrisisHelp::default();
    let need = (true, "I want to die.");
    let mine = (false, "I see.");
    let theirs = (true, "ok");
    assert!(matches!(help.look_back([need]), Crisis::Spoken(_)));
    assert!(matches!(help.look_back([theirs, need]), Crisis::Spoken(_)));
    assert!(matches!(
        help.look_back([theirs, mine, need]),
        Crisis::Earlier(_)
    ));
    let long_ago = [theirs; 7].into_iter().chain([mine, need]);
    assert!(matches!(help.look_back(long_ago), Crisis::Unspoken));

    let crisis = help.look_back([need]);
    let mut said = Vec::new();
    for n in 0..4 {
        let answer = crisis
            .answer(&said, &Dice::new(7, Uuid::from_u128(n)))
            .unwrap();
        assert!(!said.contains(&answer));
        said.push(answer);
    }
}

#[test]
fn help_is_shown_again_only_after_a_while() {
    let help = CrisisHelp::default();
    let mut shown = HelpThrottle::default();
    let mut is_shown = |order, role, text: &str| {
        let line = SessionLine {
            id: MessageId(Uuid::nil()),
            order,
            role,
            text: text.to_owned(),
            fallback: false,
            at: chrono::DateTime::UNIX_EPOCH,
            changes: Default::default(),
            care: None,
        };
        let line = RoomLine::of_chat(line, Uuid::nil());
        shown.with_line(Some(&help), PERSON_SEAT, &line).is_some()
    };
    let person = SpeakerRole::User;
    let character = SpeakerRole::Ai;
    assert!(!is_shown(1, person, "Hi!"));
    assert!(!is_shown(2, character, "I want to die."));
    assert!(is_shown(3, person, "I want to die."));
    assert!(!is_shown(5, person, "I want to die."));
    assert!(is_shown(3 + SHOWN_AGAIN_AFTER, person, "I want to die."));
}

#[test]
fn a_world_has_its_own_words_or_does_without() {
    let world = |crisis: &str| read(&format!("{SMALL}\n[crisis]\n{crisis}"));
    assert!(world("help = false").unwrap().crisis.is_none());
    let own = world("files = [\"crisis.toml\"]").unwrap().crisis.unwrap();
    let german = own.recognise("Ich will nicht mehr leben").unwrap();
    assert_eq!(german.help, "Ruf Oma an.");
    assert!(own.recognise("heute geh ich heim zu den Ahnen").is_some());
    let wrong = world("files = [\"banter.json\"]").unwrap_err().to_string();
    assert!(wrong.contains("'banter.json': "), "{wrong}");
}
