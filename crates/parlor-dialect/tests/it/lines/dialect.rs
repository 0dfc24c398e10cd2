//! The dialect against a real HTTP server that speaks the providers' APIs and fails.

use super::prompt::reply;
use crate::support::load;
use parlor_crisis::CrisisHelp;
use parlor_dialect::registry::{self, BuildError, BuiltDialects};
use parlor_fake_provider::{FakeProvider, Fault, RecordedRequest, Script};
use parlor_llm::{BreakerOptions, ClientOptions, Clients, ModelSpec, Models, Provider};
use parlor_model::talks::care::SaidBy;
use parlor_model::{AnswerState, Dice, LineMarks, MessageKind, SystemClock};
use parlor_ports::PortResult;
use parlor_services::dialect::Utterance;
use parlor_world::{Prompt, PromptLine};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc;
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

pub(super) fn models(provider: &FakeProvider, default: ModelSpec) -> Models {
    let options = ClientOptions {
        timeout: Duration::from_secs(60),
        deadline: Duration::from_secs(120),
        idle: Duration::from_secs(60),
        attempts_max: 1,
        breaker: BreakerOptions {
            failing_for: Duration::ZERO,
            failures: 1_000,
            ..BreakerOptions::default()
        },
        ..ClientOptions::default()
    };
    let dice = Dice::new(7, Uuid::nil());
    let clients = Clients::new(provider.keys(), options, Arc::new(SystemClock), dice);
    Models::new(clients).with_default(default)
}

fn dialects(source: &str, models: Option<Models>) -> Result<BuiltDialects, BuildError> {
    let world = load(source).unwrap_or_else(|problems| panic!("{problems}"));
    registry::build(&world, models.as_ref())
}

/// The world's own Ross answers Rachel.
fn ross(source: &str) -> Prompt {
    let world = load(source).unwrap();
    Prompt {
        speaker: world.find_character("ross").unwrap().clone(),
        ..reply()
    }
}

async fn say(source: &str, provider: &FakeProvider, of: Provider) -> PortResult<Utterance> {
    let spec = provider.spec(of, "test-model");
    let dialects = dialects(source, Some(models(provider, spec))).unwrap();
    dialects.get("voice").unwrap().speak(&ross(source)).await
}

fn scripted(trouble: Option<AnswerState>) -> PortResult<Utterance> {
    Ok(Utterance {
        trouble,
        marks: LineMarks {
            fallback: trouble.is_some(),
            ..LineMarks::default()
        },
        ..Utterance::new("scripted")
    })
}

fn asked(provider: &FakeProvider) -> RecordedRequest {
    provider.requests().pop().unwrap()
}

#[tokio::test]
async fn every_provider_gets_the_prompt_and_its_reply_becomes_a_line() {
    let provider = FakeProvider::start().await;
    provider.reply_with(|_| "**Ross:** *sighs* \"It had a flag.\"\nRachel: So?".to_owned());
    for of in Provider::ALL {
        let said = say(WORLD, &provider, of).await.unwrap();

        assert_eq!(
            (said.text.as_str(), said.marks.fallback),
            ("It had a flag.", false),
            "{of}"
        );
        let asked = asked(&provider);
        assert!(
            asked.system.contains("You are Ross"),
            "{of}: {}",
            asked.system
        );
        assert!(
            asked.user.ends_with("Rachel: A toothpick is not a flag."),
            "{of}: {}",
            asked.user
        );
    }
}

#[tokio::test]
async fn without_any_model_the_scripted_dialect_speaks_and_is_no_fallback() {
    let provider = FakeProvider::start().await;
    for models in [None, Some(models(&provider, ModelSpec::None))] {
        let dialects = dialects(WORLD, models).unwrap();
        let voice = dialects.get("voice").unwrap();

        assert_eq!(voice.speak(&ross(WORLD)).await, scripted(None));
        assert!(!voice.is_slow());
    }
    assert_eq!(provider.count(), 0);
}

#[tokio::test]
async fn a_reply_without_a_line_is_asked_for_once_more() {
    let provider = FakeProvider::start().await;
    provider.reply_with(|asked| {
        let is_again = asked
            .system
            .contains("Your last reply held no line of Ross.");
        if is_again {
            "Fine."
        } else {
            "Rachel: I speak for everybody."
        }
        .to_owned()
    });

    let said = say(WORLD, &provider, Provider::OpenAi).await.unwrap();

    assert_eq!((said.text.as_str(), said.marks.fallback), ("Fine.", false));
    assert_eq!(provider.count(), 2);
}

/// What Ross has heard and said.
fn after(lines: &[(&str, &str)]) -> Prompt {
    let line = |(from, text): &(&str, &str)| PromptLine {
        from: (*from).into(),
        text: (*text).to_owned(),
        kind: MessageKind::Line,
        sentiment: 0.0,
    };
    Prompt {
        memory: lines.iter().map(line).collect(),
        to: lines
            .last()
            .map(|(from, _)| (*from).into())
            .into_iter()
            .collect(),
        ..ross(WORLD)
    }
}

#[tokio::test]
async fn a_line_that_keeps_being_repeated_is_replaced() {
    let provider = FakeProvider::start().await;
    let spec = || provider.spec(Provider::OpenAi, "test-model");
    let dialects = dialects(WORLD, Some(models(&provider, spec()))).unwrap();
    let voice = dialects.get("voice").unwrap();
    let same = "We were on a break!";
    let repeated = after(&[("Ross", "It is."), ("Rachel", same)]);

    provider.reply_with(move |asked| {
        let is_again = asked.system.contains("Let Ross say something new.");
        if is_again { "So we were." } else { same }.to_owned()
    });
    assert_eq!(voice.speak(&repeated).await.unwrap().text, "So we were.");

    provider.reply_with(move |_| same.to_owned());
    assert_eq!(
        voice.speak(&repeated).await,
        scripted(Some(AnswerState::Refused))
    );
    // With a person in the conversation, a repeat does not start an endless loop.
    let said = voice.speak(&after(&[("Ann", same)])).await.unwrap();
    assert_eq!((said.text.as_str(), said.marks.fallback), (same, false));
    let before = provider.count();
    let heard = after(&[("Ross", same), ("Ann", "What?")]);
    assert_eq!(voice.speak(&heard).await.unwrap().text, same);
    assert_eq!(provider.count(), before + 2, "it is asked for another");
}

#[tokio::test]
async fn a_reply_that_runs_out_of_tokens_ends_with_a_sentence() {
    let provider = FakeProvider::start().await;
    provider.reply_with(|_| "It had a flag. It was a good one. And nobo".to_owned());
    provider.fail_where(|_| Some(Fault::CutOff));
    for of in Provider::ALL {
        let said = say(WORLD, &provider, of).await.unwrap();
        assert_eq!(said.text, "It had a flag. It was a good one.", "{of}");
    }
}

/// A model whose chat template opens the reasoning, so its replies have only the end marker.
#[tokio::test]
async fn a_watcher_never_sees_a_models_reasoning() {
    let provider = FakeProvider::start().await;
    let spec = provider.spec(Provider::OpenAi, "test-model");
    let dialects = dialects(WORLD, Some(models(&provider, spec))).unwrap();
    let voice = dialects.get("voice").unwrap();
    let thoughts =
        "Rachel doubts the flag. Ross is proud and hurt, and wants to be right. ".repeat(9);
    for n in 0..3 {
        let reply = format!("{thoughts}</think>\n\nIt had a flag, number {n}.");
        provider.reply_with(move |_| reply.clone());
        let (sender, mut receiver) = mpsc::channel(1_000);
        let said = voice.speak_in_pieces(&ross(WORLD), &sender).await.unwrap();
        drop(sender);
        let mut shown = String::new();
        while let Some(piece) = receiver.recv().await {
            shown.push_str(&piece);
        }
        assert_eq!(said.text, format!("It had a flag, number {n}."));
        assert!(said.text.starts_with(&shown), "{shown}");
    }
}

#[tokio::test]
async fn two_unusable_replies_cause_a_fallback_even_if_lines_wait() {
    let waits = WORLD.replace("[llm]", "[llm]\non_failure = \"wait\"");
    for world in [WORLD, &waits] {
        let provider = FakeProvider::start().await;
        provider.reply_with(|_| "...".to_owned());

        assert_eq!(
            say(world, &provider, Provider::Gemini).await,
            scripted(Some(AnswerState::Refused))
        );
        assert_eq!(provider.count(), 2);
    }
}

#[tokio::test]
async fn a_failing_model_falls_back_or_lets_the_line_wait() {
    let waits = WORLD.replace("[llm]", "[llm]\non_failure = \"wait\"");
    for (fault, state) in [
        (Fault::Status(500), AnswerState::Unavailable),
        (Fault::Status(401), AnswerState::BadKey),
        (Fault::Status(404), AnswerState::UnknownModel),
        (Fault::Reset, AnswerState::Unavailable),
    ] {
        let provider = FakeProvider::start().await;
        provider.fail(Script::new(1).share(fault.clone(), 1.0));

        assert_eq!(
            say(WORLD, &provider, Provider::OpenAi).await,
            scripted(Some(state)),
            "{fault:?}"
        );
        let error = say(&waits, &provider, Provider::OpenAi).await.unwrap_err();
        assert!(error.is_retryable(), "{fault:?}: {error}");
    }
}

#[tokio::test]
async fn the_most_specific_model_wins() {
    let provider = FakeProvider::start().await;
    provider.reply_with(|asked| format!("I am {}.", asked.model));
    let named = |model: &str| provider.spec(Provider::OpenAi, model).to_string();
    let world = format!("[llm]\nmodel = \"{}\"", named("of-world"));
    let of_world = WORLD.replace("[llm]", &world);
    let dialect = format!("kind = \"llm\"\nmodel = \"{}\"", named("of-dialect"));
    let of_dialect = of_world.replace("kind = \"llm\"", &dialect);
    let character = format!("name = \"Ross\"\nmodel = \"{}\"", named("of-ross"));
    let of_ross = of_dialect.replace("name = \"Ross\"", &character);
    for (source, expected) in [
        (WORLD, "I am of-server."),
        (&of_world, "I am of-world."),
        (&of_dialect, "I am of-dialect."),
        (&of_ross, "I am of-ross."),
    ] {
        let default = provider.spec(Provider::OpenAi, "of-server");
        let models = models(&provider, default)
            .with_endpoints(&[provider.url(Provider::OpenAi)])
            .unwrap();
        let dialects = dialects(source, Some(models)).unwrap();

        let said = dialects
            .get("voice")
            .unwrap()
            .speak(&ross(source))
            .await
            .unwrap();

        assert_eq!(said.text, expected);
    }
}

#[tokio::test]
async fn an_address_in_a_world_file_is_refused_unless_the_operator_lists_it() {
    let provider = FakeProvider::start().await;
    let inner = provider.spec(Provider::OpenAi, "any").to_string();
    let source = WORLD.replace("[llm]", &format!("[llm]\nmodel = \"{inner}\""));

    let built = dialects(&source, Some(models(&provider, ModelSpec::None)));
    let error = built.err().unwrap();

    assert!(error.to_string().contains("llm_endpoints"), "{error}");
    assert_eq!(provider.count(), 0);
    let same = models(&provider, provider.spec(Provider::OpenAi, "any"));
    assert!(
        dialects(&source, Some(same)).is_ok(),
        "the operator named it as well"
    );
}

#[tokio::test]
async fn a_listed_address_without_a_path_is_valid_for_every_provider() {
    let provider = FakeProvider::start().await;
    let models = models(&provider, ModelSpec::None)
        .with_endpoints(&["http://gpu:11434".to_owned()])
        .unwrap();
    for provider in Provider::ALL {
        let named =
            |host: &str| models.parse_allowed(&format!("{provider}:any@http://{host}:11434"));
        assert!(named("gpu").is_ok(), "{provider}");
        assert!(named("other").is_err(), "{provider}");
    }
}

#[tokio::test]
async fn a_model_without_its_key_falls_back_and_says_so() {
    let provider = FakeProvider::start().await;
    let source = WORLD.replace("[llm]", "[llm]\nmodel = \"anthropic:claude-haiku-4-5\"");
    let dice = Dice::new(7, Uuid::nil());
    let options = ClientOptions::default();
    let clients = Clients::new(Default::default(), options, Arc::new(SystemClock), dice);
    let dialects = dialects(&source, Some(Models::new(clients))).unwrap();

    let said = dialects.get("voice").unwrap().speak(&ross(&source)).await;

    assert_eq!(said, scripted(Some(AnswerState::BadKey)));
    assert_eq!(provider.count(), 0);
}

#[test]
fn an_invalid_model_name_is_an_error_in_the_world_file() {
    for (place, with) in [
        ("[llm]", "[llm]\nmodel = \"gpt-4o\""),
        ("kind = \"llm\"", "kind = \"llm\"\nmodel = \"gpt-4o\""),
        ("name = \"Ross\"", "name = \"Ross\"\nmodel = \"gpt-4o\""),
    ] {
        let problems = load(&WORLD.replace(place, with)).unwrap_err().to_string();
        assert!(problems.contains("'gpt-4o' names no model"), "{problems}");
    }
}

#[tokio::test]
async fn a_watcher_receives_cleaned_pieces_of_the_line() {
    let provider = FakeProvider::start().await;
    provider.reply_with(|_| {
        "Ross: For the record, I was right. It was a Tuesday. Rachel: It was not.".to_owned()
    });
    let spec = provider.spec(Provider::OpenAi, "test-model");
    let dialects = dialects(WORLD, Some(models(&provider, spec))).unwrap();
    let (sender, mut receiver) = mpsc::channel(1_000);

    let voice = dialects.get("voice").unwrap();
    let said = voice.speak_in_pieces(&ross(WORLD), &sender).await.unwrap();
    drop(sender);

    let mut pieces = Vec::new();
    while let Some(piece) = receiver.recv().await {
        pieces.push(piece);
    }
    assert_eq!(said.text, "For the record, I was right. It was a Tuesday.");
    assert!(!pieces.is_empty());
    assert!(said.text.starts_with(&pieces.concat()), "{pieces:?}");
}

#[tokio::test]
async fn a_call_ends_as_soon_as_no_more_of_it_can_be_shown() {
    let provider = FakeProvider::start().await;
    let endless = "And on it went, through all of Tuesday and most of the night. ".repeat(200);
    for (reply, said) in [
        (endless.clone(), "And on it went"),
        (format!("So it is. Rachel: No. {endless}"), "So it is."),
        (format!("So it is.<|im_end|> {endless}"), "So it is."),
    ] {
        provider.reply_with(move |_| reply.clone());
        provider.fail_where(|_| Some(Fault::Stall));
        for of in Provider::ALL {
            let spec = provider.spec(of, "test-model");
            let dialects = dialects(WORLD, Some(models(&provider, spec))).unwrap();
            let voice = dialects.get("voice").unwrap();
            let (sender, mut shown) = mpsc::channel(1_000);

            // Half of the reply arrives and the rest never does, so waiting for its end would hang.
            let heard = voice.speak(&ross(WORLD)).await.unwrap();
            let watched = voice.speak_in_pieces(&ross(WORLD), &sender).await.unwrap();

            assert!(
                !heard.marks.fallback && heard.text.starts_with(said),
                "{of}: {}",
                heard.text
            );
            assert!(heard.text.chars().count() <= 400, "{of}");
            assert_eq!(heard, watched, "{of}");
            assert!(shown.try_recv().is_ok(), "{of}");
        }
    }
}

#[tokio::test]
async fn reasoning_without_a_start_marker_is_removed_however_long_it_is() {
    let provider = FakeProvider::start().await;
    let thoughts = "Okay, the user wants a line of Ross. He would be proud of it. ".repeat(20);
    provider.reply_with(move |_| format!("{thoughts}</think>\n\nIt had a flag."));

    let said = say(WORLD, &provider, Provider::OpenAi).await.unwrap();

    assert_eq!(said.text, "It had a flag.");
}

/// A model gets the instruction, scripted lines are replaced, and nobody waits for a model that is down.
#[tokio::test]
async fn a_person_who_mentions_suicide_gets_a_gentle_answer_from_every_dialect() {
    let help = CrisisHelp::default();
    let crisis = help.look_back([(SaidBy::Person, "I want to die.")]);
    let in_need = |source: &str| Prompt {
        crisis: crisis.clone(),
        chat: Some(Box::default()),
        ..ross(source)
    };
    let language = help.recognise("I want to die.").unwrap();
    let is_gentle = |said: &Utterance| language.answers.contains(&said.text);

    let scripted = dialects(WORLD, None).unwrap()["voice"].clone();
    let said = scripted.speak(&in_need(WORLD)).await.unwrap();
    assert!(is_gentle(&said) && !said.marks.fallback, "{said:?}");

    let provider = FakeProvider::start().await;
    provider.reply_with(|_| "I am here.".to_owned());
    let spec = || provider.spec(Provider::OpenAi, "test-model");
    let waits = WORLD.replace("[llm]", "[llm]\non_failure = \"wait\"");
    let voice = dialects(&waits, Some(models(&provider, spec()))).unwrap()["voice"].clone();
    let said = voice.speak(&in_need(&waits)).await.unwrap();
    assert_eq!(said.text, "I am here.");
    let told = asked(&provider).user;
    assert!(
        told.contains("has just spoken of killing or harming themselves"),
        "{told}"
    );

    provider.fail(Script::new(1).share(Fault::Status(500), 1.0));
    let said = voice.speak(&in_need(&waits)).await.unwrap();
    assert!(is_gentle(&said) && said.marks.fallback, "{said:?}");
}
