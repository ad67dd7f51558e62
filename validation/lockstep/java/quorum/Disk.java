package org.apache.kafka.raft;

import java.io.IOException;
import java.nio.file.*;
import java.util.*;
import lockstep.*;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.raft.internals.KafkaRaftLog;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.snapshot.Snapshots;

/** A replica's folder, with Kafka's real log and quorum-state file. */
final class Disk {
    /** Only the `snapshot` command trims the log. */
    private static final MetadataLogConfig CONFIG = new MetadataLogConfig(
        new AbstractConfig(MetadataLogConfig.CONFIG_DEF, Map.of("metadata.max.retention.ms", "-1"), false));

    private final Path folder;

    Disk() throws IOException {
        folder = Files.createDirectory(Scratch.folder().resolve(Nodes.PARTITION.toString()));
    }

    /** Writes the bootstrap snapshot of kraft.version 1, as `kafka-storage format --initial-controllers` does. */
    void format(List<Integer> voters) throws IOException {
        byte[] bytes = Utils.toArray(Batches.snapshot(4, 0, Optional.of(voters)).buffer());
        Files.write(Snapshots.snapshotPath(folder, Snapshots.BOOTSTRAP_SNAPSHOT_ID), bytes);
    }

    RaftLog openLog(Clock clock, int id, long start) throws IOException {
        RaftLog log =
            KafkaRaftLog.createLog(Nodes.PARTITION, Uuid.METADATA_TOPIC_ID, folder.toFile(), clock, clock, CONFIG, id);
        // The allowance `log-start`.
        if (log.startOffset() < start) {
            log.updateHighWatermark(new LogOffsetMetadata(start));
            log.deleteBeforeSnapshot(log.earliestSnapshotId().orElseThrow());
        }
        // A reopened log has forgotten how much of it is flushed.
        log.flush(false);
        return log;
    }

    void forgetLeader() {
        QuorumStateStore store = openElectionState();
        ElectionState known = store.readElectionState().orElseThrow();
        ElectionState rest = new ElectionState(known.epoch(), OptionalInt.empty(), known.optionalVotedKey(), Set.of());
        store.writeElectionState(rest, KRaftVersion.KRAFT_VERSION_1);
    }

    QuorumStateStore openElectionState() {
        return new FileQuorumStateStore(folder.resolve("quorum-state").toFile());
    }
}
