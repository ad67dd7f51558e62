//! The output of `show transactions`.

use super::group_text::list;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_simulator::view::{ClusterView, LogView, TransactionFate, TransactionView};
use kraftscope_simulator::world::words::Names;

/// Formats one line per transactional id, then one per leader log that contains transactions.
pub(super) fn transactions(view: &ClusterView, names: &Names) -> String {
    let mut lines: Vec<String> = view.transactions.iter().map(|one| transaction(one, names)).collect();
    for partition in &view.partitions {
        let leader = partition.copies.iter().find(|copy| copy.is_true_leader);
        if let Some((log, stable)) = leader.and_then(|leader| Some((&leader.log, leader.log.last_stable?))) {
            let hw = log.hw.unwrap_or_default();
            lines.push(format!(
                "{} lso={stable} hw={hw} log={}",
                names.show(partition.partition),
                cells(log)
            ));
        }
    }
    lines.join("\n")
}

fn transaction(view: &TransactionView, names: &Names) -> String {
    let partition = names.show(view.partition);
    let coordinator = view.coordinator;
    let mut text = format!(
        "{} {:?} at {coordinator} ({partition}) producer-id={} epoch={} partitions={}",
        view.id,
        view.state,
        view.producer_id,
        view.epoch,
        list(names, &view.partitions)
    );
    if !view.unmarked.is_empty() {
        text.push_str(&format!(" unmarked={}", list(names, &view.unmarked)));
    }
    text
}

/// One character per record: `?` open, `+` committed, `-` aborted, `C` and `A` markers, `.` not transactional.
fn cells(log: &LogView) -> String {
    let cell = |cell: &kraftscope_simulator::view::CellView| match (cell.marker, cell.transaction) {
        (Some(TransactionFate::Aborted), _) => 'A',
        (Some(_), _) => 'C',
        (None, Some(TransactionFate::Open)) => '?',
        (None, Some(TransactionFate::Committed)) => '+',
        (None, Some(TransactionFate::Aborted)) => '-',
        (None, None) => '.',
    };
    log.cells.iter().map(cell).collect()
}
