package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// The state and the history of a service that scales by its load.
public final class ScalingView extends JsonObject {
    public ScalingView(JsonObject json) {
        super(json.map());
    }

    public boolean isStopped() {
        return isTrue("Stopped");
    }

    public long min() {
        return number("Min");
    }

    public long max() {
        return number("Max");
    }

    public long count() {
        return number("Count");
    }

    public String load() {
        return text("Load");
    }

    public String hold() {
        return text("History.Hold");
    }

    public List<JsonObject> points() {
        return trees("History.Points");
    }

    public String measure() {
        return text("Measure");
    }

    public List<Step> steps() {
        return wrapAll(trees("Steps"), Step::new);
    }

    public String measuredAt() {
        return text("At");
    }

    /// A change of the number of replicas.
    public static final class Step extends JsonObject {
        public Step(JsonObject json) {
            super(json.map());
        }

        public String reason() {
            return text("Reason");
        }

        public String changedAt() {
            return text("At");
        }

        public long count() {
            return number("Count");
        }
    }
}
