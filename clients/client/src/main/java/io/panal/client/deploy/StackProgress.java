package io.panal.client.deploy;

import io.panal.client.progress.ProgressState;
import io.panal.client.view.ServiceView;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// The services of a stack and the progress of each, by name, from one poll.
///
/// @param crashing the services whose tasks keep failing, although they may run at this moment
record StackProgress(Map<String, ServiceView> services, Map<String, ProgressState> progress, Set<String> crashing) {
    long runningTasks() {
        return progress.values().stream().mapToLong(ProgressState::running).sum();
    }

    long desiredTasks() {
        return progress.values().stream().mapToLong(ProgressState::desired).sum();
    }

    /// Returns whether to stop waiting for the service: it has failed, or it keeps crashing beside one that has.
    boolean isGivenUp(String name) {
        boolean keepsCrashing = crashing.contains(name)
                || (progress.containsKey(name) && progress.get(name).keepsFailing());
        return hasFailed(name) || (keepsCrashing && progress.keySet().stream().anyMatch(this::hasFailed));
    }

    /// Returns whether the service has failed permanently, or waits for a dependency that has.
    private boolean hasFailed(String name) {
        Set<String> visited = new HashSet<>();
        for (String at = name; progress.containsKey(at) && visited.add(at); ) {
            ProgressState standing = progress.get(at);
            if (!standing.failure().isEmpty()) {
                return true;
            }
            at = services.getOrDefault(at, ServiceView.none()).serviceStatus().waitsFor();
        }
        return false;
    }
}
