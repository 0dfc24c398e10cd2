//! Detects whom a line addresses from its words alone, in any language that sets names off by punctuation.

use parlor_model::room::{Room, RoomMember, SeatNumber};
use parlor_model::words::{self, is_filler};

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
}

/// A name in a clause: the member's seat, and the start and end byte offsets.
type Mention = (SeatNumber, usize, usize);

impl Addressing {
    pub(super) fn of(room: &Room, text: &str, speaker: SeatNumber) -> Self {
        let names: Vec<_> = room
            .seated()
            .map(|member| (member.seat, words::query(&member.name)))
            .collect();
        let mut found = Self::default();
        for clause in text.split(PUNCTUATION) {
            let mentions = mentions(&names, clause);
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

    /// A person's addressees: those called directly, or else the first named character who is at the table.
    pub(super) fn of_person(self, room: &Room) -> Vec<SeatNumber> {
        if !self.called.is_empty() {
            return self.called;
        }
        let can_answer = |member: &RoomMember| member.is_present() && !member.is_person();
        let mut named = self.named.into_iter();
        Vec::from_iter(named.find(|seat| room.member(*seat).is_some_and(can_answer)))
    }
}

pub(super) fn is_question(text: &str) -> bool {
    text.trim_end_matches(|c: char| c.is_whitespace() || "\"”»*)!".contains(c))
        .ends_with(['?', '？', '؟'])
}

/// The members named in a clause, by all the words of their name or by one that no other name has.
fn mentions(names: &[(SeatNumber, Vec<String>)], clause: &str) -> Vec<Mention> {
    let said = words::words(clause);
    let mut found = Vec::new();
    for (seat, name) in names {
        let parts: Vec<_> = name
            .iter()
            .filter_map(|part| said.iter().find(|word| word.text == *part))
            .collect();
        let is_own = |part: &str| {
            let mut others = names.iter().filter(|(other, _)| other != seat);
            let is_distinctive =
                !is_filler(part) && part.chars().count() > 1 && !part.chars().all(char::is_numeric);
            is_distinctive && others.all(|(_, name)| name.iter().all(|word| word != part))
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
