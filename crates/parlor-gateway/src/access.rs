//! Authorization: who may see and do what. All of it is decided here, and every route checks here.
//!
//! A route takes a [`Viewer`] as an argument. Extracting it never fails: a request that needs no identity succeeds,
//! whatever credentials it presents.
//!
//! ```text
//! async fn cast(viewer: Viewer, State(app): State<AppState>, Path(name): Path<String>) -> .. {
//!     let world = app.enter(&viewer, &name)?;    // or why they may not
//!     viewer.cast(&world)                          // whom they find there
//! ```
//!
//! | | public | unlisted | private |
//! | --- | --- | --- | --- |
//! | [`Viewer::may_list`] | everybody | the owner | the owner |
//! | [`CastView::may_see`], and talk with | everybody | everybody who knows the id | the owner |
//! | [`Viewer::may_read_persona`] | the owner, or else the operators who may enter the world | the owner | the owner |
//!
//! Only administrators may enter a world with `access = "session"` as a whole. People's own data in such a world has
//! separate routes, which take a [`Person`].

use crate::auth::{Person, bearer, sign_in_required};
use crate::operator::{self, Ops};
use crate::problem::{Problem, unknown_character};
use axum::http::HeaderMap;
use axum::http::request::Parts;
use parlor_accounts::{AccountError, Auth, invalid_token};
use parlor_model::people::account::AccountRole;
use parlor_model::talks::plot::FactPoster;
use parlor_model::talks::talk::Talk;
use parlor_ports::accounts::AccountStore;
use parlor_ports::catalogue::CatalogueListing;
use parlor_ports::keys::{KEY_TAG, KeyRecord};
use parlor_services::talk::error::TalkError;
use parlor_talks::CastView;
use parlor_world::{Access, Character, World};
use std::sync::Arc;
use uuid::Uuid;

const NEEDS_BACKEND: &str = "this needs the key of a game's backend: 'parlor key create --people' makes one, to be sent \
                             as 'Authorization: Bearer pk-..'";

/// The caller of a request, as far as it matters for what they may see and do.
#[derive(Debug, Clone)]
pub(crate) struct Viewer {
    identity: Identity,
    /// `Ok` if they may operate the server, else the reason why not.
    operator_check: Result<(), Problem>,
}

#[derive(Debug, Clone)]
enum Identity {
    /// Not signed in. Holds the error if the request presented invalid credentials.
    Nobody(Option<Problem>),
    Person {
        person: Person,
        is_admin: bool,
    },
    /// A program with an API key.
    Key(KeyRecord),
}

impl From<Person> for Viewer {
    /// A person with access to their own data only, whatever other rights they have.
    fn from(person: Person) -> Self {
        let is_admin = false;
        Self::non_operator(Identity::Person { person, is_admin })
    }
}

impl From<Option<KeyRecord>> for Viewer {
    /// A program with this key, or an anonymous caller.
    fn from(key: Option<KeyRecord>) -> Self {
        Self::non_operator(key.map_or(Identity::Nobody(None), Identity::Key))
    }
}

impl Identity {
    async fn of_request(parts: &Parts, auth: &Auth, store: &dyn AccountStore) -> Self {
        let person = match Person::of_request(auth, &parts.method, &parts.headers).await {
            Ok(Some(person)) => person,
            Ok(None) => return Self::Nobody(None),
            Err(problem) => return Self::Nobody(Some(problem)),
        };
        // Use the account's current role: the token may be out of date.
        match store.account(person.account).await {
            Ok(Some(account)) => Self::Person {
                person,
                is_admin: account.role == AccountRole::Admin,
            },
            Ok(None) => Self::Nobody(Some(invalid_token().into())),
            Err(error) => Self::Nobody(Some(error.into())),
        }
    }

    fn is_admin(&self) -> bool {
        matches!(self, Self::Person { is_admin: true, .. })
    }
}

impl Viewer {
    /// Identifies the caller from the request's head.
    pub(crate) async fn of_request(
        parts: &mut Parts,
        auth: &Auth,
        store: &dyn AccountStore,
        ops: Ops,
        allowed_hosts: &[String],
    ) -> Self {
        let identity = Identity::of_request(parts, auth, store).await;
        let operator_check = operator::check(parts, ops, allowed_hosts, identity.is_admin()).await;
        Self {
            identity,
            operator_check,
        }
    }

    /// The holder of this access token, with access to their own data only.
    pub(crate) async fn with_token(token: &str, auth: &Auth) -> Self {
        match Person::of_token(auth, token).await {
            Ok(person) => person.into(),
            Err(problem) => Self::non_operator(Identity::Nobody(Some(problem))),
        }
    }

    /// Identifies the caller as a game's backend if the request has the key of one. Only the routes for games call this,
    /// so such a key opens nothing else in a world. A key that is wrong is an error, so that a game never posts as a
    /// visitor without noticing.
    pub(crate) async fn or_backend(
        self,
        headers: &HeaderMap,
        auth: &Auth,
        world: &World,
    ) -> Result<Self, Problem> {
        let Some(secret) = bearer(headers).filter(|secret| secret.starts_with(KEY_TAG)) else {
            return Ok(self);
        };
        let key = auth.key(secret).await?;
        if key.can_sign_people_in && key.opens_world(&world.name) {
            return Ok(Self {
                identity: Identity::Key(key),
                ..self
            });
        }
        // Any other valid key is ignored if the caller may enter the world without it.
        if self.may_enter(world) {
            Ok(self)
        } else {
            Err(AccountError::InvalidKey(NEEDS_BACKEND.to_owned()).into())
        }
    }

    fn non_operator(identity: Identity) -> Self {
        Self {
            identity,
            operator_check: Err(operator::not_operator()),
        }
    }

    pub(crate) fn account(&self) -> Option<Uuid> {
        match &self.identity {
            Identity::Person { person, .. } => Some(person.account.0),
            Identity::Nobody(_) | Identity::Key(_) => None,
        }
    }

    pub(crate) fn person(&self) -> Option<&Person> {
        match &self.identity {
            Identity::Person { person, .. } => Some(person),
            Identity::Nobody(_) | Identity::Key(_) => None,
        }
    }

    /// True if the caller's account is currently an administrator.
    pub(crate) fn is_admin(&self) -> bool {
        self.identity.is_admin()
    }

    pub(crate) fn has_key(&self) -> bool {
        matches!(self.identity, Identity::Key(_))
    }

    /// A name for the log. For a person this is the account id, never the login name.
    pub(crate) fn name(&self) -> String {
        match &self.identity {
            Identity::Person { person, .. } => person.account.to_string(),
            Identity::Key(key) => key.name.clone(),
            Identity::Nobody(_) if self.operator_check.is_ok() => {
                "(an operator who has not signed in)".to_owned()
            }
            Identity::Nobody(_) => "(nobody)".to_owned(),
        }
    }

    /// Checks that they may operate the server: do things that affect everybody, such as pausing a world.
    pub(crate) fn require_operator(&self) -> Result<(), Problem> {
        self.operator_check.clone()
    }

    /// True if they may see who owns a public character, and unlist it.
    pub(crate) fn may_moderate(&self) -> bool {
        self.is_admin() || self.operator_check.is_ok()
    }

    /// True if the quota for their own characters, and for requests about those, doesn't apply to them.
    pub(crate) fn has_no_quota(&self) -> bool {
        self.is_admin() || self.operator_check.is_ok()
    }

    /// The casts as they see them.
    pub(crate) fn cast_view(&self) -> CastView {
        self.person().map(Person::cast_view).unwrap_or_default()
    }

    pub(crate) fn owns(&self, character: &Character) -> bool {
        self.cast_view().owns(character)
    }

    /// True if this character appears in their lists.
    pub(crate) fn may_list(&self, character: &Character) -> bool {
        self.cast_view().may_list(character)
    }

    /// True if they may read the character's persona. For a user's own character, that is the system prompt.
    pub(crate) fn may_read_persona(&self, world: &World, character: &Character) -> bool {
        self.owns(character)
            || (character.owner.is_none() && self.may_moderate() && self.may_enter(world))
    }

    /// True if they may read what the creator of the character's card has written for people.
    pub(crate) fn may_read_notes(&self, world: &World, character: &Character) -> bool {
        self.owns(character) || (character.owner.is_none() && world.access == Access::Open)
    }

    /// Checks that an operator may remove this character from a world's catalogue. Only an administrator may remove
    /// a character that a user owns.
    ///
    /// # Errors
    /// Returns the reason. A character that the caller can't list is reported as unknown.
    pub(crate) fn may_remove(
        &self,
        world: &World,
        listing: &CatalogueListing,
    ) -> Result<(), Problem> {
        if listing.owner.is_none() || self.is_admin() {
            return Ok(());
        }

        let character = world.character(&listing.slug);
        if !character.is_some_and(|character| self.may_list(character)) {
            return Err(unknown_character(world, listing.address.as_str()));
        }
        Err(Problem::forbidden(
            "not_admin",
            format!(
                "'{}' belongs to somebody: only an administrator may remove them here; their owner can do so \
                 with DELETE /api/characters/id/..",
                listing.address
            ),
        ))
    }

    /// The characters they can list in a world, in cast order.
    pub(crate) fn cast<'a>(&'a self, world: &'a World) -> impl Iterator<Item = &'a Arc<Character>> {
        world.listed_for(self.account())
    }

    /// See [`CastView::find`].
    pub(crate) fn find<'a>(&self, world: &'a World, text: &str) -> Option<&'a Arc<Character>> {
        self.cast_view().find(world, text)
    }

    /// Like `find`, but also matches the display name.
    pub(crate) fn find_named<'a>(
        &self,
        world: &'a World,
        text: &str,
    ) -> Option<&'a Arc<Character>> {
        self.cast_view().find_named(world, text)
    }

    /// True if they may enter a world and see what happens in it.
    pub(crate) fn may_enter(&self, world: &World) -> bool {
        world.access == Access::Open
            || match &self.identity {
                Identity::Person { is_admin, .. } => *is_admin,
                Identity::Key(key) => key.opens_world(&world.name),
                Identity::Nobody(_) => false,
            }
    }

    /// Their rank when they post or withdraw a fact, given that they may enter its world.
    pub(crate) fn as_poster(&self) -> FactPoster {
        match &self.identity {
            Identity::Person { is_admin: true, .. } => FactPoster::Game,
            Identity::Key(key) if key.can_sign_people_in => FactPoster::Game,
            _ if self.operator_check.is_ok() => FactPoster::Operator,
            _ => FactPoster::Visitor,
        }
    }

    /// Checks that they may change any player's playthrough, given that they may enter its world. An operator who has not
    /// signed in may not, since on their own machine that is the player too.
    pub(crate) fn require_game_backend(&self) -> Result<(), Problem> {
        if self.as_poster() == FactPoster::Game {
            Ok(())
        } else {
            Err(Problem::forbidden("not_a_backend", NEEDS_BACKEND))
        }
    }

    /// True if they may make something happen in a talk, given that they may enter its world.
    pub(crate) fn may_narrate_in(&self, talk: &Talk) -> bool {
        self.account() == Some(talk.owner) || self.as_poster() > FactPoster::Visitor
    }

    /// True if they may see what language models cost in every world, and why they failed. These figures identify
    /// nobody, and whoever chooses the model needs to know what it costs.
    pub(crate) fn may_see_all_usage(&self) -> bool {
        self.is_admin() || self.operator_check.is_ok()
    }

    /// True if they may ask a world's characters for a line. A person may do so wherever they could have a chat.
    pub(crate) fn may_talk_in(&self, world: &World) -> bool {
        self.may_enter(world) || self.cast_view().may_talk_in(world)
    }

    /// True if they may view a world's characters individually.
    pub(crate) fn may_meet_cast(&self, world: &World) -> bool {
        self.cast_view().may_meet_cast(world) || self.may_enter(world)
    }

    /// The error for the token they presented, if it is invalid.
    pub(crate) fn bad_token(&self) -> Option<&Problem> {
        match &self.identity {
            Identity::Nobody(problem) => problem.as_ref(),
            Identity::Person { .. } | Identity::Key(_) => None,
        }
    }

    /// The error that explains why they may not enter a world.
    pub(crate) fn entry_refusal(&self, world: &World) -> Problem {
        let name = &world.name;
        match &self.identity {
            Identity::Nobody(Some(problem)) => problem.clone(),
            Identity::Nobody(None) | Identity::Key(_) => sign_in_required(&format!(
                "the world '{name}' is for signed-in people (access = \"session\"), and only administrators \
                 see all of it: send an administrator's access token as 'Authorization: Bearer ..' (POST /login \
                 gives one)"
            )),
            Identity::Person { .. } => TalkError::AdminsOnly(name.clone()).into(),
        }
    }
}
