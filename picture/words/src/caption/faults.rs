//! Chooses the text for an action by a user or a script, or for a random fault.

use super::{Draft, distinct, rounded};
use kraftscope_core::beats::{Fact, Kind, Part};
use kraftscope_core::id::NodeId;
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::note::Note;
use kraftscope_core::world::action::Action;

impl Draft<'_> {
    pub(super) fn fault(&mut self) -> Option<String> {
        if let Some(key) = self.sites().or_else(|| self.store()).or_else(|| self.split()) {
            return Some(key.to_owned());
        }
        Some(match self.beat.kind {
            Kind::Send | Kind::Stall => self.send().to_owned(),
            Kind::Cut | Kind::Heal => self.links(),
            Kind::Crash => self.crash().to_owned(),
            Kind::Action => self
                .drops()
                .or_else(|| self.timers())
                .or_else(|| self.rivals())
                .or_else(|| self.handover())?
                .to_owned(),
            Kind::Start | Kind::Pause | Kind::Resume => {
                self.who(self.beat.main().filter_map(|part| match part.note()? {
                    Note::Started { node } | Note::Starting { node, .. } => Some(node),
                    Note::Paused { node } | Note::Resumed { node } => Some(node),
                    _ => None,
                }));
                self.recovery().unwrap_or(self.beat.kind.name()).to_owned()
            }
            _ => return None,
        })
    }

    /// The text for several messages of one sender that are dropped together.
    fn drops(&mut self) -> Option<&'static str> {
        let drops = self.beat.main().filter(|part| matches!(part.fact, Fact::Action(Action::Drop(_))));
        self.node("node", drops.clone().nth(1)?.via?.from);
        self.who(drops.filter_map(|part| part.node));
        Some("lost.several")
    }

    /// The processes that `pick` finds in the beat's facts.
    fn nodes(&self, pick: impl Fn(Fact) -> Option<NodeId>) -> Vec<NodeId> {
        distinct(self.beat.parts.iter().filter_map(|part| pick(part.fact)))
    }

    /// The text for a start that has to wait for log recovery, if no other process starts in the beat.
    fn recovery(&mut self) -> Option<&'static str> {
        let takes = self
            .find(|_, note| if let Note::LogsRecovering { takes, .. } = note { Some(takes) } else { None })?;
        self.set("takes", &rounded(takes));
        (self.named.len() == 1).then_some("start.recovery")
    }

    /// The text for election timers that are set by hand.
    fn timers(&mut self) -> Option<&'static str> {
        let Fact::Action(action) = self.beat.main().next()?.fact else { return None };
        self.set("to", &rounded(action.election_timeout()?));
        self.who(self.nodes(|fact| {
            if let Fact::Action(Action::SetTimer(node, ..)) = fact { Some(node) } else { None }
        }));
        Some(if self.named.len() > 1 { "timers" } else { "timer" })
    }

    /// The text for replicas that are made to time out.
    fn rivals(&mut self) -> Option<&'static str> {
        let starts = self.beat.notes().filter(|(_, note)| matches!(note, Note::RaftElectionStarted { .. }));
        let rivals = distinct(starts.map(|(node, _)| node));
        let key = if rivals.len() > 1 { "rivals" } else { "rival" };
        self.who(Some(rivals).filter(|rivals| !rivals.is_empty())?);
        Some(key)
    }

    /// The text for a quorum leader that is asked to shut down.
    fn handover(&mut self) -> Option<&'static str> {
        let Fact::Action(Action::Call(node, Command::ShutDown)) = self.beat.main().next()?.fact else {
            return None;
        };
        self.find(|_, note| matches!(note, Note::BecameResigned { .. }).then_some(()))?;
        self.node("node", node);
        Some("handover")
    }

    fn send(&mut self) -> &'static str {
        let count = |part: &Part| match part.fact {
            Fact::Action(Action::Call(_, Command::Send { count, .. } | Command::SendWith { count, .. })) => {
                count
            }
            _ => 1,
        };
        self.set("count", &self.beat.main().map(count).sum::<u32>());
        self.actors();
        let has_left = self.beat.notes().any(|(_, note)| matches!(note, Note::BatchSent { .. }));
        if self.beat.kind == Kind::Stall && has_left { "stall.sent" } else { self.beat.kind.name() }
    }

    /// Names a cause only if all of the beat's crashes share it.
    fn crash(&mut self) -> &'static str {
        let replaced =
            self.find(
                |_, note| {
                    if let Note::LogDirReplaced { node, dir } = note { Some((node, dir)) } else { None }
                },
            );
        if let Some((node, dir)) = replaced {
            self.node("node", node);
            self.set("dir", &dir);
            return "crash.dir";
        }
        let disks = self.nodes(|fact| match fact {
            Fact::Note(Note::DiskReplaced { node, .. }) => Some(node),
            _ => None,
        });
        let all = self.nodes(|fact| match fact {
            Fact::Note(Note::Crashed { node, .. }) => Some(node),
            _ => None,
        });
        let unpowered = self.nodes(|fact| match fact {
            Fact::Action(Action::Crash(node, Loss::Unflushed | Loss::AtMost(_)))
            | Fact::Note(Note::Crashed { node, lost: 1.. }) => Some(node),
            _ => None,
        });
        let has_client = all.iter().any(|node| node.is_client());
        let key = match () {
            () if !disks.is_empty() => "crash.disk",
            () if unpowered == all => "crash.power",
            () if has_client || !unpowered.is_empty() => "crash.memory",
            () => "crash",
        };
        self.who(if disks.is_empty() { all } else { disks });
        key
    }

    fn links(&mut self) -> String {
        let beat = self.beat;
        let name = self.beat.kind.name();
        let whole = self.nodes(|fact| match fact {
            Fact::Action(Action::Isolate(node) | Action::Rejoin(node)) => Some(node),
            _ => None,
        });
        if beat.main().any(|part| part.fact == Fact::Action(Action::HealAll)) {
            return "heal.all".to_owned();
        }
        if !whole.is_empty() {
            self.who(whole);
            return if beat.kind == Kind::Cut { "isolate" } else { "rejoin" }.to_owned();
        }
        let links = distinct(beat.main().filter_map(|part| match part.note()? {
            Note::LinkCut { from, to } | Note::LinkHealed { from, to } => Some((from, to)),
            _ => None,
        }));
        let Some((hub, is_mutual)) = hub_of(&links) else {
            self.who(links.iter().flat_map(|(a, b)| [*a, *b]));
            return format!("{name}.several");
        };
        self.node("node", hub);
        self.who(links.iter().map(|(a, b)| if *a == hub { *b } else { *a }));
        if is_mutual { name.to_owned() } else { format!("{name}.one-way") }
    }
}

/// The node at which all of these links start, and whether they also include each opposite direction.
pub(super) fn hub_of(links: &[(NodeId, NodeId)]) -> Option<(NodeId, bool)> {
    let mut ends = links.iter().take(1).flat_map(|(a, b)| [*a, *b]);
    let hub = ends.find(|hub| links.iter().all(|(a, b)| a == hub || b == hub))?;
    let is_mutual = links.iter().all(|&(a, b)| links.contains(&(b, a)));
    (is_mutual || links.iter().all(|(a, _)| *a == hub)).then_some((hub, is_mutual))
}
