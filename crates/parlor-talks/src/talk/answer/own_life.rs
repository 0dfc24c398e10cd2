//! What a character brings along from its world's own life into a talk with people.

use super::Answerer;
use super::heard::HeardTalk;
use parlor_engine::background::WITNESSED_LINES_MAX;
use parlor_engine::scene::prompt_line;
use parlor_model::prompt::PromptConversation;
use parlor_model::{ConversationKind, Message, MessageKind, Recollection, World};
use parlor_ports::PortResult;

/// How many lines are kept of the end of a conversation.
const LINES_MAX: usize = 12;

impl Answerer {
    /// The character's latest conversation, and then its latest thread of gossip if that went on afterwards.
    ///
    /// Gossip that goes back to a person's line is left out, because the listeners may be other people. A mystery's
    /// suspects bring nothing along, because what they tell each other could give the case away.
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
        lines.retain(|line| is_own_line(world, talk, line));

        let duet = lines
            .iter()
            .find(|line| line.conversation_kind == ConversationKind::Duet);
        let began_at = duet.and_then(|last| {
            let first = lines
                .iter()
                .rfind(|line| line.conversation_id == last.conversation_id);
            first.map(|first| first.created_at)
        });
        let mut gossip = lines.iter().find(|line| {
            line.conversation_kind == ConversationKind::Side && Some(line.created_at) >= began_at
        });
        if let Some(parent) = gossip.and_then(|line| line.parent_id) {
            let parent = store.conversation(parent).await?;
            gossip = gossip.filter(|_| parent.is_some_and(|it| it.kind == ConversationKind::Duet));
        }

        let ends = duet.into_iter().chain(gossip);
        Ok(ends.map(|last| ending_with(last, &lines, talk)).collect())
    }
}

/// True if the character said a line to another character or heard it from one, and it isn't part of the talk itself.
fn is_own_line(world: &World, talk: &HeardTalk<'_>, line: &Message) -> bool {
    let me = &talk.me.name;
    line.kind == MessageKind::Line
        && matches!(line.to.as_slice(), [to] if to == me || line.from == *me)
        && world.may_remember(talk.me, line)
        && talk.lines.iter().all(|heard| heard.text != line.text)
}

/// The conversation whose last line is `last`. `lines` are newest first.
fn ending_with(last: &Message, lines: &[Message], talk: &HeardTalk<'_>) -> PromptConversation {
    let own = lines
        .iter()
        .filter(|line| line.conversation_id == last.conversation_id);
    let recollection = |line: &Message| Recollection {
        line: prompt_line(line),
        at: line.created_at,
    };
    let mut lines: Vec<_> = own.take(LINES_MAX).map(recollection).collect();
    lines.reverse();

    let other = last.to.iter().find(|name| **name != talk.me.name);
    PromptConversation {
        with: other.unwrap_or(&last.from).clone(),
        lines,
    }
}
