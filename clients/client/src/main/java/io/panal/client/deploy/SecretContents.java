package io.panal.client.deploy;

import io.panal.api.request.Operation;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.JsonObject;
import io.panal.client.view.SecretView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Compares data with the content of a stored secret, which the API never reveals.
public final class SecretContents {
    /// The amount of secrets' data at which a request takes no further secret.
    private static final int BATCH_BYTES = 1 << 20;

    private SecretContents() {}

    /// A stored secret, and the content with which it is compared.
    ///
    /// @param data the expected content, in Base64
    record Comparison(SecretView secret, String data) {}

    /// Compares many secrets in few requests, by a dry run of the updates with which [#isEqual] probes.
    ///
    /// @return whether the content is equal, by the secret's ID; lacks the secrets for which the daemon does not
    ///     tell, which are all of them for Docker
    static Map<String, Boolean> compareAll(EngineClient engine, List<Comparison> comparisons) throws IOException {
        Map<String, Boolean> results = new HashMap<>();
        List<Comparison> batch = new ArrayList<>();
        long bytes = 0;
        for (Comparison comparison : comparisons) {
            batch.add(comparison);
            bytes += comparison.data().length();
            if (bytes >= BATCH_BYTES) {
                results.putAll(compareBatch(engine, batch));
                batch.clear();
                bytes = 0;
            }
        }
        results.putAll(compareBatch(engine, batch));
        return results;
    }

    private static Map<String, Boolean> compareBatch(EngineClient engine, List<Comparison> batch) throws IOException {
        if (batch.size() < 2 || !engine.isPanal()) {
            return Map.of();
        }
        Map<String, Boolean> results = new HashMap<>();
        List<DryRunChecks.Step> steps = new ArrayList<>();
        for (Comparison comparison : batch) {
            SecretView secret = comparison.secret();
            results.put(secret.id(), true);
            steps.add(new DryRunChecks.Step(
                    secret.id(),
                    RequestPath.of(Operation.SECRET_UPDATE, secret.id()),
                    secret.spec().copy().put("Data", comparison.data())));
        }
        try {
            DryRunChecks.findRefusals(engine, steps).forEach((id, message) -> {
                if (RefusedException.Kind.of(message) == RefusedException.Kind.CONTENT_CHANGED) {
                    results.put(id, false);
                } else {
                    results.remove(id);
                }
            });
        } catch (RefusedException _) {
            // The manager lacks the dry run, or is too busy for it.
            return Map.of();
        }
        return results;
    }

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
