//! What a character brings along from its world's own life into a talk with people.

use super::Answerer;
use super::heard::HeardTalk;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_engine::background::WITNESSED_LINES_MAX;
use parlor_engine::scene::prompt_line;
use parlor_model::talks::talk::TalkLine;
use parlor_model::{ConversationKind, Message, MessageKind, Name};
use parlor_ports::PortResult;
use parlor_ranking::RecallCue;
use parlor_world::prompt::PromptConversation;
use parlor_world::{Prompt, Recollection, World};

/// How many lines are kept of the end of a conversation.
const LINES_MAX: usize = 12;
/// How many witnessed lines are read, including those that were said while the talk went on.
const LINES_READ: u32 = 1_000;
/// After this long without a line, models have usually dropped the talk from their cache.
const PAUSE: TimeDelta = TimeDelta::minutes(5);
/// How far gossip is followed back to where it began.
const GOSSIP_DEPTH_MAX: usize = 8;

impl Answerer {
    /// Adds the conversations that the character has lately witnessed. While people talk with it, those are the ones from
    /// before, so that the prompt stays the same as the world goes on. Later ones are added for a line that names somebody
    /// who took part. A mystery's suspects bring none, because what they tell each other could give the case away.
    pub(super) async fn add_own_life(
        &self,
        world: &World,
        talk: &HeardTalk<'_>,
        history: &[TalkLine],
        prompt: &mut Prompt,
    ) -> PortResult<()> {
        if world.has_chat() || world.plot.mystery.is_some() {
            return Ok(());
        }

        let store = self.parts.store();
        let mut lines = store
            .witnessed(&world.name, &talk.me.name, LINES_READ)
            .await?;
        lines.retain(|line| {
            line.kind == MessageKind::Line
                && world.may_remember(talk.me, line)
                && talk.lines.iter().all(|heard| heard.text != line.text)
        });

        let resumed_at = resumed_at(history).unwrap_or_else(|| self.parts.clock().now());
        let since = lines
            .iter()
            .take_while(|line| line.created_at > resumed_at)
            .count();
        let latest = self
            .latest_conversations(&lines[since..], &talk.me.name)
            .await?;

        let mut named = Vec::new();
        if let Some(heard) = prompt.heard().filter(|_| !prompt.is_gentle()) {
            let cue = RecallCue::new(&heard.text, &[]);
            named = self.latest_conversations(&lines, &talk.me.name).await?;
            named.retain(|one| one.others.iter().any(|name| cue.mentions(name)));
        }

        let chat = prompt.chat.get_or_insert_default();
        chat.resumed_at = Some(resumed_at);
        chat.latest_conversations = latest;
        chat.named_conversations = named;
        Ok(())
    }

    /// The conversations that are worth knowing, the most important first. `lines` are newest first.
    async fn latest_conversations(
        &self,
        lines: &[Message],
        me: &Name,
    ) -> PortResult<Vec<PromptConversation>> {
        let lines = &lines[..lines.len().min(WITNESSED_LINES_MAX as usize)];
        let mut conversations = Vec::new();
        for last in last_lines(lines, me) {
            if self.began_among_characters(last).await? {
                conversations.push(ending_with(last, lines, me));
            }
        }
        Ok(conversations)
    }

    /// False for gossip that goes back to a person's line, which other people must not hear of in this way.
    async fn began_among_characters(&self, line: &Message) -> PortResult<bool> {
        let (mut kind, mut parent) = (line.conversation_kind, line.parent_id);
        for _ in 0..GOSSIP_DEPTH_MAX {
            let Some(id) = parent else { break };
            let Some(earlier) = self.parts.store().conversation(id).await? else {
                return Ok(false);
            };
            (kind, parent) = (earlier.kind, earlier.parent_id);
        }
        Ok(kind == ConversationKind::Duet)
    }
}

/// The time of the first line after the talk's latest pause.
fn resumed_at(history: &[TalkLine]) -> Option<DateTime<Utc>> {
    let sitting = history
        .chunk_by(|one, next| next.at - one.at < PAUSE)
        .next_back()?;
    Some(sitting[0].at)
}

/// The last line of each conversation that is worth knowing: the character's latest, its latest that did not begin only
/// because somebody watched, its latest gossip, and the latest that it has overheard. `lines` are newest first.
fn last_lines<'a>(lines: &'a [Message], me: &Name) -> Vec<&'a Message> {
    let takes_part = |line: &&Message| line.from == *me || line.to.contains(me);
    let own = |kind| {
        lines
            .iter()
            .filter(takes_part)
            .filter(move |line| line.conversation_kind == kind)
    };

    let found = [
        own(ConversationKind::Duet).next(),
        own(ConversationKind::Duet).find(|line| !line.conversation_id.is_scripted()),
        own(ConversationKind::Side).next(),
        lines.iter().find(|line| !takes_part(line)),
    ];
    let mut found: Vec<_> = found.into_iter().flatten().collect();
    found.dedup_by_key(|line| line.id);
    found
}

/// The conversation whose last line is `last`.
fn ending_with(last: &Message, lines: &[Message], me: &Name) -> PromptConversation {
    let own = lines
        .iter()
        .filter(|line| line.conversation_id == last.conversation_id);
    let recollection = |line: &Message| Recollection {
        line: prompt_line(line),
        at: line.created_at,
    };
    let mut lines: Vec<_> = own.take(LINES_MAX).map(recollection).collect();
    lines.reverse();

    let names = std::iter::once(&last.from).chain(&last.to);
    PromptConversation {
        others: names.filter(|name| *name != me).cloned().collect(),
        lines,
    }
}
