//! Determines which column of the profiles a network uses to refer to accounts.
//!
//! A column fits if it holds every name in the network. Small numbers can fit by chance, so headings decide between
//! columns that fit, and two that are equally likely are refused.

use super::fields::ColumnRole;
use super::identifiers::{IdColumn, IdSource, POSITIONS};
use super::{Profiles, name_key};
use crate::inputs::network::cells::{is_digits, whole_number};
use foldhash::HashMap;
use parlor_model::text::{shorten, with_thousands_separators};
use std::cell::LazyCell;
use std::collections::BTreeSet;

/// Where the names in a network come from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum NameOrigin {
    NetworkFile,
    /// The profiles' own lists of follows.
    Lists,
    /// OASIS's lists, which are known to hold row numbers.
    OasisLists,
}

/// One way of referring to accounts, applied to the names in a network.
#[derive(Clone)]
pub(super) struct AccountNaming {
    /// The account for each of the network's names.
    pub(super) accounts: Vec<Option<u32>>,
    /// How many of the network's names match no account.
    pub(super) misses: usize,
    /// The network's names that match several accounts. They count among the misses.
    pub(super) ambiguous: BTreeSet<String>,
    /// `None` for the rows' positions.
    role: Option<ColumnRole>,
    /// True if the column is the one that the accounts are called by.
    pub(super) is_by_name: bool,
    /// A description for the user: `the column 'id'`.
    pub(super) title: String,
    /// The line that asks for this naming.
    pub(super) setting: String,
    /// What may be wrong with this choice.
    pub(super) doubt: Option<String>,
    /// The accounts' numbers in the file's order, if all have one.
    numbers: Option<Vec<u64>>,
}

impl AccountNaming {
    /// Looks up each of the `network_names` in `cells`, which holds each account's name. A name that is there twice
    /// identifies nobody.
    fn new(cells: &[&str], network_names: &[&str]) -> Self {
        let by_name = index_accounts(cells, |cell| Some(name_key(cell)));
        let by_number = LazyCell::new(|| index_accounts(cells, number_key));

        let mut accounts = Vec::with_capacity(network_names.len());
        let mut ambiguous = BTreeSet::new();
        for name in network_names {
            let found = by_name
                .get(&name_key(name))
                .or_else(|| number_key(name).and_then(|key| by_number.get(&key)))
                .copied();
            // The inner `None` means that several accounts have this name.
            if found == Some(None) {
                ambiguous.insert((*name).to_owned());
            }
            accounts.push(found.flatten());
        }

        Self {
            ambiguous,
            misses: accounts.iter().filter(|account| account.is_none()).count(),
            accounts,
            role: None,
            is_by_name: false,
            title: String::new(),
            setting: String::new(),
            doubt: None,
            numbers: cells
                .iter()
                .map(|cell| number_key(cell)?.parse().ok())
                .collect(),
        }
    }

    /// Whether this column's heading makes it the likelier source of the network's names. A column that only counts the
    /// rows from 1 never is.
    fn is_likelier_than(&self, other: &Self) -> bool {
        match (self.role, other.role) {
            (Some(ColumnRole::Id), Some(ColumnRole::Index | ColumnRole::Unknown))
            | (Some(ColumnRole::Unknown), Some(ColumnRole::Index)) => !self.counts_from(1),
            _ => false,
        }
    }

    /// Whether this naming finds an account for some name, and `other` doesn't find the same one.
    pub(super) fn disagrees_with(&self, other: &Self) -> bool {
        self.accounts
            .iter()
            .zip(&other.accounts)
            .any(|(account, other_account)| account.is_some() && account != other_account)
    }

    /// Says why a name of the network identifies no account.
    pub(super) fn reason_for_miss(&self, name: &str) -> &'static str {
        if self.ambiguous.contains(name) {
            "more than one profile"
        } else {
            "no profile"
        }
    }

    pub(super) fn hits(&self) -> usize {
        self.accounts.len() - self.misses
    }

    /// Whether it matches at least half of the network's names, or half of the profiles.
    pub(super) fn matches_most(&self, profiles: usize) -> bool {
        self.hits() > 0 && self.hits() * 2 >= self.accounts.len().min(profiles)
    }

    /// Whether accounts are identified by numbers from the file. An unknown number then means that a row was removed.
    pub(super) fn is_by_id(&self) -> bool {
        self.role.is_some() && self.numbers.is_some()
    }

    /// Whether its numbers are just the rows' positions, counted from `start`.
    fn counts_from(&self, start: u64) -> bool {
        self.numbers.as_ref().is_some_and(|numbers| {
            numbers
                .iter()
                .zip(start..)
                .all(|(number, row)| *number == row)
        })
    }

    /// Says how the network was joined, unless that was plainly by name, and what may be wrong with it.
    pub(super) fn notes(&self) -> impl Iterator<Item = String> {
        let is_plain = self.has_role(ColumnRole::Id) && self.is_by_name;
        let counts_rows = self.role.is_some() && (self.counts_from(0) || self.counts_from(1));
        let remark = if counts_rows {
            ", which holds their positions"
        } else {
            ""
        };
        let join_note = format!("the profiles are joined by {}{remark}", self.title);
        let join_note = if is_plain { None } else { Some(join_note) };
        join_note.into_iter().chain(self.doubt.clone())
    }

    /// Describes the join for a study's methods.
    pub(super) fn in_words(&self) -> String {
        let mut words = format!("It was joined to the profiles by {}", self.title);
        if self.role.is_none() && self.doubt.is_some() {
            words += ", which was a guess";
        }
        if self.misses > 0 {
            words += &format!(
                ", and {} of its accounts were left out for lack of a profile",
                with_thousands_separators(self.misses)
            );
        }
        words + "."
    }

    fn has_role(&self, role: ColumnRole) -> bool {
        self.role == Some(role)
    }
}

/// Maps each cell's key to its account, or to `None` if several accounts have that key.
fn index_accounts(
    cells: &[&str],
    key_of: fn(&str) -> Option<String>,
) -> HashMap<String, Option<u32>> {
    let mut accounts = HashMap::default();
    for (cell, account) in cells.iter().zip(0..) {
        if let Some(key) = key_of(cell) {
            accounts
                .entry(key)
                .and_modify(|earlier| *earlier = None)
                .or_insert(Some(account));
        }
    }
    accounts
}

/// A whole number in one spelling, so that `2`, `2.0` and `002` are equal.
pub(super) fn number_key(name: &str) -> Option<String> {
    let digits = whole_number(name).or_else(|| is_digits(name).then(|| name.into()))?;
    let bare = digits.trim_start_matches('0');
    Some(if bare.is_empty() { "0" } else { bare }.to_owned())
}

impl Profiles {
    /// Finds out how `network_names`, which are distinct, refer to the profiles. The result may miss some of
    /// them. An error says why the two can't be joined, and which setting decides.
    pub(super) fn naming(
        &self,
        network_names: &[&str],
        origin: NameOrigin,
    ) -> Result<AccountNaming, String> {
        match self.chosen_id {
            Some(IdSource::Position(start)) => return Ok(self.by_position(start, network_names)),
            Some(IdSource::Column(_)) => {
                return Ok(self.by_column(&self.id_columns[0], network_names));
            }
            None => {}
        }

        let mut candidates = Vec::new();
        for column in &self.id_columns {
            let naming = self.by_column(column, network_names);
            // Words don't fit by chance, so other columns that repeat them, such as 'partner', need not be examined.
            if naming.misses == 0
                && column.role == ColumnRole::Id
                && !network_names.iter().all(|name| number_key(name).is_some())
            {
                return Ok(naming);
            }
            candidates.push(naming);
        }

        // The lists of OASIS profiles go by row numbers, or else by a column of ids.
        let row_number_naming = take_row_number_naming(&mut candidates);
        if origin == NameOrigin::OasisLists {
            candidates.retain(|naming| naming.has_role(ColumnRole::Id));
            let fitting = candidates.iter().find(|naming| naming.misses == 0);
            if let Some(naming) = row_number_naming.as_ref().or(fitting) {
                return Ok(naming.clone());
            }
        }
        candidates.extend(row_number_naming);

        let mut naming = match find_complete_naming(&candidates)? {
            Some(naming) => self.unless_contested(naming, &candidates)?,
            None => self.without_fit(&candidates, network_names, origin)?,
        };

        // Warn if another column also holds every name, but for other accounts.
        let rival = candidates
            .iter()
            .find(|other| other.misses == 0 && other.accounts != naming.accounts);
        if let Some(rival) = rival {
            naming.doubt.get_or_insert(format!(
                "{} holds the same numbers in another order: write {} under [population] if they go by it",
                rival.title, rival.setting
            ));
        }
        Ok(naming)
    }

    /// Accepts a column that holds all names, unless a likelier one holds most of them. Row numbers fit any small ids,
    /// so they must not win only because a profile is missing.
    fn unless_contested(
        &self,
        fitting: &AccountNaming,
        candidates: &[AccountNaming],
    ) -> Result<AccountNaming, String> {
        let rival = candidates.iter().find(|other| {
            other.is_likelier_than(fitting)
                && self.nearly_fits(other)
                && other.disagrees_with(fitting)
        });
        match rival {
            Some(other) => Err(format!(
                "{} of the profiles holds {} of the network's {} names, and {} holds all of them, perhaps by chance: under [population], write {} or {}",
                other.title,
                other.hits(),
                other.accounts.len(),
                fitting.title,
                other.setting,
                fitting.setting
            )),
            None => Ok(fitting.clone()),
        }
    }

    /// Whether a column holds so many of the network's names that it is probably the one that was meant.
    fn nearly_fits(&self, naming: &AccountNaming) -> bool {
        match naming.role {
            Some(ColumnRole::Id) => naming.matches_most(self.accounts.len()),
            Some(ColumnRole::Index) => naming.hits() > 0,
            Some(ColumnRole::Unknown) => naming.misses * 10 <= naming.accounts.len(),
            Some(ColumnRole::Measure) | None => false,
        }
    }

    /// Chooses when no column of ids holds all names: one that holds most of them, or else the rows' positions. Those
    /// are used only if the file has no numbers of its own, because rows may have been sorted or removed.
    fn without_fit(
        &self,
        candidates: &[AccountNaming],
        network_names: &[&str],
        origin: NameOrigin,
    ) -> Result<AccountNaming, String> {
        let near_fit = candidates
            .iter()
            .filter(|naming| self.nearly_fits(naming))
            .min_by_key(|naming| naming.misses);

        // Ids that merely count the rows from 1 can't be meant by a network that counts from 0.
        let mut by_position = self.by_position(0, network_names);
        let has_index = candidates
            .iter()
            .any(|naming| naming.has_role(ColumnRole::Index) && naming.is_by_id());
        let is_by_position = match near_fit {
            _ if has_index => false,
            Some(near_fit) => near_fit.counts_from(1) && by_position.misses == 0,
            None => by_position.misses == 0 || origin == NameOrigin::OasisLists,
        };
        if is_by_position {
            by_position.doubt = Some(self.doubt_about_positions(candidates, network_names));
            return Ok(by_position);
        }

        // A few misspelled names are better reported one by one.
        let by_words = candidates
            .iter()
            .filter(|naming| naming.numbers.is_none() && naming.hits() > 0)
            .min_by_key(|naming| naming.misses);
        let has_namesakes = network_names.iter().any(|name| self.is_shared_name(name));
        let by_names = candidates.first().filter(|_| has_namesakes);
        near_fit
            .or(by_words)
            .or(by_names)
            .cloned()
            .ok_or_else(|| self.refusal(candidates, network_names))
    }

    fn doubt_about_positions(
        &self,
        candidates: &[AccountNaming],
        network_names: &[&str],
    ) -> String {
        let advice = match candidates.iter().find(|naming| naming.misses == 0) {
            Some(other) => format!("{} if they go by {}", other.setting, other.title),
            None if self.by_position(1, network_names).misses == 0 => format!(
                "id_column = \"{}\" if they count from 1, since none of them is 0",
                POSITIONS[1]
            ),
            None => "'id_column' if a column holds them".to_owned(),
        };
        format!(
            "no column of ids holds the numbers, so the join is a guess, and wrong if rows were sorted or taken out: under [population], write {advice}"
        )
    }

    fn refusal(&self, candidates: &[AccountNaming], network_names: &[&str]) -> String {
        let examples = shorten(&network_names[..network_names.len().min(3)].join(", "), 80);
        let by_position = self.by_position(1, network_names);
        let mut remedies: Vec<String> = candidates
            .iter()
            .chain([&by_position])
            .filter(|naming| naming.misses == 0)
            .map(|naming| format!("{} to join by {}", naming.setting, naming.title))
            .collect();
        if remedies.is_empty() {
            remedies.push(format!(
                "'id_column' with the column that does, or with \"{}\" to join by position",
                POSITIONS[0]
            ));
        }
        format!(
            "no column of ids in the profiles holds the network's names ({examples}): under [population], write {}",
            remedies.join(", or ")
        )
    }

    fn by_column(&self, column: &IdColumn, network_names: &[&str]) -> AccountNaming {
        let cells: Vec<&str> = if column.cells.is_empty() {
            // A name that several accounts share identifies none of them.
            self.accounts
                .iter()
                .map(|profile| profile.name.as_str())
                .map(|name| if self.is_shared_name(name) { "" } else { name })
                .collect()
        } else {
            column.cells.iter().map(String::as_str).collect()
        };
        AccountNaming {
            role: Some(column.role),
            is_by_name: column.cells.is_empty(),
            title: column.title(),
            setting: column.setting(),
            ..AccountNaming::new(&cells, network_names)
        }
    }

    fn is_shared_name(&self, name: &str) -> bool {
        !self.namesakes.is_empty() && self.namesakes.contains_key(&name_key(name))
    }

    fn by_position(&self, start: usize, network_names: &[&str]) -> AccountNaming {
        let rows: Vec<String> = (start..)
            .take(self.accounts.len())
            .map(|row| row.to_string())
            .collect();
        AccountNaming {
            title: format!("position (the first profile is {start})"),
            setting: format!("id_column = \"{}\"", POSITIONS[start]),
            ..AccountNaming::new(
                &Vec::from_iter(rows.iter().map(String::as_str)),
                network_names,
            )
        }
    }
}

/// The column that holds all names, if there is one. Columns of ids go before all others, and a measure such as a rank
/// is never taken. Fails if the likeliest columns lead to different networks.
fn find_complete_naming(candidates: &[AccountNaming]) -> Result<Option<&AccountNaming>, String> {
    let mut likeliest = complete_namings(candidates, &[ColumnRole::Id]);
    if likeliest.is_empty() {
        likeliest = complete_namings(candidates, &[ColumnRole::Index, ColumnRole::Unknown]);
    }

    let Some(first) = likeliest.first() else {
        return Ok(None);
    };
    match likeliest
        .iter()
        .find(|other| other.accounts != first.accounts)
    {
        Some(other) => Err(format!(
            "{} and {} of the profiles both hold the network's names, in different orders: under [population], write {} or {}",
            first.title, other.title, first.setting, other.setting
        )),
        None => Ok(Some(first)),
    }
}

/// The namings that miss no name and have one of `roles`.
fn complete_namings<'a>(
    candidates: &'a [AccountNaming],
    roles: &[ColumnRole],
) -> Vec<&'a AccountNaming> {
    candidates
        .iter()
        .filter(|naming| naming.misses == 0 && roles.iter().any(|role| naming.has_role(*role)))
        .collect()
}

/// Removes the namings by row numbers from `candidates`, and returns the one to use. pandas and R add such a column
/// each time they save. The first is used, unless it merely numbers the remaining rows and an older one matches.
fn take_row_number_naming(candidates: &mut Vec<AccountNaming>) -> Option<AccountNaming> {
    let indexes: Vec<_> = candidates
        .extract_if(.., |naming| {
            naming.has_role(ColumnRole::Index) && naming.is_by_id()
        })
        .collect();
    let mut indexes = indexes.into_iter();
    let mut chosen = indexes.next()?;

    if let Some(mut other) = indexes.find(|other| other.numbers != chosen.numbers) {
        // Ascending row numbers that hold every name are what remains of an index after rows were filtered out.
        let is_filtered = other.misses == 0
            && other
                .numbers
                .as_ref()
                .is_some_and(|numbers| numbers.is_sorted());
        let is_other_better = (chosen.counts_from(1) && other.misses <= chosen.misses)
            || (chosen.counts_from(0) && (chosen.misses > 0 || is_filtered));
        if is_other_better {
            std::mem::swap(&mut chosen, &mut other);
        }
        chosen.doubt = Some(format!(
            "the profiles have two indexes: write {} under [population] if the numbers go by {}",
            other.setting, other.title
        ));
    }
    Some(chosen)
}
