//! What characters say among themselves, and what they know of it.

mod first;
mod friends;
mod grudges;
mod knows;
mod plays;
mod search;
