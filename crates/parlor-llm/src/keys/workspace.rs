//! The workspace in which an Anthropic key is used. A key that is tied to one workspace needs none.

/// The header that names it.
pub(crate) const WORKSPACE_HEADER: &str = "anthropic-workspace-id";

const ID_CHARS_MAX: usize = 100;

/// The ID of a workspace. It is no secret.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WorkspaceId(String);

impl WorkspaceId {
    /// The variable that holds it, as in Anthropic's SDK.
    pub const VARIABLE: &str = "ANTHROPIC_WORKSPACE_ID";

    /// # Errors
    /// Says what an ID looks like. The text is not quoted, because it may be a key in the wrong place.
    pub fn new(text: &str) -> Result<Self, &'static str> {
        let text = text.trim();
        let is_id = (1..=ID_CHARS_MAX).contains(&text.len())
            && text
                .chars()
                .all(|c| c.is_ascii_alphanumeric() || matches!(c, '_' | '-'));
        if !is_id || text.starts_with("sk-") {
            return Err(
                "copy the ID that begins with wrkspc_ from the workspace's page in Anthropic's console",
            );
        }
        Ok(Self(text.to_owned()))
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}
