//! Distinguishes a name from the plain word that is spelt like it: Will from "will", Rose from "a rose".
//!
//! Capitals and the words beside it decide for any name. A list helps where they say nothing: at the start of a
//! clause, and in a line without capitals. All lists are folded as [`Word::text`] is.

use parlor_model::text::words::{Word, is_filler};

/// Everyday words that are also common as names of people, pets and figures.
const ALSO_NAMES: &str = "\
    ace amber angel april art ash august autumn baker bear bell berry bill bird biscuit black blaze bliss blue bob \
    bolt brook brown buck bud buddy candy carol cash cat chance charity chase cherry chip chuck clay cliff clover \
    cloud coco cook cookie crystal daisy dash dawn dean destiny dot drew duke dusty earl echo ember eve faith fern \
    flint flora forest fox frank frost gene ghost ginger glory grace grant gray green grey guy harmony hazel heather \
    holly honey hope hunter iris ivy jack jade jasmine jay jewel joy june justice king lady lance lily long love \
    lucky major mark max may melody mercy miles misty moon nick nova olive page pat patience peace peach pearl penny \
    pepper pierce poppy prince princess queen rain raven ray red reed rich river rob robin rock rocky rose ruby \
    rusty sage sandy scout shadow sky smith snow spark spike spring star stone storm sue sugar summer sunny tiger \
    violet wade ward white will willow winter wolf wood young \
    alba blanca claire clara dolores ernst esperanza luna luz mar paz pierre rosa sol вера любовь надежда роман";
/// After an article, a possessive or a subject comes a noun or a verb.
const BEFORE_WORDS: &str = "\
    a an the my your his its our their some any no i we they he she \
    ein eine ich wir el la los las un una mi le les une je il я мы";
/// What comes before the name in a clause that calls somebody.
const GREETINGS: &str = "\
    hey hi hello oh ok okay so well yes yo and dear thanks thank sorry please welcome bye goodbye cheers \
    good morning afternoon evening night there to \
    hallo danke und an hola gracias y a bonjour salut merci et ciao grazie e ola oi привет спасибо и";
/// What follows a name at the start of a clause, and hardly ever a noun or a verb there.
const AFTER_NAMES: &str = "\
    and is isnt was wasnt are were has had can cant could will wont would should did didnt does doesnt said says \
    what why how where when who please tell";

/// A word that is spelt like a part of a member's name.
pub(super) struct Namesake<'a> {
    pub(super) clause: &'a str,
    pub(super) before: &'a [Word],
    pub(super) word: &'a Word,
    pub(super) next: Option<&'a Word>,
    /// True if the name has a capital, and so has the line: its writer would have given the name one.
    pub(super) expects_capital: bool,
}

impl Namesake<'_> {
    /// True if it is meant as the plain word. `is_name` knows the words of all members' names.
    pub(super) fn is_plain(&self, is_name: impl Fn(&str) -> bool) -> bool {
        let spelling = &self.clause[self.word.start..self.word.end];
        let is_lowercase = spelling.starts_with(char::is_lowercase);
        let is_capitalised =
            spelling.starts_with(char::is_uppercase) && spelling.contains(char::is_lowercase);
        let is_tagged = self.clause[..self.word.start].ends_with('@');
        // A capital in the middle of a clause marks a name.
        if is_tagged || (is_capitalised && !self.before.is_empty()) {
            return false;
        }
        let previous = self.before.last();
        if previous.is_some_and(|word| is_among(BEFORE_WORDS, word)) {
            return true;
        }
        let opens_clause = only_greets(self.before, is_name);
        if is_also_name(&self.word.text) || is_filler(&self.word.text) {
            let is_used_as_name =
                opens_clause && self.next.is_none_or(|next| is_among(AFTER_NAMES, next));
            return !is_used_as_name;
        }
        // A missing capital marks the plain word only in the middle of a clause, because people who call somebody at
        // its start or end often leave the capital out.
        is_lowercase && self.expects_capital && !opens_clause && self.next.is_some()
    }
}

pub(super) fn is_also_name(word: &str) -> bool {
    ALSO_NAMES.split(' ').any(|listed| listed == word)
}

/// True if these words do no more than greet, thank, or call those whom `is_name` knows.
pub(super) fn only_greets(words: &[Word], is_name: impl Fn(&str) -> bool) -> bool {
    words.iter().enumerate().all(|(index, word)| {
        let is_thanked = word.text == "you" && index > 0 && words[index - 1].text == "thank";
        is_thanked || is_among(GREETINGS, word) || is_name(&word.text)
    })
}

/// True if a list of words, set apart by spaces, has this one.
pub(super) fn is_among(list: &str, word: &Word) -> bool {
    list.split(' ').any(|listed| listed == word.text)
}
