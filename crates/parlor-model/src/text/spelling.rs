//! Suggestions for an unknown name: "did you mean ..?"

/// What to write instead of `word`: the nearest candidate, or all of them when they are few.
pub fn suggest<'c>(
    word: &str,
    kind: &str,
    candidates: impl IntoIterator<Item = &'c str> + Clone,
) -> Option<String> {
    if let Some(near) = nearest(word, candidates.clone()) {
        return Some(format!("did you mean '{near}'?"));
    }
    let all = list(candidates);
    (!all.is_empty()).then(|| format!("{kind}: {all}"))
}

/// The candidate most similar to `word`, if any is close enough.
pub fn nearest<'c>(word: &str, candidates: impl IntoIterator<Item = &'c str>) -> Option<&'c str> {
    /// Longer words are not misspelt names, and a comparison costs the product of the lengths.
    const WORD_CHARS_MAX: usize = 80;
    /// Limits the work; nobody chooses among more candidates than this.
    const CANDIDATES_MAX: usize = 1000;

    if word.chars().nth(WORD_CHARS_MAX).is_some() {
        return None;
    }

    let word = word.to_lowercase();
    let char_count = word.chars().count();
    // About a third of a word may be wrong, but never all of it.
    let distance_max = (char_count / 3).max(1).min(char_count.saturating_sub(1));

    candidates
        .into_iter()
        .take(CANDIDATES_MAX)
        .filter(|candidate| candidate.len() <= 4 * WORD_CHARS_MAX)
        .map(|candidate| {
            let distance = strsim::damerau_levenshtein(&word, &candidate.to_lowercase());
            (distance, candidate)
        })
        .filter(|(distance, _)| *distance <= distance_max)
        .min_by_key(|(distance, _)| *distance)
        .map(|(_, candidate)| candidate)
}

/// The first dozen words, separated by commas.
pub fn list<'c>(words: impl IntoIterator<Item = &'c str>) -> String {
    const LISTED_MAX: usize = 12;
    let mut words = words.into_iter();
    let listed: Vec<_> = words.by_ref().take(LISTED_MAX).map(shorten).collect();
    let mut text = listed.join(", ");
    let unlisted = words.count();
    if unlisted > 0 {
        text.push_str(&format!(" and {unlisted} more"));
    }
    text
}

/// Truncates text to fit into a message, without control characters.
pub fn shorten(text: &str) -> String {
    const CHARS_MAX: usize = 60;
    let mut short: String = text
        .chars()
        .take(CHARS_MAX)
        .map(|c| if c.is_control() { ' ' } else { c })
        .collect();
    if text.chars().nth(CHARS_MAX).is_some() {
        short.push('…');
    }
    short
}
