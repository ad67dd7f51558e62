import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Sends numbered records to a topic and reads them back in a group, until it has read each.
 *
 * <pre>java Steady.java BOOTSTRAP TOPIC COUNT GROUP_PROTOCOL</pre>
 *
 * Prints `acked N` and `read N`. Nothing here knows of failures: the client has to get over them by itself.
 */
class Steady {
    public static void main(String[] args) throws Exception {
        String bootstrap = args[0], topic = args[1], protocol = args[3];
        int count = Integer.parseInt(args[2]);
        Thread reader = new Thread(() -> read(bootstrap, topic, count, protocol));
        reader.start();
        Map<String, Object> config = Map.of("bootstrap.servers", bootstrap, "acks", "all");
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < count; i++) {
                int number = i;
                producer.send(new ProducerRecord<>(topic, String.valueOf(number)), (written, error) ->
                    System.out.println((error == null ? "acked " : "failed " + error + " ") + number));
                Thread.sleep(50);
            }
        }
        reader.join();
    }

    static void read(String bootstrap, String topic, int count, String protocol) {
        Map<String, Object> config = Map.of(
            "bootstrap.servers", bootstrap,
            "group.id", "readers",
            "group.protocol", protocol,
            "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            Set<String> read = new HashSet<>();
            while (read.size() < count) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) {
                    read.add(record.value());
                    System.out.println("read " + record.value());
                }
            }
        }
    }
}
