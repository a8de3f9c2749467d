package io.panal.core.decision;

import io.panal.core.decision.DecisionSummary.Category;
import io.panal.core.decision.DecisionSummary.Subject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/// The bounded history of the leader's latest decisions, as an immutable part of the replicated state.
///
/// No other state may depend on the history: a manager lacks the decisions that were made while the manager ran a
/// release before 0.3.1.
public final class DecisionHistory {
    /// Limits the number of history entries in each category of decisions.
    public static final int CATEGORY_ENTRIES_MAX = 1_000;

    /// The fair share of entries per stack, node or address. In a full category, an owner above this share has
    /// entries evicted before any other owner.
    private static final int OWNER_SHARE = 100;

    public static final DecisionHistory EMPTY = new DecisionHistory(TreePMap.empty(), 0);

    /// The entries of each category, by owner (a stack, node or address), oldest first.
    private final TreePMap<Category, TreePMap<String, List<SequencedEntry>>> categories;

    private final long nextSequenceNumber;

    /// A history entry with a sequence number for ordering, because the clocks of two leaders may differ.
    private record SequencedEntry(long number, DecisionEntry entry) {}

    private DecisionHistory(TreePMap<Category, TreePMap<String, List<SequencedEntry>>> categories, long additions) {
        this.categories = categories;
        this.nextSequenceNumber = additions;
    }

    /// Returns all entries, ordered by each entry's last decision, oldest first.
    public List<DecisionEntry> entries() {
        return categories.keySet().stream()
                .flatMap(this::stream)
                .sorted(Comparator.comparingLong(SequencedEntry::number))
                .map(SequencedEntry::entry)
                .toList();
    }

    /// Counts the history entries of a category that satisfy a condition.
    public long count(Category category, Predicate<DecisionEntry> condition) {
        return stream(category).map(SequencedEntry::entry).filter(condition).count();
    }

    /// Finds the latest entry with this summary.
    public Optional<DecisionEntry> findLatest(DecisionSummary summary) {
        return findLatest(summary.category(), summary.subject(), summary::equals)
                .map(SequencedEntry::entry);
    }

    /// Finds the latest entry of a category about a subject.
    public Optional<DecisionEntry> findLatest(Category category, Subject subject) {
        return findLatest(category, subject, _ -> true).map(SequencedEntry::entry);
    }

    /// Returns true if a category has an entry about a subject that is newer than each entry with this summary.
    public boolean hasLater(Category category, Subject subject, DecisionSummary summary) {
        long number = findLatest(summary.category(), summary.subject(), summary::equals)
                .map(SequencedEntry::number)
                .orElse(-1L);
        return findLatest(category, subject, _ -> true)
                .filter(later -> later.number() > number)
                .isPresent();
    }

    private Optional<SequencedEntry> findLatest(
            Category category, Subject subject, Predicate<DecisionSummary> condition) {
        return ownersIn(category).getOrDefault(ownerOf(category, subject), List.of()).reversed().stream()
                .filter(stored -> stored.entry().summary().subject().equals(subject))
                .filter(stored -> condition.test(stored.entry().summary()))
                .findFirst();
    }

    /// Returns a history with entries added. An entry replaces the earlier version of the same series, or may
    /// evict an old entry from a full category.
    public DecisionHistory withEntries(List<DecisionEntry> entries) {
        DecisionHistory next = this;
        for (DecisionEntry entry : entries) {
            next = next.withEntry(entry);
        }
        return next;
    }

    private DecisionHistory withEntry(DecisionEntry entry) {
        Category category = entry.summary().category();
        String owner = ownerOf(category, entry.summary().subject());
        List<SequencedEntry> entries = new ArrayList<>(ownersIn(category).getOrDefault(owner, List.of()));
        boolean continuesSeries = entries.removeIf(stored -> stored.entry().isSameSeries(entry));
        entries.add(new SequencedEntry(nextSequenceNumber, entry));
        var owners = ownersIn(category).plus(owner, entries);
        return new DecisionHistory(
                categories.plus(category, continuesSeries ? owners : trim(owners)), nextSequenceNumber + 1);
    }

    /// Evicts an entry if a category exceeds the limit: the oldest entry of the owner furthest above the fair
    /// share, or else the oldest overall.
    private static TreePMap<String, List<SequencedEntry>> trim(TreePMap<String, List<SequencedEntry>> owners) {
        if (owners.values().stream().mapToInt(List::size).sum() <= CATEGORY_ENTRIES_MAX) {
            return owners;
        }
        Comparator<List<SequencedEntry>> byExcess =
                Comparator.comparingInt(entries -> Math.max(0, entries.size() - OWNER_SHARE));
        var loser = Collections.min(
                owners.entrySet(),
                Map.Entry.comparingByValue(byExcess.reversed()
                        .thenComparingLong(entries -> entries.getFirst().number())));
        List<SequencedEntry> rest =
                List.copyOf(loser.getValue().subList(1, loser.getValue().size()));
        return rest.isEmpty() ? owners.minus(loser.getKey()) : owners.plus(loser.getKey(), rest);
    }

    private Stream<SequencedEntry> stream(Category category) {
        return ownersIn(category).values().stream().flatMap(List::stream);
    }

    private TreePMap<String, List<SequencedEntry>> ownersIn(Category category) {
        return categories.getOrDefault(category, TreePMap.empty());
    }

    private static String ownerOf(Category category, Subject subject) {
        return category == Category.NODE ? subject.name() : subject.stack();
    }
}
