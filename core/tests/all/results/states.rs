//! The timeline predicts things that it does not look at: acknowledgements, reads, and the effect of a repair.

use kraftscope_core::account::{
    self, Account, Flow, Interval, Lane, Position, Reader, Remedy, State, Timeline, position_after,
};
use kraftscope_core::config::Acks;
use kraftscope_core::history::{History, NoteLog, Replay};
use kraftscope_core::id::{NodeId, NodeKind, NodeList, StepId, TopicPartition};
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::note::Note;
use kraftscope_core::process::Process;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::view::Health;
use kraftscope_core::world::action::{Action, Change};
use test_support::runs::{self, Script};

/// A response that had left before an obstacle appeared arrives within this time.
const IN_FLIGHT: Span = Span::millis(20);
/// Without an obstacle, a record gets through within this time.
const PROMPT: Span = Span::secs(2);
/// A repair has an effect within this time, and a restart within the second: it can have to wait for a session.
const REPAIR: Span = Span::secs(5);
const RESTART: Span = Span::secs(24);

struct Run {
    history: History,
    start: Position,
    timeline: Timeline,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Path {
    Write(TopicPartition, NodeId),
    Read(TopicPartition, Reader),
}

fn lanes(timeline: &Timeline) -> Vec<(Path, &Lane)> {
    let mut lanes = Vec::new();
    for (&partition, own) in &timeline.partitions {
        lanes.extend(own.writes.iter().filter_map(|(id, lane)| Some((Path::Write(partition, (*id)?), lane))));
        lanes.extend(own.reads.iter().filter_map(|(id, lane)| Some((Path::Read(partition, (*id)?), lane))));
    }
    lanes
}

fn describe(path: Path, it: &Interval) -> String {
    format!("{path:?} {:?} {:?} from {} to {}", it.state, it.remedy, it.start.time, it.end)
}

impl Run {
    fn of(text: &str) -> Run {
        let history = History::from_text(text).unwrap();
        let first = history.interventions()[0];
        let start = Position { event: StepId(first.event.0 - 1), time: first.time };
        let timeline = Account::new(&history, start).timeline().clone();
        Run { history, start, timeline }
    }

    /// The notes of the event that sent the message which this note reacts to.
    fn cause(&self, log: &NoteLog) -> impl Iterator<Item = &NoteLog> {
        let cause = self.history.step_log(log.event).unwrap().cause.unwrap_or(log.event);
        account::notes_after(&self.history, StepId(cause.0 - 1)).take_while(move |it| it.event == cause)
    }

    /// The notes that show that records got through. With `acks=0`, that is their append.
    fn deliveries(&self, path: Path) -> Vec<&NoteLog> {
        let genesis = self.history.genesis();
        let reader = |node: NodeId| {
            let index = usize::from(node.number()) - 1;
            let spec = match node.kind() {
                NodeKind::Producer => genesis.producers[index].reads.as_ref().unwrap(),
                _ => &genesis.consumers[index],
            };
            spec.group.map_or(Reader::Consumer(node), Reader::Group)
        };
        let is_one_way = |log: &NoteLog, producer: NodeId| {
            self.cause(log).any(|it| {
                it.node == Some(producer) && matches!(it.note, Note::BatchSent { acks: Acks::Zero, .. })
            })
        };
        let notes =
            account::notes_after(&self.history, self.start.event).filter(|log| match (log.note, path) {
                (Note::ProduceAcknowledged { partition, .. }, _) => {
                    path == Path::Write(partition, log.node.unwrap())
                }
                (Note::RecordsConsumed { partition, .. }, _) => {
                    path == Path::Read(partition, reader(log.node.unwrap()))
                }
                (Note::RecordsAppended { partition, .. }, Path::Write(own, id)) => {
                    partition == own && is_one_way(log, id)
                }
                _ => false,
            });
        notes.collect()
    }

    /// The event in which a leader first had the record that this note acknowledges.
    fn first_append(&self, log: &NoteLog) -> StepId {
        let Note::ProduceAcknowledged { partition, first, .. } = log.note else { return log.event };
        let track = account::Track { producer: log.node.unwrap(), value: first, partition };
        account::fate(&self.history, track).appended().unwrap().event
    }

    /// The times at which a record was ready to get through: it was sent, or acknowledged and committed.
    fn offers(&self, path: Path) -> Vec<Time> {
        let notes = account::notes_after(&self.history, self.start.event);
        let has_transactions =
            self.history.genesis().producers.iter().any(|spec| spec.transactional.is_some());
        let offers = notes.filter(|log| match (log.note, path) {
            (Note::BatchSent { partition, .. }, _) => path == Path::Write(partition, log.node.unwrap()),
            (Note::RecordsAppended { partition, .. }, Path::Read(own, _))
                if partition == own && !has_transactions =>
            {
                let leader =
                    self.timeline.partitions[&own].leader.iter().rfind(|it| it.start.event <= log.event);
                leader.unwrap().nodes.first() == log.node
            }
            _ => false,
        });
        offers.map(|log| log.time).collect()
    }

    /// No record gets through an obstacle, and without one every record does.
    fn disagreements(&self) -> Vec<String> {
        let mut found = Vec::new();
        for (path, lane) in lanes(&self.timeline) {
            let mut prompt = PROMPT;
            if let Path::Read(_, Reader::Consumer(id)) = path {
                prompt = prompt.max(self.history.sim().settings_of(id).fetch_max_wait * 2);
            }
            let deliveries = self.deliveries(path);
            let offers = self.offers(path);
            let between =
                |from: Time, to: Time| deliveries.iter().filter(move |log| (from..to).contains(&log.time));
            for (index, interval) in lane.intervals.iter().enumerate() {
                let Interval { start, end, .. } = *interval;
                let mut due =
                    offers.iter().copied().filter(|time| start.time <= *time && *time + prompt < end);
                let witness = match interval.state.flow() {
                    Flow::Stopped => between(start.time + IN_FLIGHT, end).next().map(|log| log.time),
                    _ if interval.state == State::LateAck => {
                        let before =
                            lane.intervals[..index].last().filter(|it| it.state.flow() == Flow::Stopped);
                        let onset = before.map_or(start, |it| it.start);
                        between(start.time, end + Span(1))
                            .find(|log| self.first_append(log) > onset.event)
                            .map(|log| log.time)
                    }
                    Flow::Normal => due.find(|time| between(*time, *time + prompt).next().is_none()),
                    _ => None,
                };
                found.extend(witness.map(|time| format!("{}: refuted at {time}", describe(path, interval))));
            }
        }
        found
    }

    /// An old leader has led, and a controller cannot act before ZooKeeper has accepted its connection.
    fn false_roles(&self) -> Vec<String> {
        let mut found = Vec::new();
        for (path, lane) in lanes(&self.timeline) {
            let (Path::Write(partition, _) | Path::Read(partition, _)) = path;
            let own = &self.timeline.partitions[&partition];
            for interval in &lane.intervals {
                // The words for a Raft group, which has no ISR, do not claim it.
                if let State::OldLeader(node) = interval.state
                    && !own.isr.is_empty()
                    && !own.leader.iter().any(|it| it.start <= interval.start && it.nodes.contains(node))
                {
                    found.push(format!("{}: it has never led", describe(path, interval)));
                }
            }
        }
        for log in account::notes_after(&self.history, self.start.event) {
            let Note::SessionMoved { client, .. } = log.note else { continue };
            let sim = Replay::after(&self.history, log.event).into_sim();
            let plane = sim.world().process(client).and_then(|it| it.broker()?.zookeeper());
            // A server can also accept an attempt that the broker has given up.
            let is_awaited = plane.is_some_and(|it| !it.client.is_connected());
            let tenure = self.timeline.controller.iter().rfind(|it| it.start.event <= log.event).unwrap();
            if is_awaited && tenure.nodes.contains(client) {
                found.push(format!("{client} is the controller before it reconnects at {}", log.time));
            }
        }
        found
    }

    /// Removes each obstacle in a copy of the run. Returns how many it removed, and those that stayed.
    fn removals(&self) -> (usize, Vec<String>) {
        let mut count = 0;
        let mut found = Vec::new();
        for (path, lane) in lanes(&self.timeline) {
            for interval in lane.intervals.iter().filter(|it| it.state != State::Works && it.span() > REPAIR)
            {
                let at = position_after(&self.history, interval.start.time + IN_FLIGHT);
                let mut copy = self.history.fork(at.event);
                if !is_as_named(copy.sim(), interval.state) {
                    found.push(format!("{}: names the wrong condition", describe(path, interval)));
                }
                let Some(actions) = removal(copy.sim(), path, interval) else { continue };
                let limit =
                    if actions.iter().any(|it| matches!(it, Action::Start(_))) { RESTART } else { REPAIR };
                if interval.span() <= limit {
                    continue;
                }
                for action in &actions {
                    copy.act(at.time, *action).unwrap();
                }
                copy.run_to(at.time + limit, u64::MAX);
                let timeline = Timeline::between(&copy, self.start, Position::of(&copy));
                let (_, repaired) = lanes(&timeline).into_iter().find(|lane| lane.0 == path).unwrap();
                count += 1;
                if repaired.intervals.last().unwrap().start <= at {
                    found.push(format!("{}: stays after {actions:?}", describe(path, interval)));
                }
            }
        }
        (count, found)
    }

    /// The lanes whose earlier intervals are different without the actions of the last instant.
    fn revisions(&self) -> Vec<String> {
        let last = self.history.interventions().chunk_by(|a, b| a.time == b.time).last().unwrap()[0];
        let mut copy = self.history.fork(StepId(last.event.0 - 1));
        copy.run_to(last.time + REPAIR, u64::MAX);
        let other = Timeline::between(&copy, self.start, Position::of(&copy));
        let earlier = |timeline: &Timeline| {
            let mut all = Vec::new();
            for (path, lane) in lanes(timeline) {
                let begun = lane.intervals.iter().filter(|it| it.start.event < last.event);
                all.extend(
                    begun
                        .map(|it| (path, it.start, it.state, it.remedy, (it.end < last.time).then_some(*it))),
                );
            }
            all
        };
        let is_revised = earlier(&self.timeline) != earlier(&other);
        Vec::from_iter(is_revised.then(|| format!("{:?} changes an earlier interval", last.action)))
    }
}

/// Whether the node that a state names is in the condition that it claims.
fn is_as_named(sim: &Sim, state: State) -> bool {
    let health = |node| sim.world().health(node);
    match state {
        State::LeaderDown(node) => health(node) == Health::Down,
        State::LeaderFrozen(node) => health(node) == Health::Paused,
        State::OwnerDown(node) => health(node) != Health::Up,
        State::Registering(nodes) => nodes.iter().all(|node| health(node) == Health::Up),
        _ => true,
    }
}

/// The actions that repair exactly what an interval names. `None` if it waits for something that no action hastens.
fn removal(sim: &Sim, path: Path, interval: &Interval) -> Option<Vec<Action>> {
    let (Path::Write(partition, _) | Path::Read(partition, _)) = path;
    let world = sim.world();
    let brokers = world.genesis.broker_ids();
    let replicas = world.registration(partition).map_or_else(|| brokers.collect(), |found| found.replicas);
    let is_serving = |node: NodeId| {
        world.process(node).and_then(Process::broker).is_some_and(|it| it.accepts_connections())
    };
    let nodes = match (interval.state, interval.remedy) {
        (_, Some(Remedy::Quorum)) => account::voters(sim),
        (_, Some(Remedy::Session(node) | Remedy::NewSession(node) | Remedy::ControllerSession(node)))
            if node.kind() == NodeKind::Broker && !is_serving(node) =>
        {
            let keepers = account::voters(sim);
            let tracks = |server: &NodeId| match world.process(*server) {
                Some(Process::ZooKeeper(it)) => it.tracker().is_some(),
                _ => false,
            };
            return Some(vec![match world.ensemble() {
                Some(_) => Action::Call(keepers.iter().find(tracks)?, Command::ExpireSession(node)),
                None => Action::Ask(Command::FenceBroker(node)),
            }]);
        }
        (_, Some(Remedy::ControllerSession(node))) => NodeList::of(&[node]),
        (State::StaleLeader(node), _) => return Some(vec![Action::Crash(node, Loss::Nothing)]),
        // A restarted member has a new id, so the old one's session still has to expire.
        (State::OwnerDown(node), _) if world.health(node) != Health::Paused => return None,
        (State::Registering(_), _) => return None,
        (State::SmallIsr(_) | State::NoMajority, _) => replicas,
        (State::Leaderless(candidates), _) if candidates.is_empty() => replicas,
        (State::ClientDown | State::Unreachable(_) | State::SlowLink(_), _) => {
            interval.state.nodes().with(interval.client?)
        }
        (state, _) => state.nodes(),
    };
    let actions = Vec::from_iter(nodes.iter().flat_map(|node| repairs(sim, node)));
    let needs_fault =
        matches!(interval.state, State::LeaderFrozen(_) | State::Unreachable(_) | State::ClientDown);
    // ZooKeeper rejects a broker whose old session still exists, and the broker then exits.
    let has_znode = |node: &NodeId| world.ensemble().is_some_and(|it| it.image().is_active(*node));
    let is_too_early = actions.iter().any(|action| matches!(action, Action::Start(node) if has_znode(node)));
    (!is_too_early && (needs_fault || !actions.is_empty())).then_some(actions)
}

fn repairs(sim: &Sim, node: NodeId) -> Vec<Action> {
    let mut actions = match sim.world().health(node) {
        Health::Down => vec![Action::Start(node)],
        Health::Paused => vec![Action::Resume(node)],
        Health::Up => Vec::new(),
    };
    for (&link, faults) in sim.net().links.iter().filter(|(link, _)| link.from == node || link.to == node) {
        actions.extend(faults.cut.then_some(Action::Heal(link)));
        actions.extend(
            (faults.delay > Span::ZERO).then_some(Action::Configure(Change::LinkDelay(link, Span::ZERO))),
        );
    }
    if sim.net().slow.contains_key(&node) {
        actions.push(Action::Configure(Change::Slow(node, Span::ZERO)));
    }
    actions
}

/// `-- --nocapture` prints the number of runs, which `core/simulator/README.md` quotes.
fn check(scripts: &[Script]) {
    let mut failures = Vec::new();
    let mut removed = 0;
    let mut waiting = 0;
    let mut unnamed = 0;
    for script in scripts {
        let run = Run::of(&script.text);
        let (count, stayed) = run.removals();
        removed += count;
        let found = [run.disagreements(), run.false_roles(), stayed, run.revisions()].concat();
        failures.extend(found.iter().map(|fault| format!("{}: {fault}", script.name)));
        for interval in lanes(&run.timeline).iter().flat_map(|(_, lane)| &lane.intervals) {
            waiting += interval.span().0 * u64::from(interval.state.flow() > Flow::Normal);
            unnamed += interval.span().0 * u64::from(interval.state == State::Wait);
        }
    }
    println!(
        "{} runs, {removed} obstacles removed, {} of {} without a name",
        scripts.len(),
        Span(unnamed),
        Span(waiting)
    );
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    assert!(removed > 0 && unnamed * 20 < waiting);
}

#[test]
fn every_interval_of_an_ordinary_run_is_true() {
    check(&test_support::sample(runs::ordinary(), 61));
}

#[test]
fn every_interval_of_a_run_with_overlapping_faults_is_true() {
    check(&Vec::from_iter(test_support::sample(0..90, 4).into_iter().map(runs::seeded)));
}

#[test]
fn every_interval_of_a_run_with_a_special_feature_is_true() {
    let lines = include_str!("features.txt").lines().filter_map(|line| line.split_once(" | "));
    let scripts = lines.map(|(name, text)| Script { name: name.into(), text: text.replace("; ", "\n") });
    check(&test_support::sample(scripts, 12));
}

#[test]
fn a_state_is_the_first_obstacle_on_the_clients_own_path() {
    let states = |name: &str, lane: usize| {
        let text = include_str!("features.txt").lines().find_map(|line| line.strip_prefix(name)).unwrap();
        let run = Run::of(&text.replace("; ", "\n"));
        let outline = lanes(&run.timeline)[lane].1.outline();
        let mut names =
            Vec::from_iter(outline.iter().filter(|it| it.span() > PROMPT).map(|it| it.state.name()));
        names.dedup();
        names.join(" ")
    };
    assert_eq!(states("zombie-and-crashed-follower | ", 0), "works follower old-leader works");
    // The busy consumer returns with a new member id, and the new coordinator still has the old one.
    assert_eq!(states("busy-owner | ", 1), "busy old-member works");
    assert_eq!(states("manual-transaction | ", 2), "open-transaction works");
}

#[test]
fn each_check_finds_a_planted_fault() {
    let text = "topic orders replicas 3 first-broker 1\nproducer topics orders interval 400ms\n----\n\
                until ready\nrun 5s\npause broker-1\nrun 40s\nresume broker-1\nrun 10s";
    let frozen = State::LeaderFrozen(NodeId::broker(1));
    let planted = |old: State, new: State| {
        let mut run = Run::of(text);
        let (_, lane) = &mut run.timeline.partitions.values_mut().next().unwrap().writes[0];
        lane.intervals.iter_mut().filter(|it| it.state == old).for_each(|it| it.state = new);
        run
    };
    let clean = planted(frozen, frozen);
    assert_eq!([clean.disagreements(), clean.removals().1, clean.revisions()].concat(), [""; 0]);
    assert!(!planted(State::Works, frozen).disagreements().is_empty());
    assert!(!planted(frozen, State::Works).disagreements().is_empty());
    assert!(!planted(frozen, State::LeaderFrozen(NodeId::broker(2))).removals().1.is_empty());
    assert!(!planted(frozen, State::Discovery).revisions().is_empty());
    assert!(!planted(frozen, State::OldLeader(NodeId::broker(3))).false_roles().is_empty());
}

#[test]
fn a_controller_cannot_act_until_it_has_reconnected_to_zookeeper() {
    let mut run = Run::of(
        "mode zookeeper\n----\nuntil ready\nrun 5s\ncrash majority:metadata\nrun 40s\nstart down\nrun 5s",
    );
    assert_eq!(run.false_roles(), [""; 0]);
    let restart = *run.history.interventions().last().unwrap();
    run.timeline.controller.last_mut().unwrap().start = Position { event: restart.event, time: restart.time };
    assert!(!run.false_roles().is_empty());
}
