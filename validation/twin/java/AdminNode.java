import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/**
 * The administrator, which no cut link affects. It performs commands with the stock admin client and reports their error
 * codes. It also watches the groups and the transactional IDs in the `twin.` keys of its properties file.
 */
public final class AdminNode {
    private static final List<String> ANSWERS = new CopyOnWriteArrayList<>();
    private static volatile Map<String, Object> committed = Map.of();
    private static volatile Map<String, Object> transactions = Map.of();

    public static void main(String[] args) throws Exception {
        Properties properties = Wire.load(args[0]);
        Wire.open(() -> Map.of("started", true, "answers", List.copyOf(ANSWERS), "committed", committed, "transactions", transactions));
        while (true) {
            String[] command = Wire.COMMANDS.take();
            if (command[0].equals("watch")) {
                Wire.background(() -> watch(properties));
                continue;
            }
            // A new client has no stale metadata.
            Admin admin = Admin.create(properties);
            try {
                perform(admin, command).get();
                ANSWERS.add(Errors.NONE.name());
            } catch (ExecutionException failure) {
                failure.printStackTrace();
                ANSWERS.add(Errors.forException(failure.getCause()).name());
            } finally {
                admin.close(java.time.Duration.ZERO);
            }
        }
    }

    private static KafkaFuture<?> perform(Admin admin, String[] command) {
        String name = command[1];
        return switch (command[0]) {
            case "create-topic" -> admin.createTopics(List.of(topic(command))).all();
            case "delete-topic" -> admin.deleteTopics(List.of(name)).all();
            case "add-partitions" -> {
                List<List<Integer>> placement = command.length > 4 ? List.of(brokers(command[4])) : null;
                yield admin.createPartitions(Map.of(name, NewPartitions.increaseTo(Integer.parseInt(command[2]), placement))).all();
            }
            case "config" -> {
                AlterConfigOp.OpType type = command[3].equals("-") ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET;
                List<AlterConfigOp> change = List.of(new AlterConfigOp(new ConfigEntry(command[2], command[3]), type));
                yield admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, name), change)).all();
            }
            case "elect" -> admin.electLeaders(command.length > 2 ? ElectionType.UNCLEAN : ElectionType.PREFERRED, Set.of(partition(name))).all();
            case "reassign" -> admin.alterPartitionReassignments(Map.of(partition(name), Optional.of(new NewPartitionReassignment(brokers(command[2]))))).all();
            case "cancel-reassignment" -> admin.alterPartitionReassignments(Map.of(partition(name), Optional.empty())).all();
            case "delete-records" -> admin.deleteRecords(Map.of(partition(name), RecordsToDelete.beforeOffset(Long.parseLong(command[2])))).all();
            case "unregister" -> admin.unregisterBroker(Integer.parseInt(name)).all();
            case "delete-group" -> admin.deleteConsumerGroups(List.of(name)).all();
            case "reset-offsets" -> admin.alterConsumerGroupOffsets(name, Map.of(partition(command[2]), new OffsetAndMetadata(Long.parseLong(command[3])))).all();
            default -> throw new AssertionError("unknown command " + command[0]);
        };
    }

    /** Parses `create-topic NAME PARTITIONS REPLICAS [KEY=VALUE...]`, or the same with `on 1,2/2,3` for the two numbers. */
    private static NewTopic topic(String[] command) {
        Map<String, String> configs = new HashMap<>();
        Arrays.stream(command).skip(4).map(pair -> pair.split("=")).forEach(pair -> configs.put(pair[0], pair[1]));
        if (!command[2].equals("on")) {
            return new NewTopic(command[1], Integer.parseInt(command[2]), Short.parseShort(command[3])).configs(configs);
        }
        Map<Integer, List<Integer>> assignment = new HashMap<>();
        for (String replicas : command[3].split("/")) {
            assignment.put(assignment.size(), brokers(replicas));
        }
        return new NewTopic(command[1], assignment).configs(configs);
    }

    private static List<Integer> brokers(String list) {
        return Arrays.stream(list.split(",")).map(Integer::valueOf).toList();
    }

    private static TopicPartition partition(String name) {
        int dash = name.lastIndexOf('-');
        return new TopicPartition(name.substring(0, dash), Integer.parseInt(name.substring(dash + 1)));
    }

    private static Void watch(Properties properties) throws InterruptedException {
        Properties impatient = new Properties();
        impatient.putAll(properties);
        impatient.put("request.timeout.ms", 1500);
        impatient.put("default.api.timeout.ms", 1500);
        for (Admin admin = Admin.create(impatient); ; Thread.sleep(200)) {
            Map<String, Object> offsets = new TreeMap<>();
            Map<String, Object> states = new TreeMap<>();
            try {
                for (String group : names(properties, "twin.groups")) {
                    Map<String, Long> own = new TreeMap<>();
                    admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get().forEach((partition, committed) -> own.put(partition.toString(), committed.offset()));
                    offsets.put(group, own);
                }
                for (String id : names(properties, "twin.transactions")) {
                    states.put(id, admin.describeTransactions(List.of(id)).description(id).get().state().toString());
                }
            } catch (ExecutionException unavailable) {
                // What a coordinator does not tell is unknown, and is not compared.
            }
            committed = offsets;
            transactions = states;
        }
    }

    private static List<String> names(Properties properties, String key) {
        List<String> names = new ArrayList<>(List.of(properties.getProperty(key).split(",")));
        names.remove("");
        return names;
    }
}
