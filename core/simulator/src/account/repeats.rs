//! What a retry or a restart leaves behind: the first copy of a record, and a consumer's previous membership.

use crate::sim::Sim;
use crate::view::member_node;
use kraftscope_protocol::id::{NodeId, Offset, Text};
use kraftscope_protocol::log::Log;
use kraftscope_protocol::process::Process;
use kraftscope_protocol::record::Record;

/// How many offsets are searched for the original of a retried record.
const MAX_DISTANCE: u64 = 200;

/// The recent offset at which a log already has the producer's record that is at `offset`.
pub(crate) fn original_of(log: &Log<Record>, offset: Offset) -> Option<Offset> {
    let record = log.record(offset)?.body;
    let from = Offset(offset.0.saturating_sub(MAX_DISTANCE)).max(log.start());
    log.series(from, offset).find_map(|(base, entry)| {
        let is_data = !entry.body.is_no_op() && !entry.body.is_control();
        let position = entry.body.position_of(record.value)?;
        (is_data && entry.body.producer == record.producer).then(|| base.plus(position.into()))
    })
}

/// The running consumer that had this member ID, and now has another.
pub fn former_member(sim: &Sim, member: Text) -> Option<NodeId> {
    let node = member_node(member)?;
    let Process::Consumer(consumer) = sim.world().process(node)? else { return None };
    let current = consumer.membership.as_ref()?.member;
    (!current.is_empty() && current != member).then_some(node)
}
