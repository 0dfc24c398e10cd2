//! An upper estimate of a text's token count, designed to err on the high side.
//!
//! Every provider tokenizes differently, so an exact count for one is only a guess for the others.
//! `docs/decisions/language-models.md` has the measurements and explains why there is no tokenizer here.

use parlor_model::client::{ReplyForm, ToolCall, ToolUse};

/// Tokens that providers add around a tool, or around a call and its result.
const TOOL_TOKENS: usize = 12;

/// For each ASCII character: a mask whose bits are all set if it is a letter, and its tokens if it is not.
static ASCII_COSTS: [(usize, usize); 128] = {
    let mut costs = [(0, 1); 128];
    costs[b' ' as usize] = (0, 0);

    let mut letter = b'a';
    while letter <= b'z' {
        costs[letter as usize] = (usize::MAX, 0);
        costs[letter.to_ascii_uppercase() as usize] = (usize::MAX, 0);
        letter += 1;
    }
    costs
};

/// Estimates a text's tokens. For prose in any script, the result is higher than what current models' tokenizers
/// produce. One pass, no allocation.
///
/// A run of ASCII letters costs one token per four letters, rounded up, and one for each letter after the twelfth.
/// Digits and symbols cost one each; spaces are free and other whitespace costs one. Other letters cost one each,
/// scripts written without spaces (Chinese, Japanese, Korean) two, and characters outside the basic plane (emoji)
/// three.
pub fn estimate(text: &str) -> usize {
    let mut letters = 0;
    text.chars().map(|c| cost(c, &mut letters)).sum()
}

/// The tokens that a character adds. `letters` counts the ASCII letters directly before it.
fn cost(c: char, letters: &mut usize) -> usize {
    if c.is_ascii() {
        // This has no branches, because a processor can't predict where words end, and each prompt is counted several times.
        let (letter_mask, sign_tokens) = ASCII_COSTS[c as usize];
        *letters = (*letters + 1) & letter_mask;
        return sign_tokens + usize::from((*letters % 4 == 1) | (*letters > 12));
    }

    *letters = 0;
    match c {
        '\u{0}'..='\u{2dff}' => 1,
        '\u{2e80}'..='\u{ffff}' => 2,
        _ => 3,
    }
}

/// The prefix of `text` that fits in `tokens_max` tokens, cut at a word boundary if possible.
pub fn head(text: &str, tokens_max: usize) -> &str {
    let mut tokens = 0;
    let mut letters = 0;
    let first_too_many = text.char_indices().find(|(_, c)| {
        tokens += cost(*c, &mut letters);
        tokens > tokens_max
    });
    let Some((end, _)) = first_too_many else {
        return text;
    };

    let head = &text[..end];
    match head.rfind(char::is_whitespace) {
        Some(space) if space > head.len() / 2 => &head[..space],
        _ => head,
    }
}

/// An upper estimate of what the offered tools add to a prompt.
pub(super) fn offer_tokens(form: &ReplyForm) -> usize {
    let tools = form.tools.iter().map(|tool| {
        let schema = tool.parameters.as_ref().map(ToString::to_string);
        let texts = [Some(&tool.name), tool.description.as_ref(), schema.as_ref()];
        TOOL_TOKENS
            + texts
                .into_iter()
                .flatten()
                .map(|text| estimate(text))
                .sum::<usize>()
    });
    tools.sum()
}

/// An upper estimate of the tokens of tool calls.
pub(super) fn call_tokens<'a>(calls: impl IntoIterator<Item = &'a ToolCall>) -> usize {
    let tokens = |call: &ToolCall| TOOL_TOKENS + estimate(&call.name) + estimate(&call.arguments);
    calls.into_iter().map(tokens).sum()
}

/// An upper estimate of the tokens of tool calls and their results.
pub(super) fn use_tokens(uses: &[ToolUse]) -> usize {
    let tokens = |one: &ToolUse| call_tokens([&one.call]) + estimate(&one.result);
    uses.iter().map(tokens).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_estimate_is_at_least_a_real_tokenizers_count() {
        // Counted with o200k, the tokenizer of the GPT-4o family.
        for (text, counted) in SAMPLES {
            let estimated = estimate(text);
            assert!(estimated >= *counted, "{estimated} < {counted}: {text}");
            assert!(
                estimated <= counted * 4 + 4,
                "{estimated} of {counted}: {text}"
            );
        }
    }

    const SAMPLES: &[(&str, usize)] = &[
        (
            "A palaeontologist who corrects the wall clock. He means well, at length.",
            19,
        ),
        (
            "I'm not saying it's your fault, I'm saying there's a plaque with your name on it.",
            18,
        ),
        (
            "Das ist ja unglaublich, Rüdiger: Donaudampfschifffahrtsgesellschaftskapitän!",
            22,
        ),
        (
            "Je n'ai jamais dit ça; c'était l'été, il faisait très chaud.",
            17,
        ),
        ("Я же говорил тебе, что поезд уже ушёл.", 11),
        ("यह बहुत अच्छा है, राम। तुम कल क्यों नहीं आए?", 13),
        ("你怎么又迟到了?我等了你整整两个小时。", 15),
        ("すみません、電車が遅れていました。", 12),
        ("هذا غير معقول، لقد انتظرتك ساعتين كاملتين.", 15),
        ("ขอโทษครับ รถติดมาก", 8),
        (
            "😀🤖👩\u{200d}👩\u{200d}👧\u{200d}👦 !!! ??? ... --- ***",
            19,
        ),
        ("fn main() { println!(\"{:?}\", vec![1, 2, 3]); }", 19),
        ("1234567890 2026-11-21T10:53:28Z 3.14159", 23),
        (
            "xkqzvwjpfyhgbtdmcnlrsueoia zzzzzzzzzzzzzzzzzzzzzzzzzzzzzz",
            32,
        ),
        ("https://example.com/a/b?c=d&e=f#g", 12),
    ];

    #[test]
    fn a_word_costs_a_token_for_four_letters_and_for_each_after_the_twelfth() {
        for (letters, tokens) in [
            (1, 1),
            (4, 1),
            (5, 2),
            (12, 3),
            (13, 4),
            (14, 5),
            (300, 291),
        ] {
            for letter in ["a", "z", "A", "Z"] {
                assert_eq!(estimate(&letter.repeat(letters)), tokens, "{letters}");
            }
        }
        assert_eq!(estimate("@a[b`c{dée"), 10);
    }

    #[test]
    fn nothing_is_free_but_spaces() {
        assert_eq!(estimate(""), 0);
        assert_eq!(estimate("   "), 0);
        assert_eq!(estimate("tea"), 1);
        assert_eq!(estimate("teapot"), 2);
        assert_eq!(estimate("a b c"), 3);
        assert_eq!(estimate("\n\n"), 2);
    }

    #[test]
    fn a_prefix_fits_the_limit_and_ends_between_words() {
        let text = "He means well, at length, and says so.";
        for tokens in 0..20 {
            assert!(estimate(head(text, tokens)) <= tokens);
        }
        assert_eq!(head(text, 4), "He means");
        assert_eq!(head("您好世界", 4), "您好");
        assert_eq!(head(text, 1_000), text);
    }
}
