//! Where a memory comes from.

use crate::Name;

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum MemorySource {
    /// The speaker of the prompt said it.
    Own,
    Heard(Name),
    /// The person addressed wrote it into the notebook.
    Notebook,
}
