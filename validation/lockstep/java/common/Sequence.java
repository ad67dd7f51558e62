package lockstep;

import java.util.*;

/** Runs commands in a harness, and records them with their output. */
public final class Sequence {
    /** Ends a seed in which a command threw an exception. */
    static final class Failed extends RuntimeException {}

    private final Harness harness;
    private final StringBuilder text = new StringBuilder();
    private int inputs;

    /** Starts a sequence and adds it to `all`. */
    public Sequence(Harness harness, List<Sequence> all) {
        this.harness = harness;
        all.add(this);
    }

    public int inputs() {
        return inputs;
    }

    /** Runs one step: a command, or several that are separated by "; ". */
    public void input(String commands) {
        inputs++;
        run("input", commands);
    }

    /** Runs commands that only configure the component or print its state. They do not count as a step. */
    public void other(String commands) {
        run("other", commands);
    }

    private void run(String kind, String commands) {
        text.append(kind).append('\t').append(commands);
        try {
            for (String command : commands.split("; ")) {
                for (String line : harness.run(new Command(command))) {
                    text.append('\t').append(line);
                }
            }
        } catch (Exception error) {
            List<StackTraceElement> place = Arrays.stream(error.getStackTrace()).limit(4).toList();
            text.append('\t').append(("threw " + error + " at " + place).replaceAll("\\s", " "));
            throw new Failed();
        } finally {
            text.append('\n');
        }
    }

    String finish() throws Exception {
        harness.close();
        return text + "end";
    }
}
