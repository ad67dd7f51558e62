package lockstep;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import org.apache.kafka.common.utils.Utils;

/** Temporary folders for Kafka's logs. They are in memory if possible, because a quorum flushes after every append. */
public final class Scratch {
    private static final Path MEMORY = Path.of("/dev/shm");
    private static final List<Path> FOLDERS = new ArrayList<>();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(Scratch::clear));
    }

    public static synchronized Path folder() throws IOException {
        Path parent = Files.isWritable(MEMORY) ? MEMORY : Path.of(System.getProperty("java.io.tmpdir"));
        Path folder = Files.createTempDirectory(parent, "kraftscope-lockstep");
        FOLDERS.add(folder);
        return folder;
    }

    static synchronized void clear() {
        try {
            for (Path folder : FOLDERS) {
                Utils.delete(folder.toFile());
            }
            FOLDERS.clear();
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }
}
