package io.panal.node.engine.build;

import io.panal.api.codec.Codec;
import io.panal.builder.dockerfile.Build;
import io.panal.builder.dockerfile.BuildException;
import io.panal.builder.dockerfile.BuildInputs;
import io.panal.containers.store.ImageStore;
import io.panal.containers.store.StoredImage;
import io.panal.http.Call;
import io.panal.http.HttpRefusal;
import io.panal.node.engine.formats.JsonBodies;
import io.panal.node.engine.formats.ProgressLines;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/// What `panal stack deploy` adds to a classic build, which Docker offers only through BuildKit.
///
/// @param contexts the images that stand in for names in the Dockerfile, from each `imagecontext=NAME=IMAGE`
/// @param secrets the values of the build's secrets, from the header `X-Build-Secrets`
/// @param volumes the paths at which the service mounts named volumes, from each `volume`
/// @param isPartial whether the context has only the files that the Dockerfile's text names
record StackBuildOptions(
        Map<String, Build.Context> contexts, Map<String, byte[]> secrets, List<String> volumes, boolean isPartial)
        implements Build.SecretProvider {
    /// Limits the directories that a build compares with the previous image.
    private static final int VOLUMES_MAX = 16;

    static StackBuildOptions of(Call call) throws HttpRefusal {
        Map<String, Build.Context> contexts = new TreeMap<>();
        for (String pair : call.query().all("imagecontext")) {
            String[] parts = pair.split("=", 2);
            if (parts.length < 2) {
                throw new HttpRefusal(400, "imagecontext must be NAME=IMAGE");
            }
            contexts.put(parts[0], new Build.Context.Image(parts[1]));
        }
        return new StackBuildOptions(
                contexts,
                readSecrets(call.exchange().header("X-Build-Secrets").orElse("e30")),
                call.query().all("volume").stream().limit(VOLUMES_MAX).toList(),
                call.query().isSet("partial"));
    }

    private static Map<String, byte[]> readSecrets(String header) throws HttpRefusal {
        Map<String, byte[]> secrets = new TreeMap<>();
        try {
            for (Map.Entry<String, JsonNode> secret :
                    Codec.JSON.parse(Base64.getUrlDecoder().decode(header)).properties()) {
                secrets.put(
                        secret.getKey(),
                        Base64.getDecoder().decode(secret.getValue().asString("")));
            }
        } catch (IllegalArgumentException | Codec.Malformed _) {
            // The parser's message could quote a secret.
            throw new HttpRefusal(400, "X-Build-Secrets must be a JSON object of Base64 values, in Base64");
        }
        return secrets;
    }

    /// Returns a resolver that asks the client for the whole context when a base image has triggers.
    Build.BaseImageResolver guard(Build.BaseImageResolver bases, ImageStore store, ProgressLines lines) {
        return (name, platform) -> {
            StoredImage image = bases.image(name, platform);
            if (isPartial && BuildInputs.hasTriggers(image, store)) {
                lines.sendAux(JsonBodies.object().put("NeedsWholeContext", true));
                throw new BuildException("%s has ONBUILD instructions, which need the whole context".formatted(name));
            }
            return image;
        };
    }

    @Override
    public Optional<byte[]> secret(String id) {
        return Optional.ofNullable(secrets.get(id));
    }

    @Override
    public Optional<Path> agent(String id) {
        return Optional.empty();
    }
}
