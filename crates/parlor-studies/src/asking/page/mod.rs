//! The web page on which people take part. Each participant has an unguessable link and sees one question at a time.
//! The simulation waits for the answer.

mod form;

use crate::stop::StopSignal;
use anyhow::Context;
use axum::Router;
use axum::extract::{DefaultBodyLimit, Form, Path, State};
use axum::http::{StatusCode, header};
use axum::response::{Html, IntoResponse, Redirect, Response};
use axum::routing::get;
use parking_lot::Mutex;
use parlor_experiments::questions::{CrowdQuestion, Participants};
use parlor_runtime::ids::random_id;
use std::collections::HashMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{Notify, oneshot};

/// How long a request waits for the next question before the page says that there is none.
const LONG_POLL: Duration = Duration::from_secs(10);
/// How long the page stays up after the end, so that participants who are present see that it is over.
const LINGER: Duration = Duration::from_secs(3);
const FORM_BYTES_MAX: usize = 256 * 1024;

struct OpenQuestion {
    /// Distinguishes this question's form from one submitted late or twice.
    number: u64,
    question: CrowdQuestion,
    reply_sender: oneshot::Sender<String>,
}

#[derive(Default)]
struct ParticipantState {
    open: Option<OpenQuestion>,
    questions_asked: u64,
    /// The participant has loaded the page and has not missed a question since.
    is_present: bool,
    /// The participant missed a question, and is not waited for until they load the page again.
    is_away: bool,
    is_over: bool,
}

#[derive(Default)]
struct ParticipantSession {
    /// The secret part of the participant's link.
    secret: String,
    state: Mutex<ParticipantState>,
    changed: Notify,
    /// Serialises the questions, in the order they were asked.
    question_lock: tokio::sync::Mutex<()>,
}

impl ParticipantSession {
    fn with_new_secret() -> Self {
        Self {
            secret: random_id().simple().to_string(),
            ..Self::default()
        }
    }

    /// Marks the participant as present, and returns their page. `None` while there is nothing to show.
    fn visit(&self) -> Option<String> {
        let mut state = self.state.lock();
        state.is_away = false;
        state.is_present = true;
        match &state.open {
            Some(open) => Some(form::question(&open.question, open.number, None)),
            None => state
                .is_over
                .then(|| form::notice("The experiment is over. Thank you for taking part.")),
        }
    }
}

pub(crate) struct ParticipantPage {
    address: SocketAddr,
    sessions: Vec<ParticipantSession>,
    wait: Duration,
}

impl ParticipantPage {
    /// Listens on loopback until the process ends.
    pub(crate) async fn serve(participants: &Participants, port: u16) -> anyhow::Result<Arc<Self>> {
        let listener = tokio::net::TcpListener::bind((Ipv4Addr::LOCALHOST, port)).await.with_context(|| {
            format!(
                "the page for participants can't listen on port {port}: choose another with --port"
            )
        })?;

        let page = Arc::new(Self {
            address: listener.local_addr()?,
            sessions: (0..participants.count)
                .map(|_| ParticipantSession::with_new_secret())
                .collect(),
            wait: Duration::from_millis(participants.wait_ms),
        });

        let routes = Router::new()
            .route("/{secret}", get(show_page).post(submit_answer))
            .fallback(|| async { unknown_link() })
            .layer(DefaultBodyLimit::max(FORM_BYTES_MAX))
            .with_state(Arc::clone(&page));
        tokio::spawn(async { axum::serve(listener, routes).await });
        Ok(page)
    }

    pub(crate) fn links(&self) -> impl Iterator<Item = String> {
        self.sessions
            .iter()
            .map(|session| format!("http://{}/{}", self.address, session.secret))
    }

    fn session(&self, secret: &str) -> Option<&ParticipantSession> {
        self.sessions
            .iter()
            .find(|session| session.secret == secret)
    }

    /// Asks a participant and returns the reply, which is empty if none came in time. Returns `None` after a stop.
    pub(crate) async fn ask(&self, question: &CrowdQuestion, stop: &StopSignal) -> Option<String> {
        let session = self.sessions.get(question.participant?)?;
        let _guard = session.question_lock.lock().await;
        if stop.reason().is_some() {
            // Don't report an absence: that would be stored, and the question never asked again.
            return None;
        }

        let (reply_sender, reply_receiver) = oneshot::channel();
        {
            let mut state = session.state.lock();
            if state.is_away {
                return Some(String::new());
            }
            state.questions_asked += 1;
            state.open = Some(OpenQuestion {
                number: state.questions_asked,
                question: question.clone(),
                reply_sender,
            });
        }
        session.changed.notify_waiters();

        let reply = tokio::select! {
            biased;
            reply = tokio::time::timeout(self.wait, reply_receiver) => Some(reply.ok().and_then(Result::ok).unwrap_or_default()),
            () = stop.triggered() => None,
        };

        let mut state = session.state.lock();
        // An answer would have removed the question, so one that is still open was missed.
        if state.open.take().is_some() {
            (state.is_away, state.is_present) = (true, false);
        }
        reply
    }

    /// Tells the participants who are present that the experiment is over.
    pub(crate) async fn close(&self) {
        let mut is_watched = false;
        for session in &self.sessions {
            let mut state = session.state.lock();
            state.is_over = true;
            is_watched |= state.is_present;
            session.changed.notify_waiters();
        }
        if is_watched {
            tokio::time::sleep(LINGER).await;
        }
    }
}

fn html(status: StatusCode, page: String) -> Response {
    let headers = [
        (
            header::CONTENT_SECURITY_POLICY,
            "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; frame-ancestors 'none'",
        ),
        (header::CACHE_CONTROL, "no-store"),
        (header::REFERRER_POLICY, "no-referrer"),
    ];
    (status, headers, Html(page)).into_response()
}

fn unknown_link() -> Response {
    let text = "This link is not known. Ask whoever runs the experiment for yours.";
    html(StatusCode::NOT_FOUND, form::notice(text))
}

async fn show_page(
    State(page): State<Arc<ParticipantPage>>,
    Path(secret): Path<String>,
) -> Response {
    let Some(session) = page.session(&secret) else {
        return unknown_link();
    };

    // Subscribe before looking, so that a question that arrives in between is not missed.
    let changed = session.changed.notified();
    if session.visit().is_none() {
        // After a timeout, the page says that it is waiting, and reloads itself.
        let _ = tokio::time::timeout(LONG_POLL, changed).await;
    }

    let text = "Waiting for the others. This page updates by itself.";
    let shown = session
        .visit()
        .unwrap_or_else(|| form::refreshing_notice(text));
    html(StatusCode::OK, shown)
}

/// Passes a submitted form to the simulation, and redirects to the participant's page. A form for a question that is no
/// longer open is ignored, and one with an unfit answer is shown again.
async fn submit_answer(
    State(page): State<Arc<ParticipantPage>>,
    Path(secret): Path<String>,
    Form(fields): Form<HashMap<String, String>>,
) -> Response {
    let Some(session) = page.session(&secret) else {
        return unknown_link();
    };

    let mut state = session.state.lock();
    let number = fields
        .get("question")
        .and_then(|number| number.parse().ok());
    if let Some(open) = state.open.take_if(|open| Some(open.number) == number) {
        let Some(reply) = form::reply(&open.question, &fields) else {
            let complaint = "Please give an answer of the kind that is asked for.";
            let form_with_complaint = form::question(&open.question, open.number, Some(complaint));
            state.open = Some(open);
            return html(StatusCode::UNPROCESSABLE_ENTITY, form_with_complaint);
        };
        // This fails only if the wait for the answer has just ended.
        let _ = open.reply_sender.send(reply);
    }
    // Relative, so that it works behind a proxy.
    Redirect::to(&secret).into_response()
}
