//! The names and sentences of the day, and how to recognise them in a prompt.

pub(super) const FACTS: usize = 1_000;
pub(super) const CAST: usize = 8;
pub(super) const TABLES: usize = 10;
pub(super) const PEOPLE: usize = 3;

pub(super) const NAMES: [&str; CAST] = [
    "Alba", "Boris", "Cleo", "Dara", "Emil", "Fern", "Gus", "Hana",
];
const KINDS: &str = "amber brass cedar dusty ebony folded gilded heavy ivory jade knitted linen marble narrow oaken \
    painted quilted rusty silver tiny upright velvet wicker yellow zinc";
const THINGS: &str = "anchor basket candle drum easel flute goblet hammer inkwell jacket kettle ladder mirror needle \
    organ pillow quiver ribbon saddle teapot umbrella violin whistle yardstick zither bucket compass diary engine \
    fiddle glove helmet journal lantern medal net oar parcel rope shovel";
const HIDDEN: &str = " is hidden in vault-";
pub(super) const QUESTION: &str = "Where is the ";

pub(super) fn person_name(table: usize, n: usize) -> String {
    format!("Visitor {}", table * PEOPLE + n)
}

/// A fact's subject. Each is unique, but each of its words occurs in 25 or 40 subjects.
pub(super) fn subject(fact: usize) -> String {
    let kinds: Vec<_> = KINDS.split(' ').collect();
    let things: Vec<_> = THINGS.split(' ').collect();
    format!(
        "{} {}",
        kinds[fact % kinds.len()],
        things[(fact / kinds.len() + 3 * (fact % kinds.len())) % things.len()]
    )
}

pub(super) fn statement(fact: usize) -> String {
    format!("The {}{HIDDEN}{fact}.", subject(fact))
}

/// The facts in a text, recognised by their hiding places, which no question mentions.
pub(super) fn facts_in(text: &str) -> impl Iterator<Item = usize> {
    text.split("vault-").skip(1).filter_map(|rest| {
        rest.split(|c: char| !c.is_ascii_digit())
            .next()?
            .parse()
            .ok()
    })
}

pub(super) fn fact_asked_in(line: &str) -> Option<usize> {
    let asked = line.split_once(QUESTION)?.1.strip_suffix('?')?;
    (0..FACTS).find(|fact| subject(*fact) == asked)
}
