//! *Edit this moment*: from the logs on the stage to the whiteboard.

use crate::address::Page;
use crate::model::activity::Explain;
use crate::model::{Effect, Model, Notice, PageMsg};
use crate::run::select::Selection;
use kraftscope_core::beats::Subject;
use kraftscope_core::id::TopicPartition;
use kraftscope_scenes::high_watermark;
use kraftscope_whiteboard::{Drawing, Limit, MAX_EPOCHS, MAX_RECORDS, Misfit};

/// Whether there are logs on the stage, and no open question that the whiteboard would answer.
pub fn may_edit_moment(model: &Model) -> bool {
    let is_staged = model.page.is_none() && !model.is_comparing() && !model.shows_slide();
    is_staged && model.permissions().explain != Explain::Never
}

pub(super) fn edit(model: &mut Model) -> Vec<Effect> {
    let partition = chosen_partition(model);
    let name = model.words(|words| words.partition(partition));
    let sim = model.session.history().sim();
    let replicas = sim.world().registration(partition).map(|it| it.replicas).unwrap_or_default();
    let drawing = match Drawing::of_run(sim, partition) {
        Ok(drawing) => without_assumed_values(with_shown_watermark(drawing, partition, model)),
        Err(misfit) => {
            model.overlay = None;
            model.notify(refusal(misfit, name));
            return Vec::new();
        }
    };
    let effects = model.update(PageMsg::Show(Page::Whiteboard(drawing.to_stored_text())).into());
    if replicas.iter().zip(1..).any(|(broker, row)| broker.number() != row) {
        let list = model.words(|words| words.nodes(&replicas));
        model.notify(Notice::good("board.renumbered", vec![("partition", name), ("list", list)]));
    }
    effects
}

/// The partition of the close-up, or else the selected one, or else the first.
fn chosen_partition(model: &Model) -> TopicPartition {
    match (model.subject().partition(), model.selected) {
        (Some(partition), _)
        | (_, Some(Selection::Partition(partition)))
        | (_, Some(Selection::Replica { partition, .. } | Selection::Record { partition, .. })) => partition,
        _ => Subject::Logs
            .partitions(&model.session.view())
            .next()
            .map(|row| row.partition)
            .unwrap_or_default(),
    }
}

/// A leader that is down has only its last checkpoint, but the picture keeps the high watermark that it had reached.
fn with_shown_watermark(mut drawing: Drawing, partition: TopicPartition, model: &Model) -> Drawing {
    if let Some(leader) = drawing.leader.map(|row| &drawing.rows[row]).filter(|leader| leader.down)
        && let Some(row) = model.session.view().partitions.iter().find(|row| row.partition == partition)
    {
        drawing.high_watermark = Some(leader.end().min(high_watermark(row).0 as usize));
    }
    drawing
}

/// A high watermark that is not stated follows the user's edits.
fn without_assumed_values(mut drawing: Drawing) -> Drawing {
    let known = drawing.high_watermark.take();
    if drawing.completed().high_watermark != known {
        drawing.high_watermark = known;
    }
    drawing.min_insync_replicas.take_if(|minimum| *minimum == 1);
    drawing
}

fn refusal(misfit: Misfit, partition: String) -> Notice {
    let (key, limit) = match misfit {
        Misfit::NoPartition => ("board.misfit.absent", String::new()),
        Misfit::RecordsRemoved => ("board.misfit.removed", String::new()),
        Misfit::Limit(Limit::Rows(kind)) => {
            ("board.misfit.rows", format!("{}–{}", kind.rows().start(), kind.rows().end()))
        }
        Misfit::Limit(Limit::Records) => ("board.misfit.records", MAX_RECORDS.to_string()),
        Misfit::Limit(Limit::Epochs | Limit::EpochNumber) => ("board.misfit.epochs", MAX_EPOCHS.to_string()),
    };
    Notice::bad(key, vec![("partition", partition), ("n", limit)])
}
