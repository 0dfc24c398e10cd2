//! The dialect that decides whether a world's answers or its script reply to a person.

use super::clauses::{self, NamesAround};
use super::points::{HeardLine, LinePoint};
use super::{AnswerBook, meaning, times_said};
use crate::grammar::Grammar;
use async_trait::async_trait;
use parlor_model::{ChatTask, Name};
use parlor_ports::error::PortResult;
use parlor_services::dialect::{Dialect, Utterance};
use parlor_world::{Character, Prompt, Purpose};
use std::sync::Arc;

/// A scripted dialect that answers people from its world's book first.
pub(crate) struct AnsweringDialect {
    book: Arc<AnswerBook>,
    script: Arc<dyn Dialect>,
    /// The script, if it has cues.
    grammar: Option<Arc<Grammar>>,
}

impl AnsweringDialect {
    pub(crate) fn new(
        book: Arc<AnswerBook>,
        script: Arc<dyn Dialect>,
        grammar: Option<Arc<Grammar>>,
    ) -> Self {
        Self {
            book,
            script,
            grammar,
        }
    }

    /// The book's reply to a person. `None` if the script should speak.
    fn reply(&self, prompt: &Prompt) -> Option<Utterance> {
        let task = &prompt.chat.as_ref()?.task;
        if prompt.is_gentle() {
            return None;
        }
        if *task == ChatTask::Welcome {
            return self
                .book
                .answer(&LinePoint::of("hello"), prompt, None)
                .map(Utterance::new);
        }
        if prompt.purpose != Purpose::Reply {
            return None;
        }

        if let Some(answer) = self.book.reaction(prompt) {
            return Some(Utterance::new(answer));
        }

        let line = prompt.line_to_answer()?;
        // A further line is one that does not answer the person directly: the speaker goes on unprompted, or the line
        // to answer is not from somebody whom they address.
        let is_speaking_on = *task != ChatTask::Answer || line.from == prompt.speaker.name;
        let is_further_line = is_speaking_on || !prompt.to.contains(&line.from);
        // If the person's last line was not understood, a further line is only attentive as well.
        if is_further_line && !prompt.to.iter().all(|to| self.understands(prompt, to)) {
            return self
                .book
                .answer(&LinePoint::of("listening"), prompt, None)
                .map(Utterance::new);
        }
        if is_speaking_on {
            return None;
        }

        let heard = HeardLine::of(&self.book, prompt, &line.from)?;
        self.reply_to_line(prompt, &heard, &line.text)
    }

    /// The reply to a person's line, whose words are `text`: the book's answers to its points, or the grammar's line on
    /// its subject. `None` if the script should speak.
    fn reply_to_line(
        &self,
        prompt: &Prompt,
        heard: &HeardLine<'_>,
        text: &str,
    ) -> Option<Utterance> {
        let grammar = self.grammar.as_deref();
        // The grammar has lines for grief, and only an exact question takes precedence over them.
        if heard.exact_point().is_none()
            && grammar.is_some_and(|grammar| grammar.hears_grief(prompt))
        {
            return None;
        }

        let mut points = heard.points();
        // What a grammar says on a subject is about the speaker, so it answers no other kind of question.
        let is_open_question = points == [LinePoint::of("unknown")] && heard.is_about_speaker();
        if (points.is_empty() || is_open_question)
            && !heard.needs_caution()
            && let Some(grammar_line) = self.unsaid_grammar_reply(prompt, text)
        {
            return Some(Utterance::new(grammar_line));
        }

        if points.is_empty() {
            points.push(LinePoint::of("listening"));
        }
        self.answer_points(&points, prompt, heard.told.name.as_deref())
    }

    /// The grammar's line, if it has a reply to `heard_text` and that line was not said before.
    fn unsaid_grammar_reply(&self, prompt: &Prompt, heard_text: &str) -> Option<String> {
        let grammar = self.grammar.as_deref()?;
        if !grammar.has_reply_to(heard_text, prompt.speaker.slug.as_str()) {
            return None;
        }
        grammar
            .line(prompt)
            .filter(|text| times_said(text, prompt) == 0)
    }

    /// Joins the book's answers to `points` into one line; `None` if it has none. `name` is the person's.
    fn answer_points(
        &self,
        points: &[LinePoint],
        prompt: &Prompt,
        name: Option<&str>,
    ) -> Option<Utterance> {
        let mut answers: Vec<_> = points
            .iter()
            .filter_map(|point| self.book.answer(point, prompt, name))
            .collect();
        answers.dedup();
        if answers.is_empty() {
            return None;
        }

        let mut utterance = Utterance::new(answers.join(" "));
        utterance.marks.is_unmatched = points.iter().any(LinePoint::is_unmatched);
        Some(utterance)
    }
}

#[async_trait]
impl Dialect for AnsweringDialect {
    async fn speak(&self, prompt: &Prompt) -> PortResult<Utterance> {
        match self.reply(prompt) {
            Some(said) => Ok(said),
            None => self.script.speak(prompt).await,
        }
    }

    fn consoles(&self, prompt: &Prompt) -> bool {
        self.script.consoles(prompt)
    }

    fn needs_memories(&self, speaker: &Character, line: &str) -> bool {
        let names = NamesAround {
            own: &speaker.name,
            other: &|_| None,
        };
        self.book
            .asks_back
            .get_or_compute((&speaker.name, line), || {
                clauses::clauses(line, &names).iter().any(|clause| {
                    meaning::meaning(clause, |form| form.means == "remembered").is_some()
                })
            })
    }

    fn understands(&self, prompt: &Prompt, person: &Name) -> bool {
        HeardLine::of(&self.book, prompt, person).is_none_or(|heard| heard.is_understood())
    }

    fn matches_subject(&self, prompt: &Prompt) -> bool {
        self.script.matches_subject(prompt)
    }

    fn topics(&self, prompt: &Prompt) -> Vec<String> {
        self.book.offers(prompt)
    }

    fn takes_turn(&self, prompt: &Prompt) -> bool {
        self.script.takes_turn(prompt)
    }

    fn looks_back(&self) -> Option<u32> {
        self.script.looks_back()
    }

    fn shows_feelings(&self) -> bool {
        self.script.shows_feelings()
    }
}
