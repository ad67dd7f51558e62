package org.apache.kafka.raft;

import static lockstep.Text.*;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import lockstep.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.raft.internals.*;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.*;
import org.apache.kafka.storage.internals.log.UnifiedLog;

/** `component: quorum-node` on a KafkaRaftClient. */
public final class QuorumHarness extends Harness implements ExpirationService {
    static final int REQUEST_TIMEOUT_MS = 2000;
    static final int FETCH_WAIT_MS = 500;
    private static final int SHUTDOWN_TIMEOUT_MS = 5000;
    /** A thread that polls this often without sleeping is spinning until some deadline. */
    private static final int MAX_POLLS = 8;

    int id;
    int jitterMs;
    KafkaRaftClient<String> client;
    RaftLog log;
    Channel channel;
    /** Receives each request that the replica sends. */
    Consumer<Channel.Sent> network = request -> {};
    /** Receives the response to the next request that a command delivers. */
    Consumer<Outbound> requester = response -> {};

    private final Map<Integer, Integer> disconnects = new HashMap<>();
    private List<Integer> initialVoters;
    private int pauseMs = 100;
    private Disk disk;
    private Inbound inbound;
    private Mailbox mailbox;
    private Connections connections;
    private long sleptAt;
    private long wakeAt;

    /** Kafka's own pool allocates 8 MB for each batch. */
    private static final class SmallBuffers extends BatchMemoryPool {
        SmallBuffers() {
            super(1, 1024);
        }

        @Override
        public ByteBuffer tryAllocate(int size) {
            return super.tryAllocate(1024);
        }
    }

    @Override
    protected void handle(Command command) throws IOException {
        switch (command.verb()) {
            case "jitter" -> jitterMs = command.first();
            case "no-progress-backoff" -> pauseMs = command.first();
            case "start" -> start(command);
            case "restart" -> boot();
            case "log" -> printLog();
            case "voters" -> printVoters();
            case "advance" -> advance(clock.now + command.first());
            case "append" -> append(command.first());
            case "snapshot" -> snapshot(command);
            case "disconnect" -> disconnect(command.first());
            case "resign" -> {
                client.resign(client.quorum().epoch());
                pollUntilAsleep();
            }
            case "shut-down" -> {
                client.shutdown(SHUTDOWN_TIMEOUT_MS);
                pollUntilAsleep();
            }
            default -> {
                if (command.verb().startsWith("answer-")) {
                    deliverResponse(command);
                } else {
                    deliverRequest(command);
                }
            }
        }
    }

    private void start(Command command) throws IOException {
        id = command.number("id");
        initialVoters = command.list("voters");
        disk = new Disk();
        if ("on".equals(settings.get("kraft_version_1"))) {
            disk.format(initialVoters);
        }
        boot();
    }

    private void boot() throws IOException {
        long logStart = log == null ? 0 : log.startOffset();
        close();
        clock.cancelAll();
        forgetState();
        settings.putIfAbsent("controller.quorum.append.linger.ms", "0");
        QuorumConfig config = new QuorumConfig(new AbstractConfig(QuorumConfig.CONFIG_DEF, settings, false));
        Random electionJitter = new Random() {
            @Override
            public int nextInt(int bound) {
                return Math.min(jitterMs, bound - 1);
            }
        };
        log = disk.openLog(clock, id, logStart);
        inbound = new Inbound(id, log);
        channel = new Channel();
        mailbox = new Mailbox(clock);
        client = new KafkaRaftClient<>(OptionalInt.of(id), Nodes.directory(id), new StringSerde(), channel, mailbox,
            log, new SmallBuffers(), clock, this, FETCH_WAIT_MS, true, Nodes.CLUSTER, List.of(), Nodes.endpoints(id),
            Nodes.VERSIONS, new LogContext(), electionJitter, config);
        List<Node> servers = initialVoters.stream().filter(voter -> voter != id).map(Nodes::node).toList();
        connections = new Connections(this, servers, pauseMs);
        Fields.set(client, "requestManager", connections);
        Map<Integer, InetSocketAddress> addresses = new TreeMap<>();
        initialVoters.forEach(voter -> addresses.put(voter, Nodes.address(voter)));
        client.initialize(addresses, disk.openElectionState(), new Metrics(clock), ignored -> {});
        // The allowance `leader-address`.
        if (client.quorum().isUnattached() && client.quorum().hasLeader()) {
            disk.forgetLeader();
            boot();
        } else {
            pollUntilAsleep();
        }
    }

    @Override
    protected void close() {
        if (log != null) {
            log.close();
        }
    }

    @Override
    public <T> CompletableFuture<T> failAfter(long ms) {
        CompletableFuture<T> future = new CompletableFuture<>();
        clock.after(ms, () -> future.completeExceptionally(new TimeoutException()));
        return future;
    }

    long nextDeadline() {
        return Math.min(wakeAt, clock.nextDeadline());
    }

    private void advance(long until) {
        while (nextDeadline() <= until) {
            if (wakeAt <= clock.nextDeadline()) {
                clock.now = wakeAt;
                wake();
            } else {
                clock.runNext();
            }
        }
        clock.now = until;
    }

    private void wake() {
        QuorumState quorum = client.quorum();
        // Of a role's timers, only the leader's announcement comes after the connections' timers.
        if (quorum.isLeader() && quorum.leaderStateOrThrow().timeUntilCheckQuorumExpires(clock.now) > 0) {
            pollUntilAsleep();
        } else {
            connections.endWaitsInTurn(clock.now, this::pollUntilAsleep);
        }
    }

    private void append(int count) {
        long last = client.prepareAppend(client.quorum().epoch(), Collections.nCopies(count, "r"));
        client.schedulePreparedAppend();
        pollUntilAsleep();
        print("offset=" + (last - count + 1));
    }

    private void snapshot(Command command) {
        int end = command.first();
        var lastBatch = log.read(end - 1, Isolation.UNCOMMITTED, 1).records.batches().iterator().next();
        OffsetAndEpoch snapshot = new OffsetAndEpoch(end, lastBatch.partitionLeaderEpoch());
        Optional<SnapshotWriter<String>> created = client.createSnapshot(snapshot, 0);
        if (created.isPresent()) {
            try (SnapshotWriter<String> writer = created.get()) {
                writer.append(Collections.nCopies(command.number("records"), "r"));
                writer.freeze();
            }
        }
        if (command.has("clean")) {
            log.deleteBeforeSnapshot(log.latestSnapshotId().orElseThrow());
        }
        print(created.isPresent() ? "snapshot=" + snapshot.epoch() + "@" + end : "refused");
    }

    private void deliverRequest(Command command) {
        int from = command.first();
        int connection = disconnects.getOrDefault(from, 0);
        Consumer<Outbound> replyTo = requester;
        ApiMessage data = inbound.request(command);
        var request = new RaftRequest.Inbound(Nodes.LISTENER, 0, data.highestSupportedVersion(), data, clock.now);
        CompletableFuture<Void> answered = client.handle(request).toCompletableFuture().thenAccept(response -> {
            if (connection == disconnects.getOrDefault(from, 0)) {
                Outbound text = Outbound.response(response.data(), log);
                printTimed("-> " + from + " " + text.printed());
                replyTo.accept(text);
            }
        });
        receive();
        if (answered.isDone()) {
            answered.join();
        } else {
            print("no answer yet");
        }
    }

    private void deliverResponse(Command command) {
        int from = command.first();
        Channel.Sent sent =
            command.has("request") ? channel.get(command.number("request")) : channel.lastTo(from).orElseThrow();
        if (sent.to() != from || !command.verb().equals("answer-" + sent.text().verb())) {
            throw new IllegalArgumentException("this does not answer " + sent.text().printed());
        }
        connections.error = command.text("error", "NONE");
        sent.complete(inbound.response(command, sent.request().data()));
        receive();
    }

    /** Fails the request in flight, as KafkaNetworkChannel does. */
    private void disconnect(int node) {
        disconnects.merge(node, 1, Integer::sum);
        if (connections.awaits(Nodes.node(node), clock.now)) {
            Channel.Sent sent = channel.lastTo(node).orElseThrow();
            ApiKeys api = ApiKeys.forId(sent.request().data().apiKey());
            connections.error = Errors.BROKER_NOT_AVAILABLE.name();
            sent.complete(RaftUtil.errorResponse(api, Errors.BROKER_NOT_AVAILABLE));
            receive();
        }
    }

    /** Kafka's thread is asleep in the middle of `poll` when a message arrives, so that poll starts at the old time. */
    private void receive() {
        long logStart = log.startOffset();
        mailbox.arrival = clock.now;
        clock.now = sleptAt;
        client.poll();
        clock.now = mailbox.arrival;
        rewindVoterHistory(log.startOffset() > logStart);
        pollUntilAsleep();
    }

    /** The allowance `voter-history`. With a next offset of -1, Kafka starts from the latest snapshot. */
    private void rewindVoterHistory(boolean hasNewSnapshot) {
        KRaftControlRecordStateMachine history = Fields.get(client, "partitionState");
        long next = Fields.get(history, "nextOffset");
        long end = log.endOffset().offset();
        if (hasNewSnapshot || next > end) {
            Fields.set(history, "nextOffset", hasNewSnapshot ? -1L : end);
            history.updateState();
        }
    }

    private void pollUntilAsleep() {
        QuorumState quorum = client.quorum();
        int polls = 0;
        do {
            // The allowance `update-voter`.
            if (quorum.isFollower()) {
                quorum.followerStateOrThrow().setHasUpdatedLeader();
            }
            // A role that lasts for no time is printed too. A leader has yet to write what it has queued.
            if (!quorum.isLeader()) {
                printState(state());
            }
            client.poll();
            sendRequests();
        } while (client.isRunning() && mailbox.requestedSleepMs == 0 && ++polls < MAX_POLLS);
        printState(state());
        sleptAt = clock.now;
        wakeAt = client.isRunning() ? wakeTime(quorum) : Long.MAX_VALUE;
    }

    private long wakeTime(QuorumState quorum) {
        long sleepMs = mailbox.requestedSleepMs;
        if (sleepMs == 0) {
            return connections.nextDeadline(clock.now);
        }
        // The allowance `oversleep`.
        if (quorum.isLeader()) {
            sleepMs = Math.min(sleepMs, quorum.leaderStateOrThrow().timeUntilBeginQuorumEpochTimerExpires(clock.now));
            sleepMs = Math.min(sleepMs, quorum.leaderStateOrThrow().timeUntilCheckQuorumExpires(clock.now));
        }
        return clock.now + sleepMs;
    }

    private void sendRequests() {
        for (Channel.Sent sent : channel.takeNew(inbound.download)) {
            printTimed("-> " + sent.to() + " #" + sent.number() + " " + sent.text().printed());
            network.accept(sent);
        }
    }

    private String state() {
        QuorumState quorum = client.quorum();
        String role = Fields.get(quorum, "state").getClass().getSimpleName().replace("State", "");
        String text = role + " epoch=" + quorum.epoch() + " leader=" + orNone(quorum.leaderIdOrSentinel())
            + " voted=" + orNone(quorum.votedKey().map(ReplicaKey::id).orElse(-1))
            + " end=" + log.endOffset().offset() + " hw=" + orUnknown(client.highWatermark().orElse(-1));
        if (quorum.isNomineeState()) {
            var election = quorum.nomineeStateOrThrow().epochElection();
            text += " granted=" + election.grantingVoters() + " refused=" + election.rejectingVoters();
        }
        if (quorum.isFollower() && quorum.followerStateOrThrow().fetchingSnapshot().isPresent()) {
            RawSnapshotWriter download = quorum.followerStateOrThrow().fetchingSnapshot().get();
            text += " fetching-snapshot=" + download.snapshotId().epoch() + "@" + download.snapshotId().offset()
                + " got=" + inbound.download.toRecords(download.sizeInBytes());
        }
        return text;
    }

    private void printLog() {
        UnifiedLog stored = Fields.get(log, "log");
        String runs = runs(log.read(log.startOffset(), Isolation.UNCOMMITTED, Integer.MAX_VALUE).records);
        print(runs + " start=" + log.startOffset() + " flushed=" + Math.max(log.startOffset(), stored.recoveryPoint()));
    }

    private void printVoters() {
        KRaftControlRecordStateMachine history = Fields.get(client, "partitionState");
        long offset = history.lastVoterSetOffset().orElse(-1);
        print(new TreeSet<>(history.lastVoterSet().voterIds()) + (offset < 0 ? " configured" : " offset=" + offset));
    }
}
