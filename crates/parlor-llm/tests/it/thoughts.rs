//! Reasoning in the replies of today's models, whole and in pieces.

use parlor_llm::clean::{CastNames, Speakers, Stream, clean};
use parlor_llm::model::ThinksAloud;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use std::sync::Arc;

const MAX: usize = 400;
const ANSWER: &str = "The kettle is on. Would you like some tea?";

/// Where each family of models writes its reasoning: `R` stands for that, `A` for the answer.
const FAMILIES: [(&str, &str); 22] = [
    ("DeepSeek, Qwen, GLM, MiniMax", "<think>\nR\n</think>\n\nA"),
    ("the same, begun by the template", "R\n</think>\n\nA"),
    (
        "with an end of its turn",
        "<think>R</think>A<｜end▁of▁sentence｜>",
    ),
    (
        "gpt-oss",
        "<|channel|>analysis<|message|>R<|end|><|start|>assistant<|channel|>final<|message|>A<|return|>",
    ),
    (
        "the same, begun by the template",
        "R<|end|><|start|>assistant<|channel|>final<|message|>A",
    ),
    (
        "the same, with a remark to itself",
        "<|channel|>analysis<|message|>R<|end|><|start|>assistant<|channel|>commentary<|message|>R<|end|>\
         <|start|>assistant<|channel|>final<|message|>A",
    ),
    ("the same, without its signs", "analysisRassistantfinalA"),
    ("Magistral", "[THINK]R[/THINK]A"),
    ("the same, begun by the template", "R[/THINK]A"),
    ("Kimi", "◁think▷R◁/think▷A"),
    (
        "Kimi K3",
        "<|open|>think<|sep|>R<|close|>think<|sep|><|open|>response<|sep|>A<|close|>response<|sep|>",
    ),
    (
        "Seed",
        "<seed:think>R<seed:cot_budget_reflect>R</seed:cot_budget_reflect>R</seed:think>A<seed:eos>",
    ),
    ("Hunyuan", "<think>\nR\n</think>\n<answer>\nA\n</answer>"),
    ("Gemma", "<|channel>thought\nR<channel|>A<turn|>"),
    (
        "Command",
        "<|START_THINKING|>R<|END_THINKING|><|START_RESPONSE|>A<|END_RESPONSE|>",
    ),
    (
        "Solar",
        "<|think|>R<|end|><|begin|>assistant<|content|>A<|end|>",
    ),
    ("Apertus", "<|inner_prefix|>R<|inner_suffix|>A"),
    (
        "Apriel",
        "Here are my reasoning steps:\nR\n[BEGIN FINAL RESPONSE]\nA\n[END FINAL RESPONSE]",
    ),
    (
        "Granite",
        "Here is my thought process: R\n\nHere is my response: A",
    ),
    (
        "Muse",
        " to=self<|message|>R<|eom|><|start|>assistant to=user<|message|>A<|eot|>",
    ),
    ("Marco", "<Thought>R</Thought>\n<Output>A</Output>"),
    (
        "a draft within its thoughts",
        "<think>R <answer>No.</answer> R</think><answer>A</answer>",
    ),
];

fn marla() -> Speakers {
    Speakers::new("Marla", &Arc::new(CastNames::new(["Marla", "Ross"])), [])
}

fn written(family: &str, reasoning: &str, answer: &str) -> String {
    // The letters stand alone, or where no word has them.
    let text = family.replace("R\n", "\u{1}\n").replace("R<", "\u{1}<");
    let text = text.replace("R[", "\u{1}[").replace("R◁", "\u{1}◁");
    let text = text
        .replace("Rassistant", "\u{1}assistant")
        .replace("R ", "\u{1} ");
    let text = text.replace("A\n", "\u{2}\n").replace("A<", "\u{2}<");
    let text = match text.strip_suffix('A') {
        Some(start) => format!("{start}\u{2}"),
        None => text,
    };
    text.replace('\u{1}', reasoning).replace('\u{2}', answer)
}

/// What is shown of a reply that arrives in pieces of these sizes, in characters, repeated as needed.
fn shown(reply: &str, sizes: &[usize], thinks: ThinksAloud) -> String {
    let marla = marla();
    let mut stream = Stream::new(&marla, MAX, thinks);
    let chars: Vec<char> = reply.chars().collect();
    let mut rest = chars.as_slice();
    let mut shown = String::new();
    for size in sizes.iter().cycle() {
        if rest.is_empty() || stream.ended().is_some() {
            break;
        }
        let (piece, after) = rest.split_at((*size).clamp(1, rest.len()));
        shown.extend(stream.feed(&piece.iter().collect::<String>()));
        rest = after;
    }
    shown
}

#[test]
fn only_the_answer_is_kept_for_every_model_family() {
    let reasoning = "They ask for tea. I am to be kind, and brief.";
    for (name, family) in FAMILIES {
        let reply = written(family, reasoning, ANSWER);
        assert_eq!(
            clean(&reply, &marla(), MAX).as_deref(),
            Some(ANSWER),
            "{name}: {reply}"
        );
    }
}

#[test]
fn reasoning_alone_yields_no_line() {
    for reply in [
        "<think>They ask for tea.",
        "<think>They ask for tea.</think>",
        "They ask for tea.</think>\n",
        "<|channel|>analysis<|message|>They ask for tea.<|end|>",
        "<|channel|>analysis<|message|>They ask",
        "[THINK]They ask for tea.",
        "◁think▷They ask for tea.◁/think▷",
        "<seed:think>They ask for tea.</seed:think><seed:eos>",
        "<|channel>thought\nThey ask for tea.",
        "analysisThey ask for tea.",
    ] {
        assert_eq!(clean(reply, &marla(), MAX), None, "{reply}");
    }
}

#[test]
fn long_reasoning_does_not_swallow_the_answer() {
    let reasoning = "They ask for tea, and I am to be kind. ".repeat(5_000);
    for (name, family) in FAMILIES {
        let reply = written(family, &reasoning, ANSWER);
        assert_eq!(
            clean(&reply, &marla(), MAX).as_deref(),
            Some(ANSWER),
            "{name}"
        );
    }
}

#[test]
fn the_answer_after_marked_reasoning_is_streamed() {
    let answer = format!("{ANSWER} It is no trouble at all, really. ");
    let reply = format!("<think>They ask for tea. I am kind. </think>{answer}");
    for thinks in [ThinksAloud::No, ThinksAloud::Perhaps] {
        let shown = shown(&reply, &[3], thinks);
        assert!(shown.starts_with(ANSWER), "{thinks:?}: {shown}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 300,
        rng_seed: RngSeed::Fixed(7),
        ..ProptestConfig::default()
    })]

    #[test]
    fn no_reasoning_is_shown_however_the_stream_is_cut(
        family in 0..FAMILIES.len(),
        reasoning in "[a-z]{2,9}(,? [a-z]{2,9}){3,60}[.?]( [A-Z][a-z]{2,9}( [a-z]{2,9}){1,20}\\.){0,6}",
        answer in "[A-Z][a-z]{2,9}( [a-z]{2,9}){0,20}\\.",
        sizes in prop::collection::vec(1_usize..40, 1..6),
    ) {
        // Words that only the reasoning has.
        let reasoning = reasoning.replace('e', "é");
        let reply = written(FAMILIES[family].1, &reasoning, &answer);
        let line = clean(&reply, &marla(), MAX);
        prop_assert_eq!(line.as_deref(), Some(answer.as_str()), "{}", reply);
        let shown = shown(&reply, &sizes, ThinksAloud::Perhaps);
        prop_assert!(answer.starts_with(&shown), "{shown:?} of {reply:?}");
    }
}
