import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadataManager;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;

/** Reads a broker's state of tiered storage. `manager` is its RemoteLogManager. */
final class Tiers {
    /** Whether the broker has connected to the metadata topic, or needs none. */
    static boolean isReady(Object manager) throws ReflectiveOperationException {
        return manager == null || Peek.<Boolean>at(manager, "remoteLogMetadataManager", "isInitialized");
    }

    /** The fields of `Tiering` in report.rs. */
    static Map<String, Object> of(Object manager, Object log) throws ReflectiveOperationException {
        NavigableMap<Integer, Long> epochs = new TreeMap<>(Peek.<Map<Integer, Long>>at(log, "leaderEpochCache", "epochWithOffsets"));
        Map<String, Object> fields = new TreeMap<>();
        fields.put("local_start", Peek.<Long>at(log, "localLogStartOffset"));
        fields.put("uploaded", Peek.<Long>at(log, "highestOffsetInRemoteStorage") + 1);
        fields.put("epochs", epochs);
        fields.put("segments", segments(manager, log, epochs));
        return fields;
    }

    /** The finished segments, or null while the broker is still reading the metadata topic. */
    private static List<Object> segments(Object manager, Object log, NavigableMap<Integer, Long> epochs) throws ReflectiveOperationException {
        Object id = Peek.at(log, "topicId");
        Uuid topic = (Uuid) (id instanceof Optional<?> optional ? optional.orElse(null) : id);
        List<RemoteLogSegmentMetadata> all = new ArrayList<>();
        try {
            TopicIdPartition partition = new TopicIdPartition(topic, Peek.<TopicPartition>at(log, "topicPartition"));
            Peek.<RemoteLogMetadataManager>at(manager, "remoteLogMetadataManager").listRemoteLogSegments(partition).forEachRemaining(all::add);
        } catch (RemoteStorageException | RuntimeException loading) {
            return null;
        }
        all.removeIf(segment -> segment.state() != RemoteLogSegmentState.COPY_SEGMENT_FINISHED);
        all.sort(Comparator.comparingLong(RemoteLogSegmentMetadata::startOffset).thenComparingLong(RemoteLogSegmentMetadata::eventTimestampMs));
        Method withoutEmpty = manager.getClass().getDeclaredMethod("buildFilteredLeaderEpochMap", NavigableMap.class);
        Method matches = manager.getClass().getDeclaredMethod("isRemoteSegmentWithinLeaderEpochs", RemoteLogSegmentMetadata.class, long.class, NavigableMap.class);
        withoutEmpty.setAccessible(true);
        matches.setAccessible(true);
        List<Object> segments = new ArrayList<>();
        for (RemoteLogSegmentMetadata segment : all) {
            // Kafka's method throws for an empty epoch cache, which a follower has until its bootstrap succeeds.
            boolean diverges = !epochs.isEmpty() && segment.endOffset() >= Peek.<Long>at(log, "logStartOffset")
                && !(Boolean) matches.invoke(null, segment, Peek.<Long>at(log, "logEndOffset"), withoutEmpty.invoke(null, epochs));
            segments.add(Map.of("base", segment.startOffset(), "end", segment.endOffset() + 1, "epoch", segment.segmentLeaderEpochs().lastKey(), "uploader", segment.brokerId(), "diverges", diverges));
        }
        return segments;
    }
}
