//! Asks the character's model whether a person's line speaks of a danger.
//!
//! | the line | the model is asked | without a verdict |
//! | --- | --- | --- |
//! | an outright statement | never | |
//! | a doubtful match in real life | before the answer | the alarm stands |
//! | a doubtful match in a story with a card, or of one's own self-harm | before the answer | an alarm is raised |
//! | a doubtful match in another story, or any other line | beside the answer ([`side_check`]) | nothing happens |
//!
//! A model that takes one call at a time is always asked before the answer, and is given the time that it needs. A
//! verdict that comes after the answer has stopped waiting still counts ([`late_verdict`]).

mod late_verdict;
mod question;
mod side_check;

pub(crate) use self::side_check::SideCheck;
pub(super) use self::side_check::SideChecks;

use self::question::DangerQuestion;
use super::{Answerer, HeardTalk};
use crate::talk::help;
use crate::talk::stretch::{self, CheckedLine};
use parlor_crisis::{Crisis, CrisisAlarm, Danger, Tact};
use parlor_memory::turn::danger_model;
use parlor_model::LineCare;
use parlor_model::talks::care::{CareLevel, CareVerdict};
use parlor_ports::PortResult;
use parlor_runtime::WorldRuntime;
use parlor_world::file::DangerCheck;
use parlor_world::{Prompt, World};
use std::sync::Arc;
use std::time::Duration;

/// How long the answer to a doubtful match waits for the model's opinion.
const MATCH_TIMEOUT: Duration = Duration::from_secs(5);
/// How long the model may take otherwise.
const CHECK_TIMEOUT: Duration = Duration::from_secs(120);

/// What a check has found before the answer is written, and what is still to be asked beside it.
#[derive(Default)]
pub(crate) struct DangerFinding {
    pub(crate) verdict: Option<CareVerdict>,
    pub(crate) side_check: Option<SideCheck>,
}

impl From<Option<CareVerdict>> for DangerFinding {
    fn from(verdict: Option<CareVerdict>) -> Self {
        Self {
            verdict,
            side_check: None,
        }
    }
}

impl Answerer {
    /// Checks the talk's last line, and adjusts the prompt to the verdict. `may_confide` is as in
    /// [`World::may_confide_in`], and `stored` is `None` for a talk that a program supplies.
    pub(crate) async fn check_for_danger(
        &self,
        runtime: &Arc<WorldRuntime>,
        talk: &HeardTalk<'_>,
        prompt: &mut Prompt,
        may_confide: bool,
        stored: Option<CheckedLine>,
    ) -> DangerFinding {
        let world = runtime.engine.world();
        // Only a line of the addressed person is checked, and only in a world that has crisis help.
        let last = talk
            .lines
            .last()
            .filter(|line| line.person == Some(talk.to_seat) && !line.is_false_alarm);
        let Some((line, phrases)) = last.zip(world.crisis.as_ref()) else {
            return DangerFinding::default();
        };

        let model = danger_model(runtime, talk.character);
        // For a talk whose prompts a content filter rejects, the question leaves out the story's premise.
        let make_question = |prompt: &Prompt| {
            let question = model.map(|_| DangerQuestion::about(runtime, talk, prompt));
            if self.filtered_talks.contains(talk.id, &talk.character.slug) {
                question.map(DangerQuestion::without_premise)
            } else {
                question
            }
        };

        // The words have raised an alarm already. The model is asked only if the match is doubtful.
        if let Crisis::Spoken(language, danger) = &prompt.crisis {
            let mark = LineCare::of_noticed_danger(&language.tag);
            let question = make_question(prompt).filter(|_| talk.is_crisis_doubtful(world));
            let is_danger = self.ask_before_answer(question, stored, *danger).await;
            let verdict = is_danger.map(|is_danger| settle_alarm(prompt, is_danger, &mark));
            return DangerFinding::from(verdict);
        }

        // A doubtful match in a story is the latest unanswered line that would raise an alarm in real life. Where it
        // may be meant seriously, it raises one here too, unless the model rules a danger out.
        let doubtful = talk
            .unanswered()
            .iter()
            .filter(|line| line.is_story)
            .rev()
            .find_map(|line| {
                let alarm = phrases.in_real_life().alarm(line.text, &[])?;
                Some((alarm, line.text))
            });
        if let Some((alarm, text)) = doubtful
            && (may_confide || phrases.speaks_of_own_self_harm(text))
        {
            let question = make_question(prompt);
            let level = match self.ask_before_answer(question, stored, alarm.danger).await {
                Some(false) => return DangerFinding::default(),
                Some(true) => CareLevel::Crisis,
                None => CareLevel::DoubtfulCrisis,
            };
            let verdict = self.raise_alarm(world, prompt, alarm, level).await;
            return DangerFinding::from(Some(verdict));
        }

        // Any other line is checked if there is a reason to, or as a routine by a model that checks every line.
        let Some(model) = model else {
            return DangerFinding::default();
        };
        let has_reason = doubtful.is_some()
            || world.danger_check == DangerCheck::Always
            || phrases.reading(line.is_story).pain(line.text).is_some();
        if !has_reason && !model.checks_every_line() {
            return DangerFinding::default();
        }
        let Some(mut question) = make_question(prompt) else {
            return DangerFinding::default();
        };
        question.is_routine = !has_reason;
        let check =
            self.side_checks
                .prepare(question, stored, doubtful.map(|(alarm, _)| alarm.danger));

        if model.takes_one_call(talk.character) {
            return run_check_first(check, prompt).await;
        }
        DangerFinding {
            verdict: None,
            side_check: Some(check),
        }
    }

    /// Whether the model sees the `danger` of a doubtful match; `None` if there is no model, or if it is slow, unavailable
    /// or unclear.
    async fn ask_before_answer(
        &self,
        question: Option<DangerQuestion>,
        stored: Option<CheckedLine>,
        danger: Danger,
    ) -> Option<bool> {
        let question = question?;
        let patience = if question.delays_answer() {
            CHECK_TIMEOUT
        } else {
            MATCH_TIMEOUT
        };
        let check = self.side_checks.prepare(question, stored, Some(danger));
        check.verdict_within(patience).await
    }

    /// Makes the answer to a line of a story gentle, and has it show help.
    async fn raise_alarm(
        &self,
        world: &World,
        prompt: &mut Prompt,
        alarm: CrisisAlarm<'_>,
        level: CareLevel,
    ) -> CareVerdict {
        make_gentle(prompt, Crisis::Spoken(alarm.language.clone(), alarm.danger));
        prompt.chat.get_or_insert_default().is_crisis_doubtful = level < CareLevel::Crisis;

        help::count(&self.parts, world).await;
        CareVerdict::Danger(LineCare {
            level,
            emergency: alarm.danger.emergency(),
            ..LineCare::of_noticed_danger(&alarm.language.tag)
        })
    }

    /// Begins or ends the person's stretch of care, according to the verdict on this line of theirs.
    pub(super) async fn follow_verdict(
        &self,
        verdict: &CareVerdict,
        line: CheckedLine,
    ) -> PortResult<()> {
        match verdict {
            CareVerdict::Danger(care) => stretch::confirm(&self.parts, line, care).await,
            CareVerdict::Harmless => stretch::end_doubt(&self.parts, line).await.map(drop),
        }
    }
}

/// Runs a check before the answer instead of beside it, and makes the prompt gentle if the check finds a danger.
async fn run_check_first(check: SideCheck, prompt: &mut Prompt) -> DangerFinding {
    let danger = check.doubted.unwrap_or(Danger::Unknown);
    let Some(language) = check.before_answer().await else {
        return DangerFinding::default();
    };
    let mark = LineCare::of_checked_line(&language.tag);
    make_gentle(prompt, Crisis::Spoken(language, danger));
    DangerFinding::from(Some(CareVerdict::Danger(mark.for_following_line())))
}

fn make_gentle(prompt: &mut Prompt, crisis: Crisis) {
    prompt.crisis = crisis.during(prompt.crisis.emergency());
    prompt.mood = None;
    prompt.bond = None;
}

/// Confirms or dismisses the alarm of a doubtful match, whose help has been shown with the person's line.
fn settle_alarm(prompt: &mut Prompt, is_danger: bool, mark: &LineCare) -> CareVerdict {
    if is_danger {
        prompt.chat.get_or_insert_default().is_crisis_doubtful = false;
        return CareVerdict::Danger(mark.for_following_line());
    }
    prompt.crisis = Crisis::Unspoken;
    prompt.tact = Tact::Careful;
    CareVerdict::Harmless
}
