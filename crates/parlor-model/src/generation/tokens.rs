//! Estimates a text's tokens.
//!
//! Every provider tokenizes differently, so an exact count for one is only a guess for the others.
//! `docs/decisions/language-models.md` has the measurements and explains why there is no tokenizer here.

/// The costs of characters are counted in eighths of a token, which this module calls parts.
const PARTS_PER_TOKEN: usize = 8;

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

/// Estimates a text's tokens. For prose in any script, the result is about a quarter above the count of the most
/// economical tokenizers, and close to that of the others. One pass, no allocation.
///
/// A run of ASCII letters costs one token per four letters, rounded up, and one for each letter after the twelfth.
/// Digits and symbols cost one each; spaces are free and other whitespace costs one. Any other character has a fixed
/// cost, which depends on its script.
pub fn estimate(text: &str) -> usize {
    let mut letter_run = 0;
    let parts: usize = text
        .chars()
        .map(|c| character_cost(c, &mut letter_run))
        .sum();
    parts.div_ceil(PARTS_PER_TOKEN)
}

/// The parts of a token that a character adds. `letter_run` counts the ASCII letters directly before it, and is
/// updated.
fn character_cost(c: char, letter_run: &mut usize) -> usize {
    if c.is_ascii() {
        // This has no branches, because a processor can't predict where words end, and each prompt is counted several times.
        let (letter_mask, sign_tokens) = ASCII_COSTS[c as usize];
        *letter_run = (*letter_run + 1) & letter_mask;
        let starts_token = (*letter_run % 4 == 1) | (*letter_run > 12);
        return PARTS_PER_TOKEN * (sign_tokens + usize::from(starts_token));
    }

    *letter_run = 0;
    match c {
        // The letters of Russian, and the vowels of Vietnamese.
        'А'..='я' | '\u{1e00}'..='\u{1eff}' => 3,
        // Greek; from Armenian over Hebrew, Arabic and the scripts of India to Thai; and Georgian.
        '\u{370}'..='\u{3ff}' | '\u{530}'..='\u{e7f}' | '\u{10a0}'..='\u{10ff}' => 4,
        // Lao, Tibetan and Ethiopic, which tokenizers have seen little of.
        '\u{e80}'..='\u{fff}' | '\u{1200}'..='\u{139f}' => 2 * PARTS_PER_TOKEN,
        // Emoji and rare ideographs.
        '\u{10000}'.. => 3 * PARTS_PER_TOKEN,
        _ => PARTS_PER_TOKEN,
    }
}

/// The prefix of `text` that fits in `tokens_max` tokens, cut at a word boundary if possible.
pub fn head(text: &str, tokens_max: usize) -> &str {
    let parts_max = tokens_max.saturating_mul(PARTS_PER_TOKEN);
    let mut parts = 0;
    let mut letter_run = 0;
    for (offset, c) in text.char_indices() {
        parts += character_cost(c, &mut letter_run);
        if parts > parts_max {
            return whole_words(&text[..offset]);
        }
    }
    text
}

/// Removes the last word of a text that was cut, unless that is most of the text.
pub fn whole_words(cut: &str) -> &str {
    match cut.rfind(char::is_whitespace) {
        Some(space) if space > cut.len() / 2 => &cut[..space],
        _ => cut,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prose_in_each_script_is_estimated_about_as_high_as_english() {
        for (text, counted) in PROSE {
            let percent = 100 * estimate(text) / counted;
            assert!((110..=145).contains(&percent), "{percent}%: {text}");
        }
    }

    #[test]
    fn the_estimate_is_at_least_a_real_tokenizers_count() {
        for (text, counted) in SAMPLES {
            let estimated = estimate(text);
            assert!(estimated >= *counted, "{estimated} < {counted}: {text}");
            assert!(
                estimated <= counted * 4 + 4,
                "{estimated} of {counted}: {text}"
            );
        }
    }

    /// One paragraph and its translations. All counts here are those of o200k, the tokenizer of the GPT-4o family.
    const PROSE: [(&str, usize); 4] = [
        (
            "Today was a very long day at work. My boss said that the project has to be finished by the end of the month, and now everybody is nervous. After lunch I called my mother, who told me about the new neighbours and how they are renovating. In the evening I want to make soup and watch some old film. What do you think, should I move to another city next year, or is it better to stay here for now?",
            90,
        ),
        (
            "Сегодня на работе был очень длинный день. Начальник сказал, что проект нужно закончить до конца месяца, и теперь все нервничают. После обеда я позвонила маме, она рассказывала про новых соседей и про то, как они делают ремонт. Вечером хочу приготовить суп и посмотреть какой-нибудь старый фильм. Как ты думаешь, стоит ли мне в следующем году переехать в другой город или лучше пока остаться здесь?",
            95,
        ),
        (
            "今天上班特别漫长。老板说项目必须在月底之前完成，现在大家都很紧张。午饭后我给妈妈打了电话，她跟我说起新来的邻居，还有他们装修的事情。晚上我想煮个汤，再看一部老电影。你觉得我明年应该搬到别的城市去，还是暂时留在这里比较好？",
            82,
        ),
        (
            "आज काम पर बहुत लंबा दिन था। बॉस ने कहा कि प्रोजेक्ट महीने के अंत तक पूरा करना होगा, और अब सब घबराए हुए हैं। दोपहर के खाने के बाद मैंने माँ को फोन किया, उन्होंने नए पड़ोसियों और उनके घर की मरम्मत के बारे में बताया। शाम को मैं सूप बनाना और कोई पुरानी फिल्म देखना चाहती हूँ। तुम्हें क्या लगता है, क्या मुझे अगले साल किसी दूसरे शहर में चले जाना चाहिए या अभी यहीं रहना बेहतर है?",
            108,
        ),
    ];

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
        assert_eq!(head("您好世界", 2), "您好");
        assert_eq!(head(text, 1_000), text);
    }
}
