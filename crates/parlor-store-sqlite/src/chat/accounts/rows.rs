//! Accounts as rows.

use crate::codec;
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use parlor_model::AccountId;
use parlor_model::account::{Account, AccountRole, Username};
use rusqlite::{Connection, Row};

const FIND: &str = "SELECT id, username, name, admin, coins, created_at, last_login_at
     FROM accounts WHERE id = ?1";

/// The account with this id.
pub(super) fn find(conn: &Connection, id: AccountId) -> Result<Option<Account>> {
    conn.row(FIND, params![id], |row| account(row, 0))
}

/// Reads an account from the columns that begin at `at`.
pub(super) fn account(row: &Row<'_>, at: usize) -> rusqlite::Result<Account> {
    let username: String = row.get(at + 1)?;
    Ok(Account {
        id: AccountId(codec::uuid(row, at)?),
        username: Username::new(username).map_err(|error| codec::unreadable(at + 1, error))?,
        name: row.get(at + 2)?,
        role: if row.get(at + 3)? {
            AccountRole::Admin
        } else {
            AccountRole::User
        },
        coins: row.get::<_, i64>(at + 4)?.unsigned_abs(),
        created_at: codec::time(row, at + 5)?,
        last_login_at: codec::optional_time(row, at + 6)?,
    })
}
