//! One voter, whether up or down, and how it handles inputs.

use crate::explore::world::Input;
use kraftscope_core::config::Settings;
use kraftscope_core::id::{LeaderEpoch, NodeId, ReplicaKey};
use kraftscope_core::kraft::{Quorum, QuorumDisk};
use kraftscope_core::node::{Effect, Loss, Out, Timer};
use kraftscope_core::note::Note;
use kraftscope_core::record::MetadataRecord;
use kraftscope_core::time::Time;
use kraftscope_core::voters::VoterSet;
use kraftscope_core::wire::Envelope;
use serde::Serialize;
use std::sync::Arc;

/// The time at which every input is handled.
const NOW: Time = Time(1_000_000_000);
/// A time long after [`NOW`].
const LATER: Time = Time(2_000_000_000);

/// An action performed on a voter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Act {
    /// The process crashes.
    Crash(Loss),
    /// The process restarts.
    Start,
    /// The disk of a stopped voter is replaced with an empty one.
    ReplaceDisk,
    /// A record is appended.
    Append,
}

/// A voter in the metadata quorum.
#[derive(Clone, Debug, Serialize)]
pub struct Voter {
    key: ReplicaKey,
    voters: VoterSet,
    settings: Arc<Settings>,
    /// Whether it has been restarted.
    pub(super) restarted: bool,
    /// Its last binding vote in any incarnation, including votes for itself.
    last_vote: Option<(LeaderEpoch, NodeId)>,
    /// Whether its disk was replaced with an empty one, with or without a new directory ID.
    pub(super) lost_disk: bool,
    /// Whether it has voted twice in one epoch.
    pub(super) voted_twice: bool,
    state: State,
}

#[derive(Clone, Debug, Serialize)]
enum State {
    Up(Box<Quorum>),
    Down { disk: Box<QuorumDisk>, powered: bool },
}

impl Voter {
    /// Creates a voter with an empty disk, ready to boot.
    pub(super) fn new(key: ReplicaKey, voters: VoterSet, settings: Arc<Settings>) -> Voter {
        let quorum = Quorum::new(key, voters, settings.clone(), QuorumDisk::default());
        let state = State::Up(Box::new(quorum));
        Voter {
            key,
            voters,
            settings,
            restarted: false,
            last_vote: None,
            lost_disk: false,
            voted_twice: false,
            state,
        }
    }

    /// The node ID and directory ID.
    pub(crate) const fn key(&self) -> ReplicaKey {
        self.key
    }

    /// The node ID.
    pub(crate) const fn id(&self) -> NodeId {
        self.key.id
    }

    /// The process, if it is running.
    pub(crate) fn quorum(&self) -> Option<&Quorum> {
        match &self.state {
            State::Up(quorum) => Some(quorum),
            State::Down { .. } => None,
        }
    }

    /// Whether the machine has power, and so refuses connections instead of ignoring them.
    pub(crate) fn is_powered(&self) -> bool {
        !matches!(self.state, State::Down { powered: false, .. })
    }

    /// The disk, whether or not the process is running.
    pub(crate) fn disk(&self) -> &QuorumDisk {
        match &self.state {
            State::Up(quorum) => &quorum.disk,
            State::Down { disk, .. } => disk,
        }
    }

    /// Crashes the process.
    pub(super) fn crash(&mut self, loss: Loss) {
        if let State::Up(quorum) = &mut self.state {
            let mut disk = core::mem::take(&mut quorum.disk);
            disk.crash(loss);
            self.state = State::Down { disk: Box::new(disk), powered: loss == Loss::Nothing };
        }
    }

    fn start(&mut self, out: &mut Out) {
        if let State::Down { disk, .. } = &mut self.state {
            let disk = core::mem::take(&mut **disk);
            let mut quorum = Quorum::new(self.key, self.voters, self.settings.clone(), disk);
            quorum.boot(NOW, out);
            self.restarted = true;
            self.state = State::Up(Box::new(quorum));
        }
    }

    /// Since KIP-853, an empty disk gets a new directory ID, so the node is no longer a voter.
    fn replace_disk(&mut self) {
        if let State::Down { disk, .. } = &mut self.state {
            **disk = QuorumDisk::default();
            self.lost_disk = true;
            if self.settings.features.voter_directory_id {
                self.key.directory = self.key.directory.of_replacement();
                self.last_vote = None;
            }
        }
    }

    /// Handles an input.
    pub(super) fn step(&mut self, input: Input<Act>, out: &mut Out) {
        match input {
            Input::Act(Act::Crash(loss)) => self.crash(loss),
            Input::Act(Act::Start) => self.start(out),
            Input::Act(Act::ReplaceDisk) => self.replace_disk(),
            other => self.give(other, out),
        }
        self.count_votes(out);
    }

    fn give(&mut self, input: Input<Act>, out: &mut Out) {
        let State::Up(quorum) = &mut self.state else { return };
        match input {
            Input::Boot => quorum.boot(NOW, out),
            Input::Message { from, correlation, message } => {
                quorum.on_message(NOW, Envelope { from, to: self.key.id, correlation, message }, out);
            }
            Input::Gone(node) => quorum.on_disconnected(NOW, node, out),
            // By then, every other voter has been silent for a long time.
            Input::Fire(timer @ Timer::BeginQuorumEpoch) => quorum.on_timer(LATER, timer, out),
            Input::Fire(timer) => quorum.on_timer(NOW, timer, out),
            Input::Act(Act::Append) => {
                quorum.append(NOW, &[MetadataRecord::NoOp], out);
            }
            Input::Act(Act::Crash(_) | Act::Start | Act::ReplaceDisk) => {}
        }
    }

    fn count_votes(&mut self, out: &Out) {
        for effect in &out.effects {
            let vote = match *effect {
                Effect::Note(Note::VoteGranted { candidate, epoch, pre_vote: false }) => (epoch, candidate),
                Effect::Note(Note::BecameCandidate { epoch }) => (epoch, self.key.id),
                _ => continue,
            };
            self.voted_twice |=
                self.last_vote.is_some_and(|last| vote.0 < last.0 || (vote.0 == last.0 && vote.1 != last.1));
            self.last_vote = Some(vote);
        }
    }
}
