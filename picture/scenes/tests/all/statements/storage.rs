//! The conditions of the captions about retention, compaction and tiered storage.

use super::{Moment, Truth};
use kraftscope_core::id::Offset;
use kraftscope_core::time::Timestamp;
use kraftscope_core::view::{CellView, SegmentState, SegmentView, StoreCondition};
use std::ops::Range;
use test_support::sentences::Sentence;

fn offsets(sentence: &Sentence) -> Range<u64> {
    let ends = sentence.numbers("offsets");
    ends[0]..ends[ends.len() - 1] + 1
}

/// Whether the broker's log started at the named offsets, and no longer has them.
fn is_deleted(sentence: &Sentence, Moment { before, after, .. }: &Moment) -> bool {
    let at = sentence.node("at");
    (before.log(at).start.0..after.log(at).start.0) == offsets(sentence)
}

pub(super) fn retention(key: &str, sentence: &Sentence, moment: &Moment) -> Option<bool> {
    let Moment { before, after, .. } = moment;
    let at = || sentence.node("at");
    let age_micros = |time: Timestamp| (Timestamp::of(after.view.now).0 - time.0) * 1000;
    let has_expired = |it: &SegmentView| {
        it.newest.is_some_and(|time| age_micros(time) >= after.config().retention.0 as i64)
    };
    let closed =
        || after.log(at()).segments.iter().find(|it| it.end.0 == sentence.number("base") && !it.active);
    let cleaned = || {
        let is_kept = |it: &CellView| after.cell(at(), it.offset.0).is_some_and(|now| !now.removed);
        before.log(at()).cells.iter().filter(|it| !it.removed && !is_kept(it)).collect::<Vec<_>>()
    };
    let is_superseded =
        |old: &CellView| {
            after.log(at()).cells.iter().any(|new| {
                new.offset > old.offset && new.record.map(|it| it.key) == old.record.map(|it| it.key)
            })
        };
    Some(match key {
        "roll" => {
            closed()?.bytes + after.log(at()).segments.last()?.bytes > u64::from(after.config().roll.most)
        }
        "roll.old" => {
            let first = after.cell(at(), closed()?.base.0)?.record?.timestamp;
            age_micros(first.or(closed()?.newest?)) >= after.config().roll.longest.0 as i64
        }
        "roll.why" | "roll.old.why" => closed().is_some(),
        "delete.age" => {
            let mut deleted =
                before.log(at()).segments.iter().filter(|it| offsets(sentence).contains(&it.base.0));
            is_deleted(sentence, moment)
                && deleted.clone().count() as u64 == sentence.number("segments")
                && deleted.all(has_expired)
        }
        "delete.size" | "delete.size.why" => {
            let rest: u64 = after.log(at()).segments.iter().map(|it| it.bytes).sum();
            is_deleted(sentence, moment) && rest >= after.config().retention_records
        }
        "keep.future" => {
            -age_micros(after.log(at()).segments.first()?.newest?) >= sentence.span("ahead").0 as i64
        }
        "clean" => {
            cleaned().len() as u64 == sentence.number("count") && cleaned().into_iter().all(is_superseded)
        }
        "clean.tombstones" => {
            let expired =
                cleaned().into_iter().filter(|it| it.stays_until.is_some_and(|due| due <= after.view.now));
            cleaned().len() as u64 == sentence.number("count")
                && expired.count() as u64 == sentence.number("tombstones")
        }
        "wait.retention" => after.log(sentence.node("node")).segments.first()?.newest.is_some(),
        "wait.cleaner" => {
            let removed =
                |truth: &Truth| truth.log(sentence.node("node")).cells.iter().filter(|it| it.removed).count();
            removed(before) == removed(after)
        }
        _ => return None,
    })
}

pub(super) fn tiers(key: &str, sentence: &Sentence, moment: &Moment) -> Option<bool> {
    let Moment { before, after, .. } = moment;
    let at = || sentence.node("at");
    let is_remote =
        |truth: &Truth, offset| {
            truth.row().remote.iter().flatten().any(|it| {
                it.state == SegmentState::CopyFinished && (it.base..it.end).contains(&Offset(offset))
            })
        };
    let are_remote = |truth: &Truth| offsets(sentence).all(|it| is_remote(truth, it));
    let store = after.view.object_store;
    Some(match key {
        "upload" => after
            .row()
            .remote
            .iter()
            .flatten()
            .any(|it| it.uploader == at() && (it.base.0..it.end.0) == offsets(sentence)),
        "upload.why" => {
            after.is(at(), "Leader") && after.log(at()).segments.last()?.base.0 >= offsets(sentence).end
        }
        "upload.done" | "download" | "delete.local.why" => are_remote(after),
        "upload.failed" => !are_remote(after),
        "upload.failed.why" => after.row().copies.iter().all(|it| it.log.start.0 <= offsets(sentence).start),
        "delete.local" => is_deleted(sentence, moment),
        "keep.local" => after.log(at()).start.0 <= offsets(sentence).start,
        "keep.local.why" => !are_remote(after),
        "delete.remote" => are_remote(before) && !offsets(sentence).any(|it| is_remote(after, it)),
        "delete.remote.why" => after.log(at()).log_start().0 >= offsets(sentence).end,
        "download.why" => after.log(at()).start.0 >= offsets(sentence).end,
        "download.late" => {
            after.consumer(sentence.node("consumer")).consumed
                == before.consumer(sentence.node("consumer")).consumed
        }
        "download.late.why" => store?.latency() > sentence.span("wait"),
        "bootstrap.start" => {
            let offset = sentence.number("fetch_offset");
            is_remote(after, offset)
                && after.row().copies.iter().all(|it| !(it.log.start.0..it.log.end.0).contains(&offset))
        }
        "bootstrap" => {
            after.log(at()).start.0 == sentence.number("offset")
                && is_remote(after, sentence.number("offset") - 1)
        }
        "store.up" => store? == StoreCondition::Up,
        "store.down" => store? == StoreCondition::Down,
        "store.hang" => store? == StoreCondition::Hanging,
        "store.slow" => store? == StoreCondition::Slow(sentence.span("by")),
        _ => return None,
    })
}
