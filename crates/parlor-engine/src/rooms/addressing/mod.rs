//! Detects whom a line addresses from its words alone, in any language that sets names off by punctuation.

mod everyone;
mod name_use;
mod plain_words;

use everyone::ToEveryone;
use name_use::{NameUse, dismisses, is_request};
use parlor_model::talks::talk::{SeatNumber, Talk, TalkMember};
use parlor_model::text::words::{
    self, QUESTION_MARKS, TextTokenKind, Word, ends_sentence_or_row, is_filler,
};
use plain_words::{Namesake, only_greets};

/// The members that a line names, in order of appearance.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Addressing {
    /// Addressed directly: "Ross, ..", "@ross", ".., Ross?".
    pub(super) called: Vec<SeatNumber>,
    /// Named in any way.
    pub(super) named: Vec<SeatNumber>,
    everyone: Option<ToEveryone>,
    sentences: Vec<AddressedSentence>,
}

/// What one sentence of a line shows about whom it addresses.
#[derive(Debug, Default, PartialEq, Eq)]
struct AddressedSentence {
    names: Vec<(SeatNumber, NameUse)>,
    is_question: bool,
    is_request: bool,
    /// False if it only greets, thanks or calls somebody.
    has_content: bool,
    /// False if it consists of names.
    has_other_words: bool,
    /// Those whom it tells not to answer.
    dismissed: Vec<SeatNumber>,
}

impl AddressedSentence {
    /// The members whose names have this use or a stronger one.
    fn seats(&self, weakest_use: NameUse) -> impl DoubleEndedIterator<Item = SeatNumber> {
        self.names
            .iter()
            .filter(move |(seat, name_use)| {
                *name_use >= weakest_use && !self.dismissed.contains(seat)
            })
            .map(|(seat, _)| *seat)
    }
}

/// A member's name in a clause.
#[derive(Clone, Copy)]
struct NameMention {
    seat: SeatNumber,
    /// The byte offsets at which the name begins and ends.
    start: usize,
    end: usize,
}

impl NameMention {
    /// True if `other` covers this mention and is longer.
    fn is_inside(self, other: Self) -> bool {
        other.start <= self.start
            && self.end <= other.end
            && other.end - other.start > self.end - self.start
    }
}

/// A member's name as it is looked for.
struct SeatName {
    seat: SeatNumber,
    words: Vec<String>,
    has_capital: bool,
}

impl SeatName {
    fn of(member: &TalkMember) -> Self {
        Self {
            seat: member.seat,
            words: words::query_terms(&member.name),
            has_capital: member.name.contains(char::is_uppercase),
        }
    }

    fn has(&self, word: &str) -> bool {
        self.words.iter().any(|part| part == word)
    }
}

impl Addressing {
    pub(super) fn of(room: &Talk, text: &str, speaker: SeatNumber) -> Self {
        let names: Vec<_> = room.seated().map(SeatName::of).collect();
        let has_capitals = text.contains(char::is_uppercase);
        let mut addressing = Self::default();
        let sentences = text.split_inclusive(ends_sentence_or_row);
        for sentence in sentences.filter(|text| text.contains(char::is_alphanumeric)) {
            let mut sentence = addressing.read_sentence(&names, sentence, has_capitals);
            sentence.names.retain(|(seat, _)| *seat != speaker);
            for (seat, name_use) in &sentence.names {
                add_once(&mut addressing.named, *seat);
                if *name_use >= NameUse::Called {
                    add_once(&mut addressing.called, *seat);
                }
            }
            addressing.sentences.push(sentence);
        }
        addressing
    }

    /// Analyzes one sentence. If it turns to everyone, that is recorded in `self`. `has_capitals` tells whether the
    /// whole line has any capital letter.
    fn read_sentence(
        &mut self,
        names: &[SeatName],
        text: &str,
        has_capitals: bool,
    ) -> AddressedSentence {
        let is_name = |word: &str| names.iter().any(|name| name.has(word));
        let mut sentence = AddressedSentence {
            is_question: is_question(text),
            ..AddressedSentence::default()
        };

        let mut has_pending_dismissal = false;
        for punctuated in clauses(text) {
            let clause = punctuated.trim_end_matches(ends_clause);
            let clause_words = words::words(clause);
            let everyone = ToEveryone::of(clause, &clause_words, is_question(punctuated), is_name);
            self.everyone = self.everyone.max(everyone);
            sentence.has_content |= !only_greets(&clause_words, is_name);
            sentence.has_other_words |= clause_words.iter().any(|word| !is_name(&word.text));
            sentence.is_request |= is_request(&clause_words);

            let mentions = mentions(
                names,
                &name_words(names, clause, &clause_words, has_capitals),
            );
            sentence
                .names
                .extend(name_uses(clause, &clause_words, &mentions));

            // A dismissal applies to the latest name so far ("Bob, hush"), or else waits for a name ("Hush, Bob").
            has_pending_dismissal |= dismisses(&clause_words, is_name);
            if has_pending_dismissal && let Some((seat, _)) = sentence.names.last() {
                sentence.dismissed.push(*seat);
                has_pending_dismissal = false;
            }
        }
        sentence
    }

    /// The members who are called in order to answer. Among several sentences with a call, these are the last and the
    /// questions: "Thanks, Tony. Ines, you go."
    fn called_to_answer(&self) -> Vec<SeatNumber> {
        let last_call = self.sentences.iter().rposition(|sentence| {
            sentence.has_content && sentence.seats(NameUse::Called).next().is_some()
        });

        let mut seats = Vec::new();
        for (index, sentence) in self.sentences.iter().enumerate() {
            let calls_count = sentence.is_question
                || !sentence.has_other_words
                || last_call.is_none_or(|last| last == index);
            let weakest_use = if calls_count {
                NameUse::Called
            } else {
                NameUse::Tagged
            };
            for seat in sentence.seats(weakest_use) {
                add_once(&mut seats, seat);
            }
        }
        seats
    }

    /// The character whom a line is meant for, if it calls nobody: the one that it turns to, or else the speaker's partner.
    /// A mere mention counts only for somebody who has no partner.
    fn implied(&self, room: &Talk, partner: Option<SeatNumber>) -> Option<SeatNumber> {
        self.latest_first(NameUse::TurnedTo)
            .chain(partner)
            .chain(self.latest_first(NameUse::Mentioned))
            .find(|seat| can_answer(room, *seat))
    }

    /// The members whose names are used in at least this way, from the end of the line to its start.
    fn latest_first(&self, weakest_use: NameUse) -> impl Iterator<Item = SeatNumber> {
        self.sentences
            .iter()
            .flat_map(move |sentence| sentence.seats(weakest_use))
            .rev()
    }

    /// Whom the line's last question is put to: those whom it calls, or else those who were called last before it. The
    /// list is empty if that is nobody. `None` if the line asks nothing.
    pub(super) fn question_addressees(&self) -> Option<Vec<SeatNumber>> {
        let question = self
            .sentences
            .iter()
            .rposition(|sentence| sentence.is_question || sentence.is_request)?;
        let mut calls = self.sentences[..=question]
            .iter()
            .map(|sentence| Vec::from_iter(sentence.seats(NameUse::Called)));
        Some(calls.rfind(|seats| !seats.is_empty()).unwrap_or_default())
    }

    pub(super) fn to_everyone() -> Self {
        Self {
            everyone: Some(ToEveryone::Called),
            ..Self::default()
        }
    }

    /// The addressees of a `person`'s line: those called directly, or else the character who is implied, such as the
    /// `partner` they are talking with. Everyone present is added if the line calls them all, or if it asks them all
    /// and has no other addressee.
    pub(super) fn of_person(
        self,
        room: &Talk,
        person: SeatNumber,
        partner: Option<SeatNumber>,
    ) -> Vec<SeatNumber> {
        let mut addressed = self.called_to_answer();
        if addressed.is_empty() && self.everyone.is_none() {
            addressed.extend(self.implied(room, partner));
        }
        if addressed.is_empty() && self.everyone.is_none() {
            // "Hush, Bob" is still said to Bob.
            addressed = self.called;
        }

        let is_for_all = match self.everyone {
            Some(ToEveryone::Called) => true,
            Some(ToEveryone::Asked) => addressed.is_empty(),
            None => false,
        };
        if is_for_all {
            let mut others: Vec<_> = room.present().map(|member| member.seat).collect();
            others.retain(|seat| *seat != person && !addressed.contains(seat));
            // If not all may answer, those who were left out come first next time.
            others.sort_by_key(|seat| room.state.spoke.get(seat));
            addressed.extend(others);
        }
        addressed
    }
}

/// The character who is named inside a line's actions, if only one is: "*I hand Joren the map.*"
pub(super) fn acted_on(room: &Talk, text: &str, speaker: SeatNumber) -> Option<SeatNumber> {
    // Every second piece lies between a pair of asterisks.
    let actions: Vec<_> = text
        .split('*')
        .skip(1)
        .step_by(2)
        // An asterisk that is followed by a space begins no action.
        .filter(|action| !action.starts_with(char::is_whitespace))
        .collect();
    let mut named = Addressing::of(room, &actions.join("\n"), speaker).named;
    named.retain(|seat| can_answer(room, *seat));
    match named[..] {
        [only] => Some(only),
        _ => None,
    }
}

fn can_answer(room: &Talk, seat: SeatNumber) -> bool {
    room.member(seat)
        .is_some_and(|member| member.is_present() && !member.is_person())
}

pub(super) fn is_question(text: &str) -> bool {
    text.trim_end_matches(|c: char| c.is_whitespace() || "\"”»*)!".contains(c))
        .ends_with(QUESTION_MARKS)
}

fn ends_clause(c: char) -> bool {
    TextTokenKind::of_sign(c).ends_clause() || matches!(c, '—' | '¿' | '¡')
}

/// Splits a sentence at its punctuation, and where speech follows an action: "*nods* Ines, come here."
fn clauses(sentence: &str) -> impl Iterator<Item = &str> {
    sentence
        .split_inclusive(ends_clause)
        .flat_map(|clause| clause.split("* "))
}

fn add_once(seats: &mut Vec<SeatNumber>, seat: SeatNumber) {
    if !seats.contains(&seat) {
        seats.push(seat);
    }
}

/// How each of the clause's mentions uses its name.
fn name_uses(
    clause: &str,
    clause_words: &[Word],
    mentions: &[NameMention],
) -> Vec<(SeatNumber, NameUse)> {
    let only_calls = only_calls(clause, clause_words, mentions);
    mentions
        .iter()
        .map(|&NameMention { seat, start, end }| {
            if clause[..start].ends_with('@') {
                return (seat, NameUse::Tagged);
            }
            if only_calls {
                return (seat, NameUse::Called);
            }
            let before = &clause_words[..clause_words.partition_point(|word| word.start < start)];
            let after = &clause_words[clause_words.partition_point(|word| word.start < end)..];
            (seat, NameUse::between(before, after))
        })
        .collect()
}

/// The words of a clause that are parts of names, and meant as such.
fn name_words<'a>(
    names: &[SeatName],
    clause: &str,
    clause_words: &'a [Word],
    has_capitals: bool,
) -> Vec<&'a Word> {
    clause_words
        .iter()
        .enumerate()
        .filter(|&(index, word)| {
            names
                .iter()
                .filter(|name| name.has(&word.text))
                .any(|name| {
                    let namesake = Namesake {
                        clause,
                        before: &clause_words[..index],
                        word,
                        next: clause_words.get(index + 1),
                        expects_capital: has_capitals && name.has_capital,
                    };
                    is_meant_as_name(&namesake, name, names)
                })
        })
        .map(|(_, word)| word)
        .collect()
}

fn is_meant_as_name(namesake: &Namesake<'_>, name: &SeatName, names: &[SeatName]) -> bool {
    // Two words of one name in a row are no accident.
    let is_beside_another_part = namesake
        .before
        .last()
        .into_iter()
        .chain(namesake.next)
        .any(|word| word.text != namesake.word.text && name.has(&word.text));
    is_beside_another_part || !namesake.is_plain(|word| names.iter().any(|name| name.has(word)))
}

/// The members whom these words name, by all the words of their name or by one that no other name has.
fn mentions(names: &[SeatName], name_words: &[&Word]) -> Vec<NameMention> {
    let mut mentions = Vec::new();
    for name in names {
        let seat = name.seat;
        let parts: Vec<_> = name
            .words
            .iter()
            .filter_map(|part| name_words.iter().find(|word| word.text == *part))
            .collect();
        let is_named = parts.len() == name.words.len()
            || parts.iter().any(|word| identifies(&word.text, seat, names));
        if is_named
            && let Some(start) = parts.iter().map(|word| word.start).min()
            && let Some(end) = parts.iter().map(|word| word.end).max()
        {
            mentions.push(NameMention { seat, start, end });
        }
    }

    // "Biscuit 2" does not name "Biscuit".
    let all_mentions = mentions.clone();
    mentions.retain(|mention| !all_mentions.iter().any(|other| mention.is_inside(*other)));
    mentions.sort_by_key(|mention| mention.start);
    mentions
}

/// True if this part of a member's name is enough to name them. "Will" names Will Turner, but "The" does not name
/// The Doctor.
fn identifies(part: &str, seat: SeatNumber, names: &[SeatName]) -> bool {
    let is_distinctive = (!is_filler(part) || plain_words::is_also_name(part))
        && part.chars().count() > 1
        && !part.chars().all(char::is_numeric);
    is_distinctive
        && names
            .iter()
            .all(|other| other.seat == seat || !other.has(part))
}

/// True if a clause consists of names, with at most a greeting before each.
fn only_calls(clause: &str, clause_words: &[Word], mentions: &[NameMention]) -> bool {
    let mut previous_end = 0;
    for mention in mentions {
        let before =
            &clause_words[..clause_words.partition_point(|word| word.start < mention.start)];
        let since_previous = &before[before.partition_point(|word| word.start < previous_end)..];
        if !only_greets(since_previous, |_| false) {
            return false;
        }
        previous_end = previous_end.max(mention.end);
    }
    let after = clause[previous_end..].trim_end();
    // A suffix such as "さん" counts as part of the name.
    !after.contains(' ') && after.chars().filter(|c| c.is_alphabetic()).count() <= 2
}
