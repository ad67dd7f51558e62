package org.apache.kafka.raft;

import java.util.*;
import java.util.stream.IntStream;
import lockstep.*;

/** Runs a quorum of Kafka's replicas on a faulty virtual network. Each replica's inputs form one sequence. */
public final class QuorumInputs {
    /** A node that is no replica, such as an admin client. */
    static final int OUTSIDER = 30;
    private static final int MAX_STEPS = 800;

    final Clock clock = new Clock();
    final Dice dice;
    /** Whether a stopped replica refuses connections, or is silent. */
    final boolean resetsConnections;

    private final List<Member> members = new ArrayList<>();
    private final Map<List<Integer>, Long> cutUntil = new HashMap<>();
    private final int maxLatencyMs;
    private final int lossPercent;
    private final int maxCalmMs;

    public QuorumInputs(Dice dice, List<Sequence> sequences) {
        this.dice = dice;
        resetsConnections = dice.percent(50);
        maxLatencyMs = dice.pick(20, 60, 200, 500);
        lossPercent = dice.pick(0, 2, 10);
        maxCalmMs = dice.pick(300, 1000);
        List<Integer> voters = IntStream.rangeClosed(1, dice.pick(1, 2, 3, 3, 3, 4, 5, 5)).boxed().toList();
        List<String> setup = List.of(
            "switch kraft_version_1 " + (dice.percent(70) ? "on" : "off"),
            "set controller.quorum.append.linger.ms " + dice.pick(0, 25),
            "no-progress-backoff " + dice.pick(0, 100) + "ms");
        int replicas = voters.size() + dice.between(0, 2);
        for (int id = 1; id <= replicas; id++) {
            Member member = new Member(id, this, sequences);
            members.add(member);
            setup.forEach(member.sequence::other);
            String start = "start id=" + id + " voters=" + Text.list(voters);
            clock.after(dice.between(0, 300), () -> member.boot(start));
        }
    }

    public void generate() {
        clock.after(500, this::disturb);
        while (members.stream().allMatch(member -> member.sequence.inputs() < MAX_STEPS)) {
            Optional<Member> due = members.stream()
                .filter(member -> member.isUp && member.replica.nextDeadline() <= clock.nextDeadline())
                .min(Comparator.comparingLong(member -> member.replica.nextDeadline()));
            if (due.isPresent()) {
                clock.now = due.get().replica.nextDeadline();
                due.get().catchUp();
            } else {
                clock.runNext();
            }
        }
    }

    Member member(int id) {
        return members.get(id - 1);
    }

    /** Delays or loses one message. */
    void carry(int from, int to, Runnable arrival) {
        if (!dice.percent(lossPercent) && cutUntil.getOrDefault(List.of(from, to), 0L) <= clock.now) {
            clock.after(dice.between(1, dice.percent(3) ? 1400 : maxLatencyMs), arrival);
        }
    }

    private void disturb() {
        clock.after(dice.between(1, maxCalmMs), this::disturb);
        List<Member> leaders = members.stream().filter(Member::leads).toList();
        Member victim = dice.pick(leaders.isEmpty() || dice.percent(40) ? members : leaders);
        Member other = dice.pick(members);
        if (!victim.isUp || victim.replica.client.isShuttingDown()) {
            return;
        }
        switch (dice.between(0, 39)) {
            case 0 -> crash(victim);
            case 1 -> victim.input("shut-down");
            case 2, 3 -> cut(victim);
            case 4 -> {
                victim.disconnect(other.id);
                other.disconnect(victim.id);
            }
            case 5, 6, 7, 8 -> victim.drawJitter();
            case 9, 10, 11 -> snapshot(victim);
            case 12, 13, 14, 15, 16 ->
                victim.input("add-voter " + OUTSIDER + " voter=" + other.id + (dice.percent(30) ? " early" : ""));
            case 17, 18 -> victim.input("remove-voter " + OUTSIDER + " voter=" + other.id);
            case 19 -> requestStrayVote(victim);
            default -> {
                if (victim.leads()) {
                    victim.input(dice.percent(6) ? "resign" : "append " + dice.between(1, 3));
                }
            }
        }
    }

    private void crash(Member victim) {
        victim.stop();
        if (resetsConnections) {
            members.forEach(member -> member.disconnect(victim.id));
        }
    }

    private void cut(Member victim) {
        long until = clock.now + dice.between(500, 5500);
        int share = dice.pick(50, 100);
        for (Member other : members) {
            for (List<Integer> link : List.of(List.of(victim.id, other.id), List.of(other.id, victim.id))) {
                if (dice.percent(share)) {
                    cutUntil.put(link, until);
                }
            }
        }
    }

    private void snapshot(Member member) {
        RaftLog log = member.replica.log;
        long committed = log.highWatermark().offset();
        // The allowance `snapshot-voters`.
        String nextVoters = Batches.voterArguments(log.read(committed, Isolation.UNCOMMITTED, 1).records);
        if (committed > log.startOffset() && nextVoters.isEmpty()) {
            member.input("snapshot " + committed + " records=" + dice.between(1, 5)
                + (dice.percent(70) ? " clean" : ""));
        }
    }

    /** A Vote request with arbitrary fields, which may be invalid. */
    private void requestStrayVote(Member member) {
        int epoch = member.replica.client.quorum().epoch();
        member.input("vote " + OUTSIDER + " epoch=" + dice.between(epoch, epoch + 1)
            + " last-epoch=" + dice.between(1, epoch + 1) + " last-offset=" + dice.between(1, 30)
            + (dice.percent(50) ? " pre" : ""));
    }
}
