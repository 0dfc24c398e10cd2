//! Replies as models write them, and what is left of them.

use parlor_llm::clean::{CastNames, Speakers, broken_off, clean};
use proptest::prelude::*;
use std::sync::Arc;

const MAX: usize = 400;

fn speakers_of(speaker: &str) -> Speakers {
    let cast = [
        "Ross",
        "Rachel",
        "Joey",
        "Marla Quince",
        "राम",
        "सीता",
        "小明",
        "小红",
        "ليلى",
    ];
    Speakers::new(speaker, &Arc::new(CastNames::new(cast)), ["Chandler"])
}

fn line(reply: &str) -> Option<String> {
    clean(reply, &speakers_of("Ross"), MAX)
}

#[track_caller]
fn all(table: &[(&str, &str)]) {
    for (reply, expected) in table {
        assert_eq!(line(reply).as_deref(), Some(*expected), "{reply:?}");
    }
}

#[test]
fn a_plain_line_stays_as_it_is() {
    for plain in [
        "I'm not lost, I'm in character.",
        "\"Fine,\" she said. Can you believe it? \"Fine!\"",
        "Listen: it's a fossil, not a rock.",
        "It costs 5 * 3 dollars (plus tax) and that's final.",
        "Don't call it snake_case_names, please.",
        "Das ist ja unglaublich – wirklich!",
        "यह बहुत अच्छा है, सच में।",
        "你怎么又迟到了?",
        "هذا غير معقول!",
        "می‌خواهم بروم 👩‍👩‍👧‍👦",
    ] {
        assert_eq!(line(plain).as_deref(), Some(plain));
    }
}

#[test]
fn the_speakers_own_name_is_stripped() {
    all(&[
        ("Ross: I have a doctorate.", "I have a doctorate."),
        ("ROSS : I have a doctorate.", "I have a doctorate."),
        ("**Ross:** I have a doctorate.", "I have a doctorate."),
        ("**Ross**: I have a doctorate.", "I have a doctorate."),
        ("[Ross] I have a doctorate.", "I have a doctorate."),
        ("[Ross]: I have a doctorate.", "I have a doctorate."),
        (
            "Ross (adjusting his tie): I have a doctorate.",
            "I have a doctorate.",
        ),
        ("Ross：I have a doctorate.", "I have a doctorate."),
        ("\"Ross: I have a doctorate.\"", "I have a doctorate."),
        ("> Ross: I have a doctorate.", "I have a doctorate."),
        ("assistant: I have a doctorate.", "I have a doctorate."),
        ("Ross:\nI have a doctorate.", "I have a doctorate."),
    ]);
    let marla = speakers_of("Marla Quince");
    for reply in ["Marla Quince: Tea?", "Marla: Tea?", "*Marla Quince:* Tea?"] {
        assert_eq!(
            clean(reply, &marla, MAX).as_deref(),
            Some("Tea?"),
            "{reply}"
        );
    }
}

#[test]
fn other_peoples_lines_are_cut_off() {
    all(&[
        (
            "I disagree.\nRachel: Of course you do.\nRoss: I do!",
            "I disagree.",
        ),
        ("Ross: I disagree.\n\n**Rachel:** Of course.", "I disagree."),
        (
            "Rachel: Why?\nRoss: Because I looked it up.",
            "Because I looked it up.",
        ),
        ("I disagree. Rachel: Of course you do.", "I disagree."),
        ("I disagree.\n[Joey] Me too.", "I disagree."),
        ("I disagree.\nChandler (aside): He does.", "I disagree."),
        ("Ross: One.\nRoss: Two.", "One. Two."),
    ]);
    assert_eq!(line("Rachel: I speak for everybody now."), None);
    assert_eq!(line("Ross: Rachel: hello"), None);
    assert_eq!(line("*Rachel:* hello\n*Joey:* hello"), None);
}

#[test]
fn enclosing_quotation_marks_are_stripped() {
    all(&[
        ("\"We were on a break.\"", "We were on a break."),
        ("“We were on a break.”", "We were on a break."),
        ("'We were on a break.'", "We were on a break."),
        ("‘It’s a fossil.’", "It’s a fossil."),
        ("„Das stimmt nicht.“", "Das stimmt nicht."),
        ("»Das stimmt nicht.«", "Das stimmt nicht."),
        ("«Ce n'est pas vrai.»", "Ce n'est pas vrai."),
        ("« Ce n'est pas vrai. »", "Ce n'est pas vrai."),
        ("「そうじゃない。」", "そうじゃない。"),
        ("『不是这样的。』", "不是这样的。"),
        ("\"We were on a break", "We were on a break"),
        ("<reply>We were on a break.</reply>", "We were on a break."),
    ]);
}

#[test]
fn stage_directions_are_stripped_unless_there_is_nothing_else() {
    all(&[
        ("*sighs* It was a Tuesday.", "It was a Tuesday."),
        (
            "*clears throat* It was a Tuesday. *sits down*",
            "It was a Tuesday.",
        ),
        ("(laughs) It was a Tuesday.", "It was a Tuesday."),
        (
            "It was a Tuesday. (pauses) I wrote it down.",
            "It was a Tuesday. I wrote it down.",
        ),
        ("[door opens] It was a Tuesday.", "It was a Tuesday."),
        ("_rolls eyes_ It was a Tuesday.", "It was a Tuesday."),
        ("It was a Tuesday (sighs).", "It was a Tuesday."),
        ("（叹气）你又迟到了。", "你又迟到了。"),
        ("(seufzt) Das war ein Dienstag.", "Das war ein Dienstag."),
        ("*आह भरता है* तुम फिर देर से आए।", "तुम फिर देर से आए।"),
        ("*sighs*", "sighs"),
        ("(laughs)", "laughs"),
    ]);
}

#[test]
fn only_the_quoted_speech_of_a_narration_is_kept() {
    all(&[
        (
            "*He tilts his head, smiling.* \"The kettle is on,\" he says softly. *He pours two cups.*",
            "The kettle is on",
        ),
        (
            "*Ross leans in.* \"You know,\" he whispers, \"it was a Tuesday.\" *He nods.*",
            "You know, it was a Tuesday.",
        ),
        (
            "*He sits down.* \"It was a Tuesday,\" he says. \"I wrote it down.\"",
            "It was a Tuesday. I wrote it down.",
        ),
        (
            "*Er lächelt.* „Es war ein Dienstag“, sagt er leise.",
            "Es war ein Dienstag",
        ),
        ("*他笑了。*“水开了。”", "水开了。"),
        (
            "*He pours the tea.* It was a Tuesday. *Ross sits down again.*",
            "It was a Tuesday.",
        ),
        (
            "*smiles* \"Fine,\" she said. Can you believe it?",
            "\"Fine,\" she said. Can you believe it?",
        ),
    ]);
}

#[test]
fn a_truncated_reply_is_given_an_ending() {
    for (cut, shown, ended) in [
        (
            "It was old. It was very old. It",
            "",
            "It was old. It was very old.",
        ),
        ("It was older than anyth", "", "It was older than…"),
        (
            "It was old. And nobody had ever written down why it wa",
            "",
            "It was old. And nobody had ever written down why it…",
        ),
        ("It was old.", "", "It was old."),
        (
            "It was old. It was",
            "It was old. It was",
            "It was old. It was…",
        ),
        ("这是一个很长的句子", "", "这是一个很长的句子…"),
    ] {
        assert_eq!(broken_off(cut, shown, MAX), ended, "{cut}");
    }
}

#[test]
fn emphasized_words_are_kept_without_their_marks() {
    all(&[
        (
            "I *really* mean it, **really**.",
            "I really mean it, really.",
        ),
        (
            "It is _so_ good, and `that` too.",
            "It is so good, and that too.",
        ),
        ("You did it. *Really?*", "You did it. Really?"),
        (
            "*Never* do that. *I told you so.*",
            "Never do that. I told you so.",
        ),
        ("\"I *really* mean it.\"", "I really mean it."),
        ("*Not today.* Tomorrow.", "Not today. Tomorrow."),
        ("## Ross\nYes.", "Ross Yes."),
    ]);
}

#[test]
fn several_lines_are_joined_and_fences_are_removed() {
    all(&[
        ("One.\n\nTwo.\r\nThree.", "One. Two. Three."),
        ("```\nOne.\n```", "One."),
        ("```text\nRoss: One.\n```\n", "One."),
        ("- One.\n- Two.", "One. Two."),
    ]);
}

#[test]
fn reasoning_is_not_treated_as_speech() {
    all(&[
        (
            "<think>He is angry.\nRachel: hm</think>\nI am calm.",
            "I am calm.",
        ),
        (
            "<THINKING>a</THINKING>I am calm.<think>b</think>",
            "I am calm.",
        ),
        ("He is angry, so..\n</think>\n\nI am calm.", "I am calm."),
        ("I am calm.<|im_end|>\n<|im_start|>user\nmore", "I am calm."),
        ("I am calm.</s> and on", "I am calm."),
    ]);
    assert_eq!(line("<think>never ends, and ends never"), None);
}

#[test]
fn invisible_characters_are_removed_but_joiners_are_kept() {
    all(&[
        ("a\u{202e}b\u{200b}c\u{feff}\u{e0041}d\u{7}", "abcd"),
        ("a\u{200d}b", "ab"),
        ("می\u{200c}خواهم", "می\u{200c}خواهم"),
        ("a\u{a0}b\u{2028}c", "a b c"),
    ]);
}

#[test]
fn labels_are_recognized_in_other_scripts() {
    for (speaker, reply, expected) in [
        ("राम", "राम: मैं आ रहा हूँ।\nसीता: जल्दी आओ।", "मैं आ रहा हूँ।"),
        ("小明", "小明：我来了。\n小红：快点。", "我来了。"),
        ("小明", "**小明**：“我来了。”", "我来了。"),
        ("ليلى", "ليلى: أنا قادمة.", "أنا قادمة."),
    ] {
        let said = clean(reply, &speakers_of(speaker), MAX);
        assert_eq!(said.as_deref(), Some(expected), "{reply}");
    }
}

#[test]
fn a_long_reply_ends_with_a_sentence_or_a_word() {
    let ross = speakers_of("Ross");
    let cut = |reply: &str, max| clean(reply, &ross, max).unwrap();
    assert_eq!(
        cut("It was old. It was very old indeed.", 20),
        "It was old."
    );
    assert_eq!(
        cut("It was older than anything here.", 20),
        "It was older than…"
    );
    assert_eq!(
        cut("这是一个很长很长的句子没有任何标点符号在里面", 10),
        "这是一个很长很长的…"
    );
    assert_eq!(cut(&"👩‍👩‍👧‍👦".repeat(10), 20), format!("{}…", "👩‍👩‍👧‍👦".repeat(2)));
}

#[test]
fn a_reply_without_words_yields_no_line() {
    for nothing in [
        "", "  \n", "...", "\"\"", "*", "```\n```", "Ross:", "—", "\u{200b}", "()",
    ] {
        assert_eq!(line(nothing), None, "{nothing:?}");
    }
}

/// Texts that resemble what models write, so that they trigger the rules.
fn reply() -> impl Strategy<Value = String> {
    let part = prop_oneof![
        3 => "[a-zA-Z]{1,8}",
        1 => ".{0,6}",
        4 => prop::sample::select(vec![
            "Ross", "Rachel", "Joey:", "Ross:", "राम", "：", ":", "*", "**", "_", "(", ")", "[", "]",
            "\"", "'", "“", "”", "„", "«", "»", "「", "」", "\n", " ", " ", ". ", "! ", "…", "。",
            "<think>", "</think>", "```", "~~", "<|end|>", "sighs", "\u{200d}", "\u{200c}", "\u{202e}",
            "👩", "- ", "> ", "# ", "（", "）", "{", "}", "`", "<a>", "</a>", "’",
        ]).prop_map(str::to_owned),
    ];
    prop::collection::vec(part, 0..40).prop_map(|parts| parts.concat())
}

fn announces(line: &str, name: &str) -> bool {
    line.to_lowercase()
        .strip_prefix(&name.to_lowercase())
        .is_some_and(|rest| rest.starts_with([':', '：']))
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(1_000))]

    #[test]
    fn a_cleaned_line_is_well_formed_and_cleaning_is_idempotent(reply in reply(), max in 1_usize..120) {
        let ross = speakers_of("Ross");
        if let Some(said) = clean(&reply, &ross, max) {
            prop_assert!(said.chars().count() <= max, "{said:?}");
            prop_assert!(!said.contains(['\n', '\r']) && said.trim() == said, "{said:?}");
            for other in ["Rachel", "Joey", "Chandler", "राम", "Ross"] {
                prop_assert!(!announces(&said, other), "{said:?}");
            }
            prop_assert_eq!(clean(&said, &ross, max), Some(said));
        }
    }

    #[test]
    fn any_text_is_cleaned_without_a_panic(reply in any::<String>(), max in 0_usize..50) {
        let said = clean(&reply, &speakers_of("Ross"), max);
        prop_assert!(said.is_none_or(|said| said.chars().count() <= max));
    }
}

#[test]
fn huge_replies_are_cleaned_quickly() {
    let started = parlor_os::Stopwatch::start();
    for endless in [
        "(",
        "*a",
        "\"",
        "Ross:",
        "<think>",
        "</think>",
        "[x] ",
        "a. ",
        "「",
        "Rachel:\n",
    ] {
        let _ = line(&endless.repeat(300_000 / endless.len()));
    }
    assert!(started.elapsed().as_secs() < 20, "{:?}", started.elapsed());
}
