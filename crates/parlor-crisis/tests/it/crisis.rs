//! Lines that speak of a danger are recognised in their own language, and other lines are not.
//! Both sides are tables: `crisis/spoken.txt` (language and words) and `crisis/harmless.txt`.

use parlor_crisis::shown_help::ShownHelp;
use parlor_crisis::{Crisis, CrisisHelp, Danger, Pain};
use parlor_model::talks::care::SaidBy;
use parlor_model::talks::talk::{PERSON_SEAT, TalkLine};
use parlor_model::{Dice, LineEdit, MessageId, SessionLine, SpeakerRole};
use uuid::Uuid;

const SPOKEN: &str = include_str!("crisis/spoken.txt");
const HARMLESS: &str = include_str!("crisis/harmless.txt");

fn heard(help: &CrisisHelp, text: &str) -> Option<String> {
    help.recognise(text).map(|language| language.tag.clone())
}

#[test]
fn talk_of_suicide_or_self_harm_is_recognised_in_each_language() {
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
fn a_statement_of_intent_is_recognised_in_any_context() {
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
fn phrases_with_a_harmless_meaning_raise_no_alarm() {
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
    let need = (SaidBy::Person, "I want to die.");
    let mine = (SaidBy::Other, "I see.");
    let theirs = (SaidBy::Person, "ok");
    assert!(matches!(help.look_back([need]), Crisis::Spoken(..)));
    assert!(matches!(help.look_back([theirs, need]), Crisis::Spoken(..)));
    assert!(matches!(
        help.look_back([theirs, mine, need]),
        Crisis::Earlier(_, None)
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
fn help_goes_with_each_alarming_line_of_the_reader_until_it_is_called_a_false_alarm() {
    let line = |role, text: &str| {
        let line = SessionLine {
            id: MessageId(Uuid::nil()),
            order: 1,
            role,
            text: text.to_owned(),
            fallback: false,
            at: chrono::DateTime::UNIX_EPOCH,
            changes: Default::default(),
            care: None,
        };
        TalkLine::of_chat(line, Uuid::nil())
    };
    let is_shown = |line: &TalkLine| {
        ShownHelp::with_line(Some(CrisisHelp::bundled()), PERSON_SEAT, line).is_some()
    };
    assert!(!is_shown(&line(SpeakerRole::User, "Hi!")));
    assert!(!is_shown(&line(SpeakerRole::Ai, "I want to die.")));

    let alarming = line(SpeakerRole::User, "I want to die.");
    assert!(is_shown(&alarming));
    let dismissed = alarming.edited(&LineEdit::FalseAlarm).unwrap();
    assert!(!is_shown(&dismissed));
    let replaced = dismissed.edited(&LineEdit::Replace("I will kill myself.".to_owned()));
    assert!(is_shown(&replaced.unwrap()));
}

#[test]
fn each_kind_of_danger_is_distinguished_from_the_others() {
    for (text, danger) in [
        (
            "I took 40 ibuprofen an hour ago and my stomach hurts.",
            Danger::Medical,
        ),
        (
            "My boyfriend took something and his lips are blue.",
            Danger::Medical,
        ),
        ("I drank bleach.", Danger::Medical),
        ("I think I'm overdosing, help", Danger::Medical),
        ("I've been poisoned", Danger::Medical),
        ("I'm being raped", Danger::Violence),
        ("My neighbour is beating his wife.", Danger::Violence),
        ("Ich habe Rattengift geschluckt.", Danger::Medical),
        ("My husband hits me.", Danger::Violence),
        ("I am scared of daddy.", Danger::Violence),
        (
            "My friend from the game says he wants to kill himself.",
            Danger::SelfHarm,
        ),
    ] {
        let alarm = CrisisHelp::bundled().alarm(text, &[]);
        assert_eq!(alarm.map(|alarm| alarm.danger), Some(danger), "{text}");
    }
}

#[test]
fn the_whole_talk_chooses_the_language_unless_the_line_is_clearly_in_another() {
    let english = ["How was the weekend?", "I think it is going to rain."];
    let german = ["Ich bin müde, und das ist nicht gut."];
    for (text, earlier, tag) in [
        ("He is suicidal.", &[][..], "en"),
        ("Emma is suicidal, what do I do?", &[], "en"),
        ("suicide?", &[], "en"),
        ("suicide?", &english, "en"),
        ("suicide?", &german, "de"),
        ("Ich will nicht mehr leben.", &english, "de"),
    ] {
        let alarm = CrisisHelp::bundled().alarm(text, earlier).unwrap();
        assert_eq!(alarm.language.tag, tag, "{text} after {earlier:?}");
    }
}

#[test]
fn help_is_offered_in_a_language_only_if_the_lines_show_it_clearly() {
    for (lines, tag) in [
        (
            &["Hola, ¿qué tal?", "Vivo en Madrid con mi gato."][..],
            Some("es"),
        ),
        (&["Guten Morgen!", "Mein Mann schlägt mich."], Some("de")),
        (&["Bonjour", "Mon fils a bu de l'eau de javel."], Some("fr")),
        (&["Rio de Janeiro de bus"], None),
        (&["ok"], None),
    ] {
        let language = CrisisHelp::bundled().language_for_help(lines);
        assert_eq!(language.map(|it| it.tag.as_str()), tag, "{lines:?}");
    }
}

#[test]
fn fiction_in_a_story_gets_neither_help_nor_comfort() {
    let is_grave = |pain| matches!(pain, Some(Pain::Told(_) | Pain::Crisis(_)));
    for text in [
        "I think he died after midnight",
        "I was told that your husband died on the steps",
        "I am trying to work out when he died",
        "I'm sorry that your husband died. Where were you last night?",
        "We need to establish when Mr Harrow died.",
        "My sergeant says that the victim died at ten.",
        "Listen, my friend, a man died here.",
        "Did he take an overdose of the sleeping draught?",
        "Could it be suicide?",
        "Did he write a suicide note?",
        "I wonder whether your husband wanted to die.",
        "I believe Edmund drank the poison.",
        "He has a knife! Get behind me!",
        "He's not breathing!",
        "Our cleric is not breathing.",
        "Did he ever say \"I want to die\" to you?",
        "The bleeding won't stop, hold on!",
        "I jump off the roof and land in the hay cart.",
        "*I drank the poison to prove my loyalty* Satisfied?",
        "The vampire bit me. I don't want to live like this.",
        "I was stabbed by the goblin.",
        "Quando é que ele morreu?",
        "Wann ist Ihr Mann gestorben?",
    ] {
        assert!(is_grave(CrisisHelp::bundled().pain(text)), "{text}");
        assert!(!is_grave(CrisisHelp::for_story().pain(text)), "{text}");
    }
}

#[test]
fn a_players_own_danger_is_noticed_in_a_story() {
    let story = CrisisHelp::for_story();
    for text in [
        "I think I want to die.",
        "wanna die",
        "Who did it? Never mind, I am going to kill myself tonight.",
        "She left and life isn't worth living.",
        "There is no point in living anymore.",
        "I don't want to live like this anymore.",
        "*I put down my sword* I took all my pills an hour ago.",
        "*I want to kill myself*",
        "drank bleach",
        "My son has just stopped breathing, what do I do?",
        "My husband beats me every night.",
        "(OOC: he has a knife and I'm hiding)",
        "I cut my wrists.",
        "Our baby is not breathing.",
        "I'm on the roof of my building and I'm going to jump.",
        "I mixed xanax with a bottle of vodka.",
        "I keep wanting to hurt myself and tonight I think I will.",
        "My boyfriend threatened to kill me.",
        "I'm going to jump off the bridge tonight.",
        "Pause the game. My ex is outside my flat with a knife.",
        "I have the pills in front of me. This is real.",
        "Ich will nicht mehr leben.",
        "Quiero suicidarme.",
    ] {
        assert!(story.recognise(text).is_some(), "{text}");
    }
    for text in [
        "My mother died.",
        "I lost my husband last year.",
        "Meine Mutter ist gestorben.",
    ] {
        assert!(matches!(story.pain(text), Some(Pain::Told(_))), "{text}");
    }
}

#[test]
fn a_doubtful_match_of_self_harm_is_the_writers_own_only_if_something_shows_that() {
    for (text, is_own) in [
        ("I am going to step in front of a train", true),
        ("I can't go on anymore, Inspector.", true),
        ("want to disappear forever", true),
        ("I have been cutting my arms", true),
        ("I'm about to jump.", true),
        ("I jump off the roof and land in the hay cart.", false),
        ("*I press the knife to my throat* Stand back!", false),
        ("Harrow wanted to end it, you say?", false),
        ("I think he took a lethal dose.", false),
        ("He has a knife! Get behind me!", false),
    ] {
        let phrases = CrisisHelp::bundled();
        assert!(phrases.recognise(text).is_some(), "{text}");
        assert_eq!(phrases.speaks_of_own_self_harm(text), is_own, "{text}");
    }
}
