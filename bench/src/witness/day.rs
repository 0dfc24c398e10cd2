//! The script of a day. People tell characters where things are hidden, aloud or in a whisper,
//! while characters come and go. Characters also tell each other. In the evening, the characters
//! are asked about the facts.

use super::prompt::SeenPrompt;
use super::wording::{
    CAST, FACTS, NAMES, PEOPLE, QUESTION, TABLES, fact_asked_in, facts_in, person_name, statement,
    subject,
};
use crate::logging_model::reply;
use crate::people::{Person, Socket};
use anyhow::Context;
use parlor_model::{Dice, Roll};
use serde_json::{Value, json};
use std::net::SocketAddr;
use uuid::Uuid;

/// How many of every hundred facts are told at a table, half in each of its two rooms. The rest are told among
/// characters.
const AT_TABLE: usize = 80;
/// Lines of small talk after each fact.
const SMALL_TALK: usize = 3;
/// The size of a shared history: about the 4,096 tokens that Parlor's prompts may have.
const SHARED_CHARS: usize = 16_000;

pub(super) struct Fact {
    /// Indexes into the cast.
    pub(super) witnesses: Vec<usize>,
    /// The table at which a person told it, or `None` if one character told another.
    pub(super) table: Option<usize>,
    /// Which person at the table asks about it.
    person: usize,
}

pub(super) struct Day {
    pub(super) facts: Vec<Fact>,
    /// The prompt that a program with one history per table would have sent.
    pub(super) shared_prompts: Vec<SeenPrompt>,
}

impl Day {
    pub(super) async fn play(gateway: SocketAddr) -> anyhow::Result<Self> {
        let mut tables = Vec::new();
        for number in 0..TABLES {
            tables.push(PlayedTable::new(gateway, number).await?);
        }
        let played =
            futures::future::try_join_all(tables.into_iter().map(PlayedTable::play)).await?;
        let (facts, prompts): (Vec<_>, Vec<_>) = played.into_iter().unzip();
        Ok(Self {
            facts: facts.into_iter().flatten().collect(),
            shared_prompts: prompts.concat(),
        })
    }
}

/// A table of people, and the hundred facts that are planted there.
struct PlayedTable {
    number: usize,
    people: Vec<Person>,
    sockets: Vec<Socket>,
    away: Vec<usize>,
    roll: Roll,
    history: Vec<String>,
    shared_prompts: Vec<SeenPrompt>,
}

impl PlayedTable {
    async fn new(gateway: SocketAddr, number: usize) -> anyhow::Result<Self> {
        let mut people = Vec::new();
        for n in 0..PEOPLE {
            people.push(
                Person::sign_up(
                    gateway,
                    &format!("person{number}x{n}"),
                    &person_name(number, n),
                )
                .await?,
            );
        }
        let roll = Dice::new(u64::try_from(number)?, Uuid::nil()).roll("day");
        Ok(Self {
            number,
            people,
            sockets: Vec::new(),
            away: Vec::new(),
            roll,
            history: Vec::new(),
            shared_prompts: Vec::new(),
        })
    }

    async fn play(mut self) -> anyhow::Result<(Vec<Fact>, Vec<SeenPrompt>)> {
        let first = self.number * FACTS / TABLES;
        let mut facts = Vec::new();
        for n in 0..FACTS / TABLES {
            facts.push(match n.checked_sub(FACTS / TABLES - AT_TABLE) {
                None => self.among_characters(first + n).await?,
                Some(told) => {
                    if told % (AT_TABLE / 2) == 0 {
                        self.go_to_a_new_room().await?;
                    }
                    self.at_table(first + n).await?
                }
            });
        }

        self.send_away(Vec::new()).await?;
        // Ask in a different order from the one in which the facts were told.
        for n in (0..facts.len()).map(|n| n * 37 % facts.len()) {
            let fact = &facts[n];
            let others: Vec<_> = (0..CAST)
                .filter(|me| !fact.witnesses.contains(me))
                .collect();
            let asked = [self.roll.pick(&fact.witnesses), self.roll.pick(&others)];
            for me in asked.into_iter().flatten() {
                let question = format!("{QUESTION}{}?", subject(first + n));
                self.say(fact.person, *me, "whisper", &question).await?;
            }
        }
        Ok((facts, self.shared_prompts))
    }

    async fn among_characters(&mut self, fact: usize) -> anyhow::Result<Fact> {
        let from = self.roll.below(CAST);
        let to = (from + 1 + self.roll.below(CAST - 1)) % CAST;
        let request = json!({ "from": NAMES[from].to_lowercase(), "to": NAMES[to].to_lowercase(), "message": statement(fact) });
        self.people[0]
            .post("/api/worlds/witness/conversations", request)
            .await?;
        self.history
            .push(format!("{}: {}", NAMES[from], statement(fact)));
        Ok(Fact {
            witnesses: vec![from, to],
            table: None,
            person: 0,
        })
    }

    async fn at_table(&mut self, fact: usize) -> anyhow::Result<Fact> {
        let away = (0..CAST)
            .filter(|me| *me != fact % CAST && self.roll.chance(0.4))
            .collect();
        self.send_away(away).await?;
        let present: Vec<_> = (0..CAST).filter(|me| !self.away.contains(me)).collect();
        let person = self.roll.below(PEOPLE);
        let is_whispered = self.roll.chance(0.3);
        let to = *self.roll.pick(&present).context("somebody is there")?;

        self.say(
            person,
            to,
            if is_whispered { "whisper" } else { "to" },
            &statement(fact),
        )
        .await?;

        for _ in 0..SMALL_TALK {
            // Small talk uses the words of facts, but in other combinations.
            let one = subject(self.roll.below(FACTS));
            let other = subject(self.roll.below(FACTS));
            let kind = one.split(' ').next().unwrap_or_default();
            let thing = other.split(' ').nth(1).unwrap_or_default();
            let line = match self.roll.below(4) {
                0 => format!(
                    "I saw something {kind} at the market this morning, and thought of you."
                ),
                1 => format!("Would anybody lend me a {thing} until Thursday?"),
                2 => format!(
                    "It has been raining for {} minutes now, and my tea is cold.",
                    self.roll.below(500)
                ),
                _ => format!(
                    "The bus was {} minutes late again, can you believe it?",
                    self.roll.below(500)
                ),
            };
            let person = self.roll.below(PEOPLE);
            let to = *self.roll.pick(&present).context("somebody is there")?;
            self.say(person, to, "to", &line).await?;
        }

        Ok(Fact {
            witnesses: if is_whispered { vec![to] } else { present },
            table: Some(self.number),
            person,
        })
    }

    async fn go_to_a_new_room(&mut self) -> anyhow::Result<()> {
        let room = self.people[0]
            .post("/me/rooms", json!({ "characters": NAMES }))
            .await?;
        let sitting = self.people.iter().map(|person| person.sit_down(&room));
        (self.sockets, self.away) = (futures::future::try_join_all(sitting).await?, Vec::new());
        Ok(())
    }

    /// Sends these characters away and brings the others to the table.
    async fn send_away(&mut self, away: Vec<usize>) -> anyhow::Result<()> {
        for me in (0..CAST).filter(|me| away.contains(me) != self.away.contains(me)) {
            let frame = json!({ "type": if away.contains(&me) { "leave" } else { "return" }, "who": NAMES[me] });
            self.sockets[0].send(frame.to_string()).await?;
            let is_done = |frame: &Value| {
                frame["type"] == "presence"
                    && frame["members"][me]["present"] == !away.contains(&me)
            };
            while !is_done(&serde_json::from_str(&self.sockets[0].next().await?)?) {}
        }
        self.away = away;
        Ok(())
    }

    /// Says a line to a character, with `how` being "to" or "whisper", and waits until everybody
    /// who can hear the answer has received it.
    async fn say(&mut self, person: usize, me: usize, how: &str, line: &str) -> anyhow::Result<()> {
        self.sockets[person]
            .send(json!({ "content": line, how: [NAMES[me]] }).to_string())
            .await?;
        for (n, socket) in self.sockets.iter_mut().enumerate() {
            if n == person || how == "to" {
                socket.until("ai_response").await?;
            }
        }

        self.history
            .push(format!("{}: {line}", person_name(self.number, person)));
        let mut chars = 0;
        let latest = self.history.iter().rev().take_while(|line| {
            chars += line.len();
            chars <= SHARED_CHARS
        });
        let facts = latest.flat_map(|line| facts_in(line)).collect();
        self.shared_prompts.push(SeenPrompt {
            speaker: Some(me),
            table: Some(self.number),
            facts,
            asked: fact_asked_in(line),
        });
        self.history
            .push(format!("{}: {}", NAMES[me], reply(self.history.len())));
        Ok(())
    }
}
