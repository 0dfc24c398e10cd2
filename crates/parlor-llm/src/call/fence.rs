//! Finds the JSON in a reply.

/// A reply's JSON, without a code fence around it.
pub(crate) fn unfenced(text: &str) -> &str {
    let text = text.trim();
    let Some((_, fenced)) = text.split_once("```") else {
        return text;
    };
    if text.starts_with('{') {
        return text;
    }
    let inside = fenced.split("```").next().unwrap_or(fenced);
    // Skip the language that may follow the opening fence, as in ```json.
    let word_end = inside
        .find(|c: char| !c.is_ascii_alphanumeric())
        .unwrap_or(0);
    inside[word_end..].trim()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn json_is_found_in_a_fence() {
        for reply in [
            "{\"a\":1}",
            "  {\"a\":1}\n",
            "```json\n{\"a\":1}\n```",
            "```\n{\"a\":1}\n```",
            "```{\"a\":1}```",
            "Here you are:\n```json\n{\"a\":1}\n```\nAnything else?",
        ] {
            assert_eq!(unfenced(reply), "{\"a\":1}", "{reply}");
        }
        assert_eq!(unfenced("{\"a\":\"```\"}"), "{\"a\":\"```\"}");
        assert_eq!(unfenced("```"), "");
    }
}
