//! Surveys. Being asked does not affect an account, so a survey can be added to a run afterwards.

use super::deciding::BATCH_MAX;
use super::{RunStop, Simulation};
use crate::file::AccountState;
use crate::outcome::SurveyAnswer;
use crate::questions::{AccountKind, AnswerForm, CrowdAnswer, CrowdTask, SurveyQuestion};

impl Simulation<'_> {
    /// Runs a survey on its sample, which is the same each time.
    pub(super) fn survey(&mut self, index: usize) -> Result<(), RunStop> {
        let survey = &self.plan.surveys[index];
        let people = &self.crowd.people;
        let mut roll = self
            .dice
            .roll(&format!("experiment.survey.{}", survey.name));
        let sample = people.sample(
            &survey.who,
            |account| !survey.only_thinking || people.kinds[account as usize] != AccountKind::Rules,
            &mut roll,
        );

        for accounts in sample.chunks(BATCH_MAX / survey.questions.len().max(1)) {
            let pairs = accounts.iter().flat_map(|account| {
                let questions = survey.questions.iter().enumerate();
                questions.map(|numbered| (*account, numbered))
            });

            // Send all questions of this batch at once, except those that are read from an account's state.
            let mut to_ask = Vec::new();
            for (account, (_, question)) in pairs.clone() {
                if question.state.is_none() {
                    let task = CrowdTask::Answer(
                        question.text.clone(),
                        self.form_for(account, &survey.name, question),
                    );
                    to_ask.push(self.question(account, task));
                }
            }

            let mut replies = match to_ask.as_slice() {
                [] => Vec::new().into_iter(),
                to_ask => self.respondents.answer(to_ask).ok_or(RunStop)?.into_iter(),
            };

            // The replies are in the order of the questions, so the same walk pairs them up.
            for (account, (question_index, question)) in pairs {
                let mut answer = SurveyAnswer {
                    survey: index,
                    at_ms: self.now_ms,
                    account,
                    question: question_index,
                    by: "state",
                    status: "answered",
                    text: String::new(),
                    value: None,
                };
                match question.state {
                    Some((state, post)) => self.read_state(&mut answer, state, post),
                    None => self.note_reply(&mut answer, question, replies.next().ok_or(RunStop)?),
                }
                self.crowd.outcome.answers.push(answer);
            }
        }
        Ok(())
    }

    /// The form in which an account is asked a question, which is the same each time that the survey runs.
    fn form_for(&self, account: u32, survey: &str, question: &SurveyQuestion) -> AnswerForm {
        let mut form = question.form.clone();
        if let AnswerForm::Options(options) = &mut form
            && question.shuffle
        {
            let label = format!("experiment.survey.{survey}.{}.{account}", question.name);
            let mut roll = self.dice.roll(&label);
            // This is a Fisher-Yates shuffle.
            for last in (1..options.len()).rev() {
                options.swap(last, roll.below(last + 1));
            }
        }
        form
    }

    fn read_state(&self, answer: &mut SurveyAnswer, state: AccountState, post: usize) {
        let crowd = &self.crowd;
        let account = answer.account;
        let is_true = match state {
            AccountState::Opinion => {
                answer.value = crowd
                    .opinions
                    .as_ref()
                    .map(|opinions| opinions.opinion_of(account));
                return;
            }
            AccountState::Saw => crowd.was_shown(account, post),
            AccountState::PassedOn => {
                crowd.was_shown(account, post) && crowd.has_shared(account, post)
            }
        };
        answer.text = if is_true { "yes" } else { "no" }.to_owned();
        answer.value = Some(u8::from(is_true).into());
    }

    fn note_reply(&self, answer: &mut SurveyAnswer, question: &SurveyQuestion, reply: CrowdAnswer) {
        // The model also answers for accounts that follow the rules.
        answer.by = match self.crowd.people.kinds[answer.account as usize] {
            AccountKind::Rules => AccountKind::Model.name(),
            kind => kind.name(),
        };
        match reply {
            CrowdAnswer::Words(text) => {
                (answer.value, answer.text) = (question.form.value_of(&text), text)
            }
            CrowdAnswer::Absent => answer.status = "absent",
            CrowdAnswer::Refused => answer.status = "refused",
            CrowdAnswer::Unreadable | CrowdAnswer::SomeActions(..) | CrowdAnswer::Actions(_) => {
                answer.status = "unreadable"
            }
        }
    }
}
