//! ApiVersions: the API versions and features that the cluster supports.
//!
//! Invariant: even the oldest client can read the response.
//! Source: `ApiVersionsRequest`, `ApiVersionsResponse`.

use super::table::{APIS, Api};
use super::{Answer, Call, Caller, features, releases, text, write};
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::api_versions_response::{ApiVersion, FinalizedFeatureKey, SupportedFeatureKey};
use kafka_protocol::messages::{ApiKey, ApiVersionsResponse};

/// The first ApiVersions version that reports features (KIP-584).
const FEATURES_VERSION: i16 = 3;
/// The first version whose clients accept a feature with a minimum level of 0 (KAFKA-17011).
const LEVEL_0_VERSION: i16 = 4;

/// The versions of an API that both the cluster's Kafka release and this crate support, if any.
pub(super) fn offered(api: &Api, state: &State) -> Option<ApiVersion> {
    let genesis = state.history.genesis();
    let (first, last) = releases::versions(api.key, genesis.settings.release, genesis.mode)?;
    let first = first.max(api.first());
    let last = last.min(api.last);
    let offered = ApiVersion::default().with_api_key(api.key as i16);
    (first <= last).then(|| offered.with_min_version(first).with_max_version(last))
}

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let (mut offered, features): (Vec<ApiVersion>, _) = caller
        .cluster
        .with(|state| (APIS.iter().filter_map(|api| offered(api, state)).collect(), features::of(state)));
    // Like Kafka 4, advertise Produce 0 without serving it, or librdkafka turns off compression (KAFKA-18659).
    offered
        .iter_mut()
        .filter(|api| api.api_key == ApiKey::Produce as i16)
        .for_each(|api| api.min_version = 0);
    let about = format!("{} APIs", offered.len());
    let answer = ApiVersionsResponse::default().with_api_keys(offered);
    if call.version < FEATURES_VERSION || features.is_empty() {
        return write(&answer, call.version, about);
    }
    let readable =
        features.iter().filter(|feature| call.version >= LEVEL_0_VERSION || *feature.supported.start() > 0);
    let supported = readable.map(|feature| {
        SupportedFeatureKey::default()
            .with_name(text(feature.name))
            .with_min_version(*feature.supported.start())
            .with_max_version(*feature.supported.end())
    });
    let finalized = features.iter().filter(|feature| feature.level > 0).map(|feature| {
        FinalizedFeatureKey::default()
            .with_name(text(feature.name))
            .with_min_version_level(feature.level)
            .with_max_version_level(feature.level)
    });
    let answer = answer
        .with_supported_features(supported.collect())
        .with_finalized_features(finalized.collect())
        .with_finalized_features_epoch(0);
    write(&answer, call.version, about)
}

/// Responds to an unsupported ApiVersions version with the supported range, encoded as version 0 (KIP-511).
pub(super) fn too_new(has: ApiVersion) -> Answer {
    let answer = ApiVersionsResponse::default()
        .with_error_code(ResponseError::UnsupportedVersion.code())
        .with_api_keys(vec![has]);
    write(&answer, 0, "UNSUPPORTED_VERSION".into())
}
