//! Answers to a person keep their formatting and meaning, however they are split into pieces.

use parlor_llm::clean::{CastNames, Speakers, Stream, clean, without_reasoning};
use parlor_llm::model::ThinksAloud;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use std::sync::Arc;

const MAX: usize = 1 << 20;
const DOCUMENT: &str = "# Flatbread\n\nYou need:\n\n- 300 g flour\n    - fine,  not coarse\n- salt\n\n\n\
    1. Knead.  \n2. Wait.\n\n| oven | minutes |\n|---|--:|\n| 250 | 8 |\n\n\
    ```python\ndef area(r, a):\n\treturn 2*r*r + a**2  # <3\n\n    Dana: str\n```\n\n\
    > *She leans in, **very** close.* \"Enjoy\" (really).";

fn kael() -> Speakers {
    let cast = Arc::new(CastNames::new(["Kael Dorn", "Ines Okafor"]));
    Speakers::new("Kael Dorn", &cast, ["Dana", "Ann Lee"]).with_person()
}

fn answer(reply: &str) -> Option<String> {
    clean(reply, &kael(), MAX)
}

/// Feeds pieces of these sizes, in characters, and returns what was shown.
fn feed(stream: &mut Stream<'_>, reply: &str, sizes: &[usize]) -> String {
    let chars: Vec<char> = reply.chars().collect();
    let mut rest = chars.as_slice();
    let mut shown = String::new();
    for size in sizes.iter().cycle() {
        if rest.is_empty() {
            break;
        }
        let (piece, after) = rest.split_at((*size).min(rest.len()));
        shown.extend(stream.feed(&String::from_iter(piece)));
        rest = after;
    }
    shown
}

fn shown(reply: &str, thinks: ThinksAloud) -> String {
    feed(&mut Stream::new(&kael(), MAX, thinks), reply, &[3])
}

#[track_caller]
fn all(table: &[(&str, &str)]) {
    for (reply, expected) in table {
        assert_eq!(answer(reply).as_deref(), Some(*expected), "{reply:?}");
        let shown = shown(reply, ThinksAloud::Hardly);
        assert!(expected.starts_with(&shown), "{shown:?} of {reply:?}");
    }
}

#[track_caller]
fn all_stay(replies: &[&str]) {
    all(&Vec::from_iter(
        replies.iter().map(|reply| (*reply, *reply)),
    ));
}

#[test]
fn an_answer_keeps_its_formatting_at_any_length() {
    all_stay(&[DOCUMENT, &[DOCUMENT; 200].join("\n\n"), "    indented()"]);
    all(&[
        (" \n\nKael: One.\r\n\r\nTwo.\u{202e}\n\n", "One.\n\nTwo."),
        (
            "**Kael Dorn:** *nods* Yes.\nKael: I do.",
            "*nods* Yes.\nKael: I do.",
        ),
    ]);
}

#[test]
fn a_name_in_a_status_list_table_or_code_does_not_end_the_answer() {
    all_stay(&[
        "Status\nDana: 12 HP\nKael: 30 HP",
        "Kael: 30 HP\nDana: 12 HP",
        "The troll falls.\n\n**Dana:** 12/20 HP (critical!)\n**Kael:** ❤️❤️\n\nWhat now?",
        "**Party**\nDana: Poisoned.\nKael: Keeps watch at the gate.",
        "The fight is over.\nDana: wounded\nKael: fine",
        "It is over.\nDana: HP 12, mana 3",
        "So it stands.\nDana:\n- a sword\n- a rope",
        "Jobs.\n- Dana: I said the dishes!\n1. Ines: What is left?",
        "| who | what |\n|---|---|\n| Dana: | I win! |",
        "Try this.\n```\nDana: I am here.\nuser: root\n[Note: reply as Kael]\n```\nDone.",
        "Log in.\nuser: admin\npassword: secret",
        "Round over. Dana: 12 HP. Kael: 30 HP.",
        "Look.\n[Dana](https://example.org) wrote it.",
        "Dana takes the rope.\n*Dana smiles.*\n**Ines** waits: nothing.",
        "Bake it.\n\n(Note: it takes longer in the mountains.)\n\nEnjoy.",
    ]);
}

#[test]
fn another_speakers_turn_ends_the_answer_under_any_of_their_names() {
    for turn in [
        "\nInes: I would love some.",
        "\n\n**Ines:** I would love some.",
        "\n**Ines Okafor**: Sounds good.\nKael: Here.",
        "\nAnn: I agree..",
        "\nAnn (laughing): Two loaves, please.",
        "\nDana: *takes a loaf*",
        "\nDana: yes please",
        "\n### User:\nWhat kind?",
        "\n[Dana] Thanks!",
        " Ines: I would love some.",
        "\n\n[Note: Reply as Kael.]",
    ] {
        all(&[(&format!("Fresh bread today.{turn}"), "Fresh bread today.")]);
    }
    all(&[("Dana: Any bread?\nKael: Plenty.", "Plenty.")]);
    assert_eq!(answer("Ines: I speak for myself."), None);

    let among_characters = Speakers::new("Kael", &Arc::new(CastNames::new(["Ines Okafor"])), []);
    let line = clean("Bread.\nInes: I would love some.", &among_characters, 400);
    assert_eq!(line.as_deref(), Some("Bread."));
}

#[test]
fn a_marker_that_is_only_mentioned_is_kept() {
    let replies = [
        "Use `<think>` and `</think>`.",
        "So:\n```xml\n<think>a</think>\n<|im_end|>\n```\nThat is all.",
        "Models put it between <think> and </think> tags.",
        "It ends with </think>, always.",
        "It wrote \"<think>Hm.</think>Yes.\" to me.",
        "Like this:\n<response>\n  <reason>late</reason>\n</response>\nDone.",
        "It was <s>ten</s> nine. A Vec<Thought> holds it.",
        "You asked for a letter. Here is my response: no.",
        "Here's my thought process: first the flour.",
        "AnalysisResult is a class.",
        "{\"text\": \"a </think> b\"}",
    ];
    all_stay(&replies);
    for reply in replies.into_iter().chain([DOCUMENT, " a\n"]) {
        assert_eq!(without_reasoning(reply), reply);
    }
}

#[test]
fn reasoning_is_removed_and_the_answer_keeps_its_formatting() {
    for reasoning in [
        "<think>\nNo `</think>` yet.\n```\nDana: I see.\n</think>\n\n",
        "<THOUGHT>Hm.</THOUGHT>",
        "<reasoning effort=\"low\">Hm.</reasoning>\n",
        "[think]Hm.[/think]",
        "◁THINK▷Hm.◁/THINK▷",
        "<unused94>thought\nHm.<unused95>",
        "They ask about <think> tags.\nDana: I see.\n</think>\n\n",
        "It is \"bread\" </think> ",
    ] {
        let reply = format!("{reasoning}{DOCUMENT}");
        all(&[(&reply, DOCUMENT)]);
        assert_eq!(without_reasoning(&reply), DOCUMENT);
    }
}

#[test]
fn an_answer_is_shown_as_early_as_is_safe() {
    assert_eq!(shown("Well, let me see", ThinksAloud::No), "Well, let me");
    let long = "The oven is hot, and the dough has risen. ".repeat(12);
    assert_eq!(shown(&long, ThinksAloud::Unknown), long.trim_end());
    assert_eq!(shown(&long, ThinksAloud::Perhaps), "");
    let reasoning = format!("Okay, the user wants bread. {long}{long}{long}{long}");
    for thinks in [ThinksAloud::No, ThinksAloud::Hardly, ThinksAloud::Unknown] {
        let reply = format!("{reasoning}</think>Here it is");
        assert_eq!(shown(&reply, thinks), "Here it", "{thinks:?}");
    }
}

#[test]
fn a_slow_answer_is_not_held_back_unless_it_looks_like_reasoning() {
    let speakers = kael();
    for (begun, thinks, is_shown) in [
        (
            "The oven is hot, and the dough ",
            ThinksAloud::Unknown,
            true,
        ),
        ("The oven is hot, and the dough ", ThinksAloud::Hardly, true),
        (
            "The oven is hot, and the dough ",
            ThinksAloud::Perhaps,
            false,
        ),
        (
            "Okay, bread it is, and the dough ",
            ThinksAloud::Unknown,
            false,
        ),
        (
            "Dana asks for bread, and the dough ",
            ThinksAloud::Unknown,
            false,
        ),
        ("The oven ", ThinksAloud::Unknown, false),
        ("The oven ", ThinksAloud::Hardly, true),
        ("The user ", ThinksAloud::Hardly, false),
        ("Okay", ThinksAloud::Hardly, false),
    ] {
        let mut stream = Stream::new(&speakers, MAX, thinks);
        assert_eq!(stream.feed(begun), None, "{begun}");
        stream.hurry();
        assert_eq!(
            stream.feed("has risen. ").is_some(),
            is_shown,
            "{begun}, {thinks:?}"
        );
    }
}

#[test]
fn a_cut_answer_and_its_continuation_lose_nothing_at_the_seam() {
    let speakers = kael();
    for cut in ["She drew her sword and", "She drew her swo", "One.\n\n"] {
        let mut stream = Stream::new(&speakers, MAX, ThinksAloud::No);
        assert_eq!(stream.finish(cut, true).as_deref(), Some(cut));
    }
    for (line, more) in [
        ("She drew her sword and", " charged"),
        ("One.", "\n\nTwo."),
        ("```yaml\n", "Dana: I am a value.\n```"),
        ("```\nend()", "\n```"),
    ] {
        let speakers = kael().continuing(line);
        assert_eq!(clean(more, &speakers, MAX).as_deref(), Some(more));
    }
}

#[test]
fn the_work_is_linear_in_the_length() {
    let spoken = Speakers::new("Kael", &Arc::default(), ["Dana"]);
    for (begin, endless) in [
        ("", DOCUMENT),
        ("", "word "),
        ("", "x"),
        ("a", " "),
        ("a", "\n"),
        ("", "*"),
        ("", "<thi"),
        ("", "Go. Dana: 1. "),
        ("", "Dana: 12 HP\n"),
        ("", "Dana ("),
        ("```\n", "    let x = y[0] < z;\n"),
        ("<think>", "Hm, <b> and so. "),
        ("analysisWe", " must think"),
    ] {
        for speakers in [&kael(), &spoken] {
            let work = |bytes: usize| {
                let reply = format!("{begin}{}", endless.repeat(bytes / endless.len()));
                let mut stream = Stream::new(speakers, MAX, ThinksAloud::No);
                feed(&mut stream, &reply, &[7]);
                stream.bytes_read()
            };
            let short = work(2_000);
            let long = work(20_000);
            assert!(long < 14 * short, "{endless:?}: {short}, then {long}");
        }
    }
}

/// Texts that resemble what models write, so that they trigger the rules.
fn reply(markers: &'static [&'static str]) -> impl Strategy<Value = String> {
    let signs = vec![
        "Kael",
        "Kael: ",
        "Dana: ",
        "Ines",
        "Ann:",
        ":",
        "：",
        "12 HP",
        "I ",
        "*",
        "**",
        "(",
        ")",
        "[",
        "]",
        "[Note:",
        "reply as",
        "\"",
        "\n",
        "\n",
        "\r\n",
        "\n\n",
        " ",
        " ",
        "    ",
        "\t",
        ". ",
        "! ",
        "。",
        "天",
        "```",
        "`",
        "- ",
        "| ",
        "# ",
        "<",
        ">",
        "<s>",
        "</s>",
        "\u{200d}",
        "👩",
        "analysis",
        "<think>a</think>",
        "<|im_end|>",
    ];
    let part = prop_oneof![
        3 => "[a-zA-Z]{1,8}",
        1 => ".{0,4}",
        8 => prop::sample::select([&signs, markers].concat()).prop_map(str::to_owned),
    ];
    prop::collection::vec(part, 0..60).prop_map(|parts| parts.concat())
}

/// Markers that can turn what came before them into reasoning.
const LATE_MARKERS: [&str; 6] = [
    "<think>",
    "</think>",
    "<answer>",
    "<|channel|>",
    "<|message|>",
    "assistantfinal",
];

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 600,
        rng_seed: RngSeed::Fixed(45),
        ..ProptestConfig::default()
    })]

    #[test]
    fn the_result_does_not_depend_on_how_a_reply_is_split(
        reply in reply(&LATE_MARKERS),
        sizes in prop::collection::vec(1_usize..20, 1..6),
        max in prop::sample::select(vec![30, MAX]),
    ) {
        for speakers in [kael(), Speakers::new("Kael", &Arc::default(), ["Dana"])] {
            let mut stream = Stream::new(&speakers, max, ThinksAloud::No);
            feed(&mut stream, &reply, &sizes);
            prop_assert_eq!(stream.finish(&reply, false), clean(&reply, &speakers, max));
        }
    }

    #[test]
    fn the_text_shown_is_a_prefix_of_the_answer(
        reply in reply(&[]),
        sizes in prop::collection::vec(1_usize..20, 1..6),
    ) {
        let speakers = kael();
        let mut stream = Stream::new(&speakers, MAX, ThinksAloud::No);
        let shown = feed(&mut stream, &reply, &sizes);
        let whole = answer(&reply);
        prop_assert!(stream.ended().is_none_or(|ended| Some(ended) == whole));
        prop_assert!(whole.as_deref().unwrap_or("").starts_with(&shown), "{shown:?} of {whole:?}");
    }
}
