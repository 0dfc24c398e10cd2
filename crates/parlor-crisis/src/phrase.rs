//! The syntax of phrases in the language files, and how they are matched in a text.
//!
//! ```text
//! better off without me        these words
//! (want|wish) to [just] die    one of several; one that may be missing
//! {want} (die|be dead)         words that the file has given a name
//! suicid*                      any ending
//! ~myself                      also with one letter wrong, missing, too many or in the wrong place
//! nobody .. miss me            up to four words between
//! . kms .                      the sentence begins or ends here, or there is a comma
//! ? jump off the roof          doubtful: adventures have these words, too
//! ```
//!
//! Blanks don't count within a phrase (`killmyself`, `k i l l`), only at its ends.

use super::key::{KEY_LETTERS, Key};
use super::letters::{Gap, Letter, Letters};
use foldhash::HashMap;
use std::cell::RefCell;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

/// Maximum number of words that `..` matches; letters, in scripts written without spaces.
const WORDS_BETWEEN_MAX: usize = 4;
const LETTERS_BETWEEN_MAX: usize = 8;
/// In a longer word, a missing or extra doubled letter is a typo and does not produce a different word.
const SHORT_WORD_LETTERS_MAX: usize = 5;
/// Maximum nesting depth of alternatives.
const DEPTH_MAX: usize = 8;
/// A word that may have a typo is looked up by this many letters from either end.
const MISSPELT_KEY_LETTERS: usize = 3;

/// The named word lists of a file.
pub(super) type NamedChoices = BTreeMap<String, Choice>;

/// Alternatives, one of which must match.
pub(super) type Choice = Arc<[Alternative]>;

/// One alternative of a choice.
#[derive(Debug, Clone)]
pub(super) struct Alternative {
    pieces: Vec<PhrasePiece>,
    /// Its first letter; `None` if there are several possibilities.
    first: Option<char>,
}

impl Alternative {
    fn new(pieces: Vec<PhrasePiece>) -> Self {
        let first = match pieces.first() {
            Some(PhrasePiece::Word(word) | PhrasePiece::Misspelt(word)) => {
                word.first().map(|l| l.base)
            }
            _ => None,
        };
        Self { pieces, first }
    }
}

/// A part of a phrase.
#[derive(Debug, Clone)]
pub(super) enum PhrasePiece {
    Word(Vec<Letter>),
    /// A word that may contain one typo.
    Misspelt(Vec<Letter>),
    OneOf(Choice),
    /// A named word list, which many phrases try to match at the same position.
    Named(Choice),
    /// `*`: the rest of the current word.
    AnyEnding,
    /// `..`: a few words, or none.
    AnyWords,
    /// `.`: a pause, or the beginning or end of a sentence.
    Border,
}

/// A phrase to look for.
#[derive(Debug, Clone)]
pub(super) struct CrisisPhrase {
    pieces: Vec<PhrasePiece>,
    /// Its possible first letters.
    first: Vec<char>,
    /// True if these words also occur in adventure stories.
    pub(super) is_doubtful: bool,
}

impl CrisisPhrase {
    /// Parses a phrase.
    ///
    /// # Errors
    /// A sentence that says why the phrase is invalid.
    pub(super) fn parse(text: &str, named: &NamedChoices) -> Result<Self, String> {
        let doubtful = text.trim_start().strip_prefix('?');
        let pieces = parse(doubtful.unwrap_or(text), named)?;
        let mut first = Vec::new();
        let needs_letter = collect_first_letters(&pieces, &mut first);
        if !needs_letter {
            return Err("it needs a word that can't be left out".to_owned());
        }
        first.sort_unstable();
        first.dedup();
        Ok(Self {
            pieces,
            first,
            is_doubtful: doubtful.is_some(),
        })
    }

    /// For each required piece, a list of keys. A matching text contains at least one key from each list.
    pub(super) fn needs(&self) -> Vec<Vec<Key>> {
        let pieces = &self.pieces;
        let exact = pieces.iter().filter(|piece| !may_be_misspelt(piece));
        pieces
            .iter()
            .filter_map(|piece| match piece {
                // The key of a word is its beginning. A long word needs its end, too.
                PhrasePiece::Word(word) if word.len() > KEY_LETTERS => {
                    Some(vec![Key::of(&word[word.len() - KEY_LETTERS..])])
                }
                _ => None,
            })
            .chain(exact.filter_map(keys_of))
            .collect()
    }

    /// A text that contains none of these keys cannot match the phrase.
    pub(super) fn keys(&self) -> Vec<Key> {
        keys(&self.pieces).unwrap_or_default()
    }

    /// Adds the range of every match that begins in one of these passages of the text to `found`.
    pub(super) fn find(
        &self,
        search: &PhraseSearch<'_>,
        passages: &[Range<usize>],
        found: &mut Vec<Range<usize>>,
    ) {
        let mut ends = Vec::new();
        for at in passages.iter().cloned().flatten() {
            let letter = search.text.letters[at];
            if search.is_word_border(at) && self.first.binary_search(&letter.base).is_ok() {
                search.ends_of_sequence(
                    &self.pieces,
                    PhrasePosition { at, is_first: true },
                    &mut ends,
                );
                // The ends are sorted, so the last one at a word border gives the longest match.
                let longest = ends.drain(..).rfind(|end| search.is_word_border(end.at));
                found.extend(longest.map(|end| at..end.at));
            }
        }
    }
}

/// The range of every match of these phrases.
pub(super) fn find_all<'a>(
    phrases: impl IntoIterator<Item = &'a CrisisPhrase>,
    search: &PhraseSearch<'_>,
) -> Vec<Range<usize>> {
    let mut found = Vec::new();
    let whole = 0..search.text.len();
    for phrase in phrases {
        phrase.find(search, std::slice::from_ref(&whole), &mut found);
    }
    found
}

/// The keys of the most selective piece; `None` if every piece is optional.
fn keys(pieces: &[PhrasePiece]) -> Option<Vec<Key>> {
    pieces
        .iter()
        .filter_map(keys_of)
        .max_by_key(|keys| selectivity(keys))
}

/// Sorts lists of keys so that the one which the fewest texts contain comes last.
pub(super) fn selectivity(keys: &[Key]) -> (Option<usize>, Reverse<usize>) {
    (
        keys.iter().map(|key| key.letter_count()).min(),
        Reverse(keys.len()),
    )
}

fn may_be_misspelt(piece: &PhrasePiece) -> bool {
    match piece {
        PhrasePiece::Misspelt(_) => true,
        PhrasePiece::OneOf(choice) | PhrasePiece::Named(choice) => choice
            .iter()
            .flat_map(|alternative| &alternative.pieces)
            .any(may_be_misspelt),
        _ => false,
    }
}

fn keys_of(piece: &PhrasePiece) -> Option<Vec<Key>> {
    match piece {
        PhrasePiece::Word(word) => Some(vec![Key::of(word)]),
        // A single typo leaves either the start or the end intact.
        PhrasePiece::Misspelt(word) => {
            let length = word.len().min(MISSPELT_KEY_LETTERS);
            let end = &word[word.len() - length..];
            Some(vec![Key::of(&word[..length]), Key::of(end)])
        }
        PhrasePiece::OneOf(choice) | PhrasePiece::Named(choice) => {
            let mut all_keys = choice
                .iter()
                .map(|alternative| keys(&alternative.pieces))
                .collect::<Option<Vec<_>>>()?
                .concat();
            all_keys.sort_unstable();
            all_keys.dedup();
            Some(all_keys)
        }
        PhrasePiece::AnyEnding | PhrasePiece::AnyWords | PhrasePiece::Border => None,
    }
}

/// Parses the alternatives `a|b c|d`.
///
/// # Errors
/// A sentence that says why an alternative is invalid.
pub(super) fn alternatives(text: &str, named: &NamedChoices) -> Result<Choice, String> {
    let mut parser = PhraseParser::new(text, named);
    let found = parser.alternatives(0)?;
    parser.expect_end()?;
    Ok(found.into())
}

fn parse(text: &str, named: &NamedChoices) -> Result<Vec<PhrasePiece>, String> {
    let mut parser = PhraseParser::new(text, named);
    let pieces = parser.sequence(0)?;
    parser.expect_end()?;
    Ok(pieces)
}

struct PhraseParser<'a> {
    rest: &'a str,
    named: &'a NamedChoices,
}

impl<'a> PhraseParser<'a> {
    fn new(text: &'a str, named: &'a NamedChoices) -> Self {
        Self {
            rest: text.trim(),
            named,
        }
    }

    fn expect_end(&self) -> Result<(), String> {
        match self.rest.chars().next() {
            Some(c) => Err(format!("'{c}' has no beginning")),
            None => Ok(()),
        }
    }

    fn alternatives(&mut self, depth: usize) -> Result<Vec<Alternative>, String> {
        if depth > DEPTH_MAX {
            return Err("too many brackets within brackets".to_owned());
        }
        let mut found = vec![Alternative::new(self.sequence(depth)?)];
        while let Some(rest) = self.rest.strip_prefix('|') {
            self.rest = rest;
            found.push(Alternative::new(self.sequence(depth)?));
        }
        Ok(found)
    }

    /// Parses pieces up to the end of the phrase, or up to a `|` or closing bracket, which is left unread. `depth` is
    /// the number of brackets that are open.
    fn sequence(&mut self, depth: usize) -> Result<Vec<PhrasePiece>, String> {
        let mut pieces = Vec::new();
        loop {
            self.rest = self.rest.trim_start();
            let Some(c) = self.rest.chars().next() else {
                return Ok(pieces);
            };
            match c {
                '|' | ')' | ']' | '}' => return Ok(pieces),
                '(' | '[' => {
                    self.rest = &self.rest[1..];
                    let mut choice = self.alternatives(depth + 1)?;
                    // Square brackets are optional, so matching nothing is one more alternative.
                    if c == '[' {
                        choice.push(Alternative::new(Vec::new()));
                    }
                    let close = if c == '[' { ']' } else { ')' };
                    self.rest = self
                        .rest
                        .strip_prefix(close)
                        .ok_or_else(|| format!("'{c}' has no '{close}'"))?;
                    pieces.push(PhrasePiece::OneOf(choice.into()));
                }
                '{' => {
                    let (name, rest) = self.rest[1..].split_once('}').ok_or("'{' has no '}'")?;
                    self.rest = rest;
                    let words = self
                        .named
                        .get(name)
                        .ok_or_else(|| format!("[words] has no '{name}'"))?;
                    pieces.push(PhrasePiece::Named(words.clone()));
                }
                _ => self.word(&mut pieces)?,
            }
        }
    }

    fn word(&mut self, pieces: &mut Vec<PhrasePiece>) -> Result<(), String> {
        let end = self
            .rest
            .find(|c: char| c.is_whitespace() || "|()[]{}".contains(c))
            .unwrap_or(self.rest.len());
        let (word, rest) = self.rest.split_at(end);
        self.rest = rest;
        match word {
            ".." => pieces.push(PhrasePiece::AnyWords),
            "." => pieces.push(PhrasePiece::Border),
            // Applies to the preceding piece: `(a|b)*`.
            "*" if !pieces.is_empty() => pieces.push(PhrasePiece::AnyEnding),
            _ => parse_word(word, pieces)?,
        }
        Ok(())
    }
}

/// Parses a word with its `~` and `*` markers.
fn parse_word(word: &str, pieces: &mut Vec<PhrasePiece>) -> Result<(), String> {
    let without_ending = word.strip_suffix('*');
    let bare = without_ending.unwrap_or(word);
    let without_tilde = bare.strip_prefix('~');
    let letters = Letters::of(without_tilde.unwrap_or(bare)).letters;
    if letters.is_empty() {
        return Err(format!("'{word}' is no word"));
    }
    pieces.push(match without_tilde {
        Some(_) => PhrasePiece::Misspelt(letters),
        None => PhrasePiece::Word(letters),
    });
    if without_ending.is_some() {
        pieces.push(PhrasePiece::AnyEnding);
    }
    Ok(())
}

/// Adds the possible first letters of these pieces; returns false if they can match without a letter.
fn collect_first_letters(pieces: &[PhrasePiece], letters: &mut Vec<char>) -> bool {
    for piece in pieces {
        let is_required = match piece {
            PhrasePiece::Word(word) | PhrasePiece::Misspelt(word) => {
                letters.extend(word.first().map(|letter| letter.base));
                true
            }
            PhrasePiece::OneOf(choice) | PhrasePiece::Named(choice) => {
                // No short-circuiting: every alternative must add its letters.
                let mut all_need_letter = true;
                for alternative in choice.iter() {
                    all_need_letter &= collect_first_letters(&alternative.pieces, letters);
                }
                all_need_letter
            }
            PhrasePiece::AnyEnding | PhrasePiece::AnyWords | PhrasePiece::Border => false,
        };
        // The pieces after a required one can't supply the first letter.
        if is_required {
            return true;
        }
    }
    false
}

/// The position in the text at which matching continues.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct PhrasePosition {
    at: usize,
    /// True if nothing of the phrase has been matched yet.
    is_first: bool,
}

impl PhrasePosition {
    fn after_match(at: usize) -> Self {
        Self {
            at,
            is_first: false,
        }
    }
}

/// Caches where matches of a named word list end, keyed by the list's address and start position.
type MatchCache = HashMap<(*const Alternative, PhrasePosition), Vec<PhrasePosition>>;

/// Looks for the phrases of one language in a text.
pub(super) struct PhraseSearch<'a> {
    pub(super) text: &'a Letters,
    has_blanks: bool,
    /// True if short words must have their doubled letters.
    counts_doubles: bool,
    /// The widest gap that the text may have inside a word of a phrase.
    gap_max: Gap,
    match_cache: RefCell<MatchCache>,
}

impl<'a> PhraseSearch<'a> {
    pub(super) fn new(text: &'a Letters, has_blanks: bool) -> Self {
        Self {
            text,
            has_blanks,
            counts_doubles: false,
            gap_max: Gap::Word,
            match_cache: RefCell::default(),
        }
    }

    /// Creates a matcher that does not match across blanks. It is for phrases of a single word, which other languages
    /// would otherwise spell by chance: the Slovak `umrel*` in `um relatório`.
    pub(super) fn of_whole_words(text: &'a Letters, has_blanks: bool) -> Self {
        Self {
            gap_max: if has_blanks { Gap::None } else { Gap::Word },
            ..Self::new(text, has_blanks)
        }
    }

    /// Sets whether doubled letters are significant, as in a language in which "of" is not "off", and "nose" is not
    /// "noose".
    pub(super) fn counting_doubles(mut self, counts_doubles: bool) -> Self {
        self.counts_doubles = counts_doubles;
        self
    }

    /// True if a phrase can begin at `at`.
    pub(super) fn is_word_border(&self, at: usize) -> bool {
        !self.has_blanks || self.text.gap(at) > Gap::None
    }

    /// Appends the sorted positions at which a match of `pieces` can end; none if they do not match. The end of `ends`
    /// also serves as scratch space, so that trying an alternative allocates nothing.
    fn ends_of_sequence(
        &self,
        pieces: &[PhrasePiece],
        from: PhrasePosition,
        ends: &mut Vec<PhrasePosition>,
    ) {
        let start = ends.len();
        ends.push(from);
        for piece in pieces {
            // Replace the positions reached so far by those that this piece leads to from them.
            let reached = start..ends.len();
            for index in reached.clone() {
                self.ends_of_piece(piece, ends[index], ends);
            }
            ends.drain(reached);
            if ends.len() == start {
                return;
            }
            sort_and_dedup_from(ends, start);
        }
    }

    fn ends_of_piece(
        &self,
        piece: &PhrasePiece,
        from: PhrasePosition,
        next: &mut Vec<PhrasePosition>,
    ) {
        match piece {
            PhrasePiece::Word(word) => next.extend(self.end_of_word(word, from)),
            PhrasePiece::Misspelt(word) => {
                next.extend(self.end_of_word(word, from));
                next.extend(self.end_of_misspelt(word, from));
            }
            PhrasePiece::OneOf(choice) => self.ends_of_choice(choice, from, next),
            PhrasePiece::Named(choice) => self.ends_of_named(choice, from, next),
            PhrasePiece::AnyEnding if self.is_word_border(from.at) => next.push(from),
            PhrasePiece::AnyEnding => {
                next.push(PhrasePosition::after_match(self.text.word_end(from.at)))
            }
            PhrasePiece::AnyWords => self.ends_of_any_words(from, next),
            PhrasePiece::Border if self.text.gap(from.at) >= Gap::Pause => next.push(from),
            PhrasePiece::Border => {}
        }
    }

    fn ends_of_choice(
        &self,
        choice: &[Alternative],
        from: PhrasePosition,
        next: &mut Vec<PhrasePosition>,
    ) {
        for alternative in choice {
            if alternative
                .first
                .is_none_or(|letter| self.may_begin(letter, from.at))
            {
                self.ends_of_sequence(&alternative.pieces, from, next);
            }
        }
    }

    fn ends_of_named(&self, choice: &Choice, from: PhrasePosition, next: &mut Vec<PhrasePosition>) {
        let key = (choice.as_ptr(), from);
        if let Some(cached_ends) = self.match_cache.borrow().get(&key) {
            return next.extend_from_slice(cached_ends);
        }
        let start = next.len();
        self.ends_of_choice(choice, from, next);
        sort_and_dedup_from(next, start);
        self.match_cache
            .borrow_mut()
            .insert(key, next[start..].to_vec());
    }

    /// A quick check of whether a word with this first letter could start at `at`, or at one of the neighbouring
    /// positions that [`Self::end_of_word`] tries.
    fn may_begin(&self, letter: char, at: usize) -> bool {
        self.has_letter(letter, at)
            || (self.is_joined(at) && self.has_letter(letter, at - 1))
            || (self.text.gap(at + 1) == Gap::Word && self.has_letter(letter, at + 1))
    }

    fn has_letter(&self, letter: char, at: usize) -> bool {
        self.text
            .letters
            .get(at)
            .is_some_and(|typed| typed.is(letter))
    }

    /// Returns true if the letter at `at` follows the previous one without a gap. When `want to` is written as one
    /// word, one `t` is dropped as a doubled letter.
    fn is_joined(&self, at: usize) -> bool {
        at > 0 && self.text.gap(at) == Gap::None
    }

    /// True at the second `l` of `k i l l`.
    fn is_spelt_double(&self, from: PhrasePosition) -> bool {
        if from.is_first {
            return false;
        }
        let Some(before) = from.at.checked_sub(1) else {
            return false;
        };
        self.stands_alone(before)
            && self.stands_alone(from.at)
            && self.base_letter(before) == self.base_letter(from.at)
    }

    fn stands_alone(&self, at: usize) -> bool {
        self.text.gap(at) == Gap::Word && self.text.gap(at + 1) > Gap::None
    }

    fn base_letter(&self, at: usize) -> Option<char> {
        self.text.letters.get(at).map(|letter| letter.base)
    }

    /// Returns true if a match may continue at `from`. A phrase never crosses the end of a sentence.
    fn can_continue(&self, from: PhrasePosition) -> bool {
        from.is_first || self.text.gap(from.at) < Gap::Sentence
    }

    fn end_of_word(&self, word: &[Letter], from: PhrasePosition) -> Option<PhrasePosition> {
        if !self.can_continue(from) {
            return None;
        }
        // The word may share its first letter with the word before it, or follow a doubled letter that is spelt out.
        let joined = self.is_joined(from.at).then(|| from.at - 1);
        let spelt = self.is_spelt_double(from).then_some(from.at + 1);
        [Some(from.at), joined, spelt]
            .into_iter()
            .flatten()
            .find_map(|at| self.word_at(word, at))
    }

    /// Matches `word` at `at` and returns where it ends; the text may have spaces inside the word.
    fn word_at(&self, word: &[Letter], at: usize) -> Option<PhrasePosition> {
        let end = at + word.len();
        let letters = self.text.letters.get(at..end)?;
        let is_same = letters
            .iter()
            .zip(word)
            .all(|(typed, meant)| typed.may_be(*meant));
        let is_one_word = is_same && (at + 1..end).all(|at| self.text.gap(at) <= self.gap_max);
        (is_one_word && self.has_doubles_of(word, at)).then(|| PhrasePosition::after_match(end))
    }

    /// True if the text at `at` has the same doubled letters as `word`, where those matter. The first letter is not
    /// compared, since it may be joined to the previous word, and neither is a letter that is spelt out on its own.
    fn has_doubles_of(&self, word: &[Letter], at: usize) -> bool {
        !self.counts_doubles
            || word.len() > SHORT_WORD_LETTERS_MAX
            || (1..word.len()).all(|index| {
                let is_last = index + 1 == word.len();
                self.text.gap(at + index) > Gap::None
                    || self.text.letters[at + index].is_doubled_like(word[index], is_last)
            })
    }

    /// Matches a whole word of the text that is `word` with one typo; the first letter must be right.
    fn end_of_misspelt(&self, word: &[Letter], from: PhrasePosition) -> Option<PhrasePosition> {
        let is_word = from.at < self.text.len() && self.is_word_border(from.at);
        if !is_word || !self.can_continue(from) {
            return None;
        }
        let end = self.text.word_end(from.at);
        let typed = self.text.letters.get(from.at..end)?;
        is_typo(typed, word).then(|| PhrasePosition::after_match(end))
    }

    fn ends_of_any_words(&self, from: PhrasePosition, next: &mut Vec<PhrasePosition>) {
        if !self.is_word_border(from.at) {
            return;
        }
        next.push(from);

        let skipped_max = if self.has_blanks {
            WORDS_BETWEEN_MAX
        } else {
            LETTERS_BETWEEN_MAX
        };
        let mut end = from.at;
        for _ in 0..skipped_max {
            if end >= self.text.len() || !self.can_continue(PhrasePosition { at: end, ..from }) {
                return;
            }
            end = if self.has_blanks {
                self.text.word_end(end)
            } else {
                end + 1
            };
            next.push(PhrasePosition::after_match(end));
        }
    }
}

fn sort_and_dedup_from(positions: &mut Vec<PhrasePosition>, start: usize) {
    if positions.len() > start + 1 {
        let mut tail = positions.split_off(start);
        tail.sort_unstable();
        tail.dedup();
        positions.extend(tail);
    }
}

/// True if one letter is wrong, missing or extra, or two are swapped.
fn is_typo(typed: &[Letter], meant: &[Letter]) -> bool {
    let common_prefix = typed
        .iter()
        .zip(meant)
        .take_while(|(typed, meant)| typed.may_be(**meant))
        .count();
    // The first letter must be right.
    if common_prefix == 0 {
        return false;
    }

    let typed = &typed[common_prefix..];
    let meant = &meant[common_prefix..];
    let swapped = match (typed, meant) {
        ([a, b, ..], [c, d, ..]) => a.may_be(*d) && b.may_be(*c),
        _ => false,
    };

    // In this order: a wrong letter, an extra one, a missing one, and two that are swapped.
    is_same_rest(typed.get(1..), meant.get(1..))
        || is_same_rest(typed.get(1..), Some(meant))
        || is_same_rest(Some(typed), meant.get(1..))
        || (swapped && is_same_rest(typed.get(2..), meant.get(2..)))
}

/// True if both words have such a rest, and its letters agree.
fn is_same_rest(typed: Option<&[Letter]>, meant: Option<&[Letter]>) -> bool {
    let (Some(typed), Some(meant)) = (typed, meant) else {
        return false;
    };
    typed.len() == meant.len()
        && typed
            .iter()
            .zip(meant)
            .all(|(typed, meant)| typed.may_be(*meant))
}
