package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// The progress of a service's last rebalance.
public final class RebalanceView extends JsonObject {
    public RebalanceView(JsonObject json) {
        super(json.map());
    }

    public String service() {
        return text("Service");
    }

    public String startedAt() {
        return text("StartedAt");
    }

    public List<Move> moves() {
        return wrapAll(trees("Moves"), Move::new);
    }

    public boolean isUnderWay() {
        return isTrue("UnderWay");
    }

    public static List<RebalanceView> listOf(List<JsonObject> objects) {
        return wrapAll(objects, RebalanceView::new);
    }

    public String message() {
        return text("Message");
    }

    /// What a rebalance would do.
    public static final class Plan extends JsonObject {
        public Plan(JsonObject json) {
            super(json.map());
        }

        public List<Staying> staying() {
            return wrapAll(trees("Staying"), Staying::new);
        }

        public List<Move> moves() {
            return wrapAll(trees("Moves"), Move::new);
        }

        public boolean isPartial() {
            return isTrue("Partial");
        }
    }

    /// The move of one task to another node.
    public static final class Move extends JsonObject {
        public Move(JsonObject json) {
            super(json.map());
        }

        public String task() {
            return text("Task");
        }

        public String from() {
            return text("From");
        }

        public String to() {
            return text("To");
        }

        public String error() {
            return text("Err");
        }

        public String state() {
            return text("State");
        }

        public boolean hasWaitsFor() {
            return has("WaitsFor");
        }

        public String waitsFor() {
            return text("WaitsFor");
        }
    }

    /// A service whose tasks stay, and why.
    public static final class Staying extends JsonObject {
        public Staying(JsonObject json) {
            super(json.map());
        }

        public String service() {
            return text("Service");
        }

        public String reason() {
            return text("Reason");
        }
    }
}
