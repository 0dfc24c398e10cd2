//! The recent lines of a talk that go into a character's prompt. Older lines are only recalled.
//!
//! Chats and rooms read a [`HistorySpan`] from their tables; all that is decided about it is decided here.

use crate::talk::parts::TalkParts;
use parlor_engine::rooms::GENTLE_ROOM_LINES;
use parlor_memory::Forgetting;
use parlor_memory::turn::{TalkHistory, TurnContext, chat_model, needs_memories};
use parlor_model::talks::talk::TalkLine;
use parlor_model::{LineCare, MessageId};
use parlor_ports::PortResult;
use parlor_runtime::WorldRuntime;
use parlor_world::{Character, World};
use std::sync::Arc;

/// A model gets up to two blocks of a long talk. The start moves by half a block at a time, so that it can be cached.
const BLOCK_LINES_MIN: u32 = 128;
const BLOCK_LINES_MAX: u32 = 1_000;
/// A block has one line for this many tokens of the model's context. Lines of usual length overfill the context then,
/// and reading more of them would only make answers slower as the talk grows.
const CONTEXT_TOKENS_PER_LINE: u32 = 32;
/// Where the byte limit cuts a history, its start is rounded up to a multiple of this, so that it moves less often.
const LONG_BLOCK_LINES: u32 = 20;
/// A script gets this many, or the world's window if that is more.
const SCRIPTED_LINES: u32 = 60;

/// Who will read a history, which determines how long it is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum HistoryReader {
    Script,
    Model { block_lines: u32 },
}

impl HistoryReader {
    /// The reader for a character who talks with this many others. More others mean more lines to read, because the
    /// character may not have heard what they said to each other.
    pub(crate) async fn of(
        runtime: &WorldRuntime,
        character: &Arc<Character>,
        others: usize,
    ) -> Self {
        let Some(model) = chat_model(runtime, character) else {
            return Self::Script;
        };

        // A lorebook may search further back than the prompt reaches.
        let has_lore = character.card.as_ref().is_some_and(|card| card.has_book());
        let lines = match model.context_tokens(character).await {
            Some(tokens) if !has_lore => tokens / CONTEXT_TOKENS_PER_LINE,
            _ => BLOCK_LINES_MAX,
        };
        let others = u32::try_from(others).unwrap_or(u32::MAX);
        let block_lines = lines.saturating_mul(others);
        Self::Model {
            block_lines: block_lines.clamp(BLOCK_LINES_MIN, BLOCK_LINES_MAX),
        }
    }

    pub(crate) fn is_model(self) -> bool {
        self != Self::Script
    }
}

/// The lines to read: those with an order above `after`, up to and including `through`. They are read from the latest
/// back, until they add up to [`Self::BYTES_MAX`].
#[derive(Debug, Clone, Copy)]
pub(crate) struct HistorySpan {
    pub(crate) after: u32,
    pub(crate) through: u32,
    has_model: bool,
}

impl HistorySpan {
    /// About 250,000 tokens.
    pub(crate) const BYTES_MAX: u32 = 1 << 20;

    pub(crate) fn through(through: u32, world: &World, reader: HistoryReader) -> Self {
        let after = match reader {
            HistoryReader::Model { block_lines } => {
                // The start is a multiple of half a block, and lies three to four half blocks back.
                let step = block_lines / 2;
                (through / step).saturating_sub(3) * step
            }
            HistoryReader::Script => {
                through.saturating_sub(world.memory.window.max(SCRIPTED_LINES))
            }
        };
        Self {
            after,
            through,
            has_model: reader.is_model(),
        }
    }

    pub(crate) fn lines(self) -> u32 {
        self.through - self.after
    }
}

/// What was read for an answer.
pub(crate) struct WitnessedLines {
    pub(crate) span: HistorySpan,
    /// Oldest first.
    pub(crate) lines: Vec<TalkLine>,
    /// The line to answer or continue. It goes to the end, where dialects look for it.
    pub(crate) last: Option<TalkLine>,
    /// The id of the line that is being written.
    pub(crate) answer: MessageId,
}

impl WitnessedLines {
    /// Selects the lines that the speaker may draw on in front of the turn's listeners.
    pub(crate) async fn history(
        self,
        parts: &TalkParts,
        runtime: &WorldRuntime,
        context: &TurnContext<'_>,
    ) -> PortResult<TalkHistory> {
        let after = self.start();
        let care = self.care_owed(context);
        let Self {
            span,
            mut lines,
            last,
            answer,
        } = self;
        let first_order = lines.first().map_or(span.through + 1, |line| line.order);
        // The history is whole if it reaches back to the talk's first line.
        let is_whole = after == 0 && first_order == 1;

        let first_line = lines.first().filter(|_| is_whole).cloned();

        // Keep the lines that the speaker remembers and the listeners may hear. Gossip is left out, and `last` is added
        // below.
        let hearers = context.hearers();
        let omits_private_lines = lines
            .iter()
            .any(|line| context.is_own_memory(line) && hearers.is_withheld_until_shared(line));
        lines.retain(|line| {
            line.order > after
                && line.passes_on.is_none()
                && last.as_ref().is_none_or(|last| last.id != line.id)
                && context.is_own_memory(line)
                && hearers.may_hear(line)
                // A script reads no marks, and might allude to a line that a listener has missed.
                && (span.has_model || !hearers.is_missed_by_a_person(line))
        });

        // Most of a script's answers quote nothing, so they are spared reading the asker's notebook.
        let asker = context.account_at(context.turn.asker);
        let reads_the_past = span.has_model
            || last
                .as_ref()
                .is_some_and(|line| needs_memories(runtime, &context.character, &line.text));
        let people = context
            .talk
            .members
            .iter()
            .filter_map(|member| member.account)
            .filter(|person| reads_the_past || Some(*person) != asker);
        let talk = context.talk;
        let store = &**parts.store();
        let (forgetting, playthrough) = tokio::try_join!(
            Forgetting::in_talk(store, talk, &context.character.slug, people.collect()),
            parts.process.facts.playthrough(&talk.world, asker, store),
        )?;

        let overtaken = forgetting.overtaken_answer(asker, talk.id, lines.iter());
        lines.retain(|line| {
            Some(line.id) != overtaken
                && forgetting
                    .withholds(talk.id, line, asker, &playthrough)
                    .is_none()
        });
        // A turn may follow a hidden line, but gets its words only in order to continue them. A line that a filter has
        // rejected is answered by a script.
        let last = last
            .filter(|line| !line.changes.hidden || line.changes.rejected || line.id == answer)
            .filter(|line| !forgetting.has_cleared(asker, talk.id, line));
        lines.extend(last);
        Ok(TalkHistory {
            lines,
            answer,
            before: span.through + 1,
            unread: after,
            is_whole,
            is_beginning_forgotten: first_line
                .is_some_and(|line| forgetting.has_cleared(asker, talk.id, &line)),
            omits_private_lines,
            is_only_viewed: false,
            care,
            playthrough: Arc::new(playthrough),
        })
    }

    /// The order after which the history starts.
    fn start(&self) -> u32 {
        let mut bytes = 0;
        for line in self.lines.iter().rev() {
            bytes += line.text.len();
            if bytes >= HistorySpan::BYTES_MAX as usize {
                let cut = line.order.next_multiple_of(LONG_BLOCK_LINES);
                return self.span.after.max(cut);
            }
        }
        self.span.after
    }

    /// The care that the answer must take. It is that of the line that is answered, and for a model also that of other
    /// people's recent lines. A script's gentle lines would tell the others that something is wrong.
    fn care_owed(&self, context: &TurnContext<'_>) -> Option<LineCare> {
        let recent = self
            .lines
            .iter()
            .enumerate()
            .rev()
            .take(GENTLE_ROOM_LINES as usize);
        let addressed = context.account_at(context.turn.to);
        let owed = recent
            .filter(|(index, line)| {
                self.span.has_model
                    && line.account != addressed
                    && !line.is_found_harmless(&self.lines[index + 1..])
            })
            .map(|(_, line)| line.crisis_care().cloned())
            .fold(context.turn.care.clone(), LineCare::combine)?;

        // Where other people listen, the character knows of an emergency only from lines that they have heard too.
        let emergency = context.turn.care.as_ref().and_then(|care| care.emergency);
        Some(LineCare {
            emergency: emergency.filter(|_| context.listeners().len() <= 1),
            ..owed
        })
    }
}
