//! Asks the character's model whether a person's line speaks of a danger.
//!
//! The model can trigger help for a line that no phrase matched, and can decide a doubtful match. It is not asked about
//! an outright statement. The help for any match is shown without waiting for the model, and if the model is slow or
//! unavailable, the result of matching phrases stands.

use super::{Answerer, HeardTalk};
use crate::talk::help;
use parlor_model::care::{CareStretch, CareVerdict};
use parlor_model::world::file::DangerCheck;
use parlor_model::{Crisis, Danger, LineCare, MessageId, Prompt, Tact, World};
use parlor_ports::PortResult;
use parlor_ports::dialect::{ChatModel, MeaningQuestion};
use std::time::Duration;
use tokio::time::timeout;
use uuid::Uuid;

/// How long the answer to a doubtful match waits for the model's opinion.
const MATCH_TIMEOUT: Duration = Duration::from_secs(5);
/// How long the answer to any other line waits. For such a line, only the model can notice a danger.
const LINE_TIMEOUT: Duration = Duration::from_secs(15);
/// How many of the person's latest lines are used to detect their language.
const LANGUAGE_LINES: usize = 8;

impl Answerer {
    /// Asks the model about the talk's last line if the world's settings call for it, and adjusts the prompt to the
    /// verdict.
    pub(crate) async fn check_for_danger(
        &self,
        world: &World,
        model: &dyn ChatModel,
        talk: &HeardTalk<'_>,
        prompt: &mut Prompt,
    ) -> Option<CareVerdict> {
        let phrases = world.crisis.as_ref()?;
        let line = talk.lines.last()?;
        let matched = match &prompt.crisis {
            Crisis::Spoken(language, _) => Some(language.clone()),
            _ => None,
        };
        let is_due = match world.danger_check {
            DangerCheck::Never => false,
            _ if matched.is_some() => talk.is_crisis_doubtful(world),
            DangerCheck::Doubtful => phrases.pain(line.text).is_some(),
            DangerCheck::Always => true,
        };
        if !is_due || line.person != Some(talk.to_seat) || line.is_false_alarm {
            return None;
        }

        let time_limit = matched.as_ref().map_or(LINE_TIMEOUT, |_| MATCH_TIMEOUT);
        let asking = model.confirms(prompt, MeaningQuestion::Danger { line: line.text });
        let is_danger = timeout(time_limit, asking).await.ok()??;
        if !is_danger {
            matched?;
            prompt.crisis = Crisis::Unspoken;
            prompt.tact = Tact::Careful;
            return Some(CareVerdict::Harmless);
        }

        prompt.chat.get_or_insert_default().is_crisis_doubtful = false;
        if let Some(language) = matched {
            // Help was shown with the person's line, so the answer only follows it.
            let mark = LineCare::of_noticed_danger(&language.tag);
            return Some(CareVerdict::Danger(mark.followed()));
        }

        let theirs = talk
            .lines
            .iter()
            .rev()
            .filter(|it| it.person == line.person);
        let theirs: Vec<_> = theirs.take(LANGUAGE_LINES).map(|it| it.text).collect();
        let language = phrases.language_for_help(&theirs);
        let language = language.unwrap_or_else(|| phrases.default_language());
        prompt.crisis = Crisis::Spoken(language.clone(), Danger::Unknown);
        prompt.mood = None;
        prompt.bond = None;
        help::count(&self.runner, world).await;
        Some(CareVerdict::Danger(LineCare::of_noticed_danger(
            &language.tag,
        )))
    }

    /// Begins or ends the person's stretch of care, according to the verdict on this line of theirs.
    pub(super) async fn follow_verdict(
        &self,
        verdict: &CareVerdict,
        account: Uuid,
        talk: &HeardTalk<'_>,
        line: MessageId,
    ) -> PortResult<()> {
        let store = self.runner.store();
        let now = self.runner.clock().now();
        match verdict {
            CareVerdict::Danger(care) => {
                let stretch = CareStretch::begin(care.followed(), line, now);
                store.keep_stretch(account, Some(&stretch), now).await
            }
            CareVerdict::Harmless => {
                // Don't end a stretch that belongs to another line, which they may have said in the meantime.
                let stretch = store.care_context(account, talk.id).await?.stretch;
                if stretch.is_none_or(|stretch| stretch.line != line) {
                    return Ok(());
                }
                store.keep_stretch(account, None, now).await
            }
        }
    }
}
