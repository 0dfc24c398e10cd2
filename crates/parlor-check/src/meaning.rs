//! Checks what a schema can't: that names refer to something, and formats that need code. Builds the world.

use super::cast::{self, CheckedCast};
use super::context::CheckContext;
use super::findings::Diagnosis;
use super::places::Places;
use super::{answers, crisis, dialects, faces, places, plot, routes};
use chrono::NaiveDate;
use parlor_model::conversations::pace::{InvalidPace, Pace};
use parlor_model::conversations::topic::Topic;
use parlor_model::files::json_schema::escape;
use parlor_model::retention::{InvalidRetention, Retention};
use parlor_model::steps::injected_fault::{FaultTable, InjectedFault};
use parlor_model::text::name::Slug;
use parlor_model::text::spelling::{shorten, suggest};
use parlor_world::file::{ScheduleTable, WorldFile};
use parlor_world::schedule::ScheduleError;
use parlor_world::{
    Access, CastIndex, DialectSpec, OwnedCast, Routing, Schedule, TriggerStart, Visiting, World,
    WorldEdition,
};
use serde_json::Value;
use std::collections::BTreeMap;
use std::sync::Arc;
use uuid::Uuid;

impl CheckContext<'_> {
    /// Checks everything and builds the world; `None` if a part without a default is missing (the findings say
    /// which).
    pub(super) fn build_world(&self, file: WorldFile) -> Option<World> {
        let name = self.parse_name(&file.world.name);
        let uid = self.parse_uid(file.world.uid.as_deref(), "/world/uid");
        let pace = self.parse_pace(file.world.pace.as_deref());
        let retention = self.parse_retention(file.world.retention.as_deref());
        let dialects = dialects::check(self, &file.dialects);
        if let Some(name) = &file.world.dialect {
            self.check_dialect_exists(name, "/world/dialect", "'dialect'");
        }
        let mut cast = cast::check(self, &file.characters, file.world.dialect.as_deref());

        self.check_somebody_to_talk_with(&file);

        let places = places::check(self, &file.places, &dialects);
        places::assign(self, &file, &places, &mut cast);

        let routing = self.checked_routing(&file, name.as_ref(), &cast, &places);

        self.check_mechanic_references(&file.mechanics, &dialects, &cast);
        let access = self.access(&file);
        self.check_personal_data(&file.mechanics, access);
        let schedule = self.parse_schedule(file.schedule.as_ref(), file.trigger.start);
        let faults = self.parse_faults(&file.faults);
        let topics = self.parse_topics(&file.topics);
        self.check_model(file.llm.model.as_deref(), "/llm/model");
        let crisis_phrases = crisis::check(self, &file);
        let answers = answers::check(self, &file, &cast);
        let plot = plot::check(self, &file, &cast, &places.list, &crisis_phrases);
        let faces = file.world.faces.as_deref();
        let faces = faces::find(self, faces, &mut cast.characters);

        // A missing name or routing ends the check only here, so that all other problems are reported too.
        let name = name?;
        let world = World {
            title: file.world.title.unwrap_or_else(|| name.to_string()),
            name,
            uid,
            about: file.world.about,
            background: file.world.background,
            seed: file.world.seed,
            access,
            visiting: Visiting {
                stage: file.world.stage,
                admits_guests: file.world.guests,
                faces: Arc::new(faces),
                answers: Arc::new(answers),
            },
            pace,
            retention: retention.unwrap_or_default(),
            trigger: file.trigger,
            schedule,
            faults,
            routing: routing?,
            memory: file.memory,
            mechanics: file.mechanics,
            dialects,
            dialect: file.world.dialect,
            llm: file.llm,
            crisis: file.crisis.help.then(|| crisis_phrases.clone()),
            crisis_phrases,
            danger_check: file.crisis.ask_model,
            cast: cast.characters.into_iter().map(Arc::new).collect(),
            places: places.list.into_iter().map(Arc::new).collect(),
            topics,
            plot: Arc::new(plot),
            owned: OwnedCast::default(),
            edition: WorldEdition::default(),
            index: CastIndex::default(),
            setting: Arc::default(),
        };
        let world = world.indexed();
        self.check_mechanic_settings(&world);
        Some(world)
    }

    /// Reports a world whose only character can't be talked to by people either.
    fn check_somebody_to_talk_with(&self, file: &WorldFile) {
        let has_people = file.routing.answers.is_some() || file.mechanics.contains_key("rooms");
        if file.characters.len() == 1 && !has_people {
            let message = "there is only 1 [[characters]], who has nobody to talk with";
            let help =
                "add another character, or add [mechanics.rooms] to let people talk with this one";
            self.report_with_help("/characters", message, help);
        }
    }

    /// Checks `[routing]`, the inboxes of the places and the trigger's aliases. `None` if the routing is unusable, or
    /// the world has no valid `name`.
    fn checked_routing(
        &self,
        file: &WorldFile,
        name: Option<&Slug>,
        cast: &CheckedCast,
        places: &Places,
    ) -> Option<Routing> {
        let has_bots = file.mechanics.contains_key("bots");
        let routing = routes::routing(self, &file.routing, has_bots, name, cast);
        if let (Some(routing), Some(name)) = (&routing, name) {
            routes::check_place_inboxes(self, routing, name, &places.list);
        }
        routes::check_aliases(self, &file.trigger.aliases);
        routing
    }

    /// Lets each mechanic check its settings against the world, unless an earlier problem has left the world
    /// incomplete.
    fn check_mechanic_settings(&self, world: &World) {
        if !self.findings.borrow().is_empty() {
            return;
        }
        for entry in &self.vocabulary.mechanics {
            for problem in (entry.problems)(world) {
                let at = format!("/mechanics/{}{}", escape(entry.name), problem.pointer);
                self.report_with_help(&at, problem.message, &problem.help);
            }
        }
    }

    fn parse_name(&self, name: &str) -> Option<Slug> {
        // The schema has already reported an empty name.
        if name.is_empty() {
            return None;
        }
        cast::valid_slug(self, name, "/world/name")
    }

    fn parse_pace(&self, pace: Option<&str>) -> Option<Pace> {
        pace?
            .parse()
            .map_err(|invalid: InvalidPace| self.report("/world/pace", invalid.to_string()))
            .ok()
    }

    pub(super) fn parse_uid(&self, text: Option<&str>, at: &str) -> Option<Uuid> {
        let Ok(uid) = text?.parse() else {
            let help = "write 32 hexadecimal digits, as in 5b0c7f0e-3d0a-4c57-9d55-0a6f4f0c2e11: its earlier ones, or any others to make it a new one";
            self.report_with_help(at, "'uid' is not a UUID", help);
            return None;
        };
        Some(uid)
    }

    fn parse_retention(&self, text: Option<&str>) -> Option<Retention> {
        text?
            .parse()
            .map_err(|invalid: InvalidRetention| {
                self.report("/world/retention", invalid.to_string())
            })
            .ok()
    }

    /// Checks that the dialects and the characters that the mechanics' settings name exist.
    fn check_mechanic_references(
        &self,
        mechanics: &BTreeMap<String, Value>,
        dialects: &BTreeMap<String, DialectSpec>,
        cast: &CheckedCast,
    ) {
        for (name, settings) in mechanics {
            let mut entries = self.vocabulary.mechanics.iter();
            let Some(entry) = entries.find(|entry| entry.name == name) else {
                continue;
            };

            for (key, dialect, needs) in (entry.dialects)(settings) {
                places::check_dialect(
                    self,
                    dialects,
                    &dialect,
                    needs,
                    &pointer_to_setting(name, key),
                );
            }
            for (key, slug) in (entry.characters)(settings) {
                if cast.is_complete && !cast.has(&slug) {
                    self.report_lazily(&pointer_to_setting(name, key), || {
                        unknown_character(name, key, &slug, cast)
                    });
                }
            }
        }
    }

    /// Decides who may enter. Anybody who may enter an open world can start conversations in it, so a world with
    /// `players_only_play` always needs a session.
    fn access(&self, file: &WorldFile) -> Access {
        if !file.world.players_only_play {
            return file.world.access;
        }
        if self.is_access_written && file.world.access == Access::Open {
            let message = "in an open world anybody can start conversations, so its players would not only play";
            self.report_with_help(
                "/world/access",
                message,
                "leave out 'access', or set it to \"session\"",
            );
        }
        Access::Session
    }

    /// Mechanics that create personal data must not be used in a world that is open to everybody.
    fn check_personal_data(&self, mechanics: &BTreeMap<String, Value>, access: Access) {
        let personal_mechanic = self
            .vocabulary
            .mechanics
            .iter()
            .find(|entry| entry.needs_sessions && mechanics.contains_key(entry.name));
        let Some(entry) = personal_mechanic.filter(|_| access == Access::Open) else {
            return;
        };
        let name = entry.name;
        let message = format!(
            "[mechanics.{name}] creates personal data, but this world is open to everybody"
        );
        let help = "set access = \"session\" in [world]";
        self.report_with_help(&format!("/mechanics/{name}"), message, help);
    }

    fn parse_topics(&self, topics: &[Value]) -> Vec<Topic> {
        let mut checked = Vec::with_capacity(topics.len());
        for (index, topic) in topics.iter().enumerate() {
            let Ok(topic) = serde_json::from_value::<Topic>(topic.clone()) else {
                // This happens only if the topic's text is missing, which the schema has reported.
                continue;
            };
            if topic.text.trim().is_empty() {
                self.report(&format!("/topics/{index}/text"), "'text' is empty");
            }
            if let Some(until) = topic.until.as_deref()
                && NaiveDate::parse_from_str(until, "%Y-%m-%d").is_err()
            {
                let at = &format!("/topics/{index}/until");
                let message = format!("'until' is '{}', which is not a date", shorten(until));
                self.report_with_help(at, message, "write year-month-day: 2026-12-31");
            }
            checked.push(topic);
        }
        checked
    }

    fn parse_faults(&self, tables: &[FaultTable]) -> Vec<InjectedFault> {
        let mut faults = Vec::new();
        for (index, table) in tables.iter().enumerate() {
            match table.checked() {
                Ok(fault) => faults.push(fault),
                Err(problem) => {
                    self.report(
                        &format!("/faults/{index}/{}", problem.key),
                        problem.to_string(),
                    );
                }
            }
        }
        faults
    }

    /// Checks `[schedule]`, which a world that starts by cron must have. `None` if it is absent or invalid.
    fn parse_schedule(
        &self,
        schedule: Option<&ScheduleTable>,
        start: TriggerStart,
    ) -> Option<Schedule> {
        let Some(schedule) = schedule else {
            if start == TriggerStart::Cron {
                let message = "start = \"cron\" needs times, but there is no [schedule]";
                let help = "add [schedule] and below it cron = [\"0 6 * * *\"]";
                self.report_with_help("/trigger/start", message, help);
            }
            return None;
        };

        let times = schedule.cron.iter().enumerate();
        for (index, time) in times.filter(|(_, time)| !Schedule::is_valid_cron(time)) {
            let message = format!("'{}' is not a valid cron time", shorten(time));
            let help = "write minute, hour, day of month, month, day of week: 0 6 * * *";
            self.report_with_help(&format!("/schedule/cron/{index}"), message, help);
        }

        match Schedule::new(&schedule.cron, &schedule.zone, schedule.batch) {
            Err(ScheduleError::Zone) => {
                let message = format!("'{}' is not a time zone", shorten(&schedule.zone));
                let help = "write a name such as \"UTC\" or \"Europe/Berlin\"";
                self.report_with_help("/schedule/zone", message, help);
                None
            }
            // Invalid cron times have been reported above.
            other => other.ok(),
        }
    }
}

/// The JSON pointer to a mechanic's setting, whose `key` may be dotted.
fn pointer_to_setting(mechanic: &str, key: &str) -> String {
    let path: String = key
        .split('.')
        .map(|part| format!("/{}", escape(part)))
        .collect();
    format!("/mechanics/{}{path}", escape(mechanic))
}

fn unknown_character(mechanic: &str, key: &str, slug: &str, cast: &CheckedCast) -> Diagnosis {
    let message = format!(
        "[mechanics.{mechanic}] {key} names '{}', who is not in the cast",
        shorten(slug)
    );
    (message, suggest(slug, "the cast", cast.slugs())).into()
}
