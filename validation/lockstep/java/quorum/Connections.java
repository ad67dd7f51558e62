package org.apache.kafka.raft;

import java.util.*;
import org.apache.kafka.common.Node;

/** Kafka's RequestManager with the allowances `pause`, `reconnect` and `bootstrap` of validation/lockstep/README.md. */
final class Connections extends RequestManager {
    private static final Set<String> NO_PROGRESS =
        Set.of("FENCED_LEADER_EPOCH", "NOT_LEADER_OR_FOLLOWER", "UNKNOWN_LEADER_EPOCH", "INVALID_VOTER_KEY");
    private static final int RETRY_BACKOFF_MS = 20;
    private static final int RECONNECT_BACKOFF_MS = 50;
    private static final int MAX_RECONNECT_BACKOFF_MS = 500;

    /** The error of the response that is being delivered. */
    String error = "NONE";
    private final QuorumHarness replica;
    private final List<Node> servers;
    private final int pauseMs;
    private final Map<Integer, Long> pausedUntil = new HashMap<>();
    private final Map<Integer, Long> unreachableUntil = new HashMap<>();
    private final Map<Integer, Integer> reconnectBackoffs = new HashMap<>();
    private final TreeSet<Long> deadlines = new TreeSet<>(Set.of(Long.MAX_VALUE));
    /** The nodes whose wait ends in this millisecond, but has not been ended yet. */
    private final TreeSet<Integer> held = new TreeSet<>();
    /** Whether the next request goes to the leader as a bootstrap server, for which Kafka has another connection. */
    private boolean choseLeader;
    /** The nodes whose latest request was such a one. */
    private final Set<Integer> askedAsServer = new HashSet<>();

    Connections(QuorumHarness replica, List<Node> servers, int pauseMs) {
        super(servers, RETRY_BACKOFF_MS, QuorumHarness.REQUEST_TIMEOUT_MS, new SimulatorRandom());
        this.replica = replica;
        this.servers = servers;
        this.pauseMs = pauseMs;
    }

    /** Picks what `Out::pick` does in the simulator's harness: SplitMix64 from seed 1. */
    private static final class SimulatorRandom extends Random {
        private final SplittableRandom stream = new SplittableRandom(1);

        @Override
        public int nextInt(int bound) {
            return (int) ((stream.nextLong() >>> 8) * bound >>> 56);
        }
    }

    /** The next moment at which a request may time out or a backoff may end. */
    long nextDeadline(long now) {
        return deadlines.higher(now);
    }

    /** Polls before and after each wait that ends now, because the simulator's timers fire one by one. */
    void endWaitsInTurn(long now, Runnable poll) {
        for (Map<Integer, Long> waits : List.of(pausedUntil, unreachableUntil)) {
            waits.keySet().stream().filter(id -> waits.get(id) == now).forEach(held::add);
        }
        do {
            poll.run();
        } while (held.pollFirst() != null);
    }

    @Override
    public void onRequestSent(Node node, long correlation, long now) {
        super.onRequestSent(node, correlation, now);
        deadlines.add(now + QuorumHarness.REQUEST_TIMEOUT_MS);
        if (choseLeader) {
            askedAsServer.add(node.id());
        } else {
            askedAsServer.remove(node.id());
        }
        choseLeader = false;
    }

    @Override
    public boolean hasRequestTimedOut(Node node, long now) {
        return !askedAsServer.contains(node.id()) && super.hasRequestTimedOut(node, now);
    }

    @Override
    public void onResponseResult(Node node, long correlation, boolean success, long now) {
        if (!isResponseExpected(node, correlation)) {
            return;
        }
        super.onResponseResult(node, correlation, success, now);
        if (error.equals("BROKER_NOT_AVAILABLE")) {
            int backoff = reconnectBackoffs.getOrDefault(node.id(), RECONNECT_BACKOFF_MS);
            int spread = backoff / 5;
            reconnectBackoffs.put(node.id(), Math.min(2 * backoff, MAX_RECONNECT_BACKOFF_MS));
            unreachableUntil.put(node.id(), now + backoff - spread + Math.min(replica.jitterMs, 2 * spread));
        } else {
            reconnectBackoffs.remove(node.id());
        }
        if (NO_PROGRESS.contains(error)) {
            pausedUntil.put(node.id(), now + pauseMs);
        }
        deadlines.add(now + Math.max(remainingBackoffMs(node, now), remaining(pausedUntil, node.id(), now)));
    }

    @Override
    public boolean isReady(Node node, long now) {
        return remaining(pausedUntil, node.id(), now) == 0 && !isBackingOff(node, now) && super.isReady(node, now);
    }

    @Override
    public boolean isBackingOff(Node node, long now) {
        return remainingBackoffMs(node, now) > 0;
    }

    @Override
    public long remainingBackoffMs(Node node, long now) {
        return Math.max(remaining(unreachableUntil, node.id(), now), super.remainingBackoffMs(node, now));
    }

    @Override
    public long remainingRequestTimeMs(Node node, long now) {
        return Math.max(remaining(pausedUntil, node.id(), now), super.remainingRequestTimeMs(node, now));
    }

    boolean awaits(Node node, long now) {
        return super.remainingRequestTimeMs(node, now) > 0;
    }

    @Override
    public Optional<Node> findReadyBootstrapServer(long now) {
        int leader = replica.client.quorum().leaderIdOrSentinel();
        boolean isPaused =
            pausedUntil.keySet().stream().anyMatch(id -> id != leader && remaining(pausedUntil, id, now) > 0);
        // The simulator draws a random number only if some server is ready.
        if (isPaused || servers.stream().noneMatch(server -> isReady(server, now))) {
            return Optional.empty();
        }
        Optional<Node> chosen = super.findReadyBootstrapServer(now);
        QuorumState quorum = replica.client.quorum();
        boolean isSeparate = quorum.isFollower() && quorum.isObserver() && replica.client.kraftVersion().isReconfigSupported();
        choseLeader = isSeparate && chosen.filter(server -> server.id() == leader).isPresent();
        return chosen;
    }

    @Override
    public long backoffBeforeAvailableBootstrapServer(long now) {
        return hasAnyInflightRequest(now) ? super.backoffBeforeAvailableBootstrapServer(now) : nextDeadline(now) - now;
    }

    @Override
    public void resetAll() {
        super.resetAll();
        pausedUntil.clear();
    }

    private long remaining(Map<Integer, Long> waits, int id, long now) {
        long left = waits.getOrDefault(id, 0L) - now;
        return left == 0 && held.contains(id) ? 1 : Math.max(0, left);
    }
}
