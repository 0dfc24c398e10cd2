//! What characters remember of people.

mod across_talks;
mod meaning;
mod notebook;
mod privacy;
mod recallable_lines;
