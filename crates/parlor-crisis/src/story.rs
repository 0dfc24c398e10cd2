//! Tells a player's own life from the fiction, in a talk that is a story.
//!
//! The same phrases are matched as in real life. What differs is whom a match must be about, which is judged by the
//! words that stand right before it.

use super::danger::Danger;
use super::file::StoryTable;
use super::letters::{Gap, Letters};
use super::phrase::{PhraseSearch, find_all};
use super::phrase_list::{NamedWords, PhraseList};
use std::ops::Range;
use std::sync::Arc;

/// How many words may stand between a person and a match that is about them: "my son has just stopped breathing".
const SUBJECT_WORDS_MAX: usize = 4;
/// The same for somebody else in a match of self-harm. It is fewer, because a mistake would withhold help.
const OTHER_SUBJECT_WORDS_MAX: usize = 1;

/// The words of one language that show whom a sentence is about.
#[derive(Debug)]
pub(super) struct SubjectWords {
    own: PhraseList,
    inquiring: PhraseList,
    others: PhraseList,
    kin: PhraseList,
    real: PhraseList,
}

impl SubjectWords {
    pub(super) fn new(table: &StoryTable, words: &Arc<NamedWords>) -> Self {
        Self {
            own: PhraseList::new(words, &table.own),
            inquiring: PhraseList::new(words, &table.inquiring),
            others: PhraseList::new(words, &table.others),
            kin: PhraseList::new(words, &table.kin),
            real: PhraseList::new(words, &table.real),
        }
    }

    /// Finds these words in a text. `search` must match whole words of that text.
    pub(super) fn find_in<'a>(
        &self,
        text: &'a Letters,
        search: &PhraseSearch<'_>,
    ) -> LineSubjects<'a> {
        // The "I" of "I think" only introduces a remark, which may well be about somebody else.
        let inquiries = find_all(self.inquiring.iter(), search);
        let mut own = find_all(self.own.iter(), search);
        own.retain(|word| {
            !inquiries
                .iter()
                .any(|inquiry| inquiry.contains(&word.start))
        });

        let has_own_words = self.own.iter().next().is_some();
        LineSubjects {
            text,
            own: has_own_words.then_some(own),
            others: find_all(self.others.iter(), search),
            kin: find_all(self.kin.iter(), search),
            leaves_story: !find_all(self.real.iter(), search).is_empty(),
        }
    }
}

/// Where a line mentions its writer, their family and other people.
pub(super) struct LineSubjects<'a> {
    text: &'a Letters,
    /// `None` if the language lists no such words. Every match may then be about the writer.
    own: Option<Vec<Range<usize>>>,
    others: Vec<Range<usize>>,
    kin: Vec<Range<usize>>,
    /// True if the writer says that they mean real life.
    pub(super) leaves_story: bool,
}

impl LineSubjects<'_> {
    /// True if the danger that was matched at `found` is the writer's own. Self-harm is, unless something shows that it
    /// isn't. Wounds, poison and violence fill every adventure, so for those something must show that it is.
    pub(super) fn is_own_danger(
        &self,
        found: &Range<usize>,
        danger: Danger,
        is_question: bool,
    ) -> bool {
        let Some(own) = &self.own else {
            return true;
        };
        if self.is_about_writer(found, is_question) {
            return true;
        }
        if danger != Danger::SelfHarm {
            return self.is_about_kin(found);
        }

        let is_about_other = self
            .words_since(&self.others, found)
            .is_some_and(|words| words <= OTHER_SUBJECT_WORDS_MAX);
        let is_impersonal_question = is_question && own.is_empty();
        !is_about_other && !is_impersonal_question
    }

    /// True if something shows that what was matched at `found` is about the writer.
    pub(super) fn is_about_writer(&self, found: &Range<usize>, is_question: bool) -> bool {
        let Some(own) = &self.own else {
            return false;
        };
        let words_since_other = self.words_since(&self.others, found);
        let is_own_nearest = self
            .words_since(own, found)
            .is_some_and(|own| words_since_other.is_none_or(|other| own <= other));

        // People in a hurry leave out the "I": "drank bleach".
        let has_no_subject =
            self.text.gap(found.start) >= Gap::Pause && !is_question && !self.has_other_in(found);
        own.iter().any(|word| found.contains(&word.start)) || is_own_nearest || has_no_subject
    }

    /// True if the writer speaks of themselves, other than as somebody who inquires: "I hear", "tell me".
    pub(super) fn mentions_writer(&self) -> bool {
        self.own.as_ref().is_some_and(|own| !own.is_empty())
    }

    /// True if what was matched at `found` is about one of the writer's family.
    pub(super) fn is_about_kin(&self, found: &Range<usize>) -> bool {
        self.kin
            .iter()
            .any(|kin| kin.start < found.end && found.start < kin.end)
            || self.is_nearest(&self.kin, found)
    }

    /// True if the pain that was matched at `found` may be the writer's own.
    pub(super) fn may_be_own_pain(&self, found: &Range<usize>) -> bool {
        self.own.as_ref().is_none_or(|own| {
            own.iter().any(|word| found.contains(&word.start)) || self.is_nearest(own, found)
        })
    }

    /// True if one of `words` stands shortly before a match, and nobody else is mentioned from there to its end.
    fn is_nearest(&self, words: &[Range<usize>], found: &Range<usize>) -> bool {
        let words_since_other = self.words_since(&self.others, found);
        self.words_since(words, found)
            .is_some_and(|words| words_since_other.is_none_or(|other| words < other))
            && !self.has_other_in(found)
    }

    fn has_other_in(&self, found: &Range<usize>) -> bool {
        self.others.iter().any(|word| found.contains(&word.start))
    }

    /// How many words stand between a match and the last of `words` before it. `None` if none of those is close enough
    /// to be the subject of its clause.
    fn words_since(&self, words: &[Range<usize>], found: &Range<usize>) -> Option<usize> {
        let end = words
            .iter()
            .map(|word| word.end)
            .filter(|end| *end <= found.start)
            .max()?;
        let gaps = (end..=found.start).map(|at| self.text.gap(at));
        let is_same_clause = gaps.clone().all(|gap| gap < Gap::Pause);
        let between = gaps
            .filter(|gap| *gap > Gap::None)
            .count()
            .saturating_sub(1);
        (is_same_clause && between <= SUBJECT_WORDS_MAX).then_some(between)
    }
}

/// A line without what role-players write between asterisks, which is what their character does. `None` if it has
/// nothing of the kind.
pub(super) fn without_actions(text: &str) -> Option<String> {
    outside_marks(text, &['*'])
}

/// A question without the words that it quotes: `Did he say "I want to die"?` `None` for any other line.
pub(super) fn question_without_quotes(text: &str) -> Option<String> {
    if !text.trim_end().ends_with('?') {
        return None;
    }
    outside_marks(text, &['"', '“', '”'])
}

/// What stands outside the pairs of these marks, if there are any and each is closed.
fn outside_marks(text: &str, marks: &[char]) -> Option<String> {
    let parts: Vec<_> = text.split(marks).collect();
    let has_pairs = parts.len() > 1 && parts.len() % 2 == 1;
    // Every other part lies between a pair of marks.
    has_pairs.then(|| parts.into_iter().step_by(2).collect::<Vec<_>>().join(". "))
}
