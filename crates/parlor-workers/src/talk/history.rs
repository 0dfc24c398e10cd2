//! The lines of its own talk that a character has before it. Older ones are recalled.
//!
//! Chats and rooms read a [`HistorySpan`] from their tables; all that is decided about it is decided here.

use crate::memory::Forgetting;
use crate::step::WorldRuntime;
use crate::turn::{TalkHistory, TurnContext, needs_memories};
use parlor_engine::rooms::GENTLE_ROOM_LINES;
use parlor_model::room::RoomLine;
use parlor_model::{LineCare, MessageId, World};
use parlor_ports::PortResult;
use parlor_ports::store::Store;

/// A model gets between two and three blocks of a long talk, so that the start rarely moves and can be cached.
const BLOCK_LINES: u32 = 500;
/// The same where lines are so long that those blocks exceed the bytes.
const LONG_BLOCK_LINES: u32 = 20;
/// A script gets this many, or the world's window if that is more.
const SCRIPTED_LINES: u32 = 60;

/// The orders to read, from the latest back, until there are [`Self::BYTES_MAX`].
#[derive(Debug, Clone, Copy)]
pub(crate) struct HistorySpan {
    pub(crate) after: u32,
    pub(crate) through: u32,
    has_model: bool,
}

impl HistorySpan {
    /// About 250,000 tokens.
    pub(crate) const BYTES_MAX: u32 = 1 << 20;

    pub(crate) fn through(through: u32, world: &World, has_model: bool) -> Self {
        let after = match has_model {
            true => (through / BLOCK_LINES).saturating_sub(2) * BLOCK_LINES,
            false => through.saturating_sub(world.memory.window.max(SCRIPTED_LINES)),
        };
        Self {
            after,
            through,
            has_model,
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
    pub(crate) lines: Vec<RoomLine>,
    /// The line to answer or continue. It goes to the end, where dialects look for it.
    pub(crate) last: Option<RoomLine>,
    /// The id of the line that is being written.
    pub(crate) answer: MessageId,
}

impl WitnessedLines {
    /// Those that the speaker may draw on before these listeners.
    pub(crate) async fn history(
        self,
        store: &dyn Store,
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
        let is_whole = after == 0 && lines.first().map_or(span.through + 1, |line| line.order) == 1;
        let hearers = context.hearers();
        lines.retain(|line| {
            line.order > after
                && line.passes_on.is_none()
                && last.as_ref().is_none_or(|last| last.id != line.id)
                && context.is_own_memory(line)
                && hearers.may_hear(line)
                // A script reads no marks, and would allude to what a listener can't know.
                && (span.has_model || !hearers.is_missed_by_a_person(line))
        });

        // Most of a script's answers quote nothing, so they are spared reading the asker's notebook.
        let asker = context.account_at(context.turn.asker);
        let reads_the_past = span.has_model
            || last
                .as_ref()
                .is_some_and(|line| needs_memories(runtime, &context.me, &line.text));
        let people = context
            .room
            .members
            .iter()
            .filter_map(|member| member.account);
        let people = people.filter(|person| reads_the_past || Some(*person) != asker);
        let world = &context.room.world;
        let forgetting = Forgetting::load(store, world, &context.me.slug, people.collect()).await?;

        // A person who has had everything forgotten still has their own lines in a talk that they continue.
        lines.retain(|line| {
            !forgetting.hides(line) && (line.account == asker || !forgetting.covers(line))
        });
        lines.extend(last);
        Ok(TalkHistory {
            lines,
            answer,
            before: span.through + 1,
            is_whole,
            care,
        })
    }

    /// The order after which the history starts.
    fn start(&self) -> u32 {
        let mut bytes = 0;
        let beyond = self.lines.iter().rev().find(|line| {
            bytes += line.text.len();
            bytes >= HistorySpan::BYTES_MAX as usize
        });
        let by_bytes = beyond.map_or(0, |line| line.order.next_multiple_of(LONG_BLOCK_LINES));
        self.span.after.max(by_bytes)
    }

    /// The mark of the line that is answered. A model is also gentle with the others at the table; a script's gentle
    /// lines would tell them that something is wrong.
    fn care_owed(&self, context: &TurnContext<'_>) -> Option<LineCare> {
        let recent = self.lines.iter().rev().take(GENTLE_ROOM_LINES as usize);
        let addressed = context.account_at(context.turn.to);
        let of_others = recent.filter(|line| self.span.has_model && line.account != addressed);
        of_others
            .map(|line| line.crisis_care().cloned())
            .fold(context.turn.care.clone(), LineCare::graver)
    }
}
