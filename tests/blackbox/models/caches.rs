//! How much of a long chat the providers read from their caches, by the rules that they document.

use crate::with_model::{ModelChat, text};
use parlor_blackbox::{Setting, Signed};
use parlor_fake_provider::RecordedRequest;
use parlor_llm::Provider;
use reqwest::Method;
use serde_json::{Value, json};
use std::collections::HashSet;
use std::sync::atomic::{AtomicUsize, Ordering};

/// A shorter beginning is not cached. Most models have the first minimum; Claude Haiku 4.5 and Gemini have the second.
const CACHED_TOKENS_MIN: usize = 1_024;
const HIGH_CACHED_TOKENS_MIN: usize = 4_096;
const MARKS_MAX: usize = 4;
/// About 55 tokens.
const SHORT_ANSWER: &str = "*He turns a screw.* That is thought number {}, and it deserves an answer of some length. I would begin with \
    the smallest part, and see whether it holds.\n\nIf it does, the rest is only work. What do you make of that?";
/// About 130 tokens.
const LONG_ANSWER: &str = "*He turns a screw, and holds the housing up to the lamp.* That is thought number {}, and it deserves an answer \
    of some length. I would begin with the smallest part, and see whether it holds. Most things fail at a joint that nobody \
    has looked at, because everybody was admiring the engine.\n\nIf it does hold, the rest is only work: measure twice, order \
    more than you need, and keep the evenings free for whatever goes wrong. Something always does, and it is never what you \
    had prepared for. What do you make of that?";

/// How a provider finds what it has cached.
#[derive(Clone, Copy)]
struct CacheRule {
    /// The field of a mark.
    mark: &'static str,
    /// How many blocks it tries at each mark: the marked one, and those before.
    looks_back: usize,
}

const ANTHROPIC: CacheRule = CacheRule {
    mark: "cache_control",
    looks_back: 20,
};
const OPENAI: CacheRule = CacheRule {
    mark: "prompt_cache_breakpoint",
    looks_back: 1,
};

/// A request up to the end of one of its blocks.
struct Beginning {
    text: String,
    tokens: usize,
    is_marked: bool,
}

fn beginnings(body: &Value, rule: CacheRule) -> Vec<Beginning> {
    let system = json!({ "role": "system", "content": body["system"] });
    let messages = std::iter::once(&system).chain(body["messages"].as_array().unwrap());
    let mut all = Vec::new();
    let mut text = String::new();
    let mut tokens = 0;
    for message in messages {
        let blocks = match &message["content"] {
            Value::String(text) => vec![json!({ "text": text })],
            blocks => blocks.as_array().cloned().unwrap_or_default(),
        };
        for block in blocks {
            let words = block["text"].as_str().unwrap();
            text += &format!("{}{words}\0", message["role"]);
            tokens += words.len() / 4;
            all.push(Beginning {
                text: text.clone(),
                tokens,
                is_marked: block[rule.mark].is_object(),
            });
        }
    }
    all
}

/// Of all input tokens, in percent.
fn read_from_cache(requests: &[RecordedRequest], rule: CacheRule, tokens_min: usize) -> usize {
    let mut cache = HashSet::new();
    let mut read = 0;
    let mut all = 0;
    for request in requests {
        let beginnings = beginnings(&request.body, rule);
        let marks: Vec<_> = (0..beginnings.len())
            .filter(|at| beginnings[*at].is_marked)
            .collect();
        assert!(marks.len() <= MARKS_MAX, "{}", request.body);
        let tried = marks
            .iter()
            .flat_map(|at| beginnings[..=*at].iter().rev().take(rule.looks_back));
        let found = tried.filter(|beginning| cache.contains(&beginning.text));
        read += found.map(|beginning| beginning.tokens).max().unwrap_or(0);
        all += beginnings.last().unwrap().tokens;
        let written = beginnings
            .into_iter()
            .filter(|one| one.is_marked && one.tokens >= tokens_min);
        cache.extend(written.map(|beginning| beginning.text));
    }
    read * 100 / all
}

/// Prints the figures of a chat, and returns its cached share with the usual minimum.
fn cached_share(chat: &str, requests: &[RecordedRequest], rule: CacheRule) -> usize {
    let sizes = requests
        .iter()
        .map(|one| beginnings(&one.body, rule).last().unwrap().tokens);
    let share = read_from_cache(requests, rule, CACHED_TOKENS_MIN);
    println!(
        "{chat}: {} requests read {} tokens, {share}% from the cache, or {}% with the high minimum",
        requests.len(),
        sizes.sum::<usize>(),
        read_from_cache(requests, rule, HIGH_CACHED_TOKENS_MIN)
    );
    share
}

/// All that a model is asked during a chat of 100 lines, summaries too.
async fn a_hundred_lines(
    chat: &ModelChat,
    who: &Signed,
    answer: &'static str,
) -> Vec<RecordedRequest> {
    let before = chat.provider.requests().len();
    chat.provider.reply_counting(answer);
    let talk = chat.talk(who).await;
    for n in 0..50 {
        let line = format!(
            "I have been thinking about plan number {n} all day, and I would like to hear how you would go about it."
        );
        talk.say(&line).await;
    }
    chat.provider.requests().split_off(before)
}

/// A server on which Ann has a past of this many exchanges, each of 290 tokens and about one of 50 plans.
async fn with_a_past(exchanges: usize, context: fn(String) -> String) -> (ModelChat, Signed) {
    let model = (Provider::Anthropic, "claude-test");
    let settings = "[limits]\nlines_per_minute = 1000";
    let chat = ModelChat::start_with(Setting::Embedded, model, settings, context).await;
    let ann = Signed::up(&chat.api, "ann").await;
    let sentence = "It takes timber, rope and patience, and somebody who holds the ladder while the others argue. ";
    let post =
        move |n: usize| format!("Step {n} of plan number {}. {}", n % 50, sentence.repeat(6));
    let answers = AtomicUsize::new(0);
    chat.provider
        .reply_with(move |_| post(answers.fetch_add(1, Ordering::Relaxed)));
    // Short, blank chats are the cheapest to answer.
    for first in (1_000..1_000 + exchanges).step_by(5) {
        let payload = json!({ "character": "tony-stark", "blank": true });
        let begun = chat
            .ask(&ann.token, Method::POST, "/me/sessions", payload)
            .await
            .expect(201);
        let path = format!("/me/sessions/{}/messages", text(&begun["id"]));
        for n in first..first + 5 {
            let line = json!({ "content": post(n) });
            chat.ask(&ann.token, Method::POST, &path, line)
                .await
                .expect(200);
        }
    }
    (chat, ann)
}

/// The cached share of a chat of 100 lines, after a past of 40,000 tokens of which each line recalls another part.
async fn share_with_a_long_past(size: &str, context: fn(String) -> String) -> usize {
    let (chat, ann) = with_a_past(140, context).await;
    let requests = a_hundred_lines(&chat, &ann, SHORT_ANSWER).await;
    let recalling = requests.iter().filter(|one| {
        one.body["messages"]
            .to_string()
            .contains("You remember this too")
    });
    assert_eq!(recalling.count(), 50);
    let answers = requests
        .iter()
        .filter(|one| !one.system.starts_with("You keep"));
    for (n, asked) in answers.enumerate() {
        let (prompt, wanted) = (asked.body.to_string(), format!("of plan number {n}. "));
        assert!(
            prompt.contains(&wanted),
            "plan {n} is not recalled: {prompt}"
        );
    }
    cached_share(&format!("a long past, {size}"), &requests, ANTHROPIC)
}

#[tokio::test]
#[ignore = "slow: make test-all"]
async fn three_quarters_of_the_prompts_stay_cached_with_recall_from_a_long_past() {
    let share = share_with_a_long_past("32,768 tokens", |world| {
        world + "\n[llm]\ncontext_tokens_max = 32768\ntokens_per_day_max = 100000000\n"
    })
    .await;
    // The aim is 80%. The calls that summarise the whole past count too, and cost about three points.
    assert!(share >= 75, "{share}%");
}

#[tokio::test]
#[ignore = "slow: make test-all"]
async fn over_half_of_the_prompts_stay_cached_at_the_default_size_with_a_long_past() {
    let share = share_with_a_long_past("the default size", |world| world).await;
    // The aim is 65%, which would take space from the lines that a question recalls.
    assert!(share >= 58, "{share}%");
}

#[tokio::test]
async fn a_question_recalls_more_than_a_remark_behind_the_same_beginning() {
    let (chat, ann) = with_a_past(20, |world| world).await;
    chat.provider.reply_counting(SHORT_ANSWER);
    let talk = chat.talk(&ann).await;
    let mut prompts = Vec::new();
    for line in ["I like ladders.", "I like rope.", "Who holds the ladder?"] {
        talk.say(line).await;
        let mut requests = chat.provider.requests().into_iter();
        prompts.extend(requests.rfind(|one| one.user.starts_with(line)));
    }

    let [first, remark, question] = &prompts[..] else {
        panic!("{prompts:?}");
    };
    let recalled = |asked: &RecordedRequest| asked.user.matches("Step ").count();
    assert!(recalled(remark) >= 3, "{}", remark.user);
    assert!(recalled(question) >= 7, "{}", question.user);
    assert!(recalled(remark) < recalled(question));
    assert_eq!(first.body["system"][0], remark.body["system"][0]);
    assert_eq!(first.body["system"][0], question.body["system"][0]);
}

#[tokio::test]
async fn two_thirds_of_a_chat_with_long_answers_are_read_from_the_cache() {
    let chat = ModelChat::with_model(Provider::Anthropic, "claude-test").await;
    let ann = Signed::up(&chat.api, "ann").await;
    let requests = a_hundred_lines(&chat, &ann, LONG_ANSWER).await;
    let share = cached_share("long answers", &requests, ANTHROPIC);
    assert!(share >= 65, "{share}%");
}

#[tokio::test]
async fn four_fifths_of_a_long_chat_are_read_from_the_cache() {
    let providers = [
        (Provider::Anthropic, "claude-test", ANTHROPIC),
        (Provider::OpenAi, "anthropic/claude-test", ANTHROPIC),
        (Provider::OpenAi, "gpt-6-test", OPENAI),
    ];
    let chats = providers.map(async |(of, model, rule)| {
        let chat = ModelChat::with_model(of, model).await;
        let ann = Signed::up(&chat.api, "ann").await;
        let requests = a_hundred_lines(&chat, &ann, SHORT_ANSWER).await;
        let share = cached_share(&format!("{of}:{model}"), &requests, rule);
        assert!(share >= 80, "{of}:{model}: {share}%");
        for request in &requests {
            let options = &request.body["prompt_cache_options"];
            assert_eq!(
                options["mode"] == "explicit",
                rule.mark == OPENAI.mark,
                "{model}"
            );
        }
    });
    futures::future::join_all(chats).await;
}

#[tokio::test]
async fn other_servers_get_plain_text_without_cache_markers() {
    let chat = ModelChat::plain(Setting::Embedded).await;
    let ann = Signed::up(&chat.api, "ann").await;
    chat.talk(&ann).await.say("Hello there.").await;

    let body = chat.provider.requests().pop().unwrap().body;
    assert!(!body.to_string().contains("cache"), "{body}");
    let messages = body["messages"].as_array().unwrap();
    assert!(
        messages
            .iter()
            .all(|message| message["content"].is_string()),
        "{body}"
    );
}

#[tokio::test]
async fn most_of_a_chat_of_long_lines_is_read_from_the_cache() {
    let chat = ModelChat::with_model(Provider::Anthropic, "claude-test").await;
    let ann = Signed::up(&chat.api, "ann").await;
    chat.provider.reply_counting(LONG_ANSWER);
    let talk = chat.talk(&ann).await;
    let sentence = "We carried the timber up the hill, and then we sat down to rest for a while. ";
    for n in 0..28 {
        let said = talk.say(&format!("Day {n}. {}", sentence.repeat(12))).await;
        assert_eq!(said["answer"]["gap"], Value::Null);
    }

    let share = cached_share("long lines", &chat.provider.requests(), ANTHROPIC);
    assert!(share >= 55, "{share}%");
}
