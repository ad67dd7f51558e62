package lockstep;

import static lockstep.Text.*;

import java.io.*;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import kafka.cluster.Partition;
import org.apache.kafka.common.*;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.metadata.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.record.internal.*;
import org.apache.kafka.common.replica.ClientMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.common.RequestLocal;
import org.apache.kafka.server.quota.QuotaFactory;
import org.apache.kafka.server.storage.log.*;
import org.apache.kafka.storage.internals.checkpoint.OffsetCheckpointFile;
import org.apache.kafka.storage.internals.log.*;
import scala.Tuple2;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;

/** `component: partition-leader` on a ReplicaManager. Brokers have no endpoints, so it never starts a fetcher. */
final class LeaderHarness extends Harness {
    static final TopicIdPartition PARTITION = new TopicIdPartition(new Uuid(1, 1), 0, "t");
    private static final int BROKERS = 10;
    private static final int MAX_FETCH_BYTES = 1 << 20;

    final ControllerChannel controller = new ControllerChannel(this::printTimed);
    Partition partition;
    UnifiedLog log;
    /** The response to the last Produce request. Until then, a real broker reads no other from that connection. */
    CompletableFuture<String> produced = CompletableFuture.completedFuture("");
    private Broker broker;
    private int id;

    @Override
    protected void handle(Command command) throws Exception {
        switch (command.verb()) {
            case "leader" -> start(command);
            case "metadata" -> changePartition(command);
            case "broker" -> changeBroker(command);
            case "min-isr" -> log.updateConfig(new LogConfig(Map.of("min.insync.replicas", command.word(0))));
            case "produce" -> produce(command);
            case "fetch" -> respond(command.word(0), fetch(command, command.first()));
            case "consume" -> respond("consumer", fetch(command, FetchRequest.CONSUMER_REPLICA_ID));
            case "offset-for-leader-epoch" -> offsetForLeaderEpoch(command);
            case "answer-alter-partition" -> controller.answer(command, id);
            case "fail-alter-partition" -> controller.fail(command);
            case "advance" -> clock.sleep(command.first());
            case "follower" -> printFollower(command.first());
            default -> throw new UnsupportedOperationException(command.verb());
        }
        printState(state());
    }

    @Override
    protected void close() throws IOException {
        if (broker != null) {
            broker.close();
        }
    }

    private void start(Command command) throws IOException {
        id = command.number("id");
        broker = new Broker(id, settings, clock, controller);
        log = broker.logs.getOrCreateLog(PARTITION.topicPartition(), Optional.of(PARTITION.topicId()));
        for (int epoch : command.epochs("log")) {
            log.appendAsLeader(oneRecord(), epoch);
        }
        new OffsetCheckpointFile(new File(broker.folder, "replication-offset-checkpoint"), null)
            .write(Map.of(PARTITION.topicPartition(), (long) command.number("hw")));
        List<ApiMessage> records = new ArrayList<>();
        records.add(new FeatureLevelRecord()
            .setName(MetadataVersion.FEATURE_NAME)
            .setFeatureLevel(MetadataVersion.latestProduction().featureLevel()));
        for (int other = 0; other < BROKERS; other++) {
            records.add(
                new RegisterBrokerRecord().setBrokerId(other).setBrokerEpoch(Broker.epochOf(other)).setFenced(false));
        }
        records.add(new TopicRecord().setName(PARTITION.topic()).setTopicId(PARTITION.topicId()));
        records.add(new PartitionRecord()
            .setTopicId(PARTITION.topicId())
            .setPartitionId(0)
            .setReplicas(command.list("replicas"))
            .setDirectories(directories(command))
            .setIsr(command.list("isr"))
            .setLeader(id)
            .setLeaderEpoch(command.number("leader-epoch"))
            .setPartitionEpoch(0));
        broker.publish(records);
        partition = broker.replicas.onlinePartition(PARTITION.topicPartition()).get();
    }

    private static List<Uuid> directories(Command command) {
        return Collections.nCopies(command.list("replicas").size(), DirectoryId.UNASSIGNED);
    }

    private MemoryRecords oneRecord() {
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(clock.now, new byte[] {'r'}));
    }

    private void changePartition(Command command) {
        PartitionChangeRecord record = new PartitionChangeRecord().setTopicId(PARTITION.topicId()).setPartitionId(0);
        if (command.has("leader")) {
            record.setLeader(command.number("leader"));
        }
        if (command.has("isr")) {
            record.setIsr(command.list("isr"));
        }
        if (command.has("replicas")) {
            record.setReplicas(command.list("replicas")).setDirectories(directories(command));
        }
        broker.publish(List.of(record));
    }

    private void changeBroker(Command command) {
        BrokerRegistrationChangeRecord record = new BrokerRegistrationChangeRecord()
            .setBrokerId(command.first())
            .setBrokerEpoch(Broker.epochOf(command.first()));
        switch (command.word(1)) {
            case "fenced" -> record.setFenced((byte) 1);
            case "unfenced" -> record.setFenced((byte) -1);
            default -> record.setInControlledShutdown((byte) 1);
        }
        broker.publish(List.of(record));
    }

    private void produce(Command command) {
        if (!produced.isDone() || command.first() != 1) {
            throw new UnsupportedOperationException("this harness takes one record at a time");
        }
        short acks = Short.parseShort(command.text("acks", "1").replace("all", "-1"));
        produced = new CompletableFuture<>();
        broker.replicas.appendRecords(command.number("timeout"), acks, false, AppendOrigin.CLIENT,
            CollectionConverters.asScala(Map.of(PARTITION, oneRecord())),
            results -> complete(produced, describe(results.get(PARTITION))),
            statistics -> BoxedUnit.UNIT, RequestLocal.noCaching(), CollectionConverters.asScala(Map.of()), (short) 0);
        respond("producer", produced);
    }

    private CompletableFuture<String> fetch(Command command, int replica) {
        boolean isConsumer = replica == FetchRequest.CONSUMER_REPLICA_ID;
        ClientMetadata client = new ClientMetadata.DefaultClientMetadata("", "consumer", null, null, "PLAINTEXT");
        long brokerEpoch = command.has("broker-epoch") ? command.number("broker-epoch") : Broker.epochOf(replica);
        FetchParams parameters = new FetchParams(replica, brokerEpoch, command.number("wait"), 1, MAX_FETCH_BYTES,
            isConsumer ? FetchIsolation.HIGH_WATERMARK : FetchIsolation.LOG_END,
            isConsumer ? Optional.of(client) : Optional.empty());
        int epoch = command.has("epoch") ? command.number("epoch") : partition.getLeaderEpoch();
        var asked = new FetchRequest.PartitionData(PARTITION.topicId(), command.number("offset"), 0, MAX_FETCH_BYTES,
            unlessNone(epoch), unlessNone(command.number("last-epoch")));
        CompletableFuture<String> response = new CompletableFuture<>();
        broker.replicas.fetchMessages(parameters, CollectionConverters.asScala(List.of(new Tuple2<>(PARTITION, asked))),
            QuotaFactory.UNBOUNDED_QUOTA, results -> complete(response, describe(results.head()._2())));
        return response;
    }

    private void offsetForLeaderEpoch(Command command) {
        Optional<Integer> current = unlessNone(command.number("current-epoch"));
        var answer = partition.lastOffsetForLeaderEpoch(current, command.number("epoch"), true);
        print("-> " + command.first() + " OffsetForLeaderEpoch " + Errors.forCode(answer.errorCode())
            + " epoch=" + orNone(answer.leaderEpoch()) + " end=" + orNone(answer.endOffset()));
    }

    private static Optional<Integer> unlessNone(int epoch) {
        return epoch < 0 ? Optional.empty() : Optional.of(epoch);
    }

    private static BoxedUnit complete(CompletableFuture<String> response, String text) {
        response.complete(text);
        return BoxedUnit.UNIT;
    }

    /** Ends a request as `KafkaApis.handle` does, and prints its response now or later. */
    private void respond(String to, CompletableFuture<String> response) {
        response.thenAccept(text -> printTimed("-> " + to + " " + text));
        broker.replicas.tryCompleteActions();
        printState(state());
        if (!response.isDone()) {
            print("no answer yet");
        }
    }

    private static String describe(ProduceResponse.PartitionResponse result) {
        return "Produce " + result.error + (result.baseOffset < 0 ? "" : " base=" + result.baseOffset);
    }

    private static String describe(FetchPartitionData result) {
        if (result.error != Errors.NONE) {
            return "Fetch " + result.error;
        }
        String data = result.divergingEpoch
            .map(at -> "diverging=" + at.epoch() + "@" + at.endOffset())
            .orElseGet(() -> "records=" + runs(result.records));
        return "Fetch NONE hw=" + result.highWatermark + " " + data;
    }

    private void printFollower(int follower) {
        var state = partition.getReplica(follower).get().stateSnapshot();
        long caughtUp = state.lastCaughtUpTimeMs();
        String when = caughtUp == 0 ? "none" : span(caughtUp - Clock.START);
        print("end=" + orUnknown(state.logEndOffset()) + " last-caught-up=" + when);
    }

    private String state() {
        String offsets = " end=" + log.logEndOffset() + " hw=" + log.highWatermark();
        if (!partition.isLeader()) {
            return "follower epoch=" + partition.getLeaderEpoch() + " leader=none" + offsets + " idle";
        }
        // Kafka has sets here. The simulator lists a joining replica last.
        Set<Integer> isr = new TreeSet<>(partition.partitionState().isr());
        List<Integer> maximal = new ArrayList<>(new TreeSet<>(partition.partitionState().maximalIsr()));
        maximal.sort(Comparator.comparing(member -> !isr.contains(member)));
        return "leader epoch=" + partition.getLeaderEpoch() + " partition-epoch=" + partition.getPartitionEpoch()
            + " isr=" + isr + " maximal-isr=" + maximal + offsets;
    }
}
