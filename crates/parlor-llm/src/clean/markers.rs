//! Markers that models write for programs, not people: around reasoning, between messages, at the end of a turn.
//!
//! Each model family has its own, and new ones appear every month. So a marker is recognized by its form and the
//! words in it: `<think>`, `<seed:think>`, `<|START_THINKING|>`, `[THINK]` and `◁think▷` all start reasoning.

/// Characters that can start a marker.
pub(super) const OPENERS: [char; 3] = ['<', '[', '◁'];
/// Maximum length of a marker, in bytes.
const MARKER_BYTES_MAX: usize = 48;
/// Maximum words in an ordinary tag. A longer one only mentions the keywords.
const TAG_WORDS_MAX: usize = 3;

/// The name of a reasoning section, whichever of [`THOUGHTS`] marks it.
pub(crate) const THINK: &str = "think";
/// Words that mark reasoning.
const THOUGHTS: [&str; 8] = [
    "think",
    "thinking",
    "thought",
    "thoughts",
    "reason",
    "reasoning",
    "antthinking",
    "analysis",
];
/// Words for sections that can also be nested inside reasoning, and must not end it.
const ASIDES: [&str; 5] = ["reflection", "scratchpad", "inner", "monologue", "internal"];
/// Words that mark the answer after the reasoning.
const ANSWERS: [&str; 7] = [
    "answer", "response", "reply", "output", "final", "solution", "text",
];
/// Words that mark a speaker other than the model, or the end of the model's turn.
const TURN_ENDS: [&str; 14] = [
    "user",
    "human",
    "system",
    "developer",
    "observation",
    "tool",
    "return",
    "call",
    "eot",
    "eos",
    "endoftext",
    "endofturn",
    "endofassistant",
    "endofprompt",
];

/// What a marker means for the text after it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Marker {
    /// A reasoning section with this name starts.
    Thought(&'static str),
    /// The reasoning section with this name ends.
    ThoughtEnd(&'static str),
    /// The answer starts. Nothing before this was part of it.
    Answer,
    AnswerEnd,
    /// A message ends. Another one of the same turn may follow.
    MessageEnd,
    /// A message header starts: who speaks, to whom, and whether aloud.
    Head(HeadEnd),
    /// The header ends and the body starts.
    Body,
    /// The turn ends. Anything after this is not the model's to say.
    TurnEnd,
    /// The marker has no meaning here, and is only removed.
    Empty,
}

/// Where a message header ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum HeadEnd {
    /// At a [`Marker::Body`].
    Body,
    /// At the end of its line.
    Line,
    /// At a [`Marker::Body`]. The header names the section that has ended.
    Closing,
}

/// The result of looking for a marker at the start of a text.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum MarkerMatch {
    /// A marker, and its length in bytes.
    Whole(Marker, usize),
    /// Plain text: the first character does not start a marker.
    Words,
    /// Incomplete: more text may turn it into a marker.
    Open,
}

/// Looks for a marker at the start of `text`, which begins with one of [`OPENERS`]. The result is `Whole` with the
/// marker's length, `Words` for ordinary text, or `Open` if the text ends before that can be told.
pub(super) fn match_marker(text: &str) -> MarkerMatch {
    // The first character decides which bracket closes the marker.
    let mut chars = text.char_indices();
    let (open, close) = match chars.next() {
        Some((_, '<')) => ('<', '>'),
        Some((_, '[')) => ('[', ']'),
        Some((_, '◁')) => ('◁', '▷'),
        _ => return MarkerMatch::Words,
    };
    // This is set if attributes follow the name, as in `<thinking effort="low">`.
    let mut name_end = None;
    for (at, c) in chars {
        if c == close {
            let end = match name_end {
                // Only attributes may follow the name.
                Some(end) if text[end..at].contains('=') => end,
                Some(_) => return MarkerMatch::Words,
                None => at,
            };
            let name = &text[open.len_utf8()..end];
            let marker = match open {
                '[' => square_marker(name),
                '◁' => triangle_marker(name),
                _ => angle_marker(name),
            };
            return marker.map_or(MarkerMatch::Words, |marker| {
                MarkerMatch::Whole(marker, at + c.len_utf8())
            });
        }

        if c == ' ' && open == '<' && is_thought(&text[1..at]) {
            name_end = Some(at);
        }
        let is_attribute = name_end.is_some() && matches!(c, ' ' | '=' | '"' | '\'');
        if at > MARKER_BYTES_MAX || !(is_allowed_in_marker(open, c) || is_attribute) {
            return MarkerMatch::Words;
        }
    }
    MarkerMatch::Open
}

/// The name of a tag such as `<thoughts>` or `</thoughts>`, in lower case. `None` for `<think>`, which models write for
/// their reasoning whatever they are asked.
pub(super) fn section_name(tag: &str) -> Option<String> {
    let inner = tag.strip_prefix('<')?.trim_start_matches('/');
    let name = inner.split(['>', ' ']).next()?.to_ascii_lowercase();
    (name != THINK).then_some(name)
}

/// The names of the tags in an author's text that would otherwise count as reasoning.
pub(super) fn sections_in(text: &str) -> impl Iterator<Item = String> {
    text.match_indices('<')
        .filter_map(|(at, _)| match match_marker(&text[at..]) {
            MarkerMatch::Whole(Marker::Thought(_), length) => section_name(&text[at..at + length]),
            _ => None,
        })
}

fn is_thought(name: &str) -> bool {
    THOUGHTS.iter().any(|word| name.eq_ignore_ascii_case(word))
}

/// True if the end of a reply is a truncated marker rather than plain text.
pub(super) fn is_torn(text: &str) -> bool {
    ["<|", "</", "<｜", "[/", "◁"]
        .iter()
        .any(|start| text.starts_with(start))
}

/// True if `c` is allowed in a marker that starts with `open`.
fn is_allowed_in_marker(open: char, c: char) -> bool {
    c.is_ascii_alphanumeric()
        || matches!(c, '/' | '_' | '-')
        || match open {
            '[' => c == ' ',
            _ => matches!(c, '|' | ':' | '.' | '｜' | '▁'),
        }
}

/// Mistral's `[THINK]`, Apriel's `[BEGIN FINAL RESPONSE]`, llama.cpp's `[Start thinking]`. Square brackets also hold
/// stage directions, so only these known names are markers.
fn square_marker(name: &str) -> Option<Marker> {
    match name {
        "THINKING" | "THOUGHT" | "REASONING" => return Some(Marker::Thought(THINK)),
        "INST" | "/INST" | "SYSTEM_PROMPT" | "TOOL_CALLS" => return Some(Marker::TurnEnd),
        _ => {}
    }
    match name.to_ascii_lowercase().as_str() {
        "think" | "start thinking" | "begin thinking" => Some(Marker::Thought(THINK)),
        "/think" | "/thinking" | "/thought" | "/reasoning" | "end thinking" => {
            Some(Marker::ThoughtEnd(THINK))
        }
        "begin final response" => Some(Marker::Answer),
        "end final response" => Some(Marker::AnswerEnd),
        _ => None,
    }
}

/// Kimi's `◁think▷`.
fn triangle_marker(name: &str) -> Option<Marker> {
    match name.to_ascii_lowercase().as_str() {
        "think" => Some(Marker::Thought(THINK)),
        "/think" => Some(Marker::ThoughtEnd(THINK)),
        _ => None,
    }
}

/// Classifies a marker in angle brackets, such as `<think>`, `<|channel|>` or `</s>`, by the words in its `name`.
/// Returns `None` if it is ordinary text.
fn angle_marker(name: &str) -> Option<Marker> {
    // DeepSeek's tags use full-width bars, and `▁` for spaces.
    let name = name.replace('｜', "|").replace('▁', "_").to_lowercase();
    if let Some(marker) = framing_marker(&name) {
        return Some(marker);
    }

    // Bars mark a tokenizer's special token, which is never ordinary text.
    let is_special_token = name.starts_with('|') || name.ends_with('|');
    let words: Vec<&str> = name
        .split(|c: char| !c.is_ascii_alphanumeric())
        .filter(|word| !word.is_empty())
        .collect();
    let is_closing = name.trim_start_matches('|').starts_with('/')
        || has_any_of(&words, &["end", "close", "suffix"]);
    if !is_special_token && words.len() > TAG_WORDS_MAX {
        return None;
    }

    let thought = if has_any_of(&words, &THOUGHTS) {
        Some(THINK)
    } else {
        ASIDES.into_iter().find(|aside| words.contains(aside))
    };
    match thought {
        Some(thought) if is_closing => return Some(Marker::ThoughtEnd(thought)),
        Some(thought) => return Some(Marker::Thought(thought)),
        None => {}
    }

    let is_turn_end = has_any_of(&words, &TURN_ENDS)
        || (is_closing && has_any_of(&words, &["im", "turn", "text", "sentence"]));
    if is_special_token && is_turn_end && !words.contains(&"start") {
        return Some(Marker::TurnEnd);
    }

    let names_answer = words.iter().all(|word| ANSWERS.contains(word)) && !words.is_empty();
    if names_answer || (is_special_token && has_any_of(&words, &ANSWERS)) {
        return Some(if is_closing {
            Marker::AnswerEnd
        } else {
            Marker::Answer
        });
    }
    is_special_token.then_some(Marker::Empty)
}

pub(super) fn has_any_of(words: &[&str], wanted: &[&str]) -> bool {
    words.iter().any(|word| wanted.contains(word))
}

/// Chat template markers whose purpose can't be inferred from their words.
fn framing_marker(name: &str) -> Option<Marker> {
    Some(match name {
        "|channel|" | "|start|" | "|begin|" | "|open|" | "|start_header_id|" | "|im_assistant|" => {
            Marker::Head(HeadEnd::Body)
        }
        "|close|" => Marker::Head(HeadEnd::Closing),
        "|channel" | "|turn" | "|im_start|" | "start_of_turn" | "unused94" => {
            Marker::Head(HeadEnd::Line)
        }
        "|message|" | "|content|" | "|sep|" | "|end_header_id|" | "|im_middle|" => Marker::Body,
        // Gemma's channels have their own end marker, which names no section.
        "channel|" | "unused95" => Marker::ThoughtEnd(""),
        "|end|" | "|eom|" | "|eom_id|" => Marker::MessageEnd,
        "/s" | "eos" | "seed:eos" | "end_of_turn" | "turn|" => Marker::TurnEnd,
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn marker(text: &str) -> Option<Marker> {
        match match_marker(text) {
            MarkerMatch::Whole(marker, length) => {
                assert_eq!(length, text.len(), "{text}");
                Some(marker)
            }
            MarkerMatch::Words => None,
            MarkerMatch::Open => panic!("{text} is whole"),
        }
    }

    #[test]
    fn reasoning_markers_are_recognized_by_their_words() {
        for (open, close) in [
            ("<think>", "</think>"),
            ("<Thinking>", "</Thinking>"),
            ("<seed:think>", "</seed:think>"),
            ("<mm:think>", "</mm:think>"),
            ("<think:opensource>", "</think:opensource>"),
            ("<ifm|think_fast>", "</ifm|think_fast>"),
            ("<|START_THINKING|>", "<|END_THINKING|>"),
            ("<|begin_of_thought|>", "<|end_of_thought|>"),
            ("<|think:start|>", "<|think:end|>"),
            ("<thinking effort=\"low\">", "</thinking>"),
            ("[THINK]", "[/THINK]"),
            ("[think]", "[/think]"),
            ("[REASONING]", "[/REASONING]"),
            ("[Start thinking]", "[End thinking]"),
            ("◁think▷", "◁/think▷"),
        ] {
            assert_eq!(marker(open), Some(Marker::Thought("think")), "{open}");
            assert_eq!(marker(close), Some(Marker::ThoughtEnd("think")), "{close}");
        }
        assert_eq!(marker("<|inner_prefix|>"), Some(Marker::Thought("inner")));
        assert_eq!(
            marker("<|inner_suffix|>"),
            Some(Marker::ThoughtEnd("inner"))
        );
    }

    #[test]
    fn every_end_of_turn_marker_is_recognized() {
        for end in [
            "<|im_end|>",
            "<|eot_id|>",
            "<|endoftext|>",
            "<|end_of_text|>",
            "<|END_OF_TURN_TOKEN|>",
            "<｜end▁of▁sentence｜>",
            "<end_of_turn>",
            "<|return|>",
            "<|user|>",
            "<turn|>",
            "</s>",
        ] {
            assert_eq!(marker(end), Some(Marker::TurnEnd), "{end}");
        }
    }

    #[test]
    fn ordinary_text_in_brackets_is_not_a_marker() {
        for words in [
            "<3>",
            "<b>",
            "<i think so>",
            "[thinking]",
            "[door opens]",
            "[Ross]",
            "<I-do-not-think-so>",
        ] {
            assert_eq!(marker(words), None, "{words}");
        }
        assert_eq!(match_marker("< 3"), MarkerMatch::Words);
        assert_eq!(match_marker("<thi"), MarkerMatch::Open);
    }
}
