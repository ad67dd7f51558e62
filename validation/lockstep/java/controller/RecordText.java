package org.apache.kafka.controller;

import static lockstep.Text.*;

import java.util.*;
import org.apache.kafka.common.metadata.*;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.metadata.*;

/** Formats metadata as the `controller` component does. */
final class RecordText {
    static String record(ApiMessage message) {
        if (message instanceof PartitionChangeRecord record) {
            return change(record);
        }
        if (message instanceof RegisterBrokerRecord record) {
            return "RegisterBroker broker=" + record.brokerId()
                + " incarnation=" + record.incarnationId().getLeastSignificantBits()
                + " broker_epoch=" + record.brokerEpoch() + " fenced=" + yesOrNo(record.fenced());
        }
        if (message instanceof BrokerRegistrationChangeRecord record) {
            return "BrokerRegistrationChange broker=" + record.brokerId() + " broker_epoch=" + record.brokerEpoch()
                + (record.fenced() == 0 ? "" : " fenced=" + yesOrNo(record.fenced() > 0))
                + " in_controlled_shutdown=" + yesOrNo(record.inControlledShutdown() > 0);
        }
        if (message instanceof UnregisterBrokerRecord record) {
            return "UnregisterBroker broker=" + record.brokerId() + " broker_epoch=" + record.brokerEpoch();
        }
        if (message instanceof ConfigRecord record) {
            String setting = record.name().equals("min.insync.replicas")
                ? "MinInsyncReplicas value=" + record.value()
                : "UncleanLeaderElectionEnable value=" + (Boolean.parseBoolean(record.value()) ? 1 : 0);
            return "Config topic=" + record.resourceName() + " key=" + setting;
        }
        if (message instanceof ClearElrRecord record) {
            return "ClearElr topic=" + record.topicName();
        }
        return message.toString();
    }

    private static String change(PartitionChangeRecord record) {
        String text = "PartitionChange " + PartitionName.of(record.topicId(), record.partitionId())
            + ifSet("replicas", record.replicas()) + ifSet("isr", record.isr())
            + ifSet("removing", record.removingReplicas()) + ifSet("adding", record.addingReplicas())
            + ifSet("elr", record.eligibleLeaderReplicas()) + ifSet("last-known-elr", record.lastKnownElr());
        if (record.leader() != LeaderConstants.NO_LEADER_CHANGE) {
            text += " leader=" + orNone(record.leader());
        }
        if (record.leaderRecoveryState() != LeaderRecoveryState.NO_CHANGE) {
            text += " recovery=" + LeaderRecoveryState.of(record.leaderRecoveryState());
        }
        return text;
    }

    static String partition(PartitionRegistration partition) {
        return "replicas=" + Arrays.toString(partition.replicas) + " isr=" + Arrays.toString(partition.isr)
            + " leader=" + orNone(partition.leader) + " leader-epoch=" + partition.leaderEpoch
            + " partition-epoch=" + partition.partitionEpoch
            + ifAny("removing", partition.removingReplicas) + ifAny("adding", partition.addingReplicas)
            + ifAny("elr", partition.elr) + ifAny("last-known-elr", partition.lastKnownElr)
            + (partition.leaderRecoveryState == LeaderRecoveryState.RECOVERING ? " recovery=RECOVERING" : "");
    }

    static String broker(BrokerRegistration broker) {
        return broker.id() + " broker-epoch=" + broker.epoch() + (broker.fenced() ? " fenced" : " unfenced")
            + (broker.inControlledShutdown() ? " in-controlled-shutdown" : "");
    }

    private static String ifSet(String key, List<Integer> ids) {
        return ids == null ? "" : " " + key + "=" + ids;
    }

    private static String ifAny(String key, int[] ids) {
        return ids.length == 0 ? "" : " " + key + "=" + Arrays.toString(ids);
    }
}
