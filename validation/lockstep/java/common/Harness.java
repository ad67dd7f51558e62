package lockstep;

import java.util.*;

/** Kafka's classes behind the commands of one component of the case files. It prints what that component prints. */
public abstract class Harness {
    public final Clock clock = new Clock();
    /** The values of the `set` and `switch` commands so far. */
    protected final Map<String, String> settings = new HashMap<>();
    private final List<String> lines = new ArrayList<>();
    private long commandStart;
    private String printedState = "";

    protected abstract void handle(Command command) throws Exception;

    /** Releases files and threads. */
    protected void close() throws Exception {}

    final List<String> run(Command command) throws Exception {
        lines.clear();
        commandStart = clock.now;
        switch (command.verb()) {
            case "set", "switch" -> settings.put(command.word(0), command.word(1));
            default -> handle(command);
        }
        return lines;
    }

    protected final void print(String line) {
        lines.add(line);
    }

    /** Prints a line after the time since the command began. */
    protected final void printTimed(String line) {
        print(clock.now == commandStart ? line : "+" + Text.span(clock.now - commandStart) + " " + line);
    }

    /** Prints the state if it has changed. */
    protected final void printState(String state) {
        if (!state.equals(printedState)) {
            printTimed(state);
        }
        printedState = state;
    }

    protected final void forgetState() {
        printedState = "";
    }
}
