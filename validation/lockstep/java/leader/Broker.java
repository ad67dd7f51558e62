package lockstep;

import java.io.*;
import java.util.*;
import kafka.server.KafkaConfig;
import kafka.server.ReplicaManager;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.*;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.server.DelayedActionQueue;
import org.apache.kafka.server.common.*;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.apache.kafka.server.partition.DefaultAlterPartitionManager;
import org.apache.kafka.server.purgatory.*;
import org.apache.kafka.server.quota.QuotaFactory;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;
import org.apache.kafka.storage.internals.log.*;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;
import scala.Option;

/** A ReplicaManager with real logs, on a virtual clock and without a socket server. */
final class Broker {
    /** No quota is set, so all brokers can share these and their threads. */
    private static QuotaFactory.QuotaManagers quotas;

    final File folder = Scratch.folder().toFile();
    final LogManager logs;
    final ReplicaManager replicas;
    private final KRaftMetadataCache metadata;
    private final Clock clock;

    Broker(int id, Map<String, String> settings, Clock clock, NodeToControllerChannelManager controller)
            throws IOException {
        this.clock = clock;
        Properties properties = new Properties();
        properties.putAll(settings);
        properties.put("process.roles", "broker");
        properties.put("node.id", Integer.toString(id));
        properties.put("controller.listener.names", "CONTROLLER");
        properties.put("controller.quorum.voters", "100@controller.invalid:1");
        properties.put("log.dirs", folder.getPath());
        properties.put("log.index.size.max.bytes", "4096");
        KafkaConfig config = KafkaConfig.fromProps(properties, false);
        if (quotas == null) {
            quotas = QuotaFactory.instantiate(config, new Metrics(), clock, "", "broker");
        }
        BrokerTopicStats stats = new BrokerTopicStats();
        LogDirFailureChannel failures = new LogDirFailureChannel(1);
        metadata = new KRaftMetadataCache(id, () -> KRaftVersion.KRAFT_VERSION_1);
        logs = kafka.log.LogManager.apply(config, Set.of(), metadata, clock, clock, stats, failures);
        var alterPartitions = new DefaultAlterPartitionManager(controller, clock, id, () -> epochOf(id));
        replicas = new ReplicaManager(config, new Metrics(clock), clock, clock, logs, Option.empty(), quotas, metadata,
            failures, alterPartitions, stats, purgatory(), purgatory(), purgatory(), purgatory(), purgatory(),
            purgatory(), () -> epochOf(id), Option.empty(), DirectoryEventHandler.NOOP, new DelayedActionQueue());
        replicas.startup();
        clock.sleep(0);
    }

    static long epochOf(int id) {
        return 1000 + id;
    }

    private <T extends DelayedOperation> Option<DelayedOperationPurgatory<T>> purgatory() {
        return Option.apply(new DelayedOperationPurgatory<>("lockstep", new VirtualTimer(), 0, 1000, false, true));
    }

    /** Replays metadata records, as BrokerMetadataPublisher does. */
    void publish(List<ApiMessage> records) {
        MetadataDelta delta = new MetadataDelta.Builder().setImage(metadata.currentImage()).build();
        records.forEach(delta::replay);
        MetadataImage image = delta.apply(MetadataProvenance.EMPTY);
        metadata.setImage(image);
        if (delta.topicsDelta() != null) {
            replicas.applyDelta(delta.topicsDelta(), image);
        }
    }

    void close() throws IOException {
        replicas.shutdown(false);
        logs.shutdown();
        // Gauges that remain in the global registry would keep every broker in memory.
        var registry = KafkaYammerMetrics.defaultRegistry();
        List.copyOf(registry.allMetrics().keySet()).forEach(registry::removeMetric);
    }

    /** Expires delayed requests. The purgatory's own thread, which would advance the clock, is off. */
    private final class VirtualTimer implements Timer {
        private final Set<DelayedOperation> waiting = new HashSet<>();

        @Override
        public void add(TimerTask task) {
            waiting.add((DelayedOperation) task);
            // Running an operation that has completed does nothing.
            clock.after(task.delayMs, task);
        }

        @Override
        public boolean advanceClock(long timeoutMs) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int size() {
            waiting.removeIf(DelayedOperation::isCompleted);
            return waiting.size();
        }

        @Override
        public void close() {}
    }
}
