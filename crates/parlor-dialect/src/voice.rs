//! Wraps a dialect with its fallback, and enforces the format of a line.

use crate::gibberish::Gibberish;
use crate::phrases::quotable;
use async_trait::async_trait;
use parlor_llm::dialect::LlmDialect;
use parlor_model::text::nameless::said_to;
use parlor_model::text::tidy;
use parlor_model::{AnswerState, ConversationId, Name};
use parlor_ports::error::{PortError, PortResult};
use parlor_services::dialect::{ChatModel, Dialect, Utterance};
use parlor_world::{Character, Prompt, Purpose};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::error::Elapsed;
use tokio::time::timeout;

/// How long a person who has just spoken of a danger, or is in an emergency, waits
/// for a model before the character answers without it.
/// The answer is to be there within 20 seconds, of which recall may take two.
const CRISIS_PATIENCE: Duration = Duration::from_secs(17);

/// The source of lines that a dialect tries first.
#[derive(Clone)]
pub(crate) enum FirstChoice {
    /// A dialect that always produces a line.
    Scripted(Arc<dyn Dialect>),
    /// A language model, if one is named for the speaker.
    Llm(Arc<LlmDialect>),
}

/// A dialect that a step can ask.
pub(crate) struct DialectWithFallback {
    name: String,
    first: FirstChoice,
    fallback: Option<Arc<dyn Dialect>>,
    failures: AtomicU64,
}

impl DialectWithFallback {
    pub(crate) fn new(
        name: String,
        first: FirstChoice,
        fallback: Option<Arc<dyn Dialect>>,
    ) -> Self {
        Self {
            name,
            first,
            fallback,
            failures: AtomicU64::new(0),
        }
    }

    /// The fallback's line. It is marked as a fallback if another dialect should have spoken and failed.
    async fn fall_back(
        &self,
        prompt: &Prompt,
        is_marked_as_fallback: bool,
    ) -> PortResult<Utterance> {
        // A fallback that has a gentle line of its own says that instead of the standard one.
        let gentle = match (gentle_reply(prompt), &self.fallback) {
            (Some(_), Some(fallback)) if is_fit(&**fallback, prompt) => None,
            (gentle, _) => gentle,
        };
        let utterance = match (gentle.or_else(|| discreet_gossip(prompt)), &self.fallback) {
            (Some(said), _) => said,
            (None, Some(fallback)) => fallback.speak(prompt).await?,
            (None, None) => Gibberish.speak(prompt).await?,
        };
        let mut line = scripted_line(prompt, utterance);
        line.marks.fallback = is_marked_as_fallback;
        line.skips_quarrel_turn = prompt.quarrels.turn.is_some()
            && !self
                .fallback
                .as_ref()
                .is_some_and(|fallback| fallback.takes_turn(prompt));
        Ok(line)
    }

    /// Tidies the first dialect's line, or replaces it by the fallback's if it was filtered or the dialect failed.
    async fn settle(
        &self,
        prompt: &Prompt,
        outcome: PortResult<Utterance>,
    ) -> PortResult<Utterance> {
        match outcome {
            Ok(said) if said.is_filtered && self.may_fall_back(prompt) => {
                let is_marked_as_fallback = true;
                Ok(Utterance {
                    is_filtered: true,
                    tokens: said.tokens,
                    ..self.fall_back(prompt, is_marked_as_fallback).await?
                })
            }
            Ok(said) => {
                let text = match &self.first {
                    FirstChoice::Scripted(_) => return Ok(scripted_line(prompt, said)),
                    FirstChoice::Llm(_) if prompt.chat.is_some() => said.text,
                    // No `said_to`: the model was told not to use the placeholder name, and pieces may already be
                    // shown.
                    FirstChoice::Llm(_) => tidy(said.text),
                };
                Ok(Utterance { text, ..said })
            }
            Err(error) if prompt.refuses_fallback() => Err(error),
            // The caller can retry, or has to do without a line. A person in crisis always gets an answer.
            Err(error)
                if !prompt.crisis.is_mentioned()
                    && (error.is_retryable() || self.fallback.is_none()) =>
            {
                Err(error)
            }
            Err(error) => {
                self.log_failure(&error);
                let is_marked_as_fallback = true;
                Ok(Utterance {
                    trouble: Some(error.state()),
                    ..self.fall_back(prompt, is_marked_as_fallback).await?
                })
            }
        }
    }

    /// True if a scripted line can take the place of a reply that was withheld from a client.
    fn may_fall_back(&self, prompt: &Prompt) -> bool {
        (self.fallback.is_some() || prompt.crisis.is_mentioned()) && !prompt.refuses_fallback()
    }

    /// A provider that is down fails every line, so only the first, second, fourth, eighth failure and so on are
    /// logged. The metrics count them all.
    fn log_failure(&self, error: &PortError) {
        let failures = 1 + self.failures.fetch_add(1, Ordering::Relaxed);
        if failures.is_power_of_two() {
            tracing::warn!(dialect.name = self.name, failures, %error,
                "a dialect failed; its fallback speaks");
        }
    }

    /// True if the first dialect is skipped: no model is named for the speaker or allowed in this conversation, or a
    /// scripted line would not suit what a person has said.
    fn skips_first_choice(&self, prompt: &Prompt) -> bool {
        match &self.first {
            FirstChoice::Scripted(dialect) => {
                discreet_gossip(prompt).is_some() || !is_fit(&**dialect, prompt)
            }
            FirstChoice::Llm(llm) => {
                !llm.speaks_for(&prompt.speaker)
                    || llm.leaves_to_script(prompt)
                    || prompt.conversation.is_some_and(ConversationId::is_scripted)
            }
        }
    }

    /// The dialect that speaks while no language model does.
    fn script(&self) -> &dyn Dialect {
        match (&self.first, &self.fallback) {
            (FirstChoice::Llm(_), Some(fallback)) => &**fallback,
            _ => self.first_dialect(),
        }
    }

    fn first_dialect(&self) -> &dyn Dialect {
        match &self.first {
            FirstChoice::Scripted(dialect) => &**dialect,
            FirstChoice::Llm(llm) => &**llm,
        }
    }
}

/// A script's line as it is said, with what the world's facts and actions make of it.
fn scripted_line(prompt: &Prompt, mut said: Utterance) -> Utterance {
    let script_text = said_to(&prompt.to, tidy(said.text));
    let Some(plot) = &prompt.plot else {
        return Utterance {
            text: script_text,
            ..said
        };
    };
    // A line counts as matched if the plot has words for it.
    said.marks.is_unmatched &= plot.scripted_words.is_none();
    let words = plot.scripted_words.clone().unwrap_or(script_text);
    Utterance {
        text: match &plot.remark {
            Some(remark) => format!("{remark} {words}"),
            None => words,
        },
        calls: Vec::from_iter(plot.scripted_call.clone()),
        ..said
    }
}

/// False if the line must be gentle, and this scripted dialect has no such line. In a crisis none has.
fn is_fit(dialect: &dyn Dialect, prompt: &Prompt) -> bool {
    !prompt.is_gentle() || (!prompt.crisis.is_mentioned() && dialect.consoles(prompt))
}

/// The reply that replaces a scripted line when a person talks about a danger or other pain.
fn gentle_reply(prompt: &Prompt) -> Option<Utterance> {
    if !prompt.is_gentle() {
        return None;
    }
    let earlier_lines: Vec<_> = prompt.memory.iter().map(|line| &*line.text).collect();
    prompt
        .crisis
        .answer(&earlier_lines, &prompt.dice)
        .or_else(|| prompt.tact.answer(&earlier_lines, &prompt.dice))
        .map(Utterance::new)
}

/// The line that replaces scripted gossip with nothing to quote: it mentions only with whom the speaker has talked. A
/// script can't tell whether a person's words are fit to be passed on, and a character's may have no whole sentence of
/// their own.
fn discreet_gossip(prompt: &Prompt) -> Option<Utterance> {
    let Purpose::Gossip(quote) = &prompt.purpose else {
        return None;
    };
    (prompt.is_gossip_about_person || quotable(&quote.text).is_none())
        .then(|| Utterance::new(format!("I have just been talking with {}.", quote.speaker)))
}

/// Awaits the line, with a timeout if it is urgent.
async fn with_crisis_timeout(
    prompt: &Prompt,
    speaking: impl Future<Output = PortResult<Utterance>>,
) -> PortResult<Utterance> {
    if !prompt.crisis.is_urgent() {
        return speaking.await;
    }
    // Boxed, or the timer would make the future of every line several times as large.
    Box::pin(timeout(CRISIS_PATIENCE, speaking))
        .await
        .unwrap_or_else(|_| Err(too_slow_for_crisis()))
}

/// Streams the line to a person in crisis. The timeout applies to each piece, so words that keep coming are not cut.
async fn stream_with_crisis_timeout(
    dialect: &dyn Dialect,
    prompt: &Prompt,
    pieces: &mpsc::Sender<String>,
) -> PortResult<Utterance> {
    let (sender, mut receiver) = mpsc::channel(pieces.max_capacity());
    let speaking = async move { Ok(dialect.speak_in_pieces(prompt, &sender).await) };
    let passing_on = async {
        while let Some(piece) = timeout(CRISIS_PATIENCE, receiver.recv()).await? {
            // This fails only if the reader has gone, and the whole utterance is returned anyway.
            let _ = pieces.send(piece).await;
        }
        Ok::<_, Elapsed>(())
    };
    let (said, ()) = tokio::try_join!(speaking, passing_on).map_err(|_| too_slow_for_crisis())?;
    said
}

fn too_slow_for_crisis() -> PortError {
    PortError::terminal("language model", "too slow for a person in crisis")
        .with_state(AnswerState::Slow)
}

#[async_trait]
impl Dialect for DialectWithFallback {
    async fn speak(&self, prompt: &Prompt) -> PortResult<Utterance> {
        if self.skips_first_choice(prompt) {
            return self.fall_back(prompt, false).await;
        }
        let is_scripted = matches!(self.first, FirstChoice::Scripted(_));
        match with_crisis_timeout(prompt, self.first_dialect().speak(prompt)).await {
            Ok(said) if is_scripted && !said.is_filtered => Ok(scripted_line(prompt, said)),
            // Boxed, or the future of every scripted line would be several times as large.
            said => Box::pin(self.settle(prompt, said)).await,
        }
    }

    fn is_slow(&self) -> bool {
        self.first_dialect().is_slow()
    }

    fn keeps_own_life_scripted(&self) -> bool {
        self.first_dialect().keeps_own_life_scripted()
    }

    fn chat_model(&self, speaker: &Character) -> Option<&dyn ChatModel> {
        self.first_dialect().chat_model(speaker)
    }

    fn consoles(&self, prompt: &Prompt) -> bool {
        self.first_dialect().consoles(prompt)
    }

    fn shows_feelings(&self) -> bool {
        let fallback = self.fallback.as_ref();
        self.first_dialect().shows_feelings()
            || fallback.is_some_and(|other| other.shows_feelings())
    }

    fn needs_memories(&self, speaker: &Character, line: &str) -> bool {
        let fallback = self.fallback.as_ref();
        self.first_dialect().needs_memories(speaker, line)
            || fallback.is_some_and(|other| other.needs_memories(speaker, line))
    }

    fn understands(&self, prompt: &Prompt, person: &Name) -> bool {
        self.fallback
            .as_deref()
            .into_iter()
            .chain([self.first_dialect()])
            .all(|dialect| dialect.understands(prompt, person))
    }

    fn matches_subject(&self, prompt: &Prompt) -> bool {
        self.script().matches_subject(prompt)
    }

    fn topics(&self, prompt: &Prompt) -> Vec<String> {
        self.script().topics(prompt)
    }

    fn looks_back(&self) -> Option<u32> {
        let own = self.first_dialect().looks_back()?;
        match &self.fallback {
            Some(fallback) => fallback.looks_back().map(|other| other.max(own)),
            None => Some(own),
        }
    }

    async fn speak_in_pieces(
        &self,
        prompt: &Prompt,
        pieces: &mpsc::Sender<String>,
    ) -> PortResult<Utterance> {
        let is_scripted = matches!(self.first, FirstChoice::Scripted(_));
        if is_scripted || self.skips_first_choice(prompt) {
            let said = self.speak(prompt).await?;
            // This fails only if the reader has gone, and the whole utterance is returned anyway.
            let _ = pieces.send(said.text.clone()).await;
            return Ok(said);
        }
        let said = if prompt.crisis.is_urgent() {
            Box::pin(stream_with_crisis_timeout(
                self.first_dialect(),
                prompt,
                pieces,
            ))
            .await
        } else {
            self.first_dialect().speak_in_pieces(prompt, pieces).await
        };
        self.settle(prompt, said).await
    }
}
