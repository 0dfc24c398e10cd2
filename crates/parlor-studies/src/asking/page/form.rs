//! Renders a question as an HTML form without scripts, and turns a submitted form into a reply.

use crate::asking::edition::StudyEdition;
use crate::asking::reply::{self, TEXT_CHARS_MAX};
use crate::asking::wording::{clock, leaning};
use parlor_experiments::questions::{
    AnswerForm, CrowdAnswer, CrowdQuestion, CrowdTask, ReaderDeed, ShownPost,
};
use quick_xml::escape::escape;
use std::collections::HashMap;

/// A scale with more points is shown as a number field.
const BUTTONS_MAX: i64 = 11;
const STYLE: &str = "body{font:17px/1.5 system-ui,sans-serif;max-width:36rem;margin:1.5rem auto;padding:0 1rem;overflow-wrap:anywhere}\
fieldset{border:1px solid #bbb;border-radius:.5rem;margin:1rem 0;min-width:0}label{display:inline-block;margin:.2rem 1rem .2rem 0}\
label.wide,textarea,input[type=text]{display:block;width:100%;box-sizing:border-box;font:inherit}button{font:inherit;padding:.5rem 1.5rem}";

fn document(head: &str, body: &str) -> String {
    format!(
        "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><meta name=\"viewport\" content=\"width=device-width,initial-scale=1\">\
         <meta name=\"color-scheme\" content=\"light dark\">{head}<title>An experiment</title><style>{STYLE}</style></head><body><main>{body}</main></body></html>\n"
    )
}

/// A page that only shows a message.
pub(super) fn notice(text: &str) -> String {
    notice_with_head("", text)
}

/// A notice that reloads itself every second.
pub(super) fn refreshing_notice(text: &str) -> String {
    notice_with_head("<meta http-equiv=\"refresh\" content=\"1\">", text)
}

fn notice_with_head(head: &str, text: &str) -> String {
    document(head, &format!("<h1>An experiment</h1><p>{text}</p>"))
}

/// The page that asks a participant a question. `number` is sent back with the form, so that an answer to an earlier
/// question is recognised. `complaint` says why the previous answer was refused.
pub(super) fn question(question: &CrowdQuestion, number: u64, complaint: Option<&str>) -> String {
    let portrait = &question.portrait;
    let fields = fields_for(&question.task);
    let complaint = complaint
        .map(|text| format!("<p role=\"alert\"><b>{text}</b></p>"))
        .unwrap_or_default();
    let body = format!(
        "<h1>You are {}</h1><p>{}</p><p>It is {}.</p>{complaint}<form method=\"post\"><input type=\"hidden\" name=\"question\" value=\"{number}\">\
         {fields}<button>Go on</button></form>",
        escape(&portrait.name),
        escape(&portrait.persona),
        clock(question.at_ms)
    );
    document("", &body)
}

/// The inputs with which a participant does a task.
fn fields_for(task: &CrowdTask) -> String {
    match task {
        CrowdTask::Read {
            posts, may_follow, ..
        } => posts
            .iter()
            .enumerate()
            .map(|(index, shown_post)| post_fieldset(index, shown_post, *may_follow))
            .collect(),
        CrowdTask::Write(topic) => {
            let about = about(topic);
            text_area(&format!("Write a post{about}, or leave this empty."), "")
        }
        CrowdTask::Answer(text, AnswerForm::Free) => text_area(&escape(text), " required"),
        CrowdTask::Answer(text, AnswerForm::Options(options)) => {
            radio_buttons(text, options.iter().cloned())
        }
        CrowdTask::Answer(text, AnswerForm::Scale(least, most))
            if i64::from(*most) - i64::from(*least) < BUTTONS_MAX =>
        {
            radio_buttons(text, (*least..=*most).map(|point| point.to_string()))
        }
        CrowdTask::Answer(text, AnswerForm::Scale(least, most)) => format!(
            "<p><label>{} ({least} to {most}) <input type=\"number\" name=\"text\" min=\"{least}\" max=\"{most}\" required></label></p>",
            escape(text)
        ),
    }
}

fn about(topic: &str) -> String {
    match topic {
        "" => String::new(),
        topic => format!(" about {}", escape(topic)),
    }
}

fn text_area(label: &str, required: &str) -> String {
    format!(
        "<p><label class=\"wide\">{label}<textarea name=\"text\" rows=\"4\" maxlength=\"{TEXT_CHARS_MAX}\"{required}></textarea></label></p>"
    )
}

fn radio_buttons(text: &str, options: impl Iterator<Item = String>) -> String {
    let mut html = format!("<fieldset><legend>{}</legend>", escape(text));
    for option in options.map(escape) {
        html += &format!(
            "<label><input type=\"radio\" name=\"text\" value=\"{option}\" required> {option}</label>"
        );
    }
    html + "</fieldset>"
}

/// One post of a timeline, with a checkbox for each reaction and a field for a reply.
fn post_fieldset(index: usize, post: &ShownPost, may_follow: bool) -> String {
    let via = if let Some(via) = &post.via {
        format!(", reposted by {}", escape(via))
    } else if let Some((parent_author, _)) = &post.answers {
        format!(", replying to {}", escape(parent_author))
    } else {
        String::new()
    };
    let text = match &post.text {
        Some(text) => escape(&**text).into_owned(),
        None => format!("<i>a post{}{}</i>", about(&post.topic), leaning(post)),
    };
    let mut boxes = String::new();
    for deed in ReaderDeed::offered(may_follow) {
        if *deed != ReaderDeed::Reply {
            let name = deed.name();
            boxes +=
                &format!("<label><input type=\"checkbox\" name=\"{name}-{index}\"> {name}</label>");
        }
    }
    format!(
        "<fieldset><legend><b>{}</b>{via}</legend><p>{text}</p>{boxes}<label class=\"wide\">reply\
         <input type=\"text\" name=\"reply-{index}\" maxlength=\"{TEXT_CHARS_MAX}\"></label></fieldset>",
        escape(&post.author)
    )
}

/// Converts a submitted form into a reply like a model's, or `None` if it doesn't answer the question.
pub(super) fn reply(question: &CrowdQuestion, fields: &HashMap<String, String>) -> Option<String> {
    let text = match &question.task {
        CrowdTask::Read {
            posts, may_follow, ..
        } => {
            let mut actions = Vec::new();
            for index in 0..posts.len() {
                for &deed in ReaderDeed::offered(*may_follow) {
                    if let Some(text) = filled_field(fields, &format!("{}-{index}", deed.name())) {
                        let text = if deed == ReaderDeed::Reply { text } else { "" };
                        actions.push((index, deed, text));
                    }
                }
            }
            reply::of_actions(actions.into_iter())
        }
        task => reply::of_words(task, filled_field(fields, "text").unwrap_or_default()),
    };
    (reply::read(question, &text, StudyEdition::default()) != CrowdAnswer::Unreadable)
        .then_some(text)
}

fn filled_field<'a>(fields: &'a HashMap<String, String>, name: &str) -> Option<&'a str> {
    Some(fields.get(name)?.trim()).filter(|text| !text.is_empty())
}
