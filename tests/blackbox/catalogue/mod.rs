//! Characters that people add to a running world, and their cards.

mod card_play;
mod collection;
mod homes;
mod newcomers;
mod on_show;
mod own_cards;
