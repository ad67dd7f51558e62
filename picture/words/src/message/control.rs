//! The messages between brokers and the controller.

use super::Table;
use super::value::list;
use kraftscope_core::wire::{ControlMessage, Message, PartitionInfo};

impl Table<'_> {
    pub(super) fn lifecycle(&mut self, message: &Message) {
        match message {
            Message::BrokerRegistrationRequest(request) => {
                self.add("IncarnationId", "incarnation", &request.incarnation.0);
                self.add("PreviousBrokerEpoch", "previous-broker-epoch", &request.previous_broker_epoch);
            }
            Message::BrokerRegistrationResponse(response) => {
                self.add("BrokerEpoch", "broker-epoch", &response.broker_epoch);
                self.error(response.error);
            }
            Message::BrokerHeartbeatRequest(request) => {
                self.add("BrokerEpoch", "broker-epoch", &request.broker_epoch);
                self.add("CurrentMetadataOffset", "metadata-offset", &request.current_metadata_offset);
                self.add("WantFence", "want-fence", &request.want_fence);
                self.add("WantShutDown", "want-shutdown", &request.want_shut_down);
            }
            Message::BrokerHeartbeatResponse(response) => {
                self.add("IsFenced", "fenced", &response.is_fenced);
                self.add("IsCaughtUp", "caught-up", &response.is_caught_up);
                self.add("ShouldShutDown", "may-shut-down", &response.should_shut_down);
                self.error(response.error);
            }
            Message::AssignReplicasToDirsRequest(request) => {
                self.add("Partitions", "partitions", &request.partitions);
                self.add("BrokerEpoch", "broker-epoch", &request.broker_epoch);
            }
            Message::AssignReplicasToDirsResponse(error) => self.error(*error),
            Message::AllocateProducerIdsRequest(request) => {
                self.add("BrokerEpoch", "broker-epoch", &request.broker_epoch);
            }
            Message::AllocateProducerIdsResponse(response) => {
                self.add("ProducerIdStart", "block-start", &response.start);
                self.error(response.error);
            }
            _ => {}
        }
    }

    pub(super) fn alter_partition(&mut self, message: &Message) {
        match message {
            Message::AlterPartitionRequest(request) => {
                self.add("BrokerEpoch", "broker-epoch", &request.broker_epoch);
                for part in &request.partitions {
                    self.partition(part.partition);
                    self.add(
                        "NewIsrWithEpochs",
                        "new-isr",
                        &list(part.new_isr.iter().map(|(broker, _)| *broker)),
                    );
                    self.add("LeaderEpoch", "known-epoch", &part.leader_epoch);
                    self.add("PartitionEpoch", "partition-epoch", &part.partition_epoch);
                }
            }
            Message::AlterPartitionResponse(response) => {
                if !response.error.is_none() {
                    self.error(response.error);
                }
                for part in &response.partitions {
                    self.partition(part.partition);
                    self.error(part.error);
                    if part.error.is_none() {
                        self.add("Isr", "isr", &part.isr);
                        self.add("LeaderEpoch", "leader-epoch", &part.leader_epoch);
                        self.add("PartitionEpoch", "partition-epoch", &part.partition_epoch);
                    }
                }
            }
            _ => {}
        }
    }

    pub(super) fn control(&mut self, message: &ControlMessage) {
        match message {
            ControlMessage::LeaderAndIsrRequest(request) => {
                self.add("ControllerEpoch", "controller-epoch", &request.stamp.controller_epoch);
                self.partition_states(&request.partitions);
            }
            ControlMessage::UpdateMetadataRequest(request) => {
                self.add("ControllerEpoch", "controller-epoch", &request.stamp.controller_epoch);
                self.add(
                    "LiveBrokers",
                    "live-brokers",
                    &list(request.live_brokers.iter().map(|(broker, ..)| *broker)),
                );
                self.partition_states(&request.partitions);
            }
            ControlMessage::StopReplicaRequest(request) => {
                self.add("ControllerEpoch", "controller-epoch", &request.stamp.controller_epoch);
                for &(partition, _, deletes) in &request.partitions {
                    self.partition(partition);
                    self.add("DeletePartition", "delete", &deletes);
                }
            }
            ControlMessage::LeaderAndIsrResponse(error, errors)
            | ControlMessage::StopReplicaResponse(error, errors) => {
                self.error(*error);
                self.partition_errors(errors);
            }
            ControlMessage::UpdateMetadataResponse(error) => self.error(*error),
            ControlMessage::ControlledShutdownRequest(request) => {
                self.add("BrokerEpoch", "broker-epoch", &request.broker_epoch);
            }
            ControlMessage::ControlledShutdownResponse(error, remaining) => {
                self.add("RemainingPartitions", "remaining", remaining);
                self.error(*error);
            }
        }
    }

    fn partition_states(&mut self, partitions: &[PartitionInfo]) {
        for info in partitions {
            self.partition(info.partition);
            self.add("Leader", "leader", &info.state.leader);
            self.add("LeaderEpoch", "leader-epoch", &info.state.leader_epoch);
            self.add("Isr", "isr", &info.state.isr);
            self.add("Replicas", "replicas", &info.assignment.replicas);
        }
    }
}
