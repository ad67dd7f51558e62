package org.apache.kafka.controller;

import java.util.*;
import lockstep.*;
import org.apache.kafka.metadata.*;

/** Acts as the brokers and the administrator of one controller. Some requests are stale or wrong. */
public final class ControllerInputs {
    private static final int STEPS = 500;
    private static final List<Integer> BROKERS = List.of(1, 2, 3, 4, 5);

    private final ControllerHarness controller = new ControllerHarness();
    private final Sequence sequence;
    private final Dice dice;
    /** The brokers that send no heartbeats until they register again. */
    private final Set<Integer> stopped = new HashSet<>();
    private int incarnations = 100;

    public ControllerInputs(Dice dice, List<Sequence> sequences) {
        this.dice = dice;
        sequence = new Sequence(controller, sequences);
    }

    public void generate() {
        sequence.other("set metadata.max.idle.interval.ms 0");
        sequence.other("set leader.imbalance.check.interval.seconds " + dice.pick(7, 30));
        sequence.other("set unclean.leader.election.interval.ms " + dice.pick(5000, 30000));
        if (dice.percent(25)) {
            sequence.other("switch elr off");
        }
        BROKERS.forEach(id -> sequence.other("broker " + id));
        for (String name : List.of("a-0", "a-1", "b-0")) {
            String replicas = Text.list(dice.sample(BROKERS, dice.pick(1, 2, 3, 3, 3, 4)));
            sequence.other("partition " + name + " replicas=" + replicas + " isr=" + replicas);
        }
        sequence.other("show; brokers");
        sequence.input("config a min.insync.replicas 2");
        while (sequence.inputs() < STEPS && controller.partitions.stream().allMatch(this::hasItsLastLeader)) {
            long before = controller.nextOffset;
            sequence.input(nextInput());
            // Only records change what these commands print.
            if (controller.nextOffset > before) {
                sequence.other("show; brokers");
            }
        }
    }

    /** The allowance `dropped-leader`. */
    private boolean hasItsLastLeader(PartitionName name) {
        PartitionRegistration partition = controller.partition(name);
        return Replicas.toList(partition.replicas).containsAll(Replicas.toList(partition.lastKnownElr));
    }

    private String nextInput() {
        int broker = dice.pick(BROKERS);
        PartitionName name = dice.pick(controller.partitions);
        return switch (dice.between(0, 24)) {
            case 0, 1, 2, 3 -> "advance " + dice.pick(dice.between(1, 3000), 1125) + "ms";
            case 4, 5, 6, 7, 8, 9 -> alterPartition(name);
            case 10 -> "elect " + name + (dice.percent(40) ? " unclean" : "");
            case 11 ->
                dice.percent(35) ? "cancel-reassignment " + name : "reassign " + name + " " + Text.list(anyList());
            case 12 -> administer(name.topic(), broker);
            default -> stopped.contains(broker) || dice.percent(3) ? register(broker) : heartbeat(broker);
        };
    }

    /** Some brokers; rarely none, one of them twice, or an unknown one. */
    private List<Integer> anyList() {
        if (dice.percent(10)) {
            return dice.sample(List.of(1, 1, 2, 3, 6), dice.between(0, 3));
        }
        return dice.sample(BROKERS, dice.between(1, 4));
    }

    private String administer(String topic, int broker) {
        if (dice.percent(15)) {
            return "unregister " + broker;
        }
        if (dice.percent(50)) {
            return "config " + topic + " min.insync.replicas " + dice.between(1, 4);
        }
        return "config " + topic + " unclean.leader.election.enable " + dice.percent(35);
    }

    private String register(int id) {
        BrokerRegistration broker = controller.brokers().get(id);
        boolean isRetry = broker != null && !stopped.contains(id) && dice.percent(60);
        long incarnation = isRetry ? broker.incarnationId().getLeastSignificantBits() : ++incarnations;
        if (broker == null || broker.fenced()) {
            stopped.remove(id);
        }
        String previous = dice.percent(50) ? " previous-epoch=" + dice.nearly(controller.epochOf(id)) : "";
        return "register " + id + " incarnation=" + incarnation + previous;
    }

    private String heartbeat(int id) {
        BrokerRegistration broker = controller.brokers().get(id);
        boolean isStopping = broker != null && broker.inControlledShutdown();
        if (broker == null || (isStopping && broker.fenced()) || dice.percent(3)) {
            stopped.add(id);
        }
        long offset = Math.max(0, controller.nextOffset - dice.pick(1, 1, 1, 2, 3, 10));
        return "heartbeat " + id + " offset=" + offset + rarelyWrong("broker-epoch", controller.epochOf(id))
            + (dice.percent(4) ? " want-fence" : "") + (dice.percent(isStopping ? 95 : 3) ? " want-shut-down" : "");
    }

    private String alterPartition(PartitionName name) {
        PartitionRegistration partition = controller.partition(name);
        int sender = partition.hasLeader() && dice.percent(96) ? partition.leader : dice.pick(BROKERS);
        List<Integer> isr = new ArrayList<>(Replicas.toList(partition.isr));
        Integer replica = dice.pick(partition.replicas);
        if (dice.percent(5)) {
            isr = anyList();
        } else if (!isr.contains(replica)) {
            isr.add(replica);
        } else if (replica != sender && dice.percent(50)) {
            isr.remove(replica);
        }
        String command = "alter-partition " + name + " from=" + sender + " isr=" + Text.list(isr)
            + rarelyWrong("leader-epoch", partition.leaderEpoch)
            + rarelyWrong("partition-epoch", partition.partitionEpoch)
            + rarelyWrong("broker-epoch", controller.epochOf(sender));
        if (dice.percent(20)) {
            var epochs = isr.stream().map(id -> dice.percent(20) ? -1 : dice.nearly(controller.epochOf(id))).toList();
            command += " member-epochs=" + Text.list(epochs);
        }
        return command + (dice.percent(4) ? " recovery=RECOVERING" : "");
    }

    /** A correct epoch is left to the command's default, so that it stays correct during shrinking. */
    private String rarelyWrong(String key, long epoch) {
        long sent = dice.nearly(epoch);
        return sent == epoch ? "" : " " + key + "=" + sent;
    }
}
