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
/// release before 0.4.0.
public final class DecisionHistory {
    /// Limits the number of history entries in each category of decisions.
    public static final int CATEGORY_ENTRIES_MAX = 1_000;

    /// The soft quota of entries in the leader's decision history for each stack, node or moving address. When a
    /// category of the history is full, entries over this quota are evicted first.
    private static final int OWNER_SHARE = 100;

    /// The history of a swarm whose leader has recorded no decision yet.
    public static final DecisionHistory EMPTY = new DecisionHistory(TreePMap.empty(), 0);

    /// The leader's recorded decisions, by category and then by the affected stack, node or address, oldest first.
    private final TreePMap<Category, TreePMap<String, List<SequencedEntry>>> categories;

    /// The number for the next history entry, which orders entries independently of clocks.
    private final long nextSequenceNumber;

    /// A history entry with a sequence number for ordering, because the clocks of two leaders may differ.
    private record SequencedEntry(long number, DecisionEntry entry) {}

    private DecisionHistory(TreePMap<Category, TreePMap<String, List<SequencedEntry>>> categories, long additions) {
        this.categories = categories;
        this.nextSequenceNumber = additions;
    }

    /// Returns the whole history of the leader's decisions, with the least recently updated entry first.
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

    /// Finds the latest recorded decision of the leader with an equal summary.
    public Optional<DecisionEntry> findLatest(DecisionSummary summary) {
        return findLatest(summary.category(), summary.subject(), summary::equals)
                .map(SequencedEntry::entry);
    }

    /// Finds the leader's latest recorded decision of a category about an object, such as a node or volume.
    public Optional<DecisionEntry> findLatest(Category category, Subject subject) {
        return findLatest(category, subject, _ -> true).map(SequencedEntry::entry);
    }

    /// Returns whether the history has a decision of `category` about `subject` that is newer than the last
    /// decision equal to `summary`. If `summary` is not in the history, a decision of any age counts.
    public boolean hasLater(Category category, Subject subject, DecisionSummary summary) {
        long number = findLatest(summary.category(), summary.subject(), summary::equals)
                .map(SequencedEntry::number)
                .orElse(-1L);
        return findLatest(category, subject, _ -> true)
                .filter(later -> later.number() > number)
                .isPresent();
    }

    /// Finds the latest recorded decision about an object that has the category and satisfies the condition.
    private Optional<SequencedEntry> findLatest(
            Category category, Subject subject, Predicate<DecisionSummary> condition) {
        return ownersIn(category).getOrDefault(ownerOf(category, subject), List.of()).reversed().stream()
                .filter(stored -> stored.entry().summary().subject().equals(subject))
                .filter(stored -> condition.test(stored.entry().summary()))
                .findFirst();
    }

    /// Returns a copy of the decision history with entries added. An updated entry replaces its earlier version. A
    /// new entry may evict an old entry if the category is full.
    public DecisionHistory withEntries(List<DecisionEntry> entries) {
        DecisionHistory next = this;
        for (DecisionEntry entry : entries) {
            next = next.withEntry(entry);
        }
        return next;
    }

    /// Returns a history with one decision added or updated, evicting an old entry if the category is full.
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

    /// Keeps a category of the leader's decision history within the size limit, by evicting one entry. If any
    /// stack, node or address has more than a fair share of entries, evicts the oldest entry of the worst
    /// offender. Otherwise evicts the oldest entry overall.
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

    /// Returns all history entries of a category, not in chronological order.
    private Stream<SequencedEntry> stream(Category category) {
        return ownersIn(category).values().stream().flatMap(List::stream);
    }

    /// Returns the leader's recorded decisions of one category, grouped by the affected stack, node or address.
    private TreePMap<String, List<SequencedEntry>> ownersIn(Category category) {
        return categories.getOrDefault(category, TreePMap.empty());
    }

    /// Returns the key by which the leader's decisions are grouped for the history's size limit. The key is the
    /// name of the affected node or moving address, or else the stack.
    private static String ownerOf(Category category, Subject subject) {
        return category == Category.NODE ? subject.name() : subject.stack();
    }
}
