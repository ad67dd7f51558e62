//! The classic group protocol: JoinGroup, SyncGroup, Heartbeat and LeaveGroup.
//!
//! The simulated coordinator manages membership. The opaque data that members exchange is stored outside the
//! simulation. If it uses Kafka's consumer protocol, its topics and partitions are also passed to the simulation,
//! because a changed subscription triggers a rebalance. A static member that rejoins with a new member id keeps its
//! assignment.
//! Source: `KafkaApis.handleJoinGroupRequest` and the related handlers.

use super::commit_metadata::CommitMetadata;
use super::{Answer, Call, Caller, code, partition, read, text, write};
use crate::cluster::State;
use crate::frame::Disconnect;
use crate::shape;
use bytes::{Buf, Bytes};
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::join_group_response::JoinGroupResponseMember;
use kafka_protocol::messages::leave_group_request::MemberIdentity;
use kafka_protocol::messages::leave_group_response::MemberResponse;
use kafka_protocol::messages::{
    ConsumerProtocolAssignment, ConsumerProtocolSubscription, HeartbeatRequest, HeartbeatResponse,
    JoinGroupRequest, JoinGroupResponse, LeaveGroupRequest, LeaveGroupResponse, SyncGroupRequest,
    SyncGroupResponse,
};
use kafka_protocol::protocol::{Decodable, StrBytes};
use kraftscope_core::config::Strategy;
use kraftscope_core::group::classic;
use kraftscope_core::group::coordinator::groups::{Group, Members};
use kraftscope_core::group::coordinator::partition_of;
use kraftscope_core::group::record::has_room;
use kraftscope_core::id::{NodeId, Text, TopicId, TopicPartition};
use kraftscope_core::time::Span;
use kraftscope_core::wire::{self, ErrorCode, GroupMessage, Message};
use std::collections::{BTreeMap, BTreeSet};

/// A protocol name and its metadata, which is opaque to the coordinator.
pub(super) type Protocol = (StrBytes, Bytes);

/// A member's subscription: topic names, a regular expression, and the topics they matched at the last heartbeat.
#[derive(Clone, Debug, Default)]
pub(super) struct Subscription {
    pub(super) names: Vec<StrBytes>,
    pub(super) pattern: StrBytes,
    pub(super) topics: Vec<TopicId>,
}

/// The group data that is stored outside the simulation.
#[derive(Debug, Default)]
pub(crate) struct GroupData {
    /// The assignment protocols by group and member. Each protocol is mapped to one of the simulation's strategies.
    protocols: BTreeMap<(Text, Text), BTreeMap<Strategy, Protocol>>,
    /// The latest generation and assignment, by group and member.
    assignments: BTreeMap<(Text, Text), (i32, Bytes)>,
    /// The protocols of static members by group and instance id, because a static member joins before it has a member
    /// id.
    statics: BTreeMap<(Text, Text), BTreeMap<Strategy, Protocol>>,
    /// The member id of each static member, by group and instance id.
    instances: BTreeMap<(Text, Text), Text>,
    /// The `ProtocolType` of each group, such as `consumer` or `connect`.
    kinds: BTreeMap<Text, StrBytes>,
    /// The `client.id` of each member, by group and member.
    clients: BTreeMap<(Text, Text), String>,
    /// The subscriptions in KIP-848 groups, by group and member.
    pub(super) subscribed: BTreeMap<(Text, Text), Subscription>,
    pub(super) commit_metadata: CommitMetadata,
}

impl GroupData {
    /// A member's protocol for this strategy, and its assignment.
    pub(super) fn of(&self, who: (Text, Text), strategy: Option<Strategy>) -> (Option<&Protocol>, Bytes) {
        let protocol = strategy.and_then(|strategy| self.protocols.get(&who)?.get(&strategy));
        let given = self.assignments.get(&who).map(|(_, given)| given.clone());
        (protocol, given.unwrap_or_default())
    }

    pub(super) fn forget(&mut self, member: (Text, Text)) {
        self.protocols.remove(&member);
        self.assignments.remove(&member);
        self.subscribed.remove(&member);
        self.clients.remove(&member);
    }

    /// A member's `client.id`, or its member id if the `client.id` is unknown.
    pub(super) fn client(&self, member: (Text, Text)) -> StrBytes {
        text(self.clients.get(&member).map_or(member.1.as_str(), String::as_str))
    }

    /// Records a member's `client.id`.
    pub(super) fn set_client_id(&mut self, member: (Text, Text), client: &str) {
        if self.clients.get(&member).is_none_or(|known| known != client) {
            self.clients.insert(member, client.into());
        }
    }

    /// Records a join. A static member inherits the assignment of its previous member id, which is returned.
    fn joined(&mut self, (group, member): (Text, Text), instance: Option<Text>) -> Option<Text> {
        let earlier = instance.and_then(|instance| self.instances.insert((group, instance), member));
        if let Some(earlier) = earlier.filter(|earlier| *earlier != member)
            && let Some(given) = self.assignments.remove(&(group, earlier))
        {
            self.assignments.insert((group, member), given);
            self.protocols.remove(&(group, earlier));
        }
        earlier
    }
}

/// Maps each protocol to a simulated strategy. Custom protocols are mapped to unused strategies.
fn strategies(protocols: &[Protocol]) -> BTreeMap<Strategy, Protocol> {
    let mut known = BTreeMap::new();
    let mut others = Vec::new();
    for protocol in protocols {
        let own = Strategy::ALL.into_iter().find(|strategy| strategy.name() == protocol.0.as_str());
        match own {
            Some(strategy) => drop(known.insert(strategy, protocol.clone())),
            None => others.push(protocol.clone()),
        }
    }
    for other in others {
        if let Some(free) = Strategy::ALL.into_iter().rev().find(|strategy| !known.contains_key(strategy)) {
            known.insert(free, other);
        }
    }
    known
}

/// The strategies in the client's order of preference, without repetitions.
fn in_order(protocols: &[Protocol], known: &BTreeMap<Strategy, Protocol>) -> Vec<Strategy> {
    let ordered = protocols.iter().filter_map(|(name, _)| {
        known.iter().find(|(_, (known, _))| known == name).map(|(strategy, _)| *strategy)
    });
    let mut seen = BTreeSet::new();
    ordered.filter(|&strategy| seen.insert(strategy)).collect()
}

/// The sender of a group request: group id, member id and, for a static member, instance id.
#[derive(Clone, Copy)]
pub(super) struct MemberIds<'a>(pub(super) &'a str, pub(super) &'a str, pub(super) Option<&'a StrBytes>);

/// [`MemberIds`] as simulation values. The member id is empty until one is assigned.
#[derive(Clone, Copy)]
pub(super) struct Sender {
    pub(super) group: Text,
    pub(super) member: Text,
    pub(super) instance: Option<Text>,
}

impl MemberIds<'_> {
    /// Returns `None` if an id is invalid or their combined length is too long.
    fn known(self, state: &mut State) -> Option<Sender> {
        let MemberIds(group, member, instance) = self;
        let group = state.name(group)?;
        let member = if member.is_empty() { Text::EMPTY } else { state.name(member)? };
        let instance = match instance {
            Some(instance) => Some(state.name(instance.as_str())?),
            None => None,
        };
        has_room(group, member, instance).then_some(Sender { group, member, instance })
    }
}

impl State {
    /// Looks up a group on this broker. Fails if the broker is not its coordinator or is still loading.
    pub(super) fn group(&self, broker: NodeId, name: Text) -> Result<Option<&Group>, ErrorCode> {
        let process = self.broker(broker).ok_or(ErrorCode::CoordinatorNotAvailable)?;
        let shard = partition_of(&process.image, name).and_then(|id| process.groups.shards.get(&id));
        let shard = shard.ok_or(ErrorCode::NotCoordinator)?;
        if shard.loading.is_some() {
            return Err(ErrorCode::CoordinatorLoadInProgress);
        }
        Ok(shard.groups.get(&name))
    }
}

impl Caller<'_> {
    /// Sends a request to the group coordinator on behalf of a member. Returns `None` if the ids are invalid.
    pub(super) fn ask_group(
        &self,
        call: &Call,
        ids: MemberIds<'_>,
        compose: impl FnOnce(&mut State, Sender) -> GroupMessage,
    ) -> Result<Option<GroupMessage>, Disconnect> {
        let mut answers = self.ask(call.guest, |state| {
            ids.known(state).map(|sender| compose(state, sender).into()).into_iter().collect()
        })?;
        Ok(answers.pop().and_then(|answer| match answer {
            Message::Group(message) => Some(*message),
            _ => None,
        }))
    }
}

/// The topics and owned partitions in a member's metadata, if it uses Kafka's consumer protocol.
fn subscription(caller: &Caller<'_>, state: &State, protocols: &[Protocol]) -> Option<wire::Subscription> {
    let (_, metadata) = protocols.first()?;
    let mut left = metadata.clone();
    let form = match metadata.first_chunk() {
        Some([0, 0]) => "h[s]B",
        Some([0, _]) => "h[s]B[s[i]]",
        _ => return None,
    };
    if !shape::fits(form, metadata) {
        return None;
    }
    let version = left.get_i16().clamp(0, 3);
    let told = ConsumerProtocolSubscription::decode(&mut left, version).ok()?;
    let image = state.broker(caller.broker).map(|broker| &broker.image);
    let topics = told.topics.iter().filter_map(|name| image?.topic_named(name.as_str()));
    let owned = told.owned_partitions.iter().flat_map(|topic| {
        let known = |&index: &i32| partition(state, caller.broker, topic.topic.as_str(), index);
        topic.partitions.iter().filter_map(known).collect::<Vec<_>>()
    });
    Some(wire::Subscription { topics: topics.collect(), owned: owned.collect(), generation: 0 })
}

fn join_request(
    request: &JoinGroupRequest,
    version: i16,
    Sender { group, member, instance }: Sender,
    protocols: Vec<(Strategy, wire::Subscription)>,
) -> GroupMessage {
    let span = |millis: i32| Span::millis(millis.max(0) as u64);
    let session_timeout = span(request.session_timeout_ms);
    GroupMessage::JoinGroupRequest(wire::JoinGroupRequest {
        group,
        member,
        instance,
        session_timeout,
        // Version 0 has no rebalance timeout.
        rebalance_timeout: if version == 0 { session_timeout } else { span(request.rebalance_timeout_ms) },
        protocols,
        requires_known_member: true,
    })
}

/// The error and its reason if the group cannot use the request's protocols. Kafka checks the group id and the session
/// timeout first (`GroupCoordinatorService.joinGroup`).
fn refusal(state: &mut State, broker: NodeId, request: &JoinGroupRequest) -> Option<(i16, &'static str)> {
    let others = state.has_other_protocol_type(broker, &request.group_id, &request.protocol_type);
    let settings = &state.history.genesis().settings;
    let sessions = settings.group_min_session_timeout..=settings.group_max_session_timeout;
    Some(match () {
        () if !request.protocols.is_empty() && !others => return None,
        () if request.group_id.is_empty() => (ResponseError::InvalidGroupId.code(), "no group id"),
        () if !sessions.contains(&Span::millis(request.session_timeout_ms.max(0) as u64)) => {
            (code(ErrorCode::InvalidSessionTimeout), "invalid session timeout")
        }
        () if others => {
            (ResponseError::InconsistentGroupProtocol.code(), "the group uses a different protocol type")
        }
        () => (ResponseError::InconsistentGroupProtocol.code(), "no protocols"),
    })
}

pub(super) fn join(caller: &Caller<'_>, call: Call) -> Answer {
    let request: JoinGroupRequest = read(&call)?;
    let protocols: Vec<Protocol> =
        request.protocols.iter().map(|protocol| (protocol.name.clone(), protocol.metadata.clone())).collect();
    let known = strategies(&protocols);
    // An error response has no protocol name. Older versions do not allow null, so they get an empty string.
    let nothing = if call.version < 7 { Some(text("")) } else { None };
    let mut answer = JoinGroupResponse::default().with_generation_id(-1).with_protocol_name(nothing);
    let refusal = caller.cluster.with(|state| refusal(state, caller.broker, &request));
    if let Some((error, why)) = refusal {
        return write(
            &answer.with_error_code(error),
            call.version,
            format!("{}: {why}", request.group_id.as_str()),
        );
    }
    let group = request.group_id.as_str();
    let mut member = request.member_id.to_string();
    let instance = request.group_instance_id.as_ref();
    let pass_on = |member: &str| {
        caller.ask_group(&call, MemberIds(group, member, instance), |state, sender| {
            if !sender.member.is_empty() {
                state.group_data.protocols.insert((sender.group, sender.member), known.clone());
            }
            if let Some(instance) = sender.instance {
                state.group_data.statics.insert((sender.group, instance), known.clone());
            }
            let subscription = subscription(caller, state, &protocols).unwrap_or_default();
            let strategies = in_order(&protocols, &known).into_iter();
            let protocols = strategies.map(|strategy| (strategy, subscription.clone())).collect();
            join_request(&request, call.version, sender, protocols)
        })
    };
    let joined = loop {
        let Some(GroupMessage::JoinGroupResponse(joined)) = pass_on(&member)? else {
            let refused = answer.with_error_code(ResponseError::InvalidGroupId.code());
            return write(&refused, call.version, "invalid group, member or instance id".into());
        };
        // Older clients do not know to rejoin with the assigned member id (KIP-394), so do it for them.
        if joined.error != ErrorCode::MemberIdRequired || call.version >= 4 {
            break joined;
        }
        member = joined.member.to_string();
    };
    answer.error_code = code(joined.error);
    answer.member_id = text(joined.member.as_str());
    let reason = request.reason.as_ref().filter(|reason| !reason.is_empty());
    let reason = reason.map(|reason| format!(" ({reason})")).unwrap_or_default();
    let about = format!("{group}: {} {}{reason}", joined.member, joined.error.name());
    if !joined.error.is_none() {
        return write(&answer, call.version, about);
    }
    answer.protocol_name = joined.protocol.and_then(|one| known.get(&one)).map(|(name, _)| name.clone());
    answer.leader = text(joined.leader.as_str());
    caller.cluster.with(|state| {
        let Some(group) = state.name(group) else { return };
        let own = instance.and_then(|instance| state.name(instance.as_str()));
        let who = (group, joined.member);
        state.group_data.protocols.insert(who, known);
        state.group_data.kinds.insert(group, request.protocol_type.clone());
        state.group_data.set_client_id(who, &call.client);
        let earlier = state.group_data.joined(who, own);
        if joined.skip_assignment && call.version < 9 {
            // Without KIP-814, a returning leader is given its old id as the leader's, so that it assigns nothing.
            answer.leader = text(earlier.unwrap_or_default().as_str());
        } else {
            answer.skip_assignment = joined.skip_assignment;
            let members = joined.members.iter().map(|&(member, instance, _)| (member, instance));
            answer.members = state.group_data.members(group, joined.protocol, members);
        }
    });
    answer.generation_id = joined.generation as i32;
    write(&answer, call.version, format!("{about}, generation {}", joined.generation))
}

impl GroupData {
    /// The member list that is sent to the group leader.
    fn members(
        &self,
        group: Text,
        strategy: Option<Strategy>,
        members: impl Iterator<Item = (Text, Option<Text>)>,
    ) -> Vec<JoinGroupResponseMember> {
        let members = members.map(|(member, instance)| {
            let told = match instance {
                Some(instance) => self.statics.get(&(group, instance)),
                None => self.protocols.get(&(group, member)),
            };
            let protocol = told.zip(strategy).and_then(|(told, one)| told.get(&one));
            JoinGroupResponseMember::default()
                .with_member_id(text(member.as_str()))
                .with_group_instance_id(instance.map(|instance| text(instance.as_str())))
                .with_metadata(protocol.map(|(_, metadata)| metadata.clone()).unwrap_or_default())
        });
        members.collect()
    }
}

/// The partitions in a member's assignment, if it uses Kafka's consumer protocol.
fn partitions(caller: &Caller<'_>, state: &State, assignment: &Bytes) -> Vec<TopicPartition> {
    let mut left = assignment.clone();
    if left.len() < 2 || !shape::fits("[s[i]]B", &left[2..]) {
        return Vec::new();
    }
    let version = left.get_i16().clamp(0, 3);
    let Ok(read) = ConsumerProtocolAssignment::decode(&mut left, version) else { return Vec::new() };
    let each = read.assigned_partitions.iter().flat_map(|topic| {
        let known = |&index: &i32| partition(state, caller.broker, topic.topic.as_str(), index);
        topic.partitions.iter().filter_map(known).collect::<Vec<_>>()
    });
    each.collect()
}

impl State {
    /// Whether the group's current members use a `ProtocolType` other than this one.
    pub(super) fn has_other_protocol_type(
        &mut self,
        broker: NodeId,
        group: &str,
        protocol_type: &str,
    ) -> bool {
        let Some(name) = self.name(group) else { return false };
        let has_members = match self.group(broker, name) {
            Ok(Some(Group { members: Members::Classic(group), .. })) => !group.members.is_empty(),
            _ => false,
        };
        has_members && self.group_data.kinds.get(&name).is_some_and(|kind| kind.as_str() != protocol_type)
    }

    /// Whether the coordinator is waiting for this leader's assignment. An assignment from a rejoining leader is
    /// ignored.
    fn awaits_assignment(&self, broker: NodeId, (group, leader): (Text, Text), generation: i32) -> bool {
        let Ok(Some(Group { members: Members::Classic(group), .. })) = self.group(broker, group) else {
            return false;
        };
        group.state == classic::State::CompletingRebalance
            && group.leader == Some(leader)
            && i64::from(group.generation) == i64::from(generation)
    }
}

pub(super) fn sync(caller: &Caller<'_>, call: Call) -> Answer {
    let request: SyncGroupRequest = read(&call)?;
    let instance = request.group_instance_id.as_ref();
    let names = MemberIds(request.group_id.as_str(), request.member_id.as_str(), instance);
    let generation = request.generation_id;
    let synced = caller.ask_group(&call, names, |state, Sender { group, member: leader, instance }| {
        let counts = state.awaits_assignment(caller.broker, (group, leader), generation);
        let mut assignments = Vec::new();
        for given in &request.assignments {
            let Some(member) = state.name(given.member_id.as_str()) else { continue };
            assignments.push((member, partitions(caller, state, &given.assignment)));
            if counts {
                state.group_data.assignments.insert((group, member), (generation, given.assignment.clone()));
            }
        }
        let generation = generation.max(0) as u32;
        let member = leader;
        GroupMessage::SyncGroupRequest(wire::SyncGroupRequest {
            group,
            generation,
            member,
            instance,
            assignments,
        })
    })?;
    let Some(GroupMessage::SyncGroupResponse(synced)) = synced else {
        let refused = SyncGroupResponse::default().with_error_code(ResponseError::InvalidGroupId.code());
        return write(&refused, call.version, "invalid group, member or instance id".into());
    };
    let mut answer = SyncGroupResponse::default().with_error_code(code(synced.error));
    if synced.error.is_none() {
        answer.assignment = caller.cluster.with(|state| {
            let who = names.known(state).map(|sender| (sender.group, sender.member));
            let given = who.and_then(|who| state.group_data.assignments.get(&who));
            given.filter(|given| given.0 == generation).map(|given| given.1.clone()).unwrap_or_default()
        });
    }
    let about = format!("{}: {} {} partitions", names.0, synced.error.name(), synced.assignment.len());
    write(&answer, call.version, about)
}

pub(super) fn heartbeat(caller: &Caller<'_>, call: Call) -> Answer {
    let request: HeartbeatRequest = read(&call)?;
    let instance = request.group_instance_id.as_ref();
    let names = MemberIds(request.group_id.as_str(), request.member_id.as_str(), instance);
    let generation = request.generation_id.max(0) as u32;
    let answer = caller.ask_group(&call, names, |_, Sender { group, member, instance }| {
        GroupMessage::HeartbeatRequest(wire::HeartbeatRequest { group, generation, member, instance })
    })?;
    let (error, about) = match answer {
        Some(GroupMessage::HeartbeatResponse(error)) => (code(error), error.name()),
        _ => (ResponseError::InvalidGroupId.code(), "INVALID_GROUP_ID"),
    };
    write(&HeartbeatResponse::default().with_error_code(error), call.version, format!("{}: {about}", names.0))
}

pub(super) fn leave(caller: &Caller<'_>, call: Call) -> Answer {
    let request: LeaveGroupRequest = read(&call)?;
    let group = request.group_id.as_str();
    // Older versions have a single member id.
    let one = MemberIdentity::default().with_member_id(request.member_id.clone());
    let leaving = if call.version < 3 { vec![one] } else { request.members };
    let mut members = Vec::new();
    let mut about = Vec::new();
    for MemberIdentity { member_id, group_instance_id, reason, .. } in leaving {
        let ids = MemberIds(group, member_id.as_str(), group_instance_id.as_ref());
        let answer = caller.ask_group(&call, ids, |state, Sender { group, member, instance }| {
            state.group_data.forget((group, member));
            GroupMessage::LeaveGroupRequest(wire::LeaveGroupRequest { group, member, instance })
        })?;
        let (error, word) = match answer {
            Some(GroupMessage::LeaveGroupResponse(error)) => (code(error), error.name()),
            _ => (ResponseError::InvalidGroupId.code(), "INVALID_GROUP_ID"),
        };
        let reason = reason.map(|reason| format!(" ({reason})")).unwrap_or_default();
        about.push(format!("{} {word}{reason}", member_id.as_str()));
        let left = MemberResponse::default().with_member_id(member_id).with_error_code(error);
        members.push(left.with_group_instance_id(group_instance_id));
    }
    let about = format!("{group}: {}", about.join(", "));
    if call.version < 3 {
        let error = members.first().map_or(0, |left| left.error_code);
        return write(&LeaveGroupResponse::default().with_error_code(error), call.version, about);
    }
    write(&LeaveGroupResponse::default().with_members(members), call.version, about)
}
