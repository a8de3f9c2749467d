package io.panal.node.host;

import java.util.Iterator;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Generates random container names from an adjective and a noun about bees, such as `busy_hive`.
public final class ContainerNames {
    private static final List<String> ADJECTIVES = List.of(
            "amber", "brave", "bright", "busy", "calm", "clever", "eager", "fair", "gentle", "golden", "happy", "keen",
            "kind", "lively", "merry", "nimble", "patient", "quick", "quiet", "ready", "steady", "sunny", "swift",
            "tidy", "warm", "wise");
    private static final List<String> NOUNS = List.of(
            "acacia",
            "apiary",
            "aster",
            "bee",
            "bloom",
            "borage",
            "clover",
            "comb",
            "drone",
            "fennel",
            "heather",
            "hive",
            "honey",
            "lavender",
            "linden",
            "meadow",
            "mint",
            "nectar",
            "orchard",
            "petal",
            "pollen",
            "queen",
            "rosemary",
            "sage",
            "thyme",
            "wax");

    private ContainerNames() {}

    /// Returns an endless sequence of names to try. Every name after the first ends with a number, because there
    /// are few word pairs.
    public static Iterator<String> candidates(RandomGenerator random) {
        return Stream.iterate(randomName(random), _ -> randomName(random) + random.nextInt(10_000))
                .iterator();
    }

    private static String randomName(RandomGenerator random) {
        return ADJECTIVES.get(random.nextInt(ADJECTIVES.size())) + "_" + NOUNS.get(random.nextInt(NOUNS.size()));
    }
}
