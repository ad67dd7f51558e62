import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * A process's connection to the twin. Commands arrive on standard input, one per line, and the process's state leaves on
 * standard output as a line of JSON whenever it changes (see report.rs). The process ends when its input is closed, so
 * it cannot outlive the twin.
 */
final class Wire {
    static final ObjectMapper JSON = new ObjectMapper();
    static final BlockingQueue<String[]> COMMANDS = new LinkedBlockingQueue<>();
    private static final long SAMPLE_MS = 40;

    static void open(Callable<Map<String, Object>> state) {
        PrintStream out = System.out;
        System.setOut(System.err);
        background(() -> {
            BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                COMMANDS.add(line.split(" "));
            }
            Runtime.getRuntime().halt(0);
            return null;
        });
        background(() -> {
            for (Map<String, Object> last = null; ; Thread.sleep(SAMPLE_MS)) {
                Map<String, Object> now = state.call();
                if (now != null && !now.equals(last)) {
                    out.println(JSON.writeValueAsString(now));
                    last = now;
                }
            }
        });
    }

    /** Runs a task in a daemon thread. A failure ends the process, which the twin notices. */
    static void background(Callable<Void> task) {
        Thread thread = new Thread(() -> {
            try {
                task.call();
            } catch (Throwable failure) {
                failure.printStackTrace();
                Runtime.getRuntime().halt(70);
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    static Properties load(String file) throws IOException {
        Properties properties = new Properties();
        try (FileInputStream in = new FileInputStream(file)) {
            properties.load(in);
        }
        return properties;
    }
}
