package org.apache.kafka.raft;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import lockstep.Clock;
import org.apache.kafka.raft.internals.BlockingMessageQueue;

/** The replica's message queue. Instead of blocking, it records how long the thread wanted to sleep. */
final class Mailbox implements RaftMessageQueue {
    long requestedSleepMs;
    /** When the newest message arrived. A poll that began earlier ends then. */
    long arrival;
    private final BlockingMessageQueue queue = new BlockingMessageQueue();
    private final Clock clock;

    Mailbox(Clock clock) {
        this.clock = clock;
    }

    @Override
    public Optional<QueueEntry> poll(long timeoutMs) {
        requestedSleepMs = timeoutMs;
        clock.now = Math.max(clock.now, arrival);
        return queue.poll(0);
    }

    @Override
    public CompletionStage<RaftMessage> add(RaftMessage message) {
        return queue.add(message);
    }

    @Override
    public boolean isEmpty() {
        return queue.isEmpty();
    }

    @Override
    public void wakeup() {}
}
