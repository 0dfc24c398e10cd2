//! The person who takes part in a talk.

use uuid::Uuid;

/// A person who wants to join.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Visitor {
    /// Id of the account.
    pub account: Uuid,
    /// Their sign-in name. Stored with their data; never revealed to a character.
    pub username: String,
    /// What the character may call them; `None` if they chose no name.
    pub name: Option<String>,
    /// True if a game acts in their name, and so may edit their story even in a world whose players only play.
    pub may_edit: bool,
    /// True if their request or connection comes from somebody who may operate the server.
    pub is_operator: bool,
}

impl Visitor {
    /// True if they were a guest when they joined; they may have signed up since.
    pub fn is_guest(&self) -> bool {
        parlor_model::people::account::is_guest(&self.username)
    }
}
