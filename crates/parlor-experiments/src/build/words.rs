//! Loads the texts that rule-driven accounts post, and adds a note if some accounts have none.

use super::Builder;
use crate::plan::Experiment;
use std::collections::HashMap;
use std::sync::Arc;

impl Builder<'_> {
    pub(super) fn words(&mut self, experiment: &mut Experiment) {
        let table = &self.file.words;
        experiment.words.settings = table.clone();
        if let Some(file) = &table.file {
            if table.dialect.is_some() {
                self.report(
                    "/words/dialect",
                    "there is a 'file' of texts too",
                    "keep one of them",
                );
            }
            match self.files.texts(file) {
                Ok(texts) => {
                    let mut topics = HashMap::new();
                    experiment.words.add(texts.iter().map(|entry| {
                        let topic = entry.topic.as_ref().map(|name| {
                            *topics
                                .entry(name)
                                .or_insert_with(|| self.topic("/words/file".to_owned(), name))
                        });
                        (Arc::clone(&entry.text), topic, entry.stance)
                    }));
                }
                Err(reason) => self.unusable("/words/file", file, &reason),
            }
        }
        self.note_wordless(experiment);
    }

    fn note_wordless(&self, plan: &Experiment) {
        let all_think = plan.thinking.who.share >= 1.0 && plan.thinking.who.group.is_none();
        let is_read = plan.has_thinkers() && !all_think && plan.feed.posts_per_hour > 0.0;
        let has_own = plan
            .profiles()
            .iter()
            .filter(|own| plan.words.settings.profiles && !own.texts.is_empty());
        let lacking = plan.accounts as usize - has_own.count();
        if is_read && lacking > 0 && !(0..plan.topics.len()).all(|topic| plan.words.covers(topic)) {
            self.files.note(&format!(
                "{lacking} of {} accounts have no words when they follow the rules, so those who think read only \
                 \"a post\" (under [words], name a 'file' with texts on every topic, or a 'dialect')", plan.accounts
            ));
        }
    }
}
