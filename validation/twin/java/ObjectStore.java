import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.server.log.remote.storage.LocalTieredStorage;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;

/**
 * Kafka's file-based LocalTieredStorage, with the faults of the `object-store` action. Before each request, it reads the
 * store's health from a file that all brokers share: `up`, `down`, `hang` or `slow MILLISECONDS`.
 */
public final class ObjectStore implements RemoteStorageManager {
    private final LocalTieredStorage files = new LocalTieredStorage();
    private Path health;

    @Override
    public void configure(Map<String, ?> configs) {
        health = Path.of((String) configs.get("health"));
        files.configure(configs);
    }

    @Override
    public Optional<CustomMetadata> copyLogSegmentData(RemoteLogSegmentMetadata segment, LogSegmentData data) throws RemoteStorageException {
        if (request().equals("hang")) {
            hang();
        }
        return files.copyLogSegmentData(segment, data);
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int from) throws RemoteStorageException {
        request();
        return files.fetchLogSegment(segment, from);
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int from, int to) throws RemoteStorageException {
        request();
        return files.fetchLogSegment(segment, from, to);
    }

    @Override
    public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type) throws RemoteStorageException {
        request();
        return files.fetchIndex(segment, type);
    }

    @Override
    public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) throws RemoteStorageException {
        request();
        files.deleteLogSegmentData(segment);
    }

    @Override
    public void close() {
        files.close();
    }

    /** Delays or fails a request, and returns the first word of the store's health. */
    private String request() throws RemoteStorageException {
        try {
            String[] words = Files.readString(health).split(" ");
            if (words[0].equals("down")) {
                throw new RemoteStorageException("The object store is down");
            }
            if (words[0].equals("slow")) {
                Thread.sleep(Long.parseLong(words[1]));
            }
            return words[0];
        } catch (InterruptedException cancelled) {
            Thread.currentThread().interrupt();
            throw new RemoteStorageException(cancelled);
        } catch (IOException failure) {
            throw new RemoteStorageException(failure);
        }
    }

    /** Like a blocking read from a socket, this ignores interrupts. */
    private static void hang() {
        while (true) {
            try {
                Thread.sleep(Long.MAX_VALUE);
            } catch (InterruptedException ignored) {
                System.err.println("Kafka interrupted the hanging upload on " + Thread.currentThread().getName());
            }
        }
    }
}
