package org.apache.kafka.raft;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.*;
import lockstep.*;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.record.internal.*;
import org.apache.kafka.common.utils.Utils;

/** Converts between Kafka's records and their description in a command: epochs, and `voters=INDEX:LIST`. */
final class Batches {
    private static final int MAX_BATCH_BYTES = 1024;
    /** An older timestamp would make the log roll, and a read ends with its segment. */
    private static final long TIME = Clock.START;

    /** The records of an `answer-fetch`, with one batch for each. */
    static MemoryRecords fetched(Command command, long base) {
        Map<Integer, List<Integer>> voterSets = voterSets(command);
        List<MemoryRecords> batches = new ArrayList<>();
        for (int epoch : command.epochs("records")) {
            int index = batches.size();
            List<Integer> ids = voterSets.get(index);
            batches.add(ids == null ? data(base + index, epoch) : voters(base + index, epoch, ids));
        }
        return join(batches);
    }

    /** A snapshot of `size` records. Without voters, it is for kraft.version 0. */
    static MemoryRecords snapshot(int size, int epoch, Optional<List<Integer>> ids) {
        List<MemoryRecords> batches = new ArrayList<>();
        batches.add(MemoryRecords.withSnapshotHeaderRecord(0, TIME, epoch, buffer(), new SnapshotHeaderRecord()));
        if (ids.isPresent()) {
            KRaftVersionRecord version = new KRaftVersionRecord().setKRaftVersion((short) 1);
            batches.add(MemoryRecords.withKRaftVersionRecord(1, TIME, epoch, buffer(), version));
            batches.add(voters(2, epoch, ids.get()));
        }
        while (batches.size() < size - 1) {
            batches.add(data(batches.size(), epoch));
        }
        batches.add(
            MemoryRecords.withSnapshotFooterRecord(size - 1, TIME, epoch, buffer(), new SnapshotFooterRecord()));
        return join(batches);
    }

    static Map<Integer, List<Integer>> voterSets(Command command) {
        Map<Integer, List<Integer>> sets = new TreeMap<>();
        for (String set : command.values("voters")) {
            String[] parts = set.split(":");
            sets.put(Integer.valueOf(parts[0]), Command.parseList(parts[1]));
        }
        return sets;
    }

    /** The `voters=` arguments for these records, each after a space. */
    static String voterArguments(Records records) {
        StringBuilder text = new StringBuilder();
        int index = 0;
        for (RecordBatch batch : records.batches()) {
            for (var record : batch) {
                if (batch.isControlBatch() && ControlRecordType.parse(record.key()) == ControlRecordType.KRAFT_VOTERS) {
                    VoterSet set = VoterSet.fromVotersRecord(ControlRecordUtils.deserializeVotersRecord(record));
                    text.append(" voters=" + index + ":" + Text.list(new TreeSet<>(set.voterIds())));
                }
                index++;
            }
        }
        return text.toString();
    }

    private static MemoryRecords data(long offset, int epoch) {
        return MemoryRecords.withRecords(offset, Compression.NONE, epoch, new SimpleRecord(TIME, new byte[] {'r'}));
    }

    private static MemoryRecords voters(long offset, int epoch, List<Integer> ids) {
        VotersRecord record = Nodes.voterSet(ids).toVotersRecord((short) 0);
        return MemoryRecords.withVotersRecord(offset, TIME, epoch, buffer(), record);
    }

    private static ByteBuffer buffer() {
        return ByteBuffer.allocate(MAX_BATCH_BYTES);
    }

    private static MemoryRecords join(List<MemoryRecords> batches) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        batches.forEach(batch -> bytes.writeBytes(Utils.toArray(batch.buffer())));
        return MemoryRecords.readableRecords(ByteBuffer.wrap(bytes.toByteArray()));
    }
}
