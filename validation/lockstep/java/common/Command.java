package lockstep;

import java.util.*;

/** One command of a case file. Durations are in `ms`, and `none` and `unknown` are read as Kafka's -1. */
public record Command(List<String> words) {
    public Command(String text) {
        this(List.of(text.split(" ")));
    }

    public String verb() {
        return words.get(0);
    }

    /** A positional argument, from 0. */
    public String word(int index) {
        return words.get(index + 1);
    }

    /** The first argument, as a number. */
    public int first() {
        return parseNumber(word(0));
    }

    /** Whether there is a flag or a named argument with this name. */
    public boolean has(String name) {
        return words.contains(name) || !values(name).isEmpty();
    }

    public List<String> values(String key) {
        String prefix = key + "=";
        List<String> values = new ArrayList<>();
        for (String word : words) {
            if (word.startsWith(prefix)) {
                values.add(word.substring(prefix.length()));
            }
        }
        return values;
    }

    public String text(String key, String otherwise) {
        List<String> values = values(key);
        return values.isEmpty() ? otherwise : values.get(0);
    }

    /** A named number, or -1 if it is absent. */
    public int number(String key) {
        return parseNumber(text(key, "none"));
    }

    public List<Integer> list(String key) {
        return parseList(text(key, "-"));
    }

    /** The epoch of each record in runs such as `1x3,2x1`. */
    public List<Integer> epochs(String key) {
        List<Integer> numbers = parseList(text(key, "-").replace('x', ','));
        List<Integer> epochs = new ArrayList<>();
        for (int i = 0; i < numbers.size(); i += 2) {
            epochs.addAll(Collections.nCopies(numbers.get(i + 1), numbers.get(i)));
        }
        return epochs;
    }

    public static List<Integer> parseList(String text) {
        return text.equals("-") ? List.of() : Arrays.stream(text.split(",")).map(Command::parseNumber).toList();
    }

    private static int parseNumber(String text) {
        return text.equals("none") || text.equals("unknown") ? -1 : Integer.parseInt(text.replace("ms", ""));
    }
}
