//! The limits that all compressed files share.

use memchr::memmem;
use std::io::{self, Read};

/// Signature at the start of a file's record in a zip's directory.
const RECORD_SIGNATURE: &[u8] = b"PK\x01\x02";
/// Signature of the record in which a large zip declares the size of its directory.
const ZIP64_END_SIGNATURE: &[u8] = b"PK\x06\x06";

/// How many bytes an upload of this size may unpack to. Prose shrinks to a third, but an indented lorebook with
/// short entries to a thirtieth.
pub fn unpacked_upload_bytes_max(upload_bytes: usize) -> usize {
    (2 << 20) + 40 * upload_bytes
}

/// True if a zip has, or claims to have, more than `max` files. Ask before opening it, which reads the whole directory
/// into memory that is reserved for the claimed number.
pub fn has_more_files_than(zip: &[u8], max: usize) -> bool {
    memmem::find_iter(zip, RECORD_SIGNATURE).nth(max).is_some()
        || memmem::find_iter(zip, ZIP64_END_SIGNATURE)
            .any(|at| claimed_files(&zip[at..]) > Some(max as u64))
}

/// The number of files that a ZIP64 end record declares; `None` if its signature is there only by chance.
fn claimed_files(record: &[u8]) -> Option<u64> {
    // The record has its own size at offset 4, and the total number of files at offset 32.
    let record_bytes = u64_at(record, 4)?;
    if record_bytes > record.len() as u64 {
        return None;
    }
    u64_at(record, 32)
}

fn u64_at(bytes: &[u8], offset: usize) -> Option<u64> {
    Some(u64::from_le_bytes(*bytes.get(offset..)?.first_chunk()?))
}

/// Reads a zip's file into a buffer of its `declared` size, which the caller has checked. Fails if it is longer.
pub fn read_declared(file: impl Read, declared: usize) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::with_capacity(declared + 1);
    file.take(declared as u64 + 1).read_to_end(&mut bytes)?;
    if bytes.len() > declared {
        return Err(io::Error::other("it is longer than the archive says"));
    }
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_claimed_number_of_files_counts_only_in_a_plausible_record() {
        let record = |bytes: u64| {
            [
                ZIP64_END_SIGNATURE,
                &bytes.to_le_bytes(),
                &[0; 20],
                &11_u64.to_le_bytes(),
                &[0; 16],
            ]
            .concat()
        };
        assert!(has_more_files_than(&record(44), 10));
        assert!(!has_more_files_than(&record(44), 11));
        assert!(!has_more_files_than(&record(1 << 40), 10));
    }
}
