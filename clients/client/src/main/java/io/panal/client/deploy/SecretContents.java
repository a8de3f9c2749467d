package io.panal.client.deploy;

import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.view.SecretView;
import java.io.IOException;

/// Compares data with the content of a stored secret, which the API never reveals.
public final class SecretContents {
    private SecretContents() {}

    /// Returns whether a stored secret has this content.
    ///
    /// The API never returns a secret's content, but rejects an update that would change the content. An outdated
    /// version number ensures that the probe updates nothing.
    ///
    /// @param data the expected content, in Base64
    public static boolean isEqual(EngineClient engine, SecretView secret, String data) throws IOException {
        RequestPath query =
                RequestPath.of(Operation.SECRET_UPDATE, secret.id()).with("version", Math.max(0, secret.version() - 1));
        JsonObject body = secret.spec().copy().put("Data", data);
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
