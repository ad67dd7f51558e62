package org.apache.kafka.raft;

import java.util.*;
import java.util.function.Consumer;
import lockstep.*;

/** One replica of a generated quorum, with its connections to the others. */
final class Member {
    final int id;
    final QuorumHarness replica = new QuorumHarness();
    final Sequence sequence;
    boolean isUp;

    private final QuorumInputs quorum;
    private final Clock clock;
    private final Dice dice;
    /** The requests for each destination. Only the first is on the wire, as in Kafka's NetworkClient. */
    private final Map<Integer, Deque<Channel.Sent>> links = new HashMap<>();
    private List<Long> printedBounds = List.of();

    Member(int id, QuorumInputs quorum, List<Sequence> sequences) {
        this.id = id;
        this.quorum = quorum;
        clock = quorum.clock;
        dice = quorum.dice;
        sequence = new Sequence(replica, sequences);
        replica.network = this::send;
    }

    boolean leads() {
        return isUp && replica.client.quorum().isLeader();
    }

    void boot(String command) {
        replica.clock.now = clock.now;
        printedBounds = List.of();
        isUp = true;
        drawJitter();
        run(command);
    }

    void drawJitter() {
        sequence.other("jitter " + dice.between(0, 999) + "ms");
    }

    void stop() {
        isUp = false;
        links.values().forEach(Deque::clear);
        QuorumState state = replica.client.quorum();
        boolean hasVotedForItself = state.votedKey().filter(key -> key.id() == id).isPresent();
        // The allowance `removed-candidate`.
        if (state.isVoter() || !hasVotedForItself) {
            clock.after(dice.between(600, 4000), () -> boot("restart"));
        }
    }

    /** Brings the replica's own clock to the quorum's time. */
    void catchUp() {
        if (isUp && (replica.clock.now < clock.now || replica.nextDeadline() <= clock.now)) {
            run("advance " + (clock.now - replica.clock.now) + "ms");
        }
    }

    void input(String command) {
        request(command, response -> {});
    }

    void disconnect(int peer) {
        link(peer).clear();
        input("disconnect " + peer);
    }

    private void request(String command, Consumer<Outbound> replyTo) {
        catchUp();
        if (isUp) {
            replica.requester = replyTo;
            // The simulator fires a timer of zero only when its clock is advanced.
            run(command.startsWith("end-quorum-epoch") ? command + "; advance 0ms" : command);
        }
    }

    private void run(String command) {
        sequence.input(command);
        List<Long> bounds = List.of(replica.log.startOffset(), replica.log.endOffset().offset());
        if (!bounds.equals(printedBounds)) {
            sequence.other("log; voters");
            printedBounds = bounds;
        }
        if (!replica.client.isRunning()) {
            stop();
        }
    }

    private Deque<Channel.Sent> link(int peer) {
        return links.computeIfAbsent(peer, key -> new ArrayDeque<>());
    }

    private void send(Channel.Sent sent) {
        link(sent.to()).add(sent);
        if (isOnWire(sent)) {
            transmit(sent);
        }
    }

    private boolean isOnWire(Channel.Sent sent) {
        return link(sent.to()).peek() == sent;
    }

    private void transmit(Channel.Sent sent) {
        long deadline = sent.request().createdTimeMs() + QuorumHarness.REQUEST_TIMEOUT_MS;
        clock.after(deadline - clock.now, () -> release(sent));
        quorum.carry(id, sent.to(), () -> {
            // A request that could still be parked when its connection times out is lost.
            if (isOnWire(sent) && clock.now + QuorumHarness.FETCH_WAIT_MS < deadline) {
                arrive(sent);
            }
        });
    }

    /** Frees the connection for the next request. */
    private void release(Channel.Sent sent) {
        if (isOnWire(sent)) {
            Deque<Channel.Sent> link = link(sent.to());
            link.remove();
            if (!link.isEmpty()) {
                transmit(link.peek());
            }
        }
    }

    private void arrive(Channel.Sent sent) {
        Member peer = quorum.member(sent.to());
        String verb = sent.text().verb();
        if (!peer.isUp) {
            if (quorum.resetsConnections) {
                disconnect(peer.id);
            }
        } else if (verb.equals("api-versions")) {
            respond(sent, "answer-api-versions", "highest=" + (dice.percent(5) ? 0 : 1));
        } else {
            String command = verb + " " + id + " " + sent.text().arguments();
            if (verb.equals("fetch-snapshot")) {
                command += " max-records=" + dice.between(1, 8);
            } else if ((verb.equals("vote") || verb.equals("begin-quorum-epoch")) && dice.percent(1)) {
                command += " voter=" + QuorumInputs.OUTSIDER;
            }
            peer.request(command, response -> respond(sent, response.verb(), response.arguments()));
        }
    }

    private void respond(Channel.Sent sent, String verb, String arguments) {
        quorum.carry(sent.to(), id, () -> {
            // The allowance `removed-voter`.
            boolean isFatal =
                verb.equals("answer-begin-quorum-epoch") && !replica.client.quorum().isVoter(Nodes.key(sent.to()));
            if (isOnWire(sent) && !isFatal) {
                release(sent);
                // Without a number, the command still applies after shrinking has removed earlier requests.
                boolean isLast = replica.channel.lastTo(sent.to()).orElseThrow() == sent;
                input(verb + " " + sent.to() + " " + arguments + (isLast ? "" : " request=" + sent.number()));
            }
        });
    }
}
