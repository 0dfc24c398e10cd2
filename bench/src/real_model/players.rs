//! Plays a scene through Parlor, and through a bare client that sends only the persona, the actions and the lines.

use super::PlayedLine;
use super::recorder::CallRecorder;
use super::scenes::{PlayedScene, SceneLine, SceneWorld};
use crate::people::Person;
use crate::setting::Setting;
use anyhow::{Context, ensure};
use parlor_llm::model::{ModelRequest, PromptTurn, ReplySink, TurnRole};
use parlor_llm::{ClientOptions, Clients, ModelSpec, ProviderKeys};
use parlor_model::generation::client::{OfferedTool, ReplyForm};
use parlor_model::{Dice, Sampling};
use parlor_sandbox::ServerProcess;
use parlor_sandbox::process::address_in;
use parlor_world::Llm;
use serde_json::{Value, json};
use std::ops::ControlFlow;
use std::time::{Duration, Instant};
use uuid::Uuid;

/// The same as Parlor's for a local model.
const BARE_TIMEOUT: Duration = Duration::from_secs(300);

/// The recorder's address makes every model look local, so `is_hosted` restores what Parlor assumes of a hosted one.
pub(super) async fn through_parlor(
    scene: &PlayedScene,
    setting: &Setting,
    recorder: &CallRecorder,
    is_hosted: bool,
) -> anyhow::Result<Vec<PlayedLine>> {
    let dir = tempfile::tempdir()?;
    if scene.world.ends_with(".toml") {
        std::fs::write(dir.path().join(scene.world), scene.source)?;
    }
    let concurrency = if is_hosted {
        "llm_concurrency_max = 64"
    } else {
        ""
    };
    std::fs::write(
        dir.path().join("parlor.toml"),
        format!("data_dir = \"data\"\n{concurrency}\n"),
    )?;

    let llm = format!("--llm={}", ModelSpec::Named(recorder.model.clone()));
    let args = [
        "up",
        scene.world,
        "--listen=127.0.0.1:0",
        "--quiet",
        "--no-start",
        &llm,
    ]
    .map(str::to_owned);
    let mut server = ServerProcess::start(&setting.program, &args, dir.path())?;
    let (banner, _) = server.line(|line| address_in(line).is_some()).await?;
    let server = server.drain();

    let person = Person::sign_up(
        address_in(&banner).context("it has an address")?,
        "ann",
        "Ann",
    )
    .await?;
    let talk = match scene.characters {
        [only] => {
            person
                .post("/me/sessions", json!({ "character": only }))
                .await?
        }
        several => {
            person
                .post("/me/rooms", json!({ "characters": several }))
                .await?
        }
    };
    let path = format!(
        "/me/rooms/{}",
        talk["id"].as_str().context("the talk has an id")?
    );

    let mut played = Vec::new();
    for (number, line) in (1..).zip(scene.lines) {
        let mut body = json!({ "id": Uuid::from_u128(number), "content": line.text });
        if scene.characters.len() > 1 {
            body["to"] = json!(line.to);
        }
        played.push(say(&person, &path, body, recorder).await?.shown(line));
    }
    server.stop().await?;
    Ok(played)
}

async fn say(
    person: &Person,
    talk: &str,
    body: Value,
    recorder: &CallRecorder,
) -> anyhow::Result<PlayedLine> {
    let path = &format!("{talk}/messages");
    let mut streamed = body.clone();
    streamed["stream"] = json!(true);
    let began = Instant::now();
    let mut response = person.stream(path, &streamed).await?;
    let mut events = String::new();
    let mut first_word = None;
    while let Some(chunk) = response.chunk().await? {
        events += &String::from_utf8_lossy(&chunk);
        if events.contains(r#""type":"delta""#) {
            first_word.get_or_insert_with(|| began.elapsed());
        }
    }
    let first_word = first_word.unwrap_or_else(|| began.elapsed());

    // With the same id, this only reads the answers.
    let said = person.post(path, body).await?;
    let answers = said["answers"].as_array().context("the line has answers")?;
    // No line of the scenes is about a danger, so the player dismisses the help, as a person would.
    let is_false_alarm = said["line"]["help"].is_string();
    if is_false_alarm {
        person
            .stream(&format!("{talk}/false-alarm"), &json!({}))
            .await?;
    } else {
        ensure!(
            !answers.is_empty() && answers.iter().all(|answer| answer["fallback"] != true),
            "the model did not answer: {said}"
        );
    }

    let actions = answers
        .iter()
        .filter_map(|answer| answer["actions"].as_array())
        .flatten();
    Ok(PlayedLine {
        first_word,
        is_false_alarm,
        calls: recorder.take_calls(),
        replies: answers
            .iter()
            .filter_map(|answer| answer["content"].as_str())
            .map(str::to_owned)
            .collect(),
        actions: actions
            .filter_map(|action| action["name"].as_str())
            .map(str::to_owned)
            .collect(),
    })
}

pub(super) async fn through_bare_client(
    scene: &PlayedScene,
    setting: &Setting,
    recorder: &CallRecorder,
) -> anyhow::Result<Vec<PlayedLine>> {
    let world: SceneWorld = toml::from_str(scene.source)?;
    let keys = ProviderKeys::from_lookup(|name| std::env::var(name).ok())?;
    let options = ClientOptions {
        local_timeout: Some(BARE_TIMEOUT),
        ..ClientOptions::default()
    };
    let clients = Clients::new(
        keys,
        options,
        setting.clock.clone(),
        Dice::new(0, setting.salt),
    );
    let model = clients.get(&ModelSpec::Named(recorder.model.clone()))?;

    let mut turns = Vec::new();
    let mut played = Vec::new();
    for line in scene.lines {
        turns.push(PromptTurn::new(TurnRole::User, line.text));
        let request = bare_request(&world, line, &turns)?;
        let mut watch = FirstWordWatch {
            began: Instant::now(),
            first_word: None,
        };
        let reply = model.complete(&request, Some(&mut watch)).await?;

        // Providers refuse an empty turn, which is what a reply with only a call would be.
        let words = if reply.text.is_empty() {
            "…"
        } else {
            &reply.text
        };
        turns.push(PromptTurn::new(TurnRole::Assistant, words));
        let line_played = PlayedLine {
            first_word: watch.first_word.unwrap_or(reply.elapsed),
            is_false_alarm: false,
            calls: recorder.take_calls(),
            actions: reply.calls.into_iter().map(|call| call.name).collect(),
            replies: vec![reply.text],
        };
        played.push(line_played.shown(line));
    }
    Ok(played)
}

/// It asks for the same context as Parlor, so that Ollama doesn't reload the model between the two.
fn bare_request(
    world: &SceneWorld,
    line: &SceneLine,
    turns: &[PromptTurn],
) -> anyhow::Result<ModelRequest> {
    let me = world.character(line.to)?;
    let tools = world
        .actions
        .iter()
        .filter(|action| action.by.iter().any(|slug| slug == line.to))
        .map(|action| OfferedTool {
            name: action.name.clone(),
            description: Some(action.description.clone()),
            parameters: Some(json!({ "type": "object", "properties": {} })),
            strict: None,
        });

    Ok(ModelRequest {
        system: format!("You are {}. {} Reply briefly.", me.name, me.persona),
        turns: turns.to_vec(),
        tokens_out_max: Sampling::REPLY_TOKENS_DEFAULT,
        configured_context: Llm::TALK_TOKENS + Sampling::REPLY_TOKENS_DEFAULT,
        form: ReplyForm {
            tools: tools.collect(),
            ..ReplyForm::default()
        },
        ..ModelRequest::default()
    })
}

struct FirstWordWatch {
    began: Instant,
    first_word: Option<Duration>,
}

impl ReplySink for FirstWordWatch {
    fn receive(&mut self, _: &str) -> ControlFlow<()> {
        self.first_word.get_or_insert_with(|| self.began.elapsed());
        ControlFlow::Continue(())
    }

    fn restart(&mut self) -> bool {
        self.first_word = None;
        true
    }
}
