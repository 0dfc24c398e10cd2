//! Index terms that record where a line was said and who witnessed it.

use crate::text::name::Name;
use sha2::{Digest, Sha256};

/// The mark of all lines of a world.
pub fn world_mark(world: &str) -> String {
    format!("_w{}", digest(&[world]))
}

/// The mark of the lines of a world that `name` said, heard or overheard.
pub fn witness_mark(world: &str, name: &str) -> String {
    format!("_a{}", digest(&[world, name]))
}

/// The mark of a world's lines that `other` said and `one` witnessed, or that `one` said to `other`.
pub fn bond_mark(world: &str, one: &str, other: &str) -> String {
    format!("_b{}", digest(&[world, one, other]))
}

/// The marks of a line: one for the world, plus marks for each witness and addressee.
pub fn marks_of(world: &str, from: &str, to: &[Name], audience: &[Name]) -> Vec<String> {
    let mut marks = vec![world_mark(world)];
    marks.extend(audience.iter().map(|name| witness_mark(world, name)));
    let listeners = audience.iter().filter(|name| *name != from);
    marks.extend(listeners.map(|name| bond_mark(world, name, from)));
    marks.extend(to.iter().map(|name| bond_mark(world, from, name)));
    marks
}

/// 64 bits in hexadecimal, which is enough to keep names apart: a caller that finds a line by a mark also checks the
/// line's own names.
fn digest(parts: &[&str]) -> String {
    let mut hash = Sha256::new();
    for part in parts {
        hash.update(part.as_bytes());
        hash.update([0]);
    }
    let hash: [u8; 32] = hash.finalize().into();
    let (chunks, _) = hash.as_chunks();
    format!("{:016x}", u64::from_be_bytes(chunks[0]))
}
