mod cards_and_cases;
mod options;

use super::*;
use futures::{StreamExt, TryStreamExt};
use parlor_world::file::DEFAULT_DIALECT;
use std::sync::Arc;
use std::time::Duration;
use tempfile::TempDir;
use tokio::sync::Notify;

const GAME: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../../examples/game/tavern.toml"
);

/// An action with an argument, to be added to [`GAME`].
const SELL: &str = r#"
[[actions]]
name = "sell"
description = "Sell the traveller what they have asked for."
by = ["maud"]
parameters = { type = "object", properties = { item = { type = "string" } } }
rules = [{ when = ["pie"], arguments = { item = "pie" }, says = "Mind, it's hot." }]
"#;

async fn start(directory: &TempDir, world: &str) -> Parlor {
    let builder = Parlor::builder(directory.path()).world(world);
    builder.start().await.unwrap()
}

fn texts(lines: &[ParlorLine]) -> Vec<&str> {
    lines.iter().map(|line| line.text.as_str()).collect()
}

/// All remaining events of a stream that is about to end.
async fn rest(mut events: TalkEvents) -> Vec<TalkEvent> {
    let mut all = Vec::new();
    let reading = async {
        while let Some(event) = events.next().await {
            all.push(event);
        }
    };
    tokio::time::timeout(Duration::from_secs(60), reading)
        .await
        .unwrap();
    all
}

#[tokio::test]
async fn a_character_remembers_a_person_after_a_restart() {
    let directory = tempfile::tempdir().unwrap();
    let parlor = start(&directory, "companions").await;
    let ann = parlor.talks().person("1", "Ann").await.unwrap();
    let first = ann.begin_chat(
        "companions",
        "ines-okafor",
        NewTalk::default().title("Dogs"),
    );
    let first = first.await.unwrap();
    let answers = first.say("My dog is called Biscuit.").await.unwrap();
    assert!(answers.len() == 1 && answers[0].is_by_character);

    // Handles and subscriptions don't keep it from stopping.
    let events = first.events(None).await.unwrap();
    parlor.stop().await.unwrap();
    assert_eq!(rest(events).await, []);
    assert_eq!(first.lines().await, Err(ParlorError::Stopped));

    let parlor = start(&directory, "companions").await;
    let ann = parlor.talks().person("1", "Ann").await.unwrap();
    let stored = ann.talk(first.id()).await.unwrap();
    let lines = stored.lines().await.unwrap();
    assert_eq!(
        texts(&lines),
        ["My dog is called Biscuit.", &answers[0].text]
    );
    assert_eq!(
        (&*lines[0].from, &*stored.title().await.unwrap()),
        ("Ann", "Dogs")
    );

    let second = ann.begin_chat("companions", "ines-okafor", NewTalk::default());
    let answers = second
        .await
        .unwrap()
        .say("What is my dog called?")
        .await
        .unwrap();
    assert!(answers[0].text.contains("Biscuit"), "{answers:?}");
    assert_eq!(ann.talks().await.unwrap().len(), 2);

    let memories = async || ann.memories("companions", "ines-okafor", "").await.unwrap();
    assert_eq!(memories().await, ["My dog is called Biscuit."]);
    stored.delete().await.unwrap();
    assert_eq!(memories().await, [""; 0]);
}

#[tokio::test]
async fn a_guest_hears_neither_the_former_chat_nor_a_whisper() {
    let directory = tempfile::tempdir().unwrap();
    let parlor = start(&directory, "friends").await;
    let ann = parlor.talks().person("1", "Ann").await.unwrap();
    let bob = parlor.talks().person("2", "Bob").await.unwrap();
    let talk = ann
        .begin_chat("friends", "Ross", NewTalk::default())
        .await
        .unwrap();
    talk.say("This is before Bob.").await.unwrap();
    assert!(matches!(
        bob.talk(talk.id()).await,
        Err(ParlorError::UnknownTalk(_))
    ));
    assert!(matches!(
        talk.whisper(&["Ross"], "Psst.").await,
        Err(ParlorError::Invalid(_))
    ));

    let bobs = bob.accept(&talk.invite().await.unwrap()).await.unwrap();
    let events = bobs.events(None).await.unwrap();
    talk.whisper(&["Ross"], "This is a whisper.").await.unwrap();
    let answers = talk.say("Ross, this is for all.").await.unwrap();
    let mut aloud = vec!["Ross, this is for all."];
    aloud.extend(texts(&answers));
    assert!(aloud.len() > 1);
    assert_eq!(texts(&bobs.lines().await.unwrap()), aloud);

    assert!(matches!(
        bobs.clone().delete().await,
        Err(ParlorError::NotAllowed(_))
    ));
    assert!(matches!(
        bobs.narrate("Ann faints.").await,
        Err(ParlorError::NotAllowed(_))
    ));
    talk.delete().await.unwrap();
    let events = rest(events).await;
    let heard = events.iter().filter_map(|event| match event {
        TalkEvent::Line(line) => Some(line.text.as_str()),
        _ => None,
    });
    assert_eq!(heard.collect::<Vec<_>>(), aloud);
    assert_eq!(events.last(), Some(&TalkEvent::Gone));
}

#[tokio::test]
async fn a_dialect_is_told_the_talk_and_the_facts_and_its_character_acts() {
    let directory = tempfile::tempdir().unwrap();
    let requests = Arc::new(parking_lot::Mutex::new(Vec::new()));
    let seen = requests.clone();
    let world = directory.path().join("tavern.toml");
    std::fs::write(&world, std::fs::read_to_string(GAME).unwrap() + SELL).unwrap();
    let builder = Parlor::builder(directory.path()).world(world.to_str().unwrap());
    let builder = builder.dialect(DEFAULT_DIALECT, move |request| {
        seen.lock().push(request);
        async { Ok("Hm.".to_owned()) }
    });
    let parlor = builder.start().await.unwrap();
    let talks = parlor.talks();
    let ann = talks.person("1", "Ann").await.unwrap();
    let chat = ann.begin_chat("tavern", "maud", NewTalk::default().note("It is late."));
    let chat = chat.await.unwrap();
    let facts_after = async |line| {
        chat.say(line).await.unwrap();
        let request: DialectRequest = requests.lock().pop().unwrap();
        assert_eq!((&*request.world, request.talk), ("tavern", Some(chat.id())));
        assert_eq!(request.note, "It is late.");
        Vec::from_iter(request.facts.into_iter().map(|fact| fact.text))
    };

    let bridge = "The bridge has fallen.".to_owned();
    let fact = talks.post_fact("tavern", &bridge, &["maud"]).await.unwrap();
    talks
        .post_fact("tavern", "Only Bram knows this.", &["bram"])
        .await
        .unwrap();
    chat.narrate("A crow lands.").await.unwrap();
    let facts = facts_after("Good evening.").await;
    assert!(facts.contains(&bridge) && facts.contains(&"A crow lands.".to_owned()));
    assert!(!facts.concat().contains("Only Bram"), "{facts:?}");
    assert_eq!(talks.withdraw_fact("tavern", fact).await, Ok(true));
    assert!(!facts_after("Well then.").await.contains(&bridge));

    let answers = chat.say("A pie, please.").await.unwrap();
    let action = &answers[0].actions[0];
    assert_eq!(
        (&*action.name, &action.arguments["item"]),
        ("sell", &"pie".into())
    );

    let again = chat.regenerate(answers[0].id).await.unwrap();
    assert_eq!(again[0].withdrawn_actions, [action.id]);
    assert_ne!(again[0].actions[0].id, action.id);
}

/// Repeats the latest line, but panics at "Panic!", and never finishes a line that begins with "Wait".
async fn moody(request: DialectRequest, begun: Arc<Notify>) -> anyhow::Result<String> {
    let heard = request.heard().unwrap_or_default();
    assert_ne!(heard, "Panic!");
    if heard.starts_with("Wait") {
        begun.notify_one();
        std::future::pending::<()>().await;
    }
    Ok(format!("So: {heard}"))
}

async fn start_moody(directory: &TempDir) -> (Parlor, Arc<Notify>) {
    start_moody_in(GAME, directory).await
}

async fn start_moody_in(world: &str, directory: &TempDir) -> (Parlor, Arc<Notify>) {
    let begun = Arc::new(Notify::new());
    let signal = begun.clone();
    let builder = Parlor::builder(directory.path()).world(world);
    let builder = builder.settings("limits.lines_per_minute = 10000");
    let builder = builder.dialect(DEFAULT_DIALECT, move |request| {
        moody(request, signal.clone())
    });
    (builder.start().await.unwrap(), begun)
}

async fn chat_and_room(parlor: &Parlor) -> [TalkHandle; 2] {
    let ann = parlor.talks().person("1", "Ann").await.unwrap();
    let chat = ann.begin_chat("tavern", "maud", NewTalk::default()).await;
    let room = ann
        .begin_room("tavern", &["maud"], NewTalk::default())
        .await;
    [chat.unwrap(), room.unwrap()]
}

#[tokio::test]
async fn nobody_can_be_invited_where_players_only_play() {
    let directory = tempfile::tempdir().unwrap();
    let (parlor, _) = start_moody(&directory).await;
    for talk in chat_and_room(&parlor).await {
        let refusal = talk.invite().await;
        assert!(
            matches!(refusal, Err(ParlorError::NotAllowed(_))),
            "{refusal:?}"
        );
    }
}

#[tokio::test]
async fn a_slow_dialect_is_interrupted_by_an_edit_a_deletion_and_a_stop() {
    let directory = tempfile::tempdir().unwrap();
    let (parlor, begun) = start_moody(&directory).await;

    for talk in chat_and_room(&parlor).await {
        let pending_line = async || {
            begun.notified().await;
            talk.lines().await.unwrap().pop().unwrap().id
        };

        let edit = async { talk.edit_line(pending_line().await, "Rex.").await };
        let (answers, ()) = tokio::try_join!(talk.say("Wait, Biscuit."), edit).unwrap();
        assert_eq!(texts(&answers), ["So: Rex."]);

        let delete = async { talk.delete_line(pending_line().await).await };
        let (answers, ()) = tokio::try_join!(talk.say("Wait, Fido."), delete).unwrap();
        assert_eq!(answers, []);

        let stop = async {
            pending_line().await;
            talk.stop_answers().await
        };
        let (answers, ()) = tokio::try_join!(talk.say("Wait."), stop).unwrap();
        assert_eq!(answers, []);

        let lines = talk.lines().await.unwrap();
        assert_eq!(texts(&lines), ["Rex.", "So: Rex.", "", "Wait."]);
    }
}

#[tokio::test]
async fn a_dialect_that_panics_fails_only_its_own_line() {
    let directory = tempfile::tempdir().unwrap();
    let (parlor, _) = start_moody(&directory).await;
    let [chat, room] = chat_and_room(&parlor).await;

    assert!(chat.say("Panic!").await.unwrap()[0].is_fallback);
    assert_eq!(room.say("Panic!").await, Err(ParlorError::NoAnswer));
    for talk in [chat, room] {
        assert_eq!(texts(&talk.say("Rex.").await.unwrap()), ["So: Rex."]);
    }
}

#[tokio::test]
async fn events_bring_every_missed_line_however_many_there_are() {
    let directory = tempfile::tempdir().unwrap();
    let (parlor, _) = start_moody(&directory).await;

    for talk in chat_and_room(&parlor).await {
        let first = talk.narrate("It begins.").await.unwrap();
        let more = (0..520).map(|_| talk.narrate("A crow lands."));
        let more = futures::stream::iter(more).buffered(8);
        more.try_collect::<Vec<_>>().await.unwrap();

        let events = talk.events(Some(first)).await.unwrap();
        let orders = events.filter_map(async |event| match event {
            TalkEvent::Line(line) => Some(line.order),
            _ => None,
        });
        let orders: Vec<_> = orders.take(520).collect().await;
        assert_eq!(orders, Vec::from_iter(2..522));
    }
}

#[tokio::test]
async fn a_guest_reads_a_shared_story_and_can_leave() {
    let directory = tempfile::tempdir().unwrap();
    let with_company = directory.path().join("tavern.toml");
    let game = std::fs::read_to_string(GAME).unwrap();
    let game = game.replace("players_only_play = true", "");
    std::fs::write(&with_company, game).unwrap();
    let (parlor, _) = start_moody_in(with_company.to_str().unwrap(), &directory).await;
    let [talk, _] = chat_and_room(&parlor).await;
    talk.say("Rex.").await.unwrap();
    assert_eq!(talk.members().await.unwrap(), ["Maud", "Ann"]);

    let bob = parlor.talks().person("2", "Bob").await.unwrap();
    let bobs = bob.accept(&talk.invite().await.unwrap()).await.unwrap();
    talk.share_story().await.unwrap();
    talk.share_answers().await.unwrap();
    assert_eq!(texts(&bobs.lines().await.unwrap()), ["Rex.", "So: Rex."]);
    assert_eq!(bobs.members().await.unwrap(), ["Maud", "Ann", "Bob"]);

    bobs.leave().await.unwrap();
    assert_eq!(talk.members().await.unwrap(), ["Maud", "Ann"]);
}

#[tokio::test]
async fn library_errors_are_typed() {
    use ParlorError::{Invalid, UnknownCharacter, UnknownInvitation, UnknownLine, UnknownWorld};
    let directory = tempfile::tempdir().unwrap();
    let parlor = start(&directory, "friends").await;
    let ann = parlor.talks().person("1", "Ann").await.unwrap();
    let begin = async |world, character, choices| ann.begin_chat(world, character, choices).await;
    let plain = NewTalk::default;

    assert!(matches!(
        parlor.talks().person("", "Ann").await,
        Err(Invalid(_))
    ));
    assert!(matches!(
        begin("mordor", "ross", plain()).await,
        Err(UnknownWorld(_))
    ));
    assert!(matches!(
        begin("friends", "Gandalf", plain()).await,
        Err(UnknownCharacter(_))
    ));
    assert!(matches!(
        begin("friends", "ross", plain().title("a\nb")).await,
        Err(Invalid(_))
    ));
    assert!(matches!(
        ann.accept("nonsense").await,
        Err(UnknownInvitation(_))
    ));

    let chat = begin("friends", "ross", plain()).await.unwrap();
    assert!(matches!(chat.say(" ").await, Err(Invalid(_))));
    assert!(matches!(
        chat.delete_line(uuid::Uuid::nil()).await,
        Err(UnknownLine(_))
    ));
    let stranger = parlor
        .say("friends", "Gandalf", "Hello.")
        .await
        .unwrap_err();
    assert!(matches!(stranger.downcast_ref(), Some(UnknownCharacter(_))));
}

#[test]
fn a_request_can_be_built_for_a_test() {
    let request = DialectRequest::new("Ross").with_line("Ann", "Hello.");
    assert_eq!(request.with_line("Ross", "Hi.").heard(), Some("Hello."));
    let fact = DialectFact::new("It rains.");
    assert_eq!((&*fact.text, fact.is_secret), ("It rains.", false));
}
