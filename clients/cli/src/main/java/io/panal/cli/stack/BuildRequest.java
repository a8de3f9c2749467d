package io.panal.cli.stack;

import io.panal.api.request.Operation;
import io.panal.cli.command.Session;
import io.panal.client.deploy.RegistryImage;
import io.panal.client.engine.EngineClient;
import io.panal.client.engine.RefusedException;
import io.panal.client.engine.RegistryLogin;
import io.panal.client.engine.RequestBody;
import io.panal.client.engine.RequestPath;
import io.panal.client.json.Json;
import io.panal.client.json.JsonObject;
import io.panal.client.session.CommandFailure;
import io.panal.client.view.ImageView;
import io.panal.client.view.ProgressView;
import io.panal.compose.stack.ImageBuild;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// The requests to the daemon for one image of a stack.
///
/// @param parameters the query parameters; the first value of a name counts, unless the name is a list
record BuildRequest(ImageBuild build, List<Map.Entry<String, String>> parameters, Session session, boolean quiet) {
    /// Matches a line of a Dockerfile whose image cannot be read from the text.
    private static final Pattern IMAGE_WITH_VARIABLE = Pattern.compile("(?im)^\\s*FROM\\s.*[$\\\\`]|from=\\S*[$]");

    /// A built image.
    ///
    /// @param reference a name under which a later build of this user finds exactly this image
    record Result(RegistryImage image, String reference) {}

    /// Returns a copy with a further parameter, which overrides the file's.
    BuildRequest with(String name, String value) {
        List<Map.Entry<String, String>> all = new ArrayList<>(parameters);
        all.addFirst(Map.entry(name, value));
        return new BuildRequest(build, all, session, quiet);
    }

    /// Has the daemon check the user's rights and the Dockerfile.
    ///
    /// @return the `Paths` and `Images` that the Dockerfile reads; empty for a remote context, and before 0.5.0
    JsonObject check() throws CommandFailure, IOException {
        RequestPath path = RequestPath.of(Operation.BUILD_CHECK);
        byte[] dockerfile = build.isRemote() ? new byte[0] : BuildContext.readDockerfile(build);
        path.with("dockerfile", BuildContext.DOCKERFILE);
        if (build.isRemote()) {
            path.with("remote", build.context());
        }
        try (InputStream response = session.engine()
                .upload(toTarget(path), "", new RequestBody(dockerfile.length, out -> out.write(dockerfile)))) {
            return JsonObject.of(Json.read(response.readAllBytes()));
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return JsonObject.empty();
            }
            throw refused;
        }
    }

    /// Builds the image, and prints the output.
    ///
    /// @param contextName the name under which the daemon stores the context
    Result run(String contextName, Selection selection) throws CommandFailure, IOException {
        RequestPath query = RequestPath.of(Operation.BUILD);
        query.with("q", quiet).with("forcerm", true).with("likebuildkit", true);
        if (!selection.isAll()) {
            query.with("partial", true);
        }
        if (build.isRemote()) {
            query.with("remote", build.context()).with("dockerfile", build.dockerfile());
        } else {
            query.with("context", contextName).with("dockerfile", BuildContext.DOCKERFILE);
        }
        String target = toTarget(query);
        var sender = new ContextSender(
                session.engine(),
                target.substring(target.indexOf('?')),
                RegistryLogin.headerForBuild(
                                session.configuration(),
                                findRegistries(),
                                warning -> session.err().println("WARNING: " + warning))
                        + formatSecrets(),
                quiet ? _ -> {} : session.out()::println);
        Optional<JsonObject> result = printOutput(sender.send(build, selection, session.now()));
        return result.isPresent() ? toResult(result.get()) : run(contextName, Selection.ALL);
    }

    private String formatSecrets() {
        JsonObject secrets = JsonObject.empty();
        secrets.map().putAll(build.extras().secrets());
        return secrets.map().isEmpty() ? "" : RegistryLogin.format("X-Build-Secrets", secrets);
    }

    /// Returns a test of whether a build may pull from a registry's host.
    private Predicate<String> findRegistries() throws IOException {
        if (build.isRemote()) {
            return _ -> true;
        }
        String dockerfile = new String(BuildContext.readDockerfile(build), StandardCharsets.UTF_8);
        // A variable can compose any name, and a continued line can split one.
        boolean isComputed = IMAGE_WITH_VARIABLE.matcher(dockerfile).find();
        String text = (dockerfile + parameters).toLowerCase(Locale.ROOT);
        return host -> isComputed || text.contains(host.toLowerCase(Locale.ROOT));
    }

    /// Returns the request's path and query with the build parameters appended. Some parameters repeat, and a
    /// [RequestPath] holds only one value per name.
    private String toTarget(RequestPath query) {
        var target = new StringBuilder(query.toString());
        for (Map.Entry<String, String> parameter : parameters) {
            target.append('&').append(parameter.getKey()).append('=');
            target.append(URLEncoder.encode(parameter.getValue(), StandardCharsets.UTF_8));
        }
        return target.toString();
    }

    /// Prints a build's output, and returns the daemon's description of the last image; empty if the daemon asks
    /// for the whole context.
    private Optional<JsonObject> printOutput(InputStream response) throws IOException {
        JsonObject result = JsonObject.empty();
        boolean needsWholeContext = false;
        try (Json.Sequence lines = Json.sequence(response)) {
            for (Object line = lines.next(); line != null; line = lines.next()) {
                ProgressView message = new ProgressView(JsonObject.of(line));
                needsWholeContext |= message.needsWholeContext();
                if (message.hasError() && !needsWholeContext) {
                    throw new IOException(message.error());
                }
                if (message.hasHiddenByVolume()) {
                    warnOfHiddenFiles(message.hiddenByVolume());
                } else if (message.hasResult()) {
                    result = message.result();
                }
                session.out().print(message.stream());
                session.out().flush();
            }
        }
        return needsWholeContext ? Optional.empty() : Optional.of(result);
    }

    private void warnOfHiddenFiles(String path) {
        session.err()
                .println(
                        "Warning: %s has new files in %s, but its volume there hides them: remove that mount, or copy the files into the volume when the task starts"
                                .formatted(build.service(), path));
    }

    /// Reads the digest, platform and name that the daemon has reported at the end of a build.
    private Result toResult(JsonObject result) throws CommandFailure, IOException {
        if (!result.has("Digest")) {
            return new Result(inspectLocalImage(session.engine(), build.image()), build.image());
        }
        Optional<String> name = Optional.of(result.text("Name")).filter(text -> !text.isEmpty());
        return new Result(
                new RegistryImage(result.text("Digest"), List.of(platformOf(new ImageView(result))), name),
                name.orElse(result.text("ID")));
    }

    private static JsonObject platformOf(ImageView image) {
        return JsonObject.empty().put("architecture", image.architecture()).put("os", image.os());
    }

    /// Returns the digest and platform of an image on the daemon. Avoids `/distribution`, because a registry may
    /// have an untrusted image under the same name.
    private static RegistryImage inspectLocalImage(EngineClient engine, String name) throws IOException {
        ImageView image = new ImageView(
                engine.get(RequestPath.of(Operation.IMAGE_INSPECT, name).with("manifests", true)));
        String digest = image.digest();
        if (digest.isEmpty()) {
            throw new IOException("the daemon does not tell its digest: use Panal's, with API 1.48 or later");
        }

        return new RegistryImage(digest, List.of(platformOf(image)));
    }
}
