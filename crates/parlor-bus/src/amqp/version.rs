//! Reads the broker's version from its greeting, which the client library does not expose.

use lapin::uri::{AMQPScheme, AMQPUri};
use std::io;
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;

/// The protocol header that an AMQP 0-9-1 client sends first.
const HELLO: &[u8] = b"AMQP\0\0\x09\x01";
/// The version key in the greeting's table: name length, name, and the type tag for a long string.
const VERSION: &[u8] = b"\x07versionS";
/// The frame header: type, channel, length.
const HEAD_BYTES: usize = 7;
const GREETING_BYTES_MAX: usize = 64 << 10;
const ANSWER_MAX: Duration = Duration::from_secs(3);

/// Returns the version, or `None` if the URL uses TLS or the broker does not report it.
pub(super) async fn ask(uri: &AMQPUri) -> Option<String> {
    if uri.scheme != AMQPScheme::AMQP {
        return None;
    }
    let address = (uri.authority.host.as_str(), uri.authority.port);
    let greeting = timeout(ANSWER_MAX, read_greeting(address))
        .await
        .ok()?
        .ok()?;
    version_in(&greeting)
}

async fn read_greeting(address: (&str, u16)) -> io::Result<Vec<u8>> {
    let mut stream = TcpStream::connect(address).await?;
    stream.write_all(HELLO).await?;
    let mut head = [0; HEAD_BYTES];
    stream.read_exact(&mut head).await?;
    let [_, _, _, length @ ..] = head;
    let length = usize::try_from(u32::from_be_bytes(length)).unwrap_or(usize::MAX);
    let mut body = vec![0; length.min(GREETING_BYTES_MAX)];
    stream.read_exact(&mut body).await?;
    Ok(body)
}

fn version_in(greeting: &[u8]) -> Option<String> {
    let key_start = greeting
        .windows(VERSION.len())
        .position(|part| part == VERSION)?;
    let (length, text) = greeting[key_start + VERSION.len()..].split_first_chunk()?;
    let length = usize::try_from(u32::from_be_bytes(*length)).ok()?;
    String::from_utf8(text.get(..length)?.to_vec()).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_version_is_parsed_from_the_greeting() {
        let greeting = b"..\x08platformS\0\0\0\x06Erlang\x07versionS\0\0\0\x054.2.5..";
        assert_eq!(version_in(greeting).as_deref(), Some("4.2.5"));
        assert_eq!(version_in(&greeting[..greeting.len() - 4]), None);
        assert_eq!(version_in(b""), None);
    }
}
