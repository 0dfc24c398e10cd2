//! Signal's chats: the `main.jsonl` that Signal itself writes, and the `data.json` of signal-export.

use super::json::MessageLocation;
use super::objects::{
    JsonFormat, ObjectContent, RichText, Threads, from_milliseconds, name_or, parse_timestamp,
};
use super::{ChatPeople, ExportMessage, clean_name};
use std::collections::HashMap;

pub(super) struct Signal {
    me: String,
    names_by_id: HashMap<String, String>,
    people: ChatPeople,
    threads: Threads,
}

/// One line of either file; only one kind of record is set.
#[derive(Default, serde::Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct SignalRecord {
    recipient: Option<Recipient>,
    chat_item: Option<ChatItem>,
    sender: Option<RichText>,
    body: RichText,
    date: RichText,
}

#[derive(Default, serde::Deserialize)]
#[serde(default)]
struct Recipient {
    id: RichText,
    #[serde(rename = "self")]
    me: Option<serde::de::IgnoredAny>,
    contact: SignalContact,
}

#[derive(Default, serde::Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct SignalContact {
    nickname: Nickname,
    system_given_name: RichText,
    system_family_name: RichText,
    profile_given_name: RichText,
    profile_family_name: RichText,
    username: RichText,
    e164: RichText,
}

#[derive(Default, serde::Deserialize)]
#[serde(default)]
struct Nickname {
    given: RichText,
    family: RichText,
}

impl SignalContact {
    /// The contact's preferred name. All their names are recorded in `people`.
    fn name(self, people: &ChatPeople) -> Option<String> {
        let names = [
            [self.nickname.given, self.nickname.family],
            [self.system_given_name, self.system_family_name],
            [self.profile_given_name, self.profile_family_name],
            [self.username, RichText::default()],
            [self.e164, RichText::default()],
        ];
        let whole =
            names.map(|[given, family]| format!("{} {}", given.0, family.0).trim().to_owned());
        people.note_names(whole.iter().map(String::as_str));
        whole.into_iter().find(|name| !name.is_empty())
    }
}

#[derive(Default, serde::Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct ChatItem {
    chat_id: RichText,
    author_id: RichText,
    date_sent: RichText,
    standard_message: Option<StandardMessage>,
}

#[derive(serde::Deserialize)]
struct StandardMessage {
    #[serde(default)]
    text: Body,
}

#[derive(Default, serde::Deserialize)]
#[serde(default)]
struct Body {
    body: RichText,
}

impl Signal {
    /// `me` is the name of the person who made the export, which the file does not contain.
    pub(super) fn new(me: &str, people: ChatPeople) -> Self {
        Self {
            people,
            me: me.to_owned(),
            names_by_id: HashMap::new(),
            threads: Threads::default(),
        }
    }
}

impl JsonFormat for Signal {
    const LOCATION: MessageLocation = MessageLocation::Root;

    fn read(&mut self, json: &[u8], _: u32) -> serde_json::Result<ObjectContent> {
        let raw: SignalRecord = serde_json::from_slice(json)?;
        if let Some(recipient) = raw.recipient {
            let name = if recipient.me.is_some() {
                Some(self.me.clone())
            } else {
                recipient.contact.name(&self.people)
            };
            if let Some(name) = name {
                self.names_by_id.insert(recipient.id.0, name);
            }
            return Ok(ObjectContent::Nothing);
        }

        // Only signal-export's records have a `sender`.
        if let Some(RichText(sender)) = raw.sender {
            let from = if sender == "Me" { &self.me } else { &sender };
            return Ok(ObjectContent::Words(ExportMessage {
                thread: 0,
                from: clean_name(from),
                text: raw.body.0,
                at: parse_timestamp(&raw.date.0),
            }));
        }

        let Some(item) = raw.chat_item else {
            return Ok(ObjectContent::Nothing);
        };
        let Some(message) = item.standard_message else {
            return Ok(ObjectContent::Notice);
        };
        let author = item.author_id.0;
        let name = name_or(self.names_by_id.get(&author).unwrap_or(&author), &author);
        Ok(ObjectContent::Words(ExportMessage {
            thread: self.threads.number(item.chat_id.0),
            // Ids are unique only within one file, so the name is part of the key.
            from: self.people.name_of(&format!("{author} {name}"), name),
            text: message.text.body.0,
            at: from_milliseconds(&item.date_sent.0),
        }))
    }
}
