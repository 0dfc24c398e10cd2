//! Regular expressions that are quick to compile, since a person's first line waits for nearly a hundred of them.
//!
//! Only the end of a match is needed. So of all that `regex` builds, a lazy forward automaton is enough.

use regex_automata::Input;
use regex_automata::hybrid::dfa::{Cache, DFA};
use regex_automata::util::pool::Pool;
use regex_automata::util::syntax;
use std::sync::OnceLock;

pub(super) struct ClausePattern {
    source: String,
    automaton: OnceLock<DFA>,
    caches: Pool<Option<Cache>>,
}

impl ClausePattern {
    pub(super) fn new(source: String) -> Self {
        Self {
            source,
            automaton: OnceLock::new(),
            caches: Pool::new(|| None),
        }
    }

    /// Where the first match ends, in bytes.
    pub(super) fn end_in(&self, text: &str) -> Option<usize> {
        let automaton = self.automaton.get_or_init(|| compile(&self.source));
        let mut pooled = self.caches.get();
        let cache = pooled.get_or_insert_with(|| automaton.create_cache());
        let found = automaton.try_search_fwd(cache, &Input::new(text));
        Some(found.expect("it is not set to give up")?.offset())
    }

    pub(super) fn is_match(&self, text: &str) -> bool {
        self.end_in(text).is_some()
    }
}

/// Compiles for bytes, because Unicode classes take longest to compile, and words end at a blank anyway.
fn compile(source: &str) -> DFA {
    let bytes = syntax::Config::new().unicode(false).utf8(false);
    DFA::builder()
        .syntax(bytes)
        .build(source)
        .expect("a test compiles each")
}
