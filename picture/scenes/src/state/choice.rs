//! Chooses a scene for a run that names none.

use kraftscope_core::beats::Subject;
use kraftscope_core::history::{History, Intervention, Replay};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::node::Command;
use kraftscope_core::view::ClusterView;
use kraftscope_core::world::action::Action;

/// The scene for a claim's run: the quorum if the last fault before its cursor concerns a controller, and otherwise [`whole`].
pub fn for_claim(history: &History, view: &ClusterView) -> Subject {
    // A call, such as an election, goes to a controller but is about something else.
    let is_fault =
        |done: &&Intervention| done.event <= history.event() && !matches!(done.action, Action::Call(..));
    let last =
        history.interventions().iter().rfind(is_fault).and_then(|done| history.step_log(done.event)?.node);
    if last.is_some_and(|node| node.kind() == NodeKind::Controller) { Subject::Quorum } else { whole(view) }
}

/// The close-up that shows the faults of a run, or `None` if it has none. `view` is the cluster before them.
///
/// Faults of brokers are shown in a partition that they hold, preferably as its leader.
pub fn for_faults(history: &History, view: &ClusterView) -> Option<Subject> {
    for_interventions(history.interventions(), view)
}

/// Like [`for_faults`], for the latest faults at or before the cursor.
pub(crate) fn for_latest_faults(history: &History, view: &ClusterView) -> Option<Subject> {
    let all = history.interventions();
    let past = &all[..all.partition_point(|done| done.event <= history.event())];
    let mut moments = past.chunk_by(|one, next| one.time == next.time).rev();
    let (moment, subject) = moments.find_map(|moment| Some((moment, for_interventions(moment, view)?)))?;
    if subject.partition().is_none() || Subject::Logs.partitions(view).nth(1).is_none() {
        return Some(subject);
    }
    // Only the leaders before the faults tell which partition was hit.
    let before = Replay::before(history, moment[0].event).sim().view(0);
    for_interventions(moment, &before).filter(|earlier| earlier.exists(view)).or(Some(subject))
}

fn for_interventions(interventions: &[Intervention], view: &ClusterView) -> Option<Subject> {
    // Any other call goes to a process but is about something else.
    let faults = interventions.iter().filter(|done| match done.action {
        Action::Call(_, command) => matches!(command, Command::ShutDown | Command::Resign),
        _ => true,
    });
    let nodes: Vec<NodeId> = faults.flat_map(|done| done.action.nodes()).collect();
    let rows = || Subject::Logs.partitions(view);
    let led = rows().find(|row| row.leader.is_some_and(|leader| nodes.contains(&leader)));
    let preferred = || rows().find(|row| row.replicas.first().is_some_and(|first| nodes.contains(&first)));
    if let Some(row) = led
        .or_else(preferred)
        .or_else(|| rows().find(|row| row.replicas.iter().any(|replica| nodes.contains(&replica))))
    {
        return Some(Subject::Partition(row.partition));
    }
    if nodes.iter().any(|node| matches!(node.kind(), NodeKind::Controller | NodeKind::ZooKeeper)) {
        return Some(Subject::Quorum);
    }
    view.consumers
        .iter()
        .filter(|consumer| nodes.contains(&consumer.id))
        .find_map(|consumer| consumer.group)
        .map(Subject::Group)
}

/// The close-up that shows everything relevant in this cluster, or the Cluster scene if there is none.
pub fn whole(view: &ClusterView) -> Subject {
    let rows: Vec<_> = Subject::Logs.partitions(view).collect();
    match (rows.as_slice(), view.consumers.iter().find_map(|consumer| consumer.group)) {
        ([row], _) if row.copies.iter().any(|copy| copy.log.segments.len() > 1) => {
            Subject::Log(row.partition)
        }
        (_, Some(group)) => Subject::Group(group),
        ([row], None) => Subject::Partition(row.partition),
        ([_, ..], None) if rows.iter().all(|row| row.copies.len() == 1) => Subject::Logs,
        _ => Subject::Cluster,
    }
}
