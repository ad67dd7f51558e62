import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.metadata.NoOpRecord;
import org.apache.kafka.metadata.util.BatchFileReader;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** Prints the metadata log on a stopped controller's disk, without its no-ops, in the format of `show metadata`. */
public final class MetadataLog {
    public static void main(String[] args) throws Exception {
        List<String> segments;
        try (var files = Files.walk(Path.of(args[0]))) {
            segments = files.map(Path::toString).filter(name -> name.endsWith(".log")).sorted().toList();
        }
        for (String segment : segments) {
            try (BatchFileReader reader = new BatchFileReader.Builder().setPath(segment).build()) {
                while (reader.hasNext()) {
                    var batch = reader.next().batch();
                    long offset = batch.baseOffset();
                    for (ApiMessageAndVersion record : batch.records()) {
                        if (!(record.message() instanceof NoOpRecord)) {
                            String type = record.message().getClass().getSimpleName();
                            System.out.println(offset + " epoch=" + batch.epoch() + " " + type + " " + json(record));
                        }
                        offset++;
                    }
                }
            }
        }
    }

    /** Uses the generated converter of the record's type, as kafka-dump-log.sh does. */
    private static JsonNode json(ApiMessageAndVersion record) throws ReflectiveOperationException {
        Class<?> type = record.message().getClass();
        Class<?> converter = Class.forName(type.getName() + "JsonConverter");
        return (JsonNode) converter.getMethod("write", type, short.class).invoke(null, record.message(), record.version());
    }
}
