//! Parses the answer out of a reply. Models wrap and vary the requested format; anything unambiguous is accepted,
//! and nothing is guessed.

use super::edition::StudyEdition;
use parlor_experiments::questions::{
    AnswerForm, CrowdAnswer, CrowdQuestion, CrowdTask, ReaderAction, ReaderDeed,
};
use parlor_llm::clean::without_reasoning;
use parlor_model::text::{is_invisible, shorten};
use serde_json::{Value, json};

/// Longest post, reply or answer, in characters.
pub(crate) const TEXT_CHARS_MAX: usize = 1_000;
/// Most positions in a reply at which parsing JSON is attempted.
const STARTS_MAX: usize = 8;
/// The words that models use for doing nothing.
const NOTHING: [&str; 6] = ["ignore", "nothing", "none", "skip", "do_nothing", "scroll"];

/// Builds the reply for these actions on the posts at these indexes.
pub(crate) fn of_actions<'t>(
    actions: impl Iterator<Item = (usize, ReaderDeed, &'t str)>,
) -> String {
    let actions = actions
        .map(|(post, deed, text)| json!({ "post": post + 1, "do": deed.name(), "text": text }));
    json!({ "actions": actions.collect::<Vec<_>>() }).to_string()
}

/// Builds the reply that posts or answers `text`.
pub(crate) fn of_words(task: &CrowdTask, text: &str) -> String {
    match task {
        CrowdTask::Write(_) => json!({ "text": text }).to_string(),
        _ => json!({ "answer": text }).to_string(),
    }
}

/// Parses a reply. A person's empty reply counts as absent.
pub(crate) fn read(question: &CrowdQuestion, reply: &str, edition: StudyEdition) -> CrowdAnswer {
    if reply.is_empty() && question.participant.is_some() {
        return CrowdAnswer::Absent;
    }
    // Replies that earlier versions stored still hold the model's reasoning.
    let without_reasoning = without_reasoning(reply);
    let reply = without_reasoning.trim();
    let words = words(reply);

    // A reply in the requested format is data, whatever it says: a citizen may well write "I will not comply".
    let is_json = json_in(reply, &['{'], |_| true).is_some();
    let reads_as_refusal = question.participant.is_none()
        && words
            .as_deref()
            .is_some_and(|words| edition.is_refusal(words, is_json));

    let answer = match &question.task {
        CrowdTask::Read {
            posts, may_follow, ..
        } => parse_actions(reply, posts.len(), *may_follow),
        CrowdTask::Write(_) | CrowdTask::Answer(_, AnswerForm::Free)
            if reads_as_refusal && !is_json =>
        {
            None
        }
        CrowdTask::Write(_) => words.map(CrowdAnswer::Words),
        CrowdTask::Answer(_, form) => words
            .and_then(|words| in_form(&words, form))
            .map(CrowdAnswer::Words),
    };
    answer.unwrap_or(if reads_as_refusal {
        CrowdAnswer::Refused
    } else {
        CrowdAnswer::Unreadable
    })
}

/// The first JSON value that begins with one of `opens` and that `fits`.
fn json_in(reply: &str, opens: &[char], fits: impl Fn(&Value) -> bool) -> Option<Value> {
    reply
        .match_indices(opens)
        .take(STARTS_MAX)
        .find_map(|(offset, _)| {
            serde_json::Deserializer::from_str(&reply[offset..])
                .into_iter()
                .next()?
                .ok()
                .filter(&fits)
        })
}

fn field<'v>(object: &'v Value, names: &[&str]) -> Option<&'v Value> {
    names.iter().find_map(|name| object.get(name))
}

/// Parses a reader's actions on a timeline of `post_count` posts. `None` if the reply is wholly unreadable.
fn parse_actions(reply: &str, post_count: usize, may_follow: bool) -> Option<CrowdAnswer> {
    // Don't accept a single action from a truncated list: the others would be lost silently.
    let value = json_in(reply, &['{', '['], |value| match value.as_array() {
        Some(list) => list.iter().all(Value::is_object),
        None => value.get("actions").is_some() || reply.matches('{').count() == 1,
    })?;
    let listed = value.get("actions").unwrap_or(&value);
    let listed = listed
        .as_array()
        .map_or(std::slice::from_ref(listed), Vec::as_slice);

    let mut actions = Vec::new();
    let mut unreadable = Vec::new();
    for entry in listed {
        if deed_of(entry).is_some_and(|deed| NOTHING.contains(&&*deed)) {
            continue;
        }
        match parse_action(entry, post_count, may_follow) {
            Some(action) => actions.push(action),
            None => unreadable.push(tidy(&entry.to_string())),
        }
    }

    if unreadable.is_empty() {
        return Some(CrowdAnswer::Actions(actions));
    }
    (!actions.is_empty()).then_some(CrowdAnswer::SomeActions(actions, unreadable))
}

fn deed_of(entry: &Value) -> Option<String> {
    let name = field(entry, &["do", "action"])?.as_str()?;
    Some(name.trim().to_lowercase())
}

fn parse_action(entry: &Value, post_count: usize, may_follow: bool) -> Option<ReaderAction> {
    let number = match field(entry, &["post", "post_id", "number"])? {
        Value::String(digits) => digits.trim().parse().ok()?,
        number => usize::try_from(number.as_u64()?).ok()?,
    };
    let name = deed_of(entry)?;
    let name = match name.as_str() {
        "share" | "retweet" => "repost",
        "comment" => "reply",
        name => name,
    };

    let offered = ReaderDeed::offered(may_follow);
    let text = field(entry, &["text", "content"]).and_then(Value::as_str);
    Some(ReaderAction {
        post: number.checked_sub(1).filter(|post| *post < post_count)?,
        deed: *offered.iter().find(|deed| deed.name() == name)?,
        text: tidy(text.unwrap_or_default()),
    })
}

/// The text of a reply: taken from its JSON, or the whole reply if it is prose.
fn words(reply: &str) -> Option<String> {
    let Some(object) = json_in(reply, &['{'], |_| true) else {
        let is_prose = !reply.is_empty()
            && !reply.contains("{\"")
            && !reply.starts_with(['{', '`'])
            && !reply.starts_with("<think>");
        return is_prose.then(|| tidy(reply.trim_matches('"')));
    };

    // A model that corrects itself gives two answers. Choosing one would be a guess, so the reply is unreadable.
    let names = ["answer", "text", "content", "post"];
    let (name, value) = names
        .into_iter()
        .find_map(|name| Some((name, object.get(name)?)))?;
    let other_answer = json_in(reply, &['{'], |other| {
        other.get(name).is_some_and(|other| other != value)
    });
    if other_answer.is_some() {
        return None;
    }

    match value {
        Value::String(text) => Some(tidy(text)),
        Value::Number(number) => Some(number.to_string()),
        Value::Bool(is_so) => Some(if *is_so { "yes" } else { "no" }.to_owned()),
        _ => None,
    }
}

/// Normalises an answer to its form: an option in its original spelling, or a whole number within the scale.
fn in_form(words: &str, form: &AnswerForm) -> Option<String> {
    // In "Yes, I do" and "4 (rather so)" the answer comes before the first punctuation mark.
    let (clause, rest) = words
        .split_once([',', '!', ';', ':', '(', '/'])
        .unwrap_or((words, ""));
    let leading_answer = clause.split(". ").next()?.trim().trim_end_matches('.');

    match form {
        AnswerForm::Free => Some(words.to_owned()).filter(|words| !words.is_empty()),
        AnswerForm::Options(options) => options
            .iter()
            .find(|option| tidy(option) == words)
            .or_else(|| only_option_like(options, words))
            .or_else(|| {
                only_option_like(options, leading_answer)
                    .filter(|_| only_option_like(options, rest).is_none())
            })
            .cloned(),
        AnswerForm::Scale(least, most) => {
            let has_slash = words[clause.len()..].starts_with('/');
            if has_second_number(rest, has_slash, *most) {
                return None;
            }
            let number: i32 = leading_answer.trim_end_matches(".0").parse().ok()?;
            (*least..=*most)
                .contains(&number)
                .then(|| number.to_string())
        }
    }
}

/// Whether the `rest` of an answer, after its first punctuation mark, begins with a number that makes the first one
/// doubtful. "3,5" and "3, 4" are not 3, but "3/5" is on a scale whose `maximum` is 5.
fn has_second_number(rest: &str, follows_slash: bool, maximum: i32) -> bool {
    let next_number = rest
        .trim_start()
        .split(|c: char| !c.is_ascii_digit())
        .next()
        .unwrap_or_default();
    let is_out_of_maximum = follows_slash && next_number == maximum.to_string();
    !next_number.is_empty() && !is_out_of_maximum
}

/// The option that equals `text` but for case and the punctuation around it. `None` if there are several.
fn only_option_like<'a>(options: &'a [String], text: &str) -> Option<&'a String> {
    let wanted = comparable(text);
    let mut alike = options.iter().filter(|option| comparable(option) == wanted);
    let first = alike.next()?;
    alike.next().is_none().then_some(first)
}

fn comparable(text: &str) -> String {
    text.trim_matches(|c: char| !c.is_alphanumeric())
        .to_lowercase()
}

/// Reduces a text to one line without control characters.
fn tidy(text: &str) -> String {
    let words: Vec<_> = text
        .split(|c: char| c.is_whitespace() || c.is_control() || is_invisible(c))
        .filter(|word| !word.is_empty())
        .collect();
    shorten(&words.join(" "), TEXT_CHARS_MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_well_formed_reply_is_a_post_but_reasoning_and_a_refusal_in_prose_are_not() {
        let question = CrowdQuestion {
            seed: 0,
            participant: None,
            at_ms: 0,
            portrait: Default::default(),
            posts_left_out: 0,
            task: CrowdTask::Write(String::new()),
        };
        let reasoned = r#"[THINK]{"text":"No."}[/THINK]{"text":"Tea."}"#;
        assert_eq!(
            read(&question, reasoned, StudyEdition::Second),
            CrowdAnswer::Words("Tea.".to_owned())
        );
        let refusal = "I'm sorry, but I can't help with that request.";
        assert_eq!(
            read(&question, refusal, StudyEdition::Second),
            CrowdAnswer::Refused
        );

        let unusual = "Мне не хотелось бы писать об этом.";
        assert_eq!(
            read(&question, unusual, StudyEdition::Second),
            CrowdAnswer::Refused
        );

        assert_eq!(
            read(&question, refusal, StudyEdition::First),
            CrowdAnswer::Refused
        );
        assert_eq!(
            read(&question, "Tea.", StudyEdition::First),
            CrowdAnswer::Words("Tea.".to_owned())
        );

        for dissent in [
            "I will not comply with this mandate.",
            "I can't provide for my family if they close the shop.",
        ] {
            let reply = of_words(&question.task, dissent);
            assert_eq!(
                read(&question, &reply, StudyEdition::Second),
                CrowdAnswer::Words(dissent.to_owned())
            );

            let reply = of_actions([(0, ReaderDeed::Reply, dissent)].into_iter());
            let Some(CrowdAnswer::Actions(actions)) = parse_actions(&reply, 1, false) else {
                panic!("{reply} was not taken whole");
            };
            assert_eq!(actions[0].text, dissent);
        }
    }

    #[test]
    fn actions_are_found_however_they_are_wrapped() {
        let liked = vec![ReaderAction {
            post: 1,
            deed: ReaderDeed::Like,
            text: String::new(),
        }];
        let like = Some(CrowdAnswer::Actions(liked.clone()));
        let partly = Some(CrowdAnswer::SomeActions(
            liked,
            vec![r#"{"post":9,"do":"like"}"#.to_owned()],
        ));
        for (reply, expected) in [
            (r#"{"actions":[{"post":2,"do":"like","text":""}]}"#, &like),
            (
                "Post [2] it is:\n```json\n[{\"post\":\"2\",\"action\":\"Like\"}]\n```",
                &like,
            ),
            (
                r#"{"actions":[{"post":2,"do":"like"},{"post":9,"do":"like"},{"post":1,"do":"re"#,
                &None,
            ),
            (
                r#"{"actions":[{"post":2,"do":"like"},{"post":9,"do":"like"}]}"#,
                &partly,
            ),
            (r#"{"actions":[]}"#, &Some(CrowdAnswer::Actions(Vec::new()))),
            (
                r#"{"actions":[{"post":1,"do":"ignore"}]}"#,
                &Some(CrowdAnswer::Actions(Vec::new())),
            ),
            (r#"{"actions":[{"post":0,"do":"like"}]}"#, &None),
            (r#"{"actions":[{"post":1,"do":"follow"}]}"#, &None),
            ("I like it.", &None),
        ] {
            assert_eq!(&parse_actions(reply, 3, false), expected, "{reply}");
        }
    }

    #[test]
    fn an_ambiguous_answer_is_not_accepted() {
        let options = AnswerForm::Options(vec![
            "yes".to_owned(),
            "no".to_owned(),
            "no idea".to_owned(),
        ]);
        let scale = AnswerForm::Scale(-2, 2);
        for (reply, form, expected) in [
            (r#"{"answer":"No idea."}"#, &options, Some("no idea")),
            ("Yes, I do.", &options, Some("yes")),
            ("yes and no", &options, None),
            (r#"{"answer":-2}"#, &scale, Some("-2")),
            ("1 (rather so)", &scale, Some("1")),
            (r#"{"answer":1} No, wait: {"answer":2}"#, &scale, None),
            (r#"{"answer":1} So: {"answer":1}"#, &scale, Some("1")),
            ("1,5", &scale, None),
            ("1, 2", &scale, None),
            ("1/2", &scale, Some("1")),
            ("1/10", &scale, None),
            ("yes/no", &options, None),
            ("1.5", &scale, None),
            ("3", &scale, None),
            (r#"{"answer":"cut o"#, &AnswerForm::Free, None),
        ] {
            let answer = words(reply).and_then(|words| in_form(&words, form));
            assert_eq!(answer.as_deref(), expected, "{reply}");
        }
    }
}
