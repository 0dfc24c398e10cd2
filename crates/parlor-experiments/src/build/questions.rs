//! Builds and validates the thinking accounts, the participants and the surveys.

use super::Builder;
use crate::file::{AccountState, ParticipantsTable, QuestionTable, SurveyTable, ThinkingTable};
use crate::plan::Experiment;
use crate::questions::{AccountSample, AnswerForm, Participants, Survey, SurveyQuestion, Thinking};
use crate::span::millis;
use std::collections::BTreeSet;

/// The default time from reading to acting, in simulated milliseconds.
const DEFAULT_TAKES_MS: u64 = 600_000;
/// The default size of a prompt, in tokens.
const DEFAULT_PROMPT_TOKENS: u32 = 800;
/// The default time to wait for a person, in milliseconds.
const DEFAULT_WAIT_MS: u64 = 300_000;
/// Maximum number of answers in a run.
const ANSWERS_MAX: usize = 10_000_000;
/// Maximum total length of a question's options, in characters, because they go into a prompt.
const OPTION_CHARS_MAX: usize = 400;

impl Builder<'_> {
    pub(super) fn add_questions(&mut self, experiment: &mut Experiment) {
        let file = self.file;
        experiment.thinking = self.thinking(experiment, file.thinking.clone().unwrap_or_default());
        if let Some(table) = &file.participants {
            experiment.participants = Some(self.participants(experiment, table));
        }

        let names = file.survey.iter().map(|survey| survey.name.as_str());
        self.check_unique("survey", names);
        for (index, table) in file.survey.iter().enumerate() {
            let survey = self.survey(experiment, table, &format!("/survey/{index}"));
            experiment.surveys.push(survey);
        }

        self.check_personas(experiment);
        if experiment.asks_model() {
            for post in experiment.posts.iter().filter(|post| post.text.is_empty()) {
                let name = &post.name;
                self.files.note(&format!(
                    "'{name}' has no 'text': a model is only told what it is about"
                ));
            }
        }
    }

    /// Checks `[thinking]`, which says for which accounts a language model decides, and fills in its defaults.
    fn thinking(&mut self, experiment: &Experiment, table: ThinkingTable) -> Thinking {
        let pointer = "/thinking";
        // Accounts are either drawn at random or listed by name.
        let is_drawn = table.share.is_some() || table.group.is_some();
        let selects_nobody = !is_drawn && table.accounts.is_empty();
        // With a survey, the table may be there only to configure the model that answers it.
        if selects_nobody && self.file.thinking.is_some() && self.file.survey.is_empty() {
            let help = "add share = 0.05, a group or accounts; share = 0 if that is meant";
            self.report(pointer, "nobody thinks", help);
        }

        if table
            .frame
            .as_ref()
            .is_some_and(|frame| !frame.contains("{name}"))
        {
            self.report(
                "/thinking/frame",
                "the frame does not say who is asked",
                "put {name} in it",
            );
        }

        if table.opinion_question.is_some() {
            self.require_opinions("/thinking/opinion_question".to_owned());
        }

        let takes = table
            .takes
            .and_then(|takes| self.parse_time("/thinking/takes", &takes));
        // A group without a share means the whole group.
        let default_share = if is_drawn { 1.0 } else { 0.0 };
        Thinking {
            who: AccountSample {
                named: self.named_accounts(experiment, &table.accounts, is_drawn, pointer),
                group: self.group_named(experiment, table.group.as_deref(), pointer),
                count: None,
                share: table.share.unwrap_or(default_share),
            },
            model: table.model,
            temperature: table.temperature,
            reasoning_effort: table.reasoning_effort,
            setting: table.setting,
            frame: table.frame,
            language: table.language,
            opinion_question: table.opinion_question,
            prompt_tokens_max: table.prompt_tokens_max.unwrap_or(DEFAULT_PROMPT_TOKENS),
            takes_ms: takes.unwrap_or(DEFAULT_TAKES_MS),
            price: table.price,
            calls_max: table.calls_max,
            tokens_max: table.tokens_max,
            cost_max: table.cost_max,
        }
    }

    /// Checks `[participants]`, which reserves accounts for people to control.
    fn participants(&mut self, experiment: &Experiment, table: &ParticipantsTable) -> Participants {
        let pointer = "/participants";
        if table.count.is_none() && table.accounts.is_empty() {
            let help = "add count = 3, or accounts with their names";
            self.report(pointer, "no account is reserved for participants", help);
        }
        self.check_count(experiment, table.count, "/participants/count".to_owned());

        let is_drawn = table.count.is_some() || table.group.is_some();
        let named = self.named_accounts(experiment, &table.accounts, is_drawn, pointer);
        let wait = table
            .wait
            .as_ref()
            .and_then(|wait| self.parse_duration("/participants/wait", wait));
        Participants {
            count: table.count.map_or(named.len(), |count| count as usize),
            who: AccountSample {
                named,
                group: self.group_named(experiment, table.group.as_deref(), pointer),
                count: table.count,
                share: 0.0,
            },
            wait_ms: wait.unwrap_or(DEFAULT_WAIT_MS),
        }
    }

    fn check_count(&mut self, experiment: &Experiment, count: Option<u32>, pointer: String) {
        if count.is_some_and(|count| count > experiment.accounts) {
            let message = format!("there are only {} accounts", experiment.accounts);
            self.report(pointer, message, "write a lower number");
        }
    }

    /// The accounts that the table at `pointer` names, sorted by number. `is_drawn` says that the table also asks for a
    /// random sample, which is a mistake if it names accounts.
    fn named_accounts(
        &mut self,
        experiment: &Experiment,
        names: &[String],
        is_drawn: bool,
        pointer: &str,
    ) -> Vec<u32> {
        if is_drawn && !names.is_empty() {
            let message = "accounts can be named or drawn at random, but not both";
            let help = "keep either 'accounts' or the keys that give a number or a group";
            self.report(format!("{pointer}/accounts"), message, help);
        }
        names
            .iter()
            .enumerate()
            .filter_map(|(index, name)| {
                self.account_named(experiment, format!("{pointer}/accounts/{index}"), name, &[])
            })
            .collect::<BTreeSet<_>>()
            .into_iter()
            .collect()
    }

    /// Checks one `[[survey]]` and builds it. `pointer` is the table's location in the file.
    fn survey(&mut self, experiment: &Experiment, table: &SurveyTable, pointer: &str) -> Survey {
        let at_ms = self.survey_times(experiment, table, pointer);
        let questions = self.survey_questions(experiment, table, pointer);

        self.check_count(experiment, table.sample, format!("{pointer}/sample"));
        let is_drawn = table.sample.is_some() || table.group.is_some();
        let who = AccountSample {
            named: self.named_accounts(experiment, &table.accounts, is_drawn, pointer),
            group: self.group_named(experiment, table.group.as_deref(), pointer),
            count: table.sample,
            share: 1.0,
        };

        let sample_size = if who.named.is_empty() {
            who.size(experiment.accounts as usize)
        } else {
            who.named.len()
        };
        if sample_size * at_ms.len() * questions.len() > ANSWERS_MAX {
            let message = format!("that may make more than {ANSWERS_MAX} answers");
            self.report(pointer, message, "write a smaller 'sample'");
        }
        if table.only_thinking && self.file.thinking.is_none() && self.file.participants.is_none() {
            let help = "add [thinking], or take this line out";
            self.report(format!("{pointer}/only_thinking"), "nobody thinks", help);
        }

        Survey {
            name: table.name.clone(),
            at_ms: at_ms.into_iter().collect(),
            who,
            only_thinking: table.only_thinking,
            questions,
        }
    }

    /// The distinct times at which a survey is taken, in milliseconds. Invalid times are reported and left out.
    fn survey_times(
        &mut self,
        experiment: &Experiment,
        table: &SurveyTable,
        pointer: &str,
    ) -> BTreeSet<u64> {
        let mut times = BTreeSet::new();
        for (index, time) in table.at.iter().enumerate() {
            // A survey may take place at the very end, which is too late for anything else.
            let at_ms = millis(time)
                .filter(|ms| *ms == experiment.length_ms)
                .or_else(|| self.parse_time(&format!("{pointer}/at/{index}"), time));
            times.extend(at_ms);
        }
        times
    }

    /// Builds a survey's questions, and checks that their names differ.
    fn survey_questions(
        &mut self,
        experiment: &Experiment,
        table: &SurveyTable,
        pointer: &str,
    ) -> Vec<SurveyQuestion> {
        let names = table
            .questions
            .iter()
            .map(|question| question.name.as_str());
        // `check_unique` takes the list's path without the leading slash.
        self.check_unique(&format!("{}/questions", &pointer[1..]), names);

        let mut questions = Vec::new();
        for (index, question_table) in table.questions.iter().enumerate() {
            let question_pointer = format!("{pointer}/questions/{index}");
            questions.push(self.question(experiment, question_table, &question_pointer));
        }
        questions
    }

    /// Checks and builds a survey's question. One with a `state` is not asked, but read from the account's state.
    fn question(
        &mut self,
        experiment: &Experiment,
        table: &QuestionTable,
        pointer: &str,
    ) -> SurveyQuestion {
        if table.state.is_none() && table.text.trim().is_empty() {
            let help = "add text = \"..\", or a 'state'";
            self.report(pointer, "this question has no words", help);
        }
        if table.state.is_some() && !(table.options.is_empty() && table.scale.is_empty()) {
            let message = "a question with a 'state' can't have options or a scale";
            let help = "remove them, or remove 'state'";
            self.report(format!("{pointer}/state"), message, help);
        }

        if table.shuffle && table.options.is_empty() {
            let help = "add options, or take this line out";
            self.report(
                format!("{pointer}/shuffle"),
                "there are no options to shuffle",
                help,
            );
        }

        let form = AnswerForm::new(&table.options, &table.scale)
            .map_err(|(message, help)| self.report(pointer, message, help));
        SurveyQuestion {
            name: table.name.clone(),
            text: table.text.clone(),
            form: form.unwrap_or(AnswerForm::Free),
            shuffle: table.shuffle,
            state: table
                .state
                .map(|state| (state, self.state_post(experiment, state, table, pointer))),
        }
    }

    /// The index of the post that a state is about, which may be a correction. It is an unused 0 for an opinion.
    fn state_post(
        &mut self,
        experiment: &Experiment,
        state: AccountState,
        table: &QuestionTable,
        pointer: &str,
    ) -> usize {
        if state == AccountState::Opinion {
            self.require_opinions(format!("{pointer}/state"));
            return 0;
        }
        let Some(name) = &table.post else {
            let message = "this question does not say which post it is about";
            self.report(format!("{pointer}/state"), message, "add post = \"..\"");
            return 0;
        };
        let names = experiment.posts.iter().map(|post| post.name.as_str());
        self.look_up(pointer, "post", name, names, str::eq)
            .unwrap_or(0)
    }
}

impl AnswerForm {
    /// The answer form of a question with these options, this scale, or neither.
    ///
    /// # Errors
    /// What is wrong, and how to fix it.
    pub fn new(options: &[String], scale: &[i32]) -> Result<Self, (&'static str, &'static str)> {
        let trimmed = options.iter().map(|option| option.trim().to_owned());
        let distinct: BTreeSet<_> = trimmed
            .clone()
            .map(|option| option.to_lowercase())
            .collect();
        let length: usize = options.iter().map(|option| option.chars().count()).sum();
        let problem = match (options, scale) {
            ([], []) => return Ok(Self::Free),
            ([], [least, most]) if least < most => return Ok(Self::Scale(*least, *most)),
            ([], _) => (
                "a scale has two ends, the lower one first",
                "for example 1 and 5",
            ),
            ([_], []) => ("there is only one option", "write two or more"),
            (_, []) if distinct.len() < options.len() || distinct.contains("") => (
                "an option is empty or repeated",
                "give each option a different text",
            ),
            (_, []) if length > OPTION_CHARS_MAX => (
                "the options are too long",
                "keep them within 400 characters together",
            ),
            (_, []) => return Ok(Self::Options(trimmed.collect())),
            _ => (
                "a question can't have options and a scale",
                "keep one of them",
            ),
        };
        Err(problem)
    }
}
