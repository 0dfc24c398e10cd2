//! Detects whom a line addresses from its words alone, in any language that sets names off by punctuation.

mod everyone;
mod plain_words;

use everyone::ToEveryone;
use parlor_model::room::{Room, RoomMember, SeatNumber};
use parlor_model::words::{self, Word, is_filler};
use plain_words::Namesake;

/// Characters that end a clause.
const PUNCTUATION: [char; 21] = [
    ',', '.', '!', '?', ':', ';', '\n', '—', '…', '¿', '¡', '，', '。', '！', '？', '、', '：',
    '،', '؟', '।', '；',
];
/// Maximum letters next to each name in a clause that only calls someone: "hey", "and", "thanks", "さん".
const BESIDE_CHARS_MAX: usize = 7;

/// The members that a line names, in order of appearance.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Addressing {
    /// Addressed directly: "Ross, ..", "@ross", ".., Ross?".
    pub(super) called: Vec<SeatNumber>,
    /// Named in any way.
    pub(super) named: Vec<SeatNumber>,
    everyone: Option<ToEveryone>,
}

/// A name in a clause: the member's seat, and the start and end byte offsets.
type Mention = (SeatNumber, usize, usize);

/// A member's name as it is looked for.
struct SeatName {
    seat: SeatNumber,
    words: Vec<String>,
    has_capital: bool,
}

impl SeatName {
    fn of(member: &RoomMember) -> Self {
        Self {
            seat: member.seat,
            words: words::query(&member.name),
            has_capital: member.name.contains(char::is_uppercase),
        }
    }

    fn has(&self, word: &str) -> bool {
        self.words.iter().any(|part| part == word)
    }
}

impl Addressing {
    pub(super) fn of(room: &Room, text: &str, speaker: SeatNumber) -> Self {
        let names: Vec<_> = room.seated().map(SeatName::of).collect();
        let has_capitals = text.contains(char::is_uppercase);
        let mut found = Self::default();
        for punctuated in text.split_inclusive(PUNCTUATION) {
            let clause = punctuated.trim_end_matches(PUNCTUATION);
            let said = words::words(clause);
            let is_name = |word: &str| names.iter().any(|name| name.has(word));
            let everyone = ToEveryone::of(clause, &said, is_question(punctuated), is_name);
            found.everyone = found.everyone.max(everyone);
            let mentions = mentions(&names, &name_words(&names, clause, &said, has_capitals));
            let only_calls = only_calls(clause, &mentions);
            for (seat, start, _) in mentions.into_iter().filter(|(seat, ..)| *seat != speaker) {
                if (only_calls || clause[..start].ends_with('@')) && !found.called.contains(&seat) {
                    found.called.push(seat);
                }
                if !found.named.contains(&seat) {
                    found.named.push(seat);
                }
            }
        }
        found
    }

    pub(super) fn to_everyone() -> Self {
        Self {
            everyone: Some(ToEveryone::Called),
            ..Self::default()
        }
    }

    /// A person's addressees: those called directly, or else the first named character who is at the table, or else
    /// everyone, if they are asked.
    pub(super) fn of_person(self, room: &Room, person: SeatNumber) -> Vec<SeatNumber> {
        let mut addressed = self.called;
        if addressed.is_empty() && self.everyone != Some(ToEveryone::Called) {
            let can_answer = |member: &RoomMember| member.is_present() && !member.is_person();
            let mut named = self.named.into_iter();
            addressed.extend(named.find(|seat| room.member(*seat).is_some_and(can_answer)));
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

pub(super) fn is_question(text: &str) -> bool {
    text.trim_end_matches(|c: char| c.is_whitespace() || "\"”»*)!".contains(c))
        .ends_with(['?', '？', '؟'])
}

/// The words of a clause that are parts of names, and meant as such.
fn name_words<'a>(
    names: &[SeatName],
    clause: &str,
    said: &'a [Word],
    has_capitals: bool,
) -> Vec<&'a Word> {
    let is_name = |word: &str| names.iter().any(|name| name.has(word));
    let is_meant = |at: usize, name: &SeatName| {
        let namesake = Namesake {
            clause,
            before: &said[..at],
            word: &said[at],
            next: said.get(at + 1),
            expects_capital: has_capitals && name.has_capital,
        };
        // Two words of one name in a row are no accident.
        let mut beside = namesake.before.last().into_iter().chain(namesake.next);
        beside.any(|word| word.text != said[at].text && name.has(&word.text))
            || !namesake.is_plain(is_name)
    };
    let meant = said.iter().enumerate().filter(|(at, word)| {
        let mut bearers = names.iter().filter(|name| name.has(&word.text));
        bearers.any(|name| is_meant(*at, name))
    });
    meant.map(|(_, word)| word).collect()
}

/// The members whom these words name, by all the words of their name or by one that no other name has.
fn mentions(names: &[SeatName], said: &[&Word]) -> Vec<Mention> {
    let mut found = Vec::new();
    for SeatName {
        seat, words: name, ..
    } in names
    {
        let parts: Vec<_> = name
            .iter()
            .filter_map(|part| said.iter().find(|word| word.text == *part))
            .collect();
        let is_own = |part: &str| {
            let mut others = names.iter().filter(|other| other.seat != *seat);
            // "Will" names Will Turner, but "The" does not name The Doctor.
            let is_distinctive = (!is_filler(part) || plain_words::is_also_name(part))
                && part.chars().count() > 1
                && !part.chars().all(char::is_numeric);
            is_distinctive && others.all(|other| !other.has(part))
        };
        if parts.len() == name.len() || parts.iter().any(|word| is_own(&word.text)) {
            let start = parts.iter().map(|word| word.start).min();
            let end = parts.iter().map(|word| word.end).max();
            found.extend(start.zip(end).map(|(start, end)| (*seat, start, end)));
        }
    }
    // "Biscuit 2" does not name "Biscuit".
    let all = found.clone();
    found.retain(|(_, start, end)| {
        !all.iter()
            .any(|(_, from, to)| from <= start && end <= to && to - from > end - start)
    });
    found.sort_by_key(|(_, start, _)| *start);
    found
}

/// True if a clause consists of names, each with at most one short word before it.
fn only_calls(clause: &str, mentions: &[Mention]) -> bool {
    let mut from = 0;
    for (_, start, end) in mentions {
        let before = clause.get(from..*start).unwrap_or_default().trim();
        // A script without spaces says more in fewer letters.
        let weights = before.chars().map(|c| (c.len_utf8() - 1).max(1));
        if before.contains(' ') || weights.sum::<usize>() > BESIDE_CHARS_MAX {
            return false;
        }
        from = from.max(*end);
    }
    let after = clause[from..].trim_end();
    // A suffix such as "さん" counts as part of the name.
    !after.contains(' ') && after.chars().filter(|c| c.is_alphabetic()).count() <= 2
}
