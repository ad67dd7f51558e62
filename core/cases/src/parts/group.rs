//! `component: group`: one consumer group on its coordinator, driven by member requests and the clock.

use super::{Component, Part, group_text, setup};
use crate::command::{Command, Verb, at_most, list, number, one_of, small, span};
use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_protocol::config::Settings;
use kraftscope_protocol::group::assign::{Catalogue, GroupAssignment};
use kraftscope_protocol::group::offset_expiration::{OffsetTimestamps, Readers};
use kraftscope_protocol::group::offsets::Offsets;
use kraftscope_protocol::group::reconcile::Member;
use kraftscope_protocol::group::{ClassicGroup, ConsumerGroup, Requester};
use kraftscope_protocol::id::{Correlation, NodeId, Offset, Text, TopicId, TopicPartition};
use kraftscope_protocol::node::{Effect, Out};
use kraftscope_protocol::time::{Span, Time};
use kraftscope_protocol::wire::{
    ConsumerGroupHeartbeatRequest, ErrorCode, GroupMessage, HeartbeatRequest, JoinGroupRequest,
    LeaveGroupRequest, MemberEpoch, Message, OffsetCommitRequest, ServerAssignor, Strategy, Subscription,
    SyncGroupRequest,
};
use kraftscope_simulator::world::words::{self, Names};

pub(super) const COMPONENT: Component = Component {
    name: "group",
    about: "one consumer group on its coordinator, with either protocol (GroupMetadataManager)",
    verbs: &[
        setup::RELEASE,
        setup::SET,
        setup::SWITCH,
        Verb { usage: "topic NAME partitions=N", about: "Creates a topic or adds partitions to it." },
        Verb { usage: "classic", about: "Resets to an empty classic group." },
        Verb { usage: "consumer [epoch=N]", about: "Resets to an empty KIP-848 group." },
        Verb {
            usage: "member MEMBER topics=LIST [assigned=LIST] [epoch=N] [instance=ID] [rebalance-timeout=SPAN]",
            about: "KIP-848: adds a member that has reached its target assignment, by default at the group \
                epoch; partitions are written as `foo-0,foo-1`.",
        },
        Verb {
            usage: "target MEMBER:PARTITIONS...",
            about: "KIP-848: overrides the assignor's result from now on: `m1:foo-0,foo-1 m2:-`.",
        },
        Verb {
            usage: "join MEMBER [topics=LIST] [protocols=LIST] [session-timeout=SPAN] [rebalance-timeout=SPAN] [instance=ID] [owned=LIST] [generation=N] [known] [requires-id]",
            about: "JoinGroup. A new member sends no id and is assigned MEMBER; with `requires-id` it must \
                rejoin with that id (KIP-394). With `known`, it sends MEMBER even though the group does not \
                know it.",
        },
        Verb {
            usage: "sync MEMBER [MEMBER:PARTITIONS...] [generation=N] [instance=ID]",
            about: "SyncGroup, by default for the current generation; the leader supplies every member's assignment.",
        },
        Verb {
            usage: "heartbeat MEMBER [generation=N] [instance=ID]",
            about: "Heartbeat, by default for the current generation.",
        },
        Verb { usage: "leave MEMBER [instance=ID]", about: "LeaveGroup." },
        Verb {
            usage: "consumer-heartbeat MEMBER epoch=N|-1|-2 [topics=LIST] [owned=LIST] [instance=ID] [assignor=NAME] [rebalance-timeout=SPAN]",
            about: "ConsumerGroupHeartbeat: epoch 0 joins, -1 leaves, -2 leaves temporarily; omitted fields are unchanged.",
        },
        Verb {
            usage: "commit MEMBER|- PARTITION@OFFSET... [generation=N]",
            about: "OffsetCommit, with the generation or member epoch if one is given.",
        },
        Verb { usage: "committed", about: "Prints the group's committed offsets." },
        Verb {
            usage: "advance SPAN",
            about: "Advances the clock and prints any responses sent in that time.",
        },
        Verb {
            usage: "show",
            about: "Prints the group's state, then each member and each id that has been issued.",
        },
    ],
    new: || Box::new(GroupPart::new()),
};

/// Maximum number of members, of topics, and of partitions per topic.
const MAX_GROUP_ITEMS: u64 = 200;

#[derive(Debug)]
enum Group {
    Classic(ClassicGroup),
    Consumer(ConsumerGroup),
}

impl Group {
    const fn readers(&self) -> Readers<'_> {
        match self {
            Group::Classic(group) => Readers::Classic(group),
            Group::Consumer(group) => Readers::Consumer(group),
        }
    }
}

#[derive(Debug)]
struct GroupPart {
    settings: Settings,
    topics: Catalogue,
    names: Names,
    group: Group,
    planned: Option<GroupAssignment>,
    offsets: Offsets,
    timestamps: OffsetTimestamps,
    now: Time,
    started_at: Time,
    requesters: Vec<Text>,
    lines: Vec<String>,
}

impl Part for GroupPart {
    fn run(&mut self, command: &Command<'_>) -> Result<String, String> {
        self.started_at = self.now;
        if setup::run(&mut self.settings, command)? {
            return Ok(String::new());
        }
        match command.verb {
            "topic" => self.topic(command)?,
            "classic" => self.group = Group::Classic(ClassicGroup::new(name("group"))),
            "consumer" => {
                let epoch = command.or("epoch", 0, small)?;
                let group = ConsumerGroup { epoch, target_epoch: epoch, ..ConsumerGroup::new(name("group")) };
                self.group = Group::Consumer(group);
            }
            "target" => self.planned = Some(self.shares(command.positional())?),
            "advance" => self.advance(command.read(0, span)?),
            "committed" => return Ok(group_text::offsets(&self.names, &self.offsets)),
            "show" => {
                return Ok(match &self.group {
                    Group::Classic(group) => group_text::classic(&self.names, group),
                    Group::Consumer(group) => group_text::consumer(&self.names, group),
                });
            }
            "member" | "consumer-heartbeat" => self.consumer(command)?,
            "commit" => self.commit(command)?,
            _ => self.classic(command)?,
        }
        self.timestamps.follow(self.now, self.group.readers());
        Ok(core::mem::take(&mut self.lines).join("\n"))
    }
}

fn name(text: &str) -> Text {
    Text::new(text).unwrap_or_default()
}

impl GroupPart {
    fn new() -> GroupPart {
        GroupPart {
            settings: Settings::default(),
            topics: Catalogue::new(),
            names: Names::default(),
            group: Group::Classic(ClassicGroup::new(name("group"))),
            planned: None,
            offsets: Offsets::new(),
            timestamps: OffsetTimestamps::default(),
            now: Time(1_000_000),
            started_at: Time(1_000_000),
            requesters: Vec::new(),
            lines: Vec::new(),
        }
    }

    fn topic(&mut self, command: &Command<'_>) -> Result<(), String> {
        let topic = command.read(0, words::short)?;
        let partitions = command.need("partitions", at_most(MAX_GROUP_ITEMS))? as u16;
        if !self.names.0.contains(&topic) {
            if self.names.0.len() as u64 >= MAX_GROUP_ITEMS {
                return Err(format!("too many topics: the maximum is {MAX_GROUP_ITEMS}"));
            }
            self.names.0.push(topic);
        }
        let id = self.names.topic(topic.as_str())?;
        self.topics.insert(id, (topic, partitions));
        Ok(())
    }

    fn partitions(&self, text: &str) -> Result<Vec<TopicPartition>, String> {
        let mut found = list(|item: &str| self.names.partition(item))(text)?;
        found.sort_unstable();
        Ok(found)
    }

    fn subscribed(&self, text: &str) -> Result<Vec<TopicId>, String> {
        list(|item: &str| self.names.topic(item))(text)
    }

    /// Parses `m1:foo-0,foo-1 m2:-`.
    fn shares(&self, words: &[&str]) -> Result<GroupAssignment, String> {
        let share = |word: &&str| {
            let wrong = || format!("'{word}': expected MEMBER:PARTITIONS, like m1:foo-0,foo-1");
            let (member, partitions) = word.split_once(':').ok_or_else(wrong)?;
            Ok((words::short(member)?, self.partitions(partitions)?))
        };
        words.iter().map(share).collect()
    }

    /// Registers a request from this member, so that the response is printed under the member's name.
    fn ask(&mut self, member: Text) -> Requester {
        self.requesters.push(member);
        Requester { node: NodeId(0), correlation: Correlation(self.requesters.len() as u32 - 1) }
    }

    /// Prints the responses. If one was `awaited` and none was sent, prints that instead.
    fn emit(&mut self, out: Out, awaited: bool) {
        let mut told = 0;
        for effect in out.effects {
            if let Effect::Send { correlation, message: Message::Group(message), .. } = effect {
                let member = self.requesters.get(correlation.0 as usize).copied().unwrap_or_default();
                self.line(&format!("{member} <- {}", group_text::answer(&self.names, &message)));
                told += 1;
            }
        }
        if awaited && told == 0 {
            self.line("no answer yet");
        }
    }

    fn line(&mut self, text: &str) {
        let after = self.now.since(self.started_at);
        let when = if after == Span::ZERO { String::new() } else { format!("+{} ", words::show_span(after)) };
        self.lines.push(format!("{when}{text}"));
    }

    fn advance(&mut self, span: Span) {
        let until = self.now + span;
        loop {
            let next = match &self.group {
                Group::Classic(group) => group.next_deadline(),
                Group::Consumer(group) => group.next_deadline(),
            };
            let look = self.timestamps.next_look(self.group.readers(), &self.settings);
            let next = next.into_iter().chain(look).min();
            let Some(next) = next.filter(|next| *next <= until) else { break };
            self.now = self.now.max(next);
            for at in self.timestamps.take_expired(self.now, self.group.readers(), &self.settings) {
                self.offsets.remove(&at);
            }
            let mut out = Out::new(1);
            let fenced = match &mut self.group {
                Group::Classic(group) => {
                    group.on_time(self.now, &self.settings, &mut out);
                    Vec::new()
                }
                Group::Consumer(group) => group.on_time(self.now),
            };
            self.timestamps.follow(self.now, self.group.readers());
            self.emit(out, false);
            for member in fenced {
                self.line(&format!("{member} is fenced"));
            }
        }
        self.now = until;
    }

    fn classic(&mut self, command: &Command<'_>) -> Result<(), String> {
        let member = command.read(0, words::short)?;
        let asker = self.ask(member);
        let join = if command.verb == "join" { Some(self.join_request(command, member)?) } else { None };
        let assignments = match command.positional().get(1..) {
            Some(words) if command.verb == "sync" => self.shares(words)?.into_iter().collect(),
            _ => Vec::new(),
        };
        let Group::Classic(group) = &mut self.group else {
            return Err(String::from("this is a KIP-848 group: run 'classic' first"));
        };
        let now = self.now;
        let mut out = Out::new(1);
        let generation = command.or("generation", group.generation, small)?;
        let id = group.id;
        let instance = command.maybe("instance", words::short)?;
        match (command.verb, join) {
            ("join", Some(request)) => {
                group.on_join(now, asker, request, member, &self.settings, &mut out);
            }
            ("sync", _) => {
                let request = SyncGroupRequest { group: id, generation, member, instance, assignments };
                if group.on_sync(now, asker, request, &mut out) {
                    group.on_stored(now, ErrorCode::None, &self.settings, &mut out);
                }
            }
            ("heartbeat", _) => {
                let request = HeartbeatRequest { group: id, generation, member, instance };
                group.on_heartbeat(now, asker, request, &mut out);
            }
            _ => {
                let request = LeaveGroupRequest { group: id, member, instance };
                group.on_leave(now, asker, request, &self.settings, &mut out);
            }
        }
        self.emit(out, true);
        Ok(())
    }

    fn join_request(&self, command: &Command<'_>, name: Text) -> Result<JoinGroupRequest, String> {
        let strategies: Vec<(&'static str, Strategy)> =
            Strategy::ALL.iter().map(|one| (one.name(), *one)).collect();
        let protocols = command.or("protocols", Vec::from([Strategy::Range]), list(one_of(&strategies)))?;
        let subscription = Subscription {
            topics: command.or("topics", Vec::new(), |text| self.subscribed(text))?,
            owned: command.or("owned", Vec::new(), |text| self.partitions(text))?,
            generation: command.or("generation", 0, small)?,
        };
        let Group::Classic(group) = &self.group else {
            return Err(String::from("this is a KIP-848 group: run 'classic' first"));
        };
        if group.members.len() as u64 >= MAX_GROUP_ITEMS {
            return Err(format!("too many members: the maximum is {MAX_GROUP_ITEMS}"));
        }
        let knows = group.members.contains_key(&name) || group.pending.contains_key(&name);
        Ok(JoinGroupRequest {
            group: group.id,
            member: if knows || command.has("known") { name } else { Text::default() },
            instance: command.maybe("instance", words::short)?,
            session_timeout: command.or("session-timeout", Span::secs(45), span)?,
            rebalance_timeout: command.or("rebalance-timeout", Span::secs(300), span)?,
            protocols: protocols.into_iter().map(|one| (one, subscription.clone())).collect(),
            requires_known_member: command.has("requires-id"),
        })
    }

    fn consumer(&mut self, command: &Command<'_>) -> Result<(), String> {
        let member = command.read(0, words::short)?;
        let topics = command.maybe("topics", |text| self.subscribed(text))?;
        let instance = command.maybe("instance", words::short)?;
        let rebalance_timeout = command.maybe("rebalance-timeout", span)?;
        let owned = command.maybe("owned", |text| self.partitions(text))?;
        let assigned = command.or("assigned", Vec::new(), |text| self.partitions(text))?;
        let asker = self.ask(member);
        let Group::Consumer(group) = &mut self.group else {
            return Err(String::from("this is a classic group: run 'consumer' first"));
        };
        if group.members.len() as u64 >= MAX_GROUP_ITEMS {
            return Err(format!("too many members: the maximum is {MAX_GROUP_ITEMS}"));
        }
        if command.verb == "member" {
            let epoch = command.or("epoch", group.epoch, small)?;
            let session_ends = self.now + self.settings.group_consumer_session_timeout;
            let topics = topics.unwrap_or_default();
            for topic in &topics {
                group.topics.insert(*topic, self.topics.get(topic).map_or(0, |(_, count)| *count));
            }
            group.target.insert(member, assigned.clone());
            let rebalance_timeout = rebalance_timeout.unwrap_or(Span::secs(300));
            let seeded = Member {
                epoch,
                previous_epoch: epoch,
                instance,
                rebalance_timeout,
                topics,
                assigned,
                session_ends,
                ..Member::default()
            };
            group.members.insert(member, seeded);
            return Ok(());
        }
        let request = ConsumerGroupHeartbeatRequest {
            group: group.id,
            member,
            epoch: command.need("epoch", member_epoch)?,
            instance,
            rebalance_timeout,
            topics,
            assignor: command.maybe(
                "assignor",
                one_of(&[("uniform", ServerAssignor::Uniform), ("range", ServerAssignor::Range)]),
            )?,
            owned,
        };
        self.heartbeat(asker, &request);
        Ok(())
    }

    fn heartbeat(&mut self, asker: Requester, request: &ConsumerGroupHeartbeatRequest) {
        let Group::Consumer(group) = &mut self.group else { return };
        let mut out = Out::new(1);
        // A prepared assignment replaces the assignor, as in Kafka's own tests.
        let mut planned = group.clone();
        let fits = planned.admit(self.now, request, &self.topics, &self.settings) == Ok(true);
        if fits
            && planned.epoch > planned.target_epoch
            && let Some(target) = self.planned.clone()
        {
            planned.set_target(target);
            *group = planned;
            let told = group.reconcile(self.now, request, &self.settings);
            asker.answer(GroupMessage::ConsumerGroupHeartbeatResponse(told), &mut out);
        } else {
            group.on_heartbeat(self.now, asker, request, &self.topics, &self.settings, &mut out);
        }
        self.emit(out, true);
    }

    fn commit(&mut self, command: &Command<'_>) -> Result<(), String> {
        let who = command.at(0).unwrap_or_default();
        let member = if who == "-" { Text::default() } else { words::short(who)? };
        let offset = |word: &&str| {
            let wrong = || format!("'{word}': expected PARTITION@OFFSET, like foo-0@5");
            let (partition, offset) = word.split_once('@').ok_or_else(wrong)?;
            Ok((self.names.partition(partition)?, Offset(number(offset)?)))
        };
        let words = command.positional().get(1..).unwrap_or_default();
        let offsets: BTreeMap<TopicPartition, Offset> =
            words.iter().map(offset).collect::<Result<_, String>>()?;
        let request = OffsetCommitRequest {
            group: name("group"),
            generation: command.maybe("generation", small)?,
            member,
            instance: None,
            offsets: offsets.iter().map(|(&at, &to)| (at, to)).collect(),
            ..OffsetCommitRequest::default()
        };
        let checked = match &self.group {
            Group::Classic(group) => group.check_commit(&request),
            Group::Consumer(group) => group.check_commit(&request),
        };
        if checked.is_ok() {
            offsets.keys().for_each(|&at| self.timestamps.commit(self.now, at));
            self.offsets.extend(offsets);
        }
        let error = checked.err().unwrap_or(ErrorCode::None);
        let answer = group_text::answer(&self.names, &GroupMessage::OffsetCommitResponse(error));
        self.line(&format!("{who} <- {answer}"));
        Ok(())
    }
}

fn member_epoch(text: &str) -> Result<MemberEpoch, String> {
    match text {
        "-1" => Ok(MemberEpoch::Leave),
        "-2" => Ok(MemberEpoch::LeaveStatic),
        _ => small(text).map(MemberEpoch::At).map_err(|error| format!("{error}; -1 and -2 are also allowed")),
    }
}
