package lockstep;

import java.io.*;
import java.util.*;
import org.apache.kafka.controller.*;
import org.apache.kafka.raft.*;

/**
 * Answers one request per line of standard input. All fields are separated by tabs.
 *
 * <p>A request is `generate COMPONENT SEED` or `replay COMPONENT INPUT...`. The response has a line `input COMMAND
 * OUTPUT...` or `other COMMAND OUTPUT...` for each step, `end` after each sequence, and `done` at the end.
 */
public final class Oracle {
    public static void main(String[] arguments) {
        try {
            BufferedReader requests = new BufferedReader(new InputStreamReader(System.in));
            for (String line = requests.readLine(); line != null; line = requests.readLine()) {
                answer(List.of(line.split("\t")));
            }
            System.exit(0);
        } catch (Throwable error) {
            error.printStackTrace();
            System.exit(1);
        }
    }

    private static void answer(List<String> request) throws Exception {
        List<Sequence> sequences = new ArrayList<>();
        try {
            if (request.get(0).equals("generate")) {
                generate(request.get(1), new Dice(Long.parseLong(request.get(2))), sequences);
            } else {
                Sequence sequence = new Sequence(harness(request.get(1)), sequences);
                request.subList(2, request.size()).forEach(sequence::input);
            }
        } catch (Sequence.Failed failed) {
            // The exception is the last step's output, so it shows as a difference.
        }
        for (Sequence sequence : sequences) {
            System.out.println(sequence.finish());
        }
        Scratch.clear();
        System.out.println("done");
    }

    private static void generate(String component, Dice dice, List<Sequence> sequences) {
        switch (component) {
            case "quorum-node" -> new QuorumInputs(dice, sequences).generate();
            case "controller" -> new ControllerInputs(dice, sequences).generate();
            case "partition-leader" -> new LeaderInputs(dice, sequences).generate();
            default -> throw new IllegalArgumentException(component);
        }
    }

    private static Harness harness(String component) {
        return switch (component) {
            case "quorum-node" -> new QuorumHarness();
            case "controller" -> new ControllerHarness();
            case "partition-leader" -> new LeaderHarness();
            default -> throw new IllegalArgumentException(component);
        };
    }
}
