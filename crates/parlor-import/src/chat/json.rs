//! Finds the messages in a JSON document of any size, holding only one in memory at a time.

use super::{ImportError, TRUNCATED};
use parlor_model::files::encoding::Utf8Reader;
use std::io::{self, Read};

const BUFFER_BYTES: usize = 64 << 10;
/// Largest object that is kept, in bytes.
const OBJECT_BYTES_MAX: usize = 1 << 20;
/// Deepest nesting around the objects, and inside one.
const DEPTH_MAX: usize = 64;
/// Maximum number of bytes kept of a key.
const KEY_BYTES_MAX: usize = 32;
/// The key of the arrays that hold messages.
const MESSAGES: &[u8] = b"messages";

/// Which objects are messages.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum MessageLocation {
    /// Those in arrays called `messages`, wherever these are.
    Messages,
    /// Those at the top level: in an array, or one object after another (JSON Lines).
    Root,
}

/// An object that is a message.
pub(super) struct Object<'a> {
    /// Its JSON text; `None` if it is too large.
    pub(super) json: Option<&'a [u8]>,
    /// The line where it begins, from 1.
    pub(super) line: u64,
    /// The index of its array, from 0.
    pub(super) array: u32,
}

/// An object or array that is not closed yet.
#[derive(Clone, Copy, PartialEq, Eq)]
enum OpenContainer {
    Object,
    Array,
    Messages,
}

pub(super) struct Scanner<R> {
    input: ByteReader<R>,
    location: MessageLocation,
    open_containers: Vec<OpenContainer>,
    /// The last key read, whose value comes next.
    key: Vec<u8>,
    /// The next token in the object is a value.
    is_value: bool,
    message_arrays: u32,
    object: Vec<u8>,
    /// True once the first object or array has begun.
    has_started: bool,
}

impl<R: Read> Scanner<R> {
    pub(super) fn new(input: Utf8Reader<R>, location: MessageLocation) -> Self {
        Self {
            input: ByteReader::new(input),
            location,
            open_containers: Vec::new(),
            key: Vec::new(),
            is_value: false,
            message_arrays: 0,
            object: Vec::new(),
            has_started: false,
        }
    }

    /// True if an object that starts here is a message.
    fn is_at_message(&self) -> bool {
        match self.location {
            MessageLocation::Messages => {
                self.open_containers.last() == Some(&OpenContainer::Messages)
            }
            MessageLocation::Root => {
                matches!(self.open_containers.as_slice(), [] | [OpenContainer::Array])
            }
        }
    }

    /// The next message; `None` when the document has ended.
    pub(super) fn next(&mut self) -> Result<Option<Object<'_>>, ImportError> {
        while let Some(byte) = self.input.next()? {
            match byte {
                b' ' | b'\t' | b'\r' | b'\n' => {}
                b'{' if self.is_at_message() => {
                    self.has_started = true;
                    let line = self.input.line;
                    let is_whole = self.capture()?;
                    return Ok(Some(Object {
                        json: is_whole.then_some(self.object.as_slice()),
                        line,
                        array: self.message_arrays.saturating_sub(1),
                    }));
                }
                b'{' => self.open_container(OpenContainer::Object)?,
                b'[' if self.is_value && self.key == MESSAGES => {
                    self.message_arrays = self.message_arrays.saturating_add(1);
                    self.open_container(OpenContainer::Messages)?;
                }
                b'[' => self.open_container(OpenContainer::Array)?,
                b'}' | b']' => self.close(byte)?,
                b'"' => self.string()?,
                b':' => self.is_value = true,
                b',' => self.is_value = false,
                // Numbers, `true`, `false` and `null` are skipped without being checked.
                b'-' | b'+' | b'.' | b'0'..=b'9' | b'a'..=b'z' | b'E' if self.has_started => {}
                _ => {
                    return Err(
                        self.fault(format!("'{}' is not valid here in JSON", printable(byte)))
                    );
                }
            }
        }

        if self.has_started && self.open_containers.is_empty() {
            return Ok(None);
        }
        Err(self.fault(TRUNCATED))
    }

    /// The next byte of a string or an object, where the file must not end.
    #[inline]
    fn inner_byte(&mut self) -> Result<u8, ImportError> {
        self.input.next()?.ok_or_else(|| self.fault(TRUNCATED))
    }

    fn fault(&self, what: impl Into<String>) -> ImportError {
        let line = self.input.line;
        let what = what.into();
        ImportError::Malformed { line, what }
    }

    fn open_container(&mut self, container: OpenContainer) -> Result<(), ImportError> {
        if self.has_started
            && self.open_containers.is_empty()
            && self.location == MessageLocation::Messages
        {
            return Err(self.fault("there is more text after the end of the document"));
        }
        if self.open_containers.len() >= DEPTH_MAX {
            return Err(self.fault(format!("nested more than {DEPTH_MAX} deep")));
        }
        self.has_started = true;
        self.is_value = false;
        self.open_containers.push(container);
        Ok(())
    }

    fn close(&mut self, byte: u8) -> Result<(), ImportError> {
        self.is_value = false;
        match (self.open_containers.pop(), byte) {
            (Some(OpenContainer::Object), b'}')
            | (Some(OpenContainer::Array | OpenContainer::Messages), b']') => Ok(()),
            _ => Err(self.fault(format!("'{}' closes nothing", printable(byte)))),
        }
    }

    /// Reads a string, keeping it only if it is a key.
    fn string(&mut self) -> Result<(), ImportError> {
        let is_key = self.open_containers.last() == Some(&OpenContainer::Object) && !self.is_value;
        if is_key {
            self.key.clear();
        }
        loop {
            let byte = self.inner_byte()?;
            match byte {
                b'"' => return Ok(()),
                b'\\' => {
                    self.input.next()?;
                }
                _ if is_key && self.key.len() < KEY_BYTES_MAX => self.key.push(byte),
                _ => {}
            }
        }
    }

    /// Buffers the object whose `{` was just read; returns false if it is too large.
    fn capture(&mut self) -> Result<bool, ImportError> {
        self.object.clear();
        self.object.push(b'{');
        let mut depth = 1usize;
        let mut in_string = false;
        let mut escaped = false;
        let mut is_whole = true;
        while depth > 0 {
            let byte = self.inner_byte()?;
            if self.object.len() < OBJECT_BYTES_MAX {
                self.object.push(byte);
            } else {
                is_whole = false;
            }

            if in_string {
                in_string = escaped || byte != b'"';
                escaped = !escaped && byte == b'\\';
                continue;
            }
            match byte {
                b'"' => in_string = true,
                b'{' | b'[' => depth += 1,
                b'}' | b']' => depth -= 1,
                _ => {}
            }
        }
        Ok(is_whole)
    }
}

fn printable(byte: u8) -> char {
    if byte.is_ascii_graphic() {
        char::from(byte)
    } else {
        char::REPLACEMENT_CHARACTER
    }
}

/// Reads one byte at a time, tracking the line number.
struct ByteReader<R> {
    input: Utf8Reader<R>,
    buffer: Box<[u8]>,
    at: usize,
    end: usize,
    line: u64,
}

impl<R: Read> ByteReader<R> {
    fn new(input: Utf8Reader<R>) -> Self {
        Self {
            input,
            buffer: vec![0; BUFFER_BYTES].into(),
            at: 0,
            end: 0,
            line: 1,
        }
    }

    #[inline]
    fn next(&mut self) -> io::Result<Option<u8>> {
        if self.at == self.end && !self.fill()? {
            return Ok(None);
        }
        let byte = self.buffer[self.at];
        self.at += 1;
        self.line += u64::from(byte == b'\n');
        Ok(Some(byte))
    }

    fn fill(&mut self) -> io::Result<bool> {
        self.end = self.input.read(&mut self.buffer)?;
        self.at = 0;
        Ok(self.end > 0)
    }
}
