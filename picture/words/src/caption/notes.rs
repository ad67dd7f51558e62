//! Chooses the text for a beat in which the cluster did something, and collects its arguments.

use super::{Draft, arguments, distinct};
use crate::t;
use kraftscope_core::account::NOTICEABLE;
use kraftscope_core::beats::{Kind, Part};
use kraftscope_core::id::{NodeId, NodeKind, NodeList};
use kraftscope_core::note::{LeaderChoice, Note};
use kraftscope_core::view::member_node;
use kraftscope_core::wire::{Api, ErrorCode};
use kraftscope_core::znode::Path;

impl Draft<'_> {
    /// What the cluster did. The fields of the first main note are available as arguments.
    pub(super) fn note(&mut self) -> Option<String> {
        let part = *self.beat.main().next()?;
        let note = part.note()?;
        let key = self
            .doomed(note)
            .or_else(|| self.machine(note))
            .or_else(|| self.tier(note))
            .or_else(|| self.records(&part, note));
        let key = key.or_else(|| self.membership(note)).or_else(|| self.leadership(note));
        let key =
            key.or_else(|| self.election(note)).or_else(|| self.group(note)).or_else(|| self.log(note))?;
        if let Some(at) = part.node {
            self.node("at", at);
        }

        self.args.extend(arguments(self.words, &note));
        Some(key.to_owned())
    }

    pub(super) fn find<T>(&self, pick: impl Fn(NodeId, Note) -> Option<T>) -> Option<T> {
        self.beat.notes().find_map(|(node, note)| pick(node, note))
    }

    /// A decision of a controller that has been replaced.
    fn doomed(&mut self, note: Note) -> Option<&'static str> {
        if !self.beat.is_doomed() {
            return None;
        }
        let Note::BrokerFenced { broker, .. } = note else { return Some("doomed") };
        self.node("node", broker);
        Some("doomed.fence")
    }

    /// The text for the same change of several partitions' ISRs.
    fn isr_changes(&mut self) -> Option<(&'static str, Vec<NodeId>)> {
        let only_in = |one: NodeList, other: NodeList| distinct(one.iter().filter(|it| !other.contains(*it)));
        let changes = self.beat.main().map(|part| match part.note()? {
            Note::IsrChanged { partition, old, new, .. } => {
                Some((partition, (only_in(new, old), only_in(old, new))))
            }
            _ => None,
        });
        let (partitions, changes): (Vec<_>, Vec<_>) =
            changes.collect::<Option<Vec<_>>>()?.into_iter().unzip();
        let [(joined, left)] = <[_; 1]>::try_from(distinct(changes)).ok()?;
        if partitions.len() < 2 || joined.is_empty() == left.is_empty() {
            return None;
        }
        self.args.push(("partitions", crate::story::services::partitions(self.words, partitions)));
        Some(if left.is_empty() { ("isr.expand.several", joined) } else { ("isr.shrink.several", left) })
    }

    /// Brokers joining and leaving, and ISR changes.
    fn membership(&mut self, note: Note) -> Option<&'static str> {
        let brokers = self.beat.main().filter_map(|part| match part.note()? {
            Note::BrokerFenced { broker, .. }
            | Note::BrokerRegistered { broker, .. }
            | Note::BrokerUnfenced { broker }
            | Note::BrokerStarted { broker, .. } => Some(broker),
            Note::SessionExpired { client, .. } => Some(client),
            Note::BrokerNodeCreated { .. } => part.node,
            _ => None,
        });
        let left = |broker| {
            let leaves = |(_, note)| match note {
                Note::IsrChanged { old, new, .. } => old.contains(broker) && !new.contains(broker),
                _ => false,
            };
            self.beat.notes().any(leaves)
        };
        let leaves_isr = brokers.clone().all(left);
        let is_eligible = self.find(|_, note| {
            let Note::ElrChanged { new, .. } = note else { return None };
            brokers.clone().all(|broker| new.contains(broker)).then_some(())
        });
        let (key, who) = match note {
            Note::BrokerFenced { .. } | Note::BrokerRegistered { .. }
                if self.beat.subject.is_raft_group(self.words.mode) =>
            {
                ("expire.former", brokers.collect())
            }
            Note::BrokerFenced { .. } if is_eligible.is_some() => ("fence.elr", brokers.collect()),
            Note::BrokerFenced { .. } if leaves_isr => ("fence.isr", brokers.collect()),
            Note::BrokerFenced { .. } => ("fence", brokers.collect()),
            Note::SessionExpired { .. }
                if self
                    .find(|_, note| {
                        matches!(note, Note::ZnodeDeleted { path: Path::Controller }).then_some(())
                    })
                    .is_some() =>
            {
                ("expire.controller", brokers.collect())
            }
            Note::SessionExpired { .. } => ("expire", brokers.collect()),
            Note::BrokerUnfenced { .. } => ("unfence", brokers.collect()),
            Note::BrokerStarted { .. } | Note::BrokerNodeCreated { .. } => ("register", brokers.collect()),
            Note::IsrShrinkProposed { out, .. } => ("propose.shrink", out.iter().collect()),
            Note::IsrExpandProposed { joining, .. } => ("propose.expand", vec![joining]),
            Note::IsrChanged { .. } if let Some(several) = self.isr_changes() => several,
            Note::IsrChanged { partition, old, new, .. } => {
                let later = self.beat.main().filter_map(|part| match part.note()? {
                    Note::IsrChanged { partition: other, new, .. } if other == partition => Some(new),
                    _ => None,
                });
                // The caption describes the last frame, and a beat can change the ISR twice.
                let new = later.last().unwrap_or(new);
                let joined: Vec<NodeId> = new.iter().filter(|node| !old.contains(*node)).collect();
                let left: Vec<NodeId> = old.iter().filter(|node| !new.contains(*node)).collect();
                self.set("isr", &new.sorted());
                match (joined.is_empty(), left.is_empty()) {
                    (false, true) => ("isr.expand", joined),
                    (true, false) => ("isr.shrink", left),
                    _ => ("isr", Vec::new()),
                }
            }
            Note::ElrChanged { old, new, .. } => {
                ("elr.leave", old.iter().filter(|node| !new.contains(*node)).collect())
            }
            Note::IsrChangeAccepted { .. } => ("isr", Vec::new()),
            _ => return None,
        };
        self.who(who);
        Some(key)
    }

    fn leadership(&mut self, note: Note) -> Option<&'static str> {
        let choice = self
            .find(|_, note| if let Note::LeaderElected { choice, .. } = note { Some(choice) } else { None });
        let leaders = self.beat.main().filter_map(|part| match part.note()? {
            Note::LeaderElected { partition, leader, .. } => Some((partition, leader)),
            Note::BecameLeader { partition, .. } => Some((partition, part.node?)),
            _ => None,
        });
        Some(match note {
            Note::LeaderElected { .. } | Note::BecameLeader { .. } => {
                let became_leader = |part: &Part| matches!(part.note(), Some(Note::BecameLeader { .. }));
                let (first, leader) = leaders.clone().next()?;
                if leaders.clone().any(|(partition, _)| partition != first) {
                    let partitions = leaders.clone().map(|(partition, _)| partition);
                    self.args
                        .push(("partitions", crate::story::services::partitions(self.words, partitions)));
                    self.who(leaders.map(|(_, leader)| leader));
                    let is_known = self.beat.main().any(became_leader);
                    return Some(if is_known { "leader.known.several" } else { "leader.chosen.several" });
                }
                self.node("leader", leader);
                let is_moved = |(_, note)| matches!(note, Note::ReassignmentCompleted { .. });
                let is_old = |part: &Part| {
                    matches!(part.note(), Some(Note::LeaderElected { .. }))
                        && part.at.time + NOTICEABLE < self.beat.to.time
                };
                match choice {
                    Some(LeaderChoice::InSync | LeaderChoice::Preferred)
                        if self.beat.notes().any(is_moved) =>
                    {
                        "leader.moved"
                    }
                    Some(LeaderChoice::InSync | LeaderChoice::Preferred)
                        if !self.beat.main().any(became_leader) =>
                    {
                        "leader.chosen"
                    }
                    Some(LeaderChoice::Unclean) => "leader.unclean",
                    Some(LeaderChoice::LastKnown) => "leader.last-known",
                    Some(_) if self.beat.parts.iter().any(is_old) => "leader.late",
                    Some(LeaderChoice::Eligible) => "leader.eligible",
                    Some(LeaderChoice::InSync | LeaderChoice::Preferred) => "leader.in-sync",
                    None => "leader",
                }
            }
            Note::PartitionLeaderless { .. } => "leaderless",
            Note::BecameFollower { .. } if self.beat.kind == Kind::Resign => "resign.deposed",
            Note::LogTruncated { from, to, .. } | Note::MetadataLogTruncated { from, to, .. }
                if to < from =>
            {
                self.args.push(("offsets", self.words.offsets(to, from)));
                let part = self.beat.main().next()?;
                if let Some((epoch, _)) = self.beat.divergence(part).filter(|(_, end)| *end == to) {
                    self.set("epoch", &epoch.0);
                    return self.truncations(part).or(Some("truncate.epoch-end"));
                }
                let api = part
                    .via
                    .filter(|via| via.from.kind() == NodeKind::Broker)
                    .and_then(|via| Some((Api::from_name(via.api)?, via.request)));
                let key = match (note, api) {
                    (Note::MetadataLogTruncated { .. }, _) => "truncate.metadata",
                    (_, Some((Api::OffsetForLeaderEpoch, _))) => "truncate.epoch",
                    (_, Some((Api::Fetch, false) | (Api::AppendEntries, _))) => "truncate.diverged",
                    (Note::LogTruncated { hw, .. }, _) if hw == to => {
                        let is_common = self.beat.main().all(
                            |part| matches!(part.note(), Some(Note::LogTruncated { to, hw, .. }) if to == hw),
                        );
                        if is_common && self.truncations(part).is_some() {
                            return Some("truncate.hw.several");
                        }
                        "truncate.hw"
                    }
                    _ => "truncate",
                };
                self.truncations(part).unwrap_or(key)
            }
            _ => return None,
        })
    }

    /// The text for a beat in which several replicas of one log truncate.
    fn truncations(&mut self, first: &Part) -> Option<&'static str> {
        let all = self.beat.main().filter(|part| part.partition() == first.partition());
        let all = all.filter_map(|part| match part.note()? {
            Note::LogTruncated { from, to, .. } | Note::MetadataLogTruncated { from, to, .. }
                if to < from =>
            {
                Some((part.node?, (to, from)))
            }
            _ => None,
        });
        let (nodes, ranges): (Vec<_>, Vec<_>) = all.unzip();
        self.who(Some(distinct(nodes)).filter(|nodes| nodes.len() > 1)?);
        Some(if distinct(ranges).len() == 1 { "truncate.alike" } else { "truncate.several" })
    }

    fn group(&mut self, note: Note) -> Option<&'static str> {
        let group = |note: Note| note.fields().into_iter().find(|(name, _)| *name == "group");
        let is_alike = |part: &&Part| {
            part.note().is_some_and(|other| other.row().key == note.row().key && group(other) == group(note))
        };
        let beat = self.beat;
        let parts = beat.main().filter(is_alike);
        let is_fenced = |part: &Part| {
            beat.notes()
                .any(|(node, note)| Some(node) == part.node && matches!(note, Note::MemberFenced { .. }))
        };
        let members = parts.clone().filter_map(|part| match part.note()? {
            Note::GroupMemberJoined { member, .. }
            | Note::GroupMemberLeft { member, .. }
            | Note::GroupMemberExpired { member, .. } => member_node(member),
            _ => part.node,
        });
        let key = match note {
            Note::GroupMemberJoined { .. } => "join",
            Note::GroupMemberLeft { .. } => "leave",
            Note::GroupMemberExpired { .. } if self.beat.removes_former_members() => "leave.former",
            Note::GroupMemberExpired { .. } => "leave.expired",
            Note::PartitionRevoked { .. } if parts.clone().all(is_fenced) => "revoke.fenced",
            Note::PartitionRevoked { .. } => "revoke",
            Note::PartitionAssigned { .. } if let Some(idle) = self.beat.idle_members() => {
                self.args.push(("idle", self.words.list(idle.sorted().as_slice())));
                self.set("m", &idle.len());
                "assign.idle"
            }
            Note::PartitionAssigned { .. } => "assign",
            Note::GenerationBegan { .. } => "plan",
            Note::OffsetCommitted { .. } => "offset-commit",
            _ => return None,
        };
        // A member that is an external client has no name here.
        members.clone().next()?;
        self.who(members);
        let partitions = distinct(parts.filter_map(|part| match part.note()? {
            Note::PartitionRevoked { partition, .. }
            | Note::PartitionAssigned { partition, .. }
            | Note::OffsetCommitted { partition, .. } => Some(partition),
            _ => None,
        }));
        let names: Vec<String> =
            partitions.iter().map(|partition| self.words.partition(*partition)).collect();
        let many = t(self.words.lang, "word.partitions", &[("n", names.len().to_string())]);
        self.args.push(("which", if names.len() > 3 { many } else { self.words.join(&names) }));
        Some(if key == "offset-commit" && names.len() > 1 { "offset-commit.several" } else { key })
    }

    fn log(&mut self, note: Note) -> Option<&'static str> {
        Some(match note {
            Note::SegmentRolled { full: true, .. } => "roll",
            Note::SegmentRolled { .. } => "roll.old",
            Note::SegmentsExpired { from, to, .. } | Note::SegmentsOverSize { from, to, .. } => {
                self.args.insert(0, ("offsets", self.words.offsets(from, to)));
                if matches!(note, Note::SegmentsExpired { .. }) { "delete.age" } else { "delete.size" }
            }
            Note::SegmentInFuture { ahead, .. } => {
                self.args.insert(0, ("ahead", self.words.age(ahead)));
                "keep.future"
            }
            Note::LogCleaned { removed, tombstones, .. } => {
                self.args.insert(0, ("count", removed.to_string()));
                if tombstones > 0 { "clean.tombstones" } else { "clean" }
            }
            Note::TransactionMarkerWritten { commit: true, .. } => "marker.commit",
            Note::TransactionMarkerWritten { .. } => "marker.abort",
            Note::TransactionDecided { commit: true, .. } => "decide.commit",
            Note::TransactionDecided { .. } => "decide.abort",
            Note::ProducerFenced { .. } => "producer-fenced",
            Note::HighWatermarkFrozen { .. } => self.frozen(),
            Note::VoterChangeRefused { error: ErrorCode::RequestTimedOut, .. } => "voter-change.late",
            Note::InvariantBroken { .. } => "violation",
            _ => return None,
        })
    }
}
