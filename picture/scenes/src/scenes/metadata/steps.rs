//! The row that names the steps of the current change.

use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::phases;
use crate::picture::layout::space;
use crate::picture::place::Place;
use crate::text::bold_width_of;
use kraftscope_core::beats::{Beat, Cause, Kind, Part, Position};
use kraftscope_core::note::Note;
use kraftscope_core::znode::Path;
use kraftscope_words::Sign;

/// Draws the row in `line`, or else in the footer while that has no label.
pub(super) fn draw(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, line: Option<Rect>) {
    if !scene.shows(Sign::Votes) {
        return;
    }
    let Some(beat) = scene.beat else { return };
    let steps = if scene.view.zookeepers.is_empty() { of_log(beat) } else { of_tree(beat) };
    let Some((steps, current)) = steps else { return };
    let Some(mut current) = steps.iter().position(|step| *step == current) else { return };
    let keys: Vec<String> = steps.iter().map(|step| format!("meta.{step}")).collect();
    let mut keys: Vec<&str> = keys.iter().map(String::as_str).collect();
    let mut area =
        line.unwrap_or(Rect::around(canvas.footer.middle(), canvas.footer.w, canvas.fonts.label_height(1)));
    let width = |keys: &[&str], padding: f64| -> f64 {
        keys.iter()
            .map(|key| {
                bold_width_of(&scene.stage.text(&format!("phase.{key}")), canvas.fonts.small) + padding
            })
            .sum()
    };
    // A phone leaves out the steps that are farthest from the current one.
    while width(&keys, space::LOOSE) > area.w && keys.len() > 1 {
        if 2 * current >= keys.len() {
            keys.remove(0);
            current -= 1;
        } else {
            keys.pop();
        }
    }
    if line.is_some() {
        area.w = area.w.min(width(&keys, space::WIDE + space::LOOSE));
    }
    let first = canvas.picture.items.len();
    phases::draw(canvas, area, &keys, current);
    if line.is_none() {
        let shapes = canvas.picture.items.drain(first..).flat_map(|item| item.shapes).collect();
        canvas.add_idle(Place::Scene, shapes);
    }
}

/// The steps of a change to the log, and the current one.
fn of_log(beat: &Beat) -> Option<(Vec<&'static str>, &'static str)> {
    let cause = beat.metadata_cause().map(Cause::name);
    let is_fetched =
        |step: &Part| beat.parts.iter().any(|part| part.at == step.at && part.kind == Some(Kind::LogFetch));
    let current = match beat.kind {
        Kind::Apply if beat.main().all(is_fetched) => return Some((vec!["behind", "catch-up"], "catch-up")),
        Kind::Snapshot if beat.notes().any(|(_, note)| matches!(note, Note::SnapshotDownloaded { .. })) => {
            return Some((vec!["behind", "snapshot", "catch-up"], "snapshot"));
        }
        Kind::LogAppend => "append",
        Kind::LogFetch => "fetch",
        Kind::LogCommit => "commit",
        Kind::Apply => "apply",
        Kind::Snapshot | Kind::Renounce => return None,
        _ => cause?,
    };
    Some((cause.into_iter().chain(["append", "fetch", "commit", "apply"]).collect(), current))
}

/// The same for a change to the tree.
fn of_tree(beat: &Beat) -> Option<(Vec<&'static str>, &'static str)> {
    let cause = beat.metadata_cause();
    if beat.kind != Kind::Renounce
        && let Some(end) = beat.first_round_end()
    {
        return after_first_round(beat, end);
    }
    let is_race =
        beat.main().all(|part| matches!(part.znode(), Some(Path::Controller | Path::ControllerEpoch)));
    let is_start =
        |part: &Part| Cause::of(part).is_some() || matches!(part.znode(), Some(Path::ConfigChange(_)));
    let current = match beat.kind {
        Kind::Activate => return Some((tree_steps(Some(Cause::Controller)), "read")),
        Kind::Watch => "watch",
        _ if is_race && cause == Some(Cause::Controller) => "race",
        Kind::ZnodeRead => "read",
        Kind::ZnodeWrite | Kind::ZnodeRefusal if !beat.main().any(is_start) => "write",
        // This push is left over from the change before the proposal.
        Kind::Push | Kind::CacheUpdate
            if cause == Some(Cause::Isr) && !has_written(beat, Position::default()) =>
        {
            return None;
        }
        Kind::Push | Kind::CacheUpdate => "push",
        Kind::Apply => "apply",
        Kind::Renounce => return None,
        _ => tree_steps(Some(cause?))[0],
    };
    Some((tree_steps(cause), current))
}

/// A controller writes and pushes in several rounds. The later ones are one step, so that the row never goes backwards.
fn after_first_round(beat: &Beat, end: Position) -> Option<(Vec<&'static str>, &'static str)> {
    let cause = beat.metadata_cause();
    let mut steps = tree_steps(cause);
    if cause == Some(Cause::Controller) {
        return Some((steps, "take-over"));
    }
    if has_written(beat, end) {
        steps.push("more");
        return Some((steps, "more"));
    }
    matches!(beat.kind, Kind::Push | Kind::CacheUpdate).then_some((steps, "push"))
}

/// Whether the beat's change has written a znode after this position.
fn has_written(beat: &Beat, since: Position) -> bool {
    beat.parts.iter().any(|part| part.at > since && part.changed_znode().is_some())
}

fn tree_steps(cause: Option<Cause>) -> Vec<&'static str> {
    match cause {
        Some(Cause::Controller) => vec!["session", "watch", "race", "read", "take-over"],
        Some(Cause::Setting) => vec!["setting", "watch", "read", "apply"],
        Some(Cause::Isr) => vec!["isr", "write", "push"],
        Some(Cause::Shutdown) => vec!["shutdown", "read", "write", "push"],
        Some(Cause::Registration) => vec!["registration", "watch", "read", "push"],
        Some(cause) => vec![cause.name(), "watch", "read", "write", "push"],
        None => vec!["read", "write", "push"],
    }
}
