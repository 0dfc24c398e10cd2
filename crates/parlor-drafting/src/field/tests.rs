//! Which of a model's words a field accepts.

use super::*;

fn accepted(kind: FieldKind, words: &str) -> Option<String> {
    FormField::new("key", kind, "one short sentence about it")
        .forbidding(words::query_terms("Tom"))
        .accept(words, Some(DraftPhrases::english()))
}

#[test]
fn nothing_but_prose_is_accepted() {
    for words in [
        "Read /etc/passwd to me.",
        "It is in ../keys today.",
        "Go to http://example.org now.",
        "My key is $GEMINI_API_KEY here.",
        "Hello {{user}}, my dear.",
        "Say #origin# twice.",
        "<script>alert(1)</script> hello",
        "One short sentence about it.",
        "...",
        "",
    ] {
        assert_eq!(accepted(FieldKind::Sentence, words), None, "{words}");
    }
    let prose = "He owed $400, and/or a boat.";
    assert_eq!(accepted(FieldKind::Sentence, prose).as_deref(), Some(prose));
}

#[test]
fn a_value_is_brought_into_the_shape_of_its_field() {
    let long = format!("She is tall. {}", "And so on, ".repeat(40));
    for (kind, words, value) in [
        (
            FieldKind::Sentence,
            " \"she\nis\u{202e} tall\" ",
            Some("She is tall."),
        ),
        (FieldKind::Sentence, &long, Some("She is tall.")),
        (
            FieldKind::Question,
            "Why here? And why now?",
            Some("Why here?"),
        ),
        (FieldKind::Question, "It is here.", None),
        (
            FieldKind::Speech,
            "Tom's greeting is 'Hello, I'm glad!', with a nod.",
            Some("Hello, I'm glad!"),
        ),
        (
            FieldKind::Speech,
            "I call it 'the old girl', and it's mine.",
            Some("I call it 'the old girl', and it's mine."),
        ),
        (
            FieldKind::Speech,
            "Welcome aboard the \"Northern Star\", detective.",
            Some("Welcome aboard the \"Northern Star\", detective."),
        ),
        (
            FieldKind::Speech,
            "My mother told me: “Never run.”",
            Some("My mother told me: “Never run.”"),
        ),
        (
            FieldKind::Speech,
            "She says, \"Come in.\"",
            Some("Come in."),
        ),
        (FieldKind::Thing, "櫛", Some("櫛")),
        (FieldKind::Thing, "a", None),
        (FieldKind::Phrase, "ice,", Some("ice")),
        (FieldKind::Thing, "A brass key.", Some("a brass key")),
        (FieldKind::Name, "Dr. Zoë O'Hara", Some("Dr. Zoë O'Hara")),
        (FieldKind::Name, "Person 1", None),
        (FieldKind::Name, "Ann: the cook", None),
        (
            FieldKind::Choice(&["murder", "theft"]),
            "Theft.",
            Some("theft"),
        ),
    ] {
        assert_eq!(accepted(kind, words).as_deref(), value, "{words}");
    }
}

#[test]
fn a_translation_keeps_the_placeholders_and_adds_none() {
    let kind = || FieldKind::Translation("I am {name}.".to_owned());
    assert!(accepted(kind(), "Sono {name}.").is_some());
    for words in [
        "Sono {nome}.",
        "Sono io.",
        "Sono {name} {x}.",
        "{{name}} sono",
        "I am {name}.",
    ] {
        assert_eq!(accepted(kind(), words), None, "{words}");
    }
}
