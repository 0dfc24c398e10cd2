//! What a character remembers of a person, as that person reads and changes it.

use crate::Talks;
use chrono::{DateTime, Utc};
use parlor_model::talks::talk::Talk;
use parlor_ports::PortResult;
use parlor_ports::memories::Acquaintance;
use parlor_ports::notebook::{Notebook, NotebookEntry, NotebookQuery};
use parlor_services::talk::error::TalkResult;

impl Talks {
    /// The notebook that a character uses in a talk: the talk's own if it recalls no other, and else the common one.
    pub fn notebook_in(&self, acquaintance: Acquaintance, talk: Talk) -> Notebook {
        parlor_memory::notebook_in(&self.parts.memory, acquaintance, talk)
    }

    /// What a character remembers of a person when the two are alone.
    pub async fn notebook(
        &self,
        notebook: &Notebook,
        query: NotebookQuery,
    ) -> TalkResult<Vec<NotebookEntry>> {
        Ok(parlor_memory::notebook(&self.parts.memory, notebook, query).await?)
    }

    /// Makes a character forget all that has been said in a notebook's talks, and all that the notebook holds.
    pub async fn forget(&self, notebook: &Notebook) -> TalkResult<()> {
        self.withhold_answers_to_notebook(notebook).await?;
        Ok(parlor_memory::forget_everything(&self.parts.memory, notebook).await?)
    }

    /// When the character was last made to forget everything in this notebook.
    pub async fn forgotten_until(&self, notebook: &Notebook) -> PortResult<Option<DateTime<Utc>>> {
        parlor_memory::forgotten_until(&**self.parts.store(), notebook).await
    }

    /// Replaces a character's summary of a person with their own text.
    pub async fn replace_summary(
        &self,
        acquaintance: &Acquaintance,
        notes: &str,
    ) -> TalkResult<()> {
        Ok(parlor_memory::replace_summary(&self.parts.memory, acquaintance, notes).await?)
    }
}
