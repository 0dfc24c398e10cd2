//! Clients that stay connected for a long time, and keep every frame that they receive.

use parlor_blackbox::{Api, Signed, Socket, until};
use reqwest::Method;
use serde_json::{Value, json};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;

/// A connection that is read all the time, so that it answers pings.
pub(super) struct Client {
    frames: Arc<Mutex<Vec<Value>>>,
    outgoing: mpsc::Sender<Value>,
    task: JoinHandle<()>,
    /// Its `connection` frame.
    pub(super) greeting: Value,
}

impl Client {
    pub(super) async fn connect(api: &Api, path: &str) -> Self {
        let mut socket = Socket::connect(&api.base, path).await;
        let greeting = socket.until("connection").await;
        let frames = Arc::<Mutex<Vec<Value>>>::default();
        let (outgoing, mut to_send) = mpsc::channel::<Value>(1);
        let received = frames.clone();
        let task = tokio::spawn(async move {
            loop {
                tokio::select! {
                    // Silence is no failure here.
                    frame = tokio::time::timeout(Duration::from_secs(1), socket.next()) => match frame {
                        Ok(Ok(frame)) => received.lock().unwrap().push(frame),
                        Ok(Err(_)) => return,
                        Err(_) => {}
                    },
                    frame = to_send.recv() => match frame {
                        Some(frame) => socket.send(frame.to_string()).await.unwrap(),
                        None => return,
                    },
                }
            }
        });
        Self {
            frames,
            outgoing,
            task,
            greeting,
        }
    }

    pub(super) async fn send(&self, frame: Value) {
        self.outgoing.send(frame).await.unwrap();
    }

    pub(super) fn is_open(&self) -> bool {
        !self.task.is_finished()
    }

    pub(super) async fn close(&self) {
        self.task.abort();
        self.outgoing.closed().await;
    }

    pub(super) fn frames(&self, kinds: &[&str]) -> Vec<Value> {
        let frames = self.frames.lock().unwrap();
        let is_wanted = |frame: &&Value| kinds.iter().any(|kind| frame["type"] == *kind);
        frames.iter().filter(is_wanted).cloned().collect()
    }

    pub(super) fn lines(&self) -> Vec<Value> {
        self.frames(&["echo", "ai_response"])
    }

    pub(super) async fn until_lines(&self, count: usize) {
        until(&format!("{count} lines have come"), || async {
            self.lines().len() >= count
        })
        .await;
    }

    /// Says a line, again after each error, and waits for it and the one answer to it.
    pub(super) async fn ask(&self, line: Value) {
        let wanted = self.lines().len() + 2;
        while self.lines().len() < wanted {
            let errors = self.frames(&["error"]).len();
            self.send(line.clone()).await;
            until("an answer or an error", || async {
                self.lines().len() >= wanted || self.frames(&["error"]).len() > errors
            })
            .await;
        }
    }

    /// Waits until the latest presence frame shows this member as present, or as absent.
    pub(super) async fn until_present(&self, seat: &Value, is_present: bool) {
        until(&format!("seat {seat} is present: {is_present}"), || async {
            let latest = self.frames(&["presence"]).pop();
            let latest = latest.as_ref().unwrap_or(&self.greeting);
            let mut members = latest["members"].as_array().unwrap().iter();
            members.any(|member| member["seat"] == *seat && member["present"] == is_present)
        })
        .await;
    }
}

/// A room with Ines.
pub(super) struct Table(Value);

impl Table {
    pub(super) async fn of(api: &Api, owner: &Signed) -> Self {
        let request = api.request(Method::POST, "/me/rooms");
        let request = request.bearer_auth(&owner.token);
        let made = Api::send(request.json(&json!({"characters": ["ines"]}))).await;
        Self(made.expect(201))
    }

    /// Takes a seat, and asks for all lines so far.
    pub(super) async fn sit(&self, api: &Api, who: &Signed) -> Client {
        let id = self.0["id"].as_str().unwrap();
        let invite = self.0["invite"].as_str().unwrap();
        let path = format!("rooms/{id}?token={}&invite={invite}&after=0", who.token);
        Client::connect(api, &path).await
    }

    pub(super) async fn step_away(&self, api: &Api, who: &Signed, seat: &Value) {
        let id = self.0["id"].as_str().unwrap();
        let request = api.request(Method::PATCH, &format!("/me/rooms/{id}/members/{seat}"));
        let request = request.bearer_auth(&who.token);
        Api::send(request.json(&json!({"present": false})))
            .await
            .expect(200);
    }

    /// All that the list of messages shows this person.
    pub(super) async fn stored(&self, api: &Api, who: &Signed) -> Vec<Value> {
        let id = self.0["id"].as_str().unwrap();
        let mut lines = Vec::new();
        loop {
            let after = crate::orders(&lines).pop().unwrap_or(0);
            let path = format!("/me/rooms/{id}/messages?limit=200&after={after}");
            let page = who.get(api, &path).await.expect(200);
            match page["items"].as_array().unwrap().as_slice() {
                [] => return lines,
                more => lines.extend_from_slice(more),
            }
        }
    }
}

/// Lets rooms have one line of a character for each of a person's.
pub(super) fn with_one_answer(world: String) -> String {
    format!("{world}\n[mechanics.rooms]\nlines_max = 1\n")
}

/// Settings under which one person may talk in ten rooms at once.
pub(super) const TALKATIVE: &str = "[limits]\nlines_per_minute = 10000\n";
