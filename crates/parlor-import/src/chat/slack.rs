//! One day of a channel in a Slack export. People appear by id; their names are attached to some messages and listed
//! in the export's `users.json`.

use super::json::MessageLocation;
use super::objects::{JsonFormat, ObjectContent, RichText, Threads, name_or};
use super::{ChatPeople, ExportMessage};
use chrono::{DateTime, NaiveDateTime};
use std::collections::HashMap;

pub(super) struct Slack {
    names: HashMap<String, String>,
    people: ChatPeople,
    threads: Threads,
}

#[derive(Default, serde::Deserialize)]
#[serde(default)]
struct SlackMessage {
    #[serde(rename = "type")]
    kind: RichText,
    subtype: RichText,
    user: RichText,
    username: RichText,
    user_profile: SlackProfile,
    text: RichText,
    ts: RichText,
    /// The `ts` of its thread's first message; empty outside of threads.
    thread_ts: RichText,
}

#[derive(Default, serde::Deserialize)]
#[serde(default)]
struct SlackProfile {
    display_name: RichText,
    real_name: RichText,
    name: RichText,
}

impl SlackProfile {
    /// The user's preferred name. All their names are recorded in `people`.
    fn preferred_name(self, people: &ChatPeople) -> Option<String> {
        let names = [self.display_name, self.real_name, self.name];
        people.note_names(names.iter().map(|name| name.0.as_str()));
        names
            .into_iter()
            .map(|name| name.0)
            .find(|name| !name.trim().is_empty())
    }
}

impl Slack {
    /// Starts with the user names that are already known.
    pub(super) fn new(names: HashMap<String, String>, people: ChatPeople) -> Self {
        Self {
            names,
            people,
            threads: Threads::default(),
        }
    }

    fn name(&self, id: &str) -> String {
        self.names.get(id).cloned().unwrap_or_else(|| id.to_owned())
    }

    /// Converts Slack's markup to plain text: `<@U1>`, `<#C1|general>`, `<https://example.com|here>`, `&amp;`.
    fn plain(&self, text: &str) -> String {
        let mut plain = String::with_capacity(text.len());
        let mut rest = text;
        while let Some((before, inside)) = rest.split_once('<') {
            let Some((link, after)) = inside.split_once('>') else {
                break;
            };
            plain.push_str(before);
            let (target, label) = link.split_once('|').unwrap_or((link, ""));
            match target.as_bytes().first() {
                Some(b'@') if label.is_empty() => {
                    plain.push_str(&format!("@{}", self.name(&target[1..])))
                }
                Some(mark @ (b'@' | b'#')) => {
                    plain.push(char::from(*mark));
                    plain.push_str(label.trim_start_matches('@'));
                }
                Some(b'!') => plain.push_str(&target.replacen('!', "@", 1)),
                _ => plain.push_str(if label.is_empty() { target } else { label }),
            }
            rest = after;
        }
        plain.push_str(rest);
        html_escape::decode_html_entities(&plain).into_owned()
    }
}

impl JsonFormat for Slack {
    const LOCATION: MessageLocation = MessageLocation::Root;

    fn read(&mut self, json: &[u8], _: u32) -> serde_json::Result<ObjectContent> {
        let raw: SlackMessage = serde_json::from_slice(json)?;
        let is_words = matches!(
            raw.subtype.0.as_str(),
            "" | "bot_message" | "file_share" | "me_message" | "thread_broadcast"
        );
        if raw.kind.0 != "message" || !is_words {
            return Ok(ObjectContent::Notice);
        }
        if let Some(name) = raw.user_profile.preferred_name(&self.people) {
            self.names.entry(raw.user.0.clone()).or_insert(name);
        }
        Ok(ObjectContent::Words(ExportMessage {
            thread: self.threads.number(raw.thread_ts.0),
            from: self.people.name_of(
                &raw.user.0,
                name_or(&self.name(&raw.user.0), &raw.username.0),
            ),
            text: self.plain(&raw.text.0),
            at: parse_ts(&raw.ts.0),
        }))
    }
}

/// `1704103200.000100`: seconds since 1970, and a suffix that distinguishes messages within one second.
fn parse_ts(text: &str) -> Option<NaiveDateTime> {
    let (seconds, order) = text.split_once('.').unwrap_or((text, "0"));
    let order: u32 = format!("{order:0<6}").get(..6)?.parse().ok()?;
    let at = DateTime::from_timestamp(seconds.parse().ok()?, order * 1_000)?;
    Some(at.naive_utc())
}

/// The names in the `users.json` of an export, by id. `people` learns their other names.
pub fn slack_users(
    json: &[u8],
    people: &ChatPeople,
) -> serde_json::Result<HashMap<String, String>> {
    #[derive(serde::Deserialize)]
    struct User {
        id: String,
        #[serde(default)]
        name: RichText,
        #[serde(default)]
        real_name: RichText,
        #[serde(default)]
        profile: SlackProfile,
    }
    let users: Vec<User> = serde_json::from_slice(json)?;
    let names = users.into_iter().filter_map(|user| {
        let others = [user.real_name.0, user.name.0];
        people.note_names(others.iter().map(String::as_str));
        let other = others.into_iter().find(|name| !name.is_empty());
        Some((user.id, user.profile.preferred_name(people).or(other)?))
    });
    Ok(names.collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markup_is_converted_to_plain_text() {
        let names = HashMap::from([("U1".to_owned(), "Ann".to_owned())]);
        let slack = Slack::new(names, ChatPeople::default());
        for (text, right) in [
            ("hi <@U1> and <@U2>!", "hi @Ann and @U2!"),
            (
                "<#C1|general> <!here> tea &amp; cake &lt;3",
                "#general @here tea & cake <3",
            ),
            (
                "see <https://example.com|this> or <https://example.org>",
                "see this or https://example.org",
            ),
            ("2 < 3", "2 < 3"),
        ] {
            assert_eq!(slack.plain(text), right);
        }
    }
}
