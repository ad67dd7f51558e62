import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringSerializer;

/** A producer of a scenario: the stock client, with the workload in the `twin.` keys of its properties file. */
public final class ProducerNode {
    /** The bytes that a batch of one padded record needs besides the key, the value and the headers' values. */
    private static final int OVERHEAD = 83;
    private static final List<Map<String, Object>> ACKNOWLEDGED = new CopyOnWriteArrayList<>();
    private static final AtomicInteger FAILED = new AtomicInteger();
    private static volatile String error = "";
    private static volatile boolean isReady;
    private static KafkaProducer<String, String> producer;
    private static int size;
    /** The size to which each record is padded as a batch of its own, or 0. */
    private static int batchBytes;
    private static int commitEvery;
    /** The records in the open transaction, or -1 if none is open. */
    private static int open = -1;
    private static int serial;

    public static void main(String[] args) throws Exception {
        Properties properties = Wire.load(args[0]);
        Wire.open(() -> Map.of("started", true, "ready", isReady, "acknowledged", List.copyOf(ACKNOWLEDGED), "failed", FAILED.get(), "error", error));
        Wire.COMMANDS.take();
        String[] topics = properties.getProperty("twin.topics").split(",");
        long interval = Long.parseLong(properties.getProperty("twin.interval"));
        int keys = Integer.parseInt(properties.getProperty("twin.keys"));
        size = Integer.parseInt(properties.getProperty("twin.size"));
        batchBytes = Integer.parseInt(properties.getProperty("twin.batch-bytes", "0"));
        commitEvery = Integer.parseInt(properties.getProperty("twin.commit-every", "0"));
        producer = new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
        attempt(() -> {
            if (properties.containsKey("transactional.id")) {
                producer.initTransactions();
            }
            List.of(topics).forEach(producer::partitionsFor);
        });
        isReady = true;
        long due = System.nanoTime();
        for (int turn = 0; ; ) {
            String[] command = Wire.COMMANDS.poll(interval > 0 ? due - System.nanoTime() : Long.MAX_VALUE, TimeUnit.NANOSECONDS);
            if (command == null) {
                produce(topics[turn % topics.length], keys > 0 ? "key-" + turn % keys : null);
                turn++;
                due = Math.max(due, System.nanoTime() - 1_000_000) + interval * 1000;
            } else if (command[0].equals("interval")) {
                interval = Long.parseLong(command[1]);
                due = System.nanoTime() + interval * 1000;
            } else {
                attempt(() -> perform(command));
            }
        }
    }

    private static void perform(String[] command) {
        switch (command[0]) {
            // send TOPIC PARTITION KEY COUNT [VALUE] and tombstone TOPIC PARTITION KEY, with "-" for none
            case "send", "tombstone" -> {
                Integer partition = command[2].equals("-") ? null : Integer.valueOf(command[2]);
                String key = command[3].equals("-") ? null : command[3];
                String value = command[0].equals("tombstone") ? null : command.length > 5 ? command[5] : generated();
                for (int left = value == null ? 1 : Integer.parseInt(command[4]); left > 0; left--) {
                    send(command[1], partition, key, value);
                }
            }
            case "begin" -> {
                producer.beginTransaction();
                open = 0;
            }
            case "commit" -> end(producer::commitTransaction);
            case "abort" -> end(producer::abortTransaction);
            case "shutdown" -> {
                producer.close();
                System.exit(0);
            }
            default -> throw new AssertionError("unknown command " + command[0]);
        }
    }

    private static String generated() {
        return "x".repeat(Math.max(size, 1));
    }

    private static void send(String topic, Integer partition, String key, String value) {
        ProducerRecord<String, String> record = new ProducerRecord<>(topic, partition, key, value);
        String id = ProcessHandle.current().pid() + "." + serial++;
        record.headers().add("id", id.getBytes());
        if (batchBytes > 0) {
            int used = OVERHEAD + id.length() + (key == null ? 0 : key.length()) + (value == null ? 0 : value.length());
            record.headers().add("padding", new byte[batchBytes - used]);
        }
        try {
            producer.send(record, (place, failure) -> complete(id, place, failure));
        } catch (KafkaException | IllegalStateException failure) {
            complete(id, null, failure);
        }
    }

    /** Sends a record of the steady load. Only these begin transactions and count towards `commit-every`. */
    private static void produce(String topic, String key) {
        if (commitEvery > 0 && open < 0) {
            attempt(() -> perform(new String[] {"begin"}));
        }
        send(topic, null, key, generated());
        if (commitEvery > 0 && ++open >= commitEvery && !attempt(() -> end(producer::commitTransaction))) {
            attempt(() -> end(producer::abortTransaction));
        }
    }

    private static void complete(String id, RecordMetadata place, Exception failure) {
        error = failure == null ? "NONE" : Errors.forException(failure).name();
        if (failure != null) {
            FAILED.incrementAndGet();
        } else if (place.hasOffset()) {
            ACKNOWLEDGED.add(Map.of("id", id, "partition", place.topic() + "-" + place.partition(), "offset", place.offset()));
        }
    }

    private static void end(Runnable transaction) {
        transaction.run();
        open = -1;
    }

    /** Makes a call that Kafka may refuse, and returns whether it succeeded. */
    private static boolean attempt(Runnable call) {
        try {
            call.run();
            return true;
        } catch (KafkaException | IllegalStateException failure) {
            failure.printStackTrace();
            return false;
        }
    }
}
