//! Broker registration, and cleanup after the previous incarnation.
//!
//! Source: `ClusterControlManager.registerBroker`. Invariants: while one incarnation's session may still be valid, no
//! other incarnation of that broker can register; a new incarnation starts fenced, with a higher epoch than any earlier
//! one (the offset at which its records begin); the old incarnation leaves every ISR before the new one is in the log.
//! It also leaves every ELR unless it shut down cleanly, in which case its clean shutdown file contains its broker
//! epoch (KIP-966).
//!
//! A controlled shutdown does not end the session. Since 4.0, a broker that returns before its session expires is
//! rejected and retries (KAFKA-19047 proposed changing that, but has not).
//!
//! Left out: cluster id, features, listeners.

use crate::config::Settings;
use crate::id::{BrokerEpoch, Offset};
use crate::metadata::controller_result::ControllerResult;
use crate::metadata::fencing::clean_up;
use crate::metadata::heartbeat::HeartbeatTable;
use crate::metadata::image::Image;
use crate::note::Note;
use crate::record::MetadataRecord;
use crate::time::Time;
use crate::wire::{BrokerRegistrationRequest, ErrorCode};

/// Processes a registration whose records would start at `next_offset`. Returns the broker epoch.
///
/// # Errors
/// `DUPLICATE_BROKER_REGISTRATION` while another incarnation of this broker has a valid session.
pub(crate) fn register(
    image: &Image,
    settings: &Settings,
    heartbeats: &mut HeartbeatTable,
    now: Time,
    request: &BrokerRegistrationRequest,
    next_offset: Offset,
    decision: &mut ControllerResult,
) -> Result<BrokerEpoch, ErrorCode> {
    let BrokerRegistrationRequest { broker, incarnation, rack, directory, .. } = *request;
    let directory = directory.into();
    let record = |broker_epoch, fenced| MetadataRecord::RegisterBroker {
        broker,
        incarnation,
        broker_epoch,
        fenced,
        rack,
        directory,
    };
    let existing = image.brokers.get(&broker);
    if let Some(same) = existing.filter(|existing| existing.incarnation == incarnation) {
        let broker_epoch = same.broker_epoch;
        let fenced = same.fenced;
        decision.record(record(broker_epoch, fenced));
        if same.in_controlled_shutdown {
            // Kafka's record has a field for this. Without it, a duplicate request would cancel the shutdown.
            decision.record(MetadataRecord::BrokerRegistrationChange {
                broker,
                broker_epoch,
                fenced: None,
                in_controlled_shutdown: true,
            });
        }
        return Ok(broker_epoch);
    }
    if let Some(old) = existing
        && (settings.features.fenced_session_keeps_out || !old.fenced)
        && heartbeats.has_valid_session(now, broker, old.broker_epoch, settings.broker_session_timeout)
    {
        return Err(ErrorCode::DuplicateBrokerRegistration);
    }
    heartbeats.remove(broker);
    // The clean shutdown file identifies the incarnation that wrote it. An older file is no evidence about the one
    // being replaced.
    let clean = existing.is_some_and(|old| request.previous_broker_epoch == Some(old.broker_epoch));
    clean_up(image, settings, broker, clean, decision);
    let broker_epoch = BrokerEpoch(next_offset.0);
    decision.record(record(broker_epoch, true));
    decision.note(Note::BrokerRegistered { broker, broker_epoch });
    Ok(broker_epoch)
}
