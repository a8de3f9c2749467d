package io.panal.client.deploy;

import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.core.access.Operation;
import java.io.IOException;

/// Compares the content of a stored secret.
public final class SecretContents {
    private SecretContents() {}

    /// The API never returns a secret's content, but it refuses an update that would change it. The outdated
    /// version number makes sure that nothing is updated.
    ///
    /// @param data in Base64
    public static boolean isEqual(EngineClient engine, JsonObject secret, String data) throws IOException {
        RequestPath query = RequestPath.of(Operation.SECRET_UPDATE, secret.text("ID"))
                .with("version", Math.max(0, secret.number("Version.Index") - 1));
        JsonObject body = secret.tree("Spec").copy().put("Data", data);
        try {
            engine.post(query, body.map());
            return true;
        } catch (RefusedException refused) {
            if (refused.kind() == RefusedException.Kind.CONTENT_CHANGED) {
                return false;
            }
            if (refused.kind() == RefusedException.Kind.OUT_OF_SEQUENCE) {
                return true;
            }
            throw refused;
        }
    }
}
