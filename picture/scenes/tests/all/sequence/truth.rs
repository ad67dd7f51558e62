//! The sequences of runs with random faults: arrows agree with the trace, values with the nodes, and all text is legible.

use super::{LAPTOP, build};
use crate::checks::{CheckResult, Findings, legible, require, texts, translated};
use crate::{rules, runs};
use kraftscope_core::beats::Subject;
use kraftscope_core::history::{History, Replay};
use kraftscope_core::mode::Mode;
use kraftscope_core::process::Process;
use kraftscope_core::sim::Sim;
use kraftscope_core::view::{ClusterView, Health};
use kraftscope_scenes::sequence::{self, Line, Options, Quantity, Row, Sequence, Transfer, Value, Variable};
use kraftscope_words::Lang;

#[test]
fn arrows_are_real_messages_and_values_are_those_of_the_nodes() {
    let mut findings = Findings::default();
    for mode in Mode::ALL {
        for seed in test_support::sample(1..=4, 1) {
            let (history, _) = runs::with_faults(mode, seed);
            let mut subjects = Subject::all(&history.sim().view(0), 1);
            subjects.retain(|subject| sequence::subject_for(&history, *subject) == *subject);
            for subject in subjects {
                check_run(&mut findings, &history, subject);
            }
        }
    }
    assert!(findings.frames > 12, "only {} episodes", findings.frames);
    findings.assert_none();
}

fn check_run(findings: &mut Findings, history: &History, subject: Subject) {
    let genesis = history.genesis();
    for episode in sequence::episodes(history, subject) {
        findings.frames += 1;
        let lang = Lang::ALL[findings.frames % Lang::ALL.len()];
        let sequence = build(history, &episode, lang);
        let place = || {
            format!("{} seed {}, {subject:?} at {}", genesis.mode.name(), genesis.seed, episode.start.time)
        };
        findings.check(
            "rows are ordered",
            place,
            require(sequence.rows.is_sorted_by(|a, b| a.at < b.at), String::new),
        );
        let mut replay = Replay::before(history, episode.start.event);
        for row in &sequence.rows {
            replay.seek(history, row.at.event);
            findings.check(
                "arrows are real",
                place,
                row.messages().try_for_each(|message| is_real(history, message)),
            );
            findings.check("values are true", place, has_true_values(replay.sim(), subject, row));
            findings.check("changes have a visible cause", place, has_causes(&sequence, row));
        }
        let room = [LAPTOP, (926.0, 560.0)][findings.frames % 2];
        let options =
            Options { current: Some(1), hidden_from: Some(findings.frames % 20), ..Options::default() };
        let picture = sequence.draw(room, options).picture;
        let key = texts(&picture).into_iter().find(|(text, _)| text.contains("sequence."));
        findings.check("texts exist", place, require(key.is_none(), || format!("{key:?}")));
        findings.check("labels are translated", place, translated(&picture, lang));
        findings.check("text is inside and apart", place, legible(&picture));
        findings.check("no text is covered", place, rules::uncovered(&picture));
        findings.check("no text is clipped", place, rules::unclipped(&picture));
        findings.check("no line crosses text", place, rules::uncrossed(&picture, |_| true));
    }
}

fn is_real(history: &History, message: &Transfer) -> CheckResult {
    let step = history.step_log(message.at.event).ok_or("no such event")?;
    let traced = step.delivered.zip(step.node).map(|(via, to)| ([via.from, to], via.api, via.request));
    let drawn = (message.route(), message.packet.api(), message.packet.is_request());
    let failures = ["MessageDropped", "MessageBlocked", "ConnectionRefused"];
    let has_failed = history.notes_of(message.at.event).any(|note| failures.contains(&note.row().key));
    let is_same = step.action.message() == Some(message.packet.id) && traced == Some(drawn);
    require(is_same && !(has_failed && message.delivery().is_some()), || format!("{drawn:?} is {step:?}"))
}

fn has_true_values(sim: &Sim, subject: Subject, row: &Row) -> CheckResult {
    let view = sim.view(0);
    row.values.iter().try_for_each(|(variable, value)| {
        require(agrees(sim, &view, subject, *variable, value) == Some(true), || {
            format!("{variable:?} is not {value:?}")
        })
    })
}

/// Compares a value with the cluster's view, or with the process where the view lacks it.
fn agrees(
    sim: &Sim,
    view: &ClusterView,
    subject: Subject,
    variable: Variable,
    value: &Value,
) -> Option<bool> {
    let partition = subject.partitions(view).next();
    let Some(node) = variable.node else {
        let mut groups = view.groups.iter();
        return Some(match (variable.quantity, value) {
            (Quantity::Leader, Value::Node(leader)) => partition?.leader == *leader,
            (Quantity::Isr, Value::Nodes(isr)) => partition?.isr.same_members(isr),
            (Quantity::Controller, Value::Node(node)) => view.ensemble.as_ref()?.controller() == *node,
            (Quantity::Coordinator, Value::Node(node)) => {
                groups.any(|group| Some(group.coordinator) == *node)
            }
            (_, Value::State(state)) => groups.any(|group| group.state == *state),
            _ => groups.any(|group| *value == Value::Number(group.epoch.into())),
        });
    };
    let copy = partition.and_then(|row| row.copies.iter().find(|copy| copy.broker == node));
    let process = sim.world().process(node);
    let expected = match (variable.quantity, value, process) {
        (Quantity::Health, ..) => Value::Health(sim.world().health(node)),
        (Quantity::LogEnd, ..) => Value::Number(copy?.log.end.0),
        (Quantity::HighWatermark, ..) => Value::Number(copy?.log.hw?.0),
        (Quantity::Isr, ..) => Value::Nodes(copy?.isr.sorted()),
        (Quantity::FollowerEnd(id), _, Some(Process::Broker(broker))) if view.mode == Mode::KafkaRaft => {
            let leader = broker.replicas.rafts()?.group(subject.partition()?)?.as_leader()?;
            Value::Number(leader.progress.iter().find(|it| it.id == id)?.matched.0)
        }
        (Quantity::FollowerEnd(id), ..) => {
            Value::Number(copy?.followers.iter().find(|it| it.broker == id)?.leo?.0)
        }
        (_, _, Some(Process::Producer(own))) => {
            Value::Node(own.network.metadata.leader(subject.partition()?))
        }
        (Quantity::Leader, ..) => Value::Node(copy?.leader),
        (Quantity::AdvertisedLeader, ..) => {
            Value::Node(process?.broker()?.image.partitions.get(&subject.partition()?)?.leader)
        }
        (Quantity::Controller, ..) => Value::Node(process?.broker()?.zookeeper()?.controller.controller()),
        (_, Value::Role(role), Some(Process::Broker(_))) => {
            return Some(copy?.raft.as_ref()?.epoch == role.epoch);
        }
        (_, Value::Role(role), _) => {
            let own = view.controllers.iter().find(|it| it.id == node && it.health != Health::Down)?;
            return Some((own.epoch, own.role, own.active) == (role.epoch, role.kind, role.is_active));
        }
        _ => Value::Partitions(
            view.consumers.iter().find(|it| it.id == node)?.membership.as_ref()?.owned.clone(),
        ),
    };
    Some(expected == *value)
}

/// A node's value changes only in a row in which that node receives a message or has a mark.
fn has_causes(sequence: &Sequence, row: &Row) -> CheckResult {
    let changed = sequence.headings.iter().zip(&row.cells).filter(|(_, cell)| cell.is_changed);
    changed.filter_map(|(heading, _)| heading.variable.node).try_for_each(|node| {
        let reaches = |line: &Line| match line {
            Line::Mark(mark) => mark.node.is_none_or(|own| own == node),
            Line::Arrow(arrow) => {
                arrow.messages.iter().any(|it| it.route()[1] == node && it.delivery().is_some())
            }
        };
        require(row.lines.iter().any(reaches), || format!("{node} at {}", row.at.time))
    })
}
