package io.panal.core.agent;

import io.panal.core.codec.Release;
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

    private final boolean sharesSpecs;

    /// For a node, and for the leader's session with a node of this release.
    public LastOrders() {
        this(Release.CURRENT);
    }

    /// @param nodeRelease the release of the node; one before 0.3.1 needs the spec with each task
    public LastOrders(String nodeRelease) {
        sharesSpecs = !Release.isOlder(nodeRelease, "0.3.1");
    }

    /// At the leader: the message that gives the node these orders.
    public Downward encode(String session, Assignments next) {
        Optional<Assignments> previous = last;
        last = Optional.of(next);
        Map<String, String> numbers = new LinkedHashMap<>();
        UnaryOperator<String> numbered =
                content -> numbers.computeIfAbsent(content, _ -> Integer.toString(numbers.size()));
        var specs = new SharedSpecs();
        Map<String, String> references = new LinkedHashMap<>();
        UnaryOperator<Assignment> compact =
                task -> (sharesSpecs ? specs.strip(task, references) : task).withFiles(numbered);
        if (previous.isPresent()) {
            OrderChanges changes = OrderChanges.between(previous.get(), next).mapTasks(compact);
            return new Downward.Changes(session, changes, List.copyOf(numbers.keySet()), references);
        }
        Assignments whole = next.mapTasks(compact);
        return new Downward.Orders(session, whole, List.copyOf(numbers.keySet()), references);
    }

    /// At the node: the orders in a message.
    public Assignments decode(Downward.Orders orders) {
        Assignments whole =
                orders.assignments().mapTasks(taskExpander(new SharedSpecs(), orders.sharedSpecs(), orders.files()));
        last = Optional.of(whole);
        return whole;
    }

    /// At the node: the orders after a message with changes.
    ///
    /// @throws IllegalStateException if the changes do not follow the orders that this node has
    public Assignments decode(Downward.Changes message) {
        List<String> files = internFiles(message.files());
        var specs = new SharedSpecs();
        if (!message.changes().tasks().put().isEmpty()) {
            last.ifPresent(known -> known.tasks().forEach(specs::remember));
        }
        OrderChanges changes = message.changes().mapTasks(taskExpander(specs, message.sharedSpecs(), files));
        Assignments previous = last.filter(known -> known.generation() == changes.since())
                .orElseThrow(() -> new IllegalStateException(
                        "changes of orders that this node does not have: generation " + changes.since()));
        Assignments next = changes.applyTo(previous);
        last = Optional.of(next);
        return next;
    }

    private static UnaryOperator<Assignment> taskExpander(
            SharedSpecs specs, Map<String, String> references, List<String> files) {
        return task -> specs.restore(task, references).withFiles(number -> files.get(Integer.parseInt(number)));
    }

    /// Prefers the copies that earlier tasks have, or tasks that arrive one by one would each keep their own.
    private List<String> internFiles(List<String> files) {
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
