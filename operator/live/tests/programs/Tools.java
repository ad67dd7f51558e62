import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.InputStreamReader;
import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;
import java.util.Map;
import org.apache.kafka.common.utils.Exit;

/**
 * Runs Kafka's own tools one after another in one process, which saves the start of a virtual machine for each.
 *
 * <pre>java Tools.java BOOTSTRAP</pre>
 *
 * Each line of the input is a command, as `kafka-topics --list`; what stands behind `<<<` is the tool's own input, with
 * `|` between its lines. Behind what a tool has printed stands `-- exit N`.
 */
class Tools {
    static final String PACKAGE = "org.apache.kafka.tools.";
    static final Map<String, String> TOOLS = Map.ofEntries(
        Map.entry("kafka-topics", PACKAGE + "TopicCommand"),
        Map.entry("kafka-console-producer", PACKAGE + "ConsoleProducer"),
        Map.entry("kafka-console-consumer", PACKAGE + "consumer.ConsoleConsumer"),
        Map.entry("kafka-consumer-groups", PACKAGE + "consumer.group.ConsumerGroupCommand"),
        Map.entry("kafka-get-offsets", PACKAGE + "GetOffsetShell"),
        Map.entry("kafka-reassign-partitions", PACKAGE + "reassign.ReassignPartitionsCommand"),
        Map.entry("kafka-leader-election", PACKAGE + "LeaderElectionCommand"),
        Map.entry("kafka-metadata-quorum", PACKAGE + "MetadataQuorumCommand"),
        Map.entry("kafka-log-dirs", PACKAGE + "LogDirsCommand"),
        Map.entry("kafka-broker-api-versions", PACKAGE + "BrokerApiVersionsCommand"),
        Map.entry("kafka-configs", "kafka.admin.ConfigCommand"));

    /** A tool wants to end the process. */
    static class Ended extends Error {}

    /** With what it wanted to end first: some tools hear of their own end, and end once more. */
    static Integer code;

    public static void main(String[] args) throws Exception {
        Exit.setExitProcedure((exit, message) -> {
            code = code == null ? exit : code;
            throw new Ended();
        });
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            String[] parts = line.split(" <<< ");
            String input = parts.length > 1 ? parts[1].replace('|', '\n') + "\n" : "";
            System.setIn(new ByteArrayInputStream(input.getBytes()));
            System.out.println("-- exit " + run(parts[0].replaceFirst(" ", " --bootstrap-server " + args[0] + " ").split(" ")));
        }
    }

    static int run(String[] words) throws Exception {
        String[] args = Arrays.copyOfRange(words, 1, words.length);
        code = null;
        try {
            Class.forName(TOOLS.get(words[0])).getMethod("main", String[].class).invoke(null, (Object) args);
        } catch (InvocationTargetException thrown) {
            if (!(thrown.getCause() instanceof Ended)) throw thrown;
        }
        return code == null ? 0 : code;
    }
}
