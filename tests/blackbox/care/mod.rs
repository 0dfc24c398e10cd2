//! How a person in pain is answered and helped.

pub(crate) mod alarms;
mod emergencies;
mod fiction;
pub(crate) mod gentle_answers;
mod stretches;
