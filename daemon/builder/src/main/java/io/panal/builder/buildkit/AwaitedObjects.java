package io.panal.builder.buildkit;

import io.grpc.Status;
import io.panal.kernel.time.Deadline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/// A registry of objects by ID, whose lookups wait for an object that is not registered yet.
///
/// A client opens connections and sends calls concurrently, so a call may arrive before the session or build
/// exists. See [#require].
final class AwaitedObjects<T> {
    /// Limits how long a lookup waits for a build or session to be registered.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// The maximum number of finished builds that stay registered, so that a slow client's lookup still succeeds.
    private static final int RETIRED_MAX = 16;

    /// The name of the registered objects in error messages: `build` or `session`.
    private final String kindName;
    private final Map<String, T> objectsById = new HashMap<>();
    /// The IDs of finished builds, oldest first. These builds stay registered so that a slow client's lookup still
    /// succeeds.
    private final ArrayDeque<String> retired = new ArrayDeque<>();

    /// Creates an empty registry.
    ///
    /// @param kindName the name of the kind of object, for error messages
    AwaitedObjects(String kindName) {
        this.kindName = kindName;
    }

    /// Registers an object and wakes the waiting lookups. A duplicate ID fails with the gRPC status
    /// `ALREADY_EXISTS`.
    synchronized void add(String id, T object) {
        if (objectsById.putIfAbsent(id, object) != null) {
            throw Status.ALREADY_EXISTS
                    .withDescription("%s %s already exists".formatted(kindName, id))
                    .asRuntimeException();
        }
        notifyAll();
    }

    synchronized void remove(String id) {
        objectsById.remove(id);
    }

    /// Removes an object with a delay, so that a slow client can still look the object up. Unlike with [#remove],
    /// the object stays until this method has been called for 16 more objects.
    synchronized void retire(String id) {
        retired.add(id);
        if (retired.size() > RETIRED_MAX) {
            objectsById.remove(retired.remove());
        }
    }

    /// Returns the object with this ID, waiting up to ten seconds for the registration. Fails with the gRPC status
    /// `NOT_FOUND` on timeout.
    synchronized T require(String id) throws InterruptedException {
        Deadline deadline = Deadline.after(TIMEOUT);
        T object = objectsById.get(id);
        while (object == null) {
            if (deadline.isOver()) {
                throw Status.NOT_FOUND
                        .withDescription("no such %s: %s".formatted(kindName, id))
                        .asRuntimeException();
            }
            wait(Math.max(1, deadline.remaining().toMillis()));
            object = objectsById.get(id);
        }
        return object;
    }
}
