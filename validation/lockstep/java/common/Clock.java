package lockstep;

import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.util.Scheduler;

/** A virtual clock with a queue of tasks. It replaces Kafka's time and its scheduler threads. */
public final class Clock implements Time, Scheduler {
    /** Kafka treats a time of 0 as "never". */
    public static final long START = 1_000_000_000;

    public long now = START;
    private final PriorityQueue<Task> tasks = new PriorityQueue<>();
    private long scheduled;

    private final class Task extends CompletableFuture<Void> implements ScheduledFuture<Void> {
        final long due;
        final long rank;
        final Runnable action;

        Task(long due, long rank, Runnable action) {
            this.due = due;
            this.rank = rank;
            this.action = action;
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(due - now, TimeUnit.MILLISECONDS);
        }

        @Override
        public int compareTo(Delayed delayed) {
            Task other = (Task) delayed;
            return due == other.due ? Long.compare(rank, other.rank) : Long.compare(due, other.due);
        }
    }

    /** Of the tasks that are due together, the one with the lowest rank runs first. */
    public ScheduledFuture<?> at(long due, long rank, Runnable action) {
        Task task = new Task(due, rank, action);
        tasks.add(task);
        return task;
    }

    public ScheduledFuture<?> after(long ms, Runnable action) {
        return at(now + ms, scheduled++, action);
    }

    public long nextDeadline() {
        return tasks.isEmpty() ? Long.MAX_VALUE : tasks.peek().due;
    }

    public void runNext() {
        Task task = tasks.remove();
        now = Math.max(now, task.due);
        if (!task.isCancelled()) {
            task.action.run();
        }
    }

    public void cancelAll() {
        tasks.clear();
    }

    /** Advances the clock, and runs the tasks that become due. */
    @Override
    public void sleep(long ms) {
        long until = now + ms;
        while (nextDeadline() <= until) {
            runNext();
        }
        now = until;
    }

    @Override
    public long milliseconds() {
        return now;
    }

    @Override
    public long nanoseconds() {
        return TimeUnit.MILLISECONDS.toNanos(now);
    }

    /** A periodic task runs before the others of its millisecond. */
    @Override
    public ScheduledFuture<?> schedule(String name, Runnable action, long delay, long period) {
        if (period <= 0) {
            return after(delay, action);
        }
        return at(now + delay, -1, () -> {
            action.run();
            schedule(name, action, period, period);
        });
    }

    @Override
    public void startup() {}

    @Override
    public void shutdown() {}

    @Override
    public void resizeThreadPool(int size) {}
}
