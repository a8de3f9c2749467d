package io.panal.cli.stack;

import io.panal.cli.command.Session;
import io.panal.client.deploy.RegistryImage;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RegistryLogin;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.compose.stack.ImageBuild;
import io.panal.core.access.Operation;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Builds a stack's images on the manager. The other nodes then fetch the images from the manager by digest.
final class StackImages {
    private StackImages() {}

    /// Prints which images a deployment would build, without building. Returns each image name mapped to an empty
    /// digest.
    static Map<String, Optional<RegistryImage>> previewBuilds(List<ImageBuild> builds, Session session)
            throws CommandFailure {
        Map<String, Optional<RegistryImage>> images = new TreeMap<>();
        for (ImageBuild build : builds) {
            checkRights(build, session);
            session.err()
                    .println("%s: a deployment builds %s, and replaces its tasks if the image changes"
                            .formatted(build.place(), build.image()));
            images.put(build.image(), Optional.empty());
        }
        return images;
    }

    /// Fails if the daemon would refuse this user's build. A daemon before 0.4.0 cannot tell.
    private static void checkRights(ImageBuild build, Session session) throws CommandFailure {
        RequestPath path = RequestPath.of(Operation.BUILD_CHECK);
        build.parameters().forEach(parameter -> path.with(parameter.getKey(), parameter.getValue()));
        if (build.isRemote()) {
            path.with("remote", build.context());
        }
        try {
            var _ = session.engine().post(path, null);
        } catch (IOException failure) {
            if (!(failure instanceof RefusedException refused && refused.isNotFound())) {
                throw buildFailure(build, String.valueOf(failure.getMessage()));
            }
        }
    }

    /// Builds the images one after another, and returns the digest and platform by image name.
    static Map<String, Optional<RegistryImage>> buildAll(List<ImageBuild> builds, Session session, boolean quiet)
            throws CommandFailure {
        Map<String, Optional<RegistryImage>> images = new TreeMap<>();
        for (ImageBuild build : builds) {
            session.out().println("Building image " + build.image());
            session.out().flush();
            try {
                JsonObject result = build(build, nameContext(build, builds), session, quiet);
                images.put(
                        build.image(),
                        Optional.of(
                                result.has("Digest")
                                        ? readResult(result)
                                        : inspectLocalImage(session.engine(), build.image())));
            } catch (AccessDeniedException denied) {
                throw buildFailure(build, "you may not read %s: add it to .dockerignore".formatted(denied.getFile()));
            } catch (IOException failure) {
                throw buildFailure(build, String.valueOf(failure.getMessage()));
            }
        }
        return images;
    }

    /// Returns the error for a failed image build, with the position in the compose file.
    private static CommandFailure buildFailure(ImageBuild build, String reason) {
        return CommandFailure.because("%s: could not build %s, so the stack is unchanged: %s"
                .formatted(build.place(), build.image(), reason));
    }

    /// Builds one image of a stack through the daemon's `POST /build`, uploading a local context and printing the
    /// output.
    private static JsonObject build(ImageBuild build, String contextName, Session session, boolean quiet)
            throws CommandFailure, IOException {
        RequestPath query = RequestPath.of(Operation.BUILD);
        query.with("q", quiet).with("forcerm", true).with("likebuildkit", true);
        if (build.isRemote()) {
            query.with("remote", build.context()).with("dockerfile", build.dockerfile());
        } else {
            query.with("context", contextName).with("dockerfile", BuildContext.DOCKERFILE);
        }
        String target = requestTarget(query, build);
        var sender = new ContextSender(
                session.engine(),
                target.substring(target.indexOf('?')),
                RegistryLogin.headerOfAll(session.configuration()),
                quiet ? _ -> {} : session.out()::println);
        return printBuildOutput(sender.send(build, session.now()), session);
    }

    /// Names a build's context after the first service with the same files, so that the files are uploaded once.
    /// The directory's path and the image's tag may differ between releases.
    private static String nameContext(ImageBuild build, List<ImageBuild> builds) {
        return builds.stream()
                .filter(other -> BuildContext.isShared(build, other))
                .flatMap(other -> other.parameters().stream())
                .filter(parameter -> parameter.getKey().equals("service"))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(build.image());
    }

    /// Returns the request's path and query with the build parameters appended. Some parameters repeat, and a
    /// [RequestPath] holds only one value per name.
    private static String requestTarget(RequestPath query, ImageBuild build) {
        var target = new StringBuilder(query.toString());
        for (Map.Entry<String, String> parameter : build.parameters()) {
            target.append('&').append(parameter.getKey()).append('=');
            target.append(URLEncoder.encode(parameter.getValue(), StandardCharsets.UTF_8));
        }
        return target.toString();
    }

    /// Prints a build's output, and returns the daemon's description of the last image.
    private static JsonObject printBuildOutput(InputStream response, Session session) throws IOException {
        JsonObject result = JsonObject.empty();
        try (Json.Sequence lines = Json.sequence(response)) {
            for (Object line = lines.next(); line != null; line = lines.next()) {
                JsonObject message = JsonObject.of(line);
                if (message.has("error")) {
                    throw new IOException(message.text("error"));
                }
                if (message.has("aux")) {
                    result = message.tree("aux");
                }
                session.out().print(message.text("stream"));
                session.out().flush();
            }
        }
        return result;
    }

    /// Returns the digest, platform and name that the daemon has reported at the end of a build.
    private static RegistryImage readResult(JsonObject result) {
        return new RegistryImage(
                result.text("Digest"),
                List.of(platformOf(result)),
                Optional.of(result.text("Name")).filter(name -> !name.isEmpty()));
    }

    private static JsonObject platformOf(JsonObject image) {
        return JsonObject.empty()
                .put("architecture", image.text("Architecture"))
                .put("os", image.text("Os"));
    }

    /// Returns the digest and platform of an image on the daemon. Avoids `/distribution`, because a registry may
    /// have an untrusted image under the same name.
    private static RegistryImage inspectLocalImage(EngineClient engine, String name) throws IOException {
        JsonObject image =
                engine.get(RequestPath.of(Operation.IMAGE_INSPECT, name).with("manifests", true));
        String digest = image.text("Descriptor.digest");
        if (digest.isEmpty()) {
            throw new IOException("the daemon does not tell its digest: use Panal's, with API 1.48 or later");
        }

        return new RegistryImage(digest, List.of(platformOf(image)));
    }
}
