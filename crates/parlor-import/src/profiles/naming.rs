//! Determines which column of the profiles a network uses to refer to accounts.

use super::{Profiles, name_key};
use foldhash::HashMap;

/// One way of referring to accounts, and how well it matches the names in a network.
pub(super) struct AccountNaming {
    pub(super) accounts: HashMap<String, u32>,
    /// How many of the network's names match no account.
    pub(super) misses: usize,
    /// True if accounts are identified by numbers from the file. An unknown number then means that a row was removed.
    pub(super) is_by_id: bool,
    /// A description for the user: `the column 'id'`.
    pub(super) title: String,
    /// What may be wrong with this choice.
    pub(super) doubt: Option<String>,
    /// The accounts' numbers in the file's order, if all have one.
    numbers: Option<Vec<u64>>,
}

impl AccountNaming {
    fn new(title: String, names: Vec<String>, wanted: &[String]) -> Self {
        let numbers: Option<Vec<u64>> = names.iter().map(|name| name.parse().ok()).collect();
        let accounts: HashMap<_, _> = names.into_iter().zip(0..).collect();
        Self {
            misses: wanted
                .iter()
                .filter(|key| !accounts.contains_key(*key))
                .count(),
            is_by_id: numbers.is_some(),
            doubt: None,
            accounts,
            title,
            numbers,
        }
    }

    /// Whether its numbers are just the rows' positions, counted from `start`.
    fn counts_from(&self, start: u64) -> bool {
        self.numbers
            .as_ref()
            .is_some_and(|all| all.iter().zip(start..).all(|(own, row)| *own == row))
    }
}

impl Profiles {
    /// Returns the naming that matches the most of `names`. `are_numbers` is true if they are OASIS's row numbers. Row
    /// positions are used only if the file has no numbers of its own, because rows may have been sorted or removed.
    pub(super) fn naming<'n>(
        &self,
        names: impl Iterator<Item = &'n String>,
        are_numbers: bool,
    ) -> AccountNaming {
        let wanted: Vec<String> = names.map(|name| name_key(name)).collect();
        let mut by_index = self.by_index(&wanted);
        if let Some(naming) = by_index.take_if(|_| are_numbers) {
            return naming;
        }

        // A name that several accounts share identifies none of them.
        let names = self.accounts.iter().map(|own| name_key(&own.name));
        let names = names.map(|key| {
            if self.namesakes.contains_key(&key) {
                String::new()
            } else {
                key
            }
        });
        let mut best = AccountNaming::new("name".to_owned(), names.collect(), &wanted);
        if best.misses == 0 {
            return best;
        }

        let has_index = by_index.is_some();
        let columns = 0..self.alias_headings.len() - self.index_columns;
        for other in columns
            .filter_map(|column| self.by_column(column, &wanted))
            .chain(by_index)
        {
            if other.misses < best.misses {
                best = other;
            }
        }

        let has_ids = best.is_by_id && best.misses * 2 <= wanted.len();
        if has_index || best.misses == 0 || has_ids && !best.counts_from(1) {
            return best;
        }

        let rows = (0..self.accounts.len()).map(|row| row.to_string());
        let mut by_row = AccountNaming::new("position".to_owned(), rows.collect(), &wanted);
        if by_row.misses > 0 && (has_ids || !are_numbers) {
            best.is_by_id = has_ids;
            return best;
        }
        by_row.is_by_id = false;
        by_row.doubt = Some("numbers are read as the profiles' positions, from 0: add a column 'id' if rows were sorted or taken out".to_owned());
        by_row
    }

    /// `None` if the column doesn't tell all accounts apart.
    fn by_column(&self, column: usize, wanted: &[String]) -> Option<AccountNaming> {
        let title = match self.alias_headings[column].as_str() {
            "" => "the first column".to_owned(),
            heading => format!("the column '{}'", heading.escape_debug()),
        };
        let names = self
            .accounts
            .iter()
            .map(|own| name_key(&own.aliases[column]));
        Some(AccountNaming::new(title, names.collect(), wanted))
            .filter(|it| it.accounts.len() == self.accounts.len())
    }

    /// pandas and R add a column of row numbers each time they save. The first such column is used, unless it merely
    /// numbers the remaining rows and an older one matches.
    fn by_index(&self, wanted: &[String]) -> Option<AccountNaming> {
        let columns = self.alias_headings.len() - self.index_columns..self.alias_headings.len();
        let mut all = columns
            .filter_map(|column| self.by_column(column, wanted))
            .filter(|it| it.is_by_id);
        let mut chosen = all.next()?;
        if let Some(mut other) = all.find(|other| other.numbers != chosen.numbers) {
            let is_filtered =
                other.misses == 0 && other.numbers.as_ref().is_some_and(|all| all.is_sorted());
            if chosen.counts_from(1) && other.misses <= chosen.misses
                || chosen.counts_from(0) && (chosen.misses > 0 || is_filtered)
            {
                std::mem::swap(&mut chosen, &mut other);
            }
            chosen.doubt = Some(format!(
                "numbers go by {}: delete it if they go by {}",
                chosen.title, other.title
            ));
        }
        Some(chosen)
    }
}
