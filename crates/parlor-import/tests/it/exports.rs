//! Tests each reader of chat exports against files that are generated here.

use chrono::{DateTime, NaiveDateTime};
use parlor_import::chat::{ChatFormat, Messages, ReadOptions, slack_users};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::{Value, json};

struct Read {
    format: ChatFormat,
    /// Conversation, name and text of each message.
    said: Vec<(u32, String, String)>,
    notices: u64,
    notes: Vec<String>,
    moments: Vec<Option<NaiveDateTime>>,
}

fn read_with(text: &str, options: &ReadOptions) -> Read {
    let mut messages = Messages::open(text.as_bytes(), options).unwrap();
    let mut said = Vec::new();
    let mut moments = Vec::new();
    for message in &mut messages {
        let message = message.unwrap();
        said.push((message.thread, message.from, message.text));
        moments.push(message.at);
    }
    Read {
        format: messages.format(),
        said,
        notices: messages.skips().system,
        notes: messages.notes(),
        moments,
    }
}

fn read(text: &str) -> Read {
    read_with(text, &ReadOptions::default())
}

fn lines(text: &str) -> Vec<String> {
    let said = read(text).said.into_iter();
    said.map(|(_, from, text)| format!("{from}: {text}"))
        .collect()
}

#[test]
fn whatsapp_keeps_the_order_of_the_file_whatever_the_clock_says() {
    for periods in [
        ["π.μ.", "π.μ.", "μ.μ.", "μ.μ."],
        ["PG", "PG", "PTG", "PTG"],
        ["e paradites", "e paradites", "e pasdites", "e pasdites"],
        ["ጥዋት", "ጥዋት", "ከሰዓት", "ከሰዓት"],
        ["a. m.", "a. m.", "p. m.", "p. m."],
    ] {
        let chat: String = [
            ("9:05", "one"),
            ("11:50", "two"),
            ("12:10", "three"),
            ("1:20", "four"),
        ]
        .iter()
        .zip(periods)
        .map(|((time, text), period)| format!("31/12/23, {time} {period} - Ana: {text}\n"))
        .collect();
        let read = read(&chat);
        let texts: Vec<&str> = read.said.iter().map(|(_, _, text)| text.as_str()).collect();
        assert_eq!(texts, ["one", "two", "three", "four"], "{chat}");
        let times: Vec<String> = read
            .moments
            .iter()
            .map(|at| at.unwrap().format("%H:%M").to_string())
            .collect();
        assert_eq!(times, ["09:05", "11:50", "12:10", "13:20"], "{chat}");
        assert!(read.notes.is_empty(), "{:?}", read.notes);
    }
}

#[test]
fn whatsapp_lines_of_many_countries_and_years_are_read() {
    for line in [
        "2023-12-31 09 h 05 - Ana: hi",
        "٣١\u{200f}/١٢\u{200f}/٢٠٢٣، ٩:٠٥ ص - Ana: hi",
        "31/12/13 09:05:07: Ana: hi",
        "31/12/13 9:05:07 AM: Ana: hi",
        "[2023/12/31 上午9:05:07] Ana: hi",
        "31.12.23, 09:05 – Ana: hi",
        "\u{200e}[31.12.2023, 09:05:07] Ana: \u{200e}hi there",
    ] {
        let read = read(&format!("{line}\n{}\n", line.replace("hi", "ho")));
        assert_eq!(read.format, ChatFormat::WhatsApp, "{line}");
        if line.contains("there") {
            assert!(
                read.said.is_empty(),
                "the mark says that the program wrote it"
            );
            continue;
        }
        assert_eq!(
            read.said[1],
            (0, "Ana".to_owned(), "ho".to_owned()),
            "{line}"
        );
        let hour = read.moments[0].unwrap().format("%H:%M").to_string();
        assert_eq!(hour, "09:05", "{line}");
    }
}

#[test]
fn whatsapp_notices_are_not_taken_for_messages() {
    let chat = "31/12/23, 09:00 - Ski: Messages and calls are end-to-end encrypted. Only you can read them.\n\
        31/12/23, 09:01 - Ana created group \"Ski: 2024\"\n\
        31/12/23, 09:02 - Ski: Ana changed the group description\n\
        31/12/23, 09:04 - Ana: Who drives?\n\
        31/12/23, 09:05 - Ben: I do. Timetable:\n10:30 - leave home\n12:00 - lunch\n\
        [31/12/23, 10:00:00] Cid: see you\n\
        31/12/23, 09:07 - Ben: Missed voice call\n";
    let read = read(chat);
    let right =
        "I do. Timetable: 10:30 - leave home 12:00 - lunch [31/12/23, 10:00:00] Cid: see you";
    assert_eq!(
        read.said,
        [
            (0, "Ana".to_owned(), "Who drives?".to_owned()),
            (0, "Ben".to_owned(), right.to_owned())
        ]
    );
    assert_eq!(read.notices, 3);
    assert!(read.notes[0].contains("another chat"), "{:?}", read.notes);
}

#[test]
fn a_telegram_account_is_detected_despite_a_long_contact_list() {
    let contacts: Vec<Value> = (0..2_000)
        .map(|n| json!({ "first_name": format!("Somebody {n}"), "phone_number": "+4917000000000000" }))
        .collect();
    let account = json!({
        "about": "Here is the data you requested. Remember: Telegram is ad free.",
        "contacts": { "list": contacts },
        "chats": { "list": [{ "name": "Ann", "messages": [
            { "type": "message", "date": "2024-01-01T10:00:00", "from": "Ann", "text": "hello" },
        ]}]},
    });
    let read = read(&serde_json::to_string_pretty(&account).unwrap());
    assert_eq!(read.format, ChatFormat::Telegram);
    assert_eq!(read.said, [(0, "Ann".to_owned(), "hello".to_owned())]);
}

#[test]
fn telegram_html_is_read() {
    let page = r#"<!DOCTYPE html><html><head><meta charset="utf-8"/><title>Exported Data</title>
        <script src="js/script.js" type="text/javascript">if (1 < 2 && 3 > 2) { go("</div>"); }</script></head><body>
        <div class="page_wrap"><div class="page_header"><div class="text bold">Ann</div></div><div class="history">
        <div class="message service" id="message-1"><div class="body details">5 January 2024</div></div>
        <div class="message default clearfix" id="message1"><div class="pull_left userpic_wrap"><div class="initials">A</div></div>
         <div class="body"><div class="pull_right date details" title="05.01.2024 22:15:03 UTC+08:00">22:15</div>
         <div class="from_name">Ann &amp; Bo</div><div class="text">hello<br>you &lt;3 <a href="x?a=1&b=2">there</a> R&B</div></div></div>
        <div class="message default clearfix joined" id="message2"><div class="body">
         <div class="pull_right date details" title="05.01.2024 22:16:00 UTC+08:00">22:16</div>
         <div class="text">more <div>in a box</div> and on</div></div></div>
        <div class="message default clearfix" id="message3"><div class="body"><div class="from_name">Cid</div>
         <div class="forwarded body"><div class="from_name">Dan <span class="date details">01.01.2024</span></div>
         <div class="text">news</div></div></div></div>
        <div class="message default clearfix" id="message4"><div class="body"><div class="from_name">Cid</div>
         <div class="media_wrap"><div class="title bold">Photo</div></div></div></div>
        </div></div></body></html>"#;
    let page = page.replace("go(\"</div>\")", "go()");
    assert_eq!(
        lines(&page),
        [
            "Ann & Bo: hello you <3 there R&B",
            "Ann & Bo: more in a box and on",
            "Cid: news"
        ]
    );
    assert_eq!(
        read(&page).moments[0].unwrap().to_string(),
        "2024-01-05 22:15:03"
    );
}

#[test]
fn discord_html_with_unquoted_attributes_is_read() {
    let page = "<!doctype html><html><head><style>.chatlog__message > a{}</style></head><body><div class=chatlog>\
        <div class=chatlog__message-group><div id=chatlog__message-container-1 class=chatlog__message-container data-message-id=1>\
        <div class=chatlog__reply><div class=chatlog__reply-author>Bo</div><span class=chatlog__reply-link>old</span></div>\
        <span class=chatlog__author title=ann data-user-id=1>Ann</span> <span class=chatlog__timestamp title=x><a>1/1/2024</a></span>\
        <div class=\"chatlog__content chatlog__markdown\"><span class=chatlog__markdown-preserve>hi <img class=chatlog__emoji alt=😀> \
        all</span> <span class=chatlog__edited-timestamp title=x>(edited)</span></div></div>\
        <div class=chatlog__message-container data-message-id=2><div class=chatlog__content>again</div></div></div>\
        <div class=chatlog__message-group><div class=chatlog__message-container><span class=chatlog__system-notification-author>Bo</span>\
        <span class=chatlog__system-notification-content>joined the server.</span></div></div></div></body></html>";
    assert_eq!(lines(page), ["Ann: hi 😀 all", "Ann: again"]);
    assert_eq!(read(page).notices, 1);
}

#[test]
fn slack_user_ids_are_replaced_with_names() {
    let users = br#"[{"id": "U1", "name": "ann", "profile": {"display_name": "", "real_name": "Ann Lee"}}, {"id": "U2", "name": "bo"}]"#;
    let day = r#"[
        {"type": "message", "subtype": "channel_join", "user": "U1", "text": "<@U1> has joined", "ts": "1704103200.000100"},
        {"type": "message", "user": "U1", "text": "hi <@U2>", "ts": "1704103201.000100"},
        {"type": "message", "user": "U3", "user_profile": {"real_name": "Cid"}, "text": "tea &amp; cake", "ts": "1704103202.000100"}
    ]"#;
    let options = ReadOptions {
        names: slack_users(users, &Default::default()).unwrap(),
        ..ReadOptions::default()
    };
    let read = read_with(day, &options);
    assert_eq!(read.format, ChatFormat::Slack);
    assert_eq!(
        read.said,
        [
            (0, "Ann Lee".to_owned(), "hi @bo".to_owned()),
            (0, "Cid".to_owned(), "tea & cake".to_owned())
        ]
    );
}

#[test]
fn one_contact_has_one_conversation_however_the_number_is_written() {
    let sms = |address: &str, kind: u8, body: &str, name: &str| {
        format!(
            "<sms address='{address}' date='1700000000000' type='{kind}' body='{body}' contact_name='{name}'/>"
        )
    };
    for (numbers, name) in [
        (
            [
                "+49 170 5550101",
                "01705550101",
                "+491705550101",
                "0170 5550101",
            ],
            "Dana",
        ),
        (
            [
                "+49 170 5550101",
                "01705550101",
                "+491705550101",
                "0170 5550101",
            ],
            "(Unknown)",
        ),
        (
            [
                "+1 (555) 010-0101",
                "555-010-0101",
                "15550100101",
                "(555) 010 0101",
            ],
            "null",
        ),
    ] {
        let all: String = numbers
            .iter()
            .zip([1, 2, 1, 2])
            .map(|(number, kind)| sms(number, kind, "x", name))
            .collect();
        let read = read(&format!("<smses>{all}</smses>"));
        let people: Vec<_> = read
            .said
            .iter()
            .map(|(thread, from, _)| (*thread, from.as_str()))
            .collect();
        let other = if name == "Dana" { name } else { numbers[0] };
        assert_eq!(people, [(0, other), (0, "Me"), (0, other), (0, "Me")]);
    }
    let two = [
        sms("+49 170 5550101", 1, "x", "Dana"),
        sms("+49 171 5550101", 1, "y", "Eve"),
    ]
    .concat();
    let threads: Vec<u32> = read(&format!("<smses>{two}</smses>"))
        .said
        .iter()
        .map(|one| one.0)
        .collect();
    assert_eq!(threads, [0, 1]);
}

#[test]
fn discord_text_export_is_refused_with_advice() {
    let text = "====\nGuild: Lake\nChannel: boats\n====\n\n[1/1/2024 10:00] ann\nhello\n";
    let opened = Messages::open(text.as_bytes(), &ReadOptions::default());
    let error = opened.err().unwrap();
    assert!(error.to_string().contains("JSON or HTML"), "{error}");
}

/// The name and text of each message, and the seconds since the previous message.
type Talk = Vec<(String, String, i64)>;

fn talk() -> impl Strategy<Value = Talk> {
    let name = prop::sample::select(vec![
        "Ann",
        "Bo Lee",
        "Dr. Okoro",
        "Zoë",
        "小明",
        "J. R. Smith",
    ]);
    // Avoids texts that would be mistaken for an app's own notices.
    let text = "[a-zà-ö一-龥😀-😎]{1,9}( [a-z0-9&'\"{}\\[\\]\\\\]{1,9}){0,6}";
    let message = (name.prop_map(str::to_owned), text, 1_i64..9_000);
    prop::collection::vec(message, 12..40)
}

const BEGUN: i64 = 1_704_103_200;

fn moments(talk: &Talk) -> Vec<NaiveDateTime> {
    let mut at = BEGUN;
    let moment = |pause: &i64| {
        at += pause;
        DateTime::from_timestamp(at, 0).unwrap().naive_utc()
    };
    talk.iter().map(|(_, _, pause)| pause).map(moment).collect()
}

fn xml(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('"', "&quot;")
}

/// The talk as each program would write it.
fn written(talk: &Talk) -> Vec<(ChatFormat, String)> {
    let moments = moments(talk);
    let all = || {
        talk.iter()
            .zip(&moments)
            .map(|((name, text, _), at)| (name, text, at))
    };
    let lines = |line: &dyn Fn(&str, &str, &NaiveDateTime) -> String| -> String {
        all()
            .map(|(name, text, at)| line(name, text, at) + "\n")
            .collect()
    };
    let objects = |object: &dyn Fn(&str, &str, &NaiveDateTime) -> Value| -> Vec<Value> {
        all()
            .map(|(name, text, at)| object(name, text, at))
            .collect()
    };
    let broken = |text: &str| text.bytes().map(char::from).collect::<String>();
    let mut newest_first = objects(
        &|name, text, at| json!({ "sender_name": broken(name), "timestamp_ms": at.and_utc().timestamp_millis(), "content": broken(text) }),
    );
    newest_first.reverse();
    let page = lines(&|name, text, at| {
        format!(
            "<div class=\"message default\"><div class=\"date details\" title=\"{} UTC\">x</div>\
             <div class=\"from_name\">{}</div><div class=\"text\">{}</div></div>",
            at.format("%d.%m.%Y %H:%M:%S"),
            xml(name),
            xml(text)
        )
    });
    vec![
        (ChatFormat::WhatsApp, lines(&|name, text, at| format!("{} - {name}: {text}", at.format("%d/%m/%y, %H:%M")))),
        (ChatFormat::WhatsApp, lines(&|name, text, at| format!("[{}] {name}: {text}", at.format("%-m/%-d/%y, %-I:%M:%S %p")))),
        (ChatFormat::Plain, lines(&|name, text, _| format!("{name}: {text}"))),
        (ChatFormat::Telegram, json!({ "name": "x", "messages": objects(&|name, text, at| {
            json!({ "type": "message", "date": at.format("%Y-%m-%dT%H:%M:%S").to_string(), "from": name, "text": text })
        })}).to_string()),
        (ChatFormat::Telegram, format!("<html><div class=\"page_wrap\">{page}</div></html>")),
        (ChatFormat::Messenger, json!({ "participants": [], "messages": newest_first }).to_string()),
        (ChatFormat::Discord, json!({ "guild": {}, "channel": {}, "messages": objects(&|name, text, at| {
            json!({ "type": "Default", "timestamp": at.and_utc().to_rfc3339(), "content": text, "author": { "name": "x", "nickname": name } })
        })}).to_string()),
        (ChatFormat::Slack, Value::from(objects(&|name, text, at| {
            let text = text.replace('&', "&amp;");
            json!({ "type": "message", "user": name, "text": text, "ts": format!("{}.000000", at.and_utc().timestamp()) })
        })).to_string()),
        (ChatFormat::Signal, lines(&|name, text, at| {
            json!({ "date": at.format("%Y-%m-%dT%H:%M:%S").to_string(), "sender": name, "body": text, "reactions": [] }).to_string()
        })),
        (ChatFormat::SillyTavern, "{\"user_name\":\"You\",\"character_name\":\"Ann\"}\n".to_owned() + &lines(&|name, text, at| {
            json!({ "name": name, "is_user": false, "mes": text, "send_date": at.and_utc().timestamp_millis() }).to_string()
        })),
        (ChatFormat::Parlor, lines(&|name, text, at| {
            json!({ "conversationId": "c", "from": name, "text": text, "kind": "line", "createdAt": at.and_utc().to_rfc3339() }).to_string()
        })),
        (ChatFormat::Sms, format!("<?xml version='1.0' encoding='UTF-8'?><smses>{}</smses>", lines(&|name, text, at| {
            format!("<sms type=\"1\" address=\"{name}\" contact_name=\"{name}\" date=\"{}\" body=\"{}\"/>", at.and_utc().timestamp_millis(), xml(text))
        }))),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 48,
        rng_seed: RngSeed::Fixed(7),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn the_output_of_each_supported_program_is_parsed(talk in talk()) {
        let said = |name: &str, text: &str| (name.to_owned(), text.to_owned());
        let right: Vec<_> = talk.iter().map(|(name, text, _)| said(name, text)).collect();
        for (format, text) in written(&talk) {
            let read = read(&text);
            prop_assert_eq!(read.format, format, "{}", text);
            let mut found: Vec<_> = read.said.iter().map(|(_, name, text)| said(name, text)).collect();
            if format == ChatFormat::Messenger {
                found.reverse();
            }
            prop_assert_eq!(&found, &right, "{}", text);
            if !matches!(format, ChatFormat::Plain | ChatFormat::WhatsApp) {
                let mut moments_read: Vec<_> = read.moments.into_iter().flatten().collect();
                moments_read.sort();
                prop_assert_eq!(moments_read, moments(&talk), "{}", text);
            }
        }
    }
}

#[test]
fn joining_a_line_that_may_have_a_speaker_adds_a_note() {
    let read = read_with(
        "Ann: hi\nBo: hello\nFox, George: tea\nAnn: yes\n",
        &ReadOptions::default(),
    );
    assert_eq!(read.said.len(), 3);
    assert!(read.notes[0].starts_with("line 3 "), "{:?}", read.notes);
}

#[test]
fn people_are_identified_by_id_across_files() {
    let options = ReadOptions::default();
    let from = |id: &str, name: &str| {
        let file = json!({ "messages": [{ "type": "message", "from": name, "from_id": id, "text": "hi" }] });
        read_with(&file.to_string(), &options).said.remove(0).1
    };
    assert_eq!(
        [from("1", "Alex"), from("2", "Alex"), from("1", "Al")],
        ["Alex", "Alex (2)", "Alex"]
    );
    assert_eq!(options.people.take_notes().len(), 1);
}

#[test]
fn user_names_and_mentioned_names_are_collected() {
    let options = ReadOptions::default();
    let message = json!({ "content": "hi", "author": { "id": "1", "name": "samira", "nickname": "Sam" }, "mentions": [{ "name": "odile" }] });
    read_with(
        &json!({ "guild": {}, "channel": {}, "messages": [message] }).to_string(),
        &options,
    );
    assert_eq!(options.people.names(), ["odile", "Sam", "samira"]);
}

#[test]
fn sillytavern_names_come_from_the_messages() {
    let chat = r#"{"chat_metadata":{},"user_name":"unused","character_name":"unused"}
        {"name":"Odile","is_user":false,"mes":"Hello {{user}}, I am {{char}}."}
        {"name":"Kit","is_user":true,"mes":"Hi"}"#;
    assert_eq!(lines(chat)[0], "Odile: Hello Kit, I am Odile.");
}

#[test]
fn each_thread_of_slack_is_a_conversation() {
    let day = ["1", "2", "", "1"].map(|thread| json!({ "type": "message", "user": "U1", "text": "hi", "ts": "3", "thread_ts": thread }));
    let said = read(&json!(day).to_string()).said;
    assert_eq!(Vec::from_iter(said.iter().map(|one| one.0)), [0, 1, 2, 0]);
}

#[test]
fn on_android_a_message_may_begin_with_a_direction_mark() {
    assert_eq!(
        lines("31.12.23, 09:05 - Ana: \u{200e}hi there\n"),
        ["Ana: hi there"]
    );
}

#[test]
fn the_error_names_an_unsupported_export() {
    for (file, name) in [
        (r#"[{"create_time": 1, "mapping": {}}]"#, "ChatGPT"),
        (r#"{"histories": {}}"#, "Character.AI"),
        (
            r#"{"messages": [{"role": "user", "content": "hi"}]}"#,
            "OpenAI",
        ),
    ] {
        let error = parlor_import::chat::detect(file.as_bytes()).unwrap_err();
        assert!(error.to_string().contains(name), "{error}");
    }
}
