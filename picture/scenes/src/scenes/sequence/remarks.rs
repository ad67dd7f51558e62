//! The lines above and below a sequence: its title, what was already wrong, and what is left out.

use super::episodes::TAIL;
use super::recap::Omission;
use super::recording::{Event, Recording};
use super::table::Table;
use super::wording::Wording;
use super::{Quantity, Row, Value, evidence};
use crate::packet::Fate;
use kraftscope_core::account::working_controller;
use kraftscope_core::beats::{self, Countdown, Subject};
use kraftscope_core::decision::Conclusion;
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::mode::Mode;
use kraftscope_core::note::Note;
use kraftscope_core::time::Span;
use kraftscope_core::view::Health;
use kraftscope_core::world::action::{Action, Change};
use kraftscope_core::world::net::Link;
use kraftscope_words::caption::{ActionGroup, distinct, rounded};
use kraftscope_words::tr;

/// A new ZooKeeper leader starts its session timers within this time of its election.
const TAKEOVER: Span = Span::millis(20);

/// The episode's title. The quorum's scene is named after elections, so the title says if none was needed.
pub(super) fn title(wording: Wording<'_>, recording: &Recording) -> String {
    let Recording { episode, sim, .. } = recording;
    let title = episode.title(wording.stage);
    let is_undisputed = episode.subject == Subject::Quorum
        && episode.outcome.is_none()
        && sim.now() >= episode.start.time + TAIL
        && working_controller(sim) == recording.controller
        && !recording.notes().any(|note| matches!(note, Note::BecameCandidate { .. }))
        && !beats::countdowns(sim, &sim.view(0), Subject::Quorum).iter().any(Countdown::is_trouble);
    if is_undisputed && let Some(node) = recording.controller {
        return format!("{title} → {}", wording.with("episode.no-election", wording.node(node)));
    }
    title
}

pub(super) fn premise(wording: Wording<'_>, recording: &Recording) -> String {
    let scope = &recording.scope;
    let cuts = |node: NodeId| {
        recording
            .net
            .links
            .iter()
            .filter(move |(link, state)| state.cut && link.from == node)
            .map(|(link, _)| link.to)
    };
    let is_isolated = |node| cuts(node).count() + 1 >= recording.sim.world().slots.len();
    let mut facts = Vec::new();
    for (variable, value) in recording.initial.iter() {
        let (Some(node), Value::Health(health)) = (variable.node, value) else { continue };
        let is_listed = |peer: NodeId| peer < node && recording.net.is_cut(Link { from: peer, to: node });
        let peers = distinct(cuts(node).filter(|&peer| {
            (scope.has_node(peer) || scope.is_reader(peer)) && !is_isolated(peer) && !is_listed(peer)
        }));
        let key = match health {
            _ if !scope.has_node(node) || recording.episode.start.event <= StepId(1) => continue,
            Health::Down if node.is_client() => continue,
            Health::Down => "before.down",
            Health::Paused => "before.paused",
            Health::Up if is_isolated(node) => "before.isolated",
            Health::Up if !peers.is_empty() => "before.cut",
            Health::Up => continue,
        };
        facts.push(
            wording.fill(key, &[("node", wording.node(node)), ("n", wording.stage.words.list(&peers))]),
        );
    }
    facts.extend(impairments(wording, recording));
    if shows_elr(wording, recording) && !recording.elr.is_empty() {
        facts.push(wording.elr(recording.elr));
    }
    if let Some(node) = recording.coordinator() {
        facts.push(wording.fill("before.coordinator", &[("node", wording.node(node))]));
    } else if scope.mode == Mode::ZooKeeper && !recording.episode.is_write() {
        facts.extend(
            recording
                .controller
                .map(|node| wording.fill("before.controller", &[("node", wording.node(node))])),
        );
    }
    if facts.is_empty() { String::new() } else { wording.with("before", facts.join(" · ")) }
}

/// The slow nodes, and the slow or lossy links.
fn impairments(wording: Wording<'_>, recording: &Recording) -> Vec<String> {
    let Recording { net, scope, .. } = recording;
    let slow = net.slow.iter().filter(|(node, by)| scope.has_node(**node) && **by > Span::ZERO);
    let mut actions: Vec<Action> =
        slow.map(|(node, by)| Action::Configure(Change::Slow(*node, *by))).collect();
    for (link, state) in
        net.links.iter().filter(|(link, _)| scope.has_node(link.from) && scope.has_node(link.to))
    {
        let changes = [Change::LinkDelay(*link, state.delay), Change::LinkLoss(*link, state.loss)];
        actions.extend(changes.map(Action::Configure).into_iter().filter(Action::is_fault));
    }
    let groups = ActionGroup::all(&actions);
    groups.iter().map(|group| wording.renamed(&group.phrase(&wording.stage.words))).collect()
}

/// Whether the ELR changes or is consulted.
fn shows_elr(wording: Wording<'_>, recording: &Recording) -> bool {
    let mut decisions = recording.own_events().iter().flat_map(|event| &event.decisions);
    wording.shows_elr()
        && (recording.notes().any(|note| matches!(note, Note::ElrChanged { .. }))
            || decisions.any(|decision| matches!(evidence::passed_over(decision), Some((_, true)))))
}

/// Says when the first timeout started to run, because its row's time differs from its limit.
fn timeout(wording: Wording<'_>, recording: &Recording, rows: &[Row]) -> Option<String> {
    let events = recording.own_events();
    let mut decisions = events.iter().flat_map(|event| event.decisions.iter().map(move |it| (event, it)));
    let (event, decision, node, silent) = decisions.find_map(|(event, decision)| {
        let (node, silent) = evidence::silence(decision)?;
        let is_shown = decision.conclusion == Conclusion::SessionExpired || !event.notes.is_empty();
        (is_shown && recording.scope.has_node(node)).then_some((event, decision, node, silent))
    })?;
    let origin = rows.iter().find(|row| row.at.event >= recording.episode.start.event)?.at.time;
    let elapsed = event.at.time.since(origin);
    let is_takeover = |other: &Event| {
        other.at.time + silent <= event.at.time
            && event.at.time <= other.at.time + silent + TAKEOVER
            && other.notes.iter().any(|note| {
                matches!(note, Note::ControllerActivated { .. } | Note::EnsembleLeaderElected { .. })
            })
    };
    let key = match decision.conclusion {
        Conclusion::Leaves => "timeout.lag",
        _ if events.iter().any(is_takeover) => "timeout.takeover",
        Conclusion::SessionExpired if recording.scope.mode == Mode::ZooKeeper => "timeout.zookeeper",
        _ => "timeout.session",
    };
    let distance = wording.stage.words.span(rounded(Span(elapsed.0.abs_diff(silent.0))));
    let start = wording.with(if silent > elapsed { "timeout.before" } else { "timeout.after" }, distance);
    // The same figure as in the picture's countdown.
    let total = format!("{:.1} s", silent.0 as f64 / 1e6);
    Some(wording.fill(key, &[("node", wording.name(node)), ("start", start), ("total", total)]))
}

pub(super) fn footnote(
    wording: Wording<'_>,
    recording: &Recording,
    table: &Table,
    rows: &[Row],
    omission: Omission,
) -> String {
    if rows.is_empty() {
        return wording.text("empty");
    }
    let scope = &recording.scope;
    let has_note = |is_wanted: fn(&Note) -> bool| recording.notes().any(is_wanted);
    let has_transactions =
        recording.sim.world().genesis.producers.iter().any(|spec| spec.transactional.is_some());
    let omissions = [
        ("omitted.routine", true),
        (
            "omitted.writes",
            !table.follows_records && has_note(|note| matches!(note, Note::RecordsAppended { .. })),
        ),
        ("omitted.zookeeper", scope.mode == Mode::ZooKeeper && !recording.episode.is_write()),
        (
            "omitted.election",
            scope.is_controlled() && has_note(|note| matches!(note, Note::ControllerActivated { .. })),
        ),
        ("omitted.blocked", rows.iter().flat_map(Row::messages).any(|message| message.fate == Fate::Blocked)),
        ("omitted.transactions", scope.subject.partition().is_some() && has_transactions),
        ("omitted.rest", recording.is_cut_short()),
    ];
    let texts = |keys: &[(&str, bool)]| -> Vec<String> {
        keys.iter().filter(|(_, applies)| *applies).map(|(key, _)| wording.text(key)).collect()
    };
    let mut omitted = texts(&omissions);
    let faults = recording.own_events().iter().filter(|event| event.action.is_fault() && !event.is_action);
    let outsiders =
        distinct(faults.flat_map(|event| event.action.nodes()).filter(|node| !scope.has_node(*node)));
    if !outsiders.is_empty() {
        omitted.push(wording.with("omitted.faults", wording.stage.words.list(&outsiders)));
    }
    let transfers = recording.own_events().iter().filter_map(|event| event.transfer.as_ref());
    let refused =
        transfers.filter(|transfer| transfer.fate == Fate::Refused).map(|transfer| transfer.route()[1]);
    let unreachable = distinct(refused.filter(|node| scope.has_node(*node) && !node.is_client()));
    if !unreachable.is_empty() {
        omitted.push(wording.with("omitted.refused", wording.stage.words.list(&unreachable)));
    }
    if omission != Omission::Nothing {
        omitted = vec![wording.text("omitted.details")];
    }
    let has = |quantity| table.variables.iter().any(|variable| variable.quantity == quantity);
    let mut parts = texts(&[
        (if wording.shows_watermark() { "legend.offsets" } else { "legend.log-end" }, table.follows_records),
        ("legend.isr", has(Quantity::Isr)),
        ("legend.elr", shows_elr(wording, recording)),
        ("legend.partition", has(Quantity::Partitions)),
    ]);
    parts.extend(timeout(wording, recording, rows));
    parts.push(wording.with("omitted", omitted.join(&tr(wording.stage.words.lang, "word.comma"))));
    parts.join(" · ")
}
