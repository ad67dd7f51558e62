//! The supported APIs, with their versions, request shapes and handlers.
//!
//! Old versions are included because librdkafka uses them to detect broker features. Without Fetch 4 it writes an
//! obsolete record format, and without JoinGroup 0 it disables consumer groups. The versions that a cluster advertises
//! also depend on its release ([`super::releases`]).
//!
//! To add a request:
//!
//! 1. Add a handler in `operator/live/src/api`. It decodes the request with `kafka-protocol`, leaves decisions to
//!    the simulated cluster and encodes the response. State changes must be actions, or the session will not replay. A
//!    new kind of message also needs a text form in `core/simulator/src/world/action/request`.
//! 2. Add a row to `operator/live/src/api/table.rs` with the API key, newest version, request layouts and
//!    handler. `operator/live/src/shape.rs` explains the layout notation. Add a sample request to the table's
//!    tests, which check each layout against the library's encoding.
//! 3. List the versions that each Kafka release supports in `operator/live/src/api/releases.rs`.
//! 4. Add a case to `operator/live/tests/all/answers`, and record real Kafka's response.
//!
//! `operator/live/tests/all/answers` and `operator/live/tests/all/stock/tools.txt` contain recordings from Kafka
//! 4.2; permitted differences are listed with their reasons. To record more, start an empty local cluster of three
//! combined nodes and run the test with `KRAFTSCOPE_RECORD=127.0.0.1:19091,127.0.0.1:19092,127.0.0.1:19093`. For the
//! tools test, give only the first address.
//!
//! Because an `Action` is `Copy`, it carries a `RequestHandle`, which is derived from the message's content. A
//! `History` owns the messages that it has sent; the others are freed once about 16 MB of newer ones exist.

use super::{
    Answer, Call, Caller, acls, api_versions, classic_groups, configs, consumer_groups, create_partitions,
    create_topics, delete_groups, delete_records, delete_topics, describe_cluster, describe_configs,
    describe_groups, describe_log_dirs, describe_producers, describe_quorum, describe_topic_partitions,
    describe_transactions, elect_leaders, fetch, find_coordinator, list_groups, list_offsets,
    list_transactions, metadata, offset_commit, offset_delete, offset_fetch, offset_for_leader_epoch,
    partition_reassignments, produce, transactions,
};
use kafka_protocol::messages::ApiKey;

/// A supported Kafka API.
pub(super) struct Api {
    pub(super) key: ApiKey,
    /// The newest supported version.
    pub(super) last: i16,
    /// Each request shape ([`crate::shape`]) with the first version that uses it. The first entry is the oldest
    /// supported version.
    pub(super) shapes: &'static [(i16, &'static str)],
    pub(super) answer: fn(&Caller<'_>, Call) -> Answer,
}

const fn api(
    key: ApiKey,
    last: i16,
    shapes: &'static [(i16, &'static str)],
    answer: fn(&Caller<'_>, Call) -> Answer,
) -> Api {
    Api { key, last, shapes, answer }
}

impl Api {
    /// The oldest supported version.
    pub(super) fn first(&self) -> i16 {
        self.shapes.first().map_or(0, |(first, _)| *first)
    }

    /// The request shape of this version, if the version is supported.
    pub(super) fn form(&self, version: i16) -> Option<&'static str> {
        if version > self.last {
            return None;
        }
        let known = self.shapes.iter().rev().find(|(from, _)| *from <= version);
        known.map(|(_, form)| *form)
    }
}

/// All supported APIs, ordered by API key.
pub(super) const APIS: [Api; 44] = [
    api(
        ApiKey::Produce,
        13,
        &[(3, "shi[s[iB]]"), (9, "Shi(S(iSt)t)t"), (13, "Shi(u(iSt)t)t")],
        produce::handle,
    ),
    api(
        ApiKey::Fetch,
        18,
        &[
            (4, "iiiib[s[ili]]"),
            (5, "iiiib[s[illi]]"),
            (7, "iiiibii[s[illi]][s[i]]"),
            (9, "iiiibii[s[iilli]][s[i]]"),
            (11, "iiiibii[s[iilli]][s[i]]s"),
            (12, "iiiibii(S(iililit)t)(S(i)t)St"),
            (13, "iiiibii(u(iililit)t)(u(i)t)St"),
            (15, "iiibii(u(iililit)t)(u(i)t)St"),
        ],
        fetch::handle,
    ),
    api(
        ApiKey::ListOffsets,
        10,
        &[(1, "i[s[il]]"), (2, "ib[s[il]]"), (4, "ib[s[iil]]"), (6, "ib(S(iilt)t)t"), (10, "ib(S(iilt)t)it")],
        list_offsets::handle,
    ),
    api(
        ApiKey::Metadata,
        13,
        &[(0, "[s]"), (4, "[s]b"), (8, "[s]bbb"), (9, "(St)bbbt"), (10, "(uSt)bbbt"), (11, "(uSt)bbt")],
        metadata::handle,
    ),
    api(
        ApiKey::OffsetCommit,
        9,
        &[
            (2, "sisl[s[ils]]"),
            (5, "sis[s[ils]]"),
            (6, "sis[s[ilis]]"),
            (7, "siss[s[ilis]]"),
            (8, "SiSS(S(iliSt)t)t"),
        ],
        offset_commit::handle,
    ),
    api(
        ApiKey::OffsetFetch,
        9,
        &[(1, "s[s[i]]"), (6, "S(S(i)t)t"), (7, "S(S(i)t)bt"), (8, "(S(S(i)t)t)bt"), (9, "(SSi(S(i)t)t)bt")],
        offset_fetch::handle,
    ),
    api(
        ApiKey::FindCoordinator,
        6,
        &[(0, "s"), (1, "sb"), (3, "Sbt"), (4, "b(S)t")],
        find_coordinator::handle,
    ),
    api(
        ApiKey::JoinGroup,
        9,
        &[(0, "siss[sB]"), (1, "siiss[sB]"), (5, "siisss[sB]"), (6, "SiiSSS(SSt)t"), (8, "SiiSSS(SSt)St")],
        classic_groups::join,
    ),
    api(ApiKey::Heartbeat, 4, &[(0, "sis"), (3, "siss"), (4, "SiSSt")], classic_groups::heartbeat),
    api(
        ApiKey::LeaveGroup,
        5,
        &[(0, "ss"), (3, "s[ss]"), (4, "S(SSt)t"), (5, "S(SSSt)t")],
        classic_groups::leave,
    ),
    api(
        ApiKey::SyncGroup,
        5,
        &[(0, "sis[sB]"), (3, "siss[sB]"), (4, "SiSS(SSt)t"), (5, "SiSSSS(SSt)t")],
        classic_groups::sync,
    ),
    api(ApiKey::DescribeGroups, 6, &[(0, "[s]"), (3, "[s]b"), (5, "(S)bt")], describe_groups::handle),
    api(ApiKey::ListGroups, 5, &[(0, ""), (3, "t"), (4, "(S)t"), (5, "(S)(S)t")], list_groups::handle),
    api(ApiKey::ApiVersions, 4, &[(0, "")], api_versions::handle),
    api(
        ApiKey::CreateTopics,
        7,
        &[(2, "[sih[i[i]][ss]]ib"), (5, "(Sih(i(i)t)(SSt)t)ibt")],
        create_topics::handle,
    ),
    api(ApiKey::DeleteTopics, 6, &[(1, "[s]i"), (4, "(S)it"), (6, "(Sut)it")], delete_topics::handle),
    api(ApiKey::DeleteRecords, 2, &[(0, "[s[il]]i"), (2, "(S(ilt)t)it")], delete_records::handle),
    api(ApiKey::InitProducerId, 5, &[(0, "si"), (2, "Sit"), (3, "Silht")], transactions::init_producer_id),
    api(
        ApiKey::OffsetForLeaderEpoch,
        4,
        &[(2, "[s[iii]]"), (3, "i[s[iii]]"), (4, "i(S(iiit)t)t")],
        offset_for_leader_epoch::handle,
    ),
    api(ApiKey::AddPartitionsToTxn, 3, &[(0, "slh[s[i]]"), (3, "Slh(S(i)t)t")], transactions::add_partitions),
    api(ApiKey::AddOffsetsToTxn, 4, &[(0, "slhs"), (3, "SlhSt")], transactions::add_offsets),
    api(ApiKey::EndTxn, 5, &[(0, "slhb"), (3, "Slhbt")], transactions::end),
    api(
        ApiKey::TxnOffsetCommit,
        5,
        &[(0, "sslh[s[ils]]"), (2, "sslh[s[ilis]]"), (3, "SSlhiSS(S(iliSt)t)t")],
        transactions::commit_offsets,
    ),
    api(ApiKey::DescribeAcls, 3, &[(1, "bsbssbb"), (2, "bSbSSbbt")], acls::describe),
    api(ApiKey::CreateAcls, 3, &[(1, "[bsbssbb]"), (2, "(bSbSSbbt)t")], acls::create),
    api(ApiKey::DeleteAcls, 3, &[(1, "[bsbssbb]"), (2, "(bSbSSbbt)t")], acls::delete),
    api(
        ApiKey::DescribeConfigs,
        4,
        &[(1, "[bs[s]]b"), (3, "[bs[s]]bb"), (4, "(bS(S)t)bbt")],
        describe_configs::handle,
    ),
    api(ApiKey::AlterConfigs, 2, &[(0, "[bs[ss]]b"), (2, "(bS(SSt)t)bt")], configs::alter),
    api(ApiKey::DescribeLogDirs, 4, &[(1, "[s[i]]"), (2, "(S(i)t)t")], describe_log_dirs::handle),
    api(ApiKey::CreatePartitions, 3, &[(0, "[si[[i]]]ib"), (2, "(Si((i)t)t)ibt")], create_partitions::handle),
    api(ApiKey::DeleteGroups, 2, &[(0, "[s]"), (2, "(S)t")], delete_groups::handle),
    api(
        ApiKey::ElectLeaders,
        2,
        &[(0, "[s[i]]i"), (1, "b[s[i]]i"), (2, "b(S(i)t)it")],
        elect_leaders::handle,
    ),
    api(
        ApiKey::IncrementalAlterConfigs,
        1,
        &[(0, "[bs[sbs]]b"), (1, "(bS(SbSt)t)bt")],
        configs::alter_incrementally,
    ),
    api(ApiKey::AlterPartitionReassignments, 0, &[(0, "i(S(i(i)t)t)t")], partition_reassignments::alter),
    api(ApiKey::ListPartitionReassignments, 0, &[(0, "i(S(i)t)t")], partition_reassignments::list),
    api(ApiKey::OffsetDelete, 0, &[(0, "s[s[i]]")], offset_delete::handle),
    api(ApiKey::DescribeQuorum, 1, &[(0, "(S(it)t)t")], describe_quorum::handle),
    api(ApiKey::DescribeCluster, 2, &[(0, "bt"), (1, "bbt"), (2, "bbbt")], describe_cluster::handle),
    api(ApiKey::DescribeProducers, 0, &[(0, "(S(i)t)t")], describe_producers::handle),
    api(ApiKey::DescribeTransactions, 0, &[(0, "(S)t")], describe_transactions::handle),
    api(
        ApiKey::ListTransactions,
        2,
        &[(0, "(S)(l)t"), (1, "(S)(l)lt"), (2, "(S)(l)lSt")],
        list_transactions::handle,
    ),
    api(
        ApiKey::ConsumerGroupHeartbeat,
        1,
        &[(0, "SSiSSi(S)S(u(i)t)t"), (1, "SSiSSi(S)SS(u(i)t)t")],
        consumer_groups::heartbeat,
    ),
    api(ApiKey::ConsumerGroupDescribe, 1, &[(0, "(S)bt")], consumer_groups::describe),
    api(ApiKey::DescribeTopicPartitions, 0, &[(0, "(St)i?(Sit)t")], describe_topic_partitions::handle),
];

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shape;
    use bytes::BytesMut;
    use kafka_protocol::messages;
    use kafka_protocol::protocol::Encodable;
    use kraftscope_core::mode::Mode;
    use kraftscope_core::release::Release;

    fn written(request: &impl Encodable, version: i16) -> BytesMut {
        let mut body = BytesMut::new();
        request.encode(&mut body, version).expect("this version can be encoded");
        body
    }

    fn one<T: Default>() -> Vec<T> {
        vec![T::default()]
    }

    /// A sample request with at least one element in each array.
    fn sample(key: ApiKey, version: i16) -> Option<BytesMut> {
        Some(match key {
            ApiKey::Produce => {
                let topic = messages::produce_request::TopicProduceData::default().with_partition_data(one());
                written(&messages::ProduceRequest::default().with_topic_data(vec![topic]), version)
            }
            ApiKey::Fetch => {
                let topic = messages::fetch_request::FetchTopic::default().with_partitions(one());
                let mut request = messages::FetchRequest::default().with_topics(vec![topic]);
                if version >= 7 {
                    request.forgotten_topics_data = one();
                }
                written(&request, version)
            }
            ApiKey::Metadata => {
                written(&messages::MetadataRequest::default().with_topics(Some(one())), version)
            }
            ApiKey::OffsetCommit => {
                let topic = messages::offset_commit_request::OffsetCommitRequestTopic::default();
                let topics = vec![topic.with_partitions(one())];
                written(&messages::OffsetCommitRequest::default().with_topics(topics), version)
            }
            ApiKey::OffsetFetch if version < 8 => {
                let topic = messages::offset_fetch_request::OffsetFetchRequestTopic::default();
                let topics = vec![topic.with_partition_indexes(one())];
                written(&messages::OffsetFetchRequest::default().with_topics(Some(topics)), version)
            }
            ApiKey::OffsetFetch => {
                let topic = messages::offset_fetch_request::OffsetFetchRequestTopics::default();
                let group = messages::offset_fetch_request::OffsetFetchRequestGroup::default();
                let group = group.with_topics(Some(vec![topic.with_partition_indexes(one())]));
                written(&messages::OffsetFetchRequest::default().with_groups(vec![group]), version)
            }
            ApiKey::OffsetDelete => {
                let topic = messages::offset_delete_request::OffsetDeleteRequestTopic::default();
                let topics = vec![topic.with_partitions(one())];
                written(&messages::OffsetDeleteRequest::default().with_topics(topics), version)
            }
            ApiKey::FindCoordinator => {
                let keys = if version < 4 { Vec::new() } else { one() };
                written(&messages::FindCoordinatorRequest::default().with_coordinator_keys(keys), version)
            }
            ApiKey::JoinGroup => {
                written(&messages::JoinGroupRequest::default().with_protocols(one()), version)
            }
            ApiKey::Heartbeat => written(&messages::HeartbeatRequest::default(), version),
            ApiKey::LeaveGroup => {
                let members = if version < 3 { Vec::new() } else { one() };
                written(&messages::LeaveGroupRequest::default().with_members(members), version)
            }
            ApiKey::SyncGroup => {
                written(&messages::SyncGroupRequest::default().with_assignments(one()), version)
            }
            ApiKey::InitProducerId => written(&messages::InitProducerIdRequest::default(), version),
            ApiKey::AddPartitionsToTxn => {
                let topic = messages::add_partitions_to_txn_request::AddPartitionsToTxnTopic::default();
                let topics = vec![topic.with_partitions(one())];
                let request = messages::AddPartitionsToTxnRequest::default();
                written(&request.with_v3_and_below_topics(topics), version)
            }
            ApiKey::AddOffsetsToTxn => written(&messages::AddOffsetsToTxnRequest::default(), version),
            ApiKey::EndTxn => written(&messages::EndTxnRequest::default(), version),
            ApiKey::TxnOffsetCommit => {
                let topic = messages::txn_offset_commit_request::TxnOffsetCommitRequestTopic::default();
                let topics = vec![topic.with_partitions(one())];
                written(&messages::TxnOffsetCommitRequest::default().with_topics(topics), version)
            }
            ApiKey::ConsumerGroupHeartbeat => {
                let topic = messages::consumer_group_heartbeat_request::TopicPartitions::default();
                let request = messages::ConsumerGroupHeartbeatRequest::default()
                    .with_subscribed_topic_names(Some(one()))
                    .with_topic_partitions(Some(vec![topic.with_partitions(one())]));
                written(&request, version)
            }
            ApiKey::ConsumerGroupDescribe => {
                written(&messages::ConsumerGroupDescribeRequest::default().with_group_ids(one()), version)
            }
            ApiKey::ListOffsets => {
                let topic =
                    messages::list_offsets_request::ListOffsetsTopic::default().with_partitions(one());
                written(&messages::ListOffsetsRequest::default().with_topics(vec![topic]), version)
            }
            ApiKey::OffsetForLeaderEpoch => {
                let topic = messages::offset_for_leader_epoch_request::OffsetForLeaderTopic::default();
                let topics = vec![topic.with_partitions(one())];
                written(&messages::OffsetForLeaderEpochRequest::default().with_topics(topics), version)
            }
            ApiKey::DescribeProducers => {
                let topic = messages::describe_producers_request::TopicRequest::default();
                let topics = vec![topic.with_partition_indexes(one())];
                written(&messages::DescribeProducersRequest::default().with_topics(topics), version)
            }
            ApiKey::DescribeTransactions => written(
                &messages::DescribeTransactionsRequest::default().with_transactional_ids(one()),
                version,
            ),
            ApiKey::ListTransactions => {
                let request = messages::ListTransactionsRequest::default().with_state_filters(one());
                written(&request.with_producer_id_filters(one()), version)
            }
            ApiKey::DescribeTopicPartitions => {
                let cursor = Some(messages::describe_topic_partitions_request::Cursor::default());
                let request = messages::DescribeTopicPartitionsRequest::default().with_topics(one());
                written(&request.with_cursor(cursor), version)
            }
            ApiKey::DescribeGroups => {
                written(&messages::DescribeGroupsRequest::default().with_groups(one()), version)
            }
            ApiKey::ListGroups => {
                let mut request = messages::ListGroupsRequest::default();
                if version >= 4 {
                    request.states_filter = one();
                }
                if version >= 5 {
                    request.types_filter = one();
                }
                written(&request, version)
            }
            ApiKey::DeleteGroups => {
                written(&messages::DeleteGroupsRequest::default().with_groups_names(one()), version)
            }
            ApiKey::DescribeLogDirs => {
                let topic = messages::describe_log_dirs_request::DescribableLogDirTopic::default();
                let topics = vec![topic.with_partitions(one())];
                written(&messages::DescribeLogDirsRequest::default().with_topics(Some(topics)), version)
            }
            _ => return administrators(key, version),
        })
    }

    /// A sample request for the admin APIs.
    fn administrators(key: ApiKey, version: i16) -> Option<BytesMut> {
        Some(match key {
            ApiKey::CreateTopics => {
                let chosen = messages::create_topics_request::CreatableReplicaAssignment::default();
                let topic = messages::create_topics_request::CreatableTopic::default()
                    .with_assignments(vec![chosen.with_broker_ids(one())])
                    .with_configs(one());
                written(&messages::CreateTopicsRequest::default().with_topics(vec![topic]), version)
            }
            ApiKey::DeleteTopics => {
                written(&messages::DeleteTopicsRequest::default().with_topic_names(one()), version)
            }
            ApiKey::CreatePartitions => {
                let chosen = messages::create_partitions_request::CreatePartitionsAssignment::default();
                let topic = messages::create_partitions_request::CreatePartitionsTopic::default()
                    .with_assignments(Some(vec![chosen.with_broker_ids(one())]));
                written(&messages::CreatePartitionsRequest::default().with_topics(vec![topic]), version)
            }
            ApiKey::DescribeConfigs => {
                let resource = messages::describe_configs_request::DescribeConfigsResource::default();
                let resources = vec![resource.with_configuration_keys(Some(one()))];
                written(&messages::DescribeConfigsRequest::default().with_resources(resources), version)
            }
            ApiKey::IncrementalAlterConfigs => {
                let resource = messages::incremental_alter_configs_request::AlterConfigsResource::default();
                let resources = vec![resource.with_configs(one())];
                written(
                    &messages::IncrementalAlterConfigsRequest::default().with_resources(resources),
                    version,
                )
            }
            ApiKey::AlterConfigs => {
                let resource = messages::alter_configs_request::AlterConfigsResource::default();
                let resources = vec![resource.with_configs(one())];
                written(&messages::AlterConfigsRequest::default().with_resources(resources), version)
            }
            ApiKey::DeleteRecords => {
                let topic =
                    messages::delete_records_request::DeleteRecordsTopic::default().with_partitions(one());
                written(&messages::DeleteRecordsRequest::default().with_topics(vec![topic]), version)
            }
            ApiKey::DescribeAcls => written(&messages::DescribeAclsRequest::default(), version),
            ApiKey::CreateAcls => {
                written(&messages::CreateAclsRequest::default().with_creations(one()), version)
            }
            ApiKey::DeleteAcls => {
                written(&messages::DeleteAclsRequest::default().with_filters(one()), version)
            }
            ApiKey::DescribeCluster => written(&messages::DescribeClusterRequest::default(), version),
            ApiKey::ElectLeaders => {
                let topic =
                    messages::elect_leaders_request::TopicPartitions::default().with_partitions(one());
                let topics = Some(vec![topic]);
                written(&messages::ElectLeadersRequest::default().with_topic_partitions(topics), version)
            }
            _ => return None,
        })
    }

    #[test]
    fn shapes_match_the_requests_that_the_library_encodes() {
        let mut tried = 0;
        for api in &APIS {
            for version in api.first()..=api.last {
                let Some(body) = sample(api.key, version) else { continue };
                let form = api.form(version).expect("the version has a layout");
                assert_eq!(shape::length(form, &body), Some(body.len()), "{:?} {version}", api.key);
                tried += 1;
            }
        }
        assert!(tried > 100);
    }

    /// Source: KIP-896. Clients such as kafka-go send the oldest version that Kafka 4 serves.
    #[test]
    fn every_api_starts_at_the_oldest_version_of_kafka_4() {
        for api in &APIS {
            let oldest = super::super::releases::versions(api.key, Release::V4_4, Mode::KRaft);
            assert_eq!(oldest.map(|(first, _)| first), Some(api.first()), "{:?}", api.key);
        }
    }

    #[test]
    fn the_library_supports_every_listed_version() {
        for api in &APIS {
            let known = api.key.valid_versions();
            assert!(known.min <= api.first() && api.last <= known.max, "{:?}", api.key);
            assert!(api.form(api.last).is_some() && api.form(api.last + 1).is_none());
            assert!(api.form(api.first() - 1).is_none());
        }
        assert!(APIS.iter().is_sorted_by_key(|api| api.key as i16));
    }
}
