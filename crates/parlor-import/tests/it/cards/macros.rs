//! What macros stand for.

use parlor_model::Dice;
use parlor_model::card::MacroValues;
use proptest::prelude::*;
use uuid::Uuid;

fn filling(event: u128) -> MacroValues {
    let dice = Dice::new(7, Uuid::from_u128(event));
    MacroValues {
        group: String::new(),
        me: "Marla".into(),
        other: "{{roll:6}} & {{char}}".into(),
        persona: String::new(),
        dice,
        lasting: dice.about(Uuid::from_u128(99)),
        at: chrono::DateTime::from_timestamp(1_800_000_000, 0),
    }
}

fn fill(text: &str) -> String {
    filling(1).fill("test", text)
}

#[test]
fn names_are_filled_in_whatever_their_case() {
    assert_eq!(
        fill("{{char}}, {{ CHAR }}, <BOT> and <char>"),
        "Marla, Marla, Marla and Marla"
    );
}

#[test]
fn macros_inside_a_name_are_not_expanded() {
    assert_eq!(
        fill("{{user}} <user>"),
        "{{roll:6}} & {{char}} {{roll:6}} & {{char}}"
    );
    assert_eq!(fill("{{random:{{user}}}}"), "{{roll:6}} & {{char}}");
    assert_eq!(fill("{{ch{{comment: x}}ar}}"), "{{char}}");
}

#[test]
fn comments_and_hidden_keys_are_not_shown() {
    assert_eq!(
        fill("a{{// no {{user}} }}b{{comment: c}}d{{hidden_key:e}}f"),
        "abdf"
    );
}

#[test]
fn the_random_macro_picks_an_option_with_the_dice() {
    let seen: std::collections::BTreeSet<_> = (0..200)
        .map(|event| filling(event).fill("x", r"{{random:one, two\, and a half,{{char}}}}"))
        .collect();
    assert_eq!(
        seen.into_iter().collect::<Vec<_>>(),
        ["Marla", "one", "two, and a half"]
    );
    let text = "{{random:a,b,c,d}}{{roll:100}}".repeat(5);
    assert_eq!(filling(3).fill("x", &text), filling(3).fill("x", &text));
    assert_ne!(filling(3).fill("x", &text), filling(4).fill("x", &text));
}

#[test]
fn pick_stays_the_same_for_a_whole_conversation() {
    let text = "{{pick:a,b,c,d,e,f,g,h}}{{pick::1::2::3::4}}";
    let first = filling(1).fill("scenario", text);
    assert!((2..50).all(|event| filling(event).fill("scenario", text) == first));
}

#[test]
fn a_roll_stays_within_the_sides_of_the_die() {
    let rolls = |text: &str| -> Vec<u32> {
        (0..300)
            .map(|event| filling(event).fill("x", text).parse().unwrap())
            .collect()
    };
    for text in ["{{roll:6}}", "{{roll:d6}}", "{{ROLL: D6 }}"] {
        let rolls = rolls(text);
        assert_eq!(
            (rolls.iter().min(), rolls.iter().max()),
            (Some(&1), Some(&6))
        );
    }
    assert_eq!(fill("{{roll:0}} {{roll:x}}"), "{{roll:0}} {{roll:x}}");
}

#[test]
fn several_dice_are_summed_up() {
    let mut least = u32::MAX;
    let mut most = 0;
    for event in 0..500 {
        let sum: u32 = filling(event).fill("x", "{{roll:2d6+3}}").parse().unwrap();
        (least, most) = (least.min(sum), most.max(sum));
    }
    assert_eq!((least, most), (5, 15));
    for text in ["{{roll:1d20}}", "{{roll 1d20}}", "{{roll::D20}}"] {
        let roll: u32 = fill(text).parse().unwrap();
        assert!((1..=20).contains(&roll), "{text}");
    }
    assert_eq!(fill("{{roll:1d1}}{{roll:1d1-3}}"), "1-2");
    assert_eq!(fill("{{roll:999d6}}"), "{{roll:999d6}}");
}

#[test]
fn sillytavern_macros_are_supported() {
    assert_eq!(fill("a{{newline}}b{{noop}}c"), "a\nbc");
    assert_eq!(fill("a\n\n{{trim}}\n\nb"), "ab");
    assert_eq!(
        fill("{{time}}, {{isotime}}, {{date}}, {{weekday}}, {{isodate}}, {{time_UTC+2}}"),
        "8:00 AM, 08:00, January 15, 2027, Friday, 2027-01-15, 10:00 AM"
    );
    assert_eq!(fill("[{{setvar::hp::3}}{{getvar::hp}}{{persona}}]"), "[]");
    let nowhen = MacroValues {
        at: None,
        ..filling(1)
    };
    assert_eq!(nowhen.fill("x", "It is {{time}}."), "It is now.");
}

#[test]
fn reverse_reverses_its_argument() {
    assert_eq!(fill("{{reverse:aé👩‍🚀z}}"), "z👩‍🚀éa");
}

#[test]
fn text_that_is_not_a_macro_is_unchanged() {
    for text in [
        "{{unknown}}",
        "{{",
        "}} {{x",
        "a { b }",
        "{{char",
        "{{char:x}}",
        "<users>",
    ] {
        assert_eq!(fill(text), text);
    }
    assert_eq!(fill("{{if:{{char}}}}"), "{{if:Marla}}");
}

#[test]
fn a_text_of_only_braces_is_expanded_quickly() {
    for text in [
        "{".repeat(200_000),
        "{{random:".repeat(20_000),
        "{{reverse:a".repeat(9_000) + &"}}".repeat(9_000),
    ] {
        assert!(fill(&text).len() <= text.len());
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(500))]
    #[test]
    fn no_text_makes_expansion_panic(text in r#"(\{\{|\}\}|:|,|\\|char|user|random|pick|roll|trim|time_utc|reverse|//|é|<|>|\n|2d6| ){0,60}"#) {
        let _ = fill(&text);
    }
}
