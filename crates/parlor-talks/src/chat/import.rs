//! Stores an imported talk as a chat.

use crate::talk::imported::{ImportedDates, ImportedLine};
use crate::talk::title::title_from_line;
use chrono::{DateTime, Utc};
use parlor_model::talks::talk::{Talk, TalkSetup};
use parlor_model::{ConversationId, ConversationStatus, Session, SessionLine, Slug, SpeakerRole};
use parlor_ports::store::TalkRecords;
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_services::talk::visitor::Visitor;
use parlor_world::Character;

/// A chat that is about to be imported.
pub(crate) struct ImportedChat<'a> {
    pub(crate) id: ConversationId,
    pub(crate) owner: &'a Visitor,
    pub(crate) world: &'a Slug,
    pub(crate) character: &'a Character,
    pub(crate) setup: TalkSetup,
    pub(crate) now: DateTime<Utc>,
    /// The dates under which it is listed, if not that of the import.
    pub(crate) dates: Option<ImportedDates>,
}

impl ImportedChat<'_> {
    /// Stores the chat with all these lines, or not at all.
    pub(crate) async fn store(
        self,
        store: &dyn TalkRecords,
        lines: Vec<ImportedLine>,
    ) -> TalkResult<Talk> {
        let lines: Vec<SessionLine> = lines
            .into_iter()
            .map(|imported| imported.line.into())
            .collect();
        let (created_at, updated_at) = match self.dates {
            Some(dates) => (dates.first, dates.last),
            None => (self.now, lines.last().map_or(self.now, |line| line.at)),
        };
        let session = Session {
            id: self.id,
            world: self.world.clone(),
            character: self.character.slug.clone(),
            address: self.character.address().clone(),
            owner: self.owner.account,
            username: self.owner.username.clone(),
            title: self.setup.title.or_else(|| title_from(&lines)),
            status: ConversationStatus::Closed,
            line_count: lines.last().map_or(0, |line| line.order),
            created_at,
            updated_at,
            ended_at: Some(updated_at),
            branched_from: Vec::new(),
            options: self.setup.options,
        };

        let mut chat = Talk::from(&session);
        chat.fill_in_owner_name(self.owner.name.as_deref());
        let is_stored = store.import_session(session, lines).await?;
        // The store refuses the chat if its owner's account has been deleted meanwhile.
        if !is_stored {
            return Err(TalkError::NoAccount);
        }
        Ok(chat)
    }
}

/// As in any chat, the title is the beginning of the person's first line that is neither painful nor hidden.
fn title_from(lines: &[SessionLine]) -> Option<String> {
    lines
        .iter()
        .filter(|line| line.role == SpeakerRole::User && !line.changes.hidden)
        .find_map(|line| title_from_line(&line.text, line.care.as_ref()))
}
