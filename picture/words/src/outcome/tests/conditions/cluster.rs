//! The conditions of the sentences about topics, processes and transactions.

use super::Truth;
use kraftscope_core::history::Replay;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::note::Note;
use kraftscope_core::time::Span;
use kraftscope_core::view::ClusterView;
use kraftscope_core::view::Health;
use kraftscope_core::wire::ErrorCode;
use kraftscope_core::world::action::Action;
use test_support::sentences::Sentence;

impl Truth<'_> {
    /// For each client that a sentence on a lasting stop can mean, whether a record has got through during that stop.
    fn deliveries(&self, said: &Sentence) -> Vec<bool> {
        let is_write = said.text("what").to_lowercase().contains("writes");
        let kind = if is_write { NodeKind::Producer } else { NodeKind::Consumer };
        let has_delivered = |client: NodeId| {
            self.logs().any(|log| match log.note {
                Note::ProduceAcknowledged { partition, .. } | Note::RecordsConsumed { partition, .. } => {
                    log.node == Some(client)
                        && partition == self.row().partition
                        && log.time + said.span("span") > self.view.now + Span::millis(300)
                }
                _ => false,
            })
        };
        self.history.sim().world().of_kind(kind).map(|slot| has_delivered(slot.id)).collect()
    }

    pub(super) fn cluster(&self, name: &str, said: &Sentence) -> Option<bool> {
        let row = self.row();
        Some(match name {
            "transaction.open" => {
                self.copy(row.leader?).log.last_stable?.0 == said.number("n")
                    && self.view.transactions.iter().any(|it| it.times_out.is_some())
            }
            "transaction.aborted" => {
                self.since(|_, note| matches!(note, Note::TransactionMarkerWritten { commit: false, .. }))
            }
            "transaction.timeout" => self.view.now.since(self.start.time) >= said.span("span"),
            "start-failed" => {
                let own = self.logs().filter(|log| log.node == Some(said.node("node")));
                let last = own
                    .filter(|log| matches!(log.note, Note::Started { .. } | Note::BrokerNodeCreated { .. }))
                    .last()?;
                self.copy(said.node("node")).health == Health::Down
                    && matches!(last.note, Note::Started { .. })
            }
            "expired" => self.copy(row.leader?).log.start.0 == said.number("n"),
            "throttled" => self
                .history
                .written_since(0)
                .any(|(_, line)| line.contains("byte_rate") && line.contains(&said.node("node").to_string())),
            "disrupted" => self.logs().any(|log| {
                log.node == Some(said.node("other"))
                    && matches!(log.note, Note::BecameFollower { .. })
                    && Replay::before(self.history, log.event).sim().view(0).partitions[0].leader == log.node
            }),

            "moving.waits" => said
                .nodes("nodes")
                .iter()
                .all(|node| row.replicas.contains(*node) && !row.isr.contains(*node)),
            "moved" => said.nodes("nodes") == row.replicas.sorted().as_slice(),
            "joined.several" => said.nodes("nodes").iter().all(|node| {
                let has_left = self.since(|_, note| match note {
                    Note::IsrChanged { new: isr, .. } | Note::IsrChangeAccepted { isr, .. } => {
                        !isr.contains(*node)
                    }
                    _ => false,
                });
                row.isr.contains(*node) && (has_left || !self.before.partitions[0].isr.contains(*node))
            }),
            "unreadable" => self.view.consumers[0].positions[0].1.0 == said.number("n"),
            "deleted" | "deleted.late" => self.view.partitions.len() < self.before.partitions.len(),
            "away" => {
                let stop = self.history.interventions().iter().find(|done| {
                    done.event > self.start.event
                        && done.action.is_fault()
                        && done.action.nodes() == [said.node("node")]
                })?;
                let (_, next) = self.history.steps(stop.event.next()..self.history.event()).find(
                    |(_, step)| match step.action {
                        Action::Start(node) | Action::Resume(node) => node == said.node("node"),
                        _ => false,
                    },
                )?;
                next.time.since(stop.time) + Span::millis(50) >= said.span("span")
            }
            "start-failed.several" => {
                let stopped = self.view.brokers.iter().filter(|broker| broker.health == Health::Down);
                let failed = stopped.filter(|broker| {
                    self.since(|node, note| {
                        node == Some(broker.id) && matches!(note, Note::StartupFailed { .. })
                    })
                });
                failed.count() as u64 == said.number("n")
            }
            "deleting" => self.history.written_since(0).any(|(_, line)| line.contains("delete-topic")),
            "unclean" => self.leads(said.node("node")) && self.was_elected_uncleanly(),
            "left" => said.nodes("nodes").iter().all(|node| {
                !row.isr.contains(*node)
                    && (self.before.partitions[0].isr.contains(*node)
                        || self.since(
                            |_, note| matches!(note, Note::IsrChanged { new, .. } if new.contains(*node)),
                        ))
            }),
            "created" => {
                self.view.partitions.len() - self.before.partitions.len() == said.number("n") as usize
            }
            "undelivered" => {
                let mut steps = self.history.steps(self.start.event.next()..self.history.event());
                let asked = steps.find_map(|(_, step)| match step.action {
                    Action::Ask(command) => Some(command),
                    _ => None,
                })?;
                !steps.any(|(_, step)| matches!(step.action, Action::Call(_, command) if command == asked))
            }
            "flow.open" => self.deliveries(said).contains(&false),
            "flow.open.mostly" => self.deliveries(said).contains(&true),
            "exit" => said.nodes("nodes").into_iter().all(|client| {
                self.since(|node, note| match note {
                    Note::ConsumerFailed { error, .. }
                    | Note::ProducerFenced { error, .. }
                    | Note::ProducerFailed { error, .. } => {
                        node == Some(client) && said.text("error").contains(error.name())
                    }
                    _ => false,
                })
            }),
            "unanswered" => self.logs().any(
                |log| matches!(log.note, Note::AdminWaits { timeout } if log.time + timeout >= self.view.now),
            ),
            "timed-out" | "timed-out.voters" => {
                let voters = |view: &ClusterView| view.controllers.iter().filter(|it| it.voter).count();
                let has_timed_out = self.since(|_, note| {
                    matches!(
                        note,
                        Note::AdminTimedOut { .. }
                            | Note::CommandRefused { error: ErrorCode::RequestTimedOut, .. }
                    )
                });
                has_timed_out && (voters(&self.before) != voters(&self.view)) == (name == "timed-out.voters")
            }
            "refused" => self.since(|_, note| match note {
                Note::CommandRefused { error, .. } => said.text("error").contains(error.name()),
                Note::AdminTimedOut { .. } => said.text("error").contains("REQUEST_TIMED_OUT"),
                _ => false,
            }),
            _ => return None,
        })
    }
}
