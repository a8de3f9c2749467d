package io.panal.client.view;

import io.panal.client.json.JsonObject;
import java.util.List;

/// A stack's releases, and the one to which a rollback would return.
public final class ReleasesView extends JsonObject {
    public ReleasesView(JsonObject json) {
        super(json.map());
    }

    public List<ReleaseView> releases() {
        return wrapAll(trees("Releases"), ReleaseView::new);
    }

    public long rollbackTarget() {
        return number("RollbackTarget");
    }

    public boolean isAtRollbackTarget() {
        return isTrue("AtRollbackTarget");
    }
}
