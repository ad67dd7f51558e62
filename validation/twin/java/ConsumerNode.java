import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnreleasedInstanceIdException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.Deserializer;

/** A consumer of a scenario: the stock client, with the application in the `twin.` keys of its properties file. */
public final class ConsumerNode {
    private static final Map<String, Integer> NOTES = new ConcurrentHashMap<>();
    private static volatile Map<String, Long> positions = Map.of();
    private static volatile int consumed;
    private static KafkaConsumer<byte[], String> consumer;
    /** The microseconds that the application spends on a record. */
    private static long recordTime;

    public static void main(String[] args) throws Exception {
        Properties properties = Wire.load(args[0]);
        Wire.open(() -> Map.of("started", true, "ready", !positions.isEmpty(), "consumed", consumed, "positions", positions, "notes", Map.copyOf(NOTES)));
        Wire.COMMANDS.take();
        List<String> topics = List.of(properties.getProperty("twin.topics").split(","));
        recordTime = Long.parseLong(properties.getProperty("twin.record-time", "0"));
        consumer = new KafkaConsumer<>(properties, new ByteArrayDeserializer(), deserializer(properties.getProperty("twin.fails-on")));
        boolean isMember = properties.containsKey("group.id");
        if (isMember) {
            consumer.subscribe(topics, new Listener());
        }
        while (true) {
            try {
                obey();
                if (isMember || assignAll(topics)) {
                    poll();
                }
            } catch (FencedInstanceIdException | UnreleasedInstanceIdException | InconsistentGroupProtocolException fatal) {
                fatal.printStackTrace();
                System.exit(1);
            } catch (KafkaException failure) {
                failure.printStackTrace();
                Thread.sleep(1000);
            }
        }
    }

    private static Deserializer<String> deserializer(String unreadable) {
        return (topic, bytes) -> {
            String value = bytes == null ? null : new String(bytes);
            if (value != null && value.equals(unreadable)) {
                throw new SerializationException("cannot read " + value);
            }
            return value;
        };
    }

    private static void obey() throws InterruptedException {
        for (String[] command = Wire.COMMANDS.poll(); command != null; command = Wire.COMMANDS.poll()) {
            switch (command[0]) {
                case "busy" -> Thread.sleep(Long.parseLong(command[1]) / 1000);
                case "record-time" -> recordTime = Long.parseLong(command[1]);
                case "shutdown" -> {
                    consumer.close();
                    System.exit(0);
                }
                default -> throw new AssertionError("unknown command " + command[0]);
            }
        }
    }

    /** Assigns every partition that the consumer knows of, and returns whether there is one. */
    private static boolean assignAll(List<String> topics) {
        Set<TopicPartition> all = new HashSet<>(consumer.assignment());
        try {
            for (String topic : topics) {
                consumer.partitionsFor(topic, Duration.ofMillis(500)).forEach(info -> all.add(new TopicPartition(topic, info.partition())));
            }
        } catch (TimeoutException unreachable) {
            // The known partitions are still read.
        }
        if (!all.equals(consumer.assignment())) {
            consumer.assign(all);
        }
        return !all.isEmpty();
    }

    private static void poll() throws InterruptedException {
        var records = consumer.poll(Duration.ofMillis(50));
        consumed += records.count();
        Map<String, Long> known = new TreeMap<>();
        for (TopicPartition partition : consumer.assignment()) {
            try {
                known.put(partition.toString(), consumer.position(partition, Duration.ZERO));
            } catch (TimeoutException unknown) {
                // The consumer is still looking for its position.
            }
        }
        positions = known;
        for (ConsumerRecord<byte[], String> record : records) {
            System.err.printf("Read %s-%d at offset %d, written in epoch %d%n", record.topic(), record.partition(), record.offset(), record.leaderEpoch().orElse(-1));
            Thread.sleep(recordTime / 1000);
        }
    }

    private static final class Listener implements ConsumerRebalanceListener {
        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            NOTES.merge("PartitionAssigned", partitions.size(), Integer::sum);
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            NOTES.merge("PartitionRevoked", partitions.size(), Integer::sum);
        }
    }
}
