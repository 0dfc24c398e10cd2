//! Downloads one talk as a file.

use super::state::{TalkHandlerState, TalkPath};
use crate::auth::Person;
use crate::described::{IntoParams, ToSchema};
use crate::extract::Query;
use crate::problem::Problem;
use crate::responses::parts::{PartKind, PartMaker, PartWriter, ResponsePart};
use axum::extract::State;
use axum::http::header;
use axum::response::{IntoResponse, Response};
use futures::FutureExt;
use parlor_import::transcript::{PiecePosition, TranscriptFile};
use parlor_model::Slug;
use parlor_talks::TalkDownload;
use serde::Deserialize;

/// The format of a chat's file.
#[derive(Debug, Clone, Copy, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum ChatFileFormat {
    Parlor,
    SillyTavern,
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct ChatExportQuery {
    /// `parlor` (JSON, the default) or `sillytavern` (JSON Lines).
    #[param(inline)]
    format: Option<ChatFileFormat>,
}

/// Sends what the person has heard in a talk as a file, which is made a piece at a time while it is read.
pub(crate) async fn download(
    person: Person,
    State(state): State<TalkHandlerState>,
    path: TalkPath,
    Query(query): Query<ChatExportQuery>,
    parts: PartMaker,
) -> Result<Response, Problem> {
    let format = match query.format {
        None | Some(ChatFileFormat::Parlor) => TranscriptFile::Parlor,
        Some(ChatFileFormat::SillyTavern) => TranscriptFile::SillyTavern,
    };
    let talk = path.locate(&state.talks, &person).await?;
    let file = TalkFile {
        talk: state.talks.download(person.account.0, talk).await?,
        format,
        parts: parts.clone(),
    };

    // The first piece is made before the response begins, because the file's name depends on it.
    let (first_part, first_piece) = file.piece(0).await?;
    let FilePiece {
        character,
        mut next,
    } = first_piece;
    let body = PartWriter::body(parts, |mut writer| async move {
        writer.part(first_part).await?;
        while let Some(after) = next {
            let (part, piece) = file.piece(after).await?;
            writer.part(part).await?;
            next = piece.next;
        }
        Ok(writer)
    });

    let character = character.as_ref().map_or("chat", Slug::as_str);
    let day = state.auth.clock.now().date_naive();
    let disposition = format!(
        "attachment; filename=\"{character}-{day}.{}\"",
        format.ending()
    );
    let headers = [
        (header::CONTENT_TYPE, "application/octet-stream"),
        (header::CONTENT_DISPOSITION, disposition.as_str()),
    ];
    Ok((headers, body).into_response())
}

#[derive(Clone)]
struct TalkFile {
    talk: TalkDownload,
    format: TranscriptFile,
    parts: PartMaker,
}

/// What is known of a talk once a piece of it has been written.
struct FilePiece {
    /// For the file's name.
    character: Option<Slug>,
    /// The order after which the next piece begins.
    next: Option<u32>,
}

impl TalkFile {
    /// Makes the part of the response that holds the lines after the order `after`.
    async fn piece(&self, after: u32) -> Result<(ResponsePart, FilePiece), Problem> {
        let file = self.clone();
        self.parts
            .make(PartKind::File, move || file.clone().write(after).boxed())
            .await
    }

    async fn write(self, after: u32) -> Result<(Vec<u8>, FilePiece), Problem> {
        let (piece, next) = self.talk.piece(after).await?;
        let position = PiecePosition {
            is_first: after == 0,
            is_last: next.is_none(),
        };
        let character = Slug::candidates(piece.character(0)).next();
        Ok((
            self.format.write(&piece, position).into(),
            FilePiece { character, next },
        ))
    }
}
