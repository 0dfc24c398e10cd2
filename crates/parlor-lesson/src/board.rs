//! The teacher's board, which tells a class which servers to use and shows each student's progress.

use super::class::{ClassServers, LessonStanding, NAME_CHARS_MAX, StudentReport};
use super::course;
use axum::extract::{DefaultBodyLimit, State};
use axum::http::{StatusCode, header};
use axum::response::{Html, IntoResponse};
use axum::{Json, Router, routing::get};
use parking_lot::Mutex;
use parlor_console::output::say;
use parlor_console::render::plain;
use parlor_os::private;
use parlor_os::process::host_name;
use parlor_runtime::ids::random_id;
use parlor_server::config::Config;
use parlor_server::process::lifecycle::Lifecycle;
use parlor_server::process::wiring::bind;
use quick_xml::escape::escape;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Instant;
use uuid::Uuid;

const PORT: u16 = 8100;
const STUDENTS_MAX: usize = 500;
const REPORT_BYTES_MAX: usize = 4096;
const STYLE: &str = ":root{color-scheme:light dark;font:1.1rem/1.5 system-ui,sans-serif}body{margin:2rem}\
    table{border-collapse:collapse}th,td{padding:.3rem .7rem;border-bottom:1px solid #8886;text-align:center}\
    tr>:nth-child(-n+2){text-align:left}";

/// The state that survives a restart, so that nobody has to join again.
#[derive(Default, Serialize, Deserialize)]
struct ClassRoll {
    /// The part of the address that only the class knows.
    code: String,
    students: BTreeMap<Uuid, Student>,
}

#[derive(Default, Serialize, Deserialize)]
struct Student {
    name: String,
    lessons: BTreeMap<u32, LessonStanding>,
    latest: Option<LessonStanding>,
    /// When a report last contained something new.
    #[serde(skip)]
    since: Option<Instant>,
}

struct ClassBoard {
    servers: ClassServers,
    file: PathBuf,
    roll: Mutex<ClassRoll>,
}

/// Serves the board until stopped.
pub(super) async fn serve(
    config: &Config,
    home: &Path,
    kafka: Option<String>,
) -> anyhow::Result<()> {
    let settings = &config.settings;
    let servers = ClassServers {
        rabbitmq: url_with_scheme(&settings.bus, "amqp"),
        kafka: kafka.or_else(|| url_with_scheme(&settings.bus, "kafka")),
        postgres: url_with_scheme(&settings.store, "postgres"),
    };

    private::create_dir(home)?;
    let file = home.join("board.json");
    let roll = load_or_create(&file);
    save(&file, &roll)?;
    let path = format!("/{}", roll.code);

    let listen = if config.is_set("listen") {
        settings.listen
    } else {
        SocketAddr::from((Ipv4Addr::UNSPECIFIED, PORT))
    };
    let listener = bind(listen).await?;
    let address = url_for_students(listener.local_addr()?, &path);

    let lifecycle = Lifecycle::new()?;
    say(&format!(
        "The board: {address}\nStudents type, with this machine's name or address as they reach it:\n"
    ))?;
    say(&format!(
        "parlor lesson join {address} --name NAME\n\nFor a new class, delete {}",
        file.display()
    ))?;

    let board = Arc::new(ClassBoard {
        servers,
        file,
        roll: Mutex::new(roll),
    });
    let routes = Router::new()
        .route(&path, get(show_board).post(receive_report))
        .layer(DefaultBodyLimit::max(REPORT_BYTES_MAX))
        .with_state(board);

    let shutdown = lifecycle.shutdown.clone();
    lifecycle.vital("board", parlor_gateway::serve(listener, routes, shutdown));
    lifecycle.until_stopped().await;
    lifecycle.ended().map(drop)
}

/// The board's URL. If it listens on all interfaces, the URL has this machine's name.
fn url_for_students(bound_address: SocketAddr, path: &str) -> String {
    if bound_address.ip().is_unspecified() {
        format!("http://{}:{}{path}", host_name(), bound_address.port())
    } else {
        format!("http://{bound_address}{path}")
    }
}

fn url_with_scheme(url: &str, scheme: &str) -> Option<String> {
    url.starts_with(scheme).then(|| url.to_owned())
}

/// Reads the saved class, or starts a new one with a random code.
fn load_or_create(file: &Path) -> ClassRoll {
    let saved = std::fs::read(file)
        .ok()
        .and_then(|bytes| serde_json::from_slice(&bytes).ok());
    // The code is 40 random bits, as ten hexadecimal digits.
    let code = format!("{:010x}", random_id().as_u64_pair().0 >> 24);
    saved.unwrap_or(ClassRoll {
        code,
        students: BTreeMap::new(),
    })
}

fn save(file: &Path, roll: &ClassRoll) -> anyhow::Result<()> {
    let temp_path = file.with_extension("part");
    std::fs::write(&temp_path, serde_json::to_vec(roll)?)?;
    Ok(std::fs::rename(temp_path, file)?)
}

/// Records a student's report, and answers with the class's servers.
async fn receive_report(
    State(board): State<Arc<ClassBoard>>,
    Json(report): Json<StudentReport>,
) -> Result<Json<ClassServers>, StatusCode> {
    let mut roll = board.roll.lock();
    let is_full =
        roll.students.len() >= STUDENTS_MAX && !roll.students.contains_key(&report.student);
    let names_unknown_lesson = report
        .at
        .is_some_and(|standing| course::numbered(standing.lesson).is_none());
    if is_full || names_unknown_lesson {
        return Err(StatusCode::UNPROCESSABLE_ENTITY);
    }

    let student = roll.students.entry(report.student).or_default();
    // A report without a standing comes from a student who is joining.
    let is_news = report.at.is_none() || report.at != student.latest;
    if is_news {
        student.name = plain(&report.name).chars().take(NAME_CHARS_MAX).collect();
        student
            .lessons
            .extend(report.at.map(|standing| (standing.lesson, standing)));
        student.latest = report.at.or(student.latest);
        student.since = Some(Instant::now());
        let line = format!("{:<20} {}", student.name, whereabouts(student));
        if let Err(error) = save(&board.file, &roll).and_then(|()| say(&line)) {
            tracing::warn!(%error, "the board can't save or print a report");
        }
    }
    Ok(Json(board.servers.clone()))
}

/// Describes a student's progress in words.
fn whereabouts(student: &Student) -> String {
    let lesson = student
        .latest
        .and_then(|standing| course::numbered(standing.lesson));
    let Some((standing, lesson)) = student.latest.zip(lesson) else {
        return "has joined".to_owned();
    };
    let state = match lesson.goals.get(standing.reached) {
        Some(goal) => format!("not yet: {}", goal.what),
        None if standing.is_understood => "understood".to_owned(),
        None => "at the question".to_owned(),
    };
    let presence = if standing.is_open { "in" } else { "has left" };
    format!("{presence} lesson {}, {state}", standing.lesson)
}

async fn show_board(State(board): State<Arc<ClassBoard>>) -> impl IntoResponse {
    let roll = board.roll.lock();
    let mut students: Vec<_> = roll.students.values().collect();
    students.sort_by_cached_key(|student| student.name.to_lowercase());
    let lesson_headers = course::all().iter().map(|lesson| {
        let title = escape(lesson.title());
        format!("<th scope=col title=\"{title}\">{}", lesson.number)
    });

    let page = format!(
        "<!doctype html><html lang=en><meta charset=utf-8><meta name=viewport content='width=device-width'>\
         <meta http-equiv=refresh content=5><title>Who is where</title><style>{STYLE}</style><main><h1>Who is where</h1>\
         <p>{} in the class. 1/3: goals reached. ✓: done. ★: done and understood.\
         <table><tr><th scope=col>Name<th scope=col>Now{}{}</table></main>",
        students.len(),
        lesson_headers.collect::<String>(),
        students
            .iter()
            .copied()
            .map(student_row)
            .collect::<String>(),
    );
    let policy = "default-src 'none'; style-src 'unsafe-inline'";
    ([(header::CONTENT_SECURITY_POLICY, policy)], Html(page))
}

/// A student's row of the table: their name, where they are and for how long, and a cell for each lesson.
fn student_row(student: &Student) -> String {
    let minutes = student
        .since
        .map_or(0, |since| since.elapsed().as_secs() / 60);
    let is_in_lesson = student.latest.is_some_and(|standing| standing.is_open);
    let since = if is_in_lesson && minutes > 0 {
        format!(" (for {minutes} min)")
    } else {
        String::new()
    };

    let cells = course::all()
        .iter()
        .map(|lesson| match student.lessons.get(&lesson.number) {
            None => "<td>".to_owned(),
            Some(standing) if standing.reached < lesson.goals.len() => {
                format!("<td>{}/{}", standing.reached, lesson.goals.len())
            }
            Some(standing) => format!("<td>{}", if standing.is_understood { '★' } else { '✓' }),
        });
    format!(
        "<tr><th scope=row>{}<td>{}{since}{}",
        escape(&student.name),
        escape(whereabouts(student)),
        cells.collect::<String>()
    )
}
