//! The choreography of an election: among the voters of a Raft quorum, or through ZooKeeper.

use super::writer::{Writer, copy, row};
use super::{Answer, Callout, Load, Message, Phase, Token};
use crate::picture::Paint;
use crate::picture::icons::{CLOCK, CROWN};
use crate::picture::place::{Place, Replica};
use crate::state::committed::epoch_at;
use crate::state::{metadata, network};
use crate::{Machine, wire};
use kraftscope_core::beats::{Beat, Kind, Part, Subject};
use kraftscope_core::id::NodeId;
use kraftscope_core::note::{Note, VoteRefusal};
use kraftscope_core::view::{ClusterView, QuorumRole};
use kraftscope_core::wire::Api;
use kraftscope_words::Sign;
use kraftscope_words::caption::Ballot;
use kraftscope_words::keys::Key;

/// The answers that a beat shows. Once there is a real vote, late answers to a pre-vote are left out.
fn ballots(beat: &Beat) -> impl Iterator<Item = Ballot> {
    let all = beat.parts.iter().filter(|part| part.kind.is_some()).filter_map(Ballot::of);
    let is_real = beat.kind == Kind::Ballot && all.clone().any(|ballot| !ballot.pre_vote);
    all.filter(move |ballot| !(is_real && ballot.pre_vote))
}

impl Writer<'_> {
    pub(super) fn election(&mut self, part: &Part, node: NodeId, note: Note) -> bool {
        let stage = self.stage;
        let place = self.place(node);
        let api = part.via.map_or(Api::Vote.name(), |via| via.api);
        if let Some(ballot) = Ballot::of(part) {
            if ballots(self.beat).any(|shown| shown == ballot) {
                self.answer(ballot, api);
            }
            return true;
        }
        match note {
            Note::BecameProspective { .. } | Note::RaftElectionStarted { pre_vote: true, .. } => {
                self.canvass(node, stage.text("ask.pre-vote"), false);
            }
            Note::BecameCandidate { epoch } | Note::RaftElectionStarted { epoch, .. } => {
                self.canvass(node, stage.count("ask.vote", epoch), true);
            }
            Note::BecameQuorumLeader { .. }
            | Note::RaftLeaderElected { .. }
            | Note::EnsembleLeaderElected { .. } => {
                self.mark(place, stage.text("won"), Paint::Lead);
                self.deliver_resting_votes(node);
            }
            Note::BecameQuorumFollower { leader, epoch }
            | Note::BecameFollower { leader: Some(leader), epoch, .. } => {
                if part.via.is_some_and(|via| via.from == leader && via.request) {
                    let claim = Message::new(self.place(leader), place, Phase::Incoming, Paint::Lead, api);
                    let text = stage.count("i-lead", epoch);
                    self.announce(claim.with(Token::Icon(CROWN)), text);
                }
                // After a failed pre-vote, a controller returns to its last leader without hearing from it.
                let gives_up =
                    part.via.is_none_or(|via| via.from != leader) && self.was_prospective(node, leader);
                if gives_up {
                    self.label(place, stage.text("pre-vote-failed"), Paint::Bad);
                } else {
                    self.label(place, stage.count("now-follows", stage.words.node(leader)), Paint::Blue);
                }
            }
            Note::ControllerActivated { .. } | Note::ControllerContextLoaded { .. } => self.activate(node),
            Note::ControllerResigned { .. } => {
                self.mark(node, stage.text("note.ControllerMoved"), Paint::Bad)
            }
            Note::BecameResigned { .. } | Note::RaftLeaderResigned { .. } => {
                self.mark(place, stage.text("steps-down"), Paint::Bad);
            }
            Note::MetadataLogTruncated { from, to, .. } => {
                self.mark(node, stage.text("truncated"), Paint::Bad);
                if let Some(via) = part.via {
                    let response = Message::new(via.from, node, Phase::Incoming, Paint::Lead, api);
                    self.announce(response.responding(), stage.count("differs-at", from.min(to)));
                }
            }
            Note::ControllerElected { .. } => self.race(node, Token::Yes, "first", Paint::Ok),
            Note::ControllerElectionLost { .. } => self.race(node, Token::No, "too-late", Paint::Bad),
            Note::ZnodeCreated { .. } if self.beat.main().count() > 1 => {}
            Note::ZnodeCreated { .. } => self.mark(Place::ZooKeeper, stage.text("create"), Paint::Heart),
            _ => return false,
        }
        true
    }

    /// The votes that reach a candidate from the wire, where their failed senders have left them.
    fn deliver_resting_votes(&mut self, candidate: NodeId) {
        for flight in wire::flights(self.before, self.stage.subject) {
            let has_arrived = self.after.flights.iter().all(|other| other.id != flight.id);
            let is_own = flight.to == candidate && flight.partitions.first().copied() == self.partition();
            if is_own && has_arrived && wire::verdict(flight) == Some(true) {
                let vote = Message::new(
                    self.place(flight.from),
                    self.place(candidate),
                    Phase::Incoming,
                    Paint::Ok,
                    flight.api,
                );
                self.announce(vote.responding().with(Token::Yes), self.stage.text("vote.earlier"));
            }
        }
    }

    /// Whether the scene shows only one election, so that two candidates are rivals.
    fn has_one_election(&self) -> bool {
        self.partition().is_none() || self.stage.is_raft_group()
    }

    /// Whether a controller was asking for pre-votes to replace this leader.
    fn was_prospective(&self, node: NodeId, leader: NodeId) -> bool {
        let [before, after] =
            [self.before, self.after].map(|view| view.controllers.iter().find(|voter| voter.id == node));
        before.zip(after).is_some_and(|(before, after)| {
            before.role == QuorumRole::Prospective
                && before.epoch == after.epoch
                && after.leader == Some(leader)
        })
    }

    /// The leader of a controller that is a follower. It grants a pre-vote only if that leader has not answered it.
    fn followed_leader(&self, node: NodeId) -> Option<NodeId> {
        self.after
            .controllers
            .iter()
            .find(|voter| voter.id == node && voter.role == QuorumRole::Follower)?
            .leader
    }

    /// Notes the ballots that the tally counts at the start of the beat.
    pub(super) fn count_ballots(&mut self) {
        if matches!(self.beat.kind, Kind::Candidate | Kind::Elected) {
            for (via, candidate) in self.beat.main().filter_map(|part| part.via.zip(part.node)) {
                let is_on_wire = self.has_failed(via.from.into());
                if !is_on_wire && !via.request && (via.is(Api::Vote) || via.is(Api::RequestVote)) {
                    let is_pre_vote = self.beat.kind == Kind::Candidate;
                    self.script.decisive_ballots.push(Answer {
                        voter: via.from,
                        candidate,
                        is_yes: true,
                        is_pre_vote,
                    });
                }
            }
        }
    }

    /// Finds the metadata record that the beat is about. `machines` are those after the beat.
    pub(super) fn name_record(&mut self, machines: &[Machine]) {
        self.script.record = self.beat.main().find_map(|part| {
            let node = part.node?;
            let controller = |view: &ClusterView| view.controllers.iter().position(|other| other.id == node);
            let before = &self.before.controllers[controller(self.before)?];
            let after = &self.after.controllers[controller(self.after)?];
            let (machines, offsets) = match self.beat.kind {
                Kind::Truncate => (self.machines, after.log.end..before.log.end),
                Kind::Elected | Kind::Activate => (machines, after.epoch_start?..after.log.end),
                Kind::Action | Kind::Other => (machines, before.log.end..after.log.end),
                _ => return None,
            };
            metadata::changes(self.stage, machines, node, offsets).next()
        });
    }

    /// Whether the election that a ballot belongs to was over before its request arrived.
    fn is_late(&self, ballot: Ballot) -> bool {
        self.beat.parts.iter().any(|part| Ballot::of(part) == Some(ballot) && self.beat.is_late(part))
    }

    fn count(&mut self, ballot: Ballot) {
        let Ballot { voter, candidate, refusal, pre_vote, .. } = ballot;
        let answer = Answer { voter, candidate, is_yes: refusal.is_none(), is_pre_vote: pre_vote };
        if !network::is_cut(self.after, voter, candidate) {
            self.script.ballots.push(answer);
        }
        if refusal == Some(VoteRefusal::LogBehind) {
            self.script.log_refusals.push(answer);
        }
    }

    fn activate(&mut self, node: NodeId) {
        // Gold is the colour of a log's leader, and only this scene shows the metadata log.
        let leads_log = self.stage.subject == Subject::Quorum && self.after.zookeepers.is_empty();
        let tone = if leads_log { Paint::Lead } else { Paint::Heart };
        self.mark(Place::controller(node), self.stage.text("activated"), tone);
        if leads_log && !self.hides(Sign::MetadataLog) {
            self.fetch_first_record(node);
        }
        if self.has_control_plane() && self.after.ensemble.is_some() {
            let state = Message::new(
                Place::ZooKeeper,
                Place::controller(node),
                Phase::Incoming,
                Paint::Heart,
                "GetData",
            );
            self.announce(state.responding(), self.stage.text("state"));
        }
    }

    /// The followers fetch the first record of a leader's epoch, which commits it.
    fn fetch_first_record(&mut self, leader: NodeId) {
        let controllers = &self.after.controllers;
        let Some(own) = controllers.iter().find(|node| node.id == leader) else { return };
        let Some(first) = own.epoch_start else { return };
        for follower in controllers.iter().filter(|node| node.id != leader) {
            let Some(before) = self.before.controllers.iter().find(|node| node.id == follower.id) else {
                continue;
            };
            let Some(&cell) = follower.log.cells.iter().rfind(|cell| cell.epoch == own.epoch) else {
                continue;
            };
            // A follower that was behind gets the older records too.
            let start = first.min(before.log.end);
            let count = (start.0..=cell.offset.0).count();
            // The wire of a voter that learns of its leader in this beat carries that news.
            if before.leader != Some(leader) || epoch_at(&before.log, first) == Some(own.epoch) {
                continue;
            }
            let api = Api::Fetch.name();
            let request = Message::new(follower.id, leader, Phase::Request, Paint::Blue, api);
            if self.script.messages.iter().any(|message| message.load().is_some()) {
                self.send(request.with(Token::Question));
            } else {
                self.ask(request, self.stage.text("fetching"));
            }
            let text = match count {
                1 => self.stage.count("here", first),
                _ => self.stage.count("here.several", format!("{start}–{}", cell.offset)),
            };
            let records = Token::Load(Load::Record { cell, count, is_committed: false });
            self.announce(
                Message::new(leader, follower.id, Phase::Response, Paint::Blue, api).with(records),
                text,
            );
        }
    }

    /// A broker's attempt to create `/controller`.
    fn race(&mut self, node: NodeId, token: Token, key: &str, tone: Paint) {
        if token == Token::Yes {
            self.mark(node, self.stage.text(key), tone);
        } else {
            self.add(Callout::new(node, self.stage.text(key), tone).outlined());
        }
        let attempt = Message::new(node, Place::ZooKeeper, Phase::Incoming, tone, "Create");
        if self.stage.subject == Subject::Quorum {
            // All attempts look alike until they arrive.
            self.ask(Message { tone: Paint::Heart, ..attempt }, self.stage.text("create"));
        } else {
            self.send(attempt.with(token));
        }
    }

    /// A request to each of the other voters.
    fn canvass(&mut self, candidate: NodeId, text: String, is_binding: bool) {
        let voters: Vec<NodeId> = match self.partition() {
            Some(partition) => {
                row(self.after, partition).iter().flat_map(|row| row.replicas.iter()).collect()
            }
            None => self.after.controllers.iter().filter(|node| node.voter).map(|node| node.id).collect(),
        };
        let is_answered = self.beat.parts.iter().any(|part| part.kind == Some(Kind::Ballot));
        let phase = if is_answered { Phase::Question } else { Phase::Outgoing };
        let from = self.place(candidate);
        // A rival's requests have another colour and another track.
        let is_rival = self.has_one_election()
            && self.script.candidates.first().is_some_and(|first| *first != candidate);
        let tone = if is_rival { Paint::Heart } else { Paint::Blue };
        let label = Callout { is_filled: is_binding, ..Callout::new(from, text, tone) };
        if voters.iter().all(|voter| *voter == candidate) {
            self.add(label.clone());
        }
        for voter in voters.into_iter().filter(|voter| *voter != candidate) {
            let request =
                Message::new(from, self.place(voter), phase, tone, Api::Vote.name()).with(Token::Question);
            let request = if is_rival && !is_answered { request.responding() } else { request };
            self.say(request, label.clone());
        }
        if !self.script.candidates.contains(&candidate) {
            self.script.candidates.push(candidate);
        }
    }

    /// The candidate that has a voter's vote in the epoch of a ballot.
    fn vote_of(&self, ballot: Ballot) -> Option<NodeId> {
        let (epoch, voted) = if let Some(partition) = self.partition() {
            let raft = copy(self.after, Replica { partition, broker: ballot.voter })?.raft.as_ref()?;
            (raft.epoch.0, raft.voted)
        } else {
            let voter = self.after.controllers.iter().find(|voter| voter.id == ballot.voter)?;
            (voter.epoch.0, voter.voted)
        };
        if epoch == ballot.epoch { voted } else { None }
    }

    fn answer(&mut self, ballot: Ballot, api: &'static str) {
        let is_late = self.is_late(ballot);
        let (key, tone, token) = match ballot.refusal {
            Some(VoteRefusal::LogBehind) if is_late => ("late.log-behind".to_owned(), Paint::Bad, Token::No),
            None if is_late => ("late.yes".to_owned(), Paint::Ok, Token::Yes),
            Some(reason) => (format!("refusal.{}", reason.key()), Paint::Bad, Token::No),
            None if ballot.pre_vote => ("would".to_owned(), Paint::Ok, Token::Yes),
            None => ("yes".to_owned(), Paint::Ok, Token::Yes),
        };
        // A failed candidate counts nothing, and its request continues from the wire.
        let is_orphaned = self.has_failed(ballot.candidate.into());
        let phase = if is_late || is_orphaned || self.beat.kind == Kind::PreVote {
            Phase::Answer
        } else {
            Phase::Outgoing
        };
        let voter = self.place(ballot.voter);
        let message =
            Message::new(voter, self.place(ballot.candidate), phase, tone, api).responding().with(token);
        let message = Message { is_delayed: is_orphaned, ..message };
        let mut text = match (ballot.refusal, self.vote_of(ballot)) {
            (Some(VoteRefusal::VotedForOther), Some(voted)) if voted == ballot.voter => {
                self.stage.text("refusal.OwnCandidacy")
            }
            (Some(VoteRefusal::VotedForOther), Some(voted)) => {
                self.stage.count("refusal.voted-for", voted.number())
            }
            _ => self.stage.text(&key),
        };
        if ballot.pre_vote
            && ballot.refusal.is_none()
            && !is_late
            && let Some(leader) = self.followed_leader(ballot.voter)
        {
            text = self.stage.count("would.leader-silent", leader.number());
            self.script.unanswered_follower = Some(ballot.voter);
        }
        let first = ballots(self.beat).find(|other| other.voter == ballot.voter);
        let differs =
            first.is_some_and(|first| first.candidate != ballot.candidate && first.refusal != ballot.refusal);
        // Next to its own question, a candidate's consent would look like the answer to that.
        let is_rival = key == "would" && self.script.candidates.contains(&ballot.voter);
        // A refusal that names the vote is the same for every other candidate.
        let names_vote = ballot.refusal == Some(VoteRefusal::VotedForOther);
        if self.has_one_election() && !names_vote && (differs || is_rival) {
            text = self
                .stage
                .fill("addressed", &[("label", text), ("n", ballot.candidate.number().to_string())]);
        }
        if ballot.pre_vote {
            self.ask(message, text);
        } else {
            self.announce(message, text);
        }
        if is_orphaned {
            let request = Message::new(self.place(ballot.candidate), voter, Phase::Request, Paint::Blue, api);
            self.ask(request, self.stage.text("vote.earlier"));
            self.script.has_late_request |= is_late;
        } else if is_late {
            let request =
                Message::new(self.place(ballot.candidate), voter, Phase::Question, Paint::Quiet, api);
            self.ask(request.with(Token::Icon(CLOCK)), self.stage.text("late.request"));
            self.script.has_late_request = true;
        } else {
            self.count(ballot);
        }
        if ballot.deposes_voter(self.beat) {
            self.mark(voter, self.stage.text("steps-down"), Paint::Bad);
        }
    }
}
