package io.panal.core.agent;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Remembers the last orders of a session, at the leader or at the node, so that only the first orders are sent
/// completely, and afterwards only changes. Not thread-safe.
///
/// A message lists the content of each secret and config once, and its tasks have the position in that list. Otherwise
/// fifty tasks with a config of 1 MB would exceed the size of a message.
public final class LastOrders {
    private Optional<Assignments> last = Optional.empty();

    /// At the leader: the message that gives the node these orders.
    public Downward told(String session, Assignments next) {
        Optional<Assignments> previous = last;
        last = Optional.of(next);
        Map<String, String> numbers = new LinkedHashMap<>();
        UnaryOperator<String> numbered =
                content -> numbers.computeIfAbsent(content, _ -> Integer.toString(numbers.size()));
        if (previous.isPresent()) {
            OrderChanges changes = OrderChanges.between(previous.get(), next).withFiles(numbered);
            return new Downward.Changes(session, changes, List.copyOf(numbers.keySet()));
        }
        Assignments whole = next.withFiles(numbered);
        return new Downward.Orders(session, whole, List.copyOf(numbers.keySet()));
    }

    /// At the node: the orders in a message.
    public Assignments heard(Downward.Orders orders) {
        Assignments whole =
                orders.assignments().withFiles(number -> orders.files().get(Integer.parseInt(number)));
        last = Optional.of(whole);
        return whole;
    }

    /// At the node: the orders after a message with changes.
    ///
    /// @throws IllegalStateException if the changes do not follow the orders that this node has
    public Assignments heard(Downward.Changes news) {
        List<String> files = shared(news.files());
        OrderChanges changes = news.changes().withFiles(number -> files.get(Integer.parseInt(number)));
        Assignments previous = last.filter(known -> known.generation() == changes.since())
                .orElseThrow(() -> new IllegalStateException(
                        "changes of orders that this node does not have: generation " + changes.since()));
        Assignments next = changes.on(previous);
        last = Optional.of(next);
        return next;
    }

    /// Prefers the copies that earlier tasks have, or tasks that arrive one by one would each keep their own.
    private List<String> shared(List<String> files) {
        if (files.isEmpty()) {
            return files;
        }
        Map<String, String> known = new LinkedHashMap<>();
        for (Assignment task : last.map(Assignments::tasks).orElse(List.of())) {
            task.files().values().forEach(content -> known.put(content, content));
        }
        return files.stream()
                .map(content -> known.getOrDefault(content, content))
                .toList();
    }
}
