//! The prompt behind an answer, in a chat or in a room.

use super::state::LinePath;
use crate::access::Viewer;
use crate::auth::Person;
use crate::described::ToSchema;
use crate::extract::JsonBody;
use crate::problem::Problem;
use crate::responses::RecallingRead;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use parlor_services::talk::prompt_view::{PromptView, ViewedPart};
use serde::{Deserialize, Serialize};

/// The prompt behind an answer. It is built anew, because prompts are not stored.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct PromptShape {
    /// What this prompt is and how it relates to the answer, or why there is none.
    explanation: String,
    /// An estimate of its tokens; null if a script speaks for the character.
    #[schema(required = true)]
    tokens: Option<usize>,
    /// How many tokens it may have; null if a script speaks for the character.
    #[schema(required = true)]
    tokens_max: Option<usize>,
    /// Its text, sorted by where it comes from.
    parts: Vec<PromptPartShape>,
    /// The summary of the story so far, if the prompt has one that you may correct.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    summary: Option<String>,
}

/// Your own text for the summary of a story.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({"text": "Tobin took the brass key, and hid it in the well."}))]
pub(crate) struct SummaryCorrection {
    /// The whole summary.
    #[schema(min_length = 1, max_length = 12000)]
    text: String,
}

/// A part of a prompt.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct PromptPartShape {
    /// What it is.
    #[schema(example = "Character")]
    name: String,
    /// An estimate of its tokens.
    tokens: usize,
    /// True if some or all of it didn't fit.
    shortened: bool,
    /// Its text; null unless you may read all of it.
    #[schema(required = true)]
    text: Option<String>,
    /// Why you don't get its text; null if you do.
    #[schema(required = true)]
    withheld: Option<String>,
}

impl From<PromptView> for PromptShape {
    fn from(view: PromptView) -> Self {
        Self {
            explanation: view.explanation,
            tokens: view.size.map(|size| size.tokens),
            tokens_max: view.size.map(|size| size.tokens_max),
            parts: view.parts.into_iter().map(PromptPartShape::from).collect(),
            summary: view.summary.map(|summary| summary.text),
        }
    }
}

impl From<ViewedPart> for PromptPartShape {
    fn from(part: ViewedPart) -> Self {
        Self {
            name: part.kind.name().to_owned(),
            tokens: part.tokens,
            shortened: part.is_shortened,
            withheld: part.text.as_ref().err().map(|reason| (*reason).to_owned()),
            text: part.text.ok(),
        }
    }
}

pub(crate) async fn prompt_behind(
    person: Person,
    viewer: Viewer,
    State(app): State<AppState>,
    LinePath(path, answer): LinePath,
    _: RecallingRead,
) -> Result<Json<PromptShape>, Problem> {
    let talk = path.locate(&app.talks, &person).await?;
    let is_operator = viewer.require_operator().is_ok();
    let view = app
        .talks
        .prompt_view(person.account.0, talk, answer, is_operator)
        .await?;
    Ok(Json(view.into()))
}

pub(crate) async fn correct_summary(
    person: Person,
    State(app): State<AppState>,
    LinePath(path, answer): LinePath,
    JsonBody(correction): JsonBody<SummaryCorrection>,
) -> Result<StatusCode, Problem> {
    let talk = path.locate(&app.talks, &person).await?;
    app.talks
        .correct_summary(person.account.0, talk, answer, &correction.text)
        .await?;
    Ok(StatusCode::NO_CONTENT)
}
