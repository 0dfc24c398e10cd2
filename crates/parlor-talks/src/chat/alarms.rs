//! What changes in a chat when one of its stored lines turns out to be painful, or is rejected by a filter.

use super::parts::ChatParts;
use crate::talk::answer::ChatMarks;
use async_trait::async_trait;
use parlor_macros::outlined;
use parlor_model::talks::branch::EditScope;
use parlor_model::talks::plot::ValueRules;
use parlor_model::talks::session::title_of;
use parlor_model::talks::talk::{TalkChange, TalkLine};
use parlor_model::{ConversationId, LineEdit, SessionLine};
use parlor_ports::PortResult;

impl ChatParts {
    /// Removes a title that came from one of these texts.
    pub(super) async fn drop_title(
        &self,
        chat: ConversationId,
        texts: &[String],
    ) -> PortResult<()> {
        let store = self.runner.store();
        let Some(session) = store.session(chat).await? else {
            return Ok(());
        };

        if texts
            .iter()
            .any(|text| Some(title_of(text)) == session.title)
        {
            let untitled = TalkChange {
                title: Some(String::new()),
                ..TalkChange::default()
            };
            store.change_session(chat, session.owner, &untitled).await?;
        }
        Ok(())
    }
}

#[async_trait]
#[outlined]
impl ChatMarks for ChatParts {
    /// Applies the edit to a stored line. Returns false if it was not stored, and true also if it changes nothing.
    async fn mark(
        &self,
        chat: ConversationId,
        line: TalkLine,
        edit: &LineEdit,
    ) -> PortResult<bool> {
        let line = &SessionLine::from(line);
        let Some(edited) = line.edited(edit) else {
            return Ok(true);
        };
        // A mark changes no value.
        let no_rules = ValueRules::default();
        let replaced = self
            .replace_and_notify(chat, line, edit, EditScope::ThisTalk, &edited, &no_rules)
            .await?;
        let is_stored = replaced == Ok(true);

        // The chat's title may repeat the painful line.
        if *edit == LineEdit::NoticeDanger {
            self.drop_title(chat, std::slice::from_ref(&line.text))
                .await?;
        }
        Ok(is_stored)
    }
}
