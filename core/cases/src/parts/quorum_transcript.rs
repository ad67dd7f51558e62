//! Prints every message that one replica of the metadata log sends, and each change of its state.
//!
//! Timing is exact: a timer armed with a range expires at the start of that range, plus any jitter that the case sets.

use crate::command::{at_most, items, list, small};
use crate::harness::{QuorumHarness, key};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;
use kraftscope_protocol::config::Settings;
use kraftscope_protocol::id::{Correlation, NodeId, NodeList, Offset, ReplicaKey, SnapshotId};
use kraftscope_protocol::kraft::connection::NO_PROGRESS_BACKOFF;
use kraftscope_protocol::kraft::{Quorum, QuorumDisk};
use kraftscope_protocol::node::{Out, Timer};
use kraftscope_protocol::record::{Entry, MetadataRecord};
use kraftscope_protocol::time::{Span, Time};
use kraftscope_protocol::wire::{Fetched, Message, MetadataFetchRequest, QuorumResponse};
use kraftscope_simulator::world::words;

/// Maximum number of records that a case may add to one log at once.
pub(super) const MAX_APPEND_RECORDS: u64 = 1000;

/// A request that the replica has sent.
#[derive(Debug)]
struct SentRequest {
    to: NodeId,
    correlation: Correlation,
    api: &'static str,
}

/// Options that control the harness and its output.
#[derive(Clone, Debug, Default)]
pub(super) struct Options {
    /// Added to the earliest deadline of every timer that has a range.
    pub(super) jitter: Span,
    /// The APIs whose requests are printed. `None` means all.
    pub(super) watched: Option<Vec<String>>,
    /// Replaces the simulator's pause after a response with no new information.
    pub(super) no_progress_backoff: Option<Span>,
}

#[derive(Debug)]
pub(super) struct Transcript {
    harness: QuorumHarness,
    /// The voters that the replica was configured with.
    pub(super) initial_voters: Vec<u16>,
    pub(super) options: Options,
    asked: Vec<SentRequest>,
    started_at: Time,
    lines: Vec<String>,
    state: String,
}

/// Parses a replica id from 0 to 39.
pub(super) fn replica(text: &str) -> Result<u16, String> {
    let wrong = || format!("invalid replica '{text}': expected a number from 0 to 39");
    let number: u16 = text.parse().map_err(|_| wrong())?;
    if number < 40 { Ok(number) } else { Err(wrong()) }
}

/// Parses a list of replicas.
pub(super) fn replicas(text: &str) -> Result<Vec<u16>, String> {
    let found = list(replica)(text)?;
    if found.len() > 9 {
        return Err(format!("'{text}' has {} members: the maximum is 9", found.len()));
    }
    Ok(found)
}

/// Parses runs of records in the form `EPOCHxCOUNT`, such as `1x3,3x3`, or `-` for none.
pub(super) fn runs(text: &str) -> Result<Vec<(u32, u64)>, String> {
    let wrong = |item: &str| format!("'{item}': expected EPOCHxCOUNT, like 1x3");
    let run = |item: &str| {
        let (epoch, count) = item.split_once('x').ok_or_else(|| wrong(item))?;
        Ok((small(epoch).map_err(|_| wrong(item))?, at_most(MAX_APPEND_RECORDS)(count)?))
    };
    let found: Result<Vec<(u32, u64)>, String> = items(text).into_iter().map(run).collect();
    let total: u64 = found.iter().flatten().map(|(_, count)| count).sum();
    if total > MAX_APPEND_RECORDS {
        return Err(format!("'{text}' has {total} records: the maximum is {MAX_APPEND_RECORDS}"));
    }
    found
}

/// Formats an offset, or `unknown`.
pub(super) fn or_unknown(offset: Option<Offset>) -> String {
    offset.map_or(String::from("unknown"), |offset| offset.to_string())
}

/// Formats a node's number, or `none`.
pub(super) fn who(id: Option<NodeId>) -> String {
    id.map_or(String::from("none"), |id| id.number().to_string())
}

impl Transcript {
    /// Starts a replica from this disk.
    pub(super) fn boot(
        me: u16,
        voters: &[u16],
        settings: Settings,
        disk: QuorumDisk,
        options: Options,
    ) -> Transcript {
        let keys = voters.iter().map(|&n| key(n)).collect();
        let backoff = options.no_progress_backoff.unwrap_or(NO_PROGRESS_BACKOFF);
        let quorum = Quorum::new(key(me), keys, Arc::new(settings), disk).with_no_progress_backoff(backoff);
        let harness = QuorumHarness::boot(quorum, options.jitter);
        let mut transcript = Transcript {
            started_at: harness.clock.now,
            harness,
            initial_voters: voters.to_vec(),
            options,
            asked: Vec::new(),
            lines: Vec::new(),
            state: String::new(),
        };
        transcript.print();
        transcript
    }

    pub(super) const fn quorum(&self) -> &Quorum {
        &self.harness.quorum
    }

    pub(super) fn set_options(&mut self, options: Options) {
        self.harness.jitter = options.jitter;
        self.options = options;
    }

    /// Returns the output since the last call.
    pub(super) fn take_output(&mut self) -> String {
        self.started_at = self.harness.clock.now;
        core::mem::take(&mut self.lines).join("\n")
    }

    /// Adds an output line, prefixed with the time since the command started.
    pub(super) fn emit(&mut self, line: &str) {
        let after = self.harness.clock.now.since(self.started_at);
        let when = if after == Span::ZERO { String::new() } else { format!("+{} ", words::show_span(after)) };
        self.lines.push(format!("{when}{line}"));
    }

    /// Runs one input, and prints its result.
    pub(super) fn input(&mut self, input: impl FnOnce(&mut Quorum, Time, &mut Out)) {
        self.harness.input(input);
        self.print();
    }

    /// Prints the messages that the replica has sent, and its new state.
    fn print(&mut self) {
        self.harness.notes.clear();
        for (to, correlation, message) in core::mem::take(&mut self.harness.sent) {
            self.sent(to, correlation, &message);
        }
        let state = self.show();
        if state != self.state {
            self.emit(&state);
            self.state = state;
        }
    }

    fn sent(&mut self, to: NodeId, correlation: Correlation, message: &Message) {
        let text = show_message(message);
        if !message.is_request() {
            self.emit(&format!("-> {} {text}", to.number()));
            return;
        }
        self.asked.push(SentRequest { to, correlation, api: message.api() });
        let watched = self.options.watched.as_ref();
        if watched.is_none_or(|watched| watched.iter().any(|api| api == message.api())) {
            let number = self.asked.len();
            self.emit(&format!("-> {} #{number} {text}", to.number()));
        }
    }

    /// Role, epoch, leader, vote, log end and high watermark.
    pub(super) fn show(&self) -> String {
        let quorum = &self.harness.quorum;
        let mut text = format!(
            "{} epoch={} leader={} voted={} end={} hw={}",
            quorum.role().name(),
            quorum.epoch(),
            who(quorum.leader()),
            who(quorum.voted().map(|key| key.id)),
            quorum.log().end(),
            or_unknown(quorum.high_watermark())
        );
        if let Some(ballots) = quorum.role().ballots() {
            text.push_str(&format!(" granted={} refused={}", ballots.granted, ballots.refused));
        }
        if let Some(download) = quorum.download() {
            let id = show_snapshot(download.id);
            let got = download.records.len();
            text.push_str(&format!(" fetching-snapshot={id} got={got}"));
        }
        if let Some(reason) = quorum.halted() {
            text.push_str(&format!(" halted={reason:?}"));
        }
        text
    }

    /// Lists the armed timers and the time left on each.
    pub(super) fn show_timers(&self) -> String {
        self.harness.clock.show().replace("controller-", "")
    }

    /// The time left until this timer expires.
    pub(super) fn remaining(&self, timer: Timer) -> Option<Span> {
        self.harness.clock.remaining(timer)
    }

    /// Advances the clock and fires the timers that expire.
    pub(super) fn advance(&mut self, span: Span) -> Result<(), String> {
        let mut passing = self.harness.clock.pass(span);
        while self.harness.fire_next(&mut passing)? {
            self.print();
        }
        Ok(())
    }

    /// Advances the clock to this timer's deadline and fires only this timer.
    pub(super) fn fire(&mut self, timer: Timer) -> Result<(), String> {
        self.harness.fire(timer)?;
        self.print();
        Ok(())
    }

    /// Delivers a request. If there is no immediate response, prints that too.
    pub(super) fn request(&mut self, from: u16, message: Message) {
        let from = NodeId::controller(from);
        let before = self.lines.len();
        self.harness.ask(from, message);
        self.print();
        let to_it = format!("-> {} ", from.number());
        let answered =
            self.lines[before..].iter().any(|line| line.starts_with(&to_it) && !line.contains('#'));
        if !answered {
            self.emit("no answer yet");
        }
    }

    /// Delivers the response to request `number` or, by default, to the last request of this API sent to that replica.
    pub(super) fn answer(&mut self, from: u16, number: Option<u64>, message: Message) -> Result<(), String> {
        let from = NodeId::controller(from);
        let asked = match number {
            Some(number) => {
                self.asked.get((number as usize).wrapping_sub(1)).filter(|asked| asked.to == from)
            }
            None => self.asked.iter().rev().find(|asked| asked.to == from && asked.api == message.api()),
        };
        let asked = asked.ok_or_else(|| {
            format!(
                "no matching request was sent to replica {}: unexpected response '{}'",
                from.number(),
                message.api()
            )
        })?;
        if asked.api != message.api() {
            return Err(format!("request {} was {}", number.unwrap_or_default(), asked.api));
        }
        self.harness.deliver(from, asked.correlation, message);
        self.print();
        Ok(())
    }

    /// Fires the election timer and grants every vote request until the replica is the leader. Prints nothing.
    pub(super) fn win(&mut self) -> Result<(), String> {
        let result = self.harness.win();
        self.print();
        self.take_output();
        result
    }

    /// Builds a fetch at `offset` from a replica whose log matches the local log up to that offset.
    pub(super) fn fetch_of(&self, replica: u16, offset: Offset) -> MetadataFetchRequest {
        let before = offset.0.checked_sub(1).and_then(|last| self.harness.quorum.log().get(Offset(last)));
        MetadataFetchRequest {
            replica: key(replica),
            current_leader_epoch: self.harness.quorum.epoch(),
            fetch_offset: offset,
            last_fetched_epoch: before.map(|entry| entry.epoch),
            max_wait: Span::millis(500),
            high_watermark: self.harness.quorum.high_watermark(),
        }
    }
}

fn numbers(list: &NodeList) -> String {
    list.to_string()
}

/// Formats a quorum message on one line.
fn show_message(message: &Message) -> String {
    match message {
        Message::VoteRequest(request) => format!(
            "{} epoch={} last-epoch={} last-offset={}",
            if request.pre_vote { "PreVote" } else { "Vote" },
            request.replica_epoch,
            request.last_offset_epoch.map_or(String::from("none"), |epoch| epoch.to_string()),
            request.last_offset
        ),
        Message::VoteResponse(response) => format!(
            "Vote {} {} leader={} epoch={}",
            response.error.name(),
            if response.vote_granted { "granted" } else { "refused" },
            who(response.leader),
            response.epoch
        ),
        Message::BeginQuorumEpochRequest(request) => {
            format!("BeginQuorumEpoch epoch={}", request.leader_epoch)
        }
        Message::EndQuorumEpochRequest(request) => format!(
            "EndQuorumEpoch epoch={} candidates={}",
            request.leader_epoch,
            numbers(&request.preferred_candidates)
        ),
        Message::BeginQuorumEpochResponse(response) => format!("BeginQuorumEpoch {}", show_plain(response)),
        Message::EndQuorumEpochResponse(response) => format!("EndQuorumEpoch {}", show_plain(response)),
        Message::MetadataFetchRequest(request) => format!(
            "Fetch epoch={} offset={} last-epoch={} hw={}",
            request.current_leader_epoch,
            request.fetch_offset,
            request.last_fetched_epoch.map_or(String::from("none"), |epoch| epoch.to_string()),
            or_unknown(request.high_watermark)
        ),
        Message::MetadataFetchResponse(response) => {
            let data = match &response.data {
                Fetched::Records(records) => format!("records={}", show_runs(records)),
                Fetched::Diverging(at) => format!("diverging={}@{}", at.epoch, at.end),
            };
            let hw = or_unknown(response.high_watermark);
            let error = response.error.name();
            let leader = who(response.leader);
            let data = response.snapshot.map_or(data, |id| format!("snapshot={}", show_snapshot(id)));
            format!("Fetch {error} leader={leader} epoch={} hw={hw} {data}", response.epoch)
        }
        Message::FetchSnapshotRequest(request) => format!(
            "FetchSnapshot epoch={} snapshot={} position={}",
            request.current_leader_epoch,
            show_snapshot(request.snapshot),
            request.position
        ),
        Message::FetchSnapshotResponse(response) if response.error.is_none() => format!(
            "FetchSnapshot NONE snapshot={} size={} position={} records={}",
            show_snapshot(response.snapshot),
            response.size,
            response.position,
            response.records.len()
        ),
        Message::FetchSnapshotResponse(response) => format!("FetchSnapshot {}", response.error.name()),
        Message::AddRaftVoterResponse(response) | Message::RemoveRaftVoterResponse(response) => {
            format!("{} {}", message.api(), response.error.name())
        }
        Message::UpdateRaftVoterResponse(response) => format!("UpdateRaftVoter {}", show_plain(response)),
        other => String::from(other.api()),
    }
}

/// Formats the voters as `[1, 2/7]`. A directory is shown only if it differs from the initial one.
pub(super) fn show_voters(quorum: &Quorum) -> String {
    let shown: Vec<String> = quorum
        .voters()
        .keys()
        .map(|voter| match voter {
            first if first == key(voter.id.number()) => voter.id.number().to_string(),
            ReplicaKey { id, directory } => format!("{}/{}", id.number(), directory.0),
        })
        .collect();
    format!("[{}]", shown.join(", "))
}

/// Formats a snapshot id as `EPOCH@END`.
pub(super) fn show_snapshot(id: SnapshotId) -> String {
    format!("{}@{}", id.epoch, id.end)
}

fn show_plain(response: &QuorumResponse) -> String {
    format!("{} leader={} epoch={}", response.error.name(), who(response.leader), response.epoch)
}

/// Formats runs of records as `1x3,3x1`, or `-` if there are none.
fn show_runs(records: &[Entry<MetadataRecord>]) -> String {
    let mut found: Vec<(u32, u64)> = Vec::new();
    for entry in records {
        match found.last_mut() {
            Some((epoch, count)) if *epoch == entry.epoch.0 => *count += 1,
            _ => found.push((entry.epoch.0, 1)),
        }
    }
    let shown: Vec<String> = found.iter().map(|(epoch, count)| format!("{epoch}x{count}")).collect();
    if shown.is_empty() { String::from("-") } else { shown.join(",") }
}

/// Formats the log as runs of epochs.
pub(super) fn show_log(quorum: &Quorum) -> String {
    let log = quorum.log();
    show_runs(&log.read(log.start(), log.end(), log.end().saturating_sub(log.start())))
}
