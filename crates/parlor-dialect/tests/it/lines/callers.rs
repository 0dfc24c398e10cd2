//! Checks every rule of the shared model call against every kind of caller.

use super::prompt::{line, reply};
use crate::support::load;
use async_trait::async_trait;
use parking_lot::Mutex;
use parlor_dialect::registry;
use parlor_fake_provider::{FakeProvider, Fault, RecordedRequest};
use parlor_llm::call::Call;
use parlor_llm::model::{
    CallKind, Completion, Model, ModelError, ModelFault, ModelHabits, ModelRequest, PromptTurn,
    ReplySink, TurnRole,
};
use parlor_llm::{ClientOptions, Clients, Models, Provider};
use parlor_model::{Dice, Sampling, SystemClock, TokenCount};
use parlor_services::decision::DecisionRequest;
use parlor_services::dialect::SummarySubject;
use parlor_world::{ChatPrompt, Prompt, Purpose, Quote, World};
use serde_json::{Value, json};
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;

const WORLD: &str = r#"
[world]
name = "two"
[llm]
[dialects.small]
kind = "grammar"
rules = { origin = "scripted" }
[dialects.voice]
kind = "llm"
fallback = "small"
[[characters]]
name = "Ross"
dialect = "voice"
[[characters]]
name = "Rachel"
dialect = "voice"
"#;
const PAYER: Uuid = Uuid::from_u128(77);
const SAID: &str = "The muffin is mine.";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Caller {
    Chat,
    Room,
    /// Bots use this caller too.
    Step,
    Gossip,
    Summary,
    Travel,
    Companions,
    Experiment,
}

use Caller::{Chat, Companions, Experiment, Gossip, Room, Step, Summary, Travel};

const CALLERS: [Caller; 8] = [
    Chat, Room, Step, Gossip, Summary, Travel, Companions, Experiment,
];

impl Caller {
    /// What a model writes for it.
    fn reply(self) -> String {
        match self {
            Travel | Companions => json!({ "say": SAID }).to_string(),
            Summary => format!("<summary>{SAID}</summary>"),
            _ => SAID.to_owned(),
        }
    }
}

/// What the meter sees of one call.
#[derive(Clone)]
struct Metered {
    payer: Option<Uuid>,
    spent: TokenCount,
    fault: Option<ModelFault>,
}

struct Metering(Arc<dyn Model>, Arc<Mutex<Vec<Metered>>>);

#[async_trait]
impl Model for Metering {
    fn name(&self) -> &str {
        self.0.name()
    }

    fn habits(&self) -> ModelHabits {
        self.0.habits()
    }

    async fn context_tokens(&self) -> Option<u32> {
        self.0.context_tokens().await
    }

    async fn complete(
        &self,
        request: &ModelRequest,
        sink: Option<&mut dyn ReplySink>,
    ) -> Result<Completion, ModelError> {
        let result = self.0.complete(request, sink).await;
        self.1.lock().push(Metered {
            payer: request.payer,
            spent: result
                .as_ref()
                .map_or_else(|error| error.spent, |reply| reply.spent),
            fault: result.as_ref().err().map(|error| error.kind),
        });
        result
    }
}

/// One caller with a provider of its own.
struct Asking {
    caller: Caller,
    provider: FakeProvider,
    world: World,
    models: Models,
    metered: Arc<Mutex<Vec<Metered>>>,
    /// Lines of the conversation before the four of [`reply`].
    earlier_lines: usize,
    /// What a request over `/v1` asks for.
    sampling: Sampling,
}

impl Asking {
    async fn new(caller: Caller) -> Self {
        Self::of(caller, Provider::OpenAi, WORLD, Sampling::default()).await
    }

    async fn of(caller: Caller, of: Provider, world: &str, server: Sampling) -> Self {
        Self::within(ClientOptions::default().timeout, caller, of, world, server).await
    }

    async fn within(
        timeout: Duration,
        caller: Caller,
        of: Provider,
        world: &str,
        server: Sampling,
    ) -> Self {
        let provider = FakeProvider::start().await;
        provider.reply_with(move |_| caller.reply());
        let options = ClientOptions {
            timeout,
            backoff_first: Duration::from_millis(2),
            ..ClientOptions::default()
        };
        let dice = Dice::new(7, Uuid::nil());
        let clients = Clients::new(provider.keys(), options, Arc::new(SystemClock), dice);
        let metered = Arc::<Mutex<Vec<Metered>>>::default();
        let calls = metered.clone();
        let models = Models::new(clients)
            .with_default(provider.spec(of, "test-model"))
            .with_sampling(server)
            .with_wrap(Arc::new(move |_, model| {
                Arc::new(Metering(model, calls.clone()))
            }));
        Self {
            caller,
            provider,
            world: load(world).unwrap(),
            models,
            metered,
            earlier_lines: 0,
            sampling: Sampling::default(),
        }
    }

    fn prompt(&self) -> Prompt {
        let mut prompt = Prompt {
            speaker: self.world.find_character("ross").unwrap().clone(),
            payer: Some(PAYER),
            ..reply()
        };
        let earlier = (0..self.earlier_lines).map(|n| {
            let text =
                format!("Number {n} of the many things that there are to say about muffins. ");
            line(["Ross", "Rachel"][n % 2], &text.repeat(2))
        });
        prompt.memory.splice(..0, earlier);
        if matches!(self.caller, Chat | Room | Summary) {
            prompt.chat = Some(Box::new(ChatPrompt {
                in_session: true,
                sampling: self.sampling,
                ..ChatPrompt::default()
            }));
        }
        if self.caller == Room {
            prompt.present.push("Nora".into());
        }
        if self.caller == Gossip {
            prompt.purpose = Purpose::Gossip(Quote {
                speaker: "Rachel".into(),
                text: "A toothpick is not a flag.".to_owned(),
            });
        }
        prompt
    }

    /// Returns what the caller gets from the model, or `None` if it gets nothing.
    async fn ask(&self) -> Option<String> {
        let models = Some(&self.models);
        let dialects = registry::build(&self.world, models).unwrap();
        let voice = dialects.get("voice").unwrap();
        let prompt = self.prompt();
        let decider = match self.caller {
            Chat | Room | Step | Gossip => {
                let said = voice.speak(&prompt).await.ok()?;
                return (!said.marks.fallback).then_some(said.text);
            }
            Summary => {
                let model = voice.chat_model(&prompt.speaker).unwrap();
                return model
                    .summarize(&prompt, SummarySubject::Person, "", &prompt.memory)
                    .await
                    .ok();
            }
            Experiment => return self.ask_as_experiment().await,
            Travel => registry::mind(&self.world, "voice", models).unwrap(),
            Companions => registry::authors(&self.world, models)
                .unwrap()
                .remove("voice"),
        };
        let schema = json!({ "type": "object", "required": ["say"] });
        let question = DecisionRequest {
            payer: Some(PAYER),
            ..DecisionRequest::new("next", "You are Ross.", "What now?", schema)
        };
        let decision = decider.unwrap().decide(&question).await.ok()?;
        decision["say"].as_str().map(str::to_owned)
    }

    async fn ask_as_experiment(&self) -> Option<String> {
        let model = self
            .models
            .get(&self.world, self.models.default_spec())
            .unwrap();
        let request = ModelRequest {
            system: "You are Ross.".to_owned(),
            turns: vec![PromptTurn::new(TurnRole::User, "What now?")],
            kind: CallKind::Study,
            tokens_out_max: 100,
            ..ModelRequest::default()
        };
        let call = Call::new(&*model, Some(PAYER));
        let answer = call.text(|_| request.clone(), |text| Ok(text.to_owned()));
        Some(answer.await.ok()?.value)
    }

    async fn is_answered(&self) {
        assert_eq!(self.ask().await.as_deref(), Some(SAID), "{:?}", self.caller);
    }

    fn last_body(&self) -> Value {
        self.provider.requests().pop().unwrap().body
    }

    fn last_call(&self) -> Metered {
        self.metered.lock().last().unwrap().clone()
    }
}

fn refusal(status: u16, message: &str) -> Fault {
    Fault::Says(status, json!({ "error": { "message": message } }))
}

#[tokio::test]
async fn reasoning_is_never_part_of_an_answer() {
    for caller in CALLERS {
        for reasoning in [
            "<think>\nOr {\"say\": \"no\"}?\n</think>\n\n",
            "[THINK]Or not?[/THINK]",
            "<Thinking>Or not?</Thinking> ",
            "Let me see what to say.\n</think>\n",
            "<|channel|>analysis<|message|>Or not?<|end|><|start|>assistant<|channel|>final<|message|>",
        ] {
            let asking = Asking::new(caller).await;
            asking
                .provider
                .reply_with(move |_| format!("{reasoning}{}", caller.reply()));
            asking.is_answered().await;
        }
    }
}

#[tokio::test]
async fn a_transient_failure_is_retried() {
    for caller in CALLERS {
        let asking = Asking::new(caller).await;
        let faults = [Fault::Status(503), Fault::RateLimited(None)];
        asking.provider.fail_next(faults.map(Some));
        asking.is_answered().await;
        assert_eq!(asking.provider.count(), 3, "{caller:?}");
    }
}

#[tokio::test]
async fn a_prompt_that_is_too_long_is_shortened_at_once_and_stays_so() {
    const BYTES_MAX: usize = 5_000;
    let is_too_long = |asked: &RecordedRequest| asked.body.to_string().len() > BYTES_MAX;
    for caller in [Chat, Room, Step, Gossip, Summary] {
        let mut asking = Asking::new(caller).await;
        asking.earlier_lines = 100;
        let too_long = refusal(413, "Request too large for this model");
        asking
            .provider
            .fail_where(move |asked| is_too_long(asked).then(|| too_long.clone()));
        asking.is_answered().await;
        let refused = asking.provider.count() - 1;
        assert!(refused > 0, "{caller:?}");

        asking.is_answered().await;
        assert_eq!(asking.provider.count(), refused + 2, "{caller:?}");
    }
}

#[tokio::test]
async fn a_prompt_that_cannot_be_shortened_is_not_sent_again() {
    for caller in [Travel, Companions, Experiment] {
        let asking = Asking::new(caller).await;
        asking
            .provider
            .fail_where(|_| Some(refusal(413, "Request too large for this model")));
        assert_eq!(asking.ask().await, None, "{caller:?}");
        // A long reply, or the reasoning budget, may be what is too much, so those callers ask for fewer tokens.
        let requests = 1 + u64::from(caller != Travel);
        assert_eq!(asking.provider.count(), requests, "{caller:?}");
    }
}

#[tokio::test]
async fn a_model_without_a_system_role_gets_the_text_in_the_first_turn() {
    for caller in CALLERS {
        let asking = Asking::new(caller).await;
        asking.provider.fail_where(|asked| {
            (!asked.system.is_empty()).then(|| refusal(400, "System role not supported"))
        });
        asking.is_answered().await;
        let asked = asking.provider.requests();
        let first_turn = &asked[1].body["messages"][0]["content"];
        assert!(
            first_turn
                .as_str()
                .unwrap()
                .contains(asked[0].system.trim()),
            "{caller:?}"
        );

        asking.is_answered().await;
        assert_eq!(asking.provider.count(), 3, "{caller:?}");
    }
}

#[tokio::test]
async fn a_model_that_reasons_past_the_timeout_is_asked_for_less() {
    let thought = json!({ "choices": [{ "index": 0, "delta": { "reasoning_content": "Hm. " } }] });
    let endless = Fault::Streams(vec![thought; 1_000], Duration::from_millis(50));
    // An experiment keeps its effort.
    let callers = CALLERS.into_iter().filter(|caller| *caller != Experiment);
    let answers = callers.map(async |caller| {
        let timeout = Duration::from_secs(3);
        let asking = Asking::within(
            timeout,
            caller,
            Provider::OpenAi,
            WORLD,
            Sampling::default(),
        )
        .await;
        let endless = endless.clone();
        asking.provider.fail_where(move |asked| {
            let fault = if asked.streamed {
                endless.clone()
            } else {
                Fault::Silence
            };
            asked.body["reasoning_effort"].is_null().then_some(fault)
        });
        asking.is_answered().await;
    });
    futures::future::join_all(answers).await;
}

#[tokio::test]
async fn one_request_for_an_overlong_reply_does_not_change_the_limit_for_others() {
    for of in [Provider::OpenAi, Provider::Anthropic] {
        let mut asking = Asking::of(Chat, of, WORLD, Sampling::default()).await;
        asking.provider.fail_where(|asked| {
            let said =
                "max_tokens: 30000 > 8192, which is the maximum allowed number of output tokens";
            (asked.body["max_tokens"].as_u64() > Some(8_192)).then(|| refusal(400, said))
        });
        for (requested, sent) in [(Some(30_000), 8_192), (None, 1_024)] {
            asking.sampling.reply_tokens_max = requested;
            asking.is_answered().await;
            assert_eq!(asking.last_body()["max_tokens"], sent, "{of}");
        }
    }
}

#[tokio::test]
async fn provider_errors_are_classified_correctly() {
    for caller in CALLERS {
        for (fault, kind) in [
            (
                refusal(403, "Your input was flagged for \"violence\""),
                ModelFault::Refused,
            ),
            (
                refusal(400, "You have reached your specified API usage limits."),
                ModelFault::BudgetSpent,
            ),
            (Fault::Status(401), ModelFault::BadKey),
        ] {
            let asking = Asking::new(caller).await;
            asking.provider.fail_next([Some(fault)]);
            assert_eq!(asking.ask().await, None, "{caller:?}, {kind}");
            assert_eq!(asking.last_call().fault, Some(kind), "{caller:?}");
            assert_eq!(asking.provider.count(), 1, "{caller:?}, {kind}");
        }
    }
}

#[tokio::test]
async fn filtered_and_exhausted_attempts_are_charged_to_the_payer() {
    const THOUGHT: u64 = 500;
    for caller in CALLERS {
        for (fault, attempts) in [(Fault::Refused, 1), (Fault::OutOfTokens, 2)] {
            let asking = Asking::new(caller).await;
            asking.provider.think(THOUGHT as usize);
            asking.provider.fail_next([Some(fault.clone())]);
            asking.ask().await;
            let calls = asking.metered.lock();
            assert_eq!(calls.len(), attempts, "{caller:?}, {fault:?}");
            for call in calls.iter() {
                assert_eq!(call.payer, Some(PAYER), "{caller:?}");
                assert_eq!(call.spent.reasoning, THOUGHT, "{caller:?}, {fault:?}");
                assert!(call.spent.input > 0, "{caller:?}, {fault:?}");
            }
        }
    }
}

#[tokio::test]
async fn no_sampling_setting_is_sent_unless_it_is_configured() {
    for caller in CALLERS {
        for of in Provider::ALL {
            let asking = Asking::of(caller, of, WORLD, Sampling::default()).await;
            asking.is_answered().await;
            let body = asking.last_body().to_string().to_lowercase();
            for setting in ["temperature", "top_p", "topp\"", "penalty"] {
                assert!(!body.contains(setting), "{caller:?}, {of}: {body}");
            }
        }
    }
}

const SERVER: Sampling = Sampling {
    temperature: Some(0.25),
    top_p: Some(0.5),
    frequency_penalty: Some(-1.0),
    presence_penalty: Some(1.5),
    reply_tokens_max: Some(300),
};

#[tokio::test]
async fn character_settings_override_the_worlds_which_override_the_servers() {
    let world = WORLD
        .replace("[llm]", "[llm]\ntemperature = 0.5\ntop_p = 0.75")
        .replace(
            "name = \"Ross\"",
            "name = \"Ross\"\nllm = { temperature = 1, reply_tokens_max = 50 }",
        );
    // An experiment has its settings in its own file.
    for caller in CALLERS.into_iter().filter(|caller| *caller != Experiment) {
        let asking = Asking::of(caller, Provider::OpenAi, &world, SERVER).await;
        asking.is_answered().await;
        let body = asking.last_body();
        let (temperature, tokens) = match caller {
            Summary => (0.5, 400 + CallKind::Summary.first_reasoning_budget().tokens),
            Travel => (
                0.5,
                400 + CallKind::Decision.first_reasoning_budget().tokens,
            ),
            Companions => (
                0.5,
                3_000 + CallKind::Decision.first_reasoning_budget().tokens,
            ),
            _ => (1.0, 50),
        };
        let names = [
            "temperature",
            "top_p",
            "frequency_penalty",
            "presence_penalty",
            "max_tokens",
        ];
        let sent = names.map(|name| body[name].clone());
        assert_eq!(
            json!(sent),
            json!([temperature, 0.75, -1.0, 1.5, tokens]),
            "{caller:?}"
        );
    }
}

#[tokio::test]
async fn a_request_overrides_the_sampling_but_cannot_raise_the_reply_limit() {
    for (server, tokens) in [(SERVER, 300), (Sampling::default(), 2_000)] {
        let mut asking = Asking::of(Chat, Provider::OpenAi, WORLD, server).await;
        asking.sampling.temperature = Some(0.0);
        asking.sampling.reply_tokens_max = Some(2_000);
        asking.is_answered().await;
        let body = asking.last_body();
        assert_eq!(body["temperature"], 0.0);
        assert_eq!(body["max_tokens"], tokens);
    }
}

#[tokio::test]
async fn each_provider_gets_the_settings_under_its_own_names() {
    for (of, place, expected) in [
        (
            Provider::Gemini,
            "/generationConfig",
            json!({ "temperature": 0.25, "topP": 0.5, "frequencyPenalty": -1.0, "presencePenalty": 1.5, "maxOutputTokens": 300 }),
        ),
        (
            Provider::Ollama,
            "/options",
            json!({ "temperature": 0.25, "top_p": 0.5, "frequency_penalty": -1.0, "presence_penalty": 1.5, "num_predict": 300 }),
        ),
        (
            Provider::Anthropic,
            "",
            json!({ "temperature": 0.25, "top_p": 0.5, "frequency_penalty": null, "max_tokens": 300 }),
        ),
    ] {
        let asking = Asking::of(Chat, of, WORLD, SERVER).await;
        asking.is_answered().await;
        let body = asking.last_body();
        for (name, value) in expected.as_object().unwrap() {
            assert_eq!(&body.pointer(place).unwrap()[name], value, "{of}: {name}");
        }
    }
}
