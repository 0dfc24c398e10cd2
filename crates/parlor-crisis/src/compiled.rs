//! Validated language files with the indexes of their phrases. For the bundled languages, `build.rs` builds this,
//! because doing so at run time would delay a person's first line.

use super::file::LanguageFile;
use super::index::PhraseIndex;
use super::phrase_list::NamedWords;
use serde::{Deserialize, Serialize};

#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct CompiledLanguages {
    pub(super) files: Vec<LanguageFile>,
    pub(super) crisis: PhraseIndex,
    pub(super) pain: PhraseIndex,
}

impl CompiledLanguages {
    /// Compiles and indexes the phrases of the files, none of which may have [`LanguageFile::problems`].
    pub(super) fn new(files: Vec<LanguageFile>) -> Self {
        let (crisis, pain): (Vec<_>, Vec<_>) = files
            .iter()
            .map(|file| {
                let words = NamedWords::new(&file.words);
                (file.crisis_phrases(&words), file.pain_phrases(&words))
            })
            .unzip();
        Self {
            crisis: PhraseIndex::new(&crisis),
            pain: PhraseIndex::new(&pain),
            files,
        }
    }
}
