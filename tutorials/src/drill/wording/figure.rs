//! The contents of a drill's figure. It is built from the situation alone, so it cannot depend on the decision.

use crate::drill::{
    Acknowledgement, Choice, Election, Membership, Replica, Replication, Situation, Truncation, Vote, Voter,
};
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_words::capital;
use kraftscope_words::words::Words;
use std::ops::Range;

/// What the deciding node sees.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Figure {
    /// The other nodes.
    pub others: Vec<FigureNode>,
    /// The messages that the decision is about.
    pub messages: Vec<Message>,
    /// The deciding node.
    pub own: FigureNode,
    /// Offsets that are marked in its log.
    pub marks: Vec<Mark>,
}

/// One node of a figure.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FigureNode {
    /// The node. It is `None` only in the default value.
    pub node: Option<NodeId>,
    /// Its name.
    pub name: String,
    /// Its role and state.
    pub tags: Vec<Tag>,
    /// Its records within [`Situation::window`]; `None` if its log is unknown or does not matter.
    pub log: Option<Vec<Record>>,
    /// What else is known about it.
    pub facts: Vec<String>,
    /// The answer that choosing this node gives.
    pub choice: Option<Choice>,
}

/// A role or a state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tag {
    /// Its name in style sheets, such as `leader` or `fenced`.
    pub kind: &'static str,
    /// Its text.
    pub text: String,
}

/// One record of a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Record {
    /// Its offset.
    pub offset: u64,
    /// Its epoch, if that matters.
    pub epoch: Option<u64>,
    /// Whether it belongs to the batch in question.
    pub in_batch: bool,
}

/// A request or a response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    /// Who sent it.
    pub heading: String,
    /// What it says.
    pub text: String,
    /// Whether the deciding node sent it.
    pub is_own: bool,
}

/// A position between two records.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mark {
    /// Its name in style sheets, such as `hw`.
    pub kind: &'static str,
    /// The offset of the record after it.
    pub offset: u64,
    /// Its label.
    pub text: String,
}

impl Mark {
    /// A mark with the label `drill.mark.KIND`.
    pub fn new(words: &Words<'_>, kind: &'static str, offset: u64) -> Mark {
        Mark { kind, offset, text: words.tell(&format!("drill.mark.{kind}"), &[("n", offset.to_string())]) }
    }
}

/// Describes a situation with the concepts of this level.
pub fn figure(words: &Words<'_>, situation: &Situation, level: u8) -> Figure {
    let builder = Builder { words, level, window: situation.window() };
    let mut figure = match situation {
        Situation::Vote(vote) => builder.vote(vote),
        Situation::Leader(election) => builder.election(election),
        Situation::HighWatermark(partition) => {
            Figure { marks: vec![Mark::new(words, "old-hw", partition.hw)], ..builder.replication(partition) }
        }
        Situation::Isr(membership) => builder.membership(membership),
        Situation::Acknowledgement(write) => builder.acknowledgement(write),
        Situation::Truncation(truncation) => builder.truncation(truncation),
    };
    figure.own.name = builder.about("you", situation.node());
    figure
}

struct Builder<'a> {
    words: &'a Words<'a>,
    level: u8,
    window: Range<u64>,
}

impl Builder<'_> {
    fn vote(&self, vote: &Vote) -> Figure {
        let with_role = |voter: &Voter, role| {
            let mut node = self.node(voter.id, &[role], Some(voter.log_end));
            if let Some(last) = node.log.iter_mut().flatten().next_back() {
                last.epoch = Some(voter.last_epoch);
                node.facts.push(self.number("last-epoch", voter.last_epoch));
            }
            node
        };
        let mut own = with_role(&vote.me, "voter");
        own.facts.push(match vote.voted_for {
            None => self.number("not-voted", vote.epoch),
            Some(voted) if voted == vote.me.id => self.number("voted-self", vote.epoch),
            Some(voted) => {
                self.text("voted", &[("n", vote.epoch.to_string()), ("node", self.words.node(voted))])
            }
        });
        let request = Message {
            heading: self.about("asks", vote.candidate.id),
            text: self.number("vote-request", vote.epoch),
            is_own: false,
        };
        Figure {
            others: vec![with_role(&vote.candidate, "candidate")],
            messages: vec![request],
            own,
            marks: Vec::new(),
        }
    }

    fn election(&self, election: &Election) -> Figure {
        let mut figure = Figure { own: self.node(election.me, &["active"], None), ..Figure::default() };
        for replica in &election.replicas {
            let membership = match replica.in_isr {
                true => "in-isr",
                false if self.level == 1 => "outside",
                false if replica.in_elr => "in-elr",
                false => "neither",
            };
            let node =
                self.node(replica.id, &[if replica.alive { "alive" } else { "fenced" }, membership], None);
            figure.others.push(FigureNode { choice: Some(Choice::Broker(replica.id)), ..node });
        }
        let order: Vec<String> =
            election.replicas.iter().map(|replica| replica.id.number().to_string()).collect();
        figure.own.facts.push(self.text("replica-list", &[("list", order.join(", "))]));
        figure.own.facts.push(self.text(if self.level > 1 { "unclean-off" } else { "no-fallback" }, &[]));
        if self.level > 1 {
            figure.own.facts.push(self.text("elr", &[]));
        }
        figure
    }

    fn replication(&self, partition: &Replication) -> Figure {
        Figure {
            others: partition.followers.iter().map(|follower| self.follower(follower)).collect(),
            own: self.node(partition.me.id, &["leader", "in-isr"], Some(partition.me.log_end)),
            ..Figure::default()
        }
    }

    fn membership(&self, it: &Membership) -> Figure {
        let seconds = |key, tenths: u64| self.text(key, &[("n", format!("{}.{}", tenths / 10, tenths % 10))]);
        let mut follower = self.follower(&it.follower);
        follower.facts.push(match it.since_fetch {
            0 => self.text("fetched-now", &[]),
            since => seconds("fetched", since),
        });
        let mut own = self.node(it.me.id, &["leader"], Some(it.me.log_end));
        if it.follower.in_isr {
            follower.facts.extend(it.since_caught_up.map(|since| seconds("caught-up", since)));
            own.facts.push(seconds("max-lag", it.max_lag));
        }
        let mut marks = vec![Mark::new(self.words, "hw", it.hw)];
        let epoch_start = Mark::new(self.words, "epoch-start", it.epoch_start);
        if it.epoch_start > self.window.start {
            marks.push(epoch_start);
        } else {
            own.facts.push(epoch_start.text);
        }
        Figure { others: vec![follower], messages: Vec::new(), own, marks }
    }

    fn acknowledgement(&self, waiting: &Acknowledgement) -> Figure {
        let mut figure = self.replication(&waiting.partition);
        for record in figure.own.log.iter_mut().flatten() {
            record.in_batch = waiting.batch.contains(&record.offset);
        }
        let offsets = self.words.offsets(Offset(waiting.batch.start), Offset(waiting.batch.end));
        figure.messages.push(Message {
            heading: self.text("producer-waits", &[]),
            text: self.text("batch", &[("offsets", offsets)]),
            is_own: false,
        });
        figure.own.facts.push(format!("min.insync.replicas = {}", waiting.min_isr));
        if !waiting.is_strict {
            figure.own.facts.push(self.text("not-strict", &[]));
        }
        // After the first level, the student works from the logs alone.
        if self.level == 1 || (waiting.partition.hw != waiting.partition.isr_end() && !waiting.is_frozen()) {
            figure.marks.push(Mark::new(self.words, "hw", waiting.partition.hw));
        }
        figure
    }

    fn truncation(&self, it: &Truncation) -> Figure {
        let mut own = self.node(it.me, &["follower"], Some(it.log_end()));
        for record in own.log.iter_mut().flatten() {
            record.epoch = it.epochs.iter().find(|epoch| record.offset < epoch.end).map(|epoch| epoch.number);
        }
        let mut leader = self.node(it.leader, &["leader"], None);
        leader.facts.push(self.text("unknown-log", &[]));
        let position = |key, epoch: u64, offset: u64| {
            self.text(key, &[("epoch", epoch.to_string()), ("n", offset.to_string())])
        };
        let last_epoch = it.epochs.last().map_or(0, |epoch| epoch.number);
        let request = Message {
            heading: self.text("you-asked", &[]),
            text: position("fetch", last_epoch, it.log_end()),
            is_own: true,
        };
        let response = Message {
            heading: self.text("leader-answers", &[]),
            text: position("diverged", it.reply.number, it.reply.end),
            is_own: false,
        };
        Figure {
            others: vec![leader],
            messages: vec![request, response],
            own,
            marks: vec![Mark::new(self.words, "hw", it.hw)],
        }
    }

    fn follower(&self, follower: &Replica) -> FigureNode {
        self.node(follower.id, &[if follower.in_isr { "in-isr" } else { "outside" }], Some(follower.log_end))
    }

    fn node(&self, node: NodeId, tags: &[&'static str], log_end: Option<u64>) -> FigureNode {
        let tag =
            |&kind: &&'static str| Tag { kind, text: self.words.tell(&format!("drill.tag.{kind}"), &[]) };
        let record = |offset| Record { offset, epoch: None, in_batch: false };
        FigureNode {
            node: Some(node),
            name: capital(&self.words.node(node)),
            tags: tags.iter().map(tag).collect(),
            log: log_end.map(|end| (self.window.start..end.min(self.window.end)).map(record).collect()),
            facts: log_end.iter().map(|end| self.number("log-end", *end)).collect(),
            choice: None,
        }
    }

    fn about(&self, key: &str, node: NodeId) -> String {
        capital(&self.text(key, &[("node", self.words.node(node))]))
    }

    fn number(&self, key: &str, number: u64) -> String {
        self.text(key, &[("n", number.to_string())])
    }

    fn text(&self, key: &str, args: &[(&str, String)]) -> String {
        self.words.tell(&format!("drill.figure.{key}"), args)
    }
}
