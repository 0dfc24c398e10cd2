//! Tells the people of an import apart by their ids, and collects every name that it has for them.

use super::clean_name;
use super::collection::PEOPLE_MAX;
use indexmap::IndexSet;
use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The people of all files that are read with the same options. Clones share them.
#[derive(Debug, Clone, Default)]
pub struct ChatPeople(Arc<Mutex<NameRegister>>);

#[derive(Debug, Default)]
struct NameRegister {
    by_id: HashMap<String, String>,
    /// Maps each lower-case name to the number of people who have it.
    bearers: HashMap<String, u32>,
    names: IndexSet<String>,
    notes: Vec<String>,
}

impl ChatPeople {
    fn register(&self) -> MutexGuard<'_, NameRegister> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the name under which the person with this id appears throughout the import. A second Alex becomes `Alex
    /// (2)`.
    pub(super) fn name_of(&self, id: &str, name: String) -> String {
        self.note_names([name.as_str()]);
        let mut register = self.register();
        if let Some(known) = register.by_id.get(id) {
            return known.clone();
        }
        if id.is_empty() || register.by_id.len() >= PEOPLE_MAX {
            return name;
        }

        let count = register.bearers.entry(name.to_lowercase()).or_default();
        *count += 1;
        let mut unique_name = name;
        if *count > 1 {
            unique_name = format!("{unique_name} ({count})");
            register.notes.push(format!(
                "two people have the same name: the later one is called '{unique_name}'"
            ));
        }
        register.by_id.insert(id.to_owned(), unique_name.clone());
        unique_name
    }

    pub(super) fn note_names<'n>(&self, names: impl IntoIterator<Item = &'n str>) {
        let known = &mut self.register().names;
        for name in names {
            if !name.is_empty() && !known.contains(name) && known.len() < PEOPLE_MAX * 4 {
                known.insert(clean_name(name));
            }
        }
    }

    /// Returns every name seen so far, including user names and the names of people who never write.
    pub fn names(&self) -> Vec<String> {
        self.register().names.iter().cloned().collect()
    }

    /// Notes on the namesakes that were found since the last call.
    pub fn take_notes(&self) -> Vec<String> {
        std::mem::take(&mut self.register().notes)
    }
}
