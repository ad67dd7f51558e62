package lockstep;

import java.util.*;

/** Acts as the followers, the clients and the controller of one leader. Metadata and responses arrive late. */
final class LeaderInputs {
    private static final int STEPS = 600;
    private static final int LEADER = 1;
    private static final List<Integer> FOLLOWERS = List.of(2, 3, 4, 5);
    /** The timeout of an AlterPartition request is 30 s. It belongs to the channel, which is not compared. */
    private static final int MAX_CONTROLLER_DELAY_MS = 20_000;
    private static final List<String> REFUSALS = List.of("INELIGIBLE_REPLICA", "INELIGIBLE_REPLICA",
        "OPERATION_NOT_ATTEMPTED", "UNKNOWN_SERVER_ERROR", "INVALID_REQUEST", "UNKNOWN_TOPIC_ID", "NEW_LEADER_ELECTED");

    private final LeaderHarness leader = new LeaderHarness();
    private final Sequence sequence;
    private final Dice dice;
    private final Map<Integer, Long> followerEnds = new HashMap<>();
    private final Set<Integer> silent = new HashSet<>();

    // The partition as the controller has it, and what the controller has yet to deliver.
    private final Set<Integer> replicas = new TreeSet<>(Set.of(LEADER));
    private Set<Integer> isr = new TreeSet<>(Set.of(LEADER));
    private int leaderEpoch;
    private int partitionEpoch;
    private final Deque<String> metadata = new ArrayDeque<>();
    private String response;
    private long lastIdle = Clock.START;

    LeaderInputs(Dice dice, List<Sequence> sequences) {
        this.dice = dice;
        sequence = new Sequence(leader, sequences);
    }

    void generate() {
        start();
        while (sequence.inputs() < STEPS) {
            if (leader.controller.proposal == null) {
                lastIdle = leader.clock.now;
            }
            if (leader.clock.now - lastIdle > MAX_CONTROLLER_DELAY_MS) {
                serveProposal();
            } else {
                step();
            }
        }
    }

    private void start() {
        List<Integer> followers = dice.sample(FOLLOWERS, dice.between(1, 4));
        replicas.addAll(followers);
        isr.addAll(dice.sample(followers, dice.between(0, followers.size())));
        List<String> runs = new ArrayList<>();
        int end = 0;
        while (dice.percent(65)) {
            int count = dice.between(1, 4);
            leaderEpoch += dice.between(1, 2);
            runs.add(leaderEpoch + "x" + count);
            end += count;
        }
        leaderEpoch += dice.between(1, 2);
        sequence.other("set replica.lag.time.max.ms " + dice.pick(2000, 6000, 30000));
        sequence.input("leader id=" + LEADER + " replicas=" + Text.list(replicas) + " isr=" + Text.list(isr)
            + " leader-epoch=" + leaderEpoch + " log=" + Text.list(runs) + " hw=" + dice.between(0, end));
    }

    private void step() {
        int follower = dice.pick(dice.percent(90) ? List.copyOf(replicas) : FOLLOWERS);
        switch (dice.between(0, 29)) {
            case 0, 1, 2, 3 -> sequence.input("advance " + dice.pick(dice.between(1, 1500), 500) + "ms");
            case 4, 5, 6, 7 -> produce();
            case 8, 9, 10, 11 -> serveProposal();
            case 12, 13 -> deliverMetadata();
            case 14 -> consume();
            case 15, 16 -> disturb(dice.pick(FOLLOWERS));
            default -> {
                if (follower != LEADER && !silent.contains(follower)) {
                    fetch(follower);
                }
            }
        }
    }

    private void produce() {
        if (leader.produced.isDone()) {
            sequence.input("produce 1 acks=" + (dice.percent(50) ? "all" : "1")
                + " timeout=" + dice.pick(700, 3000) + "ms");
        }
    }

    private void consume() {
        long offset = near(leader.log.highWatermark());
        // The allowance `consumer-ahead`.
        sequence.input("consume offset=" + offset
            + (offset > leader.log.highWatermark() ? " wait=0ms" : fetchOptions()));
    }

    private long near(long offset) {
        return Math.max(0, offset + dice.pick(-3, -1, 0, 0, 0, 1, 2));
    }

    private String fetchOptions() {
        String wait = " wait=" + dice.pick(0, 500, 500) + "ms";
        return dice.percent(8) ? wait + " epoch=" + anyEpoch() : wait;
    }

    private String anyEpoch() {
        return dice.percent(20) ? "none" : Long.toString(near(leader.partition.getLeaderEpoch()));
    }

    private void fetch(int follower) {
        long end = leader.log.logEndOffset();
        long offset = dice.percent(10) ? near(end) : followerEnds.getOrDefault(follower, 0L);
        String lastEpoch = Text.orNone(leader.log.leaderEpochCache().epochForOffset(offset - 1).orElse(-1));
        String command = "fetch " + follower + " offset=" + offset
            + " last-epoch=" + (dice.percent(8) ? anyEpoch() : lastEpoch) + fetchOptions();
        if (dice.percent(6)) {
            command += " broker-epoch=" + (dice.percent(30) ? "none" : Broker.epochOf(follower) + dice.pick(-1, 1));
        }
        sequence.input(command);
        printFollower(follower);
        followerEnds.put(follower, dice.percent(80) ? end : Math.min(end, offset + 1));
    }

    private void printFollower(int follower) {
        if (leader.partition.isLeader() && leader.partition.getReplica(follower).isDefined()) {
            sequence.other("follower " + follower);
        }
    }

    /** The controller decides on the proposal in flight, or its response arrives. */
    private void serveProposal() {
        if (response != null) {
            sequence.input(response);
            response = null;
        } else if (leader.controller.proposal != null && dice.percent(8)) {
            response = "fail-alter-partition STALE_BROKER_EPOCH";
        } else if (leader.controller.proposal != null) {
            String error = decide();
            response = "answer-alter-partition " + error + " isr=" + Text.list(isr) + " epoch=" + leaderEpoch
                + " partition-epoch=" + partitionEpoch;
        }
    }

    private String decide() {
        if (leader.controller.proposal.leaderEpoch() != leaderEpoch) {
            return "FENCED_LEADER_EPOCH";
        }
        if (leader.controller.proposal.partitionEpoch() != partitionEpoch) {
            return "INVALID_UPDATE_VERSION";
        }
        if (dice.percent(15)) {
            return dice.pick(REFUSALS);
        }
        isr = new TreeSet<>(leader.controller.proposedIsr());
        change("");
        return "NONE";
    }

    private void change(String fields) {
        partitionEpoch++;
        metadata.add("metadata isr=" + Text.list(isr) + fields);
    }

    private void elect(int elected, String fields) {
        leaderEpoch++;
        change(" leader=" + Text.orNone(elected) + fields);
    }

    private void deliverMetadata() {
        if (!metadata.isEmpty()) {
            sequence.input(metadata.remove());
            FOLLOWERS.forEach(this::printFollower);
        }
    }

    private void disturb(int follower) {
        switch (dice.between(0, 15)) {
            case 0, 1 -> silent.add(follower);
            case 2, 3 -> silent.clear();
            case 4 -> {
                if (isr.remove(follower)) {
                    change("");
                }
                metadata.add("broker " + follower + (dice.percent(15) ? " in-controlled-shutdown" : " fenced"));
            }
            case 5, 6, 7, 8 -> sequence.input("broker " + follower + " unfenced");
            case 9, 10 -> sequence.input("min-isr " + dice.pick(1, 2, 2, 3, 4));
            case 11 -> reassign(follower);
            case 12 -> {
                if (dice.percent(50)) {
                    elect(-1, "");
                }
                elect(LEADER, "");
            }
            default -> sequence.input("offset-for-leader-epoch " + follower
                + " epoch=" + dice.between(0, leaderEpoch + 1) + " current-epoch=" + anyEpoch());
        }
    }

    private void reassign(int follower) {
        if (replicas.add(follower)) {
            change(" replicas=" + Text.list(replicas));
        } else {
            replicas.remove(follower);
            isr.remove(follower);
            elect(LEADER, " replicas=" + Text.list(replicas));
        }
    }
}
