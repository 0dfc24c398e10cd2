//! Full-text search of what was said.

use super::{invalid_query, page_limit, parse_cursor};
use crate::access::Viewer;
use crate::described::{IntoParams, ToSchema};
use crate::extract::Query;
use crate::json::{Conversation, List, Message, same_variants};
use crate::openapi::errors::WorldErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_macros::operation;
use parlor_model as model;
use parlor_model::text::words;
use parlor_ports::recall::{self, SearchRequest};
use serde::{Deserialize, Serialize};

/// Maximum length of a query, in bytes.
const QUERY_BYTES_MAX: usize = 500;
/// Maximum number of distinct words in a query.
const QUERY_WORDS_MAX: usize = 16;
/// The approximate length of the snippet around a match, in characters.
const SNIPPET_CHARS: usize = 160;

/// In which order lines are found.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Sort {
    /// Newest first.
    #[default]
    Newest,
    /// Best first, among the newest few hundred.
    Best,
}

same_variants!(Sort => recall::Sort: Newest, Best);

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct SearchQuery {
    /// Whole words that must all occur in the line, in any order. Case and accents are ignored, and there are no
    /// operators. At most 500 bytes and 16 different words.
    #[param(example = "sandwich")]
    q: String,
    /// Only in this world (slug); else in all that the caller may enter.
    world: Option<String>,
    /// The order. Defaults to `newest`.
    #[param(inline)]
    sort: Option<Sort>,
    /// The `nextCursor` of the previous page, asked for with the same `q`, `world` and `sort`.
    cursor: Option<String>,
    /// Maximum number of items.
    #[param(minimum = 1, maximum = 200, default = 50)]
    limit: Option<u32>,
}

/// A line that was found.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub(crate) struct Hit {
    /// The line.
    #[schema(value_type = Message)]
    message: model::Message,
    /// Where it was said.
    #[schema(value_type = Conversation)]
    conversation: model::Conversation,
    /// A piece of its text around what was found.
    snippet: Snippet,
}

/// A piece of a text, on one line; `…` where something is left out.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[schema(example = json!({"text": "Who ate my sandwich?", "marks": [{"start": 11, "end": 19}]}))]
pub(crate) struct Snippet {
    /// The piece, as plain text.
    text: String,
    /// What was found in it, in order.
    marks: Vec<Mark>,
}

/// A part of a text, in UTF-16 code units (what JavaScript's `slice` counts).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
pub(crate) struct Mark {
    /// Where it begins.
    start: usize,
    /// Where it ends (exclusive).
    end: usize,
}

/// Search in what was said
///
/// By whole words. A line can be found about a second after it was said, later under heavy load. A page may hold fewer
/// lines than `limit`, or none, and still have a `nextCursor`: a search for words that are in very many lines looks at
/// a bounded number of them at a time.
#[operation(get, path = "/api/search", tag = "messages",
    params(SearchQuery),
    responses((status = 200, body = List<Hit>, description = "One page of results."), WorldErrors))]
pub(crate) async fn search(
    viewer: Viewer,
    State(app): State<AppState>,
    Query(query): Query<SearchQuery>,
) -> Result<Json<List<Hit>>, Problem> {
    let words = words_of(&query.q)?;
    let worlds = app.overhearable_worlds(&viewer, query.world.as_deref())?;
    let after = query.cursor.as_deref().map(parse_cursor).transpose()?;
    let limit = page_limit(query.limit)?;
    let request = SearchRequest {
        worlds,
        words,
        sort: query.sort.unwrap_or_default().into(),
    };
    let page = app.store.search(&request, after, limit).await?;
    Ok(Json(List::mapped(page, |found| hit(found, &request.words))))
}

/// The distinct words of a search query. Fails if there are none, or if the query is too long.
pub(super) fn words_of(query: &str) -> Result<Vec<String>, Problem> {
    check_query_size(query.len(), QUERY_BYTES_MAX, "bytes")?;
    let words = words::query_terms(query);
    if words.is_empty() {
        return Err(invalid_query("q", "q holds no word: name one to look for"));
    }
    check_query_size(words.len(), QUERY_WORDS_MAX, "different words")?;
    Ok(words)
}

fn check_query_size(count: usize, limit: usize, unit: &str) -> Result<(), Problem> {
    if count <= limit {
        return Ok(());
    }
    let detail = format!("q has {count} {unit}: at most {limit} are allowed");
    Err(invalid_query("q", detail).with("limit", limit))
}

fn hit(found: recall::SearchResult, words: &[String]) -> Hit {
    let snippet = words::snippet(&found.message.text, words, SNIPPET_CHARS);
    Hit {
        snippet: Snippet {
            text: snippet.text,
            marks: snippet
                .marks
                .into_iter()
                .map(|(start, end)| Mark { start, end })
                .collect(),
        },
        message: found.message,
        conversation: found.conversation,
    }
}
