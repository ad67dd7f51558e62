package org.apache.kafka.controller;

import java.util.*;
import java.util.concurrent.TimeUnit;
import java.util.function.*;
import kafka.server.KafkaConfig;
import lockstep.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.*;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.controller.metrics.QuorumControllerMetrics;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.timeline.SnapshotRegistry;

/** The managers of a QuorumController, connected as in its constructor but without its thread and its log. */
final class Managers {
    static final String CLUSTER = "lockstep";
    private static final int SESSION_TIMEOUT_MS = 9000;
    private static final long SESSION_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(SESSION_TIMEOUT_MS);
    /** The periodic tasks, in the order in which they run if they are due together. */
    private static final List<String> TASKS = List.of("fence", "balance", "unclean");
    private static final KafkaConfigSchema SCHEMA = new KafkaConfigSchema(
        Map.of(ConfigResource.Type.BROKER, KafkaConfig.configDef(),
            ConfigResource.Type.TOPIC, LogConfig.configDefCopy()),
        ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS);

    final FeatureControlManager features;
    final ClusterControlManager cluster;
    final ConfigurationControlManager configs;
    final ReplicationControlManager replication;
    private final Clock clock;

    Managers(Clock clock) {
        this.clock = clock;
        SnapshotRegistry registry = new SnapshotRegistry(new LogContext());
        features = new FeatureControlManager.Builder()
            .setSnapshotRegistry(registry)
            .setQuorumFeatures(new QuorumFeatures(0, QuorumFeatures.defaultSupportedFeatureMap(false), List.of(0)))
            .build();
        cluster = new ClusterControlManager.Builder()
            .setSnapshotRegistry(registry)
            .setClusterId(CLUSTER)
            .setTime(clock)
            .setSessionTimeoutNs(SESSION_TIMEOUT_NS)
            .setFeatureControlManager(features)
            .setBrokerShutdownHandler(this::handleBrokerShutdown)
            .setMetrics(new QuorumControllerMetrics(Optional.empty(), clock, SESSION_TIMEOUT_MS))
            .build();
        configs = new ConfigurationControlManager.Builder()
            .setSnapshotRegistry(registry)
            .setKafkaConfigSchema(SCHEMA)
            .setFeatureControl(features)
            .build();
        replication = new ReplicationControlManager.Builder()
            .setSnapshotRegistry(registry)
            .setConfigurationControl(configs)
            .setClusterControl(cluster)
            .setFeatureControl(features)
            .build();
    }

    private void handleBrokerShutdown(int id, boolean isClean, List<ApiMessageAndVersion> records) {
        replication.handleBrokerShutdown(id, isClean, records);
    }

    /** Starts the brokers' sessions and the periodic tasks, whose results go to `write`. */
    void activate(long balanceMs, long uncleanMs, Consumer<ControllerResult<Void>> write) {
        var queue = new PeriodicTaskControlManager.QueueAccessor() {
            @Override
            public void scheduleDeferred(String task, long deadlineNs, Supplier<ControllerResult<Void>> run) {
                clock.at(TimeUnit.NANOSECONDS.toMillis(deadlineNs), TASKS.indexOf(task), () -> write.accept(run.get()));
            }

            @Override
            public void cancelDeferred(String task) {
                throw new UnsupportedOperationException("this controller stays active");
            }
        };
        long fenceNs = QuorumController.maybeFenceStaleBrokerPeriodNs(SESSION_TIMEOUT_NS);
        long balanceNs = TimeUnit.MILLISECONDS.toNanos(balanceMs);
        long uncleanNs = TimeUnit.MILLISECONDS.toNanos(uncleanMs);
        EnumSet<PeriodicTaskFlag> flags = EnumSet.noneOf(PeriodicTaskFlag.class);
        var tasks = new PeriodicTaskControlManager.Builder().setTime(clock).setQueueAccessor(queue).build();
        tasks.activate();
        tasks.registerTask(new PeriodicTask("fence", this::fenceLowestStaleBroker, fenceNs, flags));
        tasks.registerTask(new PeriodicTask("balance", replication::maybeBalancePartitionLeaders, balanceNs, flags));
        tasks.registerTask(new PeriodicTask("unclean", replication::maybeElectUncleanLeaders, uncleanNs, flags));
        cluster.activate();
    }

    /** The allowance `expiry-order`: Kafka sees only the first of the sessions that it considers expired. */
    private ControllerResult<Boolean> fenceLowestStaleBroker() {
        BrokerHeartbeatTracker tracker = cluster.heartbeatManager().tracker();
        Map<BrokerIdAndEpoch, Long> contacts = Fields.get(tracker, "contactTimes");
        TreeMap<BrokerIdAndEpoch, Long> hidden =
            new TreeMap<>(Comparator.comparingInt(BrokerIdAndEpoch::id).thenComparingLong(BrokerIdAndEpoch::epoch));
        hidden.putAll(contacts);
        hidden.keySet().removeIf(tracker::hasValidSession);
        hidden.pollFirstEntry();
        contacts.keySet().removeAll(hidden.keySet());
        ControllerResult<Boolean> result = replication.maybeFenceOneStaleBroker();
        contacts.putAll(hidden);
        return result;
    }

    /** The allowance `elr-index`: Kafka clears a topic's ELRs, but not its index of them. */
    private void clearElr(ClearElrRecord record) {
        replication.replay(record);
        BrokersToElrs index = Fields.get(replication, "brokersToElrs");
        Map<Integer, ?> members = Fields.get(index, "elrMembers");
        for (int broker : members.keySet()) {
            index.removeTopicEntryForBroker(replication.getTopicId(record.topicName()), broker);
        }
    }

    void replay(ApiMessage record, long offset) {
        switch (MetadataRecordType.fromId(record.apiKey())) {
            case REGISTER_BROKER_RECORD -> cluster.replay((RegisterBrokerRecord) record, offset);
            case UNREGISTER_BROKER_RECORD -> cluster.replay((UnregisterBrokerRecord) record);
            case BROKER_REGISTRATION_CHANGE_RECORD -> cluster.replay((BrokerRegistrationChangeRecord) record);
            case TOPIC_RECORD -> replication.replay((TopicRecord) record);
            case PARTITION_RECORD -> replication.replay((PartitionRecord) record);
            case PARTITION_CHANGE_RECORD -> replication.replay((PartitionChangeRecord) record);
            case CLEAR_ELR_RECORD -> clearElr((ClearElrRecord) record);
            case CONFIG_RECORD -> configs.replay((ConfigRecord) record);
            default -> throw new UnsupportedOperationException(record.toString());
        }
    }
}
