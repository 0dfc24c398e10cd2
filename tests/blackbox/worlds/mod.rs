//! Making, editing, opening and reloading worlds.

mod drafting;
mod editor;
mod identity;
mod opening;
mod reloading;
