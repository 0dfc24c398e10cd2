//! Runs the commands that the manual's page about each bundled world offers, and those in its start-up banner. Only
//! addresses and the model are replaced.

use parlor_blackbox::{
    Api, CodeBox, SOON, Scratch, Server, Setting, boxes, command, ended, fresh_name, within,
};
use parlor_fake_provider::{FAKE_KEY, FakeProvider};
use parlor_llm::Provider;
use serde_json::Value;
use sqlx::{AssertSqlSafe, Connection, PgConnection};
use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;

const WORLDS: [&str; 6] = [
    "friends",
    "hogwarts",
    "chatter",
    "companions",
    "chatlings",
    "mystery",
];
const TRIGGER_HEADING: &str = "## Trigger it";
const APART_HEADING: &str = "## Roles, queues and tables";
const MODEL_IN_MANUAL: &str = "ollama:llama3.2";
/// The servers that the pages name, each with the variable that has the tests' own.
const SERVERS_IN_MANUAL: [(&str, &str); 3] = [
    ("amqp://parlor@localhost/%2f", "PARLOR_TEST_AMQP_URL"),
    ("kafka://localhost:9092", "PARLOR_TEST_KAFKA_BROKERS"),
    ("redis://localhost:6379", "PARLOR_TEST_REDIS_URL"),
];

fn page_of(world: &str) -> String {
    let pages = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/start/worlds");
    std::fs::read_to_string(pages.join(format!("{world}.md"))).unwrap()
}

/// Somebody who follows a page. A command that keeps running gets a terminal of its own.
struct PageReader {
    /// The variables that the page has exported.
    variables: BTreeMap<String, String>,
    /// The latest `parlor up`, and the address that it listens at.
    server: Option<Server>,
    address: String,
    others: Vec<Server>,
    provider: FakeProvider,
    scratch: Scratch,
}

impl PageReader {
    async fn new(setting: Setting) -> Self {
        let scratch = Scratch::new(setting).await;
        // An HTTP error must fail the command.
        std::fs::write(scratch.dir().join(".curlrc"), "fail-with-body\n").unwrap();
        let provider = FakeProvider::start().await;
        provider.reply_counting("This is line {} of the model.");

        let key = Provider::OpenAi.key_variable();
        let mut variables = BTreeMap::from([(key.to_owned(), FAKE_KEY.to_owned())]);
        if setting == Setting::Split {
            variables.insert("PARLOR_BUS_PREFIX".to_owned(), format!("{}.", fresh_name()));
        }
        Self {
            variables,
            server: None,
            address: String::new(),
            others: Vec::new(),
            provider,
            scratch,
        }
    }

    fn api(&self) -> Api {
        Api::new(&self.address)
    }

    /// The binary, with the reader's variables.
    fn parlor(&self) -> Command {
        let mut parlor = command(&self.scratch.dir());
        parlor
            .envs(&self.variables)
            .env("PARLOR_URL", &self.address);
        parlor
    }

    async fn follow(&mut self, markdown: &str) {
        for CodeBox { info, text, .. } in boxes(markdown) {
            match info.as_str() {
                "sh" => self.paste(&text).await,
                "sql" => self.query(&text).await,
                _ => {}
            }
        }
    }

    async fn paste(&mut self, text: &str) {
        let model = self.provider.spec(Provider::OpenAi, "gpt-test");
        let text = text.replace(MODEL_IN_MANUAL, &model.to_string());
        let text = text.replace("http://127.0.0.1:8000", &self.address);

        let mut script = String::new();
        for line in text.lines() {
            let words: Vec<_> = line.split_whitespace().collect();
            match words[..] {
                ["export", ..] => self.export(&words[1..]),
                ["parlor", "up" | "run" | "watch", ..] => {
                    self.run_to_end(&std::mem::take(&mut script)).await;
                    self.keep_running(&words[1..]).await;
                }
                _ => script.extend([line, "\n"]),
            }
        }
        self.run_to_end(&script).await;
    }

    fn export(&mut self, assignments: &[&str]) {
        for assignment in assignments {
            let (name, value) = assignment.split_once('=').unwrap();
            let own = if name == "PARLOR_STORE" {
                self.store_url()
            } else {
                let mut servers = SERVERS_IN_MANUAL.iter();
                let (_, variable) = servers.find(|(url, _)| *url == value).unwrap();
                let url = std::env::var(variable).unwrap();
                let scheme = if url.contains("://") { "" } else { "kafka://" };
                format!("{scheme}{url}")
            };
            self.variables.insert(name.to_owned(), own);
        }
    }

    fn store_url(&self) -> String {
        let flags = self.scratch.flags();
        let url = flags.iter().find_map(|flag| flag.strip_prefix("--store="));
        url.unwrap().to_owned()
    }

    async fn run_to_end(&self, script: &str) {
        let parlor = self.parlor();
        let programs = Path::new(parlor.get_program()).parent().unwrap();
        let path = format!("{}:{}", programs.display(), std::env::var("PATH").unwrap());
        let variables = parlor.get_envs();

        let mut shell = Command::new("bash");
        shell
            .args(["-e", "-o", "pipefail", "-c", script])
            .current_dir(self.scratch.dir())
            .env_clear()
            .envs(variables.filter_map(|(name, value)| Some((name, value?))))
            .env("PATH", path);
        let result = ended(shell).await;
        assert_eq!(result.code, Some(0), "{script}{}{}", result.out, result.err);
    }

    async fn keep_running(&mut self, args: &[&str]) {
        let mut parlor = self.parlor();
        parlor.args(args);
        if args[0] == "watch" {
            let watching = Server::start("parlor watch", parlor);
            within(SOON, "a line is printed", || async {
                (watching.log().lines().count() > 1).then_some(())
            })
            .await;
            return;
        }

        parlor.arg("--listen=127.0.0.1:0");
        if args[0] == "run" {
            let mut role = Server::start("parlor run", parlor);
            role.ready().await;
            return self.others.push(role);
        }

        self.server = None;
        let server = Server::start("parlor up", parlor);
        if args.contains(&"--split") {
            // The supervisor announces all roles before the first of them is ready.
            server.roles_ready(&["gateway"]).await;
            let roles: Vec<_> = server.roles().into_keys().collect();
            server.roles_ready(&roles).await;
        }
        self.address = server.address().await;
        self.server = Some(server);
    }

    /// Waits until a query finds something.
    async fn query(&self, sql: &str) {
        let url = self.store_url();
        within(SOON, sql, || async {
            let mut connection = PgConnection::connect(&url).await.unwrap();
            let query = sqlx::raw_sql(AssertSqlSafe(sql.to_owned()));
            let rows = query.fetch_all(&mut connection).await.unwrap();
            (!rows.is_empty()).then_some(())
        })
        .await;
    }

    /// Runs the commands of the banner, and opens its links.
    async fn follow_banner(&self) {
        let server = self.server.as_ref().unwrap();
        let banner = within(SOON, "the banner ends", || async {
            let log = server.log();
            let (_, rest) = log.split_once("  seed  ")?;
            Some(rest.split_once("\n\n")?.0.replace("\\\n", ""))
        })
        .await;

        let mut followed = 0;
        for line in banner.lines() {
            let starts = ["curl ", "parlor ", "http://"].map(|start| line.find(start));
            let Some(offer) = starts.into_iter().flatten().min().map(|at| &line[at..]) else {
                continue;
            };
            let opener = if offer.starts_with("http") {
                "curl "
            } else {
                ""
            };
            self.run_to_end(&format!("{opener}{offer}")).await;
            followed += 1;
        }
        assert!(followed > 0, "{banner}");
    }
}

#[tokio::test]
#[ignore = "needs other programs: make test-all"]
async fn each_worlds_banner_and_page_work_in_one_process() {
    for world in WORLDS {
        let page = page_of(world);
        let (in_one_process, _) = page.split_once(APART_HEADING).unwrap();
        let (start, rest) = in_one_process.split_once(TRIGGER_HEADING).unwrap();

        let mut reader = PageReader::new(Setting::Embedded).await;
        reader.follow(start).await;
        reader.follow_banner().await;
        reader.follow(rest).await;
    }
}

/// Starts a world with its roles apart, triggers it, and runs the rest of the page's last section. The page must name
/// the `queues`, and the server must have them and show the whole cast as present.
async fn follow_with_roles_apart(world: &str, queues: &[&str]) -> PageReader {
    let page = page_of(world);
    let (_, trigger) = page.split_once(TRIGGER_HEADING).unwrap();
    let (trigger, _) = trigger.split_once("\n## ").unwrap();
    let (_, apart) = page.split_once(APART_HEADING).unwrap();
    let (start, rest) = apart.split_at(apart.find("\n```\n").unwrap() + "\n```\n".len());

    let mut reader = PageReader::new(Setting::Split).await;
    for part in [start, trigger, rest] {
        reader.follow(part).await;
    }

    let api = reader.api();
    let routing = api.get(&format!("/api/worlds/{world}")).await.text;
    let inboxes = api.get("/api/bus/inboxes").await.text;
    for queue in queues {
        assert!(apart.contains(queue), "the page lacks {queue}");
        assert!(
            inboxes.contains(queue) || routing.contains(queue),
            "{queue}"
        );
    }

    let path = format!("/api/worlds/{world}/characters");
    within(SOON, "the whole cast is present", || async {
        let cast = api.get(&path).await.expect(200);
        let mut cast = cast["items"].as_array().unwrap().iter();
        cast.all(|character| character["present"] == true)
            .then_some(())
    })
    .await;
    reader
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn the_page_about_friends_works_with_separate_roles() {
    follow_with_roles_apart("friends", &["friends-exchange", "q-Ross"]).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn the_page_about_hogwarts_works_with_separate_roles() {
    follow_with_roles_apart("hogwarts", &["library-messages"]).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn the_page_about_companions_works_with_separate_roles() {
    follow_with_roles_apart("companions", &["chat.user.msg", "chat.ai.msg"]).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn the_pages_about_chatlings_and_the_mystery_work_with_separate_roles() {
    follow_with_roles_apart("chatlings", &[]).await;
    follow_with_roles_apart("mystery", &[]).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn the_page_about_chatter_works_and_a_bots_own_model_is_shown() {
    let reader = follow_with_roles_apart("chatter", &["chatter-exchange"]).await;
    let api = reader.api();
    let life: Value = within(SOON, "the world names the bot's model", || async {
        let life = api.get("/api/worlds/chatter").await.expect(200)["ownLife"].take();
        (life["usesModel"] == true).then_some(life)
    })
    .await;
    assert!(
        life["model"].as_str().unwrap().contains("gpt-test"),
        "{life}"
    );
    assert_eq!(life["partlyScripted"], true);
}
