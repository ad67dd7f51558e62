package lockstep;

import java.util.*;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;

/** Formats values as case files do. */
public final class Text {
    public static String orNone(long number) {
        return number < 0 ? "none" : Long.toString(number);
    }

    public static String orUnknown(long offset) {
        return offset < 0 ? "unknown" : Long.toString(offset);
    }

    public static String yesOrNo(boolean truth) {
        return truth ? "yes" : "no";
    }

    public static String span(long ms) {
        return ms > 0 && ms % 1000 == 0 ? ms / 1000 + "s" : ms + "ms";
    }

    /** A list as an argument: `1,2,3`, or `-` if it is empty. */
    public static String list(Collection<?> items) {
        StringJoiner text = new StringJoiner(",").setEmptyValue("-");
        items.forEach(item -> text.add(item.toString()));
        return text.toString();
    }

    /** The number of records in each epoch: `1x3,2x1`. */
    public static String runs(Records records) {
        Map<Integer, Long> counts = new LinkedHashMap<>();
        for (RecordBatch batch : records.batches()) {
            counts.merge(batch.partitionLeaderEpoch(), batch.nextOffset() - batch.baseOffset(), Long::sum);
        }
        return list(counts.entrySet().stream().map(run -> run.getKey() + "x" + run.getValue()).toList());
    }
}
