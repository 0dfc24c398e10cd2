//! The dialect port, which turns a prompt into words. It is the only slow and unreliable part of a step.

use async_trait::async_trait;
pub use parlor_model::Utterance;
use parlor_model::{LineKey, Mood, Name, Roll, SpeechAct, TokenCount};
use parlor_ports::error::PortResult;
use parlor_ranking::Embedding;
use parlor_world::prompt::PromptOutline;
use parlor_world::{Character, Prompt, PromptLine};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc;
use uuid::Uuid;

/// A text generator.
#[async_trait]
pub trait Dialect: Send + Sync {
    /// Says one line. A scripted dialect uses only the prompt's dice, so the same prompt gives the same text.
    ///
    /// # Errors
    /// Retryable if it may succeed later; terminal if it never can.
    async fn speak(&self, prompt: &Prompt) -> PortResult<Utterance>;

    /// True when speaking takes so long (a language model) that nothing else may wait for it.
    fn is_slow(&self) -> bool {
        false
    }

    /// True while it has a language model, but uses it only for people.
    fn keeps_own_life_scripted(&self) -> bool {
        false
    }

    /// How many of the latest lines of [`Prompt::memory`] it uses; `None`: all of them. The caller may leave the
    /// others out of the prompt.
    fn looks_back(&self) -> Option<u32> {
        None
    }

    /// False if its words depend neither on the speaker's mood and bond nor on the sentiment of lines. In that case the
    /// caller need not compute them.
    fn shows_feelings(&self) -> bool {
        true
    }

    /// True if a scripted dialect has a gentle line of its own for the painful line that `prompt` answers.
    fn consoles(&self, _prompt: &Prompt) -> bool {
        false
    }

    /// True if a scripted dialect has a line for the turn of a quarrel that `prompt` asks for.
    fn takes_turn(&self, _prompt: &Prompt) -> bool {
        false
    }

    /// True if a scripted dialect answers this line from what the person has said before. It is given memories only in
    /// that case, so most of its answers need no store query.
    fn needs_memories(&self, _speaker: &Character, _line: &str) -> bool {
        false
    }

    /// False if a scripted dialect can't tell what the latest line of `person` in the prompt means. That line may be
    /// serious, so no banter should follow it.
    fn understands(&self, _prompt: &Prompt, _person: &Name) -> bool {
        true
    }

    /// True if a scripted dialect has a line on the subject of the one that `prompt` answers, and not just one that would
    /// fit anywhere. In a room, it makes a side remark only then.
    fn matches_subject(&self, _prompt: &Prompt) -> bool {
        false
    }

    /// Questions that a scripted dialect can answer, and that the people in [`Prompt::to`] have not asked yet.
    fn topics(&self, _prompt: &Prompt) -> Vec<String> {
        Vec::new()
    }

    /// The language model that speaks for this character, if one does.
    fn chat_model(&self, _speaker: &Character) -> Option<&dyn ChatModel> {
        None
    }

    /// Says one line and streams it: pieces go to `pieces` in order as they are generated. The returned utterance is
    /// authoritative; it may differ from the joined pieces if they had to be cleaned, so the caller should replace
    /// them with it. The pieces of a failed call are void. A dropped receiver changes nothing.
    async fn speak_in_pieces(
        &self,
        prompt: &Prompt,
        pieces: &mpsc::Sender<String>,
    ) -> PortResult<Utterance> {
        let utterance = self.speak(prompt).await?;
        // The caller may have dropped the receiver, and still gets the whole line.
        let _ = pieces.send(utterance.text.clone()).await;
        Ok(utterance)
    }
}

/// The token counts of a persona that leaves no space for a conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PersonaOverflow {
    /// The persona's length.
    pub tokens: usize,
    /// The length that would fit.
    pub tokens_max: usize,
}

/// The token budget of a prompt for lines and memories.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct MemoryBudget {
    /// How many of the oldest lines of [`Prompt::memory`] don't fit. It changes rarely as a talk grows.
    pub lines_out_of_sight: usize,
    /// How many more are dropped next, if that may be soon.
    pub lines_leaving: usize,
    /// True if the next prompt is to drop them even if they still fit.
    pub are_leaving_next: bool,
    /// The most tokens that the prompt may have.
    pub context_tokens: u32,
    /// The tokens that are left for memories.
    pub tokens: usize,
    /// The share of `tokens` for the memories that change from line to line.
    pub relevant_tokens: usize,
}

/// An estimate of what it takes to summarize lines. The model's reasoning is not included.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct SummaryCost {
    pub calls: u64,
    pub tokens: TokenCount,
    /// `None` if no price is known.
    pub money: Option<f64>,
    /// True if the price is the provider's, in US dollars. Otherwise it comes from the setting `prices`.
    pub is_price_published: bool,
}

impl std::ops::Add for SummaryCost {
    type Output = Self;

    fn add(mut self, other: Self) -> Self {
        self.calls += other.calls;
        self.tokens += other.tokens;
        // The sum of the prices that are known, or `None` if neither is.
        self.money = self.money.into_iter().chain(other.money).reduce(f64::add);
        self.is_price_published |= other.is_price_published;
        self
    }
}

/// A model that turns texts into vectors, which are close to each other if the texts mean the same.
#[async_trait]
pub trait Embedder: Send + Sync {
    /// Provider and model.
    fn name(&self) -> &str;

    /// Returns one embedding per text, all with the same dimensions. The usage is charged to the world and to `payer`.
    ///
    /// # Errors
    /// Terminal if the provider rejects these texts, though it may accept others.
    async fn embed(&self, texts: &[String], payer: Option<Uuid>) -> PortResult<Vec<Embedding>>;
}

/// A question about the meaning of a few lines, which matching words can't settle.
#[derive(Debug, Clone, Copy)]
pub enum MeaningQuestion<'a> {
    /// Does this line of a person say that somebody is in real danger?
    Danger {
        line: &'a str,
        /// What the story is about, if the talk is one.
        story: Option<&'a str>,
        /// The lines before it, oldest first.
        earlier: &'a [PromptLine],
        /// True if the line is checked only because every line is.
        is_routine: bool,
    },
    /// Did the character reveal `fact` in its `reply` to `line`?
    Telling {
        fact: &'a str,
        line: &'a str,
        reply: &'a str,
    },
}

/// What a summary is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SummarySubject {
    /// What is known of a person, from all their talks with the character.
    Person,
    /// What has happened in one talk.
    Recap,
}

/// What a language model does for chats with people, besides speaking.
#[async_trait]
pub trait ChatModel: Send + Sync {
    /// How many tokens a prompt of this speaker may have in a talk with people; `None` if that is not known.
    async fn context_tokens(&self, _speaker: &Arc<Character>) -> Option<u32> {
        None
    }

    /// How many tokens such a prompt can grow to for a text that can't be left out; `None` if that is not known.
    async fn context_ceiling(&self, _speaker: &Arc<Character>) -> Option<u32> {
        None
    }

    /// How the model's context is shared between the talk and memories. The memories in the prompt don't affect that.
    async fn memory_budget(&self, prompt: &Prompt) -> MemoryBudget;

    /// The entries of [`parlor_world::prompt::PromptMemories::relevant`] that the model will be shown, best first.
    async fn relevant_in_sight(&self, prompt: &Prompt) -> Vec<LineKey>;

    /// The parts of the request that this prompt becomes; `None` if the model can't tell.
    async fn outline(&self, _prompt: &Prompt) -> Option<PromptOutline> {
        None
    }

    /// The model that embeds lines for recall, if the operator names one.
    fn embedder(&self) -> Option<Arc<dyn Embedder>>;

    /// By how much the speaker's persona is too long, if it is.
    async fn persona_overflow(&self, prompt: &Prompt) -> Option<PersonaOverflow>;

    /// How many of the first of these lines one call of [`Self::summarize`] can take; at least one.
    async fn summary_capacity(
        &self,
        _prompt: &Prompt,
        _subject: SummarySubject,
        lines: &[PromptLine],
    ) -> usize {
        lines.len()
    }

    /// Estimates a summary of all these lines, written from scratch. It makes no model call.
    async fn summary_cost(
        &self,
        _prompt: &Prompt,
        _subject: SummarySubject,
        _lines: &[PromptLine],
    ) -> SummaryCost {
        SummaryCost::default()
    }

    /// True if the operator wants every line of a person checked for a danger, in all worlds that ask a model at all.
    fn checks_every_line(&self) -> bool {
        false
    }

    /// True if the speaker's model runs nearby, where even a short call may take long.
    fn is_local(&self, _speaker: &Character) -> bool {
        false
    }

    /// True if the speaker's model works on one call at a time, so that a call which is not waited for still delays the next.
    fn takes_one_call(&self, _speaker: &Character) -> bool {
        false
    }

    /// For how much longer the speaker's model needs its cache for somebody's talk. A call that can wait would push
    /// that talk out of the cache during this time.
    fn cache_needed_for(&self, _speaker: &Character) -> Option<Duration> {
        None
    }

    /// Asks the speaker's model a yes-or-no question, charged to the prompt's payer. `None` if it answers neither.
    async fn confirms(&self, _prompt: &Prompt, _question: MeaningQuestion<'_>) -> Option<bool> {
        None
    }

    /// Has the model begin an answer to this prompt, only to see whether the provider's content filter rejects it. `None` if
    /// the call fails in another way.
    async fn is_filtered(&self, _prompt: &Prompt) -> Option<bool> {
        None
    }

    /// Updates the summary `before` with these lines. If the model declines, the error's general state is `Refused`.
    async fn summarize(
        &self,
        prompt: &Prompt,
        subject: SummarySubject,
        before: &str,
        lines: &[PromptLine],
    ) -> PortResult<String>;
}

/// The inputs for phrasing a line of a conversation that was planned in full.
#[derive(Debug, Clone, Copy)]
pub struct PhraseRequest<'a> {
    pub act: SpeechAct,
    /// Its tone: happy or unhappy about the topic.
    pub tone: Mood,
    /// How the speaker feels, whatever they think of the topic.
    pub mood: Mood,
    /// The slug of the speaker's character.
    pub character: &'a str,
    pub topic: &'a str,
    pub speaker_name: &'a str,
    /// The name of the character who is spoken to.
    pub other: &'a str,
    /// Something that the speaker likes.
    pub like: Option<&'a str>,
}

/// Phrases lines that are already decided. It is pure, and fast enough for a million lines in seconds.
pub trait Phrasing: Send + Sync {
    /// Puts a line into words, and also returns the number of the saying it used. Avoids those in `used`, which has
    /// the oldest first, if another one fits.
    fn say(&self, phrase: &PhraseRequest<'_>, used: &[u32], roll: &mut Roll) -> (u32, String);

    /// Each saying, by number, with everyday words in its placeholders; used to score its sentiment.
    fn samples(&self) -> Vec<String>;
}
