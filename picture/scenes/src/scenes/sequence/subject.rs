//! Chooses the partition, quorum or group whose sequence belongs to a scene.

use crate::choice;
use kraftscope_core::account::{Account, Focus};
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::StepId;
use kraftscope_core::note::Note;
use kraftscope_core::view::ClusterView;

/// How many notes are searched for the latest write.
const MAX_SEARCHED_NOTES: usize = 5000;

/// The subject for a whole run. A scene of many partitions gets the one that the run's actions have affected most, which
/// takes a replay. If they had no effect, it gets the subject of the faults, or else the partition of the latest write.
pub fn subject_for(history: &History, scene: Subject) -> Subject {
    subjects_for(history, scene)[0]
}

/// [`subject_for`], followed by the other subjects that the actions have affected, with a few partitions at most.
pub fn subjects_for(history: &History, scene: Subject) -> Vec<Subject> {
    let affected = if is_wide(scene) { affected(history) } else { Vec::new() };
    if affected.is_empty() { vec![choose(history, scene, choice::for_faults)] } else { affected }
}

/// Like [`subject_for`], for the latest faults at or before the cursor, whose effects may be yet to come.
pub fn subject_at_cursor(history: &History, scene: Subject) -> Subject {
    choose(history, scene, choice::for_latest_faults)
}

fn choose(
    history: &History,
    scene: Subject,
    for_faults: fn(&History, &ClusterView) -> Option<Subject>,
) -> Subject {
    if !is_wide(scene) {
        return scene.partition().map_or(scene, Subject::Partition);
    }
    let view = history.sim().view(0);
    let past = history.notes(0..history.first_note(history.event().next()));
    let written = past.rev().take(MAX_SEARCHED_NOTES).find_map(|log| match log.note {
        Note::BatchSent { partition, .. } => Some(partition),
        _ => None,
    });
    let partition = written.or_else(|| Some(scene.partitions(&view).next()?.partition));
    for_faults(history, &view).or(partition.map(Subject::Partition)).unwrap_or(Subject::Quorum)
}

const fn is_wide(scene: Subject) -> bool {
    matches!(scene, Subject::Cluster | Subject::Logs | Subject::Metadata)
}

fn affected(history: &History) -> Vec<Subject> {
    let Some(first) = history.interventions().first().filter(|done| done.event <= history.event()) else {
        return Vec::new();
    };
    let account = Account::new(history, Position { event: StepId(first.event.0 - 1), time: first.time });
    let view = history.sim().view(0);
    let rows = Vec::from_iter(Subject::Logs.partitions(&view));
    let subjects = account.affected(&view, &rows).into_iter().map(|focus| match focus {
        Focus::Partition(partition) => Subject::Partition(partition),
        Focus::Controller => Subject::Quorum,
        Focus::Group(group) => Subject::Group(group),
    });
    subjects.collect()
}
