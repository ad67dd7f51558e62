//! The four read modes: what a group's leader does before it answers a consumer.
//!
//! Invariant: with `read-index`, and with `lease` as long as clock drift stays within bounds, a response includes
//! everything that was committed when the request arrived. `leader-local` and `ask-followers` do not guarantee this.
//! Source: the paper, section 8; the thesis, sections 6.4 and 6.4.1.

use super::super::manager::ReplicaManager;
use super::Due;
use crate::config::ReadMode;
use crate::id::{Correlation, LeaderEpoch, NodeId, Offset, TopicPartition};
use crate::metadata::image::Image;
use crate::node::Out;
use crate::note::Note;
use crate::raft::RaftGroup;
use crate::record::{Entry, Record};
use crate::short::ShortMap;
use crate::time::Time;
use crate::wire::{
    ErrorCode, FetchRequest, FetchResponse, Fetched, FetchedPartition, ListOffsetsRequest, Message,
    OffsetForLeaderEpochRequest, OffsetSpec, PartitionRaftBody, PartitionRaftMessage,
};
use alloc::boxed::Box;
use alloc::vec::Vec;
use serde::Serialize;

/// A consumer request that a deposed leader could answer incorrectly.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum ReadRequest {
    /// A request for records.
    Fetch(FetchRequest),
    /// A request for the log end offset. (The log always starts at 0, so the start offset cannot be stale.)
    Offset(ListOffsetsRequest),
    /// A request for epoch end offsets, to detect truncation below the consumer's position (KIP-320).
    EpochEnds(OffsetForLeaderEpochRequest),
}

impl ReadRequest {
    /// The partitions whose leadership must be confirmed.
    fn partitions(&self) -> Vec<TopicPartition> {
        match self {
            ReadRequest::Fetch(request) => request.partitions.iter().map(|asked| asked.partition).collect(),
            ReadRequest::Offset(request) if request.offset == OffsetSpec::Earliest => Vec::new(),
            ReadRequest::Offset(request) => alloc::vec![request.partition],
            ReadRequest::EpochEnds(request) => {
                request.partitions.iter().map(|asked| asked.partition).collect()
            }
        }
    }

    /// The fetch, if it is one.
    const fn as_fetch(&self) -> Option<&FetchRequest> {
        match self {
            ReadRequest::Fetch(request) => Some(request),
            ReadRequest::Offset(_) | ReadRequest::EpochEnds(_) => None,
        }
    }
}

/// A pending consumer read.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct RaftRead {
    /// The consumer.
    pub from: NodeId,
    /// The correlation id of the request.
    pub correlation: Correlation,
    /// The request.
    pub question: ReadRequest,
    /// When it arrived. Only a round that started at or after this time can confirm it.
    pub asked: Time,
    /// When it times out.
    pub until: Time,
    /// The unsettled partitions, each with the number of followers yet to respond; 0 if it waits for a round.
    pub waits: ShortMap<TopicPartition, u32>,
    /// The partitions that could not be confirmed on arrival, because this broker was not their leader or was in doubt.
    /// They are rejected even if it has since won an election, because a new leader does not know what is committed.
    pub refused: Vec<TopicPartition>,
    /// The records that followers returned.
    pub found: ShortMap<TopicPartition, (NodeId, Entry<Record>)>,
}

/// The response to a consumer for one partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ReadAnswer {
    /// The partition.
    pub partition: TopicPartition,
    /// The consumer.
    pub reader: NodeId,
    /// The high watermark in the response.
    pub hw: Offset,
    /// When the request arrived.
    pub asked: Time,
    /// When it was answered.
    pub at: Time,
}

impl ReplicaManager {
    /// Records the responses to a consumer until the next input.
    pub(in super::super) fn note_answers(
        &mut self,
        asked: Time,
        reader: NodeId,
        partitions: &[FetchedPartition],
    ) {
        let Some(rafts) = &mut self.rafts else { return };
        let at = rafts.now;
        let told = partitions.iter().filter(|answer| answer.error.is_none());
        rafts.answered.extend(told.map(|answer| ReadAnswer {
            partition: answer.partition,
            reader,
            hw: answer.high_watermark,
            asked,
            at,
        }));
    }

    /// Clears the recorded responses at the start of a new input.
    pub(in super::super) fn forget_answers(&mut self, now: Time) {
        if let Some(rafts) = &mut self.rafts {
            rafts.now = now;
            rafts.answered.clear();
        }
    }

    /// Handles a consumer request other than a fetch.
    pub(in super::super) fn on_question(
        &mut self,
        now: Time,
        image: &Image,
        asker: (NodeId, Correlation),
        question: ReadRequest,
        out: &mut Out,
    ) {
        if let Some(question) = self.hold_read(now, image, asker, question, out) {
            self.answer_question(image, asker, &question, &[], out);
        }
    }

    /// Holds a consumer's read for confirmation, or returns it if it can be answered immediately.
    pub(in super::super) fn hold_read(
        &mut self,
        now: Time,
        image: &Image,
        (from, correlation): (NodeId, Correlation),
        question: ReadRequest,
        out: &mut Out,
    ) -> Option<ReadRequest> {
        let Some(rafts) = &self.rafts else { return Some(question) };
        let (waits, refused) = match (rafts.read_mode, question.as_fetch()) {
            (ReadMode::LeaderLocal, _) | (ReadMode::AskFollowers, None) => Default::default(),
            (ReadMode::ReadIndex | ReadMode::Lease, _) => self.unconfirmed(now, from, &question, out),
            (ReadMode::AskFollowers, Some(request)) => (self.unknown_here(request, out), Vec::new()),
        };
        if waits.is_empty() {
            return Some(question);
        }
        let confirms = rafts.read_mode != ReadMode::AskFollowers;
        // fetch.max.wait.ms is how long a consumer waits for records, not for a majority.
        let max_wait = if confirms { None } else { question.as_fetch().map(|request| request.max_wait) };
        let until = now + max_wait.unwrap_or(rafts.options.silence());
        let ids: Vec<TopicPartition> = waits.keys().copied().collect();
        let fetched = question.as_fetch().map_or(&[][..], |request| &request.partitions);
        let offsets: ShortMap<TopicPartition, Offset> =
            fetched.iter().map(|asked| (asked.partition, asked.fetch_offset)).collect();
        let found = ShortMap::new();
        let read = RaftRead { from, correlation, question, asked: now, until, waits, refused, found };
        let rafts = self.rafts.as_mut()?;
        let key = rafts.reads.park(read);
        rafts.due.insert((until, Due::Read(key)));
        for id in ids {
            if confirms {
                self.with_group(now, image, id, None, out, |group, disk, out| {
                    group.begin_round(disk, now, out)
                });
                self.settle_reads(now, image, id, out);
            } else if let Some(&offset) = offsets.get(&id) {
                self.ask_followers(key, id, offset, out);
            }
        }
        self.arm_rafts(now, out);
        None
    }

    /// Rejects a read if no majority has responded within the allowed silence. It would wait in vain and hold up the
    /// other partitions in its fetch.
    pub(in super::super) fn check_confirmable(&self, partition: TopicPartition) -> Result<(), ErrorCode> {
        let Some(rafts) = &self.rafts else { return Ok(()) };
        let confirms = matches!(rafts.read_mode, ReadMode::ReadIndex | ReadMode::Lease);
        let in_doubt = rafts.groups.get(&partition).is_some_and(|group| group.is_in_doubt(rafts.now));
        if confirms && in_doubt { Err(ErrorCode::NotLeaderOrFollower) } else { Ok(()) }
    }

    /// Rejects a reader that has read past this leader's log or from a later epoch. A leader has every committed record
    /// (the paper, figure 3: leader completeness), and consumers read only committed records unless followers are
    /// asked. This leader must therefore be stale and must not report a truncation.
    pub(in super::super) fn check_complete(
        &self,
        partition: TopicPartition,
        read_to: Offset,
        read_epoch: Option<LeaderEpoch>,
    ) -> Result<(), ErrorCode> {
        let reads_committed =
            self.rafts.as_ref().is_some_and(|rafts| rafts.read_mode != ReadMode::AskFollowers);
        if !reads_committed {
            return Ok(());
        }
        let Some(replica) = self.disk.replicas.get(&partition) else { return Ok(()) };
        if read_epoch > Some(replica.vote.epoch) {
            return Err(ErrorCode::UnknownLeaderEpoch);
        }
        if read_to > replica.leo() { Err(ErrorCode::OffsetNotAvailable) } else { Ok(()) }
    }

    /// The partitions whose leadership still needs confirming, and those for which it cannot be confirmed.
    fn unconfirmed(
        &self,
        now: Time,
        reader: NodeId,
        question: &ReadRequest,
        out: &mut Out,
    ) -> (ShortMap<TopicPartition, u32>, Vec<TopicPartition>) {
        let mut waits = ShortMap::new();
        let mut refused = Vec::new();
        for partition in question.partitions() {
            let group = self.rafts.as_ref().and_then(|rafts| rafts.groups.get(&partition));
            let Some(group) = group.filter(|group| group.is_leader() && !group.is_in_doubt(now)) else {
                refused.push(partition);
                continue;
            };
            match group.lease_until(now).filter(|&until| until > now && group.knows_commits()) {
                Some(until) => out.note(Note::ReadUnderLease { partition, reader, left: until.since(now) }),
                None => {
                    waits.insert(partition, 0);
                }
            }
        }
        (waits, refused)
    }

    /// The partitions in which the leader has no committed record at the requested offset.
    fn unknown_here(&self, request: &FetchRequest, out: &mut Out) -> ShortMap<TopicPartition, u32> {
        let mut waits = ShortMap::new();
        for asked in &request.partitions {
            let partition = asked.partition;
            let offset = asked.fetch_offset;
            let group = self.rafts.as_ref().and_then(|rafts| rafts.groups.get(&partition));
            let Some(group) = group.filter(|group| group.is_leader() && group.high_watermark() <= offset)
            else {
                continue;
            };
            let followers = group.members().len().saturating_sub(1);
            if followers > 0 {
                out.note(Note::FollowersAsked { partition, offset, followers });
                waits.insert(partition, followers);
            }
        }
        waits
    }

    fn ask_followers(&mut self, key: u32, id: TopicPartition, offset: Offset, out: &mut Out) {
        let Some(members) =
            self.rafts.as_ref().and_then(|rafts| rafts.groups.get(&id)).map(RaftGroup::members)
        else {
            return;
        };
        for to in members.without(self.me).iter() {
            let body = PartitionRaftBody::AskRecord(offset);
            let message = PartitionRaftMessage { partition: id, body };
            out.send(to, Correlation(key), Message::PartitionRaft(Box::new(message)));
        }
    }

    /// Called after a group has heard from its members. Settles the reads that its round confirms, and those it can
    /// never confirm because it lost leadership.
    pub(super) fn settle_reads(&mut self, now: Time, image: &Image, id: TopicPartition, out: &mut Out) {
        let Some(rafts) = self.rafts.as_mut().filter(|rafts| rafts.reads.keys_end() > 0) else { return };
        let group = rafts.groups.get(&id);
        let leads = group.is_some_and(RaftGroup::is_leader);
        let knows = group.is_some_and(RaftGroup::knows_commits);
        let confirmed = if knows { group.and_then(|group| group.confirmed(now)) } else { None };
        for key in 0..rafts.reads.keys_end() {
            let Some(rafts) = &mut self.rafts else { return };
            let Some(read) = rafts.reads.get_mut(key) else { continue };
            let settled = !leads || confirmed.is_some_and(|at| at >= read.asked);
            if read.waits.get(&id) != Some(&0) || !settled {
                continue;
            }
            read.waits.remove(&id);
            let reader = read.from;
            let waited = now.since(read.asked);
            let done = read.waits.is_empty();
            if leads {
                out.note(Note::ReadConfirmed { partition: id, reader, waited });
            }
            if done {
                self.answer_read(now, image, key, out);
            }
        }
    }

    /// Handles a follower's response to a record query.
    pub(super) fn on_record_answer(
        &mut self,
        now: Time,
        image: &Image,
        (follower, correlation): (NodeId, Correlation),
        (id, offset): (TopicPartition, Offset),
        entry: Option<Entry<Record>>,
        out: &mut Out,
    ) {
        let key = correlation.0;
        let Some(rafts) = &mut self.rafts else { return };
        let Some(read) = rafts.reads.get_mut(key) else { return };
        let asked = |read: &RaftRead| {
            let fetched = read.question.as_fetch().map_or(&[][..], |request| &request.partitions);
            fetched.iter().any(|asked| (asked.partition, asked.fetch_offset) == (id, offset))
        };
        if !asked(read) {
            return;
        }
        let Some(owed) = read.waits.get_mut(&id).filter(|owed| **owed > 0) else { return };
        *owed -= 1;
        if *owed == 0 {
            read.waits.remove(&id);
        }
        if let Some(entry) = entry {
            read.found.entry(id).or_insert((follower, entry));
        }
        if read.waits.is_empty() {
            self.answer_read(now, image, key, out);
        }
    }

    /// Answers a read that has nothing left to wait for.
    fn answer_read(&mut self, now: Time, image: &Image, key: u32, out: &mut Out) {
        let Some(read) = self.take_read(key) else { return };
        let asker = (read.from, read.correlation);
        match read.question {
            ReadRequest::Fetch(request) if read.found.is_empty() && read.refused.is_empty() => {
                let max_wait = (read.asked + request.max_wait).since(now);
                let request = FetchRequest { max_wait, ..request };
                self.answer_or_park(image, asker, read.asked, request, out);
            }
            ReadRequest::Fetch(_) => self.answer_with(image, &read, &read.refused, out),
            ReadRequest::Offset(_) | ReadRequest::EpochEnds(_) => {
                self.answer_question(image, asker, &read.question, &read.refused, out);
            }
        }
    }

    /// Times out a read. Unconfirmed partitions are rejected, and missing follower responses count as unknown.
    pub(super) fn expire_read(&mut self, now: Time, image: &Image, key: u32, out: &mut Out) {
        let Some(read) = self.take_read(key) else { return };
        let reader = read.from;
        let waited = now.since(read.asked);
        let unconfirmed = read.waits.iter().filter(|(_, owed)| **owed == 0).map(|(&partition, _)| partition);
        let mut unconfirmed: Vec<TopicPartition> = unconfirmed.collect();
        for &partition in &unconfirmed {
            out.note(Note::ReadUnconfirmed { partition, reader, waited });
        }
        unconfirmed.extend(&read.refused);
        match read.question {
            ReadRequest::Fetch(_) => self.answer_with(image, &read, &unconfirmed, out),
            ReadRequest::Offset(_) | ReadRequest::EpochEnds(_) => {
                let asker = (read.from, read.correlation);
                self.answer_question(image, asker, &read.question, &unconfirmed, out);
            }
        }
    }

    /// Answers a non-fetch request, rejecting the unconfirmed partitions.
    fn answer_question(
        &self,
        image: &Image,
        (from, correlation): (NodeId, Correlation),
        question: &ReadRequest,
        unconfirmed: &[TopicPartition],
        out: &mut Out,
    ) {
        let message = match question {
            ReadRequest::Fetch(_) => return,
            ReadRequest::Offset(request) => {
                let mut response = self.list_offsets(image, *request);
                if unconfirmed.contains(&request.partition) {
                    response.error = ErrorCode::NotLeaderOrFollower;
                    response.offset = Offset(0);
                }
                Message::ListOffsetsResponse(response)
            }
            ReadRequest::EpochEnds(request) => {
                let mut response = self.epoch_ends(image, request);
                for answer in response
                    .partitions
                    .iter_mut()
                    .filter(|partition| unconfirmed.contains(&partition.partition))
                {
                    answer.error = ErrorCode::NotLeaderOrFollower;
                    answer.leader_epoch = None;
                    answer.end_offset = None;
                }
                Message::OffsetForLeaderEpochResponse(response)
            }
        };
        out.respond(from, correlation, message);
    }

    fn take_read(&mut self, key: u32) -> Option<RaftRead> {
        let rafts = self.rafts.as_mut()?;
        let read = rafts.reads.take(key)?;
        rafts.due.remove(&(read.until, Due::Read(key)));
        Some(read)
    }

    /// Answers a fetch, using followers' records where the leader has none and rejecting the unconfirmed partitions.
    fn answer_with(&mut self, image: &Image, read: &RaftRead, unconfirmed: &[TopicPartition], out: &mut Out) {
        let Some(request) = read.question.as_fetch() else { return };
        let mut partitions = self.read(image, request, None, read.from, out);
        for answer in &mut partitions {
            let id = answer.partition;
            if unconfirmed.contains(&id) {
                answer.error = ErrorCode::NotLeaderOrFollower;
                answer.data = Fetched::Records(Vec::new());
            }
            if let Some(&(from, entry)) = read.found.get(&id) {
                add_found(answer, request, from, entry, out);
            }
        }
        self.note_answers(read.asked, read.from, &partitions);
        out.respond(read.from, read.correlation, Message::FetchResponse(FetchResponse { partitions }));
    }

    /// Drops the reads of `node` after its connection broke.
    pub(in super::super) fn drop_reads_of(&mut self, node: NodeId) {
        let keys: Vec<u32> = match &self.rafts {
            Some(rafts) => {
                rafts.reads.iter().filter(|(_, read)| read.from == node).map(|(key, _)| key).collect()
            }
            None => return,
        };
        for key in keys {
            self.take_read(key);
        }
    }
}

/// Adds a follower's record to an empty response.
fn add_found(
    answer: &mut FetchedPartition,
    request: &FetchRequest,
    from: NodeId,
    entry: Entry<Record>,
    out: &mut Out,
) {
    if !answer.error.is_none() {
        return;
    }
    let asked = request.partitions.iter().find(|asked| asked.partition == answer.partition);
    let Some(asked) = asked else { return };
    if matches!(&answer.data, Fetched::Records(records) if !records.is_empty()) {
        return;
    }
    let partition = answer.partition;
    let offset = asked.fetch_offset;
    let hw = answer.high_watermark;
    if hw <= offset {
        out.note(Note::UncommittedReturned { partition, offset, hw, from });
    }
    answer.data = Fetched::Records(alloc::vec![entry]);
}
