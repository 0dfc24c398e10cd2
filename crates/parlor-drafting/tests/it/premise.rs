//! What the person has written reaches every call and the world, in its language.

use crate::drafts::{Session, checked, mystery};
use crate::mock_model::Reply::{Empty, Good};
use parlor_services::world_drafter::DraftOptions;

#[tokio::test]
async fn the_premise_is_in_every_call_the_briefing_and_the_personas_even_if_the_model_drops_it() {
    for reply in [Good, Empty] {
        let options = DraftOptions {
            source: "the director of an observatory is poisoned in 1957".to_owned(),
            ..mystery(1)
        };
        let mut session = Session::new(&options, &[reply]);
        let world = checked(&session.text().await);

        let requests = session.model.requests.lock();
        let prompts = requests.iter().map(|request| &request.turns[0].text);
        let personas = world.cast.iter().map(|one| &one.persona);
        for text in prompts
            .chain(personas)
            .chain([&world.plot.mystery.as_ref().unwrap().briefing])
        {
            assert!(
                text.contains("director of an observatory is poisoned in 1957"),
                "{text}"
            );
        }
    }
}

#[tokio::test]
async fn each_suspect_knows_their_own_motive_and_has_a_reply_to_it() {
    let world = checked(&Session::new(&mystery(2), &[Good]).text().await);
    for one in &world.cast {
        let motive = world
            .plot
            .facts
            .all()
            .find(|fact| !fact.is_secret() && fact.replies.contains_key(&one.slug))
            .unwrap();
        assert!(one.is_in(&motive.accuses) && one.persona.contains(&motive.text));
    }
}

#[tokio::test]
async fn the_first_call_names_the_language_of_a_short_text_and_the_draft_can_still_be_resumed() {
    for (source, language, size) in [
        ("Murder at a Las Vegas casino", "English", 5),
        ("Tre suore a Roma", "Italian", 3),
    ] {
        let options = DraftOptions {
            source: source.to_owned(),
            language: None,
            ..mystery(3)
        };
        let mut session = Session::new(&options, &[Good]);
        let requested = session.draft.brief.clone();

        assert_eq!(checked(&session.text().await).cast.len(), size);
        assert!(session.model.requests.lock()[1].system.contains(language));
        assert!(session.draft.brief.is_like(&requested, true));
    }
}

#[tokio::test]
async fn a_crime_by_day_is_moved_to_the_night_everywhere_and_the_author_is_told() {
    let options = DraftOptions {
        source: "a judge is poisoned on live television at three in the afternoon".to_owned(),
        ..mystery(1)
    };
    let mut session = Session::new(&options, &[Good]);
    let text = session.text().await;
    let world = checked(&text);

    assert!(!text.contains("afternoon"), "{text}");
    let briefing = &world.plot.mystery.as_ref().unwrap().briefing;
    assert!(briefing.starts_with("Last night the judge"), "{briefing}");
    let notice = session.draft.status(false, None).notice;
    assert!(notice.unwrap().contains("your idea was changed"));

    let mut fitting = Session::new(&mystery(1), &[Good]);
    fitting.text().await;
    assert_eq!(fitting.draft.status(false, None).notice, None);
}

#[tokio::test]
async fn a_shielded_suspect_has_a_reply_to_each_note_that_destroys_their_defence() {
    for (seed, language) in (0..10).zip(["en", "de", "es", "fr", "ja"].iter().cycle()) {
        let options = DraftOptions {
            language: Some((*language).to_owned()),
            ..mystery(seed)
        };
        let world = checked(&Session::new(&options, &[Good]).text().await);
        let mystery = world.plot.mystery.as_ref().unwrap();

        for id in &mystery.evidence[1].notes {
            let note = world.plot.facts.get(*id).unwrap();
            assert!(note.replies.contains_key(&mystery.culprit), "{}", note.text);
        }
        let secrets = world.plot.facts.all().filter(|fact| fact.is_secret());
        let mut reacting = secrets.flat_map(|fact| fact.replies.keys());
        assert!(
            reacting.any(|one| *one != mystery.culprit),
            "only the culprit reacts"
        );
    }
}
