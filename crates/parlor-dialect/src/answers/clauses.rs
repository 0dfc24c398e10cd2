//! Cuts what a person typed into clauses of plainly spelled words.

use super::english::{ClauseKind, ENGLISH, SOMEBODY};
use parlor_model::text::words::{TextToken, TextTokenKind, tokens};
use parlor_model::text::{searchable, tail};

/// How many bytes of a line are read. The end is used, since that is what people expect an answer to.
const READ_BYTES_MAX: usize = 2_000;
pub(super) const QUESTION_WORDS: [&str; 6] = ["what", "where", "who", "how", "why", "when"];
const HELPING_VERBS: [&str; 14] = [
    "am", "is", "are", "was", "do", "does", "did", "have", "can", "could", "should", "would",
    "shall", "must",
];
/// Words after which "I" or a question word goes on with the same clause: "do you know where I live".
const LINKS: [&str; 16] = [
    "that", "if", "because", "think", "say", "said", "know", "remember", "me", "about", "as",
    "like", "than", "city", "town", "country",
];

#[derive(Debug, Clone)]
pub(super) struct TypedWord {
    /// In lower case, as `spellings` writes it.
    pub(super) plain: String,
    pub(super) written: String,
}

impl TypedWord {
    fn plain(word: &str) -> Self {
        Self {
            plain: word.to_owned(),
            written: word.to_owned(),
        }
    }
}

#[derive(Debug, Clone)]
pub(super) struct TypedClause {
    /// The words after its openers.
    pub(super) words: Vec<TypedWord>,
    /// Those words as patterns see them.
    pub(super) text: String,
    /// Its openers and greetings: "oh hi".
    pub(super) openers: Vec<String>,
    /// True if the line has greeted up to here.
    pub(super) follows_greeting: bool,
    pub(super) kind: ClauseKind,
    /// The first other character that the clause names.
    pub(super) other: Option<String>,
}

/// The names that a line may contain.
pub(super) struct NamesAround<'a> {
    /// The name of the character who is spoken to.
    pub(super) own: &'a str,
    /// The name of another character, given a word of it.
    pub(super) other: &'a dyn Fn(&str) -> Option<String>,
}

/// Cuts a line into clauses, without fillers and without the name of the character who is addressed.
pub(super) fn clauses(line: &str, names: &NamesAround<'_>) -> Vec<TypedClause> {
    let addressee_words = words_of(names.own);
    let line = tail(line, READ_BYTES_MAX);
    let all_tokens: Vec<_> = tokens(line).collect();
    let parts: Vec<_> = all_tokens
        .split_inclusive(|token| token.kind.ends_clause())
        .map(|part| (typed_words(line, part), ends_with_question_mark(part)))
        .collect();

    // In "Oh, really?" the filler is all that is said.
    let content_words = parts
        .iter()
        .flat_map(|(words, _)| words)
        .filter(|word| !is_filler(word));
    let is_all_filler = without_address(content_words.cloned().collect(), &addressee_words)
        .iter()
        .all(is_opener);

    let mut clauses = Vec::new();
    for (mut words, is_asked) in parts {
        words.retain(|word| is_all_filler || !is_filler(word));
        let words = without_address(words, &addressee_words);
        if words.is_empty() {
            // The question mark after a name belongs to the clause before it: "You like jazz, Ross?"
            if is_asked && let Some(TypedClause { kind, .. }) = clauses.last_mut() {
                *kind = ClauseKind::Asked;
            }
            continue;
        }
        let pieces = split_unpunctuated(words);
        let last = pieces.len() - 1;
        for (index, words) in pieces.into_iter().enumerate() {
            clauses.push(build_clause(words, index == last && is_asked, names));
        }
    }

    mark_after_greeting(&mut clauses);
    clauses
}

/// Marks the first clause that opens with a greeting, and every clause after it.
fn mark_after_greeting(clauses: &mut [TypedClause]) {
    let mut has_greeted = false;
    for clause in clauses {
        has_greeted |= clause
            .openers
            .iter()
            .any(|word| ENGLISH.greetings.contains(word));
        clause.follows_greeting = has_greeted;
    }
}

fn ends_with_question_mark(part: &[TextToken<'_>]) -> bool {
    part.last()
        .is_some_and(|token| token.kind == TextTokenKind::QuestionMark)
}

fn is_filler(word: &TypedWord) -> bool {
    ENGLISH.fillers.contains(&word.plain)
}

/// The words of `text`, without fillers.
pub(super) fn words_of(text: &str) -> Vec<TypedWord> {
    let mut words = typed_words(text, &Vec::from_iter(tokens(text)));
    words.retain(|word| !is_filler(word));
    words
}

/// Tokens that touch each other are one word here, because a name is repeated as it was written: "Jean-Luc", "R&B".
fn typed_words(line: &str, tokens: &[TextToken<'_>]) -> Vec<TypedWord> {
    let mut words = Vec::new();
    for touching in tokens.chunk_by(|one, next| one.end() == next.start && one.text != "\n") {
        let mut spoken = touching
            .iter()
            .filter(|token| token.kind.is_word() || token.text == "&");
        let Some(first) = spoken.next() else { continue };
        let written = &line[first.start..spoken.next_back().unwrap_or(first).end()];

        let lower = searchable(written);
        let plain = lower.replace('\'', "");
        let spellings = &ENGLISH.spellings;
        if let Some(spelled) = spellings.get(&lower).or_else(|| spellings.get(&plain)) {
            words.extend(spelled.split(' ').map(TypedWord::plain));
        } else if !plain.is_empty() {
            let plain = ENGLISH
                .corrected_spelling(&plain)
                .unwrap_or(&plain)
                .to_owned();
            let written = written.to_owned();
            words.push(TypedWord { plain, written });
        }
    }
    words
}

pub(super) fn text_of(words: &[TypedWord]) -> String {
    let plain: Vec<_> = words.iter().map(|word| word.plain.as_str()).collect();
    plain.join(" ")
}

/// Leaves out the name of whoever is addressed, unless the person says that it is theirs, too.
fn without_address(words: Vec<TypedWord>, addressee_words: &[TypedWord]) -> Vec<TypedWord> {
    let mut kept: Vec<TypedWord> = Vec::with_capacity(words.len());
    for word in words {
        let introduces_name = matches!(kept.last().map(|last| &*last.plain), Some("is" | "am"));
        if introduces_name || !addressee_words.iter().any(|part| part.plain == word.plain) {
            kept.push(word);
        }
    }
    kept
}

/// Splits where a new clause begins without punctuation: "i am nora whats yours".
fn split_unpunctuated(words: Vec<TypedWord>) -> Vec<Vec<TypedWord>> {
    let mut pieces = Vec::new();
    let mut piece: Vec<TypedWord> = Vec::new();
    for (at, word) in words.iter().enumerate() {
        let before = piece.last().map_or("", |word| word.plain.as_str());
        let this = word.plain.as_str();
        let next = words.get(at + 1).map_or("", |word| word.plain.as_str());
        let is_linked = can_begin_question(before) || LINKS.contains(&before);
        // "I am Nora from Lisbon" is read as "I am Nora" and "I am from Lisbon".
        let is_origin = this == "from" && is_introduction(&piece);
        let begins_clause = match this {
            "and" | "but" => {
                can_begin_question(next)
                    || matches!(next, "i" | "my" | "we")
                    || (matches!(next, "you" | "yours") && at + 2 == words.len())
            }
            _ if matches!(before, "and" | "but") || is_linked => false,
            "i" => true,
            "my" => matches!(next, "name" | "names"),
            "do" | "are" => {
                next == "you" && !piece.iter().any(|word| can_begin_question(&word.plain))
            }
            _ => {
                QUESTION_WORDS.contains(&this)
                    && (HELPING_VERBS.contains(&next) || matches!(next, "about" | "old"))
            }
        };

        if (begins_clause || is_origin) && !piece.is_empty() {
            pieces.push(std::mem::take(&mut piece));
        }
        if is_origin {
            piece.extend(["i", "am"].map(TypedWord::plain));
        }
        piece.push(word.clone());
    }

    pieces.push(piece);
    pieces
}

fn can_begin_question(word: &str) -> bool {
    QUESTION_WORDS.contains(&word) || HELPING_VERBS.contains(&word)
}

/// True for "I am Nora" and "my name is Nora".
fn is_introduction(words: &[TypedWord]) -> bool {
    words.split_last().is_some_and(|(name, start)| {
        matches!(text_of(start).as_str(), "i am" | "my name is")
            && !name.plain.ends_with("ing")
            && !ENGLISH.not_names.contains(&name.plain)
    })
}

fn is_opener(word: &TypedWord) -> bool {
    ENGLISH.openers.contains(&word.plain) || ENGLISH.greetings.contains(&word.plain)
}

/// Makes a clause of `words`: splits off its openers, and decides whether it asks or states. In the text that patterns
/// are matched against, the names of other characters are replaced by [`SOMEBODY`].
fn build_clause(
    mut words: Vec<TypedWord>,
    has_question_mark: bool,
    names: &NamesAround<'_>,
) -> TypedClause {
    let opener_count = words.iter().take_while(|word| is_opener(word)).count();
    let openers = words.drain(..opener_count).map(|word| word.plain).collect();
    let mut other = None;
    let mut pattern_words = Vec::with_capacity(words.len());
    for word in &words {
        let name = (names.other)(&word.plain);
        pattern_words.push(if name.is_some() {
            SOMEBODY
        } else {
            &word.plain
        });
        other = other.or(name);
    }
    let text = pattern_words.join(" ");
    let kind = if has_question_mark || ENGLISH.asks.is_match(&text) {
        ClauseKind::Asked
    } else {
        ClauseKind::Stated
    };
    TypedClause {
        words,
        text,
        openers,
        follows_greeting: false,
        kind,
        other,
    }
}
