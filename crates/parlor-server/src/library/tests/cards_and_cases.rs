use super::*;

fn card(name: &str) -> Vec<u8> {
    let card = serde_json::json!({ "name": name, "description": "Keeps a lighthouse.", "first_mes": "Sit down." });
    card.to_string().into_bytes()
}

#[tokio::test]
async fn a_card_becomes_a_private_character_once_and_within_the_quota() {
    let directory = tempfile::tempdir().unwrap();
    let builder = Parlor::builder(directory.path())
        .world("companions")
        .world("friends");
    let parlor = builder
        .settings("limits.characters_per_person = 1")
        .start()
        .await
        .unwrap();
    let ann = parlor.talks().person("1", "Ann").await.unwrap();
    let bob = parlor.talks().person("2", "Bob").await.unwrap();

    let marla = ann
        .add_card("companions", &card("Marla Quince"))
        .await
        .unwrap();
    assert_eq!((&*marla.slug, marla.is_new), ("marla-quince", true));
    let again = ann
        .add_card("companions", &card("Marla Quince"))
        .await
        .unwrap();
    assert_eq!((again.slug, again.is_new), (marla.slug.clone(), false));

    let begin = async |who: &ParlorPerson| {
        who.begin_chat("companions", &marla.slug, NewTalk::default())
            .await
    };
    let answers = begin(&ann).await.unwrap().say("Hello.").await.unwrap();
    assert_eq!(answers[0].from, marla.name);
    assert!(matches!(
        begin(&bob).await,
        Err(ParlorError::UnknownCharacter(_))
    ));

    let second = ann.add_card("companions", &card("Oda")).await;
    assert!(matches!(second, Err(ParlorError::LimitReached(_))));
    let elsewhere = bob.add_card("friends", &card("Oda")).await;
    assert!(matches!(elsewhere, Err(ParlorError::UnknownWorld(_))));
    let no_card = bob.add_card("companions", b"Dear Oda").await;
    assert!(matches!(no_card, Err(ParlorError::Invalid(_))));
}

#[tokio::test]
async fn an_accusation_needs_notes_and_closes_the_case() {
    let directory = tempfile::tempdir().unwrap();
    let builder = Parlor::builder(directory.path()).world("mystery");
    let parlor = builder
        .settings("limits.lines_per_minute = 10000")
        .start()
        .await
        .unwrap();
    let ann = parlor.talks().person("1", "Ann").await.unwrap();
    let early = ann.accuse("mystery", "quill", &[]).await;
    assert!(matches!(early, Err(ParlorError::Invalid(why)) if why.contains("0 of the 8 notes")));

    for suspect in [
        "Cora Harrow",
        "Jonas Reed",
        "Felix Quill",
        "Nell Pruitt",
        "Ida Vane",
    ] {
        let chat = ann
            .begin_chat("mystery", suspect, NewTalk::default())
            .await
            .unwrap();
        for question in [
            "Where were you last night?",
            "Did you notice anything odd?",
            "When did it happen?",
        ] {
            chat.say(question).await.unwrap();
        }
    }

    let stranger = ann.accuse("mystery", "Gandalf", &[]).await;
    assert!(matches!(stranger, Err(ParlorError::UnknownCharacter(_))));
    let verdict = ann.accuse("mystery", "Felix Quill", &[]).await.unwrap();
    assert_eq!(
        (verdict.is_solved, &*verdict.culprit),
        (true, "Felix Quill")
    );
    assert_eq!(ann.accuse("mystery", "Ida Vane", &[]).await, Ok(verdict));
}
