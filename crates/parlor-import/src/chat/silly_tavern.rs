//! A SillyTavern chat (`.jsonl`): a header line naming the two speakers, then one message per line.

use super::json::MessageLocation;
use super::objects::{
    JsonFormat, ObjectContent, RichText, from_milliseconds, name_or, parse_timestamp,
};
use super::{ExportMessage, clean_name};
use chrono::NaiveDateTime;

/// What newer versions write in the header, in place of both names.
pub(crate) const UNUSED: &str = "unused";

pub(super) struct SillyTavern {
    user: String,
    character: String,
}

#[derive(Default, serde::Deserialize)]
#[serde(default)]
struct SillyTavernMessage {
    user_name: Option<RichText>,
    character_name: Option<RichText>,
    name: RichText,
    is_system: bool,
    is_user: bool,
    send_date: RichText,
    mes: Option<RichText>,
}

impl SillyTavern {
    /// Looks ahead in `head` for the names, since a greeting names the user before they have written.
    pub(super) fn new(head: &str) -> Self {
        let messages = head
            .lines()
            .filter_map(|line| serde_json::from_str::<SillyTavernMessage>(line).ok())
            .filter(|message| message.mes.is_some() && !message.is_system);
        let of_user = messages.clone().find(|message| message.is_user);
        let of_character = messages.clone().find(|message| !message.is_user);
        Self {
            user: name_or(&of_user.unwrap_or_default().name.0, "User"),
            character: name_or(&of_character.unwrap_or_default().name.0, "Character"),
        }
    }
}

impl JsonFormat for SillyTavern {
    const LOCATION: MessageLocation = MessageLocation::Root;

    fn read(&mut self, json: &[u8], _: u32) -> serde_json::Result<ObjectContent> {
        let raw: SillyTavernMessage = serde_json::from_slice(json)?;
        let Some(RichText(words)) = raw.mes else {
            // An object without a message is the header.
            for (known, named) in [
                (&mut self.user, raw.user_name),
                (&mut self.character, raw.character_name),
            ] {
                if let Some(named) = named.filter(|named| named.0 != UNUSED) {
                    *known = name_or(&named.0, known);
                }
            }
            return Ok(ObjectContent::Nothing);
        };

        if raw.is_system {
            return Ok(ObjectContent::Notice);
        }
        let speaker = if raw.is_user {
            &mut self.user
        } else {
            &mut self.character
        };
        *speaker = name_or(&raw.name.0, speaker);
        Ok(ObjectContent::Words(ExportMessage {
            thread: 0,
            from: clean_name(&raw.name.0),
            text: words
                .replace("{{user}}", &self.user)
                .replace("{{char}}", &self.character),
            at: parse_send_date(&raw.send_date.0),
        }))
    }
}

/// SillyTavern has used four date formats.
pub(crate) fn parse_send_date(text: &str) -> Option<NaiveDateTime> {
    parse_timestamp(text)
        .or_else(|| from_milliseconds(text))
        .or_else(|| NaiveDateTime::parse_from_str(text, "%B %d, %Y %I:%M%P").ok())
        .or_else(|| NaiveDateTime::parse_from_str(text, "%Y-%m-%d@%Hh%Mm%Ss").ok())
        .or_else(|| {
            let (date, _) = text.rsplit_once("s ")?;
            NaiveDateTime::parse_from_str(date, "%Y-%m-%d @%Hh %Mm %S").ok()
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_date_format_is_parsed() {
        for (text, right) in [
            ("June 5, 2024 3:12pm", "2024-06-05 15:12:00"),
            ("2024-6-5 @15h 12m 7s 123ms", "2024-06-05 15:12:07"),
            ("2024-06-05@15h12m07s", "2024-06-05 15:12:07"),
            ("2024-06-05T15:12:07.000Z", "2024-06-05 15:12:07"),
            ("1717600327000", "2024-06-05 15:12:07"),
        ] {
            let at = parse_send_date(text).unwrap_or_else(|| panic!("{text}"));
            assert_eq!(at.to_string(), right, "{text}");
        }
    }
}
