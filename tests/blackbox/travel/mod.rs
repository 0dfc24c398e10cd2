//! Characters who move between places.

pub(crate) mod journeys;
