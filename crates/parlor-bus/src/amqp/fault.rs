//! Turns the client library's errors into readable messages, classified as retryable or terminal.

use lapin::{Error, ErrorKind};
use parlor_ports::PortError;

/// AMQP reply codes.
pub(super) const ACCESS_REFUSED: u16 = 403;
pub(super) const NOT_FOUND: u16 = 404;
pub(super) const PRECONDITION_FAILED: u16 = 406;
const INVALID_PATH: u16 = 402;
const COMMAND_INVALID: u16 = 503;
const NOT_ALLOWED: u16 = 530;
const NOT_IMPLEMENTED: u16 = 540;

/// The reply code, if the error is a refusal by the broker.
pub(super) fn code(error: &Error) -> Option<u16> {
    match error.kind() {
        ErrorKind::ProtocolError(refusal) => Some(refusal.get_id()),
        _ => None,
    }
}

/// The error for a failed connection attempt. `address` contains no password.
pub(super) fn connecting(address: &str, error: &Error) -> PortError {
    let context = format!("can't connect to RabbitMQ at {address}");
    let remedy = match code(error) {
        Some(ACCESS_REFUSED) => "check the user name and the password in the URL",
        Some(INVALID_PATH | NOT_ALLOWED) => {
            "check the virtual host in the URL (%2f is '/') and the user's rights"
        }
        _ => {
            let remedy = "check that it runs and that host and port are right";
            return PortError::retryable(&context, format!("{error}: {remedy}"));
        }
    };
    PortError::terminal(&context, format!("{error}: {remedy}"))
}

/// The error for a failed attempt to start consuming.
pub(super) fn consuming(group: &str, error: &Error) -> PortError {
    let context = format!("can't consume as '{group}'");
    match code(error) {
        // Clears up when the other consumer leaves.
        Some(ACCESS_REFUSED) if error.to_string().contains("exclusive use") => {
            let remedy = "another consumer has it exclusively: stop that consumer";
            PortError::retryable(&context, format!("{error}: {remedy}"))
        }
        Some(ACCESS_REFUSED) => PortError::terminal(
            &context,
            format!("{error}: the user needs the right to read these queues"),
        ),
        Some(COMMAND_INVALID | NOT_ALLOWED | NOT_IMPLEMENTED) => {
            PortError::terminal(&context, error)
        }
        _ => PortError::retryable(&context, error),
    }
}

/// The error for a failed attempt to declare a world's topology.
pub(super) fn declaring(world: &str, error: &Error) -> PortError {
    let context = format!("can't declare the queues of world '{world}'");
    match code(error) {
        Some(PRECONDITION_FAILED) => PortError::terminal(
            &context,
            format!(
                "{error}: something of that name exists in another form; delete it (rabbitmqctl \
                 delete_queue NAME) or give the world other names in [routing]"
            ),
        ),
        Some(ACCESS_REFUSED) => PortError::terminal(
            &context,
            format!("{error}: the user needs the rights to configure, write and read these names"),
        ),
        Some(COMMAND_INVALID | NOT_ALLOWED | NOT_IMPLEMENTED) => {
            PortError::terminal(&context, error)
        }
        _ => PortError::retryable(&context, error),
    }
}

pub(super) fn closed() -> PortError {
    crate::texts::closed("RabbitMQ bus")
}
