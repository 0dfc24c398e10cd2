//! Texts that are the same on every bus.

use parlor_ports::PortError;

/// Byte limit for a dead letter's body in a listing.
const BODY_BYTES_MAX: usize = 2_000;

/// The start of a dead letter's body, as a listing shows it.
pub(crate) fn listed_body(body: &[u8]) -> String {
    let mut text = String::from_utf8_lossy(body).into_owned();
    text.truncate(text.floor_char_boundary(BODY_BYTES_MAX));
    text
}

pub(crate) fn undeclared(inbox: &str) -> PortError {
    let remedy = "no topology declares it: declare its world first";
    PortError::terminal(&format!("unknown inbox '{inbox}'"), remedy)
}

/// The error for sending to a missing inbox that only its consumer may create.
#[cfg(any(feature = "amqp", feature = "kafka"))]
pub(crate) fn absent(inbox: &str) -> PortError {
    let why = "its consumer has left, or has not created it yet";
    PortError::terminal(&format!("inbox '{inbox}' does not exist"), why)
}

pub(crate) fn closed(bus: &str) -> PortError {
    PortError::terminal(bus, "it is closed: this process is shutting down")
}
