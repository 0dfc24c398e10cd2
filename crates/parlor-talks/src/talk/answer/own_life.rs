//! What a character brings along from its world's own life into a talk with people.

use super::Answerer;
use super::heard::HeardTalk;
use parlor_engine::background::WITNESSED_LINES_MAX;
use parlor_engine::scene::prompt_line;
use parlor_model::{ConversationKind, Message, MessageKind, Name};
use parlor_ports::PortResult;
use parlor_world::prompt::PromptConversation;
use parlor_world::{Recollection, World};

/// How many lines are kept of the end of a conversation.
const LINES_MAX: usize = 12;
/// How far gossip is followed back to where it began.
const GOSSIP_DEPTH_MAX: usize = 8;

impl Answerer {
    /// The conversations that the character has lately witnessed, the most important first. A mystery's suspects bring
    /// none, because what they tell each other could give the case away.
    pub(super) async fn latest_conversations(
        &self,
        world: &World,
        talk: &HeardTalk<'_>,
    ) -> PortResult<Vec<PromptConversation>> {
        if world.has_chat() || world.plot.mystery.is_some() {
            return Ok(Vec::new());
        }

        let store = self.parts.store();
        let mut lines = store
            .witnessed(&world.name, &talk.me.name, WITNESSED_LINES_MAX)
            .await?;
        lines.retain(|line| {
            line.kind == MessageKind::Line
                && world.may_remember(talk.me, line)
                && talk.lines.iter().all(|heard| heard.text != line.text)
        });

        let mut conversations = Vec::new();
        for last in last_lines(&lines, &talk.me.name) {
            if self.began_among_characters(last).await? {
                conversations.push(ending_with(last, &lines, &talk.me.name));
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
