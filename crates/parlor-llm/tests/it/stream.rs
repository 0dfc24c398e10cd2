//! A reply that is shown while it grows.

use parlor_llm::clean::{CastNames, Speakers, Stream, clean};
use parlor_llm::model::ThinksAloud;
use proptest::prelude::*;
use std::sync::Arc;

fn ross() -> Speakers {
    Speakers::new(
        "Ross",
        &Arc::new(CastNames::new(["Ross", "Rachel", "Joey"])),
        [],
    )
}

/// What is shown of a reply that comes in pieces of `size` bytes or a little more.
fn shown(reply: &str, size: usize) -> String {
    let ross = ross();
    let mut stream = Stream::new(&ross, 200, ThinksAloud::No);
    let mut rest = reply;
    let mut shown = String::new();
    while !rest.is_empty() {
        let (piece, after) = rest.split_at(rest.ceil_char_boundary(size.min(rest.len())));
        shown.extend(stream.feed(piece));
        rest = after;
    }
    shown
}

#[test]
fn words_are_shown_before_the_reply_is_whole() {
    let reply = "Ross: For the record, I was right. It was a Tuesday and nobody wrote it down.";
    for size in 1..20 {
        let shown = shown(reply, size);
        assert!(
            shown.starts_with("For the record, I was right."),
            "{size}: {shown}"
        );
    }
    assert!(shown("It was an ordinary Tuesday and nobody wrote it down", 3).len() > 30);
}

#[test]
fn other_speakers_lines_and_stage_directions_are_never_shown() {
    for (reply, never) in [
        (
            "Rachel: I speak for everybody now. I do indeed, all of you.",
            "speak",
        ),
        (
            "Yes, I do. Rachel: No you don't. You never did, you know.",
            "don't",
        ),
        (
            "Yes, I do.\nJoey: Sandwich! I want a sandwich, and I want it now.",
            "Sandwich",
        ),
        (
            "*walks to the door and opens it* Out! Out of here, all of you.",
            "door",
        ),
        (
            "<think>She must not know. She never will.</think> Oh, hello there.",
            "know",
        ),
    ] {
        for size in 1..12 {
            let shown = shown(reply, size);
            assert!(!shown.contains(never), "{size}: {shown}");
        }
    }
}

#[test]
fn a_line_is_over_when_nothing_can_be_added_to_it() {
    let ross = ross();
    let ended = |reply: &str| {
        let mut stream = Stream::new(&ross, 40, ThinksAloud::No);
        let _ = stream.feed(reply);
        stream.ended()
    };

    let line = Some("So it is, and so it was.".to_owned());
    for over in [
        "So it is, and so it was. Then there was a long and winding ",
        "So it is, and so it was. Rachel: no ",
        "Ross: So it is, and so it was.\nJoey: Hey! ",
        "So it is, and so it was.</s> And then ",
    ] {
        assert_eq!(ended(over), line, "{over}");
    }
    for open in [
        "So it is, and so it was. ",
        "Rachel: I speak for everybody, and I go on and on. ",
        "So it is, *and he walks to the door and opens it and ",
        "<think>So it is, and so it was, and so it will be. ",
        "Listen: it was a Tuesday ",
    ] {
        assert_eq!(ended(open), None, "{open}");
    }
}

proptest! {
    #[test]
    fn the_text_shown_of_plain_speech_is_a_prefix_of_the_line(
        words in prop::collection::vec("[a-z]{1,9}[,.!]?", 1..40), size in 1_usize..30,
    ) {
        let reply = words.join(" ");
        let shown = shown(&reply, size);
        if let Some(line) = clean(&reply, &ross(), 200) {
            prop_assert!(line.starts_with(&shown), "{shown:?} of {line:?}");
        }
    }

    #[test]
    fn a_line_that_ends_early_equals_the_line_of_the_whole_reply(
        words in prop::collection::vec("[a-zA-Z]{1,9}[,.!?]?|Rachel:|Ross:|\\*[a-z]{2,5}\\*|</s>", 1..40),
    ) {
        let reply = words.join(" ");
        let ross = ross();
        let mut stream = Stream::new(&ross, 60, ThinksAloud::No);
        for piece in reply.split_inclusive(' ') {
            let _ = stream.feed(piece);
            if let Some(line) = stream.ended() {
                prop_assert_eq!(Some(line), clean(&reply, &ross, 60));
                break;
            }
        }
    }

    #[test]
    fn any_stream_is_cleaned_without_a_panic(reply in any::<String>(), size in 1_usize..9) {
        let _ = shown(&reply, size);
    }
}

#[test]
fn a_huge_stream_is_read_quickly_and_its_answer_is_found() {
    let ross = ross();
    let started = parlor_os::Stopwatch::start();
    for endless in ["a ", "<think>x ", "*", "word. "] {
        let mut stream = Stream::new(&ross, 200, ThinksAloud::No);
        for piece in std::iter::repeat_n(endless, 60_000 / endless.len()) {
            let _ = stream.feed(piece);
            if stream.ended().is_some() {
                break;
            }
        }
        if endless.starts_with('<') {
            let answer = stream.feed("</think>So it goes. On and on. ");
            assert_eq!(answer.as_deref(), Some("So it goes. On and on."));
        }
    }
    assert!(started.elapsed().as_secs() < 20, "{:?}", started.elapsed());
}

#[test]
fn an_unknown_models_answer_ends_at_the_cut_unless_it_reads_like_reasoning() {
    let ross = ross().with_person();
    for (reply, answer) in [
        (
            "So it is, and so it was.\nJoey: Hey! What? ",
            Some("So it is, and so it was."),
        ),
        ("The user greets me. A draft:\nJoey: Hey! What? ", None),
    ] {
        let mut stream = Stream::new(&ross, 500, ThinksAloud::Unknown);
        let _ = stream.feed(reply);
        assert_eq!(stream.ended().as_deref(), answer, "{reply}");
    }
}
