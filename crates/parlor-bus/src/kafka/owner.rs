//! Records which store owns a world's topics, using a topic with one partition. If several stores claim them at
//! once, the one whose record comes first owns them, until a later record releases the claim.

use super::core::KafkaState;
use super::publish::send_one;
use super::scan::scan;
use super::wire::KafkaRecord;
use super::{fault, topics};
use parlor_ports::bus::Ownership;
use parlor_ports::store::StoreIdentity;
use parlor_ports::{PortError, PortResult};
use rdkafka::error::RDKafkaErrorCode as Code;

/// The value of a record that releases the claim.
const NOBODYS: &[u8] = b"nobody's";

/// [`parlor_ports::bus::Bus::claim`]. A store that lasts only as long as its process leaves no mark, because the
/// record would outlive it.
pub(super) async fn claim(
    core: &KafkaState,
    mark: &str,
    store: &StoreIdentity,
) -> PortResult<Ownership> {
    let owner = owner(core, mark, store).await?;
    if owner != Ownership::Nobodys || store.is_ephemeral {
        return Ok(owner);
    }

    match topics::create_log(core, mark).await {
        Err(Code::TopicAuthorizationFailed | Code::ClusterAuthorizationFailed) => {
            let why = format!("the user may not create the topic '{mark}'");
            return Ok(Ownership::Unknown(why));
        }
        Err(code) => return Err(fault::from_code(ERROR_CONTEXT, code)),
        Ok(()) => {}
    }

    write(core, mark, store.id.to_string().into_bytes()).await?;
    // Another store's claim may have come first, so the owner is read again.
    self::owner(core, mark, store).await
}

/// [`parlor_ports::bus::Bus::owner`].
pub(super) async fn owner(
    core: &KafkaState,
    mark: &str,
    store: &StoreIdentity,
) -> PortResult<Ownership> {
    core.check_open()?;
    let topic = mark.to_owned();
    let reading = core.with_reader(move |reader| {
        let mut owner = None;
        scan(reader, &topic, |_, record| {
            let value = record.body.unwrap_or_default();
            if value == NOBODYS {
                owner = None;
            } else {
                // The first claim since the last release wins.
                owner.get_or_insert(value);
            }
        })?;
        Ok(owner)
    });

    let owner = match reading.await {
        Ok(owner) => owner,
        Err(error) if error.rdkafka_error_code() == Some(Code::TopicAuthorizationFailed) => {
            let why = format!("the user may not read the topic '{mark}'");
            return Ok(Ownership::Unknown(why));
        }
        Err(error) => return Err(fault::from_error(ERROR_CONTEXT, &error)),
    };
    Ok(match owner {
        None => Ownership::Nobodys,
        Some(owner) if owner == store.id.to_string() => Ownership::Ours,
        Some(_) => Ownership::Theirs,
    })
}

/// [`parlor_ports::bus::Bus::disown`].
pub(super) async fn disown(core: &KafkaState, mark: &str) -> PortResult<()> {
    topics::create_log(core, mark)
        .await
        .map_err(|code| fault::from_code(ERROR_CONTEXT, code))?;
    write(core, mark, NOBODYS.to_vec()).await
}

const ERROR_CONTEXT: &str = "can't find out which store owns the topics";

async fn write(core: &KafkaState, mark: &str, value: Vec<u8>) -> PortResult<()> {
    let now = core.clock.now().timestamp_micros();
    let record = KafkaRecord {
        // Compaction keeps the last record per key, so unique keys keep them all.
        key: Some([value.as_slice(), format!(" {now}").as_bytes()].concat()),
        headers: Vec::new(),
        body: Some(value.into()),
    };
    send_one(core, mark, record)
        .await
        .map_err(|error| PortError::retryable(ERROR_CONTEXT, error))
}
