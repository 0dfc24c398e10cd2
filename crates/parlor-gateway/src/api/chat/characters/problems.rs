//! The statuses and codes of refusals that concern characters.

use crate::access_log::may_log;
use crate::problem::Problem;
use parlor_accounts::invalid_token;
use parlor_characters::{CharacterError, SERVER_IS_FULL};

impl From<CharacterError> for Problem {
    fn from(error: CharacterError) -> Self {
        let detail = error.to_string();
        match error {
            CharacterError::UnknownWorld => Self::not_found("unknown_world", detail),
            CharacterError::UnknownCharacter(_) => Self::not_found("unknown_character", detail),
            CharacterError::UnknownVersion => Self::not_found("unknown_version", detail),
            CharacterError::NoPicture(_) => Self::not_found("no_picture", detail),
            CharacterError::NoLorebook => Self::not_found("no_lorebook", detail),

            CharacterError::InvalidCard(_) => Self::malformed("invalid_card", detail),
            CharacterError::InvalidEdit(_) => Self::refused("invalid_character", detail),
            CharacterError::InvalidPicture(_) => Self::refused("invalid_picture", detail),
            CharacterError::TooLong { field } => {
                Self::refused("too_long", detail).with("field", field)
            }
            CharacterError::ExceedsContext { tokens_max, .. } => Self::refused("too_long", detail)
                .with("field", "system_prompt")
                .with("limit", tokens_max),

            CharacterError::ChangedMeanwhile => Self::conflict("changed_meanwhile", detail),
            CharacterError::Ownerless => Self::conflict("not_a_persons", detail),
            CharacterError::NameTaken => Self::conflict("name_taken", detail),
            CharacterError::TooLarge(_) | CharacterError::Full(_) => {
                // Only a full server concerns its operator, so a person's own limit is not logged.
                if detail.starts_with(SERVER_IS_FULL) && may_log() {
                    tracing::warn!(
                        told = detail,
                        "a person's character was refused for lack of room"
                    );
                }
                Self::conflict("catalogue_full", detail)
            }
            // Their token has outlived their account.
            CharacterError::NoAccount => invalid_token().into(),

            CharacterError::Busy(_) => Self::unavailable(detail),
            CharacterError::Damaged => Self::internal(),
            CharacterError::Port(error) => error.into(),
        }
    }
}
