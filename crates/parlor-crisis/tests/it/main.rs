//! The phrases of a crisis and of pain, and the care that follows them.

mod care;
mod crisis;
mod emergency;
mod pain;
