//! The server.

use crate::FAKE_KEY;
use std::collections::VecDeque;
use std::future;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::time::Duration;

use axum::Router;
use axum::body::Body;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, Uri};
use axum::response::Response;
use axum::routing::{get, post};
use futures::StreamExt;
use parking_lot::Mutex;
use parlor_model::generation::client::ToolCall;
use serde_json::{Value, json};
use tokio::task::JoinHandle;

use crate::answer::{answer, failed, gemini_models, models, ollama_models, with_status};
use crate::fault::{Fault, Script};
use crate::limits::{RunningOut, observe_limit};
use crate::wire::{FakeReply, RecordedRequest, Wire};
use crate::{anthropic::Anthropic, gemini::Gemini, ollama::Ollama, openai::OpenAi};
use parlor_llm::{ModelSpec, Provider, ProviderKey, ProviderKeys};

/// Maximum number of recorded requests. Older ones are dropped.
const KEPT_MAX: usize = 4_096;

type Speak = Arc<dyn Fn(&RecordedRequest) -> String + Send + Sync>;
type CallTools = Arc<dyn Fn(&RecordedRequest) -> Vec<ToolCall> + Send + Sync>;
type Judge = Arc<dyn Fn(&RecordedRequest) -> Option<Fault> + Send + Sync>;

/// A fake provider on its own port. It stops when dropped.
///
/// It serves all four APIs and requires [`FAKE_KEY`]; Ollama's API checks the key only if one is sent. By default it
/// echoes the end of the user's text.
pub struct FakeProvider {
    address: SocketAddr,
    shared: Arc<Shared>,
    task: JoinHandle<()>,
}

struct Shared {
    speak: Mutex<Speak>,
    call: Mutex<CallTools>,
    judge: Mutex<Judge>,
    thoughts: AtomicUsize,
    ignores_frames: AtomicBool,
    running_out: Mutex<Option<RunningOut>>,
    gemini: Mutex<Vec<String>>,
    documents: Mutex<Vec<(String, Value)>>,
    script: Mutex<Script>,
    next: Mutex<VecDeque<Option<Fault>>>,
    latency: Mutex<Duration>,
    kept: Mutex<VecDeque<RecordedRequest>>,
    count: AtomicU64,
    running: AtomicUsize,
    running_max: AtomicUsize,
}

impl FakeProvider {
    /// Starts a provider on a free local port.
    ///
    /// # Panics
    /// Panics if no port can be bound.
    pub async fn start() -> Self {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0")
            .await
            .expect("a port can be had");
        let address = listener.local_addr().expect("a bound port has an address");
        let shared = Arc::new(Shared {
            speak: Mutex::new(Arc::new(echo)),
            call: Mutex::new(Arc::new(|_| Vec::new())),
            judge: Mutex::new(Arc::new(|_| None)),
            thoughts: AtomicUsize::new(0),
            ignores_frames: AtomicBool::new(false),
            running_out: Mutex::default(),
            gemini: Mutex::default(),
            documents: Mutex::default(),
            script: Mutex::default(),
            next: Mutex::default(),
            latency: Mutex::default(),
            kept: Mutex::default(),
            count: AtomicU64::new(0),
            running: AtomicUsize::new(0),
            running_max: AtomicUsize::new(0),
        });
        let app = router(Arc::clone(&shared));
        let task = tokio::spawn(async move {
            // An error means that the listener is gone, which ends the server anyway.
            let _ = axum::serve(listener, app).await;
        });
        Self {
            address,
            shared,
            task,
        }
    }

    /// The base URL of one of its APIs, as written in a [`ModelSpec`].
    pub fn url(&self, provider: Provider) -> String {
        let path = match provider {
            Provider::Gemini => "/v1beta",
            Provider::OpenAi | Provider::Anthropic => "/v1",
            Provider::Ollama => "",
        };
        format!("http://{}{path}", self.address)
    }

    /// The spec of a model served by this provider.
    ///
    /// # Panics
    /// Panics if `model` is not a valid model name.
    pub fn spec(&self, provider: Provider, model: &str) -> ModelSpec {
        format!("{provider}:{model}@{}", self.url(provider))
            .parse()
            .expect("a model of the fake provider")
    }

    /// Its key, for every provider.
    ///
    /// # Panics
    /// Never: the key is valid.
    pub fn keys(&self) -> ProviderKeys {
        Provider::ALL
            .into_iter()
            .fold(ProviderKeys::default(), |keys, provider| {
                let key = ProviderKey::new(FAKE_KEY).expect("the fake key is a key");
                keys.with(provider, key, provider.key_variable())
            })
    }

    /// From now on, replies with the result of `speak`.
    pub fn reply_with(&self, speak: impl Fn(&RecordedRequest) -> String + Send + Sync + 'static) {
        *self.shared.speak.lock() = Arc::new(speak);
    }

    /// Sets whether a reply is left as it is when its request asks for a summary in a frame. By default it is framed.
    pub fn ignore_frames(&self, ignores: bool) {
        self.shared.ignores_frames.store(ignores, Ordering::SeqCst);
    }

    /// From now on, each reply calls these tools after its text.
    pub fn call_with(
        &self,
        call: impl Fn(&RecordedRequest) -> Vec<ToolCall> + Send + Sync + 'static,
    ) {
        *self.shared.call.lock() = Arc::new(call);
    }

    /// From now on, replies with `line`, replacing `{}` with a counter, because repeated lines are rejected.
    pub fn reply_counting(&self, line: &'static str) {
        let said = AtomicU64::new(0);
        self.reply_with(move |_| {
            let number = said.fetch_add(1, Ordering::SeqCst) + 1;
            line.replace("{}", &number.to_string())
        });
    }

    /// From now on, `judge` can fail a request based on its content. Other requests behave as before.
    pub fn fail_where(
        &self,
        judge: impl Fn(&RecordedRequest) -> Option<Fault> + Send + Sync + 'static,
    ) {
        *self.shared.judge.lock() = Arc::new(judge);
    }

    /// From now on, each reply reports this many reasoning tokens.
    pub fn think(&self, tokens: usize) {
        self.shared.thoughts.store(tokens, Ordering::SeqCst);
    }

    /// From now on, a reply and its reasoning end at the request's token limit. A word counts as one token.
    pub fn observe_limits(&self, running_out: RunningOut) {
        *self.shared.running_out.lock() = Some(running_out);
    }

    /// The models that Gemini's API lists from now on.
    pub fn list(&self, names: &[&str]) {
        *self.shared.gemini.lock() = names.iter().map(|name| (*name).to_owned()).collect();
    }

    /// Answers at `path` with `body`, as some servers do to describe their model. A path without a query matches any
    /// query that no other path has.
    pub fn describe(&self, path: &str, body: Value) {
        let mut documents = self.shared.documents.lock();
        documents.retain(|(known, _)| known != path);
        documents.push((path.to_owned(), body));
    }

    /// From now on, requests fail according to this script.
    pub fn fail(&self, script: Script) {
        *self.shared.script.lock() = script;
    }

    /// Queues faults for the next requests, one each (`None` succeeds). Afterwards the script applies again.
    pub fn fail_next(&self, faults: impl IntoIterator<Item = Option<Fault>>) {
        self.shared.next.lock().extend(faults);
    }

    /// How long every answer takes from now on.
    pub fn set_latency(&self, latency: Duration) {
        *self.shared.latency.lock() = latency;
    }

    /// The last 4,096 requests, oldest first, including refused ones.
    pub fn requests(&self) -> Vec<RecordedRequest> {
        self.shared.kept.lock().iter().cloned().collect()
    }

    /// How many requests there were.
    pub fn count(&self) -> u64 {
        self.shared.count.load(Ordering::SeqCst)
    }

    /// The peak number of concurrent requests.
    pub fn concurrent_max(&self) -> usize {
        self.shared.running_max.load(Ordering::SeqCst)
    }

    /// How many requests are running now.
    pub fn running(&self) -> usize {
        self.shared.running.load(Ordering::SeqCst)
    }
}

impl Drop for FakeProvider {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl Shared {
    fn fault(&self, number: u64) -> Option<Fault> {
        match self.next.lock().pop_front() {
            Some(fault) => fault,
            None => self.script.lock().fault(number),
        }
    }

    fn keep(&self, asked: RecordedRequest) {
        let mut kept = self.kept.lock();
        if kept.len() >= KEPT_MAX {
            kept.pop_front();
        }
        kept.push_back(asked);
    }
}

/// Counts a request as running until its response is sent or abandoned.
struct Running(Arc<Shared>);

impl Running {
    fn new(shared: &Arc<Shared>) -> Self {
        let now = shared.running.fetch_add(1, Ordering::SeqCst) + 1;
        shared.running_max.fetch_max(now, Ordering::SeqCst);
        Self(Arc::clone(shared))
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        self.0.running.fetch_sub(1, Ordering::SeqCst);
    }
}

fn router(shared: Arc<Shared>) -> Router {
    Router::new()
        .route("/v1/chat/completions", post(openai))
        .route("/v1/messages", post(anthropic))
        .route("/api/chat", post(ollama))
        .route("/v1beta/models/{call}", post(gemini))
        .route("/v1beta/models", get(listed))
        .route("/v1/models", get(openai_models))
        .route(
            "/api/tags",
            get(async |sent: HeaderMap| list(&sent, ollama_models())),
        )
        .fallback(document)
        .with_state(shared)
}

/// The URI, headers and body of a request.
type Got = (Uri, HeaderMap, String);

async fn openai(State(shared): State<Arc<Shared>>, got: Got) -> Response {
    serve(shared, Provider::OpenAi, &OpenAi, got, None).await
}

async fn anthropic(State(shared): State<Arc<Shared>>, got: Got) -> Response {
    serve(shared, Provider::Anthropic, &Anthropic, got, None).await
}

async fn ollama(State(shared): State<Arc<Shared>>, got: Got) -> Response {
    serve(shared, Provider::Ollama, &Ollama, got, None).await
}

async fn gemini(State(shared): State<Arc<Shared>>, Path(call): Path<String>, got: Got) -> Response {
    serve(shared, Provider::Gemini, &Gemini, got, Some(call)).await
}

async fn listed(State(shared): State<Arc<Shared>>, sent: HeaderMap) -> Response {
    list(&sent, gemini_models(&shared.gemini.lock()))
}

async fn openai_models(State(shared): State<Arc<Shared>>, uri: Uri, sent: HeaderMap) -> Response {
    let documents = shared.documents.lock();
    let described = documents.iter().find(|(path, _)| path == uri.path());
    list(
        &sent,
        described.map_or_else(models, |(_, body)| body.clone()),
    )
}

async fn document(State(shared): State<Arc<Shared>>, uri: Uri) -> Response {
    let documents = shared.documents.lock();
    let exact = documents.iter().find(|(path, _)| uri == path.as_str());
    match exact.or_else(|| documents.iter().find(|(path, _)| path == uri.path())) {
        Some((_, body)) => with_status(200, body),
        None => with_status(404, &Value::Null),
    }
}

/// A list of models needs no key. A wrong one is refused with an echo of it, as OpenAI does.
fn list(sent: &HeaderMap, models: Value) -> Response {
    let names = ["authorization", "x-api-key", "x-goog-api-key"];
    let key = names.iter().find_map(|name| sent.get(*name)?.to_str().ok());
    match key.map(|key| key.trim_start_matches("Bearer ")) {
        None | Some(FAKE_KEY) => with_status(200, &models),
        Some(wrong) => {
            let message = format!("Incorrect API key provided: {wrong}.");
            let error = json!({"error": {"code": "invalid_api_key", "message": message}});
            with_status(401, &error)
        }
    }
}

/// Records a request and answers it. `call` is Gemini's `MODEL:METHOD`.
async fn serve(
    shared: Arc<Shared>,
    provider: Provider,
    wire: &'static dyn Wire,
    got: Got,
    call: Option<String>,
) -> Response {
    let running = Running::new(&shared);
    let number = shared.count.fetch_add(1, Ordering::SeqCst);
    let Some(asked) = read(provider, wire, got, call.as_deref()) else {
        return failed(wire, 422);
    };
    shared.keep(asked.clone());
    if !has_key(&asked) {
        return failed(wire, 401);
    }
    let judge = Arc::clone(&shared.judge.lock());
    let fault = judge(&asked).or_else(|| shared.fault(number));
    if fault == Some(Fault::Silence) {
        return future::pending().await;
    }
    let latency = *shared.latency.lock();
    if !latency.is_zero() {
        tokio::time::sleep(latency).await;
    }
    let speak = Arc::clone(&shared.speak.lock());
    let mut text = speak(&asked);
    let lacks_frame = asked.user.contains("</summary>") && !text.contains("<summary>");
    if lacks_frame && !shared.ignores_frames.load(Ordering::SeqCst) {
        text = format!("<summary>{text}</summary>");
    }
    let mut said = said(&asked, text);
    let call = Arc::clone(&shared.call.lock());
    said.calls = call(&asked);
    said.thought = shared.thoughts.load(Ordering::SeqCst);
    let running_out = *shared.running_out.lock();
    let fault = fault.or_else(|| observe_limit(&asked, &mut said, running_out?));
    let response = answer(wire, &asked, said, fault.as_ref());
    // The request counts as running until the last byte is sent.
    response.map(|body| {
        Body::from_stream(body.into_data_stream().map(move |chunk| {
            let _ = &running;
            chunk
        }))
    })
}

/// Parses a request into its recorded form. `None` if the body is not JSON.
fn read(
    provider: Provider,
    wire: &dyn Wire,
    (uri, headers, body): Got,
    call: Option<&str>,
) -> Option<RecordedRequest> {
    let body: Value = serde_json::from_str(&body).ok()?;
    let mut question = wire.question(&body);
    if let Some((model, method)) = call.and_then(|call| call.split_once(':')) {
        model.clone_into(&mut question.model);
        question.streamed = method == "streamGenerateContent";
    }
    Some(RecordedRequest {
        provider,
        path: uri.to_string(),
        headers: readable(&headers),
        body,
        model: question.model,
        system: question.system,
        user: question.user,
        schema: question.schema,
        streamed: question.streamed,
    })
}

fn readable(headers: &HeaderMap) -> Vec<(String, String)> {
    headers
        .iter()
        .map(|(name, value)| {
            let value = String::from_utf8_lossy(value.as_bytes()).into_owned();
            (name.as_str().to_owned(), value)
        })
        .collect()
}

fn has_key(asked: &RecordedRequest) -> bool {
    let bearer = |name| {
        let value = asked.header(name)?;
        value.strip_prefix("Bearer ")
    };
    match asked.provider {
        Provider::OpenAi => bearer("authorization") == Some(FAKE_KEY),
        Provider::Anthropic => asked.header("x-api-key") == Some(FAKE_KEY),
        Provider::Gemini => asked.header("x-goog-api-key") == Some(FAKE_KEY),
        Provider::Ollama => bearer("authorization").is_none_or(|key| key == FAKE_KEY),
    }
}

fn said(asked: &RecordedRequest, text: String) -> FakeReply {
    let words = |text: &str| text.split_whitespace().count();
    FakeReply {
        model: asked.model.clone(),
        calls: Vec::new(),
        refused: false,
        out_of_tokens: false,
        thought: 0,
        tokens_in: words(&asked.system) + words(&asked.user),
        tokens_out: words(&text),
        text,
    }
}

/// Echoes the end of the user's text as a question.
fn echo(asked: &RecordedRequest) -> String {
    let words: Vec<&str> = asked.user.split_whitespace().collect();
    let last = &words[words.len().saturating_sub(8)..];
    format!("You said {}?", last.join(" "))
}
