//! The command line, as people and scripts use it. No server is needed.

use std::fs;
use std::path::Path;
use std::process::{Command, Output};
use tempfile::TempDir;

/// Builds a command that runs the binary in `dir` without any of this machine's settings. Its
/// worlds use the seed that is printed, unless `--seed` is given.
pub(crate) fn command(dir: &Path) -> Command {
    let seed = std::env::var("PARLOR_TEST_SEED").unwrap_or_else(|_| "7".to_owned());
    println!("the same dice again: PARLOR_TEST_SEED={seed}");
    let mut command = Command::new(env!("CARGO_BIN_EXE_parlor"));
    command.current_dir(dir).env_clear();
    command.env("HOME", dir).env("LOCALAPPDATA", dir);
    command.env("PARLOR_SEED", seed);
    // On Windows, a program needs these for sockets and temporary files.
    for name in ["SYSTEMROOT", "TMP"] {
        command.envs(std::env::var_os(name).map(|value| (name, value)));
    }
    command
}

pub(crate) fn parlor(dir: &Path, args: &[&str]) -> Output {
    command(dir).args(args).output().unwrap()
}

pub(crate) fn text(bytes: &[u8]) -> String {
    String::from_utf8(bytes.to_vec()).unwrap()
}

pub(crate) fn dir() -> TempDir {
    tempfile::tempdir().unwrap()
}

#[test]
fn play_prints_the_same_bytes_for_the_same_seed() {
    let dir = dir();
    let play = |seed: &str, format: &str| {
        let args = [
            "play", "friends", "--from", "ross", "--to", "rachel", "--seed", seed, "--format",
            format,
        ];
        let output = parlor(dir.path(), &args);
        assert!(output.status.success(), "{}", text(&output.stderr));
        text(&output.stdout)
    };
    for format in ["text", "jsonl"] {
        assert_eq!(play("7", format), play("7", format));
        assert_ne!(play("7", format), play("8", format));
    }
}

#[test]
fn play_prints_ten_lines_in_order_and_starts_as_requested() {
    let dir = dir();
    let args = [
        "play", "--from", "ross", "--to", "Rachel", "--seed", "7", "--format", "jsonl",
    ];
    let output = text(&parlor(dir.path(), &args).stdout);
    let messages: Vec<serde_json::Value> = output
        .lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect();
    let duet: Vec<_> = messages
        .iter()
        .filter(|m| m["conversationKind"] == "duet" && m["kind"] == "line")
        .collect();
    let orders: Vec<_> = duet.iter().map(|m| m["order"].as_u64().unwrap()).collect();
    assert_eq!(orders, (1..=10).collect::<Vec<_>>());
    assert_eq!(duet[0]["from"], "Ross");
    assert_eq!(duet[0]["to"], serde_json::json!(["Rachel"]));
}

#[test]
fn a_new_world_passes_the_check_and_plays() {
    let dir = dir();
    assert!(parlor(dir.path(), &["new", "tea-house"]).status.success());
    let check = parlor(dir.path(), &["check", "tea-house.toml"]);
    assert!(check.status.success(), "{}", text(&check.stderr));
    let play = parlor(dir.path(), &["play", "tea-house.toml", "--seed", "1"]);
    assert!(play.status.success(), "{}", text(&play.stderr));
    assert!(text(&play.stdout).lines().count() > 3);
    let again = parlor(dir.path(), &["new", "tea-house"]);
    assert_eq!(again.status.code(), Some(2));
    assert!(
        text(&again.stderr).contains("--force"),
        "{}",
        text(&again.stderr)
    );
}

#[test]
fn every_world_that_a_command_writes_gives_each_character_a_slug() {
    let dir = dir();
    fs::write(
        dir.path().join("orla.json"),
        r#"{"name": "Orla", "description": "A pilot."}"#,
    )
    .unwrap();
    assert!(
        parlor(dir.path(), &["world", "export", "friends"])
            .status
            .success()
    );

    for (arguments, file) in [
        ("new plain", "plain.toml"),
        ("new chat --chat", "chat.toml"),
        ("new cards --cards orla.json", "cards/cards.toml"),
        ("new copy --copy hogwarts", "copy/copy.toml"),
        ("world import friends.world.zip", "friends/friends.toml"),
    ] {
        let written = parlor(dir.path(), &Vec::from_iter(arguments.split(' ')));
        assert!(written.status.success(), "{}", text(&written.stderr));
        let world = fs::read_to_string(dir.path().join(file)).unwrap();
        let document = parlor_world_files::located::document_of(&world).unwrap();
        for character in document["characters"].as_array().unwrap() {
            assert!(character["slug"].is_string(), "{arguments}: {character}");
        }
        assert!(parlor(dir.path(), &["check", file]).status.success());
    }
}

#[test]
fn a_macro_that_refers_to_nothing_fails_the_check_but_the_world_still_plays() {
    let dir = dir();
    let card = r#"{"name": "Bo", "description": "He has {{getvar::ales}} ales."}"#;
    fs::write(dir.path().join("bo.json"), card).unwrap();
    let check = |keys: &str| {
        let world = format!(
            "[world]\nname = 'inn'\n[mechanics]\nexchange_limit.max = 2\n[values]\ncoins = {{ start = 6 }}\n\
             [[characters]]\nname = 'Ada'\n[[characters]]\nname = 'Bo'\n{keys}\n"
        );
        fs::write(dir.path().join("inn.toml"), world).unwrap();
        parlor(dir.path(), &["check", "inn.toml"])
    };

    for keys in [
        "persona = '{{getvar::coins}} {{ getvar:: coins }} {{#if .coins}}rich{{else}}poor{{/if}}'",
        "persona = '{{setvar::mood::grim}}'\ngreeting = 'I am {{getvar::mood}}, {{user}}.'",
        "persona = '{{// {{getvar::conis}} }}'",
    ] {
        let checked = check(keys);
        assert!(
            checked.status.success(),
            "{keys}: {}",
            text(&checked.stderr)
        );
    }
    for (keys, message) in [
        (
            "persona = '{{getvar::coin}}'",
            "inn.toml:11:11: a macro reads 'coin'",
        ),
        ("greeting = '{{.coin}}'", "did you mean 'coins'?"),
        ("persona = '{{#if !$coin}}poor{{/if}}'", "reads 'coin'"),
        (
            "persona = '{{#if {{hasvar::Coins}}}}rich{{/if}}'",
            "reads 'Coins'",
        ),
        (
            "persona = '{{getvra::coins}}'",
            "the macro 'getvra' is unknown",
        ),
        ("card = 'bo.json'", "card or lorebooks reads 'ales'"),
    ] {
        let checked = check(keys);
        assert_eq!(checked.status.code(), Some(1), "{keys}");
        let report = text(&checked.stderr);
        assert!(
            report.contains(message) && report.contains("1 problem\n"),
            "{report}"
        );
    }
    assert!(parlor(dir.path(), &["play", "inn.toml"]).status.success());
}

#[test]
fn the_default_world_passes_the_check() {
    let output = parlor(dir().path(), &["check", "friends"]);
    assert!(output.status.success(), "{}", text(&output.stderr));
}

#[test]
fn all_problems_of_a_world_are_reported_with_positions_and_exit_code_1() {
    let dir = dir();
    let world = r#"[world]
name = "tea"
colour = "green"

[mechanics.gossip]
probabilty = 0.1

[mechanics.exchange_limit]
max = 0

[mechanics.aside]
by = "chandler"
probability = 1.5

[[characters]]
name = "Ann"

[[characters]]
name = "Bo"
"#;
    fs::write(dir.path().join("tea.toml"), world).unwrap();

    let output = parlor(dir.path(), &["check", "tea.toml"]);
    assert_eq!(output.status.code(), Some(1));
    let report = text(&output.stderr);
    for part in [
        "tea.toml:3:1:",
        "colour",
        "tea.toml:6:1:",
        "probability",
        "tea.toml:9:",
        "tea.toml:12:",
        "chandler",
        "tea.toml:13:",
    ] {
        assert!(report.contains(part), "no '{part}' in:\n{report}");
    }

    let json = parlor(dir.path(), &["check", "tea.toml", "--json"]);
    let problems: serde_json::Value = serde_json::from_slice(&json.stdout).unwrap();
    assert_eq!(problems.as_array().unwrap().len(), 5, "{problems:#}");
}

#[test]
fn the_version_names_the_data_format() {
    let said = text(&parlor(dir().path(), &["--version"]).stdout);
    let version = env!("CARGO_PKG_VERSION");
    let format = parlor_ports::data_format::DATA_FORMAT;
    let build = if cfg!(quick_build) {
        ", quick build"
    } else {
        ""
    };
    assert_eq!(
        said,
        format!("parlor {version} (data format {format}{build})\n")
    );
}

#[test]
fn a_world_may_name_its_files_with_backslashes() {
    let dir = dir();
    fs::create_dir(dir.path().join("words")).unwrap();
    let grammar = r#"{"origin": ["Tea?"]}"#;
    fs::write(dir.path().join("words/tea.json"), grammar).unwrap();
    let check = |file: &str| {
        let world = format!(
            "[world]\r\nname = 'w'\r\n[dialects.d]\r\nkind = 'grammar'\r\nfile = {file}\r\n\
             [[characters]]\r\nname = 'A'\r\n[[characters]]\r\nname = 'B'\r\n"
        );
        fs::write(dir.path().join("w.toml"), world).unwrap();
        let output = parlor(dir.path(), &["check", "w.toml"]);
        let said = text(&output.stdout) + &text(&output.stderr);
        (output.status.success(), said)
    };

    for file in [r"'words\tea.json'", r"'.\words\tea.json'"] {
        let (is_good, said) = check(file);
        assert!(is_good, "{file}: {said}");
    }
    for file in [r#""words\tea.json""#, r#"".\words\\tea.json""#] {
        let (is_good, said) = check(file);
        assert!(!is_good && said.contains("single quotes"), "{file}: {said}");
    }
}

#[test]
fn a_windows_path_in_a_utf_16_env_file_keeps_its_backslashes() {
    let dir = dir();
    let settings = "\u{feff}PARLOR_DATA_DIR=C:\\new\\Ann Lee\r\n";
    let utf_16: Vec<u8> = settings.encode_utf16().flat_map(u16::to_le_bytes).collect();
    fs::write(dir.path().join(".env"), utf_16).unwrap();
    let said = text(&parlor(dir.path(), &["config", "--json"]).stdout);
    assert!(said.contains(r"\new") && said.contains("Ann Lee"), "{said}");
}

#[test]
fn a_windows_path_in_double_quotes_is_refused_with_a_remedy() {
    let dir = dir();
    for path in [r"C:\Users\ann", r"C:\temp"] {
        fs::write(
            dir.path().join("parlor.toml"),
            format!("data_dir = \"{path}\""),
        )
        .unwrap();
        let said = text(&parlor(dir.path(), &["config"]).stderr);
        assert!(said.contains("single quotes"), "{path}: {said}");
    }
}

#[test]
fn a_world_cannot_read_files_outside_its_directory() {
    let dir = dir();
    let inside = dir.path().join("worlds");
    fs::create_dir(&inside).unwrap();
    fs::write(dir.path().join("secret.json"), "{}").unwrap();
    // On Windows, only an administrator can make a link.
    #[cfg(unix)]
    std::os::unix::fs::symlink(dir.path().join("secret.json"), inside.join("link.json")).unwrap();
    let link = cfg!(unix).then_some("link.json");
    let paths = [
        "../secret.json",
        r"..\\secret.json",
        "/etc/passwd",
        r"C:\\secret.json",
    ];
    for file in paths.into_iter().chain(link) {
        let world = format!(
            "[world]\nname = \"w\"\n[dialects.d]\nkind = \"grammar\"\nfile = \"{file}\"\n[[characters]]\nname = \"A\"\n[[characters]]\nname = \"B\"\n"
        );
        fs::write(inside.join("w.toml"), world).unwrap();
        let output = parlor(&inside, &["check", "w.toml"]);
        assert_eq!(
            output.status.code(),
            Some(1),
            "{file}: {}",
            text(&output.stderr)
        );
        assert!(
            text(&output.stderr).contains("w.toml:5:"),
            "{file}: {}",
            text(&output.stderr)
        );
    }
}

#[test]
fn settings_say_where_they_come_from_and_flags_win() {
    let dir = dir();
    fs::write(
        dir.path().join(".env"),
        "RABITMQ_URL=amqp://a:secret@one\nPARLOR_PACE=30ms\n",
    )
    .unwrap();
    fs::write(
        dir.path().join("parlor.toml"),
        "log = \"info\"\n[limits]\nmessage_bytes = 500\n",
    )
    .unwrap();

    let output = Command::new(env!("CARGO_BIN_EXE_parlor"))
        .args(["config", "--json", "--seed", "3"])
        .current_dir(dir.path())
        .env_clear()
        .env("HOME", dir.path())
        .env("DATABASE_URL", "postgresql://b:secret@two/db")
        .env("PARLOR_LIMITS__BODY_BYTES", "4096")
        .env("PARLOR_PRICES__SMALL__IN", "0.5")
        .env("PARLOR_PRICES__SMALL__OUT", "2")
        .env("GEMINI_API_KEY", "very-secret")
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", text(&output.stderr));
    let printed = text(&output.stdout);
    assert!(!printed.contains("secret"), "{printed}");

    let rows: Vec<serde_json::Value> = serde_json::from_str(&printed).unwrap();
    let row = |key: &str| {
        rows.iter()
            .find(|r| r["key"] == key)
            .unwrap_or_else(|| panic!("{key}"))
    };
    assert_eq!(row("bus")["value"], "amqp://a:***@one");
    assert_eq!(row("bus")["from"], "RABITMQ_URL in .env");
    assert_eq!(row("store")["from"], "DATABASE_URL in the environment");
    assert_eq!(row("pace")["value"], "30ms");
    assert_eq!(row("limits.message_bytes")["value"], "500");
    assert!(
        row("limits.message_bytes")["from"]
            .as_str()
            .unwrap()
            .contains("parlor.toml")
    );
    assert_eq!(row("limits.body_bytes")["value"], "4096");
    assert_eq!(row("seed")["from"], "flag");
    assert_eq!(row("cache")["from"], "default");
    assert_eq!(row("llm key")["value"], "not used");
}

#[test]
fn a_settings_file_is_read_in_any_encoding_and_its_mistakes_have_a_line_and_a_remedy() {
    let dir = dir();
    let marked = |file: &str| format!("\u{feff}{file}");
    let utf_16 = |file: &str| -> Vec<u8> {
        let file = marked(file);
        file.encode_utf16().flat_map(u16::to_le_bytes).collect()
    };
    let config = |bytes: Vec<u8>| {
        fs::write(dir.path().join("parlor.toml"), bytes).unwrap();
        parlor(dir.path(), &["config"])
    };

    let good = "[limits]\r\nmessage_bytes = 4321\r\n";
    for bytes in [marked(good).into_bytes(), utf_16(good)] {
        let output = config(bytes);
        assert!(output.status.success(), "{}", text(&output.stderr));
        assert!(text(&output.stdout).contains("4321"));
    }

    let output = config(utf_16("[limits]\r\nmessage_bytes = \"4321\"\r\n"));
    let said = text(&output.stderr);
    assert_eq!(output.status.code(), Some(2));
    assert!(said.contains("parlor.toml:2:17: "), "{said}");
    assert!(said.contains("write 4321 without quotes"), "{said}");
}

#[test]
fn a_wrong_setting_is_named_with_its_origin_and_exit_code_2() {
    let dir = dir();
    for (file, part) in [
        ("pacee = \"1s\"\n", "pacee"),
        ("pace = \"soon\"\n", "'soon' is not a pace"),
        ("listen = 99999\n", "listen"),
        ("bus = [\n", "parlor.toml"),
    ] {
        fs::write(dir.path().join("parlor.toml"), file).unwrap();
        let output = parlor(dir.path(), &["config"]);
        assert_eq!(output.status.code(), Some(2), "{file}");
        assert!(
            text(&output.stderr).contains(part),
            "{file}: {}",
            text(&output.stderr)
        );
    }
}

#[test]
fn separate_roles_need_a_shared_bus_and_store() {
    let dir = dir();
    let args = ["run", "relay", "--listen", "127.0.0.1:0"];
    let output = parlor(dir.path(), &args);
    assert_eq!(output.status.code(), Some(2));
    assert!(
        text(&output.stderr).contains("--bus amqp://"),
        "{}",
        text(&output.stderr)
    );
}

#[test]
fn a_world_that_starts_by_schedule_is_refused_at_start() {
    let dir = dir();
    let world = "[world]\nname = \"w\"\n[trigger]\nstart = \"cron\"\n[schedule]\ncron = [\"0 6 * * *\"]\n\
                 [[characters]]\nname = \"A\"\n[[characters]]\nname = \"B\"\n";
    fs::write(dir.path().join("w.toml"), world).unwrap();
    let output = parlor(dir.path(), &["up", "w.toml", "--listen", "127.0.0.1:0"]);
    assert_eq!(output.status.code(), Some(2));
    assert!(
        text(&output.stderr).contains("[trigger] start"),
        "{}",
        text(&output.stderr)
    );
}

#[test]
fn the_schema_is_json_schema_and_knows_the_mechanics() {
    let output = parlor(dir().path(), &["schema", "world"]);
    let schema: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    assert!(schema["$schema"].as_str().unwrap().contains("2020-12"));
    assert!(schema.to_string().contains("anger_boost"));
    let bundled = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../worlds/world.schema.json"
    );
    let bundled: serde_json::Value = serde_json::from_slice(&fs::read(bundled).unwrap()).unwrap();
    assert_eq!(
        schema, bundled,
        "worlds/world.schema.json is out of date: parlor schema world > worlds/world.schema.json"
    );
}

#[test]
fn every_command_has_help_with_examples_and_unknown_words_exit_2() {
    let dir = dir();
    for command in [
        "up",
        "run",
        "play",
        "check",
        "schema",
        "new",
        "watch",
        "top",
        "doctor",
        "dead-letters",
        "export",
        "completions",
    ] {
        let output = parlor(dir.path(), &[command, "--help"]);
        assert!(output.status.success(), "{command}");
        assert!(
            text(&output.stdout).contains("Example"),
            "{command} has no example"
        );
    }
    assert_eq!(parlor(dir.path(), &["sing"]).status.code(), Some(2));
    assert_eq!(
        parlor(dir.path(), &["play", "nowhere"]).status.code(),
        Some(2)
    );
}

#[test]
fn completions_and_doctor_work_without_a_server() {
    let dir = dir();
    assert!(text(&parlor(dir.path(), &["completions", "bash"]).stdout).contains("parlor"));
    let doctor = parlor(
        dir.path(),
        &["doctor", "--json", "--url", "http://127.0.0.1:9"],
    );
    assert_eq!(doctor.status.code(), Some(1));
    let findings: Vec<serde_json::Value> = serde_json::from_slice(&doctor.stdout).unwrap();
    let gateway = findings.iter().find(|f| f["check"] == "gateway").unwrap();
    assert_eq!(gateway["ok"], false);
    assert!(gateway["remedy"].as_str().unwrap().contains("parlor up"));
}

/// A world with two characters who speak through a language model.
const LLM_WORLD: &str = r#"[world]
name = "voiced"
[llm]
[dialects.small]
kind = "gibberish"
[dialects.voice]
kind = "llm"
fallback = "small"
[[characters]]
name = "Ann"
dialect = "voice"
[[characters]]
name = "Bo"
dialect = "voice"
[mechanics.exchange_limit]
max = 4
"#;

/// Runs the binary with one more variable.
fn parlor_with(dir: &Path, variable: (&str, &str), args: &[&str]) -> Output {
    command(dir)
        .args(args)
        .env(variable.0, variable.1)
        .output()
        .unwrap()
}

#[test]
fn a_key_in_the_environment_does_not_change_a_play() {
    let dir = dir();
    let args = ["play", "friends", "--seed", "7", "--format", "jsonl"];
    let plain = parlor(dir.path(), &args);
    let keyed = parlor_with(dir.path(), ("GEMINI_API_KEY", "not-a-key"), &args);
    assert_eq!(text(&plain.stdout), text(&keyed.stdout));
    assert!(!text(&plain.stdout).contains("\"fallback\":true"));
}

#[test]
fn a_key_is_never_printed_wherever_it_comes_from() {
    let dir = dir();
    fs::write(dir.path().join("key"), "sk-very-secret\n").unwrap();
    // The doctor must contact neither a real provider nor a server that happens to run on this machine.
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let model = format!("openai:any@{url}/v1");
    drop(listener);

    for variable in [
        ("OPENAI_API_KEY", "sk-very-secret"),
        ("OPENAI_API_KEY_FILE", "key"),
    ] {
        for args in [
            &["config"][..],
            &["config", "--json"],
            &["doctor", "--json", "--url", &url, "--llm", &model],
        ] {
            let output = parlor_with(dir.path(), variable, args);
            let printed = text(&output.stdout) + &text(&output.stderr);
            assert!(!printed.contains("very-secret"), "{args:?}: {printed}");
        }
        let config = text(&parlor_with(dir.path(), variable, &["config"]).stdout);
        assert!(
            config.contains(&format!("{} in the environment", variable.0)),
            "{config}"
        );
    }
}

#[test]
fn a_model_without_its_key_is_refused_at_once_with_the_variable() {
    let dir = dir();
    let output = parlor(
        dir.path(),
        &["play", "--llm", "gemini:gemini-3.5-flash-lite"],
    );
    assert_eq!(output.status.code(), Some(2));
    assert!(
        text(&output.stderr).contains("set GEMINI_API_KEY"),
        "{}",
        text(&output.stderr)
    );
    let output = parlor(dir.path(), &["play", "--llm", "gpt-4o"]);
    assert!(
        text(&output.stderr).contains("names no model"),
        "{}",
        text(&output.stderr)
    );
}

#[test]
fn a_model_address_in_a_world_file_needs_the_operators_permission() {
    let dir = dir();
    let world = LLM_WORLD.replace(
        "[llm]",
        "[llm]\nmodel = \"openai:any@http://127.0.0.1:9/v1\"",
    );
    fs::write(dir.path().join("voiced.toml"), world).unwrap();
    let play = |endpoints: &str| {
        let args = [
            "play",
            "voiced.toml",
            "--llm",
            "ollama:any@http://127.0.0.1:9",
            "--seed",
            "1",
        ];
        parlor_with(dir.path(), ("PARLOR_LLM_ENDPOINTS", endpoints), &args)
    };

    let refused = play("http://elsewhere/v1");
    assert_eq!(refused.status.code(), Some(2));
    assert!(
        text(&refused.stderr).contains("llm_endpoints"),
        "{}",
        text(&refused.stderr)
    );

    // Nobody listens there, so the fallback speaks.
    let allowed = play("http://127.0.0.1:9/v1");
    assert!(allowed.status.success(), "{}", text(&allowed.stderr));
    assert!(
        text(&allowed.stdout).contains("(fallback)"),
        "{}",
        text(&allowed.stdout)
    );
}

#[test]
fn prompt_needs_a_stored_conversation() {
    let dir = dir();
    assert!(parlor(dir.path(), &["migrate"]).status.success());
    let unknown = "5b0e2f3c-6b1e-5c53-9d0b-0d7c1a2f9f10";
    for (id, part) in [
        (unknown, "has no conversation"),
        ("x", "not a conversation's id"),
    ] {
        let output = parlor(dir.path(), &["prompt", id]);
        assert_eq!(output.status.code(), Some(2));
        assert!(
            text(&output.stderr).contains(part),
            "{}",
            text(&output.stderr)
        );
    }
}

#[test]
fn commands_report_a_missing_world_id_or_file_and_fail() {
    let dir = dir();
    assert!(parlor(dir.path(), &["migrate"]).status.success());
    let meant = "there is no world 'frends' (did you mean 'friends'?)";
    for (words, told) in [
        ("export --world frends", meant),
        ("usage --world frends", meant),
        ("key create --world frends", meant),
        ("card list --world frends", meant),
        ("card remove ross --world frends", meant),
        ("dead-letters list --world frends", meant),
        ("up frends", meant),
        ("dead-letters drop abc", "nothing was done for 'abc'"),
        ("dead-letters replay abc", "nothing was done for 'abc'"),
        ("export --world friends --store memory", "nothing to export"),
        ("backup x --store memory", "nothing to back up"),
        (
            "backup x --store postgress://h/d",
            "'postgress://h/d' is not known",
        ),
        (
            "restore Cargo.toml --store mysql://h/d",
            "there is no file 'Cargo.toml'",
        ),
    ] {
        let output = parlor(dir.path(), &words.split(' ').collect::<Vec<_>>());
        let said = text(&output.stderr);
        assert!(!output.status.success(), "{words}: {said}");
        assert!(said.contains(told), "{words}: {said}");
    }

    let silent = parlor(dir.path(), &["export", "--world", "friends"]);
    assert!(silent.status.success() && silent.stdout.is_empty());
    assert!(text(&silent.stderr).contains("the characters of friends have said nothing"));
}
