//! Where a line begins: the most specific symbol that a grammar has for an occasion.

use super::parse::SymbolId;
use super::words::CueId;
use foldhash::HashMap;

/// An occasion to speak, by its name in a grammar.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Occasion {
    Open,
    Reply,
    Gossip,
    Aside,
    Last,
}

pub(super) const OCCASIONS: [(&str, Occasion); 5] = [
    ("open", Occasion::Open),
    ("reply", Occasion::Reply),
    ("gossip", Occasion::Gossip),
    ("aside", Occasion::Aside),
    ("last", Occasion::Last),
];

/// The parts of a symbol name such as `reply:food@joey`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct EntranceName<'a> {
    pub(super) occasion: Occasion,
    pub(super) cue: Option<&'a str>,
    pub(super) slug: Option<&'a str>,
}

impl<'a> EntranceName<'a> {
    /// Parses a symbol name. `None` if it is not an entrance.
    pub(super) fn read(name: &'a str) -> Option<Self> {
        let (head, slug) = split_suffix(name, '@');
        let (word, cue) = split_suffix(head, ':');
        let (_, occasion) = OCCASIONS.iter().find(|(known, _)| *known == word)?;
        Some(Self {
            occasion: *occasion,
            cue,
            slug,
        })
    }
}

/// The text before the first `mark`, and the text after it if there is such a mark.
fn split_suffix(text: &str, mark: char) -> (&str, Option<&str>) {
    match text.split_once(mark) {
        Some((head, rest)) => (head, Some(rest)),
        None => (text, None),
    }
}

/// One table entry: the default symbol, and the symbols for specific speakers.
#[derive(Debug, Clone, Default)]
struct Entrance {
    everybody: Option<SymbolId>,
    by_slug: HashMap<Box<str>, SymbolId>,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Entrances {
    table: HashMap<(Occasion, Option<CueId>), Entrance>,
    /// The fallback for every occasion.
    pub(super) origin: Option<SymbolId>,
}

impl Entrances {
    pub(super) fn add(
        &mut self,
        occasion: Occasion,
        cue: Option<CueId>,
        slug: Option<&str>,
        symbol: SymbolId,
    ) {
        let entrance = self.table.entry((occasion, cue)).or_default();
        match slug {
            None => entrance.everybody = Some(symbol),
            Some(slug) => {
                entrance.by_slug.insert(slug.into(), symbol);
            }
        }
    }

    /// True if every speaker has an entrance for every occasion.
    pub(super) fn serves_everybody(&self) -> bool {
        self.origin.is_some()
            || (self.has_default(Occasion::Open) && self.has_default(Occasion::Reply))
    }

    /// True if an occasion has an entrance that needs no cue and serves every speaker.
    fn has_default(&self, occasion: Occasion) -> bool {
        self.table
            .get(&(occasion, None))
            .is_some_and(|entrance| entrance.everybody.is_some())
    }

    /// The slugs that appear in entrance names.
    pub(super) fn slugs(&self) -> impl Iterator<Item = &str> {
        self.table
            .values()
            .flat_map(|entrance| entrance.by_slug.keys().map(|slug| &**slug))
    }

    /// Finds the most specific entrance. Tries each occasion in order, and within it each cue in order, then no cue.
    /// The speaker's own symbol wins over the default. `is_on` is called only for cues that have an entrance,
    /// because some are expensive to evaluate.
    pub(super) fn find(
        &self,
        occasions: &[Occasion],
        cues: &[CueId],
        slug: &str,
        is_on: &dyn Fn(CueId) -> bool,
    ) -> Option<SymbolId> {
        for &occasion in occasions {
            for cue in cues.iter().copied().map(Some).chain([None]) {
                if let Some(entrance) = self.table.get(&(occasion, cue))
                    && let Some(symbol) = entrance.by_slug.get(slug).copied().or(entrance.everybody)
                    && cue.is_none_or(is_on)
                {
                    return Some(symbol);
                }
            }
        }
        self.origin
    }

    /// The symbol for just this occasion and cue.
    pub(super) fn of_cue(&self, occasion: Occasion, cue: CueId, slug: &str) -> Option<SymbolId> {
        let entrance = self.table.get(&(occasion, Some(cue)))?;
        entrance.by_slug.get(slug).copied().or(entrance.everybody)
    }
}
