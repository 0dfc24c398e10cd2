//! How conversations look on a terminal, and in exports.

use crate::output::say;
use chrono::{DateTime, SecondsFormat, Utc};
use parlor_model::{
    Conversation, ConversationId, ConversationKind, Message, MessageKind, Move, MoveState,
};
use parlor_ports::store::Happening;
use std::io::IsTerminal;

/// The length of the horizontal rule in a rendered move: see [`Terminal::owl_post`].
const RULE_CHARS: usize = 48;

/// True if a stream is a terminal on which the cursor can be moved and text can be coloured.
pub fn can_draw_on(stream: &impl IsTerminal) -> bool {
    stream.is_terminal() && parlor_os::terminal::has_escape_sequences()
}

/// True if a stream should be coloured: it is a terminal, and `NO_COLOR` is not set.
pub fn colours(stream: &impl IsTerminal) -> bool {
    can_draw_on(stream) && std::env::var_os("NO_COLOR").is_none_or(|value| value.is_empty())
}

/// Renders lines for people.
#[derive(Debug, Clone, Copy)]
pub struct Terminal {
    pub has_colours: bool,
}

impl Terminal {
    pub fn stdout() -> Self {
        Self {
            has_colours: colours(&std::io::stdout()),
        }
    }

    /// Prints what happened, unless a transcript leaves it out.
    pub fn print(self, happening: &Happening) -> anyhow::Result<()> {
        self.happening(happening).map_or(Ok(()), |line| say(&line))
    }

    /// What happened, as one or more lines; `None` for what a transcript leaves out.
    pub fn happening(self, happening: &Happening) -> Option<String> {
        match happening {
            Happening::Message(message) => Some(self.message(message)),
            // A feed is not a conversation that begins and ends.
            Happening::Opened(feed) | Happening::Closed(feed)
                if feed.kind == ConversationKind::Feed =>
            {
                None
            }
            Happening::Opened(conversation) => Some(self.opened(conversation)),
            Happening::Closed(conversation) => Some(self.closed(conversation)),
            Happening::Paused(true) => Some(self.dim("── paused")),
            Happening::Paused(false) => Some(self.dim("── goes on")),
            Happening::Moved(movement) => self.movement(movement),
            Happening::Paced(pace) => Some(self.dim(&format!("── a line every {pace}"))),
        }
    }

    /// A move of characters. It is shown once, when it is sent from a place, so this is `None` in any other state.
    fn movement(self, movement: &Move) -> Option<String> {
        if movement.state != MoveState::Sent {
            return None;
        }
        let from = movement.from.as_ref()?.name.as_str();

        let names: Vec<_> = movement
            .characters
            .iter()
            .map(|character| character.name.as_str())
            .collect();
        let scene = &movement.incident.text;
        let heading = movement
            .incident
            .current_storyline()
            .map_or_else(String::new, |storyline| {
                self.storyline_heading(&storyline.title, storyline.part, storyline.parts)
            });
        Some(heading + &self.owl_post(from, &names, scene, movement.outcome(), &movement.inbox))
    }

    /// The line, with its line break, that stands above a move whose scene is a part of a storyline.
    pub fn storyline_heading(self, title: &str, part: u32, parts: u32) -> String {
        format!(
            "Story: {} (part {part} of {parts})\n",
            self.bold(&plain(title))
        )
    }

    /// Renders a move: who leaves which place, what happened there, what came of it, and the inbox that they are sent to.
    pub fn owl_post(
        self,
        from: &str,
        who: &[&str],
        scene: &str,
        outcome: Option<&str>,
        inbox: &str,
    ) -> String {
        let outcome =
            outcome.map_or_else(String::new, |text| format!("Outcome: {}\n", plain(text)));
        let who: Vec<_> = who.iter().map(|name| self.name(name)).collect();
        format!(
            "From: {}\nCharacter: {}\nScene: {}\n{outcome}{}\nSent To: {}\n",
            self.bold(&plain(from)),
            who.join(", "),
            plain(scene),
            self.dim(&"=".repeat(RULE_CHARS)),
            plain(inbox)
        )
    }

    fn opened(self, conversation: &Conversation) -> String {
        let who = plain(&conversation.participants.join(" and "));
        let topic = conversation
            .topic
            .as_ref()
            .map_or(String::new(), |t| format!(", about {}", plain(t)));
        let gossip_prefix = if conversation.parent_id.is_some() {
            "behind a back: "
        } else {
            ""
        };
        self.dim(&format!(
            "{} ── {gossip_prefix}{who}{topic}",
            tag(conversation.id)
        ))
    }

    fn closed(self, conversation: &Conversation) -> String {
        let lines = conversation.line_count();
        let tag = tag(conversation.id);
        let s = plural(lines as usize);
        self.dim(&format!("{tag} ── the end, after {lines} line{s}"))
    }

    /// One message, after the tag of its conversation. A line of gossip is indented and marked with `~`.
    fn message(self, message: &Message) -> String {
        let from = self.name(&message.from);
        let text = plain(&message.text);
        let note = if message.fallback {
            self.dim(" (fallback)")
        } else {
            String::new()
        };
        let tag = self.dim(&tag(message.conversation_id));
        match message.kind {
            MessageKind::Aside => {
                let who = self.dim(&format!("({from}, aside)"));
                let text = self.dim(&text);
                format!("{tag}      {who} {text}{note}")
            }
            MessageKind::Line if message.to.is_empty() => {
                format!("{tag}      {from}: {text}{note}")
            }
            MessageKind::Scene => format!("{tag}   *  {text}{note}"),
            MessageKind::Line => {
                let recipients: Vec<_> = message.to.iter().map(|name| self.name(name)).collect();
                let to = recipients.join(", ");
                let order = message.order;
                let indent = if message.parent_id.is_some() {
                    "   ~ "
                } else {
                    ""
                };
                format!("{tag} {indent}{order:>2}  {from} → {to}: {text}{note}")
            }
        }
    }

    fn name(self, name: &str) -> String {
        let clean = plain(name);
        if !self.has_colours {
            return clean;
        }
        // The name's hash (djb2) picks one of the six ANSI colours 31 to 36, so a name always has the same one.
        let hash = name
            .bytes()
            .fold(5381u32, |h, b| h.wrapping_mul(33) ^ u32::from(b));
        format!("\u{1b}[1;{}m{clean}\u{1b}[0m", 31 + hash % 6)
    }

    pub fn dim(self, text: &str) -> String {
        self.styled(2, text)
    }

    pub fn bold(self, text: &str) -> String {
        self.styled(1, text)
    }

    /// `code` is a parameter of ANSI's "Select Graphic Rendition".
    fn styled(self, code: u8, text: &str) -> String {
        if self.has_colours {
            format!("\u{1b}[{code}m{text}\u{1b}[0m")
        } else {
            text.to_owned()
        }
    }
}

/// Reduces text to one plain line: what a character says must not control the terminal.
pub fn plain(text: &str) -> String {
    text.replace(controls_terminal, " ")
}

/// True for characters that control a terminal instead of being displayed: control characters, and those that
/// reverse the reading order (Unicode, "Explicit Directional Embeddings, Overrides and Isolates").
pub fn controls_terminal(c: char) -> bool {
    c.is_control() || matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// A time to the minute, for people.
pub fn minute(at: DateTime<Utc>) -> String {
    at.format("%Y-%m-%d %H:%M").to_string()
}

/// A time to the second, for JSON.
pub fn timestamp(at: DateTime<Utc>) -> String {
    at.to_rfc3339_opts(SecondsFormat::Secs, true)
}

/// The plural suffix for this count.
pub fn plural(count: usize) -> &'static str {
    if count == 1 { "" } else { "s" }
}

/// The first digits of an id, which let a reader tell conversations apart.
fn tag(id: ConversationId) -> String {
    id.to_string().chars().take(4).collect()
}

/// A conversation as Markdown, for an export.
pub fn markdown(conversation: &Conversation, messages: &[Message]) -> String {
    let names: Vec<_> = conversation
        .participants
        .iter()
        .map(|n| escape(n))
        .collect();
    let mut text = format!("## {}\n\n", names.join(" and "));
    let mut details = vec![format!("conversation `{}`", conversation.id)];
    if let Some(parent) = conversation.parent_id {
        details.push(format!("behind the back of `{parent}`"));
    }
    if let Some(topic) = &conversation.topic {
        details.push(format!("about {}", escape(topic)));
    }
    let began = conversation.created_at.format("%Y-%m-%d %H:%M:%S UTC");
    details.push(began.to_string());
    text.push_str(&format!("*{}*\n\n", details.join(" · ")));
    for message in messages {
        let from = escape(&message.from);
        let words = escape(&message.text);
        match message.kind {
            MessageKind::Aside => text.push_str(&format!("> {from} (aside): {words}\n\n")),
            MessageKind::Scene => text.push_str(&format!("*{words}*\n\n")),
            MessageKind::Line => text.push_str(&format!("**{from}:** {words}\n\n")),
        }
    }
    text
}

/// Escapes text for Markdown, so that it has no markup or HTML.
fn escape(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for c in plain(text).chars() {
        if "\\`*_{}[]<>()#+-!|~&".contains(c) {
            escaped.push('\\');
        }
        escaped.push(c);
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_owl_post_shows_origin_characters_scene_and_inbox() {
        let terminal = Terminal { has_colours: false };
        let post = terminal.owl_post(
            "Pitch",
            &["Harry", "Draco"],
            "A tie; off to read.",
            None,
            "library-messages",
        );
        let lines: Vec<_> = post.lines().collect();
        assert_eq!(
            lines[..3],
            [
                "From: Pitch",
                "Character: Harry, Draco",
                "Scene: A tie; off to read."
            ]
        );
        assert!(lines[3].len() > 20 && lines[3].chars().all(|c| c == '='));
        assert_eq!(lines[4..], ["Sent To: library-messages"]);

        let post = terminal.owl_post(
            "Pitch",
            &["Harry"],
            "A tie.",
            Some("A rematch is agreed."),
            "hut-messages",
        );
        assert!(post.contains("Scene: A tie.\nOutcome: A rematch is agreed.\n="));
    }

    #[test]
    fn control_characters_and_markup_are_neutralised() {
        assert_eq!(plain("a\u{1b}[31mb\r\n"), "a [31mb  ");
        assert_eq!(plain("a\u{202e}b שלום 👩‍🚀"), "a b שלום 👩‍🚀");
        assert_eq!(escape("<img src=x>*"), "\\<img src=x\\>\\*");
    }
}
