//! What macros stand for.

use super::card;
use super::lorebook::prompt;
use parlor_cards::{MacroAllowance, MacroValues};
use parlor_model::Dice;
use proptest::prelude::*;
use serde_json::json;
use uuid::Uuid;

fn filling(event: u128) -> MacroValues {
    let dice = Dice::new(7, Uuid::from_u128(event));
    MacroValues {
        group: String::new(),
        character_name: "Marla".into(),
        other: "{{roll:6}} & {{char}}".into(),
        persona: String::new(),
        dice,
        lasting: dice.for_id(Uuid::from_u128(99)),
        at: chrono::DateTime::from_timestamp(1_800_000_000, 0).map(|at| at.fixed_offset()),
        shared: None,
        allowance: MacroAllowance::of(0),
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
    assert_eq!(fill("[{{setvar::hp::3}}{{getvar::hp}}{{persona}}]"), "[3]");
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

#[test]
fn a_condition_expands_only_the_branch_that_it_chooses() {
    for (text, filled) in [
        ("{{if .angry}}FURIOUS{{else}}calm{{/if}}", "calm"),
        (
            "{{if !.angry}} calm {{/if}}|{{#if 1}} a {{/if}}",
            "calm| a ",
        ),
        (
            "{{if off}}a{{/if}}{{if persona}}b{{/if}}{{if char}}c{{/if}}",
            "c",
        ),
        (
            "{{if 1}}\n  a\n    b\n  {{if 0}}c{{else}}d{{/if}}\n{{/if}}",
            "a\n  b\nd",
        ),
        ("{{if 0}}{{.a = 1}}{{/if}}[{{.a}}]", "[]"),
        ("{{.a = 4}}{{if {{.a > 3}}}}big{{/if}}{{if::1::!}}", "big!"),
        (
            "{{#if {{equal::{{getvar::route}}::ghost}}}}dead{{/if}}.",
            ".",
        ),
        ("{{if !{{equal::a::b}}}}a{{else}}b{{/if}}", "b"),
        ("{{if 1}}never closed", "{{if 1}}never closed"),
    ] {
        assert_eq!(fill(text), filled, "{text}");
    }
}

#[test]
fn variables_are_set_changed_and_compared() {
    for (text, filled) in [
        (
            "{{setvar::hp::10}}{{incvar::hp}} {{addvar::hp::5}}{{.hp}}",
            "11 16",
        ),
        (
            "{{.a = 3}}{{.a -= 0.5}}{{.a--}} {{.a == 1.5}} {{.a < 1}}",
            "1.5 true false",
        ),
        (
            "{{.a ?? x}} {{.a ??= 0}} {{.a ?? x}} {{.a || y}}",
            "x 0 0 y",
        ),
        ("{{$a = hi}}{{addglobalvar::a::ho}}{{$a}}[{{.a}}]", "hiho[]"),
        (
            "{{setvar::a}} {{char}} {{/setvar}}{{.a}}{{deletevar::a}} {{hasvar::a}}",
            "Marla false",
        ),
    ] {
        assert_eq!(fill(text), filled, "{text}");
    }
}

#[test]
fn two_colons_work_wherever_one_does() {
    assert_eq!(
        fill("{{reverse::abc}} {{time::UTC+2}}{{space::2}}{{{char}}}"),
        "cba 10:00 AM  {Marla}"
    );
}

#[test]
fn a_variable_that_keeps_doubling_stays_bounded() {
    let text = format!("{{{{.a = xy}}}}{}", "{{.a += {{.a}}}}{{.a}}".repeat(5_000));
    assert!((1_000..=1 << 20).contains(&fill(&text).len()));
}

#[test]
fn all_texts_share_one_allowance_and_keep_their_own_words_when_it_is_spent() {
    let swelling = format!(
        "{{{{.a = {}}}}}{}Hello, {{{{char}}}}.",
        "x".repeat(1_000),
        "{{.a}}".repeat(50)
    );
    let macros = filling(1);
    let [first, second, third] = [1, 2, 3].map(|_| macros.fill("greeting", &swelling));

    assert!(first.len() > 50_000 && first.ends_with("Hello, Marla."));
    assert!(first.len() + second.len() < 66_000);
    assert_eq!(third, "Hello, .");
}

#[test]
fn the_lore_of_one_prompt_shares_the_cards_allowance() {
    let entry =
        |number| json!({ "constant": true, "content": format!("{number}{}", "{{description}}") });
    let entries = Vec::from_iter((0..500).map(entry));
    let card = card(
        &json!({ "name": "Bo", "description": "x".repeat(10_000), "character_book": { "entries": entries } }),
    );
    let mut prompt = prompt(card, &["Hello."]);
    prompt.add_card();

    let bytes: usize = prompt.lore.iter().map(|lore| lore.text.len()).sum();
    assert!(!prompt.lore.is_empty() && bytes < 512 << 10, "{bytes}");
}

#[test]
fn a_long_text_can_be_built_from_many_pieces_and_nested_in_conditions() {
    let pieces = format!("{{{{addvar::a::{}}}}}", "x".repeat(200)).repeat(200);
    assert_eq!(fill(&format!("{pieces}{{{{.a}}}}")).len(), 40_000);

    let text = "x".repeat(100_000);
    let nested = format!("{}{text}{}", "{{if 1}}".repeat(6), "{{/if}}".repeat(6));
    assert!(fill(&nested) == text);
}

#[test]
fn the_texts_of_a_prompt_share_their_variables() {
    let card = card(&json!({
        "name": "Bo",
        "system_prompt": "{{scenario}} / {{outlet::news}}",
        "description": "{{.hp = 10}}{{if .angry}}furious{{else}}calm{{/if}}",
        "scenario": "{{.hp += 5}}HP {{.hp}}",
        "character_book": { "entries": [
            { "keys": ["thief"], "content": "{{.angry = 1}}{{.hp--}}" },
            { "keys": ["thief"], "content": "A theft.", "extensions": { "position": 7, "outlet_name": "news" } },
        ]},
    }));
    let mut prompt = prompt(card.clone(), &["You thief!"]);
    prompt.add_card();

    let macros = prompt.macro_values();
    assert_eq!(card.description(&macros).unwrap(), "furious");
    assert_eq!(card.scenario(&macros).unwrap(), "HP 15");
    assert_eq!(card.system(&macros, "").unwrap(), "HP 15 / A theft.");
    assert_eq!(
        Vec::from_iter(prompt.lore.iter().map(|lore| &lore.text)),
        ["14"]
    );
}

#[test]
fn every_ignored_macro_is_listed_or_the_list_says_that_there_are_more() {
    let warnings = |text: &str| {
        card(&json!({ "name": "Bo", "description": text }))
            .warnings()
            .join("\n")
    };
    let unknown = |count| String::from_iter((0..count).map(|n| format!("{{{{odd{n}}}}}")));

    let listed = warnings(&(unknown(30) + "{{model}} {{roll:x}} {{if .a}}b{{/if}}"));
    assert_eq!(listed.matches("{{odd").count(), 30);
    for part in ["nothing: {{model}}", "{{roll}}", "variables last"] {
        assert!(listed.contains(part), "{listed}");
    }
    assert!(warnings(&unknown(300)).ends_with("and more than these 200"));
    assert_eq!(warnings("{{if char}}a{{else}}b{{/if}}{{// {{odd}}}}"), "");
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(500))]
    #[test]
    fn no_text_makes_expansion_panic(text in r#"(\{\{|\}\}|:|,|\\|char|user|random|pick|roll|trim|time_utc|reverse|//|\{\{if |\{\{else\}\}|\{\{/if\}\}|\{\{trim\}\}|\{\{/trim\}\}|setvar::|\.a|\+=|!|#|\{|é|<|>|\n|2d6| ){0,60}"#) {
        let _ = fill(&text);
        let _ = card(&json!({ "name": "Bo", "description": text }));
    }
}
