package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// A release in a stack's history.
public final class ReleaseView extends JsonObject {
    public ReleaseView(JsonObject json) {
        super(json.map());
    }

    public static ReleaseView none() {
        return new ReleaseView(empty());
    }

    public boolean isAbandoned() {
        return isTrue("Abandoned");
    }

    public String author() {
        return text("By");
    }

    public String cause() {
        return text("Cause");
    }

    public List<String> changed() {
        return texts("Changed");
    }

    public String createdAt() {
        return text("CreatedAt");
    }

    public Map<String, String> images() {
        return strings("Images");
    }

    public long releaseNumber() {
        return number("Number");
    }

    public boolean isOpen() {
        return isTrue("Open");
    }

    public long returnsTo() {
        return number("ReturnsTo");
    }

    public String service() {
        return text("Service");
    }

    public boolean hasSource() {
        return has("Source");
    }

    public Source source() {
        return new Source(tree("Source"));
    }

    public boolean hasSymptom() {
        return has("Symptom");
    }

    public String verdict() {
        return text("Verdict");
    }

    public Instant creationTime() {
        return time("CreatedAt");
    }

    /// The commit from which a release was deployed.
    public static final class Source extends JsonObject {
        public Source(JsonObject json) {
            super(json.map());
        }

        public String commit() {
            return text("Commit");
        }

        public String message() {
            return text("Message");
        }

        public String subject() {
            return text("Subject");
        }

        public boolean isDirty() {
            return isTrue("Dirty");
        }
    }
}
