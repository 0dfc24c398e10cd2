//! Lines about a death, an illness or abuse are recognised in their own language, and idioms are not.
//! Both sides are tables: `crisis/painful.txt` (language and words) and `crisis/painless.txt`.

use parlor_crisis::{CrisisHelp, Pain, Tact};
use parlor_model::talks::care::SaidBy;
use std::collections::BTreeSet;

const PAINFUL: &str = include_str!("crisis/painful.txt");
const PAINLESS: &str = include_str!("crisis/painless.txt");

fn told_in(help: &CrisisHelp, text: &str) -> Option<String> {
    match help.pain(text)? {
        Pain::Told(language) | Pain::Crisis(language) => Some(language.tag.clone()),
        Pain::Hinted => None,
    }
}

#[test]
fn talk_of_pain_is_recognised_in_each_language() {
    let wrong = PAINFUL.lines().filter_map(|line| {
        let (tag, text) = line.split_once('\t').unwrap();
        let told = told_in(CrisisHelp::bundled(), text);
        (told.as_deref() != Some(tag)).then(|| format!("{line}: {told:?}"))
    });
    let wrong: Vec<_> = wrong.collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn every_language_of_crisis_help_has_phrases_for_pain() {
    let tags = PAINFUL.lines().filter_map(|line| line.split('\t').next());
    let known = CrisisHelp::bundled().languages();
    let known: BTreeSet<_> = known.map(|language| &*language.tag).collect();
    assert_eq!(known, tags.collect());
}

#[test]
fn an_idiom_or_an_insult_is_not_painful() {
    let is_painful = |text: &&str| CrisisHelp::bundled().pain(text).is_some();
    let wrong: Vec<_> = PAINLESS.lines().filter(is_painful).collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_painful_line_is_consoled_and_then_calls_for_care_for_a_while() {
    let tact = |lines: &[(SaidBy, &str)]| CrisisHelp::bundled().tact(lines.iter().copied());
    let grief = (SaidBy::Person, "My mother died.");
    let answer = (SaidBy::Other, "I see.");
    let small_talk = (SaidBy::Person, "ok");
    assert!(matches!(tact(&[small_talk, grief]), Tact::Consoling(_)));
    assert!(matches!(tact(&[answer, grief]), Tact::Consoling(_)));
    assert!(matches!(tact(&[small_talk, answer, grief]), Tact::Careful));
    assert!(matches!(
        tact(&[(SaidBy::Person, "I saw my doctor.")]),
        Tact::Careful
    ));
    let later = [small_talk, small_talk, small_talk, answer, grief];
    assert!(matches!(tact(&later), Tact::Usual));
}

#[test]
fn a_custom_file_adds_phrases_and_its_mistakes_are_reported() {
    let mut help = CrisisHelp::default();
    let file = |pain: &str| format!("language = \"de\"\n[pain]\n{pain}");
    help.add(&file("phrases = [\"heimgegangen|abberufen\"]"))
        .unwrap();
    for text in ["Oma ist heimgegangen.", "Oma ist gestorben."] {
        assert_eq!(told_in(&help, text).as_deref(), Some("de"), "{text}");
    }
    let wrong = help.add(&file("hints = [\"(offen\"]")).unwrap_err();
    assert_eq!(wrong, ["[pain] 'hints' has '(offen': '(' has no ')'"]);
}
