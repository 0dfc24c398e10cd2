//! Storylines: scenes that lead to others over several moves.
//!
//! A storyline's characters are exactly the travellers of its group, in the order of its roles, and the rest of its
//! state travels in their move ([`StorylineProgress`]). They arrive and leave in one commit, so nobody can take one of
//! them away in between, and each part is told exactly once.

use super::casting::{SceneNames, cast_roles, in_random_order, sentence_of};
use super::deck::{DeckInHand, first_of_storyline};
use super::{Departure, Stop, choose, incident_of};
use crate::settings::travel::{PartTable, StorylineTable, Travel, can_play, happens_at};
use parlor_model::Incident;
use parlor_model::conversations::travel::StorylineProgress;
use parlor_model::process::dice::Roll;
use parlor_world::{Character, Place};
use std::cmp::Ordering;
use std::sync::Arc;

/// After this many moves in a row that reach no place for the next part, a storyline is given up.
const DETOURS_MAX: u32 = 4;
/// What is left of a storyline's chance while its group remembers having told it.
const RERUN_CHANCE: f64 = 0.25;

/// A storyline under way, at one arrival.
struct OpenStoryline<'a> {
    stop: &'a Stop<'a>,
    travel: &'a Travel,
    table: &'a StorylineTable,
    /// The card of its first line.
    first_card: usize,
    cast: Vec<&'a Arc<Character>>,
    progress: StorylineProgress,
    deck: DeckInHand,
    roll: Roll,
}

impl Stop<'_> {
    /// The next move of the storyline that the arriving group is in, or else the first of one that begins here.
    pub fn storyline(&self, travel: &Travel) -> Option<(Departure, Incident)> {
        self.continue_storyline(travel)
            .or_else(|| self.begin_storyline(travel))
    }

    /// Begins a storyline with characters who are here, if the dice say so. They then leave instead of those whom
    /// the rules chose. None begins while a group is passing through, or directly after another has ended.
    fn begin_storyline(&self, travel: &Travel) -> Option<(Departure, Incident)> {
        let arrival = self.arrival;
        let is_busy = arrival.bound_for.is_some() || arrival.incident.storyline.is_some();
        if travel.storylines.is_empty() || is_busy {
            return None;
        }
        let mut roll = self.dice.roll("storyline");
        let deck = DeckInHand::of(travel, arrival);

        // A storyline belongs to one group, so that it is not under way twice at once.
        let drawn = travel
            .storylines
            .iter()
            .enumerate()
            .filter(|(index, table)| deck.owns(*index) && roll.chance(table.chance))
            .collect();
        in_random_order(drawn, &mut roll)
            .find_map(|(index, _)| OpenStoryline::begin(self, travel, index)?.tell_part())
    }

    /// Continues the storyline that the arriving group is in. `None` if there is none, or it can't go on.
    pub fn continue_storyline(&self, travel: &Travel) -> Option<(Departure, Incident)> {
        let story = OpenStoryline::resume(self, travel)?;
        let next_part = story.progress.part + 1;
        let can_happen_here = story.lines_at(next_part, self.place).next().is_some();
        if can_happen_here {
            story.tell_part()
        } else {
            story.make_detour()
        }
    }
}

impl<'a> OpenStoryline<'a> {
    /// Sets up the storyline at `index` before its first part. Returns `None` unless it has an unused opening for this
    /// place, the group has enough moves left for all its parts, and those who are here can fill its roles.
    fn begin(stop: &'a Stop<'a>, travel: &'a Travel, index: usize) -> Option<Self> {
        let table = travel.storylines.get(index)?;
        let progress = StorylineProgress {
            storyline: table.title.clone(),
            parts: table.parts(),
            ..StorylineProgress::default()
        };
        let mut storyline = Self::new(stop, travel, index, Vec::new(), progress)?;
        let has_time = stop.arrival.left.is_none_or(|left| left >= table.parts());
        if !has_time || !storyline.has_unused_line(1, stop.place) {
            return None;
        }

        // A storyline of which some opening has been told before is begun again only now and then.
        let is_rerun = storyline
            .lines_at(1, stop.place)
            .any(|(card, ..)| !storyline.deck.is_unused(card));
        if is_rerun && !storyline.roll.chance(RERUN_CHANCE) {
            return None;
        }

        // Those who want to go home are not cast.
        let rested = stop
            .people()
            .into_iter()
            .filter(|(occupant, who)| !choose::wants_home(stop, travel, occupant, who))
            .map(|(_, who)| who)
            .collect();
        let rested: Vec<_> = in_random_order(rested, &mut storyline.roll).collect();
        storyline.cast = cast_roles(&table.who, &rested, &|cast| has_valid_sides(table, cast))?;
        storyline.draw_thing();
        Some(storyline)
    }

    /// Picks up the storyline that the arriving travellers are in. Returns `None` if there is none, or if the world has
    /// changed so that it no longer fits.
    fn resume(stop: &'a Stop<'a>, travel: &'a Travel) -> Option<Self> {
        let progress = stop.arrival.incident.storyline.as_ref()?;
        let (index, table) = travel
            .storylines
            .iter()
            .enumerate()
            .find(|(_, table)| table.title == progress.storyline)?;

        let people = stop.people();
        let cast: Vec<_> = stop
            .arrival
            .characters
            .iter()
            .map(|traveller| {
                people
                    .iter()
                    .find(|(occupant, _)| occupant.slug == traveller.slug)
                    .map(|(_, who)| *who)
            })
            .collect::<Option<_>>()?;

        let mut roles = cast.iter().zip(table.who.values());
        let mut things = table.things.iter();
        let still_fits = progress.part < progress.parts
            && progress.parts == table.parts()
            && cast.len() == table.who.len()
            && roles.all(|(who, words)| can_play(who, words))
            && has_valid_sides(table, &cast)
            && (table.things.is_empty()
                || things.any(|thing| Some(thing) == progress.thing.as_ref()));
        if !still_fits {
            return None;
        }
        Self::new(stop, travel, index, cast, progress.clone())
    }

    fn new(
        stop: &'a Stop<'a>,
        travel: &'a Travel,
        index: usize,
        cast: Vec<&'a Arc<Character>>,
        progress: StorylineProgress,
    ) -> Option<Self> {
        let table = travel.storylines.get(index)?;
        Some(Self {
            stop,
            travel,
            table,
            first_card: first_of_storyline(travel, index) + table.things.len(),
            cast,
            progress,
            deck: DeckInHand::of(travel, stop.arrival),
            roll: stop.dice.roll("part"),
        })
    }

    /// Draws the storyline's `{thing}`, preferably an unused one. The things' cards come just before those of the
    /// lines.
    fn draw_thing(&mut self) {
        let things = (self.first_card - self.table.things.len()..).zip(&self.table.things);
        let things = in_random_order(things.collect(), &mut self.roll);
        if let Some((card, thing)) = things.min_by_key(|(card, _)| !self.deck.is_unused(*card)) {
            self.deck.mark_used(card);
            self.progress.thing = Some(thing.clone());
        }
    }

    /// The lines of a part that can be told at a place, each with its card and its table.
    fn lines_at(
        &self,
        part: u32,
        place: &'a Place,
    ) -> impl Iterator<Item = (usize, &'a PartTable, &'a String)> + use<'a> {
        let numbered = self
            .table
            .scenes
            .iter()
            .scan(self.first_card, |next_card, scene| {
                let first_card = *next_card;
                *next_card += scene.lines.len();
                Some((first_card, scene))
            });
        numbered
            .filter(move |(_, scene)| scene.part == part && happens_at(&scene.at, place))
            .flat_map(|(first_card, scene)| {
                (first_card..)
                    .zip(&scene.lines)
                    .map(move |(card, line)| (card, scene, line))
            })
    }

    fn has_unused_line(&self, part: u32, place: &'a Place) -> bool {
        self.lines_at(part, place)
            .any(|(card, ..)| self.deck.is_unused(card))
    }

    /// Tells the next part here, and sends the characters on. Returns `None` if they can't go on, or no line fits.
    fn tell_part(mut self) -> Option<(Departure, Incident)> {
        self.progress.part += 1;
        self.progress.detours = 0;
        let departure = self.departure()?;

        let lines = self.lines_at(self.progress.part, self.stop.place).collect();
        let mut lines: Vec<_> = in_random_order(lines, &mut self.roll).collect();
        // Unused lines are tried first. The first whose placeholders can all be filled is told. A card is the number by
        // which the deck remembers a line.
        lines.sort_by_key(|(card, ..)| !self.deck.is_unused(*card));
        // The dice choose which of the two sides gets the scene's points.
        let scorer = self.roll.below(2);

        let (card, points, text, title) = lines.into_iter().find_map(|(card, scene, line)| {
            let mut points = self.progress.points;
            points[scorer] = points[scorer].saturating_add(scene.points);
            let names = StorylineNames {
                scene: SceneNames {
                    roles: &self.table.who,
                    cast: &self.cast,
                    here: self.stop.place,
                    to: &departure.to,
                },
                table: self.table,
                thing: self.progress.thing.as_ref(),
                points,
                scorer,
            };
            let text = sentence_of(line, |name| names.value_of(name))?;
            let title = sentence_of(&self.table.title, |name| names.value_of(name))?;
            Some((card, points, text, title))
        })?;

        self.deck.mark_used(card);
        let incident = Incident {
            storyline: Some(StorylineProgress {
                title,
                points,
                ..self.progress
            }),
            deck: self.deck.into_carried(),
            ..incident_of(self.stop.place, &departure, Some(text))
        };
        Some((departure, incident))
    }

    /// Sends the characters on from a place where the next part can't happen. The scene is an ordinary one.
    fn make_detour(mut self) -> Option<(Departure, Incident)> {
        if self.progress.detours >= DETOURS_MAX {
            return None;
        }
        self.progress.detours += 1;

        let departure = self.departure()?;
        let written = self.stop.written_incident(self.travel, &departure);
        let incident = Incident {
            storyline: Some(self.progress),
            ..written.unwrap_or_else(|| incident_of(self.stop.place, &departure, None))
        };
        Some((departure, incident))
    }

    /// Where the characters go: to a place for the next part if they can, preferably one with an unused line, and
    /// then a near one. After the last part, they go to the home of the first. `None` if no place has space for them all.
    fn departure(&mut self) -> Option<Departure> {
        let stop = self.stop;
        let ways = stop
            .world
            .places
            .iter()
            .filter(|aim| aim.slug != stop.place.slug && stop.has_space(aim))
            .filter_map(|aim| Some((aim, stop.way_to(aim)?)))
            .filter(|(_, to)| stop.group_max(self.travel, to) >= self.cast.len());
        let ways: Vec<_> = in_random_order(ways.collect(), &mut self.roll).collect();

        let next_part = self.progress.part + 1;
        let is_over = next_part > self.progress.parts;
        let home = self.cast.first().and_then(|who| stop.world.home_of(who));
        let (aim, to) = ways.into_iter().max_by_key(|(aim, to)| {
            let is_wanted = if is_over {
                home.is_some_and(|home| home.slug == aim.slug)
            } else {
                self.lines_at(next_part, aim).next().is_some()
            };
            let is_near = aim.slug == to.slug;
            (is_wanted, self.has_unused_line(next_part, aim), is_near)
        })?;

        let go = self.cast.iter().copied().cloned().collect();
        Some(stop.departure(go, to, aim))
    }
}

/// True if the storyline has no sides, or its two characters are on different ones.
fn has_valid_sides(table: &StorylineTable, cast: &[&Arc<Character>]) -> bool {
    if table.sides.is_empty() {
        return true;
    }
    let [one, other, ..] = cast else {
        return false;
    };
    match (table.side_of(one), table.side_of(other)) {
        (Some(one_side), Some(other_side)) => one_side != other_side,
        _ => false,
    }
}

/// What a storyline's line can name.
struct StorylineNames<'a> {
    scene: SceneNames<'a>,
    table: &'a StorylineTable,
    thing: Option<&'a String>,
    /// The points of the first two roles, including those of this scene.
    points: [u32; 2],
    /// Which of the two wins this scene's points.
    scorer: usize,
}

impl StorylineNames<'_> {
    fn value_of(&self, placeholder: &str) -> Option<String> {
        if let Some(role) = placeholder.strip_suffix(".side") {
            return self.side(self.index_of(role)?).map(str::to_owned);
        }
        match placeholder {
            "thing" => self.thing.cloned(),
            "score" => {
                let [one, other] = self.points;
                Some(format!(
                    "{} {one}, {} {other}",
                    self.side(0)?,
                    self.side(1)?
                ))
            }
            "here" | "to" => self.scene.value_of(placeholder),
            role => Some(self.scene.cast.get(self.index_of(role)?)?.name.to_string()),
        }
    }

    /// The position in the cast of a role, or of the one whom the score makes scorer, rival, winner or loser.
    fn index_of(&self, role: &str) -> Option<usize> {
        let winner = match self.points[0].cmp(&self.points[1]) {
            Ordering::Greater => Some(0),
            Ordering::Less => Some(1),
            Ordering::Equal => None,
        };
        match role {
            "scorer" => Some(self.scorer),
            "rival" => Some(1 - self.scorer),
            "winner" => winner,
            "loser" => winner.map(|winner| 1 - winner),
            role => self.scene.index_of(role),
        }
    }

    /// The side of the character at this position in the cast. A character without a side stands for itself.
    fn side(&self, index: usize) -> Option<&str> {
        let who = self.scene.cast.get(index)?;
        Some(self.table.side_of(who).unwrap_or(who.name.as_str()))
    }
}
