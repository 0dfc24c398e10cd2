//! The commands and figures of the manual and its lessons.

mod code_blocks;
mod headlines;
mod teaching;
mod world_pages;
