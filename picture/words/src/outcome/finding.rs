//! A run that is being put into words, and the statements that a verdict is made of.

use super::{Run, changes, harms, stops};
use crate::caption::rounded;
use crate::story::services::{self, Named};
use crate::words::Words;
use crate::{Lang, capital};
use kraftscope_core::account::{
    self, Account, HarmKind, NOTICEABLE, PartitionTimeline, Service, Stop, Turn, TurningPoint,
};
use kraftscope_core::beats::Subject;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;
use kraftscope_core::view::{ClusterView, Health, PartitionView};

pub(super) type Arg = (&'static str, String);

/// One run with its account, and the findings from which its verdict and its report are written.
pub(super) struct Analysis<'a> {
    pub(super) words: Words<'a>,
    pub(super) subject: Subject,
    pub(super) run: Run<'a>,
    pub(super) account: Account<'a>,
    /// The cluster at the end.
    pub(super) view: ClusterView,
    /// The partition of the scene that has suffered most.
    pub(super) partition: Option<TopicPartition>,
    /// What the verdict must not leave out.
    pub(super) points: Vec<TurningPoint>,
    /// Those of them that are stops in the scene's partitions.
    pub(super) stops: Vec<Stop>,
    /// The harms, the stops and then the final state.
    pub(super) findings: Vec<Finding>,
}

/// The parts of a verdict, in their order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Topic {
    Harm(HarmKind),
    Writes,
    Reads,
    /// A line of the final state, with its place among them.
    State(usize),
}

/// Where a line of the final state appears.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd)]
pub(super) enum Notice {
    /// Below the timeline, and in any verdict that has room for it.
    Stated,
    /// Below the timeline, and in a verdict that has nothing worse.
    Listed,
    /// Only in such a verdict, because a lane shows it. A stop that no record has met counts as such a line.
    ShownInLane,
    /// Only if another run differs, because nothing has changed or another finding implies it.
    Compared,
}

#[derive(Clone, Debug)]
pub(super) struct Finding {
    pub(super) topic: Topic,
    pub(super) text: String,
    pub(super) reason: Option<String>,
    pub(super) notice: Notice,
    /// The duration in its text, which chance can alter. Zero if it is only the length of the run.
    pub(super) span: Option<Span>,
    /// The writes and reads that it is about.
    pub(super) services: Vec<Service>,
}

/// The partition of the scene that has suffered most, or else its first one.
pub(super) fn main_partition(
    account: &Account<'_>,
    view: &ClusterView,
    subject: Subject,
) -> Option<TopicPartition> {
    let rows = Vec::from_iter(Subject::Logs.partitions(view));
    subject
        .partition()
        .or_else(|| account.main_partition(view, &rows))
        .or(rows.first().map(|row| row.partition))
        .or_else(|| account.timeline().partitions.keys().next().copied())
}

impl<'a> Analysis<'a> {
    pub(super) fn of(words: &Words<'a>, subject: Subject, run: Run<'a>) -> Analysis<'a> {
        let account = Account::replayed(run.history, run.start);
        let view = run.history.sim().view(0);
        let partition = main_partition(&account, &view, subject);
        let words = Words { mode: view.mode, ..*words };
        let points = account.turning_points();
        let stops = points.iter().filter_map(|point| match &point.turn {
            Turn::Stop(stop) if stops::is_told(subject, stop.service) => Some(stop.clone()),
            _ => None,
        });
        let stops = stops.collect();
        let findings = Vec::new();
        let mut analysis =
            Analysis { words, subject, run, account, view, partition, points, stops, findings };
        analysis.findings =
            [harms::findings(&analysis), stops::findings(&analysis), changes::findings(&analysis)].concat();
        analysis
    }

    pub(super) fn sim(&self) -> &'a Sim {
        self.run.history.sim()
    }

    pub(super) fn find(&self, topic: Topic) -> Option<&Finding> {
        self.findings.iter().find(|finding| finding.topic == topic)
    }

    /// The main partition at the end.
    pub(super) fn row(&self) -> Option<&PartitionView> {
        self.view.partitions.iter().find(|row| Some(row.partition) == self.partition)
    }

    /// Whether the main partition ends without a working leader.
    pub(super) fn is_offline(&self) -> bool {
        self.row().is_some_and(|row| account::leader(self.sim(), row.partition).is_none())
    }

    /// Whether the cluster has clients, and all of them end down.
    pub(super) fn has_lost_clients(&self) -> bool {
        let producers = self.view.producers.iter().map(|producer| producer.health);
        let mut all = producers.chain(self.view.consumers.iter().map(|consumer| consumer.health)).peekable();
        all.peek().is_some() && all.all(|health| health == Health::Down)
    }

    /// The main partition over time.
    pub(super) fn lanes(&self) -> Option<&PartitionTimeline> {
        self.account.timeline().partitions.get(&self.partition?)
    }

    /// The name of a partition, unless the scene has no other.
    pub(super) fn place(&self, partition: TopicPartition) -> Option<String> {
        let is_obvious =
            self.subject.partition() == Some(partition) || self.account.timeline().partitions.len() == 1;
        (!is_obvious).then(|| self.words.partition(partition))
    }

    /// The text `outcome.<key>`.
    pub(super) fn phrase(&self, key: &str, args: &[Arg]) -> String {
        self.words.tell(&format!("outcome.{key}"), args)
    }

    /// The same as a sentence. A name at its start keeps its spelling.
    pub(super) fn say(&self, key: &str, args: &[Arg]) -> String {
        let text = self.phrase(key, args);
        if self.words.starts_with_partition(&text) { text } else { capital(&text) }
    }

    /// Sentences as one text.
    pub(super) fn join(&self, sentences: &[String]) -> String {
        sentences.join(if self.words.lang == Lang::Chinese { "" } else { " " })
    }

    /// "Writes", or "producer 2’s writes to orders-1".
    pub(super) fn what(&self, named: &[Named]) -> String {
        services::what(&self.words, named, self.place(named[0].service.partition).is_none())
    }

    pub(super) fn finding(&self, key: &str, args: &[Arg]) -> Finding {
        Finding {
            topic: Topic::State(0),
            text: self.say(key, args),
            reason: None,
            notice: Notice::Listed,
            span: None,
            services: Vec::new(),
        }
    }

    pub(super) fn node(&self, node: NodeId) -> Arg {
        ("node", self.words.node(node))
    }

    pub(super) fn other(&self, node: NodeId) -> Arg {
        ("other", self.words.node(node))
    }

    pub(super) fn span(&self, span: Span) -> Arg {
        ("span", self.words.span(rounded(span)))
    }
}

pub(super) fn count(number: impl ToString) -> Arg {
    ("n", number.to_string())
}

impl Finding {
    pub(super) fn because(self, reason: impl Into<Option<String>>) -> Finding {
        Finding { reason: reason.into(), ..self }
    }

    pub(super) fn noticed(self, notice: Notice) -> Finding {
        Finding { notice, ..self }
    }

    pub(super) fn lasting(self, span: Span) -> Finding {
        Finding { span: Some(span), ..self }
    }

    /// Timers have other phases in another run, so durations count as equal unless they are a fifth apart.
    pub(super) fn is_like(&self, other: &Finding) -> bool {
        let Some((own, others)) = self.span.zip(other.span) else { return self.text == other.text };
        let wording = |finding: &Finding, span: Span| match self.topic {
            Topic::State(_) => finding.text.replace(&rounded(span).to_string(), ""),
            _ => finding.text.replace(|c: char| c.is_ascii_digit() || c == '.', ""),
        };
        let is_open = own == Span::ZERO && others == Span::ZERO;
        is_open
            || (wording(self, own) == wording(other, others)
                && own.0.abs_diff(others.0) < NOTICEABLE.0.max(own.max(others).0 / 5))
    }
}
