//! The messages that write, read and locate records.

use super::Table;
use super::value::list;
use kraftscope_core::config::Acks;
use kraftscope_core::epochs::EpochEnd;
use kraftscope_core::record::Record;
use kraftscope_core::wire::{Fetched, Fetcher, LeaderHint, Message, OffsetSpec};

impl Table<'_> {
    pub(super) fn produce(&mut self, message: &Message) {
        match message {
            Message::ProduceRequest(request) => {
                match request.acks {
                    Acks::Zero => self.add("Acks", "acks.0", &"0"),
                    Acks::One => self.add("Acks", "acks.1", &"1"),
                    Acks::All => self.add("Acks", "acks.all", &"-1"),
                }
                if let Some(id) = request.transactional_id {
                    self.add("TransactionalId", "transactional-id", &id);
                }
                for batch in &request.batches {
                    self.partition(batch.partition);
                    self.add("Records", "records", &Record::count_of(&batch.records));
                    if let Some(first) = batch.records.first().filter(|record| record.stamp.has_producer_id())
                    {
                        self.add("BaseSequence", "sequence", &first.stamp.sequence);
                        self.producer(first.stamp.producer());
                    }
                }
            }
            Message::ProduceResponse(response) => {
                for result in &response.results {
                    self.partition(result.partition);
                    self.error(result.error);
                    self.add("BaseOffset", "base-offset", &result.base_offset);
                    self.leader_hint(result.current_leader);
                }
            }
            Message::InitProducerIdResponse(response) => {
                self.producer(response.producer);
                self.error(response.error);
            }
            _ => {}
        }
    }

    pub(super) fn fetch(&mut self, message: &Message) {
        match message {
            Message::FetchRequest(request) => {
                let is_replica = matches!(request.fetcher, Fetcher::Replica(..));
                self.add("MaxWaitMs", "max-wait", &request.max_wait);
                if request.fetcher == Fetcher::ReadCommitted {
                    self.add("IsolationLevel", "read-committed", &"1");
                }
                for part in &request.partitions {
                    self.partition(part.partition);
                    if is_replica {
                        self.add("FetchOffset", "fetch-offset", &part.fetch_offset);
                        self.add("LastFetchedEpoch", "last-epoch", &part.last_fetched_epoch);
                    } else {
                        self.add("FetchOffset", "next-offset", &part.fetch_offset);
                    }
                    self.add("CurrentLeaderEpoch", "known-epoch", &part.current_leader_epoch);
                }
            }
            Message::FetchResponse(response) => {
                for part in &response.partitions {
                    self.partition(part.partition);
                    match &part.data {
                        Fetched::Records(entries) => {
                            self.add(
                                "Records",
                                "records",
                                &Record::count_of(entries.iter().map(|entry| &entry.body)),
                            );
                        }
                        Fetched::Diverging(end) => self.divergence(*end),
                    }
                    self.add("HighWatermark", "high-watermark", &part.high_watermark);
                    if let Some(offset) = part.stable.last_stable_offset {
                        self.add("LastStableOffset", "last-stable", &offset);
                    }
                    if let Some(replica) = part.preferred_read_replica {
                        self.add("PreferredReadReplica", "read-replica", &replica);
                    }
                    self.add("LogStartOffset", "log-start", &part.log_start_offset);
                    self.error(part.error);
                    self.leader_hint(part.current_leader);
                }
            }
            _ => {}
        }
    }

    pub(super) fn lookup(&mut self, message: &Message) {
        match message {
            Message::OffsetForLeaderEpochRequest(request) => {
                for part in &request.partitions {
                    self.partition(part.partition);
                    self.add("LeaderEpoch", "asked-epoch", &part.leader_epoch);
                    self.add("CurrentLeaderEpoch", "known-epoch", &part.current_leader_epoch);
                }
            }
            Message::OffsetForLeaderEpochResponse(response) => {
                for part in &response.partitions {
                    self.partition(part.partition);
                    self.add("LeaderEpoch", "shared-epoch", &part.leader_epoch);
                    self.add("EndOffset", "epoch-end", &part.end_offset);
                    self.error(part.error);
                }
            }
            Message::MetadataResponse(response) => {
                self.add("Brokers", "live-brokers", &list(response.brokers.iter()));
                for part in &response.partitions {
                    self.partition(part.partition);
                    self.add("LeaderId", "known-leader", &part.leader);
                    self.add("LeaderEpoch", "known-epoch", &part.leader_epoch);
                }
            }
            Message::ListOffsetsRequest(request) => {
                let timestamp = match request.offset {
                    OffsetSpec::At(time) => time.0,
                    OffsetSpec::Latest => -1,
                    OffsetSpec::Earliest => -2,
                    OffsetSpec::MaxTimestamp => -3,
                    OffsetSpec::EarliestLocal => -4,
                };
                self.partition(request.partition);
                self.add("Timestamp", "timestamp", &timestamp);
                self.add("CurrentLeaderEpoch", "known-epoch", &request.current_leader_epoch);
            }
            Message::ListOffsetsResponse(response) => {
                self.partition(response.partition);
                self.add("Offset", "found-offset", &response.found());
                self.error(response.error);
            }
            _ => {}
        }
    }

    pub(super) fn divergence(&mut self, end: EpochEnd) {
        self.add("DivergingEpoch.Epoch", "shared-epoch", &end.epoch);
        self.add("DivergingEpoch.EndOffset", "epoch-end", &end.end);
    }

    fn leader_hint(&mut self, hint: Option<LeaderHint>) {
        if let Some(hint) = hint {
            self.add("CurrentLeader.LeaderId", "known-leader", &hint.leader);
            self.add("CurrentLeader.LeaderEpoch", "known-epoch", &hint.leader_epoch);
        }
    }
}
