//! Thrift's compact protocol, as far as the metadata of Parquet needs it.

const I32: u8 = 5;
const I64: u8 = 6;
const BINARY: u8 = 8;
const LIST: u8 = 9;
const STRUCT: u8 = 12;

/// A struct whose fields are added by number, in ascending order.
#[derive(Debug, Default)]
pub(super) struct Struct {
    bytes: Vec<u8>,
    last_field_number: i16,
}

impl Struct {
    pub(super) fn new() -> Self {
        Self::default()
    }

    /// Writes a field's header: its number as a delta from the previous one, and its type.
    fn field(mut self, number: i16, kind: u8) -> Self {
        let step = u8::try_from(number - self.last_field_number).unwrap_or(0);
        assert!((1..16).contains(&step), "fields rise by less than 16");
        self.bytes.push(step << 4 | kind);
        self.last_field_number = number;
        self
    }

    /// A 32-bit number, or an enum value.
    pub(super) fn int(self, number: i16, value: i64) -> Self {
        self.field(number, I32).zigzag(value)
    }

    /// A 64-bit number.
    pub(super) fn long(self, number: i16, value: i64) -> Self {
        self.field(number, I64).zigzag(value)
    }

    pub(super) fn text(self, number: i16, value: &str) -> Self {
        self.field(number, BINARY).binary(value)
    }

    pub(super) fn inner(self, number: i16, value: Self) -> Self {
        self.field(number, STRUCT).nested(value)
    }

    pub(super) fn ints(self, number: i16, values: &[i64]) -> Self {
        let list = self.list(number, I32, values.len());
        values.iter().copied().fold(list, Self::zigzag)
    }

    pub(super) fn texts(self, number: i16, values: &[&str]) -> Self {
        let list = self.list(number, BINARY, values.len());
        values.iter().copied().fold(list, Self::binary)
    }

    pub(super) fn structs(self, number: i16, values: Vec<Self>) -> Self {
        let list = self.list(number, STRUCT, values.len());
        values.into_iter().fold(list, Self::nested)
    }

    fn list(self, number: i16, kind: u8, count: usize) -> Self {
        let mut this = self.field(number, LIST);
        match u8::try_from(count) {
            // A count below 15 shares a byte with the type. A larger one follows as a varint.
            Ok(few) if few < 15 => this.bytes.push(few << 4 | kind),
            _ => {
                this.bytes.push(0xF0 | kind);
                varint(&mut this.bytes, count as u64);
            }
        }
        this
    }

    /// The struct's bytes, including the stop byte.
    pub(super) fn into_bytes(mut self) -> Vec<u8> {
        self.bytes.push(0);
        self.bytes
    }

    fn nested(mut self, value: Self) -> Self {
        self.bytes.extend(value.into_bytes());
        self
    }

    fn binary(mut self, text: &str) -> Self {
        varint(&mut self.bytes, text.len() as u64);
        self.bytes.extend(text.as_bytes());
        self
    }

    /// Encodes small numbers of either sign in few bytes.
    fn zigzag(mut self, value: i64) -> Self {
        let folded = (value << 1) ^ (value >> 63);
        varint(&mut self.bytes, folded.cast_unsigned());
        self
    }
}

/// Appends a varint: seven bits per byte, lowest first, with the high bit set on all bytes but the last.
pub(super) fn varint(out: &mut Vec<u8>, mut value: u64) {
    while value >= 0x80 {
        out.push(value.to_le_bytes()[0] | 0x80);
        value >>= 7;
    }
    out.push(value.to_le_bytes()[0]);
}
