//! Keeps written lines from repeating, without anything that groups would have to share.
//!
//! A world's lines and things are numbered like a deck of cards, which is dealt among the groups. Each group carries
//! the set of cards that it has used ([`GroupDeck`]), and forgets it once it could have used most of its share.

use crate::settings::travel::Travel;
use parlor_model::Move;
use parlor_model::conversations::travel::GroupDeck;

/// With more groups than this, a share is too small to be of use, so lines are drawn at random and moves carry no deck.
const SHARES_MAX: u32 = 8;
/// The set of used cards is written in hexadecimal digits.
const CARDS_PER_DIGIT: usize = 4;

/// The deck of a group at one arrival. It holds `None` if moves carry no deck, and every card then counts as owned and
/// unused.
pub(super) struct DeckInHand(Option<GroupDeck>);

/// The deck with which the `share`-th of `shares` groups starts.
pub(super) fn initial_deck(travel: &Travel, share: u32, shares: u32) -> Option<GroupDeck> {
    let has_lines = !(travel.incidents.is_empty() && travel.storylines.is_empty());
    (has_lines && travel.groups <= SHARES_MAX).then(|| GroupDeck {
        share,
        shares,
        ..GroupDeck::default()
    })
}

/// The number of the first card of an incident's table. Its lines follow in order.
pub(super) fn first_of_incident(travel: &Travel, index: usize) -> usize {
    travel
        .incidents
        .iter()
        .take(index)
        .map(|table| table.lines.len())
        .sum()
}

/// The number of the first card of a storyline. Its things come first, and then the lines of its scenes.
pub(super) fn first_of_storyline(travel: &Travel, index: usize) -> usize {
    let earlier = travel.storylines.iter().take(index);
    let things: usize = earlier.clone().map(|table| table.things.len()).sum();
    let lines: usize = earlier
        .flat_map(|table| &table.scenes)
        .map(|scene| scene.lines.len())
        .sum();
    // The cards of all the incidents come before those of the storylines.
    first_of_incident(travel, usize::MAX) + things + lines
}

impl DeckInHand {
    pub(super) fn of(travel: &Travel, arrival: &Move) -> Self {
        // A group that set out before its world had any lines takes the whole deck.
        let carried = arrival.incident.deck.clone();
        let Some(mut deck) = carried.or_else(|| initial_deck(travel, 0, 1)) else {
            return Self(None);
        };

        // Many lines wait for a character or a place that doesn't come, so a share is never used up entirely. The used
        // cards are therefore forgotten after half as many moves as the share has cards.
        let card_count = first_of_storyline(travel, usize::MAX);
        let share = card_count / deck.shares.max(1) as usize;
        if arrival.hop.saturating_sub(deck.since) as usize >= share.div_ceil(2) {
            deck.since = arrival.hop;
            deck.used.clear();
        }
        Self(Some(deck))
    }

    /// True if the card, or the storyline with this index, was dealt to this group.
    pub(super) fn owns(&self, number: usize) -> bool {
        self.0
            .as_ref()
            .is_none_or(|deck| number % deck.shares.max(1) as usize == deck.share as usize)
    }

    pub(super) fn is_unused(&self, card: usize) -> bool {
        self.0
            .as_ref()
            .is_none_or(|deck| digit_of(&deck.used, card / CARDS_PER_DIGIT) & bit_of(card) == 0)
    }

    pub(super) fn mark_used(&mut self, card: usize) {
        let Some(deck) = &mut self.0 else { return };
        let card_digit = card / CARDS_PER_DIGIT;
        deck.used = (0..deck.used.len().max(card_digit + 1))
            .map(|index| {
                let mut digit = digit_of(&deck.used, index);
                if index == card_digit {
                    digit |= bit_of(card);
                }
                char::from_digit(digit, 16).unwrap_or('0')
            })
            .collect();
    }

    pub(super) fn into_carried(self) -> Option<GroupDeck> {
        self.0
    }
}

/// The value of one hexadecimal digit of the set of used cards. Digits beyond its end are zero.
fn digit_of(used: &str, index: usize) -> u32 {
    used.as_bytes()
        .get(index)
        .and_then(|byte| char::from(*byte).to_digit(16))
        .unwrap_or(0)
}

fn bit_of(card: usize) -> u32 {
    1 << (card % CARDS_PER_DIGIT)
}
