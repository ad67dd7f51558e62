//! The choreography of an election: among the voters of a Raft quorum, or through ZooKeeper.

use super::cluster::ZOOKEEPER;
use super::{ANSWER, INCOMING, OUTGOING, QUESTION, Writer};
use crate::picture::Paint;
use kraftscope_core::beats::{Beat, Kind, Part, Subject};
use kraftscope_core::id::NodeId;
use kraftscope_core::note::Note;
use kraftscope_core::wire::Api;
use kraftscope_words::caption::Ballot;
use kraftscope_words::keys::Key;

/// The answers that a beat shows. Once there is a real vote, late answers to a pre-vote are left out.
pub(crate) fn ballots(beat: &Beat) -> impl Iterator<Item = Ballot> {
    let all = beat.parts.iter().filter(|part| part.kind.is_some()).filter_map(Ballot::of);
    let is_real = beat.kind == Kind::Ballot && all.clone().any(|it| !it.pre_vote);
    all.filter(move |it| !(is_real && it.pre_vote))
}

impl Writer<'_> {
    pub(super) fn election(&mut self, part: &Part, node: NodeId, note: Note) -> bool {
        let api = part.via.map_or(Api::Vote.name(), |via| via.api);
        if let Some(ballot) = Ballot::of(part) {
            if ballots(self.beat).any(|shown| shown == ballot) {
                self.answer(ballot, api);
            }
            return true;
        }
        match note {
            Note::BecameProspective { .. } | Note::RaftElectionStarted { pre_vote: true, .. } => {
                self.ask(node, note, self.say("ask.pre-vote"), false);
            }
            Note::BecameCandidate { epoch } | Note::RaftElectionStarted { epoch, .. } => {
                self.ask(node, note, self.end.count("ask.vote", epoch), true);
            }
            Note::BecameQuorumLeader { .. }
            | Note::RaftLeaderElected { .. }
            | Note::EnsembleLeaderElected { .. } => {
                self.mark(node, &self.say("won"), Paint::Lead);
            }
            Note::BecameQuorumFollower { leader, epoch }
            | Note::BecameFollower { leader: Some(leader), epoch, .. } => {
                let (is_told, claim) = (
                    part.via.is_some_and(|via| via.from == leader && via.request),
                    self.end.count("i-lead", epoch),
                );
                if !(is_told && self.message((leader, node), INCOMING, claim, (Paint::Lead, true), api)) {
                    let label = self.end.count("now-follows", self.end.stage.words.node(leader));
                    self.mark(node, &label, Paint::Blue);
                }
            }
            Note::ControllerActivated { .. } | Note::ControllerContextLoaded { .. } => {
                if self.end.stage.subject == Subject::Quorum && self.after.ensemble.is_some() {
                    self.message(
                        (ZOOKEEPER, node),
                        INCOMING,
                        self.say("state"),
                        (Paint::Heart, true),
                        "GetData",
                    );
                }
                // In the Cluster scene, gold is the colour of partition leaders only.
                let tone = if self.end.grid.is_some() { Paint::Heart } else { Paint::Lead };
                self.mark(node, &self.say("activated"), tone);
            }
            Note::ControllerResigned { .. } if self.end.grid.is_some() => {
                self.mark(node, &self.say("note.ControllerMoved"), Paint::Bad);
            }
            Note::BecameResigned { .. }
            | Note::RaftLeaderResigned { .. }
            | Note::ControllerResigned { .. } => {
                self.mark(node, &self.say("steps-down"), Paint::Bad);
            }
            Note::ControllerElected { .. } | Note::ControllerElectionLost { .. } => {
                self.race(node, matches!(note, Note::ControllerElected { .. }));
            }
            Note::ZnodeCreated { .. } if self.beat.main().count() > 1 => {}
            Note::ZnodeCreated { .. } => self.mark(node, &self.say("create"), Paint::Lead),
            _ => return false,
        }
        true
    }

    /// A broker's attempt to create `/controller`.
    fn race(&mut self, node: NodeId, has_won: bool) {
        let (key, tone) = if has_won { ("first", Paint::Lead) } else { ("too-late", Paint::Bad) };
        // A column has room for one label, which names both the request and its outcome.
        let (request, outcome, tone) = match self.end.grid {
            Some(_) => (
                String::new(),
                self.say(&format!("cluster.{key}")),
                if has_won { Paint::Heart } else { Paint::Quiet },
            ),
            None => (self.say("create"), self.say(key), tone),
        };
        self.message((node, ZOOKEEPER), INCOMING, request, (Paint::Blue, false), "Create");
        self.mark(node, &outcome, tone);
    }

    /// A request to each of the other voters.
    fn ask(&mut self, voter: NodeId, note: Note, label: String, is_binding: bool) {
        let all: Vec<NodeId> = match note {
            Note::RaftElectionStarted { partition, .. } => {
                self.row(partition).iter().flat_map(|row| row.replicas.iter()).collect()
            }
            _ => self.after.controllers.iter().filter(|it| it.voter).map(|it| it.id).collect(),
        };
        let is_answered = self.beat.parts.iter().any(|part| part.kind == Some(Kind::Ballot));
        let span = if is_answered { QUESTION } else { OUTGOING };
        let (mut is_sent, mut text) = (false, label.clone());
        for peer in all.into_iter().filter(|peer| *peer != voter) {
            // The question is the same for all, so one arrow carries it.
            if self.message((voter, peer), span, text.clone(), (Paint::Blue, is_binding), Api::Vote.name()) {
                is_sent = true;
                text.clear();
            }
        }
        if !is_sent {
            self.mark(voter, &label, Paint::Blue);
        }
    }

    fn answer(&mut self, ballot: Ballot, api: &'static str) {
        let (label, tone) = match ballot.refusal {
            Some(reason) => (self.say(&format!("refusal.{}", reason.key())), Paint::Bad),
            None => (self.say(if ballot.pre_vote { "would" } else { "yes" }), Paint::Ok),
        };
        let span = if self.beat.kind == Kind::PreVote { ANSWER } else { OUTGOING };
        self.tell((ballot.voter, ballot.candidate), span, label, (tone, !ballot.pre_vote), api);
        if ballot.deposes_voter(self.beat) {
            self.mark(ballot.voter, &self.say("steps-down"), Paint::Bad);
        }
    }
}
