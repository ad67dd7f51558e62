package lockstep;

import java.util.*;

/** The random choices of one seed. */
public final class Dice {
    private final SplittableRandom random;

    Dice(long seed) {
        random = new SplittableRandom(seed);
    }

    /** Both bounds are included. */
    public int between(int lowest, int highest) {
        return random.nextInt(lowest, highest + 1);
    }

    public boolean percent(int chance) {
        return random.nextInt(100) < chance;
    }

    public <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    public int pick(int... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** `count` of the choices, in a random order. */
    public <T> List<T> sample(List<T> choices, int count) {
        List<T> left = new ArrayList<>(choices);
        List<T> chosen = new ArrayList<>();
        while (chosen.size() < count) {
            chosen.add(left.remove(random.nextInt(left.size())));
        }
        return chosen;
    }

    /** Usually the epoch itself, and sometimes the one before or after it. */
    public long nearly(long epoch) {
        return percent(4) ? Math.max(0, epoch + pick(-1, 1)) : epoch;
    }
}
