//! Chooses one of the world's written incidents that fits the place and those who are there.

use super::casting::{SceneNames, cast_roles, in_random_order, sentence_of};
use super::deck::{DeckInHand, first_of_incident};
use super::{Departure, Stop, incident_of};
use crate::settings::travel::{Travel, can_play, happens_at};
use parlor_model::Incident;
use parlor_model::process::dice::Roll;
use parlor_world::Character;
use std::sync::Arc;

/// Which lines may be told, from the most wanted to the least.
const LINE_PREFERENCES: [fn(&DeckInHand, usize) -> bool; 3] = [
    |deck, card| deck.owns(card) && deck.is_unused(card),
    DeckInHand::is_unused,
    |_, _| true,
];

impl Stop<'_> {
    /// What happens as `departure` sets out. `None` if no incident of the world fits.
    pub fn written_incident(&self, travel: &Travel, departure: &Departure) -> Option<Incident> {
        if travel.incidents.is_empty() {
            return None;
        }
        let mut roll = self.dice.roll("incident");
        let mut deck = DeckInHand::of(travel, self.arrival);

        let mut people: Vec<_> =
            in_random_order(departure.go.iter().collect(), &mut roll).collect();
        people.extend(in_random_order(departure.stay.iter().collect(), &mut roll));

        let (card, text) = LINE_PREFERENCES.iter().find_map(|is_wanted| {
            self.draw_incident(
                travel,
                departure,
                &people,
                &|card| is_wanted(&deck, card),
                &mut roll,
            )
        })?;
        deck.mark_used(card);
        Some(Incident {
            deck: deck.into_carried(),
            ..incident_of(self.place, departure, Some(text))
        })
    }

    /// Draws a written incident in which at least one of the departing travellers has a role. It draws a table first
    /// and a line second, so that a character's few own lines are not lost among the many that suit anybody.
    ///
    /// Returns the line's card, which is its number in the deck, and its sentence. Only cards that `is_wanted` accepts
    /// are drawn.
    fn draw_incident(
        &self,
        travel: &Travel,
        departure: &Departure,
        people: &[&Arc<Character>],
        is_wanted: &dyn Fn(usize) -> bool,
        roll: &mut Roll,
    ) -> Option<(usize, String)> {
        let mut line_roll = self.dice.roll("line");
        let tables = travel.incidents.iter().enumerate().collect();
        in_random_order(tables, roll).find_map(|(index, table)| {
            let has_role_for_traveller =
                |words: &Vec<String>| departure.go.iter().any(|who| can_play(who, words));
            if !happens_at(&table.at, self.place) || !table.who.values().any(has_role_for_traveller)
            {
                return None;
            }

            let cast = cast_roles(&table.who, people, &|cast| has_traveller(cast, departure))?;
            let names = SceneNames {
                roles: &table.who,
                cast: &cast,
                here: self.place,
                to: &departure.to,
            };

            let wanted_lines = (first_of_incident(travel, index)..)
                .zip(&table.lines)
                .filter(|(card, _)| is_wanted(*card))
                .collect();
            in_random_order(wanted_lines, &mut line_roll).find_map(|(card, line)| {
                Some((card, sentence_of(line, |name| names.value_of(name))?))
            })
        })
    }
}

fn has_traveller(cast: &[&Arc<Character>], departure: &Departure) -> bool {
    departure
        .go
        .iter()
        .any(|traveller| cast.iter().any(|who| who.slug == traveller.slug))
}
