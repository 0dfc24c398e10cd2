//! Loads the texts that rule-driven accounts post, and adds a note if some accounts have none.

use super::Builder;
use crate::plan::Experiment;
use std::collections::HashMap;
use std::sync::Arc;

impl Builder<'_> {
    /// Loads the texts of the file that `[words]` names, each with its topic and stance.
    pub(super) fn add_words(&mut self, experiment: &mut Experiment) {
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
                    // Each topic is looked up once, so that an unknown one is reported only once.
                    let mut topic_indices = HashMap::new();
                    experiment.words.add(texts.iter().map(|entry| {
                        let topic = entry.topic.as_ref().map(|name| {
                            *topic_indices
                                .entry(name)
                                .or_insert_with(|| self.topic_index("/words/file".to_owned(), name))
                        });
                        (Arc::clone(&entry.text), topic, entry.stance)
                    }));
                }
                Err(reason) => self.report_unusable_file("/words/file", file, &reason),
            }
        }
        self.note_wordless(experiment);
    }

    /// Adds a note if models or people would read posts of rule-driven accounts that have no text.
    fn note_wordless(&self, plan: &Experiment) {
        let all_think = plan.thinking.who.share >= 1.0 && plan.thinking.who.group.is_none();
        let are_rule_posts_read =
            plan.has_thinkers() && !all_think && plan.feed.posts_per_hour > 0.0;
        let profiles_with_texts = plan
            .profiles()
            .iter()
            .filter(|profile| plan.words.settings.profiles && !profile.texts.is_empty());
        let lacking = plan.accounts as usize - profiles_with_texts.count();
        if are_rule_posts_read
            && lacking > 0
            && !(0..plan.topics.len()).all(|topic| plan.words.covers(topic))
        {
            self.files.note(&format!(
                "{lacking} of {} accounts have no words when they follow the rules, so those who think read only \
                 \"a post\" (under [words], name a 'file' with texts on every topic, or a 'dialect')", plan.accounts
            ));
        }
    }
}
