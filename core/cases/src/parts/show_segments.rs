//! The output of `show segments`: `orders-0 broker-1 0..4 4..8 8.. clean=4 gaps=0..2,3..4`, and of `show sizes` and
//! `show remote`.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_protocol::id::TopicPartition;
use kraftscope_simulator::view::{ClusterView, LogView, ReplicaView, SegmentState, SegmentView};
use kraftscope_simulator::world::words::Names;

/// Formats each replica of the `wanted` partitions, or of all partitions if `wanted` is empty.
pub(super) fn replicas(
    view: &ClusterView,
    wanted: &[TopicPartition],
    names: &Names,
    line: fn(&str, &ReplicaView) -> String,
) -> String {
    let partitions = view.partitions.iter();
    let shown = partitions.filter(|found| wanted.is_empty() || wanted.contains(&found.partition));
    let lines = shown.flat_map(|found| {
        let name = names.show(found.partition);
        found.copies.iter().map(move |copy| line(&name, copy))
    });
    lines.collect::<Vec<_>>().join("\n")
}

/// `orders-0 broker-1 0..3 bytes=900216 newest=151002ms`, one line per segment.
pub(super) fn sizes(name: &str, copy: &ReplicaView) -> String {
    let line = |segment: &SegmentView| {
        let newest = segment.newest.map(|newest| format!(" newest={}ms", newest.0)).unwrap_or_default();
        format!("{name} {} {}..{} bytes={}{newest}", copy.broker, segment.base, segment.end, segment.bytes)
    };
    match copy.log.segments.as_slice() {
        [] => format!("{name} {} has no segments", copy.broker),
        segments => segments.iter().map(line).collect::<Vec<_>>().join("\n"),
    }
}

pub(super) fn segments(name: &str, copy: &ReplicaView) -> String {
    let log = &copy.log;
    let mut text = format!("{name} {}", copy.broker);
    // A log that has never rolled is a single segment.
    if log.segments.is_empty() {
        text.push_str(&format!(" {}..", log.start));
    }
    for segment in &log.segments {
        let end = if segment.active { String::new() } else { format!("{}", segment.end) };
        text.push_str(&format!(" {}..{end}", segment.base));
    }
    if let Some(tiering) = log.tiering {
        text.push_str(&format!(" start={} uploaded={}", tiering.start, tiering.uploaded));
    }
    if let Some(clean) = log.clean_until {
        text.push_str(&format!(" clean={clean}"));
    }
    let gaps = gaps(log);
    if !gaps.is_empty() {
        text.push_str(&format!(" gaps={}", gaps.join(",")));
    }
    text
}

/// `orders-0 0..4 epoch=0 broker-1 finished`, one line per remote segment.
pub(super) fn remote(view: &ClusterView, wanted: &[TopicPartition], names: &Names) -> String {
    let shown = view.partitions.iter().filter(|found| wanted.is_empty() || wanted.contains(&found.partition));
    let lines = shown.flat_map(|found| {
        found.remote.iter().flatten().map(|segment| {
            let state = match segment.state {
                SegmentState::CopyStarted if segment.uploading => "uploading",
                SegmentState::CopyStarted => "abandoned",
                SegmentState::CopyFinished => "finished",
                SegmentState::DeleteStarted => "deleting",
            };
            let name = names.show(found.partition);
            let diverges = if segment.diverges { " diverges" } else { "" };
            format!(
                "{name} {}..{} epoch={} {} {state}{diverges}",
                segment.base, segment.end, segment.epoch, segment.uploader
            )
        })
    });
    Some(lines.collect::<Vec<_>>().join("\n"))
        .filter(|text| !text.is_empty())
        .unwrap_or_else(|| "none".into())
}

/// The offset ranges removed by the log cleaner: `0..2,3..4`.
fn gaps(log: &LogView) -> Vec<String> {
    let runs = log.cells.chunk_by(|one, next| one.removed == next.removed);
    let gone = runs.filter(|run| run.iter().all(|cell| cell.removed));
    gone.filter_map(|run| Some(format!("{}..{}", run.first()?.offset, run.last()?.offset.next()))).collect()
}
