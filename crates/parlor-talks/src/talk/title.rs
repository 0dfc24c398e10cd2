//! A chat is called after a line unless its owner has named it, and that title is as private as the line.

use parlor_model::talks::session::title_of;
use parlor_model::{LineCare, Session, SessionLine, SpeakerRole};
use parlor_ports::PortResult;
use parlor_ports::room_store::TalkLineFilter;
use parlor_ports::sessions::Sessions;

/// The title that a person's line gives to a chat without one. A painful line gives none.
pub(crate) fn title_from_line(text: &str, care: Option<&LineCare>) -> Option<String> {
    Some(title_of(text)).filter(|title| !title.is_empty() && care.is_none())
}

/// True if the title is the beginning of a line, and the first such line comes after the order `after`.
pub(crate) async fn is_titled_by_a_line(
    store: &dyn Sessions,
    chat: &Session,
    after: u32,
) -> PortResult<bool> {
    let gives_title = |line: &&SessionLine| {
        let mut texts = line.changes.versions.iter().chain([&line.text]);
        line.role == SpeakerRole::User && texts.any(|text| Some(title_of(text)) == chat.title)
    };
    let mut filter = TalkLineFilter::piece_after(chat.id, 0);
    while filter.after < chat.lines {
        let lines = store.matching_session_lines(filter).await?;
        if let Some(line) = lines.iter().find(gives_title) {
            return Ok(line.order > after);
        }
        filter.after = lines.last().map_or(chat.lines, |line| line.order);
    }
    Ok(false)
}
