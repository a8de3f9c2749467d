package io.panal.network.names;

import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.stream.Stream;

/// The domains that one task appends to a name that it has not found. Thread-safe.
public final class SearchDomains {
    private static final Duration SEARCH_PERIOD = Duration.ofSeconds(2);
    /// Of domains and of remembered names, because a deployer chooses both.
    private static final int ENTRIES_MAX = 16;
    private static final int NAME_CHARACTERS_MAX = 253;

    private final List<String> suffixes;
    private final SequencedMap<String, Deadline> deniedNames = new LinkedHashMap<>();

    SearchDomains(List<String> domains) {
        suffixes = domains.stream()
                .limit(ENTRIES_MAX)
                .map(domain -> "." + domain.toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""))
                .distinct()
                .toList();
    }

    /// The name without one domain at its end, or without two: clients also append one to a name that has one.
    Stream<String> stripDomains(String name) {
        return stripOneDomain(name).flatMap(shorter -> Stream.concat(Stream.of(shorter), stripOneDomain(shorter)));
    }

    private Stream<String> stripOneDomain(String name) {
        return suffixes.stream()
                .filter(name::endsWith)
                .map(suffix -> name.substring(0, name.length() - suffix.length()));
    }

    /// Notes that a search may begin. The name may get an address before it ends.
    synchronized void recordDenial(String name) {
        if (name.length() <= NAME_CHARACTERS_MAX) {
            deniedNames.putLast(name, Deadline.after(SEARCH_PERIOD));
        }
        if (deniedNames.size() > ENTRIES_MAX) {
            deniedNames.pollFirstEntry();
        }
    }

    synchronized boolean wasJustDenied(String name) {
        Deadline end = deniedNames.get(name);
        return end != null && !end.isOver();
    }
}
