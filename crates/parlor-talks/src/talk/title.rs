//! A chat takes its title from a line unless its owner has named it, and that title is as private as the line.

use parlor_model::talks::session::title_of;
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_model::{LineCare, SpeakerRole};
use parlor_ports::PortResult;
use parlor_ports::room_store::TalkLineFilter;
use parlor_ports::talks::TalkReader;

/// The title that a person's line gives to a chat without one. A painful line gives none.
pub(crate) fn title_from_line(text: &str, care: Option<&LineCare>) -> Option<String> {
    let title = title_of(text);
    if title.is_empty() || care.is_some() {
        return None;
    }
    Some(title)
}

/// True if the title is the beginning of a line, and the first such line comes after the order `after`.
pub(crate) async fn is_titled_by_a_line(
    store: &dyn TalkReader,
    chat: &Talk,
    after: u32,
) -> PortResult<bool> {
    let mut filter = TalkLineFilter::piece_after(chat.id, 0);
    while filter.after < chat.state.lines && !chat.state.title.is_empty() {
        let lines = store.talk_lines(chat, filter).await?;
        if let Some(line) = lines
            .iter()
            .find(|line| gives_title(line, &chat.state.title))
        {
            return Ok(line.order > after);
        }
        filter.after = lines.last().map_or(chat.state.lines, |line| line.order);
    }
    Ok(false)
}

/// True for a person's line of which some version begins with this title.
fn gives_title(line: &TalkLine, title: &str) -> bool {
    let mut texts = line.changes.versions.iter().chain([&line.text]);
    line.role == SpeakerRole::User && texts.any(|text| title_of(text) == title)
}
