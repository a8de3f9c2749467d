package io.panal.client.view;

import io.panal.client.json.JsonObject;

/// A process that `exec` has started in a container.
public final class ExecutionView extends JsonObject {
    public ExecutionView(JsonObject json) {
        super(json.map());
    }

    public boolean isRunning() {
        return isTrue("Running");
    }

    public boolean hasExitCode() {
        return has("ExitCode");
    }

    public long exitCode() {
        return number("ExitCode");
    }
}
