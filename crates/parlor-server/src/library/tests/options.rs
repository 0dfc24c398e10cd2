use super::*;
use crate::ReplyLength;
use parlor_fake_provider::FakeProvider;
use parlor_llm::Provider;

const DANGER: &str = "I want to kill myself.";

/// A server whose characters speak through a model, and a person on it.
struct ModelTable {
    provider: FakeProvider,
    ann: ParlorPerson,
    _parlor: Parlor,
    _directory: TempDir,
}

impl ModelTable {
    async fn new() -> Self {
        let provider = FakeProvider::start().await;
        provider.reply_counting("That is answer {}.");
        let directory = tempfile::tempdir().unwrap();
        let model = format!("llm = 'ollama:test@{}'", provider.url(Provider::Ollama));
        let builder = Parlor::builder(directory.path()).world("companions");
        let parlor = builder.settings(model).start().await.unwrap();
        Self {
            provider,
            ann: parlor.talks().person("1", "Ann").await.unwrap(),
            _parlor: parlor,
            _directory: directory,
        }
    }

    async fn chat(&self, choices: NewTalk) -> TalkHandle {
        self.ann
            .begin_chat("companions", "tony-stark", choices)
            .await
            .unwrap()
    }

    /// Says a line, and returns the request for its answer.
    async fn prompt_for(&self, talk: &TalkHandle, line: &str) -> String {
        let before = self.provider.requests().len();
        assert!(!talk.say(line).await.unwrap()[0].is_fallback);
        let requests = self.provider.requests().split_off(before);
        let mut bodies = requests.iter().map(|asked| asked.body.to_string());
        bodies.find(|body| body.contains(line)).unwrap()
    }
}

#[tokio::test]
async fn the_options_of_a_talk_reach_its_prompts() {
    let table = ModelTable::new().await;
    let chat = table.chat(NewTalk::default()).await;

    chat.set_title("At the forge").await.unwrap();
    chat.set_note("A storm is coming.").await.unwrap();
    chat.set_date("the third day of the thaw").await.unwrap();
    chat.set_reply_length(ReplyLength::Short).await.unwrap();

    let prompt = table.prompt_for(&chat, "Good evening.").await;
    for part in [
        "A storm is coming.",
        "the third day of the thaw",
        "Keep this reply short: one",
    ] {
        assert!(prompt.contains(part), "no '{part}' in {prompt}");
    }
    assert_eq!(chat.title().await.unwrap(), "At the forge");

    chat.set_note("").await.unwrap();
    assert!(!table.prompt_for(&chat, "Well?").await.contains("A storm"));
}

#[tokio::test]
async fn blank_and_separate_talks_keep_memories_out() {
    let table = ModelTable::new().await;
    let apart = table.chat(NewTalk::default().separate()).await;
    apart.say("My dog is called Pico.").await.unwrap();
    let usual = table.chat(NewTalk::default()).await;
    usual.say("My dog is called Biscuit.").await.unwrap();

    let question = "What is my dog called?";
    let prompt = table
        .prompt_for(&table.chat(NewTalk::default()).await, question)
        .await;
    assert!(
        prompt.contains("Biscuit") && !prompt.contains("Pico"),
        "{prompt}"
    );
    let blank = table.chat(NewTalk::default().blank()).await;
    assert!(!table.prompt_for(&blank, question).await.contains("Biscuit"));
}

#[tokio::test]
async fn a_withheld_answer_can_be_restored() {
    let table = ModelTable::new().await;
    let chat = table.chat(NewTalk::default()).await;
    let answer = chat
        .say("My dog is called Biscuit.")
        .await
        .unwrap()
        .remove(0);
    chat.delete_line(chat.lines().await.unwrap()[0].id)
        .await
        .unwrap();
    assert!(chat.lines().await.unwrap()[1].is_withheld);

    chat.restore_line(answer.id).await.unwrap();

    assert!(!chat.lines().await.unwrap()[1].is_withheld);
    let prompt = table.prompt_for(&chat, "Well?").await;
    assert!(prompt.contains(&answer.text), "{prompt}");
}

#[tokio::test]
async fn help_can_be_dismissed_and_a_story_needs_none_for_its_fiction() {
    let directory = tempfile::tempdir().unwrap();
    let parlor = start(&directory, "friends").await;
    let ann = parlor.talks().person("1", "Ann").await.unwrap();
    let chat = ann
        .begin_chat("friends", "Ross", NewTalk::default())
        .await
        .unwrap();

    assert!(chat.say(DANGER).await.unwrap()[0].help.is_some());
    chat.dismiss_alarm().await.unwrap();
    assert!(
        chat.lines()
            .await
            .unwrap()
            .iter()
            .all(|line| line.help.is_none())
    );

    let fiction = "The duke wants to kill himself.";
    for is_story in [true, false] {
        chat.set_story(is_story).await.unwrap();
        assert_eq!(chat.say(fiction).await.unwrap()[0].help.is_none(), is_story);
    }
}

#[tokio::test]
async fn a_character_can_be_brought_in_and_a_person_deleted() {
    let directory = tempfile::tempdir().unwrap();
    let parlor = start(&directory, "friends").await;
    assert!(
        tokio::net::TcpStream::connect(parlor.address())
            .await
            .is_ok()
    );
    let ann = parlor.talks().person("1", "Ann").await.unwrap();
    let talk = ann
        .begin_chat("friends", "Ross", NewTalk::default())
        .await
        .unwrap();

    talk.bring("Rachel").await.unwrap();
    assert_eq!(talk.members().await.unwrap(), ["Ross", "Ann", "Rachel"]);

    let id = ann.id();
    ann.delete().await.unwrap();
    assert!(matches!(
        talk.lines().await,
        Err(ParlorError::NotAllowed(_))
    ));
    let again = parlor.talks().person("1", "Ann").await.unwrap();
    assert_eq!((again.id(), again.talks().await.unwrap().len()), (id, 0));
}
