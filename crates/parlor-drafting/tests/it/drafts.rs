//! Whatever a model replies, a draft ends as a world that passes the check, and stays within its budget.

use crate::mock_model::Reply::{CutOff, Empty, Endless, Good, Hostile, Unreachable};
use crate::mock_model::{MockModel, Reply, prompt_tokens};
use crate::tally::{CaseTally, devices_of};
use parlor_check::load;
use parlor_drafting::{CONTEXT_TOKENS_MAX, DraftBrief, DraftFiller, DraftedWorld};
use parlor_engine::plot::{CaseProof, leaked_secrets};
use parlor_llm::call::Patience;
use parlor_model::TokenPrice;
use parlor_services::world_drafter::DraftOptions;
use parlor_world::World;
use parlor_world::vocabulary::Vocabulary;
use std::collections::BTreeSet;
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

const MIXED: [Reply; 6] = [Good, Good, CutOff, Empty, Hostile, Endless];
const LANGUAGES: [&str; 5] = ["en", "de", "es", "fr", "ja"];

fn vocabulary() -> Vocabulary {
    Vocabulary {
        mechanics: parlor_engine::mechanics::vocabulary(),
        dialects: parlor_dialect::registry::vocabulary(),
        ..Vocabulary::default()
    }
}

pub(crate) fn mystery(seed: u64) -> DraftOptions {
    DraftOptions {
        source: "a death at a mountain observatory".to_owned(),
        is_mystery: true,
        seed: Some(seed),
        language: Some("en".to_owned()),
        ..DraftOptions::default()
    }
}

pub(crate) struct Session {
    pub(crate) draft: DraftedWorld,
    pub(crate) model: Arc<MockModel>,
    filler: DraftFiller,
}

impl Session {
    pub(crate) fn new(options: &DraftOptions, replies: &[Reply]) -> Self {
        let brief = DraftBrief::new(options, 0).unwrap();
        let model = Arc::new(MockModel::new(brief.seed, replies));
        Self {
            draft: DraftedWorld::new(brief),
            filler: DraftFiller {
                model: model.clone(),
                price: None,
            },
            model,
        }
    }

    async fn fill_next(&mut self) -> Result<(), String> {
        let part = self.draft.due_parts()[0];
        self.filler
            .fill(
                &mut self.draft,
                part,
                Patience {
                    stop: &CancellationToken::new(),
                    tell: &drop,
                },
            )
            .await
    }

    pub(crate) async fn text(&mut self) -> String {
        while !self.draft.due_parts().is_empty() {
            self.fill_next().await.unwrap();
        }
        self.draft.finish(&vocabulary()).unwrap()
    }

    fn fallbacks(&self) -> Vec<String> {
        let parts = self.draft.status(false, None).parts.into_iter();
        parts.flat_map(|part| part.fallbacks).collect()
    }

    fn assert_contexts_fit(&self) {
        for request in self.model.requests.lock().iter() {
            assert!(prompt_tokens(request) + request.tokens_out_max as usize <= CONTEXT_TOKENS_MAX);
        }
    }

    fn redo(&mut self, part: &str) -> Result<Vec<String>, String> {
        let marked = self.draft.redo(&[part.to_owned()])?;
        Ok(marked.iter().map(ToString::to_string).collect())
    }
}

/// The world of a text that passes all of `parlor check`.
pub(crate) fn checked(text: &str) -> World {
    let world = load(text, "drafted.toml", &vocabulary(), &|file| {
        panic!("it reads {file}")
    })
    .unwrap();
    assert_eq!(leaked_secrets(&world), [""; 0]);
    assert!(
        world
            .plot
            .mystery
            .iter()
            .all(|mystery| mystery.last_words.is_some())
    );
    if let Some(proof) = CaseProof::of(&world) {
        assert!(
            proof.solution.is_some() && proof.notes.is_empty(),
            "{proof:?}"
        );
    }
    assert!(
        world.crisis_phrases.is_story(),
        "its talks begin as stories"
    );
    world
}

#[tokio::test]
#[ignore = "slow: make test-all"]
async fn a_hundred_seeds_with_good_cut_off_empty_and_hostile_replies_all_give_a_solvable_mystery() {
    let mut culprits = BTreeSet::new();
    let mut tally = CaseTally::default();
    for seed in 0..100 {
        let mut session = Session::new(&mystery(seed), &MIXED);
        let text = session.text().await;
        let world = checked(&text);
        for words in [
            "passwd", "evil]", "evil@", "GEMINI", "{{", "#origin#", "<script",
        ] {
            assert!(!text.contains(words), "seed {seed}: {text}");
        }

        let spent = session.draft.spent;
        assert!(
            spent.calls <= 50 && spent.tokens <= 40_000,
            "seed {seed}: {spent:?}"
        );
        session.assert_contexts_fit();
        tally.add(&session.draft, &world);
        let culprit = &world.plot.mystery.as_ref().unwrap().culprit;
        culprits.insert(world.cast.iter().position(|one| one.slug == *culprit));
    }
    assert_eq!(culprits.len(), 5);
    tally.assert_varied_and_unguessable();
}

#[tokio::test]
async fn good_replies_need_no_fallback_for_any_size_kind_or_language_and_cost_what_was_expected() {
    for (seed, characters) in (0..).zip([3, 8, 4, 7, 5, 6, 8, 2, 3, 5]) {
        let options = DraftOptions {
            characters: Some(characters),
            is_mystery: seed < 6,
            language: Some(LANGUAGES[seed as usize % LANGUAGES.len()].to_owned()),
            ..mystery(seed)
        };
        let mut session = Session::new(&options, &[Good]);
        let expected = session.filler.estimate(&session.draft);
        let text = session.text().await;

        assert_eq!(checked(&text).cast.len(), characters);
        assert_eq!(session.fallbacks(), [""; 0], "{options:?}");
        assert!(!text.contains("fallback\n"), "{text}");
        let spent = session.draft.spent;
        assert_eq!(spent.calls, expected.calls);
        assert!(
            (expected.tokens / 2..expected.tokens * 3 / 2).contains(&spent.tokens),
            "{spent:?} {expected:?}"
        );
        session.assert_contexts_fit();
    }
}

#[tokio::test]
#[ignore = "slow: make test-all"]
async fn a_model_that_gives_nothing_usable_leaves_marked_fallbacks_within_the_budget() {
    for (seed, language) in (0..).zip(LANGUAGES) {
        for (is_mystery, characters, reply) in
            [(true, 5, Endless), (true, 8, Empty), (false, 8, Hostile)]
        {
            let options = DraftOptions {
                is_mystery,
                characters: Some(characters),
                language: Some(language.to_owned()),
                ..mystery(seed)
            };
            let mut session = Session::new(&options, &[reply]);
            let text = session.text().await;
            checked(&text);
            assert!(text.contains("# plain fallback"));

            let spent = session.draft.spent;
            assert!(
                characters > 5 || spent.calls <= 50 && spent.tokens <= 40_000,
                "{language}: {spent:?}"
            );
        }
    }
}

#[tokio::test]
async fn the_model_is_not_told_the_culprit_before_the_last_part() {
    let mut session = Session::new(&mystery(1), &[Good]);
    let world = checked(&session.text().await);
    let requests = session.model.requests.lock();
    let (last, earlier) = requests.split_last().unwrap();

    let mentions = |name: &str| {
        earlier
            .iter()
            .filter(|request| request.turns[0].text.contains(name))
            .count()
    };
    let counts: BTreeSet<_> = world.cast.iter().map(|one| mentions(&one.name)).collect();
    assert_eq!(counts.len(), 1, "{counts:?}");
    let culprit = world
        .character(&world.plot.mystery.as_ref().unwrap().culprit)
        .unwrap();
    assert!(last.turns[0].text.contains(culprit.name.as_str()));
}

#[tokio::test]
async fn a_draft_that_has_stopped_resumes_from_its_saved_form_and_asks_for_nothing_twice() {
    let mut session = Session::new(&mystery(2), &[Good]);
    session.filler.price = Some(TokenPrice {
        read: 2.0,
        written: 2.0,
        cache_read: None,
        cache_write: None,
    });
    for _ in 0..4 {
        session.fill_next().await.unwrap();
    }
    session.model.reply_with(Unreachable);
    assert_eq!(
        session.fill_next().await.unwrap_err(),
        "the mock gave nothing"
    );

    session.draft = DraftedWorld::from_json(&session.draft.to_json()).unwrap();
    session.model.reply_with(Good);
    checked(&session.text().await);
    assert_eq!(session.fallbacks(), [""; 0]);
    let spent = session.draft.spent;
    assert_eq!(spent.calls, 20 + 1);
    assert!((spent.money.unwrap() - spent.tokens as f64 * 2e-6).abs() < 1e-9);
}

#[tokio::test]
async fn a_redo_includes_dependent_parts_and_a_lock_protects_the_parts_it_depends_on() {
    let mut session = Session::new(&mystery(3), &[Good]);
    let before = checked(&session.text().await);
    assert_eq!(
        session.redo("motives").unwrap(),
        [
            "motives",
            "suspect-1",
            "suspect-2",
            "suspect-3",
            "suspect-4",
            "suspect-5",
            "truth"
        ]
    );
    assert!(
        session
            .draft
            .lock("truth", true)
            .unwrap_err()
            .contains("not done yet")
    );
    session.text().await;

    session.draft.lock("person-2", true).unwrap();
    assert_eq!(
        session.redo("cast").unwrap_err(),
        "'person-2' is locked, and builds on 'cast': unlock it first"
    );
    assert!(
        session
            .redo("persn-1")
            .unwrap_err()
            .contains("did you mean 'person-1'")
    );
    assert_eq!(session.redo("all").unwrap().len(), 20 - 4);

    let after = checked(&session.text().await);
    for (number, (old, new)) in before.cast.iter().zip(&after.cast).enumerate() {
        assert_eq!(
            (old.name == new.name, old.about == new.about),
            (true, number == 1)
        );
    }
}

#[tokio::test]
async fn a_redo_that_gives_nothing_usable_keeps_the_earlier_words() {
    let mut session = Session::new(&mystery(7), &[Good]);
    let before = session.text().await;
    session.model.reply_with(Empty);
    session.redo("all").unwrap();

    assert_eq!(session.text().await, before);
    assert_eq!(
        session.draft.status(false, None).parts[0].kept,
        ["title", "about", "premise", "fits"]
    );
}

#[tokio::test]
async fn the_longest_story_in_a_language_without_phrases_takes_fifty_calls_at_most() {
    let options = DraftOptions {
        source: "Liesel trimmed the wick, and Old Marten watched the sea. ".repeat(900),
        language: Some("Finnish".to_owned()),
        ..mystery(8)
    };
    let mut session = Session::new(&options, &[Empty]);
    checked(&session.text().await);
    let spent = session.draft.spent;
    assert!(spent.calls <= 50 && spent.tokens <= 40_000, "{spent:?}");
}

#[tokio::test]
async fn a_long_story_is_read_in_passages_and_its_people_become_the_cast() {
    let story = "Liesel trimmed the wick, and Old Marten watched the sea. Liesel said nothing. "
        .repeat(550);
    let options = DraftOptions {
        source: story,
        ..mystery(4)
    };
    let mut session = Session::new(&options, &[Good]);
    let world = checked(&session.text().await);

    let names: Vec<_> = world.cast.iter().map(|one| one.name.as_str()).collect();
    assert_eq!(names[..2], ["Liesel", "Old Marten"]);
    assert!(!names.contains(&"Nobody Atall"));
    session.assert_contexts_fit();
}

#[tokio::test]
async fn the_status_of_a_draft_with_a_hidden_solution_shows_only_its_public_parts() {
    let options = DraftOptions {
        hides_solution: true,
        ..mystery(5)
    };
    let mut session = Session::new(&options, &[Good]);
    let world = checked(&session.text().await);
    assert!(world.plot.hides_solution());

    let parts = session.draft.status(false, None).parts;
    let shown: Vec<_> = parts
        .iter()
        .filter(|part| !part.fields.is_empty())
        .map(|part| &*part.name)
        .collect();
    assert_eq!(
        shown,
        [
            "setting", "crime", "cast", "person-1", "person-2", "person-3", "person-4", "person-5"
        ]
    );
}

#[tokio::test]
async fn a_secret_that_stands_in_a_greeting_too_is_replaced_and_nothing_else_is() {
    let mut session = Session::new(
        &DraftOptions {
            is_mystery: false,
            ..mystery(6)
        },
        &[Good],
    );
    session.text().await;
    let mut saved: serde_json::Value = serde_json::from_str(&session.draft.to_json()).unwrap();
    saved["parts"]["person-3"]["fields"]["greeting"] =
        "Hello, I keep a tame fox in the boiler room.".into();
    saved["parts"]["secret-3"]["fields"]["confession"] =
        "I keep a tame fox in the boiler room.".into();

    session.draft = DraftedWorld::from_json(&saved.to_string()).unwrap();
    checked(&session.text().await);
    assert_eq!(session.fallbacks(), ["confession"]);
}

#[tokio::test]
async fn a_second_try_keeps_the_limit_of_the_first_and_neither_has_a_temperature() {
    let mut second_tries = 0;
    for seed in 0..10 {
        let mut session = Session::new(&mystery(seed), &[Reply::CutOff]);
        session.fill_next().await.unwrap();

        let requests = session.model.requests.lock();
        second_tries += requests.len() - 1;
        for request in requests.iter() {
            assert_eq!(request.tokens_out_max, requests[0].tokens_out_max);
            assert_eq!(request.sampling.temperature, None);
        }
    }
    assert!(second_tries > 0);
}

#[tokio::test]
async fn redoing_everything_keeps_who_is_who_also_in_a_draft_of_an_earlier_release() {
    let identities = |world: &World| {
        let slugs = Vec::from_iter(world.cast.iter().map(|who| who.slug.clone()));
        (
            world.uid,
            slugs,
            Vec::from_iter(world.plot.facts.all().map(|fact| fact.id)),
        )
    };
    for is_mystery in [true, false] {
        let options = DraftOptions {
            is_mystery,
            ..mystery(3)
        };
        let mut session = Session::new(&options, &[Good]);
        let before = checked(&session.text().await);
        assert!(before.uid.is_some());

        if is_mystery {
            let mut saved: serde_json::Value =
                serde_json::from_str(&session.draft.to_json()).unwrap();
            saved.as_object_mut().unwrap().remove("slugs").unwrap();
            saved["is_written"] = true.into();
            session.draft = DraftedWorld::from_json(&saved.to_string()).unwrap();
        }
        session.draft.redo(&["all".to_owned()]).unwrap();
        let after = checked(&session.text().await);
        assert_ne!(before.cast[0].name, after.cast[0].name);
        assert_eq!(identities(&before), identities(&after));
    }
}

#[tokio::test]
async fn a_mystery_of_format_1_is_resumed_with_its_own_parts_and_facts() {
    let mut session = Session::new(&mystery(3), &[Good]);
    let saved = r#"{"format": 1, "parts": {}, "second_tries": 0, "texts": [], "is_written": false,
        "spent": {"calls": 0, "tokens": 0}, "brief": {"name": "old", "source": "a death", "is_mystery": true,
        "cast_size": 5, "language": "Finnish", "hides_solution": false, "seed": 3}}"#;
    session.draft = DraftedWorld::from_json(saved).unwrap();

    let world = checked(&session.text().await);
    assert_eq!(
        (session.draft.parts().len(), world.plot.facts.all().count()),
        (22, 25)
    );
    assert!(world.plot.mystery.as_ref().unwrap().evidence.is_empty());
}

#[tokio::test]
#[ignore = "slow: make test-all"]
async fn every_device_gives_a_solvable_case_from_fallbacks_alone_in_each_language() {
    for language in &LANGUAGES[..4] {
        let mut tried = BTreeSet::new();
        for seed in 0..60 {
            let options = DraftOptions {
                characters: Some(8 - seed as usize % 6),
                language: Some((*language).to_owned()),
                ..mystery(seed)
            };
            let mut session = Session::new(&options, &[Empty]);
            let before = tried.len();
            tried.extend(devices_of(&session.draft));
            if tried.len() > before {
                let world = checked(&session.text().await);
                assert!(world.plot.facts.all().all(|fact| !fact.text.contains('{')));
            }
        }
        assert!(tried.len() >= 16, "{tried:?}");
    }
}

#[tokio::test]
async fn a_second_mystery_without_a_chosen_seed_has_none_of_the_first_ones_contradictions() {
    let mut session = Session::new(&mystery(11), &[Empty]);
    let first = checked(&session.text().await);
    session.draft =
        DraftedWorld::unlike(&session.draft.brief, std::slice::from_ref(&session.draft));
    let second = session.text().await;

    let facts = &first.plot.facts;
    for half in facts
        .all()
        .filter_map(|fact| fact.contradiction())
        .flatten()
    {
        assert!(!second.contains(&facts.get(half).unwrap().text));
    }
}
