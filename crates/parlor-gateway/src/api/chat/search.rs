//! Searches a person's own chats and rooms. These lines are not indexed, so that deleting one leaves no trace;
//! instead the talks are scanned, newest first, up to a limit.

use crate::api::{invalid_query, page_limit};
use crate::auth::Person;
use crate::described::{IntoParams, ToSchema};
use crate::extract::Query;
use crate::json::TalkKind;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use chrono::{DateTime, Utc};
use parlor_macros::operation;
use parlor_model::SpeakerRole;
use parlor_model::talks::session::character_id;
use parlor_model::talks::talk::{CHARACTER_SEAT, Talk, TalkLine};
use parlor_model::text::{searchable, without_invisible};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

const QUERY_CHARS_MAX: usize = 200;
/// Maximum number of chats, and of rooms, that one search scans.
const TALKS_MAX: u32 = 1_000;
/// Maximum number of lines, and of bytes of their text, that one search reads; and the batch size.
const LINES_MAX: u32 = 100_000;
const BYTES_MAX: usize = 32 << 20;
const LINES_AT_ONCE: u32 = 200;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct TalkSearchQuery {
    /// Words, or parts of words, that must all occur in a line. Works in any script, and ignores case and accents.
    #[param(min_length = 1, max_length = 200, example = "lamp")]
    q: String,
    /// Maximum number of lines.
    #[param(minimum = 1, maximum = 200, default = 50)]
    limit: Option<u32>,
}

/// Lines of your talks.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct TalkSearchResult {
    /// Newest first.
    lines: Vec<FoundTalkLine>,
    /// False if there may be more: narrow the search with more words.
    complete: bool,
}

/// A line that you said or heard.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct FoundTalkLine {
    kind: TalkKind,
    /// Id of the session or room.
    talk_id: Uuid,
    /// The character of a chat; null for a room.
    #[schema(required = true)]
    character_id: Option<Uuid>,
    /// The talk's title.
    #[schema(required = true)]
    title: Option<String>,
    line_id: Uuid,
    order: u32,
    /// `user` or `ai`.
    #[schema(value_type = crate::json::SpeakerRole)]
    role: SpeakerRole,
    /// Who said it.
    speaker: String,
    content: String,
    at: DateTime<Utc>,
}

/// Search your talks
///
/// In your chats, and in what you heard in rooms in which you have a seat.
#[operation(get, path = "/me/search", tag = "chat", security(("bearer" = []), ("cookie" = [])), params(TalkSearchQuery),
    responses((status = 200, body = TalkSearchResult)))]
pub(crate) async fn search_own_talks(
    person: Person,
    State(app): State<AppState>,
    Query(query): Query<TalkSearchQuery>,
) -> Result<Json<TalkSearchResult>, Problem> {
    let words: Vec<_> = searchable(&query.q)
        .split_whitespace()
        .map(str::to_owned)
        .collect();
    if words.is_empty() || query.q.chars().count() > QUERY_CHARS_MAX {
        let detail = format!("q must have 1 to {QUERY_CHARS_MAX} characters: say what to look for");
        return Err(invalid_query("q", detail));
    }

    let owner = person.account.0;
    let mut search = TalkSearch {
        app: &app,
        words,
        limit: page_limit(query.limit)? as usize,
        lines_left: LINES_MAX,
        bytes_left: BYTES_MAX,
        found: Vec::new(),
    };
    let latest = app.talks.list(owner, TALKS_MAX).await?;
    for talk in &latest.talks {
        if search.is_done_before(talk.updated_at) {
            break;
        }
        search.scan(talk, owner).await?;
    }

    let complete =
        search.found.len() <= search.limit && !search.is_budget_spent() && latest.has_all_chats;
    search.found.truncate(search.limit);
    Ok(Json(TalkSearchResult {
        lines: search.found,
        complete,
    }))
}

struct TalkSearch<'a> {
    app: &'a AppState,
    words: Vec<String>,
    limit: usize,
    lines_left: u32,
    bytes_left: usize,
    /// Newest first. It holds up to one line more than `limit`, which shows that the result is incomplete.
    found: Vec<FoundTalkLine>,
}

impl TalkSearch<'_> {
    fn is_budget_spent(&self) -> bool {
        self.lines_left == 0 || self.bytes_left == 0
    }

    /// True if the search needs no lines from before this time.
    fn is_done_before(&self, at: DateTime<Utc>) -> bool {
        let oldest = self.found.get(self.limit);
        self.is_budget_spent() || oldest.is_some_and(|oldest| oldest.at > at)
    }

    /// True if the text has all the words. This counts the line against the search's limits.
    fn examine(&mut self, text: &str) -> bool {
        self.lines_left = self.lines_left.saturating_sub(1);
        self.bytes_left = self.bytes_left.saturating_sub(text.len());
        let text = searchable(text);
        self.words.iter().all(|word| text.contains(word))
    }

    fn add(&mut self, line: FoundTalkLine) {
        let index = self.found.partition_point(|other| other.at >= line.at);
        self.found.insert(index, line);
        self.found.truncate(self.limit + 1);
    }

    /// Searches a talk from its end.
    async fn scan(&mut self, talk: &Talk, reader: Uuid) -> Result<(), Problem> {
        let mut before_order = u32::MAX;
        let mut reached_at = talk.updated_at;

        // Lines are numbered from 1, so there are none before that.
        while before_order > 1 && !self.is_done_before(reached_at) {
            let lines = self
                .app
                .talks
                .lines_before(talk, reader, before_order, LINES_AT_ONCE)
                .await?;
            before_order = lines.first().map_or(0, |line| line.order);
            for line in lines.into_iter().rev() {
                reached_at = line.said_at();
                let is_match = self.examine(&line.text);
                if is_match {
                    self.add(FoundTalkLine::of(talk, line));
                }
            }
        }
        Ok(())
    }
}

impl FoundTalkLine {
    fn of(talk: &Talk, line: TalkLine) -> Self {
        let (kind, speaker) = match (talk.is_chat(), line.role) {
            (true, SpeakerRole::User) => (TalkKind::Chat, "You".into()),
            (true, SpeakerRole::Ai) => (TalkKind::Chat, talk.name_of(CHARACTER_SEAT)),
            (false, _) => (TalkKind::Room, talk.name_at(line.seat, line.at)),
        };
        Self {
            kind,
            talk_id: talk.id.0,
            character_id: talk
                .partner()
                .map(|partner| character_id(&talk.world, partner)),
            title: Some(without_invisible(&talk.state.title)).filter(|title| !title.is_empty()),
            line_id: line.id.0,
            order: line.order,
            role: line.role,
            speaker: speaker.to_string(),
            at: line.said_at(),
            content: line.text,
        }
    }
}
