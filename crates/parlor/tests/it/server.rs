//! A running server, for testing commands that work alongside one.

use crate::cli::command;
use serde_json::Value;
use std::io::{BufRead, BufReader, Lines, Read, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, ChildStdout, Stdio};
use std::time::Duration;

/// Long enough for a server or a conversation, even on a slow machine.
pub(crate) const DEADLINE: Duration = Duration::from_secs(60);

/// A server that ends with the test.
pub(crate) struct Server {
    child: Child,
    address: String,
    /// Kept open, because a server ends when its output is closed.
    _lines: Lines<BufReader<ChildStdout>>,
}

impl Server {
    /// `parlor up` with these arguments, in a directory of its own.
    pub(crate) fn start(dir: &Path, args: &[&str]) -> Self {
        let mut child = command(dir)
            .arg("up")
            .args(args)
            .args(["--no-start", "--quiet", "--no-web", "--pace=0"])
            .arg("--listen=127.0.0.1:0")
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        let mut lines = BufReader::new(child.stdout.take().unwrap()).lines();
        let mut banner = lines.by_ref().map_while(Result::ok);
        let banner = banner.find(|line| line.contains("http://"));
        let banner = banner.expect("the banner tells the address");
        let address = banner
            .split("http://")
            .nth(1)
            .and_then(|rest| rest.split(' ').next());
        let address = address.unwrap().to_owned();
        Self {
            child,
            address,
            _lines: lines,
        }
    }

    pub(crate) fn ask(&self, method: &str, path: &str, body: &str) -> Value {
        let mut stream = TcpStream::connect(&self.address).unwrap();
        stream.set_read_timeout(Some(DEADLINE)).unwrap();
        let length = body.len();
        write!(
            stream,
            "{method} {path} HTTP/1.0\r\nhost: localhost\r\ncontent-type: application/json\r\n\
             content-length: {length}\r\n\r\n{body}"
        )
        .unwrap();
        let mut answer = String::new();
        stream.read_to_string(&mut answer).unwrap();
        let (_, body) = answer.split_once("\r\n\r\n").unwrap();
        serde_json::from_str(body).unwrap_or_else(|_| panic!("{answer}"))
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
