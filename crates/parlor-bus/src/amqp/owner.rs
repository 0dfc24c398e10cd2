//! Records which store owns a world's queues, using an exchange that carries no messages.
//!
//! An exchange can only be redeclared with identical properties, and among concurrent declarations exactly one comes
//! first. So the exchange names the store in its alternate-exchange argument, which points to a nonexistent
//! exchange. The mark survives a broker restart. If the store lasts only as long as its process, so does the mark:
//! it is bound to a queue that is deleted with the connection.

use super::connection::AmqpConnection;
use super::fault::{self, ACCESS_REFUSED, NOT_FOUND, PRECONDITION_FAILED};
use super::wire::{long, short};
use lapin::ExchangeKind;
use lapin::options::{
    ExchangeDeclareOptions, ExchangeDeleteOptions, QueueBindOptions, QueueDeclareOptions,
};
use lapin::types::FieldTable;
use parlor_ports::bus::Ownership;
use parlor_ports::store::StoreIdentity;
use parlor_ports::{PortError, PortResult};

/// An argument that must match when an exchange is redeclared, and that accepts any value.
const STORE_ARGUMENT: &str = "alternate-exchange";

/// [`parlor_ports::bus::Bus::claim`].
pub(super) async fn claim(
    connection: &AmqpConnection,
    mark: &str,
    store: &StoreIdentity,
) -> PortResult<Ownership> {
    let channel = connection.channel().await.map_err(failed)?;
    let mut arguments = FieldTable::default();
    arguments.insert(short(STORE_ARGUMENT), long(format!("{mark}.{}", store.id)));
    let options = ExchangeDeclareOptions {
        durable: !store.is_ephemeral,
        auto_delete: store.is_ephemeral,
        ..Default::default()
    };
    let declared = channel
        .exchange_declare(short(mark), ExchangeKind::Fanout, options, arguments)
        .await;
    if let Err(error) = declared {
        return match fault::code(&error) {
            // The exchange exists with other properties, so another store has declared it.
            Some(PRECONDITION_FAILED) => Ok(Ownership::Theirs),
            Some(ACCESS_REFUSED) => Ok(Ownership::Unknown(error.to_string())),
            _ => Err(failed(error)),
        };
    }

    if store.is_ephemeral {
        tie_to_connection(&channel, mark).await.map_err(failed)?;
    }
    Ok(Ownership::Ours)
}

/// Binds the auto-delete exchange `mark` to an exclusive queue. The broker deletes that queue with its connection, and
/// then the exchange too.
async fn tie_to_connection(channel: &lapin::Channel, mark: &str) -> lapin::Result<()> {
    // With an empty name, the broker chooses one.
    let options = QueueDeclareOptions::exclusive();
    let queue = channel
        .queue_declare(short(""), options, FieldTable::default())
        .await?;
    let name = queue.name().clone();
    let key = short("");
    let options = QueueBindOptions::default();
    let arguments = FieldTable::default();
    channel
        .queue_bind(name, short(mark), key, options, arguments)
        .await
}

/// [`parlor_ports::bus::Bus::owner`].
pub(super) async fn ask(
    connection: &AmqpConnection,
    mark: &str,
    store: &StoreIdentity,
) -> PortResult<Ownership> {
    let channel = connection.channel().await.map_err(failed)?;
    let options = ExchangeDeclareOptions {
        passive: true,
        ..Default::default()
    };
    let kind = ExchangeKind::Fanout;
    let arguments = FieldTable::default();
    let passive_declare = channel.exchange_declare(short(mark), kind, options, arguments);

    match passive_declare.await {
        // The mark exists, so claiming it only compares the stores.
        Ok(()) => claim(connection, mark, store).await,
        Err(error) if fault::code(&error) == Some(NOT_FOUND) => Ok(Ownership::Nobodys),
        Err(error) if fault::code(&error) == Some(ACCESS_REFUSED) => {
            Ok(Ownership::Unknown(error.to_string()))
        }
        Err(error) => Err(failed(error)),
    }
}

/// [`parlor_ports::bus::Bus::disown`].
pub(super) async fn disown(connection: &AmqpConnection, mark: &str) -> PortResult<()> {
    let channel = connection.channel().await.map_err(failed)?;
    channel
        .exchange_delete(short(mark), ExchangeDeleteOptions::default())
        .await
        .map_err(failed)
}

fn failed(error: lapin::Error) -> PortError {
    PortError::retryable("can't find out which store owns the queues", error)
}
