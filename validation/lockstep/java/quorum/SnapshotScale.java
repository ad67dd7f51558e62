package org.apache.kafka.raft;

import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;

/** Converts positions in one snapshot, which are bytes in Kafka and records in the simulator. */
record SnapshotScale(int records, int bytes) {
    /** For a snapshot that does not exist. */
    static final SnapshotScale NONE = new SnapshotScale(1, 1);

    static SnapshotScale of(Records snapshot) {
        int records = 0;
        for (RecordBatch batch : snapshot.batches()) {
            records += batch.countOrNull();
        }
        return new SnapshotScale(records, snapshot.sizeInBytes());
    }

    int toBytes(long position) {
        return (int) (position * bytes / records);
    }

    /** Rounds up, and so inverts `toBytes`. */
    int toRecords(long position) {
        return (int) ((position * records + bytes - 1) / bytes);
    }
}
