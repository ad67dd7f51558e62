import java.io.File;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.header.Header;

/**
 * Runs an unchanged broker or controller, as kafka.Kafka does, and reports its state. The arguments are its properties
 * file and, in KRaft mode, the options that format an empty disk.
 */
public final class KafkaNode {
    private static volatile Object server;
    /** For each log, the offsets at which it was last read, and the IDs of its records. */
    private static final Map<Object, Map.Entry<List<Long>, List<String>>> RECORDS = new HashMap<>();

    public static void main(String[] args) throws Exception {
        Wire.open(() -> server == null ? null : Peek.ifAvailable(KafkaNode::state));
        Properties properties = Wire.load(args[0]);
        Wire.background(KafkaNode::obey);
        if (args.length > 1 && Arrays.stream(properties.getProperty("log.dirs").split(",")).anyMatch(dir -> !new File(dir).exists())) {
            List<String> format = new ArrayList<>(List.of("format", "--config", args[0]));
            format.addAll(Arrays.asList(args).subList(1, args.length));
            kafka.tools.StorageTool.execute(format.toArray(String[]::new), System.err);
        }
        Method build = kafka.Kafka$.class.getDeclaredMethod("buildServer", Properties.class);
        build.setAccessible(true);
        try {
            kafka.server.Server built = (kafka.server.Server) build.invoke(kafka.Kafka$.MODULE$, properties);
            Runtime.getRuntime().addShutdownHook(new Thread(built::shutdown));
            server = built;
            built.startup();
            built.awaitShutdown();
        } catch (Throwable failure) {
            failure.printStackTrace();
            System.exit(1);
        }
        System.exit(0);
    }

    /** Performs `close-files DIR`. A failed disk also fails the files that are open on it, at their next use. */
    private static Void obey() throws Exception {
        while (true) {
            String dir = Wire.COMMANDS.take()[1];
            Object broker = server.getClass().getSimpleName().equals("KafkaRaftServer") ? Peek.at(server, "broker") : server;
            for (Object partition : Peek.list(Peek.at(broker, "replicaManager", "onlinePartitionsIterator"))) {
                Object log = Peek.at(partition, "log");
                if (log != null && new File(Peek.<String>at(log, "parentDir")).getName().equals(dir)) {
                    // Kafka reads this on the next append. On a failed disk it would come from the page cache.
                    Peek.at(log, "activeSegment", "getFirstBatchTimestamp");
                    Peek.<java.io.Closeable>at(log, "activeSegment", "log", "channel").close();
                }
            }
        }
    }

    private static Map<String, Object> state() throws ReflectiveOperationException {
        Map<String, Object> state = new TreeMap<>();
        boolean isKRaft = server.getClass().getSimpleName().equals("KafkaRaftServer");
        Object broker = isKRaft ? Peek.at(server, "broker") : server;
        if (broker == null) {
            controller(Peek.at(server, "controller"), state);
            return state;
        }
        // A broker has started once it contacts the cluster. With ZooKeeper, that is the last step of its startup.
        String phase = String.valueOf(Peek.<Object>at(broker, "brokerState"));
        state.put("started", isKRaft ? !phase.equals("NOT_RUNNING") : phase.equals("RUNNING"));
        Object remote = Peek.at(broker, "remoteLogManagerOpt");
        state.put("ready", (phase.equals("RUNNING") || phase.equals("PENDING_CONTROLLED_SHUTDOWN")) && Tiers.isReady(remote));
        if (!isKRaft && Boolean.TRUE.equals(Peek.at(broker, "kafkaController", "isActive"))) {
            state.put("control", Map.of("epoch", Peek.<Integer>at(broker, "kafkaController", "epoch"), "active", true));
        }
        Map<String, Object> replicas = new TreeMap<>();
        for (Object partition : Peek.list(Peek.at(broker, "replicaManager", "onlinePartitionsIterator"))) {
            String name = Peek.<Object>at(partition, "topicPartition").toString();
            Object log = Peek.at(partition, "log");
            if (log != null && !name.startsWith("__")) {
                Map<String, Object> replica = new TreeMap<>(replica(partition, log));
                if (remote != null && Peek.<Boolean>at(log, "remoteLogEnabled")) {
                    replica.put("tiering", Tiers.of(remote, log));
                }
                replicas.put(name, replica);
            }
        }
        state.put("replicas", replicas);
        return state;
    }

    private static Map<String, Object> replica(Object partition, Object log) throws ReflectiveOperationException {
        long start = Peek.at(log, "logStartOffset");
        long end = Peek.at(log, "logEndOffset");
        List<Long> version = List.of(start, end, (long) Peek.<Integer>at(partition, "getLeaderEpoch"), Peek.<Long>at(log, "size"));
        if (!RECORDS.containsKey(log) || !RECORDS.get(log).getKey().equals(version)) {
            RECORDS.put(log, Map.entry(version, records(log)));
        }
        return Map.of(
            "leads", Peek.<Boolean>at(partition, "isLeader"),
            "start", start,
            "end", end,
            "hw", Peek.<Long>at(log, "highWatermark"),
            "stable", Peek.<Long>at(log, "lastStableOffset"),
            "records", RECORDS.get(log).getValue());
    }

    private static List<String> records(Object log) throws ReflectiveOperationException {
        List<String> ids = new ArrayList<>();
        for (Object segment : Peek.<Iterable<?>>at(log, "logSegments")) {
            for (Object record : Peek.<Iterable<?>>at(segment, "log", "records")) {
                for (Header header : Peek.<Header[]>at(record, "headers")) {
                    if (header.key().equals("id")) {
                        ids.add(new String(header.value()));
                    }
                }
            }
        }
        return ids;
    }

    private static void controller(Object controller, Map<String, Object> state) throws ReflectiveOperationException {
        Object quorum = Peek.at(controller, "sharedServer", "raftManager", "client", "quorum", "state");
        Object image = Peek.at(controller, "metadataCache", "currentImage");
        Boolean isActive = Peek.at(controller, "controller", "isActive");
        if (quorum == null || image == null || isActive == null) {
            return;
        }
        state.put("started", true);
        state.put("control", Map.of("role", Peek.<String>at(quorum, "name").toLowerCase(), "epoch", Peek.<Integer>at(quorum, "epoch"), "active", isActive));
        Map<String, Object> partitions = new TreeMap<>();
        for (var topic : Peek.<Map<String, ?>>at(image, "topics", "topicsByName").entrySet()) {
            for (var partition : Peek.<Map<Integer, ?>>at(topic.getValue(), "partitions").entrySet()) {
                partitions.put(topic.getKey() + "-" + partition.getKey(), registration(partition.getValue()));
            }
        }
        Set<Integer> unfenced = new TreeSet<>();
        for (var broker : Peek.<Map<Integer, ?>>at(image, "cluster", "brokers").entrySet()) {
            if (!Peek.<Boolean>at(broker.getValue(), "fenced")) {
                unfenced.add(broker.getKey());
            }
        }
        long offset = Peek.at(image, "provenance", "lastContainedOffset");
        state.put("metadata", Map.of("version", offset, "partitions", partitions, "unfenced", unfenced));
    }

    private static Map<String, Object> registration(Object partition) throws ReflectiveOperationException {
        Map<String, Object> fields = new TreeMap<>();
        for (String list : List.of("replicas", "isr", "removingReplicas", "addingReplicas", "elr", "lastKnownElr")) {
            fields.put(list, Arrays.stream(Peek.<int[]>at(partition, list)).boxed().toList());
        }
        for (String number : List.of("leader", "leaderEpoch", "partitionEpoch")) {
            fields.put(number, Peek.<Integer>at(partition, number));
        }
        fields.put("recovering", Peek.<Object>at(partition, "leaderRecoveryState").toString().equals("RECOVERING"));
        return fields;
    }
}
