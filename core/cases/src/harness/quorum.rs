//! One replica of the metadata log. The caller acts as the other replicas.

use super::{Advance, Clock};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_protocol::epochs::LeaderEpochCache;
use kraftscope_protocol::id::{Correlation, DirectoryId, LeaderEpoch, NodeId, ReplicaKey};
use kraftscope_protocol::kraft::connection::ConnectionState;
use kraftscope_protocol::kraft::{Quorum, QuorumDisk};
use kraftscope_protocol::log::Log;
use kraftscope_protocol::node::{CommandResult, Effect, ElectionState, Out, Timer};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::record::{Entry, MetadataRecord};
use kraftscope_protocol::time::{Span, Time};
use kraftscope_protocol::wire::{Envelope, ErrorCode, Message, VoteResponse};

/// A replica, and what it has emitted since the caller last cleared each list.
#[derive(Debug)]
pub struct QuorumHarness {
    /// The replica.
    pub quorum: Quorum,
    /// Its time and timers.
    pub clock: Clock,
    /// Added to the earliest deadline of every timer that has a range.
    pub jitter: Span,
    /// The messages, with their recipients, oldest first.
    pub sent: Vec<(NodeId, Correlation, Message)>,
    /// The notes, oldest first.
    pub notes: Vec<Note>,
    /// The results of commands.
    pub replies: Vec<CommandResult>,
    /// Whether it has asked its process to exit.
    pub has_exited: bool,
    out: Out,
    last_request: u32,
}

impl QuorumHarness {
    /// Boots the replica.
    pub fn boot(quorum: Quorum, jitter: Span) -> QuorumHarness {
        let mut harness = QuorumHarness {
            quorum,
            clock: Clock::new(Time(1_000_000)),
            jitter,
            sent: Vec::new(),
            notes: Vec::new(),
            replies: Vec::new(),
            has_exited: false,
            out: Out::new(1),
            last_request: 1000,
        };
        harness.input(|quorum, now, out| quorum.boot(now, out));
        harness
    }

    /// Restarts the correlation ids and random choices, with another seed.
    pub fn reseed(&mut self, seed: u64) {
        self.out = Out::new(seed);
    }

    /// Calls any method of the replica, and records its effects.
    pub fn input(&mut self, input: impl FnOnce(&mut Quorum, Time, &mut Out)) {
        input(&mut self.quorum, self.clock.now, &mut self.out);
        for effect in self.out.effects.drain(..) {
            match effect {
                Effect::Send { to, correlation, message } => self.sent.push((to, correlation, message)),
                Effect::Arm(..) | Effect::Disarm(_) => self.clock.apply(&effect, self.jitter),
                Effect::Note(note) => self.notes.push(note),
                Effect::Reply(_, result) => self.replies.push(result),
                Effect::Exit { .. } => self.has_exited = true,
            }
        }
    }

    /// Fires the next timer that expires during the advance. Returns false at its end.
    ///
    /// # Errors
    /// Fails if too many timers expire.
    pub fn fire_next(&mut self, advance: &mut Advance) -> Result<bool, String> {
        let Some(timer) = self.clock.next(advance)? else { return Ok(false) };
        self.input(|quorum, now, out| quorum.on_timer(now, timer, out));
        Ok(true)
    }

    /// Advances the clock to this timer's deadline and fires only this timer.
    ///
    /// # Errors
    /// Fails if the timer is not armed.
    pub fn fire(&mut self, timer: Timer) -> Result<(), String> {
        self.clock.wait_for(timer)?;
        self.input(|quorum, now, out| quorum.on_timer(now, timer, out));
        Ok(())
    }

    /// Delivers a request, and returns the correlation id that its response will have.
    pub fn ask(&mut self, from: NodeId, message: Message) -> Correlation {
        self.last_request += 1;
        let correlation = Correlation(self.last_request);
        self.deliver(from, correlation, message);
        correlation
    }

    /// Delivers any message.
    pub fn deliver(&mut self, from: NodeId, correlation: Correlation, message: Message) {
        let envelope = Envelope { from, to: self.quorum.me().id, correlation, message };
        self.input(|quorum, now, out| quorum.on_message(now, envelope, out));
    }

    /// Starts an election, unless one is running, and grants every vote request.
    ///
    /// # Errors
    /// Fails if that does not make the replica the leader.
    pub fn win(&mut self) -> Result<(), String> {
        if !self.quorum.is_leader() && self.quorum.role().ballots().is_none() {
            self.fire(if self.clock.is_armed(Timer::Election) {
                Timer::Election
            } else {
                Timer::QuorumFetch
            })?;
        }
        // One round for the pre-votes, and one for the votes.
        for _ in 0..2 {
            let voters = *self.quorum.voters();
            for voter in voters.keys() {
                if !self.quorum.is_leader()
                    && let ConnectionState::AwaitingResponse(correlation) =
                        self.quorum.connections().state(voter.id)
                {
                    let epoch = self.quorum.epoch();
                    let grant =
                        VoteResponse { error: ErrorCode::None, leader: None, epoch, vote_granted: true };
                    self.deliver(voter.id, correlation, Message::VoteResponse(grant));
                }
            }
        }
        if self.quorum.is_leader() {
            return Ok(());
        }
        Err(format!("the replica did not become the leader: it is {}", self.quorum.role().name()))
    }
}

/// The key of replica `n`.
pub const fn key(n: u16) -> ReplicaKey {
    ReplicaKey { id: NodeId::controller(n), directory: DirectoryId(n as u32) }
}

/// Builds the records for these runs of `(epoch, count)`.
pub fn entries(runs: &[(u32, u64)]) -> Vec<Entry<MetadataRecord>> {
    let run = |&(epoch, count): &(u32, u64)| {
        (0..count).map(move |_| Entry { epoch: LeaderEpoch(epoch), body: MetadataRecord::NoOp })
    };
    runs.iter().flat_map(run).collect()
}

/// Builds a disk on which these records are flushed.
pub fn disk(election: ElectionState, runs: &[(u32, u64)]) -> QuorumDisk {
    let mut log = Log::new();
    let mut epochs = LeaderEpochCache::default();
    for entry in entries(runs) {
        epochs.assign(entry.epoch, log.end());
        log.append(entry);
    }
    log.flush();
    QuorumDisk { election, log, epochs, ..QuorumDisk::default() }
}
