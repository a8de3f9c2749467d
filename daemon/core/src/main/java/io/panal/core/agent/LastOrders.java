package io.panal.core.agent;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Delta-encodes a node's desired state at the leader, and decodes the state at the node. Only a session's first
/// message is complete. Not thread-safe.
///
/// A message lists the content of each secret and config once, and tasks refer to the content by index. Otherwise
/// fifty tasks with a config of 1 MB would exceed the message size limit.
public final class LastOrders {
    /// The node's desired state as last sent or received, which is the base for the next delta.
    private Optional<Assignments> last = Optional.empty();

    /// Encodes a node's desired state as a message from the leader: in full the first time, and afterwards as a
    /// delta.
    public Downward encode(String session, Assignments next) {
        Optional<Assignments> previous = last;
        last = Optional.of(next);
        Map<String, String> numbers = new LinkedHashMap<>();
        UnaryOperator<String> numbered =
                content -> numbers.computeIfAbsent(content, _ -> Integer.toString(numbers.size()));
        var specs = new SharedSpecs();
        Map<String, String> references = new LinkedHashMap<>();
        UnaryOperator<Assignment> compact =
                task -> specs.strip(task, references).withFiles(numbered);
        if (previous.isPresent()) {
            OrderChanges changes = OrderChanges.between(previous.get(), next).mapTasks(compact);
            return new Downward.Changes(session, changes, List.copyOf(numbers.keySet()), references);
        }
        Assignments whole = next.mapTasks(compact);
        return new Downward.Orders(session, whole, List.copyOf(numbers.keySet()), references);
    }

    /// Decodes the node's complete desired state from the leader's message, and keeps the result as the base for
    /// later deltas.
    public Assignments decode(Downward.Orders orders) {
        Assignments whole =
                orders.assignments().mapTasks(taskExpander(new SharedSpecs(), orders.sharedSpecs(), orders.files()));
        last = Optional.of(whole);
        return whole;
    }

    /// Applies a delta from the leader, and returns the node's complete new desired state.
    ///
    /// @throws IllegalStateException if the delta is not based on this node's current generation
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

    /// Returns the function that decodes a task from the leader's deduplicated message, by replacing references
    /// with the shared spec and file contents.
    private static UnaryOperator<Assignment> taskExpander(
            SharedSpecs specs, Map<String, String> references, List<String> files) {
        return task -> specs.restore(task, references).withFiles(number -> files.get(Integer.parseInt(number)));
    }

    /// Replaces secret and config contents with equal strings that earlier tasks already hold. Otherwise each
    /// separately received task would keep a copy in memory.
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
