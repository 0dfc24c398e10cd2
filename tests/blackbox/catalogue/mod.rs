//! Characters that people add to a running world, and their cards.

mod card_play;
mod collection;
mod newcomers;
mod own_cards;
